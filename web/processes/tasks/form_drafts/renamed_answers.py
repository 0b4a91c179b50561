"""Converts earlier answers and drafts to the field keys of the version to which their case has migrated."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from urllib.parse import quote, unquote

from saanphaen.engine import NotFound, Task, rename_answers, renamed_fields
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms import FormSchemaError, parse_form
from saanphaen.workflows.processes.tasks.drafts import Draft


def answers_in_version(read: Reading, task: Task, answers: object, definition_id: int) -> Mapping[str, object]:
    """Return the recorded answers of a completed task under the keys that its step has in a version."""
    if not isinstance(answers, Mapping):
        return {}
    if task.definition_id == definition_id:
        return answers
    old_form = form_in_version(read, task, task.definition_id)
    return rename_answers(answers, renamed_fields(old_form, form_in_version(read, task, definition_id)))


def draft_in_current_version(read: Reading, task: Task, draft: Draft) -> Draft:
    """Return a draft with the input names of the task's present form, if the case has migrated since it was saved."""
    if not task.form_id or not _may_be_renamed(read.deployments.form(task.definition_id, task.form_id), draft):
        return draft
    migrations = read.history.latest(task.instance_id, kinds=("instance_migrated", "migration_undone"))
    since = [entry for entry in migrations if entry.at >= draft.updated_at]
    if not since:
        return draft
    versions = read.deployments.find(process_id=task.process_id)
    saved_in = next((old.id for old in versions if old.version == since[-1].details["from"]), task.definition_id)
    return rename_draft(draft, form_in_version(read, task, saved_in), form_in_version(read, task, task.definition_id))


def rename_draft(draft: Draft, old_form: bytes, new_form: bytes) -> Draft:
    """Return a draft of one form with the input names that its fields have in another."""
    renamed = renamed_fields(old_form, new_form)

    def rename_input(name: str) -> str:
        """Rename `v:KEY` or `v:LIST:ROW:KEY`, each of which can have a suffix."""
        parts = [unquote(part) for part in name.split(":")]
        change = renamed.get(parts[1]) if len(parts) > 1 else None
        if change is None:
            return name
        parts[1] = change.key
        parts[3:4] = [change.columns.get(column, column) for column in parts[3:4]]
        return ":".join(quote(part, safe="") for part in parts)

    return replace(draft, typed={rename_input(name): texts for name, texts in draft.typed.items()})


def _may_be_renamed(content: bytes, draft: Draft) -> bool:
    """Return whether a form has a renamed field or lacks one of the draft's. Other drafts need no query."""
    try:
        fields = tuple(parse_form(content).walk())
    except FormSchemaError:
        return False
    typed_keys = {unquote(name.split(":")[1]) for name in draft.typed if name.startswith("v:")}
    has_widget = any(field.widget for field in fields)  # A widget's inputs have keys of their own.
    return b'"identity"' in content or not (has_widget or typed_keys <= {field.key for field in fields})


def form_in_version(read: Reading, task: Task, definition_id: int) -> bytes:
    """Return the form that a task's step has in a version, or no bytes if it has none."""
    step = read.deployments.process(definition_id).elements.get(task.element_id)
    form_id = step.user_task.form_id if step and step.user_task else task.form_id
    try:
        return read.deployments.form(definition_id, form_id) if form_id else b""
    except NotFound:
        return b""
