"""Reads a request from the form editor and applies its action to the form.

The editor lists the fields of one task form in a process draft, with the settings of one field open. A `part` is a
field or group together with its position in the form.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final

from flask import request
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import DiagramSteps, form_ids
from saanphaen.web.core.task_forms import DifferentLine, FormSchemaError
from saanphaen.web.core.text.typed_text import too_long_message, validate_text_length
from saanphaen.web.processes.drafts.file_pages import (
    ChangedMeanwhile,
    Changes,
    Files,
    change_steps_using,
    is_background_request,
)
from saanphaen.web.processes.editor.forms.answer_references import rename_in_conditions
from saanphaen.web.processes.editor.forms.document import FormDocument, component_hash
from saanphaen.web.processes.editor.forms.field_keys import CASE_VARIABLES, feel_name, is_valid_key
from saanphaen.web.processes.editor.forms.field_settings import Settings, apply_settings
from saanphaen.web.processes.editor.forms.field_types import (
    KINDS,
    NOT_IN_LISTS,
    add_component,
    answer_key_of,
    repeating_list_ids,
)

MAX_LABEL_LENGTH: Final = 300


@dataclass(frozen=True, slots=True)
class EditorSubmission:
    """A request from the form editor: the open field, the state that the user saw, and an optional action."""

    # The ID of the form.
    form: str
    # The ID of the field whose settings are open.
    field: str
    seen_hash: str  # The hash of the open field as the user last saw it.
    initial_hash: str  # The field's hash when the page was opened.
    action: str
    # The ID of the field to which the action applies.
    target: str
    # For "add": the new field's `kind`, its `label`, and the group that it goes `inside`.
    new_field: Mapping[str, str]
    reserved_keys: Collection[str] = ()  # The names that other forms and the process use.

    def new_field_error(self, document: FormDocument) -> str:
        """Return why the new field cannot be added to a form, or an empty text."""
        if self.action != "add":
            return ""
        kind = self.new_field["kind"]
        if kind in NOT_IN_LISTS and self.new_field["inside"] in repeating_list_ids(document):
            return str(_("A repeating list cannot hold “%(kind)s”. Choose another position.", kind=KINDS[kind].label))
        length = len(self.new_field["label"])
        return too_long_message(length, MAX_LABEL_LENGTH) if length > MAX_LABEL_LENGTH else ""


@dataclass(frozen=True, slots=True)
class FormAction:
    """A change to a form's list of fields, and its confirmation message. `do` returns the field to open next."""

    do: Callable[[FormDocument, EditorSubmission], str]
    done: LazyString | str = ""


def _move(offset: int) -> Callable[[FormDocument, EditorSubmission], str]:
    def move(document: FormDocument, submission: EditorSubmission) -> str:
        part = document.part(submission.target)
        if part is not None:
            document.move(part, offset)
        return submission.field

    return move


def _remove(document: FormDocument, submission: EditorSubmission) -> str:
    part = document.part(submission.target)
    if part is not None:
        document.remove(part)
    return submission.field if document.part(submission.field) else ""


def _add(document: FormDocument, submission: EditorSubmission) -> str:
    kind = submission.new_field["kind"] if submission.new_field["kind"] in KINDS else "textfield"
    return add_component(
        document,
        kind,
        validate_text_length(submission.new_field["label"], MAX_LABEL_LENGTH),
        submission.new_field["inside"],
        submission.reserved_keys,
    )


FORM_ACTIONS: Final[dict[str, FormAction]] = {
    "": FormAction(lambda _document, submission: submission.field, _l("Saved.")),
    "open": FormAction(lambda _document, submission: submission.target),
    "up": FormAction(_move(-1)),
    "down": FormAction(_move(1)),
    "take": FormAction(_remove, _l("Removed. This can be undone.")),
    "add": FormAction(_add, _l("Added. Now configure this field.")),
}


