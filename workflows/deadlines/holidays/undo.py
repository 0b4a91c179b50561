"""Undoes an import of holidays with a new revision of the calendar, which also recalculates open due dates.

A holiday's `added_in` and `withdrawn_in` are IDs of calendar revisions. A `Dependency` is something that has relied on
the import since it was applied, such as a corrected holiday or a moved deadline.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, fields
from functools import partial
from typing import TYPE_CHECKING, ClassVar, Final

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.workflows.core.calendar import read_calendar
from saanphaen.workflows.core.calendar.commands import CalendarChange, announced_until_now
from saanphaen.workflows.core.calendar.drafts import CalendarPreview
from saanphaen.workflows.core.calendar.models import CalendarRevision, Holiday
from saanphaen.workflows.core.calendar.shipped_holidays import HolidayKind, SeedHoliday
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.due_dates.models import DeadlineEvent, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind, DeadlineState
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar
from saanphaen.workflows.deadlines.holidays.stored_imports import holiday_key
from saanphaen.workflows.deadlines.recalculation.affected_due_dates import DueDateCalculator, NewHolidays
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.undo import (
    UNDO_REASON,
    Dependency,
    HolidayRecord,
    NothingToUndo,
    Use,
)
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference
from saanphaen.workflows.organization.approvals.undo import UndoImport, load_undo_record

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_BATCH_SIZE: Final = 5_000


@dataclass(frozen=True, slots=True)
class UndoHolidayImport(UndoImport):
    """Withdraw the imported holidays, and restore the entries that they replaced."""

    kind: ClassVar[str] = "undo_holiday_import"
    imports: ClassVar[tuple[ImportKind, ...]] = (ImportKind.HOLIDAYS,)
    covers: ClassVar[tuple[str, ...]] = ChangeCalendar.covers

    @override
    def authorize(self, uow: UnitOfWork, _stored: StoredImport, /) -> None:
        ChangeCommand.check(self, uow)

    @override
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        stored = self.load_import(uow)
        # If a second person had to approve the import, undoing it needs approval too.
        return (
            self.covers
            if _revision(uow.session, stored).request_id
            else _inverse_change(uow.session, stored).actions(uow)
        )

    @override
    def dependencies(self, uow: UnitOfWork, stored: StoredImport, /) -> Iterable[Dependency]:
        revision = _revision(uow.session, stored)
        change = _inverse_change(uow.session, stored).change
        in_force = select(Holiday.added_in).filter_by(withdrawn_in=None).correlate(None)
        corrected = select(Holiday.name).where(Holiday.added_in == revision.id, Holiday.withdrawn_in.in_(in_force))
        edited = [Dependency(Use.EDITED, name) for name in uow.session.scalars(corrected.order_by(Holiday.date))]
        if not (edited or change.withdraw or change.add or change.announced_until):
            raise NothingToUndo
        return [*edited, *_dependent_deadlines(uow, change, since=revision.at)]

    @override
    def written_items(self, uow: UnitOfWork, stored: StoredImport, /) -> dict[str, str]:
        added = select(Holiday).filter_by(added_in=_revision(uow.session, stored).id, withdrawn_in=None)
        return {holiday_key(holiday.date, holiday.area): holiday.name for holiday in uow.session.scalars(added)}

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        return _inverse_change(uow.session, self.load_import(uow)).differences(uow)

    @override
    def reverse(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        _inverse_change(uow.session, stored).apply(uow)


def _revision(session: Session, stored: StoredImport) -> CalendarRevision:
    return session.get_one(CalendarRevision, load_undo_record(stored, HolidayRecord).revision)


def _inverse_change(session: Session, stored: StoredImport) -> ChangeCalendar:
    """Return the command that reverses the calendar revision of an import."""
    revision = _revision(session, stored)
    added = select(Holiday.id).filter_by(added_in=revision.id, withdrawn_in=None).order_by(Holiday.id)
    columns = select(*(getattr(Holiday, field.name) for field in fields(SeedHoliday)))
    replaced = session.execute(columns.filter_by(withdrawn_in=revision.id).order_by(Holiday.id))
    earlier = select(CalendarRevision.announced_until).where(CalendarRevision.id < revision.id)
    previous_until = session.scalar(earlier.order_by(CalendarRevision.id.desc()).limit(1))
    change = CalendarChange(
        add=[SeedHoliday(**{**row._asdict(), "kind": HolidayKind(row.kind)}) for row in replaced],
        withdraw=session.scalars(added).all(),
        # Restore the date up to which holidays are announced only if the import was the last to change it.
        announced_until=previous_until
        if previous_until != revision.announced_until == announced_until_now(session)
        else None,
    )
    return ChangeCalendar(change, f"{UNDO_REASON} {stored.name}")


def _dependent_deadlines(uow: UnitOfWork, change: CalendarChange, *, since: dt.datetime) -> Iterator[Dependency]:
    """Yield the deadlines that the holidays moved, if somebody has used the extra time or was reminded of them."""
    session = uow.session
    no_new_holidays = NewHolidays((), uow.now)
    calendars = partial(read_calendar, session), CalendarPreview(session, change).calendar_for_areas
    calculators = [DueDateCalculator(session, areas_of, calendar, no_new_holidays) for calendar in calendars]
    was_open = (TaskDeadline.state == DeadlineState.RUNNING) | (
        TaskDeadline.state.in_((DeadlineState.MET, DeadlineState.MISSED)) & (TaskDeadline.ended_at >= since)
    )
    events = select(DeadlineEvent.id).where(DeadlineEvent.clock_id == TaskDeadline.id, DeadlineEvent.at >= since)
    escalated = events.where(DeadlineEvent.kind == DeadlineEventKind.LEVEL).exists().label("escalated")
    query = (
        select(TaskDeadline.__table__, escalated)
        .where(TaskDeadline.period.is_not(None), was_open)
        .order_by(TaskDeadline.id)
    )
    last_id = 0
    while deadlines := session.execute(query.where(TaskDeadline.id > last_id).limit(_BATCH_SIZE)).all():
        last_id = deadlines[-1].id
        current_dates, dates_after_undo = (
            {move.deadline_id: move.due for move in calculator.moved(deadlines)} for calculator in calculators
        )
        for deadline in deadlines:
            due = dates_after_undo.get(deadline.id, deadline.due)
            has_passed = due < (deadline.ended_at or uow.now)
            if due != current_dates.get(deadline.id, deadline.due) and (
                has_passed or (deadline.escalated and not deadline.ended_at)
            ):
                name = f"{deadline.name} ({deadline.business_key or deadline.unit})"
                yield Dependency(Use.DEADLINE_PASSED if has_passed else Use.ESCALATED, name)
