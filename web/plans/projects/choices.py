"""What people choose from instead of typing it: districts; and money as it is typed."""

from __future__ import annotations

from workflows.imports.readers.values.amounts import read_money
from workflows.imports.readers.values.areas import full_name
from workflows.plans.content.objects.values import AMOUNTS


def districts_of(province: str) -> list[tuple[str, str]]:
    """Return code and name of the districts of a province."""
    from geothai import districts

    return [(one.code, full_name(one.code)) for one in districts(province.removeprefix("TH-"))]


def read_amount(text: str) -> int | None:
    """Return the satang of what was typed; None where it is no amount that a plan can hold."""
    satang = read_money(text)
    return satang if satang is not None and satang in AMOUNTS else None
