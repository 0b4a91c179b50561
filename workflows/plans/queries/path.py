"""Builds the progress of one plan: its tasks, and its stages with their planned and actual dates.

The delays come from the plan's row on the cycle's progress board. A deciding body can return a plan for changes, after
which some stages are repeated. A custom step is one that an administrator added to the built-in process.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum

from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of, end_of, late_from, moment_of, was_overdue_on_arrival
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.plans.editions.edition_status import last_rejection
from saanphaen.workflows.plans.editions.required_files import SIGN_SUBMISSION_STEP
from saanphaen.workflows.plans.models import Cycle, Decision, Document, PlanStep
from saanphaen.workflows.plans.queries.board import ACTIVE, BoardCell, CellState
from saanphaen.workflows.plans.queries.board_facts import days_late
from saanphaen.workflows.plans.queries.provenance import Provenance
from saanphaen.workflows.plans.queries.skipped_decisions import SkippedDecisionView
from saanphaen.workflows.plans.records import CYCLE_DUES, DECISIONS
from saanphaen.workflows.plans.rules.steps import (
    ANSWER_POSTPONEMENT_STEP,
    ANSWER_REJECTION_STEP,
    STAGE_NAMES,
    PlanStage,
    display_stage_of,
    stages_of,
)
from saanphaen.workflows.plans.schedule.imposed_dates import last_return
from saanphaen.workflows.plans.states import FINAL_STATES, DocumentState, PlanLevel, StepState
from saanphaen.workflows.plans.tracking.progress import WorkingDays

# The stage in which provinces send input to the plan of their cluster.
CLUSTER_INPUTS_STAGE = "cluster_inputs"
REVIEW_STAGE = "review"
_STAGE_AFTER_CORRECTION = {"correct": "submission", "amend": "committee"}
"""The stage that follows each step in which a returned plan is corrected, unless the substance changes."""
_RESUBMISSION_STAGES = {"draft": True, "consultation": False, "committee": False, "submission": True}
"""The stages from a return to the next submission, and whether every returned plan goes through them."""
_LATE = frozenset({CellState.LATE, CellState.DONE_LATE})
_REPEATABLE_STAGES = frozenset({"committee", "submission", REVIEW_STAGE})


class StageState(StrEnum):
    """A plan's progress in one stage."""

    DONE = "done"
    CURRENT = "current"
    UPCOMING = "upcoming"
    SKIPPED = "skipped"  # the plan moved on without this stage
    LEFT_OUT = "left_out"  # administrators skipped a step of this stage
    REJECTED = "rejected"  # the plan was not approved, and has ended here


_REACHED = frozenset({StageState.DONE, StageState.CURRENT, StageState.LEFT_OUT})


@dataclass(frozen=True, slots=True)
class StepView:
    """A task of a plan, with its candidate groups, its dates, who completed it, and its delay in working days."""

    task_id: str
    stage: str
    name: str
    process_id: str
    element_id: str
    state: str
    groups: tuple[str, ...]
    opened_at: dt.datetime
    original_due: dt.datetime | None
    due: dt.datetime | None
    done_at: dt.datetime | None
    actor: str | None
    # The position in which the actor acted.
    capacity: str | None
    outcome: str | None
    working_days_late: int
    working_days_left: int
    # Set if the task was done on paper and entered later.
    paper_id: int | None = None
    paper_at: dt.datetime | None = None  # the date on that paper; `done_at` is the time of entry
    is_discarded: bool = False  # the plan was cancelled after the task opened

    @property
    def finished_at(self) -> dt.datetime | None:
        """When the task was actually done, by the date on its paper record if it has one."""
        return self.paper_at or self.done_at

    @property
    def came_late(self) -> bool:
        """Whether the task was already overdue when it opened. Its delay then counts from the opening."""
        return was_overdue_on_arrival(self.due, self.opened_at)


@dataclass(frozen=True, slots=True)
class Rejection:
    """The body that rejected a plan, with the date and the reason."""

    body: str
    day: dt.date
    reason: str


@dataclass(frozen=True, slots=True)
class StageView:
    """A stage of a plan, with its planned and actual dates."""

    code: str
    name: str
    state: StageState
    original_due: dt.datetime | None
    due: dt.datetime | None
    started_at: dt.datetime | None
    finished_at: dt.datetime | None
    working_days_late: int
    # The step of this stage that administrators skipped.
    skipped_step: SkippedDecisionView | None = None
    runs_until: dt.datetime | None = None  # the most urgent open step's due date; `due` is the calendar's
    # Whether the stage was already overdue when it began.
    came_late: bool = False
    set_by: str = ""  # the body that set `due` when it returned the plan
    missed: bool = False  # finished after the due date, even if no working day had passed
    may_consult_first: bool = False  # for the next stage after a return: a consultation may come first
    rejection: Rejection | None = None
    is_closed: bool = False  # the cluster no longer waits for this input
    comes_again: bool = False  # the stage was finished, but must be repeated after a return
    paper: Provenance | None = None  # the paper record that finished the stage


