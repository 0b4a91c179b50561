"""The result of inserting, changing or removing a step in a process draft, and the error for an invalid edit."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from engine import DeploymentRejected, DiagramSteps, Step, form_ids
from workflows.core.errors import N_, DomainError


class StepEditRefused(DomainError):
    """Expected valid settings for the new step, but the one named by `field` is not valid."""

    code = "step_edit_refused"
    user_message = N_("The step cannot be inserted. Check its name, role, due date and where returned work goes.")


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
