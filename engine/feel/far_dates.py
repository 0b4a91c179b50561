"""Gregorian dates before year 1 and after year 9999, which Python's `datetime` cannot represent.

The calendar repeats every 400 years (146,097 days, a whole number of weeks). Calculations therefore use the equivalent
date in the years 2000 to 2399.
"""

from __future__ import annotations

import datetime as dt
import time
from typing import Any, Final

from typing_extensions import override

LAST_YEAR: Final = 999_999_999
_CYCLE_YEARS: Final = 400
_CYCLE_DAYS: Final = 146_097
_BASE_YEAR: Final = 2_000
_MICROSECOND: Final = dt.timedelta(microseconds=1)
_MICROSECONDS_PER_DAY: Final = 86_400_000_000


class FarDate:
    """A date outside Python's range, with the part of the `datetime.date` interface that FEEL needs.

    `near` is the equivalent date in the years 2000 to 2399.
    """

    __slots__ = ("day", "month", "near", "year")

    def __init__(self, year: int, month: int, day: int) -> None:
        """Create a date.

        Raises:
            ValueError: The date does not exist, or the year is beyond `LAST_YEAR`.
        """
        if abs(year) > LAST_YEAR:
            raise ValueError(f"Expected a year up to {LAST_YEAR}, but got {year}")
        self.year = year
        self.month = month
        self.day = day
        self.near = dt.date(_BASE_YEAR + year % _CYCLE_YEARS, month, day)

    def toordinal(self) -> int:
        """Return the day's number, where 1 January of year 1 is day 1."""
        return self.near.toordinal() + (self.year - self.near.year) // _CYCLE_YEARS * _CYCLE_DAYS

    def weekday(self) -> int:
        """Return the day of the week, where Monday is 0."""
        return self.near.weekday()

    def isoweekday(self) -> int:
        """Return the day of the week, where Monday is 1."""
        return self.near.isoweekday()

    def isocalendar(self) -> Any:
        """Return the ISO year, week and weekday of `near`. Only the week and weekday apply to this date."""
        return self.near.isocalendar()

    def timetuple(self) -> time.struct_time:
        """Return the date as a `struct_time`."""
        near = self.near.timetuple()
        return time.struct_time((self.year, *near[1:]))

    def isoformat(self) -> str:
        """Format the date in ISO 8601, with a year of at least four digits."""
        return f"{'-' if self.year < 0 else ''}{abs(self.year):04}-{self.month:02}-{self.day:02}"

    @override
    def __eq__(self, other: object) -> bool:
        return isinstance(other, FarDate) and self.toordinal() == other.toordinal()

    @override
    def __hash__(self) -> int:
        return hash(self.toordinal())

    def __lt__(self, other: Any) -> bool:
        return self.toordinal() < int(other.toordinal())

    def __le__(self, other: Any) -> bool:
        return self.toordinal() <= int(other.toordinal())

    def __gt__(self, other: Any) -> bool:
        return self.toordinal() > int(other.toordinal())

    def __ge__(self, other: Any) -> bool:
        return self.toordinal() >= int(other.toordinal())


class FarMoment:
    """A time on a `FarDate`, with the part of the `datetime.datetime` interface that FEEL needs."""

    __slots__ = ("_day", "_time_of_day")

    def __init__(self, day: FarDate, clock: dt.time) -> None:
        self._day = day
        self._time_of_day = clock

    def __getattr__(self, name: str) -> Any:
        if name in ("year", "month", "day", "weekday", "isoweekday", "isocalendar", "toordinal"):
            return getattr(self._day, name)
        if name in ("hour", "minute", "second", "microsecond", "tzinfo"):
            return getattr(self._time_of_day, name)
        raise AttributeError(name)

    def date(self) -> FarDate:
        """Return the day."""
        return self._day

    def timetz(self) -> dt.time:
        """Return the time of day with its offset or zone."""
        return self._time_of_day

    def timetuple(self) -> time.struct_time:
        """Return the date and time as a `struct_time`."""
        day = self._day.timetuple()
        return time.struct_time(
            (*day[:3], self._time_of_day.hour, self._time_of_day.minute, self._time_of_day.second, *day[6:])
        )

    def utcoffset(self) -> dt.timedelta | None:
        """Return the UTC offset. A named zone uses the equivalent date in the years 2000 to 2399."""
        return dt.datetime.combine(self._day.near, self._time_of_day).utcoffset()

    @override
    def __eq__(self, other: object) -> bool:
        return isinstance(other, FarMoment | dt.datetime) and micros_of(self) == micros_of(other)

    @override
    def __hash__(self) -> int:
        return hash(micros_of(self))

    def __lt__(self, other: Any) -> bool:
        return micros_of(self) < micros_of(other)

    def __le__(self, other: Any) -> bool:
        return micros_of(self) <= micros_of(other)

    def __gt__(self, other: Any) -> bool:
        return micros_of(self) > micros_of(other)

    def __ge__(self, other: Any) -> bool:
        return micros_of(self) >= micros_of(other)


def micros_of(moment: Any) -> int:
    """Return the microseconds since the start of the calendar, truncated to whole milliseconds.

    A moment that has an offset is counted in UTC.
    """
    time_of_day = moment.timetz()
    seconds = (time_of_day.hour * 60 + time_of_day.minute) * 60 + time_of_day.second
    offset = moment.utcoffset() or dt.timedelta()
    microsecond = time_of_day.microsecond // 1000 * 1000
    total: int = moment.toordinal() * _MICROSECONDS_PER_DAY + seconds * 1_000_000 + microsecond - offset // _MICROSECOND
    return total


def day_of(year: int, month: int, day: int) -> Any:
    """Return a `datetime.date`, or a `FarDate` if the year is outside Python's range.

    Raises:
        ValueError: The date does not exist, or the year is beyond `LAST_YEAR`.
    """
    return dt.date(year, month, day) if dt.MINYEAR <= year <= dt.MAXYEAR else FarDate(year, month, day)


def day_at(ordinal: int) -> Any:
    """Return the date with this ordinal, in any year."""
    if 1 <= ordinal <= dt.date.max.toordinal():
        return dt.date.fromordinal(ordinal)
    base = dt.date(_BASE_YEAR, 1, 1).toordinal()
    cycles, rest = divmod(ordinal - base, _CYCLE_DAYS)
    near = dt.date.fromordinal(base + rest)
    return FarDate(near.year + cycles * _CYCLE_YEARS, near.month, near.day)


def moment_of(day: Any, clock: dt.time) -> Any:
    """Combine a date of any year with a time of day."""
    return FarMoment(day, clock) if isinstance(day, FarDate) else dt.datetime.combine(day, clock)


def later(moment: Any, length: dt.timedelta) -> Any:
    """Add a duration to a moment of any year, in wall-clock time."""
    time_of_day: dt.time = moment.timetz()
    micros_since_midnight = (
        (time_of_day.hour * 60 + time_of_day.minute) * 60 + time_of_day.second
    ) * 1_000_000 + time_of_day.microsecond
    days, rest = divmod(
        moment.toordinal() * _MICROSECONDS_PER_DAY + micros_since_midnight + length // _MICROSECOND,
        _MICROSECONDS_PER_DAY,
    )
    new_time = (dt.datetime.combine(dt.date(_BASE_YEAR, 1, 1), dt.time()) + dt.timedelta(microseconds=rest)).time()
    return moment_of(day_at(days), new_time.replace(tzinfo=time_of_day.tzinfo))
