"""Finds the steps that substitutes completed in a position, under an acting order or for an absent colleague."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from sqlalchemy import ColumnElement, Text, and_, func, literal, or_, select
from sqlalchemy.orm import Session

from workflows.organization.models import Absence, Holding
from workflows.organization.positions.capacities import capacities_by_order
from workflows.plans.models import Cycle, Document, Step
from workflows.plans.queries.substitute_steps import for_a_colleague
from workflows.plans.states import StepState


@dataclass(frozen=True, slots=True)
class DoneByOrder:
    """A step that someone completed under an acting order or for an absent colleague."""

    name: str
    business_key: str  # the key of the step's plan, or otherwise of its cycle
    actor: str
    capacity: str
    outcome: str | None
    at: dt.datetime
    task_id: str


def count_done_by_order(session: Session, position: str) -> int:
    """Count the steps that substitutes completed in a position."""
    return session.scalar(select(func.count()).select_from(Step).where(_by_order(position))) or 0


def done_by_order(
    session: Session, position: str, *, limit: int, skip: int, holder: Holding | None = None
) -> list[DoneByOrder]:
    """Return the steps that substitutes completed in a position, newest first.

    If `holder` is given, only the steps done for that appointment's holder are returned.
    """
    business_key = func.coalesce(Document.plan_key, Cycle.code)
    query = (
        select(Step.name, business_key, Step.actor, Step.capacity, Step.outcome, Step.done_at, Step.task_id)
        .join(Cycle, Cycle.id == Step.cycle_id)
        .outerjoin(Document, Document.id == Step.document_id)
        .where(_by_order(position, holder))
        .order_by(Step.done_at.desc(), Step.id.desc())
    )
    return [
        DoneByOrder(name, key, actor, capacity, outcome, at, task_id)
        for name, key, actor, capacity, outcome, at, task_id in session.execute(query.offset(skip).limit(limit))
        if actor and capacity and at
    ]


def task_done_as(session: Session, capacity: str, plan_key: str, *, name: str, until: dt.datetime) -> str | None:
    """Return the ID of a plan's last task completed in a capacity by a given time, optionally filtered by name."""
    query = select(Step.task_id).join(Document, Document.id == Step.document_id).where(Document.plan_key == plan_key)
    query = query.where(Step.capacity == capacity, Step.done_at <= until)
    if name:
        query = query.where(Step.name == name)
    return session.scalar(query.order_by(Step.done_at.desc(), Step.id.desc()).limit(1))


def _by_order(position: str, holder: Holding | None = None) -> ColumnElement[bool]:
    """Return the SQL condition for steps that substitutes completed in a position."""
    absence_conditions = [Absence.person_id == holder.person_id] if holder else []
    as_colleague = select(Absence.id).where(for_a_colleague(), *absence_conditions).correlate(Step).exists()
    acting_capacities = capacities_by_order(position, absent=holder.person_id if holder else None)
    capacities = acting_capacities.union_all(select(literal(position, Text)))  # one list, so the index is used
    conditions = [Step.state == StepState.DONE]
    if holder:
        conditions.append(Step.done_at >= holder.valid_from)
    return and_(Step.capacity.in_(capacities), or_(Step.capacity != position, as_colleague), *conditions)