@dataclass(frozen=True, slots=True)
class _StageProgress:
    """A stage's progress, without regard to its due dates."""

    state: StageState
    started: dt.datetime | None = None
    finished: dt.datetime | None = None
    skipped_step: SkippedDecisionView | None = None
    rejection: Rejection | None = None


def build_stage_views(
    session: Session,
    cycle: Cycle,
    document: Document,
    steps: Sequence[StepView],
    *,
    cells: Mapping[str, BoardCell],
    is_revision_waived: bool = False,
) -> tuple[StageView, ...]:
    """Return a plan's stages in order. Each stage's delay is taken from its cell on the board."""
    stages = stages_of(
        PlanLevel(document.level),
        cycle.kind,
        feeds_cluster=CLUSTER_INPUTS_STAGE in cells and cells[CLUSTER_INPUTS_STAGE].state is not CellState.NONE,
    )
    rows = CYCLE_DUES.of(session, cycle.id)
    # A unit's own date replaces the date for all units.
    dues = {row.step: row for unit in ("", document.unit) for row in rows if row.unit == unit}
    stage_views = []
    for stage in stages:
        cell = cells[stage.code]
        progress = _stage_progress(session, document, stage, steps, cell=cell)
        due = dues.get(stage.due_step)
        stage_views.append(
            StageView(
                code=stage.code,
                name=stage.name,
                state=progress.state,
                original_due=due.original_due if due is not None else None,
                due=due.due if due is not None else None,
                started_at=progress.started,
                finished_at=progress.finished if progress.state is StageState.DONE else None,
                working_days_late=cell.working_days if cell.arrived_overdue or cell.state in _LATE else 0,
                skipped_step=progress.skipped_step,
                runs_until=cell.due if cell.state in ACTIVE else None,
                came_late=cell.arrived_overdue,
                missed=cell.state is CellState.DONE_LATE,
                rejection=progress.rejection,
                is_closed=cell.state is CellState.CLOSED,
                paper=cell.paper,
            )
        )
    return_decision = last_return(session, document) if document.submitted_at is not None else None
    stage_views = [
        _with_lateness(_with_resubmission_date(stage, steps, return_decision), steps) for stage in stage_views
    ]
    return _reopen_repeated_stages(
        _with_skipped(stage_views, ended=is_revision_waived or document.state in FINAL_STATES), steps
    )


def _reopen_repeated_stages(stages: Sequence[StageView], steps: Sequence[StepView]) -> tuple[StageView, ...]:
    """Reopen the finished stages that a returned plan must repeat."""
    stages_to_repeat: set[str] = set()
    built_in_steps = [step for step in steps if step.stage in STAGE_NAMES and step.stage != CLUSTER_INPUTS_STAGE]
    before_custom_steps = {_previous_built_in_step(step, steps) for step in _open_custom_steps(steps)}
    # If a custom step is open, the plan counts as still being at the built-in step before it.
    held_by_custom_step = [
        step for step in built_in_steps[-1:] if step in before_custom_steps and step.element_id != SIGN_SUBMISSION_STEP
    ]
    for step in (*(step for step in steps if step.state == StepState.OPEN), *held_by_custom_step):
        if step.element_id in {ANSWER_POSTPONEMENT_STEP, ANSWER_REJECTION_STEP}:
            continue  # an answer submits no edition
        if step.stage in _RESUBMISSION_STAGES:
            stages_to_repeat.add("submission")
        if step.stage == "consultation" or _STAGE_AFTER_CORRECTION.get(step.element_id) == "committee":
            stages_to_repeat.add("committee")
    return tuple(
        replace(
            stage,
            state=StageState.UPCOMING,
            finished_at=None,
            working_days_late=0,
            came_late=False,
            missed=False,
            comes_again=True,
            paper=None,
        )
        if stage.code in stages_to_repeat and stage.state is StageState.DONE
        else stage
        for stage in stages
    )


