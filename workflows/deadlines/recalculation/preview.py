"""What a change of the calendar would do to open due dates, told before anything is changed."""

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
    """What would move."""

    looked_at: int
    moved: tuple[MovedClock, ...]  # the earliest new due date first
    units: Mapping[str, int]  # how many of each unit
    late_before: int  # of what moves
    late_after: int


def preview(session: Session, change: Change, *, areas_of: AreasOf, now: dt.datetime) -> Preview:
    """Count all open due dates by the calendar as it would be; writes nothing."""
    closing = closing_of(session, change.closes, now)
    counter = Counter(session, areas_of, Draft(session, change).calendar_of, closing)
    moved: list[MovedClock] = []
    looked_at = after = 0
    while clocks := read_clocks(session, closing, after=after, limit=_TOGETHER):
        after = clocks[-1].id
        looked_at += len(clocks)
        moved.extend(counter.moved(clocks))
    moved.sort(key=lambda clock: (clock.due, clock.unit, clock.clock_id))
    return Preview(
        looked_at=looked_at,
        moved=tuple(moved),
        units=by_unit(moved),
        late_before=sum(clock.old_due < now for clock in moved),
        late_after=sum(clock.due < now for clock in moved),
    )
