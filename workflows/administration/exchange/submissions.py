"""Stores the data that a service account submits as an approval request, once per idempotency key.

A service account is another system's access to the API. Its submission stays a draft until a planner confirms it.
"""

from __future__ import annotations

import hashlib
from abc import abstractmethod
from collections.abc import Collection, Hashable, Sequence
from http import HTTPStatus
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import Actor, UnitOfWork
from saanphaen.workflows.administration.service_accounts.authentication import Caller, require_caller
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.approvals import requests
from saanphaen.workflows.organization.approvals.commands import ApprovalTarget, Attachment, Command, command_of
from saanphaen.workflows.organization.approvals.lifecycle import RequestNotFound
from saanphaen.workflows.organization.approvals.models import ApprovalRequest, RequestState
from saanphaen.workflows.organization.approvals.queries import latest_request_about
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration

MAX_ENTRIES: Final = 200
MAX_WAITING: Final = 20


class InvalidSubmission(DomainError):
    """Expected entries that can be recorded. The message names the one to correct."""

    code = "invalid_submission"
    user_message = N_("The submission no longer fits the records. Ask the sender for a new one.")


class SubmissionKeyReused(DomainError):
    """Expected a new idempotency key, but this one was used for different content."""

    code = "submission_key_reused"
    status = HTTPStatus.CONFLICT
    user_message = N_("This key was used for another submission. Use a new key.")


class TooManySubmissions(DomainError):
    """Expected fewer than 20 waiting submissions. Withdraw one, or ask the planning office to answer them."""

    code = "too_many_submissions"
    status = HTTPStatus.CONFLICT
    user_message = N_("Too many submissions are waiting. Confirm or return them first.")


class Submission(Command):
    """A draft from another system. It is recorded in the name and with the rights of the planner who confirms it."""

    from_system = True
    # The sender's idempotency key.
    key: str
    entries: Sequence[object]

    @abstractmethod
    def entry_keys(self, session: Session) -> Sequence[Hashable]:
        """Return a key for each entry's subject. A later entry with the same key corrects the earlier one."""

    @abstractmethod
    def validate(self, uow: UnitOfWork, caller: Caller, skipped: Collection[int]) -> str:
        """Check the entries, and return the unit whose planners confirm them."""

    @abstractmethod
    def record(self, uow: UnitOfWork, request: ApprovalRequest, skipped: Collection[int]) -> None:
        """Record the entries, except those at the skipped indexes."""

    def subject(self, actor: Actor) -> str:
        """Return the string that identifies the submission among all approval requests."""
        return f"{actor.id}:{hashlib.sha256(self.key.encode()).hexdigest()}"

    @override
    def check(self, uow: UnitOfWork) -> ApprovalTarget:
        caller = require_caller(uow.session, uow.actor, uow.now)
        caller.require("submit")
        if not 0 < len(self.entries) <= MAX_ENTRIES:
            raise InvalidSubmission(f"Send between 1 and {MAX_ENTRIES} entries.")
        stored = latest_request_about(uow.session, self.subject(uow.actor))
        skipped = corrected_entries(uow.session, stored) if stored else []
        return ApprovalTarget(self.validate(uow, caller, skipped), self.subject(uow.actor), caller.name)

    @override
    def apply(self, uow: UnitOfWork, request: ApprovalRequest) -> None:
        assert request.answered_by is not None
        with uow.acting_as(Actor.recorded(request.answered_by, request.answered_capacity)):
            self.record(uow, request, corrected_entries(uow.session, request))
        _close_corrected(uow, request)

    @override
    def attachments(self) -> Sequence[Attachment]:
        return ()


def submit(uow: UnitOfWork, submission: Submission) -> ApprovalRequest:
    """Store a draft. If the same draft was submitted before, return the existing request."""
    lock_administration(uow.session)
    if (earlier := latest_request_about(uow.session, submission.subject(uow.actor))) is not None:
        if command_of(earlier) != submission:
            raise SubmissionKeyReused
        return earlier
    waiting = (ApprovalRequest.state == RequestState.WAITING, ApprovalRequest.asked_by == uow.actor.id)
    if uow.session.execute(select(func.count()).where(*waiting)).scalar_one() >= MAX_WAITING:
        raise TooManySubmissions
    return requests.submit(uow, submission)


def get_own_submission(session: Session, caller: Caller, number: int) -> ApprovalRequest:
    """Return one of the account's own submissions, or raise `RequestNotFound`."""
    request = session.get(ApprovalRequest, number)
    if request is None or request.asked_by != caller.actor.id:
        raise RequestNotFound(request_id=number)
    return request


def corrected_entries(session: Session, request: ApprovalRequest) -> list[int]:
    """Return the indexes of a draft's entries for which a later draft has been confirmed."""
    approved_query = select(ApprovalRequest).filter_by(
        state=RequestState.APPROVED, unit=request.unit, kind=request.kind
    )
    later_requests = session.scalars(approved_query.where(ApprovalRequest.id > request.id))
    corrected_keys = {key for later_request in later_requests for key in _entry_keys_of(session, later_request)}
    return [index for index, key in enumerate(_entry_keys_of(session, request)) if key in corrected_keys]


def _close_corrected(uow: UnitOfWork, confirmed: ApprovalRequest) -> None:
    """Close the earlier drafts that have nothing left to record."""
    session = uow.session
    recorded_keys = set(_entry_keys_of(uow.session, confirmed))
    waiting = select(ApprovalRequest).filter_by(state=RequestState.WAITING, unit=confirmed.unit, kind=confirmed.kind)
    for earlier_request in session.scalars(waiting.where(ApprovalRequest.id < confirmed.id)).all():
        keys = _entry_keys_of(session, earlier_request)
        if not recorded_keys.isdisjoint(keys) and len(corrected_entries(session, earlier_request)) == len(keys):
            requests.expire(session, earlier_request.subject, uow.now)


def _entry_keys_of(session: Session, request: ApprovalRequest) -> Sequence[Hashable]:
    submission = command_of(request)
    assert isinstance(submission, Submission)
    return submission.entry_keys(session)
