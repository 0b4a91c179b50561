"""Who may act for whom: people of the same office and its deputies, by rank; whoever is alone, the office above."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.organization.geography import provinces
from workflows.organization.models import Holding, covers, overlaps
from workflows.organization.positions.substitute_rules import changes_after, substitutes_at
from workflows.organization.roles import UnitKind, near, role_of, split_group
from workflows.organization.safeguards.barred_signers import barred_among

_MOST_PEOPLE: Final = 50  # so many have not all written a plan
_MOST_ENDS: Final = 10  # an office in which more terms end is not left empty soon


def able_positions(session: Session, position: str, at: dt.datetime, *, without: Collection[str]) -> tuple[str, ...]:
    """Return the positions whose holders may act in one, by rank.

    Those of the office above are among them only where the office has nobody else than those left out, and than
    those who could not sign there because they have written a plan.
    """
    office, above = ranks_of(session, position, at)
    if not above:
        return office
    there = select(Holding.person_id).where(
        Holding.position.in_(office), covers(Holding, at), Holding.person_id.not_in(set(without))
    )
    people = set(session.scalars(there.limit(_MOST_PEOPLE)))
    return office if people.difference(barred_among(session, position, people)) else (*office, *above)


def ranks_of(session: Session, position: str, at: dt.datetime) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the positions that the rule names for one: those of its office, and those that come after them."""
    role, unit = split_group(position)
    known = substitutes_at(session, [role], at)[role]
    office, above = ([each for other in rank for each in _places(other, unit)] for rank in (known.office, known.above))
    return (position, *office), tuple(above)


def able_from_now_on(
    session: Session, positions: Collection[str], at: dt.datetime, *, without: Collection[str]
) -> list[str]:
    """Return the positions whose holders may act in some of others: at a moment, by rules to come, as terms end."""
    roles = {split_group(position)[0] for position in positions}
    moments = [at, *(rule.valid_from for rule in changes_after(session, roles, at))]

    def able(*when: dt.datetime) -> set[str]:
        return {
            each for one in positions for then in when for each in able_positions(session, one, then, without=without)
        }

    found = able(*moments)
    ending = select(Holding.valid_to).where(Holding.position.in_(found), Holding.valid_to > at).distinct()
    ends = session.scalars(ending.order_by(Holding.valid_to).limit(_MOST_ENDS)).all()
    return sorted(found | able(*filter(None, ends)))


def may_act_for(session: Session, person: str, position: str, at: dt.datetime, *, without: Collection[str]) -> bool:
    """Tell whether a person may act in a position of others; what they only act in themselves does not count."""
    able = able_positions(session, position, at, without=without)
    held = select(Holding.id).where(Holding.person_id == person, Holding.position.in_(able), covers(Holding, at))
    return session.scalar(held.limit(1)) is not None


def first_able(session: Session, person: str, position: str, start: dt.datetime) -> dt.datetime | None:
    """Return the first moment from one on at which a person may act in a position by an order; None where never."""

    def may(at: dt.datetime) -> bool:
        return may_act_for(session, person, position, at, without=holders_at(session, position, at))

    if may(start):
        return start
    begun = session.scalars(select(Holding.valid_from).where(Holding.person_id == person, Holding.valid_from > start))
    ruled = (rule.valid_from for rule in changes_after(session, {split_group(position)[0]}, start))
    return next(filter(may, sorted({*begun, *ruled})), None)


def able_until(
    session: Session, person: str, position: str, start: dt.datetime, *, without: Collection[str]
) -> dt.datetime | None:
    """Return when the positions end by which a person may act in another from a moment on; None where they go on."""
    return held_until(session, [person], able_positions(session, position, start, without=without), start)[person]


def held_until(
    session: Session, people: Collection[str], positions: Collection[str], start: dt.datetime
) -> dict[str, dt.datetime | None]:
    """Return until when each of some people holds any of these positions without a gap; None where that goes on."""
    held = select(Holding).where(
        Holding.person_id.in_(people), Holding.position.in_(positions), overlaps(Holding, start, None)
    )
    found: dict[str, dt.datetime | None] = dict.fromkeys(people, start)
    for one in session.scalars(held.order_by(Holding.valid_from)):
        until = found[one.person_id]
        if until is not None and one.valid_from <= until:
            found[one.person_id] = one.valid_to and max(until, one.valid_to)
    return found


def holders_at(session: Session, position: str, at: dt.datetime) -> set[str]:
    """Return who holds a position: they need no order to act in it."""
    return set(session.scalars(select(Holding.person_id).where(Holding.position == position, covers(Holding, at))))


def _places(role: str, unit: str) -> Iterator[str]:
    """Yield where a role is that may act for one at a unit: there, around it, or in the provinces of a cluster."""
    if role_of(role).level is UnitKind.PROVINCE and unit not in provinces():
        members = [code for code, province in provinces().items() if province.cluster == unit]
        if members:
            yield from (f"{role}@{code}" for code in members)
            return
    place = near(role, unit)
    if place is not None:
        yield place
