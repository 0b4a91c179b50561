"""Six-field cron expressions (second, minute, hour, day, month, weekday), as accepted by Camunda 8.

The syntax and meaning follow Spring. Both 0 and 7 are Sunday, and a date must match both the day and the weekday field.
`L`, `LW`, `15W`, `FRIL` and `FRI#2` select days of a month. The macros `@yearly` to `@hourly` are supported.
"""

from __future__ import annotations

import calendar
import datetime as dt
import functools
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from typing import Final

_MACROS: Final = {
    "@yearly": "0 0 0 1 1 *",
    "@annually": "0 0 0 1 1 *",
    "@monthly": "0 0 0 1 * *",
    "@weekly": "0 0 0 * * 0",
    "@daily": "0 0 0 * * *",
    "@midnight": "0 0 0 * * *",
    "@hourly": "0 0 * * * *",
}
_MONTHS: Final = ("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC")
_WEEKDAYS: Final = ("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT")
_FIELD_COUNT: Final = 6
_YEARS_AHEAD: Final = 28  # the cycle of leap days and weekdays; two are searched because 2100 is no leap year
_SPAN: Final = re.compile(r"(\*|\d{1,2}(?:-\d{1,2})?)(?:/(\d{1,4}))?", re.ASCII)
_LAST_DAY: Final = re.compile(r"L(?:-(\d{1,2}))?", re.ASCII)
_NEAREST_WEEKDAY: Final = re.compile(r"(\d{1,2})W", re.ASCII)
_LAST_WEEKDAY: Final = re.compile(r"([0-7])L", re.ASCII)
_NTH_WEEKDAY: Final = re.compile(r"([0-7])#([1-5])", re.ASCII)

DaySelector = Callable[[int, int], frozenset[int]]  # (year, month) -> matching days


class UnreadableCron(ValueError):
    """Expected a cron expression of six fields, but the text is invalid or matches no date."""


@dataclass(frozen=True, slots=True)
class Cron:
    """A parsed cron expression."""

    seconds: tuple[int, ...]
    minutes: tuple[int, ...]
    hours: tuple[int, ...]
    days: DaySelector
    months: frozenset[int]
    weekdays: DaySelector

    def after(self, moment: dt.datetime, zone: dt.tzinfo) -> dt.datetime:
        """Return, in UTC, the next moment whose local time in the zone matches.

        Raises:
            UnreadableCron: No future date matches.
        """
        local = moment.astimezone(zone).replace(tzinfo=None, microsecond=0)
        for day in self._days_from(local.date()):
            for time in self._times_from(local.time() if day == local.date() else dt.time()):
                wall_time = dt.datetime.combine(day, time)
                candidate = wall_time.replace(tzinfo=zone).astimezone(dt.UTC)
                if wall_time > local and candidate > moment:
                    return candidate
        raise UnreadableCron("Expected a cron expression that matches a date, but it never does.")

    def _days_from(self, first: dt.date) -> Iterator[dt.date]:
        for month_offset in range(first.month - 1, first.month - 1 + 12 * 2 * _YEARS_AHEAD):
            year = first.year + month_offset // 12
            month = month_offset % 12 + 1
            if year > dt.MAXYEAR:
                return
            if month in self.months:
                for day in sorted(self.days(year, month) & self.weekdays(year, month)):
                    if dt.date(year, month, day) >= first:
                        yield dt.date(year, month, day)

    def _times_from(self, first: dt.time) -> Iterator[dt.time]:
        for hour in (hour for hour in self.hours if hour >= first.hour):
            for minute in (minute for minute in self.minutes if (hour, minute) >= (first.hour, first.minute)):
                yield from (dt.time(hour, minute, second) for second in self.seconds)


def looks_like_cron(text: str) -> bool:
    """Return whether a text is meant as a cron expression rather than a repeating interval."""
    return text.startswith("@") or len(text.split()) > 1


@functools.lru_cache(maxsize=1_000)
def read_cron(text: str) -> Cron:
    """Read a cron expression.

    Raises:
        UnreadableCron: The text is not a valid cron expression.
    """
    fields = _MACROS.get(text.strip().lower(), text).upper().split()
    if len(fields) != _FIELD_COUNT:
        raise UnreadableCron(f"Expected six fields of a cron expression, but got {text!r}.")
    second, minute, hour, day, month, weekday = fields
    if month == "?" or "?" in (second, minute, hour):
        raise UnreadableCron(f"Expected ? for a day only, but got {text!r}.")
    return Cron(
        seconds=_parse_numbers(second, 0, 59),
        minutes=_parse_numbers(minute, 0, 59),
        hours=_parse_numbers(hour, 0, 23),
        days=_parse_day_field(day),
        months=frozenset(_parse_numbers(_replace_names_with_numbers(month, _MONTHS, 1), 1, 12)),
        weekdays=_parse_weekday_field(_replace_names_with_numbers(weekday, _WEEKDAYS, 0)),
    )


