"""Exports the deadline pages as Excel or CSV files, with the same filters but without pagination."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final

from flask import Response, request
from flask_babel import gettext as _

from web.core.composition import Reading, composition, reading
from web.core.http.downloads import download_sheet
from web.core.permissions.route_guards import signed_in
from web.core.task_panels.registry import Subject
from web.core.text import labels
from web.core.text.formatting import bangkok_date, came_late_words, month_name
from web.core.text.translated_names import translated
from web.deadlines.overview.calendar import month_asked
from web.deadlines.overview.filters import Asked, days_off_of, own_extent
from web.deadlines.overview.list_rows import lines_of
from web.deadlines.overview.views import blueprint, place_title
from workflows.core.calendar import came_late
from workflows.core.spreadsheets import Sheet, Value
from workflows.deadlines.overview import (
    DueStep,
    Extent,
    Lateness,
    Outlook,
    Wish,
    WorkItem,
    deadline_board,
    month_after,
    months_until,
    on_time_rates,
    steps_due,
    sums_by_cause,
    worklist,
)
from workflows.deadlines.overview.worklist import MOST_EXPORTED
from workflows.organization.roles import UnitKind


@blueprint.get("/<any(late, calendar, map, rates, causes):part>.<any(csv, xlsx):kind>")
@signed_in
def export(part: str, kind: str) -> Response:
    """Download one page as a file. Lists of steps have at most 5,000 rows, the earliest due first."""
    filters = Asked.from_query(request.args)
    with reading() as read:
        return download_sheet(_PARTS[part](read, filters.cut(own_extent(read)), filters), kind)


def _late(read: Reading, extent: Extent, filters: Asked) -> Sheet:
    criteria = Wish(filters.step, filters.lateness)
    work_page = worklist(
        read.session, extent, criteria, now=read.now, days_off_of=days_off_of(read.session), size=MOST_EXPORTED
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
            _days_since_it_came(row.item),
            row.safe.latest if row.safe else None,
        )
        for row in lines_of(read, work_page.items, acts=False)
    ]
    return Sheet(_("Deadlines"), headings, rows)


def _forecast(outlook: Outlook | None) -> tuple[Value, Value, Value]:
    """Return the 50th and 80th percentile dates and the number of cases. Too few cases give no dates."""
    if outlook is None:
        return None, None, None
    return outlook.likely, outlook.safe, outlook.cases


def _days_late(item: WorkItem) -> int:
    """Return the working days of delay, negative for days left, or 0 if the task arrived overdue."""
    if came_late(item.due, item.started_at):
        return 0
    return item.working_days if item.lateness is Lateness.LATE else -item.working_days


def _days_since_it_came(item: WorkItem) -> int | None:
    return item.working_days if came_late(item.due, item.started_at) else None


def _calendar(read: Reading, extent: Extent, _filters: Asked) -> Sheet:
    month = month_asked(request.args, read.now)
    steps = steps_due(read.session, extent, month, month_after(month), now=read.now, limit=MOST_EXPORTED)
    subjects = composition().panels.subjects(read, sorted({step.business_key for step in steps if step.business_key}))
    rows = [
        (
            bangkok_date(step.due),
            translated(step.name),
            _title(subjects, step.business_key),
            labels.label(labels.CLOCK_STATES, step.state.value),
            _lateness_label(step),
        )
        for step in steps
    ]
    name = _("Due dates %(month)s", month=month_name(month))
    return Sheet(name, (_("Due"), _("Step"), _("Plan"), _("State"), _("Late")), rows)


def _lateness_label(step: DueStep) -> str:
    if step.came_late:
        return came_late_words(0)
    return str(_("late")) if step.is_late else ""


def _title(subjects: Mapping[str, Subject], key: str) -> str:
    return subjects[key].title if key in subjects else ""


def _map(read: Reading, extent: Extent, _filters: Asked) -> Sheet:
    board = deadline_board(read.session, extent, now=read.now, days_off_of=days_off_of(read.session))
    rows = [
        (place_title(row.place), row.worst, row.own_late, row.open, row.came_late)
        for row in board.rows
        if row.place.kind is UnitKind.PROVINCE
    ]
    headings = (_("Province"), _("Working days late"), _("Late steps"), _("Open steps"), came_late_words(0))
    return Sheet(_("Delays by province"), headings, rows)


def _rates(read: Reading, extent: Extent, _filters: Asked) -> Sheet:
    months = months_until(read.now)
    rows = [
        (place_title(unit.place), month, rate.due, rate.met, rate.percent)
        for unit in on_time_rates(read.session, extent, months, now=read.now)
        for month, rate in sorted(unit.months.items())
    ]
    return Sheet(_("On-time rate"), (_("Unit"), _("Month"), _("Due"), _("Met"), _("Percent")), rows)


def _causes(read: Reading, extent: Extent, _filters: Asked) -> Sheet:
    rows = [
        (
            labels.label(labels.COUNTED_CAUSES, entry.cause) if entry.cause else _("No cause given yet"),
            entry.steps,
            entry.units,
            bangkok_date(entry.earliest_due),
        )
        for entry in sums_by_cause(read.session, extent, now=read.now)
    ]
    return Sheet(_("Causes of delay"), (_("Cause"), _("Steps"), _("Units"), _("Earliest due date")), rows)


_PARTS: Final[Mapping[str, Callable[[Reading, Extent, Asked], Sheet]]] = {
    "late": _late,
    "calendar": _calendar,
    "map": _map,
    "rates": _rates,
    "causes": _causes,
}
