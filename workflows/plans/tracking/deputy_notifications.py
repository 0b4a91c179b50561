"""Notifies a governor or cluster head of each plan task that was done or recorded in their name.

Either a substitute did the task under an acting order, or a secretary entered a signature from paper.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.muting import withdraw
from saanphaen.workflows.organization.bodies import SIGNERS, DecisionOutcome
from saanphaen.workflows.organization.positions.capacities import holders_of_any, split_capacity
from saanphaen.workflows.organization.roles import group, split_group
from saanphaen.workflows.plans.editions.lifecycle import signer_of
from saanphaen.workflows.plans.editions.required_files import (
    SIGN_INVITATION_STEP,
    SIGN_SUBMISSION_STEP,
    SIGNING_STEP_IDS,
)
from saanphaen.workflows.plans.models import Document, PaperRecord, PaperRecordKind, PlanStep
from saanphaen.workflows.plans.rules.paper_source import paper_record_of_task
from saanphaen.workflows.plans.tracking.decision_notifications import NextAction


def notify_signed_on_behalf(session: Session, event: object, now: dt.datetime) -> None:
    """Notify a signer of a task completed on their behalf (an engine listener).

    Submissions are omitted, because `decision_notifications.py` reports them as decisions, with their signer.
    """
    if (
        not isinstance(event, engine.events.TaskCompleted | engine.events.TaskReopened)
        or event.element_id == SIGN_SUBMISSION_STEP
    ):
        return
    positions = [candidate for candidate in event.candidate_groups if split_group(candidate)[0] in SIGNERS]
    key = f"result:signed-for:{event.task_id}"
    if isinstance(event, engine.events.TaskReopened):
        if positions:
            withdraw(session, _holders(session, positions, now), key, now=now)
        return
    position, acting_order_id = split_capacity(event.capacity)
    paper = (
        paper_record_of_task(session, event.task_id)
        if positions and event.element_id in {SIGN_INVITATION_STEP, *SIGNING_STEP_IDS}
        else None
    )
    source: dict[str, object]
    if paper is not None and paper.kind == PaperRecordKind.WET_SIGNATURE:
        position = positions[0]
        source = {"paper": paper.id}
        people = {holder.person for holder in holders_of_any(session, positions, now)}
    elif acting_order_id is not None and position in positions:
        source = {"by": event.actor, "capacity": event.capacity}
        people = _holders(session, [position], now)
    else:
        return
    plan_query = (
        select(Document.plan_key)
        .join(PlanStep, PlanStep.document_id == Document.id)
        .where(PlanStep.task_id == event.task_id)
    )
    if (plan := session.scalar(plan_query)) is None:
        return
    facts: dict[str, object] = {**source, "signed": event.name, "outcome": event.outcome, "reason": event.comment}
    _send(session, people - {event.actor}, key, {**facts, "business_key": plan, "group": position}, now)


def notify_paper_order(session: Session, document: Document, paper: PaperRecord, *, title: str, reason: str) -> None:
    """Notify the signer that an order which belongs to no task was recorded in their name."""
    position = group(signer_of(document), document.unit)
    now = paper.entered_at
    people = {holder.person for holder in holders_of_any(session, [position], now)} - {paper.recorded_by}
    facts: dict[str, object] = {"paper": paper.id, "signed": title, "outcome": DecisionOutcome.SIGN, "reason": reason}
    facts |= {"business_key": document.plan_key, "group": position}
    _send(session, people, f"result:paper-order:{paper.id}", facts, now)


def _send(session: Session, people: set[str], key: str, facts: dict[str, object], now: dt.datetime) -> None:
    facts = {**facts, "next": NextAction.NOTHING, "as": "concerned"}
    notices = [
        Notice(person_id=person, kind=MessageKind.PLAN_RESULT, key=key, facts=facts) for person in sorted(people)
    ]
    notify(session, notices, now=now)


def _holders(session: Session, positions: list[str], now: dt.datetime) -> set[str]:
    """Return the appointed holders of the positions, without substitutes under acting orders."""
    return {holder.person for holder in holders_of_any(session, positions, now) if holder.order is None}
