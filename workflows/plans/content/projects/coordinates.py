"""Parses and formats coordinates, which users type as latitude and longitude in degrees."""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.plans.content.objects.codec import to_plain
from saanphaen.workflows.plans.content.objects.values import Place

_DEGREES: Final = r"(-?[0-9]{1,3}(?:\.[0-9]{1,20})?)°? ?"
_POINT: Final = re.compile(rf"\(?{_DEGREES}N?[ ,;]+{_DEGREES}E?\)?")
_SOUTH = 5
_NORTH = 21
_WEST = 97
_EAST = 106
"""The bounding box of Thailand, in degrees."""


def read_point(text: str) -> tuple[Decimal, Decimal] | None:
    """Parse a latitude and a longitude, or return None if the text is anything else."""
    match = _POINT.fullmatch(canonical(text))
    return (Decimal(match[1]), Decimal(match[2])) if match else None


def format_coordinates(place: Place) -> str:
    """Return the coordinates of a place as text, or an empty string if it has none."""
    if place.latitude is None or place.longitude is None:
        return ""
    return f"{to_plain(place.latitude)}, {to_plain(place.longitude)}"


def is_swapped(place: Place) -> bool:
    """Return whether the place would lie in Thailand if its latitude and longitude were swapped."""
    return _WEST <= (place.latitude or 0) <= _EAST and _SOUTH <= (place.longitude or 0) <= _NORTH
