"""Decides who may read and change a unit's stakeholders, invitations, surveys and meetings."""

from __future__ import annotations

from typing import Final

from saanphaen.engine import Actor, NotAuthorized, NotFound
from saanphaen.workflows.core.database.command_context import Context
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.organization.permissions import Access
from saanphaen.workflows.organization.roles import group

WRITER_ROLES: Final = frozenset({"province_strategy", "province_committee", "cluster_office", "cluster_committee"})


class ParticipationAccess(Access):
    """A person's permissions for participation records.

    The staff of a unit and of the units above it can read its records. Its planners and its committee secretary can
    change them.
    """

    __slots__ = ()

    def may_read(self, unit: str) -> bool:
        """Return whether the person works at a province or cluster, or above it."""
        is_known = unit in provinces() or unit in clusters()
        return is_known and self.works_at_or_above(unit)

    def may_write(self, unit: str) -> bool:
        """Return whether the person is a unit's planner or committee secretary. Only they see contact details."""
        return self.system or any(group(role, unit) in self.groups for role in WRITER_ROLES)

    def require_read(self, unit: str) -> None:
        """Raise `NotFound` unless the person may read a unit's records."""
        if not self.may_read(unit):
            raise NotFound("There is no such province or cluster.")

    def require_write(self, unit: str) -> None:
        """Raise `NotAuthorized` if the person may only read, and `NotFound` if they may not even read."""
        self.require_read(unit)
        if not self.may_write(unit):
            message = f"Only the planners and the committee secretary of {unit} may change this."
            raise NotAuthorized(message, act="keep_participation", unit=unit)


def access_of(uow: Context, actor: Actor | None = None) -> ParticipationAccess:
    """Return the actor's permissions in the position in which they currently work."""
    return ParticipationAccess.of(uow.session, actor or uow.actor, uow.now)
