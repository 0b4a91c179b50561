"""Loads the data for a cycle's board, for all units at once: plans, dates, finished tasks and decisions.

The board shows the progress of each province or cluster (unit) through the stages of its plan (`Document`). A
`Provenance` describes work that was done on paper and entered later, whose lateness counts to the paper's date.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, cached_property
from typing import Final

from sqlalchemy import BindParameter, Executable, bindparam, case, exists, func, literal, null, or_, select, union_all
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.core.calendar import late_from, moment_of, was_overdue_on_arrival
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.models import Cycle, CycleUnit, Decision, Document, PaperRecordKind, PlanStep
from saanphaen.workflows.plans.queries.provenance import Provenance, provenance_for_plans
from saanphaen.workflows.plans.queries.skipped_decisions import (
    CONSULTATION,
    SkippedDecisionView,
    consultations_without_tasks,
    latest_skip_by_stage,
    skips_for_keys,
)
from saanphaen.workflows.plans.records import CYCLE_DUES, DECISIONS, STEPS
from saanphaen.workflows.plans.rules.steps import ANSWER_REJECTION_STEP
from saanphaen.workflows.plans.states import NATIONAL_BODIES, DecisionSubject, DocumentState, PlanLevel, StepState
from saanphaen.workflows.plans.tracking.plan_status import (
    SKIPPED_REVIEW_STATUSES,
    Pending,
    pending_steps_by_plan,
    plan_statuses,
)
from saanphaen.workflows.plans.tracking.progress import WorkingDays
from saanphaen.workflows.plans.tracking.skipped_reviews import skipped_decisions

_CLUSTERS: Final = (
    select(CycleUnit, Document.inputs_closed_at)
    .outerjoin(Document, (Document.cycle_id == CycleUnit.cycle_id) & (Document.unit == CycleUnit.unit))
    .where(CycleUnit.cycle_id.in_(bindparam("cycles")), CycleUnit.level == PlanLevel.CLUSTER)
)


@dataclass(frozen=True, slots=True)
class FinishedStage:
    """A summary of a stage's finished tasks: the name of the last task, and the longest delay."""

    name: str
    working_days_late: int  # the longest delay among the tasks that opened before their due date
    is_skipped: bool
    missed: bool  # a task was finished after its due date, even if no working day had passed
    took: int | None  # The longest such task, in working days, or None.
    paper_record: Provenance | None = None  # the record that finished the stage


@dataclass(frozen=True)
class BoardFacts:
    """The data from which the cells of a board are built."""

    session: Session
    cycle: Cycle
    now: dt.datetime
    working_days: WorkingDays
    # By unit.
    documents: Mapping[str, Document]
    # The plans' statuses, by document.
    statuses: Mapping[int, str]
    pending: Mapping[int, Sequence[Pending]]
    finished_stages: Mapping[tuple[int, str], FinishedStage]  # by document and stage
    due_dates: Mapping[tuple[str, str], dt.datetime]  # by step and unit; the unit "" means all units
    # When the Cabinet decided, and the letter that reported it, by document.
    cabinet_decisions: Mapping[int, tuple[dt.datetime, Provenance | None]]
    rejections: Mapping[int, tuple[str, str]]  # the body and reason of the latest rejection, by document
    closed_clusters: frozenset[str]  # the clusters that have closed their inputs
    unrevised_document_ids: frozenset[int]  # the documents that are not to be revised
    clusters: Mapping[str | None, CycleUnit]
    working_days_cache: dict[tuple[dt.datetime, dt.datetime, str], int] = field(default_factory=dict)

    @cached_property
    def skipped_steps(self) -> tuple[SkippedDecisionView, ...]:
        """The skipped steps of the plans and their cycle. They are loaded only if a cell shows one."""
        return skips_for_keys(self.session, {self.cycle.code, *(plan.plan_key for plan in self.documents.values())})

    @cached_property
    def skipped_steps_by_stage(self) -> Mapping[tuple[int, str], SkippedDecisionView]:
        """The skipped steps by document and stage."""
        return latest_skip_by_stage(self.session, list(self.documents.values()), self.skipped_steps)

    @cached_property
    def skipped_nationally(self) -> Mapping[int | None, Decision]:
        """The last national decision that was skipped, for each plan that is past its review."""
        ids = [document for document, status in self.statuses.items() if status in SKIPPED_REVIEW_STATUSES.values()]
        skipped = skipped_decisions(self.session, ids) if ids else ()
        return {decision.document_id: decision for decision in skipped if decision.body in NATIONAL_BODIES}

    def due(self, step: str, unit: str) -> dt.datetime | None:
        """Return a step's due date for a unit: the unit's own date, or otherwise the date for all units."""
        return self.due_dates.get((step, unit)) or self.due_dates.get((step, ""))

    def count_working_days(self, start: dt.datetime, end: dt.datetime, unit: str) -> int:
        """Count working days. The result is cached, because a unit's stages often share dates."""
        key = (start, end, unit)
        if key not in self.working_days_cache:
            self.working_days_cache[key] = self.working_days(self.session, start, end, unit)
        return self.working_days_cache[key]


