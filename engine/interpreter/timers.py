"""ISO 8601 moments, durations and repetitions, and cron, as aware UTC moments; months and days are those of a zone."""

from __future__ import annotations

import bisect
import calendar
import datetime as dt
import re
from dataclasses import dataclass, replace
from typing import Any, Final
from zoneinfo import ZoneInfo

from engine.bpmn.model import Timer, TimerKind
from engine.interpreter.cron import UnreadableCron, looks_like_cron, read_cron
from engine.interpreter.intervals import UnknownZone, parts_of, read_moment, zone_of

_DURATION: Final = re.compile(
    r"(?P<sign>[-+]?)P(?=.)(?:(?P<years>\d+)Y)?(?:(?P<months>\d+)M)?(?:(?P<weeks>\d+)W)?(?:(?P<days>\d+)D)?"
    r"(?:T(?=.)(?:(?P<hours>\d+)H)?(?:(?P<minutes>\d+)M)?(?:(?P<seconds>\d+(?:[.,]\d+)?)S)?)?",
    re.ASCII,
)
_REPEAT: Final = re.compile(r"R(\d*)", re.ASCII)
_MONTHS: Final = 12
_MOST_PERIODS: Final = range(1, 10**18)  # that the calendar has room for, if they are a microsecond long


class UnreadableTimer(ValueError):
    """Expected an ISO 8601 moment, duration or repetition, but the value is none."""


@dataclass(frozen=True, slots=True)
class Duration:
    """An ISO 8601 duration; months and days are those of the calendar, `exact` is elapsed time."""

    months: int = 0
    days: int = 0
    exact: dt.timedelta = dt.timedelta()

    def after(self, origin: dt.datetime, zone: dt.tzinfo, times: int = 1) -> dt.datetime:
        """Return the moment `times` durations after `origin`, in UTC; a day that a month lacks is its last day."""
        moment = origin
        if self.months or self.days:
            local = origin.astimezone(zone)
            month = local.year * _MONTHS + local.month - 1 + self.months * times
            year, month = divmod(month, _MONTHS)
            day = min(local.day, calendar.monthrange(year, month + 1)[1])
            local = local.replace(year=year, month=month + 1, day=day, fold=0) + dt.timedelta(days=self.days * times)
            moment = local.astimezone(dt.UTC)
        return moment.astimezone(dt.UTC) + self.exact * times


