"""Submits, confirms, refuses and withdraws requests to record work that was done on paper."""

from __future__ import annotations

import datetime as dt
import hashlib
import json
from collections.abc import Mapping
from typing import TYPE_CHECKING, Final

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.organization.approvals.authors import lacks_independent_check
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Command, command_of, payload_of
from saanphaen.workflows.organization.approvals.lifecycle import RequestQueue, as_requester
from saanphaen.workflows.organization.approvals.models import ApprovalFile, ApprovalRequest, RequestState
from saanphaen.workflows.organization.approvals.notices import NOT_INDEPENDENT, NOTIFY_OF_REQUEST, RequestNotice
from saanphaen.workflows.organization.approvals.queries import (
    confirmers,
    is_from_system,
    may_confirm,
    waiting_request_about,
)
from saanphaen.workflows.organization.authority import HEADS
from saanphaen.workflows.organization.positions.capacities import holders_of_any
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import ApprovalNeeded

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


class AlreadyRequested(DomainError):
    """Expected no other request about this, but one is waiting. Confirm, refuse or withdraw that one first."""

    code = "already_requested"
    user_message = N_("Another record of this is waiting. Confirm, return or withdraw that one first.")


class NoteRequired(DomainError):
    """Expected a reason for the refusal that is neither empty nor too long."""

    code = "refusal_note_required"
    user_message = N_("Say what needs correcting, in at most 5,000 characters.")


class ReplacedValuesChanged(DomainError):
    """Expected the values that the page showed, but somebody has changed what the request replaces."""

    code = "replaced_values_changed"
    user_message = N_(
        "Nothing was recorded, because someone changed these values after you opened the page. Compare them below, "
        "then confirm or return the record."
    )


class _ConfirmationQueue(RequestQueue[ApprovalRequest]):
    """The queue of requests that the staff of a unit confirm."""

    table = ApprovalRequest
    prefix = "confirmation"

    @override
    def facts(self, _uow: UnitOfWork, request: ApprovalRequest, /) -> Mapping[str, object]:
        return _facts_of(request)

    @override
    def requesters(self, request: ApprovalRequest, /) -> set[str]:
        return set() if is_from_system(request) else {request.asked_by}

    @override
    def approvers(self, session: Session, request: ApprovalRequest, now: dt.datetime, /) -> set[str]:
        return confirmers(session, request, now)

    @override
    def may_answer(self, uow: UnitOfWork, request: ApprovalRequest, /) -> bool:
        return may_confirm(uow.session, request, uow.actor, uow.now)

    def expire(self, session: Session, request: ApprovalRequest, now: dt.datetime) -> None:
        """Close a request that nobody needs to answer any more, and tell its recorder."""
        state = RequestState.OUTDATED
        self.settle(session, request, state, now)
        facts = {**_facts_of(request), "result": str(state), "note": ""}
        notice = RequestNotice(self._notification_key(request), state, self.requesters(request), facts)
        NOTIFY_OF_REQUEST.get()(session, notice, now)


_QUEUE: Final = _ConfirmationQueue()


def _facts_of(request: ApprovalRequest) -> Mapping[str, object]:
    return {"confirmation": request.id, "name": request.title} | ({"api": True} if is_from_system(request) else {})


def submit(uow: UnitOfWork, command: Command) -> ApprovalRequest:
    """Store a command and notify those who may confirm it. A command that needs no second person runs at once.

    The same command from the same person is stored once.

    Raises:
        AlreadyRequested: A different request about the same subject is waiting.
    """
    lock_administration(uow.session)
    target = command.check(uow)
    if (waiting := waiting_request_about(uow.session, target.subject)) is not None:
        if waiting.asked_by == uow.actor.id and command_of(waiting) == command:
            return waiting
        raise AlreadyRequested(request_id=waiting.id)
    if not command.needs_second:
        return _store_and_apply(uow, command, target)
    return _store(uow, command, target, waits=True)


def run_as_operator(uow: UnitOfWork, command: Command, *, operator: str) -> ApprovalRequest:
    """Run a command for the server's operator, without a second person, and record the operator's account.

    Raises:
        ApprovalNeeded: The actor is a person.
    """
    if uow.actor is not SYSTEM:
        raise ApprovalNeeded(act=command.kind)
    lock_administration(uow.session)
    return _store_and_apply(uow, command, command.check(uow), operator=operator)


