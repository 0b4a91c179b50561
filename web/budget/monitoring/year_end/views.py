"""The year-end page with its forms, and the leftover money on a project's page.

At the year end, each activity's unpaid money is carried over, is returned, or lapses (expires). Before then, a project
can release money that it no longer needs. A later year can compensate a contract whose money has lapsed.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Callable, Sequence
from typing import Any

from flask import Blueprint, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import select

from saanphaen.engine import Task, UnitOfWork
from saanphaen.web.budget.layout import YearFrame, load_readable_year, load_writable_year
from saanphaen.web.budget.monitoring.year_end.forms import ExtensionForm, LeftoverForm
from saanphaen.web.budget.monitoring.year_end.list_form import YearEndForm
from saanphaen.web.budget.project_sections import ProjectLink, ProjectSection, add_project_section
from saanphaen.web.core.composition import Reading, current_access, reading, transact
from saanphaen.web.core.error_pages.refusals import redirect_if_refused
from saanphaen.web.core.forms.confirmations import confirm_edit, confirm_outcome
from saanphaen.web.core.http.post_redirect_get import keep_page
from saanphaen.web.core.http.request_limits import takes_long_form
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.balances.letters import inferred_minus_lines
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown
from saanphaen.workflows.budget.ledger.follow_up import RECORD_YEAR_END, REVIEW_AMOUNTS, REVIEW_YEAR_END, requested_step
from saanphaen.workflows.budget.ledger.models import YearActivity, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, readable_project
from saanphaen.workflows.budget.monitoring.project_status import determine_project_status
from saanphaen.workflows.budget.monitoring.reports.queries import count_offices_owing_figures
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.budget.monitoring.year_end import commands
from saanphaen.workflows.budget.monitoring.year_end.errors import ProjectHasNoLeftover
from saanphaen.workflows.budget.monitoring.year_end.leftover import is_releasable, recoverable_leftover
from saanphaen.workflows.budget.monitoring.year_end.review import excess_compensations
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement
from saanphaen.workflows.budget.project_changes.compensation import compensation_options
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError

blueprint = Blueprint("year_end", __name__, url_prefix="/budget/<int:year_id>")
set_access_heading(blueprint, "budget")


@blueprint.get("/year-end")
@signed_in
@describe_route(_l("Year end"), expect.UNIT_READERS)
def show(year_id: int) -> str:
    """Show what is carried over, returned and lapsed, with the list that records it."""
    with reading() as read:
        frame = load_readable_year(read, year_id)
        return _render_year_end(read, frame, YearEndForm(Settlement(read.session, frame.year, day_of(read.now))))


@blueprint.post("/year-end")
@signed_in
@takes_long_form
@describe_route(_l("Record this list"), expect.UNIT_PLANNERS.checked)
def settle(year_id: int) -> ResponseReturnValue:
    """Record the carry-overs, returns and lapses of the year-end list."""
    with reading() as read:
        frame = load_writable_year(read, year_id)
        form = YearEndForm(Settlement(read.session, frame.year, day_of(read.now)))
        if form.turns_page:
            keep_page()  # Only this page holds the answers of the others.
            return _render_year_end(read, frame, form)
    if not form.problems:
        try:
            is_recorded = transact(
                lambda uow: commands.settle_year(
                    uow, year_id, form.decisions, seen_digest=form.seen, unknown_is_zero=form.unknown_is_zero
                )
            )
            confirm_edit(is_recorded, _("The year-end list is recorded."))
            return redirect(url_for(".show", year_id=year_id), 303)
        except DomainError as error:
            form.show(error)
    with reading() as read:
        return _render_year_end(read, frame, form), 422


@blueprint.route("/year-end/extension", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Extend the carry-over"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def extend(year_id: int) -> ResponseReturnValue:
    """Record the Finance Ministry's agreement to a longer carry-over."""
    with reading() as read:
        frame = load_writable_year(read, year_id)
        refusal = commands.why_not_extend_carry_over(frame.access, frame.year, day_of(read.now))
        if response := redirect_if_refused(refusal, url_for(".show", year_id=year_id)):
            return response
        form = ExtensionForm(read, frame.year)
    return _submit_or_render(
        form,
        lambda uow: commands.extend_carry_over(uow, year_id, form.until, form.reason),
        url_for(".show", year_id=year_id),
        _("Extend the carry-over"),
        _("This covers the whole year. Afterwards, enter 0 in the list for any activity that was not extended."),
    )


