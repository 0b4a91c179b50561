"""A cluster's call for offers, which carries its calendar and development issues to its provinces."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.plans.commands import reschedule_due_date
from saanphaen.workflows.plans.content.objects.kinds import Guideline, Issue
from saanphaen.workflows.plans.content.objects.masking import mask_content
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.paper_records.exchange.package import CUT_OFF_STEP, CallEntry, DateEntry, IssueEntry
from saanphaen.workflows.plans.rules.steps import calendar_steps_for
from saanphaen.workflows.plans.schedule.cycles import find_cycle_due
from saanphaen.workflows.plans.schedule.rescheduling import why_not_reschedule

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_RESCHEDULING_REASON: Final = "ตามหนังสือเชิญเสนอโครงการของกลุ่มจังหวัด"


@dataclass(frozen=True, slots=True)
class DateChange:
    """A step to which a call gives another date. `unit` is empty unless the province has a date of its own."""

    step: str
    unit: str
    old: dt.date
    new: dt.date


def call_entry(session: Session, cluster: Document) -> CallEntry:
    """Return a cluster's current dates, and the issues and guidelines of its draft."""
    cycle = session.get_one(Cycle, cluster.cycle_id)
    dues = (find_cycle_due(session, cycle, step.code, cluster.unit) for step in calendar_steps_for(cycle.kind))
    content = get_working_content(session, cluster)
    issues = tuple(
        IssueEntry(
            name=issue.body.name, guidelines=tuple(item.body.name for item in content.parts(issue.uid, Guideline))
        )
        for issue in content.every(Issue)
        if issue.body.name.strip()
    )
    dates = tuple(DateEntry(step=row.step, due=day_of(row.due)) for row in dues if row)
    return CallEntry(dates=dates, issues=mask_content(issues))


def cut_off_day(session: Session, cluster: Document, unit: str) -> dt.date | None:
    """Return the last day on which a unit's offers are on time."""
    row = find_cycle_due(session, session.get_one(Cycle, cluster.cycle_id), CUT_OFF_STEP, unit)
    return day_of(row.due) if row else None


def date_changes(session: Session, province: Document, call: CallEntry) -> list[DateChange]:
    """Return the steps that both calendars have, but with different dates, if the province's dates can still move."""
    cycle = session.get_one(Cycle, province.cycle_id)
    if why_not_reschedule(cycle):
        return []
    return [
        DateChange(entry.step, row.unit, day_of(row.due), entry.due)
        for entry in call.dates
        if (row := find_cycle_due(session, cycle, entry.step, province.unit)) and day_of(row.due) != entry.due
    ]


def adopt_dates(uow: UnitOfWork, province: Document, call: CallEntry, *, letter: str, whole_calendar: bool) -> None:
    """Move the province's cut-off, or its whole calendar, to the dates of a call. Open tasks move too."""
    for change in date_changes(uow.session, province, call):
        if whole_calendar or change.step == CUT_OFF_STEP:
            reschedule_due_date(
                uow,
                province.plan_key.partition("/")[0],
                step=change.step,
                due=change.new,
                reason=_RESCHEDULING_REASON,
                order_ref=letter,
                unit=change.unit,
            )
