"""Adds, changes and removes the entries of the stakeholder register.

The register lists the organisations that a province consults. Each is stored as an office (`Unit`), and is listed for
as long as it has a sector. The parameter `unit` is the province or cluster that edits the register.
"""

from __future__ import annotations

import hashlib
from collections.abc import Mapping, Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import NotFound, UnitOfWork
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.organization.models import Position, PositionAppointment, Unit
from saanphaen.workflows.organization.structure.office_listener import announce_offices
from saanphaen.workflows.organization.structure.offices import correct_office
from saanphaen.workflows.participation.stakeholders.classification import sector_of
from saanphaen.workflows.participation.stakeholders.errors import (
    InvalidStakeholder,
    OfficeManaged,
    StakeholderChanged,
    StakeholderExists,
)
from saanphaen.workflows.participation.stakeholders.permissions import access_of
from saanphaen.workflows.participation.stakeholders.queries import Stakeholder, provinces_of, stakeholders_by_code
from saanphaen.workflows.participation.stakeholders.register import CONTACT_FIELDS, StakeholderRegister, validate


def find_or_add(uow: UnitOfWork, unit: str, name: str, *, sector: str = "", **details: str) -> Stakeholder:
    """Return the organisation with this name in any spelling, or add it with these details."""
    access_of(uow).require_write(unit)
    provinces = provinces_of(uow.session, unit, uow.now)
    name = tidy(name)
    validate({"name": name}, provinces[0])
    for province in provinces:
        register = StakeholderRegister(uow.session, province, lock=True)
        if offices := register.matches(name):
            return register.entry(offices[0])
    return add(uow, unit, {"name": name, "sector": sector or sector_of(name, provinces[0]) or "civil", **details})


def add(uow: UnitOfWork, unit: str, values: Mapping[str, str]) -> Stakeholder:
    """Add an organisation, or list a removed one again. In a cluster, the district decides its province."""
    access_of(uow).require_write(unit)
    values = {field: tidy(value) for field, value in {"name": "", "sector": "", **values}.items()}
    provinces = provinces_of(uow.session, unit, uow.now)
    province = next((code for code in provinces if values.get("district", "").startswith(code)), provinces[0])
    validate(values, province)
    register = StakeholderRegister(uow.session, province, lock=True)
    office = next(iter(register.matches(values["name"])), None)
    if office and office.closed_at:
        raise OfficeManaged(field="name")
    if office and (office.sector or not register.entry(office).is_editable_by(unit)):
        raise StakeholderExists(field="name", name=office.name_th)
    office = office or register.add(uow, values["name"], values["sector"], added_for=unit)
    register.write(uow, office, {field: value for field, value in values.items() if value})
    uow.session.flush()
    announce_offices(uow, province)
    return register.entry(office)


def register_offices(uow: UnitOfWork, unit: str, province: str, names: Sequence[str]) -> dict[str, str]:
    """Add the offices that projects name, and return their codes. A name that fits several offices is left out."""
    access_of(uow).require_write(unit)
    register = StakeholderRegister(uow.session, province, lock=True)
    codes = {}
    for name in names:
        validate({"name": name}, province)
        sector = sector_of(name, province) or "regional"
        offices = register.matches(name) or [register.add(uow, name, sector, added_for=unit)]
        if len(offices) == 1:
            codes[name] = offices[0].code
    uow.session.flush()
    return codes


def edit(uow: UnitOfWork, unit: str, code: str, values: Mapping[str, str]) -> None:
    """Change an entry."""
    register, office = lock_entry(uow, unit, code)
    values = {field: tidy(value) for field, value in values.items()}
    entry = register.entry(office)
    validate(values, register.province)
    if (name := values.get("name", entry.name)) != entry.name:
        if not may_rename(uow.session, entry):
            raise OfficeManaged(field="name")
        if namesakes := [other for other in register.matches(name) if other is not office]:
            raise StakeholderExists(field="name", name=namesakes[0].name_th)
        correct_office(
            uow.session,
            code,
            name_th=name,
            name_en="" if office.name_en == office.name_th else office.name_en,
            sector=office.sector,
            owes_data=office.owes_data,
            actor=uow.actor,
            now=uow.now,
        )
        announce_offices(uow, register.province)
    register.write(uow, office, values)


def remove(uow: Context, unit: str, code: str, *, reason: str) -> None:
    """Stop inviting an organisation and erase its contact details. Its staff, tasks and history stay."""
    register, office = lock_entry(uow, unit, code)
    if not reason.strip() or len(reason) > MAX_REASON_LENGTH:
        raise InvalidStakeholder(field="reason")
    if not office.sector:  # It is already removed, so the reason would not be recorded.
        raise StakeholderChanged
    register.write(uow, office, dict.fromkeys(("sector", *CONTACT_FIELDS), ""), reason=reason)


def entry_version(entry: Stakeholder) -> str:
    """Return a fingerprint that changes with any value of an entry."""
    return hashlib.sha256(repr(entry).encode()).hexdigest()[:16]


def may_rename(session: Session, entry: Stakeholder) -> bool:
    """Return whether the register may rename an office: it added the office, and nobody has ever worked there."""
    staff = select(PositionAppointment.id).join(Position).where(Position.unit == entry.code).limit(1)
    return bool(entry.added_for) and session.scalar(staff) is None


def get_editable_entry(session: Session, unit: str, code: str) -> Stakeholder:
    """Return an open office whose entry a unit may change, or raise `NotFound`."""
    entry = stakeholders_by_code(session, [code]).get(code)
    if entry is None or not entry.is_editable_by(unit) or session.get_one(Unit, code).closed_at:
        raise NotFound("The register has no such organisation.")
    return entry


def lock_entry(uow: Context, unit: str, code: str) -> tuple[StakeholderRegister, Unit]:
    """Lock the register for somebody who may change this entry, and return it with the entry's office."""
    access_of(uow).require_write(unit)
    register = StakeholderRegister(uow.session, get_editable_entry(uow.session, unit, code).province, lock=True)
    return register, register.offices[code]
