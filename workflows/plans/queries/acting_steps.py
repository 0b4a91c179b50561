"""Finds the steps that substitutes completed in a position, under an acting order or for an absent colleague.

An acting order officially lets someone do the work of another position. A step's `capacity` is the position in which
the user acted, and also identifies the acting order if there was one.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from sqlalchemy import ColumnElement, Text, and_, func, literal, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import Absence, PositionAppointment
from saanphaen.workflows.organization.positions.capacities import capacities_by_order
from saanphaen.workflows.plans.models import Cycle, Document, PlanStep
from saanphaen.workflows.plans.queries.substitute_steps import done_as_substitute
from saanphaen.workflows.plans.states import StepState


@dataclass(frozen=True, slots=True)
class StepDoneOnBehalf:
    """A step that someone completed under an acting order or for an absent colleague."""

    name: str
    business_key: str  # the key of the step's plan, or otherwise of its cycle
    actor: str
    capacity: str
    outcome: str | None
    at: dt.datetime
    task_id: str


def count_substitute_steps(session: Session, position: str) -> int:
    """Count the steps that substitutes completed in a position."""
    return session.scalar(select(func.count()).select_from(PlanStep).where(_done_by_substitute(position))) or 0


def list_substitute_steps(
    session: Session, position: str, *, limit: int, skip: int, holder: PositionAppointment | None = None
) -> list[StepDoneOnBehalf]:
    """Return the steps that substitutes completed in a position, newest first.

    If `holder` is given, only the steps done for that appointment's holder are returned.
    """
    business_key = func.coalesce(Document.plan_key, Cycle.code)
    query = (
        select(
            PlanStep.name,
            business_key,
            PlanStep.actor,
            PlanStep.capacity,
            PlanStep.outcome,
            PlanStep.done_at,
            PlanStep.task_id,
        )
        .join(Cycle, Cycle.id == PlanStep.cycle_id)
        .outerjoin(Document, Document.id == PlanStep.document_id)
        .where(_done_by_substitute(position, holder))
        .order_by(PlanStep.done_at.desc(), PlanStep.id.desc())
    )
    return [
        StepDoneOnBehalf(name, key, actor, capacity, outcome, at, task_id)
        for name, key, actor, capacity, outcome, at, task_id in session.execute(query.offset(skip).limit(limit))
        if actor and capacity and at
    ]


def last_task_done_in_capacity(
    session: Session, capacity: str, plan_key: str, *, name: str, until: dt.datetime
) -> str | None:
    """Return the ID of a plan's last task completed in a capacity by a given time, optionally filtered by name."""
    query = (
        select(PlanStep.task_id)
        .join(Document, Document.id == PlanStep.document_id)
        .where(Document.plan_key == plan_key)
    )
    query = query.where(PlanStep.capacity == capacity, PlanStep.done_at <= until)
    if name:
        query = query.where(PlanStep.name == name)
    return session.scalar(query.order_by(PlanStep.done_at.desc(), PlanStep.id.desc()).limit(1))


def _done_by_substitute(position: str, holder: PositionAppointment | None = None) -> ColumnElement[bool]:
    """Return the SQL condition for steps that substitutes completed in a position."""
    absence_conditions = [Absence.person_id == holder.person_id] if holder else []
    as_colleague = select(Absence.id).where(done_as_substitute(), *absence_conditions).correlate(PlanStep).exists()
    acting_capacities = capacities_by_order(position, absent=holder.person_id if holder else None)
    capacities = acting_capacities.union_all(select(literal(position, Text)))  # one list, so the index is used
    conditions = [PlanStep.state == StepState.DONE]
    if holder:
        conditions.append(PlanStep.done_at >= holder.valid_from)
    return and_(PlanStep.capacity.in_(capacities), or_(PlanStep.capacity != position, as_colleague), *conditions)
