"""The base of every feature's permissions, and the permission of a unit's planning office."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from functools import lru_cache
from typing import Final, Self

from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, NotAuthorized
from saanphaen.workflows.core.places.geography import containing_units
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.roles import UnitKind, split_group
from saanphaen.workflows.organization.structure.installation_scope import planner_of

OWNER_ROLES: Final[dict[str, str]] = {
    UnitKind.AGENCY: "agency",
    UnitKind.DISTRICT: "district_office",
    UnitKind.LOCAL: "local_government",
}
"""The kinds of office that can own a measure, a project or a commitment, with the role of their staff."""


_containing_units = lru_cache(maxsize=256)(containing_units)


@lru_cache(maxsize=256)  # Lists and searches ask once for every province.
def _homes(groups: frozenset[str]) -> frozenset[str]:
    return frozenset(unit for role, unit in map(split_group, groups) if role not in OWNER_ROLES.values())


@dataclass(frozen=True, slots=True)
class Access:
    """A person's positions (`groups`, each `role@unit`). Each subclass says what they allow in one feature.

    Commands and the worker act as the system, which may do everything.
    """

    groups: frozenset[str]
    system: bool = False

    @classmethod
    def of(cls, session: Session, actor: Actor, now: dt.datetime) -> Self:
        """Return what an actor may do in the capacity in which they act."""
        return cls(Directory().groups_of(session, actor, now), system=actor is SYSTEM)

    @property
    def offices(self) -> frozenset[str]:
        """The agencies, district offices and local governments in which the person works."""
        return frozenset(unit for role, unit in map(split_group, self.groups) if role in OWNER_ROLES.values())

    @property
    def homes(self) -> frozenset[str]:
        """The units of the person's positions other than `offices`, such as their province or cluster."""
        return _homes(frozenset(self.groups))

    def works_at_or_above(self, unit: str) -> bool:
        """Return whether the person belongs to a unit's own staff or to that of a unit that contains it."""
        return self.system or not self.homes.isdisjoint(_containing_units(unit))

    def plans_for(self, unit: str) -> bool:
        """Return whether the person works in the planning office of a province or cluster."""
        return self.system or planner_of(unit) in self.groups


class PlanningOfficeAccess(Access):
    """A unit's staff and those above it read its records, and only its planning office changes them."""

    __slots__ = ()

    def may_read(self, unit: str) -> bool:
        """Return whether the person reads all of a unit's records."""
        return self.works_at_or_above(unit)

    def may_write(self, unit: str) -> bool:
        """Return whether the person changes a unit's records."""
        return self.plans_for(unit)

    def require_write(self, unit: str) -> None:
        """Raise `NotAuthorized` unless the person changes a unit's records."""
        if not self.may_write(unit):
            message = f"Only the planning office of {unit} may do this."
            raise NotAuthorized(message, act="keep_unit_records", unit=unit)
