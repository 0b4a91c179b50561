"""A simple reference implementation of escalation that shares no code with the product."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field

from tests.support.core.reference_calendar import DAY, slow_is_working

THAILAND = dt.timezone(dt.timedelta(hours=7))
OFFICES_OPEN = dt.time(8, 30)
NIGHT = dt.time(20)

LevelTime = Callable[[int], dt.datetime]
"""Returns the time of an escalation level, given its working days from the due date."""


@dataclass
class ReferenceDeadline:
    """A deadline and the last escalation level that it reached (`climbed`)."""

    task: str
    due: dt.datetime
    since: dt.datetime
    """When the due date and policy were set. Of the levels already past then, only the latest is sent."""
    climbed: int | None = None
    look: dt.datetime | None = None
    """When the deadline is next checked."""
    informed: dict[dt.datetime, set[str]] = field(default_factory=dict)
    """The people who have heard that a due date was missed, by that date."""

    def move(self, due: dt.datetime, now: dt.datetime, escalation_levels: Iterable[int], stands: LevelTime) -> None:
        """Start again from a new due date. After an extension, reminders whose day has passed are skipped."""
        is_extension = due > self.due
        self.due, self.since, self.climbed = due, now, None
        first = self.next(escalation_levels, stands)
        if is_extension and first is not None and first[1] == now and first[0] <= 0:
            self.climbed = first[0]

    def tell(self, days: int, people: set[str], repeated: set[str]) -> set[str]:
        """Return who hears at a level. Of those who know of the delay, only the `repeated` ones hear again."""
        informed = self.informed.setdefault(self.due, set())
        hearing = people - (informed - repeated)
        if days > 0:
            informed |= hearing
        return hearing

    def next(self, escalation_levels: Iterable[int], stands: LevelTime) -> tuple[int, dt.datetime] | None:
        """Return the next escalation level and its time."""
        planned = [
            (day, stands(day)) for day in sorted(escalation_levels) if self.climbed is None or day > self.climbed
        ]
        behind = [day for day, at in planned if at <= self.since]
        if behind:
            return behind[-1], self.since
        return planned[0] if planned else None


def reference_level_time(due: dt.date, days: int, closed: Collection[dt.date]) -> dt.datetime:
    """Return the time of an escalation level: 08:30, `days` working days from the due date."""
    day = due
    while not slow_is_working(day, closed):
        day -= DAY
    for _ in range(abs(days)):
        day += DAY if days > 0 else -DAY
        while not slow_is_working(day, closed):
            day += DAY if days > 0 else -DAY
    return dt.datetime.combine(day, OFFICES_OPEN, THAILAND).astimezone(dt.UTC)


def earliest_reminder_time(now: dt.datetime, closed: Collection[dt.date]) -> dt.datetime:
    """Return when a reminder that has come by now may ring: at once by day, else when the offices open next."""
    local_now = now.astimezone(THAILAND)
    day = local_now.date() + DAY if local_now.time() >= NIGHT else local_now.date()
    while not slow_is_working(day, closed):
        day += DAY
    return max(now, dt.datetime.combine(day, OFFICES_OPEN, THAILAND).astimezone(dt.UTC))
