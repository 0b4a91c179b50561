"""Defines the errors of the calendar."""

from __future__ import annotations

from http import HTTPStatus

from saanphaen.workflows.core.errors import N_, DomainError


class PeriodTooLong(DomainError):
    """Expected a period within the calendar's range, but it is too long."""

    code = "period_too_long"
    user_message = N_("A period is at most a hundred years long and ends within the calendar. Enter a shorter one.")


class HolidayNotFound(DomainError):
    """Expected a holiday that is in force, but there is none with this number.

    The holiday does not exist or is no longer in force.
    """

    code = "holiday_not_found"
    status = HTTPStatus.NOT_FOUND


class HolidayRefused(DomainError):
    """Expected a named holiday that is not in the calendar yet, but this one is invalid or a duplicate."""

    code = "holiday_refused"
    user_message = N_("A holiday needs a name and a date, and must not be a duplicate. Check both.")


class YearUnknown(DomainError):
    """Expected a year of the Buddhist era, but no calendar has it."""

    code = "year_unknown"
    user_message = N_("This year is not valid. Enter a year, such as 2027.")
