"""Provides the civil service calendar: holidays by area, working days and due dates."""

from __future__ import annotations

from workflows.core.calendar.area_calendar import AwaitedDay, Calendar
from workflows.core.calendar.commands import Change, add_holidays, change_calendar, seed_holidays, withdraw_holiday
from workflows.core.calendar.counting import Count, Unit, count, end_of_period
from workflows.core.calendar.due_dates import AreasOf, DueDates, UnitCalendar, WorkingDaysBetween, due_of
from workflows.core.calendar.lateness import came_late, how_pressing, late_from
from workflows.core.calendar.local_time import (
    BANGKOK,
    OFFICE_OPENS,
    day_of,
    end_of,
    end_of_business,
    is_in_time,
    moment_of,
    year_of,
)
from workflows.core.calendar.period_changes import days_left, extend, go_on
from workflows.core.calendar.periods import THAT_DAY, CountedDate, Period, read_period
from workflows.core.calendar.reader import own_hours, read_calendar, shipped_calendar
from workflows.core.calendar.shipped_holidays import Kind, SeedHoliday
from workflows.core.calendar.working_days import DayOff, DaysOff
from workflows.core.calendar.working_hours import USUAL, Hours

__all__ = [
    "BANGKOK",
    "OFFICE_OPENS",
    "THAT_DAY",
    "USUAL",
    "AreasOf",
    "AwaitedDay",
    "Calendar",
    "Change",
    "Count",
    "CountedDate",
    "DayOff",
    "DaysOff",
    "DueDates",
    "Hours",
    "Kind",
    "Period",
    "SeedHoliday",
    "Unit",
    "UnitCalendar",
    "WorkingDaysBetween",
    "add_holidays",
    "came_late",
    "change_calendar",
    "count",
    "day_of",
    "days_left",
    "due_of",
    "end_of",
    "end_of_business",
    "end_of_period",
    "extend",
    "go_on",
    "how_pressing",
    "is_in_time",
    "late_from",
    "moment_of",
    "own_hours",
    "read_calendar",
    "read_period",
    "seed_holidays",
    "shipped_calendar",
    "withdraw_holiday",
    "year_of",
]
