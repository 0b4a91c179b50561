"""The form for a condition in the list editor of process drafts.

A condition is a list of clauses, each comparing a variable (`KnownValue`) with a value, or else a free FEEL expression.
A path (`Way`) is a sequence flow. In the form, `when` is the kind of condition, `more` adds a clause, `gone<n>` removes
one, and `joint` combines the clauses with "and" or "or".

A new clause starts with the answer that its path most likely stands for. condition-fields.js does the same.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from typing import Any, Final

from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import ElementKind, Step, Way, walk_from
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.record_forms import Checkbox, Choice, FormField, Group, Number, PlannedDay, Text
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.core.task_forms.numbers import with_commas
from saanphaen.web.core.text.formatting import bangkok_date, long_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.editor_forms import Fields, editor_form, grouped, refuse_setting
from saanphaen.web.processes.text.expressions.conditions import (
    AND,
    COMPARISONS,
    COMPARISONS_BY_KIND,
    EMPTY,
    FILLED,
    OR,
    Clause,
    Condition,
    guess_kind,
    read_condition,
    write_condition,
)
from saanphaen.web.processes.text.expressions.known_values import ANY, KnownValue, KnownValuesByName
from saanphaen.web.processes.text.word_lists import any_of
from saanphaen.workflows.core.numbers import without_exponent
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.numbers import BAHT
from saanphaen.workflows.processes.step_conditions import Condition as StepCondition
from saanphaen.workflows.processes.step_conditions import read_conditions

ALWAYS: Final = "always"
OTHERWISE: Final = "default"
STRUCTURED: Final = "simple"
FREE_EXPRESSION: Final = "other"
_WITHOUT_VALUE: Final = frozenset({EMPTY, FILLED})
_YES: Final = "true"
_SOMEBODY_OBJECTS: Final = re.compile(
    r'=(?:some answer in \w+ satisfies |approval_\w+_)answer\.outcome = "(return|reject)"'
)
_GUARDED: Final = re.compile(r"[= ]([\w.]+) != (?:true|null and \1 [<>])|\([\w.]+ = null or ")
_DATE_OPERATORS: Final = {
    "<": _l("is before"),
    "<=": _l("is on or before"),
    ">": _l("is after"),
    ">=": _l("is on or after"),
}
_LIST_OPERATORS: Final = {"in": _l("includes"), "not in": _l("does not include")}
_TEXT_COMPARISONS: Final = {"=": _l("%(what)s is “%(value)s”"), "!=": _l("%(what)s is not “%(value)s”")}
"""The sentences for comparing a text or a choice. The controls' own labels suit only numbers and dates."""


