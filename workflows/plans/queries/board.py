"""Builds a cycle's progress board, with a row for each unit and a column for each stage.

A cycle is one round of planning, and a unit is a province or a cluster of provinces, each with one plan (`Document`).
Each cell shows whether the stage is on time, due soon, or late by a number of working days. In the stage
"cluster_inputs", also called the intake, provinces send input to their cluster's plan.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import is_late, late_from, was_overdue_on_arrival
from saanphaen.workflows.core.database.read_cache import shared_row
from saanphaen.workflows.plans.access.visibility import NATION, Visibility
from saanphaen.workflows.plans.models import Cycle, CycleUnit, Document
from saanphaen.workflows.plans.queries.board_facts import BoardFacts, FinishedStage, read_facts
from saanphaen.workflows.plans.queries.provenance import Provenance
from saanphaen.workflows.plans.queries.skipped_decisions import SkippedDecisionView, skip_of_decision
from saanphaen.workflows.plans.rules.steps import STAGE_NAMES, PlanStage, board_stages, stages_of
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from saanphaen.workflows.plans.states import FINAL_STATES, CycleState, DocumentState, PlanLevel
from saanphaen.workflows.plans.tracking.plan_status import (
    CLUSTER_INPUTS_STAGE,
    REFUSED,
    SKIPPED_REVIEW_STATUSES,
    Pending,
)
from saanphaen.workflows.plans.tracking.progress import WorkingDays
from saanphaen.workflows.processes.definitions import stages

DUE_SOON_WORKING_DAYS = 3
"""A step is due soon if at most this many working days remain."""


class CellState(StrEnum):
    """The state of one stage of one unit."""

    NONE = "none"  # the unit has no such stage
    UPCOMING = "upcoming"
    SKIPPED = "skipped"  # the plan moved on or ended without this stage
    LEFT_OUT = "left_out"  # administrators skipped a step of this stage
    RETURNED = "returned"  # the national review is paused while the unit corrects the plan
    REFUSED = "refused"  # the national review is paused while the unit answers a rejection
    REJECTED = "rejected"  # the plan was rejected and has ended
    CLOSED = "closed"  # the cluster closed its intake early, so further input is an addendum
    ON_TIME = "on_time"
    DUE_SOON = "due_soon"
    LATE = "late"
    DONE = "done"
    DONE_LATE = "done_late"


class UnitBoardStatus(StrEnum):
    """A unit's overall status, with the most urgent first."""

    LATE = "late"
    CAME_LATE = "came_late"  # every overdue step was already overdue when it opened
    DUE_SOON = "due_soon"
    ON_TIME = "on_time"
    WAITING = "waiting"  # the unit has no open step
    REVIEW_SKIPPED = "review_skipped"  # announced, although a review step was skipped
    DONE = "done"  # a plan is in force: announced, or kept as it was
    REJECTED = "rejected"
    CANCELLED = "cancelled"


ACTIVE: Final = frozenset({CellState.LATE, CellState.DUE_SOON, CellState.ON_TIME})


@dataclass(frozen=True, slots=True)
class BoardCell:
    """One stage of one unit."""

    stage: str
    state: CellState
    due: dt.datetime | None
    working_days: int  # the days overdue, or the days remaining
    task_id: str | None
    task_name: str
    arrived_overdue: bool = False  # already overdue when it opened; `working_days` then counts from the opening
    body: str = ""  # the body that rejected the plan
    reason: str = ""  # the reason for the rejection
    skipped_step: SkippedDecisionView | None = None
    paper: Provenance | None = None  # The paper record that finished the stage, if it was done offline.


@dataclass(frozen=True, slots=True)
class BoardRow:
    """One unit of the cycle."""

    unit: str
    name: str
    level: str
    region: str
    cluster: str | None
    plan_key: str | None
    plan_state: str
    cells: tuple[BoardCell, ...]
    max_days_late: int  # the longest delay of an open step, in working days
    overall_status: UnitBoardStatus
    # The steps that the plan waits for, the most urgent first.
    pending: tuple[Pending, ...] = ()
    is_revision_waived: bool = False  # the committee has resolved not to revise the plan

    @property
    def has_skipped_review(self) -> bool:
        """Whether the plan is past the national review although a review step was skipped."""
        return self.plan_state in SKIPPED_REVIEW_STATUSES.values()

    @property
    def active(self) -> tuple[BoardCell, ...]:
        """The stages that are currently in progress."""
        return tuple(cell for cell in self.cells if cell.state in ACTIVE)


@dataclass(frozen=True, slots=True)
class Board:
    """A cycle's progress board, with its stages and one row for each unit."""

    cycle: str
    stages: tuple[PlanStage, ...]
    rows: tuple[BoardRow, ...]


