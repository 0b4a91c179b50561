"""A unit's staff and those above it read its partnerships, and its planning office keeps them."""

from __future__ import annotations

from workflows.core.database.command_context import Context
from workflows.organization.permissions import PlanningOfficeAccess


def access_of(uow: Context) -> PlanningOfficeAccess:
    """Return what the actor may do in the capacity in which they act."""
    return PlanningOfficeAccess.of(uow.session, uow.actor, uow.now)
