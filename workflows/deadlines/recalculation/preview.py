"""Previews the effect of a calendar change on open due dates."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import AreasOf, CalendarChange
from saanphaen.workflows.core.calendar.drafts import CalendarPreview
from saanphaen.workflows.deadlines.recalculation.affected_due_dates import (
    DueDateCalculator,
    MovedDeadline,
    count_moved_by_unit,
    find_new_holidays,
    read_affected_deadlines,
)

_BATCH_SIZE = 5_000


@dataclass(frozen=True, slots=True)
class RecalculationPreview:
    """The deadlines that a calendar change would move."""

    checked_count: int
    moved: tuple[MovedDeadline, ...]  # the earliest new due date first
    units: Mapping[str, int]  # The number of moved deadlines by unit.
    late_before: int  # The number of moved deadlines that are overdue before the change.
    late_after: int


def preview(session: Session, change: CalendarChange, *, areas_of: AreasOf, now: dt.datetime) -> RecalculationPreview:
    """Recalculate all open due dates under the changed calendar, without writing anything."""
    new_holidays = find_new_holidays(session, change.closed_dates_and_areas, now)
    calculator = DueDateCalculator(session, areas_of, CalendarPreview(session, change).calendar_for_areas, new_holidays)
    moved: list[MovedDeadline] = []
    checked_count = last_id = 0
    while deadlines := read_affected_deadlines(session, new_holidays, after=last_id, limit=_BATCH_SIZE):
        last_id = deadlines[-1].id
        checked_count += len(deadlines)
        moved.extend(calculator.moved(deadlines))
    moved.sort(key=lambda deadline: (deadline.due, deadline.unit, deadline.deadline_id))
    return RecalculationPreview(
        checked_count=checked_count,
        moved=tuple(moved),
        units=count_moved_by_unit(moved),
        late_before=sum(deadline.old_due < now for deadline in moved),
        late_after=sum(deadline.due < now for deadline in moved),
    )
