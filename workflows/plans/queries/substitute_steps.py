"""Finds steps that a person completed while covering for an absent colleague in the same position."""

from __future__ import annotations

from collections.abc import Collection

from sqlalchemy import ColumnElement, and_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import Absence, PositionAppointment, covers
from saanphaen.workflows.plans.models import PlanStep


def done_as_substitute() -> ColumnElement[bool]:
    """Return the SQL condition that joins a step to an absence that the step's actor was covering.

    Such a substitute needs no acting order, so only the absence records the substitution.
    """
    return and_(
        PositionAppointment.position == PlanStep.capacity,
        covers(PositionAppointment, PlanStep.done_at),
        Absence.person_id == PositionAppointment.person_id,
        Absence.substitute_id == PlanStep.actor,
        covers(Absence, PlanStep.done_at),
    )


def covered_absences_by_task(session: Session, task_ids: Collection[str]) -> dict[str, list[Absence]]:
    """Return by task id the absences of the colleagues for whom the task's actor was covering."""
    absences: dict[str, list[Absence]] = {}
    query = select(PlanStep.task_id, Absence).where(PlanStep.task_id.in_(task_ids), done_as_substitute())
    for task_id, absence in session.execute(query.order_by(Absence.id)):
        absences.setdefault(task_id, []).append(absence)
    return absences
