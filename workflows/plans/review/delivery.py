"""Records a national body's decision on each plan of its agenda, without locking many plans at once.

The completed task holds the meeting's decision. A small agenda is recorded in that task's transaction. For a larger
one, the task only stores a `Delivery`, and the worker then records one plan per transaction and counts it there, so
that it continues after a crash and no plan is recorded twice. The review process waits at this step, so the next body
and the circular get their tasks only afterwards. The engine then sends the messages to the plans in the same way.

No decision of a review can be corrected during a delivery, because a message that is still to be sent would carry the
old version, and a recalled plan could not be taken off an agenda that does not exist yet.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy import select

from saanphaen.engine import Actor, CallAgain, HandlerContext, Task, make_final
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Cycle, Decision, Delivery, Document
from saanphaen.workflows.plans.review.decision_sources import DecidingTask, decision_with_source, ensure_decided_by
from saanphaen.workflows.plans.review.decisions import DecisionTarget
from saanphaen.workflows.plans.review.national_review import CanAnswerRejection, record_agenda_item, screened_edition
from saanphaen.workflows.plans.signing.decision_authority import one_plan_per_position
from saanphaen.workflows.plans.states import PLANS_AT_ONCE, DocumentState
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS
from saanphaen.workflows.processes.final_steps import FinalReason

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


@dataclass(frozen=True, slots=True)
class DeliveryProgress:
    """How many plans have a task's decision. The numbers are None while the worker sends messages or another decision.

    A delivery is stopped while the review is paused, or after it has failed and become an incident.
    """

    is_stopped: bool
    delivered: int | None = None
    total: int | None = None


def deliver(
    context: HandlerContext, cycle: Cycle, body: DecisionBody, can_answer_rejection: CanAnswerRejection
) -> list[tuple[Document, Decision]]:
    """Record the meeting in the variable `decision`, and return each plan with its decision once all are recorded.

    Raises:
        CallAgain: Some plans are left to the worker.
        DecidedByOthers: No task made this decision, or it is already recorded.
    """
    session = context.session
    meeting = mapping(context.variables.get("decision"))
    agenda = rows(meeting.get("plans"))
    keys = [text(row, "plan_key") for row in agenda]
    digest = hashlib.sha256(json.dumps([cycle.id, body, meeting], sort_keys=True, default=str).encode()).hexdigest()
    stored = session.get(Delivery, digest)
    if stored is not None and context.after is not None:  # A repair gave up that delivery, and the body decided again.
        session.delete(stored)
        session.flush()
        stored = None
    delivery = stored or _new_delivery(context, body, keys, digest)

    def record(row: Mapping[str, object]) -> tuple[Document, Decision]:
        document = get_document(session, text(row, "plan_key"))
        target = DecisionTarget(cycle=cycle, body=body, document=document, edition=screened_edition(session, document))
        if row.get("decision") == DecisionOutcome.REJECT and not can_answer_rejection(document):
            document.state = DocumentState.REJECTED
        decision = decision_with_source(context, DecidingTask(delivery.task_id, json.loads(delivery.words)))
        actor = Actor.recorded(delivery.actor, delivery.capacity)
        return document, record_agenda_item(session, target, row, decision, actor=actor, now=delivery.at)

    if stored is None and len(agenda) <= PLANS_AT_ONCE:
        return [record(row) for row in agenda]
    if stored is None:
        session.add(delivery)
        make_final(session, FinalReason.DECIDED)
        raise CallAgain
    if delivery.delivered < len(agenda):
        record(agenda[delivery.delivered])
        delivery.delivered += 1
        raise CallAgain
    session.delete(delivery)
    recorded = select(Document, Decision).join(Decision).where(Document.plan_key.in_(keys), Decision.body == body)
    latest = {plan.plan_key: (plan, decision) for plan, decision in session.execute(recorded.order_by(Decision.id))}
    return [latest[key] for key in keys]


def delivery_progress(read: UnitOfWork, task: Task) -> DeliveryProgress | None:
    """Return how far the worker is if it is delivering a decision in a task's review, and otherwise None."""
    jobs = read.jobs.postponed(task.instance_id) if task.process_id == NATIONAL_REVIEW_PROCESS else []
    if not jobs:
        return None
    is_stopped = any(job.is_stopped for job in jobs)
    if delivery := read.session.scalar(select(Delivery).where(Delivery.task_id == task.id)):
        return DeliveryProgress(is_stopped, delivery.delivered, len(delivery.plans.split()))
    return DeliveryProgress(is_stopped)


def _new_delivery(context: HandlerContext, body: DecisionBody, keys: list[str], digest: str) -> Delivery:
    """Check who decided, and keep what the worker cannot learn later."""
    actor = context.actor
    for key in one_plan_per_position(context.session, body, keys):
        actor = ensure_decided_by(context, body, get_document(context.session, key))
    source = DecidingTask.of(context)
    return Delivery(
        digest=digest,
        instance_id=int(context.instance_id),
        task_id=source.task_id,
        words=json.dumps(source.words, ensure_ascii=False),
        plans=" ".join(keys),
        delivered=0,
        actor=actor.id,
        capacity=actor.capacity,
        at=context.now,
    )