class ConditionForm:
    """The form that edits the condition of a path, or a condition inside a step."""

    def __init__(
        self, read: Reading, text: str, values: Sequence[KnownValue], path: Way | None, steps: Sequence[Step]
    ) -> None:
        self._read = read
        self._text = text
        self._path = path
        self._steps = steps
        self._values = {value.name: value for value in values}
        self._condition = read_condition(text) or Condition(())
        self._initial_values: dict[str, object] = {}
        self._form = editor_form(read, self._fields())

    def open(self) -> BoundForm:
        """Return the form filled in from the diagram."""
        return self._form.open(self._initial_values)

    def submit(self, inputs: Mapping[str, Sequence[str]]) -> BoundForm:
        """Return the form with the submitted input and its errors."""
        bound = self._form.submit(self._initial_values, inputs)
        if bound.errors:
            return bound
        kind = self._kind(bound.values)
        if kind == FREE_EXPRESSION and not bound.values.get("expression"):
            refuse_setting(bound, "expression", _("Write the expression, or choose another kind of condition."))
        if kind != STRUCTURED:
            return bound
        if not self._remaining_clauses(bound.values) and not bound.values.get("more"):
            refuse_setting(bound, "more", _("Choose what is compared."))
        for number, _clause in self._remaining_clauses(bound.values):
            empty = bound.values.get(f"value{number}") is None
            if empty and bound.values.get(f"comparison{number}") not in _WITHOUT_VALUE:
                refuse_setting(bound, f"value{number}", _("Say what it is compared with."))
        return bound

    def submitted_condition(self, values: Mapping[str, object]) -> tuple[str, bool]:
        """Return a completed form's condition as a diagram expression, and whether the path is the default."""
        kind = self._kind(values)
        if kind == FREE_EXPRESSION:
            return f"={str(values.get('expression') or '').strip().removeprefix('=')}", False
        if kind != STRUCTURED:
            return "", kind == OTHERWISE
        clauses = [self._read_clause(number, clause, values) for number, clause in self._remaining_clauses(values)]
        added = self._values.get(str(values.get("more") or ""))
        if added is not None:
            clauses.append(self._initial_clause(added))
        return write_condition(Condition(tuple(clauses), OR if values.get("joint") == OR else AND)), False

    def _kind(self, values: Mapping[str, object]) -> str:
        return STRUCTURED if values.get("more") else str(values.get("when") or ALWAYS)

    def _remaining_clauses(self, values: Mapping[str, object]) -> list[tuple[int, Clause]]:
        numbered = enumerate(self._condition.clauses, start=1)
        return [(number, clause) for number, clause in numbered if values.get(f"gone{number}") is not True]

    def _fields(self) -> Fields:
        """Return the fields, and record their initial values."""
        fields: Fields = {}
        conditional_kinds = {STRUCTURED: _("When this condition is met"), FREE_EXPRESSION: _("By an expression")}
        kind_labels = {ALWAYS: _("Without a condition"), **conditional_kinds}
        current_kind = ALWAYS
        if self._condition.clauses:
            current_kind = STRUCTURED
        elif self._text:
            current_kind = FREE_EXPRESSION
        if self._path is not None:
            kind_labels = {ALWAYS: _("Always"), OTHERWISE: _("When no other condition is met"), **conditional_kinds}
            current_kind = OTHERWISE if self._path.otherwise else current_kind
            self._initial_values["name"] = self._path.name
            fields["name"] = Text(_("Path label"), required=False, limit=255)
        self._initial_values["when"] = current_kind
        fields["when"] = Choice(_("When"), kind_labels)
        for number, clause in enumerate(self._condition.clauses, start=1):
            fields |= self._clause_fields(number, clause)
        if len(self._condition.clauses) > 1:
            self._initial_values["joint"] = self._condition.joint
            joints = {AND: _("All conditions are met"), OR: _("Any condition is met")}
            fields["joint"] = Choice(_("Combine conditions"), joints)
        value_labels = {name: value.label for name, value in self._values.items()}
        hint = _("Choose a value and save, then set what to compare it with.")
        fields["more"] = Choice(_("Add a condition on"), value_labels, hint=hint, required=False)
        self._initial_values["expression"] = self._text
        fields["expression"] = Text(_("Expression"), required=False, limit=1000, group=Group(_("Advanced")))
        return fields

    def _clause_fields(self, number: int, clause: Clause) -> Fields:
        value = self._values.get(clause.variable, KnownValue(clause.variable, clause.variable))
        fitting = COMPARISONS_BY_KIND.get(value.kind, tuple(COMPARISONS))
        operators = {
            operator: _(label)
            for operator, label in COMPARISONS.items()
            if operator in fitting or operator == clause.comparison
        }
        # A removed clause is not validated.
        is_removed = f"=gone{number} = true"
        self._initial_values[f"comparison{number}"] = clause.comparison
        self._initial_values[f"value{number}"] = _field_value(value, clause)
        fields: Fields = {
            f"comparison{number}": Choice(_("Comparison"), operators, hide=is_removed),
            f"value{number}": _value_field(value, clause, is_removed),
            f"gone{number}": Checkbox(_("Remove this condition")),
        }
        return grouped(value.label, fields)

    def _read_clause(self, number: int, clause: Clause, values: Mapping[str, object]) -> Clause:
        known_value = self._values.get(clause.variable)
        comparison = str(values[f"comparison{number}"])
        value = values.get(f"value{number}")
        if comparison in _WITHOUT_VALUE or value is None:
            return Clause(clause.variable, comparison)
        text = value.isoformat() if isinstance(value, dt.date) else str(without_exponent(value))
        kind = known_value.kind if known_value is not None else ANY
        if kind == ANY:
            kind = clause.kind if text == clause.value else guess_kind(text)
        return Clause(clause.variable, comparison, text, kind)

    def _initial_clause(self, value: KnownValue) -> Clause:
        """Return a default clause for a newly added value, which the user then edits."""
        defaults = {"number": "0", "date": bangkok_date(self._read.now).isoformat()}
        if value.kind == "yes-no" or (value.kind == "choice" and value.choices):
            return Clause(value.name, "=", guess_path_answer(value, self._path, self._steps), value.kind)
        if value.kind in defaults:
            return Clause(value.name, "=", defaults[value.kind], value.kind)
        return Clause(value.name, FILLED)


def describe_condition(text: str, values: Sequence[KnownValue]) -> str:
    """Describe a condition. One that the form cannot represent is quoted as an expression."""
    condition = read_condition(text)
    values_by_name = {value.name: value for value in values}
    if objection := _SOMEBODY_OBJECTS.fullmatch(text):
        is_return = objection[1] == "return"
        return str(_("one of the approvers returns the work") if is_return else _("one of the approvers refuses"))
    # The dialog's expressions allow for blank answers, which readers need not be told.
    if (condition is None or _GUARDED.search(text)) and (step_conditions := read_conditions(text.removeprefix("="))):
        return describe_step_conditions(step_conditions, values_by_name)
    if condition is None:
        return quoted_expression(text)
    joint = _("and") if condition.joint == AND else _("or")
    return f" {joint} ".join(
        _describe_clause(clause, values_by_name.get(clause.variable)) for clause in condition.clauses
    )


