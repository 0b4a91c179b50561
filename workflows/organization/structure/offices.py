"""Adds, corrects, closes and reopens the offices of a province. Their codes are generated."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from typing import Final

from sqlalchemy import or_, select
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Actor
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.organization import geography
from saanphaen.workflows.organization.errors import OfficeExists, OfficeRefused, PeriodRefused, UnknownUnit
from saanphaen.workflows.organization.models import ActingOrder, Position, PositionAppointment, RegisterCorrection, Unit
from saanphaen.workflows.organization.positions.corrections import apply_corrections
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.organization.structure.districts import districts_of
from saanphaen.workflows.organization.structure.office_names import unique_office_key
from saanphaen.workflows.organization.structure.undone_imports import is_undone_office
from saanphaen.workflows.organization.units import add_unit, get_unit, invalidate_name_caches, units_below

SECTORS: Final[Mapping[UnitKind, str]] = {
    UnitKind.AGENCY: "regional",
    UnitKind.DISTRICT: "regional",
    UnitKind.LOCAL: "local",
    UnitKind.CIVIL: "civil",
    UnitKind.BUSINESS: "business",
}
"""The default sector in which each kind of office is invited to consultations (workflows.plans.states.Sector)."""

KINDS_OWING_DATA: Final = frozenset({UnitKind.AGENCY, UnitKind.DISTRICT, UnitKind.LOCAL})
"""The kinds of office that a province's plan asks for data by default."""

