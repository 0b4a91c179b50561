"""Checks that the messages which processes wait for are sent by something."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from saanphaen.engine.bpmn.model import Definitions, Element, ElementKind, EventKind, Message, Process
from saanphaen.engine.problems import Problem
from saanphaen.engine.validation.catalogue.bundle import MESSAGE_UNSENT

_SENDING = frozenset({ElementKind.SEND_TASK, ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT})


def check_messages(
    executable: Iterable[tuple[Definitions, Process]], sent_elsewhere: frozenset[str]
) -> Iterator[Problem]:
    """Warn once of each message that is waited for and that no process of the bundle sends."""
    executable = tuple(executable)
    sent = sent_elsewhere.union(*(sent_message_names(process) for _, process in executable))
    if None in sent:  # a computed name could be any message
        return
    seen: set[str] = set()
    for definitions, process in executable:
        for element, message in _awaited_messages(process):
            name = message.name.text.strip()
            if message.name.is_feel or not name or name in sent or name in seen:
                continue
            seen.add(name)
            yield MESSAGE_UNSENT.problem(element_id=element.id, file=definitions.file, line=element.line, message=name)


def sent_message_names(process: Process) -> frozenset[str | None]:
    """Return the names of the messages that a process sends. None represents a computed name."""
    return frozenset(
        None if message.name.is_feel else message.name.text.strip()
        for element in process.elements.values()
        if element.kind in _SENDING
        for message in _messages(element)
    )


def _awaited_messages(process: Process) -> Iterator[tuple[Element, Message]]:
    for element in process.elements.values():
        if element.kind not in _SENDING:
            yield from ((element, message) for message in _messages(element))


def _messages(element: Element) -> Iterator[Message]:
    if element.message is not None:
        yield element.message
    for event in element.events:
        if event.kind is EventKind.MESSAGE and event.message is not None:
            yield event.message
