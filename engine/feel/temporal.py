"""Arithmetic with dates, times and durations, and their properties (DMN 1.5, tables 57 and 65).

FEEL has two kinds of duration: days and time (`DAYS`), and years and months (`MONTHS`). A moment is a date with a time.
The module `far_dates` handles years outside Python's range. An undefined operation returns None.
"""

from __future__ import annotations

import calendar
import datetime as dt
from collections.abc import Callable, Mapping
from decimal import Decimal
from typing import Any, Final
from zoneinfo import ZoneInfo

from saanphaen.engine.feel import far_dates
from saanphaen.engine.feel.moments import offset_of
from saanphaen.engine.feel.numeric import DECIMAL_CONTEXT, is_number, to_decimal, to_whole_number
from saanphaen.engine.feel.values import FeelValueKind, Value, YearsMonthsDuration, kind_of

_DAY: Final = dt.timedelta(days=1)
_MICROSECOND: Final = dt.timedelta(microseconds=1)
_MICROSECONDS_PER_SECOND: Final = 1_000_000
_EPOCH: Final = dt.datetime(1970, 1, 1, tzinfo=dt.UTC)
_MAX_MONTHS: Final = 10**11


def add(a: Value, b: Value) -> Value:
    """Return a + b where at least one is a duration."""
    left_kind = kind_of(a)
    right_kind = kind_of(b)
    if left_kind in _DURATIONS and right_kind not in _DURATIONS:
        a, b = b, a
        left_kind, right_kind = right_kind, left_kind
    if right_kind is FeelValueKind.DAYS:
        return _plus_days(a, b, left_kind)
    if right_kind is FeelValueKind.MONTHS:
        return _plus_months(a, b, left_kind)
    return None


def subtract(a: Value, b: Value) -> Value:
    """Return a - b, which subtracts a duration or gives the duration from moment b to moment a."""
    left_kind = kind_of(a)
    right_kind = kind_of(b)
    if right_kind in _DURATIONS:
        return None if left_kind in _DURATIONS and left_kind is not right_kind else add(a, negate(b))
    if left_kind is FeelValueKind.TIME and right_kind is FeelValueKind.TIME:
        return _subtract_moments(
            dt.datetime.combine(_REFERENCE_DATE, _with_fixed_offset(a)),
            dt.datetime.combine(_REFERENCE_DATE, _with_fixed_offset(b)),
        )
    if {left_kind, right_kind} <= {FeelValueKind.DATE, FeelValueKind.DATE_TIME}:
        return _subtract_moments(as_date_time(a), as_date_time(b))
    return None


