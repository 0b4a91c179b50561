"""Changes the settings of an existing step. The step keeps its ID and its form, so running cases can migrate."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import replace

from saanphaen.engine import ChangeRefused
from saanphaen.workflows.core.calendar.late_choice import FOLLOW_POLICY
from saanphaen.workflows.organization.positions.role_names import SHIPPED_ROLE_NAMES, RoleNames
from saanphaen.workflows.processes.lateness import lapse_of
from saanphaen.workflows.processes.step_edits import templates
from saanphaen.workflows.processes.step_edits.assignees import candidate_groups_for, require_readers
from saanphaen.workflows.processes.step_edits.branch_returns import undo_branch_return
from saanphaen.workflows.processes.step_edits.conditions import write_conditions
from saanphaen.workflows.processes.step_edits.due_dates import write_due
from saanphaen.workflows.processes.step_edits.edit import Edit, StepReturnRefused, StepRoleRefused
from saanphaen.workflows.processes.step_edits.late_steps import remove_late_choice, write_late_choice
from saanphaen.workflows.processes.step_edits.offered_returns import returns_for_existing_approval
from saanphaen.workflows.processes.step_edits.outline import CORRECTION, SelectedStep, is_refusal, setting_text
from saanphaen.workflows.processes.step_edits.reading import StepSettings, read_selected, return_flow_of
from saanphaen.workflows.processes.step_edits.removal import edit_without_leftovers, remove_unreachable
from saanphaen.workflows.processes.step_edits.requesters import exclude_requester, update_exclusions
from saanphaen.workflows.processes.step_edits.settings import NewStep, checked_name, checked_notice
from saanphaen.workflows.processes.step_edits.subjects import condition_subjects
from saanphaen.workflows.processes.step_edits.writer import StepWriter


def change_step(
    files: Mapping[str, bytes], file: str, step: str, new: NewStep, *, names: RoleNames = SHIPPED_ROLE_NAMES
) -> Edit:
    """Write those settings of a step that are editable and differ from what `read_step` returns.

    Conditions in an older form, and a return that leaves parallel steps without waiting for them, are always written
    anew, so that the step does what the dialog says about it.

    Raises:
        ChangeRefused: The step does not exist, or is neither a user task nor a notify step.
        StepEditRefused: A setting is not valid.
    """
    selected = SelectedStep(files, file, step)
    current = read_selected(selected)
    if current is None:
        raise ChangeRefused(why="unknown")
    new = replace(new, return_to=new.return_to or current.step.return_to)
    changed = _changed_settings(current, new)
    changed |= _outdated_settings(selected, current, current.editable - changed)
    if not changed:
        return Edit(files, {file: files[file]}, step)
    writer = StepWriter(files, file, names)
    diagram = writer.diagram
    original = diagram.steps()
    _change_texts(writer, selected, new, changed)
    if changed & {"role", "everyone"}:
        _change_roles(writer, selected, new if "everyone" in changed else replace(new, everyone=current.step.everyone))
    if "only_if" in changed:
        writer.set_conditions(step, new.only_if)
    if "return_to" in changed:
        _change_return(writer, step, _checked_return(selected, new.return_to))
        remove_unreachable(diagram, original)
        update_exclusions(diagram, files, file, [new.return_to, *writer.plain_tasks])
    if changed & {"due", "if_late", "role", "everyone"} and selected.step.user_task is not None:
        _change_lateness(writer, current, new, changed, step)
        update_exclusions(diagram, files, file)
    if "allow_requester" in changed:
        if new.allow_requester:
            diagram.assign(step, "not_by", "")
        else:
            exclude_requester(diagram, writer.select(step))
    edit = edit_without_leftovers(diagram, files, file, original)
    return replace(edit, changes={**edit.changes, **writer.forms}, step=step)


def _changed_settings(current: StepSettings, new: NewStep) -> set[str]:
    old = current.step
    differs = {
        "name": new.name != old.name,
        "role": new.roles != old.roles,
        "everyone": new.everyone != old.everyone,
        "allow_requester": new.allow_requester != old.allow_requester,
        "only_if": new.only_if != old.only_if,
        "due": (new.due, new.unit_dues) != (old.due, old.unit_dues),
        "if_late": new.if_late != old.if_late,
        "return_to": new.return_to != old.return_to,
        "notice": new.notice != old.notice,
    }
    return {name for name in current.editable if differs[name]}


def _outdated_settings(selected: SelectedStep, current: StepSettings, kept: Collection[str]) -> set[str]:
    """Return which of the kept settings the diagram holds in another way than the dialog writes them."""
    outdated = set()
    if "only_if" in kept and _has_older_conditions(selected, current.step):
        outdated.add("only_if")
    if "return_to" in kept and _returns_before_join(selected, current.step.return_to):
        outdated.add("return_to")
    return outdated


def _has_older_conditions(selected: SelectedStep, step: NewStep) -> bool:
    if selected.guard is None:
        return False
    stored = setting_text(selected.guard.applying_flow.condition)
    return stored != f"={write_conditions(step.only_if, condition_subjects(selected))}"


def _returns_before_join(selected: SelectedStep, target: str) -> bool:
    """Return whether a return runs straight out of a parallel block, as after drawing one around an approval."""
    decision = selected.outcome_branching(selected.step)
    flow = return_flow_of(selected)
    if decision is None or flow is None or flow.target != target:
        return False
    block = selected.block_left_by_return(decision.approved_flow, target)
    return block is not None and target in returns_for_existing_approval(selected)


def _change_texts(writer: StepWriter, selected: SelectedStep, new: NewStep, changed: set[str]) -> None:
    """Write the settings that do not affect the drawing."""
    step = selected.step.id
    if "name" in changed:
        writer.diagram.rename(step, checked_name(new.name))
    if "notice" in changed:
        writer.diagram.set_header(step, templates.NOTICE_HEADER, checked_notice(new.notice or ""))
    if "due" in changed:
        writer.diagram.assign(step, "due", write_due(new, selected.process, writer.find(step).settings.get("due", "")))


def _change_roles(writer: StepWriter, selected: SelectedStep, new: NewStep) -> None:
    """Give a step to other roles, and move a task with its gateways to the lane of the first one."""
    task = selected.step
    if not new.role:
        raise StepRoleRefused("Expected at least one role, but got none.", field="role")
    group = candidate_groups_for(selected, new.roles, everyone=new.everyone)
    if templates.result_key(task).startswith("approval"):
        require_readers(selected, new.roles, is_before=True)
    lane = writer.lane_for(group, task.id)
    writer.set_roles(task.id, group, everyone=new.everyone)
    if task.user_task is not None and task.scope == selected.process.id and lane != writer.find(task.id).lane:
        decision = selected.outcome_branching(task)
        gateways = [decision.gateway.id] if decision else []
        ends = [flow.target for flow in decision.other_flows if is_refusal(flow)] if decision else []
        lapse = lapse_of(selected.process, task)
        ends += [lapse.end] if lapse else []
        guard = selected.guard.element_ids if selected.guard else []
        writer.diagram.put_into_lanes(dict.fromkeys((task.id, *gateways, *ends, *guard), lane))


def _change_lateness(writer: StepWriter, current: StepSettings, new: NewStep, changed: set[str], step: str) -> None:
    """Write the choice for a late task again, because it must suit the step's present roles and due date."""
    if not new.can_be_late:
        if changed & {"due", "if_late"}:
            remove_late_choice(writer.diagram, writer.select(step))
    elif "if_late" in current.editable and (new.if_late, current.step.if_late) != (FOLLOW_POLICY, FOLLOW_POLICY):
        write_late_choice(writer.diagram, writer.select(step), new.if_late)


def _checked_return(selected: SelectedStep, target: str) -> str:
    if target not in returns_for_existing_approval(selected):
        raise StepReturnRefused(field="return_to")
    return target


def _change_return(writer: StepWriter, step: str, target: str) -> None:
    selected = writer.select(step)
    undo_branch_return(writer.diagram, selected.process, return_flow_of(selected))
    flow = return_flow_of(writer.select(step))
    assert flow is not None  # `return_to` is editable only then
    destination = selected.entry.id if target == CORRECTION else target
    if destination != flow.target:
        writer.diagram.redirect([flow.id], destination)
    if target == CORRECTION:
        writer.add_correction(step, flow.id)
    elif selected.blocks:
        writer.defer_return_until_join(step)
