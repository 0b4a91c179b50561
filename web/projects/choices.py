"""What people choose from instead of typing it: areas and offices; and money as it is typed."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy.orm import Session

from workflows.content.values import AMOUNTS
from workflows.lists.amounts import read_money
from workflows.lists.areas import full_name
from workflows.organization.offices import offices_by_name


def districts_of(province: str) -> list[tuple[str, str]]:
    """Return code and name of the districts of a province."""
    from geothai import districts

    return [(one.code, full_name(one.code)) for one in districts(province.removeprefix("TH-"))]


def office_names(session: Session, provinces: Sequence[str]) -> list[str]:
    """Return the names of the open offices of the register."""
    offices = (one for code in provinces for one in offices_by_name(session, code).values() if one.closed_at is None)
    return [one.name_th for one in sorted(offices, key=lambda one: one.name_order)]


def read_amount(text: str) -> int | None:
    """Return the satang of what was typed; None where it is no amount that a plan can hold."""
    satang = read_money(text)
    return satang if satang is not None and satang in AMOUNTS else None
