"""Parses and formats dates, times and durations (ISO 8601 as restricted by DMN 1.5, 10.3.4.1).

A moment is a date with a time. The module `far_dates` supplies those whose year is outside Python's range.
"""

from __future__ import annotations

import datetime as dt
import re
from functools import lru_cache
from typing import Any, Final
from zoneinfo import ZoneInfo

from saanphaen.engine.feel import far_dates
from saanphaen.engine.feel.values import YearsMonthsDuration

Temporal = dt.date | dt.time | dt.timedelta | YearsMonthsDuration  # a datetime is a date in Python

_DATE: Final = re.compile(r"(-?(?:[1-9][0-9]{3,8}|0[0-9]{3}))-([0-9]{2})-([0-9]{2})")
# Matches `08:30:00`, `08:30:00.5Z`, `08:30:00+07:00` or `08:30:00@Asia/Bangkok`.
_TIME: Final = re.compile(
    r"([0-9]{2}):([0-9]{2}):([0-9]{2})(?:\.([0-9]{1,18}))?"
    r"(?:(?P<utc>[Zz])|(?P<sign>[+-])(?P<hours>[0-9]{2}):(?P<minutes>[0-9]{2})(?::(?P<seconds>[0-9]{2}))?"
    r"|@(?P<zone>[A-Za-z0-9_+\-]+(?:/[A-Za-z0-9_+\-]+)*))?"
)
_BRACKETED_ZONE: Final = re.compile(r"([^@\[]*)\[([A-Za-z0-9_+\-/]+)\]")  # Java's format for zoned date-times
_MONTHS: Final = re.compile(r"(-?)P(?=[0-9])(?:([0-9]{1,12})Y)?(?:([0-9]{1,12})M)?")
_DAYS: Final = re.compile(
    r"(-?)P(?=[0-9T])(?:([0-9]{1,12})D)?"
    r"(?:T(?=[0-9])(?:([0-9]{1,15})H)?(?:([0-9]{1,15})M)?(?:([0-9]{1,15})(?:\.([0-9]{0,18}))?S)?)?"
)
_MAX_OFFSET: Final = dt.timedelta(hours=18)
_MIDNIGHT: Final = re.compile(r"24:00:00(?:\.0+)?(?![0-9.])")  # how XML Schema may write the end of a day
_REFERENCE_DATE: Final = dt.date(2000, 1, 1)  # determines a zone's offset for a time without a date


def read_at_literal(text: str) -> Temporal | None:
    """Parse the text of an `@"…"` literal as a date, date-time, time or duration."""
    for parse in (read_date, read_date_time, read_time, read_duration):
        temporal: Temporal | None = parse(text)
        if temporal is not None:
            return temporal
    return None


def read_date(text: str) -> dt.date | None:
    """Parse a date such as `2025-01-31`, with a year from -999,999,999 to 999,999,999."""
    match = _DATE.fullmatch(text)
    return None if match is None else make_date(int(match[1]), int(match[2]), int(match[3]))


def make_date(year: int, month: int, day: int) -> dt.date | None:
    """Return the date, or None if it does not exist."""
    try:
        date: dt.date = far_dates.day_of(year, month, day)
    except (ValueError, OverflowError):
        return None
    return date


def read_time(text: str) -> dt.time | None:
    """Read `08:30:00`, with a fraction of a second, `Z`, an offset or `@Zone/Name`; `24:00:00` is midnight."""
    match = _TIME.fullmatch(_MIDNIGHT.sub("00:00:00", text, count=1) if text.startswith("24") else text)
    if match is None:
        return None
    zone: dt.tzinfo | None = None
    if match["utc"]:
        zone = dt.UTC
    elif match["sign"]:
        zone = _parse_offset(match)
    elif match["zone"]:
        zone = zone_of(match["zone"])
    # Reject a time whose offset or zone is present but invalid.
    if zone is None and match.end(3) + (len(match[4]) + 1 if match[4] else 0) != match.end():
        return None
    microsecond = int((match[4] or "0")[:6].ljust(6, "0"))
    try:
        return dt.time(int(match[1]), int(match[2]), int(match[3]), microsecond, zone)
    except ValueError:
        return None


def read_date_time(text: str) -> dt.datetime | None:
    """Read a date, `T` and a time; `24:00:00` is the beginning of the next day.

    If both an offset and a zone are given, as in `2027-01-12T09:00:00+07:00[Asia/Bangkok]`, the offset determines the
    instant.
    """
    if text.endswith("]") and (match := _BRACKETED_ZONE.fullmatch(text)) is not None:
        moment = read_date_time(match[1])
        zone = zone_of(match[2])
        return None if moment is None or zone is None else _in_zone(moment, zone)
    date_text, separator, time_text = text.partition("T")
    date = read_date(date_text)
    time = read_time(time_text) if separator else None
    if date is None or time is None:
        return None
    date_time: dt.datetime = far_dates.moment_of(date, time)
    if time_text.startswith("24"):
        date_time = far_dates.later(date_time, dt.timedelta(days=1))
    return date_time


