"""Parses the period of a statistical value from Thai or English text: a year, quarter, month or day.

Years such as 2565 are in the Buddhist Era, which is 543 years ahead. A fiscal year begins in October.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from enum import StrEnum
from functools import lru_cache
from typing import Final, NamedTuple

from saanphaen.workflows.core.fiscal_years import FIRST_FISCAL_MONTH, calendar_year_of_month, fiscal_year_of_month
from saanphaen.workflows.core.thai import MONTHS, canonical
from saanphaen.workflows.core.typed_values.dates import MONTH_NAME, month_number, read_date
from saanphaen.workflows.imports.readers.values.as_of import AS_OF
from saanphaen.workflows.imports.readers.values.years import YEAR_PREFIX, read_year_cell, split_years

FISCAL: Final = re.compile(r"ปีงบ|fiscal|budget.?year|\bfy", re.IGNORECASE)
QUARTERS: Final = re.compile(r"ไตรมาส|quarter|qtr", re.IGNORECASE)
"""Matches a heading that refers to quarters."""

_SHORT_YEAR: Final = r"(?:[ /'-]*(?P<year>\d\d)(?!\d))?"
_MONTH: Final = re.compile(rf"(?:(?:ประจำ)?เดือน ?)?(?P<name>{MONTH_NAME}){_SHORT_YEAR}", re.IGNORECASE)
_QUARTER: Final = re.compile(
    rf"(?:ไตรมาส(?:ที่)?|quarter|(?<![a-z])q) ?(?P<number>[1-4])(?!\d| ?[-–] ?[1-4]\b){_SHORT_YEAR}(?: ?\(.{{6,}}\))?",
    re.IGNORECASE,
)
_MM: Final = r"(?P<month>0?[1-9]|1[0-2])"
_YYYY: Final = r"(?P<year>(?:19|20|25)\d\d)"
_NUMERIC: Final = (re.compile(rf"{_YYYY}(?:[-/mM]|(?=\d\d$)){_MM}"), re.compile(rf"{_MM}[-/]{_YYYY}"))
# The civil registry's format YYMM, with a Buddhist year.
_REGISTRY: Final = re.compile(rf"(?P<year>[3-9]\d)(?=\d\d$){_MM}")
_DATE: Final = re.compile(r"\d{1,4}[-/.]\d\d?[-/.]\d\d|\d\d? ?[^\d(]{3,18}\d{2,4}$|\d{8}$")
_FILLER: Final = re.compile(rf"(?:{YEAR_PREFIX}|[\s/_()-])*", re.IGNORECASE)
# Two-digit years from this number on are Buddhist years.
_SHORT_BUDDHIST_FROM: Final = 40
_YEAR_OF_DATE: Final = r"(?:(?:ปี ?|[พค]\.ศ\. ?)?(?:\d{4}|\d\d)(?!\d))"
_DAY: Final = r"(?<![\d/])[0-3]?\d(?!\d)"
# A range between two days, such as "5 ธ.ค. 67 - 20 ก.พ. 68", "1-15 มกราคม 2568" or "5/12/2567 ถึง 20/2/2568".
_DAY_RANGE: Final = (
    rf"{_DAY}(?: ?{MONTH_NAME}(?: ?{_YEAR_OF_DATE})?|/\d\d?/{_YEAR_OF_DATE})? ?(?:[-–—]|ถึง|to) ?(?:วันที่ ?)?"
    rf"{_DAY}(?: ?{MONTH_NAME}(?: ?{_YEAR_OF_DATE})?|/\d\d?/{_YEAR_OF_DATE})"
)
_DAYS_IN_TITLE: Final = re.compile(rf"(?P<lead>(?:(?:ข้อมูล|ตั้งแต่|ระหว่าง|ช่วง|วันที่) ?)*)(?P<days>{_DAY_RANGE})")
_YEAR_AFTER_MONTH: Final = re.compile(rf"({MONTH_NAME}|/\d\d?(?=/))[ /]?{_YEAR_OF_DATE}")
_LAST_DAYS: Final = range(28, 32)
# The words and the day before the month of one date, as in "ณ วันที่ 30 ก.ย. 67".
_DAY_BEFORE_MONTH: Final = re.compile(rf"{AS_OF} ?(?:วันที่ ?)?{_DAY} ?(?={MONTH_NAME})", re.IGNORECASE)
# A part of a year: a range of months or quarters, "first 6 months" or a half-year.
_SPAN: Final = re.compile(
    rf"(?P<open>\( ?)?(?:(?:(?:ประจำ)?เดือน ?|(?<!\d)1 |(?={_DAY_RANGE})\d\d? ?)?"
    rf"(?P<first>{MONTH_NAME}) ?(?:{_YEAR_OF_DATE} ?)?(?:[-–]|ถึง) ?"
    rf"(?:(?:วันที่ ?)?\d\d? ?|เดือน)?(?P<last>{MONTH_NAME})(?: ?(?P<year>\d{{4}}|\d\d))?"
    # Away from a year, a number of months can be an age.
    r"|(?:(?<=^\()|(?<=\d{4}[ (])|(?<=\d{4} \())(?:รอบ ?)?(?:[1-9]|1[01]) ?(?:เดือน(?:แรก)?|months)(?![ก-๙])"
    r"|^\d\d? ?เดือนแรก|\d\d? ?เดือนแรก(?=ของปี)|ครึ่งปี(?:แรก|หลัง)"
    r"|(?:ไตรมาส(?:ที่)?|\bq) ?1 ?[-–] ?q?[23]\b)(?(open) ?\))",
    re.IGNORECASE,
)
_DATE_WORDS: Final = re.compile(rf"ตั้งแต่|ระหว่าง|ช่วง|วันที่|ถึง|{YEAR_PREFIX}|\b(?:from|to)\b", re.IGNORECASE)
_AS_OF: Final = re.compile(rf"\({AS_OF}[^()]{{1,40}}\)$")


class Frequency(StrEnum):
    """The length of the periods of a series."""

    YEAR = "year"
    QUARTER = "quarter"
    MONTH = "month"
    DAY = "day"


class ParsedPeriod(NamedTuple):
    """A period in the common era. A part that is not stated is 0."""

    year: int = 0
    quarter: int = 0
    month: int = 0
    day: int = 0

    @property
    def frequency(self) -> Frequency:
        """The length of the period."""
        if self.month:
            return Frequency.DAY if self.day else Frequency.MONTH
        return Frequency.QUARTER if self.quarter else Frequency.YEAR

    @property
    def text(self) -> str:
        """`2022`, `2022-Q4`, `2022-12` or `2022-12-31`, with `unknown` in place of a missing year."""
        parts = [f"Q{self.quarter}"] if self.quarter else [f"{part:02}" for part in (self.month, self.day) if part]
        return "-".join([str(self.year or "unknown"), *parts])

    def reporting_year(self, *, is_fiscal: bool) -> int:
        """Return the calendar or fiscal year that contains the period."""
        return fiscal_year_of_month(self.year, self.month) if is_fiscal and self.year > 0 else self.year


NO_PERIOD: Final = ParsedPeriod()


@lru_cache(maxsize=4_096)
def combine_periods(*parts: ParsedPeriod, is_fiscal: bool = False) -> ParsedPeriod:
    """Join a year and a month or quarter from different cells. Earlier parts take precedence."""
    finest = next((part for part in parts if part.month), None) or next(
        (part for part in parts if part.quarter), NO_PERIOD
    )
    year = next((part.year for part in parts if part.year), 0)
    if finest.year or not year:
        return finest
    return finest._replace(year=calendar_year_of_month(year, finest.month) if is_fiscal else year)


@lru_cache(maxsize=4_096)
def split_period(text: str, *, month_first: bool = False) -> tuple[ParsedPeriod, str]:
    """Return the one period that a text names, and its other words. A range of months stays among the words."""
    text = canonical(text)
    if _DATE.match(text) and (day := read_date(text, month_first=month_first)):
        return ParsedPeriod(day.year, 0, day.month, day.day), ""
    if date := _AS_OF.search(text):
        years_before, words_before = split_years(text[: date.start()])
        if years_before:
            year = years_before[0] if len(years_before) == 1 else 0
            return ParsedPeriod(year), f"{words_before} {date[0]}".strip()
    for pattern in _NUMERIC:
        if match := pattern.fullmatch(text):
            return ParsedPeriod(_parse_year(match["year"]), month=int(match["month"])), ""
    quarters = {
        ParsedPeriod(_parse_year(period_match["year"]), int(period_match["number"]))
        for period_match in _QUARTER.finditer(text)
    }
    parts = quarters or {
        ParsedPeriod(_parse_year(period_match["year"]), month=month_number(period_match["name"]) or 0)
        for period_match in _MONTH.finditer(text)
    }
    part = NO_PERIOD
    if len(parts) == 1:
        part = min(parts)
        text = (_QUARTER if quarters else _MONTH).sub(" ", text)
    years, rest = split_years(text)
    period = combine_periods(
        part, ParsedPeriod(years[0] if len(years) == 1 else 0), is_fiscal=bool(FISCAL.search(text))
    )
    return period, "" if any(period) and _FILLER.fullmatch(rest) else rest


@lru_cache(maxsize=4_096)
def split_span(text: str) -> tuple[str, str]:
    """Return a text without the part of a year that it names, such as `(ม.ค.-มิ.ย.)`, and that part.

    A range of twelve months does not count as a part, and neither do the months that explain a quarter.
    """
    match = _SPAN.search(text)
    if match is None or (match["first"] and _QUARTER.search(text)):
        return text, ""
    rest = f"{text[: match.start()].strip()} {text[match.end() :].strip()}".strip()
    span = match[0]
    if match["year"] and not split_years(rest)[0]:
        rest = f"{rest} {_parse_year(match['year'])}".strip()
    if match["first"]:
        is_whole = (month_number(match["last"]) or 0) % len(MONTHS) + 1 == month_number(match["first"])
        span = "" if is_whole else re.sub(r" ?\d+ ?", "", span)  # All years share the name.
    return rest, span


def cut_span(text: str) -> tuple[str, str]:
    """Return a text without its range of months or dates, and that range as it is written."""
    span = _SPAN.search(text)
    numeric_days = (days for days in _DAYS_IN_TITLE.finditer(text) if "/" in days[0])
    match = span if span and span["first"] else next(numeric_days, None)
    if match is None or _QUARTER.search(text):
        return text, ""
    return f"{text[: match.start()]} {text[match.end() :]}".strip(), match[0]


def without_period(text: str) -> str:
    """Return the words of a title beside its period.

    A range of days stays whole, because it can tell two tables apart. It loses its years, so that next year's table
    has the same name, and it is left out if it covers a whole month or year.
    """
    match = _DAYS_IN_TITLE.search(text)
    if match is None:
        return split_period(text)[1]
    days = _YEAR_AFTER_MONTH.sub(r"\1", match["days"])
    dates = "" if _is_whole_period(days) else f"{match['lead']}{days}"
    before, after = (split_period(words)[1] for words in (text[: match.start()], text[match.end() :]))
    return " ".join(f"{before} {dates} {after}".split()).replace("( ", "(").replace(" )", ")")


def _is_whole_period(days: str) -> bool:
    """Return whether a range of days without years covers exactly one month or twelve."""
    first_day, last_day = map(int, re.findall(_DAY, days))
    numbered = map(int, re.findall(r"/(\d+)", days))
    months = [*(month_number(match["name"]) or 0 for match in _MONTH.finditer(days)), *numbered]
    length = (months[-1] - months[0]) % len(MONTHS) + 1
    return first_day == 1 and last_day in _LAST_DAYS and length in (1, len(MONTHS))


def without_day(text: str) -> str:
    """Return a heading without the day of its date and the words before it, which belong to no name."""
    return _DAY_BEFORE_MONTH.sub("", text)


def is_only_dates(text: str) -> bool:
    """Return whether a text has a number or month, and no words except those that introduce or join dates."""
    words = _DATE_WORDS.sub("", _MONTH.sub("0", text))
    return any(map(str.isdecimal, words)) and not any(map(str.isalpha, words))


def begins_with_period(text: str) -> bool:
    """Return whether a text begins with a date, a month, a quarter or a bare year."""
    return bool(_QUARTER.match(text) or _MONTH.match(text) or re.match(rf"[/-]\d|{_YYYY}\b", text))


def without_months(text: str) -> str:
    """Return a text without its months and quarters."""
    return " ".join(_MONTH.sub(" ", _QUARTER.sub(" ", text)).split())


def period_in_column(text: str, heading: str, *, month_first: bool = False) -> tuple[ParsedPeriod, str]:
    """Read a cell of a period column, where `3` is a month or quarter and `6512` is December 2565."""
    if match := _REGISTRY.fullmatch(text):
        return ParsedPeriod(_parse_year(f"25{match['year']}"), month=int(match["month"])), ""
    if QUARTERS.search(heading) and re.fullmatch(r"[1-4](?:/\d+)?", text):
        return split_period(f"Q{text}")
    if re.fullmatch(_MM, text) and not QUARTERS.search(heading):
        return ParsedPeriod(month=int(text)), ""
    return split_period(text, month_first=month_first)


def periods_of_dates(periods: Iterable[ParsedPeriod]) -> dict[ParsedPeriod, ParsedPeriod]:
    """Map dates to the years or months that they represent, unless a month has several dates."""
    days = {period for period in periods if period.day}
    in_year = {(period.month, period.day) for period in days}
    if len(in_year) == 1 and (len(days) > 1 or in_year <= {(1, 1), (12, 31)}):
        return {period: ParsedPeriod(period.year) for period in days}
    months = {period: period._replace(day=0) for period in days}
    return months if len(set(months.values())) == len(days) else {}


def is_in_fiscal_month_order(periods: Collection[ParsedPeriod]) -> bool:
    """Return whether the months of one year are listed from October into January, as in a fiscal year."""
    months = list(dict.fromkeys(period.month for period in periods if period.month))
    return months[:4] == [FIRST_FISCAL_MONTH, 11, 12, 1]


def _parse_year(digits: str | None) -> int:
    if digits and int(digits) < _SHORT_BUDDHIST_FROM:  # a short Common Era year, as in Jan-22
        return 2000 + int(digits)
    return read_year_cell(digits or "") or 0
