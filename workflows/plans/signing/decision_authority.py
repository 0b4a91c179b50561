"""Checks that a statutory decision comes from a person with that authority, or from a confirmed paper record.

The authority belongs to the deciding body. A diagram or an escalation that offers its task to others does not grant it.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, DecidedByOthers
from saanphaen.workflows.core.errors import N_
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.positions.capacities import Directory, split_capacity
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.models import CycleUnit, Decision, Document, PlanStep
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER
from saanphaen.workflows.plans.states import ADVANCING_OUTCOMES, NATIONAL_BODIES, DecisionSubject
from saanphaen.workflows.processes.decision_tasks import SHIPPED_DECISIONS


class NoAuthority(DecidedByOthers):
    """Expected a person who acts for the deciding body, but the task was given to somebody else."""

    code = "no_authority"
    user_message = N_(
        "Your position has no authority for this resolution or signature. Ask an administrator to restore this step's "
        "role in the process and migrate the plan to that version."
    )


def deciding_position(session: Session, body: DecisionBody, document: Document | None) -> str:
    """Return the position that records a body's decisions on a plan, or without a plan on a cycle's criteria."""
    if document is not None and body is DecisionBody.REGIONAL_SUBCOMMITTEE:
        region = select(CycleUnit.region).filter_by(cycle_id=document.cycle_id, unit=document.unit)
        return f"{body}@{session.scalar(region)}"
    return f"{body}@{NATION if document is None or body in NATIONAL_BODIES else document.unit}"


def one_plan_per_position(session: Session, body: DecisionBody, plan_keys: Sequence[str]) -> Sequence[str]:
    """Return the plans of an agenda that are enough to check authority for all: a subcommittee has only one region."""
    if body is not DecisionBody.REGIONAL_SUBCOMMITTEE:
        return plan_keys[:1]
    join_condition = (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit)
    query = select(func.min(Document.plan_key)).join(CycleUnit, join_condition).where(Document.plan_key.in_(plan_keys))
    return session.scalars(query.group_by(CycleUnit.region)).all()


def has_authority(session: Session, step: PlanStep, position: str | None, actor: Actor, at: dt.datetime) -> bool:
    """Return whether the actor may complete a task for a position. If that is None, any person may."""
    if actor is SYSTEM:
        return False
    if position is None:
        return True
    if step.paper_id is not None:
        return position in step.groups.split(",") or (step.process_id, step.element_id) == RECORD_LETTER
    if position in Directory().groups_of(session, actor, at):
        return True
    # An engine without a staff register trusts the capacity. With a register, the policy rejects unknown people.
    return split_capacity(actor.capacity)[0] == position and session.get(Person, actor.id) is None


def ensure_may_decide(session: Session, task_id: str, element: tuple[str, str], actor: Actor, at: dt.datetime) -> None:
    """Reject an unauthorised completion of a shipped decision task, so that the task stays open for the right person.

    Raises:
        NoAuthority: The actor neither acts for the deciding body nor has a paper record.
    """
    bodies = SHIPPED_DECISIONS.get(element)
    if bodies is None or (step := session.scalar(select(PlanStep).where(PlanStep.task_id == task_id))) is None:
        return
    if step.document_id is None:
        positions = [group for group in step.groups.split(",") if split_group(group)[0] in bodies]
    else:
        positions = [
            deciding_position(session, body, session.get(Document, step.document_id)) for body in sorted(bodies)
        ]
    if not any(has_authority(session, step, position, actor, at) for position in positions):
        raise NoAuthority(
            f"Expected a person who acts for {' or '.join(sorted(bodies))}, but {actor.id!r} does not. If the diagram "
            "gives the task to another role, restore the role and migrate the instance.",
            element_id=step.element_id,
        )


def ensure_review_recorded(session: Session, document: Document, review: Mapping[str, object]) -> None:
    """Reject a review result that no national body has recorded since the plan was submitted.

    Raises:
        DecidedByOthers: There is no such decision, or a final approval does not come from the cabinet.
    """
    outcome = text(review, "outcome")
    bodies = (
        {DecisionBody.CABINET} if review.get("final") is True and outcome in ADVANCING_OUTCOMES else NATIONAL_BODIES
    )
    recorded = select(Decision.id).filter_by(document_id=document.id, subject=DecisionSubject.PLAN, outcome=outcome)
    recorded = recorded.where(Decision.body.in_(bodies))
    if document.submitted_at is not None:
        recorded = recorded.where(Decision.at >= document.submitted_at)
    if session.scalar(recorded.limit(1)) is None:
        raise DecidedByOthers(f"Expected a recorded national decision with the outcome {outcome!r}, but there is none.")
