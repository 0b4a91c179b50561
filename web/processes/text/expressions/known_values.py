"""Finds the values that conditions can use: those that forms, decisions and steps have set by then.

This is a static analysis of a process's files. It gives the editor and other pages a label, a kind and the possible
choices for each process variable. A step's results are the values that it produces itself, and its outputs are the
values that it passes on after its output mappings.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from functools import cached_property
from itertools import islice
from typing import Final

from flask_babel import gettext as _

from saanphaen.engine import ONE_WORD, Element, ElementKind, EventKind, Process, form_ids
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms import parse_form
from saanphaen.web.core.task_forms.numbers import quantity_unit
from saanphaen.web.core.task_forms.schema import Field, FieldType, FormSchemaError
from saanphaen.web.core.text.areas import area_choices
from saanphaen.web.core.text.labels import OUTCOMES
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.text.choices import SERVICE_TASK_LABELS, PickerOption
from saanphaen.web.processes.text.decisions import decisions_in
from saanphaen.web.processes.text.expressions.editor_values import EditorValue, EditorValues
from saanphaen.web.processes.text.expressions.service_results import RESULTS
from saanphaen.web.processes.text.step_order import StepOrder, steps_before, walk_back
from saanphaen.workflows.core.job_types import PLAN_FACTS, PLAN_FACTS_PROCESSES, PLAN_TOTAL
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.core.typed_values.numbers import BAHT
from saanphaen.workflows.organization.assignees import (
    ACTION_PLAN,
    CYCLE_PROCESSES,
    PROCESSES_FOR_BOTH_LEVELS,
    UNIT_VARIABLE,
    unit_kinds_of,
)
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.plans.states import CycleKind, PlanLevel
from saanphaen.workflows.processes.decision_tables.contracts import CONTRACTS, Contract, contracts_of
from saanphaen.workflows.processes.stances import Stance, stance_of

ANY: Final = "any"
_SUBJECT: Final = "matter"
_MAX_ELEMENTS: Final = 300
_MAX_STEPS_WALKED: Final = 100
"""The number of steps to walk back, because the nearest step labels a value. Earlier ones use an index."""
_CONDITIONAL_GATEWAYS: Final = frozenset(
    {ElementKind.EXCLUSIVE_GATEWAY, ElementKind.INCLUSIVE_GATEWAY, ElementKind.COMPLEX_GATEWAY}
)
_KINDS: Final = {
    FieldType.TEXTFIELD: "text",
    FieldType.TEXTAREA: "text",
    FieldType.NUMBER: "number",
    FieldType.CHECKBOX: "yes-no",
    FieldType.RADIO: "choice",
    FieldType.SELECT: "choice",
}
_LIST_KINDS: Final = {FieldType.CHECKLIST: "choices", FieldType.LIST: "rows"}
"""The kinds of value that conditions cannot compare."""
_CHOICE_KINDS: Final = frozenset({"choice", "choices"})
_PROCESSES_BY_START_VALUE: Final[Mapping[str, Collection[str]]] = {
    "kind": {*CYCLE_PROCESSES, ACTION_PLAN, "provincial-plan", "cluster-plan", "national-review"},
    "level": PROCESSES_FOR_BOTH_LEVELS,
    "fiscal_year": CYCLE_PROCESSES,
    "cluster_key": {"provincial-plan"},
}
_LIST_HIT_POLICIES: Final = frozenset({"COLLECT", "RULE ORDER", "OUTPUT ORDER"})
_NAME: Final = re.compile(rf"{ONE_WORD}(?:\.{ONE_WORD})*")
_TEXT: Final = re.compile(r'"[^"\\]*"')
_NUMBER: Final = re.compile(r"-?[0-9]+(?:\.[0-9]+)?")
_CONTEXT_ENTRY: Final = re.compile(r'([^\W\d]\w*)\s*:\s*("(?:[^"\\]|\\.)*"|[^,{}\[\]()]+)')


@dataclass(frozen=True, slots=True)
class KnownValue:
    """A variable that conditions can use. `kind` is choice, text, yes-no, number, date or any.

    With `include_all_fields`, the kinds "choices" and "rows" also occur.
    """

    name: str
    label: str
    kind: str = ANY
    choices: tuple[tuple[str, str], ...] = ()  # Pairs of value and label.
    step: str = ""  # The name of the step that sets the value.
    columns: tuple[KnownValue, ...] = ()  # The columns, for the kind "rows".
    unit: str = ""  # The unit of a number.
    limits: tuple[Decimal | None, Decimal | None] = (None, None)  # The minimum and maximum.
    is_whole: bool = False  # a number without decimals
    source_choices: tuple[tuple[str, str], ...] = ()  # value and untranslated label

    @property
    def negative_choices(self) -> list[str]:
        """The choices that return a case, followed by those that reject it."""
        source = dict(self.source_choices)
        return [
            code
            for stance in (Stance.BACK, Stance.NO)
            for code, label in self.choices
            if stance_of(code, source.get(code, label)) is stance
        ]


KnownValuesByName = Mapping[str, KnownValue]
"""Known values by name."""


class KnownValues:
    """The values of a draft's or a version's processes."""

    def __init__(
        self, processes: Iterable[Process], files: Mapping[str, bytes], *, include_all_fields: bool = False
    ) -> None:
        """Index the processes. `include_all_fields` adds form fields that no condition can compare, such as lists."""
        self._process_of = {name: process for process in processes for name in process.elements}
        self._files = files
        self._include_all_fields = include_all_fields
        self._forms = form_ids(files)
        self._decisions = {decision.id: decision for decision in decisions_in(files)}
        self._fields_by_form: dict[str, Sequence[Field]] = {}
        self._outputs_by_step: dict[str, tuple[KnownValue, ...]] = {}
        self._sources: dict[str, _ValueSources] = {}

    def at(self, element_id: str) -> tuple[KnownValue, ...]:
        """Return the values available after a step, including its own. For a new step, return all values."""
        process = self._process_of.get(element_id)
        if process is None:
            return _merge_by_name([*self._all_outputs(), *self._start_data])
        nearest_steps = list(islice(walk_back(process, element_id), _MAX_STEPS_WALKED))
        values = [value for name in nearest_steps for value in self._outputs_of(process.elements[name])]
        if len(nearest_steps) == _MAX_STEPS_WALKED:
            values += self._sources_of(process).before(element_id, excluding=nearest_steps)
        element = process.elements[element_id]
        values += [*(self._results(element) if element.multi_instance else ()), *self._start_data]
        # The editors add the step that reads the total when a condition first uses it.
        if element.kind is ElementKind.EXCLUSIVE_GATEWAY and process.id in PLAN_FACTS_PROCESSES:
            values.append(plan_total_value())
        return _merge_by_name(values)

    def before(self, element_id: str) -> tuple[KnownValue, ...]:
        """Return the values that earlier steps set. For a new step, return those of all steps."""
        process = self._process_of.get(element_id)
        if process is None:
            return _merge_by_name(self._all_outputs())
        return _merge_by_name(self._sources_of(process).before(element_id))

    def results_of_step(self, element_id: str | None) -> tuple[KnownValue, ...]:
        """Return a step's results under the names in its form, or all values if it has no results."""
        process = self._process_of.get(element_id or "")
        results = tuple(self._results(process.elements[element_id or ""])) if process is not None else ()
        return results or self.of_all_steps()

    def process_of(self, element_id: str) -> Process | None:
        """Return the process that contains a step."""
        return self._process_of.get(element_id)

    def field_labels(self, form_id: str) -> list[str]:
        """Return the labels of a form's input fields, or nothing if the form cannot be read."""
        return [translated(field.label) for field in self._fields(form_id) if field.has_value and field.label]

    def before_decision(self, decision_id: str) -> tuple[KnownValue, ...]:
        """Return the values available to the steps that evaluate a decision, or all if no step does."""
        if contract := contracts_of(*{process.id for process in self._process_of.values()}).get(decision_id):
            return tuple(contract_values(contract))
        steps = [
            (process, name)
            for name, process in self._process_of.items()
            if (called := process.elements[name].decision) is not None and called.decision_id.text == decision_id
        ]
        # A value of the cycle keeps its label in a table that already reads it, whichever process has the table.
        tables = b"".join(content for name, content in self._files.items() if name.lower().endswith(".dmn"))
        already_read = [value for value in self._cycle_values() if f">{value.name}<".encode() in tables]
        if not steps:
            return _merge_by_name([*self._all_outputs(), *self._start_data, *already_read])
        earlier = (
            process.elements[name] for process, step in steps for name in steps_before(process, step) if name != step
        )
        return _merge_by_name(
            [*(value for element in earlier for value in self._outputs_of(element)), *self._start_data, *already_read]
        )

    def of_all_steps(self) -> tuple[KnownValue, ...]:
        """Return the values of all steps, and the start data."""
        return _merge_by_name([*self._all_outputs(), *self._cycle_values()])

    def _cycle_values(self) -> list[KnownValue]:
        """Return the values of a cycle, except where a process without one uses the name for its own value."""
        own_names = {value.name for value in self._all_outputs()}
        process_ids = {process.id for process in self._process_of.values()}
        return [
            value
            for value in _start_values()
            if value.name not in own_names or not process_ids.isdisjoint(_PROCESSES_BY_START_VALUE[value.name])
        ]

    def for_editor(self) -> EditorValues:
        """Return all values for the diagram editor, indexed by the elements that can have conditions."""
        indexes = {value: index for index, value in enumerate(self.at(""))}
        places = {"": list(indexes.values())}  # The empty key is for new steps.
        for name, process in self._process_of.items():
            if len(places) < _MAX_ELEMENTS and _may_have_condition(process.elements[name]):
                places[name] = [indexes.setdefault(value, len(indexes)) for value in self.at(name)]
        tasks = [name for name, process in self._process_of.items() if process.elements[name].user_task is not None]
        before = {
            name: [indexes.setdefault(value, len(indexes)) for value in self.before(name)]
            for name in ("", *tasks[:_MAX_ELEMENTS])
        }
        return {"values": [_to_editor_value(value) for value in indexes], "places": places, "before": before}

    @cached_property
    def _start_data(self) -> list[KnownValue]:
        """The values with which these processes really start."""
        processes = {process.id: process for process in self._process_of.values()}
        values = [value for value in _start_values() if processes.keys() & _PROCESSES_BY_START_VALUE[value.name]]
        values += [value for value in map(unit_value, processes.values()) if value.choices]
        if processes.keys().isdisjoint(SHIPPED):
            values.append(KnownValue(_SUBJECT, _("The subject of the case"), "text"))
        return values

    def _all_outputs(self) -> Iterator[KnownValue]:
        for name, process in self._process_of.items():
            yield from self._outputs_of(process.elements[name])

    def _sources_of(self, process: Process) -> _ValueSources:
        if process.id not in self._sources:
            self._sources[process.id] = _ValueSources(process, self._outputs_of)
        return self._sources[process.id]

    def _outputs_of(self, element: Element) -> tuple[KnownValue, ...]:
        if element.id not in self._outputs_by_step:
            self._outputs_by_step[element.id] = tuple(self._compute_outputs(element))
        return self._outputs_by_step[element.id]

    def _compute_outputs(self, element: Element) -> Iterator[KnownValue]:
        """Yield the values that a step sets: its results, or the targets of its output mappings."""
        # Each iteration has its own results. Only their list is exported.
        if element.multi_instance is not None:
            return
        results = {value.name: value for value in self._results(element)}
        if not element.outputs or element.brings_all:
            yield from results.values()
        for mapping in element.outputs:
            source = mapping.source.text.strip()
            if source.startswith("{"):
                for part, inner in _CONTEXT_ENTRY.findall(source):
                    yield from _mapped_values(
                        results.get(inner.strip()) or _literal_value(inner.strip(), f"{mapping.target}.{part}"),
                        f"{mapping.target}.{part}",
                        element,
                    )
            else:
                yield from _mapped_values(results.get(source), mapping.target, element)

    def _results(self, element: Element) -> Iterator[KnownValue]:
        """Yield the values that a step's form, decision or script produces, before any output mapping."""
        step = translated(element.name)
        form_id = element.user_task.form_id if element.user_task is not None else None
        if form_id in self._forms:
            yield from self._field_values(self._fields(form_id), step)
        if element.decision is not None and element.decision.result_variable:
            yield from self._decision_values(element.decision.decision_id.text, element.decision.result_variable, step)
        if element.work is not None and element.work.type.text == PLAN_FACTS:
            yield plan_total_value()
        if element.script is not None and element.script.result_variable:
            yield KnownValue(element.script.result_variable, element.script.result_variable, step=step)

    def _fields(self, form_id: str) -> Sequence[Field]:
        if form_id not in self._fields_by_form:
            try:
                self._fields_by_form[form_id] = tuple(parse_form(self._files[self._forms[form_id]]).walk())
            except (KeyError, FormSchemaError):  # Validation reports this.
                self._fields_by_form[form_id] = ()
        return self._fields_by_form[form_id]

    def _field_values(self, fields: Iterable[Field], step: str) -> Iterator[KnownValue]:
        for field in fields:
            kind = _kind_of(field) or (_LIST_KINDS.get(field.type, ANY) if self._include_all_fields else "")
            if kind and (field.has_value or (self._include_all_fields and field.shown)):
                choices = (
                    tuple((option.code, translated(option.label)) for option in field.options)
                    if kind in _CHOICE_KINDS
                    else ()
                )
                columns = tuple(self._field_values(field.children, "")) if kind == "rows" else ()
                unit = (field.unit or quantity_unit(field.label)) if kind == "number" else ""
                yield KnownValue(
                    name=field.key,
                    label=translated(field.label) or field.key,
                    kind=kind,
                    choices=choices,
                    step=step,
                    columns=columns,
                    unit=unit,
                    limits=(field.minimum, field.maximum),
                    is_whole=field.decimal_digits == 0,
                    source_choices=tuple((option.code, option.label) for option in field.options),
                )

    def _decision_values(self, decision_id: str, name: str, step: str) -> Iterator[KnownValue]:
        """Yield the result of a decision, or one value for each output of a table that has several."""
        decision = self._decisions.get(decision_id)
        table = decision.table if decision is not None else None
        if table is None or (table.hit_policy in _LIST_HIT_POLICIES and not table.aggregation):
            label = decision.name if decision is not None and decision.name else name
            yield KnownValue(name, translated(label), step=step)
            return
        for column, (output_name, label) in enumerate(zip(table.output_names, table.outputs, strict=True)):
            cells = [rule.outputs[column] for rule in table.rules if column < len(rule.outputs)]
            cells += filter(None, table.otherwise[column : column + 1])
            kind, choices = _kind_of_cells(cells) if not table.aggregation else ("number", ())
            path = name if len(table.outputs) == 1 else f"{name}.{output_name}"
            meanings = CONTRACTS[decision_id].meanings.get(output_name, {}) if decision_id in CONTRACTS else {}
            labelled = tuple((code, translated(meanings.get(code, text))) for code, text in choices)
            yield KnownValue(path, translated(label) or name, kind, labelled, step, source_choices=choices)


