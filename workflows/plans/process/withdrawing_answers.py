"""Withdraws a completed task for the position that completed it, until somebody has built on it.

The task normally reopens as it was. An office's reply in a collection that has moved on is asked for again instead.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import Actor, EngineError, NotAuthorized, StateConflict, Task, TaskFollowed, TaskState, UnitOfWork
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.notifications.kinds import MessageKind, RequestChange, TaskRemoval
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.approvals.queries import waiting_request_about
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.positions.capacities import split_capacity
from saanphaen.workflows.plans.data_requests.reply_corrections import ask_again, find_first_reply
from saanphaen.workflows.plans.editions.required_files import GIVE_OPINION_STEP
from saanphaen.workflows.plans.paper_records.recording import task_request_subject
from saanphaen.workflows.plans.process.irreversible_steps import is_final
from saanphaen.workflows.plans.review.pinned_remarks import plan_keys_with_pins
from saanphaen.workflows.processes.final_steps import Dependent, FinalReason, built_on
from saanphaen.workflows.processes.tasks.answers import completion_details, submitted_variables
from saanphaen.workflows.processes.tasks.approvers import notify_approvers
from saanphaen.workflows.processes.tasks.drafts import draft_authors, restore_submitted_answers

Variables = Mapping[str, object]

IS_ON_AGENDA: Final = Hook[Callable[[Session, Collection[str]], bool]]("is on agenda")
"""Returns whether one of these tasks is on the agenda of a meeting that has not ended."""

DISCARD_OPINIONS: Final = Hook[Callable[[Session, Variables, Variables], None]]("discard opinions")
"""Deletes an office's written opinions, given the variables and the answers of its task."""


def why_not_withdraw_answer(
    read: UnitOfWork, task: Task, actor: Actor, *, ignore_claims: bool = False
) -> EngineError | None:
    """Return why a person cannot withdraw a task, or None. The fact `kind` of a `TaskFollowed` names the obstacle.

    With `ignore_claims`, return the refusal that would remain if the following tasks were released. A feature can still
    refuse to undo its own records, which only `try_withdrawal` finds out. It checks permission.
    """
    refusal = read.reopenings.refusal(task.id, actor, ignore_claims=ignore_claims)
    if isinstance(refusal, NotAuthorized) or task.state is not TaskState.COMPLETED:
        return refusal
    if _has_signed(read, task):
        return TaskFollowed(None, task_id=task.id, kind=str(FinalReason.SIGNED))
    if refusal:
        return None if find_first_reply(read, task) else refusal
    kept = read.reopenings.kept(task)
    if task.completed_by != actor.id and split_capacity(kept.capacity)[0] not in read.tasks.groups_of(actor):
        return NotAuthorized(act="reopen", task_id=task.id)
    dependent = _work_on(read, kept.following_task_ids, actor, ignore_claims=ignore_claims)
    return built_on(dependent) if dependent else None


def withdraw_answer(uow: UnitOfWork, task_id: str, reason: str) -> Task:
    """Withdraw a completed task, or raise what `why_not_withdraw_answer` returns. Return the task that is now open.

    A reopened task has its answers as its draft. A colleague who reopens it takes it over, and the person who
    had completed it is told who withdrew it and why.
    """
    kept = uow.reopenings.hold(task_id)
    task = uow.tasks.get(task_id)
    if refusal := why_not_withdraw_answer(uow, task, uow.actor):
        raise refusal
    _notify_author(uow, task, reason)
    if is_asked_again(uow, task, uow.actor):
        return _withdraw_reply(uow, task, reason)
    if uow.reopenings.reopen(task_id, reason=reason).assignee not in (None, uow.actor.id):
        with uow.as_system():
            uow.tasks.release(task_id)
        uow.tasks.claim(task_id)
    if kept.outcome == DecisionOutcome.RETURN:
        notify_approvers(uow, task, RequestChange.RESTORED)
    if kept.memo:
        restore_submitted_answers(uow, task, kept.memo)
    return uow.tasks.get(task_id)


def try_withdrawal(trial: UnitOfWork, task_id: str) -> EngineError | DomainError | None:
    """Withdraw a task in a transaction that is rolled back, and return the refusal, including those of features."""
    assert trial.is_trial
    try:
        withdraw_answer(trial, task_id, "")
    except (NotAuthorized, StateConflict, DomainError) as refusal:
        return refusal
    return None


def is_asked_again(read: UnitOfWork, task: Task, actor: Actor) -> bool:
    """Return whether withdrawing a task asks its office for a new reply, because it can no longer be reopened."""
    return find_first_reply(read, task) is not None and read.reopenings.refusal(task.id, actor) is not None


def _notify_author(uow: UnitOfWork, task: Task, reason: str) -> None:
    if task.completed_by is None or task.completed_by == uow.actor.id:
        return
    facts = {
        "task_id": task.id,
        "name": task.name,
        "process_id": task.process_id,
        "business_key": task.business_key,
        "group": split_capacity(uow.actor.capacity)[0],
        "how": TaskRemoval.COMPLETION_WITHDRAWN,
        "by": uow.actor.id,
        "reason": reason,
    }
    key = f"taken_back:{task.id}:{uow.now.isoformat()}"
    notice = Notice(person_id=task.completed_by, kind=MessageKind.TAKEN_BACK, key=key, facts=facts)
    notify(uow.session, [notice], now=uow.now)


def _withdraw_reply(uow: UnitOfWork, task: Task, reason: str) -> Task:
    repeated = uow.tasks.get(ask_again(uow, task, reason).id)
    if (task.process_id, task.element_id) == GIVE_OPINION_STEP:
        answers = submitted_variables(uow, task)
        if answers is None:  # Without the answers, the stored opinions cannot be identified.
            raise built_on(Dependent.RECORD)
        DISCARD_OPINIONS.get()(uow.session, repeated.variables, answers)
    return repeated


def _has_signed(read: UnitOfWork, task: Task) -> bool:
    may_sign = is_final(task.form_id, task.element_id, None)  # Other steps need no query.
    return may_sign and is_final(task.form_id, task.element_id, text(completion_details(read, task), "outcome"))


def _work_on(read: UnitOfWork, task_ids: Collection[str], actor: Actor, *, ignore_claims: bool) -> Dependent | None:
    """Return the work that has begun on the following tasks without anybody claiming them."""
    if any(_is_prepared(read.session, task_id) for task_id in task_ids):
        return Dependent.PREPARED
    if task_ids and IS_ON_AGENDA.get()(read.session, task_ids):
        return Dependent.AGENDA
    return Dependent.NEXT_TASK if not ignore_claims and _has_others_draft(read, task_ids, actor) else None


def _is_prepared(session: Session, task_id: str) -> bool:
    """Return whether somebody has pinned a remark or entered a paper record for a task, which does not claim it."""
    return bool(waiting_request_about(session, task_request_subject(task_id)) or plan_keys_with_pins(session, task_id))


def _has_others_draft(read: UnitOfWork, task_ids: Collection[str], actor: Actor) -> bool:
    """A task that its diagram assigns to a person is never claimed, so only its draft shows that work has begun."""
    assigned_ids = [task.id for task in read.tasks.named(task_ids).values() if task.assignee]
    return bool(assigned_ids and draft_authors(read.session, assigned_ids) - {actor.id})