def _in_zone(moment: Any, zone: dt.tzinfo) -> Any:
    """Convert a moment to a zone, or attach the zone if the moment has no offset."""
    if moment.tzinfo is None:
        return far_dates.moment_of(moment.date(), moment.timetz().replace(tzinfo=zone))
    try:
        return moment if isinstance(moment, far_dates.FarMoment) else moment.astimezone(zone)
    except OverflowError:  # the conversion would cross the first or last day of Python's calendar
        return moment


def read_duration(text: str) -> dt.timedelta | YearsMonthsDuration | None:
    """Parse a duration in years and months (`P1Y6M`) or days and time (`P3DT12H`), but not a mix."""
    months = _MONTHS.fullmatch(text)
    if months is not None and (months[2] or months[3]):
        total = int(months[2] or 0) * 12 + int(months[3] or 0)
        return YearsMonthsDuration(-total if months[1] else total)
    days = _DAYS.fullmatch(text)
    if days is None:
        return None
    try:
        length = dt.timedelta(
            days=int(days[2] or 0),
            hours=int(days[3] or 0),
            minutes=int(days[4] or 0),
            seconds=int(days[5] or 0),
            microseconds=int((days[6] or "0")[:6].ljust(6, "0")),
        )
    except OverflowError:
        return None
    return -length if days[1] else length


@lru_cache(maxsize=1024)
def zone_of(key: str) -> dt.tzinfo | None:
    """Return a zone of the tz database by its name."""
    if key == "Z":
        return dt.UTC
    try:
        return ZoneInfo(key)
    except (KeyError, ValueError, OSError):
        return None


def _parse_offset(match: re.Match[str]) -> dt.timezone | None:
    offset = dt.timedelta(hours=int(match["hours"]), minutes=int(match["minutes"]), seconds=int(match["seconds"] or 0))
    # Minutes and seconds go up to 59.
    if offset > _MAX_OFFSET or int(match["minutes"]) > 59 or int(match["seconds"] or 0) > 59:  # noqa: PLR2004
        return None
    return dt.timezone(-offset if match["sign"] == "-" else offset)


def offset_of(value: dt.time | dt.datetime) -> dt.timedelta | None:
    """Return the UTC offset. A time in a named zone has no date, so 1 January 2000 is assumed."""
    if isinstance(value, dt.time) and isinstance(value.tzinfo, ZoneInfo):
        return dt.datetime.combine(_REFERENCE_DATE, value).utcoffset()
    return value.utcoffset()


def format_temporal(value: Temporal) -> str:
    """Format a date, time or duration as text that FEEL can parse."""
    if isinstance(value, dt.datetime) and value.fold and value.utcoffset() != value.replace(fold=0).utcoffset():
        # An hour occurs twice when summer time ends, and the zone alone would mean its first occurrence.
        return format_with_offset(value)
    if isinstance(value, dt.datetime | far_dates.FarMoment):
        return f"{value.date().isoformat()}T{format_temporal(value.timetz())}"
    if isinstance(value, dt.time):
        fraction = f".{value.microsecond:06}".rstrip("0") if value.microsecond else ""
        return f"{value.replace(microsecond=0, tzinfo=None).isoformat()}{fraction}{_format_zone(value)}"
    if isinstance(value, dt.timedelta):
        return _format_timedelta(value)
    return value.isoformat() if isinstance(value, dt.date | far_dates.FarDate) else str(value)


def format_with_offset(value: Any) -> str:
    """Format a moment with both its offset and its zone name, as programs outside FEEL expect."""
    time_of_day = value.timetz().replace(tzinfo=dt.timezone(value.utcoffset()))
    return f"{value.date().isoformat()}T{format_temporal(time_of_day)}[{value.tzinfo.key}]"


def _format_zone(value: dt.time) -> str:
    if isinstance(value.tzinfo, ZoneInfo):
        return f"@{value.tzinfo.key}"
    offset = value.utcoffset()
    if offset is None:
        return ""
    if not offset:
        return "Z"
    seconds = int(abs(offset).total_seconds())
    text = f"{'-' if offset < dt.timedelta() else '+'}{seconds // 3600:02}:{seconds // 60 % 60:02}"
    return f"{text}:{seconds % 60:02}" if seconds % 60 else text


def _format_timedelta(value: dt.timedelta) -> str:
    length = abs(value)
    hours = length.seconds // 3600
    minutes = length.seconds // 60 % 60
    seconds = length.seconds % 60
    fraction = f".{length.microseconds:06}".rstrip("0") if length.microseconds else ""
    time_part = (f"{hours}H" if hours else "") + (f"{minutes}M" if minutes else "")
    if seconds or fraction:
        time_part += f"{seconds}{fraction}S"
    days = f"{length.days}D" if length.days else ""
    body = f"{days}T{time_part}" if time_part else days
    return f"{'-' if value < dt.timedelta() else ''}P{body or 'T0S'}"