def board(
    session: Session,
    cycle_code: str,
    *,
    now: dt.datetime,
    working_days: WorkingDays,
    region: str | None = None,
    cluster: str | None = None,
    visibility: Visibility | None = None,
) -> Board:
    """Return a cycle's board, limited to the visible units and optionally to one region or cluster.

    The number of queries does not depend on the number of units.

    Raises:
        PlanNotFound: There is no such cycle.
    """
    cycle = get_cycle(session, cycle_code)
    conditions = [(visibility or Visibility(NATION)).of_units()]
    if region is not None:
        conditions.append(CycleUnit.region == region)
    if cluster is not None:
        conditions.append((CycleUnit.cluster == cluster) | (CycleUnit.unit == cluster))
    is_units_plan = (Document.cycle_id == CycleUnit.cycle_id) & (Document.unit == CycleUnit.unit)
    units = select(CycleUnit, Document).outerjoin(Document, is_units_plan).order_by(CycleUnit.unit)
    units_with_plans = session.execute(units.where(CycleUnit.cycle_id == cycle.id, *conditions)).all()
    plans = list(filter(None, (plan for _unit, plan in units_with_plans)))
    facts = read_facts(session, cycle, now, working_days, plans)
    rows = [_build_row(facts, unit, with_custom_steps=True) for unit, _plan in units_with_plans]
    rows.sort(key=lambda row: (row.region, row.cluster or "", row.level))
    return Board(cycle.code, board_stages(cycle.kind), tuple(rows))


def board_row_for_plan(
    session: Session, document: Document, *, now: dt.datetime, working_days: WorkingDays
) -> BoardRow:
    """Return a plan's board row for the plan page. Custom steps are omitted, as that page gives them a stage."""
    cycle = shared_row(session, Cycle, document.cycle_id)
    unit = shared_row(session, CycleUnit, (document.cycle_id, document.unit))
    return _build_row(read_facts(session, cycle, now, working_days, [document]), unit, with_custom_steps=False)


def count_by_status(rows: Iterable[BoardRow]) -> dict[UnitBoardStatus, int]:
    """Count units by status."""
    counts = Counter(row.overall_status for row in rows)
    return {status: counts[status] for status in UnitBoardStatus}


def _build_row(facts: BoardFacts, unit: CycleUnit, *, with_custom_steps: bool) -> BoardRow:
    """Build a unit's row.

    With `with_custom_steps`, a pending step that an administrator added is shown in the stage that it delays.
    """
    document = facts.documents.get(unit.unit)
    unit_stages = {
        stage.code: stage
        for stage in stages_of(
            PlanLevel(unit.level),
            facts.cycle.kind,
            feeds_cluster=unit.feeds(facts.clusters.get(unit.cluster)) or _has_input_task(facts, document),
        )
    }
    pending = facts.pending[document.id] if document is not None else ()
    most_urgent = {step.stage: step for step in reversed(pending)}
    is_revision_waived = (
        document is not None and document.id in facts.unrevised_document_ids and document.submitted_at is None
    )
    is_revision_waived |= document is not None and document.state == DocumentState.UNCHANGED
    stage_cells: list[BoardCell] = []
    for column in board_stages(facts.cycle.kind):
        if column.code in unit_stages:
            stage_cells.append(
                _build_cell(facts, unit.unit, document, unit_stages[column.code], most_urgent.get(column.code))
            )
        else:
            stage_cells.append(
                BoardCell(column.code, CellState.NONE, due=None, working_days=0, task_id=None, task_name="")
            )
    is_cancelled = _is_cancelled(facts, document)
    has_ended = is_cancelled or is_revision_waived or (document is not None and document.state in FINAL_STATES)
    cells = _with_skipped(stage_cells, ended=has_ended)
    if with_custom_steps and (custom_step := next((step for step in pending if _is_custom_stage(step.stage)), None)):
        delayed_stage = _next_stage(cells)
        if delayed_stage not in most_urgent or pending.index(custom_step) < pending.index(most_urgent[delayed_stage]):
            cells = tuple(
                _active_cell(facts, unit.unit, unit_stages[delayed_stage], custom_step)
                if cell.stage == delayed_stage
                else cell
                for cell in cells
            )
    if unit.level == PlanLevel.PROVINCE and unit.cluster in facts.closed_clusters:
        cells = tuple(map(_with_closed_inputs, cells))
    unopened_state = DocumentState.CANCELLED if is_cancelled else DocumentState.PLANNED
    return BoardRow(
        unit=unit.unit,
        name=unit.name,
        level=unit.level,
        region=unit.region,
        cluster=unit.cluster if unit.level == PlanLevel.PROVINCE else unit.unit,
        plan_key=document.plan_key if document is not None else None,
        plan_state=facts.statuses[document.id] if document is not None else unopened_state,
        cells=cells,
        max_days_late=max((cell.working_days for cell in cells if cell.state is CellState.LATE), default=0),
        overall_status=UnitBoardStatus.CANCELLED if is_cancelled else _overall_status(facts, cells, document),
        pending=tuple(pending),
        is_revision_waived=is_revision_waived,
    )


