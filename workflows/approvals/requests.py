"""The life of an approval request: submit it, then confirm, refuse or withdraw it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session

from engine import SYSTEM, Actor, NotAuthorized
from workflows.approvals.commands import Command, Target, command_of, payload_of
from workflows.approvals.models import ApprovalFile, ApprovalRequest
from workflows.approvals.queries import confirmers, get_request, may_confirm, waiting_for
from workflows.errors import DomainError
from workflows.notifications import MessageKind
from workflows.notifications.proposals import settle_proposal, tell_of_proposal
from workflows.organization.last_administrator import take_turns
from workflows.organization.second_person import SecondPersonNeeded
from workflows.repairs import RequestAnswered, RequestState

if TYPE_CHECKING:
    from engine import UnitOfWork

LONGEST_NOTE: Final = 1_000


class AlreadyRequested(DomainError):
    """Expected no other request about this, but one is waiting. Confirm, refuse or withdraw that one first."""

    code = "already_requested"


class NoteRequired(DomainError):
    """Expected a reason of at most 1,000 characters for the refusal."""

    code = "refusal_note_required"


def submit(uow: UnitOfWork, command: Command) -> ApprovalRequest:
    """Store a command and notify those who may confirm it. A command that needs no second person runs at once.

    The same command from the same person is stored once.

    Raises:
        AlreadyRequested: A different request about the same subject is waiting.
    """
    take_turns(uow.session)
    target = command.check(uow)
    if (waiting := waiting_for(uow.session, target.subject)) is not None:
        if waiting.asked_by == uow.actor.id and command_of(waiting) == command:
            return waiting
        raise AlreadyRequested(request_id=waiting.id)
    if not command.needs_second:
        return _run(uow, command, target)
    request = _store(uow, command, target)
    _notify(uow, request, MessageKind.PROPOSAL_WAITS, confirmers(uow.session, request, uow.now))
    return request


def run_as_operator(uow: UnitOfWork, command: Command, *, operator: str) -> ApprovalRequest:
    """Run a command for whoever operates the server, without a second person, and record their account.

    Raises:
        SecondPersonNeeded: The actor is a person.
    """
    if uow.actor.id != SYSTEM.id:
        raise SecondPersonNeeded(act=command.kind)
    take_turns(uow.session)
    return _run(uow, command, command.check(uow), operator=operator)


def rehearse(trial: UnitOfWork, command: Command) -> None:
    """Raise whatever confirming a command would raise, so that the requester can correct it first.

    Raises:
        SecondPersonNeeded: The unit of work is not one of `ProcessEngine.trying`, which always rolls back.
    """
    if not trial.is_trial:
        raise SecondPersonNeeded(act=command.kind)
    _run(trial, command, command.check(trial))


def confirm(uow: UnitOfWork, number: int) -> ApprovalRequest:
    """Confirm another person's request and run its command. No setting lets the requester confirm.

    Raises:
        RequestNotFound: There is no request with this number.
        RequestAnswered: It is no longer waiting.
        NotAuthorized: The actor made the request, or may not confirm for its unit.
    """
    request = _answer(uow, number, RequestState.APPROVED)
    command = command_of(request)
    with uow.acting_as(Actor(request.asked_by, request.capacity)):
        command.check(uow)
        command.apply(uow, request)
    return request


def refuse(uow: UnitOfWork, number: int, note: str) -> ApprovalRequest:
    """Refuse another person's request with a reason. Raises `NoteRequired`, and what `confirm` raises."""
    if not 0 < len(note.strip()) <= LONGEST_NOTE:
        raise NoteRequired(field="note")
    return _answer(uow, number, RequestState.REFUSED, note.strip())


def withdraw(uow: UnitOfWork, number: int) -> ApprovalRequest:
    """Withdraw one's own request."""
    return _answer(uow, number, RequestState.WITHDRAWN)


def expire(session: Session, subject: str, now: dt.datetime) -> None:
    """Close the waiting request about a subject, because the work was done in another way."""
    if (request := waiting_for(session, subject)) is not None:
        request.state, request.answered_at = RequestState.OUTDATED, now
        settle_proposal(session, confirmers(session, request, now), about=_key(request), now=now)


def _run(uow: UnitOfWork, command: Command, target: Target, *, operator: str = "") -> ApprovalRequest:
    request = _store(uow, command, target)
    request.state, request.answered_at, request.operator = RequestState.APPROVED, uow.now, operator
    uow.session.flush()
    command.apply(uow, request)
    return request


def _store(uow: UnitOfWork, command: Command, target: Target) -> ApprovalRequest:
    request = ApprovalRequest(
        kind=command.kind, unit=target.unit, subject=target.subject, title=target.title, payload=payload_of(command),
        state=RequestState.WAITING, asked_by=uow.actor.id, capacity=uow.actor.capacity, operator="", asked_at=uow.now,
        answered_capacity="", note="",
    )  # fmt: skip
    uow.session.add(request)
    uow.session.flush()
    uow.session.add_all(
        ApprovalFile(
            request_id=request.id, name=file.name, media_type=file.stored.media_type, size=file.stored.size,
            sha256=file.stored.sha256,
        )
        for file in dict.fromkeys(command.attachments())
    )  # fmt: skip
    uow.session.flush()
    return request


def _answer(uow: UnitOfWork, number: int, state: RequestState, note: str = "") -> ApprovalRequest:
    session, actor = uow.session, uow.actor
    take_turns(session)
    request = get_request(session, number)
    session.refresh(request)
    is_own = request.asked_by == actor.id
    if is_own and state is not RequestState.WITHDRAWN:
        raise SecondPersonNeeded(act=request.kind)
    if not is_own and (state is RequestState.WITHDRAWN or not may_confirm(session, request, actor, uow.now)):
        raise NotAuthorized(act=str(state), request_id=number)
    if request.state != RequestState.WAITING:
        raise RequestAnswered(request_id=number, state=request.state, by=request.answered_by)
    request.state, request.note = state, note
    request.answered_by, request.answered_capacity, request.answered_at = actor.id, actor.capacity, uow.now
    session.flush()
    settle_proposal(session, confirmers(session, request, uow.now), about=_key(request), now=uow.now)
    _notify(uow, request, MessageKind.PROPOSAL_DECIDED, {request.asked_by} - {actor.id})
    return request


def _notify(uow: UnitOfWork, request: ApprovalRequest, kind: MessageKind, people: Collection[str]) -> None:
    facts = {"confirmation": request.id, "name": request.title, "result": str(request.state), "note": request.note}
    tell_of_proposal(uow.session, kind, people, facts, about=_key(request), what=str(request.state), now=uow.now)


def _key(request: ApprovalRequest) -> str:
    return f"confirmation:{request.id}:"
