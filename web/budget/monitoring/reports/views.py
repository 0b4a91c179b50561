"""The pages that show and export the progress reports of a budget year, and record progress outside a task.

After each month or quarter, every office gets a task to report on its projects. A project is `waiting` while that
report is missing. A `YearFrame` holds the budget year and the user's permissions.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from flask import Blueprint, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.engine import Task
from saanphaen.web.budget.labels import STATUSES
from saanphaen.web.budget.layout import YearFrame, load_readable_year, load_writable_year
from saanphaen.web.budget.ledger.labels import AMOUNTS
from saanphaen.web.budget.monitoring.reports import labels
from saanphaen.web.budget.monitoring.reports.project_section import load_project_section
from saanphaen.web.budget.monitoring.reports.widget import (
    LIST_ID,
    ReportWidget,
    build_report_widget,
    report_widget_for_task,
)
from saanphaen.web.budget.project_sections import add_project_section
from saanphaen.web.core.composition import Reading, composition, current_access, reading, unit_of_work
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.forms.confirmations import confirm_count, confirm_edit
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.http.post_redirect_get import keep_page
from saanphaen.web.core.http.request_limits import takes_long_form
from saanphaen.web.core.inputs import Action, Code, Query
from saanphaen.web.core.pagination import int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_forms import FormError
from saanphaen.web.core.task_forms.checks import fingerprints_to_confirm, read_confirmed_fingerprints
from saanphaen.web.core.task_forms.widgets import WidgetState
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.organization.accounts.unattended_tasks import unattended_among
from saanphaen.web.processes.tasks.waiting_block import WaitingBlock, waiting_blocks
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.reports.form_input import CHANGED, ReportFormReply
from saanphaen.workflows.budget.monitoring.reports.models import ReportRequest
from saanphaen.workflows.budget.monitoring.reports.periods import is_monthly, set_monthly
from saanphaen.workflows.budget.monitoring.reports.queries import (
    ProjectProgress,
    ReportScope,
    all_progress,
    current_report_period_end,
    project_progress,
    projects_for_request,
)
from saanphaen.workflows.budget.monitoring.reports.recording import (
    may_report,
    record_reports,
    require_same_money,
)
from saanphaen.workflows.budget.monitoring.reports.status import accepts_reports, is_progress_monitored
from saanphaen.workflows.budget.monitoring.reports.tasks import RECORD, REPORT
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.names.short_names import short_names
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value
from saanphaen.workflows.organization.assignees import PROGRESS_REPORT

blueprint = Blueprint("progress", __name__, url_prefix="/budget/<int:year_id>")
set_access_heading(blueprint, "budget")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(progress_words=labels))
_MONEY: Final = ("budget", "committed", "paid")
_STATUS_FILTERS: Final = ("late", "stale", "unreported", "finished")
_FILTERS: Final[dict[str, Callable[[ProjectProgress], object]]] = {
    "": lambda _row: True,
    "late": lambda row: labels.project_status(row) == "late",
    "stale": lambda row: labels.project_status(row) == "stale",
    "waiting": lambda row: row.waiting,
    "unreported": lambda row: labels.project_status(row) == "unreported",
    "obstacles": lambda row: row.status and (row.status.obstacles or row.status.risks),
    "finished": lambda row: labels.project_status(row) == "finished",
}


class ProgressQuery(Query):
    """The filter of the progress list."""

    show = Code()


class FrequencyAction(Action):
    """The period after which offices report."""

    every = Code()


def install_panels(panels: Panels) -> None:
    """Supply the form of the report task, and the reports for the steps that an office added."""
    panels.add_widget("progress_report", report_widget_for_task)
    panels.add_fallback(PROGRESS_REPORT, _record_url)
    panels.contribute(_added_step_slots, order=10, details=["documents"])


def _added_step_slots(read: Reading, task: Task) -> Contribution | None:
    """Show the reported projects on a task that was added to the process diagram, such as an approval."""
    report_request = REPORT.record_of_task(read.session, task)
    if report_request is None or REPORT.action_of(read, task):
        return None
    access = current_access(BudgetAccess)
    reads_all = access.may_read(read.session.get_one(BudgetYear, report_request.year_id).unit)
    rows = projects_for_request(read.session, report_request, day_of(read.now))
    rows = [row for row in rows if reads_all or row.project.owner in access.offices]
    return (
        Contribution("monitoring/reports/_approval.html", {"request": report_request, "rows": rows}) if rows else None
    )


def _record_url(read: Reading, task: Task) -> str | None:
    """Return the URL that accepts a report whose task has already closed.

    A new period or an imported sheet can close the task while the user is still typing the report. An office
    that has no project left cannot open that URL, so the task keeps its answers.
    """
    report_request = REPORT.record_of_task(read.session, task)
    if report_request is None or REPORT.action_of(read, task) != RECORD:
        return None
    owned = select(YearProject.id).filter_by(year_id=report_request.year_id, owner=report_request.office)
    if report_request.office and not read.session.scalar(owned.limit(1)):
        return None
    return url_for("progress.record", year_id=report_request.year_id)


@blueprint.get("/progress")
@signed_in
@describe_route(_l("Progress"), expect.UNIT_READERS)
def index(year_id: int) -> str | Response:
    """Show who still owes a report, and the obstacles. The project table has the filters by status."""
    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        if (status := ProgressQuery().show) in _STATUS_FILTERS:
            return redirect(url_for("budget.projects", year_id=year_id, status=status))
        rows = _readable_projects(read, frame)
        offices = defaultdict(list)
        for row in rows:
            if row.waiting or is_progress_monitored(row.project, row.money):
                offices[row.project.owner, row.project.owner_name].append(row)
        obstacle_rows = [row for row in rows if not row.closed and _FILTERS["obstacles"](row)]
        page = offset_page("page", len(obstacle_rows))
        blocks = _blocks_by_office(read, year_id)
        return render_template(
            "monitoring/reports/index.html",
            frame=frame,
            rows=page.slice(obstacle_rows),
            page=page,
            names=short_names(row.project.name for row in obstacle_rows),
            offices=offices,
            blocks=blocks,
            unattended_task_ids=_unattended_task_ids(read, blocks.values()) if frame.may_write else set(),
            period_end=current_report_period_end(read.session, year_id),
            monthly=is_monthly(read.session, frame.year.unit),
            may_report=any(may_report(frame.access, frame.year, row.project) and not row.closed for row in rows),
            now=read.now,
        )


@blueprint.get("/progress.<any(csv, xlsx):kind>")
@signed_in
@describe_route(_l("Progress"), expect.UNIT_READERS)
def export(year_id: int, kind: str) -> Response:
    """Download the filtered list."""
    headings = [_("Project"), _("Responsible office"), *(f"{AMOUNTS[name]} ({_('baht')})" for name in _MONEY)]
    headings += [_("Spending as of"), _("Milestone reached"), _("Last report"), _("Percent done")]
    headings += [_("First expected end"), _("Expected or actual end"), _("Days late"), *map(str, labels.TEXTS.values())]
    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        rows = []
        for row in _filtered(_readable_projects(read, frame)):
            cells = _export_cells(row)
            cells += [None] * (len(headings) - len(cells))
            rows.append(
                [*cells, row.status.outputs_on if row.status else None, str(STATUSES[labels.project_status(row)])]
            )
        headings += [_("Outputs as of"), _("Status")]
        return download_sheet(ExportSheet(f"progress-{frame.year.fiscal_year}-{frame.year.unit}", headings, rows), kind)


@blueprint.get("/progress/report")
@signed_in
@describe_route(_l("Record progress"), expect.UNIT_PLANNERS)
def form(year_id: int) -> str:
    """Show the form for one project, or for all on which the user may report."""
    with reading() as read:
        frame, widget = _load_report_form(read, year_id, is_submitted=False)
        state = WidgetState(widget, widget.defaults())
        if project_id := int_cursor("project"):
            state.inputs[widget.name(project_id, "answer")] = [CHANGED]
        return _render_report_form(frame, widget, state, [])


@blueprint.post("/progress/reports")
@takes_long_form
@signed_in
@describe_route(_l("Record progress"), expect.UNIT_PLANNERS.checked)
def record(year_id: int) -> Response | tuple[str, int]:
    """Record the projects that have an answer."""
    with reading() as read:
        inputs = request.form.to_dict(flat=False)
        try:
            frame, widget = _load_report_form(read, year_id)
        except BudgetNotFound:
            if page := _render_unrecordable(read, inputs):
                return page, 422
            raise
        state = WidgetState(widget, inputs)
        if widget.turn_page(state, inputs):
            keep_page()  # Only this page holds the answers of the others.
            return _render_report_form(frame, widget, state, [FormError(LIST_ID, state.notice, filled=True)]), 200
        reply = widget.read(state)
        if page := _render_objections(frame, widget, state, reply):
            return page, 422
    try:
        with unit_of_work() as uow:
            require_same_money(uow, year_id, reply.reports, widget.owned[0].ledger)
            report_ids = record_reports(uow, year_id, reply.reports)
    except DomainError as error:
        status = http_status_for_error(error)
        refusal = FormError("report-form", describe_form_refusal(error, status))
        with reading() as read:
            frame, widget = _load_report_form(read, year_id)
            return _render_report_form(frame, widget, WidgetState(widget, state.inputs), [refusal]), status
    confirm_count(len(report_ids), len(reply.reports), _("The progress is recorded."))
    if project_id := int_cursor("project"):
        return redirect(url_for("budget.project", year_id=year_id, project_id=project_id), 303)
    return redirect(url_for("budget.projects", year_id=year_id), 303)


@blueprint.post("/progress/frequency")
@signed_in
@describe_route(_l("Reporting frequency"), expect.UNIT_PLANNERS)
def frequency(year_id: int) -> Response:
    """Choose between quarterly and monthly reports."""
    with reading() as read:
        load_writable_year(read, year_id)
    with unit_of_work() as uow:
        is_changed = set_monthly(uow, year_id, monthly=FrequencyAction().every == "month")
    confirm_edit(is_changed, _("The new frequency applies from next month."))
    return redirect(url_for(".index", year_id=year_id), 303)


def _render_objections(
    frame: YearFrame, widget: ReportWidget, state: WidgetState, reply: ReportFormReply
) -> str | None:
    """Return the form with its errors or questions, unless the reports can be recorded."""
    if not (reply.reports or reply.problems) and widget.unrecordable_entries(state):
        refusal = FormError("report-unrecordable", _("None of your entries can be recorded."))
        return _render_report_form(frame, widget, state, [refusal])
    # Unlikely amounts and conflicting edits are saved only once the user has confirmed them.
    unconfirmed = fingerprints_to_confirm(
        [state.doubt] if state.doubt else [], read_confirmed_fingerprints(state.inputs)
    )
    if reply.reports and not (reply.problems or unconfirmed):
        return None
    entries = state.entries or [("report-form", _("Answer for at least one project."))]
    errors = [
        FormError(html_id, message, asked=bool(unconfirmed), confirmation_id="sure") for html_id, message in entries
    ]
    return _render_report_form(frame, widget, state, errors, unconfirmed)


def _render_report_form(
    frame: YearFrame, widget: ReportWidget, state: WidgetState, errors: Sequence[object], unconfirmed: str = ""
) -> str:
    context = {"frame": frame, "widget": widget, "state": state, "errors": errors, "unconfirmed": unconfirmed}
    return render_template("monitoring/reports/form.html", project_id=int_cursor("project"), **context)


def _render_unrecordable(read: Reading, inputs: dict[str, list[str]]) -> str | None:
    """Show an office what it typed for projects that it has lost. The page reveals nothing about the year."""
    widget = ReportWidget([], day_of(read.now), complete=False)
    entries = widget.unrecordable_entries(WidgetState(widget, inputs))
    if not entries or not current_access(BudgetAccess).offices:
        return None
    return render_template("monitoring/reports/unrecordable.html", entries=entries)


def _blocks_by_office(read: Reading, year_id: int) -> dict[str, list[WaitingBlock]]:
    """Return, by office, the page blocks that show what each unfinished report request is waiting for.

    The planners have the empty key.
    """
    requests = read.session.scalars(select(ReportRequest).filter_by(year_id=year_id).order_by(ReportRequest.id)).all()
    blocks = defaultdict(list)
    for report_request, block in zip(requests, waiting_blocks(read, REPORT, requests), strict=True):
        if block.case.is_running or block.case.has_incident:
            blocks[report_request.office].append(block)
    return dict(blocks)


def _unattended_task_ids(read: Reading, blocks_of_offices: Iterable[Sequence[WaitingBlock]]) -> set[str]:
    """Return the ids of the report tasks whose holders cannot sign in."""
    steps = (step for blocks in blocks_of_offices for block in blocks for step in block.case.steps)
    tasks = [step.task for step in steps if step.task]
    unattended = unattended_among(read, tasks, demo=composition().settings.demo) if tasks else ()
    return {task.task_id for task in unattended}


def _readable_projects(read: Reading, frame: YearFrame) -> list[ProjectProgress]:
    rows = all_progress(read.session, frame.year.id, day_of(read.now))
    rows = [row for row in rows if accepts_reports(row.project, row.money) and not row.project.administration]
    return rows if frame.reads_all else [row for row in rows if row.project.owner in frame.access.offices]


def _filtered(rows: Sequence[ProjectProgress]) -> list[ProjectProgress]:
    return list(filter(_FILTERS.get(ProgressQuery().show, _FILTERS[""]), rows))


def _export_cells(row: ProjectProgress) -> list[Value]:
    money = [to_baht(getattr(row.money, name)) for name in _MONEY]
    cells: list[Value] = [row.project.name, row.project.owner_name, *money, row.paid_on]
    if (status := row.status) is None:
        return [*cells, _("Never reported")]
    cells += [str(labels.MILESTONES.get(status.milestone or "", "")), status.as_of, status.percent, status.first_end]
    cells += [status.finished_on or status.expected_end, status.days_late or None]
    return [*cells, *(getattr(status, name) for name in labels.TEXTS)]


def _load_report_form(read: Reading, year_id: int, *, is_submitted: bool = True) -> tuple[YearFrame, ReportWidget]:
    """Return the form. A submitted one is shown even if its projects have since lost their budgets."""
    frame = load_readable_year(read, year_id, require_full_access=False)
    if not is_submitted and (row := _requested_project(read, frame)):
        return frame, build_report_widget(read, ReportScope([row], [row]), require_all=False)
    rows = all_progress(read.session, year_id, day_of(read.now), load_briefs=True)
    owned = [row for row in rows if may_report(frame.access, frame.year, row.project)]
    rows = [row for row in owned if accepts_reports(row.project, row.money)]
    allowed = owned if is_submitted else rows
    if not allowed:
        frame.access.require_write(frame.year.unit)
    if (project_id := int_cursor("project")) and all(row.project.id != project_id for row in allowed):
        raise BudgetNotFound(project_id=project_id)
    rows = [row for row in rows if not project_id or row.project.id == project_id]
    return frame, build_report_widget(read, ReportScope(rows, owned), require_all=False)


def _requested_project(read: Reading, frame: YearFrame) -> ProjectProgress | None:
    """Return the one project that the address names, if the user can report on it."""
    project = read.session.get(YearProject, project_id) if (project_id := int_cursor("project")) else None
    if project is None or project.year_id != frame.year.id or not may_report(frame.access, frame.year, project):
        return None
    row = project_progress(read.session, project, day_of(read.now))
    return row if accepts_reports(project, row.money) else None


add_project_section("reports", load_project_section)
