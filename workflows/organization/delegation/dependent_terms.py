"""Keeps acting orders and absences within the appointments on which they depend.

When an appointment ends earlier, their stored end is cut to match. When the appointment is extended again, their end is
restored, unless it has already passed. This happens in the transaction that changes the appointment, so no worker is
needed.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from functools import cache
from itertools import islice
from typing import Final, TypeAlias

from sqlalchemy import event, or_, select
from sqlalchemy.orm import Session, UOWTransaction
from sqlalchemy.orm.attributes import get_history

from engine import SYSTEM
from workflows.organization.delegation.absences import orders_in_place, orders_of
from workflows.organization.models import ENDING, Absence, ActingOrder, Holding, Person, overlaps
from workflows.organization.positions.acting_orders import ActingKind, in_the_place, lock
from workflows.organization.positions.departures import Resting, end_with, ending_with, let_go, over_at, successor_of
from workflows.organization.positions.term_history import Cut, How, changing, cut_of

Tell: TypeAlias = Callable[[Session, Resting, Cut | None, dt.datetime], None]
"""Called when a substitute's period changes because of their own appointment.

The cut is None if the period is again the one that was originally entered.
"""

_PEOPLE: Final = "people whose terms have changed"
_POSITIONS: Final = "positions whose terms have changed"
_AT_ONCE: Final = 10_000


@cache
def follow_terms(notify: Tell) -> None:
    """Update dependent terms at the end of every engine transaction from now on.

    By then, all parts of a transfer or succession have been written.
    """

    def before_commit(session: Session) -> None:
        if session.info.get("now") is not None and not session.in_nested_transaction():
            update_dependent_terms(session, notify)

    event.listen(Session, "after_flush", _note)
    event.listen(Session, "before_commit", before_commit)


def update_dependent_terms(session: Session, notify: Tell) -> None:
    """Adjust the orders and absences that depend on the terms changed so far. Every commit does this."""
    session.flush()
    while people := _concerned(session):
        for person in sorted(people):
            _follow(session, person, session.info["now"], notify)


def _note(session: Session, _flush: UOWTransaction) -> None:
    """Remember in the session which people and positions have new terms or changed dates."""
    redated = (row for row in session.dirty if isinstance(row, Holding) and _has_other_days(row))
    for row in (*session.new, *redated):
        if isinstance(row, Holding | ActingOrder | Absence):
            session.info.setdefault(_PEOPLE, set()).update(_named_by(row))
        if isinstance(row, Holding):
            session.info.setdefault(_POSITIONS, set()).add(row.position)


def _has_other_days(row: Holding) -> bool:
    return any(get_history(row, column).has_changes() for column in ("valid_from", "valid_to"))


def _named_by(row: Holding | Resting) -> set[str]:
    return {row.person_id, row.substitute_id} if isinstance(row, Absence) else {row.person_id}


def _concerned(session: Session) -> set[str]:
    """Return the affected people who are named in an unexpired order or absence, and clear the recorded changes.

    People are affected if their terms changed, or if their appointment to a changed position is ending.
    """
    people = session.info.pop(_PEOPLE, set())
    now = session.info["now"]
    for positions in _some(session.info.pop(_POSITIONS, ())):
        people.update(session.scalars(select(Holding.person_id).where(ENDING, Holding.position.in_(positions))))
    affected: set[str] = set()
    for batch in _some(people):
        # A concurrent transaction that names these people either waits for this lock or is visible below.
        lock(session, select(Person.id).where(Person.id.in_(batch)))
        for row in _resting(session, batch, now):
            affected |= _named_by(row) & people
    return affected


def _some(keys: Collection[str]) -> Iterator[list[str]]:
    remaining = iter(sorted(keys))
    while batch := list(islice(remaining, _AT_ONCE)):
        yield batch


def _resting(session: Session, people: Collection[str], now: dt.datetime) -> list[Resting]:
    """Return the unexpired absences that name these people, followed by the related unexpired orders."""
    names_people = or_(Absence.person_id.in_(people), Absence.substitute_id.in_(people))
    absences = session.scalars(select(Absence).where(names_people, Absence.valid_to > now).order_by(Absence.id)).all()
    is_related = or_(
        ActingOrder.person_id.in_(people), ActingOrder.absence_id.in_([absence.id for absence in absences])
    )
    is_unexpired = or_(ActingOrder.valid_to.is_(None), ActingOrder.valid_to > now)
    return [*absences, *session.scalars(select(ActingOrder).where(is_related, is_unexpired).order_by(ActingOrder.id))]


def _follow(session: Session, person: str, now: dt.datetime, notify: Tell) -> None:
    """Give each order and absence of a person the end that the appointments allow."""
    rows = _resting(session, [person], now)
    cuts = {row: cut for row in rows if (cut := cut_of(session, row)) is not None}
    ending = Holding.person_id.in_({person_id for row in rows for person_id in _named_by(row)}) & ENDING
    causes = select(Holding).where(ending | Holding.id.in_([cut.cause.id for cut in cuts.values()]))
    appointments = session.scalars(causes.order_by(Holding.id).execution_options(populate_existing=True)).all()
    for row, (end, cause) in _due_ends(session, appointments, cuts, now).items():
        if end == row.valid_to:
            continue
        if end is not None and (row.valid_to is None or end < row.valid_to):
            end_with(row, cause, end, now)
        else:
            _give_back(row, end, cuts[row], cause, now)
        tell_of_own_term(session, row, cause, now, notify)
    for appointment in appointments:
        if (end := over_at(appointment)) is not None and end <= now:
            let_go(session, appointment, successor_of(session, appointment, now), now)
    session.flush()


def tell_of_own_term(session: Session, row: Resting, cause: Holding, now: dt.datetime, notify: Tell) -> None:
    """Report the new end of an order or absence, if the substitute's own appointment caused the change."""
    if cause.person_id == (row.substitute_id if isinstance(row, Absence) else row.person_id):
        notify(session, row, cut_of(session, row), now)


