"""Finds an instance's steering variables, from which it computes who performs a step.

Whoever can set such a variable can choose who gets a task, so some callers are not allowed to. A variable from which a
steering variable is computed is also a steering variable.

The search follows names through mappings, scripts, decisions, calls and messages. It ignores scopes and the order of
steps, so it can find more variables than really matter. It does not follow the conditions of gateways.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from functools import cache
from typing import Final

from sqlalchemy import select

from saanphaen.engine import codec
from saanphaen.engine.bpmn.hardened_xml import parse_any_xml
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.model import Element, ElementKind, EventDefinition, EventKind, Expression, Process
from saanphaen.engine.execution.tenants import calling_processes, protected_process_ids
from saanphaen.engine.execution.transaction import LockedInstance, Transaction
from saanphaen.engine.feel import compile_expression
from saanphaen.engine.interpreter.expressions import names_in
from saanphaen.engine.store import DecisionRow, DefinitionRow, ResourceRow

_LEADING_TEXT: Final = re.compile(r'\s*"([^"\\]*)"\s*(?:\+|\Z)')
_SENDERS: Final = frozenset({ElementKind.SEND_TASK, ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT})


def steering_variables(instance: LockedInstance, written: Collection[str]) -> set[str]:
    """Return the names of an instance's steering variables. `written` are the names that a command wants to set."""
    processes = _related_processes(instance)
    elements = [element for process in processes for element in process.elements.values()]
    names = {
        name
        for element in elements
        for choice in _assignee_expressions(instance.tx, element)
        for name in names_in(choice)
    }
    if names:
        names |= {name for process in processes for control in _loop_expressions(process) for name in names_in(control)}
    assignments = [assignment for process in processes for assignment in _assignments(process)]
    decisions = {element.decision for element in elements if element.decision}
    candidates = {*written, *(_root_variable(target) for target, _source in assignments if target)}
    candidates.update(_root_variable(decision.result_variable) for decision in decisions if decision.result_variable)
    # Add the sources of the names found so far, until no new name appears.
    count = 0
    while len(names) > count:
        count = len(names)
        for target, source in assignments:
            if _may_set(target, names):
                names |= names_in(source)
        for decision in [decision for decision in decisions if _may_set(decision.result_variable, names)]:
            decisions.remove(decision)
            names |= names_in(decision.decision_id) | _read_by_decision(instance.tx, decision.decision_id, candidates)
    return names | {name for name in written if _root_variable(name) in names}


def steering_results(element: Element, steering: set[str]) -> set[str]:
    """Return the names in a task's result that reach a steering variable. Output mappings discard the others."""
    # With `brings_all`, every result becomes a variable. `keeps` are further mappings from the element's message.
    if not element.outputs or element.brings_all or element.multi_instance or element.keeps:
        return steering
    return {name for output in element.outputs if _may_set(output.target, steering) for name in names_in(output.source)}


def unset_sources(element: Element, steering: set[str], variables: Mapping[str, object]) -> list[str]:
    """Return the missing variables from which a task's output mappings would compute a steering variable."""
    known = set(variables)
    missing = []
    for output in element.outputs:
        if output.source.is_feel and _may_set(output.target, steering):
            unset = compile_expression(output.source.text).without_value(variables)
            missing += [name for name, _position in unset if _root_variable(name) not in known]
        known.add(_root_variable(output.target))
    return missing


def _loop_expressions(process: Process) -> Iterator[Expression | None]:
    """Yield the expressions that control how often a call activity or a task with computed assignees runs."""
    for element in process.elements.values():
        task = element.user_task
        people = (task.assignee, task.candidate_groups, task.candidate_users) if task else ()
        enclosing = element if element.call or any(map(names_in, people)) else None
        while enclosing is not None:
            if loop := enclosing.multi_instance:
                yield from (loop.input_collection, loop.cardinality, loop.completion_condition)
            if enclosing.standard_loop:
                yield enclosing.standard_loop.condition
            if enclosing.ad_hoc:
                yield from (enclosing.ad_hoc.active_elements, enclosing.ad_hoc.completion_condition)
            enclosing = process.elements.get(enclosing.scope)


def _assignee_expressions(tx: Transaction, element: Element) -> Iterator[Expression | None]:
    """Yield the expressions that choose a task's people, or that could choose one of the application's handlers."""
    if task := element.user_task:
        yield from (task.assignee, task.candidate_groups, task.candidate_users)
    if element.work and any(_may_evaluate_to(element.work.type, job_type) for job_type in tx.ports.handlers):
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


