"""Reads the dates for which a title or a note of an imported file states its figures."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator, Sequence
from typing import Final

from saanphaen.workflows.core.fiscal_years import FIRST_FISCAL_MONTH
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import MONTH_NAME, PartialDate, read_date, read_month_or_year
from saanphaen.workflows.core.typed_values.weekdays import WEEKDAY
from saanphaen.workflows.imports.readers.interpretation.clues import quotable
from saanphaen.workflows.imports.readers.interpretation.model import StatedDate
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.values.as_of import AS_OF, ISSUED_ON
from saanphaen.workflows.imports.readers.values.dates import read_date_cell

# Matches `2026-03-31` or `31/3/2569`.
_NUMERIC_DATE: Final = r"(?<![\d/.])(?:\d{4}-\d\d-\d\d|\d\d?(?P<mark>[/. -])\d\d?(?P=mark)(?:\d{4}|\d\d))(?![\d/])"
# Matches `March 31, 2026`.
_AMERICAN_DATE: Final = rf"(?=[A-Za-z]){MONTH_NAME} \d\d?(?:st|nd|rd|th)?,? \d{{4}}"
# Matches `31 มี.ค. 69` (31 Mar 69) or `มีนาคม พ.ศ. 2569` (March B.E. 2569). The number of a quarter (ไตรมาส) is no day.
_NAMED_MONTH_AND_YEAR: Final = (
    rf"(?:(?<!\d)(?<!ไตรมาส )(?<!ไตรมาสที่ )(?P<day>\d\d?)(?:st|nd|rd|th)?[ /-]?(?:เดือน ?)?)?(?P<month>{MONTH_NAME})"
    rf"(?:[-/]|[ ,]*)(?:ปี ?)?(?:พุทธศักราช|[พค]\.? ?ศ\.?)? ?(?P<year>\d{{4}}|\d\d)(?!\d| ?{MONTH_NAME})"
)
_DATE: Final = re.compile(f"{_NUMERIC_DATE}|{_AMERICAN_DATE}|{_NAMED_MONTH_AND_YEAR}")
_FILLER: Final = rf"(?:[ :]|วันที่|{WEEKDAY},?|สิ้น(?:สุด)?|เดือน|the end of)*"
_THROUGH: Final = r"ถึง|สิ้นสุด|[-–—]|\b(?:to|until|through)\b"
# These match the words just before a date.
_INTRODUCES: Final = re.compile(rf"(?:{AS_OF}|{_THROUGH}|เดือน){_FILLER}$", re.IGNORECASE)
_STARTS_RANGE: Final = re.compile(
    rf"(?:(?:ตั้ง|นับ)แต่|จาก|เริ่ม(?:ต้น)?|ระหว่าง|\b(?:from|since|starting)){_FILLER}$", re.IGNORECASE
)
_SETS_DEADLINE: Final = re.compile(rf"(?:ภายใน|ก่อน|หลัง|\b(?:by|before|after)){_FILLER}$", re.IGNORECASE)
# A resolution, meeting, letter, order or approval has its own date, as in "ตามมติ ครม. 5 พ.ย. 2568".
_NAMES_EVENT: Final = re.compile(r"(?<!สม)มติ|ประชุม|หนังสือ|คำสั่ง|อนุมัติ|\bmeeting\b", re.IGNORECASE)
_DATES_PAPER: Final = re.compile(
    rf"(?:(?:พิมพ์|เรียก|ออก|จัดทำ)(?:รายงาน|ข้อมูล)? ?(?:ณ|เมื่อ)?|{ISSUED_ON}|\bprinted(?: on)?){_FILLER}$", re.IGNORECASE
)
# This matches the words after the start of a range.
_CONTINUES_RANGE: Final = re.compile(
    rf" ?(?:จน)?(?:{_THROUGH}){_FILLER}(?:\d|{MONTH_NAME}|{AS_OF}|ปัจจุบัน|date|now|present)"
    r"| ?(?:เป็นต้น(?:มา|ไป)|onwards?)",
    re.IGNORECASE,
)
_MAX_TEXT: Final = 1_000
_MAX_INTRODUCTION: Final = 50


def stated_date_in(title: tuple[str, CellRef], day: dt.date) -> StatedDate:
    """Return a date with the cell that gives it. The quoted text has no personal numbers."""
    text, cell = title
    return StatedDate(day, cell, quotable(text))


def agreed_day(dates: Sequence[StatedDate]) -> dt.date | None:
    """Return the date of a file's figures, unless the file gives none or several."""
    days = {date.day for date in dates}
    return days.pop() if len(days) == 1 else None


def usable_day(dates: Sequence[StatedDate], today: dt.date) -> dt.date | None:
    """Return the date that a preview offers. A period that has not ended yet does not say how old the figures are."""
    day = agreed_day(dates)
    return day if day and day <= today else None


def dates_of_figures(text: str) -> list[PartialDate]:
    """Return the days and months for which a text states figures. Deadlines and the dates of papers do not count.

    A range gives its end. A whole fiscal year is returned in full, so that an earlier date can narrow it down.
    """
    text = canonical(text)[:_MAX_TEXT]
    return list(dict.fromkeys(_dates_in(text)))


def days_of_figures(text: str) -> list[dt.date]:
    """Return only the exact days among `dates_of_figures`."""
    return [date.last for date in dates_of_figures(text) if date.first == date.last]


def _dates_in(text: str) -> Iterator[PartialDate]:
    range_start: PartialDate | None = None
    for match in _DATE.finditer(text):
        date = _read(match)
        start, range_start = range_start, None
        before = text[max(0, match.start() - _MAX_INTRODUCTION) : match.start()]
        if _CONTINUES_RANGE.match(text, match.end()):
            range_start = date
        elif date is None or any(words.search(before) for words in (_STARTS_RANGE, _SETS_DEADLINE, _DATES_PAPER)):
            continue
        elif start and start.first.month == FIRST_FISCAL_MONTH == date.last.month + 1:
            yield PartialDate(start.first, date.last)
        elif _INTRODUCES.search(before) or (read_date_cell(text) == date and not _NAMES_EVENT.search(before)):
            yield date


def _read(match: re.Match[str]) -> PartialDate | None:
    if match["month"] and not match["day"]:
        return read_month_or_year(f"{match['month']} {match['year']}")
    day = read_date(f"{match['day']} {match['month']} {match['year']}" if match["month"] else match[0])
    return PartialDate(day, day) if day else None
