"""Finds the blocks of parallel steps that a case can only enter through one split, and so can repeat as a whole."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Final

from saanphaen.engine import Element, ElementKind, Process, SequenceFlow, walk_from
from saanphaen.workflows.processes.rounds import is_return

_GATEWAYS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})


@dataclass(frozen=True, slots=True)
class ParallelBlock:
    """A split, its join, and the IDs of the elements on the branches between them."""

    split: Element
    join: Element
    inside: frozenset[str]

    def holds(self, flow: SequenceFlow) -> bool:
        """Return whether a flow is part of one of the branches."""
        return flow.source in self.inside | {self.split.id} and flow.target in self.inside | {self.join.id}


def is_join(element: Element) -> bool:
    """Return whether an element waits for several parallel paths."""
    return element.kind in _GATEWAYS and len(element.incoming) > 1


def parallel_blocks(process: Process) -> dict[str, ParallelBlock]:
    """Return the blocks of a process by the ID of their join."""
    splits = [step for step in process.elements.values() if step.kind in _GATEWAYS and len(step.outgoing) > 1]
    blocks = {}
    for join in filter(is_join, process.elements.values()):
        candidates = filter(None, (_block_between(process, split, join) for split in splits if split is not join))
        if block := min(candidates, key=lambda candidate: len(candidate.inside), default=None):
            blocks[join.id] = block
    return blocks


def flows_into_joins(
    process: Process, block: ParallelBlock, flow: SequenceFlow, blocks: Iterable[ParallelBlock]
) -> list[SequenceFlow]:
    """Return the flow by which a flow's branch arrives at each join that waits for it, ending with the block's own.

    Any of `blocks` that begins further along the branch is passed as a whole. The list is empty if the branch divides.
    """
    joins_by_split = {inner.split.id: inner.join for inner in blocks}

    def following(flow_id: str) -> list[str]:
        step = process.elements[process.flows[flow_id].target]
        if step.id not in block.inside or is_join(step):
            return []
        return [key for key in joins_by_split.get(step.id, step).outgoing if not is_return(process.flows[key])]

    arrivals = list[SequenceFlow]()
    onward = [flow.id]
    while not arrivals or arrivals[-1].target != block.join.id:
        reached = (process.flows[key] for key in walk_from(onward, following))
        found = [last for last in reached if block.holds(last) and is_join(process.elements[last.target])]
        if len(found) != 1 or found[0] in arrivals:
            return []
        arrivals += found
        onward = list(process.elements[found[0].target].outgoing)
        if len(onward) != 1:
            return []
    return arrivals


def _block_between(process: Process, split: Element, join: Element) -> ParallelBlock | None:
    """Return the block if every path to the join comes from the split, and every branch of the split leads there."""

    def preceding(step_id: str) -> list[str]:
        step = process.elements.get(step_id)
        if step is None or step is split:
            return []
        flows = [process.flows[flow] for flow in step.incoming]
        arriving = [flow for flow in flows if not is_return(flow)] or flows
        return [flow.source for flow in arriving] or [step.attached_to or process.id]

    reached = set(walk_from(preceding(join.id), preceding))
    is_entered_elsewhere = not reached.isdisjoint({join.id, process.id})
    branches = {process.flows[flow].target for flow in split.outgoing}
    if is_entered_elsewhere or not branches <= reached | {join.id}:
        return None
    return ParallelBlock(split, join, frozenset(reached - {split.id}))
