"""The list of money that will lapse, and the form that asks an office to act on one of its rows."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from flask import Blueprint, flash, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext

from saanphaen.web.budget.layout import load_readable_year
from saanphaen.web.budget.monitoring.overview.sections import MonitoringSection, SummaryLine
from saanphaen.web.budget.monitoring.signals.forms import ChaseForm
from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.inputs import OneOf, Query
from saanphaen.web.core.pagination import int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import short_date
from saanphaen.web.core.text.years import format_year
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.lapsing import LapseRisk, LapsingGroup, LapsingRow, lapsing_groups
from saanphaen.workflows.budget.monitoring.signals.chasing import chase_lapsing_money, latest_chases
from saanphaen.workflows.budget.monitoring.signals.commands import is_planner_or_leader, require_planner_or_leader
from saanphaen.workflows.budget.monitoring.signals.models import SignalDecision
from saanphaen.workflows.budget.monitoring.signals.states import SignalState, chased_item
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.money import format_baht

blueprint = Blueprint("lapsing", __name__, url_prefix="/budget/<int:year_id>/lapsing")
set_access_heading(blueprint, "monitoring")

_PRINTED_ROWS: Final = 2
_BUTTONS: Final = {
    LapseRisk.UNCOMMITTED: _l("Chase a contract"),
    LapseRisk.ENDS_LATE: _l("Follow up"),
    LapseRisk.CARRIED: _l("Chase payment"),
}
_ADVICE: Final = {
    LapseRisk.UNCOMMITTED: _l("Sign a contract, or release the money for another project."),
    LapseRisk.ENDS_LATE: _l("Prepare the carry-over for what cannot be paid in time."),
    LapseRisk.CARRIED: _l("Pay in time, or have the planners record an extension."),
}


class RowQuery(Query):
    """The risk of the row to chase."""

    risk = OneOf(list(LapseRisk), default=LapseRisk.UNCOMMITTED)


class ShownRow(NamedTuple):
    """A row as one person sees it. `chase_url` is empty if they cannot chase it now."""

    name: str
    url: str
    office: str
    note: str
    amount: int
    button: str
    chase_url: str
    chase: SignalDecision | None


@dataclass(frozen=True, slots=True)
class ShownGroup:
    """A group with its texts."""

    group: LapsingGroup
    heading: str
    deadline: str
    advice: str
    extension_url: str
    rows: Sequence[ShownRow]


def shown_groups(read: Reading, unit: str) -> list[ShownGroup]:
    """Return the list of a unit that the person may read."""
    today, access = day_of(read.now), current_access(BudgetAccess)
    groups = lapsing_groups(read.session, unit, today)
    chases = latest_chases(read.session, {group.year.id for group in groups}, today) if groups else {}
    shown = []
    for group in groups:
        rows = [
            _shown_row(
                group,
                row,
                chases.get((group.year.id, *chased_item(group.risk, row.lapsing.project_id))),
                may_chase=is_planner_or_leader(access, unit),
            )
            for row in group.rows
        ]
        may_extend = group.risk == LapseRisk.CARRIED and access.may_write(unit)
        extension_url = url_for("year_end.extend", year_id=group.year.id) if may_extend else ""
        shown.append(
            ShownGroup(group, _heading(group), _deadline(group), str(_ADVICE[group.risk]), extension_url, rows)
        )
    return shown


def printed_section(groups: Sequence[ShownGroup]) -> MonitoringSection:
    """Return each group's largest rows for the printed sheet, followed by the totals."""
    rows = [
        SummaryLine(
            row.name,
            note=f"{shown.deadline} · {row.office}",
            value=_("%(baht)s baht", baht=format_baht(row.amount)),
            tone="late" if shown.group.is_near else "",
        )
        for shown in groups
        for row in shown.rows[:_PRINTED_ROWS]
    ]
    totals = [SummaryLine(shown.heading) for shown in groups]
    return MonitoringSection(SummaryLine(_("Money that will lapse")), rows, totals)


