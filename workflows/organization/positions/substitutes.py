"""Decides who is eligible to substitute in a position.

Colleagues and deputies in the same office come first. If there are none, the office above is eligible.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.organization.models import PositionAppointment, covers, overlaps
from saanphaen.workflows.organization.positions.substitute_rules import rules_starting_after, substitutes_at
from saanphaen.workflows.organization.roles import UnitKind, position_for_unit, role_of, split_group
from saanphaen.workflows.organization.safeguards.barred_signers import find_barred_signers

# Limits the colleagues that are checked. Among this many, at least one is assumed to be allowed to sign.
_MAX_PEOPLE: Final = 50
# Limits the future ends that are checked. An office with more of them will not be empty soon.
_MAX_ENDS: Final = 10


def eligible_positions(
    session: Session, position: str, at: dt.datetime, *, unavailable_people: Collection[str]
) -> tuple[str, ...]:
    """Return the positions whose holders may act in a position, in order of rank.

    Positions of the office above are included only if the office itself has nobody available. That excludes
    `unavailable_people`, and people who may not sign in the position because they wrote the plan.
    """
    office, above = substitute_ranks_of(session, position, at)
    if not above:
        return office
    colleagues = select(PositionAppointment.person_id).where(
        PositionAppointment.position.in_(office),
        covers(PositionAppointment, at),
        PositionAppointment.person_id.not_in(set(unavailable_people)),
    )
    people = set(session.scalars(colleagues.limit(_MAX_PEOPLE)))
    return office if people.difference(find_barred_signers(session, position, people)) else (*office, *above)


def substitute_ranks_of(session: Session, position: str, at: dt.datetime) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the two ranks of positions that may substitute for a position: its own office, then the one above."""
    role, unit = split_group(position)
    rule = substitutes_at(session, [role], at)[role]
    office = [code for other_role in rule.office for code in _positions_of_role(other_role, unit)]
    above = [code for other_role in rule.above for code in _positions_of_role(other_role, unit)]
    return (position, *office), tuple(above)


def eligible_now_or_later(
    session: Session, positions: Collection[str], at: dt.datetime, *, unavailable_people: Collection[str]
) -> list[str]:
    """Return the positions whose holders may act in any of `positions`, at `at` or later.

    A position can become eligible later because a new rule takes effect or because appointments end.
    """
    roles = {split_group(position)[0] for position in positions}
    moments = [at, *(rule.valid_from for rule in rules_starting_after(session, roles, at))]

    def eligible_at(*times: dt.datetime) -> set[str]:
        return {
            code
            for position in positions
            for moment in times
            for code in eligible_positions(session, position, moment, unavailable_people=unavailable_people)
        }

    eligible = eligible_at(*moments)
    ending = (
        select(PositionAppointment.valid_to)
        .where(PositionAppointment.position.in_(eligible), PositionAppointment.valid_to > at)
        .distinct()
    )
    ends = session.scalars(ending.order_by(PositionAppointment.valid_to).limit(_MAX_ENDS)).all()
    return sorted(eligible | eligible_at(*filter(None, ends)))


def may_act_for(
    session: Session, person: str, position: str, at: dt.datetime, *, unavailable_people: Collection[str]
) -> bool:
    """Return whether a person is eligible to act in a position. Only appointments count, not acting orders."""
    eligible = eligible_positions(session, position, at, unavailable_people=unavailable_people)
    appointments = select(PositionAppointment.id).where(
        PositionAppointment.person_id == person,
        PositionAppointment.position.in_(eligible),
        covers(PositionAppointment, at),
    )
    return session.scalar(appointments.limit(1)) is not None


def eligible_from(session: Session, person: str, position: str, start: dt.datetime) -> dt.datetime | None:
    """Return the first moment from `start` at which a person is eligible to act in a position, or None if never."""

    def is_eligible(at: dt.datetime) -> bool:
        return may_act_for(session, person, position, at, unavailable_people=holders_at(session, position, at))

    if is_eligible(start):
        return start
    appointment_starts = session.scalars(
        select(PositionAppointment.valid_from).where(
            PositionAppointment.person_id == person, PositionAppointment.valid_from > start
        )
    )
    rule_starts = (rule.valid_from for rule in rules_starting_after(session, {split_group(position)[0]}, start))
    return next(filter(is_eligible, sorted({*appointment_starts, *rule_starts})), None)


def eligible_until(
    session: Session, person: str, position: str, start: dt.datetime, *, unavailable_people: Collection[str]
) -> dt.datetime | None:
    """Return when the appointments end that make a person eligible for a position, or None if they have no end."""
    return held_until(
        session, [person], eligible_positions(session, position, start, unavailable_people=unavailable_people), start
    )[person]


def held_until(
    session: Session, people: Collection[str], positions: Collection[str], start: dt.datetime
) -> dict[str, dt.datetime | None]:
    """Return until when each person holds any of these positions without a gap. None means indefinitely."""
    appointments = select(PositionAppointment).where(
        PositionAppointment.person_id.in_(people),
        PositionAppointment.position.in_(positions),
        overlaps(PositionAppointment, start, None),
    )
    end_by_person: dict[str, dt.datetime | None] = dict.fromkeys(people, start)
    for appointment in session.scalars(appointments.order_by(PositionAppointment.valid_from)):
        until = end_by_person[appointment.person_id]
        if until is not None and appointment.valid_from <= until:
            end_by_person[appointment.person_id] = appointment.valid_to and max(until, appointment.valid_to)
    return end_by_person


def holders_at(session: Session, position: str, at: dt.datetime) -> set[str]:
    """Return the holders of a position, who need no order to act in it."""
    return set(
        session.scalars(
            select(PositionAppointment.person_id).where(
                PositionAppointment.position == position, covers(PositionAppointment, at)
            )
        )
    )


def _positions_of_role(role: str, unit: str) -> Iterator[str]:
    """Yield a substitute role's positions for a unit: at the unit, above it, or in a cluster's provinces."""
    if role_of(role).level is UnitKind.PROVINCE and unit not in provinces():
        members = [code for code, province in provinces().items() if province.cluster == unit]
        if members:
            yield from (f"{role}@{code}" for code in members)
            return
    position = position_for_unit(role, unit)
    if position is not None:
        yield position
