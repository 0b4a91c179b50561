"""The forms in which an administrator supplies a skipped step's answers, or the path to take after it.

When a repair skips a step of a running instance, later gateways may still need that step's results. A token marks a
step at which the instance currently is.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import Element, ElementKind, Instance, Process, Task, Token
from saanphaen.web.core.composition import Reading, composition, evaluate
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
from saanphaen.web.core.task_forms.date_limits import TODAY
from saanphaen.web.core.task_forms.parsed_form import References
from saanphaen.web.core.task_forms.schema import FormSchema
from saanphaen.web.core.task_forms.translation import translated_form
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.processes.text.expressions.conditions import EMPTY, OR, Clause, read_condition

SubmittedAnswers = Mapping[str, Sequence[str]]
Values = Mapping[str, object]

_FIELD_INDEXES_PER_STEP: Final = 1000  # so that the fields of two steps have different ids on the page
_PATH_FIELD: Final = "way"


@dataclass(frozen=True, slots=True)
class SkippedStepForm:
    """The questions of a skipped step, or a choice of the path after it. Every answer is optional."""

    element_id: str
    form: BoundForm
    values_by_flow: Mapping[str, Values]  # The values that make the instance take each path, by sequence flow ID.

    @property
    def path_controls(self) -> list[Control]:
        """The select fields, on which the next path may depend, or all fields if there are none."""
        return [control for control in self.form.controls if control.field.type is FieldType.SELECT] or list(
            self.form.controls
        )

    @property
    def other_controls(self) -> list[Control]:
        """The fields that are not in `path_controls`."""
        deciding = self.path_controls
        return [control for control in self.form.controls if control not in deciding]

    @property
    def names(self) -> set[str]:
        """The variable names of the answers in the diagram."""
        return {control.field.key.removeprefix(f"{self.element_id}:") for control in self.form.controls}

    @property
    def answers(self) -> dict[str, object]:
        """The answers, by the variable names that the step uses."""
        form_values = {
            key.removeprefix(f"{self.element_id}:"): value
            for key, value in self.form.values.items()
            if value is not None and value != []
        }
        if not self.values_by_flow:
            return form_values
        return dict(self.values_by_flow.get(str(form_values.get(_PATH_FIELD)), {}))


def build_skipped_step_forms(
    read: Reading,
    instance: Instance,
    tokens: Iterable[Token],
    names: Mapping[str, str],
    *,
    submitted: SubmittedAnswers | None,
    earlier_answers: Values,
) -> dict[str, SkippedStepForm]:
    """Return a form for each current step, by step ID. Steps with nothing to ask are omitted.

    Args:
        read: The read-only transaction.
        instance: The instance to repair.
        tokens: The tokens at the current steps.
        names: The names of the steps.
        submitted: The user's answers, or None if the form has not been submitted.
        earlier_answers: The answers of an earlier request, which fill in the form.
    """
    process = read.deployments.process(instance.definition_id)
    # A `whole` token stands for all items of a multi-instance step together.
    task_ids = {token.element_id: token.task for token in tokens if not token.whole}
    tasks = read.tasks.named([task for task in task_ids.values() if task])
    step_forms = {}
    for number, (element_id, task_id) in enumerate(task_ids.items(), start=1):
        task = tasks.get(task_id or "")
        fields = _task_fields(read, task)
        paths: Mapping[str, Values] = {}
        if not fields:
            fields, paths = _path_question(process, process.elements[element_id], instance.variables, names)
        if not fields:
            continue
        optional_fields = tuple(_make_optional(field, element_id, number * _FIELD_INDEXES_PER_STEP) for field in fields)
        form = TaskForm(
            FormSchema(id=element_id, fields=optional_fields),
            evaluate=evaluate,
            today=bangkok_date(read.now),
            references=_references(read, task),
        )
        initial_values = {
            **instance.variables,
            **{f"{element_id}:{name}": value for name, value in earlier_answers.items()},
        }
        step_forms[element_id] = SkippedStepForm(
            element_id,
            form.open(initial_values) if submitted is None else form.submit(initial_values, submitted),
            paths,
        )
    return step_forms


def _references(read: Reading, task: Task | None) -> References:
    """Return the lookup that supplies options, such as a plan's files, for a task's reference fields."""
    return lambda kind: composition().panels.references(read, task, kind) if task is not None else ()


def _task_fields(read: Reading, task: Task | None) -> list[Field]:
    if task is None or not task.form_id:
        return []
    try:
        form = translated_form(parse_form(read.deployments.form(task.definition_id, task.form_id)))
    except FormSchemaError:  # The task's assignee sees this error.
        return []
    return [field for field in form.walk() if field.has_value and not field.fixed_rows]


def _make_optional(field: Field, element_id: str, index_offset: int) -> Field:
    """Return an optional copy of a field, with a key and index that no other step's field has."""
    if field.type is FieldType.CHECKBOX:  # An unticked box would mean "no".
        answers = (Option(str(_("yes")), value=True), Option(str(_("no")), value=False))
        field = replace(field, type=FieldType.SELECT, options=answers)
    if field.type is FieldType.RADIO:  # A radio button cannot be cleared once it is chosen.
        field = replace(field, type=FieldType.SELECT)
    children = tuple(_make_independent(replace(child, index=index_offset + child.index)) for child in field.children)
    prefixed = replace(field, index=index_offset + field.index, key=f"{element_id}:{field.key}", children=children)
    return replace(_make_independent(prefixed), outcome=False, source="", default=None, pasted=False)


