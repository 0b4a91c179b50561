"""The page on which a development plan reviews the previous one and answers its lessons."""

from __future__ import annotations

from collections.abc import Iterable

from flask import Blueprint, abort, flash, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.web.budget.evaluation import labels
from saanphaen.web.budget.evaluation.page import load_evaluation, scope_url
from saanphaen.web.core.composition import Reading, current_access, current_or_new_reading, reading, unit_of_work
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import Code, Parameter
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form, LongText
from saanphaen.workflows.budget.evaluation.carried_results import previous_results
from saanphaen.workflows.budget.evaluation.figures import ProjectResult
from saanphaen.workflows.budget.evaluation.next_plan import answer_lesson, lessons_for
from saanphaen.workflows.budget.evaluation.scopes import previous_scope
from saanphaen.workflows.budget.ledger.origins import LedgerEntry, ledger_entries
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.new_plan.previous_results import refresh_results
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.storage.sealing import editions_with_content
from saanphaen.workflows.plans.content.storage.working_copy import get_writable_plan
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import FINAL_STATES

blueprint = Blueprint("previous_plan", __name__, url_prefix="/plans/<cycle>/<unit>/previous")
set_access_heading(blueprint, "budget")
blueprint.context_processor(lambda: {"evaluation_words": labels, "scope_url": scope_url})


class LessonAnswerForm(Form):
    """Uses or declines a lesson."""

    lesson_id = Parameter(int, default=0, name="lesson")
    seen_version = Parameter(int, default=0, name="seen")
    answer = Code()
    reason = LongText(
        _l("How the plan uses it, or why not (required to decline)"),
        limit=MAX_REASON_LENGTH,
        required=False,
        one_of=True,
        height=2,
    )


@blueprint.get("")
@signed_in
@describe_route(_l("Previous results and lessons"), expect.OWN_PROVINCE_STAFF)
def show(cycle: str, unit: str) -> str:
    """Show the lessons, and the results of the previous plan."""
    return _render_lessons(cycle, unit)


def _render_lessons(cycle: str, unit: str, refused: LessonAnswerForm | None = None) -> str:
    with reading() as read:
        document = _own_development_plan(read, cycle, unit)
        scope = previous_scope(read.session, document)
        lessons = lessons_for(read.session, document.plan_key)
        if refused and refused.refusal and all(entry.lesson.id != refused.lesson_id for entry in lessons):
            raise refused.refusal  # The lesson has no form any more, so the refusal page shows the typed text.
        requested_id = refused.lesson_id if refused else int_cursor("lesson")
        expanded_id = requested_id or next((entry.lesson.id for entry in lessons if entry.is_open), 0)
        reasons = {entry.lesson.id: entry.answer.reason for entry in lessons if entry.answer}
        return render_template(
            "evaluation/previous.html",
            document=document,
            view=load_evaluation(read, scope, ignore_interim=True) if scope else None,
            has_content=bool(editions_with_content(read.session, document)),
            lessons=lessons,
            expanded_lesson_id=expanded_id,
            form=refused or LessonAnswerForm({"reason": reasons.get(expanded_id)}),
            may_write=current_access(BudgetAccess).may_write(unit) and document.state not in FINAL_STATES,
        )


@blueprint.route("/projects", methods=["GET", "POST"])
@signed_in
@describe_route(
    _l("Projects of the previous plan"), expect.OWN_PROVINCE_DRAFTERS, post_label=_l("Add the ticked projects")
)
def projects(cycle: str, unit: str) -> ResponseReturnValue:
    """Offer the previous plan's projects with their results, and copy the chosen ones."""
    from saanphaen.web.budget.evaluation.carried_projects import choose_projects

    with reading() as read:
        plan_key = _own_development_plan(read, cycle, unit).plan_key
    return choose_projects(plan_key)


@blueprint.post("/lessons")
@signed_in
@describe_route(_l("Use this lesson"), expect.OWN_PROVINCE_DRAFTERS.conflict)
def answer(cycle: str, unit: str) -> ResponseReturnValue:
    """Use or decline a lesson."""
    with reading() as read:
        key = _own_development_plan(read, cycle, unit).plan_key
        get_writable_plan(read, key, actor=current_user.actor)
    form = LessonAnswerForm()
    if not (
        saved := form.submit(
            lambda uow: answer_lesson(
                uow, key, form.lesson_id, used=form.answer == "use", reason=form.reason, seen_version=form.seen_version
            )
        )
    ):
        return _render_lessons(cycle, unit, form), form.status
    confirm_edit(saved.result, _("The answer to the lesson is saved."))
    return redirect(url_for(".show", cycle=cycle, unit=unit, _anchor=f"lesson-{form.lesson_id}"), 303)


@blueprint.post("/chapter")
@signed_in
@describe_route(_l("Write the results into the plan"), expect.OWN_PROVINCE_DRAFTERS)
def chapter(cycle: str, unit: str) -> Response:
    """Write the results into the plan's chapter, and open it."""
    with unit_of_work() as uow:
        uid = refresh_results(uow, _own_development_plan(uow, cycle, unit).plan_key)
    if uid is None:
        flash(_("No results of a previous plan are recorded."))
        return redirect(url_for(".show", cycle=cycle, unit=unit), 303)
    return redirect(url_for("writing.part", cycle=cycle, unit=unit, uid=uid), 303)


@blueprint.app_template_global()
def ledger_entries_of(document: Document, content: Content | None = None) -> dict[str, list[LedgerEntry]]:
    """Return the budget years that the user may open, by the uid of a plan's project."""
    with current_or_new_reading() as read:
        return ledger_entries(read.session, document, current_access(BudgetAccess), content)


@blueprint.app_template_global()
def previous_results_of(document: Document, uids: Iterable[str]) -> dict[str, ProjectResult]:
    """Return these projects' results in the previous plan, if the user may read the unit's ledger."""
    if not current_access(BudgetAccess).may_read(document.unit):
        return {}
    with current_or_new_reading() as read:
        try:
            return previous_results(read.session, document, day_of(read.now), set(uids))
        # A plan that fails its hash check is reported elsewhere, and must not stop work on the next one.
        except SealBroken:
            return {}


@blueprint.app_template_filter()
def outcome_name(outcome: str) -> str:
    """Return the evaluation's label for a project's result."""
    return str(labels.OUTCOMES[outcome])


def _own_development_plan(read: Reading, cycle: str, unit: str) -> Document:
    """Return a development plan of the user's own unit, or abort with 404.

    Other units have no access, because the answers to lessons are part of the plan's draft.
    """
    document = find_document(read.session, f"{cycle}/{unit}")
    if document is None or document.is_action_plan or unit not in current_access(BudgetAccess).homes:
        abort(404)
    return document
