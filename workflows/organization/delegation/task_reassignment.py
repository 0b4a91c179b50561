"""Passes tasks on when whoever has them holds the position no longer: to the successor, else back to their group.

A duty of the engine. Authority ends to the moment by itself; what this adds is that others see the task in their lists.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select, union_all
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import InstanceNotActive, Prepared, TaskNotActive
from workflows.core.jobs.scheduled import TimedDuty
from workflows.organization.authority import Authority
from workflows.organization.delegation.absences import away, hand_over, tasks_of
from workflows.organization.models import ENDING, Absence, ActingOrder, Holding
from workflows.organization.positions.departures import let_go, successor_of
from workflows.organization.positions.term_history import cut_of
from workflows.organization.units import RENAMED, hear_of_names

if TYPE_CHECKING:
    from engine import UnitOfWork

BATCH: Final = 50
_ENDS: Final = union_all(
    *(select(func.min(table.valid_to).label("ends")).where(ENDING) for table in (Holding, ActingOrder))
).subquery()
_EARLIEST: Final = Prepared(select(func.min(_ENDS.c.ends).label("ends"), RENAMED))


class LapsedTasks(TimedDuty):
    """Settles holdings and acting orders that have ended (engine.Duty)."""

    next_due = _EARLIEST

    def __init__(self, authority: Authority, *, left: Callable[[UnitOfWork, set[str]], None] | None = None) -> None:
        """Args: `left` hears of the positions that somebody has left."""
        self._left = left
        self._authority = authority

    @override
    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when the next holding or order ends.

        A worker asks with every beat, and by the way hears of corrected names.
        """
        found = _EARLIEST.row(session.connection(), {}) or {"ends": None, "renamed": None}
        hear_of_names(session, found["renamed"] or 0)
        ends: dt.datetime | None = found["ends"]
        return ends

    def run(self, uow: UnitOfWork) -> int:
        """Settle a batch of those that have ended, the earliest first; returns how many."""
        ended: list[Holding | ActingOrder] = []
        for table in (Holding, ActingOrder):
            due = select(table).where(ENDING, table.valid_to <= uow.now).order_by(table.valid_to, table.id)
            if len(ended) < BATCH:  # an order waits for the holding that it ends with, which names who goes on
                ended += uow.session.scalars(due.limit(BATCH).with_for_update(skip_locked=True))
        for row in ended:
            heir = successor_of(uow.session, row, uow.now)
            if isinstance(row, Holding):
                let_go(uow.session, row, heir, uow.now)
            self._return(uow, row)
            self._pass_on(uow, row, heir)
            row.settled_at = uow.now
        uow.session.flush()
        if ended and self._left is not None:
            self._left(uow, {row.position for row in ended})
        return len(ended)

    def _return(self, uow: UnitOfWork, row: Holding | ActingOrder) -> None:
        """Whoever was away finds again what the substitute has not finished; while still away, another substitute.

        Where there is none it goes back to the position: nothing is given to somebody who is not there.
        """
        absence = uow.session.get(Absence, row.absence_id) if isinstance(row, ActingOrder) and row.absence_id else None
        if absence is None:
            return
        holder, cut = absence.person_id, cut_of(uow.session, absence)
        other: str | None = away(uow.session, [holder], uow.now).get(holder, holder)
        if other == row.person_id:
            return  # what they may do no longer is passed on as after any order
        if other == holder and cut is not None and cut.planned is not None and cut.planned > uow.now:
            other = None
        hand_over(uow, self._authority, row.person_id, other, row.end_reason, position=row.position)

    def _pass_on(self, uow: UnitOfWork, row: Holding | ActingOrder, heir: str | None) -> None:
        """Give what somebody may do no longer to the successor, else back to the group."""
        for task in tasks_of(uow, row.person_id, position=row.position):
            if self._authority.may_do(uow.session, task, row.person_id, uow.now):
                continue  # in another of their positions
            try:
                if heir is not None and self._authority.may_do(uow.session, task, heir, uow.now):
                    uow.tasks.assign(task.id, heir, reason=row.end_reason)
                else:
                    uow.tasks.release(task.id)
            except (InstanceNotActive, TaskNotActive):
                continue  # stands still or is done: nobody waits for it, and the policy lets others claim it later
