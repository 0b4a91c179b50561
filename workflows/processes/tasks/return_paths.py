"""Follows the path that work takes when an approval returns it."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.engine import Process, SequenceFlow, walk_from
from saanphaen.workflows.processes.rounds import is_return

RETURN_GATEWAY_PREFIX: Final = "after_join"
"""The start of the ID of a gateway behind a join, which returns the work that one of the branches has objected to."""
NOTED_RETURN: Final = re.compile(r'=? ?returned_[0-9a-f]{6} = "return"')
"""The condition with which such a gateway returns the work, as in `=returned_76385e = "return"`."""


def returns_to(process: Process, approval_id: str, step_id: str) -> bool:
    """Return whether a step is the first to get the work that an approval returns."""
    return _is_among(process, step_id, _first_steps(process, approval_id))


def repeats_after_return(process: Process, approval_id: str, step_id: str) -> bool:
    """Return whether a step is done again between an approval's return and its next round."""

    def following(current: str) -> list[str]:
        return [] if current == approval_id else _next_steps(process, current)

    return _is_among(process, step_id, set(walk_from(_first_steps(process, approval_id), following)))


def tasks_ahead(process: Process, step_id: str) -> list[str]:
    """Return the user tasks that can follow a step if nobody returns the work."""
    ahead = walk_from(_next_steps(process, step_id), lambda current: _next_steps(process, current))
    return [current for current in ahead if process.elements[current].user_task is not None]


def _next_steps(process: Process, step_id: str) -> list[str]:
    return [flow.target for flow in _flows_from(process, step_id) if not is_return(flow)]


def _first_steps(process: Process, approval_id: str) -> set[str]:
    """Return the tasks and sub-processes that directly follow a return.

    A gateway whose conditions do not name the return may lead anywhere, so all of its flows count.
    """
    noted = set[str | None]()  # The variables in which a branch notes the return until its join.

    def following(current: str) -> list[str]:
        flows = _flows_from(process, current)
        if script := process.elements[current].script:
            noted.add(script.result_variable)
        if current.startswith(RETURN_GATEWAY_PREFIX):
            is_own = any(flow.condition and flow.condition.text.partition(" ")[0] in noted for flow in flows)
            return [flow.target for flow in flows if is_return(flow) == is_own]
        return [flow.target for flow in list(filter(is_return, flows)) or flows]

    def is_work(current: str) -> bool:
        return process.elements[current].user_task is not None or current in process.children

    if approval_id not in process.elements:
        return set()
    passed = walk_from(following(approval_id), lambda current: () if is_work(current) else following(current))
    return set(filter(is_work, passed))


def _flows_from(process: Process, element_id: str) -> list[SequenceFlow]:
    """Return an element's outgoing flows. The end of a sub-process continues with those of the sub-process."""
    element = process.elements[element_id]
    if not element.outgoing and element.scope in process.elements:
        return _flows_from(process, element.scope)
    return [process.flows[flow_id] for flow_id in element.outgoing]


def _is_among(process: Process, step_id: str, steps: set[str]) -> bool:
    """Return whether a step, or a sub-process around it, is one of `steps`."""
    step = process.elements.get(step_id)
    return step is not None and (step_id in steps or _is_among(process, step.scope, steps))
