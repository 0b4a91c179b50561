"""Previews the due dates that a calendar change moves, applies the change and starts the recalculation."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from time import monotonic

from flask import flash
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.web.core.composition import Reading, transact
from saanphaen.web.core.forms.change_commands import register_change_command, register_value_kind, submit_change
from saanphaen.web.core.forms.confirm_effects import Shown, told_effects
from saanphaen.web.core.text.areas import area_choices, area_name
from saanphaen.web.core.text.labels import HOLIDAY_KINDS
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.imports.undo import present_undo
from saanphaen.workflows.core.calendar import CalendarChange
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar, newest_revision
from saanphaen.workflows.deadlines.holidays.undo import UndoHolidayImport
from saanphaen.workflows.deadlines.recalculation import MovedDeadline, preview
from saanphaen.workflows.install import recalculation_job
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.units import unit_names
from saanphaen.workflows.plans.process.action_preview import Effect, Effects, SideEffectKind
from saanphaen.workflows.plans.schedule.rescheduling import cycle_deadlines_on_days

INLINE_RECALCULATION_SECONDS = 1.0  # The worker or the next request does the rest.
_FIELDS = {
    "hours": _l("Working hours"),
    "announced_on": _l("Announced on"),
    "until": _l("Last day"),
    "announced_until": _l("All holidays are announced until"),
}


@dataclass(frozen=True, slots=True)
class MovedDueDates:
    """One page of the due dates that a change would move, with totals over all of them."""

    total: int
    checked_count: int
    late_before: int
    late_after: int
    units: Sequence[tuple[str, int]]  # Each unit's name with its number of moved due dates.
    affected_tasks: Shown  # The affected tasks, one page at a time.
    cycle_dates_on_holidays: Sequence[tuple[str, str, dt.datetime]]  # The dates of cycles that fall on a new holiday.
    calendar_revision: int  # The calendar revision on which the preview is based.


def preview_moved_due_dates(read: Reading, change: CalendarChange) -> MovedDueDates:
    """Calculate which due dates a calendar change would move."""
    offices = {hours.area for hours in change.hours}

    def areas_with_office(session: Session, unit: str) -> tuple[str, ...]:
        areas = areas_of(session, unit)
        return (*areas, unit) if unit in offices and unit not in areas else areas

    result = preview(read.session, change, areas_of=areas_with_office, now=read.now)
    return MovedDueDates(
        total=len(result.moved),
        checked_count=result.checked_count,
        late_before=result.late_before,
        late_after=result.late_after,
        units=[(area_name(unit), count) for unit, count in result.units.items()],
        affected_tasks=told_effects(read, Effects(tuple(map(_effect, result.moved)))),
        cycle_dates_on_holidays=cycle_deadlines_on_days(
            read.session, {day for day, _area in change.closed_dates_and_areas}
        ),
        calendar_revision=newest_revision(read.session),
    )


def _effect(deadline: MovedDeadline) -> Effect:
    return Effect(
        fate=SideEffectKind.MOVES, name=deadline.name, unit=deadline.unit, due=deadline.old_due, new_due=deadline.due
    )


def apply_calendar_change(change: CalendarChange, previewed_revision: int, *, note: str) -> int | None:
    """Apply a change and return its revision, or None if the calendar has changed since the preview."""
    try:
        revision = submit_change(ChangeCalendar(change, note, previewed_revision))
    except RequestOutdated:
        return None
    recalculate_briefly()
    return revision


def recalculate_briefly() -> None:
    """Run the recalculation briefly, so that a small one is finished before the next page loads."""
    scheduled_job = recalculation_job()
    until = monotonic() + INLINE_RECALCULATION_SECONDS
    while monotonic() < until and transact(scheduled_job.run, actor=SYSTEM):
        pass


def _after_approval(_command: ChangeCalendar, _revision: int) -> None:
    recalculate_briefly()
    flash(_("Approved and applied."), "done")


def _area_or_office(read: Reading, code: str) -> str:
    office = None if code in dict(area_choices()) else unit_names(read.session, [code]).get(code)
    return area_name(code) if office is None else unit_name(office, language=language())


# Register how the approval page displays calendar changes, and what runs after one is applied.
register_change_command(ChangeCalendar, done=_after_approval)
present_undo(UndoHolidayImport, after=recalculate_briefly)
register_value_kind("calendar_field", lambda _read, code: _FIELDS[code])
register_value_kind("holiday_kind", lambda _read, code: HOLIDAY_KINDS[code])
register_value_kind("hours_area", _area_or_office)
register_value_kind("due_time", lambda _read, time: _("work is on time until %(time)s", time=time))
