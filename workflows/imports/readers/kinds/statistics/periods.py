"""Parses the period of a statistical value from Thai or English text: a year, quarter, month or day.

Years such as 2565 are in the Buddhist Era, which is 543 years ahead. A fiscal year begins in October.
`split_period` is the main function. `split_span` reads longer parts of a year, such as January to June.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Sequence
from enum import StrEnum
from functools import lru_cache
from typing import Final, NamedTuple

from saanphaen.workflows.core.fiscal_years import FIRST_FISCAL_MONTH, calendar_year_of_month, fiscal_year_of_month
from saanphaen.workflows.core.thai import MONTHS, canonical
from saanphaen.workflows.core.typed_values.dates import MONTH_NAME, month_number, read_date
from saanphaen.workflows.imports.readers.values.as_of import AS_OF
from saanphaen.workflows.imports.readers.values.years import YEAR_PREFIX, read_year_cell, split_years

FISCAL: Final = re.compile(r"ปีงบ|fiscal|budget.?year|\bfy", re.IGNORECASE)
"""Finds the mention of a fiscal year, as in `ปีงบประมาณ 2565` (fiscal year 2565) or `FY2022`."""
QUARTERS: Final = re.compile(r"ไตรมาส|quarter|qtr", re.IGNORECASE)
"""Finds the word for a quarter in a heading."""

# -- One period ---------------------------------------------------------------------------------------------------

# An optional year of two digits, as in `Jan-22` or `Q1/65`.
_SHORT_YEAR: Final = r"(?:[ /'-]*(?P<year>\d\d)(?!\d))?"
# Two-digit years from this number on are Buddhist years.
_SHORT_BUDDHIST_FROM: Final = 40
# Matches `Jan-22`, `ม.ค. 65` (Jan 65) or `ประจำเดือนมกราคม` (for the month of January).
_MONTH: Final = re.compile(rf"(?:(?:ประจำ)?เดือน ?)?(?P<name>{MONTH_NAME}){_SHORT_YEAR}", re.IGNORECASE)
# Matches `Q1/65`, `ไตรมาสที่ 1` (quarter 1) or `Q1 (Jan-Mar)`, but not the range `Q1-3`.
_QUARTER: Final = re.compile(
    rf"(?:ไตรมาส(?:ที่)?|quarter|(?<![a-z])q) ?(?P<number>[1-4])(?!\d| ?[-–] ?[1-4]\b){_SHORT_YEAR}(?: ?\(.{{6,}}\))?",
    re.IGNORECASE,
)
_MM: Final = r"(?P<month>0?[1-9]|1[0-2])"
_YYYY: Final = r"(?P<year>(?:19|20|25)\d\d)"
# Matches `2565-12`, `2022M12` or `256512`.
_YEAR_AND_MONTH: Final = re.compile(rf"{_YYYY}(?:[-/mM]|(?=\d\d$)){_MM}")
# Matches `12/2565`.
_MONTH_AND_YEAR: Final = re.compile(rf"{_MM}[-/]{_YYYY}")
# Matches the civil registry's format YYMM, in which `6512` is December 2565.
_REGISTRY_MONTH: Final = re.compile(rf"(?P<year>[3-9]\d)(?=\d\d$){_MM}")
# Matches the start of what may be a whole date, such as `2022-12-31`, `31 Dec 2022` or `20221231`.
_POSSIBLE_DATE: Final = re.compile(r"\d{1,4}[-/.]\d\d?[-/.]\d\d|\d\d? ?[^\d(]{3,18}\d{2,4}$|\d{8}$")
# Matches what may remain of a text that names only a period: punctuation, and words such as "ปี" (year).
_FILLER: Final = re.compile(rf"(?:{YEAR_PREFIX}|[\s/_()-])*", re.IGNORECASE)
# Matches a closing remark such as `(as of 30 Sep 2022)`.
_AS_OF_REMARK: Final = re.compile(rf"\({AS_OF}[^()]{{1,40}}\)$")

# -- Days and ranges of days --------------------------------------------------------------------------------------

_DAY: Final = r"(?<![\d/])[0-3]?\d(?!\d)"
# Matches `68`, `ปี 2568` (year 2568) or `พ.ศ. 2568` (B.E. 2568).
_YEAR_OF_DATE: Final = r"(?:(?:ปี ?|[พค]\.ศ\. ?)?(?:\d{4}|\d\d)(?!\d))"
# Matches what follows the day of a date, such as ` Dec`, ` Dec 67` or `/12/2567`.
_AFTER_DAY: Final = rf"(?: ?{MONTH_NAME}(?: ?{_YEAR_OF_DATE})?|/\d\d?/{_YEAR_OF_DATE})"
# Matches `5 Dec 67 - 20 Feb 68`, `1-15 มกราคม 2568` (1-15 January) or `5/12/2567 ถึง 20/2/2568` (ถึง is "to").
_DAY_RANGE: Final = rf"{_DAY}{_AFTER_DAY}? ?(?:[-–—]|ถึง|to) ?(?:วันที่ ?)?{_DAY}{_AFTER_DAY}"
# Matches such a range with the words that lead up to it, as in `ระหว่างวันที่ 1-15 มกราคม` (between 1 and 15 January).
_DAYS_IN_TITLE: Final = re.compile(rf"(?P<lead>(?:(?:ข้อมูล|ตั้งแต่|ระหว่าง|ช่วง|วันที่) ?)*)(?P<days>{_DAY_RANGE})")
# Matches `Dec 67` or `/12/2567`. The group holds the month.
_YEAR_AFTER_MONTH: Final = re.compile(rf"({MONTH_NAME}|/\d\d?(?=/))[ /]?{_YEAR_OF_DATE}")
_LAST_DAYS_OF_MONTHS: Final = range(28, 32)
# Matches the words and the day before the month in `ณ วันที่ 30 ก.ย. 67` (as of 30 Sep 67).
_DAY_BEFORE_MONTH: Final = re.compile(rf"{AS_OF} ?(?:วันที่ ?)?{_DAY} ?(?={MONTH_NAME})", re.IGNORECASE)
# The words that introduce or join dates: "since", "between", "during", "day", "to" and those before a year.
_DATE_WORDS: Final = re.compile(rf"ตั้งแต่|ระหว่าง|ช่วง|วันที่|ถึง|{YEAR_PREFIX}|\b(?:from|to)\b", re.IGNORECASE)

# -- Spans, which are parts of a year other than one month or quarter ---------------------------------------------

# Matches `Jan-Jun`, `1 Oct 2567 - 31 Mar 2568` or `เดือนมกราคมถึงเดือนมิถุนายน` (month January to month June).
_MONTH_RANGE: Final = (
    rf"(?:(?:ประจำ)?เดือน ?|(?<!\d)1 |(?={_DAY_RANGE})\d\d? ?)?"  # the word "month", or the first day
    rf"(?P<first>{MONTH_NAME}) ?(?:{_YEAR_OF_DATE} ?)?"
    r"(?:[-–]|ถึง) ?"
    r"(?:(?:วันที่ ?)?\d\d? ?|เดือน)?"  # the last day, or the word "month"
    rf"(?P<last>{MONTH_NAME})(?: ?(?P<year>\d{{4}}|\d\d))?"
)
# A number of months is a span only after a year or a text's opening bracket. Elsewhere it can be a child's age.
_AFTER_YEAR_OR_BRACKET: Final = r"(?:(?<=^\()|(?<=\d{4}[ (])|(?<=\d{4} \())"
# Matches the months in `2568 (6 months)` or `2568 รอบ 6 เดือน` (round of 6 months).
_MONTH_COUNT: Final = rf"{_AFTER_YEAR_OR_BRACKET}(?:รอบ ?)?(?:[1-9]|1[01]) ?(?:เดือน(?:แรก)?|months)(?![ก-๙])"
# Matches `6 เดือนแรก` (first 6 months) at the start of a text, or before "ของปี" (of the year).
_FIRST_MONTHS: Final = r"^\d\d? ?เดือนแรก|\d\d? ?เดือนแรก(?=ของปี)"
# Matches `ครึ่งปีแรก` (first half-year) or `ครึ่งปีหลัง` (second half-year).
_HALF_YEAR: Final = r"ครึ่งปี(?:แรก|หลัง)"
# Matches `Q1-Q3` or `ไตรมาส 1-2` (quarters 1-2).
_FIRST_QUARTERS: Final = r"(?:ไตรมาส(?:ที่)?|\bq) ?1 ?[-–] ?q?[23]\b"
# Matches any of these with its brackets, as in `(Jan-Jun)`. The last part asks for ")" only if there was a "(".
_SPAN: Final = re.compile(
    rf"(?P<open>\( ?)?(?:{_MONTH_RANGE}|{_MONTH_COUNT}|{_FIRST_MONTHS}|{_HALF_YEAR}|{_FIRST_QUARTERS})(?(open) ?\))",
    re.IGNORECASE,
)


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
    """Join a year and a month or quarter from different cells. Earlier parts take precedence.

    If the year is fiscal, its months from October to December fall in the calendar year before.
    """
    with_month = next((part for part in parts if part.month), None)
    finest = with_month or next((part for part in parts if part.quarter), NO_PERIOD)
    year = next((part.year for part in parts if part.year), 0)
    if finest.year or not year:
        return finest
    return finest._replace(year=calendar_year_of_month(year, finest.month) if is_fiscal else year)


@lru_cache(maxsize=4_096)
def split_period(text: str, *, month_first: bool = False) -> tuple[ParsedPeriod, str]:
    """Return the one period that a text names, and its other words.

    `Visitors Q1 2565` gives the first quarter of 2022 and `Visitors`. A range of months stays among the words.
    With `month_first`, 3/4/2022 is the 4th of March.
    """
    text = canonical(text)
    if _POSSIBLE_DATE.match(text) and (day := read_date(text, month_first=month_first)):
        return ParsedPeriod(day.year, 0, day.month, day.day), ""
    # In "2565 (as of 30 Sep 2566)", the period is the year before the remark.
    if remark := _AS_OF_REMARK.search(text):
        years_before, words_before = split_years(text[: remark.start()])
        if years_before:
            return _only_year(years_before), f"{words_before} {remark[0]}".strip()
    if match := _YEAR_AND_MONTH.fullmatch(text) or _MONTH_AND_YEAR.fullmatch(text):
        return ParsedPeriod(_parse_year(match["year"]), month=int(match["month"])), ""
    quarter_or_month, text = _split_quarter_or_month(text)
    years, words = split_years(text)
    period = combine_periods(quarter_or_month, _only_year(years), is_fiscal=bool(FISCAL.search(text)))
    names_only_period = any(period) and _FILLER.fullmatch(words)
    return period, "" if names_only_period else words


def _only_year(years: Sequence[int]) -> ParsedPeriod:
    return ParsedPeriod(years[0]) if len(years) == 1 else NO_PERIOD


def _split_quarter_or_month(text: str) -> tuple[ParsedPeriod, str]:
    """Return a text's quarter, or else its month, and the remaining text. A text with several stays whole."""
    quarters = {ParsedPeriod(_parse_year(match["year"]), int(match["number"])) for match in _QUARTER.finditer(text)}
    periods = quarters or {
        ParsedPeriod(_parse_year(match["year"]), month=month_number(match["name"]) or 0)
        for match in _MONTH.finditer(text)
    }
    if len(periods) != 1:
        return NO_PERIOD, text
    return min(periods), (_QUARTER if quarters else _MONTH).sub(" ", text)


