"""Counts working days. Counting across years takes no longer than counting across a few days."""

from __future__ import annotations

import datetime as dt
from bisect import bisect_right
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.calendar.local_time import NIGHT_BEGINS, OFFICE_OPENS, day_of, moment_of

_ONE_DAY: Final = dt.timedelta(days=1)
_WEEK: Final = 7
_WORKING_DAYS_A_WEEK: Final = 5
_SATURDAY: Final = 5  # as `date.weekday` counts
_WEEKEND: Final = {5: "วันเสาร์", 6: "วันอาทิตย์"}


@dataclass(frozen=True, slots=True)
class NonWorkingDay:
    """A day on which the offices are closed. `source` cites the announcement, or is None if unknown."""

    date: dt.date
    name: str
    source: str | None = None


class DaysOff:
    """The days off of an area, arranged so that counting across years costs no more than across days."""

    __slots__ = ("_named", "_opens_at", "_weekdays")

    def __init__(
        self, holidays: Iterable[NonWorkingDay] = (), *, opens_at: Callable[[dt.date], dt.time] | None = None
    ) -> None:
        self._opens_at = opens_at
        holidays_by_date: dict[dt.date, NonWorkingDay] = {}
        for holiday in holidays:
            existing = holidays_by_date.get(holiday.date)
            holidays_by_date[holiday.date] = holiday if existing is None else _merge_holidays(existing, holiday)
        self._named: Mapping[dt.date, NonWorkingDay] = holidays_by_date
        # A holiday on a weekend does not reduce the number of working days.
        self._weekdays = sorted(day.toordinal() for day in holidays_by_date if day.weekday() < _SATURDAY)

    def weekday_holidays_from(self, first: dt.date) -> tuple[int, ...]:
        """Return the ordinals of the weekday holidays from a day on. Areas that agree in these count days alike."""
        return tuple(ordinal for ordinal in self._weekdays if ordinal >= first.toordinal())

    def find(self, day: dt.date) -> NonWorkingDay | None:
        """Return the day off on a date, or None for a working day. A holiday takes priority over a weekend."""
        holiday = self._named.get(day)
        if holiday is not None:
            return holiday
        weekend = _WEEKEND.get(day.weekday())
        return NonWorkingDay(day, weekend) if weekend is not None else None

    def opening(self, day: dt.date) -> dt.datetime:
        """Return the moment at which the offices open on a working day, in UTC."""
        return moment_of(day, self._opens_at(day) if self._opens_at is not None else OFFICE_OPENS)

    def awake(self, moment: dt.datetime) -> dt.datetime:
        """Postpone a moment to the next opening time, unless it is between opening and nightfall on a working day."""
        day = day_of(moment)
        if self.is_working(day) and moment < moment_of(day, NIGHT_BEGINS):
            return max(moment, self.opening(day))
        return self.opening(self.next_working(day + dt.timedelta(days=1)))

    def is_working(self, day: dt.date) -> bool:
        """Return whether the offices are open on a day."""
        return day.weekday() < _SATURDAY and day not in self._named

    def between(self, start: dt.date, end: dt.date) -> int:
        """Count the working days after `start`, up to and including `end`. Backwards counts are negative."""
        return self._count_through(end.toordinal()) - self._count_through(start.toordinal())

    def next_working(self, day: dt.date) -> dt.date:
        """Return the first working day on or after a day."""
        while not self.is_working(day):
            day += _ONE_DAY
        return day

    def last_working(self, day: dt.date) -> dt.date:
        """Return the last working day on or before a day."""
        while not self.is_working(day):
            day -= _ONE_DAY
        return day

    def shift(self, day: dt.date, working_days: int) -> dt.date:
        """Move a date by a number of working days, backwards if negative. Zero returns the date itself."""
        if working_days > 0:
            return self._nth_working_day(self._count_through(day.toordinal()) + working_days)
        if working_days < 0:
            return self._nth_working_day(self._count_through(day.toordinal() - 1) + 1 + working_days)
        return day

    def _count_through(self, ordinal: int) -> int:
        """Count the working days from ordinal 1, which is a Monday, up to and including `ordinal`."""
        weeks, rest = divmod(ordinal, _WEEK)
        weekdays = weeks * _WORKING_DAYS_A_WEEK + min(rest, _WORKING_DAYS_A_WEEK)
        return weekdays - bisect_right(self._weekdays, ordinal)

    def _nth_working_day(self, rank: int) -> dt.date:
        """Return the working day for which `_count_through` returns `rank`."""
        holidays_skipped = 0
        while True:
            # Each earlier holiday moves the result by one weekday. Repeat until no further holiday is passed.
            weeks, rest = divmod(rank + holidays_skipped - 1, _WORKING_DAYS_A_WEEK)
            ordinal = weeks * _WEEK + rest + 1
            holidays_passed = bisect_right(self._weekdays, ordinal)
            if holidays_passed == holidays_skipped:
                return dt.date.fromordinal(ordinal)
            holidays_skipped = holidays_passed


def _merge_holidays(first: NonWorkingDay, second: NonWorkingDay) -> NonWorkingDay:
    """Merge the names and sources of two holidays that fall on the same date."""
    sources = [source for source in (first.source, second.source) if source]
    return NonWorkingDay(first.date, f"{first.name}; {second.name}", "; ".join(dict.fromkeys(sources)) or None)
