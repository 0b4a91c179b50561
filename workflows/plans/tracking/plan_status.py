"""Calculates each plan's status and what it is waiting for, for all pages, boards, lists and forms.

A plan (`Document`) waits for its own tasks, for a national body (committee), or, in a cluster, for its provinces'
input. In national review, the intake collects screened plans into a batch, whose number is `Document.bundle`. The
circular is the official letter that announces the Cabinet's result.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache
from typing import Final

from sqlalchemy import (
    ColumnElement,
    Executable,
    ScalarSelect,
    and_,
    bindparam,
    case,
    false,
    func,
    or_,
    select,
    union_all,
)
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.core.calendar import day_of, is_late_in_sql, late_from, urgency_sort_key
from saanphaen.workflows.core.fiscal_years import fiscal_year_start
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.edition_status import last_outcomes
from saanphaen.workflows.plans.models import (
    IS_CURRENT_DECISION,
    Consultation,
    Cycle,
    CycleDue,
    CycleUnit,
    Decision,
    Document,
    PlanStep,
)
from saanphaen.workflows.plans.records import CYCLE_DUES
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER
from saanphaen.workflows.plans.rules.steps import ANSWER_REJECTION_STEP, display_stage_of
from saanphaen.workflows.plans.states import (
    ACTION_SUFFIX,
    FINAL_STATES,
    NATIONAL_BODIES,
    DocumentState,
    PlanLevel,
    ReviewStage,
    StepState,
)
from saanphaen.workflows.plans.tracking.skipped_reviews import finished_with_skips

RESOLVED: Final = "resolved"  # the plan has passed the Cabinet, and its unit awaits the circular
UPCOMING: Final = "upcoming"  # the plan is announced, but its period has not started
REFUSED: Final = "refused"  # the plan was rejected and is back with its unit
DEFERRED: Final = "deferred"  # a body has postponed the plan to its next meeting
SETBACK_STATUSES: Final = (DocumentState.RETURNED.value, REFUSED, DEFERRED)
"""The statuses that every list of plans shows, because the current step does not reveal them."""
SKIPPED_REVIEW_STATUSES: Final[Mapping[str, str]] = {
    DocumentState.SUBMITTED: "skipped_awaiting_circular",
    DocumentState.APPROVED: "skipped_to_publish",
    DocumentState.ANNOUNCED: "skipped_published",
}
"""The status, by state, of a plan that is past the national review although a review step was skipped."""
REVIEW_STAGE: Final = "review"
CLUSTER_INPUTS_STAGE: Final = "cluster_inputs"
COMMENT_PERIOD_STEP: Final = "window_closes"  # the meeting is over, but the public comment period is still open

_REVIEWER_BY_STAGE: Final[Mapping[str, tuple[str, str]]] = {
    ReviewStage.AWAITED: ("central_team@TH", "central_screening"),
    ReviewStage.ARRIVED: ("central_team@TH", "central_screening"),
    ReviewStage.SCREENED: ("regional_subcommittee@{region}", "regional_review"),
    ReviewStage.REGIONAL: ("policy_committee@TH", "policy_committee"),
    ReviewStage.POLICY: ("cabinet@TH", "cabinet"),
    ReviewStage.FINAL: ("nesdc@TH", "notification"),
}
"""By review stage, the position that a submitted plan waits for and the calendar step of its deadline.

These tasks belong to the cycle, not to the plan.
"""
_OPEN_INTAKE: Final = and_(
    PlanStep.state == StepState.OPEN,
    PlanStep.document_id.is_(None),
    PlanStep.process_id == "national-review",
    PlanStep.element_id == "close_intake",
)
"""Matches an open task of closing the intake. Screened plans without a batch wait for it, not for a region."""
_AWAITS_LETTER: Final = and_(PlanStep.state == StepState.OPEN, PlanStep.process_id == RECORD_LETTER[0])
"""Matches a wait for a letter, during which it is unknown which external body has the plan or if it is late."""
_IS_NATIONAL_DECISION: Final = and_(Decision.body.in_(sorted(NATIONAL_BODIES)), IS_CURRENT_DECISION)
_OBJECTION: Final = and_(
    PlanStep.process_id.in_(("provincial-plan", "cluster-plan", "action-plan")),
    PlanStep.element_id == ANSWER_REJECTION_STEP,
    PlanStep.state == StepState.DONE,
    PlanStep.outcome == DecisionOutcome.OBJECT,
)
"""Matches the objection with which a rejected plan went back to the body."""
_TAKES_INPUTS: Final = and_(
    Document.level == PlanLevel.CLUSTER,
    Document.opened_at.is_not(None),
    Document.state.not_in(sorted(FINAL_STATES)),
    Document.inputs_closed_at.is_(None),
    ~Document.plan_key.contains(f"{ACTION_SUFFIX}/"),
)
"""The SQL equivalent of `_takes_inputs`."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Pending:
    """The most urgent wait in one stage of a plan: its own task, or a calendar `step` that others must complete."""

    stage: str
    since: dt.datetime
    due: dt.datetime | None
    task_id: str | None = None
    name: str = ""
    step: str = ""
    groups: tuple[str, ...] = ()
    count: int = 1  # the number of open tasks in the stage
    element_id: str = ""

    @property
    def counted_from(self) -> dt.datetime | None:
        """The moment from which remaining days and overdue days are counted."""
        return late_from(self.due, self.since)


