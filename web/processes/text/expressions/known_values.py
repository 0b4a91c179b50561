"""What conditions may ask for: the values that forms, decisions and steps have given when a run comes to a place."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from itertools import islice
from typing import Final

from flask_babel import gettext as _

from engine import ONE_WORD, Element, ElementKind, EventKind, Process, form_ids
from web.core.composition import Reading
from web.core.task_forms import parse_form
from web.core.task_forms.numbers import unit_in
from web.core.task_forms.schema import Field, FieldType, FormSchemaError
from web.core.text.labels import OUTCOMES
from web.core.text.translated_names import translated
from web.processes.text.choices import WORK, Choice
from web.processes.text.decisions import decisions_in
from web.processes.text.expressions.editor_values import ToldValue, ToldValues
from web.processes.text.expressions.service_results import RESULTS
from web.processes.text.step_order import StepOrder, steps_before, walk_back
from workflows.plans.states import CycleKind, Level
from workflows.processes.decision_tables.contracts import Contract, contracts_of
from workflows.processes.deploy_rules.outcomes import Stance, stance_of

ANY: Final = "any"
_MOST_PLACES: Final = 300
_NEAREST: Final = 100
"""So many steps are walked back, since the nearest name a value; what lies further back is looked up."""
_CHOOSING: Final = frozenset(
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
_MORE_KINDS: Final = {FieldType.CHECKLIST: "choices", FieldType.LIST: "rows"}
"""What no condition compares."""
_CHOSEN: Final = frozenset({"choice", "choices"})
_LISTED: Final = frozenset({"COLLECT", "RULE ORDER", "OUTPUT ORDER"})
_NAME: Final = re.compile(rf"{ONE_WORD}(?:\.{ONE_WORD})*")
_TEXT: Final = re.compile(r'"[^"\\]*"')
_NUMBER: Final = re.compile(r"-?[0-9]+(?:\.[0-9]+)?")
_PARTS: Final = re.compile(r'([^\W\d]\w*)\s*:\s*("(?:[^"\\]|\\.)*"|[^,{}\[\]()]+)')


@dataclass(frozen=True, slots=True)
class KnownValue:
    """A value by the name that conditions use, of a kind: choice, text, yes-no, number, date or any.

    Where all that forms ask for is wanted, there are choices and rows, too.
    """

    name: str
    label: str
    kind: str = ANY
    choices: tuple[tuple[str, str], ...] = ()  # value and words
    step: str = ""  # that gives it, by name
    columns: tuple[KnownValue, ...] = ()  # of rows
    unit: str = ""  # of a number
    limits: tuple[Decimal | None, Decimal | None] = (None, None)  # the least and the most that it can be
    is_whole: bool = False  # a number without decimals
    source_choices: tuple[tuple[str, str], ...] = ()  # value and untranslated label

    @property
    def against(self) -> list[str]:
        """The choices that send a matter back, then those that refuse it."""
        source = dict(self.source_choices)
        return [
            code
            for stance in (Stance.BACK, Stance.NO)
            for code, words in self.choices
            if stance_of(code, source.get(code, words)) is stance
        ]


Known = Mapping[str, KnownValue]
"""Known values by name."""


class KnownValues:
    """The values of a draft's or a version's processes."""

    def __init__(self, processes: Iterable[Process], files: Mapping[str, bytes], *, all_asked: bool = False) -> None:
        """Args: `all_asked` adds what forms ask for and no condition can compare, such as lists."""
        self._process_of = {name: process for process in processes for name in process.elements}
        self._files = files
        self._all_asked = all_asked
        self._forms = form_ids(files)
        self._decisions = {decision.id: decision for decision in decisions_in(files)}
        self._parsed: dict[str, Sequence[Field]] = {}
        self._gives: dict[str, tuple[KnownValue, ...]] = {}
        self._sources: dict[str, _Sources] = {}

    def at(self, element_id: str) -> tuple[KnownValue, ...]:
        """Return what is known when a step is done, what it gives itself included; all where the step is new."""
        process = self._process_of.get(element_id)
        if process is None:
            return self.everywhere()
        near = list(islice(walk_back(process, element_id), _NEAREST))
        given = [value for name in near for value in self._given(process.elements[name])]
        if len(near) == _NEAREST:
            given += self._sources_of(process).before(element_id, but=near)
        own = process.elements[element_id]
        return _merged([*given, *(self._results(own) if own.multi_instance else ()), *_beginning()])

    def before(self, element_id: str) -> tuple[KnownValue, ...]:
        """Return what other steps have given when a run comes to a step; what any gives where the step is new."""
        process = self._process_of.get(element_id)
        if process is None:
            given = (self._given(process.elements[name]) for name, process in self._process_of.items())
            return _merged(value for values in given for value in values)
        return _merged(self._sources_of(process).before(element_id))

    def asked_at(self, element_id: str | None) -> tuple[KnownValue, ...]:
        """Return what a step asks for, by the names that its form gives it; all values where it asks for nothing."""
        process = self._process_of.get(element_id or "")
        own = tuple(self._results(process.elements[element_id or ""])) if process is not None else ()
        return own or self.everywhere()

    def filled_in(self, form_id: str) -> list[str]:
        """Return what a form asks for, by the labels of its fields; nothing where it cannot be read."""
        return [translated(field.label) for field in self._fields(form_id) if field.has_value and field.label]

    def before_decision(self, decision_id: str) -> tuple[KnownValue, ...]:
        """Return what is known when a run comes to the steps that make a decision; all where none does."""
        if contract := contracts_of(*{one.id for one in self._process_of.values()}).get(decision_id):
            return tuple(contract_values(contract))
        steps = [
            (process, name)
            for name, process in self._process_of.items()
            if (called := process.elements[name].decision) is not None and called.decision_id.text == decision_id
        ]
        if not steps:
            return self.everywhere()
        earlier = (
            process.elements[name] for process, step in steps for name in steps_before(process, step) if name != step
        )
        return _merged([*(value for element in earlier for value in self._given(element)), *_beginning()])

    def everywhere(self) -> tuple[KnownValue, ...]:
        """Return all values, whatever the place."""
        elements = (process.elements[name] for name, process in self._process_of.items())
        return _merged([*(value for element in elements for value in self._given(element)), *_beginning()])

    def told(self) -> ToldValues:
        """Return all values for the editor of diagrams, with the places that ask for conditions."""
        numbers = {value: number for number, value in enumerate(self.everywhere())}
        places = {"": list(numbers.values())}  # of steps that are new
        for name, process in self._process_of.items():
            if len(places) < _MOST_PLACES and _asks(process.elements[name]):
                places[name] = [numbers.setdefault(value, len(numbers)) for value in self.at(name)]
        tasks = [name for name, process in self._process_of.items() if process.elements[name].user_task is not None]
        before = {
            name: [numbers.setdefault(value, len(numbers)) for value in self.before(name)]
            for name in ("", *tasks[:_MOST_PLACES])
        }
        return {"values": [_told(value) for value in numbers], "places": places, "before": before}

    def _sources_of(self, process: Process) -> _Sources:
        if process.id not in self._sources:
            self._sources[process.id] = _Sources(process, self._given)
        return self._sources[process.id]

    def _given(self, element: Element) -> tuple[KnownValue, ...]:
        if element.id not in self._gives:
            self._gives[element.id] = tuple(self._brought(element))
        return self._gives[element.id]

    def _brought(self, element: Element) -> Iterator[KnownValue]:
        """Yield what is known behind a step: its results, or what its output mappings make of them."""
        if element.multi_instance is not None:  # each of several has its own; only the list of them comes out
            return
        results = {value.name: value for value in self._results(element)}
        if not element.outputs or element.brings_all:
            yield from results.values()
        for mapping in element.outputs:
            source = mapping.source.text.strip()
            if source.startswith("{"):
                for part, inner in _PARTS.findall(source):
                    yield from _renamed(
                        results.get(inner.strip()) or _fixed(inner.strip(), f"{mapping.target}.{part}"),
                        f"{mapping.target}.{part}",
                        element,
                    )
            else:
                yield from _renamed(results.get(source), mapping.target, element)

    def _results(self, element: Element) -> Iterator[KnownValue]:
        step = translated(element.name)
        form_id = element.user_task.form_id if element.user_task is not None else None
        if form_id in self._forms:
            yield from self._of_fields(self._fields(form_id), step)
        if element.decision is not None and element.decision.result_variable:
            yield from self._of_decision(element.decision.decision_id.text, element.decision.result_variable, step)
        if element.script is not None and element.script.result_variable:
            yield KnownValue(element.script.result_variable, element.script.result_variable, step=step)

    def _fields(self, form_id: str) -> Sequence[Field]:
        if form_id not in self._parsed:
            try:
                self._parsed[form_id] = tuple(parse_form(self._files[self._forms[form_id]]).walk())
            except (KeyError, FormSchemaError):  # the check says so
                self._parsed[form_id] = ()
        return self._parsed[form_id]

    def _of_fields(self, fields: Iterable[Field], step: str) -> Iterator[KnownValue]:
        for field in fields:
            kind = _kind_of(field) or (_MORE_KINDS.get(field.type, ANY) if self._all_asked else "")
            if kind and (field.has_value or (self._all_asked and field.shown)):
                choices = (
                    tuple((option.code, translated(option.label)) for option in field.options)
                    if kind in _CHOSEN
                    else ()
                )
                columns = tuple(self._of_fields(field.children, "")) if kind == "rows" else ()
                unit = (field.unit or unit_in(field.label)) if kind == "number" else ""
                yield KnownValue(
                    field.key,
                    translated(field.label) or field.key,
                    kind,
                    choices,
                    step,
                    columns,
                    unit,
                    (field.minimum, field.maximum),
                    field.decimal_digits == 0,
                    tuple((option.code, option.label) for option in field.options),
                )

    def _of_decision(self, decision_id: str, name: str, step: str) -> Iterator[KnownValue]:
        """Yield the result of a decision; of a table with several outputs each by its name."""
        decision = self._decisions.get(decision_id)
        table = decision.table if decision is not None else None
        if table is None or (table.hit_policy in _LISTED and not table.aggregation):
            label = decision.name if decision is not None and decision.name else name
            yield KnownValue(name, label, step=step)
            return
        for column, (own, label) in enumerate(zip(table.output_names, table.outputs, strict=True)):
            cells = [rule.outputs[column] for rule in table.rules if column < len(rule.outputs)]
            cells += filter(None, table.otherwise[column : column + 1])
            kind, choices = _kind_of_cells(cells) if not table.aggregation else ("number", ())
            path = name if len(table.outputs) == 1 else f"{name}.{own}"
            yield KnownValue(path, label or name, kind, choices, step)


class _Sources:
    """The steps of a process that give each value, so that no task has to walk through all that lies before it."""

    def __init__(self, process: Process, given: Callable[[Element], Iterable[KnownValue]]) -> None:
        self._order = StepOrder(process)
        self._steps: dict[KnownValue, int] = {}  # that give the same
        self._given: dict[tuple[KnownValue, int], tuple[int, int, KnownValue]] = {}
        for place, name in enumerate(self._order.steps):
            for number, value in enumerate(given(process.elements[name])):
                alike = replace(value, step="")
                self._steps[alike] = self._steps.get(alike, 0) | 1 << place
                self._given[alike, place] = (-place, number, value)

    def before(self, step: str, *, but: Iterable[str] = ()) -> list[KnownValue]:
        """Return what earlier steps give, the latest first; of those that give the same the first and last say all."""
        earlier, found = self._order.before(step, but=but), list[tuple[int, int, KnownValue]]()
        for alike, steps in self._steps.items():
            if own := steps & earlier:
                found += [self._given[alike, one.bit_length() - 1] for one in (own, own & -own)]
        return [value for _place, _number, value in sorted(found, key=lambda one: one[:2])]


def known_in(read: Reading, draft_id: int) -> KnownValues:
    """Return the values of a draft as it is now."""
    return KnownValues([bundle.process for bundle in read.drafts.bundles(draft_id)], read.drafts.files(draft_id))


def contract_values(contract: Contract) -> Iterator[KnownValue]:
    """Yield the inputs that the application gives one of its own tables."""
    for name, one in contract.inputs.items():
        kind = "choice" if one.choices else "number" if one.numbers else "yes-no"
        choices = tuple((value, translated(label)) for value, label in one.choices.items())
        is_numbered_case = kind == "number" and name in contract.meanings
        limits = (Decimal(min(one.numbers)), Decimal(max(one.numbers))) if is_numbered_case else (None, None)
        yield KnownValue(name, translated(one.label), kind, choices, limits=limits, is_whole=bool(one.numbers))


def is_of_cycles(value: KnownValue) -> bool:
    """Tell whether a value is one that no step gives, but the cycle in which a plan begins."""
    return value in _beginning()


def _beginning() -> Iterator[KnownValue]:
    """Yield what every process of planning is given when it begins."""
    kinds = {CycleKind.NEW_PLAN: _("a new five-year plan"), CycleKind.REVISION: _("a revised edition")}
    levels = {Level.PROVINCE: _("a province"), Level.CLUSTER: _("a province cluster")}
    yield KnownValue("kind", _("Cycle type"), "choice", tuple((str(key), word) for key, word in kinds.items()))
    yield KnownValue("level", _("Plan level"), "choice", tuple((str(key), word) for key, word in levels.items()))
    yield KnownValue("fiscal_year", _("Fiscal year of the cycle"), "number")
    yield KnownValue("cluster_key", _("The plan of the province's cluster"))


def _asks(element: Element) -> bool:
    """Tell whether a step, or a way on from it, may have a condition."""
    waits = any(event.kind is EventKind.CONDITIONAL for event in element.events)
    repeats = (element.multi_instance, element.standard_loop, element.ad_hoc) != (None, None, None)
    return element.kind in _CHOOSING or len(element.outgoing) > 1 or waits or repeats


def _merged(values: Iterable[KnownValue]) -> tuple[KnownValue, ...]:
    """Return each name once: what several steps give under one name has the choices of all of them."""
    found: dict[str, list[KnownValue]] = {}
    for value in values:
        if _NAME.fullmatch(value.name):
            found.setdefault(value.name, []).append(value)
    return tuple(_one(same) for same in found.values())


def _fixed(text: str, name: str) -> KnownValue | None:
    """Return the one answer that a mapping writes out, where the product has no words of its own for that name."""
    if not _TEXT.fullmatch(text) or name in RESULTS:
        return None
    return KnownValue(name, name, "choice", ((text[1:-1], str(OUTCOMES.get(text[1:-1], text[1:-1]))),))


def _one(same: Sequence[KnownValue]) -> KnownValue:
    """Return what several steps give under one name; it is called as by those that have words for it."""
    worded = [value for value in same if value.label != value.name] or same
    first, steps = worded[0], {value.step for value in worded} - {""}
    label = f"{first.label} ({steps.pop()})" if len(steps) == 1 else first.label
    kind = first.kind if len({value.kind for value in same}) == 1 else ANY
    choices = (
        tuple(dict(choice for value in (*same, *worded) for choice in value.choices).items()) if kind in _CHOSEN else ()
    )
    unit = first.unit if len({value.unit for value in same}) == 1 else ""
    limits = first.limits if len({value.limits for value in same}) == 1 else (None, None)
    columns = first.columns if kind == "rows" else ()
    is_whole = all(one.is_whole for one in same)
    source = tuple(dict(choice for value in (*same, *worded) for choice in value.source_choices).items())
    return KnownValue(first.name, label, kind, choices, "", columns, unit, limits, is_whole, source)


def _renamed(value: KnownValue | None, name: str, element: Element) -> Iterator[KnownValue]:
    """Yield a result under the name that a mapping gives it; of the product's own work what there are words for."""
    if value is not None:
        yield replace(value, name=name)
        return
    told = {known: said for known, said in RESULTS.items() if known == name or known.startswith(f"{name}.")}
    for known, (label, kind) in told.items():
        choices = tuple((code, str(words)) for code, words in OUTCOMES.items()) if kind == "choice" else ()
        yield KnownValue(known, str(label), kind, choices, translated(element.name))
    if not told and (element.work is None or element.work.type.text not in WORK):
        yield KnownValue(name, name, step=translated(element.name))


def _told(value: KnownValue) -> ToldValue:
    choices: list[Choice] = [{"value": code, "label": label} for code, label in value.choices]
    is_given = all(one.name != value.name for one in _beginning())
    return ToldValue(
        value=value.name,
        label=value.label,
        kind=value.kind,
        choices=choices,
        unit=value.unit,
        against=value.against,
        is_given=is_given,
    )


def _kind_of(field: Field) -> str:
    """Return the kind of a field's value; empty where conditions cannot compare it."""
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
