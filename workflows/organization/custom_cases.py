"""Matters: runs of an installation's own processes, which somebody starts for a unit and under a subject."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from workflows.organization.assignees import (
    OFFICE,
    PLANNING,
    UNIT,
    first_positions,
    kinds_of,
    roles_at_values,
    stands_alone,
)
from workflows.organization.authority import may_start
from workflows.organization.geography import NATION, clusters, province_of, provinces, regions
from workflows.organization.models import Unit
from workflows.organization.positions.capacities import Directory
from workflows.organization.roles import UnitKind, group, split_group

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from engine import Instance, Process, UnitOfWork

LONGEST_SUBJECT: Final = 120
MOST_OFFICES: Final = 2_000  # of one kind in one province
_LONGEST_UNIT: Final = 120  # subject and unit are the business key
_BETWEEN: Final = " · "


@dataclass(frozen=True, slots=True)
class Matter:
    """What somebody starts: a process, about what, in which area, and for which office of it."""

    process_id: str
    subject: str
    unit: str
    office: str = ""


def areas_for(process: Process, groups: Collection[str]) -> list[str]:
    """Return the areas for which somebody in these positions may start a process."""
    if not stands_alone(process):
        return []
    every: dict[UnitKind, Collection[str]] = {
        UnitKind.PROVINCE: provinces(),
        UnitKind.CLUSTER: clusters(),
        UnitKind.REGION: regions(),
    }
    kind, own = kinds_of(process)[UNIT], {split_group(one)[1] for one in groups}
    return [
        area
        for area in (every[kind] if kind else (NATION,))
        if any(
            may_start(groups, process, {UNIT: area, OFFICE: office})
            for office in (None, *(one for one in own if province_of(one) == area))
        )
    ]


def starters_area(process: Process, groups: Collection[str]) -> str:
    """Return the area of a case whose positions are all fixed: the one where its starter does the first task."""
    units = (split_group(one)[1] for one in first_positions(process, {}).intersection(groups))
    areas = {province_of(unit) or (unit if unit in clusters() or unit in regions() else NATION) for unit in units}
    return areas.pop() if len(areas) == 1 and not any(roles_at_values(process)) else NATION


def offices_for(session: Session, process: Process, groups: Collection[str], area: str) -> list[Unit] | None:
    """Return the offices of an area for which they may; None where the process is about no office."""
    kind = kinds_of(process)[OFFICE]
    if kind is None:
        return None
    there = select(Unit).where(Unit.parent == area, Unit.kind == kind, Unit.closed_at.is_(None))
    offices = session.scalars(there.order_by(Unit.name_order).limit(MOST_OFFICES))
    return [one for one in offices if may_start(groups, process, {UNIT: area, OFFICE: one.code})]


def start_matter(
    uow: UnitOfWork, matter: Matter, *, once: str | None = None, values: Mapping[str, object] | None = None
) -> Instance:
    """Start a run with the values that roles read, beside further `values`; the same `once` starts no second one.

    Raises:
        NotAuthorized: The actor may not.
    """
    unit = matter.unit
    if unit == NATION:
        process = uow.deployments.process(uow.deployments.latest(matter.process_id).id)
        unit = starters_area(process, Directory().groups_of(uow.session, uow.actor, uow.now))
    area = uow.session.get_one(Unit, unit)
    whose = uow.session.get_one(Unit, matter.office).name_th if matter.office else area.name_th
    subject = " ".join(matter.subject.split())
    variables: dict[str, object] = {**(values or {}), "matter": subject, UNIT: area.code, "unit_name": area.name_th}
    if matter.office:
        variables[OFFICE] = matter.office
    if area.kind in (UnitKind.PROVINCE, UnitKind.CLUSTER):
        head, desk = (
            ("governor", "province_strategy") if area.kind == UnitKind.PROVINCE else ("cluster_head", "cluster_office")
        )
        variables |= {"level": area.kind, "convener": group(head, area.code), "secretariat": group(desk, area.code)}
    return uow.instances.start(matter.process_id, variables, matter_key(subject, whose), idempotency_key=once)


def matter_key(subject: str, whose: str) -> str:
    """Return the business key under which lists show a subject with the name of its unit."""
    short = whose if len(whose) <= _LONGEST_UNIT else f"{whose[:_LONGEST_UNIT]}…"
    return f"{subject}{_BETWEEN}{short}"


def is_matter(process_id: str, business_key: str | None) -> bool:
    """Tell whether a run was started under a subject, or is part of one that was."""
    return process_id not in PLANNING and read_key(business_key or "") is not None


def is_done_by_several(process: Process, step: str) -> bool:
    """Tell whether a step is done once for each of a list: then a later answer replaces no earlier one."""
    element = process.elements.get(step)
    return element is not None and (element.multi_instance is not None or is_done_by_several(process, element.scope))


def read_key(business_key: str) -> tuple[str, str] | None:
    """Return subject and unit of a matter by its business key; None for the key of anything else."""
    subject, between, unit = business_key.rpartition(_BETWEEN)
    return (subject, unit) if between else None
