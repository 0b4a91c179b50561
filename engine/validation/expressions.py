"""Checks that every expression in a diagram is valid FEEL and every target is a valid variable name."""

from __future__ import annotations

import unicodedata
from collections.abc import Iterator
from dataclasses import dataclass

from saanphaen.engine.bpmn.juel import Untranslatable, is_juel, to_feel
from saanphaen.engine.bpmn.model import Element, EventKind, Expression, Process, SequenceFlow
from saanphaen.engine.bpmn.vocabulary import FEEL_KEYWORDS
from saanphaen.engine.feel import FeelSyntaxError, compile_expression
from saanphaen.engine.feel.tree import UnaryRange
from saanphaen.engine.validation.catalogue import settings as settings_rules
from saanphaen.engine.validation.report import ProblemCollector


@dataclass(frozen=True, slots=True)
class ExpressionSetting:
    """An expression with the name of its setting. `must_be_feel` is set if a literal is not allowed there."""

    name: str
    expression: Expression | None
    must_be_feel: bool = False
    required: bool = False


def check_expressions(process: Process, report: ProblemCollector) -> None:
    """Report expressions that are not FEEL, and names that no variable can have."""
    for flow in process.flows.values():
        _check_expression(
            ExpressionSetting("condition", flow.condition, must_be_feel=True, required=True), flow, report
        )
    for element in process.elements.values():
        for setting in _expression_settings(element):
            _check_expression(setting, element, report)
        for name, target in _target_variables(element):
            if not is_variable_path(target):
                report(settings_rules.MAPPING_TARGET, element, place=name, text=target)


def expressions_in(process: Process) -> Iterator[tuple[Element | SequenceFlow, str, str]]:
    """Yield `(element or flow, setting name, text)` for every FEEL expression in a process."""
    settings: list[tuple[Element | SequenceFlow, ExpressionSetting]] = [
        (element, setting) for element in process.elements.values() for setting in _expression_settings(element)
    ]
    settings += [(flow, ExpressionSetting("condition", flow.condition)) for flow in process.flows.values()]
    for owner, setting in settings:
        if setting.expression is not None and setting.expression.is_feel:
            yield owner, setting.name, setting.expression.text


def is_variable_path(text: str) -> bool:
    """Return whether a text is a variable name or a dotted path, such as `order.total`."""
    return all(_is_name(part) for part in text.split("."))


def _is_name(text: str) -> bool:
    if not text or text in FEEL_KEYWORDS or text != text.strip():
        return False
    if not (text[0].isalpha() or text[0] in "_?"):
        return False
    # The categories Mn and Mc are combining marks, such as Thai vowel signs and tone marks.
    return all(
        character.isalnum() or character in "_ -'" or unicodedata.category(character) in ("Mn", "Mc")
        for character in text[1:]
    )


def _check_expression(setting: ExpressionSetting, owner: Element | SequenceFlow, report: ProblemCollector) -> None:
    expression = setting.expression
    if expression is None:
        return
    text = expression.text.strip()
    # `language` is set only for an unsupported language, and `written` holds the original of a translated text.
    if expression.language:
        report(settings_rules.FOREIGN_LANGUAGE, owner, place=setting.name, language=expression.language, text=text)
    elif not text:
        if setting.required or expression.is_feel:
            report(settings_rules.EXPRESSION_EMPTY, owner, place=setting.name)
    elif expression.is_feel:
        if _check_feel(text, setting, owner, report) and expression.written:
            report(settings_rules.EXPRESSION_TRANSLATED, owner, place=setting.name, text=expression.written, feel=text)
    elif is_juel(text):
        report(
            settings_rules.VENDOR_EXPRESSION, owner, place=setting.name, text=text, reason=_untranslatable_reason(text)
        )
    elif setting.must_be_feel and _check_feel(text, setting, owner, report):
        report(settings_rules.EXPRESSION_EXPECTED, owner, place=setting.name, text=text)


