"""Explains how a period is counted for an area, day off by day off: behind `saanphaen clocks explain` and pages."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from sqlalchemy.orm import Session

from workflows.core.calendar import Calendar, DayOff, Unit, count, read_calendar, shipped_calendar
from workflows.deadlines.due_dates.errors import UnitRefused
from workflows.organization.geography import areas_of_place


@dataclass(frozen=True, slots=True, kw_only=True)
class Explanation:
    """A counted period: its sum, line by line."""

    start: dt.date
    days: int
    unit: Unit
    area: str
    due: dt.date
    counted: int
    """Days counted towards the period, without sign: as many as were asked for."""
    skipped: tuple[DayOff, ...]
    """Days off that were passed over, or across which the end ran, in the order of counting."""
    provisional: bool
    """Whether it reaches beyond the days for which holidays are announced."""

    def as_json(self) -> dict[str, object]:
        """Return it for machines: due date, counted days, skipped days with their names and sources."""
        return {
            "due": self.due.isoformat(),
            "counted": self.counted,
            "skipped": [{"date": day.date.isoformat(), "name": day.name, "source": day.source} for day in self.skipped],
        }


def explain(session: Session | None, start: dt.date, days: int, unit: Unit | str, area: str) -> Explanation:
    """Count a period from a day in an area and explain it; without a session by the shipped calendar.

    Args:
        session: Of a database whose calendar counts, or None.
        start: The day of the event; it is not counted.
        days: How many, backwards where negative.
        unit: `working`, `calendar`, `months` or `years`.
        area: A province (`TH-50`), Bangkok (`TH-10`), region (`NORTH`), cluster (`NU1`) or the nation (`TH`).

    Raises:
        UnknownUnit: No area has this code.
        UnitRefused: The period is in none of these.
        PeriodTooLong: It reaches further than a hundred years.
    """
    try:
        counted_in = Unit(unit)
    except ValueError as error:
        raise UnitRefused(
            f"Expected working or calendar days, months or years, but got {unit!r}.", unit=str(unit)
        ) from error
    areas = areas_of_place(area)
    calendar = shipped_calendar(areas) if session is None else read_calendar(session, areas)
    return counted(calendar, start, days, counted_in, area)


def counted(calendar: Calendar, start: dt.date, days: int, unit: Unit, area: str) -> Explanation:
    """Count a period by a calendar and explain it."""
    found = count(start, days, unit, calendar.days_off)
    return Explanation(
        start=start,
        days=days,
        unit=unit,
        area=area,
        due=found.due,
        counted=found.counted,
        skipped=found.skipped,
        provisional=calendar.not_announced(start, found.due),
    )
