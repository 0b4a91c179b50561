"""Applies a change of rules or rights, either at once or after a second person has approved it.

The two-person rule lists the actions, such as appointing somebody, that need approval. A command for such an action is
stored as a `ChangeRequest` with its differences: the before and after values that the approver sees. In a request,
`act` is the action and `says` is a summary. An empty `kind` marks a request that was answered under an earlier release,
which stored no command.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass
from http import HTTPStatus
from typing import TYPE_CHECKING, Any, Final, Generic, NamedTuple, TypeVar

from sqlalchemy import func, or_, select, update
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import InvalidArgument, NotAuthorized, Prepared
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.database.running_command import applying_command
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.organization.approvals.commands import COMMANDS_BY_KIND, ChangeCommand, command_of, payload_of
from saanphaen.workflows.organization.approvals.differences import (
    ApprovalDifference,
    read_differences,
    write_differences,
)
from saanphaen.workflows.organization.approvals.lifecycle import RequestOutdated, RequestQueue, as_requester
from saanphaen.workflows.organization.approvals.models import ChangeRequest, RequestState
from saanphaen.workflows.organization.approvals.notices import approvers
from saanphaen.workflows.organization.approvals.unit_staff import (
    headed_unit,
    is_office_position,
    office_holders,
    second_people,
)
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.organization.safeguards.account_status import units_manage_staff
from saanphaen.workflows.organization.safeguards.last_administrator import (
    can_sign_in,
    check_administrator_remains,
    lock_administration,
)
from saanphaen.workflows.organization.safeguards.two_person_rule import (
    ADMINISTRATOR_ACTIONS,
    ApprovalMode,
    ApprovalNeeded,
    approval_mode_of,
    is_exempt_from_approval,
)

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

Result = TypeVar("Result")

RECHECK_INTERVAL: Final = dt.timedelta(minutes=15)
_BATCH_SIZE: Final = 50
_IS_WAITING: Final = ChangeRequest.state == RequestState.WAITING


class RequesterNotAuthorized(DomainError):
    """Expected the requester to have the permission still, but they have lost it. Somebody else must submit it."""

    code = "requester_not_authorized"
    status = HTTPStatus.CONFLICT
    user_message = N_("The requester no longer has the permission. Someone else must submit the change.")


@dataclass(frozen=True, slots=True)
class ChangeOutcome(Generic[Result]):
    """The result of submitting or approving a change command."""

    request: ChangeRequest | None  # None if the two-person rule does not concern the change
    result: Result | None  # None while the request waits for approval

    @property
    def waits(self) -> bool:
        """Whether a second person still has to approve the change."""
        return self.request is not None and self.request.is_waiting


class _ChangeQueue(RequestQueue[ChangeRequest]):
    """The queue of change requests. Administrators may answer all of them, and a unit some about its own staff."""

    table = ChangeRequest
    prefix = "act"

    @override
    def facts(self, _uow: UnitOfWork, request: ChangeRequest, /) -> Mapping[str, object]:
        return {"act": request.id, "name": request.says.partition("\n")[0]}

    @override
    def approvers(self, session: Session, request: ChangeRequest, now: dt.datetime, /) -> set[str]:
        return unit_approvers(session, request, now) or super().approvers(session, request, now) - _owners(
            session, request
        )

    @override
    def notified(self, session: Session, request: ChangeRequest, now: dt.datetime, /) -> set[str]:
        unit_staff = office_holders(session, headed_unit(request.capacity), now)
        return unit_staff | super().approvers(session, request, now)

    @override
    def is_urgent(self, session: Session, request: ChangeRequest, now: dt.datetime, /) -> bool:
        # A colleague cannot work until the unit has answered.
        return bool(unit_approvers(session, request, now))

    @override
    def may_answer(self, uow: UnitOfWork, request: ChangeRequest, /) -> bool:
        if uow.actor.id in _owners(uow.session, request):
            return False
        return super().may_answer(uow, request) or uow.actor.id in unit_approvers(uow.session, request, uow.now)


_QUEUE: Final = _ChangeQueue()


def _owners(session: Session, request: ChangeRequest) -> set[str]:
    """Return the people to whose accounts a head requests access. They cannot answer, even as administrators.

    Administrators still answer each other's requests, because two of them would otherwise have nobody to ask.
    """
    if not request.kind or not (headed_unit(request.capacity) or request.act in ADMINISTRATOR_ACTIONS):
        return set()
    command = command_of(request)
    is_about_access = {"account_access", "unchecked_address", "reopen_account"} & {request.act, *command.covers}
    return set(command.subjects(session)) - {request.asked_by} if is_about_access else set()


def unit_approvers(session: Session, request: ChangeRequest, now: dt.datetime) -> set[str]:
    """Return who in the requester's unit may answer a request now. If nobody may, it is a task for administrators."""
    if not request.kind or not headed_unit(request.capacity) or not units_manage_staff(session):
        return set()
    if request.act in ADMINISTRATOR_ACTIONS:
        return set()
    concern = command_of(request).staff_concern(session)
    return second_people(session, request.asked_by, request.capacity, concern, now) if concern else set()


