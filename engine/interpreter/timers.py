"""Resolves ISO 8601 moments, durations and repetitions, and cron expressions, to UTC moments.

Months and days are counted in a given time zone.
"""

from __future__ import annotations

import bisect
import calendar
import datetime as dt
import re
from dataclasses import dataclass, replace
from typing import Any, Final
from zoneinfo import ZoneInfo

from saanphaen.engine.bpmn.model import Timer, TimerKind
from saanphaen.engine.interpreter.cron import UnreadableCron, looks_like_cron, read_cron
from saanphaen.engine.interpreter.intervals import UnknownZone, read_moment, split_interval, zone_of

# Matches an ISO 8601 duration, such as `P3D`, `PT1.5S` or `-P1Y2M3W4DT5H6M7S`.
_DURATION: Final = re.compile(
    r"(?P<sign>[-+]?)P(?=.)(?:(?P<years>\d+)Y)?(?:(?P<months>\d+)M)?(?:(?P<weeks>\d+)W)?(?:(?P<days>\d+)D)?"
    r"(?:T(?=.)(?:(?P<hours>\d+)H)?(?:(?P<minutes>\d+)M)?(?:(?P<seconds>\d+(?:[.,]\d+)?)S)?)?",
    re.ASCII,
)
_REPEAT: Final = re.compile(r"R(\d*)", re.ASCII)
_MONTHS_PER_YEAR: Final = 12
_PERIOD_COUNTS: Final = range(1, 10**18)  # covers the whole calendar, even with periods of one microsecond


class UnreadableTimer(ValueError):
    """Expected an ISO 8601 moment, duration or repetition, but the value is not one."""


@dataclass(frozen=True, slots=True)
class Duration:
    """An ISO 8601 duration, in calendar months, calendar days and elapsed time (`exact`)."""

    months: int = 0
    days: int = 0
    exact: dt.timedelta = dt.timedelta()

    def after(self, origin: dt.datetime, zone: dt.tzinfo, times: int = 1) -> dt.datetime:
        """Return the moment `times` durations after `origin`, in UTC. Days are clamped to the month's end."""
        moment = origin
        if self.months or self.days:
            local = origin.astimezone(zone)
            month = local.year * _MONTHS_PER_YEAR + local.month - 1 + self.months * times
            year, month = divmod(month, _MONTHS_PER_YEAR)
            day = min(local.day, calendar.monthrange(year, month + 1)[1])
            local = local.replace(year=year, month=month + 1, day=day, fold=0) + dt.timedelta(days=self.days * times)
            moment = local.astimezone(dt.UTC)
        return moment.astimezone(dt.UTC) + self.exact * times


