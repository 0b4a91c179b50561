"""Ends the offices' right to revise an action plan when its call closes or its list is sent on.

A return is a proposal that a planner has assigned to its office for revision. Any other assigned part of an action plan
ends in the same way. What the office has saved stays in the plan.
"""

from __future__ import annotations

import datetime as dt
from functools import partial
from typing import TYPE_CHECKING, Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.organization.assignees import ACTION_PLAN
from saanphaen.workflows.plans.content.ownership.assigned_parts import (
    AssignedPart,
    assigned_parts,
    is_call_for_proposals,
    withdraw_parts,
)
from saanphaen.workflows.plans.content.ownership.notifications import notify_about_part
from saanphaen.workflows.plans.content.storage.cache import get_working_content
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.editions.required_files import RANKED_LIST_STEPS, SIGN_SUBMISSION_STEP
from saanphaen.workflows.plans.handover.ranked_list_sealing import NOT_APPROVED
from saanphaen.workflows.plans.models import Document, PlanStep
from saanphaen.workflows.plans.states import StepState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

CLOSING_STEP_IDS: Final = frozenset(
    {"close_collection", SIGN_SUBMISSION_STEP, *(step.element_id for step in RANKED_LIST_STEPS)}
)
"""The steps of an action plan that close its call, send its list to the committee, seal it, or sign and submit it."""
_REASON: Final = "ปิดรับข้อเสนอหรือส่งบัญชีโครงการแล้ว ส่วนที่แก้ไขและบันทึกไว้ยังอยู่ในบัญชี"


def open_returns(read: UnitOfWork, document: Document) -> list[AssignedPart]:
    """Return the assigned parts whose case is still running, including those that wait in an added step."""
    parts = [part for part in assigned_parts(read, document).values() if not is_call_for_proposals(part.uid)]
    with read.as_system():
        instances = read.instances.get_many([part.instance_id for part in parts])
    running_ids = {instance_id for instance_id, instance in instances.items() if instance.ended_at is None}
    return [part for part in parts if part.instance_id in running_ids]


def end_returns(uow: UnitOfWork, document: Document, returns: list[AssignedPart]) -> None:
    """End the tasks of these returns, and tell their offices."""
    content = get_working_content(uow.session, document)
    for part in returns:
        item = content.items.get(part.uid)
        facts = {"name": item.body.name if item else "", "reason": _REASON}
        notify_about_part(uow.session, document, part.position, facts, instance_id=part.instance_id, now=uow.now)
    withdraw_parts(uow, document, {part.uid for part in returns}, reason=_REASON)


def end_returns_with_step(session: Session, event: object, now: dt.datetime) -> None:  # noqa: ARG001
    """End all open returns when a closing step is completed. This function is an engine event listener."""
    if (
        isinstance(event, engine.events.TaskCompleted)
        and event.process_id == ACTION_PLAN
        and event.element_id in CLOSING_STEP_IDS
        and (event.outcome or text(event.variables, "outcome")) not in NOT_APPROVED
        and event.business_key
    ):
        engine.before_commit(session, (_REASON, event.business_key), partial(_end_all, event.business_key))


def last_closed_at(session: Session, document_id: int) -> dt.datetime | None:
    """Return when a closing step of an action plan was last completed."""
    steps = select(func.max(PlanStep.done_at)).filter_by(
        document_id=document_id, process_id=ACTION_PLAN, state=StepState.DONE, discarded=False
    )
    is_closing = PlanStep.element_id.in_(CLOSING_STEP_IDS) & func.coalesce(PlanStep.outcome, "").not_in(NOT_APPROVED)
    return session.scalar(steps.where(is_closing))


def _end_all(plan_key: str, uow: UnitOfWork) -> None:
    document = get_document(uow.session, plan_key)
    uow.session.refresh(document, with_for_update=True)
    with uow.as_system():
        if returns := open_returns(uow, document):
            end_returns(uow, document, returns)
