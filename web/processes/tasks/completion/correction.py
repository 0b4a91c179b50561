"""The page on which a body corrects what it has recorded, or takes it back to decide otherwise."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from flask import flash, redirect, render_template, request, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import RepairRefused, Task, TaskList
from web.core.composition import Reading, reading, unit_of_work
from web.core.forms.form_dates import days_of_task
from web.core.forms.page_forms import (
    Within,
    add_error,
    choice_field,
    choices,
    date_field,
    page_form,
    reason_field,
    schema,
    text_field,
    years_away,
)
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.core.task_forms import BoundForm, Field, TaskForm, told
from web.core.task_forms.date_limits import TODAY
from web.core.task_forms.decisions import OBSERVATIONS, is_decision
from web.core.task_forms.schema import set_apart
from web.core.text import labels
from web.core.text.translated_names import translated
from web.processes.tasks.page import read_form
from web.processes.tasks.views import blueprint
from workflows.core.form_values import text
from workflows.organization.authority import CORRECTS
from workflows.organization.bodies import Outcome
from workflows.plans.errors import NotCorrectable, ObservationRequired, ReasonRequired
from workflows.plans.models import Cycle, Decision
from workflows.plans.queries.registers import DecisionView, decision_views
from workflows.plans.review.corrections import correct, goes_the_same_way
from workflows.plans.review.recalls import can_recall, recall
from workflows.plans.review.recorded_decisions import recorded_in
from workflows.plans.schedule.reference_dates import DAYS_BEFORE, ON_PAPER, PLAN_DAY, PlanDay

_LONGEST_ID: Final = 18
_LONGEST_NUMBER: Final = 40  # of a meeting


@dataclass(frozen=True, slots=True)
class Correction:
    """A decision of a task with the forms that change it; where it is not open they only keep what was typed."""

    title: str
    standing: DecisionView
    is_open: bool
    words: Mapping[str, str]  # of the outcomes that leave the plan on its way
    form: TaskForm
    recall: TaskForm
    can_recall: bool


@blueprint.get("/tasks/<task_id>/correction")
@signed_in
def ask_correction(task_id: str) -> str:
    """Show what was recorded on one plan, to be corrected."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        return _page(task, _find(read, task))


@blueprint.post("/tasks/<task_id>/correction")
@signed_in
def make_correction(task_id: str) -> tuple[str, int] | Response:
    """Record another version of a decision, or take it back."""
    recalls = "recall" in request.form
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        found = _find(read, task)
        if found is None:
            return _page(task, None), 409
        bound = (found.recall if recalls else found.form).submit({}, request.form.to_dict(flat=False))
    try:
        if found.is_open and not bound.errors:
            return _recall(task, found, bound) if recalls else _correct(task, found, bound)
    except ObservationRequired:
        add_error(bound, OBSERVATIONS, _("Write at least one observation, or choose another outcome."))
    except ReasonRequired:
        add_error(bound, "comment", _("This outcome requires a reason."))
    except (NotCorrectable, RepairRefused):
        return _page(task, None, kept=told(bound)), 409
    if not found.is_open:
        return _page(task, None, kept=told(bound)), 409
    return (_page(task, found, recalling=bound) if recalls else _page(task, found, form=bound)), 422


def _correct(task: Task, found: Correction, bound: BoundForm) -> Response:
    outcome = text(bound.values, "decision")
    said = {**bound.values, "outcome": outcome, "word": found.words[outcome]}
    with unit_of_work() as uow:
        is_changed = correct(uow, task, found.standing.id, said, why=text(bound.values, "reason"))
    flash(_("Corrected. The earlier version stays on record.") if is_changed else _("Nothing was changed."), "done")
    return redirect(url_for("tasks.show", task_id=task.id), code=303)


def _recall(task: Task, found: Correction, bound: BoundForm) -> Response:
    with unit_of_work() as uow:
        recall(uow, task, found.standing.id, why=text(bound.values, "reason"))
    flash(_("Withdrawn. The task is open for a new decision."), "done")
    return redirect(url_for("tasks.inbox", tab=TaskList.TO_DO.value), code=303)