def locked_out_approver(session: Session, request: ChangeRequest, now: dt.datetime) -> str:
    """Return the sign-in name of an approver if all who could answer a request wait to get back into their accounts.

    Otherwise return an empty string.
    """
    if unit_approvers(session, request, now):
        return ""
    candidates = can_sign_in(session, approvers(session, now) - {request.asked_by})
    kinds = [kind for kind, command in COMMANDS_BY_KIND.items() if getattr(command, "restores_sign_in", False)]
    waiting = select(ChangeRequest).where(_IS_WAITING, ChangeRequest.kind.in_(kinds))
    logins: dict[str, str] = {}
    for other in session.scalars(waiting).all():
        logins |= command_of(other).locked_out(session)
    return logins[min(candidates)] if candidates and candidates <= logins.keys() else ""


class RequestRoutingJob(ScheduledJob):
    """A scheduled job that notifies the people to whom a waiting request has passed. Nobody is notified twice.

    It looks at every waiting request after each change of rules or rights. It keeps looking at those that a unit may
    answer, because the unit's last approver can also be lost when a term runs out or an account is closed.
    """

    next_due = Prepared(select(func.min(ChangeRequest.recheck_at)).where(_IS_WAITING))

    def run(self, uow: UnitOfWork) -> int:
        """Process a batch of requests, and return their number."""
        due = select(ChangeRequest).where(_IS_WAITING, ChangeRequest.recheck_at <= uow.now).order_by(ChangeRequest.id)
        requests = uow.session.scalars(due.limit(_BATCH_SIZE).with_for_update(skip_locked=True)).all()
        for request in requests:
            _QUEUE.notify(uow, request, _QUEUE.approvers(uow.session, request, uow.now) - {request.asked_by})
            is_with_unit = unit_approvers(uow.session, request, uow.now)
            request.recheck_at = uow.now + RECHECK_INTERVAL if is_with_unit else None
        uow.session.flush()
        return len(requests)


def requests_to_answer(
    session: Session, person: str, positions: Collection[str], now: dt.datetime
) -> list[ChangeRequest]:
    """Return the waiting requests that are a task for a person with these positions, newest first."""
    is_administrator = administers(positions)
    units = {split_group(position)[1] for position in positions if is_office_position(position)}
    if not is_administrator and not (units and units_manage_staff(session)):
        return []
    query = select(ChangeRequest).filter_by(state=RequestState.WAITING).order_by(ChangeRequest.id.desc())
    if not is_administrator:
        query = query.where(or_(*(ChangeRequest.capacity.contains(f"@{unit}") for unit in sorted(units))))

    def is_task(request: ChangeRequest) -> bool:
        if colleagues := unit_approvers(session, request, now):
            return person in colleagues
        if not is_administrator or person in _owners(session, request):
            return False
        return request.asked_by != person or is_exempt_from_approval(session, person)

    return list(filter(is_task, session.scalars(query).all()))


