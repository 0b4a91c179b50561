"""Recognises the approvals that a version has added, with the gateways, flows and ends that were drawn for them."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from saanphaen.engine import Bundle, DeploymentRejected, Element, EventKind, Process, SequenceFlow, form_ids
from saanphaen.workflows.processes.requests.marks import RequestResult, read_mark
from saanphaen.workflows.processes.step_edits import templates
from saanphaen.workflows.processes.step_edits.branch_returns import read_branch_return
from saanphaen.workflows.processes.step_edits.outline import OutcomeBranching, SelectedStep, setting_text
from saanphaen.workflows.processes.step_edits.reading import objection_flows


@dataclass(frozen=True, slots=True)
class AddedApproval:
    """A new approval that is exactly as the step dialog draws it, so that a sentence can stand for its parts."""

    step: str
    follows: tuple[str, ...]  # The elements that lead to it, except its own correction step.
    leads_to: str
    returns_to: str  # empty if it cannot return the work
    can_refuse: bool
    parts: frozenset[str]  # The IDs of its gateway, that gateway's flows, and the end of a refusal.
    standard_form: str  # The ID of its form. This is empty if somebody has edited the form.


def added_approvals(version: Bundle, earlier: Process) -> dict[str, AddedApproval]:
    """Return the approvals of a version that the earlier one lacks, by ID."""
    files = {name: file.content for name, file in version.files.items()}
    new = version.process.elements.keys() - earlier.elements.keys()
    tasks = (task for task in version.process.elements.values() if task.id in new and templates.result_key(task))
    try:
        approvals = [_read_approval(SelectedStep(files, version.file, task.id), new) for task in tasks]
    except DeploymentRejected:  # An installation may allow larger diagrams than the step dialog reads.
        return {}
    return {approval.step: approval for approval in approvals if approval}


def _read_approval(selected: SelectedStep, new: Collection[str]) -> AddedApproval | None:
    """Return the selected step as an approval, unless it is none or somebody has redrawn its decision."""
    task, process = selected.step, selected.process
    decision = selected.outcome_branching(task)
    if decision is None or decision.gateway.id not in new:
        return None
    key = templates.result_key(task)
    objections = objection_flows(selected)
    refusal = objections.get(templates.REFUSAL_OUTCOME)
    is_unedited = (
        _has_usual_task(task, list(objections))
        and _has_usual_flows(selected, decision, objections)
        and (refusal is None or _is_usual_refusal(process.elements[refusal.target]))
    )
    if not is_unedited:
        return None
    parts = {decision.gateway.id, *decision.gateway.outgoing}
    if refusal and refusal.target in new:
        parts.add(refusal.target)
    returns_to = _return_target(process, objections.get(templates.RETURN_OUTCOME))
    sources = (process.flows[flow].source for flow in selected.entry.incoming)
    onward = process.flows[selected.guard.merge.outgoing[0]] if selected.guard else decision.approved_flow
    form = selected.files.get(form_ids(selected.files).get(key, ""))
    return AddedApproval(
        task.id,
        follows=tuple(source for source in sources if source != returns_to or selected.is_earlier(source)),
        leads_to=onward.target,
        returns_to=returns_to,
        can_refuse=refusal is not None,
        parts=frozenset(parts),
        standard_form=key if form == templates.form(key, list(objections)) else "",
    )


def _has_usual_task(task: Element, objections: Sequence[str]) -> bool:
    """Return whether a task shows its own form, and passes on the answers that were given there."""
    key, loop = templates.result_key(task), task.multi_instance
    outputs = [(setting_text(output.source), output.target) for output in task.outputs]
    return (
        task.user_task is not None
        and task.user_task.form_id == key
        and outputs == [(templates.APPROVAL_ANSWERS, templates.answer_variable(key) if loop else key)]
        and (loop is None or loop == templates.loop(key, setting_text(loop.input_collection), objections))
    )


def _has_usual_flows(
    selected: SelectedStep, decision: OutcomeBranching, objections: Mapping[str, SequenceFlow]
) -> bool:
    """Return whether the answer alone chooses the flow, and approved work goes where skipped work goes."""
    task, gateway = selected.step, decision.gateway
    key, everyone = templates.result_key(task), task.multi_instance is not None
    return (
        gateway.incoming == task.outgoing
        and selected.process.flows[task.outgoing[0]].condition is None
        and gateway.default_flow == decision.approved_flow.id
        and (selected.guard is None or decision.approved_flow.target == selected.guard.merge.id)
        and len(objections) == len(decision.other_flows)
        and all(
            setting_text(flow.condition) == templates.objection_condition(key, outcome, everyone=everyone)
            for outcome, flow in objections.items()
        )
    )


def _is_usual_refusal(end: Element) -> bool:
    """Return whether an end only stops the request, and tells the requester that it was refused."""
    only_terminates = [event.kind for event in end.events] == [EventKind.TERMINATE]
    return only_terminates and read_mark(end) is RequestResult.REFUSED and end.name == templates.REFUSED


def _return_target(process: Process, flow: SequenceFlow | None) -> str:
    if flow is None:
        return ""
    deferred = read_branch_return(process, flow)
    return (deferred.flow if deferred else flow).target