def multiply(a: Value, b: Value) -> Value:
    """Return a duration times a number."""
    if is_number(a):
        a, b = b, a
    if not is_number(b):
        return None
    if isinstance(a, YearsMonthsDuration):
        return _duration_from_months(DECIMAL_CONTEXT.multiply(Decimal(a.months), to_decimal(b)))
    if isinstance(a, dt.timedelta):
        return _duration_from_microseconds(DECIMAL_CONTEXT.multiply(Decimal(a // _MICROSECOND), to_decimal(b)))
    return None


def divide(a: Value, b: Value) -> Value:
    """Divide a duration by a number, or by another duration of the same kind."""
    if is_number(b):
        if b == 0:
            return None
        if isinstance(a, YearsMonthsDuration):
            return _duration_from_months(DECIMAL_CONTEXT.divide(Decimal(a.months), to_decimal(b)))
        return (
            _duration_from_microseconds(DECIMAL_CONTEXT.divide(Decimal(a // _MICROSECOND), to_decimal(b)))
            if isinstance(a, dt.timedelta)
            else None
        )
    kind = kind_of(a)
    if kind is not kind_of(b) or kind not in _DURATIONS:
        return None
    numerator, denominator = (
        (a.months, b.months) if kind is FeelValueKind.MONTHS else (a // _MICROSECOND, b // _MICROSECOND)
    )
    if denominator == 0:
        return None
    return (
        numerator // denominator
        if numerator % denominator == 0
        else DECIMAL_CONTEXT.divide(Decimal(numerator), Decimal(denominator))
    )


def negate(a: Value) -> Value:
    """Negate a duration. Return None for any other value."""
    if isinstance(a, YearsMonthsDuration):
        return YearsMonthsDuration(-a.months)
    return -a if isinstance(a, dt.timedelta) else None


def months_between(start: dt.date, end: dt.date) -> YearsMonthsDuration:
    """Return the whole months from one date to another, ignoring the time of day."""
    sign = 1
    if _date_key(start) > _date_key(end):
        start, end = end, start
        sign = -1
    months = (end.year - start.year) * 12 + end.month - start.month
    if start.day > end.day:
        months -= 1
    return YearsMonthsDuration(sign * months)


def as_date_time(value: dt.date) -> Any:
    """Convert a date to midnight in UTC (DMN 1.5, 10.3.2.9.4). A date-time is returned unchanged."""
    return value if kind_of(value) is FeelValueKind.DATE_TIME else far_dates.moment_of(value, dt.time(tzinfo=dt.UTC))


def _date_key(value: dt.date) -> tuple[int, int, int]:
    return value.year, value.month, value.day


def _subtract_moments(a: Any, b: Any) -> Value:
    """Return the time elapsed from b to a, or None if only one of them has a zone."""
    if (a.tzinfo is None) is not (b.tzinfo is None):
        return None
    if isinstance(a, far_dates.FarMoment) or isinstance(b, far_dates.FarMoment):
        return dt.timedelta(microseconds=far_dates.micros_of(a) - far_dates.micros_of(b))
    if a.tzinfo is None:
        return a - b
    return a.replace(tzinfo=None) - b.replace(tzinfo=None) - ((a.utcoffset() or _ZERO) - (b.utcoffset() or _ZERO))


def _plus_days(a: Value, b: dt.timedelta, kind: FeelValueKind) -> Value:
    if kind is FeelValueKind.DAYS:
        return a + b
    if kind is FeelValueKind.DATE:
        return far_dates.later(far_dates.moment_of(a, dt.time()), b).date()
    if kind is FeelValueKind.DATE_TIME:
        return _add_elapsed_time(a, b)
    if kind is FeelValueKind.TIME:
        return (dt.datetime.combine(_REFERENCE_DATE, a) + b % _DAY).timetz()
    return None


def _add_elapsed_time(moment: Any, length: dt.timedelta) -> Value:
    """Add a duration whose days have 24 hours, so that summer time can change the local hour."""
    if isinstance(moment, far_dates.FarMoment):
        return far_dates.later(moment, length)
    try:
        if isinstance(moment.tzinfo, ZoneInfo):
            return (moment.astimezone(dt.UTC) + length).astimezone(moment.tzinfo)
        return moment + length
    except OverflowError:
        return far_dates.later(moment, length)


def _plus_months(a: Value, b: YearsMonthsDuration, kind: FeelValueKind) -> Value:
    if kind is FeelValueKind.MONTHS:
        return _duration_from_months(Decimal(a.months + b.months))
    if kind not in (FeelValueKind.DATE, FeelValueKind.DATE_TIME):
        return None
    year, month = divmod(a.year * 12 + a.month - 1 + b.months, 12)
    # The year may be outside Python's range, but the calendar repeats every 400 years.
    last_day = calendar.monthrange(2_000 + year % 400, month + 1)[1]
    day = far_dates.day_of(year, month + 1, min(a.day, last_day))
    return day if kind is FeelValueKind.DATE else far_dates.moment_of(day, a.timetz())


def _duration_from_months(value: Decimal) -> YearsMonthsDuration | None:
    return YearsMonthsDuration(int(value)) if value.is_finite() and abs(value) < _MAX_MONTHS else None


def _duration_from_microseconds(value: Decimal) -> dt.timedelta | None:
    number = to_whole_number(value.to_integral_value()) if value.is_finite() else None
    return None if number is None else dt.timedelta(microseconds=number)


def _with_fixed_offset(value: dt.time) -> dt.time:
    offset = offset_of(value)
    return value if offset is None else value.replace(tzinfo=dt.timezone(offset))


_REFERENCE_DATE: Final = dt.date(2000, 1, 1)
_ZERO: Final = dt.timedelta()
_DURATIONS: Final = frozenset({FeelValueKind.DAYS, FeelValueKind.MONTHS})


def _zone_name(value: dt.time | dt.datetime) -> str | None:
    return value.tzinfo.key if isinstance(value.tzinfo, ZoneInfo) else None


def _with_sign_of(duration: dt.timedelta, part: int) -> int:
    return -part if duration < _ZERO else part


def _seconds_component(duration: dt.timedelta) -> int | Decimal:
    length = abs(duration)
    whole_seconds = length.seconds % 60
    if not length.microseconds:
        return _with_sign_of(duration, whole_seconds)
    return Decimal(_with_sign_of(duration, 1)) * (whole_seconds + Decimal(length.microseconds) / 1_000_000)


def _numeric_value(value: Any) -> Value:
    """Return the `value` property of DMN 1.6.

    This is the seconds since 1970 for a date or date-time, the seconds since midnight UTC for a time, and the length in
    seconds or months for a duration.
    """
    kind = kind_of(value)
    if kind is FeelValueKind.MONTHS:
        return value.months
    if kind is FeelValueKind.DAYS:
        micros = value // _MICROSECOND
    else:
        moment = dt.datetime.combine(_EPOCH, value) if kind is FeelValueKind.TIME else as_date_time(value)
        micros = far_dates.micros_of(moment) - far_dates.micros_of(_EPOCH)
    return (
        micros // _MICROSECONDS_PER_SECOND
        if micros % _MICROSECONDS_PER_SECOND == 0
        else DECIMAL_CONTEXT.divide(Decimal(micros), Decimal(_MICROSECONDS_PER_SECOND))
    )


_DATE_PARTS: Final[Mapping[str, Callable[[Any], Value]]] = {
    "year": lambda value: value.year,
    "month": lambda value: value.month,
    "day": lambda value: value.day,
    "weekday": lambda value: value.isoweekday(),
    "value": _numeric_value,
}
_TIME_PARTS: Final[Mapping[str, Callable[[Any], Value]]] = {
    "hour": lambda value: value.hour,
    "minute": lambda value: value.minute,
    "second": lambda value: value.second,
    "time offset": offset_of,
    "timezone": _zone_name,
    "value": _numeric_value,
}
PROPERTIES: Final[Mapping[FeelValueKind, Mapping[str, Callable[[Any], Value]]]] = {
    FeelValueKind.DATE: {**_DATE_PARTS},
    FeelValueKind.DATE_TIME: {**_DATE_PARTS, **_TIME_PARTS},
    FeelValueKind.TIME: _TIME_PARTS,
    FeelValueKind.MONTHS: {
        "years": lambda value: abs(value.months) // 12 * (-1 if value.months < 0 else 1),
        "months": lambda value: abs(value.months) % 12 * (-1 if value.months < 0 else 1),
        "value": _numeric_value,
    },
    FeelValueKind.DAYS: {
        "days": lambda value: _with_sign_of(value, abs(value).days),
        "hours": lambda value: _with_sign_of(value, abs(value).seconds // 3600),
        "minutes": lambda value: _with_sign_of(value, abs(value).seconds // 60 % 60),
        "seconds": _seconds_component,
        "value": _numeric_value,
    },
    FeelValueKind.RANGE: {
        "start": lambda value: value.start,
        "end": lambda value: value.end,
        "start included": lambda value: value.start_included,
        "end included": lambda value: value.end_included,
    },
}
