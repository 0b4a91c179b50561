"""Writes what happens if a step is late: an attribute that names a role, or a timer at which the request lapses."""

from __future__ import annotations

from saanphaen.engine import DiagramSteps, EventKind
from saanphaen.workflows.core.calendar.late_choice import (
    ACTIONS_WITH_ROLE,
    FOLLOW_POLICY,
    LAPSE,
    LateAction,
    LateChoice,
)
from saanphaen.workflows.processes.deploy_rules.step_settings.late_steps import LateFault, find_late_fault
from saanphaen.workflows.processes.lateness import drawn_due_timers_of, lapse_of
from saanphaen.workflows.processes.requests.marks import RequestResult
from saanphaen.workflows.processes.step_edits import templates
from saanphaen.workflows.processes.step_edits.assignees import read_roles, require_readers
from saanphaen.workflows.processes.step_edits.edit import (
    ApproverMayNotRead,
    DueDateNeeded,
    LapseRefused,
    LateRoleRefused,
    PassedToOwnRole,
    StepReserved,
)
from saanphaen.workflows.processes.step_edits.ends import add_end
from saanphaen.workflows.processes.step_edits.outline import SelectedStep
from saanphaen.workflows.processes.step_edits.removal import remove_unreachable


def write_late_choice(diagram: DiagramSteps, selected: SelectedStep, choice: LateChoice) -> None:
    """Make the selected task follow a choice if it is late.

    Raises:
        StepEditRefused: The choice is not possible at this step.
    """
    task = selected.step
    has_role = choice.action in ACTIONS_WITH_ROLE
    if has_role:
        _check_role(selected, choice)
    diagram.assign(task.id, "if_late", str(choice) if has_role else "")
    lapse = lapse_of(selected.process, task)
    if choice == LAPSE and lapse is None:
        _add_lapse(diagram, selected)
    elif choice != LAPSE and lapse is not None:
        _remove_timer(diagram, lapse.timer)


def remove_late_choice(diagram: DiagramSteps, selected: SelectedStep) -> None:
    """Remove the choice of the selected task, which no longer has a due date.

    Raises:
        DueDateNeeded: Another timer waits for that date. The dialog does not show what would be lost with it.
    """
    if drawn_due_timers_of(selected.process, selected.step):
        raise DueDateNeeded(field="due_kind")
    write_late_choice(diagram, selected, FOLLOW_POLICY)


def _check_role(selected: SelectedStep, choice: LateChoice) -> None:
    fault = find_late_fault(selected.process, selected.step, choice)
    if fault is LateFault.RESERVED:
        raise StepReserved(field="if_late")
    if fault is LateFault.OUT_OF_REACH:
        raise LateRoleRefused(field="late_role")
    if choice.action is not LateAction.PASS:
        return
    roles = read_roles(selected)
    has_every_task = choice.role in roles and (selected.step.multi_instance is None or set(roles) == {choice.role})
    if has_every_task:
        raise PassedToOwnRole(field="late_role")
    try:
        require_readers(selected, [choice.role], is_before=True)
    except ApproverMayNotRead as error:
        raise ApproverMayNotRead(field="late_role") from error


def _add_lapse(diagram: DiagramSteps, selected: SelectedStep) -> None:
    if not selected.allows_refusal:
        raise LapseRefused(field="if_late")
    timer = diagram.attach(selected.step.id, EventKind.TIMER, interrupts=True)
    diagram.rename(timer, templates.OVERDUE)
    diagram.assign(timer, "time", "")
    diagram.assign(timer, "at", "due")
    # `attach` draws a plain end, which would leave the tasks of parallel branches open.
    diagram.remove(next(step.ways[0].target for step in diagram.steps() if step.id == timer))
    add_end(diagram, timer, templates.LAPSED, RequestResult.LAPSED)


def _remove_timer(diagram: DiagramSteps, timer: str) -> None:
    """Remove a timer, and the steps that only it has led to."""
    original = diagram.steps()
    for flow in next((step.ways for step in original if step.id == timer), ()):
        diagram.disconnect(flow.id)
    diagram.remove(timer)
    remove_unreachable(diagram, original)
