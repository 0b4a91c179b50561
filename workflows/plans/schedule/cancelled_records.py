"""Marks plans and cycles as cancelled, and resets them when they start again.

A new start reuses the rows, because their codes appear in URLs and sealed files. Content, editions, decisions and the
history are kept. The callers stop and start the processes.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Final

from sqlalchemy import delete, exists, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.entry_notes.commands import note_withdrawal
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.plans.models import (
    ClusterInput,
    Consultation,
    Cycle,
    CycleDue,
    CycleRescheduling,
    CycleUnit,
    DataReturn,
    Document,
    Opinion,
    PlanStep,
)
from saanphaen.workflows.plans.states import FINAL_STATES, CycleState, DocumentState, InputState, ReviewStage

PLAN_ENTRY: Final = "plan"
CYCLE_ENTRY: Final = "cycle"
IS_RESTARTABLE: Final = (Document.state == DocumentState.CANCELLED) & Document.submitted_at.is_(None)
"""A plan that administrators ended after its submission stays cancelled, because its signed letter is final."""
DETACH_OFFERS: Final = Hook[Callable[[Session, int], None]]("detach_offers")
"""Unlinks the offered projects from the cluster input with this ID."""


def mark_plan_cancelled(acting: Context, plan: Document, reason: str) -> None:
    """Record who cancelled a plan and why. Its steps no longer count as progress."""
    plan.state = DocumentState.CANCELLED
    acting.session.execute(update(PlanStep).filter_by(document_id=plan.id).values(discarded=True))
    _interrupt_consultations(acting, plan)
    note_withdrawal(acting, PLAN_ENTRY, plan.id, reason)


def _interrupt_consultations(acting: Context, plan: Document) -> None:
    """End the comment periods of open rounds, which do not count as held. Opinions received still need answers."""
    open_rounds = update(Consultation).filter_by(document_id=plan.id, answered_at=None, closed_at=None)
    acting.session.execute(
        open_rounds.where(Consultation.window_closes_at > acting.now).values(window_closes_at=acting.now)
    )
    has_opinions = exists().where(Opinion.consultation_id == Consultation.id)
    acting.session.execute(open_rounds.where(~has_opinions).values(answered_at=acting.now))


def mark_cycle_cancelled(acting: Context, cycle: Cycle, reason: str) -> list[Document]:
    """Record the cancellation of a cycle and of its unfinished plans, and return those plans."""
    session = acting.session
    cycle.state = CycleState.CANCELLED
    query = select(Document).where(Document.cycle_id == cycle.id, Document.state.not_in(FINAL_STATES))
    plans = list(session.scalars(query.order_by(Document.id)))
    for plan in plans:
        mark_plan_cancelled(acting, plan, reason)
    session.execute(update(PlanStep).filter_by(cycle_id=cycle.id, document_id=None).values(discarded=True))
    note_withdrawal(acting, CYCLE_ENTRY, cycle.id, reason)
    return plans


def restartable_plans(session: Session, cycle: Cycle) -> dict[str, Document]:
    """Return the plans of a cycle that can start again, by their units."""
    plans = session.scalars(select(Document).where(Document.cycle_id == cycle.id, IS_RESTARTABLE))
    return {plan.unit: plan for plan in plans}


def reset_cycle(session: Session, cycle: Cycle) -> None:
    """Clear a cancelled cycle's circular, its dates, and the units that never got a plan.

    A date that was rescheduled is kept for its history, and the new calendar overwrites it.
    """
    cycle.circular_number = None
    cycle.circular_date = None
    rescheduled = select(CycleRescheduling.due_id)
    session.execute(delete(CycleDue).where(CycleDue.cycle_id == cycle.id, CycleDue.id.not_in(rescheduled)))
    session.execute(update(CycleDue).where(CycleDue.cycle_id == cycle.id, CycleDue.unit != "").values(follows=True))
    with_plans = select(Document.unit).filter_by(cycle_id=cycle.id)
    session.execute(delete(CycleUnit).where(CycleUnit.cycle_id == cycle.id, CycleUnit.unit.not_in(with_plans)))
    session.execute(update(CycleUnit).filter_by(cycle_id=cycle.id).values(joining=0))
    # The new national review must not wait for the plans that stay out.
    session.execute(update(Document).filter_by(cycle_id=cycle.id).values(review_stage=ReviewStage.FINAL))


def reset_plan(session: Session, plan: Document, restarting_units: Collection[str]) -> None:
    """Return a cancelled plan to the state before its first step.

    Agencies owe their data again. A cluster keeps its inputs, but that of a province which starts again too becomes
    provisional, so that the new input replaces it.
    """
    plan.state = DocumentState.PLANNED
    plan.review_stage = ReviewStage.AWAITED
    plan.bundle = 0
    plan.process_instance_id = None
    plan.opened_at = None
    plan.inputs_closed_at = None
    session.execute(update(DataReturn).filter_by(document_id=plan.id, paper_id=None).values(returned_at=None))
    for received in session.scalars(select(ClusterInput).filter_by(document_id=plan.id)).all():
        received.state = InputState.OFFERED if received.province in restarting_units else InputState.RECEIVED
        DETACH_OFFERS.get()(session, received.id)
