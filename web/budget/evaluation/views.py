"""The pages on which an evaluation is read, written, concluded and printed.

An evaluation's scope is a unit with one fiscal year or one plan period. Planners write a judgement of each development
issue and lessons for the next plan. Concluding freezes the figures.
"""

from __future__ import annotations

import secrets

from flask import Blueprint, redirect, render_template
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.budget.evaluation import labels
from saanphaen.web.budget.evaluation.note_form import NoteForm
from saanphaen.web.budget.evaluation.page import load_evaluation, readable_scope, scope_url
from saanphaen.web.budget.evaluation.report import evaluation_report
from saanphaen.web.budget.layout import YearFrame, load_readable_year
from saanphaen.web.budget.monitoring.indicators.listing import load_indicator_list
from saanphaen.web.core.composition import Reading, current_access, directory, reading, unit_of_work
from saanphaen.web.core.forms.confirmations import confirm_edit, confirm_outcome
from saanphaen.web.core.inputs import Action, Button, Code, Parameter, Query
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.documents.reports import download_report
from saanphaen.workflows.budget.evaluation import commands
from saanphaen.workflows.budget.evaluation.figures import OVERALL, DeliveryResult, ProjectResult
from saanphaen.workflows.budget.evaluation.later_changes import changes_since
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope, evaluation_scopes
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.ledger.years import find_year
from saanphaen.workflows.budget.monitoring.signals.queries import open_signals
from saanphaen.workflows.budget.monitoring.signals.states import WarningRule
from saanphaen.workflows.budget.monitoring.year_end.review import has_last_quarter_begun
from saanphaen.workflows.core.calendar import day_of

blueprint = Blueprint("evaluation", __name__)
set_access_heading(blueprint, "budget")
blueprint.context_processor(lambda: {"evaluation_words": labels, "scope_url": scope_url})


class EvaluationQuery(Query):
    """The lesson or judgement whose form is open."""

    lesson = Code()
    judge = Code()


class EvaluationAction(Action):
    """The lesson or judgement that is saved, and the button that reopens the evaluation."""

    lesson = Parameter(str)
    about = Parameter(str, default=OVERALL)
    reopen = Button()


class ProjectsQuery(Query):
    """The filters of the projects by result."""

    latest = Button()
    issue = Code()
    status = Code()
    show = Code()


@blueprint.get("/budget/<int:year_id>/evaluation")
@signed_in
@describe_route(_l("Evaluation"), expect.UNIT_READERS)
def year(year_id: int) -> str:
    """Show the evaluation of a budget year."""
    with reading() as read:
        budget_year = load_readable_year(read, year_id).year
        return _render_evaluation(
            read, EvaluationScope(budget_year.unit, budget_year.fiscal_year, budget_year.fiscal_year)
        )


@blueprint.get("/evaluations/<scope>")
@signed_in
@describe_route(_l("Evaluation"), expect.UNIT_READERS)
def show(scope: str) -> str:
    """Show an evaluation. `judge` or `lesson` opens one form, so that saving never discards another form's text."""
    with reading() as read:
        return _render_evaluation(read, readable_scope(read, scope))


@blueprint.get("/evaluations/<scope>/projects")
@signed_in
@describe_route(_l("Projects by result"), expect.UNIT_READERS)
def projects(scope: str) -> str:
    """List the projects with their results."""
    query = ProjectsQuery()
    with reading() as read:
        view = load_evaluation(read, readable_scope(read, scope), ignore_interim=query.latest)
        issues = (issue for issue in view.figures.issues if query.issue in {"", issue.key})
        rows = [project for issue in issues for project in issue.projects if _matches(project, query.show)]
        rows = [project for project in rows if query.status in {"", project.outcome}]
        page = offset_page("page", len(rows))
        return render_template("evaluation/projects.html", view=view, rows=page.slice(rows), page=page, query=query)


