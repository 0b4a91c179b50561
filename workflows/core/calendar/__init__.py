"""Provides the civil service calendar: holidays by area, working days and due dates."""

from __future__ import annotations

from saanphaen.workflows.core.calendar.area_calendar import AwaitedDay, Calendar
from saanphaen.workflows.core.calendar.commands import (
    CalendarChange,
    add_holidays,
    change_calendar,
    seed_holidays,
    withdraw_holiday,
)
from saanphaen.workflows.core.calendar.counting import Count, Unit, count, end_of_period
from saanphaen.workflows.core.calendar.due_dates import (
    AreasOf,
    DueDates,
    UnitCalendar,
    WorkingDaysBetween,
    period_due_moment,
)
from saanphaen.workflows.core.calendar.lateness import (
    is_late,
    is_late_in_sql,
    late_from,
    urgency_sort_key,
    was_overdue_on_arrival,
)
from saanphaen.workflows.core.calendar.local_time import (
    BANGKOK,
    OFFICE_OPENS,
    day_of,
    end_of,
    end_of_business,
    is_in_time,
    moment_of,
    year_date_range,
)
from saanphaen.workflows.core.calendar.period_changes import days_left, extend, resume_period
from saanphaen.workflows.core.calendar.periods import SAME_DAY, CalendarPeriod, CountedDate, read_period
from saanphaen.workflows.core.calendar.reader import areas_with_own_hours, read_calendar, shipped_calendar
from saanphaen.workflows.core.calendar.shipped_holidays import HolidayKind, SeedHoliday
from saanphaen.workflows.core.calendar.statutory_waits import read_statutory_wait, write_statutory_wait
from saanphaen.workflows.core.calendar.working_days import DaysOff, NonWorkingDay
from saanphaen.workflows.core.calendar.working_hours import DEFAULT_HOURS, Hours

__all__ = [
    "BANGKOK",
    "DEFAULT_HOURS",
    "OFFICE_OPENS",
    "SAME_DAY",
    "AreasOf",
    "AwaitedDay",
    "Calendar",
    "CalendarChange",
    "CalendarPeriod",
    "Count",
    "CountedDate",
    "DaysOff",
    "DueDates",
    "HolidayKind",
    "Hours",
    "NonWorkingDay",
    "SeedHoliday",
    "Unit",
    "UnitCalendar",
    "WorkingDaysBetween",
    "add_holidays",
    "areas_with_own_hours",
    "change_calendar",
    "count",
    "day_of",
    "days_left",
    "end_of",
    "end_of_business",
    "end_of_period",
    "extend",
    "is_in_time",
    "is_late",
    "is_late_in_sql",
    "late_from",
    "moment_of",
    "period_due_moment",
    "read_calendar",
    "read_period",
    "read_statutory_wait",
    "resume_period",
    "seed_holidays",
    "shipped_calendar",
    "urgency_sort_key",
    "was_overdue_on_arrival",
    "withdraw_holiday",
    "write_statutory_wait",
    "year_date_range",
]
