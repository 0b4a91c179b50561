"""Reads the events of iCalendar files (RFC 5545) from any program as dates in Thailand."""

from __future__ import annotations

import datetime as dt
import re
from calendar import isleap
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice
from typing import TYPE_CHECKING, Any, Final

from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.calendar.shipped_holidays import LAST_YEAR
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.core.typed_values.dates import common_era, read_date
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.values.holiday_dates import MIN_HOLIDAY_DURATION

if TYPE_CHECKING:
    from icalendar import Event

KIND = "X-SAANPHAEN-KIND"
AREA = "X-SAANPHAEN-AREA"
ANNOUNCED_ON = "X-SAANPHAEN-ANNOUNCED-ON"
"""Custom properties of our own exports, so that nothing is lost between two installations."""


_FOLD: Final = re.compile(rb"\r?\n[ \t]")
_PROPERTY_LINE: Final = re.compile(
    r"^(?P<head>(?P<name>[a-z-]+)(?:;[^:\r\n]*)?:)(?P<value>[^\r\n]*)(?:\r?\n(?![ \t])|\Z)",
    re.IGNORECASE | re.MULTILINE,
)
_SEPARATORS: Final = {"RRULE": ";", "RDATE": ",", "EXDATE": ","}
_ONE_DAY: Final = dt.timedelta(days=1)
_DATE_RULE_PARTS: Final = {"BYMONTH": "month", "BYMONTHDAY": "day"}  # Outlook always writes these.
_SUPPORTED_RULE_PARTS: Final = {"FREQ", "COUNT", "UNTIL", "INTERVAL", "WKST", *_DATE_RULE_PARTS}
_LEAP_DAY: Final = (2, 29)
_MAX_OCCURRENCES: Final = 100  # The limit for one recurring event.
_OBSERVANCES: Final = ("observance", "วันสำคัญ")  # Google's description of notable days that are working days.


@dataclass(frozen=True, slots=True, kw_only=True)
class CalendarOccurrence:
    """One occurrence of an iCalendar event, read as a holiday."""

    # The position of the event in the file, counted from 1.
    number: int
    name: str
    first: dt.date | None
    """None if the event has no readable date, or recurs in a way that holidays do not."""
    last: dt.date | None
    cancelled: bool
    is_working_day: bool
    is_short: bool
    """Whether the event lasts only a few hours."""
    custom_properties: dict[str, str]
    """The kind, area, source and announcement date, if the file is one of our own exports."""


def unfold_lines(content: bytes) -> bytes:
    """Join the folded lines of an iCalendar file, and return any other file unchanged.

    This works on bytes because some programs fold in the middle of a character.
    """
    prefix = content.removeprefix(b"\xef\xbb\xbf").lstrip()[:15]
    return _FOLD.sub(b"", content) if prefix.upper() == b"BEGIN:VCALENDAR" else content


def read_occurrences(text: str) -> Iterator[CalendarOccurrence]:
    """Yield the occurrences of all events in an iCalendar text.

    Raises:
        FileUnreadable: The text is not valid iCalendar.
    """
    from icalendar import Calendar

    try:
        calendars = Calendar.from_ical(_PROPERTY_LINE.sub(_drop_empty_parts, text), multiple=True)
    except ValueError as error:
        raise FileUnreadable(f"Expected an iCalendar file, but {error}.", reason=UnreadableReason.BROKEN) from error
    if not calendars:
        raise FileUnreadable(
            "Expected an iCalendar file, but it ends before its calendar does.", reason=UnreadableReason.BROKEN
        )
    events = [
        (event, _property_text(calendar, "METHOD") == "CANCEL") for calendar in calendars for event in _events(calendar)
    ]
    replaced = {(_property_text(event, "UID"), _property_date(event, "RECURRENCE-ID")) for event, _ in events}
    for number, (event, all_cancelled) in enumerate(events, 1):
        try:
            first = _property_date(event, "DTSTART")
            duration = _last_day(event, first) - first if first else dt.timedelta()
            days = list(_occurrence_dates(event, first)) if first else [None]
            short = _is_short(event)
        except (ArithmeticError, AttributeError, TypeError, ValueError):  # The library raises all of these.
            days = [None]
            duration = dt.timedelta()
            short = False
        for day in days:
            if "RECURRENCE-ID" not in event and (_property_text(event, "UID"), day) in replaced and day is not None:
                continue  # Another event replaces this occurrence.
            yield CalendarOccurrence(
                number=number,
                name=tidy(_property_text(event, "SUMMARY")),
                first=day,
                last=day + duration if day else None,
                cancelled=all_cancelled or _property_text(event, "STATUS").upper() == "CANCELLED",
                is_working_day=_property_text(event, "DESCRIPTION").lower().startswith(_OBSERVANCES),
                is_short=short,
                custom_properties=_custom_properties(event),
            )


def _drop_empty_parts(line: re.Match[str]) -> str:
    """Return a property line without the empty parts that some programs write, or "" if all are empty."""
    separator = _SEPARATORS.get(line["name"].upper())
    value = line["value"].strip()
    if separator is not None:
        parts = (part.strip() for part in value.split(separator))
        value = separator.join(part for part in parts if part and not part.endswith("="))
    return f"{line['head']}{value}\r\n" if value else ""


