"""Reads the decisions of reviewing bodies by meeting, by cycle and by task.

A body is a national committee that reviews plans. A cycle is one round of planning, whose criteria are also decided by
these bodies.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, or_, select, true
from sqlalchemy.orm import Session

from saanphaen.workflows.core.typed_values.meeting_numbers import meeting_number
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.models import IS_CURRENT_DECISION, Cycle, CycleUnit, Decision, Document
from saanphaen.workflows.plans.queries.registers import DecisionView, decision_views
from saanphaen.workflows.plans.states import CycleState, DecisionSubject

_MAX_DECISIONS_PER_TASK: Final = 200  # more than the number of provinces and clusters
_IS_VALID: Final = IS_CURRENT_DECISION & (Decision.outcome != DecisionOutcome.RECALLED)
_JOINS_PLAN_UNIT: Final = (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit)


@dataclass(frozen=True, slots=True)
class Meeting:
    """A meeting of a body. `is_candidate` is true if the plans in question may have been decided there."""

    number: str
    day: dt.date
    is_candidate: bool


@dataclass(frozen=True, slots=True)
class ListedDecision:
    """A valid decision with its plan. A decision on the criteria has no plan."""

    decision: DecisionView
    title: str
    unit: str
    task_id: str
    instance_id: str | None  # the plan's process instance


def last_meeting(session: Session, position: str, plan_keys: Collection[str]) -> Meeting | None:
    """Return the latest meeting that a body has recorded in any running cycle, or None.

    The plans cannot have been decided at that meeting if one of them already has a decision from it, or from a later
    meeting of another body.
    """
    body, unit = split_group(position)
    in_region = CycleUnit.region == unit if body == DecisionBody.REGIONAL_SUBCOMMITTEE else true()
    decided_at_meeting = (_IS_VALID, Decision.meeting_date.is_not(None))
    plan_decisions = select(Decision).join(Document, Document.id == Decision.document_id).where(*decided_at_meeting)
    running = select(Cycle.id).where(Cycle.state == CycleState.ISSUED)
    body_decisions = plan_decisions.join(CycleUnit, _JOINS_PLAN_UNIT).where(
        Decision.cycle_id.in_(running), Decision.body == body, in_region
    )
    latest = session.scalar(body_decisions.order_by(Decision.meeting_date.desc(), Decision.id.desc()).limit(1))
    if latest is None or latest.meeting_date is None:
        return None
    at_same_meeting = (Decision.body == body) & (Decision.meeting_date == latest.meeting_date)
    conflicting = plan_decisions.where(
        Document.plan_key.in_(plan_keys), or_(at_same_meeting, Decision.meeting_date > latest.meeting_date)
    )
    return Meeting(latest.meeting_no, latest.meeting_date, is_candidate=session.scalar(conflicting.limit(1)) is None)


def plan_titles_by_meeting(session: Session, position: str, plan_keys: Collection[str]) -> dict[str, list[str]]:
    """Return, by meeting number, the titles of the given plans on which a body has already decided."""
    query = select(Decision.meeting_no, Document.title).join(Document, Document.id == Decision.document_id)
    query = query.where(Document.plan_key.in_(plan_keys), Decision.body == split_group(position)[0], _IS_VALID)
    titles_by_meeting: dict[str, dict[str, None]] = defaultdict(dict)
    for number, title in session.execute(query.order_by(Decision.id).limit(_MAX_DECISIONS_PER_TASK * len(plan_keys))):
        titles_by_meeting[meeting_number(number)][title] = None
    return {number: list(titles) for number, titles in titles_by_meeting.items() if number}


def decided_in_cycle(
    session: Session, cycle: Cycle, visibility: Visibility, *, body: DecisionBody | None, before: int | None, limit: int
) -> list[ListedDecision]:
    """Return a page of a cycle's decisions that are visible to the user, most recently recorded first."""
    conditions: list[ColumnElement[bool]] = [Decision.cycle_id == cycle.id, _IS_VALID]
    # The receipt of a "no revision" letter is not a decision.
    conditions.append(or_(Decision.body != DecisionBody.CENTRAL_TEAM, Decision.subject != DecisionSubject.REVIEW))
    conditions.append(or_(Decision.subject == DecisionSubject.CRITERIA, visibility.of_units()))
    if body is not None:
        conditions.append(Decision.body == body)
    if before is not None:
        conditions.append(Decision.id < before)
    rows = session.execute(
        select(Decision, Document.title, Document.unit, Document.process_instance_id)
        .outerjoin(Document, Document.id == Decision.document_id)
        .outerjoin(CycleUnit, _JOINS_PLAN_UNIT)
        .where(*conditions)
        .order_by(Decision.id.desc())
        .limit(limit)
    )
    return [
        ListedDecision(
            decision=decision_views([decision])[0],
            title=title or "",
            unit=unit or "",
            task_id=decision.task_id or "",
            instance_id=str(instance_id) if instance_id else None,
        )
        for decision, title, unit, instance_id in rows
    ]


def decided_in_tasks(session: Session, task_ids: Collection[str]) -> dict[str, tuple[DecisionView, ...]]:
    """Return the current versions of the decisions that each task recorded, omitting tasks with none."""
    query = select(Decision).where(Decision.task_id.in_(task_ids), IS_CURRENT_DECISION).order_by(Decision.id)
    decisions_by_task: dict[str, list[Decision]] = defaultdict(list)
    for decision in session.scalars(query.limit(_MAX_DECISIONS_PER_TASK * len(task_ids))) if task_ids else ():
        decisions_by_task[str(decision.task_id)].append(decision)
    return {task: decision_views(decisions) for task, decisions in decisions_by_task.items()}
