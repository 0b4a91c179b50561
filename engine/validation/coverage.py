"""Checks that a step's outgoing conditions cover every case, given the options that forms offer."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Final

from saanphaen.engine.bpmn.model import Element, Mapping_, Process
from saanphaen.engine.bpmn.vocabulary import KINDS_WITH_DEFAULT_FLOW
from saanphaen.engine.feel import FeelSyntaxError, compile_expression
from saanphaen.engine.feel.tree import Context, Literal, Name, Node
from saanphaen.engine.validation.catalogue import structure
from saanphaen.engine.validation.condition_cases import Choices, find_missed_case
from saanphaen.engine.validation.report import ProblemCollector

Forms = Mapping[str, Mapping[str, Any]]
"""The parsed JSON of each form, by form ID."""

FieldOptions = Mapping[str, frozenset[str] | None]
"""The possible texts of each field, or None for a field that can hold anything."""

_CHOICE_FIELD_TYPES: Final = frozenset({"radio", "select"})


def check_coverage(process: Process, forms: Forms, report: ProblemCollector) -> None:
    """Warn where a token may have no flow to take, and name a missed case if one can be determined."""
    choices: Choices | None = None
    for element in process.elements.values():
        conditions = [process.flows[flow_id].condition for flow_id in element.outgoing]
        can_miss = element.kind in KINDS_WITH_DEFAULT_FLOW and element.default_flow is None
        if not can_miss or not conditions or None in conditions:
            continue
        choices = _collect_choices(process, forms) if choices is None else choices
        texts = [condition.text for condition in conditions if condition is not None and condition.is_feel]
        verdict = find_missed_case(texts, choices)
        if verdict.missed and len(texts) == len(conditions):
            report(structure.CASE_MISSING, element, case=verdict.missed)
        elif not verdict.covered:
            report(structure.DEFAULT_MISSING, element)


def _collect_choices(process: Process, forms: Forms) -> Choices:
    """Return the possible texts of each variable, omitting variables that some step can set freely."""
    choices: dict[str, frozenset[str]] = {}
    unrestricted: set[str] = set()
    for element in process.elements.values():
        for variable, texts in _assigned_values(element, forms):
            if texts is None:
                unrestricted.add(variable)
            else:
                choices[variable] = choices.get(variable, frozenset()) | texts
    return {variable: texts for variable, texts in choices.items() if variable not in unrestricted}


def _assigned_values(element: Element, forms: Forms) -> Iterator[tuple[str, frozenset[str] | None]]:
    """Yield each variable that an element sets, with its possible texts, or None if it can be anything."""
    form = forms.get((element.user_task.form_id or "").strip()) if element.user_task is not None else None
    fields = dict(_form_fields(form)) if form is not None else {}
    if not element.outputs:
        yield from fields.items()
    for mapping in element.outputs:
        yield from _mapped_values(mapping, fields)
    if element.script is not None and element.script.result_variable:
        yield element.script.result_variable, None


def _mapped_values(mapping: Mapping_, fields: FieldOptions) -> Iterator[tuple[str, frozenset[str] | None]]:
    """Yield the possible texts of a mapping's target, and of each entry if the source is a context."""
    if not mapping.source.is_feel:
        yield mapping.target, frozenset({mapping.source.text})
        return
    try:
        tree = compile_expression(mapping.source.text).tree
    except FeelSyntaxError:
        return  # the expression check reports this
    yield mapping.target, _possible_texts(tree, fields)
    for name, value in tree.entries if isinstance(tree, Context) else ():
        yield f"{mapping.target}.{name}", _possible_texts(value, fields)


def _possible_texts(value: Node, fields: FieldOptions) -> frozenset[str] | None:
    if isinstance(value, Literal) and isinstance(value.value, str):
        return frozenset({value.value})
    return fields.get(value.name) if isinstance(value, Name) else None


def _form_fields(form: Mapping[str, Any]) -> Iterator[tuple[str, frozenset[str] | None]]:
    """Yield the key of each field in a form, with its options."""
    waiting: list[object] = [form]
    while waiting:
        part = waiting.pop()
        if not isinstance(part, Mapping):
            continue
        inner = part.get("components")
        waiting += inner if isinstance(inner, list) else []
        if isinstance(part.get("key"), str):
            yield part["key"], _field_options(part)


def _field_options(field: Mapping[str, Any]) -> frozenset[str] | None:
    values = field.get("values")
    if field.get("type") not in _CHOICE_FIELD_TYPES or not isinstance(values, list):
        return None
    option_values = [option.get("value") if isinstance(option, Mapping) else None for option in values]
    texts = frozenset(value for value in option_values if isinstance(value, str))
    return texts if texts and None not in option_values else None
