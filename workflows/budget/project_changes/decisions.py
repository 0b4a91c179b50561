"""Stores the decisions on a project change and binds them to the tasks of its process.

A change edits, cancels or funds projects. Its route is fixed when it is sent: the Budget Bureau's opinion, one to three
committees (bodies), and the transfer order. The diagram chooses the next task, but money moves only after every step of
that route is approved.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from functools import partial
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Task, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.errors import InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.project_changes import funding
from saanphaen.workflows.budget.project_changes.approval_routes import position_for_change_step
from saanphaen.workflows.budget.project_changes.contract import ACTIONS_BY_STEP, CONTRACT, REVISE
from saanphaen.workflows.budget.project_changes.errors import ChangeClosed, DecisionMissing
from saanphaen.workflows.budget.project_changes.models import ChangeDecision, ProjectChange
from saanphaen.workflows.budget.project_changes.obstacles import why_not_move_money
from saanphaen.workflows.budget.project_changes.proposals import ensure_not_pending
from saanphaen.workflows.budget.project_changes.queries import change_decisions_by_step, is_paper_decision
from saanphaen.workflows.budget.project_changes.values import BODIES, ChangeState, ProjectChangeStep
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import EventDay, ensure_recorded_date, start_of_fiscal_year
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.errors import N_, ensure_possible
from saanphaen.workflows.core.form_values import day, text
from saanphaen.workflows.organization.approvals.requests import expire
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.plans.errors import LetterRequired
from saanphaen.workflows.plans.paper_records.errors import PaperIncomplete
from saanphaen.workflows.plans.paper_records.recording import (
    LETTER_DATE_FIELD,
    LETTER_NUMBER_FIELD,
    task_request_subject,
)
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import APPROVE, Action
from saanphaen.workflows.processes.tasks.approvals import outcome_fields

_REFUSALS: Final = {"return": ChangeState.RETURNED, "reject": ChangeState.REJECTED}
_NOTHING_TO_DECIDE: Final = "คำขอนี้มีผลการพิจารณาแล้ว"
_STEPS_BY_ACTION: Final = {action: step for step, action in ACTIONS_BY_STEP.items()}


def change_step_of_task(read: UnitOfWork, task: Task) -> ProjectChangeStep | None:
    """Return the step under which a task's decision is stored, if it has one."""
    action = CHANGE.action_of(read, task)
    return _STEPS_BY_ACTION.get(action) if action else None


def is_added_approval(read: UnitOfWork, task: Task) -> bool:
    """Return whether a task of a change is an approval that an office has added to the diagram."""
    return CHANGE.action_of(read, task) is None and bool(outcome_fields(read, task))


def record_decision(
    uow: Context,
    change: ProjectChange,
    step: ProjectChangeStep,
    task_id: str,
    answers: Mapping[str, object],
    *,
    is_order_signed: bool = False,
) -> ChangeDecision:
    """Store the result of a step, and close or apply the change accordingly. The caller checks the permission.

    An approval needs the money to be there, unless the transfer order is already signed and therefore a fact.
    """
    year = _lock_change(uow, change)
    if change.state != ChangeState.PENDING:
        raise ChangeClosed
    decision = ChangeDecision(
        change_id=change.id,
        task_id=task_id,
        step=step,
        reference=text(answers, LETTER_NUMBER_FIELD),
        dated=day(answers, LETTER_DATE_FIELD),
        outcome=text(answers, "outcome") or ("" if step in BODIES else APPROVE),
        comment=text(answers, "comment"),
        recorded_by=uow.actor.id,
        capacity=uow.actor.capacity or "",
        recorded_at=uow.now,
    )
    _validate_decision(decision)
    ensure_decision_date(uow, change, step, decision.dated)
    if decision.outcome == APPROVE:
        _ensure_order(uow.session, change, step)
        funding.ensure_current(uow, change)
        _check_money(uow, change, decision.dated, is_order_signed=is_order_signed)
    uow.session.add(decision)
    if decision.outcome in _REFUSALS:
        funding.close(uow, change, _REFUSALS[decision.outcome], decision.comment)
    elif step == ProjectChangeStep.TRANSFER and decision.outcome == APPROVE:
        funding.apply(uow, year, change, decision)
    return decision


