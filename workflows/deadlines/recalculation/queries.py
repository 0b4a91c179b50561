"""Reads the progress of a recalculation and the due dates that it moved."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Any, Final

from sqlalchemy import Row, func, select
from sqlalchemy.orm import Session

from workflows.deadlines.due_dates.models import Clock
from workflows.deadlines.recalculation.models import Recount, RecountedClock

_C: Final = Clock.__table__.c
_M: Final = RecountedClock.__table__.c


def find_recount(session: Session, revision: int) -> Recount | None:
    """Return the recalculation that followed a calendar revision, or None if there was none."""
    return session.scalar(select(Recount).where(Recount.revision_id == revision))


def recounts_of(session: Session, numbers: Collection[int]) -> dict[int, Recount]:
    """Return the recalculations that followed these calendar revisions."""
    return {row.revision_id: row for row in session.scalars(select(Recount).where(Recount.revision_id.in_(numbers)))}


def moved_clocks(session: Session, recalculation_id: int, *, after: int = 0, limit: int = 50) -> Sequence[Row[Any]]:
    """Return a page of the deadlines that a recalculation moved, by ID, with their old and new due dates."""
    query = (
        select(_M.clock_id, _C.task_id, _C.name, _C.unit, _M.old_due, _M.due)
        .join(Clock, _C.id == _M.clock_id)
        .where(_M.recount_id == recalculation_id, _M.clock_id > after)
        .order_by(_M.clock_id)
        .limit(limit)
    )
    rows: Sequence[Any] = session.execute(query).all()
    return rows


def moved_units(session: Session, recalculation_id: int) -> list[tuple[str, int]]:
    """Return the number of due dates that a recalculation moved in each unit, the highest first."""
    count = func.count()
    query = select(_C.unit, count).join(RecountedClock, _C.id == _M.clock_id).where(_M.recount_id == recalculation_id)
    return [(row[0], row[1]) for row in session.execute(query.group_by(_C.unit).order_by(count.desc(), _C.unit))]