def _is_cancelled(facts: BoardFacts, document: Document | None) -> bool:
    return document.state == DocumentState.CANCELLED if document else facts.cycle.state == CycleState.CANCELLED


def _has_input_task(facts: BoardFacts, document: Document | None) -> bool:
    """Return whether a plan has a task for input to its cluster.

    The tasks are the only evidence if the cluster is external, because it is then not a unit of the cycle.
    """
    if document is None:
        return False
    return (document.id, CLUSTER_INPUTS_STAGE) in facts.finished_stages or any(
        step.stage == CLUSTER_INPUTS_STAGE for step in facts.pending[document.id]
    )


def _is_custom_stage(stage: str) -> bool:
    return stage not in STAGE_NAMES and stage not in stages().values()


def _next_stage(cells: Sequence[BoardCell]) -> str:
    """Return the next stage, under which a custom step is shown because it delays that stage."""
    path = [cell for cell in cells if cell.state is not CellState.NONE and cell.stage != "cluster_inputs"]
    waiting_states = (CellState.UPCOMING, CellState.RETURNED, CellState.REFUSED)
    return next((cell for cell in path if cell.state in waiting_states), path[-1]).stage


def _with_closed_inputs(cell: BoardCell) -> BoardCell:
    """Mark an input that is not yet overdue as closed, because its cluster no longer waits for it."""
    has_days_left = cell.stage == "cluster_inputs" and cell.state in {CellState.ON_TIME, CellState.DUE_SOON}
    return replace(cell, state=CellState.CLOSED, working_days=0) if has_days_left else cell


def _build_cell(
    facts: BoardFacts, unit: str, document: Document | None, stage: PlanStage, pending: Pending | None
) -> BoardCell:
    if pending is not None:
        cell = _active_cell(facts, unit, stage, pending)
        if document is not None and stage.code == "review" and facts.statuses[document.id] == REFUSED:
            body, reason = facts.rejections.get(document.id, ("", ""))
            return replace(cell, body=body, reason=reason)
        return cell
    due = facts.due(stage.due_step, unit) if stage.due_step else None
    if document is not None and stage.code == "review":
        return _review_cell(facts, document, stage, due)
    finished = facts.finished_stages.get((document.id, stage.code)) if document is not None else None
    if (
        document
        and stage.code == "cluster_inputs"
        and document.inputs_closed_at
        and not (finished and finished.paper_record)
    ):
        # The tasks of this stage belong to the provinces. The cluster only waited for them.
        return _cell_from_dates(
            facts, unit, stage, due, started_at=document.opened_at, ended_at=document.inputs_closed_at
        )
    if document is not None and finished is not None and finished.is_skipped:
        skipped_step = facts.skipped_steps_by_stage.get((document.id, stage.code))
        return BoardCell(
            stage.code,
            CellState.LEFT_OUT,
            due,
            working_days=0,
            task_id=None,
            task_name=finished.name,
            skipped_step=skipped_step,
        )
    return _finished_cell(stage, due, finished) if finished is not None else _upcoming_cell(stage, due)


def _upcoming_cell(stage: PlanStage, due: dt.datetime | None) -> BoardCell:
    return BoardCell(stage.code, CellState.UPCOMING, due, working_days=0, task_id=None, task_name="")


def _finished_cell(stage: PlanStage, due: dt.datetime | None, finished: FinishedStage) -> BoardCell:
    if finished.working_days_late or finished.missed:
        return BoardCell(
            stage.code,
            CellState.DONE_LATE,
            due,
            working_days=finished.working_days_late,
            task_id=None,
            task_name=finished.name,
            paper=finished.paper_record,
        )
    return BoardCell(
        stage.code,
        CellState.DONE,
        due,
        working_days=finished.took or 0,
        task_id=None,
        task_name=finished.name,
        arrived_overdue=finished.took is not None,
        paper=finished.paper_record,
    )


