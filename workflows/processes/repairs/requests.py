"""Requests for repairs: a second person carries out what one has asked for, or says why not."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from sqlalchemy import RowMapping, select
from sqlalchemy.orm import Session
from typing_extensions import override

from engine import InstanceState, NotAuthorized, RepairPlan, RepairVerdict, UnitOfWork
from workflows.organization.approvals.changes import RequesterNotAuthorized
from workflows.organization.approvals.lifecycle import Queue, RequestNotFound, as_requester
from workflows.organization.approvals.models import RequestState
from workflows.organization.safeguards.two_person_rule import ALWAYS, acts_alone, acts_for_two
from workflows.processes.repairs.models import RepairRequest
from workflows.processes.repairs.task_reassignment import offer_anew

_R: Final = RepairRequest.__table__.c
_SENT_AGAIN: Final = dt.timedelta(minutes=2)
"""Within which a form comes a second time: by a double click, or because the line broke."""


class _Repairs(Queue[RepairRequest]):
    table, prefix = RepairRequest, "repair"

    @override
    def facts(self, uow: UnitOfWork, request: RepairRequest, /) -> Mapping[str, object]:
        run = uow.instances.get(str(request.instance_id))
        name, note = uow.deployments.get(run.definition_id).name, request.note or request.reason
        return {"request": request.id, "name": name, "business_key": run.business_key, "note": note}


_QUEUE: Final = _Repairs()


@dataclass(frozen=True, slots=True)
class RepairRequested:
    """A repair that somebody has asked for."""

    id: int
    instance_id: str
    plan: RepairPlan
    places: Mapping[str, tuple[str, ...]]
    """Where each token of the plan stood when it was asked for: the element, and the items on which it worked."""
    reason: str
    state: RequestState
    asked_by: str
    capacity: str
    asked_at: dt.datetime
    answered_by: str | None
    answered_capacity: str
    answered_at: dt.datetime | None
    note: str

    @property
    def is_waiting(self) -> bool:
        """Whether nobody has answered yet."""
        return self.state is RequestState.WAITING

    @property
    def was_alone(self) -> bool:
        """Whether it is done, and no second person has had a part in it."""
        return self.state is RequestState.APPROVED and self.answered_by == self.asked_by


def ask_for_repair(uow: UnitOfWork, plan: RepairPlan, *, reason: str) -> RepairRequested:
    """Ask a second person for a repair, and tell all who may approve it; the same one is asked for once.

    Who is the only administrator, and has just carried this very one out, gets that: the same form came twice.

    Raises:
        InstanceNotFound: There is no such run.
        NotAuthorized: The actor may not ask.
    """
    run = uow.repairs.expect_may("ask", plan.instance_id)
    found = same_request(uow.session, plan, reason=reason, person=uow.actor.id, now=uow.now)
    if found is not None:
        return found
    named = {token for step in plan.steps for token in step.tokens}
    places = {one.id: (one.element_id, *one.items) for one in uow.instances.tokens(run.id) if one.id in named}
    row = RepairRequest(
        instance_id=int(run.id), plan=_written(plan), places=json.dumps(places, ensure_ascii=False), reason=reason
    )
    return request_of(uow.session, _QUEUE.add(uow, row).id)


def same_request(
    session: Session, plan: RepairPlan, *, reason: str, person: str, now: dt.datetime
) -> RepairRequested | None:
    """Return this very repair if the person has asked for it and it waits, or has carried it out alone just now."""
    waits = _R.state == str(RequestState.WAITING)
    alone = (_R.state == str(RequestState.APPROVED)) & (_R.answered_by == person)
    found = (
        select(_R.id)
        .where(
            _R.instance_id == int(plan.instance_id),
            _R.plan == _written(plan),
            _R.asked_by == person,
            _R.reason == reason,
        )
        .where(waits | (alone & (_R.answered_at > now - _SENT_AGAIN)))
        .order_by(_R.id.desc())
    )
    number = session.connection().execute(found).scalar()
    return None if number is None else request_of(session, number)


def needs_second(session: Session, plan: RepairPlan) -> bool:
    """Tell whether nobody carries a repair out alone, as the rule says."""
    return not (ALWAYS | acts_for_two(session)).isdisjoint(step.act.asked_as for step in plan.steps)


def approve_request(uow: UnitOfWork, request_id: int, *, revision: int | None) -> RepairVerdict:
    """Carry out what somebody has asked for.

    Args:
        uow: In the name of who approves.
        request_id: Which.
        revision: Of the run, as the actor has seen it; None takes it as it is.

    Raises:
        RequestNotFound: There is none with this number.
        RequestAnswered: Somebody was faster.
        NotAuthorized: The actor has asked for it, or may not approve.
        RequesterNotAuthorized: The requester may no longer ask for it.
        RepairRefused: Something is in the way, by now.
    """
    request = _QUEUE.answer(uow, request_id, RequestState.APPROVED)
    plan = replace(RepairPlan.read(request.plan), revision=revision)
    try:
        with as_requester(uow, request):
            uow.repairs.expect_may("ask", plan.instance_id)
    except NotAuthorized as error:
        raise RequesterNotAuthorized(request_id=request_id) from error
    alone = acts_alone(uow.session, uow.actor.id)
    verdict = uow.repairs.approve(plan, reason=request.reason, asked_by=request.asked_by, single=alone)
    offer_anew(uow, plan.instance_id, reason=request.reason)
    return verdict


def close_request(uow: UnitOfWork, request_id: int, state: RequestState, *, note: str) -> RepairRequested:
    """Refuse a request, take it back, or say that it fits no longer; it stays in the list with that.

    Raises:
        RequestNotFound: There is none with this number.
        RequestAnswered: Somebody was faster.
        NotAuthorized: The actor may not answer, or would take back what another has asked for.
    """
    return request_of(uow.session, _QUEUE.close(uow, request_id, state, note).id)


def as_it_stands(uow: UnitOfWork, request: RepairRequested) -> RepairRequested:
    """Return a request as it is shown: one that nobody has answered is outdated once its step or its run is over."""
    if not request.is_waiting:
        return request
    goes_on = uow.instances.get(request.instance_id).state in (InstanceState.ACTIVE, InstanceState.SUSPENDED)
    if goes_on and request.places.keys() <= {token.id for token in uow.instances.tokens(request.instance_id)}:
        return request
    return replace(request, state=RequestState.OUTDATED)


def request_of(session: Session, request_id: int) -> RepairRequested:
    """Return a request.

    Raises:
        RequestNotFound: There is none with this number.
    """
    row = session.connection().execute(select(RepairRequest.__table__).where(_R.id == request_id)).mappings().first()
    if row is None:
        raise RequestNotFound(request_id=request_id)
    return _read(row)


def requests(
    session: Session, *, waiting: bool = False, instance_id: str = "", limit: int = 50, before: int | None = None
) -> Sequence[RepairRequested]:
    """Return requests, the newest first."""
    statement = select(RepairRequest.__table__).order_by(_R.id.desc()).limit(limit)
    if waiting:
        statement = statement.where(_R.state == str(RequestState.WAITING))
    if instance_id:
        statement = statement.where(_R.instance_id == int(instance_id))
    if before is not None:
        statement = statement.where(_R.id < before)
    return [_read(row) for row in session.connection().execute(statement).mappings()]


def _written(plan: RepairPlan) -> str:
    """Return a plan as it is kept, of no moment: whoever approves looks at the run as it stands then."""
    return replace(plan, revision=None).written()


def _read(row: RowMapping) -> RepairRequested:
    values: dict[str, Any] = {**row, "instance_id": str(row["instance_id"]), "state": RequestState(row["state"])}
    written = json.loads(row["places"])  # earlier ones have the element alone
    places = {token: (place,) if isinstance(place, str) else tuple(place) for token, place in written.items()}
    return RepairRequested(**{**values, "plan": RepairPlan.read(row["plan"]), "places": places})
