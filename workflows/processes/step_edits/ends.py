"""Draws the ends of a request, and marks each with the result that the requester is told."""

from __future__ import annotations

from saanphaen.engine import DiagramSteps, Element, ElementKind
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph
from saanphaen.workflows.processes.requests.marks import RequestResult, mark_end, read_mark
from saanphaen.workflows.processes.step_edits import templates
from saanphaen.workflows.processes.step_edits.outline import SelectedStep, is_refusal


def add_end(diagram: DiagramSteps, source: str, name: str, result: RequestResult) -> str:
    """Draw a flow to a new end that withdraws all open tasks, and return the ID of that flow."""
    end = diagram.insert(templates.TERMINATE_END_FRAGMENT, source, name=name)
    mark_end(diagram, end, result)
    return next(flow.id for step in diagram.steps() for flow in step.ways if flow.target == end)


def mark_approved_ends(diagram: DiagramSteps, selected: SelectedStep) -> None:
    """Mark the ends that the dialog has drawn, if a request can reach them only through an approval."""
    for end in _drawn_ends(selected):
        if read_mark(end) is None and end.id not in _reached_without_approval(selected):
            mark_end(diagram, end.id, RequestResult.APPROVED)


def unmark_unapproved_ends(diagram: DiagramSteps, selected: SelectedStep, *, removed: str) -> None:
    """Take the mark from the ends that the dialog has drawn, if only the `removed` step has approved the request."""
    remaining = {step.id for step in diagram.steps()}
    for end in _drawn_ends(selected):
        if end.id in remaining and read_mark(end) is RequestResult.APPROVED:
            newly_open = _reached_without_approval(selected, besides=removed) - _reached_without_approval(selected)
            if end.id in newly_open:
                mark_end(diagram, end.id, RequestResult.FINISHED)


def _drawn_ends(selected: SelectedStep) -> list[Element]:
    """Return the last ends that the dialog has drawn. One that somebody has named may mean anything."""
    elements = selected.process.elements.values() if selected.allows_refusal else ()
    ends = (end for end in elements if end.kind is ElementKind.END_EVENT and end.scope == selected.process.id)
    return [end for end in ends if end.id.startswith(templates.LAST_END_PREFIX) and not end.name]


def _reached_without_approval(selected: SelectedStep, *, besides: str = "") -> set[str]:
    """Return what a request reaches unapproved from its start, from a refusal, or from an event at an approval.

    A request that does not meet the condition of an approval needs none, and so counts as approved.
    """
    process = selected.process
    approved = set[tuple[str, str]]()
    detours = list[str]()
    for task in process.elements.values():
        decision = selected.outcome_branching(task) if task.id != besides else None
        if decision is not None:
            guard = selected.guards.get(task.id)
            flows = [decision.approved_flow, *([guard.skipping_flow] if guard else [])]
            # A return that waits for a join is carried out behind it, and so reaches no end.
            flows += [flow for flow in decision.other_flows if flow.target.startswith(templates.RETURN_NOTE_PREFIX)]
            approved |= {(flow.source, flow.target) for flow in flows}
            detours += [*task.boundary, *(flow.target for flow in decision.other_flows if is_refusal(flow))]
    graph = ProcessGraph(process)
    return graph.reached_through_joins(approved).union(*(graph.reachable(approved, start) for start in detours))