def read_facts(
    session: Session,
    cycle: Cycle,
    now: dt.datetime,
    working_days: WorkingDays,
    documents: Sequence[Document],
) -> BoardFacts:
    """Load the board data for some plans of a cycle. The number of statements is constant."""
    ids = [document.id for document in documents]
    cycle_ids = [cycle.id]
    decisions = [row for rows in DECISIONS.of_each(session, ids).values() for row in rows if _is_on_the_board(row)]
    # Decisions from before a cancellation no longer count.
    starts = {plan.id: plan.opened_at for plan in documents if plan.state != DocumentState.CANCELLED}
    decisions = [
        row for row in decisions if row.document_id in starts and row.at >= (starts[row.document_id] or row.at)
    ]
    revision_outcomes = {row.document_id or 0: row.outcome for row in decisions if row.body != DecisionBody.CABINET}
    clusters = session.execute(_CLUSTERS, {"cycles": cycle_ids}).all()
    finished, ids_with_paper_steps = _load_finished_stages(session, cycle_ids, ids)
    papers = provenance_for_plans(session, ids_with_paper_steps)
    if papers:
        finished |= _stages_by_paper_dates(session, finished, papers, working_days)
    statuses = plan_statuses(session, documents)
    pending = pending_steps_by_plan(session, documents, now)
    dues = CYCLE_DUES.of_each(session, cycle_ids)
    reviewed = {
        row.document_id or 0: (
            moment_of(row.meeting_date, dt.time()) if row.paper_id and row.meeting_date else row.at,
            papers.get(row.paper_id or 0),
        )
        for row in decisions
        if row.body == DecisionBody.CABINET
    }
    return BoardFacts(
        session=session,
        cycle=cycle,
        now=now,
        working_days=working_days,
        documents={document.unit: document for document in documents},
        statuses=statuses,
        pending=pending,
        finished_stages=finished,
        due_dates={(row.step, row.unit): row.due for row in dues[cycle.id]},
        cabinet_decisions=reviewed,
        rejections={
            row.document_id or 0: (row.body, row.comment) for row in decisions if row.outcome == DecisionOutcome.REJECT
        },
        closed_clusters=frozenset(unit.unit for unit, closed_at in clusters if closed_at),
        unrevised_document_ids=frozenset(
            document for document, outcome in revision_outcomes.items() if outcome == DecisionOutcome.NO_CHANGE
        ),
        clusters={unit.unit: unit for unit, _closed_at in clusters},
    )


def _is_on_the_board(decision: Decision) -> bool:
    """Return whether a decision is the Cabinet's, a rejection, or on whether to revise the plan."""
    is_on_revising = decision.subject == DecisionSubject.REVIEW and decision.body != DecisionBody.CENTRAL_TEAM
    return decision.body == DecisionBody.CABINET or is_on_revising or decision.outcome == DecisionOutcome.REJECT


@cache
def _finished_stages_query() -> Executable:
    """Build the query that summarises the finished tasks by plan and stage.

    The columns become a `FinishedStage`: `late` is the longest delay, `took` the longest duration of a task that opened
    overdue, `missed` flags a missed deadline, and `missing` a skipped step that nobody did later.
    """
    documents: BindParameter[int] = bindparam("documents", expanding=True)
    plan_conditions = (
        PlanStep.cycle_id.in_(bindparam("cycles")),
        PlanStep.document_id.in_(documents),
        ~PlanStep.discarded,
    )
    completed_step = aliased(PlanStep)
    was_done_anyway = exists().where(  # the skipped step was completed later, or by someone else
        completed_step.document_id == PlanStep.document_id,
        completed_step.element_id == PlanStep.element_id,
        completed_step.state == StepState.DONE,
        or_(completed_step.id > PlanStep.id, completed_step.done_at > PlanStep.opened_at),
    )
    is_still_skipped = case((PlanStep.outcome == DecisionOutcome.SKIPPED, case((was_done_anyway, 0), else_=1)), else_=0)
    opened_overdue = PlanStep.opened_at > PlanStep.due
    finished = (
        select(
            PlanStep.document_id,
            PlanStep.stage,
            func.max(case((opened_overdue, 0), else_=PlanStep.working_days_late)).label("late"),
            func.max(case((opened_overdue, func.coalesce(PlanStep.working_days_late, 0)))).label("took"),
            func.max(
                case(((PlanStep.done_at > PlanStep.due) & (PlanStep.opened_at <= PlanStep.due), 1), else_=0)
            ).label("missed"),
            func.max(PlanStep.id).label("last"),
            func.max(is_still_skipped).label("missing"),
            func.max(PlanStep.paper_id).label("paper"),
        )
        .where(*plan_conditions, or_(PlanStep.state == StepState.DONE, PlanStep.outcome == DecisionOutcome.SKIPPED))
        .where(PlanStep.element_id != ANSWER_REJECTION_STEP)  # answering a rejection does not count as drafting
        .group_by(PlanStep.document_id, PlanStep.stage)
        .subquery()
    )
    done = select(
        *finished.c["document_id", "stage", "late", "missed"], PlanStep.name, *finished.c["missing", "took", "paper"]
    ).join(PlanStep, PlanStep.id == finished.c.last)
    skipped_consultations = consultations_without_tasks(documents).subquery()
    skipped = select(
        skipped_consultations.c.id,
        literal(CONSULTATION),
        literal(0),
        literal(0),
        skipped_consultations.c.name,
        literal(1),
        null(),
        null(),
    )
    return union_all(done, skipped)


