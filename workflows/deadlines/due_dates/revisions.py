"""How often the due dates of tasks have changed, and when last: what calendars outside need to know to follow."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from workflows.deadlines.due_dates.models import Clock, ClockEvent
from workflows.deadlines.due_dates.states import ClockEventKind

_KINDS: Final = ClockEventKind
_CHANGES: Final = [str(kind) for kind in (_KINDS.MOVED, _KINDS.RESUMED, _KINDS.BEGUN_AGAIN, _KINDS.REOPENED)]


@dataclass(frozen=True, slots=True)
class Revision:
    """How often a due date was moved, 0 at first, and when it got its present form."""

    number: int
    at: dt.datetime
    clock: str
    """Names the due date for good, also when a repair hands it to another task."""


def revisions_of(session: Session, task_ids: Collection[str]) -> dict[str, Revision]:
    """Return the revisions of the due dates of these tasks; those without a clock are missing."""
    moved = (ClockEvent.clock_id == Clock.id) & ClockEvent.kind.in_(_CHANGES)
    found = session.execute(
        select(
            Clock.task_id,
            func.count(ClockEvent.id),
            func.coalesce(func.max(ClockEvent.at), Clock.started_at),
            Clock.id,
            Clock.started_at,
        )
        .join(ClockEvent, moved, isouter=True)
        .where(Clock.task_id.in_({int(task_id) for task_id in task_ids}))
        .group_by(Clock.id, Clock.task_id, Clock.started_at)
    )
    return {
        str(task): Revision(count, at, f"clock:{clock}:{started_at.isoformat()}")
        for task, count, at, clock, started_at in found
    }
