"""A body takes back what it has recorded on a plan, to decide otherwise: the plan stands before it again.

What had come of the decision is withdrawn: the task of the unit, or the plan's place on the agenda of the next body.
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

_AWAITS: Final = "await_outcome"  # where the process of a plan stands while the national review has it


def can_recall(read: UnitOfWork, task: Task, decision: Decision) -> bool:
    """Tell whether a decision that is open to corrections can be taken back.

    What is postponed stands before the body anyway. Reviews of earlier versions cannot let one plan go its own way.
    """
    if decision.outcome == Outcome.DEFER:
        return False
    if task.process_id != REVIEW:
        return bool(open_after(read.session, decision))
    return agendas.go_their_own_way(read, task)


def recall(uow: UnitOfWork, task: Task, decision_id: int, *, why: str) -> None:
    """Take a decision back; it stays on record, and the body gets a task to decide again.

    Raises:
        NotAuthorized: The actor does not record for this body.
        NotCorrectable: Somebody has gone on from it, another version stands, or it cannot be taken back.
        ReasonRequired: It does not say why.
        RepairRefused: The plan is paused, or its process has no way back.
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


def _go_back(uow: UnitOfWork, decision: Decision, instance_id: str, to: str, why: str) -> None:
    """End the tasks that have come of a decision, and let their run stand where it stood before."""
    opened = {step.task_id for step in open_after(uow.session, decision)}
    tokens = tuple(token.id for token in uow.instances.tokens(instance_id) if token.task in opened)
    if not tokens:  # the unit has not heard of it yet, and would after the recall
        raise NotCorrectable(decision=decision.id)
    times = {to: TimeChoice.KEEP} if to != _AWAITS else {}  # a recall gains the body no time
    uow.repairs.carry_out(RepairPlan(instance_id, (RepairStep(RepairAct.REPEAT, tokens, to),), times), reason=why)


def _bring_again(uow: UnitOfWork, task: Task, decision: Decision, document: Document) -> None:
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
