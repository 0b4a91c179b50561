"""Moments, and intervals with a solidus, as ISO 8601-1 writes them: an end leaves out what is as in the start."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator
from typing import Final
from zoneinfo import ZoneInfo

_SOLIDUS: Final = re.compile(r"/(?![^\[\]]*\])")  # not one in the name of a zone
_DATE: Final = re.compile(r"\d{4}(?P<dash>-?)(?:(\d\d)(?P=dash)(\d\d)|(W\d\d)(?P=dash)(\d))", re.ASCII)
_CLOCK: Final = re.compile(r"\d\d(?:(?P<colon>:?)(\d\d)(?:(?P=colon)(\d\d)(?:[.,]\d+)?)?)?", re.ASCII)
_ZONE: Final = re.compile(r"(?:(?:Z|[+-]\d\d(?::?\d\d)?)(?:\[[\w/+\-]{1,64}\])?|\[[\w/+\-]{1,64}\])\Z", re.ASCII)
_AT_ZONE: Final = re.compile(
    r"@([\w+\-]{1,64}(?:/[\w+\-]{1,64})*?)(?=/(?:P[\dT]|\d)|\Z)", re.ASCII
)  # as FEEL writes it
_MONTH_AND_DAY: Final = re.compile(r"\d\d-\d\d", re.ASCII)  # is no hour with an offset
_HOUR: Final = 2  # digits
_MIDNIGHT: Final = re.compile(r"T24(?=(?::?00){0,2}(?:[.,]0+)?(?:Z|[+-]|\Z))", re.ASCII)


class UnknownZone(ValueError):
    """A moment names a time zone that there is not."""

    def __init__(self, name: str) -> None:
        self.name = name
        super().__init__(f"Expected a time zone such as Asia/Bangkok, but there is none called {name!r}.")


def read_moment(text: str) -> dt.datetime:
    """Read a date and time, or a date, which is its midnight; 24:00 is that of the next day.

    Of an offset and the name of a zone the offset says which moment it is.

    Raises:
        ValueError: The text is neither, or there is no such zone.
        OverflowError: The next day is beyond the calendar.
    """
    text, zone = _bracketed(text.strip()), zone_of(text)
    written, next_days = _MIDNIGHT.subn("T00", text.partition("[")[0])
    moment = dt.datetime.fromisoformat(written) + dt.timedelta(days=next_days)
    return moment if zone is None or moment.tzinfo is not None else moment.replace(tzinfo=zone)


def zone_of(text: str) -> ZoneInfo | None:
    """Return the zone that a moment names: `…+01:00[Europe/Berlin]`, `…@Europe/Berlin`; None where it names none.

    Raises:
        UnknownZone: There is no such zone.
    """
    name = _bracketed(text.strip()).partition("[")[2].removesuffix("]")
    try:
        return ZoneInfo(name) if name else None
    except (KeyError, OSError, ValueError) as error:
        raise UnknownZone(name) from error


def _bracketed(text: str) -> str:
    return _AT_ZONE.sub(r"[\1]", text) if "@" in text else text


def has_zone(text: str) -> bool:
    """Tell whether a moment says its zone."""
    return _ZONE.search(text.partition("T")[2]) is not None


def parts_of(text: str) -> list[str]:
    """Return what stands between the solidi of an interval; an end that says only what differs is written out.

    One that could mean several moments stays as it is, and is none then.
    """
    parts = _SOLIDUS.split(_bracketed(text.strip()))
    if len(parts) > 1 and not parts[-1].startswith("P"):
        parts[-1] = _written_out(parts[-2], parts[-1])
    return parts


def _written_out(start: str, end: str) -> str:
    if _DATE.match(start) is None:
        return end
    zone = _ZONE.search(start.partition("T")[2])
    found = [each if zone is None or has_zone(each) else _in_zone(each, zone[0]) for each in _meanings(start, end)]
    if len(found) > 1:
        found = [each for each in found if _is_later(each, start)]
    return found[0] if len(found) == 1 else end


def _in_zone(moment: str, zone: str) -> str:
    return f"{moment}{zone}" if "T" in moment else f"{moment}T00{zone}"


def _meanings(start: str, end: str) -> Iterator[str]:
    """Yield the moments that an end may mean: it leaves out what is greater than its own parts."""
    date, _, time = start.partition("T")
    if _DATE.match(end) is not None:
        yield end
    elif "T" in end or not time:
        day, separator, clock = end.partition("T")
        whole = date if end.startswith("T") else _completed(_DATE, date, day)
        if whole is not None:
            yield f"{whole}{separator}{clock}"
    elif _MONTH_AND_DAY.fullmatch(end) is None:
        zone = _ZONE.search(end)
        clock, said = (end, "") if zone is None else (end[: zone.start()], zone[0])
        whole = _completed(_CLOCK, _ZONE.sub("", time), clock)
        if whole is not None:
            yield f"{date}T{whole}{said}"
        if len(clock) > _HOUR and _CLOCK.fullmatch(clock) is not None and clock != whole:
            yield f"{date}T{clock}{said}"


def _completed(pattern: re.Pattern[str], whole: str, tail: str) -> str | None:
    """Put other last parts into a date or time; None where they do not fit."""
    match, at = pattern.fullmatch(whole), len(whole) - len(tail)
    if match is None or at not in {0, *(match.start(part) for part in range(2, match.re.groups + 1))}:
        return None
    found = whole[:at] + tail
    return found if pattern.fullmatch(found) is not None else None


def _is_later(moment: str, start: str) -> bool:
    try:
        first, last = read_moment(start), read_moment(moment)
    except (ValueError, OverflowError):
        return False
    return last.replace(tzinfo=last.tzinfo or first.tzinfo) > first.replace(tzinfo=first.tzinfo or last.tzinfo)
