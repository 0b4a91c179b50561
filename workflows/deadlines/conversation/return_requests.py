"""Lets a person ask for work back that somebody else has started on, and lets that person give it back.

An approval in an office's own process gives the request back by the diagram's return path, so every approver is asked
again. Any other task does so by reopening the asker's task, once its agenda item, pinned remarks and waiting paper
record are removed. The holder keeps their draft.
"""

from __future__ import annotations

from typing import Final

from sqlalchemy import select

from saanphaen.engine import SYSTEM, Actor, EngineError, NotAuthorized, Task, UnitOfWork
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.deadlines.conversation.commands import checked_text, lock_conversation, save_note, settle_note
from saanphaen.workflows.deadlines.conversation.errors import ConversationClosed, NoteNotFound
from saanphaen.workflows.deadlines.conversation.models import CaseNote, NoteKind
from saanphaen.workflows.deadlines.conversation.permissions import (
    IS_COMPLETED,
    TASK_SIDE,
    TASKS,
    Participant,
    office_of,
    participant_in,
)
from saanphaen.workflows.deadlines.conversation.queries import task_notes, unanswered_return_requests
from saanphaen.workflows.notifications.kinds import MessageKind, RequestChange
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.organization.positions.capacities import Directory, split_capacity
from saanphaen.workflows.plans.process.completion import Submission, complete_task, why_not_complete
from saanphaen.workflows.plans.process.correction_notes.errors import OriginalNotFound
from saanphaen.workflows.plans.process.correction_notes.originals import correctable_original
from saanphaen.workflows.plans.process.withdrawing_answers import (
    try_withdrawal,
    why_not_withdraw_answer,
    withdraw_answer,
)
from saanphaen.workflows.plans.rules.correction_notes import OriginalKind
from saanphaen.workflows.processes.tasks.approvals import (
    RETURN,
    approval_may_follow,
    is_own_request,
    is_with_approvers,
    open_approvals_of,
    request_before,
    return_answers,
    takes_return_path,
)
from saanphaen.workflows.processes.tasks.approvers import notify_approvers

# "The recipient gave the work back on request". The request's text stays out of the audit log, so it can be erased.
GIVEN_BACK_REASON: Final = "ผู้รับงานส่งเรื่องคืนตามคำขอ"


def why_not_ask_approvers(read: UnitOfWork, request: Task, actor: Actor) -> DomainError | None:
    """Return why a person cannot ask the approvers of a completed request to give it back, or None if they can.

    It checks permission.
    """
    try:
        correctable_original(read, actor, OriginalKind.TASK, request.id)
    except OriginalNotFound as refusal:
        return refusal
    return None if is_with_approvers(read, request) else ConversationClosed()


def ask_approvers_for_return(uow: UnitOfWork, request_task_id: str, text: str) -> list[CaseNote]:
    """Ask every open approval for a request back, or raise what `why_not_ask_approvers` returns.

    While no approval is open, the note waits at the request itself, and `pass_on_return_requests` moves it on.
    """
    uow.instances.hold(uow.tasks.get(request_task_id).instance_id)
    request = uow.tasks.get(request_task_id)
    if refusal := why_not_ask_approvers(uow, request, uow.actor):
        raise refusal
    if approvals := open_approvals_of(uow, request):
        return [_save_request(uow, *lock_conversation(uow, approval.id), text) for approval in approvals]
    return [_save_request(uow, request, participant_in(uow, request, uow.actor.id, uow.actor.groups), text)]


def request_return(uow: UnitOfWork, task_id: str, text: str) -> CaseNote:
    """Ask the holder of a task to give the work back.

    Raises:
        NotAuthorized: The actor has completed no earlier task of the case.
    """
    task, writer = lock_conversation(uow, task_id)
    if not writer.sides or not _sent_task_id(uow, task, writer.person):
        raise NotAuthorized(act="request_return", task_id=task_id)
    return _save_request(uow, task, writer, text)


