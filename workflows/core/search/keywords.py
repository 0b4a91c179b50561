"""Spells out dates and years in the ways in which users type them."""

from __future__ import annotations

import datetime as dt
import re
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year, to_common_year
from saanphaen.workflows.core.thai import MONTHS, SHORT_MONTHS, to_arabic_digits

_COMMON_YEAR: Final = re.compile(r"(?<!\d)20\d\d(?!\d)")
_BUDDHIST_YEAR: Final = re.compile(r"(?<!\d)2[56]\d\d(?!\d)")


def date_keywords(day: dt.date | None) -> str:
    """Return a date in both languages and eras, with the month as a name and as a number."""
    if day is None:
        return ""
    buddhist_year = to_buddhist_year(day.year)
    years = (buddhist_year, buddhist_year % 100, day.year)
    numeric = " ".join(f"{day.day}/{day.month}/{year} {day:%d/%m}/{year}" for year in years)
    return f"{day.day}{MONTHS[day.month - 1]} {day.day}{SHORT_MONTHS[day.month - 1]} {day:%B} {day} {numeric}"


def common_era_years(text: str) -> str:
    """Return the Buddhist years of a text in the Common Era."""
    return " ".join(str(to_common_year(int(year))) for year in _BUDDHIST_YEAR.findall(to_arabic_digits(text)))


def era_variants(text: str) -> list[str]:
    """Return a search text and, if it has Common Era years, the same text with the Buddhist years of stored titles."""
    converted = _COMMON_YEAR.sub(lambda year: str(to_buddhist_year(int(year[0]))), text)
    return [text] if converted == text else [text, converted]
