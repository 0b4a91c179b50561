"""The calendar of the areas that a unit lies in: days off, working hours, and what is not announced yet."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from workflows.core.calendar.local_time import moment_of
from workflows.core.calendar.working_days import DayOff, DaysOff
from workflows.core.calendar.working_hours import Hours, hours_on


@dataclass(frozen=True, slots=True)
class AwaitedDay:
    """A day off that will come, but nobody has said yet on which day from `first` to `last`."""

    first: dt.date
    last: dt.date
    name: str


@dataclass(frozen=True, slots=True)
class Calendar:
    """What counts in an area by one revision of the calendar."""

    days_off: DaysOff
    announced_until: dt.date
    awaited: tuple[AwaitedDay, ...] = ()
    hours: tuple[Hours, ...] = ()
    areas: Sequence[str] = ()

    def hours_on(self, day: dt.date) -> Hours:
        """Return the working hours of a day."""
        return hours_on(day, self.hours, self.areas)

    def end_of_business(self, day: dt.date) -> dt.datetime:
        """Return the moment at which the offices close on a day, in UTC."""
        return moment_of(day, self.hours_on(day).closes)

    def due_moment(self, day: dt.date) -> dt.datetime:
        """Return until when something that is due on a day is on time, in UTC."""
        return moment_of(day, self.hours_on(day).due_at)

    def not_announced(self, start: dt.date, end: dt.date) -> bool:
        """Tell whether a count from one day to another is provisional, because days off of that time may still come."""
        first, last = sorted((start, end))
        return last > self.announced_until or any(day.first <= last and day.last >= first for day in self.awaited)


def calendar_of(
    areas: Sequence[str],
    days_off: Iterable[DayOff],
    announced_until: dt.date,
    awaited: Iterable[AwaitedDay],
    hours: Iterable[Hours],
) -> Calendar:
    """Return the calendar of areas; offices open when their working hours say."""
    settings, within = tuple(hours), tuple(areas)
    off = DaysOff(days_off, opens_at=lambda day: hours_on(day, settings, within).opens)
    return Calendar(off, announced_until, tuple(awaited), settings, within)
