"""Serialises the iCalendar files that Saanphaen offers."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from icalendar import Calendar

_OFFSET: Final = dt.timedelta(hours=7)


def icalendar_bytes(calendar: Calendar) -> bytes:
    """Return the file. RFC 5545, section 3.6, requires a component, so an empty calendar gets Thailand's time zone."""
    from icalendar import Timezone, TimezoneStandard

    if not calendar.subcomponents:
        standard_time = TimezoneStandard()
        standard_time.add("dtstart", dt.datetime(1970, 1, 1))  # noqa: DTZ001 (the standard requires a local time)
        standard_time.add("tzoffsetfrom", _OFFSET)
        standard_time.add("tzoffsetto", _OFFSET)
        zone = Timezone()
        zone.add("tzid", "Asia/Bangkok")
        zone.add_component(standard_time)
        calendar.add_component(zone)
    return bytes(calendar.to_ical())
