"""Finds the paths that bypass a task which a new version of a process adds.

`in_force` is the currently deployed version. An edge is a `(source ID, target ID)` pair, and the graph searches do not
follow the edges that are passed to them as blocked.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from saanphaen.engine import ElementKind, Problem, Rule, SequenceFlow, Severity
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.deploy_rules.moved_steps import nearest_neighbours
from saanphaen.workflows.processes.deploy_rules.paths import Edge, ProcessGraph

if TYPE_CHECKING:
    from sqlalchemy.orm import Session

    from saanphaen.engine import Element, Process

STEP_ON_SINGLE_PATH: Final = Rule(
    "step_on_one_way",
    "This new step is on only one path to {target}: cases coming from {source} bypass it.",
    "If every case should pass through it, connect that path to the new step too.",
    Severity.WARNING,
)


@dataclass(frozen=True, slots=True)
class Bypass:
    """The paths that avoid one new task."""

    step: Element
    joining: Sequence[SequenceFlow]  # Flows that reach the next step without the task, probably by mistake.
    # Flows that return to the next step without repeating a non-approval task.
    repeating: Sequence[SequenceFlow]
    branching: Sequence[Edge]  # Edges that branch off earlier and rejoin the work after the task.


def find_bypasses(process: Process, in_force: Process | None) -> list[Bypass]:
    """Return each task that the version in force does not have, with the paths that avoid it."""
    if in_force is None:
        return []
    added = [
        element
        for element in process.elements.values()
        if element.user_task is not None and element.id not in in_force.elements
    ]
    graph = ProcessGraph(process)
    return [_bypass(step, graph, in_force) for step in added]


def find_bypassed_steps(
    _session: Session | None, file: str, process: Process, in_force: Process | None
) -> list[Problem]:
    """Warn of the bypasses that are probably mistakes (engine.ChangeRule).

    The warning is at the element to which the paths should lead, so for a conditional step it is at the condition.
    """
    entries = {step: guard.entry.id for step, guard in guards_of(process).items()}
    return [
        STEP_ON_SINGLE_PATH.problem(
            element_id=entries.get(bypass.step.id, bypass.step.id),
            file=file,
            line=bypass.step.line,
            source=", ".join(sorted({flow.source for flow in bypass.joining})),
            target=bypass.joining[0].target,
            flows=", ".join(flow.id for flow in bypass.joining),
        )
        for bypass in find_bypasses(process, in_force)
        if bypass.joining
    ]


def repeating_flows(graph: ProcessGraph, step: str) -> list[SequenceFlow]:
    """Return the flows that bring work back to a step after another task. Postponements and returns do not count."""
    process = graph.process
    blocked_edges = graph.edges_leaving(step)
    earlier = graph.reachable(blocked_edges)
    tasks = {element.id for element in graph.elements if element.user_task is not None} - earlier
    flows = (process.flows[flow] for flow in process.elements[step].incoming)
    return [
        flow
        for flow in flows
        if flow.source not in earlier and tasks & graph.leading_to([flow.source], blocked_edges)
        if flow.condition is None or '"return"' not in flow.condition.text
    ]


def _bypass(step: Element, graph: ProcessGraph, in_force: Process) -> Bypass:
    """Find the paths that avoid a new task."""
    process = graph.process
    common_ids = in_force.elements.keys() & process.elements.keys()
    old_edges, new_edges = (
        {(flow.source, flow.target) for flow in version.flows.values()} for version in (in_force, process)
    )
    sources, targets = (
        nearest_neighbours(step.id, process, common_ids, forward=is_forward) for is_forward in (False, True)
    )
    # The target is the existing step before which the task was inserted. The flow that led there is gone.
    target = min((end for start, end in old_edges - new_edges if start in sources and end in targets), default=step.id)
    blocked_edges = graph.edges_leaving(step.id) | graph.edges_leaving(target)
    # A case that does not meet the step's own condition is meant to skip it.
    guard = guards_of(process).get(step.id)
    intended = {(guard.split.id, guard.merge.id)} if guard else set()
    blocked_edges |= intended
    earlier = graph.reachable(blocked_edges)
    joining = list[SequenceFlow]()
    repeating = list[SequenceFlow]()
    if target != step.id and not process.elements[target].kind.endswith(("Event", "Gateway")):
        flows = (process.flows[flow] for flow in process.elements[target].incoming)
        joining = [flow for flow in flows if flow.source in earlier and flow.source in common_ids]
        following = (process.elements[process.flows[flow].target] for flow in step.outgoing)
        is_approval = any(
            element.kind is ElementKind.EXCLUSIVE_GATEWAY and element.outgoing[1:] for element in following
        )
        if is_approval:
            joining.extend(repeating_flows(graph, target))
        else:
            repeating.extend(repeating_flows(graph, target))
    # Find the earlier choices from which a case gets to the work after the new task. A path that ends apart does not.
    upstream = earlier & graph.leading_to([step.id], blocked_edges)
    upstream_edges = {edge for element_id in upstream - {process.id} for edge in graph.edges_leaving(element_id)}
    reported = {(flow.source, flow.target) for flow in joining} | intended
    afterwards = graph.reachable(upstream_edges, step.id) - upstream
    later_work = [other.id for other in graph.elements if other.id in afterwards and (other.user_task or other.call)]
    rejoining = graph.leading_to(later_work, upstream_edges | reported) - upstream
    choices = (
        edge
        for element in graph.elements
        if element.id in upstream and element is not step
        for edge in _alternative_edges(element, process)
    )
    branching = [edge for edge in choices if edge[1] in rejoining and edge not in reported]
    return Bypass(step, joining, repeating, branching)


def _alternative_edges(element: Element, process: Process) -> Iterator[Edge]:
    """Yield the edges from an element that are alternatives to another edge, as opposed to parallel ones."""
    flows = [process.flows[flow] for flow in element.outgoing]
    chooses = element.kind.endswith("Gateway") and element.kind is not ElementKind.PARALLEL_GATEWAY
    if chooses or any(flow.condition is not None for flow in flows):
        yield from ((element.id, flow.target) for flow in flows)
    yield from ((element.id, event) for event in element.boundary if process.elements[event].interrupting)