def find_holding_tasks(trial: UnitOfWork, task_id: str) -> tuple[list[Task], EngineError | DomainError | None]:
    """Return the following tasks that prevent a withdrawal, and the refusal that would remain if they were released.

    The transaction must be one that is rolled back.
    """
    if lasting := trial.reopenings.refusal(task_id, ignore_claims=True):
        return [], lasting
    following = map(trial.tasks.get, trial.reopenings.hold(task_id).following_task_ids)
    others = [later for later in following if later.ended_at is None and later.assignee != trial.actor.id]
    assigned = [later for later in others if later.assignee]
    with trial.as_system():
        for later in assigned:
            trial.tasks.release(later.id)
    return assigned or others, try_withdrawal(trial, task_id)


def find_unreturnable_task(read: UnitOfWork, task: Task, request: CaseNote) -> str:
    """Return the ID of the asker's task if the case has moved on for good, and otherwise an empty string.

    A parallel step counts too, because restoring the case's earlier state would undo that step.
    """
    if takes_return_path(read, task, request.author) and (task.ended_at is None or not request.awaits_answer):
        return ""
    if is_own_request(read, task, request.author):
        return ""
    sent_id = _sent_task_id(read, task, request.author)
    refusal = read.reopenings.refusal(sent_id, SYSTEM, ignore_claims=True) if sent_id else None
    return sent_id if refusal and refusal.facts.get("kind") != "instance_suspended" else ""


def why_not_give_back(
    read: UnitOfWork, task: Task, request: CaseNote, holder: Actor
) -> EngineError | DomainError | None:
    """Return why the holder of a task cannot give the work back as requested, or None if they can.

    Reopening needs the asker's present permissions, so it does only what they could do after a release. It checks
    permission.
    """
    if takes_return_path(read, task, request.author):
        return why_not_complete(read, task, holder)
    asker = _asker(read, request)
    sent_id = _sent_task_id(read, task, asker.id)
    sent = read.tasks.get(sent_id) if sent_id and asker.groups else None
    if sent is None or task.id not in read.reopenings.kept(sent).following_task_ids:
        return NotAuthorized(act="reopen", task_id=task.id)
    return why_not_withdraw_answer(read, sent, asker, ignore_claims=True)


def give_back(uow: UnitOfWork, task_id: str, request_id: int) -> None:
    """Give the work of the actor's task back and tell the asker, or raise what `why_not_give_back` returns.

    Raises:
        NoteNotFound: The task has no such request, or it was withdrawn.
        NotAuthorized: The actor does not have the task.
    """
    task, holder = lock_conversation(uow, task_id)
    if not holder.is_holder:
        raise NotAuthorized(act="give_back", task_id=task_id)
    request = uow.session.get(CaseNote, request_id, with_for_update=True)
    if request is None or request.task_id != int(task.id) or request.kind != NoteKind.RETURN_REQUEST:
        raise NoteNotFound
    uow.session.refresh(request)  # A withdrawal may have held the lock.
    if request.is_withdrawn:
        raise NoteNotFound
    if refusal := why_not_give_back(uow, task, request, uow.actor):
        raise refusal
    asker = _asker(uow, request)
    sent_id = _sent_task_id(uow, task, asker.id)
    settle_note(uow, task, request)
    if takes_return_path(uow, task, request.author):
        values, labels = return_answers(uow, task)
        complete_task(uow, task, Submission(values=values, outcome=RETURN, comment=GIVEN_BACK_REASON, labels=labels))
    else:
        _reopen_for_asker(uow, task, sent_id, asker)
    note = CaseNote(kind=NoteKind.RETURN, text="", side=_side_of(asker, request), addressee=asker.id)
    save_note(uow, uow.tasks.get(sent_id or task.id), note)


def is_asked_back(read: UnitOfWork, task: Task) -> bool:
    """Return whether somebody waits for an open task of an office's own process to give their work back."""
    if task.process_id in SHIPPED:
        return False
    return any(note.task_id == int(task.id) for note in unanswered_return_requests(read.session, task.instance_id))


def pass_on_return_requests(uow: UnitOfWork, completed: Task, outcome: str | None) -> None:
    """Settle a case's unanswered requests after a return or a refusal, or else repeat them to the next approvals."""
    for request in unanswered_return_requests(uow.session, completed.instance_id):
        asked = uow.tasks.get(str(request.task_id))
        # A return from a parallel branch waits for the other branches, so their approvers are still asked.
        is_still_asked = asked.ended_at is None and takes_return_path(uow, asked, request.author)
        if outcome in {DecisionOutcome.RETURN, DecisionOutcome.REJECT} and not is_still_asked:
            settle_note(uow, asked, request)
        elif asked.ended_at is not None and takes_return_path(uow, asked, request.author):
            _pass_on(uow, request, asked, request_before(uow, asked), completed)
        elif is_own_request(uow, asked, request.author):
            _pass_on(uow, request, asked, None if completed.element_id == asked.element_id else asked, completed)


