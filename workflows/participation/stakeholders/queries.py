"""Reads the stakeholder register, which consists of the open offices that have a sector."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, bindparam, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.organization.models import Person, Position, PositionAppointment, Unit, covers
from saanphaen.workflows.organization.permissions import OWNER_ROLES
from saanphaen.workflows.organization.units import cluster_members_at
from saanphaen.workflows.participation.stakeholders.classification import PUBLIC_SECTORS, district_in, kind_in
from saanphaen.workflows.participation.stakeholders.models import Profile
from saanphaen.workflows.plans.states import Sector

_MAX_STAFF_ADDRESSES: Final = 5


@dataclass(frozen=True, slots=True)
class Stakeholder:
    """An office or organisation. One that was removed from the register has no sector."""

    code: str
    province: str
    name: str
    sector: str
    # the group that it represents, such as "farmers"
    kind: str
    district: str
    contact: str
    phone: str
    email: str
    # the province or cluster whose register created the office, if any
    added_for: str

    def is_editable_by(self, unit: str) -> bool:
        """Return whether a unit may change the entry. A cluster may change only the entries that it added."""
        return unit in {self.province, self.added_for}


def provinces_of(session: Session, unit: str, at: dt.datetime) -> list[str]:
    """Return a province itself, or a cluster's provinces with the leading one first."""
    return [unit] if unit in provinces() else cluster_members_at(session, unit, at)


_OFFICES: Final = select(Unit, Profile).outerjoin(Profile).order_by(Unit.name_order, Unit.code)
_OPEN_OFFICES: Final = _OFFICES.where(Unit.parent.in_(bindparam("provinces")), Unit.closed_at.is_(None))
_LISTED: Final = _OPEN_OFFICES.where(Unit.sector != "")
_REMOVED: Final = _OPEN_OFFICES.where(Unit.sector == "")


def list_stakeholders(session: Session, unit: str, at: dt.datetime, *, removed: bool = False) -> list[Stakeholder]:
    """Return the register of a province or cluster by sector and name, or with `removed` its other open offices."""
    rows = session.execute(_REMOVED if removed else _LISTED, {"provinces": provinces_of(session, unit, at)})
    entries = [build_stakeholder(office, profile) for office, profile in rows]
    order = {sector.value: number for number, sector in enumerate(Sector)}
    return sorted(entries, key=lambda entry: order.get(entry.sector, len(order)))


def invitation_addresses(session: Session, unit: str, at: dt.datetime) -> list[tuple[str, str]]:
    """Return each entry's name and email addresses.

    An entry without a contact address gets its staff's addresses, planners first.
    """
    entries = list_stakeholders(session, unit, at)
    staff: dict[str, dict[str, None]] = {entry.code: {} for entry in entries if not entry.email}
    holders = (
        select(Position.unit, Person.email)
        .select_from(PositionAppointment)
        .join(Position)
        .join(Person)
        .where(
            Position.unit.in_(staff), covers(PositionAppointment, at), Person.left_at.is_(None) | (Person.left_at > at)
        )
        .order_by(Position.role.not_in(list(OWNER_ROLES.values())), PositionAppointment.id)
    )
    for office, email in session.execute(holders):
        if email and len(staff[office]) < _MAX_STAFF_ADDRESSES:
            staff[office][email] = None
    return [(entry.name, entry.email or ", ".join(staff[entry.code])) for entry in entries]


def stakeholders_by_code(session: Session, codes: Collection[str]) -> dict[str, Stakeholder]:
    """Return organisations by code, including removed and closed ones."""
    return {
        entry.code: entry for entry in _load_stakeholders(session, Unit.code.in_(codes) & Unit.parent.in_(provinces()))
    }


def build_stakeholder(office: Unit, profile: Profile | None) -> Stakeholder:
    """Combine an office with its profile. Without a profile, the name supplies the kind and the district."""
    name = office.name_th
    province = office.parent or ""
    if profile:
        details = (profile.kind, profile.district, profile.contact, profile.phone, profile.email, profile.added_for)
    else:
        kind = "" if office.sector in PUBLIC_SECTORS else kind_in(name)
        details = (kind, district_in(name, province), "", "", "", "")
    return Stakeholder(office.code, province, name, office.sector, *details)


def has_unused_contact() -> ColumnElement[bool]:
    """Return the condition for profiles with contact details whose office is closed or no longer invited."""
    unused = select(Unit.code).where(Unit.closed_at.is_not(None) | (Unit.sector == ""))
    return Profile.unit.in_(unused) & (Profile.contact + Profile.phone + Profile.email != "")


def _load_stakeholders(session: Session, condition: ColumnElement[bool]) -> list[Stakeholder]:
    return [build_stakeholder(office, profile) for office, profile in session.execute(_OFFICES.where(condition))]
