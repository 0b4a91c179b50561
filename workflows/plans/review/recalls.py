"""Withdraws a body's recorded decision, so that the body can decide on the plan again.

A body is a committee that reviews plans. The decision's consequence is withdrawn too. That is either a task of the
province or cluster (the unit), or the plan's place on the next body's agenda.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from saanphaen.engine import RepairAct, RepairPlan, RepairStep, Task, TimeChoice
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.errors import NotCorrectable
from saanphaen.workflows.plans.models import Cycle, Decision, Document
from saanphaen.workflows.plans.review import agendas, batches
from saanphaen.workflows.plans.review.corrections import add_version, lock_correctable, open_steps_after_decision
from saanphaen.workflows.plans.states import ADVANCING_OUTCOMES, DocumentState, ReviewStage
from saanphaen.workflows.plans.tracking.carried_remarks import restore_remark_answers
from saanphaen.workflows.plans.tracking.waiting_for import NATIONAL_REVIEW_PROCESS

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_AWAIT_OUTCOME_STEP: Final = "await_outcome"  # where a plan's process waits during national review


def can_recall(read: UnitOfWork, task: Task, decision: Decision) -> bool:
    """Return whether a correctable decision can also be withdrawn.

    A postponed plan returns to the body anyway. Earlier versions of the review process cannot separate one plan from
    its batch.
    """
    if decision.outcome == DecisionOutcome.DEFER:
        return False
    if task.process_id != NATIONAL_REVIEW_PROCESS:
        return bool(open_steps_after_decision(read.session, decision))
    return agendas.supports_separate_batches(read, task)


def recall(uow: UnitOfWork, task: Task, decision_id: int, *, why: str) -> None:
    """Withdraw a decision. It stays on record, and the body gets a task to decide again.

    Raises:
        NotAuthorized: The actor may not record this body's decisions.
        NotCorrectable: Somebody has acted on the decision, a newer version exists, or it cannot be withdrawn.
        ReasonRequired: `why` is blank.
        RepairRefused: The plan is paused, or its process cannot be moved back.
    """
    recorded, _others = lock_correctable(uow, task, decision_id, why=why)
    decision = recorded.current_version
    if not can_recall(uow, task, decision):
        raise NotCorrectable(decision=decision_id)
    recalled = {"outcome": DecisionOutcome.RECALLED, "word": "", "comment": "", "remarks": ""}
    add_version(uow, task, recorded, recalled, why=why)
    restore_remark_answers(uow.session, decision)
    with uow.as_system():
        if task.process_id != NATIONAL_REVIEW_PROCESS or recorded.document is None:
            _rewind_instance(uow, decision, task.instance_id, task.element_id, why)
            return
        document = recorded.document
        _resubmit_to_body(uow, task, decision, document)
        if decision.outcome in ADVANCING_OUTCOMES:
            agendas.remove_from_agenda(uow, document, why)
        else:
            _rewind_instance(uow, decision, str(document.process_instance_id), _AWAIT_OUTCOME_STEP, why)
            document.state = DocumentState.SUBMITTED


def _rewind_instance(uow: UnitOfWork, decision: Decision, instance_id: str, target: str, reason: str) -> None:
    """End the tasks that followed from a decision, and move their instance back to the step `target`."""
    task_ids = {step.task_id for step in open_steps_after_decision(uow.session, decision)}
    tokens = tuple(token.id for token in uow.instances.tokens(instance_id) if token.task in task_ids)
    if not tokens:  # The unit has not received the decision yet, and would receive it after the recall.
        raise NotCorrectable(decision=decision.id)
    times = {target: TimeChoice.KEEP} if target != _AWAIT_OUTCOME_STEP else {}  # A recall keeps the body's deadline.
    uow.repairs.carry_out(
        RepairPlan(instance_id, (RepairStep(RepairAct.REPEAT, tokens, target),), times), reason=reason
    )


def _resubmit_to_body(uow: UnitOfWork, task: Task, decision: Decision, document: Document) -> None:
    """Send a plan to the body that withdrew its decision, in a new batch or for a new screening."""
    cycle = uow.session.get_one(Cycle, document.cycle_id)
    if decision.body != DecisionBody.CENTRAL_TEAM:
        formed = batches.create_batch(uow.session, cycle, [document], DecisionBody(decision.body))
        uow.messages.correlate("bundle-formed", cycle.code, {"formed": formed})
        return
    document.review_stage = ReviewStage.ARRIVED
    uow.session.flush()
    missing = mapping(task.variables.get("arrival")).get("missing")
    submission = {"edition": decision.edition_number, "missing": missing, "unchanged": False}
    uow.messages.correlate("plan-submitted", document.plan_key, {"submission": submission})
