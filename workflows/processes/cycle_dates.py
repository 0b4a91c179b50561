"""Parses due dates that refer to a cycle's calendar, such as `cycle:draft` or `cycle:draft:working-days:-5`."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.calendar import CalendarPeriod, Unit, read_period

CYCLE_DUE: Final = "cycle:"
"""The prefix of a due date that is looked up in a cycle's calendar."""
_DAYS: Final = frozenset({Unit.WORKING, Unit.CALENDAR})


@dataclass(frozen=True, slots=True)
class CycleDate:
    """A calendar step and an offset from its date. A negative `distance` is earlier, and None means no offset."""

    step: str
    distance: CalendarPeriod | None = None


def read_cycle_date(text: object) -> CycleDate | None:
    """Parse a due date that refers to a cycle's calendar. Return None for any other value."""
    if not isinstance(text, str) or not text.startswith(CYCLE_DUE):
        return None
    reference = text.removeprefix(CYCLE_DUE)
    step, _colon, distance = reference.partition(":")
    period = read_period(distance)
    return CycleDate(step, period) if period is not None and period.unit in _DAYS else CycleDate(reference)
