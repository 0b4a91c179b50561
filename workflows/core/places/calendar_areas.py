"""Finds the areas whose holidays and working hours apply to a unit."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import areas_with_own_hours, day_of, read_calendar
from saanphaen.workflows.core.places.geography import areas_or_nation


def areas_of(session: Session, unit: str) -> tuple[str, ...]:
    """Return the areas whose holidays and working hours apply to a unit, and the unit if it has its own hours."""
    areas = areas_or_nation(unit)
    return areas if unit in areas or unit not in areas_with_own_hours(session) else (*areas, unit)


def proposed_due_day(session: Session, unit: str, now: dt.datetime, period: dt.timedelta) -> dt.date:
    """Return the day on which a period from today ends, or the unit's next working day if that is a day off."""
    return read_calendar(session, areas_or_nation(unit)).non_working_days.next_working(day_of(now) + period)