def submit(
    uow: UnitOfWork,
    command: ChangeCommand[Result],
    *,
    summarize: Callable[[Sequence[ApprovalDifference]], str] | None = None,
) -> ChangeOutcome[Result]:
    """Apply a command, or store it if it needs a second person. A duplicate of a waiting request is not stored.

    `summarize` writes the text for notifications and search. By default that text is the kind of the command.
    """
    if COMMANDS_BY_KIND.get(command.kind) is not type(command):
        raise InvalidArgument(f"Expected a registered command, but {command.kind!r} is not one.")
    lock_administration(uow.session)
    with as_requester(uow):
        actions, differences = _assess(uow, command)
        action, mode = _strictest_action(uow, actions)
        if not action:
            return ChangeOutcome(None, _apply(uow, command, None))
        rows = differences()
        columns = {"kind": command.kind, "payload": payload_of(command), "differences": write_differences(rows)}
        request = ChangeRequest(act=action, says=summarize(rows) if summarize else command.kind, **columns)
        if mode is ApprovalMode.TWO:
            request.recheck_at = uow.now + RECHECK_INTERVAL if headed_unit(uow.actor.capacity) else None
            duplicates = select(ChangeRequest).filter_by(state=RequestState.WAITING, asked_by=uow.actor.id, **columns)
            return ChangeOutcome(uow.session.scalar(duplicates.limit(1)) or _QUEUE.add(uow, request), None)
        # The requester may act alone here, so the request is recorded as approved by the requester.
        request.answered_by = uow.actor.id
        _QUEUE.add(uow, request, waits=False)
        return ChangeOutcome(request, _apply(uow, command, request.id))


def needs_approval(uow: UnitOfWork, command: ChangeCommand[Any]) -> bool:
    """Check a command, and return whether it would wait for a second person."""
    with as_requester(uow):
        return _strictest_action(uow, _assess(uow, command)[0])[1] is ApprovalMode.TWO


def rehearse(test_run: UnitOfWork, command: ChangeCommand[Any], request: ChangeRequest | None = None) -> None:
    """Apply a command in a trial run, so that it raises any error that really applying it would raise.

    The command runs as the author of `request`, or as the actor if there is no request.

    Raises:
        ApprovalNeeded: The unit of work does not come from `ProcessEngine.trying`, which always rolls back.
    """
    if not test_run.is_trial:
        raise ApprovalNeeded(act=command.kind)
    if not command.needs_rehearsal:
        return
    with as_requester(test_run, request):
        _apply(test_run, command, None)
    check_administrator_remains(test_run.session)


def prepare(read: UnitOfWork, command: ChangeCommand[Any], request: ChangeRequest | None = None) -> None:
    """Let a bulk command read and match ahead, as the author of `request` or else as the actor."""
    with as_requester(read, request):
        command.prepare(read)


def check_ahead(test_run: UnitOfWork, command: ChangeCommand[Any], request: ChangeRequest | None = None) -> None:
    """Check a bulk command before `assess_ahead`, which can then hold the lock for the dry run alone."""
    lock_administration(test_run.session)
    with as_requester(test_run, request):
        command.check(test_run)


def assess_ahead(test_run: UnitOfWork, command: ChangeCommand[Any], request: ChangeRequest | None = None) -> None:
    """Let a bulk command make its dry run ahead, as the author of `request` or else as the actor."""
    lock_administration(test_run.session)
    with as_requester(test_run, request):
        command.assess(test_run)


def compare_ahead(test_run: UnitOfWork, command: ChangeCommand[Any], request: ChangeRequest | None = None) -> None:
    """Let a bulk command work out its differences after `assess_ahead`, so that each holds the lock only briefly."""
    lock_administration(test_run.session)
    with as_requester(test_run, request):
        command.differences(test_run)


def review(uow: UnitOfWork, request: ChangeRequest) -> tuple[ChangeCommand[Any], Sequence[ApprovalDifference]]:
    """Check a request against the current data, and return its command and the differences it would make.

    Raises:
        RequesterNotAuthorized: The requester has lost the permission, or their account is closed.
        RequestOutdated: The differences are no longer the ones that were requested.
    """
    reviewed = _review(uow, request, None)
    return reviewed.command, reviewed.rows


def approve(uow: UnitOfWork, number: int, prepared: ChangeCommand[Any] | None = None) -> ChangeOutcome[Any]:
    """Approve a request and apply its command in the requester's name. Raises what `review` and `close` raise.

    `prepared` is the request's command after `prepare` and `assess_ahead`.
    """
    request = _QUEUE.answer(uow, number, RequestState.APPROVED)
    command, actions, _rows, stored_rows = _review(uow, request, prepared)
    is_unit_answer = uow.actor.id not in approvers(uow.session, uow.now) and request.act not in ADMINISTRATOR_ACTIONS
    if is_unit_answer and not set(actions).isdisjoint(ADMINISTRATOR_ACTIONS):
        raise RequestOutdated(request_id=number)
    request.kind, request.payload, request.differences = command.kind, payload_of(command), stored_rows
    with as_requester(uow, request):
        return ChangeOutcome(request, _apply(uow, command, request.id))


