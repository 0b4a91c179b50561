"""Shows dossiers in a body's task, above the form for a single plan or in each row of an agenda.

A body is a committee or signer, and a dossier is its briefing on one plan. `user_visibility()` says which plans the
user may see.
"""

from __future__ import annotations

from typing import Final

from flask import get_template_attribute
from flask_login import current_user
from sqlalchemy.orm import Session

from saanphaen.engine import Task, TaskState
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.access.visibility import seen_plans
from saanphaen.workflows.plans.documents.print_orders import GENERATED_DOCUMENTS, PRINTINGS
from saanphaen.workflows.plans.documents.remaining_forms import REMAINING_FORM_ERRORS
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.handover.shown_content import editions_shown_by_task
from saanphaen.workflows.plans.queries.rejection_answers import answer_to_rejection, explanation_since
from saanphaen.workflows.plans.queries.review.custom_step_results import custom_step_results_of
from saanphaen.workflows.plans.queries.review.dossiers import Dossier, build_dossiers, criteria_decisions, plan_in_force
from saanphaen.workflows.plans.schedule.cycles import find_cycle
from saanphaen.workflows.plans.states import FileRole
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS

_TEMPLATE: Final = "plans/slots/dossier.html"


def dossier_slots(read: Reading, task: Task) -> Contribution | None:
    """Return the panel with one plan's dossier, or else the plan in force or the decisions on the criteria."""
    if not deciding_body(task) or _is_agenda_task(task):
        return None
    for dossier in _dossiers(read, task):
        return Contribution(
            _TEMPLATE, {"plan": dossier, "answer": _unit_responses(read, dossier), "body": deciding_body(task)}
        )
    document = find_document(read.session, task.business_key or "")
    in_force = plan_in_force(read.session, document) if document is not None else None
    if in_force is not None and seen_plans(read.session, user_visibility(), [in_force.plan_key]):
        return Contribution(_TEMPLATE, {"in_force": in_force})
    cycle = find_cycle(read.session, task.business_key or "") if task.process_id != NATIONAL_REVIEW_PROCESS else None
    earlier_decisions = criteria_decisions(read.session, cycle.id) if cycle is not None else ()
    return Contribution(_TEMPLATE, {"before": earlier_decisions}) if earlier_decisions else None


def dossier_rows(read: Reading, task: Task) -> dict[str, str]:
    """Render each plan's dossier for its row in an agenda form."""
    if not deciding_body(task) or not _is_agenda_task(task):
        return {}
    render_row = get_template_attribute("plans/_dossier.html", "in_row")
    dossiers = _dossiers(read, task)
    contents = [file.id for dossier in dossiers for file in dossier.files if file.role == FileRole.CONTENT]
    # Each row links to its printed forms, so read them for all rows at once.
    for register in (PRINTINGS, GENERATED_DOCUMENTS):
        register.of_each(read.session, contents)
    REMAINING_FORM_ERRORS.of_each(read.session, [str(file_id) for file_id in contents])
    return {dossier.plan_key: render_row(dossier, _unit_responses(read, dossier)) for dossier in dossiers}


def contents_seen_before(read: Reading, task: Task) -> dict[str, int]:
    """Return by plan the number of the edition that the body compares with, if its content was different."""
    return {
        dossier.plan_key: dossier.changes.edition
        for dossier in (_dossiers(read, task) if deciding_body(task) else ())
        if dossier.changes
        and any(file.role == FileRole.CONTENT and file.name in dossier.changes.modified for file in dossier.files)
    }


def deciding_body(task: Task) -> str:
    """Return the body that decides in an open task, or "" if there is none."""
    roles = (split_group(group)[0] for group in task.candidate_groups)
    is_open = task.state in {TaskState.CREATED, TaskState.ASSIGNED}
    return next((role for role in roles if role in set(DecisionBody)), "") if is_open else ""


def _is_agenda_task(task: Task) -> bool:
    """Return whether a national task covers several plans. Screening one plan has the variable "arrival"."""
    return task.process_id == NATIONAL_REVIEW_PROCESS and not task.variables.get("arrival")


def _dossiers(read: Reading, task: Task) -> list[Dossier]:
    editions = ((presented.plan_key, presented.edition) for presented in editions_shown_by_task(read.session, task))
    # Outside national review, a custom step may go to a partner, so files are filtered by the user's position.
    capacity = None if task.process_id == NATIONAL_REVIEW_PROCESS else current_user.actor.capacity
    return _read_dossiers(read.session, read, tuple(editions), deciding_body(task), capacity)


@once_per_reading
def _read_dossiers(
    session: Session, read: Reading, editions: tuple[tuple[str, int], ...], body: str, capacity: str | None
) -> list[Dossier]:
    visible_keys = seen_plans(session, user_visibility(), dict(editions))
    visible_editions = {key: number for key, number in editions if key in visible_keys}
    return (
        build_dossiers(session, visible_editions, body, custom_step_results_of(read, visible_keys), capacity)
        if visible_keys
        else []
    )


def _unit_responses(read: Reading, dossier: Dossier) -> dict[str, str]:
    """Return the unit's objection to a rejection and its explanation after a postponement."""
    last = dossier.decisions[-1] if dossier.decisions else None
    explanation = ""
    if last is not None and last.outcome == DecisionOutcome.DEFER and dossier.instance_id is not None:
        explanation = explanation_since(read, str(dossier.instance_id), last.at)
    return {"objection": _objection(read, dossier), "explanation": explanation}


def _objection(read: Reading, dossier: Dossier) -> str:
    if not dossier.is_resubmitted_after_rejection or dossier.instance_id is None:
        return ""
    answer = answer_to_rejection(read, str(dossier.instance_id))
    details = answer.details if answer is not None else {}
    return str(details.get("comment") or "") if details.get("outcome") == DecisionOutcome.OBJECT else ""
