"""Counts the working days of steps, by the same rule as due dates."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import DaysOff, day_of, read_calendar
from saanphaen.workflows.core.places.geography import areas_or_nation


class WorkingDays:
    """The calendars of all areas during one transaction."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._days_off: dict[str, DaysOff] = {}

    def between(self, area: str, start: dt.datetime, end: dt.datetime) -> int:
        """Count the working days after the day of `start`, up to and including the day of `end`."""
        if area not in self._days_off:
            self._days_off[area] = read_calendar(self._session, areas_or_nation(area)).non_working_days
        return max(0, self._days_off[area].between(day_of(start), day_of(end)))

    def of_step(self, area: str, start: dt.datetime, claim: dt.datetime | None, end: dt.datetime) -> tuple[int, int]:
        """Return the total and the waiting days of a step. A step that nobody claimed has only waited."""
        total = self.between(area, start, end)
        return total, total if claim is None else min(total, self.between(area, start, claim))
