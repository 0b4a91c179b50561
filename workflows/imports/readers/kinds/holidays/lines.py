"""Turns the fields of one row into holidays, or into the reason why the row gives none."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final

from saanphaen.workflows.core.calendar.shipped_holidays import NATION, HolidayKind, SeedHoliday
from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.imports.readers.cells.ditto import without_stray_quote
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from saanphaen.workflows.imports.readers.values.holiday_dates import (
    MIN_HOLIDAY_DURATION,
    Span,
    names_another_weekday,
    names_nonexistent_day,
    read_days,
)

_MIDNIGHT: Final = re.compile(r"(?:0?0[:.]00(?:[:.]00)?|12:00(?::00)? ?AM)(?: ?น\.?)?", re.IGNORECASE)
_TIME: Final = re.compile(r"(\d{1,2})[:.](\d{2})(?:[:.]\d{2})? ?([AP]M)?", re.IGNORECASE)
_CANCELLED: Final = re.compile(r"ยกเลิก|งดหยุด|ไม่หยุด|ไม่(?:ถือ)?เป็นวันหยุด|เลื่อน(?:ออก)?ไป|\bcancell?ed\b", re.IGNORECASE)
_RESTRICTION: Final = re.compile(r"เฉพาะ|ยกเว้น|\b(?:only|except)\b", re.IGNORECASE)
MAX_HOLIDAY_DAYS: Final = 31  # A longer calendar entry is not a holiday.

AreaOf = Callable[[str], str | None]
"""Finds the area that a word names: a code, a province or region in Thai or English."""

_KINDS: Final[Mapping[str, HolidayKind]] = {
    "ประจำปี": HolidayKind.ANNUAL,
    "ชดเชย": HolidayKind.SUBSTITUTION,
    "พิเศษ": HolidayKind.SPECIAL,
    "ประจำภาค": HolidayKind.REGIONAL,
    **{str(kind): kind for kind in HolidayKind if kind is not HolidayKind.AWAITED},
}


class HolidayProblem(StrEnum):
    """The reason why a user has to check a line."""

    NO_DATE = "no_date"
    NO_SUCH_DAY = "no_such_day"  # For example, 31 June.
    ANNOUNCED_IN_FUTURE = "announced_in_future"
    NO_NAME = "no_name"
    NO_AREA = "no_area"  # The line names an unknown area.
    NO_KIND = "no_kind"
    TOO_LONG = "too_long"  # The entry lasts longer than any holiday.
    WORKED = "worked"  # Offices are open, as on Labour Day or Children's Day.
    REPEATED = "repeated"  # The same holiday appears earlier in the file.
    CANCELLED = "cancelled"  # The file marks the holiday as cancelled.
    OTHER_WEEKDAY = "other_weekday"  # The weekday does not match the date, so one of them is wrong.
    SOME_HOURS = "some_hours"  # The entry lasts a few hours, like a meeting.
    LIMITED = "limited"  # A remark restricts the holiday, such as "only in Long district".
    A_PERSON = "a_person"  # The name is a person's, as in a duty roster.


@dataclass(frozen=True, slots=True)
class HolidayLine:
    """One holiday read from a file, or the reason why a row gives none.

    `number` is that of the row or of the iCalendar event, counted from 1.
    """

    number: int
    text: str
    holiday: SeedHoliday | None = None
    trouble: HolidayProblem | None = None
    remark: str = ""
    sheet: str = ""
    """The sheet's name, if the workbook has holidays on several sheets."""
    at: RowLocation = RowLocation(None, 0)  # noqa: RUF009 (it is immutable)
    """The location of the row in the opened file."""


def kind_named(text: str) -> HolidayKind | None:
    """Return the kind of holiday that a cell or a heading names."""
    return _KINDS.get(text.lower().removeprefix("วันหยุด").removeprefix("ราชการ"))


