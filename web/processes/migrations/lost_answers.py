"""Names the typed, unsent answers that a migration would take out of a case's open tasks.

Only the labels of the fields are shown, because a draft of answers belongs to the person who typed it.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Final
from urllib.parse import unquote

from flask_babel import gettext as _

from saanphaen.engine import MigrationVerdict, Task, TaskFilter
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms import FieldType, TaskForm
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.tasks.form_drafts.removed_answers import read_task_form, removed_inputs
from saanphaen.web.processes.tasks.form_drafts.renamed_answers import (
    draft_in_current_version,
    form_in_version,
    rename_draft,
)
from saanphaen.workflows.processes.tasks.drafts import task_drafts

_MAX_TASKS: Final = 100


def describe_lost_answers(read: Reading, verdict: MigrationVerdict, target_id: int) -> list[str]:
    """Return one sentence for each step of a case at which typed answers would leave the form."""
    return [
        _(
            "What was typed in %(fields)s will leave the task “%(step)s”.",
            fields=", ".join(f"“{label}”" for label in labels),
            step=step,
        )
        for step, labels in lost_answers(read, verdict, target_id).items()
    ]


def lost_answers(read: Reading, verdict: MigrationVerdict, target_id: int) -> dict[str, list[str]]:
    """Return the labels of the fields whose typed answers would leave the form, by the name of their task."""
    if not verdict.moves:
        return {}
    kept_steps = dict(step for step in verdict.steps if step not in verdict.redirected)
    labels_by_step: dict[str, list[str]] = {}
    for task in read.tasks.find(TaskFilter(instance_id=verdict.instance_id), limit=_MAX_TASKS):
        if task.instance_id == verdict.instance_id:
            labels = _lost_labels(read, task, kept_steps.get(task.element_id), target_id)
            labels_by_step.setdefault(translated(task.name), []).extend(labels)
    return {step: list(dict.fromkeys(labels)) for step, labels in labels_by_step.items() if labels}


def _lost_labels(read: Reading, task: Task, new_step: str | None, target_id: int) -> Iterator[str]:
    """Yield the label of each answered field that the new form lacks. Without `new_step`, the task is cancelled."""
    drafts = [draft for draft in task_drafts(read.session, task.id) if not draft.is_aside]
    if not drafts:
        return
    old_content = form_in_version(read, task, task.definition_id)
    new_content = form_in_version(read, replace(task, element_id=new_step), target_id) if new_step else b""
    old_form, new_form = (read_task_form(read, task, content) for content in (old_content, new_content))
    if old_form is None:
        return
    for stored in drafts:
        draft = draft_in_current_version(read, task, stored)
        gone_already = removed_inputs(old_form, draft.typed)
        renamed = rename_draft(draft, old_content, new_content).typed
        going = removed_inputs(new_form, renamed)
        for name, new_name in zip(draft.typed, renamed, strict=False):
            if new_name in going and name not in gone_already:
                yield from _label_of(old_form, name)


def _label_of(form: TaskForm, input_name: str) -> Iterator[str]:
    """Yield the label of the input `v:KEY` or `v:LIST:ROW:KEY`. A list's row IDs, `v:LIST:row`, have none."""
    _prefix, key, *rest = (unquote(part) for part in input_name.split(":"))
    for field in form.schema.walk():
        if field.key == key and field.type is not FieldType.LIST:
            yield field.label or key
        elif field.key == key:
            columns = replace(form.schema, fields=field.children).walk()
            yield from (f"{field.label}: {column.label}" for column in columns if [column.key] == rest[1:2])
