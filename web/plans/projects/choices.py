"""Helpers for project forms: the choice of districts and the parsing of amounts."""

from __future__ import annotations

from workflows.imports.readers.values.amounts import read_money
from workflows.imports.readers.values.areas import thai_area_name
from workflows.plans.content.objects.values import AMOUNTS


def districts_of(province: str) -> list[tuple[str, str]]:
    """Return the code and name of each district of a province."""
    from geothai import districts

    return [(district.code, thai_area_name(district.code)) for district in districts(province.removeprefix("TH-"))]


def read_amount(text: str) -> int | None:
    """Parse an entered amount into satang. Return None if it is invalid or out of range for a plan."""
    satang = read_money(text)
    return satang if satang is not None and satang in AMOUNTS else None
