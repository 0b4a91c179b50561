"""Takes back what was written by mistake: an end, a move, a leave, an appointment; and corrects title and dates."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Any

from sqlalchemy import and_, or_, select, true
from sqlalchemy.orm import Session

from engine import Actor
from workflows.organization.errors import OfficeRefused, PeriodRefused, PositionTaken
from workflows.organization.models import ActingOrder, Holding, Person
from workflows.organization.positions.acting_orders import ActingKind, in_the_place
from workflows.organization.positions.appointments import Appointment, check_free, get_holding, get_person
from workflows.organization.positions.corrections import correct
from workflows.organization.positions.endings import acted_until, bring_to_end
from workflows.organization.positions.term_history import How, changing
from workflows.organization.safeguards.two_person_rule import guard


def correct_holding(
    session: Session,
    holding_id: int,
    *,
    title: str,
    start: dt.datetime,
    end: dt.datetime | None,
    reason: str,
    actor: Actor,
    now: dt.datetime,
) -> Holding:
    """Correct the title of a job and the dates of a holding; what stood there before stays known.

    Whoever held the position up to the first day before holds it up to the new one.

    Raises:
        UnknownRecord: There is no such holding.
        OfficeRefused: The office is closed, and the holding would go on.
        PeriodRefused: It would end before it begins.
        PositionTaken: Another one holds the position then.
    """
    guard(session, actor, "appoint", "dismiss")
    holding = get_holding(session, holding_id)
    said: dict[str, Any] = {"reason": reason, "actor": actor, "now": now}
    if (start, end) != (holding.valid_from, holding.valid_to):
        before = gives_way_to(session, holding)
        if before is not None and holding.valid_from != start:
            if start <= before.valid_from:
                raise _taken_by(before)
            with changing(before, How.DAYS, **said):
                _set_end(session, before, start, **said)
        wanted = Appointment(holding.person_id, holding.position, start, end)
        check_free(session, wanted, beside=holding.id, now=now)
        with changing(holding, How.DAYS, **said):
            _set_end(session, holding, end, **said)
            correct(session, holding, {"valid_from": start}, **said)
    correct(session, holding, {"title": " ".join(title.split())}, **said)
    return holding


def gives_way_to(session: Session, holding: Holding) -> Holding | None:
    """Return the holding that this one follows without a gap: it lasts until this one begins, whenever that is."""
    before = session.get(Holding, holding.replaces) if holding.replaces is not None else None
    return before if before is not None and before.valid_to == holding.valid_from else None


def take_back_end(session: Session, holding_id: int, *, actor: Actor, now: dt.datetime) -> Holding:
    """Let a holding go on as if nobody had ended it; where the person moved by that, they did not.

    Raises:
        UnknownRecord: There is no such holding.
        PeriodRefused: Nobody has ended it.
        OfficeRefused: The office is closed.
        PositionTaken: Another one holds the position since.
    """
    guard(session, actor, "appoint")
    holding = get_holding(session, holding_id)
    if holding.ended_by is None or holding.valid_to is None:
        raise PeriodRefused(f"Expected a holding that somebody has ended, but {holding_id} is none.")
    for begun in moved_to(session, holding):
        bring_to_end(begun, begun.valid_from, holding.end_reason or "–", actor, now=now)
    session.flush()
    _go_on(session, holding, actor, now)
    person = get_person(session, holding.person_id)
    if person.left_at is not None:
        correct(session, person, {"left_at": None}, reason="", actor=actor, now=now)
    return holding


def moved_to(session: Session, holding: Holding) -> Sequence[Holding]:
    """Return what the person began to hold by the act that ended a holding: that goes when the end is taken back.

    Whoever moved on the very day on which they began, never held the first; then the moment of writing tells the act.
    """
    if holding.valid_to is None:
        return ()
    was_there = holding.valid_to > holding.valid_from
    moved = select(Holding).where(
        Holding.person_id == holding.person_id,
        Holding.id != holding.id,
        Holding.valid_from == holding.valid_to,
        Holding.recorded_by == holding.ended_by,
        true() if was_there else Holding.recorded_at == holding.acted_until,
        or_(Holding.valid_to.is_(None), Holding.valid_to > Holding.valid_from),
    )
    return session.scalars(moved).all()


def take_back_leave(session: Session, person_id: str, *, actor: Actor, now: dt.datetime) -> Sequence[str]:
    """Let somebody go on who was said to leave, in all that ended by it; return the positions that are taken since.

    Raises:
        UnknownPerson: There is no such person.
        PeriodRefused: The person has not left.
    """
    guard(session, actor, "appoint", "acting_order")
    person = get_person(session, person_id)
    if person.left_at is None:
        raise PeriodRefused(f"Expected somebody who has left, but {person_id} has not.")
    taken = []
    for row in ended_by_leave(session, person):
        try:
            _go_on(session, row, actor, now)
        except PositionTaken:
            taken.append(row.position)
    correct(session, person, {"left_at": None}, reason="", actor=actor, now=now)
    return taken


def ended_by_leave(session: Session, person: Person) -> Sequence[Holding | ActingOrder]:
    """Return what ended because somebody left: that goes on when the leave is taken back."""
    left = person.left_at
    rows: list[Holding | ActingOrder] = []
    for table in (Holding, ActingOrder) if left is not None else ():
        by_it = or_(table.valid_to == left, and_(table.valid_to == table.valid_from, table.valid_from > left))
        mine = select(table).where(table.person_id == person.id, table.ended_by.is_not(None), by_it)
        rows += session.scalars(mine.order_by(table.id))
    return [row for row in rows if isinstance(row, Holding) or row.absence_id is None]


def take_back_appointment(
    session: Session, holding_id: int, *, reason: str, actor: Actor, now: dt.datetime
) -> tuple[Sequence[Holding], Sequence[Holding]]:
    """Let an appointment that was a mistake never have been; who came to it by a move is where they were before.

    Returns:
        Those in which the person goes on, and those where somebody else is by now.

    Raises:
        UnknownRecord: There is no such holding.
        PeriodRefused: Nobody says why.
    """
    guard(session, actor, "dismiss", "appoint")
    before = moved_from(session, get_holding(session, holding_id))
    call_off(session, holding_id, reason=reason, actor=actor, now=now)
    taken = []
    for row in before:
        try:
            _go_on(session, row, actor, now)
        except (PositionTaken, OfficeRefused):
            taken.append(row)
    return [row for row in before if row not in taken], taken


def moved_from(session: Session, holding: Holding) -> Sequence[Holding]:
    """Return what the person gave up by the act that began a holding, if that began nothing else and it goes on."""
    if holding.ended_by is not None:
        return []
    gave_up = select(Holding).where(
        Holding.person_id == holding.person_id,
        Holding.id != holding.id,
        Holding.valid_to == holding.valid_from,
        or_(Holding.valid_to > Holding.valid_from, Holding.acted_until == holding.recorded_at),
        Holding.ended_by == holding.recorded_by,
    )
    return [row for row in session.scalars(gave_up).all() if list(moved_to(session, row)) == [holding]]


def call_off(session: Session, holding_id: int, *, reason: str, actor: Actor, now: dt.datetime) -> Holding:
    """Let an appointment that was a mistake never have been; what the person did in it until now stays theirs.

    Raises:
        UnknownRecord: There is no such holding.
        PeriodRefused: Nobody says why.
    """
    guard(session, actor, "dismiss")
    holding = get_holding(session, holding_id)
    bring_to_end(holding, holding.valid_from, reason, actor, now=now)
    session.flush()
    return holding


def _go_on(session: Session, row: Holding | ActingOrder, actor: Actor, now: dt.datetime) -> None:
    """Let a row go on up to the end that was known before.

    Raises:
        PositionTaken: Another one is in the position since.
    """
    end, going_on = row.was_until, changing(row, How.TAKEN_BACK, reason="", actor=actor, now=now)
    if isinstance(row, Holding):
        check_free(session, Appointment(row.person_id, row.position, row.valid_from, end), beside=row.id, now=now)
        with going_on:
            _set_end(session, row, end, reason="", actor=actor, now=now)
    else:
        alike = and_(ActingOrder.position == row.position, ActingOrder.kind == row.kind)
        others = select(ActingOrder).where(
            in_the_place(row.position) if row.kind == ActingKind.IN_PLACE else alike,
            ActingOrder.id != row.id,
            or_(ActingOrder.valid_to.is_(None), ActingOrder.valid_to > now),
        )
        if (other := session.scalars(others.limit(1)).first()) is not None:
            raise _taken_by(other)
        with going_on:
            row.valid_to, row.acted_until, row.settled_at = end, None, None
    row.ended_by, row.ended_at, row.end_reason, row.was_until = None, None, "", None
    session.flush()


def _set_end(
    session: Session, row: Holding, end: dt.datetime | None, *, reason: str, actor: Actor, now: dt.datetime
) -> None:
    """Correct an end; whoever goes on by that is settled anew when it comes."""
    row.acted_until = acted_until(row, end, now)
    correct(session, row, {"valid_to": end}, reason=reason, actor=actor, now=now)
    if end is None or end > now:
        row.settled_at = None
    if end is None:
        row.ended_by, row.ended_at, row.end_reason, row.was_until = None, None, "", None
    session.flush()


def _taken_by(row: Holding | ActingOrder) -> PositionTaken:
    return PositionTaken(
        f"Expected {row.position} to be free, but {row.person_id} is in it.",
        position=row.position,
        by=row.person_id,
        since=row.valid_from,
        until=row.valid_to,
    )
