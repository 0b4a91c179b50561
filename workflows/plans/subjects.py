"""Finds the variables of a BPMN diagram that influence a formal decision.

They determine who decides, whether a decision is needed, what it is about and what is reported. The engine calls them
"subjects".
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress

from saanphaen.engine import Element, Expression, FeelError, Process, compile_expression


def messages_of(element: Element) -> set[str]:
    """Return the names of the messages that a step sends or waits for."""
    return {
        message.name.text
        for message in (element.message, *(event.message for event in element.events))
        if message is not None
    }


def subjects_of(process: Process, deciding: Collection[str], forwarding: Collection[str]) -> frozenset[str]:
    """Return the variables read by steps that make, record or report a decision, and by flows to decisions.

    Call activities count as deciding steps, because the called process may contain one. The variables from which these
    variables are derived count too, unless a person enters the value.
    """
    calls = {element.id for element in process.elements.values() if element.call is not None}
    decision_steps = {*deciding, *calls}
    names = _variable_names(
        expression
        for step in (*decision_steps, *forwarding)
        for expression in _expressions_read_by(process.elements[step])
    )
    branch_points = {flow.source for flow in process.flows.values() if flow.target in decision_steps}
    names |= _variable_names(flow.condition for flow in process.flows.values() if flow.source in branch_points)
    while True:
        sources = (expression for element in process.elements.values() for expression in _sources(element, names))
        new_names = _variable_names(sources) - names
        if not new_names:
            break
        names |= new_names
    return frozenset(names)


def _expressions_read_by(step: Element) -> Iterator[Expression | None]:
    yield from (mapping.source for mapping in step.inputs)
    if step.user_task is not None:
        yield from (step.user_task.candidate_groups, step.user_task.candidate_users, step.user_task.assignee)


def _sources(step: Element, names: Collection[str]) -> Iterator[Expression | None]:
    """Yield the expressions from which a step derives any of these variables."""
    writes = step.work is not None and any(output.target.partition(".")[0] in names for output in step.outputs)
    yield from (mapping.source for mapping in step.inputs if writes or mapping.target in names)
    if step.multi_instance is not None and step.multi_instance.input_element in names:
        yield step.multi_instance.input_collection
    if step.script is not None and step.script.result_variable in names:
        yield step.script.expression


def _variable_names(expressions: Iterable[Expression | None]) -> set[str]:
    names: set[str] = set()
    for expression in expressions:
        if expression is not None and expression.is_feel:
            with suppress(FeelError):  # Validation rejects versions with invalid expressions.
                compiled = compile_expression(expression.text)
                names |= {name.partition(".")[0] for name in compiled.names | compiled.like_functions}
    return names
