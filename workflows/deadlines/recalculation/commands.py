"""Announces a change of the calendar as one revision, which causes the open due dates to be recalculated."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING, Final

from workflows.core.calendar import Change, change_calendar
from workflows.core.calendar.errors import HolidayRefused
from workflows.core.errors import DomainError
from workflows.deadlines.due_dates.escalation_job import look_again, wait_for_count
from workflows.deadlines.recalculation.affected_due_dates import closing_of, count_clocks
from workflows.deadlines.recalculation.models import Recount
from workflows.organization.geography import areas_of_code

if TYPE_CHECKING:
    from engine import UnitOfWork

FIRST_DAY: Final = dt.date(1957, 1, 1)
LAST_DAY: Final = dt.date(2156, 12, 31)
LONGEST_NAME: Final = 200


class NoteRequired(DomainError):
    """Expected a reason for a change of the calendar, but there is none."""

    code = "note_required"


def announce(uow: UnitOfWork, change: Change, *, note: str) -> Recount:
    """Change the calendar in the name of who acts; open due dates follow in batches, at once or by the worker.

    Args:
        uow: The transaction.
        change: Days off and working hours that are added and withdrawn.
        note: Why: the announcement behind it. It stands in the history of every due date that moves.

    Raises:
        NoteRequired: There is none.
        HolidayRefused: A day off has no name, lies in no time that is planned for, or stands in the calendar already.
        HolidayNotFound: What is to be withdrawn is not in force.
        UnknownUnit: No area has this code.
    """
    if not note.strip():
        raise NoteRequired("Expected a reason for the change of the calendar, but there is none.")
    for holiday in change.add:
        areas_of_code(holiday.area)
        if not FIRST_DAY <= holiday.date <= LAST_DAY or len(holiday.name) > LONGEST_NAME:
            raise HolidayRefused(
                f"Expected a day from {FIRST_DAY} to {LAST_DAY} with a name of at most {LONGEST_NAME} characters, "
                f"but got {holiday.name[:LONGEST_NAME]!r} on {holiday.date}.",
                date=holiday.date.isoformat(),
                name=holiday.name[:LONGEST_NAME],
            )
    for hours in change.hours:
        areas_of_code(hours.area)
    session, now = uow.session, uow.now
    revision = change_calendar(session, change, actor=uow.actor.id, note=note.strip(), now=now)
    wait_for_count(session)  # nobody hears of a due date that is about to move
    look_again(session, now)
    total = count_clocks(session, closing_of(session, change.closes, now, revision=revision))
    recount = Recount(revision_id=revision, at=now, total=total, seen=0, moved=0, upto=0, next_at=now)
    session.add(recount)
    session.flush()
    return recount
