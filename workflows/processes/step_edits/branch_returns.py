"""Lets an approval on a parallel branch return the work to a step before the split.

A flow straight to that step would leave the other branches running, and then start them a second time. So the branch
only notes the return and skips to its end. A gateway behind the join reads the note and returns the work, and a step
before the split clears the note for the next round. If further joins wait for the branch, the gateway behind each one
skips to the next.
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from dataclasses import dataclass

from saanphaen.engine import DiagramSteps, Element, Process, SequenceFlow
from saanphaen.workflows.processes.parallel_blocks import ParallelBlock
from saanphaen.workflows.processes.rounds import is_return
from saanphaen.workflows.processes.step_edits import templates
from saanphaen.workflows.processes.tasks.return_paths import RETURN_GATEWAY_PREFIX, tasks_ahead


@dataclass(frozen=True, slots=True)
class BranchReturn:
    """The elements of a return that waits for a join."""

    flow: SequenceFlow  # It carries the return out, behind the last join.
    skipping_flows: tuple[SequenceFlow, ...]  # Each leads from behind an earlier join to a further note.
    notes: tuple[Element, ...]  # One for each join, beginning with the approval's own.
    clearing_ids: tuple[str, ...]


def read_branch_return(process: Process, return_flow: SequenceFlow | None) -> BranchReturn | None:
    """Return the elements that an approval's return flow leads through, if it waits for a join."""
    note = process.elements.get(return_flow.target) if return_flow else None
    if note is None or note.script is None or not note.id.startswith(templates.RETURN_NOTE_PREFIX):
        return None
    variable = note.script.result_variable
    flows = (flow for flow in process.flows.values() if flow.source.startswith(RETURN_GATEWAY_PREFIX))
    own = [flow for flow in flows if flow.condition and flow.condition.text == _condition(variable or "")]
    skipping = tuple(flow for flow in own if flow.target.startswith(templates.RETURN_NOTE_PREFIX))
    flow = next((flow for flow in own if flow not in skipping), None)
    notes = (note, *(process.elements[flow.target] for flow in skipping))
    writers = (step for step in process.elements.values() if step.script and step.script.result_variable == variable)
    clearing_ids = tuple(step.id for step in writers if step not in notes)
    return BranchReturn(flow, skipping, notes, clearing_ids) if flow else None


def defer_return(
    diagram: DiagramSteps,
    process: Process,
    block: ParallelBlock,
    returned: SequenceFlow,
    arrivals: Sequence[SequenceFlow],
) -> None:
    """Lead a return flow that leaves a block through the joins that wait for its branch, which `arrivals` enter."""
    variable = f"returned_{hashlib.sha256(returned.source.encode()).hexdigest()[:6]}"
    merges = [
        last.source
        if last.source.startswith(templates.BRANCH_END_PREFIX)
        else diagram.insert(templates.BRANCH_END_FRAGMENT, last.id)
        for last in arrivals
    ]
    places = [_only_flow(diagram, last.target) for last in arrivals[:-1]]
    places.append(_behind_longer_returns(process, block.join.outgoing[0], returned.target))
    back = returned.id
    for merge, place in zip(merges, places, strict=True):
        note = diagram.insert(templates.return_note_fragment(variable, is_returned=True), back)
        diagram.redirect([_only_flow(diagram, note)], merge)
        gateway = diagram.insert(templates.RETURN_GATEWAY_FRAGMENT, place)
        diagram.decide(_only_flow(diagram, gateway), "", otherwise=True)
        back = diagram.connect(gateway, returned.target)
        diagram.decide(back, f"={_condition(variable)}")
        diagram.rename(back, templates.RETURN)
    diagram.insert(templates.return_note_fragment(variable, is_returned=False), block.split.incoming[0])


def undo_branch_return(diagram: DiagramSteps, process: Process, return_flow: SequenceFlow | None) -> None:
    """Lead an approval's return flow straight to its target, if it waits for a join, and remove what did that."""
    deferred = read_branch_return(process, return_flow)
    if deferred is None:
        return
    merges = (process.elements[process.flows[flow].target] for note in deferred.notes for flow in note.outgoing)
    unused = [merge.id for merge in merges if _is_only_for_one_return(merge)]
    first_note, *further_notes = deferred.notes
    diagram.redirect(first_note.outgoing, deferred.flow.target)
    returns = (deferred.flow, *deferred.skipping_flows)
    for flow_id in (*(flow.id for flow in returns), *(flow for note in further_notes for flow in note.outgoing)):
        diagram.disconnect(flow_id)
    gateways = (flow.source for flow in returns)
    for part in (*(note.id for note in deferred.notes), *gateways, *deferred.clearing_ids, *unused):
        diagram.remove(part)


def _behind_longer_returns(process: Process, flow_id: str, target: str) -> str:
    """Return the flow behind a join for a new gateway. If several branches return the work, it goes back furthest."""
    gateway = process.elements[process.flows[flow_id].target]
    if not gateway.id.startswith(RETURN_GATEWAY_PREFIX) or gateway.default_flow is None:
        return flow_id
    returns = filter(is_return, (process.flows[flow] for flow in gateway.outgoing))
    is_longer = any(
        flow.target.startswith(templates.RETURN_NOTE_PREFIX) or target in tasks_ahead(process, flow.target)
        for flow in returns
    )
    return _behind_longer_returns(process, gateway.default_flow, target) if is_longer else flow_id


def _is_only_for_one_return(merge: Element) -> bool:
    _first, *others = merge.incoming
    return merge.id.startswith(templates.BRANCH_END_PREFIX) and len(others) == 1


def _condition(variable: str) -> str:
    return f'{variable} = "{templates.RETURN_OUTCOME}"'


def _only_flow(diagram: DiagramSteps, step_id: str) -> str:
    return next(step.ways[0].id for step in diagram.steps() if step.id == step_id)