def _parse_numbers(field: str, lowest: int, highest: int) -> tuple[int, ...]:
    """Expand a field such as `1,5-10,*/15` into a sorted tuple of numbers."""
    numbers: set[int] = set()
    for part in field.split(","):
        match = _SPAN.fullmatch(part)
        if match is None:
            raise UnreadableCron(f"Expected numbers, ranges and steps in a field of cron, but got {field!r}.")
        span = match[1]
        step = int(match[2] or 1)
        first, _, last = (f"{lowest}-{highest}" if span == "*" else span).partition("-")
        if last:
            end = int(last)
        elif match[2]:  # `5/15` continues to the highest value
            end = highest
        else:
            end = int(first)
        if step == 0 or not lowest <= int(first) <= end <= highest:
            raise UnreadableCron(f"Expected numbers from {lowest} to {highest} in a field of cron, but got {field!r}.")
        numbers.update(range(int(first), end + 1, step))
    return tuple(sorted(numbers))


def _replace_names_with_numbers(field: str, names: tuple[str, ...], first: int) -> str:
    for number, name in enumerate(names, first):
        field = re.sub(rf"\b{name}(?=\b|L\b)", str(number), field)
    return field


def _parse_day_field(field: str) -> DaySelector:
    return _union([_parse_day(part) for part in ("*" if field == "?" else field).split(",")])


def _parse_day(part: str) -> DaySelector:
    if part == "LW":
        return lambda year, month: frozenset({_nearest_weekday(year, month, _days_in_month(year, month))})
    if (last := _LAST_DAY.fullmatch(part)) is not None:
        days_before_end = int(last[1] or 0)
        return lambda year, month: frozenset({_days_in_month(year, month) - days_before_end}) & frozenset(range(1, 32))
    if (nearest := _NEAREST_WEEKDAY.fullmatch(part)) is not None and 1 <= int(nearest[1]) <= 31:  # noqa: PLR2004 - days of a month
        day = int(nearest[1])
        return lambda year, month: (
            frozenset({_nearest_weekday(year, month, day)}) if day <= _days_in_month(year, month) else frozenset()
        )
    numbers = frozenset(_parse_numbers(part, 1, 31))
    return lambda year, month: frozenset(day for day in numbers if day <= _days_in_month(year, month))


def _parse_weekday_field(field: str) -> DaySelector:
    return _union([_parse_weekday(part) for part in ("*" if field == "?" else field).split(",")])


def _parse_weekday(part: str) -> DaySelector:
    if (last := _LAST_WEEKDAY.fullmatch(part)) is not None:
        return lambda year, month: frozenset(_days_on_weekday(year, month, int(last[1]) % 7)[-1:])
    if (nth := _NTH_WEEKDAY.fullmatch(part)) is not None:
        return lambda year, month: frozenset(
            _days_on_weekday(year, month, int(nth[1]) % 7)[int(nth[2]) - 1 : int(nth[2])]
        )
    days = {number % 7 for number in _parse_numbers(part, 0, 7 if "*" not in part else 6)}
    return lambda year, month: frozenset(day for weekday in days for day in _days_on_weekday(year, month, weekday))


def _union(parts: list[DaySelector]) -> DaySelector:
    return lambda year, month: frozenset().union(*(part(year, month) for part in parts))


def _days_on_weekday(year: int, month: int, weekday: int) -> list[int]:
    """Return the days of a month that fall on this weekday, where Sunday is 0."""
    first = (weekday - 1 - calendar.weekday(year, month, 1)) % 7 + 1
    return list(range(first, _days_in_month(year, month) + 1, 7))


def _nearest_weekday(year: int, month: int, day: int) -> int:
    """Return the day from Monday to Friday that is nearest to a day, in the same month."""
    weekday = calendar.weekday(year, month, day)
    if weekday == calendar.SATURDAY:
        return day - 1 if day > 1 else day + 2
    if weekday == calendar.SUNDAY:
        return day + 1 if day < _days_in_month(year, month) else day - 2
    return day


def _days_in_month(year: int, month: int) -> int:
    return calendar.monthrange(year, month)[1]
