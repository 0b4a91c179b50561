"""Coordinates as people type them: latitude, then longitude, in degrees."""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Final

from workflows.core.thai import canonical
from workflows.plans.content.objects.codec import plain
from workflows.plans.content.objects.values import Place

_DEGREES: Final = r"(-?[0-9]{1,3}(?:\.[0-9]{1,20})?)°? ?"
_POINT: Final = re.compile(rf"\(?{_DEGREES}N?[ ,;]+{_DEGREES}E?\)?")
_SOUTH, _NORTH, _WEST, _EAST = 5, 21, 97, 106
"""Of the country."""


def read_point(text: str) -> tuple[Decimal, Decimal] | None:
    """Return the two numbers of a text; None where it is anything else."""
    found = _POINT.fullmatch(canonical(text))
    return (Decimal(found[1]), Decimal(found[2])) if found else None


def point_words(place: Place) -> str:
    """Return the coordinates of a place, empty where it has none."""
    if place.latitude is None or place.longitude is None:
        return ""
    return f"{plain(place.latitude)}, {plain(place.longitude)}"


def is_swapped(place: Place) -> bool:
    """Tell whether coordinates lie in the country only the other way round."""
    return _WEST <= (place.latitude or 0) <= _EAST and _SOUTH <= (place.longitude or 0) <= _NORTH
