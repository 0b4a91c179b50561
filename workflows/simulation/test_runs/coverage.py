"""Finds the parts of a draft that its test runs have not reached."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from saanphaen.engine import Element, ElementKind, Process, walk_from
from saanphaen.workflows.simulation.test_runs.outcomes import DraftTestOutcome


def unreached_elements(process: Process, outcomes: Sequence[DraftTestOutcome]) -> list[Element]:
    """Return the elements that none of the outcomes has entered, in the order of the diagram."""
    reached = {element_id for outcome in outcomes for element_id, _name in outcome.path}
    return [element for element in process.elements.values() if element.id not in reached]


def untaken_flows(process: Process, outcome: DraftTestOutcome) -> list[str]:
    """Return the flows that touch an unreached element, and the choices that were never made."""
    unreached = {element.id for element in unreached_elements(process, [outcome])}
    return [
        flow.id
        for flow in process.flows.values()
        if unreached & {flow.source, flow.target}
        or (process.elements[flow.source].kind is ElementKind.EXCLUSIVE_GATEWAY and flow.id not in outcome.flows)
    ]


def affected_steps(process: Process, changed_ids: Collection[str]) -> set[str]:
    """Return the changed elements, and the steps to which a changed flow leads without a further choice."""

    def following(element_id: str) -> list[str]:
        element = process.elements[element_id]
        is_merge = element.kind is ElementKind.EXCLUSIVE_GATEWAY and len(element.outgoing) == 1
        return [process.flows[element.outgoing[0]].target] if is_merge else []

    targets = (flow.target for flow in process.flows.values() if flow.id in changed_ids)
    return {*changed_ids, *walk_from(targets, following)}
