"""Dates of a cycle's calendar as diagrams write them: `cycle:draft`, or days from it, `cycle:draft:working-days:-5`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from workflows.core.calendar import Period, Unit, read_period

CYCLE_DUE: Final = "cycle:"
"""Start of a due date that a cycle's calendar answers."""
_DAYS: Final = frozenset({Unit.WORKING, Unit.CALENDAR})


@dataclass(frozen=True, slots=True)
class CycleDate:
    """A step of the calendar, and how many days after it, where negative before it; None is the day itself."""

    step: str
    distance: Period | None = None


def read_cycle_date(text: object) -> CycleDate | None:
    """Return what a due date says of a cycle's calendar, None where it says another thing."""
    if not isinstance(text, str) or not text.startswith(CYCLE_DUE):
        return None
    named = text.removeprefix(CYCLE_DUE)
    step, _colon, distance = named.partition(":")
    period = read_period(distance)
    return CycleDate(step, period) if period is not None and period.unit in _DAYS else CycleDate(named)