_CODE_LETTERS: Final[Mapping[UnitKind, str]] = {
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
    """Create an office in a province, with its positions and a generated code.

    Args:
        session: The database session.
        province: The province's code, such as TH-52.
        kind: A state office, a district, a local government or an organisation.
        name_th: The full Thai name, such as สำนักงานสาธารณสุขจังหวัดลำปาง.
        name_en: The English name. The Thai name is used if there is none.
        sector: The office's sector in consultations, or empty if it is not invited. The default depends on the kind.
        owes_data: Whether the province's plan asks the office for data. The default depends on the kind.

    Raises:
        UnknownUnit: There is no such province.
        OfficeRefused: The name is empty, or the kind is not a kind of office in a province.
        OfficeExists: The province already has an office with this name. The error's facts contain its code.
    """
    if province not in geography.provinces():
        raise UnknownUnit(f"Expected the code of a province, but got {province!r}.", unit=province)
    if kind not in IN_PROVINCES or not name_th.strip():
        raise OfficeRefused(f"Expected an office of a province with a name, but got {kind} {name_th!r}.")
    session.scalars(select(Unit).where(Unit.code == province).with_for_update()).one()  # keeps new codes unique
    offices = offices_by_name(session, province)
    existing = offices.get(unique_office_key(name_th, province=geography.provinces()[province].name_th))
    if existing is not None and not _is_undone(session, existing):
        raise OfficeExists(
            f"Expected an office that {province} does not have yet, but {existing.code} is {name_th}.",
            unit=existing.code,
        )
    sector = SECTORS[kind] if sector is None else sector
    owes_data = kind in KINDS_OWING_DATA if owes_data is None else owes_data
    # Reuse the office of an undone import, because a district needs its code.
    if existing is not None and existing.kind == kind:
        existing.closed_at = None
        existing.sector = sector
        existing.owes_data = owes_data
        session.flush()
        return existing
    used_codes = set(session.scalars(select(Unit.code).where(Unit.parent == province)))
    code, english = office_code(used_codes, province, kind, name_th)
    return add_unit(
        session,
        code,
        kind=kind,
        name_th=tidy(name_th),
        name_en=tidy(name_en) or english or tidy(name_th),
        parent=province,
        sector=sector,
        owes_data=owes_data,
    )


def _is_undone(session: Session, office: Unit) -> bool:
    return session.scalar(select(Unit.code).where(Unit.code == office.code, is_undone_office())) is not None


def offices_by_name(session: Session, province: str) -> dict[str, Unit]:
    """Return the offices of a province, including closed ones, by the unique key of their name.

    Compute the key with `unique_office_key`.
    The name of a merged duplicate maps to the office into which it was merged.
    """
    province_name = geography.provinces()[province].name_th
    offices = select(Unit).where(Unit.parent == province).order_by(Unit.closed_at.is_(None), Unit.code)
    by_code = {office.code: office for office in session.scalars(offices)}
    return {
        unique_office_key(office.name_th, province=province_name): by_code.get(office.merged_into or "", office)
        for office in by_code.values()
    }


def office_codes_by_name(session: Session, province: str) -> tuple[dict[str, str], dict[str, str]]:
    """Return the codes of a province's offices by the keys of their current names, and of their former names.

    The offices of undone imports are omitted. If an office returned to an earlier name, so are the names in between.
    """
    province_name = geography.provinces()[province].name_th
    rename = aliased(RegisterCorrection)
    rows = session.execute(
        select(Unit.code, Unit.merged_into, Unit.name_th, rename.before)
        .outerjoin(rename, (rename.unit == Unit.code) & (rename.what == "name_th"))
        .where(Unit.parent == province, ~is_undone_office())
        .order_by(Unit.closed_at.is_(None), Unit.code, rename.id)
    )
    current = {}
    former = {}
    returned = set()
    for code, merged_into, name, former_name in rows:
        key = unique_office_key(name, province=province_name)
        current[key] = merged_into or code
        if former_name and code not in returned:
            former_key = unique_office_key(former_name, province=province_name)
            former[former_key] = current[key]
            if former_key == key:
                returned.add(code)
    return current, former


def add_districts(session: Session, province: str) -> list[Unit]:
    """Create the missing offices for the districts of a province, and return the new ones."""
    existing_codes = {unit.code for unit in units_below(session, [province], include_closed=True)}
    return [
        add_office(session, province, kind=UnitKind.DISTRICT, name_th=district.name_th)
        for district in districts_of(province)
        if district.code not in existing_codes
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
    from_staff_import: bool = False,
) -> bool:
    """Correct an office's names, its sector in consultations, and whether it is asked for data.

    Return whether anything changed.

    Raises:
        UnknownUnit: There is no office with this code.
        OfficeRefused: The name is empty.
        OfficeExists: Another office of the province has this name.
    """
    office = get_unit(session, code)
    if not name_th.strip():
        raise OfficeRefused(f"Expected a name for {code}, but got none.")
    if office.parent in geography.provinces():
        province_name = geography.provinces()[office.parent].name_th
        existing = offices_by_name(session, office.parent).get(unique_office_key(name_th, province=province_name))
        if existing is not None and existing.code != code and not _is_undone(session, existing):
            raise OfficeExists(
                f"Expected a unique name for {code}, but {existing.code} already has it.", unit=existing.code
            )
    names = {"name_th": tidy(name_th), "name_en": tidy(name_en or name_th)}
    values = {**names, "sector": sector, "owes_data": owes_data}
    changed = apply_corrections(
        session, office, values, reason=reason, actor=actor, now=now, from_staff_import=from_staff_import
    )
    if not names.keys().isdisjoint(changed):
        invalidate_name_caches(session)
    return bool(changed)


def close_office(session: Session, code: str, *, reason: str, actor: Actor, now: dt.datetime) -> Unit:
    """Close an office. All its terms end, and it is no longer asked for data or invited.

    Raises:
        UnknownUnit: There is no office with this code.
        OfficeRefused: The unit is not an office in a province, or is already closed.
        PeriodRefused: No reason is given.
    """
    enforce_two_person_rule(session, actor, "dismiss")
    office = get_unit(session, code)
    if office.kind not in IN_PROVINCES or office.closed_at is not None:
        raise OfficeRefused(f"Expected an open office of a province, but got {code}.", unit=code)
    if not reason.strip():
        raise PeriodRefused("Expected a reason for closing an office, but there is none.")
    positions = select(Position.code).where(Position.unit == code)
    terms: list[PositionAppointment | ActingOrder] = []
    for table in (PositionAppointment, ActingOrder):
        is_unexpired = or_(table.valid_to.is_(None), table.valid_to > now)
        terms += session.scalars(select(table).where(table.position.in_(positions), is_unexpired))
    for term in terms:
        end_term(term, max(now, term.valid_from), reason, actor, now=now)
    apply_corrections(session, office, {"closed_at": now}, reason=reason, actor=actor, now=now)
    return office


def reopen_office(session: Session, code: str, *, reason: str, actor: Actor, now: dt.datetime) -> Unit:
    """Reopen a closed office. Its former staff have to be appointed again.

    Raises:
        UnknownUnit: There is no office with this code.
        OfficeRefused: The office is already open.
    """
    office = get_unit(session, code)
    if office.closed_at is None:
        raise OfficeRefused(f"Expected a closed office, but {code} is open.", unit=code)
    apply_corrections(session, office, {"closed_at": None, "merged_into": None}, reason=reason, actor=actor, now=now)
    return office


def office_code(used_codes: Collection[str], province: str, kind: UnitKind, name_th: str) -> tuple[str, str]:
    """Return the code of a new office, and its English name where it is known."""
    province_name = geography.provinces()[province].name_th
    if kind is UnitKind.DISTRICT:
        key = unique_office_key(name_th, province=province_name)
        for district in districts_of(province):
            if unique_office_key(district.name_th, province=province_name) == key and district.code not in used_codes:
                return district.code, district.name_en
    prefix = f"{province}-{_CODE_LETTERS[kind]}"
    numbers = [
        int(suffix) for code in used_codes if (suffix := code.removeprefix(prefix)).isdecimal() and suffix != code
    ]
    return f"{prefix}{max(numbers, default=0) + 1}", ""
