"""FEEL functions for working days. They extend DMN, and use the calendar that the application supplies.

`unit` is the organisational unit, such as a province, whose holidays apply. `run` is the current evaluation.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from typing import Any, Final

from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.errors import FeelError
from saanphaen.engine.feel.far_dates import FarDate, FarMoment
from saanphaen.engine.feel.numeric import Number, to_whole_number
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.values import Value

LIBRARY: Final = Library()
ADD: Final = "working days: add"
"""The key in a `functions` mapping for the function `(date, count, unit)` that implements `add working days`."""
BETWEEN: Final = "working days: between"
"""The key in a `functions` mapping for the function `(start, end, unit)` that implements `working days between`."""

_MAX_DAYS: Final = 36_525  # One hundred years.
_COST: Final = 20  # The steps of the evaluation budget that each call uses.
_DAY: Final = "date | date and time"


@LIBRARY.add("add working days", f"date: {_DAY}", "n: number", "unit: string")
def add_working_days(run: Evaluation, date: dt.date, n: Number, unit: str) -> dt.date | None:
    """Add `n` working days of a unit's calendar to a date. A negative `n` counts back, and 0 keeps the date.

    The result is null if `n` has a fraction, or exceeds 36,525 in either direction.
    """
    count = to_whole_number(n)
    day = _local_date(run, date)
    if count is None or abs(count) > _MAX_DAYS or day is None:
        return None
    result_date: dt.date = _calendar_function(run, ADD)(day, count, unit)
    return result_date


@LIBRARY.add("working days between", f"start: {_DAY}", f"end: {_DAY}", "unit: string")
def working_days_between(run: Evaluation, start: dt.date, end: dt.date, unit: str) -> int | None:
    """Count a unit's working days after `start`, up to and including `end`. An earlier `end` counts negative."""
    first = _local_date(run, start)
    last = _local_date(run, end)
    if first is None or last is None:
        return None
    day_count: int = _calendar_function(run, BETWEEN)(first, last, unit)
    return day_count


def _calendar_function(run: Evaluation, name: str) -> Callable[..., Any]:
    run.spend(_COST)
    function = (run.functions or {}).get(name)
    if function is None:
        raise FeelError("Expected a calendar of working days (port `working_days`), but the engine has none")
    return function


def _local_date(run: Evaluation, value: Value) -> dt.date | None:
    """Return a value's date in the engine's time zone, or None if its year is beyond the range of any calendar."""
    if isinstance(value, FarDate | FarMoment):
        return None
    if isinstance(value, dt.datetime):
        value = (value if value.tzinfo is None else value.astimezone(run.zone)).date()
    day: dt.date = value
    return day