def read_submission() -> EditorSubmission:
    """Read the form editor's submission from the current request."""
    form = request.form
    action, _colon, target = form.get("act", "").partition(":")
    return EditorSubmission(
        form=form.get("form", ""),
        field=form.get("field", ""),
        # `over` is the hash of a conflicting state that the user chose to overwrite.
        seen_hash=form.get("over") or form.get("draft_version", ""),
        initial_hash=form.get("since", ""),
        # On autosave, htmx also sends the last pressed button.
        action=action if action in FORM_ACTIONS and not is_background_request() else "",
        target=target,
        new_field={name: form.get(f"new_{name}", "").strip() for name in ("kind", "label", "inside")},
    )


def submitted_inputs() -> dict[str, list[str]]:
    """Return the inputs of the open field's settings, or of the form's preview."""
    return request.form.to_dict(flat=False)


def unsaved_values() -> list[DifferentLine]:
    """Return the values that the user submitted for a field that no longer exists."""
    # The names of the settings form's inputs start with `v:`.
    entered_texts = [text for name, texts in request.form.lists() if name.startswith("v:") for text in texts if text]
    return [DifferentLine(_("What you typed"), text, "") for text in entered_texts]


def apply_submission(files: Files, submission: EditorSubmission, values: Settings | None) -> tuple[Changes, str]:
    """Return the changed files and the field to open next. `values` are the open field's submitted settings.

    Raises:
        ChangedMeanwhile: Someone else has changed or removed that field.
    """
    from saanphaen.workflows.processes.step_edits import follow_field_changes

    name = form_ids(files).get(submission.form)
    if name is None:
        raise ChangedMeanwhile
    document = FormDocument(files[name])
    old_types = {part.id: part.component.get("type") for part in document.parts()}
    old_lists = repeating_list_ids(document)
    old_keys = {part.id: answer_key_of(part.component) for part in document.parts() if part.inside not in old_lists}
    if values is not None:
        part = document.part(submission.field)
        if part is None:
            raise ChangedMeanwhile
        stored_hash = component_hash(part.component)
        apply_settings(document, part, values)
        if stored_hash != submission.seen_hash and component_hash(part.component) != stored_hash:
            raise ChangedMeanwhile
    next_field = FORM_ACTIONS[submission.action].do(
        document, replace(submission, reserved_keys=_keys_of_other_forms(files, name) | CASE_VARIABLES)
    )
    changes = {name: document.written()} if document.changed else {}
    lists = repeating_list_ids(document)
    # Maps each new or renamed key to its previous name, so that the steps using this form can pass it on.
    changed_keys: dict[str, str] = {}
    for field_part in document.parts():
        key = answer_key_of(field_part.component)
        old_key = old_keys.get(field_part.id, "")
        if field_part.inside not in lists and is_valid_key(key) and key != old_key:
            changed_keys[feel_name(key)] = feel_name(old_key) if old_key else ""
            changes |= rename_in_conditions(files, submission.form, old_key, key) if old_key else {}

    def update_outputs(steps: DiagramSteps, step: str) -> None:
        """Make a step pass on the new or renamed answers in its output mappings."""
        for new_name, old_name in changed_keys.items():
            steps.bring(step, new_name, before=old_name)

    diagrams = change_steps_using({**files, **changes}, "form", submission.form, update_outputs) if changed_keys else {}
    changes |= diagrams
    if any(old_types.get(part.id) not in {None, part.component.get("type")} for part in document.parts()):
        changes |= follow_field_changes(files, {**files, **changes})
    return changes, next_field


def _keys_of_other_forms(files: Files, edited_file: str) -> set[str]:
    """Return the field keys of the other forms, whose variables a new field must not overwrite."""
    keys: set[str] = set()
    for name in form_ids(files).values():
        with suppress(FormSchemaError):
            keys |= {answer_key_of(part.component) for part in FormDocument(files[name]).parts() if name != edited_file}
    return keys
