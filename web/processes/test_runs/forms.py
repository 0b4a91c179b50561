"""The forms of a test run: message data and advancing time. Also fills in example answers.

A test run (`DraftTestRun`) simulates a process draft. Its `Script` records the start data and the tester's moves.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, evaluate, evaluate_typed_feel
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.inputs import Action, Button, Code, Flag, Parameter, Query, QueryOrAction
from saanphaen.web.core.record_forms import Choice, FieldSet, Form, PlannedDay, Rows, Text
from saanphaen.web.core.task_forms import (
    BoundForm,
    Control,
    Field,
    FieldType,
    FormSchemaError,
    Option,
    TaskForm,
    parse_form,
)
from saanphaen.web.core.task_forms.checks import SURE
from saanphaen.web.core.task_forms.controls import TEMPLATE_ROW_ID
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.web.core.task_forms.process_variables import KIND_NAMES, UnreadableValue, describe_variables, read_value
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.web.core.task_forms.values import value_to_inputs
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.processes.tasks.page_sections.panel_answers import keys_answered_before
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.numbers import format_plain
from saanphaen.workflows.simulation.test_runs.runner import DraftTestRun, MoveRefused, RefusalReason
from saanphaen.workflows.simulation.test_runs.scenarios import MAX_NAME_LENGTH
from saanphaen.workflows.simulation.test_runs.script import TaskAnswer

FormInputs = Mapping[str, Sequence[str]]
_MAX_EXAMPLE_ROUNDS: Final = 4
"""How often examples are filled in, because one answer can reveal more required fields."""
_EXAMPLE_URL: Final = re.compile(r"(https?://\S*\w)")  # The example URL in a field's error message.
_NEW_ROW_ID: Final = "n0"


class DraftTestQuery(Query):
    """The page of a test run to show."""

    begin = Flag()
    shows_task = Button(name="task")
    shows_message = Button(name="message")


class DraftTestTarget(QueryOrAction):
    """The task or awaited message that a page or move is about."""

    task = Code()
    message = Code()
    key = Code()


class DraftTestMove(Action):
    """The buttons of a test run, and the `mark` of the script that their page showed."""

    mark = Code()
    moves = Parameter(int, default=0)
    examples = Flag()
    next = Flag()
    usual = Flag()
    ad_hoc = Code()
    element = Code()


class ScenarioForm(Form):
    """Saves a test run as a scenario."""

    name = Text(_l("Save as a scenario with this name"), limit=MAX_NAME_LENGTH, required=False, one_of=True)

    @override
    def check(self, _read: Reading, /) -> None:
        if not self.name:
            self.add_error("name", _("Nothing was saved: give the scenario a name."))


class VariableRow(FieldSet):
    """A variable, as the tester types it."""

    name = Text(_l("Name in the diagram"), limit=100)
    kind = Choice(_l("Kind"), {str(kind): label for kind, label in KIND_NAMES.items()})
    value = Text(_l("Value"), limit=2000, required=False)


class VariablesForm(Form):
    """The data of a message, of an automatic step or of the start. A valid form has them in `variables`."""

    name_prefix = "v:"

    def __init__(self, label: str, variables: Mapping[str, object]) -> None:
        rows = [
            {"name": variable.name, "kind": str(variable.kind), "value": variable.typed}
            for variable in describe_variables(variables)
        ]
        super().__init__({"data": rows})
        self.add("data", Rows(label, VariableRow, required=False))
        self.variables: dict[str, object] = {}

    @override
    def check(self, _read: Reading, /) -> None:
        for row in self.values["data"]:
            try:
                self.variables[row["name"]] = read_value(row["kind"], row["value"], evaluate_typed_feel)
            except UnreadableValue as error:
                self.add_error("data", f"{row['name']}: {error}")


class AdvanceTimeForm(Form):
    """Advances a test run to a date. "Today" is the run's simulated date."""

    name_prefix = "v:"

    day = PlannedDay(_l("Advance to this date"), within={"earliest": TODAY, "latest": limit_years_from_today(10)})

    def __init__(self, test_run: DraftTestRun) -> None:
        super().__init__()
        self._today = bangkok_date(test_run.now)

    @override
    def _task_form(self, read: Reading) -> TaskForm:
        return TaskForm(self.schema, evaluate=evaluate, today=self._today)


