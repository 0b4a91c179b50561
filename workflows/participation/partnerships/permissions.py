"""Decides who may read and edit partnerships.

The staff of a unit and of the units above it can read its partnerships. Its planning office can edit them.
"""

from __future__ import annotations

from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.organization.permissions import PlanningOfficeAccess


def access_of(uow: Context) -> PlanningOfficeAccess:
    """Return the actor's permissions in their current capacity."""
    return PlanningOfficeAccess.of(uow.session, uow.actor, uow.now)
