"""Finds the blocks of parallel steps that a case can only enter through one split, and so can repeat as a whole."""

from __future__ import annotations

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

    def last_flows(self, process: Process, flow: SequenceFlow) -> list[SequenceFlow]:
        """Return the flows by which the branch of a flow arrives at the join."""

        def following(flow_id: str) -> list[str]:
            target = process.flows[flow_id].target
            return list(process.elements[target].outgoing) if target in self.inside else []

        reached = set(walk_from([flow.id], following))
        return [process.flows[last] for last in self.join.incoming if last in reached]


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
