"""The task by which a unit answers a postponement follows the record of the body, and the register of remarks."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING

from sqlalchemy import select

from engine import InstanceNotActive, TaskNotActive
from workflows.plans.models import Decision, Document, Step
from workflows.plans.review.national_review import message_of
from workflows.plans.review.remark_answers import remarks_to_answer
from workflows.plans.rules.steps import ANSWERS_POSTPONEMENT
from workflows.plans.states import NATIONAL, StepState

if TYPE_CHECKING:
    from engine import UnitOfWork


def ask_anew(uow: UnitOfWork, document: Document, old: Decision, new: Decision) -> None:
    """Let a plan hear a corrected postponement again where it changes whether, or by when, its unit answers."""
    before, after = message_of(old, final=False), message_of(new, final=False)
    if new.body in NATIONAL and any(before[name] != after[name] for name in ("asks", "fix_by")):
        with uow.as_system():
            uow.messages.correlate("review-outcome", document.plan_key, {"review": after})


@contextmanager
def ending_with_last_answer(uow: UnitOfWork, plan_key: str) -> Iterator[None]:
    """Finish the task where its last remark is settled in the register; one that a colleague has taken stays."""
    asked = select(Step.task_id).join(Document, Document.id == Step.document_id).where(Document.plan_key == plan_key)
    asked = asked.where(Step.cycle_id == Document.cycle_id, Step.state == StepState.OPEN)
    task_id, task = uow.session.scalar(asked.where(Step.element_id == ANSWERS_POSTPONEMENT)), None
    if task_id is not None and remarks_to_answer(uow.session, plan_key, before_meeting=True):
        with suppress(TaskNotActive, InstanceNotActive):
            task = uow.tasks.hold(task_id)  # before the remark, as whoever sends its form does
    yield
    if task is None or remarks_to_answer(uow.session, plan_key, before_meeting=True):
        return
    if uow.tasks.refusal("complete", task, uow.actor) is None:
        with suppress(InstanceNotActive):
            uow.tasks.complete(task.id, {"comment": None})