def _check_money(uow: Context, change: ProjectChange, decided_on: dt.date, *, is_order_signed: bool) -> None:
    if compensation := change.proposal.compensation:
        lock_year(uow, compensation.year_id)
    if not is_order_signed:
        ensure_possible(why_not_move_money(uow.session, change, decided_on))


def ensure_decision_date(uow: Context, change: ProjectChange, step: ProjectChangeStep, dated: dt.date) -> None:
    """Refuse a date in the future, before the change's fiscal year, or before the decision of an earlier step.

    The request may have been made on paper before it was entered, so its form only asks about a date before that.
    """
    event = _latest_event_before(uow.session, change, step)
    ensure_recorded_date(dated, day_of(uow.now), event, field=LETTER_DATE_FIELD)


def earliest_decision_day(read: UnitOfWork, task: Task) -> EventDay | None:
    """Return the event that a task's decision cannot precede, or None if the task decides on no project change."""
    change = CHANGE.record_of_task(read.session, task)
    step = change_step_of_task(read, task) if change else None
    return _latest_event_before(read.session, change, step) if change and step else None


def _latest_event_before(session: Session, change: ProjectChange, step: ProjectChangeStep) -> EventDay:
    """Return the latest decision of an earlier step, or the start of the change's fiscal year if that is later."""
    year = session.get_one(BudgetYear, change.year_id)
    decisions = change_decisions_by_step(session, change.id)
    events = [
        EventDay(decisions[other].dated, N_("the date of the latest decision"))
        for other in _earlier_steps(change, step, decisions)
        if other in decisions
    ]
    events.append(start_of_fiscal_year(year.fiscal_year, worked_on=day_of(change.recorded_at)))
    return max(events, key=lambda event: event.day or dt.date.min)


def _lock_change(uow: Context, change: ProjectChange) -> BudgetYear:
    """Lock the change's budget year, reload the change and return the year."""
    year = lock_year(uow, change.year_id)
    uow.session.refresh(change)
    return year


def _validate_decision(decision: ChangeDecision) -> None:
    for field, value in (
        (LETTER_NUMBER_FIELD, decision.reference),
        (LETTER_DATE_FIELD, decision.dated),
        ("outcome", decision.outcome),
    ):
        if not value:
            raise PaperIncomplete(field=field)
    if decision.outcome in _REFUSALS and not decision.comment:
        raise InvalidEntry(field="comment")


def _earlier_steps(
    change: ProjectChange, step: ProjectChangeStep, decisions: Mapping[str, ChangeDecision]
) -> list[ProjectChangeStep]:
    """Return the steps whose approval a step needs. A body may decide before the opinion is given.

    A body outside the stored route counts too, once the diagram has asked it.
    """
    order = list(ProjectChangeStep)
    earlier = [other for other in order[: order.index(step)] if other in change.proposal.route or other in decisions]
    return (
        earlier
        if step == ProjectChangeStep.TRANSFER
        else [other for other in earlier if other != ProjectChangeStep.OPINION]
    )


def _first_unapproved_step(
    session: Session, change: ProjectChange, step: ProjectChangeStep
) -> ProjectChangeStep | None:
    decisions = change_decisions_by_step(session, change.id)
    for earlier in _earlier_steps(change, step, decisions):
        if earlier not in decisions or decisions[earlier].outcome != APPROVE:
            return earlier
    return None


def _ensure_order(session: Session, change: ProjectChange, step: ProjectChangeStep) -> None:
    """Refuse an approval if an earlier step is not approved."""
    if missing := _first_unapproved_step(session, change, step):
        raise DecisionMissing(step=str(missing), missing_step=CONTRACT.title(ACTIONS_BY_STEP[missing]))


def _missing_approval(session: Session, change: ProjectChange, action: Action) -> Action | None:
    """Return the first action that must still be approved before `action`, if there is one."""
    missing = _first_unapproved_step(session, change, _STEPS_BY_ACTION[action]) if action in _STEPS_BY_ACTION else None
    return ACTIONS_BY_STEP[missing] if missing else None


def _decide(
    step: ProjectChangeStep, acting: ActorContext, change: ProjectChange, event: engine.events.TaskCompleted
) -> None:
    """Store the decision of a completed task. Only a body's own position may decide without a letter."""
    session = acting.session
    if is_paper_decision(session, event.task_id):  # The confirmed paper record has already stored the decision.
        return
    # A paper record of this decision that still awaits confirmation is now obsolete.
    expire(session, task_request_subject(event.task_id), acting.now)
    unit = session.get_one(BudgetYear, change.year_id).unit
    if step in BODIES and position_for_change_step(step, unit) not in Directory().groups_of(
        session, acting.actor, acting.now
    ):
        raise LetterRequired
    task_result = {name: value for name, value in (("outcome", event.outcome), ("comment", event.comment)) if value}
    record_decision(acting, change, step, event.task_id, {**task_result, **event.variables})