@dataclass(frozen=True, slots=True)
class Cycle:
    """A repeating timer, whose current firing is due `count + shift` periods after `origin`.

    A cycle that is counted back from its end starts with a negative `count`. If the period is a cron expression,
    `origin` is the due time of the current firing.
    """

    origin: dt.datetime
    period: str
    shift: int  # 1 when the first firing is one period after the origin
    left: int | None  # remaining firings after the current one; None means unlimited
    count: int = 0
    until: dt.datetime | None = None  # the latest time for a further firing
    zone: str | None = None  # the zone in which days and months are counted; None means the engine's zone

    def due(self, zone: dt.tzinfo) -> dt.datetime:
        """Return the due time of the current firing. Counting from the origin avoids drift at month ends."""
        times = self.count + self.shift
        zone = zone if self.zone is None else ZoneInfo(self.zone)
        return parse_duration(self.period).after(self.origin, zone, times) if times else self.origin

    def following(self, now: dt.datetime, zone: dt.tzinfo) -> Cycle | None:
        """Return the cycle at its next firing, or None if it has ended.

        A limited cycle catches up on missed firings immediately. An unlimited cycle skips them.

        Raises:
            OverflowError: The next firing is beyond the calendar. This can also raise ValueError.
        """
        next_cycle = self._next(now, zone)
        is_over = next_cycle is not None and self.until is not None and next_cycle.due(zone) > self.until
        return None if is_over else next_cycle

    def _next(self, now: dt.datetime, zone: dt.tzinfo) -> Cycle | None:
        if looks_like_cron(self.period):
            return replace(self, origin=read_cron(self.period).after(max(now, self.origin), zone))
        next_cycle = self.later(1)
        if self.left is not None:
            return next_cycle
        step = parse_duration(self.period)
        if next_cycle is not None and not step.months and not step.days and next_cycle.due(zone) <= now:
            next_cycle = next_cycle.later((now - next_cycle.due(zone)) // step.exact)
        while next_cycle is not None and next_cycle.due(zone) <= now:
            next_cycle = next_cycle.later(1)
        return next_cycle

    def later(self, firings: int) -> Cycle | None:
        """Advance the cycle by a number of firings. Return None if fewer remain."""
        if self.left is None:
            return replace(self, count=self.count + firings)
        if firings > self.left:
            return None
        return replace(self, left=self.left - firings, count=self.count + firings)


def resolve_timer(
    timer: Timer, value: Any, now: dt.datetime, zone: dt.tzinfo, until: Any = None
) -> dt.datetime | Cycle:
    """Return a timer's due time, or its cycle if it repeats. `until` is the optional end of a cycle.

    Raises:
        UnreadableTimer: The value is not what this kind of timer needs, or lies beyond the calendar.
    """
    try:
        if timer.kind is TimerKind.CYCLE:
            cycle = _parse_cycle(value, now, zone)
            return cycle if until in (None, "") else replace(cycle, until=_to_utc_moment(until, zone))
        if timer.kind is TimerKind.DURATION:
            if isinstance(value, str) and "/" in value:
                return _interval_end(value, zone)
            return _as_duration(value).after(now, zone)
        return _to_utc_moment(value, zone)
    except (OverflowError, ValueError, TypeError) as error:
        if isinstance(error, UnreadableTimer):
            raise
        if isinstance(error, UnreadableCron | UnknownZone):
            raise UnreadableTimer(str(error)) from error
        raise UnreadableTimer(f"Expected a valid date and time, but {value!r} does not give one: {error}.") from error


def parse_duration(text: str) -> Duration:
    """Read an ISO 8601 duration.

    Raises:
        UnreadableTimer: The text is not a valid duration.
    """
    match = _DURATION.fullmatch(text.strip())
    if match is None:
        raise UnreadableTimer(f"Expected an ISO 8601 duration such as P5D or PT12H, but got {text!r}.")
    sign = -1 if match["sign"] == "-" else 1
    components = {name: int(match[name] or 0) for name in ("years", "months", "weeks", "days", "hours", "minutes")}
    seconds = (match["seconds"] or "0").replace(",", ".")
    whole_seconds, _, fraction = seconds.partition(".")
    exact = dt.timedelta(
        hours=components["hours"],
        minutes=components["minutes"],
        seconds=int(whole_seconds),
        microseconds=int(fraction[:6].ljust(6, "0")) if fraction else 0,
    )
    return Duration(
        months=sign * (components["years"] * _MONTHS_PER_YEAR + components["months"]),
        days=sign * (components["weeks"] * 7 + components["days"]),
        exact=sign * exact,
    )


def _interval_end(text: str, zone: dt.tzinfo) -> dt.datetime:
    """Return the end of an interval written as start/duration, duration/end or start/end."""
    match split_interval(text):
        case [start, period] if _DURATION.fullmatch(period):
            return parse_duration(period).after(_to_utc_moment(start, zone), zone_of(start) or zone)
        case [start, end] if _DURATION.fullmatch(start) or _to_utc_moment(start, zone) < _to_utc_moment(end, zone):
            return _to_utc_moment(end, zone)
    raise UnreadableTimer(f"Expected a duration, or an interval that ends after it begins, but got {text!r}.")


def _as_duration(value: Any) -> Duration:
    if isinstance(value, str):
        return parse_duration(value)
    if isinstance(value, dt.timedelta):
        return Duration(exact=value)
    months = getattr(value, "months", None)
    if isinstance(months, int):
        return Duration(months=months)
    raise UnreadableTimer(f"Expected a duration, but got {value!r}.")


def _to_utc_moment(value: Any, zone: dt.tzinfo) -> dt.datetime:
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


def _parse_cycle(value: Any, now: dt.datetime, zone: dt.tzinfo) -> Cycle:
    if not isinstance(value, str):
        raise UnreadableTimer(f"Expected a repetition such as R3/PT1H, but got {value!r}.")
    text = value.strip()
    if looks_like_cron(text):
        return Cycle(origin=read_cron(text).after(now, zone), period=text, shift=0, left=None)
    repeats, *interval = split_interval(text)
    repeat_match = _REPEAT.fullmatch(repeats)
    # `R` alone repeats without limit, and a count of zero is invalid.
    if repeat_match is None or repeat_match[1] == "0" * max(1, len(repeat_match[1])):
        raise UnreadableTimer(f"Expected a repetition such as R3/PT1H, but got {value!r}.")
    remaining = int(repeat_match[1]) - 1 if repeat_match[1] else None
    match interval:
        case [period]:
            cycle = Cycle(origin=now.astimezone(dt.UTC), period=period, shift=1, left=remaining)
        case [period, end] if _DURATION.fullmatch(period):
            named_zone = zone_of(end)
            cycle = replace(
                _cycle_ending_at(_to_utc_moment(end, zone), period, now, named_zone or zone),
                zone=None if named_zone is None else named_zone.key,
            )
            if remaining is not None:  # a limited cycle, whose last firing is at the end
                remaining = min(remaining, -cycle.count)
                cycle = replace(cycle, left=remaining, count=-remaining, until=None)
        case [start, period] if _DURATION.fullmatch(period):
            named_zone = zone_of(start)
            cycle = Cycle(
                origin=_to_utc_moment(start, zone),
                period=period,
                shift=0,
                left=remaining,
                zone=None if named_zone is None else named_zone.key,
            )
        case [start, end]:
            cycle = _cycle_from_interval(
                _to_utc_moment(start, zone), _to_utc_moment(end, zone), zone_of(start), remaining
            )
        case _:
            raise UnreadableTimer(f"Expected a repetition such as R3/PT1H, but got {value!r}.")
    if parse_duration(cycle.period).after(now, zone) <= now:
        raise UnreadableTimer(f"Expected a period longer than zero, but got {value!r}.")
    return cycle


def _cycle_ending_at(end: dt.datetime, period: str, now: dt.datetime, zone: dt.tzinfo) -> Cycle:
    """Return the cycle whose last firing is at `end`. If that has passed, it fires once, like a past date."""
    step = parse_duration(period)

    def is_past(periods: int) -> int:
        try:
            return int(step.after(end, zone, -periods) <= now)
        except (OverflowError, ValueError):
            return 1  # before the calendar began

    earlier_firings = bisect.bisect_left(_PERIOD_COUNTS, 1, key=is_past)
    return Cycle(origin=end, period=period, shift=0, left=None, count=-earlier_firings, until=end)


def _cycle_from_interval(
    first: dt.datetime, last: dt.datetime, named_zone: ZoneInfo | None, remaining: int | None
) -> Cycle:
    """Return a cycle whose period is the time between two moments.

    The period is in calendar days if both have the same time of day in the zone that the first names.
    """
    if named_zone is not None:
        days, rest = divmod(
            last.astimezone(named_zone) - first.astimezone(named_zone), dt.timedelta(days=1)
        )  # by the wall clock
        if days > 0 and not rest:
            return Cycle(origin=first, period=f"P{days}D", shift=0, left=remaining, zone=named_zone.key)
    return Cycle(origin=first, period=_format_duration(last - first), shift=0, left=remaining)


def _format_duration(length: dt.timedelta) -> str:
    """Format elapsed time as an ISO 8601 duration. A negative length becomes zero."""
    seconds, rest = divmod(length // dt.timedelta(microseconds=1), 1_000_000)
    return f"PT{seconds}.{rest:06}S" if seconds >= 0 else "PT0S"