def rehearse(test_run: UnitOfWork, command: Command) -> None:
    """Run a command in a trial run, so that the requester sees any error that confirming it would raise.

    Raises:
        ApprovalNeeded: The unit of work does not come from `ProcessEngine.trying`, which always rolls back.
    """
    if not test_run.is_trial:
        raise ApprovalNeeded(act=command.kind)
    _store_and_apply(test_run, command, command.check(test_run))


def hash_of_replaced_values(uow: UnitOfWork, command: Command) -> str:
    """Return a hash of the current values that a command would replace, to detect later changes to them."""
    return hashlib.sha256(json.dumps(list(command.replaces(uow))).encode()).hexdigest()


def confirm(uow: UnitOfWork, number: int, *, seen: str | None = None) -> ApprovalRequest:
    """Confirm another person's request and run its command. No setting lets the requester confirm.

    `seen` is what `hash_of_replaced_values` returned when the request was shown. Without it, the command replaces
    whatever is recorded.

    Raises:
        RequestNotFound: There is no request with this number.
        RequestAnswered: The request is no longer waiting.
        NotAuthorized: The actor made the request, or may not confirm for its unit.
        ReplacedValuesChanged: The values that the command replaces have changed since they were shown.
    """
    request = _QUEUE.answer(uow, number, RequestState.APPROVED)
    command = command_of(request)
    with as_requester(uow, request):
        command.lock(uow)
        command.check(uow)
        if seen is not None and seen != hash_of_replaced_values(uow, command):
            raise ReplacedValuesChanged(request_id=number)
        command.apply(uow, request)
    if lacks_independent_check(uow.session, request):
        _notify_heads(uow, request)
    return request


def _notify_heads(uow: UnitOfWork, request: ApprovalRequest) -> None:
    """Warn the unit's heads that one person could have both recorded and confirmed a request."""
    positions = [group(role, request.unit) for role in sorted(HEADS)]
    heads = {holder.person for holder in holders_of_any(uow.session, positions, uow.now)}
    facts = {**_QUEUE.facts(uow, request), "result": NOT_INDEPENDENT, "note": ""}
    key = f"{_QUEUE.prefix}:{request.id}:{NOT_INDEPENDENT}:"
    NOTIFY_OF_REQUEST.get()(uow.session, RequestNotice(key, RequestState.APPROVED, heads, facts), uow.now)


def refuse(uow: UnitOfWork, number: int, note: str) -> ApprovalRequest:
    """Refuse another person's request with a reason. Raises `NoteRequired`, and what `confirm` raises."""
    if not 0 < len(note.strip()) <= MAX_REASON_LENGTH:
        raise NoteRequired(field="note")
    return _QUEUE.answer(uow, number, RequestState.REFUSED, note.strip())


def withdraw(uow: UnitOfWork, number: int) -> ApprovalRequest:
    """Withdraw a request that the actor made."""
    return _QUEUE.answer(uow, number, RequestState.WITHDRAWN)


def expire(session: Session, subject: str, now: dt.datetime) -> None:
    """Close the waiting request about a subject because the work was done in another way, and tell its recorder."""
    if (request := waiting_request_about(session, subject)) is not None:
        _QUEUE.expire(session, request, now)


def _store_and_apply(
    uow: UnitOfWork, command: Command, target: ApprovalTarget, *, operator: str = ""
) -> ApprovalRequest:
    request = _store(uow, command, target, waits=False, operator=operator)
    command.apply(uow, request)
    return request


def _store(
    uow: UnitOfWork, command: Command, target: ApprovalTarget, *, waits: bool, operator: str = ""
) -> ApprovalRequest:
    request = ApprovalRequest(
        kind=command.kind,
        unit=target.unit,
        subject=target.subject,
        title=target.title,
        payload=payload_of(command),
        operator=operator,
    )
    _QUEUE.add(uow, request, waits=waits)
    uow.session.add_all(
        ApprovalFile(
            request_id=request.id,
            name=file.name,
            media_type=file.stored.media_type,
            size=file.stored.size,
            sha256=file.stored.sha256,
        )
        for file in dict.fromkeys(command.attachments())
    )
    uow.session.flush()
    return request
