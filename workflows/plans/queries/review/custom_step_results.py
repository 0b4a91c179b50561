"""Reads the results of the custom steps that administrators added to a plan's process.

The outcome's label and the comment are stored only in the audit log of the step's instance.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from itertools import zip_longest
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, select

from saanphaen.workflows.plans.editions.lifecycle import find_documents
from saanphaen.workflows.plans.handover.custom_steps import has_returned, is_custom_step
from saanphaen.workflows.plans.models import Document, PlanStep, Sending
from saanphaen.workflows.plans.records import SENDINGS, STEPS
from saanphaen.workflows.plans.states import StepState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_MAX_AUDIT_ENTRIES: Final = 1000  # per instance
_DONE_STEPS: Final = (
    select(Document.id, PlanStep.process_id, PlanStep.element_id)
    .join(PlanStep, PlanStep.document_id == Document.id)
    .where(Document.plan_key.in_(bindparam("keys")), PlanStep.state == StepState.DONE)
    .distinct()
)


@dataclass(frozen=True, slots=True)
class CustomStepResult:
    """A custom step completed with an outcome or a comment, and the edition last submitted before it."""

    task_id: str
    name: str
    at: dt.datetime
    outcome: str
    word: str  # the outcome's label on the step's form
    comment: str
    edition: int | None
    # The hash of that edition.
    hash: str
    # Whether the step sent the plan back to its planners.
    is_return: bool
    answered_at: dt.datetime | None  # for a return, the time of the next submission


def custom_step_results_of(read: UnitOfWork, plan_keys: Collection[str]) -> Mapping[str, list[CustomStepResult]]:
    """Return the results of custom steps by plan key, oldest first."""
    documents = {document.id: document for document in find_documents(read.session, plan_keys).values()}
    if len(documents) == 1:  # The page of one plan has read its steps anyway. An agenda would read thousands.
        (plan_id,) = documents
        done = (step for step in STEPS.of(read.session, plan_id) if step.state == StepState.DONE)
        steps = [(plan_id, step.process_id, step.element_id) for step in done]
    else:
        steps = list(read.session.execute(_DONE_STEPS, {"keys": list(plan_keys)}))
    plan_ids = sorted({plan_id for plan_id, process, element in steps if is_custom_step(process, element)})
    steps_by_plan = STEPS.of_each(read.session, plan_ids)
    sendings = SENDINGS.of_each(read.session, plan_ids)
    custom_task_ids = [
        step.task_id
        for plan_steps in steps_by_plan.values()
        for step in plan_steps
        if is_custom_step(step.process_id, step.element_id)
    ]
    details_by_task = _completion_details(read, custom_task_ids)
    results = {
        documents[plan_id].plan_key: _results_of_plan(steps_by_plan[plan_id], sendings[plan_id], details_by_task)
        for plan_id in plan_ids
    }
    return defaultdict(list, results)


def _results_of_plan(
    steps: Sequence[PlanStep], sendings: Sequence[Sending], details_by_task: Mapping[str, Mapping[str, object]]
) -> list[CustomStepResult]:
    steps = [step for step in steps if not step.discarded]
    custom_steps = [
        pair for pair in zip_longest(steps, steps[1:]) if is_custom_step(pair[0].process_id, pair[0].element_id)
    ]
    results = []
    for step, next_step in custom_steps:
        details = details_by_task.get(step.task_id, {})
        if step.state != StepState.DONE or step.done_at is None or not (step.outcome or details.get("comment")):
            continue
        last_submission = next((submission for submission in reversed(sendings) if submission.at <= step.done_at), None)
        is_return = has_returned(step, next_step, was_sent=last_submission is not None)
        labels = details.get("words")
        results.append(
            CustomStepResult(
                task_id=step.task_id,
                name=step.name,
                at=step.done_at,
                outcome=step.outcome or "",
                word=str(labels.get(step.outcome) or "") if isinstance(labels, Mapping) else "",
                comment=str(details.get("comment") or ""),
                edition=last_submission.edition_number if last_submission is not None else None,
                hash=last_submission.edition_hash if last_submission is not None else "",
                is_return=is_return,
                answered_at=next(
                    (submission.at for submission in sendings if is_return and submission.at > step.done_at), None
                ),
            )
        )
    return sorted(results, key=lambda result: result.at)


def _completion_details(read: UnitOfWork, task_ids: Collection[str]) -> dict[str, Mapping[str, object]]:
    """Return the completion details by task id. If a completion was undone, the latest one counts."""
    instance_ids = {task.instance_id for task in read.tasks.named(task_ids).values()}
    entries = (
        entry
        for instance_id in instance_ids
        for entry in reversed(read.history.latest(instance_id, limit=_MAX_AUDIT_ENTRIES, kinds=("task_completed",)))
    )
    return {str(entry.details.get("task")): entry.details for entry in entries}
