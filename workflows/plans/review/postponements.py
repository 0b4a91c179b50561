"""Keeps a unit's task of answering a postponement consistent with the decision and its remarks.

When a national committee postpones a plan with remarks or a deadline, the province or cluster (the unit) gets a task to
answer before the next meeting.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING

from sqlalchemy import select

from saanphaen.engine import InstanceNotActive, TaskNotActive
from saanphaen.workflows.plans.models import Decision, Document, PlanStep
from saanphaen.workflows.plans.review.national_review import build_review_message
from saanphaen.workflows.plans.review.remark_answers import remarks_to_answer
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP
from saanphaen.workflows.plans.states import NATIONAL_BODIES, StepState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def resend_postponement(uow: UnitOfWork, document: Document, old: Decision, new: Decision) -> None:
    """Resend a corrected postponement to the plan if it changes whether or by when the unit must answer."""
    before = build_review_message(old, final=False)
    after = build_review_message(new, final=False)
    if new.body in NATIONAL_BODIES and any(before[name] != after[name] for name in ("asks", "fix_by")):
        with uow.as_system():
            uow.messages.correlate("review-outcome", document.plan_key, {"review": after})


@contextmanager
def complete_task_after_last_remark(uow: UnitOfWork, plan_key: str) -> Iterator[None]:
    """Complete the task of answering a postponement if the `with` block settles its last remark.

    A task that a colleague has claimed stays open.
    """
    query = (
        select(PlanStep.task_id)
        .join(Document, Document.id == PlanStep.document_id)
        .where(Document.plan_key == plan_key)
    )
    query = query.where(PlanStep.cycle_id == Document.cycle_id, PlanStep.state == StepState.OPEN)
    task_id = uow.session.scalar(query.where(PlanStep.element_id == ANSWER_POSTPONEMENT_STEP))
    task = None
    if task_id is not None and remarks_to_answer(uow.session, plan_key, before_meeting=True):
        with suppress(TaskNotActive, InstanceNotActive):
            task = uow.tasks.hold(task_id)  # Lock the task before the remark, as submitting its form does.
    yield
    if task is None or remarks_to_answer(uow.session, plan_key, before_meeting=True):
        return
    if uow.tasks.refusal("complete", task, uow.actor) is None:
        with suppress(InstanceNotActive):
            uow.tasks.complete(task.id, {"comment": None})
