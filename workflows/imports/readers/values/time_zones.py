"""Converts the day of a timestamp with a time zone to the calendar day in Thailand."""

from __future__ import annotations

import datetime as dt
import re
from typing import Final

_HOURS: Final = {
    "Z": 0, "GMT": 0, "UTC": 0, "ICT": 7, "SGT": 8, "JST": 9, "CET": 1, "CEST": 2,
    "EET": 2, "EEST": 3, "WIB": 7, "MYT": 8, "HKT": 8, "KST": 9, "AEST": 10, "AEDT": 11,
    "CST": -6, "EST": -5, "EDT": -4, "CDT": -5, "MST": -7, "MDT": -6, "PST": -8, "PDT": -7,
}  # fmt: skip
_TIME: Final = re.compile(
    r"(?P<separator>[T ])(?P<hour>\d{1,2})[:.](?P<minute>\d\d)(?P<second>[:.]\d\d(?:\.\d+)?)? ?"
    rf"(?P<half>[AP]\.?M\.?|ก่อนเที่ยง|หลังเที่ยง)?(?:น\.)? ?\(?(?P<zone>{'|'.join(_HOURS)})? ?"
    r"(?:(?P<sign>[-+−])(?P<hours>[01]?\d):?(?P<minutes>[0-5]\d)?)?\)?(?: ?[(\[].*)?$",
    re.IGNORECASE,
)
_STATED_ZONE: Final = re.compile(r"\b(?:GMT|UTC)(?: ?[-+−][\d:]+)?")


def with_zone_of(heading: str, timestamp: str) -> str:
    """Add the zone in a heading such as `Date (UTC)` to a timestamp that has none."""
    zone = _STATED_ZONE.search(heading)
    if zone and (found := _TIME.search(timestamp)) and not (found["zone"] or found["sign"]):
        return f"{timestamp} {zone[0]}"
    return timestamp


def thai_day(day: dt.date, timestamp: str) -> dt.date:
    """Return the Thai calendar day of a timestamp that is written with the date `day`. No zone means Thai time."""
    found = _TIME.search(timestamp)
    if found is None or day.year == dt.MINYEAR:
        return day
    is_offset = found["sign"] == "+" or found["second"] or found["separator"] == "T"  # 08:30-12:00 is a range
    if not found["zone"] and not (found["sign"] and is_offset):
        return day
    hour = int(found["hour"])
    if found["half"]:
        hour = hour % 12 + 12 * (found["half"][0] in "Ppห")
    if found["sign"]:
        offset = (60 * int(found["hours"]) + int(found["minutes"] or 0)) * (1 if found["sign"] == "+" else -1)
    else:
        offset = 60 * _HOURS[found["zone"].upper()]
    return day + dt.timedelta(hours=hour + _HOURS["ICT"], minutes=int(found["minute"]) - offset)