def task_form(test_run: DraftTestRun, task: Task) -> TaskForm:
    """Return a task's form as its assignee sees it, with one example for each kind of plan record."""
    content = test_run.form(task)
    try:
        form_schema = translated_form(parse_form(content or b'{"id": "", "components": []}'))
    except FormSchemaError:
        form_schema = parse_form('{"id": "", "components": []}')
    example = Option(str(_("Example")), 1)

    def answered_before() -> set[str]:
        with test_run.reading() as simulated:
            return keys_answered_before(simulated, task)

    return TaskForm(
        form_schema,
        evaluate=test_run.evaluate,
        today=bangkok_date(test_run.now),
        references=lambda _kind: (example,),
        answered_before=answered_before,
    )


def answer_with_examples(test_run: DraftTestRun, answer: TaskAnswer) -> TaskAnswer:
    """Return an answer with examples for the required fields for which it has no value.

    Raises:
        MoveRefused: The task is not open, or its form refuses the examples.
    """
    task = test_run.task(answer)
    form = task_form(test_run, task)
    opened = form.open(task.variables)
    inputs = dict(opened.controls[0].shown if opened.controls else {})
    for field in form.schema.walk():
        if field.key in answer.values:
            inputs = {name: texts for name, texts in inputs.items() if name not in field.names()}
            inputs |= value_to_inputs(field, answer.values[field.key])
    bound = submit_with_examples(form, task.variables, inputs, bangkok_date(test_run.now))
    if bound.errors:
        raise MoveRefused(RefusalReason.OWN_ANSWER)
    return replace(answer, values=dict(bound.values), outcome=str(bound.outcome.value) if bound.outcome else None)


def submit_with_examples(
    form: TaskForm, variables: Mapping[str, object], inputs: FormInputs | None, today: dt.date
) -> BoundForm:
    """Submit a form, filling in examples for the required fields that were left empty.

    Args:
        form: The task's form.
        variables: The variables that the task sees.
        inputs: The user's input, or None to use the form's initial values.
        today: The date to use in examples.
    """
    if inputs is None:
        opened = form.open(variables)
        inputs = opened.controls[0].shown if opened.controls else {}
    bound = form.submit(variables, inputs)
    original_inputs = inputs
    for _round in range(_MAX_EXAMPLE_ROUNDS):
        missing = {
            name: texts
            for control in bound.walk()
            if control.error
            for name, texts in _example_inputs(control, today).items()
            # A rejected date has a `nearest` allowed date, which may replace an example but not the user's input.
            if not any((original_inputs if control.nearest else inputs).get(name, ()))
        }
        if not missing:
            break
        inputs = {**inputs, **missing}
        bound = form.submit(variables, inputs)
    if bound.to_confirm:  # Example answers are confirmed automatically.
        bound = form.submit(variables, {**inputs, SURE: [bound.to_confirm]})
    return bound


def _example_inputs(control: Control, today: dt.date) -> dict[str, list[str]]:
    """Return example input for a field."""
    field = control.field
    if field.type is FieldType.LIST:
        row = control.blank.children if control.blank is not None else ()
        inputs = {
            name.replace(TEMPLATE_ROW_ID, _NEW_ROW_ID): texts
            for child in row
            for name, texts in _example_inputs(child, today).items()
        }
        return {f"{field.name}:row": [_NEW_ROW_ID], **inputs}
    if control.options:
        return {field.name: [control.options[0].code]}
    if field.type is FieldType.DATETIME:
        return value_to_inputs(field, dt.datetime.combine(control.nearest or today, dt.time(9), BANGKOK))
    return {field.name: [_example_text(field)]}


def _example_text(field: Field) -> str:
    if field.type is FieldType.CHECKBOX:
        return "1"
    if field.type is FieldType.NUMBER:
        return format_plain(field.minimum or 1)
    if field.pattern and (hinted_example := next(filter(field.pattern.matches, field.hint.split()), None)):
        return hinted_example  # the example that the form itself gives
    if url_match := next(filter(None, (_EXAMPLE_URL.search(check.message) for check in field.checks)), None):
        return url_match[1]
    special = {"email": "name@example.go.th", "phone": "054 265 014"}.get(field.text_kind)
    word = str(_("Example"))
    if special:
        return special
    min_length = field.min_length or 1
    repetitions = (min_length + len(word) - 1) // len(word)
    return word * repetitions
