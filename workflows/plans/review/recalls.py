"""Withdraws a body's recorded decision, so that the body can decide on the plan again.

The decision's consequence is withdrawn too. That is either the unit's task or the plan's place on the next body's
agenda.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from engine import RepairAct, RepairPlan, RepairStep, Task, TimeChoice
from workflows.core.form_values import mapping
from workflows.organization.bodies import Body, Outcome
from workflows.plans.errors import NotCorrectable
from workflows.plans.models import Cycle, Decision, Document
from workflows.plans.review import agendas, batches
from workflows.plans.review.corrections import add_version, hold_open, open_after
from workflows.plans.states import FORWARD, DocumentState, ReviewStage
from workflows.plans.tracking.carried_remarks import close_again
from workflows.plans.tracking.waiting_for import REVIEW

if TYPE_CHECKING:
    from engine import UnitOfWork

_AWAITS: Final = "await_outcome"  # where a plan's process waits during national review


def can_recall(read: UnitOfWork, task: Task, decision: Decision) -> bool:
    """Return whether a correctable decision can also be withdrawn.

    A postponed plan returns to the body anyway. Earlier versions of the review process cannot separate one plan from
    its batch.
    """
    if decision.outcome == Outcome.DEFER:
        return False
    if task.process_id != REVIEW:
        return bool(open_after(read.session, decision))
    return agendas.go_their_own_way(read, task)


def recall(uow: UnitOfWork, task: Task, decision_id: int, *, why: str) -> None:
    """Withdraw a decision. It stays on record, and the body gets a task to decide again.

    Raises:
        NotAuthorized: The actor may not record this body's decisions.
        NotCorrectable: Somebody has acted on the decision, a newer version exists, or it cannot be withdrawn.
        ReasonRequired: `why` is blank.
        RepairRefused: The plan is paused, or its process cannot be moved back.
    """
    recorded, _others = hold_open(uow, task, decision_id, why=why)
    decision = recorded.standing
    if not can_recall(uow, task, decision):
        raise NotCorrectable(decision=decision_id)
    recalled = {"outcome": Outcome.RECALLED, "word": "", "comment": "", "remarks": ""}
    add_version(uow, task, recorded, recalled, why=why)
    close_again(uow.session, decision)
    with uow.as_system():
        if task.process_id != REVIEW or recorded.document is None:
            _go_back(uow, decision, task.instance_id, task.element_id, why)
            return
        document = recorded.document
        _bring_again(uow, task, decision, document)
        if decision.outcome in FORWARD:
            agendas.take_off(uow, document, why)
        else:
            _go_back(uow, decision, str(document.process_instance_id), _AWAITS, why)
            document.state = DocumentState.SUBMITTED


def _go_back(uow: UnitOfWork, decision: Decision, instance_id: str, target: str, reason: str) -> None:
    """End the tasks that followed from a decision, and move their instance back to the step `target`."""
    task_ids = {step.task_id for step in open_after(uow.session, decision)}
    tokens = tuple(token.id for token in uow.instances.tokens(instance_id) if token.task in task_ids)
    if not tokens:  # The unit has not received the decision yet, and would receive it after the recall.
        raise NotCorrectable(decision=decision.id)
    times = {target: TimeChoice.KEEP} if target != _AWAITS else {}  # A recall keeps the body's deadline.
    uow.repairs.carry_out(
        RepairPlan(instance_id, (RepairStep(RepairAct.REPEAT, tokens, target),), times), reason=reason
    )


def _bring_again(uow: UnitOfWork, task: Task, decision: Decision, document: Document) -> None:
    """Send a plan to the body that withdrew its decision, in a new batch or for a new screening."""
    cycle = uow.session.get_one(Cycle, document.cycle_id)
    if decision.body != Body.CENTRAL_TEAM:
        formed = batches.form(uow.session, cycle, [document], Body(decision.body))
        uow.messages.correlate("bundle-formed", cycle.code, {"formed": formed})
        return
    document.review_stage = ReviewStage.ARRIVED
    uow.session.flush()
    missing = mapping(task.variables.get("arrival")).get("missing")
    submission = {"edition": decision.edition_number, "missing": missing, "unchanged": False}
    uow.messages.correlate("plan-submitted", document.plan_key, {"submission": submission})
