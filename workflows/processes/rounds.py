"""Tells the rounds of a step apart. A round is one pass through a step, which is repeated when work is returned."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from saanphaen.engine import HistoryEntry, Process, SequenceFlow

WITHOUT_DECISION: Final = frozenset({None, "submit", "done"})
_NOT_RETURNED: Final = re.compile(r'!=\s*"return"|^\s*not\s*\(')  # For example, `outcome != "return"`.


def is_decision(completion: HistoryEntry) -> bool:
    """Return whether a task was completed with a choice, such as to approve or to return."""
    return completion.details.get("outcome") not in WITHOUT_DECISION


def is_return(flow: SequenceFlow) -> bool:
    """Return whether a flow's condition tests for the outcome that returns the work."""
    condition = flow.condition.text if flow.condition is not None else ""
    return '"return"' in condition and not _NOT_RETURNED.search(condition)


def runs_side_by_side(process: Process, step_id: str) -> bool:
    """Return whether a step runs for each item of a list or for each event, so that two tasks need not be rounds."""
    step = process.elements.get(step_id)
    if step is None:
        return False
    return step.multi_instance is not None or step.triggered_by_event or runs_side_by_side(process, step.scope)


def is_outdated_decision(process: Process, entry: HistoryEntry, entries: Sequence[HistoryEntry]) -> bool:
    """Return whether an entry is a decision, and every path to it passes a step that has been done since."""
    if not entry.details.get("outcome"):
        return False
    later_steps = {other.element_id for other in entries if other.kind == "task_completed" and other.seq > entry.seq}
    later_steps.discard(entry.element_id)
    flows = process.flows.values()
    reached = process.elements.keys() - {flow.target for flow in flows}
    while following := {flow.target for flow in flows if flow.source in reached} - reached - later_steps:
        reached |= following
    return entry.element_id in process.elements and entry.element_id not in reached