def describe_step_conditions(conditions: Sequence[StepCondition], values: KnownValuesByName) -> str:
    """Describe the conditions under which a step of the step dialog takes place."""
    clauses = list[str]()
    for condition in conditions:
        known = values.get(condition.subject, KnownValue(condition.subject, condition.subject))
        compared = any_of([value_label(value, known) for value in condition.values])
        unit = _("baht") if known.unit == BAHT else known.unit
        clauses.append(f"{known.label} {operator_label(condition.operator, known.kind)} {compared} {unit}".strip())
    return f" {_('and')} ".join(clauses)


def operator_label(operator: str, kind: str) -> str:
    """Return the words for an operator of the step dialog, which depend on the kind of value."""
    special = {"date": _DATE_OPERATORS, "choices": _LIST_OPERATORS}.get(kind, {})
    comparison = {"in": "=", "not in": "!="}.get(operator, operator)
    return str(special.get(operator) or _(COMPARISONS[comparison]))


def value_label(value: str, known: KnownValue) -> str:
    """Return a compared value as people read and type it."""
    if known.kind == "date" and (day := read_date(value)):
        return long_date(day)
    if known.kind == "yes-no":
        return str(_("yes") if value == _YES else _("no"))
    return with_commas(value) if known.kind == "number" else dict(known.choices).get(value, value)


def quoted_expression(text: str) -> str:
    """Quote an expression, labelled so that readers recognise it as one."""
    return str(_("the expression “%(text)s”", text=text.strip().removeprefix("=").strip()))


def _describe_clause(clause: Clause, known_value: KnownValue | None) -> str:
    label = known_value.label if known_value is not None else clause.variable
    if clause.comparison in _WITHOUT_VALUE:
        return f"{label} {_(COMPARISONS[clause.comparison])}"
    if clause.kind == "yes-no" and clause.comparison == "=":
        return f"{label}: {_('yes') if clause.value == _YES else _('no')}"
    value = dict(known_value.choices).get(clause.value, clause.value) if known_value is not None else clause.value
    if clause.kind == "number":
        value = with_commas(value)
    if clause.kind == "date":
        value = long_date(dt.date.fromisoformat(clause.value))
    if clause.kind == "text" and clause.comparison in _TEXT_COMPARISONS:
        return str(_TEXT_COMPARISONS[clause.comparison]) % {"what": label, "value": value}
    return f"{label} {_(COMPARISONS[clause.comparison])} {value}"


def _value_field(value: KnownValue, clause: Clause, hide: str) -> FormField[Any]:
    label = _("Compared with")
    if value.kind == "choice":
        options = dict(value.choices)
        options.setdefault(clause.value, clause.value)
        non_empty = {code: text for code, text in options.items() if code}
        return Choice(label, non_empty, required=False, hide=hide)
    if value.kind == "yes-no":
        return Choice(label, {_YES: _("yes"), "false": _("no")}, required=False, hide=hide)
    if value.kind == "date":
        return PlannedDay(label, required=False, hide=hide)
    if value.kind == "number":
        return Number(label, required=False, unit=value.unit, hide=hide)
    return Text(label, limit=300, required=False, hide=hide)


def _field_value(value: KnownValue, clause: Clause) -> object:
    if value.kind == "date" and clause.kind == "date":
        return dt.date.fromisoformat(clause.value)
    return clause.value or None


def guess_path_answer(value: KnownValue, path: Way | None, steps: Sequence[Step]) -> str:
    """Guess the answer that a path's condition should test for.

    An answer that matches the path's name comes first, then a negative answer if the path leads back. Answers that
    sibling paths already test for are avoided.
    """
    is_yes_no = value.kind == "yes-no"
    likely = ["true", "false"] if is_yes_no else [code for code, _label in value.choices]
    source = next((step for step in steps if path in step.ways), None)
    if path is None or source is None:
        return likely[0]
    if _leads_back(source, path, {step.id: step for step in steps}):
        likely = [*(["false"] if is_yes_no else value.negative_choices), *likely]
    likely = [*(code for code, label in value.choices if label == translated(path.name.strip())), *likely]
    sibling_conditions = filter(None, (read_condition(other.condition) for other in source.ways if other != path))
    sibling_clauses = (clause for condition in sibling_conditions for clause in condition.clauses)
    taken = {clause.value for clause in sibling_clauses if (clause.variable, clause.comparison) == (value.name, "=")}
    return next((answer for answer in likely if answer not in taken), likely[0])


def _leads_back(source: Step, path: Way, steps: Mapping[str, Step]) -> bool:
    """Return whether a path loops back to its source, via an earlier step or steps that lead nowhere else."""

    def following(name: str) -> list[str]:
        return [outgoing.target for outgoing in steps[name].ways] if name in steps and name != source.id else []

    def reachable_until_source(*starts: str) -> set[str]:
        return steps.keys() & walk_from(starts, following)

    ahead = reachable_until_source(path.target)
    earlier = reachable_until_source(*(step.id for step in steps.values() if step.kind is ElementKind.START_EVENT))
    return source.id in ahead and (path.target in earlier or all(steps[name].ways for name in ahead))
