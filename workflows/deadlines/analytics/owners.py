"""Finds the plan, cycle and unit that an instance belongs to, which determine who may see its analytics.

It also finds the work that was done on paper and entered later, whose duration is not measured.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.places.geography import NATION, areas_or_nation
from saanphaen.workflows.deadlines.analytics.models import CaseFact
from saanphaen.workflows.deadlines.analytics.sources import InstanceRecords
from saanphaen.workflows.deadlines.overview.visibility import board_unit_of
from saanphaen.workflows.organization.assignees import UNIT_VARIABLE
from saanphaen.workflows.plans.models import Cycle, CycleUnit, Document, PaperRecord, PlanStep


@dataclass(frozen=True, slots=True)
class Owner:
    """The province, cluster, region or nation that an instance works for."""

    unit: str = NATION
    region: str = ""
    cycle_id: int | None = None


@dataclass(frozen=True, slots=True)
class PaperEntries:
    """The tasks that were recorded from paper, and the days on which a paper was entered for each cycle and unit."""

    tasks: set[str] = field(default_factory=set)
    days: set[tuple[int | None, str, dt.date]] = field(default_factory=set)


def area_of(unit: str) -> str:
    """Return the province of an office, an area itself, or the nation for any other text."""
    return board_unit_of(areas_or_nation(unit)[-1])


def task_unit(groups: Sequence[str]) -> str:
    """Return the unit of a task's first candidate group, or an empty string if it names none."""
    return groups[0].partition("@")[2] if groups else ""


class Owners:
    """Finds the owners of a batch of instances. Look up callers before the instances that they called."""

    def __init__(self, session: Session, sources: Sequence[InstanceRecords]) -> None:
        instances = [source.instance for source in sources]
        keys = {instance.business_key for instance in instances} - {None}
        callers = CaseFact.instance_id.in_({instance.parent_id for instance in instances} - {None})
        caller_facts = select(CaseFact.instance_id, CaseFact.unit, CaseFact.region, CaseFact.cycle_id).where(callers)
        self._by_instance = {
            row.instance_id: Owner(row.unit, row.region, row.cycle_id) for row in session.execute(caller_facts)
        }
        cycles = session.execute(select(Cycle.code, Cycle.id).where(Cycle.code.in_(keys)))
        self._cycles = {row.code: Owner(cycle_id=row.id) for row in cycles}
        plans = session.execute(
            select(Document.plan_key, Document.process_instance_id, Document.unit, Document.cycle_id, CycleUnit.region)
            .join(CycleUnit, (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit))
            .where(
                or_(
                    Document.plan_key.in_(keys),
                    Document.process_instance_id.in_([instance.id for instance in instances]),
                )
            )
        )
        self._plans = {
            key: Owner(row.unit, row.region, row.cycle_id)
            for row in plans
            for key in (row.plan_key, row.process_instance_id)
            if key is not None
        }

    def owner_of(self, source: InstanceRecords, task_areas: Collection[str]) -> Owner:
        """Return the owner of an instance's plan, caller or cycle, or else the unit that it names."""
        instance = source.instance
        owner = self._by_instance[instance.id] = (
            self._plans.get(instance.business_key)
            or self._plans.get(instance.id)
            or self._by_instance.get(instance.parent_id)
            or self._cycles.get(instance.business_key)
            or _named_owner(source, task_areas)
        )
        return owner


def _named_owner(source: InstanceRecords, task_areas: Collection[str]) -> Owner:
    """Use the start variable `unit`, or else the one area in which all tasks are done."""
    unit = source.history[0].details.get("variables", {}).get(UNIT_VARIABLE) if source.history else None
    if not isinstance(unit, str):
        unit = next(iter(task_areas)) if len(task_areas) == 1 else NATION
    _nation, *within = areas_or_nation(unit)
    return Owner(area_of(unit), within[0] if within else "")


def read_paper_record_tasks(session: Session, owners: Collection[Owner]) -> PaperEntries:
    """Return the tasks and days with paper records in the cycles of these owners."""
    cycles = {owner.cycle_id for owner in owners} - {None}
    if not cycles:
        return PaperEntries()
    plans = select(Document.id).where(
        Document.cycle_id.in_(cycles), Document.unit.in_({owner.unit for owner in owners})
    )
    steps = or_(PlanStep.document_id.in_(plans), PlanStep.document_id.is_(None))
    tasks = select(PlanStep.task_id).where(steps, PlanStep.paper_id.is_not(None))
    entered = select(Document.cycle_id, Document.unit, PaperRecord.entered_at).where(
        Document.id == PaperRecord.document_id, Document.id.in_(plans.correlate(None))
    )
    return PaperEntries(
        set(session.scalars(tasks)),
        {(cycle, unit, day_of(entered_at)) for cycle, unit, entered_at in session.execute(entered)},
    )