def plan_statuses(session: Session, documents: Sequence[Document]) -> dict[int, str]:
    """Return each plan's status: its state, `RESOLVED`, `REFUSED`, `DEFERRED` or one of `SKIPPED_REVIEW_STATUSES`."""
    latest_outcomes = last_outcomes(session, documents)
    skipped = finished_with_skips(session, documents)
    statuses = {}
    for plan in documents:
        statuses[plan.id] = plan.state
        if plan.id in skipped:
            statuses[plan.id] = SKIPPED_REVIEW_STATUSES[plan.state]
        elif plan.state == DocumentState.SUBMITTED and plan.review_stage == ReviewStage.FINAL:
            statuses[plan.id] = RESOLVED
        elif plan.state == DocumentState.RETURNED and latest_outcomes.get(plan.id) == DecisionOutcome.REJECT:
            statuses[plan.id] = REFUSED
        elif plan.state == DocumentState.SUBMITTED and latest_outcomes.get(plan.id) == DecisionOutcome.DEFER:
            statuses[plan.id] = DEFERRED
    return statuses


def pending_steps_by_plan(
    session: Session, documents: Sequence[Document], now: dt.datetime, *, by_step: bool = False
) -> dict[int, list[Pending]]:
    """Return what plans wait for in order of urgency, with one entry for each stage or, if asked, for each step."""
    waits_by_plan: dict[int, list[Pending]] = {plan.id: [] for plan in documents}
    tasks = list(_pending_tasks(session, documents, now, by_step=by_step))
    awaiting_letter = _awaiting_letters(
        session, [plan_id for plan_id, pending in tasks if pending.stage == REVIEW_STAGE]
    )
    for plan_id, pending in (
        *tasks,
        *_waits_for_others(session, [plan for plan in documents if plan.id not in awaiting_letter]),
    ):
        waits_by_plan[plan_id].append(pending)
    plans_in_drafting = (plan for plan in documents if plan.state in {DocumentState.DRAFTING, DocumentState.RETURNED})
    if idle := [
        plan.id
        for plan in plans_in_drafting
        if all(wait.stage == CLUSTER_INPUTS_STAGE for wait in waits_by_plan[plan.id])
    ]:
        for plan_id, pending in _open_comment_periods(session, idle, now):
            waits_by_plan[plan_id].append(pending)
    for waits in waits_by_plan.values():
        waits.sort(key=lambda wait: urgency_sort_key(wait.due, wait.since, now))
    return waits_by_plan


def is_overdue(now: dt.datetime, *, arrived_in_time_only: bool = False) -> ColumnElement[bool]:
    """Return the SQL condition that a `Document` has an overdue wait, as listed by `pending_steps_by_plan`.

    With `arrived_in_time_only`, a wait counts only if it began by its due date.
    """
    task = select(PlanStep.id).where(
        PlanStep.cycle_id == Document.cycle_id,
        PlanStep.state == StepState.OPEN,
        PlanStep.document_id == Document.id,
        is_late_in_sql(PlanStep.due, PlanStep.opened_at, now) if arrived_in_time_only else PlanStep.due < now,
    )
    step = case({stage: step for stage, (_group, step) in _REVIEWER_BY_STAGE.items()}, value=Document.review_stage)
    intake_due = (
        select(func.min(PlanStep.due)).where(PlanStep.cycle_id == Document.cycle_id, _OPEN_INTAKE).scalar_subquery()
    )
    awaits_batch = and_(Document.review_stage == ReviewStage.SCREENED, Document.bundle == 0)
    review_due = func.coalesce(case((awaits_batch, intake_due)), _due_of(step))
    awaits_letter = select(PlanStep.id).where(PlanStep.document_id == Document.id, _AWAITS_LETTER).exists()
    review_overdue = and_(Document.state == DocumentState.SUBMITTED, review_due < now, ~awaits_letter)
    inputs_overdue = and_(_TAKES_INPUTS, _due_of(CLUSTER_INPUTS_STAGE) < now)
    if arrived_in_time_only:
        decided = select(func.max(Decision.at)).where(Decision.document_id == Document.id, _IS_NATIONAL_DECISION)
        objected = select(func.max(PlanStep.done_at)).where(PlanStep.document_id == Document.id, _OBJECTION)
        submitted_at = func.coalesce(Document.submitted_at, Document.opened_at)
        arrived_in_time = (
            func.coalesce(query.scalar_subquery(), submitted_at) <= review_due for query in (decided, objected)
        )
        review_overdue = and_(review_overdue, submitted_at <= review_due, *arrived_in_time)
        inputs_overdue = and_(inputs_overdue, Document.opened_at <= _due_of(CLUSTER_INPUTS_STAGE))
    return func.coalesce(
        or_(task.exists(), review_overdue, inputs_overdue), false()
    )  # A wait without a date is not late.


