"""Finds how the elements of one diagram follow each other: the usual path, rework, returns and parallel branches.

A move is forward if it leads to an element that comes later in reading order. Rework is an element from which no
forward moves reach an end, such as the correction of a returned draft.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from typing import Final

from saanphaen.engine import Element, ElementKind, Process, walk_from
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph
from saanphaen.workflows.processes.stages.reading_order import reading_order

_WAITS: Final = frozenset({ElementKind.RECEIVE_TASK, ElementKind.EVENT_BASED_GATEWAY})
_CHOICES: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.EVENT_BASED_GATEWAY})


class Routes:
    """The routes through a process, which need not be valid. Its own ID stands for its start."""

    def __init__(self, process: Process) -> None:
        self._process = process
        self._graph = ProcessGraph(process)
        self.position = {element_id: index for index, element_id in enumerate(reading_order(process))}
        self._later: dict[str, set[str]] = {}
        for element_id in reversed(self.position):
            self._later[element_id] = {element_id}.union(*(self._later[key] for key in self._forward(element_id)))
        self._ends = {element_id for element_id in self.position if not self._moves(element_id)}

    def leads_to(self, earlier: str, later: str) -> bool:
        """Return whether forward moves lead from one element to another."""
        return later in self._later[earlier]

    def is_rework(self, element_id: str) -> bool:
        """Return whether a case can go on from an element only by going back."""
        return self._ends.isdisjoint(self._later[element_id])

    def are_parallel(self, first: str, second: str) -> bool:
        """Return whether two elements are on different branches of a parallel split."""
        if self.leads_to(first, second) or self.leads_to(second, first):
            return False
        elements = self._process.elements.values()
        splits = (element.id for element in elements if element.kind is ElementKind.PARALLEL_GATEWAY)
        return any(
            {(True, False), (False, True)}
            <= {(self.leads_to(branch, first), self.leads_to(branch, second)) for branch in self._forward(split)}
            for split in splits
        )

    def are_parallel_until_join(self, first: str, second: str) -> bool:
        """Return whether two elements are on parallel branches, and a later parallel gateway waits for both."""
        shared = (self._process.elements[key] for key in self._later[first] & self._later[second])
        is_joined = any(step.kind is ElementKind.PARALLEL_GATEWAY and len(step.incoming) > 1 for step in shared)
        return is_joined and self.are_parallel(first, second)

    def next_steps(self, source: str, steps: Collection[str]) -> set[str]:
        """Return the `steps` to which an element leads with no other step and no wait for a message between them."""

        def onward(element_id: str) -> Sequence[str]:
            is_stop = element_id in steps or self._process.elements[element_id].kind in _WAITS
            return () if is_stop else self._moves(element_id)

        return {element_id for element_id in walk_from(self._moves(source), onward) if element_id in steps}

    def return_targets(self, source: str, steps: Collection[str]) -> list[str]:
        """Return the other `steps` to which a step can send the work back instead of passing it on."""
        if self.is_rework(source):
            return []
        targets = sorted(self.next_steps(source, steps) - {source}, key=self.position.__getitem__)
        return [key for key in targets if self.is_rework(key) or self.position[key] < self.position[source]]

    def usual_path(self, stage_starts: Collection[str], steps: Collection[str], required: Collection[str]) -> set[str]:
        """Return the elements that a case passes if no exception applies.

        An event sub-process is an exception, unless it is among `stage_starts`. Of two branches that each have
        `steps` and never meet, neither is usual, unless the default one has a `required` step.
        """

        def onward(element_id: str) -> list[str]:
            elements = (self._process.elements[key] for key in self._usual_moves(element_id, steps, required))
            return [step.id for step in elements if not step.triggered_by_event or step.id in stage_starts]

        return set(walk_from([self._process.id], onward))

    def _usual_moves(self, element_id: str, steps: Collection[str], required: Collection[str]) -> Sequence[str]:
        element = self._process.elements.get(element_id)
        if element is None:
            return self._moves(element_id)
        if element.ad_hoc is not None:
            return [key for key in self._moves(element_id) if self._process.elements[key].scope != element_id]
        flows = [self._process.flows[flow] for flow in element.outgoing]
        if element.kind not in _CHOICES and not any(flow.condition for flow in flows):
            return self._moves(element_id)
        unconditional = {flow.target for flow in flows if not flow.condition and flow.id != element.default_flow}
        certain = [key for key in self._moves(element_id) if key in unconditional]
        return certain if certain and element.kind not in _CHOICES else self._usual_choice(element, steps, required)

    def _usual_choice(self, gateway: Element, steps: Collection[str], required: Collection[str]) -> list[str]:
        """Return the only branch that goes on, or the default one, or else the element at which the branches meet."""
        branches = [key for key in self._forward(gateway.id) if not self.is_rework(key)]
        if len(branches) <= 1:
            return branches
        default = self._process.flows.get(gateway.default_flow or "")
        if default is not None and default.target in branches:
            usual = default.target
            is_optional = self._later[usual].isdisjoint(required)
            if not any(
                self._are_alternatives(usual, branch) or (is_optional and self._end_apart(usual, branch, steps))
                for branch in branches
            ):
                return [usual]
        shared = set.intersection(*(self._later[branch] for branch in branches))
        return sorted(shared, key=self.position.__getitem__)[:1]

    def _are_alternatives(self, first: str, second: str) -> bool:
        """Return whether two branches each have work of their own, and then meet."""
        if self.leads_to(first, second) or self.leads_to(second, first):
            return False
        return not self._later[first].isdisjoint(self._later[second])

    def _end_apart(self, first: str, second: str, steps: Collection[str]) -> bool:
        """Return whether two branches each have `steps` of their own and share none, even after a return."""
        first_steps, second_steps = (set(walk_from([key], self._moves)).intersection(steps) for key in (first, second))
        return bool(first_steps and second_steps) and first_steps.isdisjoint(second_steps)

    def _moves(self, element_id: str) -> list[str]:
        """Return where a case goes from an element, unless a boundary event interrupts it."""
        targets = (self._process.elements.get(key) for key in self._graph.successors_of(element_id))
        return list(dict.fromkeys(target.id for target in targets if target and target.attached_to != element_id))

    def _forward(self, element_id: str) -> list[str]:
        return [key for key in self._moves(element_id) if self.position[key] > self.position[element_id]]
