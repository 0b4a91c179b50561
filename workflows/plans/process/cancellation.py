"""Cancels a plan or a cycle before anything in it is signed or issued.

Open remarks keep their due year, as if the plan had never been opened. `open_cycle` starts a cancelled cycle again, and
`join_cycle` a single plan.

A cancelled plan is left out of searches. The public site lists it only if it had a consultation.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from typing import Final

from sqlalchemy import ColumnElement, exists, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Instance, NotAuthorized, UnitOfWork
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.instance_trees import cancel_tree, is_active_tree, lock_running_tree
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import (
    CancellationTooLate,
    ClusterInputSent,
    CycleOutdated,
    NotCancellable,
    ReasonRequired,
)
from saanphaen.workflows.plans.models import ClusterInput, Cycle, Document, PaperRecord, PlanStep
from saanphaen.workflows.plans.models.exchange import IssuedFile
from saanphaen.workflows.plans.process.irreversible_steps import is_irreversible
from saanphaen.workflows.plans.process.join_open_cycle import (
    ADOPT_CRITERIA_STEP,
    review_instance_id,
    why_not_start_plans,
)
from saanphaen.workflows.plans.review.cancelled_cycles import lock_separate_reviews
from saanphaen.workflows.plans.schedule.cancelled_records import mark_cycle_cancelled, mark_plan_cancelled
from saanphaen.workflows.plans.schedule.cycle_permissions import may_cancel
from saanphaen.workflows.plans.schedule.cycles import get_cycle, participating_units
from saanphaen.workflows.plans.states import InputState, ReviewStage, StepState, is_action_key
from saanphaen.workflows.plans.tracking.decision_notifications import notify_plan_cancelled

HAS_OBJECTIONS: Final = Hook[Callable[[Session, Collection[int]], bool]]("plans_have_objections")
"""Returns whether a governor has objected to an agency's plan within one of these action plans."""


def why_not_cancel_cycle(read: UnitOfWork, cycle: Cycle) -> DomainError | None:
    """Return why a cycle cannot be cancelled now, or None if it can. It does not check permission."""
    if not _is_under_way(read, cycle.process_instance_id):
        return NotCancellable()
    return _why_too_late(read, Document.cycle_id == cycle.id, PlanStep.cycle_id == cycle.id)


def why_not_cancel_plan(read: UnitOfWork, plan: Document) -> DomainError | None:
    """Return why a plan cannot be cancelled now, or None if it can. A cycle's only plan is cancelled with the cycle.

    It does not check permission.
    """
    cycle = read.session.get_one(Cycle, plan.cycle_id)
    if is_only_plan(read.session, plan):
        return why_not_cancel_cycle(read, cycle)
    if not _is_under_way(read, plan.process_instance_id):
        return NotCancellable()
    if refusal := why_not_start_plans(read, cycle):  # The plan must be able to start again.
        return refusal if isinstance(refusal, CycleOutdated) else NotCancellable()
    if too_late := _why_too_late(read, Document.id == plan.id, PlanStep.document_id == plan.id):
        return too_late
    return ClusterInputSent() if _has_cluster_input(read.session, plan) else None


def cancel_cycle(uow: UnitOfWork, code: str, reason: str) -> None:
    """Cancel a cycle with all its plans, which frees its fiscal year.

    Raises:
        NotAuthorized: The actor does not manage the cycle.
        ReasonRequired: There is no reason.
        NotCancellable: The cycle is paused or has ended.
        CancellationTooLate: Something was signed, issued or confirmed from paper.
    """
    cycle = get_cycle(uow.session, code)
    _check_request(uow, participating_units(uow.session, cycle), reason)
    tree = _lock_tree(uow, cycle.process_instance_id)
    reviews = lock_separate_reviews(uow, cycle)
    _lock_plans(uow.session, Document.cycle_id == cycle.id)
    if refusal := why_not_cancel_cycle(uow, cycle):
        raise refusal
    for plan in mark_cycle_cancelled(uow, cycle, reason):
        notify_plan_cancelled(uow.session, plan, reason=reason, actor=uow.actor, now=uow.now)
    cancel_tree(uow, [*tree, *reviews], reason)


