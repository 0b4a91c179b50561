"""Explains a due date by listing the ranges of counted days and the days off between them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from saanphaen.workflows.core.calendar.working_days import NonWorkingDay


@dataclass(frozen=True, slots=True)
class BreakdownRow:
    """A range of counted days with their first and last `numbers`, or one skipped `non_working_day`."""

    first: dt.date
    last: dt.date
    # Positions in the count: (1, 5) is the first to the fifth counted day.
    numbers: tuple[int, int] | None
    non_working_day: NonWorkingDay | None


def break_down_period(start: dt.date, due: dt.date, skipped: Sequence[NonWorkingDay]) -> Iterator[BreakdownRow]:
    """Yield the rows in counting order, which is backwards if the due date is before the start."""
    step = dt.timedelta(days=1 if due >= start else -1)
    days_off = {day_off.date: day_off for day_off in skipped}
    # A skipped start gets its own row, and the first working day after it is day 0.
    if start in days_off:
        number = -1
        day = start
    else:
        number = 0
        day = start + step
    range_start: tuple[dt.date, int] | None = None  # the first day of the current range, and its number
    while (due - day) / step >= 0:
        if day in days_off:
            if range_start is not None:
                yield BreakdownRow(range_start[0], day - step, numbers=(range_start[1], number), non_working_day=None)
                range_start = None
            yield BreakdownRow(day, day, numbers=None, non_working_day=days_off[day])
        else:
            number += 1
            range_start = range_start or (day, number)
        day += step
    if range_start is not None:
        yield BreakdownRow(range_start[0], due, numbers=(range_start[1], number), non_working_day=None)
