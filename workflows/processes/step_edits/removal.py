"""Removes a step with everything that only it needed, and connects its neighbours."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from saanphaen.engine import DiagramSteps, Step, walk_from
from saanphaen.workflows.processes.conditional_steps import Guard
from saanphaen.workflows.processes.step_edits.branch_returns import undo_branch_return
from saanphaen.workflows.processes.step_edits.edit import Edit, unused_forms
from saanphaen.workflows.processes.step_edits.ends import unmark_unapproved_ends
from saanphaen.workflows.processes.step_edits.outline import SelectedStep
from saanphaen.workflows.processes.step_edits.requesters import update_exclusions


def remove_step(files: Mapping[str, bytes], file: str, step: str) -> Edit:
    """Remove a step from the diagram `file`, so that cases continue as if it had been approved.

    This also removes its guard, an approval's gateway and return flows, unreachable steps, and unused forms.

    Raises:
        ChangeRefused: The step does not exist, is the only start, or has several outgoing flows.
    """
    selected = SelectedStep(files, file, step)
    diagram = DiagramSteps(files[file], file)
    original = diagram.steps()
    decision = selected.outcome_branching(selected.step)
    if decision is not None:
        for flow in decision.other_flows:
            undo_branch_return(diagram, selected.process, flow)
            diagram.disconnect(flow.id)
        for part in (decision.gateway.id, *decision.recording_step_ids):
            diagram.remove(part)
    remove_guard(diagram, selected.guards.get(step))
    diagram.remove(step)
    if step not in _start_ids(original):
        remove_unreachable(diagram, original)
    unmark_unapproved_ends(diagram, selected, removed=step)
    update_exclusions(diagram, files, file)
    return edit_without_leftovers(diagram, files, file, original)


def remove_guard(diagram: DiagramSteps, guard: Guard | None) -> None:
    """Remove a step's guard, if it has one, so that the step always applies."""
    if guard is not None:
        diagram.disconnect(guard.skipping_flow.id)
        for part in guard.element_ids:
            diagram.remove(part)


def remove_unreachable(diagram: DiagramSteps, original: Sequence[Step]) -> None:
    """Remove the steps that a case could reach among the `original` steps, but can reach no longer."""
    starts = _start_ids(original)
    remaining = diagram.steps()
    unreachable = _reachable_step_ids(original, starts) - _reachable_step_ids(remaining, starts)
    orphans = [element for element in remaining if element.id in unreachable]
    for orphan_flow in (orphan_flow for element in orphans for orphan_flow in element.ways):
        diagram.disconnect(orphan_flow.id)
    for orphan in (element for element in orphans if not element.attached_to):
        diagram.remove(orphan.id)


def edit_without_leftovers(
    diagram: DiagramSteps, files: Mapping[str, bytes], file: str, original: Sequence[Step]
) -> Edit:
    """Return the edit of a diagram, without the empty space and the forms that removed steps have left."""
    remaining_ids = {element.id for element in diagram.steps()}
    removed = tuple(element for element in original if element.id not in remaining_ids)
    if removed:
        diagram.close_gaps()
    changed = {file: diagram.written()}
    forms = unused_forms({**files, **changed}) - unused_forms(files)
    return Edit(files, {**changed, **dict.fromkeys(sorted(forms))}, removed=removed)


def _start_ids(steps: Sequence[Step]) -> set[str]:
    """Return the elements to which no flow leads. `ways` are an element's outgoing flows."""
    return {step.id for step in steps if not step.attached_to} - {flow.target for step in steps for flow in step.ways}


def _reachable_step_ids(steps: Sequence[Step], starts: Collection[str]) -> set[str]:
    """Return the IDs that can be reached from `starts` through flows and boundary events."""
    following = {step.id: [flow.target for flow in step.ways] for step in steps}
    for step in steps:
        following.get(step.attached_to, []).append(step.id)
    return set(walk_from(starts, lambda step_id: following.get(step_id, ())))
