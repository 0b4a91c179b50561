"""Removes a step with everything that only it needed, and connects its neighbours."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from engine import DiagramSteps, Step, walk_from
from workflows.processes.step_edits.edit import Edit, unused_forms
from workflows.processes.step_edits.outline import Outline


def remove_step(files: Mapping[str, bytes], file: str, step: str) -> Edit:
    """Remove a step from the diagram `file`, so that cases continue as if it had been approved.

    An approval's gateway and return flows go with it. So do steps that no path reaches any more, and unused forms.

    Raises:
        ChangeRefused: The step does not exist, is the only start, or has several outgoing flows.
    """
    outline = Outline(files, file, step)
    diagram = DiagramSteps(files[file], file)
    original = diagram.steps()
    decision = outline.decision(outline.step)
    if decision is not None:
        for flow in decision.others:
            diagram.disconnect(flow.id)
        for part in (decision.gateway.id, *decision.recorders):
            diagram.remove(part)
    diagram.remove(step)
    starts = {one.id for one in original if not one.attached_to} - {way.target for one in original for way in one.ways}
    if step not in starts:
        remaining = diagram.steps()
        lost = _reached(original, starts) - _reached(remaining, starts)
        orphans = [one for one in remaining if one.id in lost]
        for way in (way for one in orphans for way in one.ways):
            diagram.disconnect(way.id)
        for orphan in (one for one in orphans if not one.attached_to):
            diagram.remove(orphan.id)
    diagram.close_gaps()
    kept = {one.id for one in diagram.steps()}
    changed = {file: diagram.written()}
    forms = unused_forms({**files, **changed}) - unused_forms(files)
    removed = tuple(one for one in original if one.id not in kept)
    return Edit(files, {**changed, **dict.fromkeys(sorted(forms))}, removed=removed)


def _reached(steps: Sequence[Step], starts: Collection[str]) -> set[str]:
    following = {one.id: [way.target for way in one.ways] for one in steps}
    for one in steps:
        following.get(one.attached_to, []).append(one.id)
    return set(walk_from(starts, lambda one: following.get(one, ())))
