"""Finds the variables from which an instance computes who does a step.

The search follows names through mappings, scripts, decisions, calls and messages. It ignores scopes and the order of
steps, so it can find more variables than really matter. It does not follow the conditions of gateways.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from typing import Final

from sqlalchemy import select

from engine import codec
from engine.bpmn.hardened_xml import parse_any
from engine.bpmn.limits import Limits
from engine.bpmn.model import Element, ElementKind, EventKind, Expression, Process
from engine.execution.tenants import calling_processes, protected
from engine.execution.transaction import Run, Transaction
from engine.interpreter.expressions import names_in
from engine.store import DecisionRow, DefinitionRow, ResourceRow

_LEADING_TEXT: Final = re.compile(r'\s*"([^"\\]*)"\s*(?:\+|\Z)')
_SENDERS: Final = frozenset({ElementKind.SEND_TASK, ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT})


def steering_variables(run: Run, written: Collection[str]) -> set[str]:
    """Return the names of an instance's steering variables. `written` are the names that a command wants to set."""
    processes = _related_processes(run)
    elements = [element for process in processes for element in process.elements.values()]
    names = {name for element in elements for choice in _choices(run.tx, element) for name in names_in(choice)}
    assignments = [assignment for process in processes for assignment in _assignments(process)]
    decisions = {element.decision for element in elements if element.decision}
    candidates = {*written, *(_root(target) for target, _source in assignments if target)}
    candidates.update(_root(decision.result_variable) for decision in decisions if decision.result_variable)
    count = 0
    while len(names) > count:
        count = len(names)
        for target, source in assignments:
            if _may_set(target, names):
                names |= names_in(source)
        for decision in [decision for decision in decisions if _may_set(decision.result_variable, names)]:
            decisions.remove(decision)
            names |= names_in(decision.decision_id) | _read_by_decision(run.tx, decision.decision_id, candidates)
    return names | {name for name in written if _root(name) in names}


def steering_results(element: Element, steering: set[str]) -> set[str]:
    """Return the names in a task's result that reach a steering variable. Output mappings discard the others."""
    if not element.outputs or element.brings_all or element.multi_instance:
        return steering
    return {name for output in element.outputs if _may_set(output.target, steering) for name in names_in(output.source)}


def _choices(tx: Transaction, element: Element) -> Iterator[Expression | None]:
    """Yield the expressions that choose a task's people, or that could choose one of the application's handlers."""
    if task := element.user_task:
        yield from (task.assignee, task.candidate_groups, task.candidate_users)
    if element.work and any(_may_be(element.work.type, job_type) for job_type in tx.ports.handlers):
        yield element.work.type


def _assignments(process: Process) -> Iterator[tuple[str | None, Expression | None]]:
    """Yield each variable that a process computes, with its expression. None stands for any variable."""
    yield from process.data_objects.items()
    for element in process.elements.values():
        yield from element.data_objects.items()
        yield from ((mapping.target, mapping.source) for mapping in (*element.inputs, *element.outputs, *element.keeps))
        if element.script:
            yield element.script.result_variable, element.script.expression
        if element.multi_instance and element.multi_instance.input_element:
            yield element.multi_instance.input_element, element.multi_instance.input_collection
        for collector in (element.multi_instance, element.ad_hoc):
            if collector and collector.output_collection:
                yield collector.output_collection, collector.output_element


def _related_processes(run: Run) -> list[Process]:
    """Return the instance's process, its callers, and every version to which these can pass variables."""
    tx = run.tx
    pending = [run.deployed.process, *calling_processes(tx, run.parent_id)]
    related = []
    versions: dict[int, str] | None = None
    while pending:
        process = pending.pop()
        related.append(process)
        calls = [element.call.process_id for element in process.elements.values() if element.call]
        sent = list(_event_names(process, sends=True))
        if not calls and not sent:
            continue
        if versions is None:
            versions = {row.id: row.key for row in tx.connection.execute(select(DefinitionRow.id, DefinitionRow.key))}
        for definition_id, process_id in list(versions.items()):
            is_reachable = process_id not in protected(tx) or process.id in protected(tx)
            is_called = any(_may_be(call, process_id) for call in calls if is_reachable or not call.is_feel)
            if is_called or (sent and is_reachable):
                other = tx.models.get(tx.connection, definition_id).process
                if is_called or _receives(other, sent):
                    del versions[definition_id]
                    pending.append(other)
    return related


def _event_names(process: Process, *, sends: bool) -> Iterator[Expression]:
    for element in process.elements.values():
        if (element.kind in _SENDERS) == sends:
            messages = (element.message, *(event.message for event in element.events))
            yield from (message.name for message in messages if message)
            yield from (event.name for event in element.events if event.kind is EventKind.SIGNAL and event.name)


def _receives(process: Process, sent: Collection[Expression]) -> bool:
    return any(
        _may_be(name, _known_start(awaited)) or _may_be(awaited, _known_start(name))
        for awaited in _event_names(process, sends=False)
        for name in sent
    )


def _read_by_decision(tx: Transaction, decision_id: Expression, candidates: Collection[str]) -> set[str]:
    """Return those of the names that occur in an expression in the files of any version of a decision."""
    versions = select(DecisionRow.files)
    if not decision_id.is_feel:
        versions = versions.where(DecisionRow.key == decision_id.text.strip())
    hashes = {sha256 for files in tx.connection.scalars(versions) for sha256 in codec.loads(files).values()}
    limits = Limits(
        max_bytes=tx.config.max_file_bytes, max_elements=tx.config.max_elements, max_depth=tx.config.max_depth
    )
    words = []
    for content in tx.connection.scalars(select(ResourceRow.content).where(ResourceRow.sha256.in_(hashes))):
        root = parse_any(bytes(content), "decision", limits)
        for node in root.iter("{*}text", "{*}inputData", "{*}variable"):
            words += (node.get("name") or node.text or "").split()
    text = " ".join(words)
    return {name for name in candidates if name in text and re.search(rf"(?<!\w){re.escape(name)}(?!\w)", text)}


def _known_start(expression: Expression) -> str:
    if not expression.is_feel:
        return expression.text.strip()
    leading = _LEADING_TEXT.match(expression.text)
    return leading[1] if leading else ""


def _may_be(expression: Expression, value: str) -> bool:
    start = _known_start(expression)
    return value.startswith(start) if expression.is_feel else value == start


def _may_set(target: str | None, names: Collection[str]) -> bool:
    return not target or _root(target) in names


def _root(path: str) -> str:
    return path.partition(".")[0].strip()
