"""Parses a date range in one cell, such as `13-15 เมษายน 2570` (13 to 15 April 2027).

A range can also give only months or years, or be open-ended.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Iterator
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import PartialDate, month_number, read_date
from saanphaen.workflows.imports.readers.sheets import Value
from saanphaen.workflows.imports.readers.values.dates import read_date_cell

_MAX_LENGTH: Final = 120
_TO: Final = re.compile(r"\s*(?:[-–—~]|(?:จน)?ถึง(?:วันที่)?|\bto\b)\s*", re.IGNORECASE)
_FROM: Final = re.compile(r"^(?:ตั้งแต่|เริ่ม|นับแต่|from|since)\s*(?:วันที่)?\s*", re.IGNORECASE)
_ONWARDS: Final = re.compile(r"\s*(?:เป็นต้นไป|เป็นต้นมา|onwards?)$", re.IGNORECASE)
_OPEN: Final = re.compile(
    r"(?:(?:จน)?(?:ถึง)?\s*ปัจจุบัน|ไม่มี(?:กำหนด)?|ยัง(?:คง)?(?:ดำรงตำแหน่ง|ปฏิบัติ).*|now|present|[-–—. ]+)?", re.IGNORECASE
)
_DAY_AND_MONTH: Final = re.compile(r"\D*?(\d{1,2})(\s*[ก-๙a-z][ก-๙a-z. ]*)?", re.IGNORECASE)


def is_open_ended(value: Value) -> bool:
    """Return whether a cell names no end date, because it is empty, `-` or `ปัจจุบัน` (present)."""
    return value is None or (isinstance(value, str) and _OPEN.fullmatch(canonical(value)) is not None)


def is_dash(value: Value) -> bool:
    """Return whether a text cell holds only dashes, dots and white space."""
    return isinstance(value, str) and not value.strip("-–—. \n")


def read_days(text: str, *, month_first: bool = False) -> tuple[dt.date, dt.date] | None:
    """Return the first and last day of a range such as `13-15 เมษายน 2570`, or None.

    A single date is both the first and the last day.
    """
    if (day := read_date(text, month_first=month_first)) is not None:
        return day, day
    for before, after in _halves(text):
        last = read_date(after, month_first=month_first)
        first = _range_start(before, last, month_first=month_first) if last is not None else None
        if last is not None and first is not None:
            return first, last
    return None


def read_period(value: Value, *, month_first: bool = False) -> tuple[PartialDate, PartialDate | None] | None:
    """Return the start and end of a period, which may be open-ended or have only months or years."""
    text = _ONWARDS.sub("", _FROM.sub("", canonical(str(value or ""))))
    if days := read_days(text, month_first=month_first):
        first, last = (PartialDate(day, day) for day in days)
        return first, last if days[0] != days[1] else None
    if (
        single_date := read_date_cell(value if isinstance(value, dt.date) else text, month_first=month_first)
    ) is not None:
        return single_date, None
    for before, after in _halves(text):
        begin = read_date_cell(before, month_first=month_first)
        end = read_date_cell(after, month_first=month_first)
        if begin is not None and (end is not None or is_open_ended(after)):
            return begin, end
    return None


def _halves(text: str) -> Iterator[tuple[str, str]]:
    """Yield the text before and after each possible range separator."""
    if len(text) <= _MAX_LENGTH:
        text = canonical(text)
        for separator in _TO.finditer(text):
            yield text[: separator.start()], text[separator.end() :]


def _range_start(text: str, last: dt.date, *, month_first: bool) -> dt.date | None:
    """Return the start of a range, taking a missing month or year from its last day."""
    if (day := read_date(text, month_first=month_first)) is not None:
        return day
    match = _DAY_AND_MONTH.fullmatch(text)
    month = month_number(match[2]) if match and match[2] else last.month
    if match is None or month is None:
        return None
    year = last.year - 1 if month > last.month else last.year
    try:
        return dt.date(year, month, int(match[1]))
    except ValueError:
        return None
