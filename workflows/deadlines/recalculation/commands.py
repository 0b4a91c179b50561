"""Announces a change of the calendar as one revision, which causes the open due dates to be recalculated."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.calendar import CalendarChange, change_calendar
from saanphaen.workflows.core.calendar.errors import HolidayRefused
from saanphaen.workflows.core.errors import N_, REASON_FIELDS, DomainError
from saanphaen.workflows.core.places.geography import areas_of_code
from saanphaen.workflows.deadlines.due_dates.escalation_job import (
    replan_escalations,
    suspend_escalations_for_recalculation,
)
from saanphaen.workflows.deadlines.recalculation.affected_due_dates import count_affected_deadlines, find_new_holidays
from saanphaen.workflows.deadlines.recalculation.models import DeadlineRecalculation

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

FIRST_DAY: Final = dt.date(1957, 1, 1)
LAST_DAY: Final = dt.date(2156, 12, 31)
MAX_NAME_LENGTH: Final = 200


class NoteRequired(DomainError):
    """Expected a reason for a change of the calendar, but there is none."""

    code = "note_required"
    fields = REASON_FIELDS
    user_message = N_("This change requires a reason. Enter one and submit again.")


def announce(uow: UnitOfWork, change: CalendarChange, *, note: str) -> DeadlineRecalculation:
    """Change the calendar as the current actor, and queue the recalculation of open due dates.

    The recalculation runs in batches, either at once or in the worker.

    Args:
        uow: The transaction.
        change: The holidays and working hours to add and withdraw.
        note: The reason, such as the announcement. It is recorded in the history of every due date that moves.

    Raises:
        NoteRequired: The note is empty.
        HolidayRefused: A holiday has no name, is outside the supported years or is already in the calendar.
        HolidayNotFound: A holiday to withdraw is not in force.
        UnknownUnit: No area has this code.
    """
    if not note.strip():
        raise NoteRequired("Expected a reason for the change of the calendar, but there is none.")
    for holiday in change.add:
        # Raises `UnknownUnit` for an unknown area.
        areas_of_code(holiday.area)
        if not FIRST_DAY <= holiday.date <= LAST_DAY or len(holiday.name) > MAX_NAME_LENGTH:
            raise HolidayRefused(
                f"Expected a day from {FIRST_DAY} to {LAST_DAY} with a name of at most {MAX_NAME_LENGTH} characters, "
                f"but got {holiday.name[:MAX_NAME_LENGTH]!r} on {holiday.date}.",
                date=holiday.date.isoformat(),
                name=holiday.name[:MAX_NAME_LENGTH],
            )
    for hours in change.hours:
        areas_of_code(hours.area)
    session = uow.session
    now = uow.now
    revision = change_calendar(session, change, actor=uow.actor.id, note=note.strip(), now=now)
    suspend_escalations_for_recalculation(session)  # Hold back notifications about due dates that are about to move.
    replan_escalations(session, now)
    total = count_affected_deadlines(
        session, find_new_holidays(session, change.closed_dates_and_areas, now, revision=revision)
    )
    recalculation = DeadlineRecalculation(
        revision_id=revision, at=now, total=total, seen=0, moved=0, upto=0, next_at=now
    )
    session.add(recalculation)
    session.flush()
    return recalculation
