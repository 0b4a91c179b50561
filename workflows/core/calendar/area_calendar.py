"""Defines the calendar of a unit's areas, with holidays, working hours and unannounced holidays.

A unit is a province, a cluster of provinces or an office. Its areas are the places that contain it, such as the nation
(`TH`), a region (`NORTH`) and a province (`TH-52`). Each area can have its own holidays and hours.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from saanphaen.workflows.core.calendar.local_time import moment_of
from saanphaen.workflows.core.calendar.working_days import DaysOff, NonWorkingDay
from saanphaen.workflows.core.calendar.working_hours import Hours, hours_on


@dataclass(frozen=True, slots=True)
class AwaitedDay:
    """An unannounced holiday, which is expected on some day from `first` to `last`."""

    first: dt.date
    last: dt.date
    name: str


@dataclass(frozen=True, slots=True)
class Calendar:
    """The holidays and working hours that apply to some areas in one calendar revision."""

    non_working_days: DaysOff
    # The government may still announce holidays after this date.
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
        """Return the last moment, in UTC, at which work that is due on this day is on time."""
        return moment_of(day, self.hours_on(day).due_at)

    def may_gain_holidays(self, start: dt.date, end: dt.date) -> bool:
        """Return whether holidays may still be announced in a period, which makes its due date tentative."""
        first, last = sorted((start, end))
        return last > self.announced_until or any(day.first <= last and day.last >= first for day in self.awaited)


def build_calendar(
    areas: Sequence[str],
    days_off: Iterable[NonWorkingDay],
    announced_until: dt.date,
    awaited: Iterable[AwaitedDay],
    hours: Iterable[Hours],
) -> Calendar:
    """Build the calendar of some areas. The opening times come from their working hours."""
    settings = tuple(hours)
    area_codes = tuple(areas)
    closed_days = DaysOff(days_off, opens_at=lambda day: hours_on(day, settings, area_codes).opens)
    return Calendar(closed_days, announced_until, tuple(awaited), hours=settings, areas=area_codes)
