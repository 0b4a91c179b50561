"""Describes the reports, visits, decisions on warnings, evaluations and releases that can be taken back."""

from __future__ import annotations

from functools import partial
from typing import Final

from flask import abort, url_for
from flask_babel import gettext as _

from saanphaen.web.budget.evaluation.labels import title
from saanphaen.web.budget.evaluation.page import readable_scope, scope_url
from saanphaen.web.budget.layout import load_readable_year, load_writable_year
from saanphaen.web.budget.monitoring.signals.labels import headline
from saanphaen.web.budget.monitoring.withdrawal_figures import project_figures
from saanphaen.web.budget.withdrawal_dependents import repeat_questions, year_dependents
from saanphaen.web.core.composition import Reading, current_access
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.core.text.years import format_year
from saanphaen.web.core.withdrawals.kinds import Entry, Repeats, Withdrawable
from saanphaen.workflows.budget.evaluation.commands import reopen_evaluation
from saanphaen.workflows.budget.evaluation.models import Evaluation
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, readable_project
from saanphaen.workflows.budget.monitoring.releases.commands import unpublish_year_progress
from saanphaen.workflows.budget.monitoring.releases.queries import current_release
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalDecision
from saanphaen.workflows.budget.monitoring.signals.withdrawal import withdraw_decision
from saanphaen.workflows.budget.monitoring.visits.commands import readable_visit, withdraw_follow_up, withdraw_visit
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.monitoring.visits.tasks import VISIT
from saanphaen.workflows.budget.report_withdrawal import is_report_in_force, withdraw_report
from saanphaen.workflows.core.calendar import day_of


def _report(read: Reading, report_id: int) -> Entry:
    report = read.session.get(ProgressReport, report_id) or abort(404)
    frame = load_readable_year(read, report.year_id, require_full_access=False)
    project = readable_project(read.session, frame.year, report.project_id, frame.access)
    return Entry(
        action=_("Withdraw this report"),
        name=f"{project.name} · {long_date(report.as_of)}",
        url=url_for("budget.project", year_id=report.year_id, project_id=project.id),
        done=_("The report is withdrawn."),
        withdraw=lambda uow, reason: withdraw_report(uow, report_id, reason),
        consequences=[_("The project's figures and status will be as if this report had never been made.")],
        dependents=partial(year_dependents, report.year_id),
        repeats=Repeats(
            repeat_questions(read.session, [report]),
            lambda uow, reason, wrong: withdraw_report(uow, report_id, reason, wrong),
        ),
        figures=partial(project_figures, project.id, day_of(read.now)),
        is_in_effect=is_report_in_force(read.session, report),
    )


def _visit(read: Reading, visit_id: int) -> Entry:
    year_id = (read.session.get(Visit, visit_id) or abort(404)).year_id
    site, visit = readable_visit(read.session, year_id, visit_id, current_access(BudgetAccess))
    return Entry(
        action=_("Withdraw this visit"),
        name=f"{site.project.name} · {long_date(visit.visited_on)}",
        url=url_for("visits.show", year_id=year_id, visit_id=visit_id),
        done=_("The visit is withdrawn."),
        done_url=url_for("budget.project", year_id=year_id, project_id=visit.project_id),
        withdraw=lambda uow, reason: withdraw_visit(uow, year_id, visit_id, reason),
        consequences=[_("Withdrawing deletes the photographs and cancels the follow-up task. This is final.")],
    )


def _follow_up(read: Reading, instance_id: int) -> Entry:
    found = VISIT.find(read.session, str(instance_id)) or abort(404)
    year_id, visit_id = found.year_id, found.id
    site, visit = readable_visit(read.session, year_id, visit_id, current_access(BudgetAccess))
    return Entry(
        action=_("Withdraw the follow-up task"),
        name=f"{site.project.name} · {long_date(visit.visited_on)}",
        url=url_for("visits.show", year_id=year_id, visit_id=visit_id),
        done=_("The follow-up task is withdrawn."),
        withdraw=lambda uow, reason: withdraw_follow_up(uow, year_id, visit_id, instance_id, reason),
        consequences=[_("The visit and its photographs stay, and you can assign another task.")],
        is_in_effect=bool(visit.follow_up),
    )


def _warning_decision(read: Reading, decision_id: int) -> Entry:
    decision = read.session.get(SignalDecision, decision_id) or abort(404)
    signal = read.session.get_one(Signal, decision.signal_id)
    load_readable_year(read, signal.year_id)
    return Entry(
        action=_("Withdraw this assignment") if decision.position else _("Withdraw the decision"),
        name=headline(signal),
        url=url_for("signals.show", year_id=signal.year_id, signal_id=signal.id),
        done=_("The decision is withdrawn."),
        withdraw=lambda uow, reason: withdraw_decision(uow, decision_id, reason),
        consequences=[_("The warning can then be assigned, postponed or dismissed again.")],
    )


def _evaluation(read: Reading, evaluation_id: int) -> Entry:
    evaluation = read.session.get(Evaluation, evaluation_id) or abort(404)
    scope = readable_scope(read, EvaluationScope(evaluation.unit, evaluation.first_year, evaluation.last_year).key)
    return Entry(
        action=_("Withdraw the conclusion"),
        name=title(scope),
        url=scope_url(scope),
        done=_("The conclusion is withdrawn."),
        withdraw=lambda uow, reason: reopen_evaluation(uow, scope, reason),
        consequences=[
            _(
                "Withdrawing the conclusion replaces the frozen figures with current ones. "
                "Download the report first if you need them."
            )
        ],
        is_in_effect=evaluation.concluded_on is not None,
    )


def _public_progress(read: Reading, year_id: int) -> Entry:
    year = load_writable_year(read, year_id).year
    return Entry(
        action=_("Remove from the public site"),
        name=_("Budget for fiscal year %(year)s", year=format_year(year.fiscal_year)),
        url=url_for("delivery_releases.show", year_id=year_id),
        done=_("The figures were removed from the public site."),
        withdraw=lambda uow, reason: unpublish_year_progress(uow, year_id, reason),
        consequences=[
            _("The year's public pages and downloads close within a minute. Earlier releases do not return.")
        ],
        is_in_effect=current_release(read.session, year_id) is not None,
    )


MONITORING_ENTRIES: Final = (
    Withdrawable("report", _report),
    Withdrawable("visit", _visit),
    Withdrawable("visit-follow-up", _follow_up),
    Withdrawable("warning-decision", _warning_decision),
    Withdrawable("evaluation", _evaluation),
    Withdrawable("public-progress", _public_progress),
)
