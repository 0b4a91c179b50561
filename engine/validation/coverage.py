"""Whether a decision has a way for every case: by its conditions, and by what people can choose in forms."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Final

from engine.bpmn.model import Element, Mapping_, Process
from engine.bpmn.vocabulary import WITH_DEFAULT
from engine.feel import FeelSyntaxError, compile_expression
from engine.feel.tree import Context, Literal, Name, Node
from engine.validation.catalogue import structure as c
from engine.validation.condition_cases import Choices, missed_case
from engine.validation.report import Report

Forms = Mapping[str, Mapping[str, Any]]
"""Forms as they stand in their files, by id."""

Texts = Mapping[str, frozenset[str] | None]
"""What fields can hold: some texts, or anything."""

_CHOOSING: Final = frozenset({"radio", "select"})


def check_coverage(process: Process, forms: Forms, report: Report) -> None:
    """Warn where a token may find no way: with a case that is missed, where one can be told."""
    choices: Choices | None = None
    for element in process.elements.values():
        conditions = [process.flows[flow_id].condition for flow_id in element.outgoing]
        can_miss = element.kind in WITH_DEFAULT and element.default_flow is None
        if not can_miss or not conditions or None in conditions:
            continue
        choices = _choices(process, forms) if choices is None else choices
        texts = [condition.text for condition in conditions if condition is not None and condition.is_feel]
        verdict = missed_case(texts, choices)
        if verdict.missed and len(texts) == len(conditions):
            report(c.CASE_MISSING, element, case=verdict.missed)
        elif not verdict.covered:
            report(c.DEFAULT_MISSING, element)


def _choices(process: Process, forms: Forms) -> Choices:
    """Return the texts that variables can have because people choose them; what is also made otherwise is left out."""
    found: dict[str, frozenset[str]] = {}
    made: set[str] = set()
    for element in process.elements.values():
        for variable, texts in _brought(element, forms):
            if texts is None:
                made.add(variable)
            else:
                found[variable] = found.get(variable, frozenset()) | texts
    return {variable: texts for variable, texts in found.items() if variable not in made}


def _brought(element: Element, forms: Forms) -> Iterator[tuple[str, frozenset[str] | None]]:
    """Yield the variables that an element gives values, with all texts that it may give; None for any."""
    form = forms.get((element.user_task.form_id or "").strip()) if element.user_task is not None else None
    fields = dict(_fields(form)) if form is not None else {}
    if not element.outputs:
        yield from fields.items()
    for mapping in element.outputs:
        yield from _mapped(mapping, fields)
    if element.script is not None and element.script.result_variable:
        yield element.script.result_variable, None


def _mapped(mapping: Mapping_, fields: Texts) -> Iterator[tuple[str, frozenset[str] | None]]:
    """Yield what a mapping gives its target, and the parts of a context that it makes."""
    if not mapping.source.is_feel:
        yield mapping.target, frozenset({mapping.source.text})
        return
    try:
        tree = compile_expression(mapping.source.text).tree
    except FeelSyntaxError:
        return  # reported as such
    yield mapping.target, _texts(tree, fields)
    for name, value in tree.entries if isinstance(tree, Context) else ():
        yield f"{mapping.target}.{name}", _texts(value, fields)


def _texts(value: Node, fields: Texts) -> frozenset[str] | None:
    if isinstance(value, Literal) and isinstance(value.value, str):
        return frozenset({value.value})
    return fields.get(value.name) if isinstance(value, Name) else None


def _fields(form: Mapping[str, Any]) -> Iterator[tuple[str, frozenset[str] | None]]:
    """Yield the keys of a form's fields, with what can be chosen."""
    waiting: list[object] = [form]
    while waiting:
        part = waiting.pop()
        if not isinstance(part, Mapping):
            continue
        inner = part.get("components")
        waiting += inner if isinstance(inner, list) else []
        if isinstance(part.get("key"), str):
            yield part["key"], _chosen(part)


def _chosen(field: Mapping[str, Any]) -> frozenset[str] | None:
    values = field.get("values")
    if field.get("type") not in _CHOOSING or not isinstance(values, list):
        return None
    found = [each.get("value") if isinstance(each, Mapping) else None for each in values]
    texts = frozenset(value for value in found if isinstance(value, str))
    return texts if texts and None not in found else None
