"""Chooses the return targets that the step dialog offers: those that the check of legally required steps accepts.

Each return is tried on the parsed process, because drawing it would take twenty times as long as the check. A return
that is not offered can still be drawn in the diagram, and its proposal then needs a justification.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from functools import partial
from typing import Final

from saanphaen.engine import Element, ElementKind, Process, SequenceFlow
from saanphaen.workflows.processes.deploy_rules.exemptions import shipped_graph
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph
from saanphaen.workflows.processes.deploy_rules.required_steps import weakened_steps
from saanphaen.workflows.processes.step_edits.edit import StepReturnRefused
from saanphaen.workflows.processes.step_edits.outline import CORRECTION, SelectedStep
from saanphaen.workflows.processes.step_edits.reading import read_selected, return_flow_of

# The IDs contain a space, so that no diagram has them.
_GATEWAY: Final = "trial gateway"
_APPROVED_FLOW: Final = "trial approval"
_RETURN_FLOW: Final = "trial return"


def returns_for_new_approval(selected: SelectedStep, *, before: bool) -> Iterator[str]:
    """Yield the targets for an approval that is inserted before or after the selected step, the recommended one first.

    A new correction step is offered only if there is no better target. An office's own process may have no target.
    """
    lawful = filter(_check_for_new_approval(selected, before=before), selected.return_targets(before=before))
    return (target for rank, target in enumerate(lawful) if target != CORRECTION or rank == 0)


def return_of_new_approval(selected: SelectedStep, requested: str, *, before: bool) -> str:
    """Return the requested target, or else the recommended one, which is empty if there is none.

    Raises:
        StepReturnRefused: The requested target is not offered.
    """
    if requested in {"", CORRECTION}:
        recommended = next(returns_for_new_approval(selected, before=before), "")
        if requested in {"", recommended}:
            return recommended
        raise StepReturnRefused(field="return_to")
    is_lawful = _check_for_new_approval(selected, before=before)
    if requested in selected.return_targets(before=before) and is_lawful(requested):
        return requested
    raise StepReturnRefused(field="return_to")


def returns_for_existing_approval(selected: SelectedStep) -> list[str]:
    """Return the targets for the selected step, the current one first. There are none if it cannot be changed."""
    settings = read_selected(selected)
    flow = return_flow_of(selected)
    if settings is None or flow is None or not settings.return_targets:
        return []
    current, *others = settings.return_targets
    return [current, *filter(_legal_check(selected.process, partial(_with_return, selected.process, flow)), others)]


def _check_for_new_approval(selected: SelectedStep, *, before: bool) -> Callable[[str], bool]:
    flows = selected.insertion_flows(before=before, approval=True)
    if not flows:
        return lambda _target: True
    return _legal_check(selected.process, partial(_with_approval, selected.process, flows))


def _legal_check(process: Process, with_return_to: Callable[[str], Process]) -> Callable[[str], bool]:
    """Return a function that tells whether a return to a target weakens no further required step.

    The reference is the shipped diagram if there is one, because an office's steps can hide its lawful exemptions.
    """
    shipped = shipped_graph(process.id)
    reference = shipped.process if shipped else process
    already_weakened = weakened_steps(process, reference)
    return lambda target: target == CORRECTION or weakened_steps(with_return_to(target), reference) <= already_weakened


def _with_approval(process: Process, flows: Sequence[SequenceFlow], target: str) -> Process:
    """Return the process with a gateway in `flows` that either continues or returns to `target`."""
    scope = flows[0].scope
    gateway = Element(_GATEWAY, ElementKind.EXCLUSIVE_GATEWAY, scope)
    redirected = {**process.flows, **{flow.id: replace(flow, target=_GATEWAY) for flow in flows}}
    approved = SequenceFlow(_APPROVED_FLOW, _GATEWAY, flows[0].target, scope=scope)
    returned = SequenceFlow(_RETURN_FLOW, _GATEWAY, target, scope=scope)
    return _connect(process, [*process.elements.values(), gateway], [*redirected.values(), approved, returned])


def _with_return(process: Process, flow: SequenceFlow, target: str) -> Process:
    """Return the process with `flow` leading to `target`, and without the steps that only its old target led to."""
    graph = ProcessGraph(process)
    closed = {(flow.source, flow.target)}
    removed = graph.reachable() - graph.reachable(closed) - graph.reachable(closed, target)
    flows = {**process.flows, flow.id: replace(flow, target=target)}
    return _connect(
        process,
        [element for element in process.elements.values() if element.id not in removed],
        [kept for kept in flows.values() if removed.isdisjoint((kept.source, kept.target))],
    )


def _connect(process: Process, elements: Sequence[Element], flows: Collection[SequenceFlow]) -> Process:
    """Return the process with other elements and flows, and with each element's lists of flows updated."""
    incoming = defaultdict[str, list[str]](list)
    outgoing = defaultdict[str, list[str]](list)
    for flow in flows:
        incoming[flow.target].append(flow.id)
        outgoing[flow.source].append(flow.id)
    connected = {
        element.id: replace(element, incoming=tuple(incoming[element.id]), outgoing=tuple(outgoing[element.id]))
        for element in elements
    }
    children = {scope: tuple(key for key in connected if connected[key].scope == scope) for scope in process.children}
    return replace(process, elements=connected, flows={flow.id: flow for flow in flows}, children=children)
