"""Finds what each running plan is waiting for: a task, a timer or a message."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, select, true
from sqlalchemy.orm import Session

from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.plans.models import Cycle, Document, PlanStep
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER
from saanphaen.workflows.plans.states import FINAL_STATES, CycleState, DocumentState, PlanLevel, ReviewStage, StepState
from saanphaen.workflows.plans.tracking.incidents import find_stuck_instance

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

NATIONAL_REVIEW_PROCESS: Final = "national-review"
_CLUSTER_INPUTS_STAGE: Final = (
    "cluster_inputs"  # this stage runs in parallel to a province's plan and does not advance it
)

FindFilledPositions = Callable[[Session, Collection[str], dt.datetime], Collection[str]]
"""A function that returns which of the given positions have a holder."""


class WaitKind(StrEnum):
    """The kind of event that a plan waits for, or the reason why it is stuck."""

    TASK = "task"
    DATE = "date"
    MESSAGE = "message"
    VACANT = "vacant"  # there is a task, but nobody holds a position that may do it
    NOBODY = "nobody"  # the plan was submitted, but no body has a task for it
    INCIDENT = "incident"  # its process has stopped, and an open incident reports that
    STOPPED = "stopped"  # its process has stopped, and no incident is open


STUCK: Final = frozenset({WaitKind.VACANT, WaitKind.NOBODY, WaitKind.INCIDENT, WaitKind.STOPPED})


@dataclass(frozen=True, slots=True)
class PendingStep:
    """The step that a plan waits for. `groups` are the candidate positions of its task."""

    plan_key: str
    title: str
    unit: str
    cycle: str
    wait_kind: WaitKind
    step: str = ""
    task_id: str = ""
    groups: tuple[str, ...] = ()
    since: dt.datetime | None = None

    @property
    def is_stuck(self) -> bool:
        """Whether the plan cannot advance until something is fixed."""
        return self.wait_kind in STUCK

    @property
    def is_unreported(self) -> bool:
        """Whether the plan is stuck, and no incident says so already."""
        return self.is_stuck and self.wait_kind is not WaitKind.INCIDENT


def find_pending_steps(read: UnitOfWork, filled: FindFilledPositions, *, cycle: str | None = None) -> list[PendingStep]:
    """Return the pending step of each running plan, in one cycle or in all."""
    cycles = select(Cycle).where(Cycle.state == CycleState.ISSUED, Cycle.code == cycle if cycle else true())
    candidates_per_plan = [
        candidates
        for running_cycle in read.session.scalars(cycles).all()
        for candidates in _candidates_in_cycle(read, running_cycle)
    ]
    positions = {
        group for candidates in candidates_per_plan for pending_step in candidates for group in pending_step.groups
    }
    filled_positions = set(filled(read.session, positions, read.now)) if positions else set()
    return [_first_actionable(read, candidates, filled_positions) for candidates in candidates_per_plan]


def _candidates_in_cycle(read: UnitOfWork, cycle: Cycle) -> Iterator[Sequence[PendingStep]]:
    """Yield, for each running plan, all the pending steps that could advance it."""
    running = (Document.cycle_id == cycle.id, Document.state.not_in(FINAL_STATES))
    documents = read.session.scalars(select(Document).where(*running).order_by(Document.unit)).all()
    steps_by_plan: dict[int | None, list[PlanStep]] = {}
    for step in _open_steps(read.session, cycle, PlanStep.document_id.is_not(None)):
        steps_by_plan.setdefault(step.document_id, []).append(step)
    submitted = [plan for plan in documents if plan.state == DocumentState.SUBMITTED]
    review_steps = _review_steps_by_plan(read, cycle, submitted) if submitted else {}
    for document in documents:
        if document.state == DocumentState.SUBMITTED:
            letters = (
                open_step
                for open_step in steps_by_plan.get(document.id, ())
                if open_step.process_id == RECORD_LETTER[0]
            )
            awaited = next(letters, review_steps.get(document.plan_key))
            wait_kind = WaitKind.TASK if awaited else (_stop_reason(read, document) or WaitKind.NOBODY)
            yield [_build_pending_step(cycle, document, awaited, wait_kind)]
            continue
        steps = [
            open_step
            for open_step in steps_by_plan.get(document.id, ())
            if document.level == PlanLevel.CLUSTER or open_step.stage != _CLUSTER_INPUTS_STAGE
        ]
        if steps:
            yield [_build_pending_step(cycle, document, step, WaitKind.TASK) for step in steps]
        else:
            yield [_build_pending_step(cycle, document, None, _wait_kind_without_task(read, document))]


def _review_steps_by_plan(read: UnitOfWork, cycle: Cycle, documents: Sequence[Document]) -> Mapping[str, PlanStep]:
    """Return the task of a national body that each of these plans waits for.

    `Document.bundle` is the number of a plan's review batch, and `Cycle.gathering` is set while a batch is collected.
    """
    step_by_plan: dict[str, PlanStep] = {}
    steps = [
        open_step
        for open_step in _open_steps(read.session, cycle, PlanStep.document_id.is_(None))
        if open_step.process_id == NATIONAL_REVIEW_PROCESS
    ]
    for step in steps:
        variables = read.tasks.get(step.task_id).variables
        plan_rows = [mapping(variables.get("plan")), *rows(variables.get("plans"))]
        step_by_plan |= {text(row, "plan_key"): step for row in plan_rows}
    step_by_batch = {
        plan.bundle: step_by_plan[plan.plan_key] for plan in documents if plan.bundle and plan.plan_key in step_by_plan
    }
    for document in documents:
        if document.review_stage == ReviewStage.REGIONAL and document.bundle in step_by_batch:
            # The batch waits for another region's meeting.
            step_by_plan.setdefault(document.plan_key, step_by_batch[document.bundle])
        waits = document.review_stage == ReviewStage.AWAITED or (not document.bundle and cycle.gathering)
        if waits and steps:  # The plan is in the batch being collected, or will be in the next one.
            step_by_plan.setdefault(document.plan_key, steps[-1])
    return step_by_plan


def _open_steps(session: Session, cycle: Cycle, condition: ColumnElement[bool]) -> Sequence[PlanStep]:
    query = select(PlanStep).where(PlanStep.cycle_id == cycle.id, PlanStep.state == StepState.OPEN, condition)
    return session.scalars(query.order_by(PlanStep.id)).all()


def _stop_reason(read: UnitOfWork, document: Document) -> WaitKind | None:
    return WaitKind.INCIDENT if find_stuck_instance(read, document.plan_key) else None


def _wait_kind_without_task(read: UnitOfWork, document: Document) -> WaitKind:
    """Return what a plan without an open task waits for, judging by its instance's tokens."""
    if document.process_instance_id is None:
        return WaitKind.NOBODY
    kinds = {token.kind for token in read.instances.tokens(str(document.process_instance_id))}
    if kinds & {"timer", "job"}:
        return WaitKind.DATE
    if kinds & {"message", "signal"}:
        return WaitKind.MESSAGE
    return _stop_reason(read, document) or (WaitKind.MESSAGE if "child" in kinds else WaitKind.STOPPED)


