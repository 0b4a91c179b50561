"""Repair requests, which a second administrator either carries out or rejects with a reason.

A repair is a manual change to a running process instance, such as skipping a step. In this module, `plan` is the list
of those changes (`RepairPlan`), not a development plan. A token marks a point that the instance has reached in its
diagram.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from sqlalchemy import RowMapping, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import InstanceState, NotAuthorized, RepairPlan, RepairVerdict, UnitOfWork
from saanphaen.workflows.organization.approvals.changes import RequesterNotAuthorized
from saanphaen.workflows.organization.approvals.lifecycle import RequestNotFound, RequestQueue, as_requester
from saanphaen.workflows.organization.approvals.models import RequestState
from saanphaen.workflows.organization.safeguards.last_administrator import lock_administration
from saanphaen.workflows.organization.safeguards.two_person_rule import (
    ALWAYS_TWO_PERSON,
    actions_needing_approval,
    is_exempt_from_approval,
)
from saanphaen.workflows.processes.repairs.models import RepairRequest
from saanphaen.workflows.processes.repairs.task_reassignment import offer_unassignable_tasks

_REQUEST_COLUMNS: Final = RepairRequest.__table__.c


class _RepairQueue(RequestQueue[RepairRequest]):
    """The two-person approval queue for repairs. `facts` supplies the values for its notifications."""

    table = RepairRequest
    prefix = "repair"

    @override
    def facts(self, uow: UnitOfWork, request: RepairRequest, /) -> Mapping[str, object]:
        instance = uow.instances.get(str(request.instance_id))
        name = uow.deployments.get(instance.definition_id).name
        note = request.note or request.reason
        return {"request": request.id, "name": name, "business_key": instance.business_key, "note": note}


_QUEUE: Final = _RepairQueue()


@dataclass(frozen=True, slots=True)
class RepairRequested:
    """A read-only view of a repair request."""

    id: int
    instance_id: str
    plan: RepairPlan
    places: Mapping[str, tuple[str, ...]]
    """The position of each token in the plan at the time of the request: its element and multi-instance items."""
    reason: str
    state: RequestState
    asked_by: str
    # The position in which the requester was working.
    capacity: str
    asked_at: dt.datetime
    answered_by: str | None
    # The position in which the person who answered was working.
    answered_capacity: str
    answered_at: dt.datetime | None
    # The comment that accompanies the answer, such as the reason for a rejection.
    note: str

    @property
    def is_waiting(self) -> bool:
        """Whether nobody has answered yet."""
        return self.state is RequestState.WAITING

    @property
    def was_alone(self) -> bool:
        """Whether the requester carried out the repair without a second person."""
        return self.state is RequestState.APPROVED and self.answered_by == self.asked_by


def ask_for_repair(uow: UnitOfWork, plan: RepairPlan, *, reason: str) -> RepairRequested:
    """Request a repair and notify everyone who may approve it. An identical pending request is reused.

    Raises:
        InstanceNotFound: The instance does not exist.
        NotAuthorized: The actor may not request repairs.
    """
    instance = uow.repairs.expect_may("ask", plan.instance_id)
    duplicate = _find_pending_request(uow.session, plan, reason=reason, person=uow.actor.id)
    if duplicate is not None:
        return duplicate
    token_ids = {token for step in plan.steps for token in step.tokens}
    places = {
        token.id: (token.element_id, *token.items)
        for token in uow.instances.tokens(instance.id)
        if token.id in token_ids
    }
    row = RepairRequest(
        instance_id=int(instance.id),
        plan=_serialise_plan(plan),
        places=json.dumps(places, ensure_ascii=False),
        reason=reason,
    )
    return get_repair_request(uow.session, _QUEUE.add(uow, row).id)


def _find_pending_request(session: Session, plan: RepairPlan, *, reason: str, person: str) -> RepairRequested | None:
    """Return the person's identical request if it is pending."""
    query = (
        select(_REQUEST_COLUMNS.id)
        .where(
            _REQUEST_COLUMNS.instance_id == int(plan.instance_id),
            _REQUEST_COLUMNS.plan == _serialise_plan(plan),
            _REQUEST_COLUMNS.asked_by == person,
            _REQUEST_COLUMNS.reason == reason,
        )
        .where(_REQUEST_COLUMNS.state == str(RequestState.WAITING))
        .order_by(_REQUEST_COLUMNS.id.desc())
    )
    request_id = session.connection().execute(query).scalar()
    return None if request_id is None else get_repair_request(session, request_id)


def needs_second_approver(session: Session, plan: RepairPlan) -> bool:
    """Return whether the two-person rule applies to any step of a repair."""
    return not (ALWAYS_TWO_PERSON | actions_needing_approval(session)).isdisjoint(
        step.act.asked_as for step in plan.steps
    )