@blueprint.get("/evaluations/<scope>/report")
@signed_in
@describe_route(_l("Evaluation report"), expect.UNIT_READERS)
def report(scope: str) -> Response:
    """Print the report."""
    with reading() as read, force_locale("th"):
        printed = evaluation_report(load_evaluation(read, readable_scope(read, scope)), day_of(read.now))
    return download_report(printed)


@blueprint.post("/evaluations/<scope>")
@signed_in
@describe_route(_l("Write the judgement"), expect.UNIT_PLANNERS.checked)
def save(scope: str) -> Response | tuple[str, int]:
    """Save a judgement or a lesson."""
    action = EvaluationAction()
    is_lesson = action.lesson is not None
    key = action.about if action.lesson is None else action.lesson
    with reading() as read:
        evaluation_scope = readable_scope(read, scope)
        current_access(BudgetAccess).require_write(evaluation_scope.unit)
        form = NoteForm(load_evaluation(read, evaluation_scope), key, is_lesson=is_lesson)
    if not (saved := form.submit(form.save)):
        with reading() as read:
            return _render_evaluation(read, evaluation_scope, form), form.status
    confirm_edit(saved.result, _("The evaluation is saved."))
    return redirect(scope_url(evaluation_scope, _anchor="lessons" if is_lesson else f"judgement-{key}"), 303)


@blueprint.post("/evaluations/<scope>/conclusion")
@signed_in
@describe_route(_l("Conclude the evaluation"), expect.UNIT_PLANNERS)
def conclude(scope: str) -> Response:
    """Conclude or reopen an evaluation."""
    with unit_of_work() as uow:
        evaluation_scope = readable_scope(uow, scope)
        if EvaluationAction().reopen:
            is_changed = commands.reopen_evaluation(uow, evaluation_scope)
            message = _("The conclusion is withdrawn.")
        else:
            is_changed = commands.conclude_evaluation(uow, evaluation_scope)
            message = _("The evaluation is concluded.")
    confirm_outcome(is_changed, message)
    return redirect(scope_url(evaluation_scope), 303)


def _render_evaluation(read: Reading, scope: EvaluationScope, form: NoteForm | None = None) -> str:
    view = load_evaluation(read, scope)
    access = current_access(BudgetAccess)
    query = EvaluationQuery()
    key = query.lesson or query.judge
    if form is None and key and access.may_write(scope.unit) and not view.concluded:
        form = NoteForm(view, key, is_lesson=bool(query.lesson))
    budget_year = find_year(read.session, scope.unit, scope.first) if scope.is_year else None
    others = (other_scope for other_scope in evaluation_scopes(read.session, scope.unit) if other_scope != scope)
    return render_template(
        "evaluation/show.html",
        view=view,
        changes=changes_since(read.session, scope, view.figures, day_of(read.now)) if view.concluded else None,
        form=form,
        query=query,
        frame=YearFrame(budget_year, access) if budget_year else None,
        tab="evaluation.year",
        may_write=access.may_write(scope.unit),
        overlapping_scopes=[
            other_scope for other_scope in others if other_scope.first <= scope.last and scope.first <= other_scope.last
        ],
        names=directory().names_of(read.session, {note.recorded_by for note in view.notes}),
        **(_year_results(read, budget_year) if budget_year else {}),
        new_lesson_key=secrets.token_hex(8),
    )


def _year_results(read: Reading, budget_year: BudgetYear) -> dict[str, object]:
    """Return what a year's results show besides the evaluation. Warnings about projects are in the project table."""
    signals = open_signals(read.session, [budget_year.id])[budget_year.id]
    return {
        "indicators": load_indicator_list(read, budget_year),
        "signals": [signal for signal in signals if signal.rule in {WarningRule.OFF_PACE, WarningRule.NEEDS}],
        "links_year_end": has_last_quarter_begun(budget_year, day_of(read.now)),
    }


def _matches(project: ProjectResult, filter_name: str) -> bool:
    """Return whether a project passes a filter. An unknown filter matches every project."""
    special = {"no_spending": project.lacks_spending, "problems": project.has_problems, "checks": bool(project.checks)}
    return filter_name not in {*special, *DeliveryResult} or special.get(filter_name, project.result == filter_name)
