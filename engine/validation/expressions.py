"""Checks that every expression in a diagram is valid FEEL and every target is a valid variable name."""

from __future__ import annotations

import unicodedata
from collections.abc import Iterator
from dataclasses import dataclass

from engine.bpmn.juel import Untranslatable, is_juel, to_feel
from engine.bpmn.model import Element, EventKind, Expression, Process, SequenceFlow
from engine.bpmn.vocabulary import FEEL_WORDS
from engine.feel import FeelSyntaxError, compile_expression
from engine.feel.tree import UnaryRange
from engine.validation.catalogue import settings as c
from engine.validation.report import Report


@dataclass(frozen=True, slots=True)
class Place:
    """An expression with the name of its setting. `must_be_feel` is set if a literal is not allowed there."""

    name: str
    expression: Expression | None
    must_be_feel: bool = False
    required: bool = False


def check_expressions(process: Process, report: Report) -> None:
    """Report expressions that are not FEEL, and names that no variable can have."""
    for flow in process.flows.values():
        _check(Place("condition", flow.condition, must_be_feel=True, required=True), flow, report)
    for element in process.elements.values():
        for setting in _places(element):
            _check(setting, element, report)
        for name, target in _targets(element):
            if not is_variable_path(target):
                report(c.MAPPING_TARGET, element, place=name, text=target)


def expressions_in(process: Process) -> Iterator[tuple[Element | SequenceFlow, str, str]]:
    """Yield `(element or flow, setting name, text)` for every FEEL expression in a process."""
    settings: list[tuple[Element | SequenceFlow, Place]] = [
        (element, setting) for element in process.elements.values() for setting in _places(element)
    ]
    settings += [(flow, Place("condition", flow.condition)) for flow in process.flows.values()]
    for owner, setting in settings:
        if setting.expression is not None and setting.expression.is_feel:
            yield owner, setting.name, setting.expression.text


def is_variable_path(text: str) -> bool:
    """Return whether a text is a variable name or a dotted path, such as `order.total`."""
    return all(_is_name(part) for part in text.split("."))


def _is_name(text: str) -> bool:
    if not text or text in FEEL_WORDS or text != text.strip():
        return False
    if not (text[0].isalpha() or text[0] in "_?"):
        return False
    return all(
        character.isalnum() or character in "_ -'" or unicodedata.category(character) in ("Mn", "Mc")
        for character in text[1:]
    )


def _check(setting: Place, owner: Element | SequenceFlow, report: Report) -> None:
    expression = setting.expression
    if expression is None:
        return
    text = expression.text.strip()
    if expression.language:
        report(c.FOREIGN_LANGUAGE, owner, place=setting.name, language=expression.language, text=text)
    elif not text:
        if setting.required or expression.is_feel:
            report(c.EXPRESSION_EMPTY, owner, place=setting.name)
    elif expression.is_feel:
        if _check_feel(text, setting, owner, report) and expression.written:
            report(c.EXPRESSION_TRANSLATED, owner, place=setting.name, text=expression.written, feel=text)
    elif is_juel(text):
        report(c.VENDOR_EXPRESSION, owner, place=setting.name, text=text, reason=_why_not(text))
    elif setting.must_be_feel and _check_feel(text, setting, owner, report):
        report(c.EXPRESSION_EXPECTED, owner, place=setting.name, text=text)


def _check_feel(text: str, setting: Place, owner: Element | SequenceFlow, report: Report) -> bool:
    """Return whether a text is valid FEEL, and report the reason if it is not."""
    try:
        compiled = compile_expression(text)
    except FeelSyntaxError as error:
        facts = {"place": setting.name, "reason": error.message, "position": error.position, "text": text}
        report(c.FEEL_SYNTAX, owner, **facts)
        return False
    if isinstance(compiled.tree, UnaryRange):  # useless in a diagram; `=> 5` is a typo for `=x > 5`
        reason = f"Expected a value, but got {compiled.tree.sign!r}"
        report(c.FEEL_SYNTAX, owner, place=setting.name, reason=reason, position=1, text=text)
        return False
    for name in sorted(compiled.unknown_functions):  # such a call would always return null
        report(c.FEEL_FUNCTION, owner, place=setting.name, name=name, text=text)
    return not compiled.unknown_functions