def _due_ends(
    session: Session, appointments: Sequence[Holding], cuts: Mapping[Resting, Cut], now: dt.datetime
) -> dict[Resting, tuple[dt.datetime | None, Holding]]:
    """Return the end of each dependent term and the appointment that causes it, ignoring earlier cuts."""
    stored_ends = {row: row.valid_to for row in cuts}
    # Undo the cuts temporarily. The stored ends are put back below.
    for row, cut in cuts.items():
        row.valid_to = _free_until(session, row, cut)
    ends = {row: (row.valid_to, cut.cause) for row, cut in cuts.items()}
    for appointment in appointments:
        if (appointment_end := over_at(appointment)) is None:
            continue
        for row in ending_with(
            session, appointment, appointment_end, successor_of(session, appointment, max(appointment_end, now))
        ):
            end = max(appointment_end, row.valid_from)
            known_end = ends[row][0] if row in ends else None
            if known_end is None or end < known_end:
                ends[row] = end, appointment
    for row, stored_end in stored_ends.items():
        row.valid_to = stored_end
    return ends


def _free_until(session: Session, row: Resting, cut: Cut) -> dt.datetime | None:
    """Return the latest end to which a shortened order or absence could be restored.

    That is its planned end, or the start of a term that has replaced it in the meantime.
    """
    end = row.valid_to or row.valid_from
    limits = [cut.planned]
    if isinstance(row, Absence):
        other_starts = select(Absence.valid_from).where(Absence.person_id.in_(_named_by(row)), Absence.id != row.id)
        limits += session.scalars(other_starts.where(overlaps(Absence, end, cut.planned)))
        orders = orders_in_place(session, {order.position for order in orders_of(session, [row.id])}, end, cut.planned)
        limits += [order.valid_from for order in orders]
    elif row.absence_id is not None:
        absence = session.get_one(Absence, row.absence_id)
        limits.append(absence.valid_to if absence.substitute_id == row.person_id else end)
    else:
        in_place = row.kind == ActingKind.IN_PLACE
        for table in (Holding, ActingOrder):
            recorded_since_cut = select(table.valid_from).where(
                table.position == row.position, table.recorded_at >= cut.at
            )
            conflicts = table.person_id == row.person_id
            if in_place:
                conflicts |= in_the_place(row.position) if table is ActingOrder else table.valid_from >= end
            exclude_self = [ActingOrder.id != row.id] if table is ActingOrder else []
            limits += session.scalars(
                recorded_since_cut.where(conflicts, *exclude_self, overlaps(table, end, cut.planned))
            )
    return min((max(end, limit) for limit in limits if limit is not None), default=None)


def _give_back(row: Resting, end: dt.datetime | None, cut: Cut, cause: Holding, now: dt.datetime) -> None:
    """Extend a shortened order or absence. If it is fully restored, also restore who had ended it, if anybody."""
    is_fully_restored = end == cut.planned
    with changing(
        row, How.TAKEN_BACK if is_fully_restored else How.DAYS, reason="", actor=SYSTEM, now=now, cause=cause
    ):
        row.valid_to = end
    if is_fully_restored:
        ending = cut.ended
        row.ended_by = ending.recorded_by if ending else None
        row.end_reason = ending.reason if ending else ""
        if isinstance(row, ActingOrder):
            row.ended_at = ending.recorded_at if ending else None
            row.was_until = row.was_until if ending else None
            row.ended_request_id = ending.request_id if ending else None