def _load_finished_stages(
    session: Session, cycles: Sequence[int], documents: Sequence[int]
) -> tuple[dict[tuple[int, str], FinishedStage], set[int]]:
    """Return the finished stages, and the ids of the plans that have steps from paper."""
    rows = session.execute(_finished_stages_query(), {"cycles": cycles, "documents": documents})
    # Rows of skipped stages come last, so that they replace other rows for the same stage.
    sorted_rows = sorted(rows, key=lambda row: row.missing)
    stages = {
        (document_id, stage): FinishedStage(
            name=name, working_days_late=late or 0, is_skipped=bool(is_missing), missed=bool(missed), took=took
        )
        for document_id, stage, late, missed, name, is_missing, took, _paper in sorted_rows
    }
    return stages, {row.document_id for row in sorted_rows if row.paper}


def _stages_by_paper_dates(
    session: Session,
    finished: Mapping[tuple[int, str], FinishedStage],
    papers: Mapping[int, Provenance],
    working_days: WorkingDays,
) -> dict[tuple[int, str], FinishedStage]:
    """Return the stages that have paper records, with lateness counted to the date on the paper."""
    steps = _completed_steps_by_stage(session, papers.values())
    paper_stages = {}
    for key, latest in {(record.document_id, record.stage): record for record in papers.values()}.items():
        # Entering the amended draft does not change when an earlier consultation was held.
        stage_steps = [
            step for step in steps[key] if not (latest.is_before_adoption and step.element_id == "amend_draft")
        ]
        delays: list[int] = []
        durations: list[int] = []  # of the steps that were already overdue when they opened
        for step in stage_steps:
            paper = papers.get(step.paper_id or 0)
            if _ended_late(step, paper):
                figures = durations if was_overdue_on_arrival(step.due, step.opened_at) else delays
                figures.append(days_late(session, step, paper, working_days))
        is_one_of_many = latest.kind in {
            PaperRecordKind.AGENCY_REPLY,
            PaperRecordKind.FROM_MEMBER,
            PaperRecordKind.RECEIVED_EDITION,
        }
        finished_the_stage = not is_one_of_many and (not stage_steps or stage_steps[-1].paper_id == latest.id)
        as_entered = finished.get(key)
        paper_stages[key] = FinishedStage(
            name=as_entered.name if as_entered else "",
            working_days_late=max(delays, default=0),
            is_skipped=bool(as_entered and as_entered.is_skipped),
            missed=bool(delays),
            took=max(durations, default=None),
            paper_record=latest if finished_the_stage else None,
        )
    return paper_stages


def _completed_steps_by_stage(
    session: Session, papers: Collection[Provenance]
) -> defaultdict[tuple[int | None, str], list[PlanStep]]:
    """Return the completed steps in the plans and stages of some paper records, in the order of their completion."""
    stages = {record.stage for record in papers}
    steps_by_plan = STEPS.of_each(session, {record.document_id for record in papers})
    done = (step for steps in steps_by_plan.values() for step in steps if step.state == StepState.DONE)
    relevant = (
        step
        for step in done
        if not step.discarded and step.stage in stages and step.element_id != ANSWER_REJECTION_STEP
    )
    by_stage: defaultdict[tuple[int | None, str], list[PlanStep]] = defaultdict(list)
    for step in sorted(relevant, key=lambda step: (step.done_at or step.opened_at, step.id)):
        by_stage[step.document_id, step.stage].append(step)
    return by_stage


def _ended_late(step: PlanStep, paper: Provenance | None) -> bool:
    if paper:
        return paper.is_after(step.due)
    return step.due is not None and step.done_at is not None and step.done_at > step.due


def days_late(session: Session, step: PlanStep, paper: Provenance | None, working_days: WorkingDays) -> int:
    """Return how many working days late a finished step was, by the date on its paper if it has one."""
    if paper is None:
        return step.working_days_late or 0
    if step.due is None or not paper.is_after(step.due):
        return 0
    return working_days(session, late_from(step.due, step.opened_at), paper.happened_at, paper.unit)
