"""Finds and describes the answers whose field or option a migration, or its withdrawal, has removed from the form.

A field that has become read-only counts as removed.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final
from urllib.parse import unquote

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, composition, evaluate
from saanphaen.web.core.task_forms import Field, FormSchemaError, TaskForm, parse_form
from saanphaen.web.core.task_forms.descriptions import describe_with_row_numbers
from saanphaen.web.core.task_forms.schema import FieldType
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.processes.tasks.form_drafts.renamed_answers import draft_in_current_version, form_in_version
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers, Inputs
from saanphaen.workflows.processes.tasks.drafts import Draft

_TEXT_TYPES: Final = frozenset({FieldType.TEXTFIELD, FieldType.TEXTAREA})
_CELL_NAME_PARTS: Final = 4  # A cell of a list is named "v:list:row:key".


def removed_inputs(form: TaskForm | None, answers: DraftAnswers) -> Inputs:
    """Return the inputs for which a form has no writable field, its list no such column or its choice no option."""
    inputs = {name: list(texts) for name, texts in answers.items() if name.startswith("v:") and any(texts)}
    if form is None or not inputs:
        return inputs
    declared = form.keep_declared(inputs)
    fields = {field.name: field for field in form.schema.walk() if field.key}
    read_only_names = _read_only_names(form)
    columns = {
        name: {column.key: column for column in replace(form.schema, fields=field.children).walk()}
        for name, field in fields.items()
        if field.type is FieldType.LIST
    }

    def removed_texts(name: str, texts: list[str]) -> list[str]:
        """Check `v:KEY` or `v:LIST:ROW:KEY`, each of which can have a suffix."""
        if name not in declared or name in read_only_names:
            return texts
        parts = name.split(":")
        list_columns = columns.get(":".join(parts[:2]))
        if list_columns is None or len(parts) < _CELL_NAME_PARTS:
            return _unknown_options(fields.get(name), texts)
        column = list_columns.get(unquote(parts[3]))
        return texts if column is None or column.is_read_only else _unknown_options(column, texts)

    return {name: removed for name, texts in inputs.items() if (removed := removed_texts(name, texts))}


def _read_only_names(form: TaskForm) -> set[str]:
    """Return the names of the inputs outside lists that a form only displays. A list's row IDs are no answers."""
    fields = (field for field in form.schema.walk() if field.is_read_only and field.type is not FieldType.LIST)
    return {name for field in fields for name in field.names()}


def _unknown_options(field: Field | None, codes: Sequence[str]) -> list[str]:
    """Return the codes that are not among a field's fixed options. An outcome is a button, and not a typed answer."""
    if field is None or not field.options or field.outcome or field.options_key or field.options_expression:
        return []
    known = {"", *(option.code for option in field.options)}
    return [code for code in codes if code not in known]


def without_inputs(answers: DraftAnswers, omitted: DraftAnswers) -> Inputs:
    """Return the answers without some of their texts."""
    remaining = {name: [text for text in texts if text not in omitted.get(name, ())] for name, texts in answers.items()}
    return {name: texts for name, texts in remaining.items() if texts}


def with_row_lists(inputs: DraftAnswers, answers: DraftAnswers) -> Mapping[str, Sequence[str]]:
    """Add the row IDs from `answers` for each list of which `inputs` has a cell, because a form shows no other rows."""
    row_lists = {":".join([*name.split(":")[:2], "row"]) for name in inputs}
    return {**{name: answers[name] for name in row_lists & answers.keys()}, **inputs}


def inputs_of_any_version(read: Reading, task: Task, form: TaskForm | None, sent: DraftAnswers) -> Inputs:
    """Return the sent inputs that the task's form declares, or declared before a migration.

    A page may be older than the migration. The inputs of a renamed field get their present names.
    """
    earlier: Inputs = {}
    for _old_form, inputs in _inputs_by_earlier_form(read, task, removed_inputs(form, sent)):
        earlier |= inputs
    if earlier:
        earlier = draft_in_current_version(read, task, Draft(read.actor.id, 0, earlier, task.created_at)).typed
    return earlier | (form.keep_declared(sent) if form else {})


def texts_missing_from_page(
    read: Reading, task: Task, form: TaskForm, draft: Draft | None, sent: DraftAnswers
) -> dict[str, list[str]]:
    """Return a draft's texts for fields that a page lacks, because a migration has brought them back since it opened.

    A page sends each of its writable text fields, even an empty one.
    """
    text_names = {field.name for field in form.schema.walk() if field.type in _TEXT_TYPES and field.has_value}
    unsent = text_names - sent.keys()
    texts = {name: texts for name, texts in draft.typed.items() if name in unsent} if draft else {}
    other_forms = _forms_of_other_versions(read, task) if texts else ()
    return {name: texts[name] for other in other_forms for name in removed_inputs(other, texts)}


def describe_removed_answers(read: Reading, task: Task, form: TaskForm | None, draft: Draft) -> list[tuple[str, str]]:
    """Return the labels and texts of the removed answers, from the forms that the task had in other versions."""
    lines: list[tuple[str, str]] = []
    for old_form, removed in _inputs_by_earlier_form(read, task, removed_inputs(form, draft.typed)):
        with_removed, without_removed = (
            describe_with_row_numbers(old_form.answered(task.variables, inputs))
            for inputs in ({**draft.typed, **removed}, without_inputs(draft.typed, removed))
        )
        lines += [line for line in with_removed if line not in without_removed]
    return lines


def _inputs_by_earlier_form(read: Reading, task: Task, removed: Inputs) -> Iterator[tuple[TaskForm, Inputs]]:
    """Yield each of the task's other forms with those of the removed inputs that it has a place for."""
    for old_form in _forms_of_other_versions(read, task) if removed else ():
        if placed := without_inputs(removed, removed_inputs(old_form, removed)):
            yield old_form, placed


def _forms_of_other_versions(read: Reading, task: Task) -> Iterator[TaskForm]:
    migrations = read.history.latest(task.instance_id, kinds=("instance_migrated", "migration_undone"))
    numbers = {entry.details["from"] for entry in migrations}
    versions = read.deployments.find(process_id=task.process_id) if numbers else ()
    contents = (
        form_in_version(read, replace(task, element_id=step_id), old.id)
        for old in versions
        if old.version in numbers
        for step_id in _possible_steps(read, task, old.id)
    )
    return filter(None, (read_task_form(read, task, content) for content in dict.fromkeys(contents)))


def read_task_form(read: Reading, task: Task, content: bytes) -> TaskForm | None:
    """Return the form that a task has in some version, or None if the content is no form."""
    try:
        schema = translated_form(parse_form(content))
    except FormSchemaError:
        return None
    return TaskForm(
        schema,
        evaluate=evaluate,
        today=bangkok_date(read.now),
        references=lambda kind: composition().panels.references(read, task, kind),
    )


def _possible_steps(read: Reading, task: Task, definition_id: int) -> list[str]:
    """Return the task's step, and the steps of another version from which a migration may have moved the task."""
    present_steps = read.deployments.process(task.definition_id).elements
    old_steps = read.deployments.process(definition_id).elements
    replaced = (step_id for step_id, step in old_steps.items() if step.user_task and step_id not in present_steps)
    return [task.element_id, *replaced]