def _events(calendar: Any) -> list[Event]:
    events: list[Event] = calendar.walk("VEVENT")
    return events


def _property_text(event: Any, name: str) -> str:
    value = event.get(name, "")
    return str(value[0] if isinstance(value, list) and value else value)


def _custom_properties(event: Event) -> dict[str, str]:
    if AREA not in event:
        return {}
    names = {"kind": KIND, "area": AREA, "source": "DESCRIPTION", "announced_on": ANNOUNCED_ON}
    return {name: _property_text(event, key) for name, key in names.items() if key in event}


def _property_date(event: Event, name: str) -> dt.date | None:
    moment = _property_moment(event, name)
    return _date_in_thailand(moment) if moment is not None else None


def _property_moment(event: Event, name: str) -> dt.date | dt.datetime | None:
    """Return the date or time in a property.

    The library rejects 29 February of a Buddhist year, so that date is parsed here, into the Common Era.
    """
    value = event.get(name)
    value = value[0] if isinstance(value, list) and value else value
    try:
        moment: object = getattr(value, "dt", None)
    except ValueError:
        return read_date(value.to_ical().decode()[:8]) if value is not None else None
    return moment if isinstance(moment, dt.date) else None


def _date_in_thailand(moment: dt.date | dt.datetime) -> dt.date | None:
    """Return the date in Thailand, where 17:00 UTC is midnight. A time without a zone is taken as local."""
    if isinstance(moment, dt.datetime):
        moment = day_of(moment) if moment.tzinfo is not None else moment.date()
    return common_era(moment)


def _last_day(event: Event, first: dt.date) -> dt.date:
    """Return the last day of an event. In iCalendar, the end of an event is exclusive."""
    end = _end(event)
    if end is None:
        return first
    day = _date_in_thailand(end - dt.timedelta(microseconds=1) if isinstance(end, dt.datetime) else end - _ONE_DAY)
    return max(first, day) if day else first


def _end(event: Event) -> dt.date | dt.datetime | None:
    end = _property_moment(event, "DTEND")
    duration = getattr(event.get("DURATION"), "dt", None)
    if end is None and isinstance(duration, dt.timedelta) and (start := _property_moment(event, "DTSTART")) is not None:
        return start + duration
    return end


def _is_short(event: Event) -> bool:
    start = _property_moment(event, "DTSTART")
    end = _end(event)
    if not isinstance(start, dt.datetime) or not isinstance(end, dt.datetime):
        return False
    if start.tzinfo is None or end.tzinfo is None:
        start = start.replace(tzinfo=None)
        end = end.replace(tzinfo=None)
    return dt.timedelta() < end - start < MIN_HOLIDAY_DURATION


def _occurrence_dates(event: Event, first: dt.date) -> Iterator[dt.date | None]:
    """Yield the start date of each occurrence of an event, or None if its rule is not supported."""
    rule = event.get("RRULE")
    recurrences = _expand_recurrence_rule(first, rule) if rule is not None else [first]
    if recurrences is None:
        yield None
    else:
        yield from sorted({*recurrences, *_listed_dates(event, "RDATE")} - _listed_dates(event, "EXDATE"))


def _expand_recurrence_rule(first: dt.date, rule: Any) -> list[dt.date] | None:
    """Return a rule's dates up to the end of the built-in calendar, or None if it is not supported.

    A holiday recurs either on the same date each year or on consecutive days, so only those rules are supported.
    """
    if isinstance(rule, list) or any(len(values) > 1 for values in rule.values()):
        return None
    parts = {name.upper(): values[0] for name, values in rule.items()}
    frequency = str(parts.get("FREQ")).upper()
    date_parts = {name: int(parts[name]) for name in parts.keys() & _DATE_RULE_PARTS.keys()}
    matches_start = all(number == getattr(first, _DATE_RULE_PARTS[name]) for name, number in date_parts.items())
    if (
        frequency not in {"YEARLY", "DAILY"}
        or not matches_start
        or parts.keys() - _SUPPORTED_RULE_PARTS
        or (date_parts and frequency == "DAILY")
    ):
        return None
    until = parts.get("UNTIL")
    last = min(dt.date(LAST_YEAR, 12, 31), (_date_in_thailand(until) if until is not None else None) or dt.date.max)
    interval = max(1, int(parts.get("INTERVAL", 1)))
    count = int(parts.get("COUNT", _MAX_OCCURRENCES))
    if frequency == "DAILY":
        days = (first + _ONE_DAY * offset for offset in range(0, max(0, (last - first).days + 1), interval))
    else:
        years = range(first.year, last.year + 1, interval)
        valid_years = (year for year in years if (first.month, first.day) != _LEAP_DAY or isleap(year))
        days = (day for year in valid_years if (day := first.replace(year=year)) <= last)
    return list(islice(days, min(count, _MAX_OCCURRENCES)))


def _listed_dates(event: Event, name: str) -> set[dt.date]:
    raw = event.get(name, [])
    date_lists = raw if isinstance(raw, list) else [raw]
    days = (
        _date_in_thailand(moment.dt)
        for date_list in date_lists
        for moment in getattr(date_list, "dts", ())
        if isinstance(moment.dt, dt.date)
    )
    return {day for day in days if day is not None}