def with_custom_stages(stages: Sequence[StageView], steps: Sequence[StepView]) -> tuple[StageView, ...]:
    """Insert a stage for each open custom step, after the stages that the plan has already passed."""
    all_stages = list(stages)
    for step in _open_custom_steps(steps):
        codes = [stage.code for stage in all_stages]
        previous_step = _previous_built_in_step(step, steps)
        if step.stage in codes:
            continue  # another task of the same step has added it
        index = codes.index(previous_step.stage) if previous_step is not None and previous_step.stage in codes else 0
        while index < len(all_stages) and all_stages[index].state is not StageState.UPCOMING:
            if all_stages[index].state is StageState.CURRENT and all_stages[index].code != CLUSTER_INPUTS_STAGE:
                break
            index += 1
        custom_stage = StageView(
            code=step.stage,
            name=step.name,
            state=StageState.CURRENT,
            original_due=None,
            due=None,
            started_at=step.opened_at,
            finished_at=None,
            working_days_late=step.working_days_late,
            runs_until=step.due,
            came_late=step.came_late,
        )
        all_stages.insert(index, custom_stage)
    return tuple(all_stages)


def _open_custom_steps(steps: Sequence[StepView]) -> list[StepView]:
    return [step for step in steps if step.state == StepState.OPEN and step.stage not in STAGE_NAMES]


def _previous_built_in_step(custom_step: StepView, steps: Sequence[StepView]) -> StepView | None:
    """Return the built-in step that preceded a custom step."""
    earlier = reversed(steps[: steps.index(custom_step)])
    return next((step for step in earlier if step.stage in STAGE_NAMES and step.stage != CLUSTER_INPUTS_STAGE), None)


def _with_resubmission_date(stage: StageView, steps: Sequence[StepView], return_decision: Decision | None) -> StageView:
    """Apply the due date that a returning body set to a stage that the plan passes before resubmission."""
    if return_decision is None or return_decision.fix_by is None or stage.code not in _RESUBMISSION_STAGES:
        return stage
    is_repeated = any(
        step.stage == stage.code and (step.state == StepState.OPEN or step.opened_at > return_decision.at)
        for step in steps
    )
    return (
        replace(stage, due=end_of(return_decision.fix_by), set_by=return_decision.body)
        if is_repeated or _RESUBMISSION_STAGES[stage.code]
        else stage
    )


def _with_lateness(stage: StageView, steps: Sequence[StepView]) -> StageView:
    """Mark a finished stage that was overdue before it began, so it was neither on time nor at fault."""
    if stage.state is not StageState.DONE or stage.missed or stage.came_late or stage.paper:
        return stage
    start_times = [stage.started_at, *(step.opened_at for step in steps if step.stage == stage.code)]
    return replace(stage, came_late=any(was_overdue_on_arrival(stage.due, moment) for moment in start_times))


def next_stage(stages: Sequence[StageView], steps: Sequence[StepView]) -> StageView | None:
    """Return the next stage. After a return this can be a repeated stage, which then has no due date."""
    path = [stage for stage in stages if stage.code != CLUSTER_INPUTS_STAGE]
    by_code = {stage.code: stage for stage in path}
    open_steps = [step for step in steps if step.state == StepState.OPEN and step.stage in by_code]
    for step in open_steps:
        if step.element_id in _STAGE_AFTER_CORRECTION:
            return replace(by_code[_STAGE_AFTER_CORRECTION[step.element_id]], due=None, may_consult_first=True)
        if step.element_id == ANSWER_REJECTION_STEP:
            return None  # the next stage depends on the answer
    current_index = max((path.index(by_code[step.stage]) for step in open_steps), default=len(path))
    following = path[current_index + 1] if current_index + 1 < len(path) else None
    if (
        following is not None
        and following.code in _REPEATABLE_STAGES
        and (following.comes_again or following.state in _REACHED)
    ):
        return replace(following, due=None)
    upcoming = next((stage for stage in path if stage.state is StageState.UPCOMING), None)
    return replace(upcoming, due=None) if upcoming is not None and upcoming.comes_again and not open_steps else upcoming


def step_view(
    session: Session,
    step: PlanStep,
    unit: str,
    *,
    now: dt.datetime,
    working_days: WorkingDays,
    paper: Provenance | None = None,
) -> StepView:
    """Return a task of a plan with its lateness up to now, or up to when it was done."""
    is_open = step.state == StepState.OPEN
    days_overdue = days_late(session, step, paper, working_days)
    days_left = 0
    if is_open and step.due is not None:
        days_overdue = working_days(session, late_from(step.due, step.opened_at), now, unit)
        days_left = working_days(session, now, step.due, unit)
    return StepView(
        task_id=step.task_id,
        stage=display_stage_of(step.stage, step.element_id),
        name=step.name,
        process_id=step.process_id,
        element_id=step.element_id,
        state=step.state,
        groups=tuple(filter(None, step.groups.split(","))),
        opened_at=step.opened_at,
        original_due=step.original_due,
        # Late entry of work that was done on paper in time is not a delay.
        due=step.due if paper is None or paper.is_after(step.due) else None,
        done_at=step.done_at,
        actor=step.actor,
        capacity=step.capacity,
        outcome=step.outcome,
        working_days_late=days_overdue,
        working_days_left=days_left,
        paper_id=step.paper_id,
        is_discarded=step.discarded,
        paper_at=paper.happened_at if paper else None,
    )