def _due_of(step: ColumnElement[str] | str) -> ScalarSelect[dt.datetime]:
    """Select a step's due date for a `Document`, preferring its unit's own date to the general one."""
    return (
        select(CycleDue.due)
        .where(CycleDue.cycle_id == Document.cycle_id, CycleDue.step == step)
        .where(or_(CycleDue.unit == "", CycleDue.unit == Document.unit))
        .order_by(CycleDue.unit.desc())
        .limit(1)
        .scalar_subquery()
    )


@cache
def _most_urgent_tasks_query(*, by_step: bool) -> Executable:
    """Select the most urgent open task (see `urgency_sort_key`) of each plan and stage, using the step index."""
    is_open = (PlanStep.cycle_id.in_(bindparam("cycles")), PlanStep.state == StepState.OPEN)
    due_if_late = case((is_late_in_sql(PlanStep.due, PlanStep.opened_at, bindparam("now")), PlanStep.due))
    keys = ["cycle_id", "document_id", "stage", *(["element_id"] if by_step else [])]
    columns = [getattr(PlanStep, name) for name in keys]
    stages = (
        select(
            *columns,
            func.coalesce(func.min(due_if_late), func.min(PlanStep.due)).label("due"),
            func.min(PlanStep.id).label("first"),
            func.count().label("tasks"),
        )
        .where(*is_open, PlanStep.document_id.in_(bindparam("documents")))
        .group_by(*columns)
        .subquery()
    )
    stage_step = aliased(PlanStep)
    earliest = (
        select(stage_step.id)
        .order_by(stage_step.opened_at, stage_step.id)
        .limit(1)
        .where(
            stage_step.state == StepState.OPEN,
            *(getattr(stage_step, name) == stages.c[name] for name in (*keys, "due")),
        )
    )
    return (
        select(stages, PlanStep.task_id, PlanStep.element_id, PlanStep.name, PlanStep.groups, PlanStep.opened_at)
        .join(PlanStep, PlanStep.id == func.coalesce(earliest.correlate(stages).scalar_subquery(), stages.c.first))
        .where(*is_open)
        .order_by(PlanStep.id)
    )


def _pending_tasks(
    session: Session, documents: Sequence[Document], now: dt.datetime, *, by_step: bool
) -> Iterator[tuple[int, Pending]]:
    plans = {
        "cycles": sorted({document.cycle_id for document in documents}),
        "documents": [document.id for document in documents],
    }
    for row in session.execute(_most_urgent_tasks_query(by_step=by_step), {**plans, "now": now}):
        task = {"task_id": row.task_id, "name": row.name, "element_id": row.element_id}
        task["groups"] = tuple(filter(None, row.groups.split(",")))
        stage = display_stage_of(row.stage, row.element_id)
        yield row.document_id, Pending(stage=stage, since=row.opened_at, due=row.due, count=row.tasks, **task)


def _awaiting_letters(session: Session, documents: Sequence[int]) -> set[int | None]:
    waiting = select(PlanStep.document_id).where(PlanStep.document_id.in_(documents), _AWAITS_LETTER)
    return set(session.scalars(waiting)) if documents else set()