@blueprint.route("/projects/<int:project_id>/leftover", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Release leftover money"), expect.UNIT_PLANNERS, post=expect.UNIT_PLANNERS.checked)
def release(year_id: int, project_id: int) -> ResponseReturnValue:
    """Release what a project does not need, or correct an earlier release."""
    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        project = readable_project(read.session, frame.year, project_id, frame.access)
        back_url = url_for("budget.project", year_id=year_id, project_id=project_id)
        if response := redirect_if_refused(frame.leftover_rules(read).why_not_change(project), back_url):
            return response
        position = frame.ledger(read)
        activities = _releasable(_activities(read, project), position)
        recoverable = recoverable_leftover(position, project_id)
        form = LeftoverForm(year_id, position, activities, recoverable)
    hint = _("Release money that the same work does not need. To do less work, request a change.")
    return _submit_or_render(
        form,
        lambda uow: commands.release_leftover(uow, year_id, form.totals(), form.values["reason"]),
        back_url,
        _("Recover leftover money") if recoverable else _("Release leftover money"),
        project.name if recoverable else f"{project.name} · {hint}",
    )


def install_panels(panels: Panels) -> None:
    """Link the year-end tasks to the list, and show the amounts that an upgrade has changed."""
    panels.contribute(_year_end_panel, order=10, details=[])


def _submit_or_render(
    form: Form, command: Callable[[UnitOfWork], bool], back_url: str, title: str, lead: str
) -> ResponseReturnValue:
    if saved := form.submit(command):
        confirm_outcome(saved.result, _("The record is saved."))
        return redirect(back_url, 303)
    return form.render("monitoring/year_end/form.html", back=back_url, heading=title, lead=lead)


def _repeated_payments(read: Reading, task: Task) -> list[dict[str, Any]]:
    """Return the reports that an upgrade has found to repeat a divided payment."""
    reports: Any = read.instances.get(task.instance_id).variables.get("repeated_payments", ())
    return [report | {"day": dt.date.fromisoformat(report["day"])} for report in reports]


def _render_year_end(read: Reading, frame: YearFrame, form: YearEndForm) -> str:
    year = frame.year
    position = form.settlement.position
    names = select(YearActivity.id, YearActivity.name, YearActivity.project_id, YearProject.name.label("project"))
    names = names.join(YearProject).where(YearActivity.year_id == year.id)
    activities = {row.id: row for row in read.session.execute(names)}
    projects = read.session.scalars(select(YearProject).where(frame.access.projects(year))).all()
    shown_ids = {activities[row.key].project_id for row in form.rows if row.key}
    progress = reported_statuses(read.session, [year.id], day_of(read.now), project_ids=shown_ids)
    return render_template(
        "monitoring/year_end/show.html",
        frame=frame,
        tab="year_end.show",
        form=form,
        settle_refusal=commands.why_not_settle_year(frame.access, year, position),
        extension_refusal=commands.why_not_extend_carry_over(frame.access, year, day_of(read.now)),
        withdrawal_refusal=commands.why_not_withdraw_year_end(read.session, frame.access, year, position),
        names=activities,
        repeated_names={name for name, count in Counter(row.name for row in activities.values()).items() if count > 1},
        statuses={
            project.id: determine_project_status(project, position, progress.get(project.id))
            for project in projects
            if project.id in shown_ids
        },
        open_reports=count_offices_owing_figures(read.session, year.id, position, projects),
        money=budget_breakdown(position),
        excess_compensations=excess_compensations(read.session, year, position),
        compensation=compensation_options(read.session, year, frame.access, day_of(read.now)),
    )


def _activities(read: Reading, project: YearProject) -> Sequence[YearActivity]:
    return read.session.scalars(select(YearActivity).filter_by(project_id=project.id).order_by("position")).all()


def _releasable(activities: Sequence[YearActivity], position: YearPosition) -> list[YearActivity]:
    return [activity for activity in activities if is_releasable(position.activity_or_pool(activity.id))]


def _load_project_section(read: Reading, frame: YearFrame, project: YearProject) -> ProjectSection:
    position = frame.ledger(read)
    rules = frame.leftover_rules(read)
    recoverable = 0 if rules.why_not_change(project) else sum(recoverable_leftover(position, project.id).values())
    url = url_for("year_end.release", year_id=frame.year.id, project_id=project.id)
    refusal = rules.why_not_release(project)
    # Most projects have no leftover, and nobody looks for the action there.
    actions = (
        [] if isinstance(refusal, ProjectHasNoLeftover) else [ProjectLink(_("Release leftover money"), url, refusal)]
    )
    lapsed = {
        activity_id: money.lapsed_contract
        for activity_id, money in position.spending_positions_of(
            position.project_activities.get(project.id, ())
        ).items()
        if money.lapsed_contract
    }
    options = compensation_options(read.session, frame.year, frame.access, day_of(read.now)) if lapsed else None
    facts = {"recoverable": recoverable, "lapsed_contracts": lapsed, "compensation": options}
    return ProjectSection(actions=actions, facts=facts)


def _year_end_panel(read: Reading, task: Task) -> Contribution | None:
    if (step := requested_step(read, task, (*RECORD_YEAR_END, REVIEW_YEAR_END, REVIEW_AMOUNTS))) is None:
        return None
    year, action = step
    if not current_access(BudgetAccess).may_write(year.unit):
        return None
    if action == REVIEW_AMOUNTS:
        changes = read.instances.get(task.instance_id).variables.get("changes", ())
        minus_lines = inferred_minus_lines(load_year_position(read.session, year.id))
        context = {"year_id": year.id, "changes": changes, "minus_lines": minus_lines}
        context["repeated_payments"] = _repeated_payments(read, task)
        return Contribution("monitoring/year_end/slots/changed_amounts.html", context)
    return Contribution("monitoring/year_end/slots/list.html", {"year_id": year.id})


add_project_section("leftover", _load_project_section)
