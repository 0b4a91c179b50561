"""The command by which people record their own absence and name a substitute. It needs no Flask context."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from dataclasses import dataclass
from typing import ClassVar

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.workflows.notifications.acting_orders import dismiss_gap_notices, notify_of_absence, notify_of_early_end
from saanphaen.workflows.organization.approvals.differences import CodedValue
from saanphaen.workflows.organization.delegation.absences import end_absence, record_absence
from saanphaen.workflows.organization.delegation.moved_tasks import move_tasks_of
from saanphaen.workflows.organization.models import Absence
from saanphaen.workflows.organization.positions.dates import end_of_day, start_of_day
from saanphaen.workflows.organization.staffing.preview import StaffingCommand, staff_label


@dataclass(frozen=True, slots=True)
class RecordAbsence(StaffingCommand[int]):
    """Hand the requester's work to a substitute for some days. The result is the ID of the absence."""

    kind: ClassVar[str] = "record_absence"
    covers: ClassVar[tuple[str, ...]] = ("acting_order",)

    person: str
    substitute: str
    start: dt.date
    end: dt.date
    reason: str
    number: str = ""
    dated: dt.date | None = None
    instead: int | None = None  # the absence that gets another substitute, and so ends when this one begins
    end_reason: str = ""  # why that absence ends

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        replaced = uow.session.get(Absence, self.instead) if self.instead else None
        if self.person != uow.actor.id or (replaced is not None and replaced.person_id != self.person):
            raise NotAuthorized(f"Expected the absent person, but {uow.actor.id!r} is somebody else.", act=self.kind)

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return self.person, self.substitute

    @override
    def as_of(self, value: CodedValue, requested_on: dt.date, today: dt.date, /) -> CodedValue:
        """Keep the first day of the absence, although nobody acts in it before the approval."""
        if value == staff_label("starts_today"):
            return CodedValue("first_day", str(requested_on))
        if self.start <= today and value == CodedValue("first_day", str(self.start)):
            return staff_label("starts_today")
        if self.start <= today and value == CodedValue("last_day", str(self.start - dt.timedelta(days=1))):
            return staff_label("ends_now")
        return value

    @override
    def apply(self, uow: UnitOfWork, /) -> int:
        start = start_of_day(self.start)
        if start <= uow.now < end_of_day(self.start):
            start = uow.now  # Lets a user who returned earlier today leave again.
        if self.instead and (previous := uow.session.get(Absence, self.instead)) is not None:
            end_and_notify(uow, previous, min(max(start, uow.now), previous.valid_to or start), self.end_reason)
        absence = record_absence(
            uow.session,
            self.person,
            self.substitute,
            start=start,
            end=end_of_day(self.end),
            reason=self.reason,
            number=self.number,
            dated=self.dated,
            actor=uow.actor,
            now=uow.now,
        )
        notify_of_absence(uow.session, absence, now=uow.now)
        return absence.id

    @override
    def run(self, uow: UnitOfWork, /) -> int:
        absence_id = self.apply(uow)
        move_tasks_of(uow, uow.session.get_one(Absence, absence_id))
        return absence_id


def end_and_notify(uow: UnitOfWork, absence: Absence, at: dt.datetime, reason: str) -> None:
    """End an absence, and notify the substitute if that shortens their period."""
    planned = absence.valid_to
    end_absence(uow.session, absence.id, at=at, reason=reason, actor=uow.actor, now=uow.now)
    if absence.valid_to != planned:
        notify_of_early_end(uow.session, absence, by=uow.actor.id, now=uow.now)
        dismiss_gap_notices(uow.session, absence, now=uow.now)
