"""Reduces a cycle's board to the stages that the overview of a process shows, and places each unit in one of them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.plans.queries.board import ACTIVE, Board, BoardCell, BoardRow, CellState, UnitBoardStatus
from saanphaen.workflows.plans.states import PlanLevel
from saanphaen.workflows.plans.tracking.plan_status import CLUSTER_INPUTS_STAGE
from saanphaen.workflows.processes.stages.marks import overview_code

_CLUSTER_STAGES: Final[Mapping[str, str]] = {CLUSTER_INPUTS_STAGE: "data_returns", "consolidate": "draft"}
"""The stages that only a cluster's plan goes through, and the provinces' stages that run at the same time."""
_STOPPED: Final = frozenset({CellState.RETURNED, CellState.REFUSED, CellState.REJECTED})
_PASSED: Final = frozenset({CellState.DONE, CellState.DONE_LATE})


@dataclass(frozen=True, slots=True)
class UnitPosition:
    """Where a unit's plan is.

    Attributes:
        stage: The earliest stage with open work. A finished plan is in the last stage, and a cancelled one in none.
        passed: The other stages that the plan has finished.
        most_urgent: The open step that is latest or due first. It may be a province's input to its cluster, which has
            no stage of its own.
    """

    row: BoardRow
    stage: str
    passed: frozenset[str]
    most_urgent: BoardCell | None

    @property
    def is_late(self) -> bool:
        """Whether a step became overdue while the unit had it."""
        return self.row.overall_status is UnitBoardStatus.LATE


def board_columns(board: Board) -> dict[str, str]:
    """Return the codes of the stages in order, each with the calendar step at which it is due."""
    return {overview_code(stage.code): stage.due_step for stage in board.stages if stage.code not in _CLUSTER_STAGES}


def unit_position(row: BoardRow) -> UnitPosition:
    """Return the position of a board's row."""
    path = [
        cell
        for cell in row.cells
        if cell.state is not CellState.NONE and (cell.stage != CLUSTER_INPUTS_STAGE or row.level == PlanLevel.CLUSTER)
    ]
    stage = "" if row.overall_status is UnitBoardStatus.CANCELLED else _column_of(_current_cell(path))
    unfinished = {_column_of(cell) for cell in path if cell.state not in {*_PASSED, CellState.SKIPPED}}
    passed = {_column_of(cell) for cell in path if cell.state in _PASSED} - unfinished - {stage}
    return UnitPosition(row, stage, frozenset(passed), min(row.active, key=_urgency, default=None))


def _column_of(cell: BoardCell) -> str:
    return _CLUSTER_STAGES.get(cell.stage) or overview_code(cell.stage)


def _current_cell(path: list[BoardCell]) -> BoardCell:
    for states in (ACTIVE, _STOPPED, {CellState.UPCOMING}):
        if cell := next((cell for cell in path if cell.state in states), None):
            return cell
    return path[-1]


def _urgency(cell: BoardCell) -> tuple[bool, bool, bool, int]:
    is_late = cell.state is CellState.LATE
    return not is_late, cell.arrived_overdue, cell.due is None, -cell.working_days if is_late else cell.working_days
