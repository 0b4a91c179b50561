"""Checks timer values: ISO 8601 durations, dates with time zones, repeating intervals and cron."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from typing import Final

from saanphaen.engine.bpmn.due_timers import fires_at_task_due_date
from saanphaen.engine.bpmn.model import Element, EventKind, Expression, Process, TimerKind
from saanphaen.engine.interpreter.cron import UnreadableCron, looks_like_cron, read_cron
from saanphaen.engine.interpreter.intervals import UnknownZone, has_zone, read_moment, split_interval, zone_of
from saanphaen.engine.interpreter.timers import UnreadableTimer, parse_duration
from saanphaen.engine.validation.catalogue import settings
from saanphaen.engine.validation.report import ProblemCollector
from saanphaen.engine.validation.whitelist import EventPosition

_CRON: Final = re.compile(r"@[a-z]+|[A-Za-z\d*/,?#-]+(?:\s+[A-Za-z\d*/,?#-]+){4,6}", re.ASCII)
_SOME_DAY: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)
_REPEATS: Final = re.compile(r"R(\d{0,9})", re.ASCII)
# A date without a time: 2026-10-01, @"2026-10-01" or date("2026-10-01").
_DATE_LITERAL: Final = re.compile(r'(?:@"|date\(\s*")?(\d{4}-\d\d-\d\d)(?:"\s*\)?)?', re.ASCII)
_WITH_TIME: Final = re.compile(r"now\(|date and time\(|\dT\d")
_MAX_LENGTH: Final = 200  # characters
_DAYS_PER_MONTH: Final = 366 / 12
_MAX_DAYS: Final = 366 * 1000  # longer durations risk overflowing date arithmetic

_EXPECTED: Final[Mapping[TimerKind, tuple[str, str]]] = {
    TimerKind.DURATION: ("an ISO 8601 duration", "P5D or PT12H"),
    TimerKind.DATE: ("an ISO 8601 date and time", "2026-10-01T09:00:00+07:00"),
    TimerKind.CYCLE: ("an ISO 8601 repeating interval or cron", "R/P1D, R3/PT10H or 0 0 9 * * MON-FRI"),
}

TIMER_POSITIONS: Final = (
    EventPosition.START,
    EventPosition.EVENT_SUB_PROCESS_START,
    EventPosition.EVENT_SUB_PROCESS_NON_INTERRUPTING,
    EventPosition.CATCH,
    EventPosition.BOUNDARY,
    EventPosition.BOUNDARY_NON_INTERRUPTING,
)
"""The positions that allow any kind of timer. If the event occurs only once, a cycle ends at its first firing."""


def is_duration(text: str) -> bool:
    """Return whether a text is a non-negative ISO 8601 duration of at most a thousand years."""
    if len(text) > _MAX_LENGTH or not text.startswith("P") or text != text.strip():
        return False
    try:
        duration = parse_duration(text)
    except (UnreadableTimer, OverflowError):
        return False
    return duration.months * _DAYS_PER_MONTH + duration.days + duration.exact / dt.timedelta(days=1) <= _MAX_DAYS


def is_moment(text: str) -> bool:
    """Return whether a text is an ISO 8601 date, or date and time."""
    if len(text) > _MAX_LENGTH:
        return False
    try:
        read_moment(text)
    except (ValueError, OverflowError):
        return False
    return "[" not in text or has_zone(text)


def is_span(text: str) -> bool:
    """Return whether a text is an ISO 8601 interval: a duration, two dates, or a duration and a date."""
    return is_duration(text) or (len(text) <= _MAX_LENGTH and "/" in text and _is_interval(split_interval(text)))


def is_cycle(text: str) -> bool:
    """Return whether a text is a cron expression or an ISO 8601 repeating interval.

    A repeating interval is `R` with an optional count, followed by two dates or a positive duration. The duration may
    have a start before it or an end after it.
    """
    if len(text) > _MAX_LENGTH:
        return False
    if looks_like_cron(text):
        return is_cron(text)
    repeats, *interval = split_interval(text)
    count = _REPEATS.fullmatch(repeats)
    return count is not None and (not count[1] or int(count[1]) > 0) and _is_interval(interval)


def _is_interval(parts: Sequence[str]) -> bool:
    moments = [part for part in parts if is_moment(part)]
    durations = [part for part in parts if is_duration(part)]
    match durations, moments:
        case [], [start, end]:
            is_positive = not _is_later(start, end)
        case [duration], [] | [_]:
            is_positive = re.search(r"[1-9]", duration) is not None
        case _:
            is_positive = False
    return is_positive and len(moments) + len(durations) == len(parts)


def _is_later(start: str, end: str) -> bool:
    """Return whether the start is at or after the end. Return False if only one of them has a time zone."""
    first = read_moment(start)
    last = read_moment(end)
    return (first.tzinfo is None) == (last.tzinfo is None) and first >= last


def is_cron(text: str) -> bool:
    """Return whether a text is a six-field cron expression that matches a real date."""
    try:
        read_cron(text).after(_SOME_DAY, dt.UTC)
    except UnreadableCron:
        return False
    return True


_SYNTAX_CHECKS: Final = {TimerKind.DURATION: is_span, TimerKind.DATE: is_moment, TimerKind.CYCLE: is_cycle}


def check_timers(element: Element, report: ProblemCollector) -> None:
    """Report timers whose value is missing or invalid."""
    for definition in element.events:
        if definition.kind is not EventKind.TIMER:
            continue
        timer = definition.timer
        if timer is None or not timer.value.text.strip():
            report(settings.TIMER_MISSING, element)
            continue
        if timer.until is not None:
            _check_text(TimerKind.DATE, timer.until, element, report)
        _check_text(timer.kind, timer.value, element, report)


def check_timer_before_due(element: Element, process: Process, report: ProblemCollector) -> None:
    """Report a timer that may fire at the start of the day at whose end its task is due."""
    host = process.elements.get(element.attached_to or "")
    due = None if host is None or host.user_task is None else host.user_task.due_date
    # A timer with `saanphaen:at="due"` follows the task's due time, so it cannot fire too early.
    if host is None or due is None or fires_at_task_due_date(element):
        return
    for timer in (definition.timer for definition in element.events):
        if timer is not None and timer.kind is TimerKind.DATE and _is_same_day(timer.value, due):
            report(
                settings.TIMER_BEFORE_DUE, element, host=host.id, value=timer.value.written or timer.value.text.strip()
            )


def _is_same_day(timer: Expression, due: Expression) -> bool:
    """Return whether a timer names the due date's day without a time, or shares an expression that might."""
    text = timer.text.strip()
    due_text = due.text.strip()
    if day := _DATE_LITERAL.fullmatch(text):
        return day[1] in due_text and (not due.is_feel or _DATE_LITERAL.fullmatch(due_text) is not None)
    if timer.is_feel and due.is_feel:
        return text.split() == due_text.split() and not _WITH_TIME.search(text)
    day = _DATE_LITERAL.fullmatch(due_text)
    return day is not None and text.startswith(f"{day[1]}T00:00")


