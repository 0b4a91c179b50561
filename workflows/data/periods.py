"""Periods as text in the Common Era: `2022`, `2022-Q4`, `2022-12` and `2022-12-31`.

Periods of one kind sort by their text. Fiscal year `2022` runs from October 2021 to September 2022.
"""

from __future__ import annotations

import datetime as dt
import re
from enum import StrEnum
from functools import lru_cache
from typing import Final

from saanphaen.workflows.data.errors import InvalidPeriod, PeriodMismatch


class PeriodKind(StrEnum):
    """The length and calendar of a period, from the longest to the shortest."""

    YEAR = "year"
    FISCAL_YEAR = "fiscal_year"
    QUARTER = "quarter"
    FISCAL_QUARTER = "fiscal_quarter"
    MONTH = "month"
    DAY = "day"


YEARLY: Final = (PeriodKind.FISCAL_YEAR, PeriodKind.YEAR)
_MONTHS_PER_PERIOD: Final = {"year": 12, "fiscal_year": 12, "quarter": 3, "fiscal_quarter": 3, "month": 1}
_PERIOD: Final = re.compile(r"(?:1[89]|2[01])\d\d(?:-(Q[1-4])|-(0[1-9]|1[0-2])(-\d\d)?)?", re.ASCII)


def is_fiscal(kind: str) -> bool:
    """Return whether a kind of period follows the fiscal year."""
    return kind in {PeriodKind.FISCAL_YEAR, PeriodKind.FISCAL_QUARTER}


@lru_cache(maxsize=4096)
def period_kind_of(period: str, *, fiscal: bool = False) -> PeriodKind:
    """Return the kind of a period, or raise `InvalidPeriod`. Months and days are never fiscal."""
    match = _PERIOD.fullmatch(period)
    if match is None:
        raise InvalidPeriod(field="period", period=period)
    quarter, month, day = match.groups()
    if day:
        try:
            dt.date.fromisoformat(period)
        except ValueError:
            raise InvalidPeriod(field="period", period=period) from None
        return PeriodKind.DAY
    if month:
        return PeriodKind.MONTH
    if quarter:
        return PeriodKind.FISCAL_QUARTER if fiscal else PeriodKind.QUARTER
    return PeriodKind.FISCAL_YEAR if fiscal else PeriodKind.YEAR


def ordinal(period: str, kind: str) -> int:
    """Return a number that grows by one from each period of a kind to the next."""
    if kind == PeriodKind.DAY:
        return dt.date.fromisoformat(period).toordinal()
    return int(period[:4]) * (12 // _MONTHS_PER_PERIOD[kind]) + int(period[5:].lstrip("Q") or 1) - 1


def shift_period(period: str, kind: str, steps: int = 1) -> str:
    """Return the period that is some steps later, or earlier if `steps` is negative."""
    return _from_ordinal(ordinal(period, kind) + steps, kind)


@lru_cache(maxsize=4096)
def first_day(period: str, kind: str) -> dt.date:
    """Return the day on which a period begins."""
    if kind == PeriodKind.DAY:
        return dt.date.fromisoformat(period)
    offset = 3 if is_fiscal(kind) else 0  # The fiscal year begins three months before the calendar year.
    year, month = divmod(ordinal(period, kind) * _MONTHS_PER_PERIOD[kind] - offset, 12)
    return dt.date(year, month + 1, 1)


def last_day(period: str, kind: str) -> dt.date:
    """Return the day on which a period ends."""
    return first_day(shift_period(period, kind), kind) - dt.timedelta(days=1)


def period_containing(day: dt.date, kind: str) -> str:
    """Return the period of a kind in which a day falls."""
    if kind == PeriodKind.DAY:
        return day.isoformat()
    offset = 3 if is_fiscal(kind) else 0  # The fiscal year begins three months before the calendar year.
    return _from_ordinal((day.year * 12 + day.month - 1 + offset) // _MONTHS_PER_PERIOD[kind], kind)


def require_period_kind(period: str, kind: str, *, fiscal: bool = False) -> None:
    """Raise `PeriodMismatch` unless a period is of this kind. `fiscal` says that it was stated as a fiscal one."""
    actual_kind = period_kind_of(period, fiscal=fiscal or is_fiscal(kind))
    if actual_kind != kind:
        nearest = period_containing(last_day(period, actual_kind), kind)
        message = f"The period {period} does not fit a series by {kind.replace('_', ' ')}. The nearest is {nearest}."
        raise PeriodMismatch(message, field="period", period=period, kind=str(kind), nearest=nearest)


def _from_ordinal(number: int, kind: str) -> str:
    if kind == PeriodKind.DAY:
        return dt.date.fromordinal(number).isoformat()
    year, part = divmod(number, 12 // _MONTHS_PER_PERIOD[kind])
    return {12: f"{year}", 3: f"{year}-Q{part + 1}", 1: f"{year}-{part + 1:02}"}[_MONTHS_PER_PERIOD[kind]]