def _find(read: Reading, task: Task) -> Correction | None:
    """Return the decision that the address names; None where it is none of this task, or not this person's."""
    named = request.args.get("decision", "")[:_LONGEST_ID]
    if read.tasks.refusal(CORRECTS, task, current_user.actor) is not None:
        return None
    recorded = recorded_in(read.session, task.id)
    found = next((one for one in recorded if named in {str(version.id) for version in one.versions}), None)
    if found is None:
        return None
    decision, view = found.standing, decision_views(found.versions)[-1]
    offered, asked = _offered(read, task, decision)
    words = {code: word for code, word in offered.items() if goes_the_same_way(decision.outcome, code)}
    with force_locale("th"):  # the word is stored
        words[decision.outcome] = labels.decision_word(view)
    is_open = found.is_open and named == str(decision.id)
    why = reason_field(_("Reason for withdrawal"), hint=_("The unit and the other bodies read this."))
    fields = _fields(words, asked, are_many=len(recorded) > 1, decision=decision)
    plans = [one.document.plan_key for one in recorded if one.document]
    return Correction(
        title=translated(found.document.title if found.document else task.name),
        standing=view,
        is_open=is_open,
        words=words,
        form=page_form(read, schema("correction", *fields), days=days_of_task(read, task, plans=plans)),
        recall=page_form(read, set_apart(schema("recall", why))),
        can_recall=is_open and can_recall(read, task, decision),
    )


def _offered(read: Reading, task: Task, decision: Decision) -> tuple[dict[str, str], dict[str, Field]]:
    """Return the outcomes that the task's own form offers, with their words, and all that it asks, by key."""
    form = read_form(read, task)
    ends = decision.body == read.session.get_one(Cycle, decision.cycle_id).ending_body
    controls = list(form.open({**task.variables, "ends": ends, "plans": [{}]}).walk()) if form else []
    deciding = (control for control in controls if control.field.outcome or is_decision(control.field))
    words = {option.code: option.source_label for control in deciding for option in control.options}
    return words, {control.field.key: control.field for control in controls}


def _fields(
    words: Mapping[str, str], asked: Mapping[str, Field], *, are_many: bool, decision: Decision
) -> list[dict[str, object]]:
    for_all = (
        _("Another number or date applies to all plans of this meeting that can still be corrected.")
        if are_many
        else ""
    )
    area = {"type": "textarea"}
    own = {
        "meeting_no": _meeting_number(asked.get("meeting_no"), hint=for_all),
        "meeting_date": date_field("meeting_date", _("Day of the resolution"), within=_limits(decision.body)),
        OBSERVATIONS: text_field(OBSERVATIONS, _("Observations (one per line)"), longest=20_000, required=False) | area,
    }
    if decision.outcome == Outcome.DEFER:
        within = {"earliest": years_away(-5), "latest": years_away(1)}
        own["fix_by"] = date_field("fix_by", _("Remarks are to be answered by"), required=False, within=within)
    return [
        choice_field(
            "decision", _("Outcome decided"), values=choices([(code, translated(word)) for code, word in words.items()])
        ),
        *(field for key, field in own.items() if key in asked),
        text_field("comment", _("Reason or opinion"), longest=5_000, required=False) | area,
        reason_field(_("Reason for correction"), hint=_("The unit and the other bodies read this.")),
    ]


def _meeting_number(first: Field | None, *, hint: str) -> dict[str, object]:
    """Return the field for the number of a meeting, which takes what the task's own form takes."""
    field = text_field("meeting_no", _("Number of the meeting"), hint=hint, longest=_LONGEST_NUMBER)
    if first is None or first.pattern is None:
        return field
    validate = {"required": True, "maxLength": _LONGEST_NUMBER, "pattern": first.pattern.text}
    return field | {"validate": validate, "saanphaen": {"patternMessage": first.pattern_message}}


def _limits(body: str) -> Within:
    """Return between which days a body can have resolved."""
    before = [f"{PLAN_DAY}{day}" for day in DAYS_BEFORE.get(body, ())]
    edition = f"{PLAN_DAY}{PlanDay.EDITION}"
    uploaded = [{"day": edition, "days": -ON_PAPER}, {"day": edition, "ask": True}]
    return {"earliest": [*before, *uploaded, years_away(-5), years_away(-1, ask=True)], "latest": TODAY}


def _page(
    task: Task,
    found: Correction | None,
    *,
    form: BoundForm | None = None,
    recalling: BoundForm | None = None,
    kept: list[tuple[str, str]] | None = None,
) -> str:
    if found is None or not found.is_open:
        return render_template("tasks/correction.html", task=task, found=None, kept=kept)
    was = found.standing
    known = {"decision": was.outcome, "comment": was.comment, OBSERVATIONS: "\n".join(was.remarks)}
    known_meeting = {"meeting_no": was.meeting_no, "meeting_date": was.meeting_date, "fix_by": was.fix_by}
    return render_template(
        "tasks/correction.html",
        task=task,
        found=found,
        form=form or found.form.open({**known, **known_meeting}),
        recalling=recalling or found.recall.open({}),
    )
