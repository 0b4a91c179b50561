"""What a skipped step would have said: the answers to its form, or the way on that somebody would have chosen."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Final

from flask_babel import gettext as _

from engine import Element, ElementKind, Instance, Process, Task, Token
from web.core.composition import Reading, composition, evaluate
from web.core.task_forms import BoundForm, Control, Field, FieldType, FormSchemaError, Option, TaskForm, parse_form
from web.core.task_forms.binding import References
from web.core.task_forms.date_limits import TODAY
from web.core.task_forms.schema import FormSchema
from web.core.task_forms.translation import translated_form
from web.core.text.formatting import bangkok_date
from web.processes.text.expressions.conditions import EMPTY, OR, Clause, read_condition

Typed = Mapping[str, Sequence[str]]
Values = Mapping[str, object]

_NUMBERS_OF_A_STEP: Final = 1000  # so that the fields of two steps have different ids on the page
_WAY: Final = "way"


@dataclass(frozen=True, slots=True)
class Unsaid:
    """What one step would have asked, or the ways behind it; every answer may be left out."""

    element_id: str
    form: BoundForm
    ways: Mapping[str, Values]  # by the flow that leads there: what has to be known for it to be taken

    @property
    def deciding(self) -> list[Control]:
        """The choices, on which the way on may depend; everything where there are none."""
        return [one for one in self.form.controls if one.field.type is FieldType.SELECT] or list(self.form.controls)

    @property
    def rest(self) -> list[Control]:
        """What else the form asks."""
        first = self.deciding
        return [one for one in self.form.controls if one not in first]

    @property
    def names(self) -> set[str]:
        """The names by which answers are known in the diagram."""
        return {control.field.key.removeprefix(f"{self.element_id}:") for control in self.form.controls}

    @property
    def said(self) -> dict[str, object]:
        """What was answered, by the names that the step uses."""
        given = {
            key.removeprefix(f"{self.element_id}:"): value
            for key, value in self.form.values.items()
            if value is not None and value != []
        }
        if not self.ways:
            return given
        return dict(self.ways.get(str(given.get(_WAY)), {}))


def unsaid_at(
    read: Reading,
    run: Instance,
    tokens: Iterable[Token],
    names: Mapping[str, str],
    *,
    typed: Typed | None,
    known: Values,
) -> dict[str, Unsaid]:
    """Return by step what would have been said where a run stands; steps that decide nothing are missing.

    Args:
        read: To read with.
        run: The run.
        tokens: Where it stands.
        names: What its steps are called.
        typed: What somebody has answered; None where nobody was asked yet.
        known: Answers of an earlier request, with which it opens.
    """
    process = read.deployments.process(run.definition_id)
    places = {token.element_id: token.task for token in tokens if not token.whole}
    tasks = read.tasks.named([task for task in places.values() if task])
    found = {}
    for number, (element_id, task_id) in enumerate(places.items(), start=1):
        task = tasks.get(task_id or "")
        fields = _fields(read, task)
        ways: Mapping[str, Values] = {}
        if not fields:
            fields, ways = _ways(process, process.elements[element_id], run.variables, names)
        if not fields:
            continue
        apart = tuple(_optional(field, element_id, number * _NUMBERS_OF_A_STEP) for field in fields)
        form = TaskForm(
            FormSchema(id=element_id, fields=apart),
            evaluate=evaluate,
            today=bangkok_date(read.now),
            references=_references(read, task),
        )
        shown = {**run.variables, **{f"{element_id}:{name}": value for name, value in known.items()}}
        found[element_id] = Unsaid(element_id, form.open(shown) if typed is None else form.submit(shown, typed), ways)
    return found


def _references(read: Reading, task: Task | None) -> References:
    return lambda kind: composition().panels.references(read, task, kind) if task is not None else ()


def _fields(read: Reading, task: Task | None) -> list[Field]:
    if task is None or not task.form_id:
        return []
    try:
        form = translated_form(parse_form(read.deployments.form(task.definition_id, task.form_id)))
    except FormSchemaError:  # whoever has the task is told so
        return []
    return [field for field in form.walk() if field.has_value and not field.fixed_rows]


def _optional(field: Field, element_id: str, first: int) -> Field:
    """Return a field that may be left empty, set apart from those of other steps."""
    if field.type is FieldType.CHECKBOX:  # an empty box would say no
        answers = (Option(str(_("yes")), value=True), Option(str(_("no")), value=False))
        field = replace(field, type=FieldType.SELECT, options=answers)
    if field.type is FieldType.RADIO:  # what is chosen there can only be changed, not taken back
        field = replace(field, type=FieldType.SELECT)
    inner = tuple(_alone(replace(child, index=first + child.index)) for child in field.children)
    apart = replace(field, index=first + field.index, key=f"{element_id}:{field.key}", children=inner)
    return replace(_alone(apart), outcome=False, source="", default=None, pasted=False)


def _alone(field: Field) -> Field:
    """Return a field that depends on no other, and asks nothing back."""
    limits = tuple(limit for limit in field.limits if limit.day == TODAY and not limit.asks)
    return replace(field, required=False, hide="", checks=(), limits=limits, tells_day_off=False)


def _ways(
    process: Process, element: Element, variables: Values, names: Mapping[str, str]
) -> tuple[list[Field], Mapping[str, Values]]:
    """Return the question which way is taken at the gateway behind a step, and what each way has to know."""
    ahead = [process.elements[process.flows[flow].target] for flow in element.outgoing]
    if len(ahead) != 1 or ahead[0].kind is not ElementKind.EXCLUSIVE_GATEWAY:
        return [], {}
    gateway, otherwise = ahead[0], ""
    ways: dict[str, Values] = {}
    asked: list[Clause] = []
    for flow_id in gateway.outgoing:
        condition = process.flows[flow_id].condition
        if flow_id == gateway.default_flow or condition is None:
            otherwise = flow_id
            continue
        clicked = read_condition(f"={condition.text}") if condition.is_feel else None
        clauses = clicked.clauses if clicked is not None else ()
        asked += clauses
        needed = clauses[:1] if clicked is not None and clicked.joint == OR else clauses
        if needed and all(clause.comparison in {"=", EMPTY} for clause in needed):
            ways[flow_id] = {clause.variable: _value(clause) for clause in needed}
    if otherwise:
        ways[otherwise] = {clause.variable: _other(clause) for clause in asked}
    known = {flow: _handed_on(element, values, variables) for flow, values in ways.items()}
    possible = {flow: values for flow, values in known.items() if values}
    if len(possible) < 2:  # noqa: PLR2004 - with one way there is nothing to choose
        return [], {}
    options = tuple(Option(_leads(process, flow, names), flow) for flow in gateway.outgoing if flow in possible)
    label = gateway.name or str(_("Path to take after this step"))
    return [Field(index=0, type=FieldType.SELECT, key=_WAY, label=label, options=options)], possible


def _leads(process: Process, flow_id: str, names: Mapping[str, str]) -> str:
    flow = process.flows[flow_id]
    target = _("on to “%(step)s”", step=names.get(flow.target, flow.target))
    return f"{flow.name}: {target}" if flow.name else str(target)


def _value(clause: Clause) -> object:
    if clause.comparison == EMPTY:
        return None
    if clause.kind == "yes-no":
        return clause.value == "true"
    if clause.kind == "date":
        return dt.date.fromisoformat(clause.value)
    return Decimal(clause.value) if clause.kind == "number" else clause.value


def _other(clause: Clause) -> object:
    """Return a value with which a clause does not hold."""
    return clause.value != "true" if clause.kind == "yes-no" and clause.comparison == "=" else None


def _handed_on(element: Element, values: Values, variables: Values) -> dict[str, object]:
    """Return values by the names under which a step has to say them; nothing where it cannot say one of them."""
    said: dict[str, object] = {}
    for path, value in values.items():
        target, _dot, part = path.partition(".")
        name = next(_names_for(element, target), "")
        if not name:
            return {}
        if not part:
            said[name] = value
            continue
        present = said.get(name, variables.get(target))
        said[name] = {**(present if isinstance(present, Mapping) else {}), part: value}
    return said


def _names_for(element: Element, variable: str) -> Iterator[str]:
    if not element.outputs or element.brings_all:
        yield variable
    yield from (
        one.source.text.strip() for one in element.outputs if one.target == variable and _is_name(one.source.text)
    )


def _is_name(text: str) -> bool:
    return text.strip().isidentifier()
