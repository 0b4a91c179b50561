"""Inserts a task, an approval or a notify step into a process draft, with its form, gateways and return flow.

An approval is a task whose assignee agrees, returns the work to an earlier task or, in an office's own process, refuses
the request. A candidate group is the expression for the position that may take a task.
"""

from __future__ import annotations

from collections.abc import Mapping

from saanphaen.engine import ChangeRefused
from saanphaen.workflows.core.calendar.late_choice import FOLLOW_POLICY
from saanphaen.workflows.organization.positions.role_names import SHIPPED_ROLE_NAMES, RoleNames
from saanphaen.workflows.processes.deploy_rules.lost_results import names_read
from saanphaen.workflows.processes.requests.marks import RequestResult
from saanphaen.workflows.processes.stages.marks import NEXT_STAGE_PREFIX
from saanphaen.workflows.processes.step_edits import templates
from saanphaen.workflows.processes.step_edits.assignees import (
    candidate_group_of_task,
    candidate_groups_for,
    require_readers,
)
from saanphaen.workflows.processes.step_edits.due_dates import write_due
from saanphaen.workflows.processes.step_edits.edit import Edit
from saanphaen.workflows.processes.step_edits.ends import add_end, mark_approved_ends
from saanphaen.workflows.processes.step_edits.late_steps import write_late_choice
from saanphaen.workflows.processes.step_edits.offered_returns import return_of_new_approval
from saanphaen.workflows.processes.step_edits.outline import CORRECTION, SelectedStep
from saanphaen.workflows.processes.step_edits.requesters import exclude_requester, update_exclusions
from saanphaen.workflows.processes.step_edits.settings import NewStep, checked_name, checked_notice
from saanphaen.workflows.processes.step_edits.writer import StepWriter


def insert_step(
    files: Mapping[str, bytes],
    file: str,
    new: NewStep,
    *,
    before: str = "",
    after: str = "",
    names: RoleNames = SHIPPED_ROLE_NAMES,
) -> Edit:
    """Insert a step before or after another one in the diagram `file`. `names` is used to find the role's lane.

    Raises:
        ChangeRefused: Nothing can be inserted there.
        StepEditRefused: A setting of the new step is not valid.
    """
    selected = SelectedStep(files, file, before or after)
    name = checked_name(new.name)
    is_task = new.notice is None
    is_approval = is_task and new.approval
    due = write_due(new, selected.process) if is_task else ""
    group = candidate_groups_for(selected, new.roles, everyone=is_task and new.everyone)
    if before and _depends_on_selected_step(selected, group):
        raise ChangeRefused(why="too_early")
    if is_approval:
        require_readers(selected, new.roles, is_before=bool(before))
    joins_next_stage = bool(before) or after.startswith(NEXT_STAGE_PREFIX)
    places = [flow.id for flow in selected.insertion_flows(before=bool(before), approval=is_approval)] or [after]
    writer = StepWriter(files, file, names)
    diagram = writer.diagram
    if new.notice is None:
        return_to = return_of_new_approval(selected, new.return_to, before=bool(before)) if is_approval else ""
        objections = [templates.RETURN_OUTCOME] if return_to else []
        objections += [templates.REFUSAL_OUTCOME] if is_approval and selected.allows_refusal else []
        step, key = writer.add_task(
            places, name, group, beside=selected.step.id, objections=objections, joins_next_stage=joins_next_stage
        )
        diagram.assign(step, "due", due)
        if return_to:
            _add_return(writer, selected, step, key, return_to)
        if templates.REFUSAL_OUTCOME in objections:
            _add_refusal(writer, step, key)
        if new.everyone:
            writer.set_roles(step, group, everyone=True)
        if new.can_be_late and new.if_late != FOLLOW_POLICY:
            write_late_choice(diagram, writer.select(step), new.if_late)
    else:
        lane = writer.find(selected.step.id).lane
        notice = templates.NOTIFY_FRAGMENT
        fragment = templates.joining_next_stage(notice) if joins_next_stage else notice
        step = diagram.insert(fragment, places[0], name=name, lane=lane, joining=places[1:])
        diagram.set_header(step, templates.NOTICE_HEADER, checked_notice(new.notice))
        diagram.map_input(step, templates.RECIPIENTS, group)
    if new.only_if:
        writer.set_conditions(step, new.only_if)
    update_exclusions(diagram, files, file, writer.plain_tasks)
    if is_approval:
        _finish_approval(writer, step, allow_requester=new.allow_requester)
    return Edit(files, writer.changes(), step)


def _finish_approval(writer: StepWriter, step: str, *, allow_requester: bool) -> None:
    """Mark the end to which a new approval leads, and keep the requester from giving it."""
    approval = writer.select(step)
    mark_approved_ends(writer.diagram, approval)
    if not allow_requester:
        exclude_requester(writer.diagram, approval)


def _add_return(writer: StepWriter, selected: SelectedStep, approval: str, key: str, target: str) -> None:
    """Draw the return flow of a new approval whose result variable is `key`."""
    # `ways` are a step's outgoing flows. An approval's only flow leads to its gateway.
    gateway = writer.find(approval).ways[0].target
    flow = writer.diagram.connect(gateway, approval if target == CORRECTION else target)
    writer.diagram.decide(flow, templates.objection_condition(key, templates.RETURN_OUTCOME, everyone=False))
    writer.diagram.rename(flow, templates.RETURN)
    if target == CORRECTION:
        is_beside_approval = templates.result_key(selected.step).startswith("approval")
        writer.add_correction(approval, flow, "" if is_beside_approval else candidate_group_of_task(selected.step))
    elif selected.blocks:
        writer.defer_return_until_join(approval)


def _add_refusal(writer: StepWriter, approval: str, key: str) -> None:
    """Draw the flow on which a new approval ends the case.

    The flow leads to a terminate end event, which withdraws all open tasks. A refusal needs a reason, and the requester
    is notified.
    """
    gateway = writer.find(approval).ways[0].target
    flow = add_end(writer.diagram, gateway, templates.REFUSED, RequestResult.REFUSED)
    writer.diagram.decide(flow, templates.objection_condition(key, templates.REFUSAL_OUTCOME, everyone=False))


def _depends_on_selected_step(selected: SelectedStep, group: str) -> bool:
    """Return whether a candidate group reads a result that only the selected service task gives."""
    step = selected.step
    others = (other for other in selected.process.elements.values() if other.id != step.id)
    results = {output.target for output in step.outputs} - {
        output.target for other in others for output in other.outputs
    }
    return step.work is not None and not results.isdisjoint(names_read(group.removeprefix("=")))
