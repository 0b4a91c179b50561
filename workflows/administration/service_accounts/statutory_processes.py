"""Identifies the statutory processes, and detects how another process could affect them.

The statutory processes are the planning processes that ship with the product. A service account (another system that
uses the API) must not reach them through a call, message, signal, job type or business key. A diagram gives such a name
either as fixed text or as an expression in FEEL, the expression language.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import cache
from typing import Final

from lxml import etree

from saanphaen.engine import EventKind, Expression, Process
from saanphaen.workflows.core.job_types import EXTERNAL_PREFIX, NOTIFY, is_built_in, may_become_built_in
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.definitions import bundle

_QUOTED: Final = re.compile(r'"([^"]+)"')
# A string literal at the start of an expression, followed by `+` or by nothing.
_LEADING_TEXT: Final = re.compile(r'\s*"([^"\\]*)"\s*(\+|\Z)')
_PLAN_KEY: Final = re.compile(r"FY\d+-(NEW|REV|ACT|REG\d+)(/.*)?")

STATUTORY: Final = frozenset(SHIPPED)
SHARED_JOB_TYPES: Final = frozenset({NOTIFY})
"""Built-in work that affects no plan. A service account may run a process that uses it, but may not deploy one."""
DECISION_PREFIX: Final = "saanphaen-"
# Returns all deployed versions of the given process IDs.
Versions = Callable[[Collection[str]], Sequence[Process]]


def is_statutory(process_id: str) -> bool:
    """Return whether a process ships with the product. An office's own versions of it count too."""
    return process_id in STATUTORY


@cache
def shipped_events() -> frozenset[str]:
    """Return the names of the messages and signals in the shipped processes."""
    parser = etree.XMLParser(resolve_entities=False, no_network=True)
    diagrams = (etree.fromstring(bundle(process_id)[f"{process_id}.bpmn"], parser) for process_id in SHIPPED)
    nodes = (node for diagram in diagrams for node in diagram.iter("{*}message", "{*}signal"))
    return frozenset(str(node.get("name")) for node in nodes)


def with_called_processes(processes: Iterable[Process], versions: Versions) -> Iterator[Process]:
    """Yield these processes, and then every version of those that they call, directly or indirectly."""
    level = list(processes)
    seen = set[str]()
    while level:
        yield from level
        called = literal_names_in(call for process in level for call in called_process_expressions(process)) - seen
        seen |= called
        level = list(versions(called)) if called else []


def key_refusal(key: object) -> str:
    """Return why a service account may not use a business key, or an empty string if it may.

    The key of a plan is reserved, because tasks under that key count as steps of the plan.
    """
    # Only the format is checked, because the plan may not exist yet.
    if isinstance(key, str) and _PLAN_KEY.fullmatch(key):
        return f"The business key {key!r} is reserved for a plan or cycle. Use another one, such as 'archive:{key}'."
    return ""


def job_type_refusal(job_type: str) -> str:
    """Return why a service account may not use a job type, or an empty string if it may.

    The engine calls this function again when it has evaluated a computed job type.
    """
    if is_built_in(job_type):
        return f"The job type {job_type!r} is reserved. Choose another, such as `{EXTERNAL_PREFIX}{job_type}`."
    return ""


def call_refusal(process: Process, key: str | None) -> str:
    """Return why a process may not be called with a business key, or an empty string if it may.

    `engine.Tenancy` checks this at the time of the call, because the process and the key may be computed.
    """
    return process_refusal(process, shipped_events()) or key_refusal(key)


def process_refusal(process: Process, events: Collection[str], *, isolated: bool = True) -> str:
    """Return how a process could itself affect statutory work and how to fix that, or an empty string.

    `events` are the names of the statutory messages and signals. `isolated` means that the engine checks the instance's
    computed calls and job types at run time, so they need not be refused here.
    """
    subject = f"The process {process.id!r}"
    if is_statutory(process.id):
        return f"{subject} is statutory, so only people may start, deploy or change it, on the pages."
    for job_type in (element.work.type for element in process.elements.values() if element.work):
        prefix, is_whole = _fixed_prefix(job_type)
        if is_whole and prefix not in SHARED_JOB_TYPES and (refusal := job_type_refusal(prefix)):
            return f"{subject} uses work that only Saanphaen does. {refusal}"
        if not (is_whole or isolated) and may_become_built_in(prefix):
            suggestion = f'="{EXTERNAL_PREFIX}" + ({job_type.text})'
            return (
                f"{subject} can compute a built-in job type. Begin the type with your own text, as in `{suggestion}`."
            )
    for name in event_name_expressions(process):
        prefix, is_whole = _fixed_prefix(name)
        if any(event_name == prefix if is_whole else event_name.startswith(prefix) for event_name in events):
            remedy = "Rename it" if is_whole else 'Begin the name with your own text, as in `="order-" + id`'
            return f"{subject} has the message or signal {name.text!r}, which can match a statutory one. {remedy}."
    for call in called_process_expressions(process):
        if literal_names_in([call]) & STATUTORY or not (isolated or _fixed_prefix(call)[1]):
            return f"{subject} can call a statutory process ({call.text!r}). Call one of your own by its ID instead."
    return ""


def authoring_refusal(process: Process) -> str:
    """Return why only a person may deploy a process that a service account may run, or an empty string."""
    job_types = (_fixed_prefix(element.work.type)[0] for element in process.elements.values() if element.work)
    return next((job_type_refusal(job_type) for job_type in job_types if job_type in SHARED_JOB_TYPES), "")


def _fixed_prefix(name: Expression) -> tuple[str, bool]:
    """Return the text with which a name always begins, and whether that is the whole name."""
    if not name.is_feel:
        return name.text.strip(), True
    match = _LEADING_TEXT.match(name.text)
    return (match[1].strip(), not match[2]) if match else ("", False)


def called_process_expressions(process: Process) -> list[Expression]:
    """Return the expressions that give the IDs of the processes that a process calls."""
    return [element.call.process_id for element in process.elements.values() if element.call]


def event_name_expressions(process: Process) -> Iterator[Expression]:
    """Yield the names of the messages and signals that a process sends or receives."""
    for element in process.elements.values():
        events = list(element.events)
        if loop := element.multi_instance:
            events += filter(None, (loop.none_event, loop.one_event, *(event for _when, event in loop.complex_events)))
        yield from (message.name for message in (element.message, *(event.message for event in events)) if message)
        yield from (event.name for event in events if event.kind == EventKind.SIGNAL and event.name)


def literal_names_in(expressions: Iterable[Expression]) -> set[str]:
    """Return the fixed names, and the strings from which FEEL expressions choose one."""
    names: set[str] = set()
    for expression in expressions:
        if expression.is_feel:
            names.update(_QUOTED.findall(expression.text))
        else:
            names.add(expression.text.strip())
    return names
