"""Reads the progress of a recalculation and the due dates that it moved.

Open due dates are recalculated after each change (revision) of the holiday calendar. The column `recount_id` refers to
the recalculation, and `clock_id` to the deadline.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any, Final

from sqlalchemy import Row, func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.recalculation.models import DeadlineRecalculation, RecalculatedDeadline

_DEADLINE: Final = TaskDeadline.__table__.c
_MOVE: Final = RecalculatedDeadline.__table__.c


def find_recalculation(session: Session, revision: int) -> DeadlineRecalculation | None:
    """Return the recalculation that followed a calendar revision, or None if there was none."""
    return session.scalar(select(DeadlineRecalculation).where(DeadlineRecalculation.revision_id == revision))


def recalculations_by_revision(session: Session, numbers: Collection[int]) -> dict[int, DeadlineRecalculation]:
    """Return the recalculations that followed these calendar revisions."""
    return {
        row.revision_id: row
        for row in session.scalars(select(DeadlineRecalculation).where(DeadlineRecalculation.revision_id.in_(numbers)))
    }


def list_moved_deadlines(
    session: Session, recalculation_id: int, *, after: int = 0, limit: int = 50
) -> Sequence[Row[Any]]:
    """Return a page of the deadlines that a recalculation moved, by ID, with their old and new due dates."""
    query = (
        select(_MOVE.clock_id, _DEADLINE.task_id, _DEADLINE.name, _DEADLINE.unit, _MOVE.old_due, _MOVE.due)
        .join(TaskDeadline, _DEADLINE.id == _MOVE.clock_id)
        .where(_MOVE.recount_id == recalculation_id, _MOVE.clock_id > after)
        .order_by(_MOVE.clock_id)
        .limit(limit)
    )
    rows: Sequence[Any] = session.execute(query).all()
    return rows


def moved_units(session: Session, recalculation_id: int) -> list[tuple[str, int]]:
    """Return the number of due dates that a recalculation moved in each unit, the highest first."""
    count = func.count()
    query = (
        select(_DEADLINE.unit, count)
        .join(RecalculatedDeadline, _DEADLINE.id == _MOVE.clock_id)
        .where(_MOVE.recount_id == recalculation_id)
    )
    return [
        (row[0], row[1])
        for row in session.execute(query.group_by(_DEADLINE.unit).order_by(count.desc(), _DEADLINE.unit))
    ]
