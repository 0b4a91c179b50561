"""Builds the tree of regions, their clusters and their provinces as it was at a moment."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import ClusterMembership, Unit, covers
from saanphaen.workflows.organization.roles import UnitKind

_GROUPED: Final = (UnitKind.REGION, UnitKind.CLUSTER, UnitKind.PROVINCE)


@dataclass(frozen=True, slots=True)
class GroupedUnit:
    """The columns of a unit that lists need. Loading a hundred full ORM rows would cost ten times as much."""

    code: str
    kind: str
    name_th: str
    name_en: str
    parent: str | None


@dataclass(frozen=True, slots=True)
class GroupedCluster:
    """A cluster with its provinces, the leading one first."""

    unit: GroupedUnit
    provinces: tuple[GroupedUnit, ...]


@dataclass(frozen=True, slots=True)
class GroupedRegion:
    """A region with its clusters."""

    unit: GroupedUnit
    clusters: tuple[GroupedCluster, ...]


def grouping_at(session: Session, at: dt.datetime) -> list[GroupedRegion]:
    """Return all regions with their clusters and provinces as they were grouped at a moment, using two queries."""
    query = select(Unit.code, Unit.kind, Unit.name_th, Unit.name_en, Unit.parent).where(Unit.kind.in_(_GROUPED))
    units = {row.code: GroupedUnit(*row) for row in session.execute(query.order_by(Unit.code))}
    members: dict[str, list[GroupedUnit]] = {}
    memberships = (
        select(ClusterMembership.cluster, ClusterMembership.province)
        .where(covers(ClusterMembership, at))
        .order_by(ClusterMembership.leads.desc(), ClusterMembership.province)
    )
    for cluster, province in session.execute(memberships):
        members.setdefault(cluster, []).append(units[province])
    clusters: dict[str | None, list[GroupedCluster]] = {}
    for unit in units.values():
        if unit.kind == UnitKind.CLUSTER and unit.code in members:
            clusters.setdefault(unit.parent, []).append(GroupedCluster(unit, tuple(members[unit.code])))
    return [
        GroupedRegion(unit, tuple(clusters[unit.code]))
        for unit in units.values()
        if unit.kind == UnitKind.REGION and unit.code in clusters
    ]