@dataclass(frozen=True, slots=True)
class Cycle:
    """A repetition: firing number `count` is due `count` periods after the first, which is counted from `origin`.

    One that is counted back from its end begins with a number below zero. Where the period is a cron expression, the
    origin is when the present firing is due.
    """

    origin: dt.datetime
    period: str
    shift: int  # 1 when the first firing is one period after the origin
    left: int | None  # firings after the present one; None: endless
    count: int = 0
    until: dt.datetime | None = None  # no further firing comes later
    zone: str | None = None  # whose days and months count; those of the engine, unless a moment of the text names one

    def due(self, zone: dt.tzinfo) -> dt.datetime:
        """Return when the present firing is due: counted from the origin, so that month ends do not wear down."""
        times = self.count + self.shift
        zone = zone if self.zone is None else ZoneInfo(self.zone)
        return duration(self.period).after(self.origin, zone, times) if times else self.origin

    def following(self, now: dt.datetime, zone: dt.tzinfo) -> Cycle | None:
        """Return the repetition after this firing; None when it is over.

        A counted one fires as often as it says, what was missed by now at once; an endless one passes over the missed.

        Raises:
            OverflowError: The next firing lies beyond the calendar; so does ValueError.
        """
        found = self._next(now, zone)
        is_over = found is not None and self.until is not None and found.due(zone) > self.until
        return None if is_over else found

    def _next(self, now: dt.datetime, zone: dt.tzinfo) -> Cycle | None:
        if looks_like_cron(self.period):
            return replace(self, origin=read_cron(self.period).after(max(now, self.origin), zone))
        found = self.later(1)
        if self.left is not None:
            return found
        step = duration(self.period)
        if found is not None and not step.months and not step.days and found.due(zone) <= now:
            found = found.later((now - found.due(zone)) // step.exact)
        while found is not None and found.due(zone) <= now:
            found = found.later(1)
        return found

    def later(self, firings: int) -> Cycle | None:
        """Return the repetition so many firings on; None when there are not that many."""
        if self.left is None:
            return replace(self, count=self.count + firings)
        if firings > self.left:
            return None
        return replace(self, left=self.left - firings, count=self.count + firings)


def resolve(timer: Timer, value: Any, now: dt.datetime, zone: dt.tzinfo, until: Any = None) -> dt.datetime | Cycle:
    """Return when a timer is due, or its repetition, which may say beside it until when it goes on.

    Raises:
        UnreadableTimer: The value is not what this kind of timer needs, or lies beyond the calendar.
    """
    try:
        if timer.kind is TimerKind.CYCLE:
            found = _cycle(value, now, zone)
            return found if until in (None, "") else replace(found, until=_moment(until, zone))
        if timer.kind is TimerKind.DURATION:
            return (
                _end_of(value, zone)
                if isinstance(value, str) and "/" in value
                else _as_duration(value).after(now, zone)
            )
        return _moment(value, zone)
    except (OverflowError, ValueError, TypeError) as error:
        if isinstance(error, UnreadableTimer):
            raise
        if isinstance(error, UnreadableCron | UnknownZone):
            raise UnreadableTimer(str(error)) from error
        raise UnreadableTimer(f"Expected a moment that the calendar has, but {value!r} gives none: {error}.") from error


def duration(text: str) -> Duration:
    """Read an ISO 8601 duration.

    Raises:
        UnreadableTimer: The text is none.
    """
    match = _DURATION.fullmatch(text.strip())
    if match is None:
        raise UnreadableTimer(f"Expected an ISO 8601 duration such as P5D or PT12H, but got {text!r}.")
    sign = -1 if match["sign"] == "-" else 1
    part = {name: int(match[name] or 0) for name in ("years", "months", "weeks", "days", "hours", "minutes")}
    seconds = (match["seconds"] or "0").replace(",", ".")
    whole, _, fraction = seconds.partition(".")
    exact = dt.timedelta(
        hours=part["hours"],
        minutes=part["minutes"],
        seconds=int(whole),
        microseconds=int(fraction[:6].ljust(6, "0")) if fraction else 0,
    )
    return Duration(
        sign * (part["years"] * _MONTHS + part["months"]), sign * (part["weeks"] * 7 + part["days"]), sign * exact
    )


def _end_of(text: str, zone: dt.tzinfo) -> dt.datetime:
    """Return when an interval is over that says its start, its end or both."""
    match parts_of(text):
        case [start, period] if _DURATION.fullmatch(period):
            return duration(period).after(_moment(start, zone), zone_of(start) or zone)
        case [start, end] if _DURATION.fullmatch(start) or _moment(start, zone) < _moment(end, zone):
            return _moment(end, zone)
    raise UnreadableTimer(f"Expected a duration, or an interval that ends after it begins, but got {text!r}.")


def _as_duration(value: Any) -> Duration:
    if isinstance(value, str):
        return duration(value)
    if isinstance(value, dt.timedelta):
        return Duration(exact=value)
    months = getattr(value, "months", None)
    if isinstance(months, int):
        return Duration(months=months)
    raise UnreadableTimer(f"Expected a duration, but got {value!r}.")


def _moment(value: Any, zone: dt.tzinfo) -> dt.datetime:
    moment = value
    if isinstance(value, str):
        try:
            moment = read_moment(value)
        except UnknownZone as error:
            raise UnreadableTimer(str(error)) from error
        except ValueError as error:
            raise UnreadableTimer(f"Expected an ISO 8601 date and time, but got {value!r}.") from error
    elif isinstance(value, dt.date) and not isinstance(value, dt.datetime):
        moment = dt.datetime.combine(value, dt.time())
    if not isinstance(moment, dt.datetime):
        raise UnreadableTimer(f"Expected a date and time, but got {value!r}.")
    if moment.tzinfo is None:
        moment = moment.replace(tzinfo=zone)
    return moment.astimezone(dt.UTC)


def _cycle(value: Any, now: dt.datetime, zone: dt.tzinfo) -> Cycle:
    if not isinstance(value, str):
        raise UnreadableTimer(f"Expected a repetition such as R3/PT1H, but got {value!r}.")
    text = value.strip()
    if looks_like_cron(text):
        return Cycle(read_cron(text).after(now, zone), text, 0, None)
    repeats, *interval = parts_of(text)
    times = _REPEAT.fullmatch(repeats)
    if times is None or times[1] == "0" * max(1, len(times[1])):
        raise UnreadableTimer(f"Expected a repetition such as R3/PT1H, but got {value!r}.")
    left = int(times[1]) - 1 if times[1] else None
    match interval:
        case [period]:
            found = Cycle(now.astimezone(dt.UTC), period, 1, left)
        case [period, end] if _DURATION.fullmatch(period):
            own = zone_of(end)
            found = replace(
                _ending(_moment(end, zone), period, now, own or zone), zone=None if own is None else own.key
            )
            if left is not None:  # it counts: so many, of which the end is the last
                left = min(left, -found.count)
                found = replace(found, left=left, count=-left, until=None)
        case [start, period] if _DURATION.fullmatch(period):
            own = zone_of(start)
            found = Cycle(_moment(start, zone), period, 0, left, zone=None if own is None else own.key)
        case [start, end]:
            found = _from_to(_moment(start, zone), _moment(end, zone), zone_of(start), left)
        case _:
            raise UnreadableTimer(f"Expected a repetition such as R3/PT1H, but got {value!r}.")
    if duration(found.period).after(now, zone) <= now:
        raise UnreadableTimer(f"Expected a period of more than nothing, but got {value!r}.")
    return found


def _ending(end: dt.datetime, period: str, now: dt.datetime, zone: dt.tzinfo) -> Cycle:
    """Return the repetition whose last firing is due at an end; one that is over fires once, as a date that is past."""
    read = duration(period)

    def is_past(periods: int) -> int:
        try:
            return int(read.after(end, zone, -periods) <= now)
        except (OverflowError, ValueError):
            return 1  # before the calendar began

    return Cycle(end, period, 0, None, -bisect.bisect_left(_MOST_PERIODS, 1, key=is_past), until=end)


def _from_to(first: dt.datetime, last: dt.datetime, own: ZoneInfo | None, left: int | None) -> Cycle:
    """Repeat what lies between two moments: days, where both are the same time of day in the zone of the first."""
    if own is not None:
        days, rest = divmod(last.astimezone(own) - first.astimezone(own), dt.timedelta(days=1))  # by the wall clock
        if days > 0 and not rest:
            return Cycle(first, f"P{days}D", 0, left, zone=own.key)
    return Cycle(first, _spelled(last - first), 0, left)


def _spelled(length: dt.timedelta) -> str:
    """Write elapsed time as an ISO 8601 duration; nothing for an interval that ends before it begins."""
    seconds, rest = divmod(length // dt.timedelta(microseconds=1), 1_000_000)
    return f"PT{seconds}.{rest:06}S" if seconds >= 0 else "PT0S"
