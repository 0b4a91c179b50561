"""Records the steps of a change as their tasks are completed, and enforces its sealed route."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

import engine
from workflows.approvals.requests import expire
from workflows.budget.context import Acting, Context
from workflows.budget.errors import InvalidEntry
from workflows.budget.models import BudgetYear
from workflows.budget.writing import lock_year
from workflows.calendar import day_of
from workflows.organization.capacities import Directory
from workflows.organization.doers import PROJECT_CHANGE
from workflows.paper_records.errors import DateInFuture, DateOutOfOrder, PaperIncomplete
from workflows.paper_records.recording import DATE, NUMBER, subject_of
from workflows.plans.errors import LetterRequired
from workflows.plans.values import day, text
from workflows.process_listeners import for_processes
from workflows.project_changes import funding
from workflows.project_changes.errors import ChangeClosed, DecisionMissing
from workflows.project_changes.models import ChangeDecision, ProjectChange
from workflows.project_changes.proposals import ensure_not_pending
from workflows.project_changes.queries import change_of_instance, decisions_of, is_paper_decision
from workflows.project_changes.routes import position_for
from workflows.project_changes.values import APPROVE, BODIES, ChangeState, Step

_CLOSING: Final = {"return": ChangeState.RETURNED, "reject": ChangeState.REJECTED}


@for_processes(PROJECT_CHANGE)
def follow_changes(session: Session, event: object, now: dt.datetime) -> None:
    """Handle an event of the engine. An error refuses the command that caused it."""
    events = engine.events
    if not isinstance(event, events.TaskCompleted | events.TaskCancelled | events.TaskReopened | events.InstanceEnded):
        return
    if not (change := change_of_instance(session, event.instance_id)):
        return
    uow = Acting(session, engine.Actor(event.actor, event.capacity), now)
    year = _lock(uow, change)
    if isinstance(event, events.InstanceEnded):
        if change.state == ChangeState.PENDING:
            funding.close(uow, change, ChangeState.STOPPED, event.reason or "")
    elif isinstance(event, events.TaskReopened):
        _undo(uow, change, event.task_id)
    elif event.element_id in tuple(Step) and not is_paper_decision(session, event.task_id):
        expire(session, subject_of(event.task_id), now)
        if isinstance(event, events.TaskCompleted):
            step = Step(event.element_id)
            if step in BODIES and position_for(step, year.unit) not in Directory().groups_of(session, uow.actor, now):
                raise LetterRequired
            given = {name: value for name, value in (("outcome", event.outcome), ("comment", event.comment)) if value}
            record(uow, change, step, event.task_id, {**given, **event.variables})
    session.flush()


def record(
    uow: Context, change: ProjectChange, step: Step, task_id: str, answers: Mapping[str, object]
) -> ChangeDecision:
    """Store the result of a step, and close or apply the change accordingly. The caller checks the permission."""
    year = _lock(uow, change)
    if change.state != ChangeState.PENDING:
        raise ChangeClosed
    decision = ChangeDecision(
        change_id=change.id, task_id=task_id, step=step, reference=text(answers, NUMBER), dated=day(answers, DATE),
        outcome=text(answers, "outcome") or ("" if step in BODIES else APPROVE), comment=text(answers, "comment"),
        recorded_by=uow.actor.id, capacity=uow.actor.capacity or "", recorded_at=uow.now,
    )  # fmt: skip
    _check(uow, decision)
    if decision.outcome == APPROVE:
        _ensure_order(uow.session, change, decision)
        funding.ensure_current(uow, change)
    uow.session.add(decision)
    if decision.outcome in _CLOSING:
        funding.close(uow, change, _CLOSING[decision.outcome], decision.comment)
    elif step == Step.TRANSFER and decision.outcome == APPROVE:
        funding.apply(uow, year, change, decision)
    return decision


def _lock(uow: Context, change: ProjectChange) -> BudgetYear:
    year = lock_year(uow, change.year_id)
    uow.session.refresh(change)
    return year


def _check(uow: Context, decision: ChangeDecision) -> None:
    for field, value in ((NUMBER, decision.reference), (DATE, decision.dated), ("outcome", decision.outcome)):
        if not value:
            raise PaperIncomplete(field=field)
    if decision.dated > day_of(uow.now):
        raise DateInFuture(field=DATE)
    if decision.outcome in _CLOSING and not decision.comment:
        raise InvalidEntry(field="comment")


def _ensure_order(session: Session, change: ProjectChange, decision: ChangeDecision) -> None:
    """Require the approval of every earlier step of the route. A body may decide before the opinion is dated."""
    made, order = decisions_of(session, change.id), list(Step)
    for step in order[: order.index(Step(decision.step))]:
        if step in change.proposal.route and (step != Step.OPINION or decision.step == Step.TRANSFER):
            if step not in made or made[step].outcome != APPROVE:
                raise DecisionMissing(step=str(step))
            if decision.dated < made[step].dated:
                raise DateOutOfOrder(field=DATE, limit=made[step].dated)


def _undo(uow: Context, change: ProjectChange, task_id: str) -> None:
    """Remove the decision of a reopened task. The audit trail keeps it."""
    decision = uow.session.scalar(select(ChangeDecision).filter_by(task_id=task_id))
    if decision is not None and decision.outcome in _CLOSING:
        ensure_not_pending(uow.session, change.year_id, change.proposal.projects)
        funding.ensure_current(uow, change)
        funding.hold_contract(uow, uow.session.get_one(BudgetYear, change.year_id), change.proposal)
        funding.reserve(uow, change)
    if change.state != ChangeState.PENDING:
        raise ChangeClosed
    if decision is not None:
        uow.session.delete(decision)