class _ValueSources:
    """An index of the steps that set each value, which avoids walking back from every task."""

    def __init__(self, process: Process, outputs_of: Callable[[Element], Iterable[KnownValue]]) -> None:
        self._order = StepOrder(process)
        self._steps: dict[KnownValue, int] = {}  # For each value, a bit set of the steps that set it.
        # By value and step position: two sort keys (latest step first, then output order) and the value.
        self._outputs: dict[tuple[KnownValue, int], tuple[int, int, KnownValue]] = {}
        for position, name in enumerate(self._order.steps):
            for number, value in enumerate(outputs_of(process.elements[name])):
                value_key = replace(value, step="")
                self._steps[value_key] = self._steps.get(value_key, 0) | 1 << position
                self._outputs[value_key, position] = (-position, number, value)

    def before(self, step: str, *, excluding: Iterable[str] = ()) -> list[KnownValue]:
        """Return the values that earlier steps set, latest first.

        If several steps set an identical value, only the first and the last of them are needed.
        """
        earlier = self._order.before(step, excluding=excluding)
        outputs = list[tuple[int, int, KnownValue]]()
        for value_key, steps in self._steps.items():
            if source_steps := steps & earlier:
                # The highest bit is the last step, and `n & -n` isolates the lowest bit, which is the first.
                outputs += [
                    self._outputs[value_key, bits.bit_length() - 1]
                    for bits in (source_steps, source_steps & -source_steps)
                ]
        return [value for _position, _number, value in sorted(outputs, key=lambda output: output[:2])]


