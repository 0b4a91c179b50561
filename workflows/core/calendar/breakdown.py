"""A counted period line by line: stretches of days that count, numbered, and each day off between them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from workflows.core.calendar.working_days import DayOff


@dataclass(frozen=True, slots=True)
class SumLine:
    """Days that count, from one number to another, or one day off that does not."""

    first: dt.date
    last: dt.date
    numbers: tuple[int, int] | None
    day_off: DayOff | None


def lines_of(start: dt.date, due: dt.date, skipped: Sequence[DayOff]) -> Iterator[SumLine]:
    """Yield the lines of a count in its order: forwards, or backwards where it is due before its start."""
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
