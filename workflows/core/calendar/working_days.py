"""The days on which offices are closed, arranged so that counting across years costs no more than across days."""

from __future__ import annotations

import datetime as dt
from bisect import bisect_right
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from typing import Final

from workflows.core.calendar.local_time import NIGHT_BEGINS, OFFICE_OPENS, day_of, moment_of

_ONE: Final = dt.timedelta(days=1)
_WEEK: Final = 7
_WORKING_DAYS_A_WEEK: Final = 5
_SATURDAY: Final = 5  # as `date.weekday` counts
_WEEKEND: Final = {5: "วันเสาร์", 6: "วันอาทิตย์"}


@dataclass(frozen=True, slots=True)
class DayOff:
    """A day on which the offices are closed, with what says so; None where the source is not known."""

    date: dt.date
    name: str
    source: str | None = None


class DaysOff:
    """The days off of an area, arranged so that counting across years costs no more than across days."""

    __slots__ = ("_named", "_opens_at", "_weekdays")

    def __init__(
        self, holidays: Iterable[DayOff] = (), *, opens_at: Callable[[dt.date], dt.time] | None = None
    ) -> None:
        self._opens_at = opens_at
        named: dict[dt.date, DayOff] = {}
        for holiday in holidays:
            known = named.get(holiday.date)
            named[holiday.date] = holiday if known is None else _both(known, holiday)
        self._named: Mapping[dt.date, DayOff] = named
        # A holiday on a weekend takes nothing away.
        self._weekdays = sorted(day.toordinal() for day in named if day.weekday() < _SATURDAY)

    def find(self, day: dt.date) -> DayOff | None:
        """Return why a day is off, None where it is a working day; a holiday's name goes before the weekend's."""
        named = self._named.get(day)
        if named is not None:
            return named
        weekend = _WEEKEND.get(day.weekday())
        return DayOff(day, weekend) if weekend is not None else None

    def opening(self, day: dt.date) -> dt.datetime:
        """Return the moment at which the offices open on a working day, in UTC."""
        return moment_of(day, self._opens_at(day) if self._opens_at is not None else OFFICE_OPENS)

    def awake(self, moment: dt.datetime) -> dt.datetime:
        """Return a moment where it lies in a working day before its night; else when the offices open next."""
        day = day_of(moment)
        if self.is_working(day) and moment < moment_of(day, NIGHT_BEGINS):
            return max(moment, self.opening(day))
        return self.opening(self.next_working(day + dt.timedelta(days=1)))

    def is_working(self, day: dt.date) -> bool:
        """Tell whether the offices are open."""
        return day.weekday() < _SATURDAY and day not in self._named

    def between(self, start: dt.date, end: dt.date) -> int:
        """Count the working days after `start` up to and with `end`; negative where `end` is the earlier one."""
        return self._upto(end.toordinal()) - self._upto(start.toordinal())

    def next_working(self, day: dt.date) -> dt.date:
        """Return the day itself where it is a working day, else the next one."""
        while not self.is_working(day):
            day += _ONE
        return day

    def last_working(self, day: dt.date) -> dt.date:
        """Return the day itself where it is a working day, else the one before."""
        while not self.is_working(day):
            day -= _ONE
        return day

    def shift(self, day: dt.date, working_days: int) -> dt.date:
        """Return the day so many working days after a day (before it, where negative); 0 is the day itself."""
        if working_days > 0:
            return self._at(self._upto(day.toordinal()) + working_days)
        if working_days < 0:
            return self._at(self._upto(day.toordinal() - 1) + 1 + working_days)
        return day

    def _upto(self, ordinal: int) -> int:
        """Count the working days up to and with a day, from the beginning of the calendar, which was a Monday."""
        weeks, rest = divmod(ordinal, _WEEK)
        weekdays = weeks * _WORKING_DAYS_A_WEEK + min(rest, _WORKING_DAYS_A_WEEK)
        return weekdays - bisect_right(self._weekdays, ordinal)

    def _at(self, rank: int) -> dt.date:
        """Return the working day of a rank, as `_upto` counts them."""
        below = 0
        while True:
            # Without holidays it would be this weekday; each holiday before it moves it on.
            weeks, rest = divmod(rank + below - 1, _WORKING_DAYS_A_WEEK)
            ordinal = weeks * _WEEK + rest + 1
            found = bisect_right(self._weekdays, ordinal)
            if found == below:
                return dt.date.fromordinal(ordinal)
            below = found


def _both(first: DayOff, second: DayOff) -> DayOff:
    """Two reasons for one day off."""
    sources = [source for source in (first.source, second.source) if source]
    return DayOff(first.date, f"{first.name}; {second.name}", "; ".join(dict.fromkeys(sources)) or None)