def _unknown_zone(text: str) -> str | None:
    """Return the name of a time zone in brackets, as in `[Asia/Bangkok]`, if no such zone exists."""
    for part in split_interval(text) if len(text) <= _MAX_LENGTH else ():
        try:
            if part.endswith("]") and is_moment(part.partition("[")[0]):
                zone_of(part)
        except UnknownZone as unknown:
            return unknown.name
    return None


def _check_text(kind: TimerKind, value: Expression, element: Element, report: ProblemCollector) -> None:
    text = value.text.strip()
    if value.is_feel or "${" in text or "#{" in text:
        return
    if _SYNTAX_CHECKS[kind](text):
        # Only the first date needs a time zone, because that zone also applies to the end of an interval.
        moment = next((part for part in split_interval(text) if is_moment(part)), None)
        if moment is not None and read_moment(moment).tzinfo is None:
            report(settings.TIMER_WITHOUT_ZONE, element, value=moment)
    elif (zone := _unknown_zone(text)) is not None:
        report(settings.TIMER_UNKNOWN_ZONE, element, name=zone)
    elif kind is TimerKind.CYCLE and len(text) <= _MAX_LENGTH and _CRON.fullmatch(text):
        report(settings.TIMER_CRON, element, value=text)
    else:
        expected, example = _EXPECTED[kind]
        report(settings.TIMER_SYNTAX, element, expected=expected, value=text, example=example)
