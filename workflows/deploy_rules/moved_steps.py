"""Which steps a new version has moved: other steps come before them, and others after them."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from engine import Process


def moved_steps(steps: Collection[str], old: Process, new: Process) -> list[str]:
    """Return those of some steps that stand elsewhere; what was only added or taken out beside them moves nothing."""
    both = old.elements.keys() & new.elements.keys()
    return [
        step
        for step in steps
        if step in both
        and all(_beside(step, old, both, ahead=way) != _beside(step, new, both, ahead=way) for way in (True, False))
    ]


def _beside(step: str, process: Process, among: Collection[str], *, ahead: bool) -> set[str]:
    """Return the nearest of some elements after a step, or before it."""
    seen, waiting = set[str](), [step]
    while waiting:
        near = process.elements[waiting.pop()]
        flows = [process.flows[flow] for flow in (near.outgoing if ahead else near.incoming)]
        found = {flow.target if ahead else flow.source for flow in flows} - seen
        seen |= found
        waiting += [one for one in found if one not in among]
    return seen.intersection(among)
