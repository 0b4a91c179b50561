"""What an installation lends to a trial: its calendars and the processes that a draft calls; all of it is only read."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy.orm import Session

from engine import UnitOfWork, Variables
from workflows.core.calendar import DueDates, UnitCalendar
from workflows.organization.geography import areas_or_nation
from workflows.organization.structure.calendar_areas import areas_of
from workflows.plans.schedule.due_dates import CycleDueDates


class LentDueDates:
    """Answers due dates by the calendar and the cycles of the installation, whichever store asks."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._calendar = CycleDueDates(DueDates(areas_of))

    def resolve(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:  # noqa: ARG002
        """Return the due moment in UTC."""
        return self._calendar.resolve(self._session, value, now=now, variables=variables)

    def spell(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> object:  # noqa: ARG002
        """Return a due date with what it was counted by."""
        return self._calendar.spell(self._session, value, now=now, variables=variables)


class LentWorkingDays:
    """Counts working days for expressions by the calendar of the installation."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._calendar = UnitCalendar(areas_or_nation)

    def add(self, session: Session, day: dt.date, count: int, unit: str) -> dt.date:  # noqa: ARG002
        """Return the day so many working days of a unit after a day; before it, where negative."""
        return self._calendar.add(self._session, day, count, unit)

    def between(self, session: Session, start: dt.date, end: dt.date, unit: str) -> int:  # noqa: ARG002
        """Return how many working days of a unit lie after a day up to and with another; negative backwards."""
        return self._calendar.between(self._session, start, end, unit)


@dataclass(frozen=True, slots=True)
class Lent:
    """The files of a draft with what they need of the installation."""

    files: Mapping[str, bytes]
    process_id: str
    """The process that is tried; the first of the files, where they have none with this id."""
    called: Sequence[Mapping[str, bytes]]
    due_dates: LentDueDates
    working_days: LentWorkingDays


def lend(read: UnitOfWork, draft_id: int) -> Lent:
    """Return what a trial of a draft needs, for as long as this reading is open.

    Raises:
        DraftNotFound: There is none with this id.
    """
    files, process_id = read.drafts.files(draft_id), read.drafts.get(draft_id).process_id
    return _lent(read, files, process_id, read.drafts.called(draft_id))


def lend_version(read: UnitOfWork, definition_id: int) -> Lent:
    """Return what a trial of a deployed version needs, for as long as this reading is open."""
    process = read.deployments.process(definition_id)
    return _lent(read, read.deployments.files(definition_id), process.id, read.deployments.called_from([process]))


def _lent(read: UnitOfWork, files: Mapping[str, bytes], process_id: str, called: Sequence[Mapping[str, bytes]]) -> Lent:
    return Lent(files, process_id, called, LentDueDates(read.session), LentWorkingDays(read.session))
