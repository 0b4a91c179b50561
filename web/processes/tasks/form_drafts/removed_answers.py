"""Finds and describes a draft's answers to fields that a migration, or its withdrawal, has removed from the form."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Final
from urllib.parse import unquote

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, composition, evaluate
from saanphaen.web.core.task_forms import FormSchemaError, TaskForm, parse_form
from saanphaen.web.core.task_forms.descriptions import describe_with_row_numbers
from saanphaen.web.core.task_forms.schema import FieldType
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.processes.tasks.form_drafts.renamed_answers import draft_in_current_version, form_in_version
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers
from saanphaen.workflows.processes.tasks.drafts import Draft

_TEXT_TYPES: Final = frozenset({FieldType.TEXTFIELD, FieldType.TEXTAREA})


def removed_inputs(form: TaskForm | None, draft: Draft | None) -> dict[str, list[str]]:
    """Return the inputs of a draft for which a form has no field, or its list no column."""
    inputs = (
        {name: texts for name, texts in draft.typed.items() if name.startswith("v:") and any(texts)} if draft else {}
    )
    if form is None or not inputs:
        return inputs
    declared = form.keep_declared(inputs)
    lists = (field for field in form.schema.walk() if field.type is FieldType.LIST)
    columns = {
        field.name: {column.key for column in replace(form.schema, fields=field.children).walk()} for field in lists
    }

    def has_field(name: str) -> bool:
        """Check `v:KEY` or `v:LIST:ROW:KEY`, each of which can have a suffix."""
        parts = name.split(":")
        keys = columns.get(":".join(parts[:2]))
        return name in declared and (keys is None or all(unquote(key) in keys for key in parts[3:4]))

    return {name: texts for name, texts in inputs.items() if not has_field(name)}


def inputs_of_earlier_form(read: Reading, task: Task, form: TaskForm, sent: DraftAnswers) -> dict[str, list[str]]:
    """Return what a page from before a migration sent for fields that have since been renamed or removed.

    The inputs of a renamed field get their present names. Those that no version of the form declares are left out.
    """
    page = Draft(read.actor.id, 0, {name: list(texts) for name, texts in sent.items()}, task.created_at)
    unknown = removed_inputs(form, page)
    inputs: dict[str, list[str]] = {}
    for old_form in _forms_of_other_versions(read, task) if unknown else ():
        inputs |= old_form.keep_declared(unknown)
    return draft_in_current_version(read, task, replace(page, typed=inputs)).typed if inputs else {}


def inputs_to_keep(read: Reading, task: Task, form: TaskForm | None, sent: DraftAnswers) -> dict[str, list[str]]:
    """Return what a page sent for the fields of the task's present form, or of the form that it had earlier."""
    return inputs_of_earlier_form(read, task, form, sent) | form.keep_declared(sent) if form else {}


def texts_missing_from_page(
    read: Reading, task: Task, form: TaskForm, draft: Draft | None, sent: DraftAnswers
) -> dict[str, list[str]]:
    """Return a draft's texts for fields that a page lacks, because a migration has brought them back since it opened.

    A page sends each of its text fields, even an empty one.
    """
    unsent = {field.name for field in form.schema.walk() if field.type in _TEXT_TYPES} - sent.keys()
    texts = {name: texts for name, texts in draft.typed.items() if name in unsent} if draft else {}
    other_forms = _forms_of_other_versions(read, task) if texts else ()
    return {name: texts[name] for other in other_forms for name in texts if name not in other.schema.names}


def describe_removed_answers(read: Reading, task: Task, form: TaskForm | None, draft: Draft) -> list[tuple[str, str]]:
    """Return the labels and texts of the removed answers, from the forms that the task had in other versions."""
    removed = removed_inputs(form, draft).keys()
    lines: list[tuple[str, str]] = []
    for old_form in _forms_of_other_versions(read, task) if removed else ():
        remaining = {name: texts for name, texts in draft.typed.items() if name not in removed}
        with_removed, without_removed = (
            describe_with_row_numbers(old_form.answered(task.variables, inputs)) for inputs in (draft.typed, remaining)
        )
        lines += [line for line in with_removed if line not in without_removed]
    return lines


def _forms_of_other_versions(read: Reading, task: Task) -> Iterator[TaskForm]:
    migrations = read.history.latest(task.instance_id, kinds=("instance_migrated", "migration_undone"))
    numbers = {entry.details["from"] for entry in migrations}
    versions = read.deployments.find(process_id=task.process_id) if numbers else ()
    for content in dict.fromkeys(form_in_version(read, task, old.id) for old in versions if old.version in numbers):
        with suppress(FormSchemaError):
            yield TaskForm(
                translated_form(parse_form(content)),
                evaluate=evaluate,
                today=bangkok_date(read.now),
                references=lambda kind: composition().panels.references(read, task, kind),
            )
