"""Removes a step with everything that only it needed, and connects its neighbours."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from engine import DiagramSteps, Step, walk_from
from workflows.processes.step_edits.edit import Edit, unused_forms
from workflows.processes.step_edits.outline import SelectedStep


def remove_step(files: Mapping[str, bytes], file: str, step: str) -> Edit:
    """Remove a step from the diagram `file`, so that cases continue as if it had been approved.

    This also removes an approval's gateway and return flows, steps that become unreachable, and unused forms.

    Raises:
        ChangeRefused: The step does not exist, is the only start, or has several outgoing flows.
    """
    selected = SelectedStep(files, file, step)
    diagram = DiagramSteps(files[file], file)
    original = diagram.steps()
    decision = selected.outcome_branching(selected.step)
    if decision is not None:
        for flow in decision.other_flows:
            diagram.disconnect(flow.id)
        for part in (decision.gateway.id, *decision.recording_step_ids):
            diagram.remove(part)
    diagram.remove(step)
    # The starts are the elements to which no flow leads. `ways` are an element's outgoing flows.
    starts = {element.id for element in original if not element.attached_to} - {
        flow.target for element in original for flow in element.ways
    }
    if step not in starts:
        remaining = diagram.steps()
        unreachable = _reachable_step_ids(original, starts) - _reachable_step_ids(remaining, starts)
        orphans = [element for element in remaining if element.id in unreachable]
        for orphan_flow in (orphan_flow for element in orphans for orphan_flow in element.ways):
            diagram.disconnect(orphan_flow.id)
        for orphan in (element for element in orphans if not element.attached_to):
            diagram.remove(orphan.id)
    diagram.close_gaps()
    remaining_ids = {element.id for element in diagram.steps()}
    changed = {file: diagram.written()}
    forms = unused_forms({**files, **changed}) - unused_forms(files)
    removed = tuple(element for element in original if element.id not in remaining_ids)
    return Edit(files, {**changed, **dict.fromkeys(sorted(forms))}, removed=removed)


def _reachable_step_ids(steps: Sequence[Step], starts: Collection[str]) -> set[str]:
    """Return the IDs that can be reached from `starts` through flows and boundary events."""
    following = {step.id: [flow.target for flow in step.ways] for step in steps}
    for step in steps:
        following.get(step.attached_to, []).append(step.id)
    return set(walk_from(starts, lambda step_id: following.get(step_id, ())))