def _check_feel(text: str, setting: ExpressionSetting, owner: Element | SequenceFlow, report: ProblemCollector) -> bool:
    """Return whether a text is valid FEEL, and report the reason if it is not."""
    try:
        compiled = compile_expression(text)
    except FeelSyntaxError as error:
        facts = {"place": setting.name, "reason": error.message, "position": error.position, "text": text}
        report(settings_rules.FEEL_SYNTAX, owner, **facts)
        return False
    if isinstance(compiled.tree, UnaryRange):  # useless in a diagram; `=> 5` is a typo for `=x > 5`
        reason = f"Expected a value, but got {compiled.tree.sign!r}"
        report(settings_rules.FEEL_SYNTAX, owner, place=setting.name, reason=reason, position=1, text=text)
        return False
    for name in sorted(compiled.unknown_functions):  # such a call would always return null
        report(settings_rules.FEEL_FUNCTION, owner, place=setting.name, name=name, text=text)
    return not compiled.unknown_functions


def _untranslatable_reason(text: str) -> str:
    try:
        to_feel(text)
    except Untranslatable as error:
        return error.reason
    return ""


def _expression_settings(element: Element) -> Iterator[ExpressionSetting]:
    for mapping in element.inputs:
        yield ExpressionSetting(f"input mapping to {mapping.target}", mapping.source, required=True)
    for mapping in element.outputs:
        yield ExpressionSetting(f"output mapping to {mapping.target}", mapping.source, required=True)
    for mapping in element.keeps:
        yield ExpressionSetting("correlation key", mapping.source)
    yield from _event_settings(element)
    if element.user_task is not None:
        settings = element.user_task
        yield ExpressionSetting("task name", settings.name)
        yield ExpressionSetting("assignee", settings.assignee)
        yield ExpressionSetting("candidate groups", settings.candidate_groups)
        yield ExpressionSetting("candidate users", settings.candidate_users)
        yield ExpressionSetting("due date", settings.due_date)
        yield ExpressionSetting("follow-up date", settings.follow_up_date)
        yield ExpressionSetting("priority", settings.priority)
    yield from _work_settings(element)
    yield from _repetition_settings(element)


def _repetition_settings(element: Element) -> Iterator[ExpressionSetting]:
    if element.multi_instance is not None:
        loop = element.multi_instance
        yield ExpressionSetting("input collection", loop.input_collection, must_be_feel=True)
        yield ExpressionSetting("output element", loop.output_element, must_be_feel=True)
        yield ExpressionSetting("completion condition", loop.completion_condition, must_be_feel=True, required=True)
        yield ExpressionSetting("cardinality", loop.cardinality)
        for test, _ in loop.complex_events:
            yield ExpressionSetting("condition of the behavior", test, must_be_feel=True, required=True)
    if element.ad_hoc is not None:
        yield ExpressionSetting(
            "completion condition", element.ad_hoc.completion_condition, must_be_feel=True, required=True
        )
        yield ExpressionSetting("active elements", element.ad_hoc.active_elements, must_be_feel=True)
        yield ExpressionSetting("output element", element.ad_hoc.output_element, must_be_feel=True)
    yield ExpressionSetting("activation condition", element.activation, must_be_feel=True, required=True)
    if element.standard_loop is not None:
        yield ExpressionSetting("loop condition", element.standard_loop.condition, must_be_feel=True, required=True)


def _work_settings(element: Element) -> Iterator[ExpressionSetting]:
    if element.work is not None:
        yield ExpressionSetting("work type", element.work.type)
        yield ExpressionSetting("retries", element.work.retries)
    if element.script is not None:
        yield ExpressionSetting("script", element.script.expression, must_be_feel=True)
    if element.decision is not None:
        yield ExpressionSetting("called decision", element.decision.decision_id)
    if element.call is not None:
        yield ExpressionSetting("called process", element.call.process_id)


def _event_settings(element: Element) -> Iterator[ExpressionSetting]:
    for definition in element.events:
        if definition.kind is EventKind.TIMER and definition.timer is not None:
            yield ExpressionSetting("timer", definition.timer.value)
            yield ExpressionSetting("end of the timer", definition.timer.until)
        yield ExpressionSetting("signal name", definition.name)
        yield ExpressionSetting("code", definition.code)
        yield ExpressionSetting("condition", definition.condition, must_be_feel=True)
    for message in (element.message, *(definition.message for definition in element.events)):
        if message is not None:
            yield ExpressionSetting("message name", message.name)
            yield ExpressionSetting("correlation key", message.correlation_key)


def _target_variables(element: Element) -> Iterator[tuple[str, str]]:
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
