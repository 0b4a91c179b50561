"""Writes years in the reader's era: the Buddhist Era in Thai and the Common Era in English.

These functions are for pages and messages. Official documents, exports, URLs and stored text keep the Buddhist Era.
"""

from __future__ import annotations

from typing import Final

from flask import Flask
from flask_babel import gettext as _

from web.core.text.template_texts import language
from workflows.core.fiscal_years import to_buddhist_year, to_common_year

_COMMON_BY_BUDDHIST: Final = {str(year): str(to_common_year(year)) for year in range(2400, 2800)}


def format_year(year: int | str | None) -> str:
    """Format a Buddhist Era year: 2570 is "2027" in English and "2570" in Thai.

    None gives "". Any other value stays as it is, so a form can show what was typed, in either era.
    """
    text = "" if year is None else str(year)
    return text if language() == "th" else _COMMON_BY_BUDDHIST.get(text, text)


def format_fiscal_year(year: int | str | None) -> str:
    """Format a Buddhist Era fiscal year: 2570 is "FY 2027" in English and "2570" in Thai."""
    text = format_year(year)
    return text if language() == "th" or not text else str(_("FY %(year)s", year=text))


def year_range(first: int | str, last: int | str) -> str:
    """Format a range of Buddhist Era years: "2028–2032" in English and "2571–2575" in Thai."""
    return f"{format_year(first)}–{format_year(last)}"


def official_years(first: int | str, last: int | str | None = None) -> str:
    """Return "B.E. 2571–2575" for an English page header, and "" in Thai, where the title already has these years."""
    if language() == "th":
        return ""
    return str(_("B.E. %(year)s", year=f"{first}–{last}" if last and str(last) != str(first) else first))


def year_label(common_year: int) -> str:
    """Label a Common Era year, as plan content stores it: 2027 is "2027" in English and "พ.ศ. 2570" in Thai."""
    return buddhist_year_label(common_year) if language() == "th" else str(common_year)


def buddhist_year_label(common_year: int) -> str:
    """Label a Common Era year in the Buddhist Era in both languages, for exports: 2027 is "B.E. 2570"."""
    return str(_("B.E. %(year)s", year=to_buddhist_year(common_year)))


def install_years(app: Flask) -> None:
    """Register the functions as template filters and globals."""
    app.jinja_env.filters.update(year=format_year, fiscal_year=format_fiscal_year, year_label=year_label)
    app.jinja_env.globals.update(year_range=year_range, official_years=official_years)