def _build_pending_step(
    cycle: Cycle, document: Document, step: PlanStep | None, fallback_kind: WaitKind
) -> PendingStep:
    plan_fields = (document.plan_key, document.title, document.unit, cycle.code)
    if step is None:
        return PendingStep(*plan_fields, fallback_kind, since=document.submitted_at)
    groups = tuple(filter(None, step.groups.split(",")))
    return PendingStep(
        *plan_fields, wait_kind=WaitKind.TASK, step=step.name, task_id=step.task_id, groups=groups, since=step.opened_at
    )


def _first_actionable(
    read: UnitOfWork, candidates: Sequence[PendingStep], filled_positions: Collection[str]
) -> PendingStep:
    """Return the first pending step that can proceed, or else the first one marked as vacant.

    A task can proceed if one of its positions is filled or a user is named for it.
    """
    for pending_step in candidates:
        if pending_step.wait_kind is not WaitKind.TASK or any(
            group in filled_positions for group in pending_step.groups
        ):
            return pending_step
    tasks = read.tasks.named([pending_step.task_id for pending_step in candidates])
    with_named_users = (
        pending_step
        for pending_step in candidates
        if tasks[pending_step.task_id].assignee or tasks[pending_step.task_id].candidate_users
    )
    return next(with_named_users, replace(candidates[0], wait_kind=WaitKind.VACANT))
