"""Steps that somebody has done in their own position while they did the work of a colleague there who was away."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import ColumnElement, and_, select
from sqlalchemy.orm import Session

from workflows.organization.models import Absence, Holding, covers
from workflows.plans.models import Step


def for_a_colleague() -> ColumnElement[bool]:
    """Return the condition that ties a step to such an absence; the substitute needs no order, so none tells of it."""
    return and_(
        Holding.position == Step.capacity,
        covers(Holding, Step.done_at),
        Absence.person_id == Holding.person_id,
        Absence.substitute_id == Step.actor,
        covers(Absence, Step.done_at),
    )


def away_during(session: Session, task_ids: Collection[str]) -> dict[str, list[str]]:
    """Return, by their tasks, for which colleagues the doers of some steps were substitutes then."""
    found: dict[str, list[str]] = {}
    wanted = (
        select(Step.task_id, Absence.person_id)
        .where(Step.task_id.in_(task_ids), for_a_colleague())
        .order_by(Absence.id)
    )
    for task_id, person in session.execute(wanted):
        found.setdefault(task_id, []).append(person)
    return found
