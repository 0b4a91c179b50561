"""Finds the organisations in a province's stakeholder register by name, and writes their entries.

An entry is an office (`Unit`) with an optional `Profile` of further details. Names are compared by a normalised key.
The callers check permissions.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.typed_values.email_addresses import is_email_address
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.corrections import stage_corrections
from saanphaen.workflows.organization.structure.office_names import office_name_key, read_office
from saanphaen.workflows.organization.structure.offices import OfficeCodes
from saanphaen.workflows.organization.structure.undone_imports import is_undone_office
from saanphaen.workflows.organization.units import store_units
from saanphaen.workflows.participation.stakeholders.classification import (
    KINDS,
    district_in,
    district_named,
    district_names,
    unit_kind,
)
from saanphaen.workflows.participation.stakeholders.errors import InvalidStakeholder, InvalidStakeholderEmail
from saanphaen.workflows.participation.stakeholders.models import Profile
from saanphaen.workflows.participation.stakeholders.queries import Stakeholder, build_stakeholder
from saanphaen.workflows.plans.states import Sector

CONTACT_FIELDS: Final = ("contact", "phone", "email")
PROFILE_FIELDS: Final = ("kind", "district", *CONTACT_FIELDS)
MAX_LENGTH: Final = 300


def validate(values: Mapping[str, str], province: str) -> None:
    """Raise `InvalidStakeholder` for the first value that cannot be stored."""
    allowed = {"sector": set[str](Sector), "kind": {"", *KINDS}, "district": {"", *district_names(province)}}
    for field, value in values.items():
        if (
            len(value) > MAX_LENGTH
            or value not in allowed.get(field, {value})
            or (field == "name" and not any(map(str.isalpha, value)))
        ):
            raise InvalidStakeholder(field=field)
        if field == "email" and value and not all(is_email_address(address.strip()) for address in value.split(",")):
            raise InvalidStakeholderEmail(field=field)


def lock_register(session: Session, province: str) -> None:
    """Wait for the other writers of a province's offices."""
    session.execute(select(Unit.code).where(Unit.code == province).with_for_update())


class StakeholderRegister:
    """The offices of one province, loaded once. Lock it before writing, because office codes are sequential."""

    def __init__(self, session: Session, province: str, *, lock: bool = False) -> None:
        if lock:
            lock_register(session, province)
        self.province = province
        self.offices: dict[str, Unit] = {}
        self._profiles: dict[str, Profile | None] = {}
        self._by_key: dict[str, list[Unit]] = defaultdict(list)
        # Offices that were closed by undoing an import, by name. `add` reuses them.
        self._undone: dict[str, Unit] = {}
        query = select(Unit, Profile, is_undone_office()).outerjoin(Profile).where(Unit.parent == province)
        for office, profile, is_undone in session.execute(query.order_by(Unit.closed_at.is_not(None), Unit.code)):
            self.offices[office.code] = office
            self._profiles[office.code] = profile
            if is_undone:
                self._undone[office.name_th] = office
            elif not office.merged_into:
                self._by_key[office_name_key(office.name_th, province)].append(office)
        for office in self.offices.values():
            if office.merged_into:
                self._by_key.setdefault(office_name_key(office.name_th, province), [self.offices[office.merged_into]])
        self._codes = OfficeCodes(province, self.offices)

    def entry(self, office: Unit) -> Stakeholder:
        """Return an office with its details."""
        return build_stakeholder(office, self._profiles.get(office.code))

    def matches(self, name: str, district: str = "") -> list[Unit]:
        """Return the offices with this name in any spelling. A district distinguishes namesakes."""
        offices = self._by_key.get(office_name_key(name, self.province), [])
        if district:
            offices = self._by_key.get(office_name_key(self.with_district(name, district), self.province), offices)
        offices = [office for office in offices if office.closed_at is None] or offices
        if district := district or self.district_of(name):
            places = [(office, self.entry(office).district or self.district_of(office.name_th)) for office in offices]
            offices = [office for office, place in places if place == district] or [
                office for office, place in places if not place
            ]
        return [office for office in offices if office.name_th == name][:1] or offices

    def add(self, uow: Context, name: str, sector: str, *, added_for: str) -> Unit:
        """Add an office that is not required to supply data, so that it gets no tasks and is not a vacancy."""
        return self.add_all(uow, [(name, sector)], added_for=added_for)[0]

    def add_all(self, uow: Context, names_and_sectors: Sequence[tuple[str, str]], *, added_for: str) -> list[Unit]:
        """Add several offices like `add`, with only a few statements in total."""
        offices = []
        for name, sector in names_and_sectors:
            kind = unit_kind(name, sector, self.province)
            office = self._undone.pop(name, None)
            if office and office.kind == kind:
                office.closed_at = None
            else:
                code, english = self._codes.take(kind, name)
                office = Unit(code=code, kind=kind, name_th=name, name_en=english or name, parent=self.province)
                self.offices[code] = office
            office.sector = sector
            office.owes_data = False
            self._by_key[office_name_key(name, self.province)].append(office)
            offices.append(office)
        store_units(uow.session, [office for office in offices if office not in uow.session])
        for office in offices:
            self._get_or_add_profile(uow.session, office).added_for = added_for
        return offices

    def write(self, uow: Context, office: Unit, values: Mapping[str, str], *, reason: str = "") -> None:
        """Store an office's sector and details. A change of sector is recorded in the office's history.

        Nothing is flushed, so that a list of changes is written together.
        """
        profile = self._get_or_add_profile(uow.session, office)
        for field in values.keys() & PROFILE_FIELDS:
            setattr(profile, field, values[field])
        if values.get("sector", office.sector) != office.sector:
            stage_corrections(
                uow.session, office, {"sector": values["sector"]}, reason=reason, actor=uow.actor, now=uow.now
            )

    def aliases(self) -> dict[str, Unit]:
        """Return the offices by the keys of their confirmed other names."""
        return {
            key: self.offices[code]
            for code, profile in self._profiles.items()
            if profile and profile.aliases
            for key in profile.aliases.splitlines()
        }

    def set_alias(self, session: Session, code: str, key: str, *, is_confirmed: bool) -> None:
        """Add or remove an alternative name of an office."""
        profile = self._get_or_add_profile(session, self.offices[code])
        keys = set((profile.aliases or "").splitlines())
        profile.aliases = "\n".join(sorted(keys | {key} if is_confirmed else keys - {key}))

    def with_district(self, name: str, district: str) -> str:
        """Return a name with its district, which distinguishes it from namesakes in other districts."""
        return f"{name} อำเภอ{district_names(self.province)[district]}"

    def district_of(self, name: str) -> str:
        """Return the code of the district that a name states, or an empty string."""
        district_name = read_office(name, self.province).district
        return district_named(district_name, self.province) or district_in(name, self.province)

    def _get_or_add_profile(self, session: Session, office: Unit) -> Profile:
        profile = self._profiles.get(office.code)
        if profile is None:
            derived = self.entry(office)
            details = {field: getattr(derived, field) for field in PROFILE_FIELDS}
            profile = self._profiles[office.code] = Profile(unit=office.code, added_for="", **details)
            session.add(profile)
        return profile
