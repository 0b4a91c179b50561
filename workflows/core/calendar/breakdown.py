"""Explains a due date by listing the ranges of counted days and the days off between them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from workflows.core.calendar.working_days import DayOff


@dataclass(frozen=True, slots=True)
class SumLine:
    """A range of counted days with their first and last `numbers`, or one skipped `day_off`."""

    first: dt.date
    last: dt.date
    numbers: tuple[int, int] | None
    day_off: DayOff | None


def lines_of(start: dt.date, due: dt.date, skipped: Sequence[DayOff]) -> Iterator[SumLine]:
    """Yield the rows in counting order, which is backwards if the due date is before the start."""
    step = dt.timedelta(days=1 if due >= start else -1)
    off = {day.date: day for day in skipped}
    number, begins, day = (0, None, start + step) if start not in off else (-1, None, start)
    while (due - day) / step >= 0:
        if day in off:
            if begins is not None:
                yield SumLine(begins[0], day - step, (begins[1], number), None)
                begins = None
            yield SumLine(day, day, None, off[day])
        else:
            number += 1
            begins = begins or (day, number)
        day += step
    if begins is not None:
        yield SumLine(begins[0], due, (begins[1], number), None)
