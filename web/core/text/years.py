"""Writes years in the reader's era: the Buddhist Era in Thai and the Common Era in English.

Official documents, exports, URLs and stored text keep the Buddhist Era. An export that shares labels with a page builds
them inside `export_years`.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from typing import Final

from flask import Flask
from flask_babel import gettext as _

from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.core.fiscal_years import to_buddhist_year, to_common_year

_COMMON_BY_BUDDHIST: Final = {str(year): str(to_common_year(year)) for year in range(2400, 2800)}
_NUMBER: Final = re.compile(r"\d+")
_IS_EXPORT: Final = ContextVar("is_export", default=False)


@contextmanager
def export_years() -> Iterator[None]:
    """Write years as files and commands do: labels and titles in the Buddhist Era, and short dates with two digits."""
    token = _IS_EXPORT.set(True)
    try:
        yield
    finally:
        _IS_EXPORT.reset(token)


def uses_common_era() -> bool:
    """Return whether the current output is an English page or message."""
    return language() != "th" and not _IS_EXPORT.get()


def reader_year(common_year: int) -> int:
    """Return a Common Era year in the reader's era."""
    return common_year if uses_common_era() else to_buddhist_year(common_year)


def format_year(year: int | str | None) -> str:
    """Format a Buddhist Era year: 2570 is "2027" in English and "2570" in Thai.

    None gives "". Any other value stays as it is, so a form can show what was typed, in either era.
    """
    text = "" if year is None else str(year)
    return _COMMON_BY_BUDDHIST.get(text, text) if uses_common_era() else text


def format_years_in(text: str) -> str:
    """Format the Buddhist Era years in a date, period or list of years. Do not pass text with other numbers."""
    return _NUMBER.sub(lambda number: format_year(number[0]), text)


def format_fiscal_year(year: int | str | None) -> str:
    """Format a Buddhist Era fiscal year: 2570 is "FY 2027" in English and "2570" in Thai."""
    text = format_year(year)
    return str(_("FY %(year)s", year=text)) if text and uses_common_era() else text


def year_range(first: int | str, last: int | str) -> str:
    """Format a range of Buddhist Era years: "2028–2032" in English and "2571–2575" in Thai."""
    return f"{format_year(first)}–{format_year(last)}"


def official_years(first: int | str, last: int | str | None = None) -> str:
    """Return "B.E. 2571–2575" for an English page header, and "" in Thai, where the title already has these years."""
    if language() == "th":
        return ""
    return str(_("B.E. %(year)s", year=f"{first}–{last}" if last and str(last) != str(first) else first))


def fiscal_year_label(common_year: int) -> str:
    """Label a year of a plan's budget: 2027 is "FY 2027" in English and "พ.ศ. 2570" in Thai."""
    return format_fiscal_year(to_buddhist_year(common_year)) if uses_common_era() else year_label(common_year)


def year_label(common_year: int) -> str:
    """Label a Common Era year, as plan content stores it: 2027 is "2027" in English and "พ.ศ. 2570" in Thai."""
    return str(common_year) if uses_common_era() else with_era(str(to_buddhist_year(common_year)))


def with_era(years: str) -> str:
    """Label Buddhist Era years: "2569, 2570" is "2026, 2027" in English and "พ.ศ. 2569, 2570" in Thai."""
    return format_years_in(years) if uses_common_era() else str(_("B.E. %(year)s", year=years))


def install_years(app: Flask) -> None:
    """Register the functions as template filters and globals."""
    app.jinja_env.filters.update(year=format_year, fiscal_year=format_fiscal_year, year_label=year_label)
    app.jinja_env.globals.update(year_range=year_range, official_years=official_years)