def _active_cell(facts: BoardFacts, unit: str, stage: PlanStage, pending: Pending) -> BoardCell:
    due = pending.due
    since = pending.counted_from
    cell = BoardCell(
        stage.code,
        CellState.ON_TIME,
        due=None,
        working_days=0,
        task_id=pending.task_id,
        task_name=pending.name or stage.name,
    )
    if due is None or since is None:
        return cell
    if due < facts.now:
        # A step due on Friday is late at the weekend, although no working day has passed yet.
        days_late = facts.count_working_days(since, facts.now, unit)
        return replace(
            cell,
            state=CellState.LATE,
            due=due,
            working_days=days_late,
            arrived_overdue=not is_late(due, pending.since, facts.now),
        )
    days_left = facts.count_working_days(facts.now, due, unit)
    state = CellState.DUE_SOON if days_left <= DUE_SOON_WORKING_DAYS else CellState.ON_TIME
    return replace(cell, state=state, due=due, working_days=days_left)


def _review_cell(facts: BoardFacts, document: Document, stage: PlanStage, due: dt.datetime | None) -> BoardCell:
    """Return the national review's cell while no body has the plan: before or after review, or when returned."""
    if document.state == DocumentState.REJECTED or facts.statuses[document.id] == REFUSED:
        state = CellState.REJECTED if document.state == DocumentState.REJECTED else CellState.REFUSED
        body, reason = facts.rejections.get(document.id, ("", ""))
        return BoardCell(
            stage.code, state, due=None, working_days=0, task_id=None, task_name=stage.name, body=body, reason=reason
        )
    if document.state == DocumentState.RETURNED:
        return BoardCell(stage.code, CellState.RETURNED, due=None, working_days=0, task_id=None, task_name=stage.name)
    is_over = document.state == DocumentState.APPROVED or document.state in FINAL_STATES
    if not is_over or document.id not in facts.cabinet_decisions:
        return _upcoming_cell(stage, due)
    decided_at, paper = facts.cabinet_decisions[document.id]
    if skipped := facts.skipped_nationally.get(document.id):
        skipped_step = skip_of_decision(skipped, facts.skipped_steps)
        return BoardCell(
            stage.code,
            CellState.LEFT_OUT,
            due,
            working_days=0,
            task_id=None,
            task_name=stage.name,
            skipped_step=skipped_step,
        )
    submission = facts.finished_stages.get((document.id, "submission"))
    submitted_at = (
        submission.paper_record.happened_at if submission and submission.paper_record else document.submitted_at
    )
    return replace(
        _cell_from_dates(facts, document.unit, stage, due, started_at=submitted_at, ended_at=decided_at), paper=paper
    )


def _cell_from_dates(
    facts: BoardFacts,
    unit: str,
    stage: PlanStage,
    due: dt.datetime | None,
    *,
    started_at: dt.datetime | None,
    ended_at: dt.datetime,
) -> BoardCell:
    """Return the cell of a finished stage from its start and end times, instead of from its tasks."""
    days_late = (
        facts.count_working_days(late_from(due, started_at), ended_at, unit)
        if due is not None and due < ended_at
        else 0
    )
    if was_overdue_on_arrival(due, started_at):
        return BoardCell(
            stage.code, CellState.DONE, due, days_late, task_id=None, task_name=stage.name, arrived_overdue=True
        )
    state = CellState.DONE_LATE if days_late else CellState.DONE
    return BoardCell(stage.code, state, due, days_late, task_id=None, task_name=stage.name)


def _with_skipped(cells: Sequence[BoardCell], *, ended: bool) -> tuple[BoardCell, ...]:
    """Mark the stages that the plan has bypassed. Input to the cluster runs separately and may still follow."""
    not_started = (CellState.UPCOMING, CellState.NONE)
    started_indexes = [
        index for index, cell in enumerate(cells) if cell.state not in not_started and cell.stage != "cluster_inputs"
    ]
    last = len(cells) if ended else max(started_indexes, default=-1)
    return tuple(
        replace(cell, state=CellState.SKIPPED)
        if cell.state is CellState.UPCOMING and index < last and (ended or cell.stage != "cluster_inputs")
        else cell
        for index, cell in enumerate(cells)
    )


def _overall_status(facts: BoardFacts, cells: Sequence[BoardCell], document: Document | None) -> UnitBoardStatus:
    if any(cell.state is CellState.LATE and not cell.arrived_overdue for cell in cells):
        return UnitBoardStatus.LATE
    states = {cell.state for cell in cells}
    for state, status in (
        (CellState.LATE, UnitBoardStatus.CAME_LATE),
        (CellState.DUE_SOON, UnitBoardStatus.DUE_SOON),
        (CellState.ON_TIME, UnitBoardStatus.ON_TIME),
    ):
        if state in states:
            return status
    if document is None or document.state not in FINAL_STATES:
        return UnitBoardStatus.WAITING
    if facts.statuses[document.id] in SKIPPED_REVIEW_STATUSES.values():
        return UnitBoardStatus.REVIEW_SKIPPED
    return UnitBoardStatus.REJECTED if document.state == DocumentState.REJECTED else UnitBoardStatus.DONE
