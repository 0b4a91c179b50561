"""Keeps acting orders and absences within the appointments on which they depend.

A term is an appointment, acting order or absence. A `TermCut` records that a dependent term was shortened, with its
planned end and the appointment that caused this.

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

from saanphaen.engine import SYSTEM
from saanphaen.workflows.organization.delegation.absences import orders_for_absences, orders_replacing_heads
from saanphaen.workflows.organization.models import (
    END_NOT_PROCESSED,
    Absence,
    ActingOrder,
    Person,
    PositionAppointment,
    overlaps,
)
from saanphaen.workflows.organization.positions.acting_orders import ActingKind, acts_in_place_of, lock_rows
from saanphaen.workflows.organization.positions.departures import (
    DependentTerm,
    effective_end,
    end_dependent_term,
    settle_dependent_terms,
    successor_of,
    terms_ending_with,
)
from saanphaen.workflows.organization.positions.term_history import (
    TermChangeKind,
    TermCut,
    find_term_cut,
    logging_term_change,
)

NotifyOfNewEnd: TypeAlias = Callable[[Session, DependentTerm, TermCut | None, dt.datetime], None]
"""Called when a substitute's period changes because of their own appointment.

The cut is None if the period is again the one that was originally entered.
"""

_CHANGED_PEOPLE_KEY: Final = "people whose terms have changed"
_CHANGED_POSITIONS_KEY: Final = "positions whose terms have changed"
_BATCH_SIZE: Final = 10_000


@cache
def listen_for_term_changes(notify: NotifyOfNewEnd) -> None:
    """Update dependent terms at the end of every engine transaction from now on.

    By then, all parts of a transfer or succession have been written.
    """

    def before_commit(session: Session) -> None:
        # Only the engine's transactions store the current time in the session.
        if session.info.get("now") is not None and not session.in_nested_transaction():
            update_dependent_terms(session, notify)

    event.listen(Session, "after_flush", _record_changed_terms)
    event.listen(Session, "before_commit", before_commit)


def update_dependent_terms(session: Session, notify: NotifyOfNewEnd) -> None:
    """Adjust the orders and absences that depend on the terms changed so far. Every commit does this."""
    session.flush()
    while people := _pop_affected_people(session):
        for person in sorted(people):
            _adjust_ends(session, person, session.info["now"], notify)


def _record_changed_terms(session: Session, _flush: UOWTransaction) -> None:
    """Remember in the session which people and positions have new terms or changed dates."""
    redated = (row for row in session.dirty if isinstance(row, PositionAppointment) and _has_changed_dates(row))
    for row in (*session.new, *redated):
        if isinstance(row, PositionAppointment | ActingOrder | Absence):
            session.info.setdefault(_CHANGED_PEOPLE_KEY, set()).update(_people_named_in(row))
        if isinstance(row, PositionAppointment):
            session.info.setdefault(_CHANGED_POSITIONS_KEY, set()).add(row.position)


def _has_changed_dates(row: PositionAppointment) -> bool:
    return any(get_history(row, column).has_changes() for column in ("valid_from", "valid_to"))


def _people_named_in(row: PositionAppointment | DependentTerm) -> set[str]:
    return {row.person_id, row.substitute_id} if isinstance(row, Absence) else {row.person_id}


def _pop_affected_people(session: Session) -> set[str]:
    """Return the affected people who are named in an unexpired order or absence, and clear the recorded changes.

    People are affected if their terms changed, or if their appointment to a changed position is ending.
    """
    people = session.info.pop(_CHANGED_PEOPLE_KEY, set())
    now = session.info["now"]
    for positions in _batches(session.info.pop(_CHANGED_POSITIONS_KEY, ())):
        people.update(
            session.scalars(
                select(PositionAppointment.person_id).where(
                    END_NOT_PROCESSED, PositionAppointment.position.in_(positions)
                )
            )
        )
    affected: set[str] = set()
    for batch in _batches(people):
        # A concurrent transaction that names these people either waits for this lock or is visible below.
        lock_rows(session, select(Person.id).where(Person.id.in_(batch)))
        for row in _unexpired_dependent_terms(session, batch, now):
            affected |= _people_named_in(row) & people
    return affected


def _batches(keys: Collection[str]) -> Iterator[list[str]]:
    remaining = iter(sorted(keys))
    while batch := list(islice(remaining, _BATCH_SIZE)):
        yield batch


def _unexpired_dependent_terms(session: Session, people: Collection[str], now: dt.datetime) -> list[DependentTerm]:
    """Return the unexpired absences that name these people, followed by the related unexpired orders."""
    names_people = or_(Absence.person_id.in_(people), Absence.substitute_id.in_(people))
    absences = session.scalars(select(Absence).where(names_people, Absence.valid_to > now).order_by(Absence.id)).all()
    is_related = or_(
        ActingOrder.person_id.in_(people), ActingOrder.absence_id.in_([absence.id for absence in absences])
    )
    is_unexpired = or_(ActingOrder.valid_to.is_(None), ActingOrder.valid_to > now)
    return [*absences, *session.scalars(select(ActingOrder).where(is_related, is_unexpired).order_by(ActingOrder.id))]


def _adjust_ends(session: Session, person: str, now: dt.datetime, notify: NotifyOfNewEnd) -> None:
    """Give each order and absence of a person the end that the appointments allow."""
    rows = _unexpired_dependent_terms(session, [person], now)
    cuts = {row: cut for row in rows if (cut := find_term_cut(session, row)) is not None}
    ending = (
        PositionAppointment.person_id.in_({person_id for row in rows for person_id in _people_named_in(row)})
        & END_NOT_PROCESSED
    )
    causes = select(PositionAppointment).where(
        ending | PositionAppointment.id.in_([cut.cause.id for cut in cuts.values()])
    )
    appointments = session.scalars(
        causes.order_by(PositionAppointment.id).execution_options(populate_existing=True)
    ).all()
    for row, (end, cause) in _calculate_ends(session, appointments, cuts, now).items():
        if end == row.valid_to:
            continue
        if end is not None and (row.valid_to is None or end < row.valid_to):
            end_dependent_term(row, cause, end, now)
        else:
            _restore_end(row, end, cuts[row], cause, now)
        notify_if_substitute_term_changed(session, row, cause, now, notify)
    for appointment in appointments:
        if (end := effective_end(appointment)) is not None and end <= now:
            settle_dependent_terms(session, appointment, successor_of(session, appointment, now), now)
    session.flush()


def notify_if_substitute_term_changed(
    session: Session, row: DependentTerm, cause: PositionAppointment, now: dt.datetime, notify: NotifyOfNewEnd
) -> None:
    """Report the new end of an order or absence, if the substitute's own appointment caused the change."""
    if cause.person_id == (row.substitute_id if isinstance(row, Absence) else row.person_id):
        notify(session, row, find_term_cut(session, row), now)


