"""Converts years between the Common Era and the Buddhist Era, and finds fiscal years and their quarters.

A fiscal year runs from 1 October to 30 September and is named for the year in which it ends. Budgets and planning
cycles store it in the Buddhist Era (2570), while plan content and data store it in the Common Era (2027). A
`fiscal_year` in this module is in the Buddhist Era unless the function's name says "common".
"""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final, overload

if TYPE_CHECKING:
    from sqlalchemy import ColumnElement, SQLColumnExpression

FIRST_FISCAL_MONTH: Final = 10
_ERA_OFFSET: Final = 543
_COMMON_YEARS: Final = range(1857, 2200)
_SHORT_COMMON_YEARS: Final = range(40)
_SHORT_BUDDHIST_YEARS: Final = range(40, 100)


@overload
def to_buddhist_year(year: int) -> int: ...
@overload
def to_buddhist_year(year: SQLColumnExpression[int]) -> ColumnElement[int]: ...
def to_buddhist_year(year: int | SQLColumnExpression[int]) -> int | ColumnElement[int]:
    """Convert a year of the Common Era, or an SQL expression for one, to the Buddhist Era."""
    return year + _ERA_OFFSET


@overload
def to_common_year(year: int) -> int: ...
@overload
def to_common_year(year: SQLColumnExpression[int]) -> ColumnElement[int]: ...
def to_common_year(year: int | SQLColumnExpression[int]) -> int | ColumnElement[int]:
    """Convert a year of the Buddhist Era, or an SQL expression for one, to the Common Era."""
    return year - _ERA_OFFSET


def from_either_era(year: int) -> int:
    """Return a typed year in the Buddhist Era: 2570, 70, 2027 and 27 are all 2570. Other numbers stay unchanged."""
    if year in _SHORT_BUDDHIST_YEARS:
        return 2500 + year
    if year in _SHORT_COMMON_YEARS:
        return to_buddhist_year(2000 + year)
    return to_buddhist_year(year) if year in _COMMON_YEARS else year


def buddhist_year(day: dt.date) -> int:
    """Return the calendar year of a day in the Buddhist Era."""
    return to_buddhist_year(day.year)


def fiscal_year(day: dt.date) -> int:
    """Return the fiscal year of a day in the Buddhist Era."""
    return to_buddhist_year(common_fiscal_year(day))


def common_fiscal_year(day: dt.date) -> int:
    """Return the fiscal year of a day in the Common Era."""
    return fiscal_year_of_month(day.year, day.month)


def fiscal_year_of_month(calendar_year: int, month: int) -> int:
    """Return the fiscal year of a month of a calendar year, in the same era."""
    return calendar_year + 1 if month >= FIRST_FISCAL_MONTH else calendar_year


def calendar_year_of_month(year: int, month: int) -> int:
    """Return the calendar year of a month of a fiscal year, in the same era."""
    return year - 1 if month >= FIRST_FISCAL_MONTH else year


def fiscal_year_start(year: int) -> dt.date:
    """Return the 1 October on which a fiscal year begins."""
    return dt.date(to_common_year(year) - 1, FIRST_FISCAL_MONTH, 1)


def fiscal_year_end(year: int) -> dt.date:
    """Return the 30 September on which a fiscal year ends."""
    return dt.date(to_common_year(year), 9, 30)


def fiscal_month(month: int) -> int:
    """Return the position of a calendar month in the fiscal year: 1 for October and 12 for September."""
    return (month - FIRST_FISCAL_MONTH) % 12 + 1


def fiscal_month_end(year: int, position: int) -> dt.date:
    """Return the last day of the month at a position in a fiscal year, where October is 1."""
    years_later, months_later = divmod(FIRST_FISCAL_MONTH - 1 + position, 12)
    next_month = dt.date(fiscal_year_start(year).year + years_later, months_later + 1, 1)
    return next_month - dt.timedelta(days=1)


def fiscal_quarter(month: int) -> int:
    """Return the fiscal quarter of a calendar month: 1 for October to December and 4 for July to September."""
    return (fiscal_month(month) - 1) // 3 + 1
