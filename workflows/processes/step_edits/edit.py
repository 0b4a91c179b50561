"""The result of inserting, changing or removing a step in a process draft, and the error for an invalid edit."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from saanphaen.engine import DeploymentRejected, DiagramSteps, Step, form_ids
from saanphaen.workflows.core.errors import N_, DomainError


class StepEditRefused(DomainError):
    """Expected valid settings for the new step, but the one named by `field` is not valid."""

    code = "step_edit_refused"
    user_message = N_("The step cannot be inserted. Check its name, role, due date and where returned work goes.")


class StepRoleRefused(StepEditRefused):
    """Expected roles that can work at this place in the process."""

    code = "step_role_refused"
    user_message = N_("Choose a role from the list.")


class ApproverMayNotRead(StepEditRefused):
    """Expected an approver who may read the work, but this role is outside the unit that writes the plan."""

    code = "approver_may_not_read"
    user_message = N_("This role may not read the work that it would approve. Choose a role of the plan's own unit.")


class StepReturnRefused(StepEditRefused):
    """Expected one of the steps to which the dialog offers to return the work."""

    code = "step_return_refused"
    user_message = N_("Work cannot be returned to this step. Choose another one.")


class StepConditionRefused(StepEditRefused):
    """Expected a value that is known at this step, and a comparison that suits it."""

    code = "step_condition_refused"
    user_message = N_("This condition cannot be used here. Change or remove it.")


class ConditionNeverHolds(StepEditRefused):
    """Expected conditions that some case can meet, but none can."""

    code = "step_condition_never_holds"
    user_message = N_(
        "With this condition, the step could never take place, because a case must meet all conditions. "
        "To accept one of several values, list them in one condition."
    )


class UnitDueRefused(StepEditRefused):
    """Expected units of this process, each with one valid due date."""

    code = "step_unit_due_refused"
    user_message = N_("Give each unit only one due date.")


class LateRoleRefused(StepEditRefused):
    """Expected a role of the task's own unit, or of an area in which that unit lies."""

    code = "step_late_role_refused"
    user_message = N_("Choose a role of this step's own unit, or of an area in which that unit lies.")


class StepReserved(StepEditRefused):
    """Expected a step that another role may do, but the law or a feature gives it to its own role."""

    code = "step_reserved"
    user_message = N_("Only its own role may do this step, so it cannot be passed on. Choose “Tell” instead.")


class PassedToOwnRole(StepEditRefused):
    """Expected another role than those that have the task already."""

    code = "step_passed_to_own_role"
    user_message = N_("This role has the task already. Choose another role.")


class LapseRefused(StepEditRefused):
    """Expected a step at the top level of an office's own process."""

    code = "step_lapse_refused"
    user_message = N_("A late step cannot end this process. Choose whom to tell instead.")


class DueDateNeeded(StepEditRefused):
    """Expected a due date, because a timer that was drawn in the diagram waits for it."""

    code = "step_due_date_needed"
    user_message = N_(
        "A timer in the diagram waits until this step is due. Keep a due date, or first remove that timer "
        "or give it a time of its own."
    )


@dataclass(frozen=True, slots=True)
class Edit:
    """An edit that is not saved yet. Pass `changes` to `drafts.save`."""

    original: Mapping[str, bytes]
    # The new content by file name. None deletes the file.
    changes: Mapping[str, bytes | None]
    step: str = ""  # the ID of the inserted or changed step
    removed: tuple[Step, ...] = ()

    @property
    def files(self) -> dict[str, bytes]:
        """All files after the edit."""
        return {name: content for name, content in {**self.original, **self.changes}.items() if content is not None}


def unused_forms(files: Mapping[str, bytes]) -> set[str]:
    """Return the names of the form files that no step uses. An unreadable diagram may use any of them."""
    diagrams = [name for name in files if name.lower().endswith((".bpmn", ".xml"))]
    try:
        used = {step.settings.get("form") for name in diagrams for step in DiagramSteps(files[name], name).steps()}
    except DeploymentRejected:
        return set()
    return {name for form, name in form_ids(files).items() if form not in used}