def _waits_for_others(session: Session, documents: Sequence[Document]) -> Iterator[tuple[int, Pending]]:
    """Yield the plans' waits for other offices, namely the next national body or the members' input."""
    submitted = [document for document in documents if document.state == DocumentState.SUBMITTED]
    collecting = [document for document in documents if _takes_inputs(document)]
    cycles = {document.cycle_id for document in (*submitted, *collecting)}
    if not cycles:
        return
    dates = (row for rows in CYCLE_DUES.of_each(session, cycles).values() for row in rows)
    dues = {(row.cycle_id, row.step, row.unit): row.due for row in dates}

    def due_of(plan: Document, step: str) -> dt.datetime | None:
        return dues.get((plan.cycle_id, step, plan.unit)) or dues.get((plan.cycle_id, step, ""))

    for document in collecting:
        assert document.opened_at is not None
        yield (
            document.id,
            Pending(
                stage=CLUSTER_INPUTS_STAGE,
                since=document.opened_at,
                due=due_of(document, CLUSTER_INPUTS_STAGE),
                step=CLUSTER_INPUTS_STAGE,
            ),
        )
    if not submitted:
        return
    region_query = select(CycleUnit.cycle_id, CycleUnit.unit, CycleUnit.region).where(CycleUnit.cycle_id.in_(cycles))
    regions = {(cycle, unit): region for cycle, unit, region in session.execute(region_query)}
    last_activity = _last_review_activity(session, submitted)
    intakes = _open_intakes(session, submitted)
    for document in submitted:
        group, step = _REVIEWER_BY_STAGE[document.review_stage]
        groups = (group.format(region=regions[document.cycle_id, document.unit]),)
        since = max(
            filter(None, (document.opened_at, document.submitted_at, last_activity.get(document.id))), default=None
        )
        if since is None:
            continue
        pending = Pending(stage=REVIEW_STAGE, since=since, due=due_of(document, step), step=step, groups=groups)
        if _awaits_batch(document) and (intake := intakes.get(document.cycle_id)):
            intake_groups = tuple(intake.groups.split(","))
            pending = replace(
                pending, name=intake.name, due=intake.due or pending.due, step="central_screening", groups=intake_groups
            )
        yield document.id, pending


def _open_comment_periods(
    session: Session, documents: Sequence[int], now: dt.datetime
) -> Iterator[tuple[int, Pending]]:
    still_open = select(Consultation).where(
        Consultation.document_id.in_(documents), Consultation.window_closes_at > now
    )
    for consultation in session.scalars(still_open):
        since = consultation.window_opens_at or consultation.opened_at
        name = "ครบกำหนดรับความเห็นจากประชาชน"
        yield (
            consultation.document_id,
            Pending(
                stage="consultation",
                since=since,
                due=consultation.window_closes_at,
                step=COMMENT_PERIOD_STEP,
                name=name,
            ),
        )


def _awaits_batch(document: Document) -> bool:
    return document.review_stage == ReviewStage.SCREENED and not document.bundle


def _open_intakes(session: Session, documents: Sequence[Document]) -> dict[int, PlanStep]:
    """Return by cycle the open intake in which some of these plans wait."""
    cycles = {document.cycle_id for document in documents if _awaits_batch(document)}
    steps = session.scalars(select(PlanStep).where(PlanStep.cycle_id.in_(cycles), _OPEN_INTAKE)) if cycles else ()
    return {step.cycle_id: step for step in steps}


def _takes_inputs(document: Document) -> bool:
    """Return whether a cluster waits for its provinces' input. They send none to an action plan."""
    is_open = document.opened_at is not None and document.state not in FINAL_STATES
    is_cluster_plan = document.level == PlanLevel.CLUSTER and not document.is_action_plan
    return is_cluster_plan and is_open and document.inputs_closed_at is None


def _last_review_activity(session: Session, documents: Sequence[Document]) -> dict[int | None, dt.datetime]:
    """Return the time of each plan's latest national decision or objection."""
    ids = [document.id for document in documents]
    decided = select(Decision.document_id, Decision.at).where(Decision.document_id.in_(ids), _IS_NATIONAL_DECISION)
    objected = select(PlanStep.document_id, PlanStep.done_at).where(PlanStep.document_id.in_(ids), _OBJECTION)
    activity = union_all(decided, objected).subquery()
    return {row.document_id: row.at for row in session.execute(select(activity).order_by(activity.c.at))}


def first_day_of(document: Document, cycle: Cycle) -> dt.date:
    """Return the first day of a plan's period."""
    return fiscal_year_start(cycle.fiscal_year if document.is_action_plan else cycle.plan_from)


def status_at(status: str, first_day: dt.date, now: dt.datetime) -> str:
    """Return the status to show. An announced plan is not in force before its period starts."""
    return UPCOMING if status == DocumentState.ANNOUNCED and day_of(now) < first_day else status
