"""Reports how often and when due dates have changed, so that external calendars can follow them."""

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
    """The number of times that a due date has changed, starting at 0, and the time of the last change."""

    number: int
    at: dt.datetime
    clock: str
    """A permanent identifier of the deadline, which stays the same if a repair moves it to another task."""


def revisions_of(session: Session, task_ids: Collection[str]) -> dict[str, Revision]:
    """Return the revision of each task's due date. Tasks without a deadline are omitted."""
    is_change = (ClockEvent.clock_id == Clock.id) & ClockEvent.kind.in_(_CHANGES)
    rows = session.execute(
        select(
            Clock.task_id,
            func.count(ClockEvent.id),
            func.coalesce(func.max(ClockEvent.at), Clock.started_at),
            Clock.id,
            Clock.started_at,
        )
        .join(ClockEvent, is_change, isouter=True)
        .where(Clock.task_id.in_({int(task_id) for task_id in task_ids}))
        .group_by(Clock.id, Clock.task_id, Clock.started_at)
    )
    return {
        str(task_id): Revision(count, at, f"clock:{deadline_id}:{started_at.isoformat()}")
        for task_id, count, at, deadline_id, started_at in rows
    }
