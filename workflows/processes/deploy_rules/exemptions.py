"""Finds where the current version exempts instances from a legally required step, and which steps decide that.

An exemption is a gateway flow that lawfully leads around the step. It is identified by its guard: its gateway and its
condition. Checkpoints are the required steps and the end events. Return points are the elements at which a bypass goes
back to, or rejoins, the normal path. The "shipped" diagram is the one that comes with the application, and "closed"
edges are those that a search does not follow.
"""

from __future__ import annotations

from collections.abc import Collection
from functools import cache
from typing import TYPE_CHECKING

from saanphaen.engine import validate
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.lost_results import names_read
from saanphaen.workflows.processes.deploy_rules.paths import Edge, ProcessGraph

if TYPE_CHECKING:
    from saanphaen.engine import Element


class Exemptions:
    """The permitted bypasses of one required step.

    A new version may add steps and return paths to a bypass, but the bypass must not lead to any new required step or
    end event.
    """

    def __init__(self, step: str, old: ProcessGraph, new: ProcessGraph, required: Collection[str]) -> None:
        self._step = step
        self._old = old
        self._new = new
        self._shipped = shipped = shipped_graph(old.process.id) or old
        self._checkpoints = {*required, *old.end_event_ids()} & new.process.elements.keys()
        guards = {old.guard_of(flow) for flow in old.exempting_flows(step)}
        # Shipped exemptions remain valid even if steps were inserted after the gateway.
        if step in shipped.process.elements:
            guards |= {shipped.guard_of(flow) for flow in shipped.exempting_flows(step)}
        self._gateways = {guard[0] for guard in guards}
        flows = [
            flow
            for flow in old.process.flows.values()
            if flow.source in self._gateways and old.guard_of(flow) in guards
        ]
        bypass_edges = {(flow.source, flow.target) for flow in flows}
        closed = old.edges_leaving(step) | bypass_edges
        earlier = old.reachable(closed) & old.leading_to({step}, closed) & self._checkpoints
        return_points = {step, *self._gateways, *earlier}
        self._checkpoints_by_guard = {
            old.guard_of(flow): old.first(flow.target, self._checkpoints, return_points) for flow in flows
        }
        joined = old.reachable(bypass_edges, step).intersection(flow.target for flow in flows) - self._checkpoints
        self._return_points = return_points | joined  # From a join onwards, exempt instances follow the common path.
        texts = {
            text
            for _gateway, condition, other_conditions in self._checkpoints_by_guard
            for text in (condition, *other_conditions)
            if text
        }
        self._variable_names = {name.partition(".")[0] for text in texts for name in names_read(text)}

    def closed_edges(self, graph: ProcessGraph) -> set[Edge]:
        """Return the edges of a version to ignore when searching for a forbidden bypass of the step."""
        return graph.closed_edges(self._step, self._checkpoints_by_guard, self._checkpoints, self._return_points)

    @property
    def condition_variables(self) -> frozenset[str]:
        """The variables that the exemption conditions read."""
        return frozenset(self._variable_names)

    def find_changed_writer(self) -> str | None:
        """Return a step that now computes an exemption variable differently. The shipped expression is allowed."""
        for writer_id in self._writers(self._old):
            new_step, shipped_step = (graph.process.elements.get(writer_id) for graph in (self._new, self._shipped))
            allowed_assignments = (
                self._exemption_assignments(step)
                for step in (self._old.process.elements[writer_id], shipped_step)
                if step is not None
            )
            if new_step is not None and self._exemption_assignments(new_step) not in allowed_assignments:
                return writer_id
        return None

    def find_new_overwriter(self) -> str | None:
        """Return a step that can newly overwrite an exemption variable while the required step is still pending."""
        if not self._variable_names:
            return None
        origins = [self._old.process.id, *self._writers(self._old)]
        new_overwrites = self._overwritten(self._new, origins) - self._overwritten(self._old, origins)
        return min((writer for _origin, writer in new_overwrites), default=None)

    def _overwritten(self, graph: ProcessGraph, origins: Collection[str]) -> set[Edge]:
        """Return pairs of an origin and a later step that can overwrite an exemption variable.

        Only paths on which the instance has neither done the required step nor been exempted are considered.
        """
        closed = self.closed_edges(graph)
        effective_writers = graph.leading_to(self._gateways, closed).intersection(self._writers(graph))
        return {
            (origin, writer)
            for origin in origins
            for writer in effective_writers & graph.reachable(closed, origin)
            if writer != origin
        }

    def _writers(self, graph: ProcessGraph) -> list[str]:
        return (
            [element.id for element in graph.elements if self._exemption_assignments(element)]
            if self._variable_names
            else []
        )

    def _exemption_assignments(self, element: Element) -> dict[str, list[str]]:
        """Return the expressions that an element assigns to exemption variables, each split at `or`.

        Terms that only say that the required step is still pending are omitted, because they exempt nobody.
        """
        shipped_step = self._shipped.process.elements.get(self._step)
        pending_terms = (
            {f"{mapping.target} = true" for mapping in shipped_step.outputs} if shipped_step is not None else set()
        )
        results = (settings.result_variable for settings in (element.decision, element.script) if settings is not None)
        assignments = [(name, "") for name in results if name]
        assignments += [
            (mapping.target, " ".join(mapping.source.text.split())) for mapping in (*element.outputs, *element.keeps)
        ]
        return {
            name: [term for term in text.split(" or ") if term not in pending_terms]
            for name, text in assignments
            if name.partition(".")[0] in self._variable_names
        }


@cache
def shipped_graph(process_id: str) -> ProcessGraph | None:
    """Return the graph of a shipped process, or None for any other process."""
    if process_id not in PLANNING_CYCLE_PROCESSES:
        return None
    file = f"{process_id}.bpmn"
    return ProcessGraph(validate({file: bundle(process_id)[file]}).definitions[0].processes[0])