def known_values_of_draft(read: Reading, draft_id: int) -> KnownValues:
    """Return the values of a draft as it is now."""
    return KnownValues([bundle.process for bundle in read.drafts.bundles(draft_id)], read.drafts.files(draft_id))


def contract_values(contract: Contract) -> Iterator[KnownValue]:
    """Yield the inputs that the application gives one of its own tables."""
    for name, table_input in contract.inputs.items():
        if table_input.choices:
            kind = "choice"
        elif table_input.numbers:
            kind = "number"
        else:
            kind = "yes-no"
        choices = tuple((value, translated(label)) for value, label in table_input.choices.items())
        # A number whose values have documented meanings is a code, so its range is known.
        is_numbered_case = kind == "number" and name in contract.meanings
        limits = (
            (Decimal(min(table_input.numbers)), Decimal(max(table_input.numbers))) if is_numbered_case else (None, None)
        )
        yield KnownValue(
            name, translated(table_input.label), kind, choices, limits=limits, is_whole=bool(table_input.numbers)
        )


def unit_value(process: Process) -> KnownValue:
    """Return the unit that a case belongs to, with the units by name. It has no choices if the process has no unit."""
    from saanphaen.workflows.processes.step_edits import unit_choices

    labels: dict[UnitKind | None, str] = {
        UnitKind.PROVINCE: _("The province"),
        UnitKind.CLUSTER: _("The cluster"),
        UnitKind.REGION: _("The region"),
    }
    label = labels.get(unit_kinds_of(process)[UNIT_VARIABLE]) or _("The province or cluster")
    codes = unit_choices(process)
    choices = tuple((code, name) for code, name in area_choices(clusters_too=True) if code in codes)
    return KnownValue(UNIT_VARIABLE, label, "choice", choices)


