"""Tells which processes are statutory, and finds the ways in which another process could affect them."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import Final

from lxml import etree

from engine import EventKind, Expression, Process
from workflows import definitions
from workflows.organization.doers import OWN_WORK

_FOLDER: Final = Path(definitions.__file__).parent
_FILES: Final = (*_FOLDER.glob("*.bpmn"), *_FOLDER.glob("parts/*.bpmn"))
_QUOTED: Final = re.compile(r'"([^"]+)"')

STATUTORY: Final = frozenset(file.stem for file in _FILES)
DECISION_PREFIX: Final = "saanphaen-"
Versions = Callable[[Collection[str]], Sequence[Process]]


def is_statutory(process_id: str) -> bool:
    """Tell whether a process ships with the product. An office's own versions of it count too."""
    return process_id in STATUTORY


@cache
def shipped_events() -> frozenset[str]:
    """Return the names of the messages and signals in the shipped processes."""
    parser = etree.XMLParser(resolve_entities=False, no_network=True)
    nodes = (node for file in _FILES for node in etree.parse(file, parser).iter("{*}message", "{*}signal"))
    return frozenset(str(node.get("name")) for node in nodes)


def with_called(processes: Iterable[Process], versions: Versions) -> Iterator[Process]:
    """Yield these processes, and then every version of those that they call, directly or indirectly."""
    level, seen = list(processes), set[str]()
    while level:
        yield from level
        called = names_in(call for process in level for call in calls_of(process)) - seen
        seen |= called
        level = list(versions(called)) if called else []


def statutory_link(process: Process, events: Collection[str]) -> str:
    """Say how a process could itself affect statutory work, or return an empty string if it cannot."""
    if is_statutory(process.id):
        return "is statutory"
    work = [one.work.type for one in process.elements.values() if one.work]
    calls, names = calls_of(process), list(events_of(process))
    if computed := next((one for one in (*work, *calls, *names) if one.is_feel), None):
        return f"computes a job type, called process, message or signal ({computed.text!r}) instead of naming it"
    if internal := [one.text for one in work if not one.text.startswith(OWN_WORK)]:
        return f"has the job type {internal[0]!r}, which does not begin with {OWN_WORK!r}"
    if used := names_in(calls) & STATUTORY or names_in(names).intersection(events):
        return f"uses {min(used)!r}, which belongs to the statutory processes"
    return ""


def calls_of(process: Process) -> list[Expression]:
    """Return the IDs of the processes that a process calls."""
    return [one.call.process_id for one in process.elements.values() if one.call]


def events_of(process: Process) -> Iterator[Expression]:
    """Yield the names of the messages and signals that a process sends or receives."""
    for element in process.elements.values():
        events = list(element.events)
        if loop := element.multi_instance:
            events += filter(None, (loop.none_event, loop.one_event, *(event for _when, event in loop.complex_events)))
        yield from (message.name for message in (element.message, *(one.message for one in events)) if message)
        yield from (one.name for one in events if one.kind == EventKind.SIGNAL and one.name)


def names_in(expressions: Iterable[Expression]) -> set[str]:
    """Return the fixed names, and the strings from which FEEL expressions choose one."""
    return {name for one in expressions for name in (_QUOTED.findall(one.text) if one.is_feel else [one.text.strip()])}
