"""What the editor of a form sends, and what becomes of the form by it."""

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
    """What the editor of a form sends: which field was open, as it was seen, and what is to be done beside keeping."""

    form: str
    field: str
    seen: str  # the mark of the open field
    since: str  # the mark that it had when the page was opened
    act: str
    target: str
    added: Mapping[str, str]
    taken: Collection[str] = ()  # names of answers that other forms ask for


@dataclass(frozen=True, slots=True)
class Act:
    """A change of the list of fields, and the words for having done it; it returns the field to open, if another."""

    do: Callable[[FormDocument, Sent], str]
    done: LazyString | str = ""


def _move(by: int) -> Callable[[FormDocument, Sent], str]:
    def move(document: FormDocument, sent: Sent) -> str:
        part = document.part(sent.target)
        if part is not None:
            document.move(part, by)
        return sent.field

    return move


def _take(document: FormDocument, sent: Sent) -> str:
    part = document.part(sent.target)
    if part is not None:
        document.remove(part)
    return sent.field if document.part(sent.field) else ""


def _add(document: FormDocument, sent: Sent) -> str:
    kind = sent.added["kind"] if sent.added["kind"] in KINDS else "textfield"
    return add_component(document, kind, whole(sent.added["label"], LONGEST_LABEL), sent.added["inside"], sent.taken)


ACTS: Final[dict[str, Act]] = {
    "": Act(lambda _document, sent: sent.field, _l("Saved.")),
    "open": Act(lambda _document, sent: sent.target),
    "up": Act(_move(-1)),
    "down": Act(_move(1)),
    "take": Act(_take, _l("Removed. This can be undone.")),
    "add": Act(_add, _l("Added. Now configure this field.")),
}


def sent_now() -> Sent:
    """Return what the request brings."""
    form = request.form
    act, _colon, target = form.get("act", "").partition(":")
    return Sent(
        form=form.get("form", ""),
        field=form.get("field", ""),
        seen=form.get("over") or form.get("draft_version", ""),
        since=form.get("since", ""),
        act=act if act in ACTS and not by_itself() else "",  # htmx sends along which button was pressed last
        target=target,
        added={name: form.get(f"new_{name}", "").strip() for name in ("kind", "label", "inside")},
    )


def typed_before() -> list[DifferentLine]:
    """Return what was typed about a field that is not there any more."""
    typed = [text for name, texts in request.form.lists() if name.startswith("v:") for text in texts if text]
    return [DifferentLine(_("What you typed"), text, "") for text in typed]


def changed(files: Files, sent: Sent, values: Settings | None) -> tuple[Changes, str]:
    """Return the files that change, and the field to open next; `values` is what was typed about the open field.

    Raises:
        ChangedMeanwhile: Somebody else has changed that field, or taken it out.
    """
    name = form_ids(files).get(sent.form)
    if name is None:
        raise ChangedMeanwhile
    document = FormDocument(files[name])
    answers = {part.id: name_of(part.component) for part in document.parts()}
    if values is not None:
        part = document.part(sent.field)
        if part is None:
            raise ChangedMeanwhile
        before = mark_of(part.component)
        change_part(document, part, values)
        if before != sent.seen and mark_of(part.component) != before:
            raise ChangedMeanwhile
    following = ACTS[sent.act].do(document, replace(sent, taken=_asked_elsewhere(files, name)))
    changes = {name: document.written()} if document.changed else {}
    lists = lists_in(document)
    new = {
        spelled(answer): spelled(before) if before else ""
        for part in document.parts()
        if part.inside not in lists
        and is_usable(answer := name_of(part.component))
        and answer != (before := answers.get(part.id, ""))
    }

    def bring(steps: DiagramSteps, step: str) -> None:
        for answer, before in new.items():
            steps.bring(step, answer, before=before)

    return changes | (with_steps(files, "form", sent.form, bring) if new else {}), following


def _asked_elsewhere(files: Files, own: str) -> set[str]:
    """Return the names under which other forms keep answers: a new one must not take their place in a run."""
    found: set[str] = set()
    for name in form_ids(files).values():
        with suppress(FormSchemaError):
            found |= {name_of(part.component) for part in FormDocument(files[name]).parts() if name != own}
    return found