def _make_independent(field: Field) -> Field:
    """Return a copy of a field that depends on no other field and asks for no confirmation."""
    limits = tuple(limit for limit in field.limits if limit.day == TODAY and not limit.can_be_confirmed)
    return replace(field, required=False, hide="", checks=(), limits=limits, tells_day_off=False)


def _path_question(
    process: Process, element: Element, variables: Values, names: Mapping[str, str]
) -> tuple[list[Field], Mapping[str, Values]]:
    """Return a field that chooses the path at the gateway after a step, and the values each path needs."""
    next_elements = [process.elements[process.flows[flow].target] for flow in element.outgoing]
    if len(next_elements) != 1 or next_elements[0].kind is not ElementKind.EXCLUSIVE_GATEWAY:
        return [], {}
    gateway = next_elements[0]
    default_flow = ""
    paths: dict[str, Values] = {}
    all_clauses: list[Clause] = []
    for flow_id in gateway.outgoing:
        condition = process.flows[flow_id].condition
        if flow_id == gateway.default_flow or condition is None:
            default_flow = flow_id
            continue
        parsed = read_condition(f"={condition.text}") if condition.is_feel else None
        clauses = parsed.clauses if parsed is not None else ()
        all_clauses += clauses
        # One satisfied clause is enough for an `or` condition.
        needed = clauses[:1] if parsed is not None and parsed.joint == OR else clauses
        if needed and all(clause.comparison in {"=", EMPTY} for clause in needed):
            paths[flow_id] = {clause.variable: _satisfying_value(clause) for clause in needed}
    if default_flow:
        paths[default_flow] = {clause.variable: _failing_value(clause) for clause in all_clauses}
    step_outputs = {flow: _as_step_outputs(element, values, variables) for flow, values in paths.items()}
    possible = {flow: values for flow, values in step_outputs.items() if values}
    if len(possible) < 2:  # noqa: PLR2004 - a single path leaves no choice
        return [], {}
    options = tuple(Option(_path_label(process, flow, names), flow) for flow in gateway.outgoing if flow in possible)
    label = gateway.name or str(_("Path to take after this step"))
    return [Field(index=0, type=FieldType.SELECT, key=_PATH_FIELD, label=label, options=options)], possible


def _path_label(process: Process, flow_id: str, names: Mapping[str, str]) -> str:
    flow = process.flows[flow_id]
    target = _("on to “%(step)s”", step=names.get(flow.target, flow.target))
    return f"{flow.name}: {target}" if flow.name else str(target)


def _satisfying_value(clause: Clause) -> object:
    if clause.comparison == EMPTY:
        return None
    if clause.kind == "yes-no":
        return clause.value == "true"
    if clause.kind == "date":
        return dt.date.fromisoformat(clause.value)
    return Decimal(clause.value) if clause.kind == "number" else clause.value


def _failing_value(clause: Clause) -> object:
    """Return a value with which a clause does not hold."""
    return clause.value != "true" if clause.kind == "yes-no" and clause.comparison == "=" else None


def _as_step_outputs(element: Element, values: Values, variables: Values) -> dict[str, object]:
    """Return the values under the names that a step must output, or nothing if it cannot set them all."""
    outputs: dict[str, object] = {}
    for path, value in values.items():
        target, _dot, part = path.partition(".")
        name = next(_output_names_for(element, target), "")
        if not name:
            return {}
        if not part:
            outputs[name] = value
            continue
        current = outputs.get(name, variables.get(target))
        outputs[name] = {**(current if isinstance(current, Mapping) else {}), part: value}
    return outputs


def _output_names_for(element: Element, variable: str) -> Iterator[str]:
    """Yield the names under which a step can set a process variable."""
    if not element.outputs or element.brings_all:
        yield variable
    yield from (
        output.source.text.strip()
        for output in element.outputs
        if output.target == variable and _is_name(output.source.text)
    )


def _is_name(text: str) -> bool:
    return text.strip().isidentifier()
