"""The variables of a diagram that say who decides, whether, on what, and what others are told of it."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress

from engine import Element, Expression, FeelError, Process, compile_expression


def messages_of(element: Element) -> set[str]:
    """Return the names of the messages that a step sends or waits for."""
    return {one.name.text for one in (element.message, *(event.message for event in element.events)) if one is not None}


def subjects_of(process: Process, deciding: Collection[str], handing_on: Collection[str]) -> frozenset[str]:
    """Return what is read by the steps that decide, that keep or tell a decision, and by the ways to them.

    A called process may hold any of these. What such a variable is made from counts as well, unless a person enters it.
    """
    calls = {one.id for one in process.elements.values() if one.call is not None}
    asked = {*deciding, *calls}
    found = _names(text for step in (*asked, *handing_on) for text in _read_by(process.elements[step]))
    choices = {flow.source for flow in process.flows.values() if flow.target in asked}
    found |= _names(flow.condition for flow in process.flows.values() if flow.source in choices)
    while more := _names(text for one in process.elements.values() for text in _sources(one, found)) - found:
        found |= more
    return frozenset(found)


def _read_by(step: Element) -> Iterator[Expression | None]:
    yield from (one.source for one in step.inputs)
    if step.user_task is not None:
        yield from (step.user_task.candidate_groups, step.user_task.candidate_users, step.user_task.assignee)


def _sources(step: Element, names: Collection[str]) -> Iterator[Expression | None]:
    """Yield that from which a step makes one of these variables."""
    writes = step.work is not None and any(one.target.partition(".")[0] in names for one in step.outputs)
    yield from (one.source for one in step.inputs if writes or one.target in names)
    if step.multi_instance is not None and step.multi_instance.input_element in names:
        yield step.multi_instance.input_collection
    if step.script is not None and step.script.result_variable in names:
        yield step.script.expression


def _names(texts: Iterable[Expression | None]) -> set[str]:
    found: set[str] = set()
    for text in texts:
        if text is not None and text.is_feel:
            with suppress(FeelError):  # the gate lets no such version in
                compiled = compile_expression(text.text)
                found |= {name.partition(".")[0] for name in compiled.names | compiled.like_functions}
    return found