def _pass_on(uow: UnitOfWork, request: CaseNote, asked: Task, sent: Task | None, completed: Task) -> None:
    """Move a request for `sent` from a task that has ended to the open approvals. It waits if one may still open."""
    if sent is None:  # The sender has withdrawn their task since, or has sent it again.
        settle_note(uow, asked, request)
    elif approvals := open_approvals_of(uow, sent):
        settle_note(uow, asked, request)
        asker = _asker(uow, request)
        side = _side_of(asker, request)  # The next approver may work in another office.
        with uow.acting_as(asker):
            for approval in (approval for approval in approvals if not is_asked_back(uow, approval)):
                save_note(uow, approval, _new_request(request.text, side, TASK_SIDE))
    elif not approval_may_follow(uow, completed, sent):
        _tell_of_decision(uow, sent, request)


def _tell_of_decision(uow: UnitOfWork, sent: Task, request: CaseNote) -> None:
    """Tell a person that the last approver has agreed to their request instead of giving it back."""
    facts = {
        "task_id": sent.id,
        "name": sent.name,
        "process_id": sent.process_id,
        "business_key": sent.business_key,
        "group": split_capacity(request.capacity)[0],
        "how": RequestChange.NOT_GIVEN_BACK,
    }
    notice = Notice(
        person_id=request.author, kind=MessageKind.TAKEN_BACK, key=f"kept:{request.id}", facts=facts, urgent=True
    )
    notify(uow.session, [notice], now=uow.now)


def _new_request(text: str, side: str, shared_with: str) -> CaseNote:
    return CaseNote(kind=NoteKind.RETURN_REQUEST, text=text, side=side, shared_with=shared_with, awaits_answer=True)


def _save_request(uow: UnitOfWork, task: Task, writer: Participant, text: str) -> CaseNote:
    """Store a request, which replaces the task's earlier one, and tell those who have already agreed."""
    side = writer.sides[0] if writer.sides else office_of(min(writer.positions))
    note = _new_request(checked_text(text), side, "" if writer.is_on_task_side else TASK_SIDE)
    saved = save_note(uow, task, note)
    for earlier in task_notes(uow.session, task.id):
        if earlier.kind == NoteKind.RETURN_REQUEST and earlier.awaits_answer and earlier.id != saved.id:
            settle_note(uow, task, earlier)
    if saved is note and takes_return_path(uow, task, writer.person):
        notify_approvers(uow, task, RequestChange.ASKED_BACK)
    return saved


def _reopen_for_asker(uow: UnitOfWork, task: Task, sent_id: str, asker: Actor) -> None:
    if task.assignee:
        with uow.acting_as(uow.actor if task.candidate_groups else SYSTEM):
            uow.tasks.release(task.id)
    with uow.acting_as(asker):
        withdraw_answer(uow, sent_id, GIVEN_BACK_REASON)


def _asker(read: UnitOfWork, request: CaseNote) -> Actor:
    """Return the author of a request, with the positions that they have now."""
    positions = Directory().groups_of(read.session, Actor.recorded(request.author, request.capacity), read.now)
    return Actor(request.author, request.capacity, positions)


def _side_of(asker: Actor, request: CaseNote) -> str:
    """Return the asker's present office, or the side of their request if they have no position now."""
    return office_of(min(asker.groups)) if asker.groups else request.side


def _sent_task_id(uow: UnitOfWork, task: Task, person: str) -> str:
    """Return the last task of the case that a person completed before this one began, or an empty string."""
    same_case = TASKS.c.instance_id == int(task.instance_id)
    if task.business_key:
        same_case |= TASKS.c.business_key == task.business_key
    sent = (
        select(TASKS.c.id)
        .where(IS_COMPLETED, same_case, TASKS.c.completed_by == person, TASKS.c.ended_at <= task.created_at)
        .order_by(TASKS.c.ended_at.desc(), TASKS.c.id.desc())
    )
    return str(uow.session.scalar(sent.limit(1)) or "")