def _check_added_approval(acting: ActorContext, change: ProjectChange, event: engine.events.TaskCompleted) -> None:
    """Refuse an approval that an office has added if the money is gone. It has no letter whose date could be late."""
    is_order_signed = is_paper_decision(acting.session, event.task_id)
    if not is_order_signed:
        expire(acting.session, task_request_subject(event.task_id), acting.now)
    if change.state == ChangeState.PENDING and APPROVE in (event.outcome, event.variables.get("outcome")):
        _check_money(acting, change, dt.date.min, is_order_signed=is_order_signed)


def _expire_paper_record(acting: ActorContext, _change: ProjectChange, event: engine.events.TaskCancelled) -> None:
    if not is_paper_decision(acting.session, event.task_id):
        expire(acting.session, task_request_subject(event.task_id), acting.now)


def _return_to_requester(acting: ActorContext, change: ProjectChange, _event: engine.events.TaskEvent) -> None:
    """Mark a change as returned if its revision task opens without a recorded refusal.

    This happens when an approval step that an office added to the diagram returns the change.
    """
    if change.state == ChangeState.PENDING:
        funding.close(acting, change, ChangeState.RETURNED, "")


def _stop_pending_change(acting: ActorContext, change: ProjectChange, event: engine.events.InstanceEnded) -> None:
    if change.state == ChangeState.PENDING:
        funding.close(acting, change, ChangeState.STOPPED, event.reason or "")


def _stop_deciding(uow: UnitOfWork, change: ProjectChange) -> None:
    """Cancel the instance of a closed change that still asks for a decision, as on a parallel branch."""
    if change.state != ChangeState.PENDING and any(
        change_step_of_task(uow, task) for task in CHANGE.open_tasks(uow, change)
    ):
        CHANGE.stop(uow, change, _NOTHING_TO_DECIDE)


def _undo_decision(acting: ActorContext, change: ProjectChange, event: engine.events.TaskReopened) -> None:
    """Remove the decision of a reopened task. The audit trail keeps it."""
    _reinstate(acting, change)
    if change.state != ChangeState.PENDING:
        raise ChangeClosed
    if decision := acting.session.scalar(select(ChangeDecision).filter_by(task_id=event.task_id)):
        acting.session.delete(decision)


def _reinstate(acting: ActorContext, change: ProjectChange) -> None:
    """Reserve the funds again if the step that is undone has closed the change."""
    if change.state in _REFUSALS.values():
        ensure_not_pending(acting.session, change.year_id, change.proposal.projects)
        funding.ensure_current(acting, change)
        funding.lock_compensated_contract(acting, acting.session.get_one(BudgetYear, change.year_id), change.proposal)
        funding.reserve(acting, change)


def _undo_custom_step(_acting: ActorContext, change: ProjectChange, _event: engine.events.TaskReopened) -> None:
    """Refuse to undo a custom step of a change that was closed. The requester can submit it again."""
    if change.state not in (ChangeState.PENDING, ChangeState.APPLIED):
        raise ChangeClosed


def _refuse_undo(_acting: ActorContext, _change: ProjectChange, _event: engine.events.TaskReopened) -> None:
    raise ChangeClosed


CHANGE: Final[Binding[ProjectChange]] = Binding(
    CONTRACT,
    ProjectChange.instance_id,
    {
        **{
            action: ActionEffects(
                completed=partial(_decide, step), cancelled=_expire_paper_record, undone=_undo_decision
            )
            for step, action in ACTIONS_BY_STEP.items()
        },
        REVISE: ActionEffects(opened=_return_to_requester, undone=_refuse_undo),
        # None covers the steps that an administrator has added to the diagram.
        None: ActionEffects(completed=_check_added_approval, cancelled=_expire_paper_record, undone=_undo_custom_step),
    },
    lock=_lock_change,
    ended=_stop_pending_change,
    missing_prerequisite=_missing_approval,
    after_task_change=_stop_deciding,
)
