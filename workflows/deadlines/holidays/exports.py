"""Exports holidays as CSV for spreadsheets and as iCalendar."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final, TypeVar

from saanphaen.workflows.core import spreadsheets
from saanphaen.workflows.core.calendar.icalendar_files import icalendar_bytes
from saanphaen.workflows.core.calendar.queries import StoredHoliday
from saanphaen.workflows.core.calendar.shipped_holidays import HolidayKind, SeedHoliday
from saanphaen.workflows.imports.readers.kinds.holidays.icalendar import ANNOUNCED_ON, AREA, KIND

_Holiday = TypeVar("_Holiday", bound=StoredHoliday | SeedHoliday)

CSV_HEADINGS: Final = ("date", "name", "kind", "area", "source", "announced_on")


def as_csv(holidays: Sequence[StoredHoliday | SeedHoliday]) -> bytes:
    """Return a UTF-8 CSV file with a byte order mark, which `read_lines` can import unchanged."""
    rows = [(day.date, day.name, day.kind, day.area, day.source, day.announced_on) for day in _announced(holidays)]
    return spreadsheets.as_csv(spreadsheets.ExportSheet("holidays", CSV_HEADINGS, rows))


def as_icalendar(holidays: Sequence[StoredHoliday], *, name: str, now: dt.datetime) -> bytes:
    """Return an iCalendar file with an all-day entry for each holiday (RFC 5545)."""
    from icalendar import Calendar, Event

    calendar = Calendar()
    calendar.add("prodid", "-//saanphaen//holidays//TH")
    calendar.add("version", "2.0")
    calendar.add("x-wr-calname", name)
    for holiday in _announced(holidays):
        event = Event()
        event.add("uid", f"holiday-{holiday.id}@saanphaen")
        event.add("dtstamp", now)
        event.add("dtstart", holiday.date)
        event.add("dtend", holiday.date + dt.timedelta(days=1))
        event.add("summary", holiday.name)
        event.add("transp", "TRANSPARENT")
        if holiday.source:
            event.add("description", holiday.source)
        event.add(AREA, holiday.area)
        event.add(KIND, str(holiday.kind))
        if holiday.announced_on:
            event.add(ANNOUNCED_ON, holiday.announced_on.isoformat())
        calendar.add_component(event)
    return icalendar_bytes(calendar)


def _announced(holidays: Sequence[_Holiday]) -> list[_Holiday]:
    """Return the holidays whose date has been announced."""
    return [holiday for holiday in holidays if holiday.kind is not HolidayKind.AWAITED]
