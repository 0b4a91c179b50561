"""Lets an approval on a parallel branch return the work to a step before the split.

A flow straight to that step would leave the other branches running, and then start them a second time. So the branch
only notes the return and skips to its end. A gateway behind the join reads the note and returns the work, and a step
before the split clears the note for the next round.
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass

from saanphaen.engine import DiagramSteps, Element, Process, SequenceFlow
from saanphaen.workflows.processes.parallel_blocks import ParallelBlock
from saanphaen.workflows.processes.step_edits import templates
from saanphaen.workflows.processes.tasks.return_paths import RETURN_GATEWAY_PREFIX


@dataclass(frozen=True, slots=True)
class BranchReturn:
    """The step that notes a return, the flow that carries it out behind the join, and the steps that clear it."""

    note: Element
    flow: SequenceFlow
    clearing_ids: tuple[str, ...]


def read_branch_return(process: Process, return_flow: SequenceFlow | None) -> BranchReturn | None:
    """Return the elements that an approval's return flow leads through, if it waits for a join."""
    note = process.elements.get(return_flow.target) if return_flow else None
    if note is None or note.script is None or not note.id.startswith(templates.RETURN_NOTE_PREFIX):
        return None
    variable = note.script.result_variable
    flows = (flow for flow in process.flows.values() if flow.source.startswith(RETURN_GATEWAY_PREFIX))
    flow = next((flow for flow in flows if flow.condition and flow.condition.text == _condition(variable or "")), None)
    writers = (step for step in process.elements.values() if step.script and step.script.result_variable == variable)
    return BranchReturn(note, flow, tuple(step.id for step in writers if step is not note)) if flow else None


def defer_return(
    diagram: DiagramSteps, process: Process, block: ParallelBlock, flows: tuple[SequenceFlow, SequenceFlow]
) -> None:
    """Lead a return that leaves a block through its join. `flows` are the approval's approved flow and return flow."""
    approved, returned = flows
    variable = f"returned_{hashlib.sha256(returned.source.encode()).hexdigest()[:6]}"
    (last,) = block.last_flows(process, approved)
    is_merged = last.source.startswith(templates.BRANCH_END_PREFIX)
    merge = last.source if is_merged else diagram.insert(templates.BRANCH_END_FRAGMENT, last.id)
    note = diagram.insert(templates.return_note_fragment(variable, is_returned=True), returned.id)
    diagram.redirect([_only_flow(diagram, note)], merge)
    gateway = diagram.insert(templates.RETURN_GATEWAY_FRAGMENT, block.join.outgoing[0])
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
    merges = [process.elements[process.flows[flow].target] for flow in deferred.note.outgoing]
    diagram.redirect(deferred.note.outgoing, deferred.flow.target)
    diagram.disconnect(deferred.flow.id)
    unused = (merge.id for merge in merges if _is_only_for_one_return(merge))
    for part in (deferred.note.id, deferred.flow.source, *deferred.clearing_ids, *unused):
        diagram.remove(part)


def _is_only_for_one_return(merge: Element) -> bool:
    _first, *others = merge.incoming
    return merge.id.startswith(templates.BRANCH_END_PREFIX) and len(others) == 1


def _condition(variable: str) -> str:
    return f'{variable} = "{templates.RETURN_OUTCOME}"'


def _only_flow(diagram: DiagramSteps, step_id: str) -> str:
    return next(step.ways[0].id for step in diagram.steps() if step.id == step_id)
