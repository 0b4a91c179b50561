"""Reads the entries of iCalendar files (RFC 5545) as the days that they mean in Thailand, whoever wrote them."""

from __future__ import annotations

import datetime as dt
import re
from calendar import isleap
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import islice
from typing import TYPE_CHECKING, Any, Final

from workflows.core.calendar.local_time import day_of
from workflows.core.calendar.shipped_holidays import LAST_YEAR
from workflows.core.thai import tidy
from workflows.imports.readers.errors import FileUnreadable, Reason
from workflows.imports.readers.values.dates import common_era, read_date

if TYPE_CHECKING:
    from icalendar import Event

KIND, AREA, ANNOUNCED_ON = "X-SAANPHAEN-KIND", "X-SAANPHAEN-AREA", "X-SAANPHAEN-ANNOUNCED-ON"
"""What our own files say beside the standard's properties, so that nothing is lost between two installations."""

SHORTEST_DAY: Final = dt.timedelta(hours=6)
"""What lasts less is an appointment, not a day off."""

_FOLD: Final = re.compile(rb"\r?\n[ \t]")
_WRITTEN: Final = re.compile(
    r"^(?P<head>(?P<name>[a-z-]+)(?:;[^:\r\n]*)?:)(?P<value>[^\r\n]*)(?:\r?\n(?![ \t])|\Z)",
    re.IGNORECASE | re.MULTILINE,
)
_SEPARATORS: Final = {"RRULE": ";", "RDATE": ",", "EXDATE": ","}
_ONE: Final = dt.timedelta(days=1)
_OWN_DAY: Final = {"BYMONTH": "month", "BYMONTHDAY": "day"}  # Outlook always says them
_FOLLOWED: Final = {"FREQ", "COUNT", "UNTIL", "INTERVAL", "WKST", *_OWN_DAY}
_LEAP_DAY: Final = (2, 29)
_MOST: Final = 100  # times that one entry comes again
_OBSERVANCES: Final = ("observance", "วันสำคัญ")  # how Google describes days on which everybody works


@dataclass(frozen=True, slots=True, kw_only=True)
class Entry:
    """What an entry says of a day off; once for each time it comes again."""

    number: int
    name: str
    first: dt.date | None
    """None where it names no day that can be read, or comes again in a way that no day off does."""
    last: dt.date | None
    cancelled: bool
    worked: bool
    short: bool
    """It lasts some hours."""
    own: dict[str, str]
    """Kind, area, source and day of announcement, where the file is one of ours."""


def unfolded(content: bytes) -> bytes:
    """Join lines that were folded, also within a letter, as some programs do; other files stay as they are."""
    begins = content.removeprefix(b"\xef\xbb\xbf").lstrip()[:15]
    return _FOLD.sub(b"", content) if begins.upper() == b"BEGIN:VCALENDAR" else content


def read_entries(text: str) -> Iterator[Entry]:
    """Yield the days of all calendars in a text.

    Raises:
        FileUnreadable: It is no iCalendar.
    """
    from icalendar import Calendar

    try:
        calendars = Calendar.from_ical(_WRITTEN.sub(_said, text), multiple=True)
    except ValueError as error:
        raise FileUnreadable(f"Expected an iCalendar file, but {error}.", reason=Reason.BROKEN) from error
    if not calendars:
        raise FileUnreadable("Expected an iCalendar file, but it ends before its calendar does.", reason=Reason.BROKEN)
    events = [(event, _says(calendar, "METHOD") == "CANCEL") for calendar in calendars for event in _events(calendar)]
    replaced = {(_says(event, "UID"), _start(event, "RECURRENCE-ID")) for event, _ in events}
    for number, (event, all_cancelled) in enumerate(events, 1):
        try:
            first = _start(event, "DTSTART")
            stays = _last(event, first) - first if first else dt.timedelta()
            days, short = list(_days(event, first)) if first else [None], _is_short(event)
        except (ArithmeticError, AttributeError, TypeError, ValueError):  # the library raises each for what is broken
            days, stays, short = [None], dt.timedelta(), False
        for day in days:
            if "RECURRENCE-ID" not in event and (_says(event, "UID"), day) in replaced and day is not None:
                continue  # another entry says where this one has gone
            yield Entry(
                number=number,
                name=tidy(_says(event, "SUMMARY")),
                first=day,
                last=day + stays if day else None,
                cancelled=all_cancelled or _says(event, "STATUS").upper() == "CANCELLED",
                worked=_says(event, "DESCRIPTION").lower().startswith(_OBSERVANCES),
                short=short,
                own=_own(event),
            )


def _said(line: re.Match[str]) -> str:
    """Return a property without the parts that say nothing, as some programs write them; all of them: no property."""
    separator = _SEPARATORS.get(line["name"].upper())
    value = line["value"].strip()
    if separator is not None:
        parts = (part.strip() for part in value.split(separator))
        value = separator.join(part for part in parts if part and not part.endswith("="))
    return f"{line['head']}{value}\r\n" if value else ""


