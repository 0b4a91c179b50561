"""Finds a plan's authors, so that no head or committee secretary signs what they wrote themselves."""

from __future__ import annotations

from collections.abc import Callable, Collection
from functools import cache
from typing import Final

from sqlalchemy import ColumnElement, Select, SQLColumnExpression, Text, bindparam, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.organization.safeguards.barred_signers import includes_signer
from saanphaen.workflows.plans.editions.lifecycle import planner_group_of
from saanphaen.workflows.plans.models import Document, Edition, PlanFile, PlanStep, Sending
from saanphaen.workflows.plans.records import UNIT_PLANS
from saanphaen.workflows.plans.states import FINAL_STATES, StepState
from saanphaen.workflows.plans.tracking.progress import PLAN_OF_TASK

# Given a person's ID, returns the SQL condition that they changed an edition's content.
ChangedBy = Callable[[ColumnElement[str]], ColumnElement[bool]]

WRITING_STAGES: Final = ("draft", "consolidate", "consultation", "ranking")
"""The stages in which the drafting office writes the text that is signed next."""

_PLAN: Final = bindparam("plan", type_=Document.id.type)
_LAST_WRITER: Final = (
    select(PlanStep.actor)
    .where(PlanStep.document_id == _PLAN, PlanStep.state == StepState.DONE, PlanStep.stage.in_(WRITING_STAGES))
    .where(PlanStep.groups == bindparam("drafters"))
    .order_by(PlanStep.done_at.desc(), PlanStep.id.desc())
    .limit(1)
)


def is_own_work(capacity: SQLColumnExpression[str]) -> ColumnElement[bool]:
    """Return the condition that a change is a person's own work, and not one that they entered for their committee."""
    return ~capacity.startswith(f"{DecisionBody.PROVINCE_COMMITTEE}@") & ~capacity.startswith(
        f"{DecisionBody.CLUSTER_COMMITTEE}@"
    )


def is_author_of_task_plan(session: Session, task: Task, person: str, *, changed_by: ChangedBy) -> bool:
    """Return whether a person, in any position, wrote the plan that they would sign in a task.

    An author is anyone who created the newest or the last submitted edition, added a file or content (`changed_by`) to
    either, or completed the last writing step.
    """
    if not includes_signer(task.candidate_groups):
        return False
    plan = PLAN_OF_TASK.scalar(session.connection(), {"task": task.id})
    return plan is not None and _has_written(session, session.get_one(Document, plan), person, changed_by)


def authors_among(session: Session, unit: str, people: Collection[str], *, changed_by: ChangedBy) -> dict[str, str]:
    """Map each of these people who wrote one of the unit's running plans to that plan's title."""
    running = (plan for plan, _cycle in UNIT_PLANS.of(session, unit) if plan.state not in FINAL_STATES)
    plans = sorted(running, key=lambda plan: plan.id)
    return {
        person: plan.title for plan in plans for person in people if _has_written(session, plan, person, changed_by)
    }


@once_per_reading
def _has_written(session: Session, document: Document, person: str, changed_by: ChangedBy) -> bool:
    values = {"plan": document.id, "drafters": planner_group_of(document), "person": person}
    return bool(session.scalar(_authorship_query(changed_by), values))


@cache
def _authorship_query(changed_by: ChangedBy) -> Select[bool]:
    plan = _PLAN
    person = bindparam("person", type_=Text())
    newest = select(func.max(Edition.number)).where(Edition.document_id == plan)
    sent = select(Sending.edition_number).where(Sending.document_id == plan).order_by(Sending.id.desc()).limit(1)
    is_relevant = Edition.number.in_([newest.correlate(None).scalar_subquery(), sent.scalar_subquery()])
    added = select(PlanFile.id).where(PlanFile.edition_id == Edition.id, PlanFile.uploaded_by == person)
    began = (Edition.created_by == person) & is_own_work(Edition.capacity)
    written = began | added.where(is_own_work(PlanFile.capacity)).exists() | changed_by(person)
    wrote_edition = select(Edition.id).where(Edition.document_id == plan, is_relevant, written).exists()
    return select((_LAST_WRITER.scalar_subquery() == person) | wrote_edition)