def plan_total_value() -> KnownValue:
    """Return the total of a plan's projects."""
    return KnownValue(PLAN_TOTAL, _("The plan's total"), "number", unit=BAHT)


def is_cycle_value(value: KnownValue) -> bool:
    """Return whether a value comes from the plan's cycle and not from a step."""
    return value in _start_values()


def _start_values() -> Iterator[KnownValue]:
    """Yield the values that a planning cycle gives to some of its processes."""
    kinds = {CycleKind.NEW_PLAN: _("a new five-year plan"), CycleKind.REVISION: _("a revised edition")}
    levels = {PlanLevel.PROVINCE: _("a province"), PlanLevel.CLUSTER: _("a province cluster")}
    yield KnownValue("kind", _("Cycle type"), "choice", tuple((str(key), label) for key, label in kinds.items()))
    yield KnownValue("level", _("Plan level"), "choice", tuple((str(key), label) for key, label in levels.items()))
    yield KnownValue("fiscal_year", _("Fiscal year of the cycle"), "number")
    yield KnownValue("cluster_key", _("The plan of the province's cluster"))


def _may_have_condition(element: Element) -> bool:
    """Return whether a step, or one of its outgoing paths, may have a condition."""
    waits = any(event.kind is EventKind.CONDITIONAL for event in element.events)
    repeats = (element.multi_instance, element.standard_loop, element.ad_hoc) != (None, None, None)
    return element.kind in _CONDITIONAL_GATEWAYS or len(element.outgoing) > 1 or waits or repeats