def _events(calendar: Any) -> list[Event]:
    found: list[Event] = calendar.walk("VEVENT")
    return found


def _says(event: Any, name: str) -> str:
    value = event.get(name, "")
    return str(value[0] if isinstance(value, list) and value else value)


def _own(event: Event) -> dict[str, str]:
    if AREA not in event:
        return {}
    names = {"kind": KIND, "area": AREA, "source": "DESCRIPTION", "announced_on": ANNOUNCED_ON}
    return {name: _says(event, key) for name, key in names.items() if key in event}


def _start(event: Event, name: str) -> dt.date | None:
    moment = _moment(event, name)
    return _day(moment) if moment is not None else None


def _moment(event: Event, name: str) -> dt.date | dt.datetime | None:
    """Return what a property says, in the common era; the library does not know 29 February of a Buddhist year."""
    value = event.get(name)
    value = value[0] if isinstance(value, list) and value else value
    try:
        found: object = getattr(value, "dt", None)
    except ValueError:
        return read_date(value.to_ical().decode()[:8]) if value is not None else None
    return found if isinstance(found, dt.date) else None


def _day(moment: dt.date | dt.datetime) -> dt.date | None:
    """Return the day in Thailand: 17:00 UTC is midnight there, and a time without a zone is meant as it stands."""
    if isinstance(moment, dt.datetime):
        moment = day_of(moment) if moment.tzinfo is not None else moment.date()
    return common_era(moment)


def _last(event: Event, first: dt.date) -> dt.date:
    """Return the last day that an entry takes; its end is the first moment that it does not."""
    end = _end(event)
    if end is None:
        return first
    day = _day(end - dt.timedelta(microseconds=1) if isinstance(end, dt.datetime) else end - _ONE)
    return max(first, day) if day else first


def _end(event: Event) -> dt.date | dt.datetime | None:
    end, lasts = _moment(event, "DTEND"), getattr(event.get("DURATION"), "dt", None)
    if end is None and isinstance(lasts, dt.timedelta) and (start := _moment(event, "DTSTART")) is not None:
        return start + lasts
    return end


def _is_short(event: Event) -> bool:
    start, end = _moment(event, "DTSTART"), _end(event)
    if not isinstance(start, dt.datetime) or not isinstance(end, dt.datetime):
        return False
    if start.tzinfo is None or end.tzinfo is None:
        start, end = start.replace(tzinfo=None), end.replace(tzinfo=None)
    return dt.timedelta() < end - start < SHORTEST_DAY


def _days(event: Event, first: dt.date) -> Iterator[dt.date | None]:
    """Yield the days on which an entry begins: its own, those of its rule, and others that it names."""
    rule = event.get("RRULE")
    again = _again(first, rule) if rule is not None else [first]
    if again is None:
        yield None
    else:
        yield from sorted({*again, *_named(event, "RDATE")} - _named(event, "EXDATE"))


def _again(first: dt.date, rule: Any) -> list[dt.date] | None:
    """Return the days of a rule, as far as the shipped calendar goes; None of one by which no day off comes again.

    That is every year on the same day, or on several days running.
    """
    if isinstance(rule, list) or any(len(values) > 1 for values in rule.values()):
        return None
    said = {name.upper(): values[0] for name, values in rule.items()}
    often, by = str(said.get("FREQ")).upper(), {name: int(said[name]) for name in said.keys() & _OWN_DAY.keys()}
    own = all(number == getattr(first, _OWN_DAY[name]) for name, number in by.items())
    if often not in {"YEARLY", "DAILY"} or not own or said.keys() - _FOLLOWED or (by and often == "DAILY"):
        return None
    until = said.get("UNTIL")
    last = min(dt.date(LAST_YEAR, 12, 31), (_day(until) if until is not None else None) or dt.date.max)
    every, most = max(1, int(said.get("INTERVAL", 1))), int(said.get("COUNT", _MOST))
    if often == "DAILY":
        days = (first + _ONE * later for later in range(0, max(0, (last - first).days + 1), every))
    else:
        years = range(first.year, last.year + 1, every)
        exists = (year for year in years if (first.month, first.day) != _LEAP_DAY or isleap(year))
        days = (day for year in exists if (day := first.replace(year=year)) <= last)
    return list(islice(days, min(most, _MOST)))


def _named(event: Event, name: str) -> set[dt.date]:
    held = event.get(name, [])
    lists = held if isinstance(held, list) else [held]
    days = (_day(each.dt) for one in lists for each in getattr(one, "dts", ()) if isinstance(each.dt, dt.date))
    return {day for day in days if day is not None}
