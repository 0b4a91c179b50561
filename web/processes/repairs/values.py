"""Describes the values of an instance for a repair, with their form labels and suitable controls.

An administrator can correct a process variable, unless it belongs to the decision of a body (a committee or other
authority). A path is the dotted name of a variable or of one of its members. A `KnownValue` gives the label and type
that the process's forms define for a path.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import Instance, Process
from saanphaen.web.core.composition import Reading, evaluate
from saanphaen.web.core.forms.date_ranges import WIDE_DATE_LIMITS
from saanphaen.web.core.forms.repair_fields import TypedRepair
from saanphaen.web.core.task_forms import Control, Field, FieldType, Option, TaskForm
from saanphaen.web.core.task_forms.bound_form import FormError
from saanphaen.web.core.task_forms.date_limits import read_limits
from saanphaen.web.core.task_forms.schema import FormSchema
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.processes.text.expressions.instance_data import format_known_value, known_values_of_bundle
from saanphaen.web.processes.text.expressions.known_values import KnownValue, KnownValues, is_cycle_value
from saanphaen.workflows.organization.assignees import OFFICE_VARIABLE, UNIT_VARIABLE
from saanphaen.workflows.organization.custom_cases import is_custom_case, offices_for
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.plans.access.masked_variables import masked_variables
from saanphaen.workflows.plans.signing.decision_steps import ReservedDecisionSteps

Values = Mapping[str, object]
_FIRST_FIELD_INDEX: Final = 1_000_000  # so that no field of a step has the same id on the page
_NEW_VALUE_PREFIX: Final = "new:"
_MAX_TEXT_LENGTH: Final = 200
_FIELD_TYPE_BY_KIND: Final = {
    "text": FieldType.TEXTAREA,
    "number": FieldType.NUMBER,
    "yes-no": FieldType.RADIO,
    "choice": FieldType.SELECT,
    "choices": FieldType.CHECKLIST,
    "date": FieldType.DATETIME,
    "datetime": FieldType.DATETIME,
}
_KIND_BY_PYTHON_TYPE: Final[tuple[tuple[type | tuple[type, ...], str], ...]] = (
    (bool, "yes-no"),
    (str, "text"),
    ((int, float, Decimal), "number"),
    (dt.datetime, "datetime"),
    (dt.date, "date"),
)


@dataclass(frozen=True, slots=True)
class EditableValue:
    """A value that can be corrected, with its current text and the control for the new value."""

    path: str
    label: str
    now: str
    control: Control
    is_present_and_labelled: bool  # The instance has the value, and a form has a label for it.


def describe_repaired_values(known_values: KnownValues, variables: Values, skipped_id: str | None) -> str:
    """Describe the variables of a repair. The answers for a skipped step get the labels of its form."""
    return InstanceValues(known_values.results_of_step(skipped_id), {}).describe(variables)


class InstanceValues:
    """The variables of an instance, with the labels from its process version."""

    def __init__(
        self,
        known_values: Iterable[KnownValue],
        variables: Values,
        protected_names: Collection[str] = (),
        process_id: str = "",
    ) -> None:
        self._process_id = process_id
        # Variables that only a body writes, or that it decides on. They are shown but cannot be edited.
        self._protected_names = protected_names
        self._known_by_path = {value.name: value for value in known_values}
        self._variables = variables
        self._current_by_path = dict(self._flatten(variables))

    @classmethod
    def load(cls, read: Reading, instance: Instance) -> InstanceValues:
        """Load the current values of an instance."""
        process = read.deployments.process(instance.definition_id)
        bodies = ReservedDecisionSteps()
        protected_names = {
            name for names in (*bodies.steps(process).values(), bodies.subjects(process)) for name in names
        }
        known_values = known_values_of_bundle(read.deployments.bundle(instance.definition_id)).of_all_steps()
        if is_custom_case(instance.process_id, instance.business_key):  # A case has no planning cycle.
            known_values = tuple(
                known_value
                for known_value in known_values
                if not is_cycle_value(known_value) or known_value.name in instance.variables
            )
        return cls(
            (*known_values, *_owning_office_value(read, process, instance)),
            instance.variables,
            protected_names,
            instance.process_id,
        )

    def label(self, path: str) -> str:
        """Return the label of a value, or its path if no form labels it."""
        return self._known_by_path[path].label if path in self._known_by_path else path

    def lines(self, read: Reading, repair: TypedRepair) -> list[EditableValue]:
        """Return all values that have a control. The selected value's control holds the user's input."""
        editable = []
        for path, form in self._forms(read):
            current = self._masked(self._current_by_path.get(path))
            is_typed = path == repair.entry and repair.answers is not None
            bound = (
                form.submit({}, repair.answers or {}) if is_typed else form.open({_NEW_VALUE_PREFIX + path: current})
            )
            is_usual = (current is not None or path == OFFICE_VARIABLE) and self.label(path) != path
            editable.append(
                EditableValue(path, self.label(path), self._format_value(path, current), bound.controls[0], is_usual)
            )
        return editable

    def check(self, read: Reading, repair: TypedRepair) -> None:
        """Read the selected value, or else the one entered by name, into `repair`, with any errors."""
        if not repair.entry and (repair.name or repair.value):
            repair.check_entry()
            return
        form = dict(self._forms(read)).get(repair.entry)
        if form is None:
            repair.refuse("entry", _("Choose which value is to be corrected."))
            return
        bound = form.submit({}, repair.answers or {})
        repair.errors += [FormError(error.html_id, error.message) for error in bound.errors]
        repair.picked = _with_value_at(
            self._variables, repair.entry.split("."), bound.values.get(_NEW_VALUE_PREFIX + repair.entry)
        )

    def are_unprotected(self, variables: Values) -> bool:
        """Return whether none of the variables holds a body's decision or the subject of a decision."""
        return not any(name.partition(".")[0] in self._protected_names for name in variables)

    def pick(self, read: Reading, repair: TypedRepair, requested_values: Values | None = None) -> None:
        """Select the value that a link names or that an earlier request changes, if it is editable."""
        changed = [
            path for path, value in self._flatten(requested_values or {}) if value != self._current_by_path.get(path)
        ]
        selected_path = next(iter(changed), repair.name)
        if (
            repair.answers is None
            and self.label(selected_path) != selected_path
            and selected_path in dict(self._forms(read))
        ):
            repair.entry = selected_path
            repair.name = ""

    def changes(self, variables: Values) -> list[str]:
        """Describe each value that a repair changes, beside its current value."""
        parts = dict(self._flatten(variables))
        removed = {
            path: None for path in self._current_by_path if path.partition(".")[0] in variables and path not in parts
        }
        # The default `...` differs from every value, so a new path always counts as changed.
        changed = {
            path: value for path, value in (parts | removed).items() if value != self._current_by_path.get(path, ...)
        }
        descriptions: list[str] = []
        for path, value in (changed or parts).items():
            facts = {"name": self.label(path), "after": self._format_value(path, value)}
            if path in self._current_by_path:
                before = self._format_value(path, self._current_by_path[path])
                descriptions.append(_("%(name)s: %(after)s instead of %(before)s", before=before, **facts))
            else:
                descriptions.append(_("%(name)s: %(after)s. The case has no such entry yet.", **facts))
        return descriptions

    def describe(self, variables: Values) -> str:
        """Describe variables in one line of text."""
        return ", ".join(
            f"{self.label(path)} = {self._format_value(path, value)}" for path, value in self._flatten(variables)
        )

    def _flatten(self, variables: Values, prefix: str = "") -> Iterator[tuple[str, object]]:
        """Yield values with their paths. A structure is expanded if a form labels any of its members."""
        for name, value in variables.items():
            path = prefix + name
            if (
                isinstance(value, Mapping)
                and value
                and any(known_path.startswith(f"{path}.") for known_path in self._known_by_path)
            ):
                yield from self._flatten(value, f"{path}.")
            else:
                yield path, value

    def _masked(self, value: object) -> object:
        return masked_variables(self._process_id, {"value": value})["value"]

    def _format_value(self, path: str, value: object) -> str:
        known_value = self._known_by_path.get(path, KnownValue(path, path))
        text = ", ".join(format_known_value(self._masked(value), known_value))
        short = text if len(text) <= _MAX_TEXT_LENGTH else f"{text[:_MAX_TEXT_LENGTH]}…"
        if not text:
            return str(_("empty"))
        return f"“{short}”" if isinstance(value, str) else short

    def _forms(self, read: Reading) -> Iterator[tuple[str, TaskForm]]:
        """Yield the path of each editable value, with a one-field form for it."""
        for number, path in enumerate(
            dict.fromkeys((*self._known_by_path, *self._current_by_path)), start=_FIRST_FIELD_INDEX
        ):
            if path.partition(".")[0] in self._protected_names:
                continue
            known_value = self._known_by_path.get(path, KnownValue(path, path))
            current = self._current_by_path.get(path)
            kind: str = known_value.kind
            if kind not in _FIELD_TYPE_BY_KIND:
                kind = next((name for types, name in _KIND_BY_PYTHON_TYPE if isinstance(current, types)), "")
            if kind and (known_value.choices or kind not in ("choice", "choices")):
                field = Field(
                    index=number,
                    type=_FIELD_TYPE_BY_KIND[kind],
                    key=_NEW_VALUE_PREFIX + path,
                    label=known_value.label,
                    required=True,
                    subtype="datetime" if kind == "datetime" else "date",
                    limits=read_limits(WIDE_DATE_LIMITS) if _FIELD_TYPE_BY_KIND[kind] is FieldType.DATETIME else (),
                    options=_options(kind, known_value.choices),
                )
                yield (
                    path,
                    TaskForm(FormSchema(id=path, fields=(field,)), evaluate=evaluate, today=bangkok_date(read.now)),
                )


def _owning_office_value(read: Reading, process: Process, instance: Instance) -> Iterator[KnownValue]:
    """Yield a case's owning office as a choice of its province's offices, if any step is for that office."""
    offices = offices_for(read.session, process, [ADMIN], str(instance.variables.get(UNIT_VARIABLE)))
    if offices is not None:
        choices = tuple((office.code, office.name_th) for office in offices)
        yield KnownValue(OFFICE_VARIABLE, _("Office that owns the case"), "choice" if choices else "text", choices)


def _options(kind: str, choices: Iterable[tuple[str, str]]) -> tuple[Option, ...]:
    if kind == "yes-no":
        return Option(str(_("yes")), value=True), Option(str(_("no")), value=False)
    return tuple(Option(label, code) for code, label in choices)


def _with_value_at(variables: Values, path: Sequence[str], value: object) -> dict[str, object]:
    """Return the top-level variable with a value set at a path, keeping the rest of its structure."""
    name, *rest = path
    inner = variables.get(name)
    structure = inner if isinstance(inner, Mapping) else {}
    return {name: {**structure, **_with_value_at(structure, rest, value)} if rest else value}
