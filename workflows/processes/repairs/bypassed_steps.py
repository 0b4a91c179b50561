"""Reads from a repair's audit entry which steps the repair took a case past."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Final

from saanphaen.engine import Process, RepairAct, walk_from
from saanphaen.workflows.processes.rounds import is_return

_ENDING_ACTS: Final = (RepairAct.SKIP, RepairAct.LEAVE_OUT, RepairAct.DROP)


def bypassed_steps(process: Process, details: Mapping[str, Any]) -> Iterator[str]:
    """Yield the IDs of the elements that a repair has skipped, ended or moved the case over.

    Moving back bypasses nothing. A later version of the process may lack an element, which is then left out.
    """
    for step in details.get("steps", ()):
        target = step.get("to", "")
        for source in filter(process.elements.__contains__, step.get("at", ())):
            if step["act"] in _ENDING_ACTS:
                yield source
            elif target in process.elements and not _is_behind(process, target, source):
                ahead = steps_ahead(process, source, up_to=target)
                between = (other for other in ahead if other != target and target in steps_ahead(process, other))
                yield from dict.fromkeys((source, *between))


def _is_behind(process: Process, target: str, source: str) -> bool:
    """Return whether the target comes before the source. In a loop, that holds if no path to the source avoids it."""
    if source not in steps_ahead(process, target):
        return False
    if source == target or target not in steps_ahead(process, source):
        return True
    siblings = (process.elements[other] for other in process.children[process.elements[source].scope])
    starts = (element.id for element in siblings if not element.incoming and element.attached_to is None)
    return not any(source in steps_ahead(process, start, up_to=target) for start in starts)


def steps_ahead(process: Process, step_id: str, *, up_to: str = "") -> Iterator[str]:
    """Yield a step and the elements that can follow it or one of its boundary events, if nobody returns the work."""

    def following(element_id: str) -> list[str]:
        if element_id == up_to:
            return []
        element = process.elements[element_id]
        flows = (process.flows[flow] for flow in element.outgoing)
        return [*element.boundary, *(flow.target for flow in flows if not is_return(flow))]

    return walk_from([step_id], following)
