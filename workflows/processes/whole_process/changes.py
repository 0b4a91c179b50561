"""Finds the steps of the whole process on which a change to the diagram shows."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from saanphaen.engine import ChangeKind, Process, differences
from saanphaen.workflows.processes.whole_process.routes import Routes


def changed_steps(earlier: Process, process: Process, steps: Collection[str]) -> set[str]:
    """Return the `steps` that are new or changed, or to which a changed flow leads.

    A changed flow that leads to no further step counts for the steps before it.
    """
    changes = differences(earlier, process)
    changed = {change.element_id for change in changes if change.element_id in steps}
    # The flow that closes the gap of a removed step is no change of its own.
    before_removed = {flow.source for flow in earlier.flows.values() if flow.target not in process.elements}
    flows = [
        (change.source, change.target)
        for change in changes
        if change.target
        and (
            change.kind is ChangeKind.CHANGED
            or (change.kind is ChangeKind.ADDED and change.source not in before_removed)
        )
    ]
    flows += _new_conditions(earlier, process)
    if not flows:
        return changed
    routes = Routes(process)
    for source, target in flows:
        following = {target} if target in steps else routes.next_steps(target, steps)
        preceding = (step for step in steps if step == source or source in routes.next_steps(step, {*steps, source}))
        changed.update(following or preceding)
    return changed


def _new_conditions(earlier: Process, process: Process) -> Iterator[tuple[str, str]]:
    """Yield the source and target of each condition from a new gateway that is the only way to an existing step."""
    for flow in process.flows.values():
        target = process.elements.get(flow.target)
        is_only_way = target is not None and len(target.incoming) == 1
        if flow.condition and is_only_way and flow.source not in earlier.elements and flow.target in earlier.elements:
            yield flow.source, flow.target