def _why_not(text: str) -> str:
    try:
        to_feel(text)
    except Untranslatable as error:
        return error.reason
    return ""


def _places(element: Element) -> Iterator[Place]:
    for mapping in element.inputs:
        yield Place(f"input mapping to {mapping.target}", mapping.source, required=True)
    for mapping in element.outputs:
        yield Place(f"output mapping to {mapping.target}", mapping.source, required=True)
    for mapping in element.keeps:
        yield Place("correlation key", mapping.source)
    yield from _event_places(element)
    if element.user_task is not None:
        settings = element.user_task
        yield Place("task name", settings.name)
        yield Place("assignee", settings.assignee)
        yield Place("candidate groups", settings.candidate_groups)
        yield Place("candidate users", settings.candidate_users)
        yield Place("due date", settings.due_date)
        yield Place("follow-up date", settings.follow_up_date)
        yield Place("priority", settings.priority)
    yield from _work_places(element)
    yield from _repetition_places(element)


def _repetition_places(element: Element) -> Iterator[Place]:
    if element.multi_instance is not None:
        loop = element.multi_instance
        yield Place("input collection", loop.input_collection, must_be_feel=True)
        yield Place("output element", loop.output_element, must_be_feel=True)
        yield Place("completion condition", loop.completion_condition, must_be_feel=True, required=True)
        yield Place("cardinality", loop.cardinality)
        for test, _ in loop.complex_events:
            yield Place("condition of the behavior", test, must_be_feel=True, required=True)
    if element.ad_hoc is not None:
        yield Place("completion condition", element.ad_hoc.completion_condition, must_be_feel=True, required=True)
        yield Place("active elements", element.ad_hoc.active_elements, must_be_feel=True)
        yield Place("output element", element.ad_hoc.output_element, must_be_feel=True)
    yield Place("activation condition", element.activation, must_be_feel=True, required=True)
    if element.standard_loop is not None:
        yield Place("loop condition", element.standard_loop.condition, must_be_feel=True, required=True)


def _work_places(element: Element) -> Iterator[Place]:
    if element.work is not None:
        yield Place("work type", element.work.type)
        yield Place("retries", element.work.retries)
    if element.script is not None:
        yield Place("script", element.script.expression, must_be_feel=True)
    if element.decision is not None:
        yield Place("called decision", element.decision.decision_id)
    if element.call is not None:
        yield Place("called process", element.call.process_id)


def _event_places(element: Element) -> Iterator[Place]:
    for definition in element.events:
        if definition.kind is EventKind.TIMER and definition.timer is not None:
            yield Place("timer", definition.timer.value)
            yield Place("end of the timer", definition.timer.until)
        yield Place("signal name", definition.name)
        yield Place("code", definition.code)
        yield Place("condition", definition.condition, must_be_feel=True)
    for message in (element.message, *(definition.message for definition in element.events)):
        if message is not None:
            yield Place("message name", message.name)
            yield Place("correlation key", message.correlation_key)


def _targets(element: Element) -> Iterator[tuple[str, str]]:
    for mapping in element.inputs:
        yield "input mapping", mapping.target
    for mapping in element.outputs:
        yield "output mapping", mapping.target
    if element.script is not None and element.script.result_variable:
        yield "result variable", element.script.result_variable
    if element.multi_instance is not None:
        if element.multi_instance.input_element is not None:
            yield "input element", element.multi_instance.input_element
        if element.multi_instance.output_collection is not None:
            yield "output collection", element.multi_instance.output_collection
    if element.ad_hoc is not None and element.ad_hoc.output_collection is not None:
        yield "output collection", element.ad_hoc.output_collection
