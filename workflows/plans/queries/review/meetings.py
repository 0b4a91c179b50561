"""What the bodies have decided, meeting by meeting: a body's last meeting, a cycle's list, what tasks came to."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, or_, select, true
from sqlalchemy.orm import Session

from workflows.organization.bodies import Body, Outcome
from workflows.organization.roles import split_group
from workflows.plans.access.visibility import Sight
from workflows.plans.models import STANDS, Cycle, CycleUnit, Decision, Document
from workflows.plans.queries.registers import DecisionView, decision_views
from workflows.plans.rules.meeting_numbers import meeting_number
from workflows.plans.states import CycleState, Subject

_MOST_OF_A_TASK: Final = 200  # all provinces and clusters are fewer
_COUNTS: Final = STANDS & (Decision.outcome != Outcome.RECALLED)
_OF_UNIT: Final = (CycleUnit.cycle_id == Document.cycle_id) & (CycleUnit.unit == Document.unit)


@dataclass(frozen=True, slots=True)
class Meeting:
    """A meeting of a body; `can_be_it` where some plans may have been decided at it."""

    number: str
    day: dt.date
    can_be_it: bool


@dataclass(frozen=True, slots=True)
class Listed:
    """A decision that stands, with its plan; that on the criteria has none."""

    decision: DecisionView
    title: str
    unit: str
    task_id: str
    instance_id: str | None  # of the plan


def last_meeting(session: Session, position: str, plan_keys: Collection[str]) -> Meeting | None:
    """Return the latest meeting that a body has recorded in any cycle under way; None where there is none.

    Plans were not decided at it when one of them had been before it already, or was before another body after it.
    """
    body, unit = split_group(position)
    whose = CycleUnit.region == unit if body == Body.REGIONAL_SUBCOMMITTEE else true()
    held = (_COUNTS, Decision.meeting_date.is_not(None))
    of_plans = select(Decision).join(Document, Document.id == Decision.document_id).where(*held)
    running = select(Cycle.id).where(Cycle.state == CycleState.ISSUED)
    own = of_plans.join(CycleUnit, _OF_UNIT).where(Decision.cycle_id.in_(running), Decision.body == body, whose)
    last = session.scalar(own.order_by(Decision.meeting_date.desc(), Decision.id.desc()).limit(1))
    if last is None or last.meeting_date is None:
        return None
    there = (Decision.body == body) & (Decision.meeting_date == last.meeting_date)
    against = of_plans.where(Document.plan_key.in_(plan_keys), or_(there, Decision.meeting_date > last.meeting_date))
    return Meeting(last.meeting_no, last.meeting_date, can_be_it=session.scalar(against.limit(1)) is None)


def met_on(session: Session, position: str, plan_keys: Collection[str]) -> dict[str, list[str]]:
    """Return the meetings at which a body has decided on some of these plans already, each with their titles."""
    wanted = select(Decision.meeting_no, Document.title).join(Document, Document.id == Decision.document_id)
    wanted = wanted.where(Document.plan_key.in_(plan_keys), Decision.body == split_group(position)[0], _COUNTS)
    found: dict[str, dict[str, None]] = defaultdict(dict)
    for number, title in session.execute(wanted.order_by(Decision.id).limit(_MOST_OF_A_TASK * len(plan_keys))):
        found[meeting_number(number)][title] = None
    return {number: list(titles) for number, titles in found.items() if number}


def decided_in_cycle(
    session: Session, cycle: Cycle, sight: Sight, *, body: Body | None, before: int | None, limit: int
) -> list[Listed]:
    """Return a page of the decisions in a cycle that somebody sees, the last recorded first."""
    wanted: list[ColumnElement[bool]] = [Decision.cycle_id == cycle.id, _COUNTS]
    wanted.append(or_(Decision.body != Body.CENTRAL_TEAM, Decision.subject != Subject.REVIEW))  # a receipt is none
    wanted.append(or_(Decision.subject == Subject.CRITERIA, sight.of_units()))
    wanted += [Decision.body == body] if body is not None else []
    wanted += [Decision.id < before] if before is not None else []
    found = session.execute(
        select(Decision, Document.title, Document.unit, Document.process_instance_id)
        .outerjoin(Document, Document.id == Decision.document_id)
        .outerjoin(CycleUnit, _OF_UNIT)
        .where(*wanted)
        .order_by(Decision.id.desc())
        .limit(limit)
    )
    return [
        Listed(decision_views([one])[0], title or "", unit or "", one.task_id or "", str(run) if run else None)
        for one, title, unit, run in found
    ]


def decided_in_tasks(session: Session, task_ids: Collection[str]) -> dict[str, tuple[DecisionView, ...]]:
    """Return what stands of the decisions that some tasks have recorded; a task without any is missing."""
    wanted = select(Decision).where(Decision.task_id.in_(task_ids), STANDS).order_by(Decision.id)
    found: dict[str, list[Decision]] = defaultdict(list)
    for decision in session.scalars(wanted.limit(_MOST_OF_A_TASK * len(task_ids))) if task_ids else ():
        found[str(decision.task_id)].append(decision)
    return {task: decision_views(decisions) for task, decisions in found.items()}
