"""Reads the settings of the step dialog from a diagram. Whatever has another shape is reported as not editable."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace

from saanphaen.engine import SequenceFlow, expressions_in
from saanphaen.workflows.core.job_types import NOTIFY
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.assignees import candidate_groups_of, has_task_per_role
from saanphaen.workflows.organization.safeguards.excluded_people import excluded_steps
from saanphaen.workflows.processes.conditional_steps import SPLIT_PREFIX
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms
from saanphaen.workflows.processes.deploy_rules.step_settings.misfit_conditions import find_misfits
from saanphaen.workflows.processes.lateness import drawn_due_timers_of, late_choice_of
from saanphaen.workflows.processes.rounds import is_return
from saanphaen.workflows.processes.step_conditions import Condition, read_conditions
from saanphaen.workflows.processes.step_edits import templates
from saanphaen.workflows.processes.step_edits.assignees import read_roles
from saanphaen.workflows.processes.step_edits.branch_returns import read_branch_return
from saanphaen.workflows.processes.step_edits.conditions import write_conditions
from saanphaen.workflows.processes.step_edits.due_dates import read_due
from saanphaen.workflows.processes.step_edits.edit import StepEditRefused
from saanphaen.workflows.processes.step_edits.outline import CORRECTION, SelectedStep, is_refusal, setting_text
from saanphaen.workflows.processes.step_edits.requesters import requesting_tasks
from saanphaen.workflows.processes.step_edits.settings import NewStep
from saanphaen.workflows.processes.step_edits.subjects import condition_subjects


@dataclass(frozen=True, slots=True)
class StepSettings:
    """The settings of an existing step."""

    step: NewStep
    # The fields of `step` that `change_step` writes. `role` includes `other_roles`, and `due` includes `unit_dues`.
    editable: frozenset[str]
    return_targets: tuple[str, ...] = ()


def read_step(files: Mapping[str, bytes], file: str, step: str) -> StepSettings | None:
    """Return the settings of a user task or a notify step, or None for any other element.

    Raises:
        ChangeRefused: The step does not exist.
    """
    return read_selected(SelectedStep(files, file, step))


def read_selected(selected: SelectedStep) -> StepSettings | None:
    """Return the settings of the selected step, like `read_step`."""
    task = selected.step
    role, *other_roles = read_roles(selected) or ("",)
    conditions = _read_only_if(selected)
    step = NewStep(task.name or "", role, other_roles=tuple(other_roles), only_if=conditions or ())
    editable = {"name": True, "role": True, "only_if": conditions is not None}
    targets: tuple[str, ...] = ()
    if task.work is not None and task.work.type.text == NOTIFY:
        step = replace(step, notice=task.work.headers.get(templates.NOTICE_HEADER, ""))
        editable["notice"] = True
    elif task.user_task is None:
        return None
    else:
        due, unit_dues = read_due(setting_text(task.user_task.due_date))
        is_approval = selected.outcome_branching(task) is not None
        excludes_requester = bool(excluded_steps(task))
        targets = _return_targets(selected)
        step = replace(
            step,
            due=due,
            unit_dues=unit_dues,
            if_late=late_choice_of(selected.process, task),
            approval=is_approval,
            return_to=targets[0] if targets else "",
            everyone=has_task_per_role(task),
            allow_requester=is_approval and not excludes_requester,
        )
        groups = setting_text(candidate_groups_of(task))
        loop = templates.loop(templates.result_key(task), groups, list(objection_flows(selected)))
        has_known_roles = task.multi_instance is None or (task.multi_instance == loop and bool(role))
        has_requester = is_approval and (excludes_requester or bool(requesting_tasks(selected)))
        editable |= {
            "due": True,
            "if_late": not any(timer.interrupting for timer in drawn_due_timers_of(selected.process, task)),
            "role": has_known_roles,
            "everyone": has_known_roles and _can_collect_answers(selected),
            "allow_requester": has_requester and _is_own_step(selected),
            "return_to": bool(targets),
        }
    return StepSettings(step, frozenset(name for name, is_editable in editable.items() if is_editable), targets)


def objection_flows(selected: SelectedStep) -> dict[str, SequenceFlow]:
    """Return an approval's flows for a return and for a refusal, by outcome, if it has exactly one for each."""
    decision = selected.outcome_branching(selected.step)
    flows = decision.other_flows if decision else ()
    candidates = {
        templates.RETURN_OUTCOME: list(filter(is_return, flows)),
        templates.REFUSAL_OUTCOME: list(filter(is_refusal, flows)),
    }
    return {outcome: found[0] for outcome, found in candidates.items() if len(found) == 1}


def return_flow_of(selected: SelectedStep) -> SequenceFlow | None:
    """Return the flow on which an approval returns the work, if it has exactly one."""
    return objection_flows(selected).get(templates.RETURN_OUTCOME)


def has_refusal(selected: SelectedStep) -> bool:
    """Return whether the selected step is an approval that can refuse the request."""
    return templates.REFUSAL_OUTCOME in objection_flows(selected)


def _is_own_step(selected: SelectedStep) -> bool:
    """Return whether an office added the step, as opposed to a task that a shipped process relies on."""
    task = selected.step
    return selected.process.id not in SHIPPED or task.user_task is None or bool(templates.result_key(task))


def _return_targets(selected: SelectedStep) -> tuple[str, ...]:
    """Return the steps to which an office's approval can return the work, with the current one first."""
    flow = return_flow_of(selected)
    if flow is None or not _is_own_step(selected) or not selected.entry.incoming:
        return ()
    deferred = read_branch_return(selected.process, flow)
    flow = deferred.flow if deferred else flow
    current = next((step for step, guard in selected.guards.items() if guard.entry.id == flow.target), flow.target)
    targets = selected.return_targets(before=True)
    useful = (target for target in targets if target != CORRECTION or target == targets[0])
    return tuple(dict.fromkeys((current, *useful)))


def _can_collect_answers(selected: SelectedStep) -> bool:
    """Return whether the step's result can change between one answer and a list, because only its flows read it."""
    task = selected.step
    key = templates.result_key(task)
    if not key or task.standard_loop is not None:
        return False
    flows = objection_flows(selected)
    readers = {element.id for element, _setting, text in expressions_in(selected.process) if key in text} - {task.id}
    return readers == {flow.id for flow in flows.values()} and all(
        setting_text(flow.condition)
        == templates.objection_condition(key, outcome, everyone=task.multi_instance is not None)
        for outcome, flow in flows.items()
    )


def _read_only_if(selected: SelectedStep) -> tuple[Condition, ...] | None:
    """Return the conditions of the step, or None if the dialog cannot edit them."""
    if selected.guard is None:
        return () if _can_be_guarded(selected) else None
    conditions = read_conditions(setting_text(selected.guard.applying_flow.condition))
    try:
        write_conditions(conditions or (), condition_subjects(selected))
    except StepEditRefused:
        # The dialog is where a condition is mended after its field has changed.
        misfits = find_misfits(selected.process, read_forms(selected.files))
        return conditions if any(misfit.step == selected.step.id for misfit in misfits) else None
    return conditions


def _can_be_guarded(selected: SelectedStep) -> bool:
    """Return whether a step has one way in and one way on, and no remains of a guard that was redrawn."""
    task = selected.step
    flows = selected.process.flows
    if not _is_own_step(selected) or not task.incoming or len(task.outgoing) != 1:
        return False
    decision = selected.outcome_branching(task)
    if decision is not None and flows[task.outgoing[0]].target != decision.gateway.id:
        return False
    return not any(flows[flow].source.startswith(SPLIT_PREFIX) for flow in task.incoming)
