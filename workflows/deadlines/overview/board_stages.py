"""The columns of the deadline board: the stages of a plan's path, and one for all other work."""

from __future__ import annotations

from functools import cache
from typing import Final

from saanphaen.workflows.plans.rules.steps import BOARD_STAGES, PlanStage, display_stage_of
from saanphaen.workflows.processes.definitions import stages

OTHER: Final = "other"
_REVIEW: Final = frozenset({"screening", "regional_review", "policy_committee", "cabinet"})
"""The stages of the national review, which share one column."""
_COLUMN_BY_ACTION_PLAN_STAGE: Final = {"proposals": "data_returns", "ranking": "draft"}

COLUMNS: Final = (*BOARD_STAGES, PlanStage(OTHER, "งานอื่น", ""))
_BOARD_STAGE_CODES: Final = frozenset(stage.code for stage in BOARD_STAGES)


def column_of(process_id: str, element_id: str) -> str:
    """Return the column of an element. Elements of custom processes count as other work."""
    return _columns().get((process_id, element_id), OTHER)


def elements_of(column: str) -> list[tuple[str, str]]:
    """Return the process and element IDs of a column.

    For `OTHER`, return those of all other columns instead, for the caller to exclude.
    """
    if column == OTHER:
        return sorted(element for element, element_column in _columns().items() if element_column != OTHER)
    return sorted(element for element, element_column in _columns().items() if element_column == column)


@cache
def _columns() -> dict[tuple[str, str], str]:
    columns = {
        key: "review" if stage in _REVIEW else display_stage_of(stage, key[1]) for key, stage in stages().items()
    }
    columns = {key: _COLUMN_BY_ACTION_PLAN_STAGE.get(stage, stage) for key, stage in columns.items()}
    return {element: stage for element, stage in columns.items() if stage in _BOARD_STAGE_CODES}