def _stage_progress(
    session: Session,
    document: Document,
    stage: PlanStage,
    steps: Sequence[StepView],
    *,
    cell: BoardCell,
) -> _StageProgress:
    if stage.code == REVIEW_STAGE:
        if open_answers := [
            step for step in steps if step.element_id == ANSWER_REJECTION_STEP and step.state == StepState.OPEN
        ]:
            return _StageProgress(StageState.CURRENT, open_answers[0].opened_at)
        return _review_progress(session, document, cell)
    if stage.code == CLUSTER_INPUTS_STAGE and document.level == PlanLevel.CLUSTER and cell.paper is None:
        return _intake_progress(document)
    stage_steps = [step for step in steps if step.stage == stage.code and not step.is_discarded]
    started = min((step.opened_at for step in stage_steps), default=None)
    is_consulting = stage.code == "consultation" and cell.state in ACTIVE
    if is_consulting or any(step.state == StepState.OPEN for step in stage_steps):
        return _StageProgress(StageState.CURRENT, started)
    if cell.skipped_step is not None:
        return _StageProgress(StageState.LEFT_OUT, started, skipped_step=cell.skipped_step)
    ends = [cell.paper.happened_at] if cell.paper else [step.finished_at for step in stage_steps if step.finished_at]
    finished = max(ends, default=None)
    return _StageProgress(StageState.DONE if stage_steps or cell.paper else StageState.UPCOMING, started, finished)


def _review_progress(session: Session, document: Document, cell: BoardCell) -> _StageProgress:
    """Return the progress of the national review. Its tasks belong to the cycle, and the Cabinet ends it."""
    if document.state == DocumentState.SUBMITTED:
        return _StageProgress(StageState.CURRENT, document.submitted_at)
    if document.state == DocumentState.REJECTED:
        return _StageProgress(StageState.REJECTED, document.submitted_at, rejection=_rejection(session, document))
    if document.state != DocumentState.APPROVED and document.state not in FINAL_STATES:
        return _StageProgress(StageState.UPCOMING)
    cabinet_decision = next(
        (row for row in reversed(DECISIONS.of(session, document.id)) if row.body == DecisionBody.CABINET), None
    )
    if cabinet_decision is not None:
        state = StageState.LEFT_OUT if cell.state is CellState.LEFT_OUT else StageState.DONE
        decided_at = (
            moment_of(cabinet_decision.meeting_date, dt.time())
            if cabinet_decision.paper_id and cabinet_decision.meeting_date
            else cabinet_decision.at
        )
        return _StageProgress(state, document.submitted_at, decided_at, cell.skipped_step)
    return _StageProgress(StageState.UPCOMING)


def _rejection(session: Session, document: Document) -> Rejection | None:
    last = last_rejection(session, document)
    return Rejection(last.body, last.meeting_date or day_of(last.at), last.comment) if last is not None else None


def _intake_progress(document: Document) -> _StageProgress:
    """Return the progress of a cluster's intake, which waits for its provinces' messages and has no task."""
    if document.inputs_closed_at is not None:
        return _StageProgress(StageState.DONE, document.opened_at, document.inputs_closed_at)
    if document.opened_at is None or document.state in FINAL_STATES:
        return _StageProgress(StageState.UPCOMING)
    return _StageProgress(StageState.CURRENT, document.opened_at)


def _with_skipped(stages: Sequence[StageView], *, ended: bool) -> tuple[StageView, ...]:
    """Mark the stages that the plan has bypassed. Input to the cluster runs separately and may still follow."""
    started_indexes = [
        index
        for index, stage in enumerate(stages)
        if stage.state is not StageState.UPCOMING and stage.code != CLUSTER_INPUTS_STAGE
    ]
    last = len(stages) if ended else max(started_indexes, default=-1)
    return tuple(
        replace(stage, state=StageState.SKIPPED)
        if stage.state is StageState.UPCOMING and index < last and (ended or stage.code != CLUSTER_INPUTS_STAGE)
        else stage
        for index, stage in enumerate(stages)
    )