def cancel_plan(uow: UnitOfWork, plan_key: str, reason: str) -> None:
    """Cancel a plan. Its cycle and the national review continue without it, unless it is the cycle's only plan.

    A plan that has sent or received a cluster's input can be cancelled only with its cycle, unless that input was
    carried over.

    Raises:
        NotAuthorized: The actor does not manage the plan's cycle.
        ReasonRequired: There is no reason.
        NotCancellable: The plan or its cycle is not under way.
        CancellationTooLate: Something was signed, issued or confirmed from paper.
        ClusterInputSent: The plan has sent input to its cluster, or has received some.
        CycleOutdated: The cycle runs on process versions that could not start the plan again.
    """
    session = uow.session
    plan = get_document(session, plan_key)
    cycle = session.get_one(Cycle, plan.cycle_id)
    _check_request(uow, {plan.unit, *participating_units(session, cycle)}, reason)
    if plan.is_registered:  # Its cycle has no process to lock.
        raise NotCancellable
    uow.instances.hold(str(cycle.process_instance_id))
    if is_only_plan(session, plan):
        cancel_cycle(uow, cycle.code, reason)
        return
    tree = _lock_tree(uow, plan.process_instance_id)
    _lock_plans(session, Document.id == plan.id)
    if refusal := why_not_cancel_plan(uow, plan):
        raise refusal
    plan.review_stage = ReviewStage.FINAL
    mark_plan_cancelled(uow, plan, reason)
    notify_plan_cancelled(session, plan, reason=reason, actor=uow.actor, now=uow.now)
    cancel_tree(uow, tree, reason)
    if review_instance_id(uow, cycle) is not None:
        with uow.as_system():  # The review's diagram expects this message from every plan that ends unapproved.
            uow.messages.correlate("plan-submitted", plan_key, {"submission": {"ended": True, "cancelled": True}})


def is_only_plan(session: Session, plan: Document) -> bool:
    """Return whether a plan is the only one in its cycle that is not cancelled."""
    return participating_units(session, session.get_one(Cycle, plan.cycle_id)) == {plan.unit}


def _check_request(uow: UnitOfWork, units: Collection[str], reason: str) -> None:
    if not may_cancel(uow.session, Directory().groups_of(uow.session, uow.actor, uow.now), units):
        raise NotAuthorized("Expected a position that manages this cycle, but the actor holds none.")
    if not reason.strip():
        raise ReasonRequired("Expected a reason for the cancellation, but there is none.")


def _is_under_way(read: UnitOfWork, instance_id: int | None) -> bool:
    return instance_id is not None and is_active_tree(read, str(instance_id))


def _lock_tree(uow: UnitOfWork, instance_id: int | None) -> Sequence[Instance]:
    return lock_running_tree(uow, str(instance_id)) if instance_id is not None else []


def _lock_plans(session: Session, of_plans: ColumnElement[bool]) -> None:
    session.scalars(select(Document.id).where(of_plans).order_by(Document.id).with_for_update()).all()


def _why_too_late(read: UnitOfWork, of_plans: ColumnElement[bool], of_steps: ColumnElement[bool]) -> DomainError | None:
    """Refuse if a plan was submitted, or has an issued file, a paper record, an objection or a signed step."""
    session = read.session
    has_record = (
        Document.submitted_at.is_not(None)
        | exists().where(IssuedFile.document_id == Document.id)
        | exists().where(PaperRecord.document_id == Document.id, PaperRecord.confirmed_by.is_not(None))
    )
    plans = session.execute(
        select(Document.id, Document.plan_key, has_record.label("has_record")).where(of_plans)
    ).all()
    action_plan_ids = [plan.id for plan in plans if is_action_key(plan.plan_key)]
    is_too_late = (
        any(plan.has_record for plan in plans)
        or _has_signed_step(read, of_steps)
        or (action_plan_ids and HAS_OBJECTIONS.get()(session, action_plan_ids))
    )
    return CancellationTooLate() if is_too_late else None


def _has_signed_step(read: UnitOfWork, of_steps: ColumnElement[bool]) -> bool:
    # One task of each step and outcome is enough to recognise a signature.
    completions = read.session.execute(
        select(func.min(PlanStep.task_id), PlanStep.outcome)
        .where(of_steps, PlanStep.state == StepState.DONE, ~PlanStep.discarded)
        .where(PlanStep.element_id != ADOPT_CRITERIA_STEP, PlanStep.outcome.is_distinct_from(DecisionOutcome.RETURN))
        .group_by(PlanStep.process_id, PlanStep.element_id, PlanStep.outcome)
    ).all()
    tasks = read.tasks.named([task_id for task_id, _outcome in completions]) if completions else {}
    return any(is_irreversible(tasks[task_id], outcome) for task_id, outcome in completions)


def _has_cluster_input(session: Session, plan: Document) -> bool:
    inputs = select(ClusterInput.id).join(Document).where(Document.cycle_id == plan.cycle_id)
    inputs = inputs.where(ClusterInput.state != InputState.CARRIED_OVER)
    return bool(session.scalar(inputs.where((Document.id == plan.id) | (ClusterInput.province == plan.unit)).limit(1)))
