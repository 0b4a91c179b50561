"""Finds approval requests, and says who may read and confirm them."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from typing import Final

from sqlalchemy import ColumnElement, bindparam, select
from sqlalchemy.orm import Session

from engine import Actor
from workflows.organization.approvals.commands import REGISTERED
from workflows.organization.approvals.lifecycle import load
from workflows.organization.approvals.models import ApprovalFile, ApprovalRequest, RequestState
from workflows.organization.authority import administers, is_auditor
from workflows.organization.positions.capacities import Directory, holders_of_any
from workflows.organization.roles import ADMIN, group, split_group
from workflows.organization.structure.installation_scope import planner_of

CONFIRMING_ROLES: Final = (
    "province_strategy", "province_committee", "province_office_head", "deputy_governor", "governor",
    "cluster_office", "cluster_committee", "cluster_head",
)  # fmt: skip
"""The staff of a province or cluster. They confirm each other's requests, and so do administrators."""
PAGE: Final = 50


def get_request(session: Session, number: int) -> ApprovalRequest:
    """Return a request, or raise `RequestNotFound`."""
    return load(session, ApprovalRequest, number)


def waiting_for(session: Session, subject: str) -> ApprovalRequest | None:
    """Return the request about a subject that is waiting, if there is one."""
    about = select(ApprovalRequest).where(ApprovalRequest.subject == subject)
    return session.scalar(about.where(ApprovalRequest.state == RequestState.WAITING).limit(1))


_LATEST_ABOUT: Final = (
    select(ApprovalRequest)
    .where(ApprovalRequest.subject == bindparam("subject"))
    .order_by(ApprovalRequest.id.desc())
    .limit(1)
)


def latest_about(session: Session, subject: str) -> ApprovalRequest | None:
    """Return the latest request about a subject, in any state."""
    return session.scalar(_LATEST_ABOUT, {"subject": subject})


def files_of(session: Session, request: ApprovalRequest) -> Sequence[ApprovalFile]:
    """Return the attachments of a request."""
    attached = select(ApprovalFile).where(ApprovalFile.request_id == request.id)
    return session.scalars(attached.order_by(ApprovalFile.id)).all()


def is_from_system(request: ApprovalRequest) -> bool:
    """Tell whether a request is a draft that another system submitted."""
    return request.kind in _system_kinds()


def confirmers(session: Session, request: ApprovalRequest, at: dt.datetime) -> set[str]:
    """Return the people who may confirm a request."""
    positions = [ADMIN, *(group(role, request.unit) for role in CONFIRMING_ROLES)]
    if is_from_system(request):
        positions = [planner_of(request.unit)]
    return {holder.person for holder in holders_of_any(session, positions, at)} - {request.asked_by}


def may_confirm(session: Session, request: ApprovalRequest, actor: Actor, at: dt.datetime) -> bool:
    """Tell whether somebody may confirm or refuse a request in their present capacity."""
    groups = Directory().groups_of(session, actor, at)
    if is_from_system(request):
        return planner_of(request.unit) in groups
    return actor.id != request.asked_by and (administers(groups) or request.unit in _units_of(groups))


def may_read(groups: Collection[str], unit: str) -> bool:
    """Tell whether these positions may read the requests of a unit, with their attachments."""
    return _reads_all(groups) or unit in _units_of(groups)


def readable(
    session: Session,
    groups: Collection[str],
    *only: ColumnElement[bool],
    waiting: bool = False,
    before: int | None = None,
) -> Sequence[ApprovalRequest]:
    """Return a page of the requests that these positions may read, newest first."""
    wanted = select(ApprovalRequest).where(*only).order_by(ApprovalRequest.id.desc()).limit(PAGE)
    if not _reads_all(groups):
        if not (units := _units_of(groups)):
            return []
        wanted = wanted.where(ApprovalRequest.unit.in_(units))
    if waiting:
        wanted = wanted.where(ApprovalRequest.state == RequestState.WAITING)
    if before is not None:
        wanted = wanted.where(ApprovalRequest.id < before)
    return session.scalars(wanted).all()


def to_confirm(session: Session, actor: Actor) -> list[ApprovalRequest]:
    """Return the requests that wait for somebody, for their inbox."""
    if is_auditor(actor.groups):
        return []
    planned = [unit for unit in _units_of(actor.groups) if planner_of(unit) in actor.groups]
    theirs = ApprovalRequest.kind.not_in(_system_kinds()) | ApprovalRequest.unit.in_(planned)
    return [one for one in readable(session, actor.groups, theirs, waiting=True) if one.asked_by != actor.id]


def _system_kinds() -> list[str]:
    return [kind for kind, command in REGISTERED.items() if getattr(command, "from_system", False)]


def _reads_all(groups: Collection[str]) -> bool:
    return administers(groups) or is_auditor(groups)


def _units_of(groups: Collection[str]) -> set[str]:
    return {unit for role, unit in map(split_group, groups) if role in CONFIRMING_ROLES}
