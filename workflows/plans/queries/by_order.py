"""The steps that were done in a position by people who only acted in it."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from sqlalchemy import ColumnElement, and_, func, select
from sqlalchemy.orm import Session

from workflows.organization.capacities import capacities_by_order
from workflows.plans.models import Cycle, Document, Step
from workflows.plans.states import StepState


@dataclass(frozen=True, slots=True)
class DoneByOrder:
    """One step that somebody has finished by an acting order."""

    name: str
    business_key: str  # of its plan, else of its cycle
    actor: str
    capacity: str
    outcome: str | None
    at: dt.datetime


def count_done_by_order(session: Session, position: str) -> int:
    """Count the steps that were done by the acting orders of a position."""
    return session.scalar(select(func.count()).select_from(Step).where(_by_order(position))) or 0


def done_by_order(
    session: Session, position: str, *, limit: int, skip: int, absence_id: int | None = None
) -> list[DoneByOrder]:
    """Return the steps that were done by the acting orders of a position, the latest first."""
    whose = func.coalesce(Document.plan_key, Cycle.code)
    found = (
        select(Step.name, whose, Step.actor, Step.capacity, Step.outcome, Step.done_at)
        .join(Cycle, Cycle.id == Step.cycle_id)
        .outerjoin(Document, Document.id == Step.document_id)
        .where(_by_order(position, absence_id))
        .order_by(Step.done_at.desc(), Step.id.desc())
    )
    return [
        DoneByOrder(name, key, actor, capacity, outcome, at)
        for name, key, actor, capacity, outcome, at in session.execute(found.offset(skip).limit(limit))
        if actor and capacity and at
    ]


def _by_order(position: str, absence_id: int | None = None) -> ColumnElement[bool]:
    return and_(Step.capacity.in_(capacities_by_order(position, absence_id=absence_id)), Step.state == StepState.DONE)
