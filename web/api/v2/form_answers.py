"""Applies a task form's checks to JSON variables, by converting them to the inputs that the task page sends."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from decimal import Decimal
from http import HTTPStatus
from typing import Final

from saanphaen.engine import StateConflict, Task, UnitOfWork
from saanphaen.web.api.common.problems import ApiProblem
from saanphaen.web.core.composition import evaluate
from saanphaen.web.core.forms.form_dates import task_reference_dates
from saanphaen.web.core.task_forms import Field, FieldType, FormSchemaError, TaskForm, parse_form
from saanphaen.web.core.task_forms.checks import SURE
from saanphaen.web.core.task_forms.field_tree import MAX_ROWS, FieldNode, Tree
from saanphaen.web.core.task_forms.schema import UPLOAD
from saanphaen.web.core.task_forms.values import MAX_DIGITS, value_to_inputs
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.processes.tasks.page_sections.older_forms import with_date_limits
from saanphaen.web.processes.tasks.page_sections.panel_answers import keys_answered_before
from saanphaen.web.processes.tasks.uploads import file_options
from saanphaen.workflows.plans.process.completion import Submission

Inputs = dict[str, list[str]]
_MAX_ERRORS: Final = 20
_CONFIRM_ON_PAGE: Final = "If the earlier date is right, a person must confirm it on the task's page."


def read_submission(uow: UnitOfWork, task: Task, variables: Mapping[str, object], action: str | None) -> Submission:
    """Return the checked values of a task's form, together with the variables that the form does not mention."""
    uow.tasks.check("complete", task)  # first, because a form's messages can quote the task's variables
    if not task.form_id:
        return Submission(values=variables, comment=action)
    try:
        schema = parse_form(uow.deployments.form(task.definition_id, task.form_id))
    except FormSchemaError as error:
        raise StateConflict(f"The task's form cannot be checked. Deploy a corrected form. {error}") from error
    form = TaskForm(
        with_date_limits(task.form_id, schema),
        evaluate=evaluate,
        today=bangkok_date(uow.now),
        days=task_reference_dates(uow, task),
        references=lambda kind: file_options(uow, task) if kind == UPLOAD else (),
        answered_before=lambda: keys_answered_before(uow, task),
    )
    task_variables = form.without_decision(task.variables)
    tree = Tree(form.schema, evaluate=evaluate, variables=task_variables, typed=None)
    inputs = tree.initial_inputs()
    undeclared = dict(variables)
    for node in tree.walk():
        field = node.field
        if field.key in variables and not field.scope and not node.row:
            undeclared.pop(field.key, None)
            if field.has_value:
                value = variables[field.key]
                inputs |= _list_inputs(node, value) if field.type is FieldType.LIST else _field_inputs(field, value)
    bound = form.submit(task.variables, inputs)
    # A program cannot answer "Are you sure?". Only refusals count, and a date before the event that it answers.
    if bound.to_confirm and not bound.asks_at_field:
        bound = form.submit(task.variables, {**inputs, SURE: [bound.to_confirm]})
    if bound.errors:
        errors = [f"`{control.field.key}`: {message}" for control, message in bound.labelled_errors()]
        remedy = [_CONFIRM_ON_PAGE] if bound.asks_at_field else []
        raise _form_error(" ".join([*errors[:_MAX_ERRORS], *remedy]))
    outcome = str(bound.outcome.value) if bound.outcome else None
    values = {**undeclared, **bound.values}
    return Submission(values=values, outcome=outcome, comment=bound.reason or action, labels=bound.words)


def _field_inputs(field: Field, value: object) -> Inputs:
    cleared: Inputs = {name: [] for name in field.names()}
    if value is None or value == "" or (value is False and field.type is FieldType.CHECKBOX):
        return cleared
    if isinstance(value, Decimal) and abs(value.adjusted()) > MAX_DIGITS:
        raise _form_error(f"`{field.key}` has more than {MAX_DIGITS} digits.")
    with suppress(TypeError, OverflowError):
        if filled := value_to_inputs(field, value):
            return cleared | filled
    raise _form_error(f"`{field.key}` is not a valid value for a {field.type} field.")


def _list_inputs(node: FieldNode, value: object) -> Inputs:
    field = node.field
    rows = [] if value is None else value
    if not isinstance(rows, list) or len(rows) > MAX_ROWS or not all(isinstance(row, dict) for row in rows):
        raise _form_error(f"`{field.key}` must be an array of at most {MAX_ROWS} objects.")
    ids = [child.row for child in node.children] if field.fixed_rows else [f"n{index}" for index in range(len(rows))]
    if len(ids) != len(rows):
        raise _form_error(f"`{field.key}` must have {len(ids)} rows, in the form's order.")
    inputs = {f"{field.name}:row": ids}
    for row_id, row in zip(ids, rows, strict=True):
        for column in field.children:
            if column.has_value and column.key in row:
                inputs |= _field_inputs(column.in_row(field, row_id), row[column.key])
    return inputs


def _form_error(detail: str) -> ApiProblem:
    return ApiProblem(HTTPStatus.BAD_REQUEST, "form_invalid", f"The variables do not fit the task's form. {detail}")
