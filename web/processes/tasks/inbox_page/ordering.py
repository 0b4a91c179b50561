"""Decides the group of a task in the inbox, and its place in that group."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from typing import Final, NamedTuple

from saanphaen.engine import InboxFilter, Task, TaskList, TaskPage
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.text.formatting import Urgency, bangkok_date
from saanphaen.workflows.core.calendar import BANGKOK, DaysOff, was_overdue_on_arrival
from saanphaen.workflows.participation.meeting_days import RECORDING_STEPS, meeting_days

NORMAL_PRIORITY: Final = 50
SOON_WORKING_DAYS: Final = 5
_NEVER: Final = dt.datetime.max.replace(tzinfo=dt.UTC)


class DueBounds(NamedTuple):
    """The boundaries between the groups: the present, and the end of the fifth working day after today."""

    now: dt.datetime
    soon: dt.datetime

    def group_of(self, due: dt.datetime | None, arrived_at: dt.datetime, meeting_day: dt.date | None = None) -> Urgency:
        """Return a task's group. A meeting can bring a task forward, but only its due date makes it late."""
        if due is not None and due <= self.now:
            return Urgency.CAME_LATE if was_overdue_on_arrival(due, arrived_at) else Urgency.OVERDUE
        return Urgency.SOON if _needed_at(due, meeting_day) < self.soon else Urgency.LATER


def due_bounds(now: dt.datetime, days_off: DaysOff) -> DueBounds:
    """Return the boundaries between the groups for a reader who has these days off."""
    return DueBounds(now, midnight_after(days_off.shift(bangkok_date(now), SOON_WORKING_DAYS)))


def midnight_after(day: dt.date) -> dt.datetime:
    """Return the moment at which a day ends in Thailand."""
    return dt.datetime.combine(day + dt.timedelta(days=1), dt.time(), BANGKOK)


def place_in_group(task: Task, meeting_day: dt.date | None) -> tuple[int, dt.datetime, int]:
    """Return the sort key that puts raised priorities first, and then the earliest due date or meeting."""
    return -max(task.priority, NORMAL_PRIORITY), _needed_at(task.due_at, meeting_day), int(task.id)


def bring_to_first_page(
    read: Reading, tab: TaskList, wanted: InboxFilter, page: TaskPage, *, size: int, is_first: bool
) -> TaskPage:
    """Move the tasks that have a raised priority or record a meeting, up to `size` of each, to the first page.

    The engine divides a list into pages by due date, which would hide them behind less pressing tasks. The inbox
    calls this only for a "To do" list of up to `COUNT_LIMIT` tasks that is not being searched.
    """
    filters = (replace(wanted, min_priority=NORMAL_PRIORITY + 1), replace(wanted, element_ids=RECORDING_STEPS))
    moved = {task.id: task for narrowed in filters for task in read.inbox.page(tab, narrowed, limit=size).items}
    cursor = page.next
    while moved and cursor:  # Skip the following pages that would be left empty.
        following = read.inbox.page(tab, wanted, limit=size, after=cursor)
        if any(task.id not in moved for task in following.items):
            break
        cursor = following.next
    others = tuple(task for task in page.items if task.id not in moved)
    return TaskPage((*moved.values(), *others) if is_first else others, cursor)


def tasks_meeting_soon(
    read: Reading, tab: TaskList, due_later: InboxFilter, bounds: DueBounds, *, size: int
) -> list[Task]:
    """Return the tasks that are due later, but whose meeting brings them into the five-day group."""
    filters = (due_later, replace(due_later, element_ids=RECORDING_STEPS))
    tasks = {task.id: task for narrowed in filters for task in read.inbox.page(tab, narrowed, limit=size).items}
    days = meeting_days(read.session, list(tasks.values()))
    return [tasks[task_id] for task_id, day in days.items() if _needed_at(None, day) < bounds.soon]


def _needed_at(due: dt.datetime | None, meeting_day: dt.date | None) -> dt.datetime:
    meeting_start = dt.datetime.combine(meeting_day, dt.time(), BANGKOK) if meeting_day else _NEVER
    return min(due or _NEVER, meeting_start)
