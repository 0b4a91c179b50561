"""The forms of a test run: its start, message data and advancing time. Also fills in example answers.

A test run (`Trial`) simulates a process draft. Its `Script` records the start data and the tester's moves. The
`_locale` parameters are only cache keys, because labels are translated.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from functools import cache
from typing import Any, Final

from flask_babel import gettext as _

from engine import Task
from web.core.composition import Reading, evaluate, evaluate_typed_feel
from web.core.forms.date_ranges import limit_years_from_today
from web.core.forms.page_forms import add_error, choice_field, choices, date_field, page_form, schema, text_field
from web.core.http.preferences import select_locale
from web.core.permissions.installation_scope import served_area_choices
from web.core.task_forms import BoundForm, Control, Field, FieldType, FormSchemaError, Option, TaskForm, parse_form
from web.core.task_forms.binding import TEMPLATE_ROW_ID
from web.core.task_forms.checks import SURE
from web.core.task_forms.date_limits import TODAY
from web.core.task_forms.process_variables import KIND_NAMES, UnreadableValue, describe_variables, read_value
from web.core.task_forms.schema import FormSchema
from web.core.task_forms.translation import translated_form
from web.core.task_forms.values import value_to_inputs
from web.core.text.formatting import bangkok_date
from web.core.text.translated_names import translated
from workflows.core.calendar import BANGKOK
from workflows.core.numbers import format_plain
from workflows.plans.queries.cycle import cycles
from workflows.plans.states import CycleKind
from workflows.simulation.test_runs.runner import Trial
from workflows.simulation.test_runs.script import Script
from workflows.simulation.test_runs.start_data import planning_data

FormInputs = Mapping[str, Sequence[str]]
_MAX_EXAMPLE_ROUNDS: Final = 4
"""How often examples are filled in, because one answer can reveal more required fields."""
_EXAMPLE_URL: Final = re.compile(r"เช่น (https?://\S+)")  # The example URL in a field's error message.
_NEW_ROW_ID: Final = "n0"


# -- Starting a test run --


def trial_start_form(read: Reading, earlier_script: Script | None, inputs: FormInputs | None = None) -> BoundForm:
    """Return the start form of a test run, prefilled from an earlier run or bound to submitted input."""
    form = page_form(read, _start_schema(select_locale()))
    offered = _start_choices(read)
    if inputs is not None:
        return form.submit(offered, inputs)
    newest = next((cycle.code for cycle in cycles(read.session) if cycle.kind != CycleKind.ACTION_PLAN), None)
    data: Mapping[str, object] = {}
    if earlier_script is not None:
        data = earlier_script.variables
    elif newest:
        data = {"cycle": newest}
    unit = data.get("unit") or _first_province()
    cycle = data.get("cycle")
    day = bangkok_date(earlier_script.begins if earlier_script is not None else read.now)
    standard_data = planning_data(read.session, str(unit), str(cycle or ""), day)
    extra_data = {name: value for name, value in data.items() if name not in standard_data}
    return form.open(offered | {"day": day, "unit": unit, "cycle": cycle, "data": variables_as_rows(extra_data)})


def read_start_form(read: Reading, bound: BoundForm) -> tuple[dt.date, dict[str, object]]:
    """Return the chosen start date and variables. Unreadable values add errors to the form."""
    day, unit, cycle = (bound.values[name] for name in ("day", "unit", "cycle"))
    assert isinstance(day, dt.date)
    return day, planning_data(read.session, str(unit), str(cycle or ""), day) | read_variable_rows(bound)


def _start_choices(read: Reading) -> dict[str, object]:
    cycle_names = [(cycle.code, translated(cycle.name)) for cycle in cycles(read.session)]
    return {"units": choices(served_area_choices(clusters_too=True)), "cycles": choices(cycle_names)}


def _first_province() -> str:
    return next(code for code, _name in served_area_choices() if code.startswith("TH-"))


@cache
def _start_schema(_locale: str) -> FormSchema:
    return schema(
        "trial",
        date_field(
            "day",
            _("The process starts on"),
            within={"earliest": limit_years_from_today(-10), "latest": limit_years_from_today(10)},
        ),
        choice_field("unit", _("Province or cluster"), valuesKey="units"),
        choice_field(
            "cycle",
            _("Planning cycle"),
            hint=_("Scheduled due dates are taken from this cycle."),
            required=False,
            valuesKey="cycles",
        ),
        _data_list(_("Additional start data")),
    )


# -- Variables --


def message_form(read: Reading, values: Mapping[str, object], inputs: FormInputs | None = None) -> BoundForm:
    """Return the form for the data of a message."""
    return _data_form(read, str(_("Message data")), values, inputs)


def automatic_step_form(read: Reading, values: Mapping[str, object], inputs: FormInputs | None = None) -> BoundForm:
    """Return the form for the data that an automatic step returns."""
    return _data_form(read, str(_("Response data")), values, inputs)


def variables_as_rows(values: Mapping[str, object]) -> list[dict[str, str]]:
    """Return values as rows of a form."""
    return [
        {"name": variable.name, "kind": str(variable.kind), "value": variable.typed}
        for variable in describe_variables(values)
    ]


def read_variable_rows(bound: BoundForm) -> dict[str, object]:
    """Return the variables in the rows of a form. Unreadable values add errors to the form."""
    variables: dict[str, object] = {}
    rows: Any = bound.values.get("data") or ()
    for row in rows:
        try:
            variables[row["name"]] = read_value(row["kind"], row["value"] or "", evaluate_typed_feel)
        except UnreadableValue as error:
            add_error(bound, "data", f"{row['name']}: {error}")
    return variables


def _data_form(read: Reading, label: str, values: Mapping[str, object], inputs: FormInputs | None) -> BoundForm:
    form = page_form(read, _data_schema(select_locale(), label))
    return form.open({"data": variables_as_rows(values)}) if inputs is None else form.submit({}, inputs)


@cache
def _data_schema(_locale: str, label: str) -> FormSchema:
    return schema("trial-data", _data_list(label))


def _data_list(label: str) -> dict[str, object]:
    kinds = choices([(str(kind), str(kind_name)) for kind, kind_name in KIND_NAMES.items()])
    return {
        "type": "dynamiclist",
        "path": "data",
        "label": label,
        "components": [
            text_field("name", _("Name in the diagram"), longest=100),
            choice_field("kind", _("Kind"), values=kinds),
            text_field("value", _("Value"), longest=2000, required=False),
        ],
    }


# -- Advancing time --


def advance_time_form(trial_run: Trial, inputs: FormInputs | None = None) -> BoundForm:
    """Return the form that asks for the date to advance to."""
    form = TaskForm(_day_schema(select_locale()), evaluate=evaluate, today=bangkok_date(trial_run.now))
    return form.open({}) if inputs is None else form.submit({}, inputs)


@cache
def _day_schema(_locale: str) -> FormSchema:
    within = {"earliest": TODAY, "latest": limit_years_from_today(10)}  # "Today" is the test run's simulated date.
    return schema("trial-day", date_field("day", _("Advance to this date"), within=within))


# -- Tasks --


def task_form(trial_run: Trial, task: Task) -> TaskForm:
    """Return a task's form as its assignee sees it, with one example for each kind of plan record."""
    content = trial_run.form(task)
    try:
        form_schema = translated_form(parse_form(content or b'{"id": "", "components": []}'))
    except FormSchemaError:
        form_schema = parse_form('{"id": "", "components": []}')
    example = Option(str(_("Example")), 1)
    return TaskForm(
        form_schema, evaluate=trial_run.evaluate, today=bangkok_date(trial_run.now), references=lambda _kind: (example,)
    )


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
    if url_match := next(filter(None, (_EXAMPLE_URL.search(check.say) for check in field.checks)), None):
        return url_match[1]
    special = {"email": "name@example.go.th", "phone": "054 265 014"}.get(field.text_kind)
    word = str(_("Example"))
    if special:
        return special
    min_length = field.min_length or 1
    repetitions = (min_length + len(word) - 1) // len(word)
    return word * repetitions
