"""Carries a plan's open remarks and inputs forward to the next edition, however the plan ends.

Remarks are reviewers' comments that the planners must answer. Inputs are the contributions of provinces to their
cluster's plan.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.organization.assignees import CYCLE_PROCESSES
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.plans.consultation.parties import Parties
from saanphaen.workflows.plans.data_requests.inputs import carry_over_remaining_inputs
from saanphaen.workflows.plans.models import Cycle, Decision, Document
from saanphaen.workflows.plans.rules.steps import ANSWER_REJECTION_STEP
from saanphaen.workflows.plans.schedule.cancelled_records import mark_cycle_cancelled, mark_plan_cancelled
from saanphaen.workflows.plans.states import FINAL_STATES, CarriedBy, CycleState, DocumentState
from saanphaen.workflows.plans.tracking.carried_remarks import carry_over_open_remarks
from saanphaen.workflows.plans.tracking.decision_notifications import notify_plan_ended

_CARRY_CAUSE_BY_STATE = {DocumentState.ANNOUNCED: CarriedBy.ANNOUNCEMENT, DocumentState.UNCHANGED: CarriedBy.NO_CHANGE}
_ENDING_OUTCOME_BY_STATE = {
    DocumentState.UNCHANGED: DecisionOutcome.NO_CHANGE,
    DocumentState.REJECTED: DecisionOutcome.REJECT,
}


def allows_rejection_answer(context: engine.HandlerContext, document: Document) -> bool:
    """Return whether a plan's diagram lets its unit answer a rejection. Otherwise a rejection ends the plan."""
    if context.process_of is None or document.process_instance_id is None:
        return True
    steps = context.process_of(document.process_instance_id).elements
    headers = (step.work.headers for step in steps.values() if step.work is not None)
    return ANSWER_REJECTION_STEP in steps or any(header.get("rejection") == "answered" for header in headers)


def finalise_ended_plan(
    session: Session, document: Document, parties: Parties, *, actor: engine.Actor, now: dt.datetime
) -> None:
    """Carry forward an ended plan's open remarks and inputs, and notify the offices that took part.

    A plan has ended if it is announced, kept unchanged or rejected.
    """
    if document.state not in FINAL_STATES:
        return
    reason = _ending_reason(session, document)
    _carry_forward(session, document, reason=reason, actor=actor, now=now)
    offices = [*parties.owing_data(session, document.unit, now), *parties.of_consultation(session, document.unit, now)]
    groups = {group(office.role, office.unit) for office in offices if office.unit}
    notify_plan_ended(session, document, groups, reason=reason, actor=actor, now=now)


def finalise_terminated_plan(session: Session, event: object, now: dt.datetime) -> None:
    """Cancel the plan or cycle whose instance an administrator ends, and carry remarks and inputs forward.

    This function is an engine event listener.
    """
    if not isinstance(event, engine.events.InstanceEnded) or event.state == engine.InstanceState.COMPLETED:
        return
    acting = ActorContext(session, engine.Actor.recorded(event.actor, event.capacity), now)
    instance_id = int(event.instance_id)
    if event.process_id in CYCLE_PROCESSES:
        cycle = session.scalar(select(Cycle).filter_by(process_instance_id=instance_id))
        if cycle is None or cycle.state == CycleState.CANCELLED:
            return
        plans = mark_cycle_cancelled(acting, cycle, event.reason or "")
    else:
        plan = session.scalar(select(Document).filter_by(process_instance_id=instance_id))
        if plan is None or plan.state in FINAL_STATES:
            return
        mark_plan_cancelled(acting, plan, "")
        plans = [plan]
    for document in plans:
        _carry_forward(session, document, reason="", actor=acting.actor, now=now)


def _carry_forward(session: Session, document: Document, *, reason: str, actor: engine.Actor, now: dt.datetime) -> None:
    cause = _CARRY_CAUSE_BY_STATE.get(DocumentState(document.state), CarriedBy.END)
    carry_over_open_remarks(session, document, cause, reason=reason, actor=actor, now=now)
    carry_over_remaining_inputs(session, document, now=now)


def _ending_reason(session: Session, document: Document) -> str:
    """Return the comment of the decision that rejected the plan or kept it unchanged."""
    outcome = _ENDING_OUTCOME_BY_STATE.get(DocumentState(document.state))
    if outcome is None:
        return ""
    comments = select(Decision.comment).where(Decision.document_id == document.id, Decision.outcome == outcome)
    return session.scalar(comments.order_by(Decision.id.desc()).limit(1)) or ""
