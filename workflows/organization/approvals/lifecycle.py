"""The states, permissions and notifications that all requests for two-person approval share.

One person submits a request, and another approves or refuses it. The request records the capacity of each, which is the
position in which they were working.
"""

from __future__ import annotations

import datetime as dt
from abc import ABC, abstractmethod
from collections.abc import Collection, Mapping
from contextlib import AbstractContextManager
from dataclasses import replace
from http import HTTPStatus
from typing import TYPE_CHECKING, Generic, TypeVar

from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, InvalidArgument, NotAuthorized
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.approvals.models import Request, RequestState
from saanphaen.workflows.organization.approvals.notices import (
    NOTIFY_OF_REQUEST,
    WITHDRAW_REQUEST_NOTICES,
    RequestNotice,
    approvers,
)
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.safeguards.last_administrator import administrators, lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import ApprovalNeeded, is_exempt_from_approval

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

R = TypeVar("R", bound=Request)


class RequestNotFound(DomainError):
    """Expected a request, but there is none with this number.

    The request for approval does not exist.
    """

    code = "request_not_found"
    status = HTTPStatus.NOT_FOUND


class RequestAnswered(DomainError):
    """Expected a waiting request, but it has been answered or withdrawn."""

    code = "request_answered"
    status = HTTPStatus.CONFLICT
    user_message = N_("This request has been answered or withdrawn. Check the current status.")


class RequestOutdated(DomainError):
    """Expected the request to change what it showed, but the data has changed since. Submit it again."""

    code = "request_outdated"
    status = HTTPStatus.CONFLICT
    user_message = N_("Someone has changed this item since the request was made.")


def load_request(session: Session, table: type[R], number: int) -> R:
    """Return a request, or raise `RequestNotFound`."""
    request = session.get(table, number)
    if request is None:
        raise RequestNotFound(request_id=number)
    return request


def as_requester(uow: UnitOfWork, request: Request | None = None) -> AbstractContextManager[None]:
    """Act as the author of a request, or else as the present actor, with the positions that they hold now."""
    actor = uow.actor if request is None else Actor.recorded(request.asked_by, request.capacity)
    if actor is SYSTEM:  # A copy with groups would be an ordinary actor.
        return uow.acting_as(SYSTEM)
    # The person is known only to the application that embeds this package.
    if request is not None and uow.session.get(Person, actor.id) is None:
        actor = replace(actor, groups=frozenset({request.capacity}))
    return uow.acting_as(replace(actor, groups=_current_positions(uow, actor)))


def _current_positions(uow: UnitOfWork, actor: Actor) -> frozenset[str]:
    """Return the actor's positions according to the staff register.

    The groups that the host application passes count only if the register has no administrator.
    """
    positions = Directory().groups_of(uow.session, actor, uow.now)
    return positions if positions or administrators(uow.session, uow.now) else actor.groups


class RequestQueue(ABC, Generic[R]):
    """The requests of one table. Administrators answer them, unless a subclass names other people."""

    table: type[R]
    prefix: str  # The prefix of this queue's notification keys.

    @abstractmethod
    def facts(self, uow: UnitOfWork, request: R, /) -> Mapping[str, object]:
        """Return the details of a request that its notifications show."""

    def approvers(self, session: Session, _request: R, now: dt.datetime, /) -> set[str]:
        """Return the people who are asked to answer a request."""
        return approvers(session, now)

    def notified(self, session: Session, request: R, now: dt.datetime, /) -> set[str]:
        """Return everybody who may have been asked to answer a request while it waited."""
        return self.approvers(session, request, now)

    def is_urgent(self, _session: Session, _request: R, _now: dt.datetime, /) -> bool:
        """Return whether the approvers hear of a request at once, instead of in their morning summary."""
        return False

    def requesters(self, request: R, /) -> set[str]:
        """Return the people who are notified of the answer."""
        return {request.asked_by}

    def may_answer(self, uow: UnitOfWork, request: R, /) -> bool:
        """Return whether the actor may approve or refuse a request."""
        if request.asked_by == uow.actor.id and not is_exempt_from_approval(uow.session, uow.actor.id):
            return False
        return administers(_current_positions(uow, uow.actor))

    def add(self, uow: UnitOfWork, request: R, *, waits: bool = True) -> R:
        """Store the actor's request and notify the approvers, or store it as approved if it does not wait."""
        request.asked_by = uow.actor.id
        request.capacity = uow.actor.capacity
        request.asked_at = uow.now
        request.state = RequestState.WAITING if waits else RequestState.APPROVED
        request.answered_at = None if waits else uow.now
        request.answered_capacity = ""
        request.note = ""
        uow.session.add(request)
        uow.session.flush()
        if waits:
            self.notify(uow, request, self.approvers(uow.session, request, uow.now))
        return request

    def answer(self, uow: UnitOfWork, number: int, state: RequestState, note: str = "") -> R:
        """Record the actor's answer and notify the requester. The caller applies an approved request.

        Raises:
            RequestNotFound: There is no request with this number.
            RequestAnswered: The request is no longer waiting.
            NotAuthorized: The actor may not give this answer.
        """
        session = uow.session
        actor = uow.actor
        lock_administration(session)
        request = load_request(session, self.table, number)
        session.refresh(request)
        is_own = request.asked_by == actor.id
        if not (is_own if state is RequestState.WITHDRAWN else self.may_answer(uow, request)):
            error_type = ApprovalNeeded if is_own else NotAuthorized
            raise error_type(act=str(state), request_id=number)
        if not request.is_waiting:
            raise RequestAnswered(request_id=number, state=request.state, by=request.answered_by)
        request.answered_by = actor.id
        request.answered_capacity = actor.capacity
        request.note = note
        self.settle(session, request, state, uow.now)
        self.notify(uow, request, self.requesters(request))
        return request

    def close(self, uow: UnitOfWork, number: int, state: RequestState, note: str) -> R:
        """Close a request without applying it. Raises the same errors as `answer`."""
        if state in {RequestState.APPROVED, RequestState.WAITING}:
            raise InvalidArgument(f"Expected a state that closes a request without applying it, but got {state}.")
        return self.answer(uow, number, state, note)

    def settle(self, session: Session, request: R, state: RequestState, now: dt.datetime) -> None:
        """Give a request its final state, and withdraw the notifications that ask for an answer."""
        request.state = state
        request.answered_at = now
        session.flush()
        WITHDRAW_REQUEST_NOTICES.get()(
            session, self._notification_key(request), self.notified(session, request, now), now
        )

    def notify(self, uow: UnitOfWork, request: R, people: Collection[str]) -> None:
        """Tell these people, apart from the actor, the present state of a request."""
        state = RequestState(request.state)
        others = set(people) - {uow.actor.id}
        facts = {"result": str(state), "note": request.note, **self.facts(uow, request)}
        urgent = state is RequestState.WAITING and self.is_urgent(uow.session, request, uow.now)
        NOTIFY_OF_REQUEST.get()(
            uow.session, RequestNotice(self._notification_key(request), state, others, facts, urgent), uow.now
        )

    def _notification_key(self, request: R) -> str:
        return f"{self.prefix}:{request.id}:"
