"""Reads the decisions recorded in a task, with all versions and whether they can still be corrected."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import ColumnElement, Select, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.models import Decision, Document, PlanStep
from saanphaen.workflows.plans.states import FINAL_STATES, DecisionSubject, DocumentState, StepState

MAX_DECISION_ROWS: Final = 5_000
"""The row limit for one task. It is far more than all plans of a cycle, each corrected many times."""
_PARALLEL_STAGE: Final = "cluster_inputs"  # this stage runs independently of the decisions on a plan
_SETTLED: Final = FINAL_STATES | {DocumentState.APPROVED}


@dataclass(frozen=True, slots=True)
class RecordedDecision:
    """All versions of a decision on one plan or on the criteria. The last version is the current one."""

    document: Document | None
    versions: tuple[Decision, ...]
    is_correctable: bool  # True while nobody has acted on the decision.

    @property
    def current_version(self) -> Decision:
        """The current version."""
        return self.versions[-1]


def decisions_recorded_in_task(session: Session, task_id: str) -> list[RecordedDecision]:
    """Return the decisions that a task recorded, in order, with a fixed number of queries."""
    query = select(Decision, Document).outerjoin(Document, Document.id == Decision.document_id)
    versions: dict[Document | None, list[Decision]] = defaultdict(list)
    for decision, document in session.execute(
        query.where(Decision.task_id == task_id).order_by(Decision.id).limit(MAX_DECISION_ROWS)
    ):
        versions[document].append(decision)
    if not versions:
        return []
    advanced_plan_ids = _plans_that_advanced(session, task_id, [history[0] for history in versions.values()])
    return [
        RecordedDecision(
            document,
            tuple(history),
            is_correctable=history[0].document_id not in advanced_plan_ids
            and history[-1].paper_id is None
            and history[-1].outcome != DecisionOutcome.RECALLED
            and (document is None or document.state not in _SETTLED),
        )
        for document, history in versions.items()
    ]


def steps_after(task_id: str, decisions: Sequence[Decision], state: StepState) -> Select[PlanStep]:
    """Build the query for the steps after a task, in the plans that it decided on or else in the cycle."""
    task_step_id = select(PlanStep.id).where(PlanStep.task_id == task_id).scalar_subquery()
    same_plans = _concerns_same_plans(PlanStep, decisions)
    return select(PlanStep).where(
        PlanStep.cycle_id == decisions[0].cycle_id,
        PlanStep.state == state,
        same_plans,
        PlanStep.id > task_step_id,
        PlanStep.stage != _PARALLEL_STAGE,
    )


def _plans_that_advanced(session: Session, task_id: str, originals: Sequence[Decision]) -> set[int | None]:
    """Return the ids of the plans with a later decision or completed step. None means the criteria."""
    later = select(Decision.document_id).where(
        Decision.cycle_id == originals[0].cycle_id,
        _concerns_same_plans(Decision, originals),
        Decision.id > min(decision.id for decision in originals),
        Decision.task_id.is_distinct_from(task_id),
    )
    done = steps_after(task_id, originals, StepState.DONE).with_only_columns(PlanStep.document_id)
    return set(session.scalars(later.union(done)))


def _concerns_same_plans(table: type[PlanStep | Decision], decisions: Sequence[Decision]) -> ColumnElement[bool]:
    if decisions[0].subject == DecisionSubject.CRITERIA:
        return table.document_id.is_(None)
    return table.document_id.in_([decision.document_id for decision in decisions])
