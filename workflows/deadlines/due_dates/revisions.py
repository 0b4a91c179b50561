"""Reports how often and when due dates have changed, so that external calendars can follow them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind

_KINDS: Final = DeadlineEventKind
_CHANGES: Final = [str(kind) for kind in (_KINDS.MOVED, _KINDS.RESUMED, _KINDS.BEGUN_AGAIN, _KINDS.REOPENED)]


@dataclass(frozen=True, slots=True)
class Revision:
    """The number of times that a due date has changed, starting at 0, and the time of the last change."""

    number: int
    at: dt.datetime
    deadline_key: str
    """A permanent identifier of the deadline, which stays the same if a repair moves it to another task."""


def due_date_revisions(session: Session, task_ids: Collection[str]) -> dict[str, Revision]:
    """Return the revision of each task's due date. Tasks without a deadline are omitted."""
    is_change = (DeadlineEvent.clock_id == TaskDeadline.id) & DeadlineEvent.kind.in_(_CHANGES)
    rows = session.execute(
        select(
            TaskDeadline.task_id,
            func.count(DeadlineEvent.id),
            func.coalesce(func.max(DeadlineEvent.at), TaskDeadline.started_at),
            TaskDeadline.id,
            TaskDeadline.started_at,
        )
        .join(DeadlineEvent, is_change, isouter=True)
        .where(TaskDeadline.task_id.in_({int(task_id) for task_id in task_ids}))
        .group_by(TaskDeadline.id, TaskDeadline.task_id, TaskDeadline.started_at)
    )
    return {
        str(task_id): Revision(count, at, f"clock:{deadline_id}:{started_at.isoformat()}")
        for task_id, count, at, deadline_id, started_at in rows
    }
