"""Finds the tasks in which the work under approval is requested, so that nobody approves their own request."""

from __future__ import annotations

from collections.abc import Collection, Mapping

from saanphaen.engine import DiagramSteps, Element, ElementKind, walk_from
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.assignees import candidate_groups_of
from saanphaen.workflows.processes.rounds import is_return
from saanphaen.workflows.processes.step_edits.outline import SelectedStep
from saanphaen.workflows.processes.step_edits.templates import result_key


def requesting_tasks(approval: SelectedStep) -> list[Element]:
    """Return the tasks in which the requester asks for an approval or corrects returned work.

    In an office's own process, the request is the first task. In a shipped process, it is the nearest earlier shipped
    task that decides nothing. A correction counts if it goes to the same role as the request.
    """
    process = approval.process
    earlier = {task.id: task for task in approval.earlier_tasks(before=True)}
    if process.id in SHIPPED:
        candidates = {
            key for key, task in earlier.items() if not (result_key(task) or approval.outcome_branching(task))
        }
        starts = [approval.entry.id]
        edges = [(flow.target, flow.source) for flow in process.flows.values() if approval.is_earlier(flow.source)]
    else:
        candidates = {key for key, task in earlier.items() if not result_key(task).startswith("approval")}
        starts = [key for key, element in process.elements.items() if element.kind is ElementKind.START_EVENT]
        edges = [(flow.source, flow.target) for flow in process.flows.values()]
    reached = walk_from(starts, lambda key: [end for start, end in edges if start == key and key not in candidates])
    requests = [earlier[key] for key in reached if key in candidates]
    groups = [candidate_groups_of(task) for task in requests]
    returned_to = {flow.target for flow in process.flows.values() if is_return(flow)}
    corrections = (
        task
        for task in process.elements.values()
        if task.id in returned_to and task.user_task and candidate_groups_of(task) in groups
        if task not in requests and task is not approval.step and not approval.outcome_branching(task)
    )
    return [*requests, *corrections]


def exclude_requester(diagram: DiagramSteps, approval: SelectedStep) -> None:
    """Keep the requester from doing an approval."""
    diagram.assign(approval.step.id, "not_by", ",".join(task.id for task in requesting_tasks(approval)))


def update_exclusions(
    diagram: DiagramSteps, files: Mapping[str, bytes], file: str, added: Collection[str] = ()
) -> None:
    """Keep the requester excluded from all approvals after tasks were removed, or those in `added` were added."""
    steps = {step.id: step for step in diagram.steps()}
    for step in steps.values():
        listed = step.settings.get("not_by", "").replace(",", " ").split()
        kept = [key for key in listed if key in steps]
        has_lost_task = kept != listed
        if has_lost_task or (listed and added):
            approval = SelectedStep({**files, file: diagram.written()}, file, step.id)
            kept += [task.id for task in requesting_tasks(approval) if has_lost_task or task.id in added]
            diagram.assign(step.id, "not_by", ",".join(dict.fromkeys(kept)))
