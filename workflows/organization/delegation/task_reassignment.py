"""Reassigns the tasks of a person who has left a position, to the successor or back to the candidate group.

The person's authority ends on time without this scheduled job. The job only makes the tasks appear in other people's
lists.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select, union_all
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import InstanceNotActive, Prepared, TaskNotActive
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.delegation.moved_tasks import (
    find_move,
    moved_task_ids,
    place_task,
    return_tasks_claimed_by_order,
    tasks_assigned_to,
)
from saanphaen.workflows.organization.models import END_NOT_PROCESSED, ActingOrder, PositionAppointment
from saanphaen.workflows.organization.positions.departures import settle_dependent_terms, successor_of
from saanphaen.workflows.organization.units import RENAME_COUNT, sync_name_cache

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

BATCH_SIZE: Final = 50
_ENDS: Final = union_all(
    *(
        select(func.min(table.valid_to).label("ends")).where(END_NOT_PROCESSED)
        for table in (PositionAppointment, ActingOrder)
    )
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
        """Process a batch of ended terms, earliest first, and return their number."""
        ended_terms: list[PositionAppointment | ActingOrder] = []
        for table in (PositionAppointment, ActingOrder):
            due = select(table).where(END_NOT_PROCESSED, table.valid_to <= uow.now).order_by(table.valid_to, table.id)
            # Appointments go first, because they name the successor for the orders that end with them.
            if len(ended_terms) < BATCH_SIZE:
                ended_terms += uow.session.scalars(due.limit(BATCH_SIZE).with_for_update(skip_locked=True))
        for term in ended_terms:
            successor = successor_of(uow.session, term, uow.now)
            if isinstance(term, PositionAppointment):
                settle_dependent_terms(uow.session, term, successor, uow.now)
                if successor is not None:
                    self._pass_on_moved_tasks(uow, term, successor)
            elif term.absence_id is not None:
                return_tasks_claimed_by_order(uow, term)
            self._reassign_tasks(uow, term, successor)
            term.settled_at = uow.now
        uow.session.flush()
        if ended_terms and self._on_vacated is not None:
            self._on_vacated(uow, {term.position for term in ended_terms})
        return len(ended_terms)

    def _pass_on_moved_tasks(self, uow: UnitOfWork, term: PositionAppointment, successor: str) -> None:
        """Give the successor the tasks that an absence took from a person who has now left the position."""
        for task in uow.tasks.named(moved_task_ids(uow.session, [term.person_id])).values():
            if (
                term.position in task.candidate_groups
                and find_move(uow, task)
                and not self._authority.may_do(uow.session, task, term.person_id, uow.now)
                and self._authority.may_do(uow.session, task, successor, uow.now)
            ):
                with suppress(InstanceNotActive, TaskNotActive):
                    uow.tasks.assign(task.id, successor, reason=term.end_reason)

    def _reassign_tasks(self, uow: UnitOfWork, term: PositionAppointment | ActingOrder, successor: str | None) -> None:
        """Give the tasks that a person may no longer do to the successor, or else release them."""
        for task in tasks_assigned_to(uow, term.person_id, position=term.position):
            if find_move(uow, task):
                place_task(uow, task.id)  # It belongs to an absent person, and not to the one who has left.
                continue
            if self._authority.may_do(uow.session, task, term.person_id, uow.now):
                continue  # Another of their positions still allows the task.
            try:
                if successor is not None and self._authority.may_do(uow.session, task, successor, uow.now):
                    uow.tasks.assign(task.id, successor, reason=term.end_reason)
                else:
                    uow.tasks.release(task.id)
            except (InstanceNotActive, TaskNotActive):
                continue  # Nobody waits for an inactive or finished task, and others may still claim it later.