@lru_cache(maxsize=4_096)
def split_span(text: str) -> tuple[str, str]:
    """Return a text without its span, and a name for the span that is the same in every year.

    `Visitors (Jan-Jun 2565)` gives `Visitors 2022` and `(Jan-Jun)`. A range of twelve months gets no name, and the
    months in `Q1 (Jan-Mar)` are no span, because they only explain the quarter.
    """
    match = _SPAN.search(text)
    if match is None:
        return text, ""
    is_month_range = bool(match["first"])
    if is_month_range and _QUARTER.search(text):
        return text, ""
    rest = f"{text[: match.start()].strip()} {text[match.end() :].strip()}".strip()
    span_holds_only_year = match["year"] and not split_years(rest)[0]
    if span_holds_only_year:
        rest = f"{rest} {_parse_year(match['year'])}".strip()
    if not is_month_range:
        return rest, match[0]
    month_after_last = (month_number(match["last"]) or 0) % len(MONTHS) + 1
    is_whole_year = month_after_last == month_number(match["first"])
    without_days_and_years = re.sub(r" ?\d+ ?", "", match[0])
    return rest, "" if is_whole_year else without_days_and_years


def cut_span(text: str) -> tuple[str, str]:
    """Return a text without its range of months or dates, and that range as it is written.

    `Visitors Jan-Jun 2565` gives `Visitors` and `Jan-Jun 2565`. A text that names a quarter stays whole.
    """
    span = _SPAN.search(text)
    ranges_of_numeric_dates = (days for days in _DAYS_IN_TITLE.finditer(text) if "/" in days[0])
    match = span if span and span["first"] else next(ranges_of_numeric_dates, None)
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
    numbered_months = map(int, re.findall(r"/(\d+)", days))
    months = [*(month_number(match["name"]) or 0 for match in _MONTH.finditer(days)), *numbered_months]
    month_count = (months[-1] - months[0]) % len(MONTHS) + 1
    return first_day == 1 and last_day in _LAST_DAYS_OF_MONTHS and month_count in (1, len(MONTHS))