@blueprint.get("")
@signed_in
@describe_route(_l("Money that will lapse"), expect.UNIT_READERS)
def index(year_id: int) -> str:
    """List the lapsing money of all the open years of this year's unit."""
    with reading() as read:
        frame = load_readable_year(read, year_id)
        groups = shown_groups(read, frame.year.unit)
        page = offset_page("page", max((len(shown.rows) for shown in groups), default=0))
        return render_template("monitoring/overview/lapsing.html", frame=frame, groups=groups, page=page, now=read.now)


@blueprint.route("/chase", methods=["GET", "POST"])
@signed_in
@describe_route(
    _l("Assign a follow-up task"), expect.UNIT_PLANNERS_AND_LEADERS, post=expect.UNIT_PLANNERS_AND_LEADERS.checked
)
def chase(year_id: int) -> ResponseReturnValue:
    """Give a row's office a task."""
    risk, project_id = LapseRisk(RowQuery().risk), int_cursor("project")
    list_url = url_for(".index", year_id=year_id)
    with reading() as read:
        require_planner_or_leader(read.session, year_id, current_access(BudgetAccess))
        frame = load_readable_year(read, year_id)
        matches = [
            (shown, shown_row)
            for shown in shown_groups(read, frame.year.unit)
            for row, shown_row in zip(shown.group.rows, shown.rows, strict=True)
            if (shown.group.year.id, shown.group.risk, row.lapsing.project_id) == (year_id, risk, project_id)
        ]
        shown, row = matches[0] if matches else (None, None)
        form = ChaseForm(read, frame.year.unit, shown.group.last_day if shown else dt.date.max)
    if form.submit(
        lambda uow: chase_lapsing_money(uow, year_id, risk, project_id, form.due_on, instruction=form.instruction)
    ):
        flash(_("The decision was recorded."), "done")
        return redirect(list_url, code=303)
    return form.render("monitoring/overview/chase.html", frame=frame, shown=shown, row=row, list_url=list_url)


def _heading(group: LapsingGroup) -> str:
    baht = format_baht(group.total)
    if group.risk == LapseRisk.ENDS_LATE:
        return str(_("%(baht)s baht may have to be carried over", baht=baht))
    if not group.days_left:
        return str(_("%(baht)s baht lapses after today", baht=baht))
    if group.is_near:
        days = group.days_left
        return str(
            ngettext("%(baht)s baht lapses in %(num)d day", "%(baht)s baht lapses in %(num)d days", days, baht=baht)
        )
    if group.risk == LapseRisk.CARRIED:
        return str(_("%(baht)s baht of carried money is unpaid", baht=baht))
    return str(_("%(baht)s baht has no contract", baht=baht))


def _deadline(group: LapsingGroup) -> str:
    day, year = short_date(group.last_day), format_year(group.year.fiscal_year)
    if group.risk == LapseRisk.CARRIED:
        return str(_("Pay by %(day)s · carried from fiscal year %(year)s", day=day, year=year))
    if group.risk == LapseRisk.ENDS_LATE:
        return str(_("The work ends after %(day)s · fiscal year %(year)s", day=day, year=year))
    return str(_("Sign by %(day)s · fiscal year %(year)s", day=day, year=year))


def _shown_row(group: LapsingGroup, row: LapsingRow, chase: SignalDecision | None, *, may_chase: bool) -> ShownRow:
    lapsing, project, year_id = row.lapsing, row.project, group.year.id
    note = ""
    if lapsing.work_ends_on:
        note = _("The work ends on %(day)s", day=short_date(lapsing.work_ends_on))
    elif group.risk == LapseRisk.UNCOMMITTED and project and lapsing.money.committed is None:
        note = _("No contract has been reported")
    awaits_reply = chase is not None and chase.state == SignalState.ASSIGNED
    chase_url = url_for("lapsing.chase", year_id=year_id, risk=group.risk, project=lapsing.project_id)
    return ShownRow(
        name=project.name if project else _("Leftover and unassigned money"),
        url=url_for("budget.project", year_id=year_id, project_id=project.id)
        if project
        else url_for("project_changes.index", year_id=year_id),
        office=(project and project.owner_name) or _("The planning office"),
        note=note,
        amount=lapsing.amount,
        button=str(_BUTTONS[group.risk]) if project else _("Follow up"),
        chase_url=chase_url if may_chase and not awaits_reply else "",
        chase=chase,
    )