def lines_of_row(
    number: int, text: str, cells: Mapping[str, str], area: str | None, month_first: Collection[str]
) -> Iterator[HolidayLine]:
    """Yield a line for each day of a row in an area. The fields in `month_first` put the month first."""
    name = without_stray_quote(tidy(cells.get("name", "")))
    # A cell that says only "holiday" or "public holiday" states no kind.
    stated_kind = cells.get("kind", "").removeprefix("วันหยุด").removeprefix("ราชการ")
    kind = kind_named(cells["kind"]) if stated_kind else _infer_kind(name, area or NATION)
    if area is None or kind is None:
        yield HolidayLine(number, text, trouble=HolidayProblem.NO_AREA if area is None else HolidayProblem.NO_KIND)
        return
    spans = read_date_spans(cells.get("date", ""), month_first="date" in month_first)
    if spans and cells.get("end"):
        first = spans[0][0]
        last = read_date(cells["end"], month_first="end" in month_first)
        if last and last > first and _MIDNIGHT.fullmatch(cells.get("end_time", "")):
            last -= dt.timedelta(days=1)  # Outlook ends an all-day event at the start of the next day.
        spans = [(first, last)] if last else []
    if not spans and any(map(names_nonexistent_day, (cells.get("date", text), cells.get("end", "")))):
        yield HolidayLine(number, text, trouble=HolidayProblem.NO_SUCH_DAY)
        return
    announced = read_date(cells.get("announced_on", ""), month_first="announced_on" in month_first)
    template = SeedHoliday(dt.date.min, name, kind, area, cells.get("source") or None, announced)
    for line in _lines_for_spans(number, text, spans, template, _find_problem(text, cells, spans) if spans else None):
        yield replace(line, remark=tidy(cells.get("remark", "")))


def _find_problem(text: str, cells: Mapping[str, str], spans: Sequence[Span]) -> HolidayProblem | None:
    """Return why a row that has dates and a name may not be a holiday.

    A row is doubtful if it says that the day is cancelled or applies only to some, names the wrong weekday or a person,
    or lasts less than six hours.
    """
    # Rows from an iCalendar file have an "entry" number, and their status already names the problem.
    if "entry" in cells:
        return next((trouble for trouble in HolidayProblem if trouble == cells.get("status")), None)
    if _CANCELLED.search(text.replace(cells.get("source", ""), "")):
        return HolidayProblem.CANCELLED
    if any(names_another_weekday(cells.get(field, ""), spans[0][0]) for field in ("date", "weekday")):
        return HolidayProblem.OTHER_WEEKDAY
    if not cells.get("area") and _RESTRICTION.search(cells.get("remark", "")):
        return HolidayProblem.LIMITED
    begins, ends = (_time_of(cells.get(name, "")) for name in ("start_time", "end_time"))
    if begins and ends and spans[0][0] == spans[-1][1] and dt.timedelta() < ends - begins < MIN_HOLIDAY_DURATION:
        return HolidayProblem.SOME_HOURS
    return HolidayProblem.A_PERSON if split_title(cells.get("name", ""))[0] else None


def _time_of(text: str) -> dt.timedelta | None:
    if (match := _TIME.match(text)) is None:
        return None
    hours = int(match[1])
    if meridiem := match[3]:
        hours %= 12
        if meridiem.upper() == "PM":
            hours += 12
    return dt.timedelta(hours=hours, minutes=int(match[2]))


def read_date_spans(text: str, *, month_first: bool = False) -> list[Span]:
    """Return the first and last day of each span of days that a date cell names."""
    if days := read_days(text, month_first=month_first):
        return days
    date_range = read_date_cell(text) if text.isdecimal() else None  # An Excel serial date, such as 46447.
    return (
        [(date_range.first, date_range.last)] if date_range is not None and date_range.first == date_range.last else []
    )


def _lines_for_spans(
    number: int, text: str, spans: Sequence[Span], template: SeedHoliday, problem: HolidayProblem | None
) -> Iterator[HolidayLine]:
    """Yield a line for each day of an entry."""
    if not spans:
        yield HolidayLine(number, text, trouble=HolidayProblem.NO_DATE)
    elif not template.name or template.name.isdecimal():
        yield HolidayLine(number, text, trouble=HolidayProblem.NO_NAME)
    elif not all(0 <= (last - first).days < MAX_HOLIDAY_DAYS for first, last in spans):
        yield HolidayLine(number, text, trouble=HolidayProblem.TOO_LONG)
    else:
        for first, last in spans:
            for offset in range((last - first).days + 1):
                yield HolidayLine(number, text, replace(template, date=first + dt.timedelta(days=offset)), problem)


def _infer_kind(name: str, area: str) -> HolidayKind:
    """Infer a holiday's kind from its area and from the Thai words for "substitute" and "special"."""
    if "ชดเชย" in name:
        return HolidayKind.SUBSTITUTION
    if area != NATION:
        return HolidayKind.REGIONAL
    return HolidayKind.SPECIAL if "พิเศษ" in name else HolidayKind.ANNUAL
