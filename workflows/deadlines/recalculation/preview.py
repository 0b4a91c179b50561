"""Previews the effect of a calendar change on open due dates."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass

from sqlalchemy.orm import Session

from workflows.core.calendar import AreasOf, Change
from workflows.core.calendar.drafts import Draft
from workflows.deadlines.recalculation.affected_due_dates import Counter, MovedClock, by_unit, closing_of, read_clocks

_TOGETHER = 5_000


@dataclass(frozen=True, slots=True)
class Preview:
    """The deadlines that a calendar change would move."""

    looked_at: int
    moved: tuple[MovedClock, ...]  # the earliest new due date first
    units: Mapping[str, int]  # The number of moved deadlines by unit.
    late_before: int  # The number of moved deadlines that are overdue before the change.
    late_after: int


def preview(session: Session, change: Change, *, areas_of: AreasOf, now: dt.datetime) -> Preview:
    """Recalculate all open due dates under the changed calendar, without writing anything."""
    closing = closing_of(session, change.closes, now)
    calculator = Counter(session, areas_of, Draft(session, change).calendar_of, closing)
    moved: list[MovedClock] = []
    looked_at = after = 0
    while deadlines := read_clocks(session, closing, after=after, limit=_TOGETHER):
        after = deadlines[-1].id
        looked_at += len(deadlines)
        moved.extend(calculator.moved(deadlines))
    moved.sort(key=lambda deadline: (deadline.due, deadline.unit, deadline.clock_id))
    return Preview(
        looked_at=looked_at,
        moved=tuple(moved),
        units=by_unit(moved),
        late_before=sum(deadline.old_due < now for deadline in moved),
        late_after=sum(deadline.due < now for deadline in moved),
    )
