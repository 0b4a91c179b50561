"""Turns the fields of one row into holidays, or into the reason why the row gives none."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final

from workflows.core.calendar.shipped_holidays import NATION, Kind, SeedHoliday
from workflows.core.thai import tidy
from workflows.deadlines.holidays.icalendar import SHORTEST_DAY
from workflows.imports.readers.cells.ditto import without_stray_quote
from workflows.imports.readers.findings import Place
from workflows.imports.readers.values.dates import read_cell
from workflows.imports.readers.values.holiday_dates import (
    Span,
    names_another_weekday,
    names_no_such_day,
    read_date,
    read_days,
)
from workflows.imports.readers.values.name_titles import split_title

_MIDNIGHT: Final = re.compile(r"(?:0?0[:.]00(?:[:.]00)?|12:00(?::00)? ?AM)(?: ?น\.?)?", re.IGNORECASE)
_TIME: Final = re.compile(r"(\d{1,2})[:.](\d{2})(?:[:.]\d{2})? ?([AP]M)?", re.IGNORECASE)
_CANCELLED: Final = re.compile(r"ยกเลิก|งดหยุด|ไม่หยุด|ไม่(?:ถือ)?เป็นวันหยุด|เลื่อน(?:ออก)?ไป|\bcancell?ed\b", re.IGNORECASE)
_ONLY: Final = re.compile(r"เฉพาะ|ยกเว้น|\b(?:only|except)\b", re.IGNORECASE)
LONGEST_STAY: Final = 31  # days of one entry; a calendar's longer ones are no days off

AreaOf = Callable[[str], str | None]
"""Finds the area that a word names: a code, a province or region in Thai or English."""

_KINDS: Final[Mapping[str, Kind]] = {
    "ประจำปี": Kind.ANNUAL,
    "ชดเชย": Kind.SUBSTITUTION,
    "พิเศษ": Kind.SPECIAL,
    "ประจำภาค": Kind.REGIONAL,
    **{str(kind): kind for kind in Kind if kind is not Kind.AWAITED},
}


class Trouble(StrEnum):
    """Why a line needs a look."""

    NO_DATE = "no_date"
    NO_SUCH_DAY = "no_such_day"  # 31 June
    NO_NAME = "no_name"
    NO_AREA = "no_area"  # it names one that nobody knows
    NO_KIND = "no_kind"
    TOO_LONG = "too_long"  # it lasts longer than days off do
    WORKED = "worked"  # offices are open: Labour Day, Children's Day
    REPEATED = "repeated"  # it stands in the file before
    CANCELLED = "cancelled"  # the file says so itself
    OTHER_WEEKDAY = "other_weekday"  # "Monday, 9 February" is a Tuesday: one of the two is wrong
    SOME_HOURS = "some_hours"  # a meeting in somebody's calendar
    LIMITED = "limited"  # its remark says "only in Long district"
    A_PERSON = "a_person"  # a roster of who is on duty


@dataclass(frozen=True, slots=True)
class ReadLine:
    """One day off of a file, or why there is none; `number` is the row (of iCalendar: the entry), from 1."""

    number: int
    text: str
    holiday: SeedHoliday | None = None
    trouble: Trouble | None = None
    remark: str = ""
    sheet: str = ""
    """Its name, where a workbook has days off on several."""
    at: Place = Place(None, 0)  # noqa: RUF009 (it is immutable)
    """Its row in the opened file."""


def kind_named(text: str) -> Kind | None:
    """Return the kind of holiday that a cell or a heading names."""
    return _KINDS.get(text.lower().removeprefix("วันหยุด").removeprefix("ราชการ"))


def lines_of_row(
    number: int, text: str, cells: Mapping[str, str], where: str | None, month_first: Collection[str]
) -> Iterator[ReadLine]:
    """Yield a line for each day of a row in the area `where`. The fields in `month_first` put the month first."""
    name = without_stray_quote(tidy(cells.get("name", "")))
    is_stated = cells.get("kind", "").removeprefix("วันหยุด").removeprefix("ราชการ")
    kind = kind_named(cells["kind"]) if is_stated else _kind_of(name, where or NATION)
    if where is None or kind is None:
        yield ReadLine(number, text, trouble=Trouble.NO_AREA if where is None else Trouble.NO_KIND)
        return
    spans = days_of(cells.get("date", ""), month_first="date" in month_first)
    if spans and cells.get("end"):
        first, last = spans[0][0], read_date(cells["end"], month_first="end" in month_first)
        if last and last > first and _MIDNIGHT.fullmatch(cells.get("end_time", "")):
            last -= dt.timedelta(days=1)  # Outlook ends a day off at the first moment of the next one
        spans = [(first, last)] if last else []
    if not spans and any(map(names_no_such_day, (cells.get("date", text), cells.get("end", "")))):
        yield ReadLine(number, text, trouble=Trouble.NO_SUCH_DAY)
        return
    announced = read_date(cells.get("announced_on", ""), month_first="announced_on" in month_first)
    model = SeedHoliday(dt.date.min, name, kind, where, cells.get("source") or None, announced)
    for line in _days(number, text, spans, model, _doubt(text, cells, spans) if spans else None):
        yield replace(line, remark=tidy(cells.get("remark", "")))


def _doubt(text: str, cells: Mapping[str, str], spans: Sequence[Span]) -> Trouble | None:
    """Return why a row that has days and a name may be no day off."""
    if "entry" in cells:
        return next((trouble for trouble in Trouble if trouble == cells.get("status")), None)
    if _CANCELLED.search(text.replace(cells.get("source", ""), "")):
        return Trouble.CANCELLED
    if any(names_another_weekday(cells.get(field, ""), spans[0][0]) for field in ("date", "weekday")):
        return Trouble.OTHER_WEEKDAY
    if not cells.get("area") and _ONLY.search(cells.get("remark", "")):
        return Trouble.LIMITED
    begins, ends = (_time_of(cells.get(name, "")) for name in ("start_time", "end_time"))
    if begins and ends and spans[0][0] == spans[-1][1] and dt.timedelta() < ends - begins < SHORTEST_DAY:
        return Trouble.SOME_HOURS
    return Trouble.A_PERSON if split_title(cells.get("name", ""))[0] else None


def _time_of(text: str) -> dt.timedelta | None:
    if (found := _TIME.match(text)) is None:
        return None
    hours = int(found[1]) % 12 + 12 * (found[3].upper() == "PM") if found[3] else int(found[1])
    return dt.timedelta(hours=hours, minutes=int(found[2]))


def days_of(text: str, *, month_first: bool = False) -> list[Span]:
    """Return the days that a date cell names."""
    if days := read_days(text, month_first=month_first):
        return days
    told = read_cell(text) if text.isdecimal() else None  # as Excel keeps days: 46447
    return [(told.first, told.last)] if told is not None and told.first == told.last else []


def _days(
    number: int, text: str, spans: Sequence[Span], model: SeedHoliday, doubt: Trouble | None
) -> Iterator[ReadLine]:
    """Yield a line for each day of an entry."""
    if not spans:
        yield ReadLine(number, text, trouble=Trouble.NO_DATE)
    elif not model.name or model.name.isdecimal():
        yield ReadLine(number, text, trouble=Trouble.NO_NAME)
    elif not all(0 <= (last - first).days < LONGEST_STAY for first, last in spans):
        yield ReadLine(number, text, trouble=Trouble.TOO_LONG)
    else:
        for first, last in spans:
            for later in range((last - first).days + 1):
                yield ReadLine(number, text, replace(model, date=first + dt.timedelta(days=later)), doubt)


def _kind_of(name: str, area: str) -> Kind:
    if "ชดเชย" in name:
        return Kind.SUBSTITUTION
    if area != NATION:
        return Kind.REGIONAL
    return Kind.SPECIAL if "พิเศษ" in name else Kind.ANNUAL