def approve_request(uow: UnitOfWork, request_id: int, *, revision: int | None) -> RepairVerdict:
    """Approve a request and carry out its repair.

    Args:
        uow: The approver's unit of work.
        request_id: The ID of the request.
        revision: The instance's revision that the approver saw, or None to accept its current state.

    Raises:
        RequestNotFound: The request does not exist.
        RequestAnswered: Someone has already answered the request.
        NotAuthorized: The actor is the requester, or may not approve.
        RequesterNotAuthorized: The requester may no longer ask for it.
        RepairRefused: The repair is no longer possible.
    """
    request = _QUEUE.answer(uow, request_id, RequestState.APPROVED)
    plan = replace(RepairPlan.read(request.plan), revision=revision)
    try:
        with as_requester(uow, request):
            uow.repairs.expect_may("ask", plan.instance_id)
    except NotAuthorized as error:
        raise RequesterNotAuthorized(request_id=request_id) from error
    may_approve_alone = is_exempt_from_approval(uow.session, uow.actor.id)
    verdict = uow.repairs.approve(plan, reason=request.reason, asked_by=request.asked_by, single=may_approve_alone)
    offer_unassignable_tasks(uow, plan.instance_id, reason=request.reason)
    close_outdated_requests(uow, instance_id=plan.instance_id)
    return verdict


def close_outdated_requests(uow: UnitOfWork, *, instance_id: str = "") -> None:
    """Close the requests whose step or instance has ended, so that nobody is reminded to approve them."""
    for listed in list_repair_requests(uow.session, waiting=True, instance_id=instance_id):
        if with_current_state(uow, listed).is_waiting:
            continue
        lock_administration(uow.session)  # The step may have ended because somebody has just approved this request.
        request = uow.session.get_one(RepairRequest, listed.id, populate_existing=True)
        if request.is_waiting:
            _QUEUE.settle(uow.session, request, RequestState.OUTDATED, uow.now)
            _QUEUE.notify(uow, request, {request.asked_by})


def close_request(uow: UnitOfWork, request_id: int, state: RequestState, *, note: str) -> RepairRequested:
    """Mark a request as rejected, withdrawn or outdated. The request stays in the list.

    Raises:
        RequestNotFound: The request does not exist.
        RequestAnswered: Someone has already answered the request.
        NotAuthorized: The actor may not answer, or is withdrawing another person's request.
    """
    return get_repair_request(uow.session, _QUEUE.close(uow, request_id, state, note).id)


def with_current_state(uow: UnitOfWork, request: RepairRequested) -> RepairRequested:
    """Return a request for display. A pending request is outdated once its step or its instance has ended."""
    if not request.is_waiting:
        return request
    is_running = uow.instances.get(request.instance_id).state in (InstanceState.ACTIVE, InstanceState.SUSPENDED)
    if is_running and request.places.keys() <= {token.id for token in uow.instances.tokens(request.instance_id)}:
        return request
    return replace(request, state=RequestState.OUTDATED)


def get_repair_request(session: Session, request_id: int) -> RepairRequested:
    """Return a request.

    Raises:
        RequestNotFound: The request does not exist.
    """
    row = (
        session.connection()
        .execute(select(RepairRequest.__table__).where(_REQUEST_COLUMNS.id == request_id))
        .mappings()
        .first()
    )
    if row is None:
        raise RequestNotFound(request_id=request_id)
    return _request_from_row(row)


def list_repair_requests(
    session: Session, *, waiting: bool = False, instance_id: str = "", limit: int = 50, before: int | None = None
) -> Sequence[RepairRequested]:
    """Return requests, newest first. `waiting` selects pending ones, and `before` is a request ID for paging."""
    statement = select(RepairRequest.__table__).order_by(_REQUEST_COLUMNS.id.desc()).limit(limit)
    if waiting:
        statement = statement.where(_REQUEST_COLUMNS.state == str(RequestState.WAITING))
    if instance_id:
        statement = statement.where(_REQUEST_COLUMNS.instance_id == int(instance_id))
    if before is not None:
        statement = statement.where(_REQUEST_COLUMNS.id < before)
    return [_request_from_row(row) for row in session.connection().execute(statement).mappings()]


def _serialise_plan(plan: RepairPlan) -> str:
    """Serialise a plan without its revision, because the approver checks the instance's state at approval time."""
    return replace(plan, revision=None).written()


def _request_from_row(row: RowMapping) -> RepairRequested:
    values: dict[str, Any] = {**row, "instance_id": str(row["instance_id"]), "state": RequestState(row["state"])}
    places = {token: tuple(place) for token, place in json.loads(row["places"]).items()}
    return RepairRequested(**{**values, "plan": RepairPlan.read(row["plan"]), "places": places})
