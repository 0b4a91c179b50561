"""Checks the references between the files of a bundle: called processes, decisions and forms.

A bundle is the set of files that are deployed together. A reference with the binding "deployment" must be resolved
within the bundle; with other bindings it may also name something that is already deployed.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import PurePosixPath
from typing import Any, Final

from saanphaen.engine.bpmn.model import Definitions, Element, ElementKind, Process
from saanphaen.engine.bpmn.starts import begins_alone, triggered_starts
from saanphaen.engine.decisions import DecisionFiles
from saanphaen.engine.problems import Problem
from saanphaen.engine.validation.catalogue import bundle
from saanphaen.engine.validation.catalogue.refused import MISPLACED_SETTING

_FORM_SUFFIXES: Final = frozenset({".form", ".json"})


@dataclass(frozen=True, slots=True)
class Known:
    """The IDs that exist outside a bundle: deployed processes and decisions, and the host's own forms."""

    processes: frozenset[str] = frozenset()
    forms: frozenset[str] = frozenset()
    decisions: frozenset[str] = frozenset()
    messages: frozenset[str] = frozenset()  # names of messages that are sent from outside the bundle
    called: frozenset[str] = frozenset()  # processes with an outside caller, which may catch their errors


def check_bundle(
    executable: Iterable[tuple[Definitions, Process]], forms: frozenset[str], known: Known
) -> Iterator[Problem]:
    """Yield problems for calls to missing processes, call cycles, missing forms and duplicate processes."""
    executable = tuple(executable)
    file_by_process: dict[str, str] = {}
    for definitions, process in executable:
        first_file = file_by_process.setdefault(process.id, definitions.file)
        if first_file != definitions.file:
            yield bundle.DUPLICATE_PROCESS.problem(
                element_id=process.id, file=definitions.file, line=process.line, id=process.id, other=first_file
            )
    uncallable_ids = {process.id for _, process in executable if not _can_be_called(process)}
    for definitions, process in executable:
        for element in process.elements.values():
            yield from _check_call(element, definitions.file, file_by_process, known)
            called = element.call.process_id.text.strip() if element.call is not None else ""
            if called in uncallable_ids:
                yield bundle.CALL_WITHOUT_START.problem(
                    element_id=element.id, file=definitions.file, line=element.line, process=called
                )
            yield from _check_form(element, definitions.file, forms | known.forms)
    yield from _check_call_cycles([process for _, process in executable], file_by_process)


def check_decisions(
    executable: Iterable[tuple[Definitions, Process]], decisions: DecisionFiles, known: Known
) -> Iterator[Problem]:
    """Yield problems for duplicate decisions and for business rule tasks whose decision is missing."""
    file_by_decision: dict[str, str] = {}
    for file in decisions.files.values():
        for decision in file.own():
            other = file_by_decision.setdefault(decision.id, file.file)
            if other != file.file:
                yield bundle.DECISION_TWICE.problem(
                    element_id=decision.id, file=file.file, name=decision.id, other=other
                )
    for definitions, process in executable:
        for element in process.elements.values():
            called = element.decision
            if called is None or called.decision_id.is_feel or not called.decision_id.text.strip():
                continue
            decision_id = called.decision_id.text.strip()
            deployed = called.binding != "deployment" and decision_id in known.decisions
            if decision_id not in file_by_decision and not deployed:
                yield bundle.UNKNOWN_DECISION.problem(
                    element_id=element.id, file=definitions.file, line=element.line, decision=decision_id
                )


