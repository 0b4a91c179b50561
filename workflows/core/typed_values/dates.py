"""Parses dates in the Buddhist or common era, with Thai digits, and with named or numeric months."""

from __future__ import annotations

import datetime as dt
import re
from calendar import monthrange
from dataclasses import dataclass
from typing import Final

from typing_extensions import override

from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.thai import MONTHS, SHORT_MONTHS, canonical
from saanphaen.workflows.core.typed_values.time_zones import thai_day
from saanphaen.workflows.core.typed_values.weekdays import WEEKDAY

_THAI_ABBREVIATIONS: Final = tuple(name.replace(".", "") for name in SHORT_MONTHS)
_ENGLISH: Final = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_FULL_NAME: Final = "|".join(MONTHS).replace("ฎ", "[ฎฏ]")
_SPOKEN_NAME: Final = re.sub("คม|ยน|พันธ์", "", _FULL_NAME)  # มกรา, กุมภา, เมษา
_DOTTED_NAME: Final = "|".join(re.escape(name.removesuffix(".")) for name in SHORT_MONTHS)
_LOOSELY_DOTTED_NAME: Final = _DOTTED_NAME.replace(r"\.", r"\.? ?")  # มค, ม. ค
# Thai has no spaces between words, so a short name must stand alone, have its point or precede a number.
# Matches the month in `มีนา 2569` (March 2569), or before "B.E.", a dash or "to".
_SHORT_NAME_IN_DATE: Final = rf"(?:{_SPOKEN_NAME})(?=[ _-]*(?:\d|พ\.ศ)|[-–]|ถึง)"
# Matches `มีนา` or `มีค` (Mar) as a word of its own, or after "month", "to" or "end of".
_SHORT_NAME_ALONE: Final = (
    rf"(?:(?<![ก-๙])|(?<=เดือน)|(?<=ถึง)|(?<=สิ้น))(?<![ก-๙]\.)(?:{_SPOKEN_NAME}|{_LOOSELY_DOTTED_NAME})(?![ก-๙])\.?"
)
# Matches `มี.ค.` (Mar), unless it continues another abbreviation.
_ABBREVIATED_NAME: Final = rf"(?<![ก-๙]\.)(?:{_DOTTED_NAME})(?![ก-๙])\.?"
# Matches `Mar`, `Sept.` or `march`.
_ENGLISH_NAME: Final = (
    r"(?i:(?<![a-z])(?:jan(?:uary)?|feb(?:ruary)?|mar(?:ch)?|apr(?:il)?|may|june?|july?|aug(?:ust)?"
    r"|sep(?:t|tember)?|oct(?:ober)?|nov(?:ember)?|dec(?:ember)?)(?![a-z])\.?)"
)
MONTH_NAME: Final = rf"(?:{_FULL_NAME}|{_SHORT_NAME_IN_DATE}|{_SHORT_NAME_ALONE}|{_ABBREVIATED_NAME}|{_ENGLISH_NAME})"
"""Part of a pattern: a month within a text, such as `มีนาคม` (March), `มี.ค.` or `Mar`. See `month_number`."""
PLAIN_MONTH_NAME: Final = f"(?:{_FULL_NAME}|{'|'.join(_THAI_ABBREVIATIONS)})"
"""Part of a pattern: a Thai month in a heading whose points and spaces were removed."""
_TIME: Final = r"(?P<time>(?:T|,? (?:at |@ |เวลา ?)?)\d{1,2}[:.]\d{2}.*)?"
_ISO: Final = re.compile(rf"(\d{{4}})(?:([-/.])(\d{{1,2}})\2(\d{{1,2}})|(\d{{2}})(\d{{2}})){_TIME}")
_NUMBERS: Final = re.compile(
    rf"(?:(?:{WEEKDAY}|วันที่),? ?)?(\d{{1,2}})\s*[/.\- ]\s*(\d{{1,2}})\s*[/.\- ]\s*(\d{{4}}|\d{{2}}){_TIME}"
)
_ERA: Final = r"(?:พุทธศักราช|คริสต์ศักราช|[พค]\.?\s*ศ\.?)?\s*"
_NAME: Final = r"([ก-๙a-z][ก-๙a-z. ]*?)"
_DATE_WITH_MONTH_NAME: Final = re.compile(
    rf"\D*?(\d{{1,2}})(?:st|nd|rd|th)?[\s\-/]*{_NAME}[\s\-/]*{_ERA}(\d{{4}}|\d{{2}}){_TIME}", re.IGNORECASE
)
_AMERICAN: Final = re.compile(
    rf"(?:[a-z]+,? )?([a-z]+)\.? (\d{{1,2}})(?:st|nd|rd|th)?,? (\d{{4}}){_TIME}", re.IGNORECASE
)
_MONTH_ONLY: Final = re.compile(rf"(?:เดือน\s*)?{_NAME}[\s\-/]*{_ERA}(\d{{4}}|\d{{2}})", re.IGNORECASE)
_YEAR_ONLY: Final = re.compile(rf"(?:ปี(?!งบ)\s*)?{_ERA}(\d{{4}})")
_SAME_SOUND: Final = str.maketrans("ฏดณ", "ฎฎน")  # common misspellings, such as กรกฏาคม
_MIN_MONTH_NAME_LENGTH: Final = 4  # The length of a spoken form such as "เมษา".
_MAX_LENGTH: Final = 60  # "วันพฤหัสบดีที่ 30 กันยายน พ.ศ. 2570" and some blanks
BUDDHIST_FROM: Final = 2400  # Years from this one onwards are in the Buddhist era.
_CENTURY: Final = 100
# "69" means B.E. 2569 and "26" means 2026. This rule is unambiguous until B.E. 2583.
_SHORT_BUDDHIST_FROM: Final = 40


