"""Adds, corrects, closes and reopens the offices of a province. Their codes are generated."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import or_, select
from sqlalchemy.orm import Session, aliased

from saanphaen.engine import Actor
from saanphaen.workflows.core.places import geography
from saanphaen.workflows.core.places.districts import districts_of
from saanphaen.workflows.core.places.errors import UnknownUnit
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.organization.errors import OfficeExists, OfficeRefused, PeriodRefused
from saanphaen.workflows.organization.models import ActingOrder, Position, PositionAppointment, RegisterCorrection, Unit
from saanphaen.workflows.organization.positions.corrections import apply_corrections, stage_corrections
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.roles import IN_PROVINCES, UnitKind
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.organization.structure.office_names import unique_office_key
from saanphaen.workflows.organization.structure.undone_imports import is_undone_office
from saanphaen.workflows.organization.units import get_unit, invalidate_name_caches, store_units, units_below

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


@dataclass(frozen=True, slots=True, kw_only=True)
class OfficeToAdd:
    """An office that has no code yet. `add_office` explains the fields."""

    kind: UnitKind
    name_th: str
    name_en: str = ""
    sector: str | None = None
    owes_data: bool | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class OfficeCorrection:
    """The values that an office is to have. The Thai name is used if there is no English one."""

    name_th: str
    name_en: str
    sector: str
    owes_data: bool


class OfficeCodes:
    """Generates the codes of a province's new offices. The caller has locked the province."""

    def __init__(self, province: str, used_codes: Iterable[str]) -> None:
        self._province = province
        self._province_name = geography.provinces()[province].name_th
        self._used = set(used_codes)
        self._last_numbers = Counter[str]()
        for code in self._used:
            suffix = code.removeprefix(f"{province}-")  # such as "A12"
            letter, number = suffix[:1], suffix[1:]
            if number.isdecimal():
                self._last_numbers[letter] = max(self._last_numbers[letter], int(number))

    def take(self, kind: UnitKind, name_th: str) -> tuple[str, str]:
        """Return an unused code for an office, and its English name where it is known."""
        if kind is UnitKind.DISTRICT:
            key = unique_office_key(name_th, province=self._province_name)
            for district in districts_of(self._province):
                is_named = unique_office_key(district.name_th, province=self._province_name) == key
                if is_named and district.code not in self._used:
                    self._used.add(district.code)
                    return district.code, district.name_en
        letter = _CODE_LETTERS[kind]
        self._last_numbers[letter] += 1
        return f"{self._province}-{letter}{self._last_numbers[letter]}", ""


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
    office = OfficeToAdd(kind=kind, name_th=name_th, name_en=name_en, sector=sector, owes_data=owes_data)
    return add_offices(session, province, [office])[0]


def add_offices(session: Session, province: str, offices: Sequence[OfficeToAdd]) -> list[Unit]:
    """Create several offices like `add_office`, with only a few queries in total. Raises the same errors."""
    if province not in geography.provinces():
        raise UnknownUnit(f"Expected the code of a province, but got {province!r}.", unit=province)
    for office in offices:
        if office.kind not in IN_PROVINCES or not office.name_th.strip():
            raise OfficeRefused(
                f"Expected an office of a province with a name, but got {office.kind} {office.name_th!r}."
            )
    session.scalars(select(Unit).where(Unit.code == province).with_for_update()).one()  # keeps new codes unique
    by_name = offices_by_name(session, province)
    undone = _undone_offices(session, province)
    codes = OfficeCodes(province, session.scalars(select(Unit.code).where(Unit.parent == province)))
    units = []
    for office in offices:
        key = unique_office_key(office.name_th, province=geography.provinces()[province].name_th)
        unit = by_name.get(key)
        if unit is not None and unit.code not in undone:
            raise OfficeExists(
                f"Expected an office that {province} does not have yet, but {unit.code} is {office.name_th}.",
                unit=unit.code,
            )
        # Reuse the office of an undone import, because a district needs its code.
        if unit is not None and unit.kind == office.kind:
            undone.remove(unit.code)
            unit.closed_at = None
        else:
            code, english = codes.take(office.kind, office.name_th)
            name_th = tidy(office.name_th)
            name_en = tidy(office.name_en) or english or name_th
            unit = by_name[key] = Unit(code=code, kind=office.kind, name_th=name_th, name_en=name_en, parent=province)
        unit.sector = SECTORS[office.kind] if office.sector is None else office.sector
        unit.owes_data = office.kind in KINDS_OWING_DATA if office.owes_data is None else office.owes_data
        units.append(unit)
    store_units(session, [unit for unit in units if unit not in session])
    session.flush()
    return units


def _undone_offices(session: Session, province: str) -> set[str]:
    return set(session.scalars(select(Unit.code).where(Unit.parent == province, is_undone_office())))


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
    missing = [district for district in districts_of(province) if district.code not in existing_codes]
    offices = [OfficeToAdd(kind=UnitKind.DISTRICT, name_th=district.name_th) for district in missing]
    return add_offices(session, province, offices) if offices else []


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
    correction = OfficeCorrection(name_th=name_th, name_en=name_en, sector=sector, owes_data=owes_data)
    corrections = {get_unit(session, code): correction}
    return correct_offices(
        session, corrections, reason=reason, actor=actor, now=now, from_staff_import=from_staff_import
    )


def correct_offices(
    session: Session,
    corrections: Mapping[Unit, OfficeCorrection],
    *,
    reason: str,
    actor: Actor,
    now: dt.datetime,
    from_staff_import: bool = False,
) -> bool:
    """Correct several offices in turn like `correct_office`, with only a few queries for each province."""
    provinces = {office.parent or "" for office in corrections} & geography.provinces().keys()
    by_name = {province: offices_by_name(session, province) for province in provinces}
    undone = {code for province in provinces for code in _undone_offices(session, province)}
    changed: set[str] = set()
    for office, correction in corrections.items():
        if not correction.name_th.strip():
            raise OfficeRefused(f"Expected a name for {office.code}, but got none.")
        if office.parent in by_name:
            offices, province_name = by_name[office.parent], geography.provinces()[office.parent].name_th
            key = unique_office_key(correction.name_th, province=province_name)
            existing = offices.get(key, office)
            if existing is not office and existing.code not in undone:
                raise OfficeExists(
                    f"Expected a unique name for {office.code}, but {existing.code} already has it.", unit=existing.code
                )
            if offices.get(former_key := unique_office_key(office.name_th, province=province_name)) is office:
                del offices[former_key]
            offices[key] = office
        names = {"name_th": tidy(correction.name_th), "name_en": tidy(correction.name_en or correction.name_th)}
        values = {**names, "sector": correction.sector, "owes_data": correction.owes_data}
        changed.update(
            stage_corrections(
                session, office, values, reason=reason, actor=actor, now=now, from_staff_import=from_staff_import
            )
        )
    session.flush()
    if changed & {"name_th", "name_en"}:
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