def without_day(text: str) -> str:
    """Return a heading in which a date such as `as of 30 Sep 2567` is shortened to `Sep 2567`."""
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
    if match := _REGISTRY_MONTH.fullmatch(text):
        return ParsedPeriod(_parse_year(f"25{match['year']}"), month=int(match["month"])), ""
    if QUARTERS.search(heading) and re.fullmatch(r"[1-4](?:/\d+)?", text):
        return split_period(f"Q{text}")
    if re.fullmatch(_MM, text) and not QUARTERS.search(heading):
        return ParsedPeriod(month=int(text)), ""
    return split_period(text, month_first=month_first)


def periods_of_dates(periods: Iterable[ParsedPeriod]) -> dict[ParsedPeriod, ParsedPeriod]:
    """Map the dates of a series to the periods for which they stand.

    They stand for years if all fall on the same day of the year, and otherwise for months. A single date stands for a
    year only if it is the year's first or last day. If a month has several dates, they stay days and nothing is mapped.
    """
    days = {period for period in periods if period.day}
    days_of_year = {(period.month, period.day) for period in days}
    are_yearly = len(days_of_year) == 1 and (len(days) > 1 or days_of_year <= {(1, 1), (12, 31)})
    if are_yearly:
        return {period: ParsedPeriod(period.year) for period in days}
    months = {period: period._replace(day=0) for period in days}
    return months if len(set(months.values())) == len(days) else {}


def is_in_fiscal_month_order(periods: Collection[ParsedPeriod]) -> bool:
    """Return whether the months of one year are listed from October into January, as in a fiscal year."""
    months = list(dict.fromkeys(period.month for period in periods if period.month))
    return months[:4] == [FIRST_FISCAL_MONTH, 11, 12, 1]


def _parse_year(digits: str | None) -> int:
    """Return the Common Era year for two or four digits of either era, or 0 if there is none."""
    if digits and int(digits) < _SHORT_BUDDHIST_FROM:  # a short Common Era year, as in Jan-22
        return 2000 + int(digits)
    return read_year_cell(digits or "") or 0
