"""Finds registrations, and checks who may register a plan for which province or cluster (unit).

A registration enters a plan that was approved before its unit used the application.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, Final, NamedTuple

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session, defer

from saanphaen.engine import SYSTEM, NotAuthorized
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.structure.installation_scope import served_units
from saanphaen.workflows.plans.models import Cycle, Document
from saanphaen.workflows.plans.registration.errors import UnitNotServed
from saanphaen.workflows.plans.registration.models import Registration
from saanphaen.workflows.plans.states import DocumentState

if TYPE_CHECKING:
    from saanphaen.engine import Actor, UnitOfWork

REGISTERING_ROLES: Final = ("province_strategy", "province_office_head", "cluster_office")
"""The planning staff of a unit. Administrators may register for every unit that the installation serves."""
_LIMIT: Final = 1_000
_REGISTERED: Final = (
    select(Registration, Document, Cycle, ApprovalRequest)
    .join(Document, Document.id == Registration.document_id)
    .join(Cycle, Cycle.id == Document.cycle_id)
    .join(ApprovalRequest, ApprovalRequest.id == Registration.request_id)
    .order_by(Document.id.desc())
    .limit(_LIMIT)
)


class RegisteredPlan(NamedTuple):
    """A registered plan with its source."""

    registration: Registration
    document: Document
    cycle: Cycle
    request: ApprovalRequest


def find_registered(session: Session, plan_key: str) -> RegisteredPlan | None:
    """Return the registration of a plan, superseded or not."""
    return (
        next(iter(_find_registrations(session, Document.plan_key == plan_key)), None)
        if plan_key.isprintable()
        else None
    )


def current_registrations(session: Session, units: Collection[str]) -> list[RegisteredPlan]:
    """Return the registrations of these units that are not superseded, newest first."""
    return _find_registrations(session, Document.unit.in_(units), Document.state == DocumentState.ANNOUNCED)


def successor_of(session: Session, document: Document) -> RegisteredPlan | None:
    """Return the registration that superseded a plan."""
    return next(iter(_find_registrations(session, Registration.supersedes_id == document.id)), None)


def registrable_units(read: UnitOfWork, actor: Actor) -> set[str]:
    """Return the units for which somebody may register a plan."""
    return _permitted_units(read, actor, _installation_units(read))


def check_unit(read: UnitOfWork, actor: Actor, unit: str) -> None:
    """Check that somebody may register a plan for a unit.

    Raises:
        UnitNotServed: The unit is unknown or external.
        NotAuthorized: The actor is neither on the unit's planning staff nor an administrator.
    """
    if unit not in _installation_units(read):
        raise UnitNotServed(field="unit")
    check_permission(read, actor, unit)


def check_permission(read: UnitOfWork, actor: Actor, unit: str) -> None:
    """Raise `NotAuthorized` unless somebody may change the registrations of a unit."""
    if not _permitted_units(read, actor, {unit}):
        raise NotAuthorized(act="register_plan", capacity=actor.capacity)


def _permitted_units(read: UnitOfWork, actor: Actor, units: set[str]) -> set[str]:
    if actor is SYSTEM or administers(groups := Directory().groups_of(read.session, actor, read.now)):
        return units
    return {unit for unit in units if any(group(role, unit) in groups for role in REGISTERING_ROLES)}


def _installation_units(read: UnitOfWork) -> set[str]:
    return set(served_units(read.session, read.now) or (*provinces(), *clusters()))


def _find_registrations(session: Session, *conditions: ColumnElement[bool]) -> list[RegisteredPlan]:
    rows = session.execute(_REGISTERED.where(*conditions).options(defer(ApprovalRequest.payload)))
    return [RegisteredPlan(*row) for row in rows]
