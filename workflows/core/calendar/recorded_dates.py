"""The rule for the date of something that happened: it is not in the future, or before the event that it answers.

A bound is always the real date of an event. The moment at which a record was typed in is no bound, because an office
may record work that it did on paper earlier.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from saanphaen.workflows.core.calendar.local_time import BANGKOK, moment_of
from saanphaen.workflows.core.errors import N_, DomainError, ensure_possible
from saanphaen.workflows.core.fiscal_years import fiscal_year, fiscal_year_start


@dataclass(frozen=True, slots=True)
class EventDay:
    """The day of an event that bounds another date. It bounds nothing while the day is unknown.

    Mark both texts with `N_`. The description continues "This date is before", as in "the date of signature".
    """

    day: dt.date | None
    description: str
    remedy: str = ""  # what to do if the refused date is right


class DateInFuture(DomainError):
    """Expected a date up to today, which the fact `limit` gives. Check the day and the year."""

    code = "date_in_future"
    user_message = N_("This date is in the future. Check the day and the year. The last possible day is %(limit)s.")


class TimeInFuture(DomainError):
    """Expected a time up to the present one, which the fact `limit` gives."""

    code = "time_in_future"
    user_message = N_("This time has not come yet. It is now %(limit)s. Enter the actual time.")


class DateOutOfOrder(DomainError):
    """Expected a date on or after that of an earlier `event`, which the fact `limit` gives."""

    code = "date_out_of_order"
    user_message = N_("This date is before %(event)s. Check the day and the year. The first possible day is %(limit)s.")


class DateAfterLaterEvent(DomainError):
    """Expected a date on or before that of a later `event`, which the fact `limit` gives."""

    code = "date_after_later_event"
    user_message = N_("This date is after %(event)s. Check the day and the year. The last possible day is %(limit)s.")


def why_not_record_date(
    day: dt.date, today: dt.date, *after: EventDay, field: str, stored: dt.date | None = None
) -> DomainError | None:
    """Return why something cannot have happened on a day. The `stored` date of a record that is edited stays valid.

    It does not check permission.
    """
    if day == stored:
        return None
    if day > today:
        return DateInFuture(field=field, limit=today)
    return why_too_early(day, *after, field=field)


def why_too_early(day: dt.date, *after: EventDay, field: str) -> DateOutOfOrder | None:
    """Return the refusal of a date that precedes one of these events. It names the latest, so its remedy works."""
    later_events = {event.day: event for event in after if event.day and day < event.day}
    if not later_events:
        return None
    event = later_events[max(later_events)]
    return DateOutOfOrder(field=field, limit=event.day, event=event.description, remedy=event.remedy)


def ensure_recorded_date(
    day: dt.date, today: dt.date, *after: EventDay, field: str, stored: dt.date | None = None
) -> None:
    """Refuse the date of something that happened if it is in the future or precedes one of these events."""
    ensure_possible(why_not_record_date(day, today, *after, field=field, stored=stored))


def ensure_not_before(day: dt.date | None, event: EventDay, *, field: str) -> None:
    """Refuse a planned date that precedes an event, such as the end of a contract before its signature."""
    if day is not None:
        ensure_possible(why_too_early(day, event, field=field))


def ensure_not_after(day: dt.date, event: EventDay, *, field: str, stored: dt.date | None = None) -> None:
    """Refuse a corrected date that would follow an event that answers it, such as a signature after a delivery."""
    if day != stored and event.day and day > event.day:
        raise DateAfterLaterEvent(field=field, limit=event.day, event=event.description)


def ensure_recorded_time(day: dt.date, time: dt.time, now: dt.datetime, *, field: str) -> None:
    """Refuse a time of a day in Thailand that has not come yet."""
    if moment_of(day, time) > now:
        raise TimeInFuture(field=field, limit=f"{now.astimezone(BANGKOK):%H:%M}")


def start_of_fiscal_year(year: int, *, worked_on: dt.date | None = None) -> EventDay:
    """Return the start of a fiscal year, or of the earlier one in which an office already `worked_on` that year."""
    if worked_on and fiscal_year(worked_on) < year:
        return EventDay(fiscal_year_start(fiscal_year(worked_on)), N_("the start of the fiscal year of preparation"))
    return EventDay(fiscal_year_start(year), N_("the start of the fiscal year"))
