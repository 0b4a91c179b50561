"""The Excel and CSV files of the deadline pages, with their columns: the same filters, the same rows, no pages."""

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
    """Answer one part as a file; the list of steps and a month hold at most 5,000 rows, the earliest due first."""
    asked = Asked.from_query(request.args)
    with reading() as read:
        return download_sheet(_PARTS[part](read, asked.cut(own_extent(read)), asked), kind)


def _late(read: Reading, extent: Extent, asked: Asked) -> Sheet:
    wish = Wish(asked.step, asked.lateness)
    found = worklist(
        read.session, extent, wish, now=read.now, days_off_of=days_off_of(read.session), size=MOST_EXPORTED
    )
    headings = (
        _("Step"), _("Plan"), _("Unit"), _("Responsible"), _("Office"), _("Waiting since"), _("Due"),
        _("Working days late"), _("Cause"), _("Note"), _("Last reminded"),
        _("Likely done by"), _("Four in five cases done by"), _("Past cases"),
        _("Working days since it opened overdue"), _("Latest safe date"),
    )  # fmt: skip
    rows = [
        (
            translated(line.item.name), line.subject, line.unit, line.owner, line.office,
            bangkok_date(line.item.started_at), bangkok_date(line.item.due), _days_late(line.item), line.cause,
            line.item.cause_note, bangkok_date(line.item.reminded_at) if line.item.reminded_at else None,
            *_forecast(line.outlook), _days_since_it_came(line.item), line.safe.latest if line.safe else None,
        )
        for line in lines_of(read, found.items, acts=False)
    ]  # fmt: skip
    return Sheet(_("Deadlines"), headings, rows)


def _forecast(outlook: Outlook | None) -> tuple[Value, Value, Value]:
    """Return by when half and four of five such steps were done, and of how many. Too few cases give no dates."""
    if outlook is None:
        return None, None, None
    return outlook.likely, outlook.safe, outlook.cases


def _days_late(item: WorkItem) -> int:
    """Return the working days late by one's own fault; those that are left count as negative."""
    if came_late(item.due, item.started_at):
        return 0
    return item.working_days if item.lateness is Lateness.LATE else -item.working_days


def _days_since_it_came(item: WorkItem) -> int | None:
    return item.working_days if came_late(item.due, item.started_at) else None


def _calendar(read: Reading, extent: Extent, _asked: Asked) -> Sheet:
    month = month_asked(request.args, read.now)
    found = steps_due(read.session, extent, month, month_after(month), now=read.now, limit=MOST_EXPORTED)
    subjects = composition().panels.subjects(read, sorted({step.business_key for step in found if step.business_key}))
    rows = [
        (
            bangkok_date(step.due), translated(step.name), _title(subjects, step.business_key),
            labels.label(labels.CLOCK_STATES, step.state.value),
            came_late_words(0) if step.came_late else _("late") if step.is_late else "",
        )
        for step in found
    ]  # fmt: skip
    name = _("Due dates %(month)s", month=month_name(month))
    return Sheet(name, (_("Due"), _("Step"), _("Plan"), _("State"), _("Late")), rows)


def _title(subjects: Mapping[str, Subject], key: str) -> str:
    return subjects[key].title if key in subjects else ""


def _map(read: Reading, extent: Extent, _asked: Asked) -> Sheet:
    board = deadline_board(read.session, extent, now=read.now, days_off_of=days_off_of(read.session))
    rows = [
        (place_title(row.place), row.worst, row.own_late, row.open, row.came_late)
        for row in board.rows
        if row.place.kind is UnitKind.PROVINCE
    ]
    headings = (_("Province"), _("Working days late"), _("Late steps"), _("Open steps"), came_late_words(0))
    return Sheet(_("Delays by province"), headings, rows)


def _rates(read: Reading, extent: Extent, _asked: Asked) -> Sheet:
    months = months_until(read.now)
    rows = [
        (place_title(unit.place), month, rate.due, rate.met, rate.percent)
        for unit in on_time_rates(read.session, extent, months, now=read.now)
        for month, rate in sorted(unit.months.items())
    ]
    return Sheet(_("On-time rate"), (_("Unit"), _("Month"), _("Due"), _("Met"), _("Percent")), rows)


def _causes(read: Reading, extent: Extent, _asked: Asked) -> Sheet:
    rows = [
        (
            labels.label(labels.COUNTED_CAUSES, entry.cause) if entry.cause else _("No cause given yet"),
            entry.steps, entry.units, bangkok_date(entry.earliest_due),
        )
        for entry in sums_by_cause(read.session, extent, now=read.now)
    ]  # fmt: skip
    return Sheet(_("Causes of delay"), (_("Cause"), _("Steps"), _("Units"), _("Earliest due date")), rows)


_PARTS: Final[Mapping[str, Callable[[Reading, Extent, Asked], Sheet]]] = {
    "late": _late,
    "calendar": _calendar,
    "map": _map,
    "rates": _rates,
    "causes": _causes,
}
