"""Parses ISO 8601-1 moments and `start/end` intervals, whose end can omit leading components."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator
from typing import Final
from zoneinfo import ZoneInfo

_SEPARATOR: Final = re.compile(r"/(?![^\[\]]*\])")  # a slash outside a bracketed zone name
_DATE: Final = re.compile(r"\d{4}(?P<dash>-?)(?:(\d\d)(?P=dash)(\d\d)|(W\d\d)(?P=dash)(\d))", re.ASCII)
_TIME: Final = re.compile(r"\d\d(?:(?P<colon>:?)(\d\d)(?:(?P=colon)(\d\d)(?:[.,]\d+)?)?)?", re.ASCII)
_ZONE: Final = re.compile(r"(?:(?:Z|[+-]\d\d(?::?\d\d)?)(?:\[[\w/+\-]{1,64}\])?|\[[\w/+\-]{1,64}\])\Z", re.ASCII)
_AT_ZONE: Final = re.compile(
    r"@([\w+\-]{1,64}(?:/[\w+\-]{1,64})*?)(?=/(?:P[\dT]|\d)|\Z)", re.ASCII
)  # as FEEL writes it
_MONTH_AND_DAY: Final = re.compile(r"\d\d-\d\d", re.ASCII)  # must not be mistaken for an hour with an offset
_HOUR_DIGITS: Final = 2
_MIDNIGHT: Final = re.compile(r"T24(?=(?::?00){0,2}(?:[.,]0+)?(?:Z|[+-]|\Z))", re.ASCII)


class UnknownZone(ValueError):
    """A moment names a time zone that there is not."""

    def __init__(self, name: str) -> None:
        self.name = name
        super().__init__(f"Expected a time zone such as Asia/Bangkok, but there is none called {name!r}.")


def read_moment(text: str) -> dt.datetime:
    """Parse a date-time, or a date as its midnight. 24:00 is the start of the next day.

    If the text has both an offset and a zone name, the offset determines the instant.

    Raises:
        ValueError: The text is not a date or date-time, or its zone does not exist.
        OverflowError: The next day is beyond the calendar.
    """
    zone = zone_of(text)
    text = _bracket_zone_names(text.strip())
    iso_text, next_days = _MIDNIGHT.subn("T00", text.partition("[")[0])
    moment = dt.datetime.fromisoformat(iso_text) + dt.timedelta(days=next_days)
    return moment if zone is None or moment.tzinfo is not None else moment.replace(tzinfo=zone)


def zone_of(text: str) -> ZoneInfo | None:
    """Return the zone named in `…+01:00[Europe/Berlin]` or `…@Europe/Berlin`, or None if there is none.

    Raises:
        UnknownZone: There is no such zone.
    """
    name = _bracket_zone_names(text.strip()).partition("[")[2].removesuffix("]")
    try:
        return ZoneInfo(name) if name else None
    except (KeyError, OSError, ValueError) as error:
        raise UnknownZone(name) from error


def _bracket_zone_names(text: str) -> str:
    """Rewrite FEEL's `@Europe/Berlin` as `[Europe/Berlin]`."""
    return _AT_ZONE.sub(r"[\1]", text) if "@" in text else text


def has_zone(text: str) -> bool:
    """Return whether a moment has an offset or a zone name."""
    return _ZONE.search(text.partition("T")[2]) is not None


def split_interval(text: str) -> list[str]:
    """Split an interval at its slashes, and expand an abbreviated end to a full moment.

    An ambiguous end is left unchanged, so that parsing it later fails.
    """
    parts = _SEPARATOR.split(_bracket_zone_names(text.strip()))
    if len(parts) > 1 and not parts[-1].startswith("P"):
        parts[-1] = _expand_end(parts[-2], parts[-1])
    return parts


def _expand_end(start: str, end: str) -> str:
    if _DATE.match(start) is None:
        return end
    zone = _ZONE.search(start.partition("T")[2])
    candidates = [
        candidate if zone is None or has_zone(candidate) else _append_zone(candidate, zone[0])
        for candidate in _possible_ends(start, end)
    ]
    if len(candidates) > 1:
        candidates = [candidate for candidate in candidates if _is_later(candidate, start)]
    return candidates[0] if len(candidates) == 1 else end


def _append_zone(moment: str, zone: str) -> str:
    return f"{moment}{zone}" if "T" in moment else f"{moment}T00{zone}"


def _possible_ends(start: str, end: str) -> Iterator[str]:
    """Yield the moments that an end can mean, taking its omitted leading components from the start."""
    date, _, time = start.partition("T")
    if _DATE.match(end) is not None:
        yield end
    elif "T" in end or not time:
        day, separator, end_time = end.partition("T")
        completed = date if end.startswith("T") else _replace_tail(_DATE, date, day)
        if completed is not None:
            yield f"{completed}{separator}{end_time}"
    elif _MONTH_AND_DAY.fullmatch(end) is None:
        zone = _ZONE.search(end)
        end_time, end_zone = (end, "") if zone is None else (end[: zone.start()], zone[0])
        completed = _replace_tail(_TIME, _ZONE.sub("", time), end_time)
        if completed is not None:
            yield f"{date}T{completed}{end_zone}"
        if len(end_time) > _HOUR_DIGITS and _TIME.fullmatch(end_time) is not None and end_time != completed:
            yield f"{date}T{end_time}{end_zone}"


def _replace_tail(pattern: re.Pattern[str], text: str, tail: str) -> str | None:
    """Replace the last components of a date or time. Return None if the tail does not fit."""
    match = pattern.fullmatch(text)
    offset = len(text) - len(tail)
    if match is None or offset not in {0, *(match.start(group) for group in range(2, match.re.groups + 1))}:
        return None
    replaced = text[:offset] + tail
    return replaced if pattern.fullmatch(replaced) is not None else None


def _is_later(moment: str, start: str) -> bool:
    try:
        first = read_moment(start)
        last = read_moment(moment)
    except (ValueError, OverflowError):
        return False
    return last.replace(tzinfo=last.tzinfo or first.tzinfo) > first.replace(tzinfo=first.tzinfo or last.tzinfo)
