"""The offices of a province: added under a code that the product chooses, corrected, closed and opened again."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from typing import Final

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.core.thai import tidy
from workflows.organization import geography
from workflows.organization.errors import OfficeExists, OfficeRefused, PeriodRefused, UnknownUnit
from workflows.organization.models import ActingOrder, Holding, Position, Unit
from workflows.organization.positions.corrections import correct
from workflows.organization.positions.endings import bring_to_end
from workflows.organization.roles import IN_PROVINCES, UnitKind
from workflows.organization.safeguards.two_person_rule import guard
from workflows.organization.structure.districts import districts_of
from workflows.organization.structure.office_names import same_name
from workflows.organization.structure.undone_imports import is_undone_office
from workflows.organization.units import add_unit, get_unit, renew_names, units_below

SECTORS: Final[Mapping[UnitKind, str]] = {
    UnitKind.AGENCY: "regional",
    UnitKind.DISTRICT: "regional",
    UnitKind.LOCAL: "local",
    UnitKind.CIVIL: "civil",
    UnitKind.BUSINESS: "business",
}
"""As what an office is invited to consultations unless somebody says otherwise (workflows.plans.states.Sector)."""

OWING: Final = frozenset({UnitKind.AGENCY, UnitKind.DISTRICT, UnitKind.LOCAL})
"""Who is asked for data by the plan of the province unless somebody says otherwise."""

_MARKS: Final[Mapping[UnitKind, str]] = {
    UnitKind.AGENCY: "A",
    UnitKind.DISTRICT: "D",
    UnitKind.LOCAL: "L",
    UnitKind.CIVIL: "C",
    UnitKind.BUSINESS: "B",
}


def add_office(
    session: Session,
    province: str,
    *,
    kind: UnitKind,
    name_th: str,
    name_en: str = "",
    sector: str | None = None,
    owes_data: bool | None = None,
) -> Unit:
    """Write an office of a province with its positions, under a code that nobody has to invent.

    Args:
        session: Where.
        province: Its code, TH-52.
        kind: An office of the state, a district, a local government, an organisation.
        name_th: As it is written alone: สำนักงานสาธารณสุขจังหวัดลำปาง.
        name_en: The Thai name stands for it where there is none.
        sector: As what it is invited to consultations, empty for not at all; as its kind usually is, unless given.
        owes_data: Whether the plan of the province asks it for data; as its kind usually does, unless given.

    Raises:
        UnknownUnit: There is no such province.
        OfficeRefused: It has no name, or lies in no province.
        OfficeExists: The province has an office of this name; the facts name it.
    """
    if province not in geography.provinces():
        raise UnknownUnit(f"Expected the code of a province, but got {province!r}.", unit=province)
    if kind not in IN_PROVINCES or not name_th.strip():
        raise OfficeRefused(f"Expected an office of a province with a name, but got {kind} {name_th!r}.")
    session.scalars(select(Unit).where(Unit.code == province).with_for_update()).one()  # numbers are given in turn
    known = offices_by_name(session, province)
    same = known.get(same_name(name_th, province=geography.provinces()[province].name_th))
    if same is not None and not session.scalar(select(Unit.code).where(Unit.code == same.code, is_undone_office())):
        raise OfficeExists(f"Expected an office that {province} has not, but {same.code} is {name_th}.", unit=same.code)
    sector, owes_data = SECTORS[kind] if sector is None else sector, kind in OWING if owes_data is None else owes_data
    if same is not None and same.kind == kind:  # An undone import left it behind. A district needs its code again.
        same.closed_at, same.sector, same.owes_data = None, sector, owes_data
        session.flush()
        return same
    taken = set(session.scalars(select(Unit.code).where(Unit.parent == province)))
    code, english = office_code(taken, province, kind, name_th)
    return add_unit(
        session, code, kind=kind, name_th=tidy(name_th),
        name_en=tidy(name_en) or english or tidy(name_th), parent=province,
        sector=sector, owes_data=owes_data,
    )  # fmt: skip


def offices_by_name(session: Session, province: str, *, undone: bool = True) -> dict[str, Unit]:
    """Return the offices of a province, closed ones too, by what all ways to write their names have in common.

    Look one up by `office_names.same_name`. Without `undone`, the offices of undone imports are left out.
    The name of a merged duplicate leads to the office that stayed.
    """
    home = geography.provinces()[province].name_th
    offices = select(Unit).where(Unit.parent == province).order_by(Unit.closed_at.is_(None), Unit.code)
    found = {
        office.code: office for office in session.scalars(offices if undone else offices.where(~is_undone_office()))
    }
    return {
        same_name(office.name_th, province=home): found.get(office.merged_into or "", office)
        for office in found.values()
    }


def add_districts(session: Session, province: str) -> list[Unit]:
    """Write the offices of all districts of a province that are not there yet; return the new ones."""
    known = {unit.code for unit in units_below(session, [province], closed=True)}
    return [
        add_office(session, province, kind=UnitKind.DISTRICT, name_th=district.name_th)
        for district in districts_of(province)
        if district.code not in known
    ]


def correct_office(
    session: Session,
    code: str,
    *,
    name_th: str,
    name_en: str = "",
    sector: str,
    owes_data: bool,
    reason: str = "",
    actor: Actor,
    now: dt.datetime,
) -> Unit:
    """Correct the names of an office, as what it is invited, and whether it is asked for data.

    Raises:
        UnknownUnit: There is none with this code.
        OfficeRefused: It would have no name.
        OfficeExists: Another office of the province has this name.
    """
    office = get_unit(session, code)
    if not name_th.strip():
        raise OfficeRefused(f"Expected a name for {code}, but got none.")
    if office.parent in geography.provinces():
        home = geography.provinces()[office.parent].name_th
        same = offices_by_name(session, office.parent).get(same_name(name_th, province=home))
        if same is not None and same.code != code:
            raise OfficeExists(f"Expected a name of its own for {code}, but {same.code} has it.", unit=same.code)
    names = {"name_th": tidy(name_th), "name_en": tidy(name_en or name_th)}
    values = {**names, "sector": sector, "owes_data": owes_data}
    if not names.keys().isdisjoint(correct(session, office, values, reason=reason, actor=actor, now=now)):
        renew_names(session)
    return office


def close_office(session: Session, code: str, *, reason: str, actor: Actor, now: dt.datetime) -> Unit:
    """Close an office: whoever is there holds the position no longer, nobody asks or invites it any more.

    Raises:
        UnknownUnit: There is none with this code.
        OfficeRefused: It lies in no province, or is closed already.
        PeriodRefused: Nobody says why.
    """
    guard(session, actor, "dismiss")
    office = get_unit(session, code)
    if office.kind not in IN_PROVINCES or office.closed_at is not None:
        raise OfficeRefused(f"Expected an open office of a province, but got {code}.", unit=code)
    if not reason.strip():
        raise PeriodRefused("Expected a reason for closing an office, but there is none.")
    there = select(Position.code).where(Position.unit == code)
    rows: list[Holding | ActingOrder] = []
    for table in (Holding, ActingOrder):
        still = or_(table.valid_to.is_(None), table.valid_to > now)
        rows += session.scalars(select(table).where(table.position.in_(there), still))
    for row in rows:
        bring_to_end(row, max(now, row.valid_from), reason, actor, now=now)
    correct(session, office, {"closed_at": now}, reason=reason, actor=actor, now=now)
    return office


def reopen_office(session: Session, code: str, *, reason: str, actor: Actor, now: dt.datetime) -> Unit:
    """Open an office again that was closed; whoever was there is appointed anew.

    Raises:
        UnknownUnit: There is none with this code.
        OfficeRefused: It is open.
    """
    office = get_unit(session, code)
    if office.closed_at is None:
        raise OfficeRefused(f"Expected a closed office, but {code} is open.", unit=code)
    correct(session, office, {"closed_at": None, "merged_into": None}, reason=reason, actor=actor, now=now)
    return office


def office_code(taken: Collection[str], province: str, kind: UnitKind, name_th: str) -> tuple[str, str]:
    """Return the code of a new office, and its English name where it is known."""
    home = geography.provinces()[province].name_th
    if kind is UnitKind.DISTRICT:
        wanted = same_name(name_th, province=home)
        for district in districts_of(province):
            if same_name(district.name_th, province=home) == wanted and district.code not in taken:
                return district.code, district.name_en
    begins = f"{province}-{_MARKS[kind]}"
    numbers = [int(rest) for code in taken if (rest := code.removeprefix(begins)).isdecimal() and rest != code]
    return f"{begins}{max(numbers, default=0) + 1}", ""
