"""Tells the rounds of a step apart. A round is one pass through a step, which is repeated when work is returned."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from saanphaen.engine import HistoryEntry, Process

WITHOUT_DECISION: Final = frozenset({None, "submit", "done"})


def is_decision(completion: HistoryEntry) -> bool:
    """Return whether a task was completed with a choice, such as to approve or to return."""
    return completion.details.get("outcome") not in WITHOUT_DECISION


def runs_side_by_side(process: Process, step_id: str) -> bool:
    """Return whether a step runs for each item of a list or for each event, so that two tasks need not be rounds."""
    step = process.elements.get(step_id)
    if step is None:
        return False
    return step.multi_instance is not None or step.triggered_by_event or runs_side_by_side(process, step.scope)
