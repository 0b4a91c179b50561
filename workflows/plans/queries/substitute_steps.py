"""Finds steps that a person completed while covering for an absent colleague in the same position."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import ColumnElement, and_, select
from sqlalchemy.orm import Session

from workflows.organization.models import Absence, Holding, covers
from workflows.plans.models import Step


def for_a_colleague() -> ColumnElement[bool]:
    """Return the SQL condition that joins a step to an absence that the step's actor was covering.

    Such a substitute needs no acting order, so only the absence records the substitution.
    """
    return and_(
        Holding.position == Step.capacity,
        covers(Holding, Step.done_at),
        Absence.person_id == Holding.person_id,
        Absence.substitute_id == Step.actor,
        covers(Absence, Step.done_at),
    )


def away_during(session: Session, task_ids: Collection[str]) -> dict[str, list[str]]:
    """Return by task id the absent colleagues for whom the task's actor was covering."""
    colleagues: dict[str, list[str]] = {}
    query = (
        select(Step.task_id, Absence.person_id)
        .where(Step.task_id.in_(task_ids), for_a_colleague())
        .order_by(Absence.id)
    )
    for task_id, person in session.execute(query):
        colleagues.setdefault(task_id, []).append(person)
    return colleagues
