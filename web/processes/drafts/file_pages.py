"""Helpers for the pages that edit one form or decision table of a process draft.

Users usually open such a page from a step of the diagram, the origin, which URL parameters identify. A `setting` is the
name of the step's property that refers to the file, such as "form".
"""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping
from contextlib import suppress
from typing import Any, Final

from flask import Response, make_response, request
from flask_babel import gettext as _

from saanphaen.engine import ChangeRefused, DeploymentRejected, DiagramSteps, DraftChanged, UnitOfWork
from saanphaen.web.core.composition import transact
from saanphaen.web.core.inputs import Action, Button, Code, Parameter, Query, QueryOrAction
from saanphaen.web.core.record_forms import Form
from saanphaen.web.processes.text.diagrams import diagrams_in

Files = Mapping[str, bytes]
# The new content by file name. None deletes the file.
Changes = Mapping[str, bytes | None]
_SAVE_ATTEMPTS: Final = 3
_ORIGIN_PARAMETERS: Final = ("step", "file", "editor")
_MAX_ORIGIN_LENGTH: Final = 300


class OriginInputs(QueryOrAction):
    """The step, diagram and editor from which the user came."""

    step = Code(limit=_MAX_ORIGIN_LENGTH)
    file = Code(limit=_MAX_ORIGIN_LENGTH)
    editor = Code(limit=_MAX_ORIGIN_LENGTH)


class FileAction(Action):
    """What the user saw before adding or removing a file."""

    revision = Parameter(int)
    assigned = Parameter(str)  # the origin's form or decision


class LeavingQuery(Query):
    """Marks the last autosave of a page that the user leaves."""

    leaving = Button()


class ChangedMeanwhile(Exception):
    """Expected the edited content to be as the page showed it, but it has changed."""


class StepReassigned(Exception):
    """A colleague has assigned another form or decision to the step. The message is for the user."""


def change_steps_using(
    files: Files, setting: str, value: str, change: Callable[[DiagramSteps, str], None]
) -> dict[str, bytes]:
    """Apply `change` to every step that uses a form or decision, and return the diagrams that changed."""
    changed: dict[str, bytes] = {}
    for name in diagrams_in(files):
        with suppress(DeploymentRejected):
            steps = DiagramSteps(files[name], name)
            before = steps.written()
            for step in steps.steps():
                if step.settings.get(setting) == value:
                    change(steps, step.id)
            if steps.written() != before:
                changed[name] = steps.written()
    return changed


def origin_step_setting(files: Files, origin_params: Mapping[str, str], setting: str) -> str:
    """Return the form or decision that is assigned to the step from which the user came, or an empty text."""
    name = _origin_diagram(files, origin_params)
    if "step" not in origin_params or name not in diagrams_in(files):
        return ""
    try:
        steps = DiagramSteps(files[name], name).steps()
    except DeploymentRejected:
        return ""
    return next((step.settings.get(setting, "") for step in steps if step.id == origin_params["step"]), "")


def _origin_diagram(files: Files, origin_params: Mapping[str, str]) -> str:
    return origin_params.get("file") or next(iter(diagrams_in(files)), "")


def assign_to_origin_step(files: Files, origin_params: Mapping[str, str], setting: str, value: str) -> dict[str, bytes]:
    """Assign a form or decision to the step from which the user came, and return the changed diagram.

    Raises:
        StepReassigned: Someone assigned a different form or decision after the page was opened.
    """
    assigned = origin_step_setting(files, origin_params, setting)
    if assigned and FileAction().assigned not in {None, assigned}:
        raise StepReassigned(
            _(
                "Somebody else has assigned “%(name)s” to this step. If you create yours, the step uses it instead.",
                name=assigned,
            )
        )
    name = _origin_diagram(files, origin_params)
    step = origin_params.get("step", "")
    if not step or name not in diagrams_in(files):
        return {}
    try:
        steps = DiagramSteps(files[name], name)
        steps.assign(step, setting, value)
    except (DeploymentRejected, ChangeRefused):
        return {}
    return {name: steps.written()}


def read_origin_params() -> dict[str, Any]:
    """Return the URL parameters that identify the step, diagram and editor from which the user came."""
    return {name: value for name in _ORIGIN_PARAMETERS if (value := getattr(OriginInputs(), name))}


def is_background_request() -> bool:
    """Return whether the page's script sent this request, as it does to autosave while the user types or leaves."""
    return "HX-Request" in request.headers or LeavingQuery().leaving


def autosave_response(form: str, content: str = "", **event_details: object) -> Response:
    """Return the HTML to update beside an autosaved form, with an event that reports the saved state."""
    response = make_response(content)
    response.headers["HX-Trigger"] = json.dumps({"draft-saved": {"form": form, "hidden": [], **event_details}})
    return response


def save_file_changes(
    draft_id: int,
    change: Callable[[Files], Changes],
    *,
    joins_previous_undo: bool = False,
    form: Form | None = None,
    revision: int | None = None,
) -> bool:
    """Apply an undoable change to a draft's current files, preserving concurrent edits.

    Return whether any file changed.

    Args:
        draft_id: The ID of the draft.
        change: Returns the changed files. It raises an error if the files are not as the user saw them.
        joins_previous_undo: Whether this change is undone together with the previous one.
        form: An edit form, which is merged with the present files before `change` reads it.
        revision: The revision that the user saw, if any later change has to be seen first.

    Raises:
        DraftChanged: The draft is no longer at `revision`.
    """

    def save(uow: UnitOfWork) -> bool:
        draft = uow.drafts.get(draft_id)
        files = uow.drafts.files(draft_id)
        if form is not None:
            form.prepare(uow)
        changes = change(files)
        if not changes:
            return False
        expected = draft.revision if revision is None else revision
        uow.drafts.save(draft_id, changes, revision=expected, undoable=True, goes_on=joins_previous_undo)
        return any(files.get(name) != content for name, content in changes.items())

    for _attempt in range(_SAVE_ATTEMPTS - 1):
        with suppress(DraftChanged):  # Someone else saved at the same moment, so retry with their files.
            return transact(save)
    return transact(save)
