"""Parses holiday dates: a single day, a range or a list of days, in a cell or within a sentence."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable
from typing import Final

from saanphaen.workflows.core.thai import MONTHS, canonical, tidy
from saanphaen.workflows.core.typed_values.dates import month_number, read_date
from saanphaen.workflows.core.typed_values.weekdays import WEEKDAY, weekday_in
from saanphaen.workflows.imports.readers.values.date_order import writes_month_first
from saanphaen.workflows.imports.readers.values.periods import read_days as read_days_between

__all__ = [
    "MIN_HOLIDAY_DURATION",
    "Span",
    "has_days",
    "is_day_only",
    "names_another_weekday",
    "names_day",
    "names_nonexistent_day",
    "read_date",
    "read_days",
    "split_sentence",
    "with_year",
    "writes_month_first",
]

MIN_HOLIDAY_DURATION: Final = dt.timedelta(hours=6)
"""A shorter event is an appointment, not a holiday."""

Span = tuple[dt.date, dt.date]

_MAX_LENGTH: Final = 120
_MAX_SENTENCE_LENGTH: Final = 400
_DAY_LIST: Final = re.compile(
    r"(\D*?)((?:\d{1,2}\s*(?:,|และ(?:วันที่)?)\s*)+)(?=(\d{1,2})\D)"
)  # "13, 14 และ" before "15 เมษายน"
_DAY_ONLY: Final = re.compile(rf"(?:{WEEKDAY}|วันที่)? ?\d\d?(?: ?(?:[-–,]|และ|ถึง) ?\d\d?)*")
_DAY_AND_WORD: Final = re.compile(r"(?<!\d)\d\d?[ -]?([ก-๎a-z][ก-๎a-z.]*)", re.IGNORECASE)
_DAY_AND_NUMBER: Final = re.compile(r"(\d\d?(?: ?[-–] ?\d\d?)?)/(0?[1-9]|1[0-2])")
_YEAR_FOLLOWS: Final = re.compile(r"[\s/-]*(?:\d\d|[พค]\.? ?ศ|พุทธ|คริสต์)")
_NUMBERED: Final = re.compile(r"^(?:\(?\d{1,2}[.)]|[-–•])\s+")
_DATE_START: Final = re.compile(rf"(?:(?=วัน){WEEKDAY}\s*|วันที่\s*)?(?<!\d)\d{{1,2}}(?!\d)")
_DATE_END: Final = re.compile(r"(?<!\d)(?:\d{4}|\d{2})(?!\d)")
_LATE_DAY: Final = re.compile(r"(?<!\d)(?:29|3\d)(?!\d)")
_FIRST_WORD: Final = re.compile(r"\D*\d{1,2}\s*([^\d\s,–-]*)")
_CONNECTORS: Final = re.compile(r"^[\s:,–—-]+|(?:[\s:,–—-]|ตรงกับ|ตั้งแต่|ระหว่าง)+$")
_DOCUMENT_DATE_PREFIX: Final = re.compile(r"(?:\sณ|เมื่อ|ลง)$")  # "ประกาศ ณ วันที่ …", "มติคณะรัฐมนตรีเมื่อวันที่ …"


def read_days(text: str, *, month_first: bool = False) -> list[Span]:
    """Return the first and last day of each span of consecutive days in a text like `13-15 เมษายน 2570`."""
    text = canonical(text)
    if len(text) <= _MAX_LENGTH and (day_list := _DAY_LIST.match(text)) is not None:
        return _consecutive_spans(day_list, read_date(text[day_list.end() :], month_first=month_first))
    span = read_days_between(text, month_first=month_first)
    return [span] if span is not None else []


def split_sentence(text: str) -> tuple[str, str] | None:
    """Split a line of an announcement into its dates and the holiday's name, or return None if undated.

    An example is `๒. วันมาฆบูชา วันอาทิตย์ที่ ๒๑ กุมภาพันธ์ ๒๕๗๐`. The name is empty if the date is that of a document,
    such as the announcement itself.
    """
    line = _NUMBERED.sub("", tidy(text))
    if len(line) > _MAX_SENTENCE_LENGTH:
        return None
    ends = [match.end() for match in _DATE_END.finditer(line)][::-1]
    for start_match in _DATE_START.finditer(line):
        for end in ends:
            days = line[start_match.start() : end]
            if _is_only_dates(days):
                before, after = (_CONNECTORS.sub("", part) for part in (line[: start_match.start()], line[end:]))
                return days, "" if _DOCUMENT_DATE_PREFIX.search(before) else f"{before} {after}".strip()
    return None


def names_nonexistent_day(text: str) -> bool:
    """Return whether a text names a day that its month does not have, such as 31 June."""
    earlier = _LATE_DAY.sub("28", canonical(text))
    return not has_days(text) and has_days(earlier)


def is_day_only(text: str) -> bool:
    """Return whether a text names days without a month, such as `13` or `13-15`."""
    return _DAY_ONLY.fullmatch(text) is not None


def names_day(text: str) -> bool:
    """Return whether a text contains a date, with or without its year."""
    return (
        any(map(month_number, _DAY_AND_WORD.findall(text))) or bool(_DAY_AND_NUMBER.fullmatch(text)) or has_days(text)
    )


def with_year(text: str, year_of: Callable[[int], int | None]) -> str:
    """Add the year to a date that lacks it. `year_of` gets its first month, and is only called for such a date."""
    if numeric := _DAY_AND_NUMBER.fullmatch(canonical(text)):
        text = f"{numeric[1]} {MONTHS[int(numeric[2]) - 1]}"
    months = [(month, match.end()) for match in _DAY_AND_WORD.finditer(text) if (month := month_number(match[1]))]
    if not months or _YEAR_FOLLOWS.match(text, months[-1][1]) or has_days(text):
        return text
    first_month = months[0][0]
    last_month, end = months[-1]
    year = year_of(first_month)
    if not year:
        return text
    if last_month < first_month:  # The range continues into the next year.
        year += 1
    return f"{text[:end]} {year}{text[end:]}"


def has_days(text: str) -> bool:
    """Return whether a text contains a complete date."""
    return bool(read_days(text) or read_date(text, month_first=True) or split_sentence(text))


def names_another_weekday(text: str, day: dt.date) -> bool:
    """Return whether a text begins with a weekday that differs from the weekday of `day`."""
    return weekday_in(canonical(text)) not in {None, day.weekday()}


def _is_only_dates(text: str) -> bool:
    """Return whether a text consists only of dates. A number in a name, such as a king's, is not a day."""
    word = _FIRST_WORD.match(text)
    if word is None or not read_days(text):
        return False
    return not any(map(str.isalpha, word[1])) or word[1].startswith(("และ", "ถึง")) or month_number(word[1]) is not None


def _consecutive_spans(day_list: re.Match[str], last: dt.date | None) -> list[Span]:
    """Group individually listed days into spans. Return no spans if the days are not in ascending order."""
    numbers = [*map(int, re.findall(r"\d+", day_list[2])), int(day_list[3])]
    if last is None or numbers != sorted(set(numbers)) or not numbers[0]:
        return []
    spans: list[Span] = []
    for day in (last.replace(day=number) for number in numbers):
        follows = bool(spans) and (day - spans[-1][1]).days == 1
        spans.append((spans.pop()[0] if follows else day, day))
    return spans
