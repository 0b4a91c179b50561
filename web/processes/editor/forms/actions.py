"""Reads a request from the form editor and applies its action to the form."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Final

from flask import request
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from engine import DiagramSteps, form_ids
from web.core.task_forms import DifferentLine, FormSchemaError
from web.core.text.typed_text import whole
from web.processes.drafts.file_pages import ChangedMeanwhile, Changes, Files, by_itself, with_steps
from web.processes.editor.forms.document import FormDocument, mark_of
from web.processes.editor.forms.field_keys import is_usable, spelled
from web.processes.editor.forms.field_settings import Settings, change_part
from web.processes.editor.forms.field_types import KINDS, add_component, lists_in, name_of

LONGEST_LABEL: Final = 300


@dataclass(frozen=True, slots=True)
class Sent:
    """A request from the form editor: the open field, the state that the user saw, and an optional action."""

    form: str
    field: str
    seen: str  # The hash of the open field as the user last saw it.
    since: str  # The field's hash when the page was opened.
    act: str
    target: str
    added: Mapping[str, str]
    taken: Collection[str] = ()  # The field keys that other forms use.


@dataclass(frozen=True, slots=True)
class Act:
    """A change to a form's list of fields, and its confirmation message. `do` returns the field to open next."""

    do: Callable[[FormDocument, Sent], str]
    done: LazyString | str = ""


def _move(offset: int) -> Callable[[FormDocument, Sent], str]:
    def move(document: FormDocument, sent: Sent) -> str:
        part = document.part(sent.target)
        if part is not None:
            document.move(part, offset)
        return sent.field

    return move


def _take(document: FormDocument, submission: Sent) -> str:
    part = document.part(submission.target)
    if part is not None:
        document.remove(part)
    return submission.field if document.part(submission.field) else ""


def _add(document: FormDocument, submission: Sent) -> str:
    kind = submission.added["kind"] if submission.added["kind"] in KINDS else "textfield"
    return add_component(
        document, kind, whole(submission.added["label"], LONGEST_LABEL), submission.added["inside"], submission.taken
    )


ACTS: Final[dict[str, Act]] = {
    "": Act(lambda _document, submission: submission.field, _l("Saved.")),
    "open": Act(lambda _document, submission: submission.target),
    "up": Act(_move(-1)),
    "down": Act(_move(1)),
    "take": Act(_take, _l("Removed. This can be undone.")),
    "add": Act(_add, _l("Added. Now configure this field.")),
}


def sent_now() -> Sent:
    """Read the form editor's submission from the current request."""
    form = request.form
    action, _colon, target = form.get("act", "").partition(":")
    return Sent(
        form=form.get("form", ""),
        field=form.get("field", ""),
        seen=form.get("over") or form.get("draft_version", ""),
        since=form.get("since", ""),
        # On autosave, htmx also sends the last pressed button.
        act=action if action in ACTS and not by_itself() else "",
        target=target,
        added={name: form.get(f"new_{name}", "").strip() for name in ("kind", "label", "inside")},
    )


def typed_before() -> list[DifferentLine]:
    """Return the values that the user submitted for a field that no longer exists."""
    typed = [text for name, texts in request.form.lists() if name.startswith("v:") for text in texts if text]
    return [DifferentLine(_("What you typed"), text, "") for text in typed]


def changed(files: Files, sent: Sent, values: Settings | None) -> tuple[Changes, str]:
    """Return the changed files and the field to open next. `values` are the open field's submitted settings.

    Raises:
        ChangedMeanwhile: Someone else has changed or removed that field.
    """
    name = form_ids(files).get(sent.form)
    if name is None:
        raise ChangedMeanwhile
    document = FormDocument(files[name])
    old_keys = {part.id: name_of(part.component) for part in document.parts()}
    if values is not None:
        part = document.part(sent.field)
        if part is None:
            raise ChangedMeanwhile
        stored_hash = mark_of(part.component)
        change_part(document, part, values)
        if stored_hash != sent.seen and mark_of(part.component) != stored_hash:
            raise ChangedMeanwhile
    next_field = ACTS[sent.act].do(document, replace(sent, taken=_asked_elsewhere(files, name)))
    changes = {name: document.written()} if document.changed else {}
    lists = lists_in(document)
    # Maps each new or renamed key to its previous name, so that the steps using this form can pass it on.
    changed_keys: dict[str, str] = {}
    for field_part in document.parts():
        key = name_of(field_part.component)
        old_key = old_keys.get(field_part.id, "")
        if field_part.inside not in lists and is_usable(key) and key != old_key:
            changed_keys[spelled(key)] = spelled(old_key) if old_key else ""

    def update_outputs(steps: DiagramSteps, step: str) -> None:
        for new_name, old_name in changed_keys.items():
            steps.bring(step, new_name, before=old_name)

    diagrams = with_steps(files, "form", sent.form, update_outputs) if changed_keys else {}
    return changes | diagrams, next_field


def _asked_elsewhere(files: Files, edited_file: str) -> set[str]:
    """Return the field keys of the other forms, whose variables a new field must not overwrite."""
    keys: set[str] = set()
    for name in form_ids(files).values():
        with suppress(FormSchemaError):
            keys |= {name_of(part.component) for part in FormDocument(files[name]).parts() if name != edited_file}
    return keys
