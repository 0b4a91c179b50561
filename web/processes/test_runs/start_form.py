"""The form that starts a test run. It asks for the date, the unit, the cycle and every input of the draft."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from decimal import Decimal
from typing import Any, Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import Draft
from saanphaen.web.core.composition import Reading, evaluate_typed_feel
from saanphaen.web.core.forms.date_ranges import limit_years_from_today
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.record_forms import Choice, FormField, PlannedDay, Text
from saanphaen.web.core.task_forms.numbers import SATANG, quantity_unit
from saanphaen.web.core.task_forms.process_variables import UnreadableValue, ValueKind, describe_variables
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.test_runs.coverage import tested_bundle
from saanphaen.web.processes.test_runs.forms import VariablesForm
from saanphaen.web.processes.text.expressions.known_values import plan_total_value
from saanphaen.web.processes.text.tables.cells import DATE, NUMBER, OTHER_NUMBER_TYPES, YES_NO, parse_test_value
from saanphaen.workflows.core.calendar import OFFICE_OPENS, moment_of
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.core.job_types import PLAN_TOTAL
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.organization.assignees import ACTION_CYCLE, ACTION_PLAN
from saanphaen.workflows.plans.queries import cycles
from saanphaen.workflows.plans.states import CycleKind
from saanphaen.workflows.simulation.test_runs.autoplay import with_examples
from saanphaen.workflows.simulation.test_runs.script import Script
from saanphaen.workflows.simulation.test_runs.start_data import StartData, start_data
from saanphaen.workflows.simulation.test_runs.start_inputs import StartInput

_EXPECTED: Final = {
    NUMBER: ((int, Decimal), _l("Enter a number, such as 250,000 or 100 million.")),
    DATE: ((dt.date,), _l("Enter a date with its day, month and year.")),
    "list": ((list,), _l('Enter a list after an equals sign, such as =["a", "b"].')),
}
_EXPECTED_SATANG: Final = _l("Enter a number of satang, or an amount with the word “baht”, such as 5 million baht.")


class DraftTestStartForm(VariablesForm):
    """Starts a test run. It is prefilled from an earlier run if there is one."""

    day = PlannedDay(
        _l("The process starts on"),
        within={"earliest": limit_years_from_today(-10), "latest": limit_years_from_today(10)},
    )
    unit: Choice[str] = Choice(_l("Province or cluster"))
    cycle: Choice[str] = Choice(
        _l("Planning cycle"), required=False, empty="", hint=_l("Scheduled due dates are taken from this cycle.")
    )

    def __init__(self, read: Reading, draft: Draft, earlier: Script | None = None) -> None:
        bundle = tested_bundle(draft, read.drafts.bundles(draft.id))
        self._process = bundle.process if bundle else None
        self._files = read.drafts.files(draft.id)
        data = earlier.variables if earlier else {"cycle": newest_cycle(read, draft.process_id) or None}
        day = bangkok_date(earlier.begins if earlier else read.now)
        unit = str(data.get("unit") or _first_unit(draft.process_id))
        usual = self._start_data(read, unit, str(data.get("cycle") or ""), day)
        asked = {start_input.variable for start_input in usual.inputs}
        extra = {name: value for name, value in data.items() if name not in {*usual.variables, *asked}}
        super().__init__(_("Additional start data"), extra)
        self.change("unit", choices=dict(served_area_choices(clusters_too=True)))
        self.change("cycle", choices={cycle.code: translated(cycle.name) for cycle in cycles(read.session)})
        self.initial |= {"day": day, "unit": unit, "cycle": data.get("cycle")}
        self._inputs = {_key_of(start_input): start_input for start_input in usual.inputs}
        for key, start_input in self._inputs.items():
            self.add(key, self._field_for(start_input))
            before: object = data
            for name in start_input.name.split("."):
                before = mapping(before).get(name)
            self.initial[key] = _as_typed(start_input, start_input.sample if before is None else before)
        self.fields["data"] = self.fields.pop("data")  # The additional data comes last.
        self._answers: dict[str, object] = {}

    @override
    def check(self, read: Reading, /) -> None:
        super().check(read)
        for key, start_input in self._inputs.items():
            try:
                if self.values[key]:
                    self._answers[start_input.name] = _read_input(start_input, self.values[key])
            except UnreadableValue as error:
                self.add_error(key, str(error))

    def script(self, read: Reading) -> Script:
        """Return the script that a valid form begins."""
        usual = self._start_data(read, self.unit, self.cycle, self.day)
        variables = with_examples(usual.variables, self._answers.items()) | self.variables
        return Script(begins=moment_of(self.day, OFFICE_OPENS), variables=variables)

    def _start_data(self, read: Reading, unit: str, cycle: str, day: dt.date) -> StartData:
        return start_data(read, self._process, self._files, unit=unit, cycle=cycle, day=day)

    def _field_for(self, start_input: StartInput) -> FormField[Any]:
        label = plan_total_value().label if start_input.name == PLAN_TOTAL else translated(start_input.label)
        step = self._process.elements.get(start_input.step) if self._process else None
        hint = _("Used at: %(steps)s", steps=translated(step.name)) if step and step.name else ""
        required = start_input.sample is not None
        if choices := _choices_of(start_input):
            labels = {_code_of(value): text for value, text in choices.items()}
            return Choice(label or start_input.name, labels, required=required, hint=hint)
        return Text(label or start_input.name, limit=2000, required=required, hint=hint)


def newest_cycle(read: Reading, process_id: str) -> str:
    """Return the code of the newest cycle of the kind in which a process runs, or an empty string."""
    is_annual = process_id in {ACTION_PLAN, ACTION_CYCLE}
    return next(
        (cycle.code for cycle in cycles(read.session) if (cycle.kind == CycleKind.ACTION_PLAN) == is_annual), ""
    )


def _first_unit(process_id: str) -> str:
    served = [code for code, _name in served_area_choices(clusters_too=process_id == "cluster-plan")]
    return min(served, key=lambda code: (code not in clusters(), code not in provinces()))


def _key_of(start_input: StartInput) -> str:
    """Return a field's key. A variable's name may have characters that a key cannot."""
    return "input_" + "".join(
        letter if letter.isascii() and (letter.isalnum() or letter == "_") else f"_{ord(letter):x}"
        for letter in start_input.name
    )


def _choices_of(start_input: StartInput) -> Mapping[object, str]:
    if start_input.kind == YES_NO:
        return {False: _("no"), True: _("yes")}
    return {value: translated(label) for value, label in start_input.choices.items()}


def _code_of(value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


def _as_typed(start_input: StartInput, value: object) -> str | None:
    if value is None:
        return None
    if _choices_of(start_input):
        return _code_of(value)
    if isinstance(value, bool):
        return f"={_code_of(value)}"
    (variable,) = describe_variables({"": value})
    return f"={variable.typed}" if variable.kind is ValueKind.FEEL else variable.typed


def _read_input(start_input: StartInput, typed: str) -> object:
    """Read an answer as the table's editor reads a value to try.

    Raises:
        UnreadableValue: The answer is not of the input's kind.
    """
    if choices := _choices_of(start_input):
        return next(value for value in choices if _code_of(value) == typed)
    kind = NUMBER if start_input.kind in OTHER_NUMBER_TYPES else start_input.kind
    unit = quantity_unit(start_input.label)
    value = parse_test_value(typed, kind, evaluate_typed_feel, unit=unit)
    if kind in _EXPECTED and not isinstance(value, _EXPECTED[kind][0]):
        raise UnreadableValue(str(_EXPECTED_SATANG if kind == NUMBER and unit == SATANG else _EXPECTED[kind][1]))
    return value
