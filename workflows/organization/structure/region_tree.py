"""The country as a tree at a moment: regions, their clusters, the provinces of each."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.organization.models import ClusterMembership, Unit, covers
from workflows.organization.roles import UnitKind

_GROUPED: Final = (UnitKind.REGION, UnitKind.CLUSTER, UnitKind.PROVINCE)


@dataclass(frozen=True, slots=True)
class GroupedUnit:
    """A unit as lists name it; whole rows of a hundred units would cost each page ten times as much."""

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
    """Return all regions with their clusters and provinces as they were grouped at a moment; two questions."""
    asked = select(Unit.code, Unit.kind, Unit.name_th, Unit.name_en, Unit.parent).where(Unit.kind.in_(_GROUPED))
    units = {row.code: GroupedUnit(*row) for row in session.execute(asked.order_by(Unit.code))}
    members: dict[str, list[GroupedUnit]] = {}
    grouped = (
        select(ClusterMembership.cluster, ClusterMembership.province)
        .where(covers(ClusterMembership, at))
        .order_by(ClusterMembership.leads.desc(), ClusterMembership.province)
    )
    for cluster, province in session.execute(grouped):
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