def _merge_by_name(values: Iterable[KnownValue]) -> tuple[KnownValue, ...]:
    """Return one value for each name, with the choices of all steps that set it."""
    values_by_name: dict[str, list[KnownValue]] = {}
    for value in values:
        if _NAME.fullmatch(value.name):
            values_by_name.setdefault(value.name, []).append(value)
    return tuple(_merge_variants(variants) for variants in values_by_name.values())


def _literal_value(text: str, name: str) -> KnownValue | None:
    """Return a mapping's string literal as a single choice, unless `RESULTS` describes that name."""
    if not _TEXT.fullmatch(text) or name in RESULTS:
        return None
    return KnownValue(name, name, "choice", ((text[1:-1], str(OUTCOMES.get(text[1:-1], text[1:-1]))),))


def _merge_variants(variants: Sequence[KnownValue]) -> KnownValue:
    """Merge the values that several steps set under one name, preferring those that have a label."""
    labelled = [value for value in variants if value.label != value.name] or variants
    first = labelled[0]
    steps = {value.step for value in labelled} - {""}
    label = f"{first.label} ({steps.pop()})" if len(steps) == 1 else first.label
    kind = first.kind if len({value.kind for value in variants}) == 1 else ANY
    choices: tuple[tuple[str, str], ...] = ()
    if kind in _CHOICE_KINDS:
        choices = tuple(dict(choice for value in (*variants, *labelled) for choice in value.choices).items())
    unit = first.unit if len({value.unit for value in variants}) == 1 else ""
    limits = first.limits if len({value.limits for value in variants}) == 1 else (None, None)
    columns = first.columns if kind == "rows" else ()
    is_whole = all(variant.is_whole for variant in variants)
    source = tuple(dict(choice for value in (*variants, *labelled) for choice in value.source_choices).items())
    return KnownValue(
        name=first.name,
        label=label,
        kind=kind,
        choices=choices,
        step="",
        columns=columns,
        unit=unit,
        limits=limits,
        is_whole=is_whole,
        source_choices=source,
    )


