"""The command that changes holidays and working hours.

A change that concerns several provinces falls under the two-person rule: a second administrator sees its `differences`
and must approve it. Every applied change creates a numbered revision of the calendar.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, ClassVar

from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import SYSTEM, Actor
from saanphaen.workflows.core.calendar import day_of, read_calendar
from saanphaen.workflows.core.calendar.commands import (
    CalendarChange,
    announced_until_now,
    find_settled_awaited_ids,
    still_applies,
)
from saanphaen.workflows.core.calendar.models import Holiday, WorkingHours
from saanphaen.workflows.core.calendar.queries import (
    StoredHoliday,
    get_holiday,
    holidays_between,
    revisions,
    working_hours_in_force,
)
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_date
from saanphaen.workflows.core.calendar.shipped_holidays import SeedHoliday
from saanphaen.workflows.core.calendar.working_hours import Hours
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import NATION, clusters, province_of, provinces, regions
from saanphaen.workflows.deadlines.holidays.stored_imports import close_import
from saanphaen.workflows.deadlines.recalculation import announce
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.store import find_import, require_ready
from saanphaen.workflows.organization.approvals.commands import ChangeCommand, require_valid
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, day, text
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class ChangeCalendar(ChangeCommand[int]):
    """Change the calendar and start moving due dates. The result is the new revision."""

    kind: ClassVar[str] = "calendar"
    # The two-person rule knows a change of the calendar as the action "days_off".
    covers: ClassVar[tuple[str, ...]] = ("days_off",)

    change: CalendarChange
    reason: str
    seen: int | None = None  # the revision for which the requester previewed the moved due dates
    import_id: int | None = None  # the stored import that the holidays come from
    # The revision that the stored import must still have.
    import_revision: int = 0

    @override
    def check(self, uow: UnitOfWork) -> None:
        ChangeCommand.check(self, uow)
        if not still_applies(uow.session, self.change):
            raise RequestOutdated
        self._lock_stored_import(uow)

    @override
    def validate(self, uow: UnitOfWork) -> None:
        # The preview must be current only when the change is requested. A waiting request outlives other changes.
        if self.seen not in {None, newest_revision(uow.session)}:
            raise RequestOutdated
        areas = {NATION, *regions(), *clusters(), *provinces()}
        hours = self.change.hours
        require_valid(
            area=all(holiday.area in areas for holiday in self.change.add)
            and all(schedule.area in areas or uow.session.get(Unit, schedule.area) for schedule in hours),
            closes=all(schedule.opens < schedule.closes for schedule in hours),
        )
        today = day_of(uow.now)
        for holiday in self.change.add:
            if holiday.announced_on and holiday.announced_on > today:
                # The date stays valid for a holiday that is edited or restored.
                stored = uow.session.scalar(
                    select(Holiday.announced_on).where(Holiday.announced_on == holiday.announced_on).limit(1)
                )
                ensure_recorded_date(holiday.announced_on, today, field="announced_on", stored=stored)

    @override
    def actions(self, uow: UnitOfWork) -> Sequence[str]:
        return self.covers if _spans_provinces(uow.session, self.change) else ()

    @override
    def differences(self, uow: UnitOfWork) -> Sequence[ApprovalDifference]:
        session = uow.session
        change = self.change
        rows = [
            ApprovalDifference((day(holiday.date), CodedValue("area", holiday.area)), (), _holiday_values(holiday))
            for holiday in change.add
        ]
        # An announced holiday also withdraws the placeholder that was awaiting its date.
        for holiday_id in sorted({*change.withdraw, *find_settled_awaited_ids(session, change.add)}):
            withdrawn_holiday = get_holiday(session, holiday_id)
            rows.append(
                ApprovalDifference(
                    (day(withdrawn_holiday.date), CodedValue("area", withdrawn_holiday.area)),
                    _holiday_values(withdrawn_holiday),
                    (),
                )
            )
        for hours in change.hours:
            areas = tuple(dict.fromkeys((*areas_of(session, hours.area), hours.area)))
            before = read_calendar(session, areas).hours_on(hours.valid_from)
            rows.append(ApprovalDifference(_hours_label(hours), _hours_values(before), _hours_values(hours)))
        withdrawn = (schedule for schedule in working_hours_in_force(session) if schedule.id in change.withdraw_hours)
        rows += [ApprovalDifference(_hours_label(schedule), _hours_values(schedule), ()) for schedule in withdrawn]
        # `announced_until` is the date up to which all holidays have been announced.
        if change.announced_until is not None:
            item = (CodedValue("calendar_field", "announced_until"),)
            rows.append(ApprovalDifference(item, (day(announced_until_now(session)),), (day(change.announced_until),)))
        return rows

    @override
    def apply(self, uow: UnitOfWork) -> int:
        stored = self._lock_stored_import(uow)
        revision = announce(uow, self.change, note=self.reason).revision_id
        if stored is not None:
            close_import(stored, self.change.add, revision, uow.now)
        return revision

    def _lock_stored_import(self, uow: UnitOfWork) -> StoredImport | None:
        if self.import_id is None:
            return None
        stored = find_import(uow.session, ImportKind.HOLIDAYS, "", self.import_id, lock=True)
        if stored is None:
            raise RequestOutdated
        require_ready(stored, self.import_revision)
        return stored


def newest_revision(session: Session) -> int:
    """Return the number of the calendar's newest revision."""
    return next((revision.id for revision in revisions(session, limit=1)), 0)


