"""The page on which a body corrects a recorded decision, or withdraws it to decide again.

A body is a committee or authority that decides on plans. A correction adds a new version of the decision and must keep
the plan on the same path through the process. Any other change needs a withdrawal, which the code also calls a recall.
"""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass

from flask import flash, redirect, render_template, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import RepairRefused, Task, TaskList
from saanphaen.web.core.composition import Reading, reading, unit_of_work
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.forms.form_dates import task_reference_dates
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.core.task_forms import Field, told
from saanphaen.web.core.task_forms.decisions import is_decision
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.tasks.completion.correction_forms import CorrectionForm, WithdrawalForm
from saanphaen.web.processes.tasks.form_loading import read_form
from saanphaen.web.processes.tasks.views import blueprint
from saanphaen.workflows.organization.authority import CORRECT_ACTION
from saanphaen.workflows.plans.errors import NotCorrectable
from saanphaen.workflows.plans.models import Cycle, Decision
from saanphaen.workflows.plans.queries.registers import DecisionView, decision_views
from saanphaen.workflows.plans.review.corrections import correct, follows_same_path
from saanphaen.workflows.plans.review.recalls import can_recall, recall
from saanphaen.workflows.plans.review.recorded_decisions import decisions_recorded_in_task


class CorrectionQuery(Query):
    """The version of the decision that the user saw."""

    decision = Code(limit=18)


@dataclass(frozen=True, slots=True)
class DecisionCorrectionView:
    """A task's decision with the forms that correct or withdraw it.

    If the decision is no longer open to correction, the forms serve only to show the user's input again.
    """

    title: str
    # The current version of the decision.
    current_decision: DecisionView
    # Whether the decision can still be corrected.
    is_open: bool
    outcome_labels: Mapping[str, str]  # The labels of the outcomes that keep the plan on the same path.
    form: CorrectionForm
    withdrawal_form: WithdrawalForm
    can_recall: bool


@blueprint.get("/tasks/<task_id>/correction")
@signed_in
@describe_route(_l("Ask whether what a body has recorded can be corrected"), expect.TASK_VIEWERS)
def ask_correction(task_id: str) -> str:
    """Show the form that corrects the decision recorded for one plan."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        return _render_correction(task, _find_correction(read, task))


@blueprint.post("/tasks/<task_id>/correction")
@signed_in
@describe_route(_l("Correct or withdraw your committee's decision"), expect.TASK_VIEWERS.conflict)
def make_correction(task_id: str) -> tuple[str, int] | Response:
    """Record a new version of a decision, or withdraw the decision."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        correction = _find_correction(read, task)
        if correction is None:
            return _render_correction(task, None), 409
        is_withdrawal = correction.withdrawal_form.is_chosen
        form = correction.withdrawal_form if is_withdrawal else correction.form
        form.validate()
    save = _withdraw_decision if is_withdrawal else _save_correction
    if correction.is_open:
        with suppress(RepairRefused):
            if saved := form.attempt(lambda: save(task, correction)):
                return saved.result
            if not isinstance(form.refusal, NotCorrectable):
                return _render_correction(task, correction), form.status
    return _render_correction(task, None, unsaved_answers=told(form.bound)), 409


def _save_correction(task: Task, correction: DecisionCorrectionView) -> Response:
    form = correction.form
    outcome = form.decision
    answers = {**form.bound.values, "outcome": outcome, "word": correction.outcome_labels[outcome]}
    with unit_of_work() as uow:
        is_changed = correct(uow, task, correction.current_decision.id, answers, why=form.reason)
    confirm_edit(is_changed, _("Corrected. The earlier version stays on record."))
    return redirect(url_for("tasks.show", task_id=task.id), code=303)


def _withdraw_decision(task: Task, correction: DecisionCorrectionView) -> Response:
    with unit_of_work() as uow:
        recall(uow, task, correction.current_decision.id, why=correction.withdrawal_form.reason)
    flash(_("Withdrawn. The task is open for a new decision."), "done")
    return redirect(url_for("tasks.inbox", tab=TaskList.TO_DO.value), code=303)


def _find_correction(read: Reading, task: Task) -> DecisionCorrectionView | None:
    """Return the decision named in the URL, or None if it is not this task's or the user may not correct it."""
    decision_id = CorrectionQuery().decision
    if read.tasks.refusal(CORRECT_ACTION, task, current_user.actor) is not None:
        return None
    recorded = decisions_recorded_in_task(read.session, task.id)
    selected = next(
        (record for record in recorded if decision_id in {str(version.id) for version in record.versions}), None
    )
    if selected is None:
        return None
    decision = selected.current_version
    view = decision_views(selected.versions)[-1]
    offered, task_fields = _task_outcomes_and_fields(read, task, decision)
    outcome_labels = {code: label for code, label in offered.items() if follows_same_path(decision.outcome, code)}
    with force_locale("th"):  # The label is stored, so it must be in Thai.
        outcome_labels[decision.outcome] = labels.decision_word(view)
    is_open = selected.is_correctable and decision_id == str(decision.id)
    plans = [record.document.plan_key for record in recorded if record.document]
    form = CorrectionForm(view, outcome_labels, task_fields, task_reference_dates(read, task, plans=plans))
    if len(recorded) > 1 and "meeting_no" in form.fields:
        hint = _("Another number or date applies to all plans of this meeting that can still be corrected.")
        form.change("meeting_no", hint=hint)
    return DecisionCorrectionView(
        title=translated(selected.document.title if selected.document else task.name),
        current_decision=view,
        is_open=is_open,
        outcome_labels=outcome_labels,
        form=form,
        withdrawal_form=WithdrawalForm(instance="recall"),
        can_recall=is_open and can_recall(read, task, decision),
    )


def _task_outcomes_and_fields(read: Reading, task: Task, decision: Decision) -> tuple[dict[str, str], dict[str, Field]]:
    """Return the outcome labels of the task's own form by code, and all its fields by key."""
    form = read_form(read, task)
    is_ending_body = decision.body == read.session.get_one(Cycle, decision.cycle_id).ending_body
    # Open the form with one empty plan row to see its outcomes. `ends` says whether this body ends the review.
    controls = list(form.open({**task.variables, "ends": is_ending_body, "plans": [{}]}).walk()) if form else []
    deciding = (control for control in controls if control.field.outcome or is_decision(control.field))
    outcome_labels = {option.code: option.source_label for control in deciding for option in control.options}
    return outcome_labels, {control.field.key: control.field for control in controls}


def _render_correction(
    task: Task,
    correction: DecisionCorrectionView | None,
    *,
    unsaved_answers: list[tuple[str, str]] | None = None,
) -> str:
    if correction is None or not correction.is_open:
        return render_template("tasks/correction.html", task=task, found=None, unsaved_answers=unsaved_answers)
    return render_template(
        "tasks/correction.html",
        task=task,
        found=correction,
        form=correction.form,
        withdrawal_form=correction.withdrawal_form,
    )