def _related_processes(instance: LockedInstance) -> list[Process]:
    """Return the instance's process, its callers, and every version to which these can pass variables.

    A process passes variables to those that it calls, to those that receive its messages or signals, and back to its
    callers. The instance's own callers are known. Those of a receiver are not, so all versions that can call it count.
    """
    tx = instance.tx
    related = [instance.deployed.process, *calling_processes(tx, instance.parent_id)]
    pending = [(process, False) for process in related]  # each with whether its callers are unknown
    seen: set[tuple[int, bool]] = set()
    versions = cache(lambda: tx.connection.execute(select(DefinitionRow.id, DefinitionRow.key)).all())
    protected_ids = set(protected_process_ids(tx))
    while pending:
        process, has_unknown_callers = pending.pop()
        calls = _calls(process)
        # An unprotected process reaches a protected one only through a call that names it literally.
        literal_calls = [call for call in calls if not call.is_feel]
        sent = list(_event_names(process, sends=True))
        reaches_beyond_calls = bool(sent) or has_unknown_callers
        if not calls and not reaches_beyond_calls:
            continue
        for definition_id, process_id in versions():
            is_reachable = process_id not in protected_ids or process.id in protected_ids
            is_called = _may_call(calls if is_reachable else literal_calls, process_id)
            if not is_called and not (is_reachable and reaches_beyond_calls):
                continue
            other = tx.models.get(tx.connection, definition_id).process
            is_caller = has_unknown_callers and _may_call(_calls(other), process.id)
            is_caller_or_receiver = is_caller or _receives(other, sent)
            if (is_called or is_caller_or_receiver) and (definition_id, is_caller_or_receiver) not in seen:
                seen.add((definition_id, is_caller_or_receiver))
                related.append(other)
                pending.append((other, is_caller_or_receiver))
    return related


def _may_call(calls: Collection[Expression], process_id: str) -> bool:
    return any(_may_evaluate_to(call, process_id) for call in calls)


def _calls(process: Process) -> list[Expression]:
    return [element.call.process_id for element in process.elements.values() if element.call]


def _event_names(process: Process, *, sends: bool) -> Iterator[Expression]:
    """Yield the names of the messages and signals that a process sends, or else of those that it awaits."""
    for element in process.elements.values():
        events: list[EventDefinition] = []
        if (element.kind in _SENDERS) == sends:
            events += element.events
            if element.message:
                yield element.message.name
        if sends and (loop := element.multi_instance):
            events += filter(None, (loop.none_event, loop.one_event, *(event for _when, event in loop.complex_events)))
        yield from (event.message.name for event in events if event.message)
        yield from (event.name for event in events if event.kind is EventKind.SIGNAL and event.name)


def _receives(process: Process, sent: Collection[Expression]) -> bool:
    return any(
        _may_evaluate_to(name, _constant_prefix(awaited)) or _may_evaluate_to(awaited, _constant_prefix(name))
        for awaited in _event_names(process, sends=False)
        for name in sent
    )


def _read_by_decision(tx: Transaction, decision_id: Expression, candidates: Collection[str]) -> set[str]:
    """Return the candidate names that occur in an expression in the files of any version of a decision."""
    versions = select(DecisionRow.files)
    if not decision_id.is_feel:
        versions = versions.where(DecisionRow.key == decision_id.text.strip())
    hashes = {sha256 for files in tx.connection.scalars(versions) for sha256 in codec.loads(files).values()}
    limits = Limits(
        max_bytes=tx.config.max_file_bytes, max_elements=tx.config.max_elements, max_depth=tx.config.max_depth
    )
    words = []
    for content in tx.connection.scalars(select(ResourceRow.content).where(ResourceRow.sha256.in_(hashes))):
        root = parse_any_xml(bytes(content), "decision", limits)
        for node in root.iter("{*}text", "{*}inputData", "{*}variable"):
            words += (node.get("name") or node.text or "").split()
    text = " ".join(words)
    return {name for name in candidates if name in text and re.search(rf"(?<!\w){re.escape(name)}(?!\w)", text)}


def _constant_prefix(expression: Expression) -> str:
    if not expression.is_feel:
        return expression.text.strip()
    leading = _LEADING_TEXT.match(expression.text)
    return leading[1] if leading else ""


def _may_evaluate_to(expression: Expression, value: str) -> bool:
    start = _constant_prefix(expression)
    return value.startswith(start) if expression.is_feel else value == start


def _may_set(target: str | None, names: Collection[str]) -> bool:
    return not target or _root_variable(target) in names


def _root_variable(path: str) -> str:
    return path.partition(".")[0].strip()
