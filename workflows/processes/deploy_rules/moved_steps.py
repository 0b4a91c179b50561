"""Finds the steps that a new version has moved, meaning that both their predecessors and successors changed."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING

from saanphaen.engine import walk_from

if TYPE_CHECKING:
    from saanphaen.engine import Process


def moved_steps(steps: Collection[str], old: Process, new: Process) -> list[str]:
    """Return the `steps` that have moved. Adding or removing a neighbour does not count as a move."""
    common_ids = old.elements.keys() & new.elements.keys()
    return [
        step
        for step in steps
        if step in common_ids
        and all(
            nearest_neighbours(step, old, common_ids, forward=is_forward)
            != nearest_neighbours(step, new, common_ids, forward=is_forward)
            for is_forward in (True, False)
        )
    ]


def nearest_neighbours(step: str, process: Process, candidate_ids: Collection[str], *, forward: bool) -> set[str]:
    """Return the nearest of `candidate_ids` after a step, or before it if `forward` is False."""

    def neighbours(element_id: str) -> list[str]:
        element = process.elements[element_id]
        flows = [process.flows[flow] for flow in (element.outgoing if forward else element.incoming)]
        return [flow.target if forward else flow.source for flow in flows]

    return set(
        walk_from(neighbours(step), lambda element_id: () if element_id in candidate_ids else neighbours(element_id))
    ).intersection(candidate_ids)
