"""Somebody is away from the office for a while, and a colleague does the work: tasks, reminders, authority follow."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, func, select
from sqlalchemy.orm import Session

from engine import SYSTEM, Actor, InstanceNotActive, Prepared, PreparedOfSome, TaskNotActive, UtcDateTime
from workflows.core.database.read_cache import once_per_key
from workflows.core.jobs.scheduled import TimedDuty
from workflows.organization.authority import Authority
from workflows.organization.errors import AbsenceRefused, UnknownRecord
from workflows.organization.models import BEGINNING, Absence, ActingOrder, Holding, Person, covers, overlaps
from workflows.organization.positions.acting_orders import ActingKind, lock, make_order
from workflows.organization.positions.appointments import get_person
from workflows.organization.positions.capacities import capacities_of
from workflows.organization.positions.endings import bring_to_end
from workflows.organization.positions.substitutes import able_until, may_act_for
from workflows.organization.positions.term_history import cut_of
from workflows.organization.roles import role_of, split_group

if TYPE_CHECKING:
    from engine import Task, UnitOfWork

BATCH: Final = 20
_AT_ONCE: Final = 200
_EARLIEST: Final = Prepared(select(func.min(Absence.valid_from)).where(BEGINNING))


def go_away(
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
    """Let somebody do a person's work from a moment up to another: in each position that the person holds.

    Args:
        session: Where.
        person_id: Who is away.
        substitute_id: Who may act for one of these positions (`substitutes.py`); the others stay without.
        start: From when on.
        end: Until when.
        reason: Why, as colleagues may read it.
        number: Of the order; who heads an office needs one.
        dated: Of the order or the note, where somebody has given it.
        actor: Who writes it.
        now: When.

    Raises:
        AbsenceRefused: It has ended already, the person is away then, the substitute is no colleague, leaves
            before its end or is away, or there is no order where one is needed.
    """
    get_person(session, person_id)
    lock(session, select(Person.id).where(Person.id.in_([person_id, substitute_id])))
    if end <= max(start, now):
        raise AbsenceRefused("Expected an absence that ends after it begins, and not before now.", why="period")
    if _overlapping(session, person_id, start, end):
        raise AbsenceRefused(f"Expected {person_id} to be at work then, but they are away.", why="twice")
    first = max(start, now)  # from then on somebody does the work; of what is past the register keeps the days
    held = [
        position
        for position in held_by(session, person_id, first)
        if may_act_for(session, substitute_id, position, first, without=[person_id])
    ]
    if not held and substitute_id != person_id:
        _expect_there(session, substitute_id, person_id, first, now)
    if substitute_id == person_id or not held:
        raise AbsenceRefused(f"Expected somebody who may act for them, but got {substitute_id!r}.", why="substitute")
    lasts = (able_until(session, substitute_id, position, first, without=[person_id]) for position in held)
    if (until := min(filter(None, lasts), default=end)) < end:
        raise _beyond(substitute_id, until)
    if _overlapping(session, substitute_id, start, end):
        raise AbsenceRefused(f"Expected a substitute who is at work, but {substitute_id} is away.", why="both_away")
    if not number.strip() and any(role_of(split_group(position)[0]).sole for position in held):
        raise AbsenceRefused("Expected the number of the order for the head of an office.", why="number")
    absence = Absence(
        person_id=person_id, substitute_id=substitute_id, reason=reason.strip(), valid_from=start, valid_to=end,
        recorded_at=now, recorded_by=actor.id, end_reason="",
    )  # fmt: skip
    session.add(absence)
    session.flush()
    theirs = {holder.position for holder in capacities_of(session, substitute_id, first)}
    for position in held:
        if position not in theirs:
            order = make_order(
                session, substitute_id, position, kind=ActingKind.AWAY, number=number, dated=dated, start=first,
                end=end, actor=actor, now=now,
            )  # fmt: skip
            order.absence_id = absence.id
    session.flush()
    return absence


def _expect_there(session: Session, substitute: str, person: str, first: dt.datetime, now: dt.datetime) -> None:
    """Refuse with their last day somebody who could stand in now, and is gone when an absence begins."""
    for position in held_by(session, person, now):
        until = able_until(session, substitute, position, now, without=[person])
        if until is not None and now < until <= first:
            raise _beyond(substitute, until)


def _beyond(substitute: str, until: dt.datetime) -> AbsenceRefused:
    return AbsenceRefused(
        f"Expected an absence that ends with the position of {substitute}, but it goes on.",
        why="beyond",
        until=until.isoformat(),
    )


def come_back(
    session: Session, absence_id: int, *, at: dt.datetime, reason: str, actor: Actor, now: dt.datetime | None = None
) -> Absence:
    """Let an absence end earlier than it says; before it begins it never was.

    One that has ended with the term of its substitute keeps that end, and misses no days any more.
    Of an end that is still to come, `now` tells when it is written.

    Raises:
        UnknownRecord: There is no such absence.
        PeriodRefused: It is over.
    """
    absence = session.get(Absence, absence_id)
    if absence is None:
        raise UnknownRecord(f"Expected an absence, but {absence_id} is none.", absence=absence_id)
    moment = max(at, absence.valid_from)
    if absence.valid_to is not None and cut_of(session, absence) is not None:
        moment = min(moment, absence.valid_to)
    bring_to_end(absence, moment, reason, actor, noted=now or at)
    for order in session.scalars(select(ActingOrder).where(ActingOrder.absence_id == absence_id)):
        if order.valid_to is None or order.valid_to > moment:
            bring_to_end(order, max(moment, order.valid_from), reason, actor, noted=now or at)
    session.flush()
    return absence


def orders_of(session: Session, absence_ids: Collection[int]) -> list[ActingOrder]:
    """Return the orders by which others act during these absences."""
    return list(session.scalars(select(ActingOrder).where(ActingOrder.absence_id.in_(absence_ids))))


def orders_in_place(
    session: Session, positions: Collection[str], start: dt.datetime, end: dt.datetime | None
) -> list[ActingOrder]:
    """Return the orders that put somebody in the place of a head, among some positions, in a time."""
    heads = [position for position in positions if role_of(split_group(position)[0]).sole]
    found = select(ActingOrder).where(ActingOrder.position.in_(heads), ActingOrder.kind == ActingKind.IN_PLACE)
    return list(session.scalars(found.where(overlaps(ActingOrder, start, end))))


def others_orders(session: Session, positions: Collection[str], at: dt.datetime) -> list[ActingOrder]:
    """Return the orders in some positions that are not over and that no absence has written, the earliest first."""
    found = select(ActingOrder).where(ActingOrder.position.in_(positions), ActingOrder.absence_id.is_(None))
    lasting = found.where(overlaps(ActingOrder, at, None)).order_by(ActingOrder.valid_from, ActingOrder.id)
    return list(session.scalars(lasting.limit(_AT_ONCE)))


def held_by(session: Session, person_id: str, at: dt.datetime) -> list[str]:
    """Return the positions that a person holds; what they act in for others does not pass on."""
    return [holder.position for holder in capacities_of(session, person_id, at) if holder.order is None]


def left_alone(session: Session, absence: Absence, at: dt.datetime) -> list[str]:
    """Return the positions of somebody who is away in which their substitute may not act."""
    theirs = {holder.position for holder in capacities_of(session, absence.substitute_id, at)}
    return [position for position in held_by(session, absence.person_id, at) if position not in theirs]


def absences_of(session: Session, person_id: str, *, limit: int = 50) -> list[Absence]:
    """Return the absences of a person, the newest first."""
    mine = select(Absence).where(Absence.person_id == person_id).order_by(Absence.valid_from.desc(), Absence.id.desc())
    return list(session.scalars(mine.limit(limit)))


def lost_days(session: Session, absence: Absence) -> tuple[dt.datetime, dt.datetime] | None:
    """Return the planned days that an absence has lost with the term of its substitute, whoever covers them since."""
    cut, start = cut_of(session, absence), absence.valid_to
    if cut is None or cut.planned is None or start is None or cut.cause.person_id != absence.substitute_id:
        return None
    return start, cut.planned


def uncovered(session: Session, absence: Absence, at: dt.datetime) -> tuple[dt.datetime, dt.datetime] | None:
    """Return the first days, not over at a moment, that an absence has lost with the term of its substitute."""
    if (lost := lost_days(session, absence)) is None:
        return None
    start, end = lost
    others = select(Absence).where(Absence.person_id == absence.person_id, overlaps(Absence, start, end))
    ordered = orders_in_place(session, held_by(session, absence.person_id, start), start, end)
    covering: list[Absence | ActingOrder] = [*session.scalars(others), *ordered]
    for other in sorted(covering, key=lambda one: one.valid_from):
        if other.valid_from > max(start, at):
            return start, other.valid_from
        start = max(start, other.valid_to or end)
    return (start, end) if max(start, at) < end else None


def absences_in(session: Session, positions: Collection[str], at: dt.datetime) -> list[Absence]:
    """Return the absences of the holders of some positions that are not over, or may have lost days that are not."""
    holders = select(Holding.person_id).where(Holding.position.in_(positions), covers(Holding, at))
    theirs = select(Absence).where(
        Absence.person_id.in_(holders), overlaps(Absence, at, None) | (Absence.ended_by == SYSTEM.id)
    )
    return list(session.scalars(theirs.order_by(Absence.valid_from.desc(), Absence.id).limit(_AT_ONCE)))[::-1]


_AWAY: Final = PreparedOfSome(
    lambda people: select(Absence.person_id, Absence.substitute_id).where(
        Absence.person_id.in_(people), covers(Absence, bindparam("at", type_=UtcDateTime()))
    )
)


@once_per_key
def away(session: Session, person_ids: Collection[str], at: dt.datetime) -> dict[str, str]:
    """Return who of these persons is away at a moment, each with who does their work."""
    session.flush()
    return {row["person_id"]: row["substitute_id"] for row in _AWAY.rows(session.connection(), person_ids, {"at": at})}


class HandedOver(TimedDuty):
    """A duty of the engine: when an absence begins, the person's open tasks go to the substitute."""

    next_due = _EARLIEST

    def __init__(self, authority: Authority) -> None:
        self._authority = authority

    def run(self, uow: UnitOfWork) -> int:
        """Hand over the work of those whose absence has begun, the earliest first; returns how many."""
        due = select(Absence).where(BEGINNING, Absence.valid_from <= uow.now).order_by(Absence.valid_from, Absence.id)
        begun = list(uow.session.scalars(due.limit(BATCH).with_for_update(skip_locked=True)))
        for absence in begun:
            if absence.valid_to is None or absence.valid_to > uow.now:
                hand_over(uow, self._authority, absence.person_id, absence.substitute_id, absence.reason)
            absence.handed_at = uow.now
        uow.session.flush()
        return len(begun)


