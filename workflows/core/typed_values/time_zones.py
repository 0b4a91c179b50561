"""Converts the day of a timestamp with a time zone to the calendar day in Thailand."""

from __future__ import annotations

import datetime as dt
import re
from typing import Final

_UTC_OFFSET_HOURS: Final = {
    "Z": 0,
    "GMT": 0,
    "UTC": 0,
    "ICT": 7,
    "SGT": 8,
    "JST": 9,
    "CET": 1,
    "CEST": 2,
    "EET": 2,
    "EEST": 3,
    "WIB": 7,
    "MYT": 8,
    "HKT": 8,
    "KST": 9,
    "AEST": 10,
    "AEDT": 11,
    "CST": -6,
    "EST": -5,
    "EDT": -4,
    "CDT": -5,
    "MST": -7,
    "MDT": -6,
    "PST": -8,
    "PDT": -7,
}
# Finds the time and zone at the end of `2026-03-31T18:30:00Z`, `31/3/2026 6:30 PM GMT+7` or `31/3/2569 18.30 น.`
# (น. is "o'clock"). The two Thai words in the group "half" mean a.m. and p.m.
_TIME: Final = re.compile(
    r"(?P<separator>[T ])(?P<hour>\d{1,2})[:.](?P<minute>\d\d)(?P<second>[:.]\d\d(?:\.\d+)?)? ?"
    rf"(?P<half>[AP]\.?M\.?|ก่อนเที่ยง|หลังเที่ยง)?(?:น\.)? ?\(?(?P<zone>{'|'.join(_UTC_OFFSET_HOURS)})? ?"
    r"(?:(?P<sign>[-+−])(?P<hours>[01]?\d):?(?P<minutes>[0-5]\d)?)?\)?(?: ?[(\[].*)?$",
    re.IGNORECASE,
)
_STATED_ZONE: Final = re.compile(r"\b(?:GMT|UTC)(?: ?[-+−][\d:]+)?")


def with_zone_of(heading: str, timestamp: str) -> str:
    """Add the zone in a heading such as `Date (UTC)` to a timestamp that has none."""
    zone = _STATED_ZONE.search(heading)
    if zone and (match := _TIME.search(timestamp)) and not (match["zone"] or match["sign"]):
        return f"{timestamp} {zone[0]}"
    return timestamp


def thai_day(day: dt.date, timestamp: str) -> dt.date:
    """Return the Thai calendar day of a timestamp that is written with the date `day`. No zone means Thai time."""
    match = _TIME.search(timestamp)
    if match is None or day.year == dt.MINYEAR:
        return day
    is_offset = match["sign"] == "+" or match["second"] or match["separator"] == "T"  # 08:30-12:00 is a range
    if not match["zone"] and not (match["sign"] and is_offset):
        return day
    hour = int(match["hour"])
    if match["half"]:
        hour %= 12
        if match["half"][0] in "Ppห":  # PM or หลังเที่ยง (afternoon)
            hour += 12
    if match["sign"]:
        offset = (60 * int(match["hours"]) + int(match["minutes"] or 0)) * (1 if match["sign"] == "+" else -1)
    else:
        offset = 60 * _UTC_OFFSET_HOURS[match["zone"].upper()]
    return day + dt.timedelta(hours=hour + _UTC_OFFSET_HOURS["ICT"], minutes=int(match["minute"]) - offset)
