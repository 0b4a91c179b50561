"""Which steps a new version has moved: other steps come before them, and others after them."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from engine import walk_from

if TYPE_CHECKING:
    from engine import Process


def moved_steps(steps: Collection[str], old: Process, new: Process) -> list[str]:
    """Return those of some steps that stand elsewhere; what was only added or taken out beside them moves nothing."""
    both = old.elements.keys() & new.elements.keys()
    return [
        step
        for step in steps
        if step in both
        and all(beside(step, old, both, ahead=way) != beside(step, new, both, ahead=way) for way in (True, False))
    ]


def beside(step: str, process: Process, among: Collection[str], *, ahead: bool) -> set[str]:
    """Return the nearest of some elements after a step, or before it."""

    def next_to(one: str) -> list[str]:
        near = process.elements[one]
        flows = [process.flows[flow] for flow in (near.outgoing if ahead else near.incoming)]
        return [flow.target if ahead else flow.source for flow in flows]

    return set(walk_from(next_to(step), lambda one: () if one in among else next_to(one))).intersection(among)
