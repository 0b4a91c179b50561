"""The page on which a body corrects a recorded decision, or withdraws it to decide again.

A body is a committee or authority that decides on plans. A correction adds a new version of the decision and must keep
the plan on the same path through the process. Any other change needs a withdrawal, which the code also calls a recall.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from flask import flash, redirect, render_template, request, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import RepairRefused, Task, TaskList
from web.core.composition import Reading, reading, unit_of_work
from web.core.forms.date_ranges import DateRange, limit_years_from_today
from web.core.forms.form_dates import task_reference_dates
from web.core.forms.page_forms import (
    add_error,
    choice_field,
    choices,
    date_field,
    page_form,
    reason_field,
    schema,
    text_field,
)
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.core.task_forms import BoundForm, Field, TaskForm, told
from web.core.task_forms.date_limits import TODAY
from web.core.task_forms.decisions import OBSERVATIONS, is_decision
from web.core.task_forms.schema import with_distinct_ids
from web.core.text import labels
from web.core.text.translated_names import translated
from web.processes.tasks.page import read_form
from web.processes.tasks.views import blueprint
from workflows.core.form_values import text
from workflows.organization.authority import CORRECT_ACTION
from workflows.organization.bodies import DecisionOutcome
from workflows.plans.errors import NotCorrectable, ObservationRequired, ReasonRequired
from workflows.plans.models import Cycle, Decision
from workflows.plans.queries.registers import DecisionView, decision_views
from workflows.plans.review.corrections import correct, follows_same_path
from workflows.plans.review.recalls import can_recall, recall
from workflows.plans.review.recorded_decisions import decisions_recorded_in_task
from workflows.plans.schedule.reference_dates import MAX_DAYS_BEFORE_EDITION, PLAN_DAY, PRECEDING_MILESTONES, PlanDay

_MAX_ID_LENGTH: Final = 18
_MAX_MEETING_NUMBER_LENGTH: Final = 40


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
    form: TaskForm
    withdrawal_form: TaskForm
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
    is_withdrawal = "recall" in request.form
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        correction = _find_correction(read, task)
        if correction is None:
            return _render_correction(task, None), 409
        bound = (correction.withdrawal_form if is_withdrawal else correction.form).submit(
            {}, request.form.to_dict(flat=False)
        )
    try:
        if correction.is_open and not bound.errors:
            return (
                _withdraw_decision(task, correction, bound)
                if is_withdrawal
                else _save_correction(task, correction, bound)
            )
    except ObservationRequired:
        add_error(bound, OBSERVATIONS, _("Write at least one observation, or choose another outcome."))
    except ReasonRequired:
        add_error(bound, "comment", _("This outcome requires a reason."))
    except (NotCorrectable, RepairRefused):
        return _render_correction(task, None, unsaved_answers=told(bound)), 409
    if not correction.is_open:
        return _render_correction(task, None, unsaved_answers=told(bound)), 409
    return (
        _render_correction(task, correction, withdrawal_form=bound)
        if is_withdrawal
        else _render_correction(task, correction, form=bound)
    ), 422


def _save_correction(task: Task, correction: DecisionCorrectionView, bound: BoundForm) -> Response:
    outcome = text(bound.values, "decision")
    answers = {**bound.values, "outcome": outcome, "word": correction.outcome_labels[outcome]}
    with unit_of_work() as uow:
        is_changed = correct(uow, task, correction.current_decision.id, answers, why=text(bound.values, "reason"))
    flash(_("Corrected. The earlier version stays on record.") if is_changed else _("Nothing was changed."), "done")
    return redirect(url_for("tasks.show", task_id=task.id), code=303)


def _withdraw_decision(task: Task, correction: DecisionCorrectionView, bound: BoundForm) -> Response:
    with unit_of_work() as uow:
        recall(uow, task, correction.current_decision.id, why=text(bound.values, "reason"))
    flash(_("Withdrawn. The task is open for a new decision."), "done")
    return redirect(url_for("tasks.inbox", tab=TaskList.TO_DO.value), code=303)


def _find_correction(read: Reading, task: Task) -> DecisionCorrectionView | None:
    """Return the decision named in the URL, or None if it is not this task's or the user may not correct it."""
    decision_id = request.args.get("decision", "")[:_MAX_ID_LENGTH]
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
    withdrawal_reason = reason_field(_("Reason for withdrawal"), hint=_("The unit and the other bodies read this."))
    fields = _correction_fields(outcome_labels, task_fields, has_many_plans=len(recorded) > 1, decision=decision)
    plans = [record.document.plan_key for record in recorded if record.document]
    return DecisionCorrectionView(
        title=translated(selected.document.title if selected.document else task.name),
        current_decision=view,
        is_open=is_open,
        outcome_labels=outcome_labels,
        form=page_form(read, schema("correction", *fields), days=task_reference_dates(read, task, plans=plans)),
        withdrawal_form=page_form(read, with_distinct_ids(schema("recall", withdrawal_reason))),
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


def _correction_fields(
    outcome_labels: Mapping[str, str], task_fields: Mapping[str, Field], *, has_many_plans: bool, decision: Decision
) -> list[dict[str, object]]:
    meeting_hint = (
        _("Another number or date applies to all plans of this meeting that can still be corrected.")
        if has_many_plans
        else ""
    )
    textarea = {"type": "textarea"}
    meeting_fields = {
        "meeting_no": _meeting_number(task_fields.get("meeting_no"), hint=meeting_hint),
        "meeting_date": date_field(
            "meeting_date", _("Day of the resolution"), within=_resolution_date_limits(decision.body)
        ),
        OBSERVATIONS: text_field(OBSERVATIONS, _("Observations (one per line)"), longest=20_000, required=False)
        | textarea,
    }
    if decision.outcome == DecisionOutcome.DEFER:
        within = {"earliest": limit_years_from_today(-5), "latest": limit_years_from_today(1)}
        meeting_fields["fix_by"] = date_field(
            "fix_by", _("Remarks are to be answered by"), required=False, within=within
        )
    return [
        choice_field(
            "decision",
            _("Outcome decided"),
            values=choices([(code, translated(label)) for code, label in outcome_labels.items()]),
        ),
        *(field for key, field in meeting_fields.items() if key in task_fields),
        text_field("comment", _("Reason or opinion"), longest=5_000, required=False) | textarea,
        reason_field(_("Reason for correction"), hint=_("The unit and the other bodies read this.")),
    ]


def _meeting_number(task_field: Field | None, *, hint: str) -> dict[str, object]:
    """Return the field for the meeting number, with the same validation as in the task's own form."""
    field = text_field("meeting_no", _("Number of the meeting"), hint=hint, longest=_MAX_MEETING_NUMBER_LENGTH)
    if task_field is None or task_field.pattern is None:
        return field
    validate = {"required": True, "maxLength": _MAX_MEETING_NUMBER_LENGTH, "pattern": task_field.pattern.text}
    return field | {"validate": validate, "saanphaen": {"patternMessage": task_field.pattern_message}}


def _resolution_date_limits(body: str) -> DateRange:
    """Return the earliest and latest dates on which a body can have passed its resolution."""
    # The limits refer to dates in the plan's history. A limit with `ask` only needs confirmation.
    before = [f"{PLAN_DAY}{day}" for day in PRECEDING_MILESTONES.get(body, ())]
    edition = f"{PLAN_DAY}{PlanDay.EDITION}"
    uploaded = [{"day": edition, "days": -MAX_DAYS_BEFORE_EDITION}, {"day": edition, "ask": True}]
    return {
        "earliest": [*before, *uploaded, limit_years_from_today(-5), limit_years_from_today(-1, ask=True)],
        "latest": TODAY,
    }


def _render_correction(
    task: Task,
    correction: DecisionCorrectionView | None,
    *,
    form: BoundForm | None = None,
    withdrawal_form: BoundForm | None = None,
    unsaved_answers: list[tuple[str, str]] | None = None,
) -> str:
    if correction is None or not correction.is_open:
        return render_template("tasks/correction.html", task=task, found=None, unsaved_answers=unsaved_answers)
    decision = correction.current_decision
    decision_values = {
        "decision": decision.outcome,
        "comment": decision.comment,
        OBSERVATIONS: "\n".join(decision.remarks),
    }
    meeting_values = {
        "meeting_no": decision.meeting_no,
        "meeting_date": decision.meeting_date,
        "fix_by": decision.fix_by,
    }
    return render_template(
        "tasks/correction.html",
        task=task,
        found=correction,
        form=form or correction.form.open({**decision_values, **meeting_values}),
        withdrawal_form=withdrawal_form or correction.withdrawal_form.open({}),
    )
