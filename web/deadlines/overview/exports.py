"""Exports the deadline pages as Excel or CSV files, with the same filters but without pagination."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

from flask import Response
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, composition, reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import bangkok_date, describe_received_overdue, month_name
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.text.years import export_years
from saanphaen.web.deadlines.overview.calendar import CalendarQuery
from saanphaen.web.deadlines.overview.filters import DeadlineFilters, current_visible_units, unit_holidays_lookup
from saanphaen.web.deadlines.overview.list_rows import build_deadline_rows
from saanphaen.web.deadlines.overview.views import blueprint, place_title
from saanphaen.workflows.core.calendar import was_overdue_on_arrival
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value
from saanphaen.workflows.deadlines.overview import (
    DueStep,
    Lateness,
    Outlook,
    VisibleUnits,
    WorkItem,
    WorklistFilter,
    deadline_board,
    month_after,
    months_until,
    on_time_rates,
    steps_due,
    sums_by_cause,
    worklist,
)
from saanphaen.workflows.deadlines.overview.worklist import MAX_EXPORTED_ROWS
from saanphaen.workflows.organization.roles import UnitKind


@blueprint.get("/<any(late, calendar, map, rates, causes):part>.<any(csv, xlsx):kind>")
@signed_in
@describe_route(_l("Export deadlines"), expect.ANY_USER)
def export(part: str, kind: str) -> Response:
    """Download one page as a file. Lists of steps have at most 5,000 rows, the earliest due first."""
    filters = DeadlineFilters.from_query()
    with reading() as read, export_years():
        return download_sheet(
            _SHEET_BUILDERS[part](read, filters.narrow_units(current_visible_units(read)), filters), kind
        )


def _late_steps_sheet(read: Reading, extent: VisibleUnits, filters: DeadlineFilters) -> ExportSheet:
    criteria = WorklistFilter(filters.step, filters.lateness)
    work_page = worklist(
        read.session,
        extent,
        criteria,
        now=read.now,
        days_off_of=unit_holidays_lookup(read.session),
        size=MAX_EXPORTED_ROWS,
    )
    headings = (
        _("Step"),
        _("Plan"),
        _("Unit"),
        _("Responsible"),
        _("Office"),
        _("Waiting since"),
        _("Due"),
        _("Working days late"),
        _("Cause"),
        _("Note"),
        _("Last reminded"),
        _("Likely done by"),
        _("Four in five cases done by"),
        _("Past cases"),
        _("Working days since it opened overdue"),
        _("Latest safe date"),
    )
    rows = [
        (
            translated(row.item.name),
            row.subject,
            row.unit,
            row.owner,
            row.office,
            bangkok_date(row.item.started_at),
            bangkok_date(row.item.due),
            _days_late(row.item),
            row.cause,
            row.item.cause_note,
            bangkok_date(row.item.reminded_at) if row.item.reminded_at else None,
            *_forecast(row.outlook),
            _days_since_late_arrival(row.item),
            row.safe_date.latest if row.safe_date else None,
        )
        for row in build_deadline_rows(read, work_page.items, with_last_action=False)
    ]
    return ExportSheet(_("Deadlines"), headings, rows)


def _forecast(outlook: Outlook | None) -> tuple[Value, Value, Value]:
    """Return the 50th and 80th percentile dates and the number of cases. Too few cases give no dates."""
    if outlook is None:
        return None, None, None
    return outlook.likely, outlook.safe, outlook.cases


def _days_late(item: WorkItem) -> int:
    """Return the working days of delay, negative for days left, or 0 if the task arrived overdue."""
    if was_overdue_on_arrival(item.due, item.started_at):
        return 0
    return item.working_days if item.lateness is Lateness.LATE else -item.working_days


def _days_since_late_arrival(item: WorkItem) -> int | None:
    return item.working_days if was_overdue_on_arrival(item.due, item.started_at) else None


def _calendar_sheet(read: Reading, extent: VisibleUnits, _filters: DeadlineFilters) -> ExportSheet:
    month = CalendarQuery().first_of_month(read.now)
    steps = steps_due(read.session, extent, month, month_after(month), now=read.now, limit=MAX_EXPORTED_ROWS)
    subjects = composition().panels.subjects(read, sorted({step.business_key for step in steps if step.business_key}))
    rows = [
        (
            bangkok_date(step.due),
            translated(step.name),
            _title(subjects, step.business_key),
            labels.label(labels.DEADLINE_STATES, step.state.value),
            _lateness_label(step),
        )
        for step in steps
    ]
    name = _("Due dates %(month)s", month=month_name(month))
    return ExportSheet(name, (_("Due"), _("Step"), _("Plan"), _("State"), _("Late")), rows)


def _lateness_label(step: DueStep) -> str:
    if step.arrived_overdue:
        return describe_received_overdue(0)
    return str(_("late")) if step.is_late else ""


def _title(subjects: Mapping[str, TaskSubject], key: str) -> str:
    return subjects[key].title if key in subjects else ""


def _provinces_sheet(read: Reading, extent: VisibleUnits, _filters: DeadlineFilters) -> ExportSheet:
    board = deadline_board(read.session, extent, now=read.now, days_off_of=unit_holidays_lookup(read.session))
    rows = [
        (place_title(row.place), row.longest_delay, row.own_late, row.open, row.arrived_overdue)
        for row in board.rows
        if row.place.kind is UnitKind.PROVINCE
    ]
    headings = (_("Province"), _("Working days late"), _("Late steps"), _("Open steps"), describe_received_overdue(0))
    return ExportSheet(_("Delays by province"), headings, rows)


def _rates_sheet(read: Reading, extent: VisibleUnits, _filters: DeadlineFilters) -> ExportSheet:
    months = months_until(read.now)
    rows = [
        (place_title(unit.place), month, rate.due, rate.met, rate.percent, rate.extended)
        for unit in on_time_rates(read.session, extent, months, now=read.now)
        for month, rate in sorted(unit.months.items())
    ]
    return ExportSheet(
        _("On-time rate"), (_("Unit"), _("Month"), _("Due"), _("Met"), _("Percent"), _("Met after an extension")), rows
    )


def _causes_sheet(read: Reading, extent: VisibleUnits, _filters: DeadlineFilters) -> ExportSheet:
    rows = [
        (
            labels.label(labels.COUNTED_CAUSES, entry.cause) if entry.cause else _("No cause given yet"),
            entry.steps,
            entry.units,
            bangkok_date(entry.earliest_due),
        )
        for entry in sums_by_cause(read.session, extent, now=read.now)
    ]
    return ExportSheet(_("Causes of delay"), (_("Cause"), _("Steps"), _("Units"), _("Earliest due date")), rows)


_SHEET_BUILDERS: Final[Mapping[str, Callable[[Reading, VisibleUnits, DeadlineFilters], ExportSheet]]] = {
    "late": _late_steps_sheet,
    "calendar": _calendar_sheet,
    "map": _provinces_sheet,
    "rates": _rates_sheet,
    "causes": _causes_sheet,
}
