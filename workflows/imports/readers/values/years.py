"""Parses the years in headings and cells, such as ปี 2571, พ.ศ. ๒๕๗๑, ปี 71, 2569* and FY2027.

ปี means "year". พ.ศ. marks the Buddhist Era, which is 543 years ahead of the Common Era.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.thai import canonical, expand_short_year
from saanphaen.workflows.core.typed_values.dates import BUDDHIST_FROM, MONTH_NAME
from saanphaen.workflows.imports.readers.sheets import Value, format_cell_value, normalize_full_width

_YEAR: Final = re.compile(
    r"(?:งบประมาณ|แผน|ปี|พ\.?ศ\.?|ค\.?ศ\.?|fy|year)*(?P<year>\d{4}|(?<=\D)\d{2})(?:\*+|\(.*\)|บาท)?", re.IGNORECASE
)
YEAR_PREFIX: Final = r"(?:(?:ประจำ)?ปี(?:งบประมาณ|งบฯ?\.?|การศึกษา|เพาะปลูก|การผลิต)?|พ\.? ?ศ\.?|ค\.? ?ศ\.?|fy|year)"
"""A pattern for the words that precede a year."""
# Matches `ปี 2571` (year 2571) or `FY71`. In ข้าวนาปี (main-season rice), ปี is part of the crop's name.
_YEAR_WITH_PREFIX: Final = rf"(?<!ข้าวนา)(?:{YEAR_PREFIX}\s*){{1,3}}(?P<called>\d{{4}}|[4-9]\d)"
# Matches `2571` or `2028`, unless it continues a number.
_BARE_YEAR: Final = r"(?<![\d,.])(?P<bare>(?:25|20|19)\d\d)"
# Matches the end of a range, such as `-2575` or ` ถึงปี 75` (to year 75), but not the day in ` - 20 ก.พ. 2568` (20 Feb).
_RANGE_END: Final = (
    rf"\s*(?:[-–—]|ถึง)\s*(?:{YEAR_PREFIX}\s*){{0,3}}(?P<last>\d{{4}}|\d\d(?! ?{MONTH_NAME}|/\d\d?/))(?![\d,])"
)
# Matches a year with what belongs to it: `2571.0`, the date `2028-03-31`, the season `2571/72` or `2571-2575`.
_YEARS_IN_TEXT: Final = re.compile(
    rf"(?:{_YEAR_WITH_PREFIX}|{_BARE_YEAR})(?:\.0+)?(?!\d|,\d)(?:-\d\d-\d\d|/\d\d(?:\d\d)?|{_RANGE_END})?",
    re.IGNORECASE,
)
_GROUPED: Final = re.compile(r"(?<=^2)[, ](?=[05]\d\d(?:\.0+)?\*?$)")  # A thousands separator, as in 2,571.
_SHORT: Final = re.compile(r"[4-9]\d\**")
_MAX_LENGTH: Final = 60
MAX_YEARS_APART: Final = 5
"""A year that is further from the data is no slip of the pen, but has another meaning, such as the year of a law."""
_MIN_YEAR = 1900
_MAX_YEAR = 2199


def read_year(value: Value) -> int | None:
    """Return the common era year in a cell.

    A fiscal year is the year in which it ends. A two-digit year is in the Buddhist era.
    """
    text = "".join(canonical(format_cell_value(value)).split())
    match = _YEAR.fullmatch(text) if len(text) <= _MAX_LENGTH else None
    if match is None:
        return None
    year = expand_short_year(int(match["year"]))
    if year >= BUDDHIST_FROM:
        year = to_common_year(year)
    return year if _MIN_YEAR <= year <= _MAX_YEAR else None


def read_year_cell(text: str) -> int | None:
    """Parse a cell that holds only a year, in which a bare 68 is also accepted."""
    return read_year(f"ปี{text}" if _SHORT.fullmatch(canonical(text).strip()) else text)


def short_year_of_sheet(name: str | None, stated_year: int, titles: Iterable[str]) -> int | None:
    """Return the year of a sheet with a name such as `66`, if it is near the year that a title states.

    Sheets have numbers too, so such a name can contradict a title, but gives no year by itself. A number that one of
    the `titles` has too is that of the table.
    """
    number = canonical(name or "")
    if not _SHORT.fullmatch(number) or any(number in re.findall(r"\d+", canonical(title)) for title in titles):
        return None
    year = read_year_cell(number)
    return year if year and abs(year - stated_year) <= MAX_YEARS_APART else None


def split_years(text: str) -> tuple[list[int], str]:
    """Return the years in a heading or title, and the remaining text. Ranges are expanded."""
    years: list[int] = []

    def collect_years(match: re.Match[str]) -> str:
        first = read_year(f"ปี{match['called'] or match['bare']}")
        if first is None:
            return match[0]
        century = (match["called"] or match["bare"])[: -len(match["last"] or "")]  # 2019-20 ends in 2020
        last = read_year(f"ปี{century}{match['last']}") if match["last"] else None
        years.extend(range(first, max(first, last or first) + 1))
        return " "

    text = _GROUPED.sub("", canonical(normalize_full_width(text)))
    rest = _YEARS_IN_TEXT.sub(collect_years, f"ปี{text}" if _SHORT.fullmatch(text) else text)
    return list(dict.fromkeys(years)), " ".join(rest.replace("( )", " ").split())
