"""Finds approval requests, and decides who may read and confirm them.

An approval request records work done on paper, or a draft from another system, until a second person confirms it.
`groups` always means the keys of a user's positions, each of which combines a role and a unit.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from typing import Final

from sqlalchemy import ColumnElement, bindparam, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.organization.approvals.commands import COMMANDS_BY_KIND
from saanphaen.workflows.organization.approvals.lifecycle import load_request
from saanphaen.workflows.organization.approvals.models import ApprovalFile, ApprovalRequest, RequestState
from saanphaen.workflows.organization.authority import administers, is_auditor
from saanphaen.workflows.organization.positions.capacities import Directory, holders_of_any
from saanphaen.workflows.organization.roles import ADMIN, group, split_group
from saanphaen.workflows.organization.structure.installation_scope import planner_of

CONFIRMING_ROLES: Final = (
    "province_strategy",
    "province_committee",
    "province_office_head",
    "deputy_governor",
    "governor",
    "cluster_office",
    "cluster_committee",
    "cluster_head",
)
"""The staff of a province or cluster. They confirm each other's requests, and so do administrators."""
PAGE_SIZE: Final = 50


def get_request(session: Session, number: int) -> ApprovalRequest:
    """Return a request, or raise `RequestNotFound`."""
    return load_request(session, ApprovalRequest, number)


def waiting_request_about(session: Session, subject: str) -> ApprovalRequest | None:
    """Return the waiting request about a subject, if there is one."""
    query = select(ApprovalRequest).where(ApprovalRequest.subject == subject)
    return session.scalar(query.where(ApprovalRequest.state == RequestState.WAITING).limit(1))


def waiting_request_ids(session: Session, subjects: Collection[str]) -> dict[str, int]:
    """Return the numbers of the waiting requests about several subjects, by subject."""
    query = select(ApprovalRequest.subject, ApprovalRequest.id).where(
        ApprovalRequest.subject.in_(subjects), ApprovalRequest.state == RequestState.WAITING
    )
    return {row.subject: row.id for row in session.execute(query)}


_LATEST_REQUEST_QUERY: Final = (
    select(ApprovalRequest)
    .where(ApprovalRequest.subject == bindparam("subject"))
    .order_by(ApprovalRequest.id.desc())
    .limit(1)
)


def latest_request_about(session: Session, subject: str) -> ApprovalRequest | None:
    """Return the latest request about a subject, in any state."""
    return session.scalar(_LATEST_REQUEST_QUERY, {"subject": subject})


def files_of(session: Session, request: ApprovalRequest) -> Sequence[ApprovalFile]:
    """Return the attachments of a request."""
    query = select(ApprovalFile).where(ApprovalFile.request_id == request.id)
    return session.scalars(query.order_by(ApprovalFile.id)).all()


def is_from_system(request: ApprovalRequest) -> bool:
    """Return whether a request is a draft that another system submitted."""
    return request.kind in _system_kinds()


def confirmers(session: Session, request: ApprovalRequest, at: dt.datetime) -> set[str]:
    """Return the people who may confirm a request."""
    positions = [ADMIN, *(group(role, request.unit) for role in CONFIRMING_ROLES)]
    if is_from_system(request):
        positions = [planner_of(request.unit)]
    return {holder.person for holder in holders_of_any(session, positions, at)} - {request.asked_by}


def may_confirm(session: Session, request: ApprovalRequest, actor: Actor, at: dt.datetime) -> bool:
    """Return whether the actor may confirm or refuse a request in their current capacity."""
    groups = Directory().groups_of(session, actor, at)
    if is_from_system(request):
        return planner_of(request.unit) in groups
    return actor.id != request.asked_by and (administers(groups) or request.unit in _confirming_units(groups))


def may_read(groups: Collection[str], unit: str) -> bool:
    """Return whether these positions may read the requests of a unit, with their attachments."""
    return _reads_all(groups) or unit in _confirming_units(groups)


def readable_requests(
    session: Session,
    groups: Collection[str],
    *conditions: ColumnElement[bool],
    waiting: bool = False,
    before: int | None = None,
) -> Sequence[ApprovalRequest]:
    """Return a page of the requests that these positions may read, newest first."""
    query = select(ApprovalRequest).where(*conditions).order_by(ApprovalRequest.id.desc()).limit(PAGE_SIZE)
    if not _reads_all(groups):
        if not (units := _confirming_units(groups)):
            return []
        query = query.where(ApprovalRequest.unit.in_(units))
    if waiting:
        query = query.where(ApprovalRequest.state == RequestState.WAITING)
    if before is not None:
        query = query.where(ApprovalRequest.id < before)
    return session.scalars(query).all()


def requests_to_confirm(session: Session, actor: Actor) -> list[ApprovalRequest]:
    """Return the waiting requests that the actor may confirm, for their inbox."""
    if is_auditor(actor.groups):
        return []
    planner_units = [unit for unit in _confirming_units(actor.groups) if planner_of(unit) in actor.groups]
    is_confirmable = ApprovalRequest.kind.not_in(_system_kinds()) | ApprovalRequest.unit.in_(planner_units)
    return [
        request
        for request in readable_requests(session, actor.groups, is_confirmable, waiting=True)
        if request.asked_by != actor.id
    ]


def _system_kinds() -> list[str]:
    """Return the kinds of the commands that service accounts submit."""
    return [kind for kind, command in COMMANDS_BY_KIND.items() if getattr(command, "from_system", False)]


def _reads_all(groups: Collection[str]) -> bool:
    return administers(groups) or is_auditor(groups)


def _confirming_units(groups: Collection[str]) -> set[str]:
    """Return the units in which these positions have a role that confirms requests."""
    return {unit for role, unit in map(split_group, groups) if role in CONFIRMING_ROLES}