def _calculate_ends(
    session: Session,
    appointments: Sequence[PositionAppointment],
    cuts: Mapping[DependentTerm, TermCut],
    now: dt.datetime,
) -> dict[DependentTerm, tuple[dt.datetime | None, PositionAppointment]]:
    """Return the end of each dependent term and the appointment that causes it, ignoring earlier cuts."""
    stored_ends = {row: row.valid_to for row in cuts}
    # Undo the cuts temporarily. The stored ends are put back below.
    for row, cut in cuts.items():
        row.valid_to = _latest_possible_end(session, row, cut)
    ends = {row: (row.valid_to, cut.cause) for row, cut in cuts.items()}
    for appointment in appointments:
        if (appointment_end := effective_end(appointment)) is None:
            continue
        for row in terms_ending_with(
            session, appointment, appointment_end, successor_of(session, appointment, max(appointment_end, now))
        ):
            end = max(appointment_end, row.valid_from)
            known_end = ends[row][0] if row in ends else None
            if known_end is None or end < known_end:
                ends[row] = end, appointment
    for row, stored_end in stored_ends.items():
        row.valid_to = stored_end
    return ends


def _latest_possible_end(session: Session, row: DependentTerm, cut: TermCut) -> dt.datetime | None:
    """Return the latest end to which a shortened order or absence could be restored.

    That is its planned end, or the start of a term that has replaced it in the meantime.
    """
    end = row.valid_to or row.valid_from
    end_limits = [cut.planned_end]
    if isinstance(row, Absence):
        other_starts = select(Absence.valid_from).where(
            Absence.person_id.in_(_people_named_in(row)), Absence.id != row.id
        )
        end_limits += session.scalars(other_starts.where(overlaps(Absence, end, cut.planned_end)))
        orders = orders_replacing_heads(
            session, {order.position for order in orders_for_absences(session, [row.id])}, end, cut.planned_end
        )
        end_limits += [order.valid_from for order in orders]
    elif row.absence_id is not None:
        absence = session.get_one(Absence, row.absence_id)
        end_limits.append(absence.valid_to if absence.substitute_id == row.person_id else end)
    else:
        # An order cannot extend into a term that was recorded after the cut and conflicts with it: another term of the
        # same person in this position or, if the order replaces a missing holder, a new holder or another such order.
        replaces_holder = row.kind == ActingKind.IN_PLACE
        for table in (PositionAppointment, ActingOrder):
            recorded_since_cut = select(table.valid_from).where(
                table.position == row.position, table.recorded_at >= cut.at
            )
            conflicts = table.person_id == row.person_id
            if replaces_holder:
                conflicts |= acts_in_place_of(row.position) if table is ActingOrder else table.valid_from >= end
            is_own_cover = (ActingOrder.person_id == row.person_id) & ActingOrder.absence_id.is_not(None)
            exclude_self = [ActingOrder.id != row.id, ~is_own_cover] if table is ActingOrder else []
            end_limits += session.scalars(
                recorded_since_cut.where(conflicts, *exclude_self, overlaps(table, end, cut.planned_end))
            )
    return min((max(end, limit) for limit in end_limits if limit is not None), default=None)


def _restore_end(
    row: DependentTerm, end: dt.datetime | None, cut: TermCut, cause: PositionAppointment, now: dt.datetime
) -> None:
    """Extend a shortened order or absence. If it is fully restored, also restore who had ended it, if anybody."""
    is_fully_restored = end == cut.planned_end
    with logging_term_change(
        row,
        TermChangeKind.TAKEN_BACK if is_fully_restored else TermChangeKind.DAYS,
        reason="",
        actor=SYSTEM,
        now=now,
        cause=cause,
    ):
        row.valid_to = end
    if is_fully_restored:
        ending = cut.manual_ending
        row.ended_by = ending.recorded_by if ending else None
        row.end_reason = ending.reason if ending else ""
        if isinstance(row, ActingOrder):
            row.ended_at = ending.recorded_at if ending else None
            row.was_until = row.was_until if ending else None
            row.ended_request_id = ending.request_id if ending else None