def _mapped_values(value: KnownValue | None, name: str, element: Element) -> Iterator[KnownValue]:
    """Yield a result under its mapped name. For a built-in service task, yield only what `RESULTS` labels."""
    if value is not None:
        yield replace(value, name=name)
        return
    service_results = {
        path: description for path, description in RESULTS.items() if path == name or path.startswith(f"{name}.")
    }
    for path, (label, kind) in service_results.items():
        choices = (
            tuple((code, str(outcome_label)) for code, outcome_label in OUTCOMES.items()) if kind == "choice" else ()
        )
        yield KnownValue(path, str(label), kind, choices, translated(element.name))
    if not service_results and (element.work is None or element.work.type.text not in SERVICE_TASK_LABELS):
        yield KnownValue(name, name, step=translated(element.name))


def _to_editor_value(value: KnownValue) -> EditorValue:
    choices: list[PickerOption] = [{"value": code, "label": label} for code, label in value.choices]
    is_given = value.name not in {UNIT_VARIABLE, _SUBJECT, *_PROCESSES_BY_START_VALUE}
    return EditorValue(
        value=value.name,
        label=value.label,
        kind=value.kind,
        choices=choices,
        unit=value.unit,
        against=value.negative_choices,
        is_given=is_given,
    )


def _kind_of(field: Field) -> str:
    """Return the kind of a field's value, or an empty string if conditions cannot compare it."""
    if field.type is FieldType.DATETIME:
        return "date" if field.subtype == "date" else ""
    kind = _KINDS.get(field.type, "")
    fixed = bool(field.options) and all(isinstance(option.value, str) for option in field.options)
    return ANY if kind == "choice" and not fixed else kind


def _kind_of_cells(cells: Sequence[str]) -> tuple[str, tuple[tuple[str, str], ...]]:
    """Return the kind of the results of a table's column, with the texts that it can have."""
    plain = [cell.strip() for cell in cells if cell.strip() not in {"", "-"}]
    if plain and all(cell in {"true", "false"} for cell in plain):
        return "yes-no", ()
    if plain and all(_NUMBER.fullmatch(cell) for cell in plain):
        return "number", ()
    texts = [str(json.loads(cell)) for cell in plain if _TEXT.fullmatch(cell)]
    if texts and len(texts) == len(plain):
        return "choice", tuple((text, text) for text in dict.fromkeys(texts))
    return ANY, ()