def refuse_unapproved_calendar_change(session: Session, change: CalendarChange, actor: str) -> None:
    """Refuse a direct write to the calendar that needs approval."""
    if actor != SYSTEM.id and _spans_provinces(session, change):
        enforce_two_person_rule(session, Actor(actor), "days_off")


def _spans_provinces(session: Session, change: CalendarChange) -> bool:
    """Return whether a change concerns more than one province.

    Provinces that already have the same holiday, or their own hours, count too. Approval therefore cannot be avoided by
    splitting a change.
    """
    if change.announced_until is not None or change.withdraw_hours:
        return True
    days: list[SeedHoliday | StoredHoliday] = [
        *change.add,
        *(get_holiday(session, holiday_id) for holiday_id in change.withdraw),
    ]
    changed_provinces = {province_of(holiday.area) for holiday in days} | {
        province_of(hours.area) for hours in change.hours
    }
    dates = {holiday.date for holiday in days}
    existing = holidays_between(session, min(dates), max(dates)) if dates else []
    other_areas = [holiday.area for holiday in existing if holiday.date in dates and holiday.until is None]
    if change.hours:
        other_areas += [hours.area for hours in working_hours_in_force(session)]
    # None stands for an area that is not within one province, such as a region.
    return None in changed_provinces or len(changed_provinces | (set(map(province_of, other_areas)) - {None})) > 1


def _holiday_values(holiday: SeedHoliday | StoredHoliday) -> tuple[CodedValue, ...]:
    values = [text(holiday.name), CodedValue("holiday_kind", holiday.kind), text(holiday.source or "")]
    for field, date in (("announced_on", holiday.announced_on), ("until", holiday.until)):
        if date:
            values += [CodedValue("calendar_field", field), day(date)]
    return tuple(values)


def _hours_label(hours: Hours | WorkingHours) -> tuple[CodedValue, ...]:
    return CodedValue("calendar_field", "hours"), CodedValue("hours_area", hours.area), day(hours.valid_from)


def _hours_values(hours: Hours | WorkingHours) -> tuple[CodedValue, ...]:
    return CodedValue("text", f"{hours.opens:%H:%M}–{hours.closes:%H:%M}"), CodedValue(
        "due_time", f"{hours.due_at:%H:%M}"
    )
