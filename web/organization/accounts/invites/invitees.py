"""Finds the people who have a position but no password, and why some of them cannot be invited by email."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from sqlalchemy import Select, func, or_, select
from sqlalchemy.orm import Session

from saanphaen.web.organization.accounts.models import Account, are_open
from saanphaen.web.organization.accounts.sign_in_names import has_not_left
from saanphaen.workflows.core.places import geography
from saanphaen.workflows.organization.directory.staff import next_appointments_of
from saanphaen.workflows.organization.models import Person, Position, PositionAppointment, covers, starts_after
from saanphaen.workflows.organization.units import units_below

MAX_INVITEES: Final = 1_000


class Hindrance(StrEnum):
    """Why a person cannot be invited by email."""

    NO_ADDRESS = "no_address"
    SHARED_ADDRESS = "shared_address"  # Other people have the same address and could open the email.


@dataclass(frozen=True, slots=True)
class Invitee:
    """Somebody who has a position and cannot sign in by password yet."""

    person_id: str
    name: str
    email: str
    positions: tuple[str, ...]
    account_id: int | None
    hindrance: Hindrance | None
    begins: dt.datetime | None = None
    """When the first position begins, where none is held yet."""

    def can_be_emailed(self, *, allow_shared_address: bool) -> bool:
        """Return whether this person can be emailed. A shared address counts only if `allow_shared_address` is true."""
        return self.hindrance is None or (allow_shared_address and self.hindrance is Hindrance.SHARED_ADDRESS)


def find_invitees(
    session: Session,
    *,
    now: dt.datetime,
    area: str = geography.NATION,
    persons: Collection[str] | None = None,
    invited: bool = False,
    skipped: int = 0,
    limit: int = MAX_INVITEES,
) -> Sequence[Invitee]:
    """Return the people who can be invited, ordered by name.

    Args:
        session: The database session.
        now: The moment at which people must have a current or future position.
        area: An office, a province with its offices, a cluster, a region, or the nation.
        persons: If given, only these people, whether or not they have a position.
        invited: Whether to return people with an unused account, instead of people without an account.
        skipped: The number of people on the previous pages.
        limit: The maximum number of people to return.
    """
    query = invitees_query(session, now, area, persons, invited=invited)
    rows = session.execute(query.order_by(Person.name_order, Person.id).offset(skipped).limit(limit)).all()
    positions = positions_of(session, [row.id for row in rows], now)
    upcoming = next_appointments_of(session, [row.id for row in rows if row.id not in positions], now)
    shared = _shared_addresses(session, {row.email for row in rows if row.email}, now)
    return [
        Invitee(
            person_id=row.id,
            name=row.name,
            email=row.email or "",
            positions=(upcoming[row.id].position,) if row.id in upcoming else positions.get(row.id, ()),
            begins=upcoming[row.id].valid_from if row.id in upcoming else None,
            account_id=row.account_id,
            hindrance=_hindrance(row.email, shared),
        )
        for row in rows
    ]


def count_invitees(session: Session, *, now: dt.datetime, area: str = geography.NATION, invited: bool = False) -> int:
    """Count who can be invited."""
    query = invitees_query(session, now, area, None, invited=invited)
    return session.scalar(select(func.count()).select_from(query.subquery())) or 0


def invitees_query(
    session: Session, now: dt.datetime, area: str, persons: Collection[str] | None, *, invited: bool
) -> Select[str, str, str | None, int | None]:
    """Return a query for the id, name, email and account of the people who can be invited. See `find_invitees`."""
    query = (
        select(Person.id, Person.name, Person.email, Account.id.label("account_id"))
        .outerjoin(Account, Account.person_id == Person.id)
        .where(has_not_left(now))
    )
    if persons is not None:
        query = query.where(Person.id.in_(set(persons)))
    else:
        holders = select(PositionAppointment.person_id).where(or_(covers(PositionAppointment, now), starts_after(now)))
        if area != geography.NATION:
            units = _units_in(session, area)
            holders = holders.join(Position, Position.code == PositionAppointment.position).where(
                Position.unit.in_(units)
            )
        query = query.where(Person.id.in_(holders))
    if invited:
        return query.where(Account.id.is_not(None), ~Account.has_begun, are_open(now))
    return query.where(Account.id.is_(None))


def _units_in(session: Session, area: str) -> set[str]:
    """Return an area with all the provinces and offices in it."""
    provinces = [code for code, unit in geography.provinces().items() if area in {code, unit.cluster, unit.region}]
    return {area, *provinces, *(unit.code for unit in units_below(session, provinces))}


def positions_of(session: Session, persons: Collection[str], now: dt.datetime) -> dict[str, tuple[str, ...]]:
    """Return each person's positions, longest held first. People without a position are omitted."""
    positions: dict[str, tuple[str, ...]] = {}
    query = select(PositionAppointment.person_id, PositionAppointment.position).where(
        PositionAppointment.person_id.in_(persons), covers(PositionAppointment, now)
    )
    for person, position in session.execute(query.order_by(PositionAppointment.valid_from, PositionAppointment.id)):
        positions[person] = (*positions.get(person, ()), position)
    return positions


def _shared_addresses(session: Session, addresses: Collection[str], now: dt.datetime) -> set[str]:
    """Return the given email addresses that several people have."""
    by_email = select(Person.email).where(Person.email.in_(addresses), has_not_left(now)).group_by(Person.email)
    return {email for email in session.scalars(by_email.having(func.count() > 1)) if email}


def _hindrance(email: str | None, shared: Collection[str]) -> Hindrance | None:
    if not email:
        return Hindrance.NO_ADDRESS
    return Hindrance.SHARED_ADDRESS if email in shared else None
