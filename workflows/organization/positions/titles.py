"""Builds display titles for positions ("ผู้ว่าราชการจังหวัดลำปาง") and for the orders under which people act."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.acting_orders import KIND_NAMES, KIND_NAMES_EN, ActingKind
from saanphaen.workflows.organization.positions.role_names import role_names
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.units import UnitNames, unit_names

THAI: Final = "th"


def unit_name(unit: Unit | UnitNames, *, language: str = THAI) -> str:
    """Return a unit's full name in a language."""
    return unit.name_th if language == THAI else unit.name_en


def position_titles(session: Session, positions: Iterable[str], *, language: str = THAI) -> dict[str, str]:
    """Return the title of each position. The code of an unknown position is returned unchanged."""
    split = {position: split_group(position) for position in positions}
    units = unit_names(session, {unit for _, unit in split.values()})
    roles = role_names(session).roles if units else {}
    titles = {}
    for position, (role_code, unit_code) in split.items():
        role = roles.get(role_code)
        unit = units.get(unit_code)
        if role is None or unit is None:
            titles[position] = position
            continue
        title = (role.title_th or role.name_th) if language == THAI else (role.title_en or role.name_en)
        titles[position] = title.replace("{unit}", unit_name(unit, language=language))
    return titles


def position_title(session: Session, position: str, *, language: str = THAI) -> str:
    """Return the title of one position."""
    return position_titles(session, [position], language=language)[position]


def acting_title(kind: ActingKind, title: str, *, language: str = THAI) -> str:
    """Return the title of a person who acts in a position, such as "ปฏิบัติราชการแทนผู้ว่าราชการจังหวัดลำปาง"."""
    return f"{KIND_NAMES[kind]}{title}" if language == THAI else f"{KIND_NAMES_EN[kind]} {title}"


def describe_acting_order(kind: ActingKind, number: str, dated: str, *, holder: str = "", language: str = THAI) -> str:
    """Describe an acting order: "ปฏิบัติราชการแทน ตามคำสั่งที่ 2145/2567 ลงวันที่ 1 ตุลาคม 2567"."""
    number = canonical(number)  # Use the same digits as the date next to it.
    reference = ""
    if language == THAI:
        if number:
            reference = f" ตามคำสั่งที่ {number}" + (f" ลงวันที่ {dated}" if dated else "")
        elif dated:
            reference = f" ตามบันทึกลงวันที่ {dated}"
        return f"{KIND_NAMES[kind]} {holder}".strip() + reference
    if number:
        reference = f", by order {number}"
    elif dated:
        reference = ", by a note"
    return f"{KIND_NAMES_EN[kind]} {holder or 'the holder'}{reference}" + (f" of {dated}" if dated else "")
