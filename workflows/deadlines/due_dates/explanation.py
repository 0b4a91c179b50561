"""Explains the calculation of a period, with each skipped day, for pages and `saanphaen clocks explain`."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import Calendar, NonWorkingDay, Unit, count, read_calendar, shipped_calendar
from saanphaen.workflows.core.places.geography import areas_of_place
from saanphaen.workflows.deadlines.due_dates.errors import UnitRefused


@dataclass(frozen=True, slots=True, kw_only=True)
class Explanation:
    """The calculation of a period, with its result and the days that were skipped."""

    start: dt.date
    days: int
    unit: Unit
    area: str
    due: dt.date
    counted: int
    """The number of days counted towards the period, without a sign."""
    skipped: tuple[NonWorkingDay, ...]
    """The non-working days that were skipped or that moved the end, in the order of counting."""
    provisional: bool
    """Whether the period extends beyond the dates for which holidays have been announced."""

    def as_json(self) -> dict[str, object]:
        """Return the due date, the counted days and the skipped days with their names and sources, for JSON."""
        return {
            "due": self.due.isoformat(),
            "counted": self.counted,
            "skipped": [{"date": day.date.isoformat(), "name": day.name, "source": day.source} for day in self.skipped],
        }


def explain(session: Session | None, start: dt.date, days: int, unit: Unit | str, area: str) -> Explanation:
    """Calculate and explain a period from a day in an area.

    Args:
        session: The session whose database calendar applies, or None for the shipped calendar.
        start: The day of the event; it is not counted.
        days: The length of the period. A negative length counts backwards.
        unit: `working`, `calendar`, `months` or `years`.
        area: A province (`TH-50`), Bangkok (`TH-10`), region (`NORTH`), cluster (`NU1`) or the nation (`TH`).

    Raises:
        UnknownUnit: No area has this code.
        UnitRefused: The unit is none of those listed.
        PeriodTooLong: The period exceeds a hundred years.
    """
    try:
        counted_in = Unit(unit)
    except ValueError as error:
        raise UnitRefused(
            f"Expected working or calendar days, months or years, but got {unit!r}.", unit=str(unit)
        ) from error
    areas = areas_of_place(area)
    calendar = shipped_calendar(areas) if session is None else read_calendar(session, areas)
    return explain_with_calendar(calendar, start, days, counted_in, area)


def explain_with_calendar(calendar: Calendar, start: dt.date, days: int, unit: Unit, area: str) -> Explanation:
    """Calculate and explain a period with a given calendar."""
    calculation = count(start, days, unit, calendar.non_working_days)
    return Explanation(
        start=start,
        days=days,
        unit=unit,
        area=area,
        due=calculation.due,
        counted=calculation.counted,
        skipped=calculation.skipped,
        provisional=calendar.may_gain_holidays(start, calculation.due),
    )