@dataclass(frozen=True, slots=True)
class PartialDate:
    """A date that is known to the day, the month or only the year, as its first and last possible day."""

    first: dt.date
    last: dt.date

    @classmethod
    def of_month(cls, year: int, month: int) -> PartialDate:
        """Return all days of a month."""
        return cls(dt.date(year, month, 1), dt.date(year, month, monthrange(year, month)[1]))

    @override
    def __str__(self) -> str:
        if self.first == self.last:
            return self.first.isoformat()
        return f"{self.first:%Y-%m}" if self.first.month == self.last.month else f"{self.first:%Y}"


def read_date(text: str, *, month_first: bool = False) -> dt.date | None:
    """Return the date in a text, or None if the text is not a date.

    Args:
        text: `2026-04-13`, `13/4/2569`, `๑๓ เม.ย. ๖๙`, `วันจันทร์ที่ 13 เมษายน พ.ศ. 2569`, `13-Apr-26`, `20260413`.
        month_first: Whether numeric dates are written as `4/13/2026` instead of `13/4/2026`.
    """
    text = canonical(text)
    if len(text) > _MAX_LENGTH:
        return None
    month: int | None
    if match := _ISO.fullmatch(text):
        year = match[1]
        month = int(match[3] or match[5])
        day = match[4] or match[6]
    elif match := _NUMBERS.fullmatch(text):
        year = match[3]
        month = int(match[1 if month_first else 2])
        day = match[2 if month_first else 1]
    elif match := _DATE_WITH_MONTH_NAME.fullmatch(text):
        year = match[3]
        month = month_number(match[2])
        day = match[1]
    elif match := _AMERICAN.fullmatch(text):
        year = match[3]
        month = month_number(match[1])
        day = match[2]
    else:
        return None
    date = _date(int(year), month, int(day)) if month else None
    return thai_day(date, match["time"]) if date and match["time"] else date


def read_month_or_year(text: str) -> PartialDate | None:
    """Return the days of a month or a year, such as `ก.ย. 2570`. The text must be canonical."""
    if len(text) > _MAX_LENGTH:
        return None
    if (match := _MONTH_ONLY.fullmatch(text)) and (month := month_number(match[1])):
        first = _date(int(match[2]), month, 1)
        return PartialDate.of_month(first.year, month) if first else None
    if (match := _YEAR_ONLY.fullmatch(text)) and (first := _date(int(match[1]), 1, 1)):
        return PartialDate(first, dt.date(first.year, 12, 31))
    return None


def common_era(day: dt.date) -> dt.date | None:
    """Convert a date that may have a Buddhist year to the common era. Return None if it does not exist."""
    return _date(day.year, day.month, day.day)


def month_number(word: str) -> int | None:
    """Return the number of a month by its name: มกราคม, ม.ค., เมษา, Jan."""
    plain = word.replace(".", "").replace(" ", "").lower().translate(_SAME_SOUND)
    for names in (MONTHS, _THAI_ABBREVIATIONS):
        if plain in names:
            return names.index(plain) + 1
    prefix_matches = [
        number
        for number, name in enumerate(MONTHS, 1)
        if len(plain) >= _MIN_MONTH_NAME_LENGTH and name.startswith(plain)
    ]
    if prefix_matches:
        return prefix_matches[0]
    return _ENGLISH.index(plain[:3]) + 1 if plain[:3] in _ENGLISH else None


def is_buddhist(year: int) -> bool:
    """Return whether a year of two or four digits is in the Buddhist era."""
    return year >= BUDDHIST_FROM or _SHORT_BUDDHIST_FROM <= year < _CENTURY


def _date(year: int, month: int, day: int) -> dt.date | None:
    full_year = year
    if year < _CENTURY:
        full_year += 2500 if is_buddhist(year) else 2000
    try:
        return dt.date(to_common_year(full_year) if full_year >= BUDDHIST_FROM else full_year, month, day)
    except ValueError:
        return None