def read_forms(resources: Mapping[str, bytes]) -> tuple[dict[str, dict[str, Any]], list[Problem]]:
    """Return the bundle's forms by ID, and their problems. A form without an `id` uses its file name."""
    problems: list[Problem] = []
    forms: dict[str, dict[str, Any]] = {}
    file_by_form: dict[str, str] = {}
    for name, data in resources.items():
        path = PurePosixPath(name)
        if path.suffix.lower() not in _FORM_SUFFIXES:
            continue
        try:
            form = json.loads(data)
        except (ValueError, RecursionError) as error:
            reason = "it is nested too deeply" if isinstance(error, RecursionError) else str(error)
            problems.append(bundle.FORM_JSON.problem(file=name, reason=reason))
            continue
        if not isinstance(form, dict):
            problems.append(bundle.FORM_JSON.problem(file=name, reason="it holds something else"))
            continue
        declared_id = form.get("id")
        form_id = declared_id if isinstance(declared_id, str) and declared_id else path.stem
        forms.setdefault(form_id, form)
        first_file = file_by_form.setdefault(form_id, name)
        if first_file != name:
            problems.append(
                bundle.DUPLICATE_FORM.problem(element_id=form_id, file=name, form=form_id, other=first_file)
            )
    return forms, problems


def called_by(processes: Iterable[Process]) -> frozenset[str]:
    """Return the IDs of the processes that these processes call. A computed ID is returned as its text."""
    return frozenset(
        element.call.process_id.text
        for process in processes
        for element in process.elements.values()
        if element.call is not None
    )


def _can_be_called(process: Process) -> bool:
    """Return whether a process can start without an event.

    A process with no start at all counts as callable, because another rule reports it.
    """
    children = [process.elements[element_id] for element_id in process.children[process.id]]
    starts = [element for element in children if element.kind is ElementKind.START_EVENT]
    has_plain_start = any(not start.events for start in starts) or any(begins_alone(element) for element in children)
    return has_plain_start or not any(triggered_starts(process))


def _check_call(element: Element, file: str, file_by_process: Mapping[str, str], known: Known) -> Iterator[Problem]:
    call = element.call
    if call is None or call.process_id.is_feel or not call.process_id.text.strip():
        return
    process_id = call.process_id.text.strip()
    if process_id in file_by_process or (call.binding != "deployment" and process_id in known.processes):
        return
    yield bundle.UNKNOWN_PROCESS.problem(element_id=element.id, file=file, line=element.line, process=process_id)


def _check_form(element: Element, file: str, forms: frozenset[str]) -> Iterator[Problem]:
    settings = element.user_task
    if settings is None:
        return
    if settings.form_key:
        yield bundle.FORM_KEY.problem(element_id=element.id, file=file, line=element.line, form=settings.form_key)
    if settings.form_binding not in ("latest", "deployment"):
        rule = MISPLACED_SETTING
        value = f"bindingType {settings.form_binding}"
        yield rule.problem(element_id=element.id, file=file, line=element.line, name=value)
    form = (settings.form_id or "").strip()
    if form.startswith("="):
        yield bundle.FORM_ID_EXPRESSION.problem(element_id=element.id, file=file, line=element.line)
    elif form and form not in forms:
        yield bundle.UNKNOWN_FORM.problem(element_id=element.id, file=file, line=element.line, form=form)


def _check_call_cycles(processes: list[Process], file_by_process: Mapping[str, str]) -> Iterator[Problem]:
    """Report processes that call each other in a cycle.

    Processes that call none of the remaining ones are removed repeatedly, which leaves only the cycles and their
    callers.
    """
    calls: dict[str, set[str]] = {}
    callers: dict[str, set[str]] = {}
    for process in processes:
        for element in process.elements.values():
            called = element.call.process_id.text if element.call is not None else ""
            if called in file_by_process:
                calls.setdefault(process.id, set()).add(called)
                callers.setdefault(called, set()).add(process.id)
    waiting = [process.id for process in processes if not calls.get(process.id)]
    while waiting:
        process_id = waiting.pop()
        for caller in callers.pop(process_id, set()):
            calls[caller].discard(process_id)
            if not calls[caller]:
                waiting.append(caller)
    cycle_ids = sorted(process_id for process_id, called in calls.items() if called)
    if cycle_ids:
        yield bundle.CALL_RECURSION.problem(
            element_id=cycle_ids[0], file=file_by_process[cycle_ids[0]], processes=", ".join(cycle_ids)
        )
