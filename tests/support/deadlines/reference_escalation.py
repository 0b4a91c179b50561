"""Climbs a ladder as one would with a wall calendar and a list: slow, plain, and by nothing that the product uses."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass

from tests.support.core.wall_calendar import DAY, slow_is_working

THAILAND = dt.timezone(dt.timedelta(hours=7))
OFFICES_OPEN = dt.time(8, 30)
NIGHT = dt.time(20)

Stands = Callable[[int], dt.datetime]
"""Tells when a rung stands: so many working days from the due day."""


@dataclass
class SlowClock:
    """A due date as somebody keeps it on paper."""

    task: str
    due: dt.datetime
    since: dt.datetime
    """When it got this due date and ladder: of what lay behind it then, only the newest rung speaks."""
    climbed: int | None = None
    look: dt.datetime | None = None
    """When something is to be said next, or to be looked at."""

    def next(self, rungs: Iterable[int], stands: Stands) -> tuple[int, dt.datetime] | None:
        """Return the rung that speaks next, and when."""
        planned = [(day, stands(day)) for day in sorted(rungs) if self.climbed is None or day > self.climbed]
        behind = [day for day, at in planned if at <= self.since]
        if behind:
            return behind[-1], self.since
        return planned[0] if planned else None


def slow_rung(due: dt.date, days: int, closed: Collection[dt.date]) -> dt.datetime:
    """Return when a rung stands: at half past eight of a working day, counted with a finger on the calendar."""
    day = due
    while not slow_is_working(day, closed):
        day -= DAY
    for _ in range(abs(days)):
        day += DAY if days > 0 else -DAY
        while not slow_is_working(day, closed):
            day += DAY if days > 0 else -DAY
    return dt.datetime.combine(day, OFFICES_OPEN, THAILAND).astimezone(dt.UTC)


def slow_morning(now: dt.datetime, closed: Collection[dt.date]) -> dt.datetime:
    """Return when a reminder that has come by now may ring: at once by day, else when the offices open next."""
    here = now.astimezone(THAILAND)
    day = here.date() + DAY if here.time() >= NIGHT else here.date()
    while not slow_is_working(day, closed):
        day += DAY
    return max(now, dt.datetime.combine(day, OFFICES_OPEN, THAILAND).astimezone(dt.UTC))
