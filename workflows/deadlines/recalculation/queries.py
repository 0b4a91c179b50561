"""Reads of recounts for pages: how far one has come, and which due dates it moved."""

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
    """Return the recount after a revision of the calendar, None where there was none."""
    return session.scalar(select(Recount).where(Recount.revision_id == revision))


def recounts_of(session: Session, numbers: Collection[int]) -> dict[int, Recount]:
    """Return the recounts after these revisions."""
    return {row.revision_id: row for row in session.scalars(select(Recount).where(Recount.revision_id.in_(numbers)))}


def moved_clocks(session: Session, recount: int, *, after: int = 0, limit: int = 50) -> Sequence[Row[Any]]:
    """Return due dates that a recount moved, by number of their clock: where they were and where they went."""
    found = (
        select(_M.clock_id, _C.task_id, _C.name, _C.unit, _M.old_due, _M.due)
        .join(Clock, _C.id == _M.clock_id)
        .where(_M.recount_id == recount, _M.clock_id > after)
        .order_by(_M.clock_id)
        .limit(limit)
    )
    rows: Sequence[Any] = session.execute(found).all()
    return rows


def moved_units(session: Session, recount: int) -> list[tuple[str, int]]:
    """Return how many due dates a recount moved in each unit, the most first."""
    count = func.count()
    found = select(_C.unit, count).join(RecountedClock, _C.id == _M.clock_id).where(_M.recount_id == recount)
    return [(row[0], row[1]) for row in session.execute(found.group_by(_C.unit).order_by(count.desc(), _C.unit))]