def close(uow: UnitOfWork, number: int, state: RequestState, *, note: str = "") -> ChangeRequest:
    """Refuse a request, withdraw it or mark it as outdated.

    Raises:
        RequestNotFound: There is no request with this number.
        RequestAnswered: The request is no longer waiting.
        NotAuthorized: The actor may not give this answer.
    """
    return _QUEUE.close(uow, number, state, note)


def expire(session: Session, request: ChangeRequest, now: dt.datetime) -> None:
    """Mark a request as outdated if it still waits. The caller checks the permission."""
    if request.is_waiting:
        _QUEUE.settle(session, request, RequestState.OUTDATED, now)


def expire_with_notice(uow: UnitOfWork, request: ChangeRequest, reason: str) -> None:
    """Mark a waiting request as outdated, and tell the requester why. The caller checks the permission."""
    request.note = reason
    expire(uow.session, request, uow.now)
    _QUEUE.notify(uow, request, _QUEUE.requesters(request))


class _Review(NamedTuple):
    command: ChangeCommand[Any]
    actions: Sequence[str]
    rows: Sequence[ApprovalDifference]
    stored_rows: str  # the rows as a request stores them


def _review(uow: UnitOfWork, request: ChangeRequest, prepared: ChangeCommand[Any] | None) -> _Review:
    """Return the command, the actions and the differences of a request that is still as it was made."""
    if not can_sign_in(uow.session, [request.asked_by]):
        raise RequesterNotAuthorized(request_id=request.id)
    try:
        command = command_of(request)
        if prepared is not None and prepared == command:
            command = prepared
        with as_requester(uow, request):
            command.check(uow)
            actions, differences = command.assess(uow)
            rows = differences()
    except NotAuthorized as error:
        raise RequesterNotAuthorized(request_id=request.id) from error
    stored_rows = write_differences(rows)
    if stored_rows != request.differences and not _is_as_requested(command, request, rows, day_of(uow.now)):
        raise RequestOutdated(request_id=request.id)
    return _Review(command, actions, rows, stored_rows)


def _assess(
    uow: UnitOfWork, command: ChangeCommand[Any]
) -> tuple[Sequence[str], Callable[[], Sequence[ApprovalDifference]]]:
    command.check(uow)
    command.validate(uow)
    return command.assess(uow)


def _strictest_action(uow: UnitOfWork, actions: Sequence[str]) -> tuple[str, ApprovalMode]:
    """Return the action with the strictest approval mode, and that mode. Of equally strict ones, the first wins."""
    modes = ((action, approval_mode_of(uow.session, action, uow.actor)) for action in actions)
    return max(modes, key=lambda pair: pair[1], default=("", ApprovalMode.FREE))


def _is_as_requested(
    command: ChangeCommand[Any], request: ChangeRequest, rows: Sequence[ApprovalDifference], today: dt.date
) -> bool:
    """Return whether the current differences match the requested ones, allowing for the days that have passed."""
    requested = [row for row in read_differences(request.differences) if not command.is_advice(row)]
    rows = [row for row in rows if not command.is_advice(row)]
    requested_on = day_of(request.asked_at)
    return len(rows) == len(requested) and all(
        (old.item, old.before, len(old.after)) == (new.item, new.before, len(new.after))
        and all(
            new_value in {old_value, command.as_of(old_value, requested_on, today)}
            for old_value, new_value in zip(old.after, new.after, strict=True)
        )
        for old, new in zip(requested, rows, strict=True)
    )


def _apply(uow: UnitOfWork, command: ChangeCommand[Result], request_id: int | None) -> Result:
    uow.session.flush()  # rows get the request id when they are inserted
    # While the command runs, it may make the writes that the two-person rule guards for its actions.
    with applying_command(command.covers, request_id):
        result = command.run(uow)
        uow.session.flush()
    uow.session.execute(update(ChangeRequest).where(_IS_WAITING).values(recheck_at=uow.now))
    return result