def hand_over(
    uow: UnitOfWork, authority: Authority, person: str, other: str | None, reason: str, *, position: str | None = None
) -> None:
    """Give a person's open tasks (those of one position, where it is named) to another.

    What the other may not do, and all where there is no other, goes back to the position for others to take.
    """
    for task in tasks_of(uow, person, position=position):
        try:
            if other is not None and authority.may_do(uow.session, task, other, uow.now):
                uow.tasks.assign(task.id, other, reason=reason)
            elif task.candidate_groups:
                uow.tasks.release(task.id)
        except (InstanceNotActive, TaskNotActive):
            continue  # stands still or is done


def tasks_of(uow: UnitOfWork, person: str, *, position: str | None = None) -> Iterator[Task]:
    """Yield the open tasks that a person has, those of one position where it is named; read some at a time."""
    from engine import TaskFilter

    wanted = TaskFilter(assignee=person, candidate_groups=[position] if position else None)
    last: Task | None = None
    while some := uow.tasks.find(wanted, limit=_AT_ONCE, after=last):
        yield from some
        last = some[-1]


def _overlapping(session: Session, person_id: str, start: dt.datetime, end: dt.datetime) -> bool:
    same = select(Absence.id).where(Absence.person_id == person_id, overlaps(Absence, start, end))
    return session.scalar(same.limit(1)) is not None
