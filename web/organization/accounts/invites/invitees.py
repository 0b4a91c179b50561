"""Who can be invited: people with a position and without a password, by office, and why somebody gets no letter."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from sqlalchemy import Select, func, or_, select
from sqlalchemy.orm import Session

from web.organization.accounts.models import Account, are_open
from web.organization.accounts.sign_in_names import is_there
from workflows.organization import geography
from workflows.organization.directory.staff import next_holdings
from workflows.organization.models import Holding, Person, Position, comes_later, covers
from workflows.organization.units import units_below

MOST_AT_ONCE: Final = 1_000


class Hindrance(StrEnum):
    """Why somebody gets no letter."""

    NO_ADDRESS = "no_address"
    SHARED_ADDRESS = "shared_address"  # others have it, too: somebody else may open the letter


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

    def gets_letter(self, *, shared: bool) -> bool:
        """Tell whether mail reaches this person; to an address that others have too only where that is wanted."""
        return self.hindrance is None or (shared and self.hindrance is Hindrance.SHARED_ADDRESS)


def find_invitees(
    session: Session,
    *,
    now: dt.datetime,
    area: str = geography.NATION,
    persons: Collection[str] | None = None,
    invited: bool = False,
    skipped: int = 0,
    limit: int = MOST_AT_ONCE,
) -> Sequence[Invitee]:
    """Return who can be invited, by name.

    Args:
        session: Where.
        now: When they have a position, or know of one that is to come.
        area: An office, a province with its offices, a cluster, a region, or everybody.
        persons: These, whether they have a position or not.
        invited: Those who have an account already and have not come yet, instead of those without one.
        skipped: How many stand on the pages before.
        limit: How many at most.
    """
    found = wanted(session, now, area, persons, invited=invited)
    rows = session.execute(found.order_by(Person.name_order, Person.id).offset(skipped).limit(limit)).all()
    positions = positions_of(session, [row.id for row in rows], now)
    coming = next_holdings(session, [row.id for row in rows if row.id not in positions], now)
    shared = _shared(session, {row.email for row in rows if row.email}, now)
    return [
        Invitee(
            person_id=row.id,
            name=row.name,
            email=row.email or "",
            positions=(coming[row.id].position,) if row.id in coming else positions.get(row.id, ()),
            begins=coming[row.id].valid_from if row.id in coming else None,
            account_id=row.account_id,
            hindrance=_hindrance(row.email, shared),
        )
        for row in rows
    ]


def count_invitees(session: Session, *, now: dt.datetime, area: str = geography.NATION, invited: bool = False) -> int:
    """Count who can be invited."""
    found = wanted(session, now, area, None, invited=invited)
    return session.scalar(select(func.count()).select_from(found.subquery())) or 0


def wanted(
    session: Session, now: dt.datetime, area: str, persons: Collection[str] | None, *, invited: bool
) -> Select[str, str, str | None, int | None]:
    """Return the question for id, name, address and account of those who can be invited; see `find_invitees`."""
    found = (
        select(Person.id, Person.name, Person.email, Account.id.label("account_id"))
        .outerjoin(Account, Account.person_id == Person.id)
        .where(is_there(now))
    )
    if persons is not None:
        found = found.where(Person.id.in_(set(persons)))
    else:
        holding = select(Holding.person_id).where(or_(covers(Holding, now), comes_later(now)))
        if area != geography.NATION:
            units = _units_in(session, area)
            holding = holding.join(Position, Position.code == Holding.position).where(Position.unit.in_(units))
        found = found.where(Person.id.in_(holding))
    if invited:
        return found.where(Account.id.is_not(None), ~Account.has_begun, are_open(now))
    return found.where(Account.id.is_(None))


def _units_in(session: Session, area: str) -> set[str]:
    """Return the units of an area: of a province its offices too, of a cluster or region its provinces with theirs."""
    inside = [code for code, unit in geography.provinces().items() if area in {code, unit.cluster, unit.region}]
    return {area, *inside, *(unit.code for unit in units_below(session, inside))}


def positions_of(session: Session, persons: Collection[str], now: dt.datetime) -> dict[str, tuple[str, ...]]:
    """Return which positions people hold, the longest held first; who holds none is missing."""
    held: dict[str, tuple[str, ...]] = {}
    found = select(Holding.person_id, Holding.position).where(Holding.person_id.in_(persons), covers(Holding, now))
    for person, position in session.execute(found.order_by(Holding.valid_from, Holding.id)):
        held[person] = (*held.get(person, ()), position)
    return held


def _shared(session: Session, addresses: Collection[str], now: dt.datetime) -> set[str]:
    """Return those of the addresses that several people have."""
    having = select(Person.email).where(Person.email.in_(addresses), is_there(now)).group_by(Person.email)
    return {email for email in session.scalars(having.having(func.count() > 1)) if email}


def _hindrance(email: str | None, shared: Collection[str]) -> Hindrance | None:
    if not email:
        return Hindrance.NO_ADDRESS
    return Hindrance.SHARED_ADDRESS if email in shared else None
