"""Records absences, during which a colleague takes over a person's tasks, reminders and authority.

The substitute gets an acting order for each covered position that they do not hold, whatever other orders they have. If
the substitute's own appointment ends first, the absence is cut short, and the rest of its planned period is uncovered
until somebody else takes over. `moved_tasks.py` moves the tasks.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Sequence
from typing import Final

from sqlalchemy import Select, bindparam, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, PreparedOfSome, UtcDateTime
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.database.read_cache import once_per_key
from saanphaen.workflows.organization.errors import AbsenceRefused, PeriodRefused, UnknownRecord
from saanphaen.workflows.organization.models import (
    Absence,
    ActingOrder,
    Person,
    PositionAppointment,
    covers,
    overlaps,
)
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, issue_acting_order, lock_rows
from saanphaen.workflows.organization.positions.appointments import get_person
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.positions.substitutes import eligible_until, may_act_for
from saanphaen.workflows.organization.positions.term_history import find_term_cut
from saanphaen.workflows.organization.roles import role_of, split_group

_MAX_ROWS: Final = 200
# These are built once, because every assignment of a task asks whether its assignee is away.
_AT: Final = bindparam("at", type_=UtcDateTime())
_IN_FORCE_AND_CUT_SHORT: Final = (
    select(Absence).where(covers(Absence, _AT)),
    select(Absence)
    .where(Absence.ended_by == SYSTEM.id, Absence.valid_to <= _AT)
    .order_by(Absence.valid_to.desc())
    .limit(_MAX_ROWS),
)
_OF_PERSON: Final = tuple(query.where(Absence.person_id == bindparam("person")) for query in _IN_FORCE_AND_CUT_SHORT)


def record_absence(
    session: Session,
    person_id: str,
    substitute_id: str,
    *,
    start: dt.datetime,
    end: dt.datetime,
    reason: str,
    number: str = "",
    dated: dt.date | None,
    actor: Actor,
    now: dt.datetime,
) -> Absence:
    """Record an absence, and let a substitute do the work of the absent person's positions during it.

    Args:
        session: The database session.
        person_id: The person who is absent.
        substitute_id: A person who may act in at least one of the positions (see `substitutes.py`). The other positions
            get no substitute.
        start: The start of the absence.
        end: The end of the absence.
        reason: The reason, which colleagues can read.
        number: The number of the acting order. It is required for the head of an office.
        dated: The date of the order or note, if known.
        actor: The person who records the absence.
        now: The current time.

    Raises:
        AbsenceRefused: The period has already ended, the person is already absent then, or a required order number is
            missing. Also raised if the substitute is not eligible, leaves before the end or is absent.
    """
    get_person(session, person_id)
    lock_rows(session, select(Person.id).where(Person.id.in_([person_id, substitute_id])))
    if end <= max(start, now):
        raise AbsenceRefused("Expected an absence that ends after it begins, and not before now.", why="period")
    if _is_absent_during(session, person_id, start, end):
        raise AbsenceRefused(f"Expected {person_id} to be at work then, but they are away.", why="twice")
    cover_start = max(start, now)  # Past days of the absence are recorded, but nobody acts retroactively.
    positions = coverable_positions(session, person_id, substitute_id, cover_start)
    if not positions and substitute_id != person_id:
        _require_substitute_stays(session, substitute_id, person_id, cover_start, now)
    if substitute_id == person_id or not positions:
        raise AbsenceRefused(f"Expected somebody who may act for them, but got {substitute_id!r}.", why="substitute")
    eligibility_ends = (
        eligible_until(session, substitute_id, position, cover_start, unavailable_people=[person_id])
        for position in positions
    )
    if (until := min(filter(None, eligibility_ends), default=end)) < end:
        raise _substitute_leaves_error(substitute_id, until)
    if _is_absent_during(session, substitute_id, start, end):
        raise AbsenceRefused(f"Expected a substitute who is at work, but {substitute_id} is away.", why="both_away")
    if not number.strip() and any(role_of(split_group(position)[0]).has_single_holder for position in positions):
        raise AbsenceRefused("Expected the number of the order for the head of an office.", why="number")
    if dated:
        ensure_recorded_date(dated, day_of(now), field="dated")
    absence = Absence(
        person_id=person_id,
        substitute_id=substitute_id,
        reason=reason.strip(),
        valid_from=start,
        valid_to=end,
        recorded_at=now,
        recorded_by=actor.id,
        end_reason="",
        number=number.strip(),
        dated=dated,
    )
    session.add(absence)
    session.flush()
    substitute_positions = positions_held_by(session, substitute_id, cover_start)
    _issue_orders(session, absence, [position for position in positions if position not in substitute_positions], actor)
    return absence


def _issue_orders(session: Session, absence: Absence, positions: Collection[str], actor: Actor) -> None:
    for position in positions:
        order = issue_acting_order(
            session,
            absence.substitute_id,
            position,
            kind=ActingKind.AWAY,
            number=absence.number,
            dated=absence.dated,
            start=max(absence.valid_from, absence.recorded_at),
            end=absence.valid_to,
            actor=actor,
            now=absence.recorded_at,
        )
        order.absence_id = absence.id
    session.flush()


def coverable_positions(session: Session, person_id: str, substitute_id: str, at: dt.datetime) -> list[str]:
    """Return the positions of a person in which a substitute may act."""
    return [
        position
        for position in positions_held_by(session, person_id, at)
        if may_act_for(session, substitute_id, position, at, unavailable_people=[person_id])
    ]


def _require_substitute_stays(
    session: Session, substitute: str, person: str, cover_start: dt.datetime, now: dt.datetime
) -> None:
    """Raise an error with the last day of a substitute who is eligible now but leaves before the absence begins."""
    for position in positions_held_by(session, person, now):
        until = eligible_until(session, substitute, position, now, unavailable_people=[person])
        if until is not None and now < until <= cover_start:
            raise _substitute_leaves_error(substitute, until)


def _substitute_leaves_error(substitute: str, until: dt.datetime) -> AbsenceRefused:
    return AbsenceRefused(
        f"Expected an absence that ends with the position of {substitute}, but it goes on.",
        why="beyond",
        until=until.isoformat(),
    )


def end_absence(
    session: Session, absence_id: int, *, at: dt.datetime, reason: str, actor: Actor, now: dt.datetime | None = None
) -> Absence:
    """End an absence early. An absence that has not begun is cancelled.

    An absence that ended with its substitute's term keeps that end, and no longer has uncovered days. If `at` is in the
    future, pass the time of recording as `now`.

    Raises:
        UnknownRecord: There is no such absence.
        PeriodRefused: The absence is already over.
    """
    absence = session.get(Absence, absence_id)
    if absence is None:
        raise UnknownRecord(f"Expected an absence, but {absence_id} was not found.", absence=absence_id)
    moment = max(at, absence.valid_from)
    if absence.valid_to is not None and find_term_cut(session, absence) is not None:
        moment = min(moment, absence.valid_to)
    end_term(absence, moment, reason, actor, logged_at=now or at)
    absence.returned_at = None  # The tasks of an absence that was cut short are still away.
    for order in session.scalars(select(ActingOrder).where(ActingOrder.absence_id == absence_id)):
        if order.valid_to is None or order.valid_to > moment:
            end_term(order, max(moment, order.valid_from), reason, actor, logged_at=now or at)
    session.flush()
    return absence


def absences_ended_by_return(session: Session, person_id: str, absence_id: int, now: dt.datetime) -> list[Absence]:
    """Return the absences that end if a person cancels one or comes back from it.

    After a return, the absences that were cut short need no substitute either.

    Raises:
        UnknownRecord: The person has no such absence.
        PeriodRefused: The absence is already over.
    """
    absences = absences_of(session, person_id)
    ending = next((absence for absence in absences if absence.id == absence_id), None)
    if ending is None:
        raise UnknownRecord(f"Expected an absence, but {absence_id} was not found.", absence=absence_id)
    shortened = [absence for absence in absences if find_term_cut(session, absence) is not None]
    if ending.valid_to is not None and ending.valid_to <= now and ending not in shortened:
        raise PeriodRefused("Expected an absence that is not over, but it is.")
    earlier = [absence for absence in shortened if absence.valid_from <= now] if ending.valid_from <= now else []
    return list(dict.fromkeys([ending, *earlier]))


def orders_for_absences(session: Session, absence_ids: Collection[int]) -> list[ActingOrder]:
    """Return the orders by which others act during these absences."""
    return list(session.scalars(select(ActingOrder).where(ActingOrder.absence_id.in_(absence_ids))))


def orders_replacing_heads(
    session: Session, positions: Collection[str], start: dt.datetime, end: dt.datetime | None
) -> list[ActingOrder]:
    """Return the orders under which somebody replaces a head in any of these positions during a period."""
    heads = [position for position in positions if role_of(split_group(position)[0]).has_single_holder]
    query = select(ActingOrder).where(ActingOrder.position.in_(heads), ActingOrder.kind == ActingKind.IN_PLACE)
    return list(session.scalars(query.where(overlaps(ActingOrder, start, end))))


def orders_without_absence(session: Session, positions: Collection[str], at: dt.datetime) -> list[ActingOrder]:
    """Return the current and future orders for these positions that belong to no absence, earliest first."""
    query = select(ActingOrder).where(ActingOrder.position.in_(positions), ActingOrder.absence_id.is_(None))
    unexpired = query.where(overlaps(ActingOrder, at, None)).order_by(ActingOrder.valid_from, ActingOrder.id)
    return list(session.scalars(unexpired.limit(_MAX_ROWS)))


def positions_held_by(session: Session, person_id: str, at: dt.datetime) -> list[str]:
    """Return the positions that a person holds. Positions under an acting order cannot be passed on and are omitted."""
    return [holder.position for holder in capacities_of(session, person_id, at) if holder.order is None]


def uncovered_positions(
    session: Session, person_id: str, substitute_id: str, at: dt.datetime, *, about_to_cover: Collection[str] = ()
) -> list[str]:
    """Return the positions of an absent person in which neither their substitute acts, nor anybody by an order.

    For an absence that is not recorded yet, `about_to_cover` holds the positions that it will give the substitute.
    """
    held = positions_held_by(session, person_id, at)
    covered = {*about_to_cover, *(holder.position for holder in capacities_of(session, substitute_id, at))}
    covered |= {order.position for order in orders_without_absence(session, held, at) if order.valid_from <= at}
    return [position for position in held if position not in covered]


def absences_of(session: Session, person_id: str, *, limit: int = 50) -> list[Absence]:
    """Return the absences of a person, the newest first."""
    query = select(Absence).where(Absence.person_id == person_id).order_by(Absence.valid_from.desc(), Absence.id.desc())
    return list(session.scalars(query.limit(limit)))


def period_cut_from_absence(session: Session, absence: Absence) -> tuple[dt.datetime, dt.datetime] | None:
    """Return the planned period that was cut from an absence because its substitute's term ended.

    The period is returned even if somebody else now covers it.
    """
    cut = find_term_cut(session, absence)
    start = absence.valid_to
    if cut is None or cut.planned_end is None or start is None or cut.cause.person_id != absence.substitute_id:
        return None
    return start, cut.planned_end


def absence_at(session: Session, person_id: str, at: dt.datetime) -> Absence | None:
    """Return the absence for which a person is away, also if it was cut short because its substitute has left."""
    return next(_absences_at(session, at, _OF_PERSON, person=person_id), None)


def absent_people(session: Session, at: dt.datetime) -> set[str]:
    """Return everybody who is away, with or without a substitute."""
    return {absence.person_id for absence in _absences_at(session, at, _IN_FORCE_AND_CUT_SHORT)}


def _absences_at(
    session: Session, at: dt.datetime, queries: Sequence[Select[Absence]], **parameters: str
) -> Iterator[Absence]:
    """Yield the absences that are in force, and then those whose planned days continue without the substitute."""
    in_force, cut_short = queries
    yield from session.scalars(in_force, {"at": at, **parameters}).all()
    for absence in session.scalars(cut_short, {"at": at, **parameters}).all():
        if (cut_period := period_cut_from_absence(session, absence)) is not None and at < cut_period[1]:
            yield absence


def absent_holders_by_order(session: Session, order_ids: Collection[int]) -> dict[int, str]:
    """Return the name of the absent person for each of these acting orders that belongs to an absence."""
    query = (
        select(ActingOrder.id, Person.name)
        .join(Absence, Absence.id == ActingOrder.absence_id)
        .join(Person, Person.id == Absence.person_id)
        .where(ActingOrder.id.in_(order_ids))
    )
    return {row.id: row.name for row in session.execute(query)} if order_ids else {}


def first_uncovered_period(
    session: Session, absence: Absence, at: dt.datetime
) -> tuple[dt.datetime, dt.datetime] | None:
    """Return the first part of the period cut from an absence that nobody covers and that is not over at `at`."""
    if (cut_period := period_cut_from_absence(session, absence)) is None:
        return None
    start, end = cut_period
    other_absences = select(Absence).where(Absence.person_id == absence.person_id, overlaps(Absence, start, end))
    orders = orders_replacing_heads(session, positions_held_by(session, absence.person_id, start), start, end)
    covering: list[Absence | ActingOrder] = [*session.scalars(other_absences), *orders]
    for other in sorted(covering, key=lambda cover: cover.valid_from):
        if other.valid_from > max(start, at):
            return start, other.valid_from
        start = max(start, other.valid_to or end)
    return (start, end) if max(start, at) < end else None


def absences_in_positions(session: Session, positions: Collection[str], at: dt.datetime) -> list[Absence]:
    """Return the absences of these positions' holders that are not over or may still have uncovered days."""
    holders = select(PositionAppointment.person_id).where(
        PositionAppointment.position.in_(positions), covers(PositionAppointment, at)
    )
    # An absence that the system ended was cut short, so it may have uncovered days.
    query = select(Absence).where(
        Absence.person_id.in_(holders), overlaps(Absence, at, None) | (Absence.ended_by == SYSTEM.id)
    )
    return list(session.scalars(query.order_by(Absence.valid_from.desc(), Absence.id).limit(_MAX_ROWS)))[::-1]


_ABSENT_QUERY: Final = PreparedOfSome(
    lambda people: select(Absence.person_id, Absence.substitute_id).where(
        Absence.person_id.in_(people), covers(Absence, _AT)
    )
)


@once_per_key
def substitutes_of_absent(session: Session, person_ids: Collection[str], at: dt.datetime) -> dict[str, str]:
    """Return the substitute of each of these people who is absent at a moment."""
    session.flush()
    return {
        row["person_id"]: row["substitute_id"]
        for row in _ABSENT_QUERY.rows(session.connection(), person_ids, {"at": at})
    }


def _is_absent_during(session: Session, person_id: str, start: dt.datetime, end: dt.datetime) -> bool:
    query = select(Absence.id).where(Absence.person_id == person_id, overlaps(Absence, start, end))
    return session.scalar(query.limit(1)) is not None
