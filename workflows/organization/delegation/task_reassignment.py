"""Reassigns the tasks of a person who has left a position, to the successor or back to the candidate group.

The person's authority ends on time without this scheduled job. The job only makes the tasks appear in other people's
lists. It takes a few tasks at a time from the queue of `pending_moves.py`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import func, select, union_all
from sqlalchemy.orm import InstrumentedAttribute, Session
from typing_extensions import override

from saanphaen.engine import InstanceNotActive, Prepared
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.delegation.moved_tasks import (
    adopt_if_claimed_by_order,
    find_move,
    hold_if_open,
    moved_task_ids,
    place_task,
    tasks_assigned_to,
)
from saanphaen.workflows.organization.delegation.pending_moves import (
    MOVES_PER_TRANSACTION,
    has_moves,
    queue_moves,
    take_moves,
)
from saanphaen.workflows.organization.models import (
    END_NOT_PROCESSED,
    Absence,
    ActingOrder,
    PendingMove,
    PositionAppointment,
)
from saanphaen.workflows.organization.positions.departures import settle_dependent_terms, successor_of
from saanphaen.workflows.organization.units import RENAME_COUNT, sync_name_cache

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

BATCH_SIZE: Final = 50
_QUEUE_COLUMNS: Final[Mapping[type[PositionAppointment | ActingOrder], InstrumentedAttribute[Any]]] = {
    PositionAppointment: PendingMove.appointment_id,
    ActingOrder: PendingMove.order_id,
}
_IS_FOR_TERM: Final = PendingMove.absence_id.is_(None)
_ENDS: Final = union_all(
    *(
        select(func.min(table.valid_to).label("ends")).where(END_NOT_PROCESSED)
        for table in (PositionAppointment, ActingOrder)
    ),
    select(func.min(PendingMove.queued_at)).where(_IS_FOR_TERM),
).subquery()
_NEXT_END_QUERY: Final = Prepared(select(func.min(_ENDS.c.ends).label("ends"), RENAME_COUNT))


class TaskReassignmentJob(ScheduledJob):
    """A scheduled job that reassigns the tasks of appointments and acting orders that have ended."""

    next_due = _NEXT_END_QUERY

    def __init__(
        self, authority: Authority, *, on_vacated: Callable[[UnitOfWork, set[str]], None] | None = None
    ) -> None:
        """Create the job. The optional callback receives the positions that somebody has left."""
        self._on_vacated = on_vacated
        self._authority = authority

    @override
    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the next appointment or order ends.

        A worker calls this on every poll, so the same query also detects corrected unit names.
        """
        row = _NEXT_END_QUERY.row(session.connection(), {}) or {"ends": None, "renamed": None}
        sync_name_cache(session, row["renamed"] or 0)
        next_end: dt.datetime | None = row["ends"]
        return next_end

    def run(self, uow: UnitOfWork) -> int:
        """Process a batch of ended terms, the unfinished ones and then the earliest first, and return their number."""
        allowance = MOVES_PER_TRANSACTION
        term_count = 0
        vacated: set[str] = set()
        for term in _due_terms(uow):
            if not allowance:
                break
            successor = successor_of(uow.session, term, uow.now)
            if term.settled_at is None and term.has_ended(uow.now):
                _settle(uow, term, successor)
            is_queued = _IS_FOR_TERM & (_QUEUE_COLUMNS[type(term)] == term.id)
            entries = take_moves(uow, is_queued, allowance)
            for entry in entries if term.has_ended(uow.now) else ():  # Somebody may have withdrawn the end.
                if (task := hold_if_open(uow, str(entry.task_id))) is not None:
                    with suppress(InstanceNotActive):  # Nobody waits for it, and others may still claim it later.
                        self._reassign(uow, task, term, successor)
            allowance -= len(entries)
            term_count += 1
            if allowance or not has_moves(uow.session, is_queued):
                vacated.add(term.position)
        uow.session.flush()
        if vacated and self._on_vacated is not None:
            self._on_vacated(uow, vacated)
        return term_count

    def _reassign(
        self, uow: UnitOfWork, task: Task, term: PositionAppointment | ActingOrder, successor: str | None
    ) -> None:
        """Give a task that a person may no longer do to the successor, or else release it.

        The successor also gets the tasks that an absence took from the person.
        """

        def may_do(person: str) -> bool:
            return self._authority.may_do(uow.session, task, person, uow.now)

        if term.position not in task.candidate_groups:
            return
        if isinstance(term, ActingOrder):
            adopt_if_claimed_by_order(uow, task, term)
        move = find_move(uow, task)
        owner = uow.session.get_one(Absence, move.absence_id).person_id if move else task.assignee
        has_lost_task = owner == term.person_id and not may_do(term.person_id)
        if has_lost_task and successor is not None and may_do(successor):
            uow.tasks.assign(task.id, successor, reason=term.end_reason)
        elif move and task.assignee == term.person_id:
            place_task(uow, task.id)  # It belongs to an absent person, and not to the one who has left.
        elif has_lost_task and not move:
            uow.tasks.release(task.id)


def _due_terms(uow: UnitOfWork) -> list[PositionAppointment | ActingOrder]:
    """Lock and return the terms that still have queued tasks, and then those that have newly ended."""
    queries = [
        select(table)
        .where(table.id.in_(select(column).where(_IS_FOR_TERM, PendingMove.queued_at <= uow.now)))
        .order_by(table.id)
        for table, column in _QUEUE_COLUMNS.items()
    ]
    # Appointments go first, because they name the successor for the orders that end with them.
    queries += [
        select(table).where(END_NOT_PROCESSED, table.valid_to <= uow.now).order_by(table.valid_to, table.id)
        for table in (PositionAppointment, ActingOrder)
    ]
    terms: list[PositionAppointment | ActingOrder] = []
    for query in queries:
        if len(terms) < BATCH_SIZE:
            terms += uow.session.scalars(query.limit(BATCH_SIZE).with_for_update(skip_locked=True))
    return list(dict.fromkeys(terms))


def _settle(uow: UnitOfWork, term: PositionAppointment | ActingOrder, successor: str | None) -> None:
    """End what depends on a term, and queue the tasks that its holder has, or had before an absence."""
    task_ids: list[str] = []
    if isinstance(term, PositionAppointment):
        settle_dependent_terms(uow.session, term, successor, uow.now)
        if successor is not None:
            task_ids += moved_task_ids(uow.session, [term.person_id])
    task_ids += (task.id for task in tasks_assigned_to(uow, term.person_id, position=term.position))
    queue_moves(uow, task_ids, **{_QUEUE_COLUMNS[type(term)].key: term.id})
    term.settled_at = uow.now
