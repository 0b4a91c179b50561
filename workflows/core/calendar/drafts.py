"""Previews the calendar that a change would produce, without saving the change."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar.area_calendar import AwaitedDay, Calendar, build_calendar
from saanphaen.workflows.core.calendar.commands import CalendarChange, announced_until_now
from saanphaen.workflows.core.calendar.models import Holiday, WorkingHours
from saanphaen.workflows.core.calendar.shipped_holidays import SeedHoliday
from saanphaen.workflows.core.calendar.working_days import NonWorkingDay
from saanphaen.workflows.core.calendar.working_hours import Hours


class CalendarPreview:
    """Reads calendars as if an unsaved change had been applied."""

    def __init__(self, session: Session, change: CalendarChange) -> None:
        self._session = session
        self._change = change
        self._remaining_holidays = session.scalars(
            select(Holiday)
            .where(Holiday.withdrawn_in.is_(None), Holiday.id.not_in(change.withdraw))
            .order_by(Holiday.date, Holiday.id)
        ).all()
        hours = session.scalars(
            select(WorkingHours)
            .where(WorkingHours.withdrawn_in.is_(None), WorkingHours.id.not_in(change.withdraw_hours))
            .order_by(WorkingHours.id)
        )
        self._hours = (*(_hours_from_row(row) for row in hours), *change.hours)

    def calendar_for_areas(self, areas: Sequence[str]) -> Calendar:
        """Return the calendar that these areas would have after the change."""
        all_holidays: tuple[Holiday | SeedHoliday, ...] = (*self._remaining_holidays, *self._change.add)
        days = [day for day in all_holidays if day.area in areas]
        return build_calendar(
            areas,
            (NonWorkingDay(day.date, day.name, day.source) for day in days if day.until is None),
            self._change.announced_until or announced_until_now(self._session),
            (AwaitedDay(day.date, day.until, day.name) for day in days if day.until is not None),
            (hours for hours in self._hours if hours.area in areas),
        )


def _hours_from_row(row: WorkingHours) -> Hours:
    return Hours(area=row.area, valid_from=row.valid_from, opens=row.opens, closes=row.closes, due_at=row.due_at)
