"""Opens an incident when a case lacks a step that its record needs, as under an older diagram.

A case is the process instance that a `Binding` links to a database record. An action is the stable name by which a
feature refers to a step, and the binding's contract says which actions are required.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Final

from saanphaen.engine import HistoryEntry, Incident, Instance, InstanceState, UnitOfWork
from saanphaen.workflows.processes.bindings.binding import Binding
from saanphaen.workflows.processes.contracts import APPROVE, Action, Required

STEP_MISSING: Final = "step_missing"
_STEP_NAME_IN_MESSAGE: Final = re.compile("has not passed the step “(.+)”")
_MAX_ENTRIES: Final = 1_000


def missing_step_message(name: str) -> str:
    """Return the message of the incident. `missing_step_in` reads the name from it."""
    return f"This case has not passed the step “{name}”, which its record needs."


def missing_step_in(message: str) -> str:
    """Return the name of the step that an incident's message reports as missing."""
    match = _STEP_NAME_IN_MESSAGE.search(message)
    return match[1] if match else ""


def report_missing_steps(uow: UnitOfWork, binding: Binding[Any], record: object) -> None:
    """Make the open incidents of a record's instance agree with the steps that it lacks."""
    instance_id = binding.instance_id(record)
    instance = uow.instances.get_many([instance_id])[instance_id]
    lacking = (
        _find_blocked_steps(uow, binding, record)
        if instance.ended_at is None
        else _find_skipped_actions(uow, binding, instance)
    )
    needed_incidents = {(step, missing_step_message(binding.contract.title(action))) for step, action in lacking}
    for incident in uow.incidents.find(instance_id=instance_id) if instance.has_incident else ():
        reported = incident.element_id, incident.message
        if reported in needed_incidents:
            needed_incidents.remove(reported)
        elif incident.code == STEP_MISSING:
            uow.incidents.resolve(incident.id)
    for step, message in sorted(needed_incidents, key=str):
        uow.incidents.open(instance_id, code=STEP_MISSING, message=message, element_id=step)


def running_records(
    read: UnitOfWork, bindings: Iterable[Binding[Any]], instance_id: str
) -> Iterator[tuple[Binding[Any], object]]:
    """Yield the record of a case that has not ended, with its binding."""
    instance = read.instances.get_many([instance_id])[instance_id]
    for binding in bindings if instance.ended_at is None else ():
        if binding.contract.process_id == instance.process_id and (record := binding.find(read.session, instance_id)):
            yield binding, record


def blocks_task(read: UnitOfWork, bindings: Iterable[Binding[Any]], incident: Incident) -> bool:
    """Return whether an incident reports a missing step without which an open task still cannot be completed."""
    if incident.code != STEP_MISSING or incident.instance_id is None:
        return False
    return any(
        (step, missing_step_message(binding.contract.title(action))) == (incident.element_id, incident.message)
        for binding, record in running_records(read, bindings, incident.instance_id)
        for step, action in _find_blocked_steps(read, binding, record)
    )


def _find_blocked_steps(uow: UnitOfWork, binding: Binding[Any], record: object) -> Iterator[tuple[str | None, Action]]:
    """Yield each open step that cannot be completed, with the action that should have come before it."""
    for task in binding.open_tasks(uow, record):
        action = binding.action_of(uow, task)
        if (
            action
            and binding.missing_prerequisite
            and (missing := binding.missing_prerequisite(uow.session, record, action))
        ):
            yield task.element_id, missing


def _find_skipped_actions(
    uow: UnitOfWork, binding: Binding[Any], instance: Instance
) -> Iterator[tuple[str | None, Action]]:
    """Yield the actions without which a case has ended, although nobody refused, interrupted or repaired it."""
    required = [
        requirement.action
        for requirement in binding.contract.requirements
        if isinstance(requirement, Required) and requirement.to_finish and requirement.after is None
    ]
    if not required or instance.state is not InstanceState.COMPLETED:
        return
    entries = uow.history.latest(instance.id, limit=_MAX_ENTRIES)
    process = uow.deployments.process(instance.definition_id)
    entered = (entry.element_id for entry in entries if entry.element_id)
    done = {binding.contract.action_at(process, step) for step in entered}
    if not any(map(_ends_early, entries)):
        yield from ((None, action) for action in required if action not in done)


def answers_of(entry: HistoryEntry) -> Mapping[str, object]:
    """Return the answers, the outcome and the comment in the audit entry of a completed task."""
    variables = entry.details.get("variables")
    return {**(variables if isinstance(variables, dict) else {}), **entry.details}


def _ends_early(entry: HistoryEntry) -> bool:
    outcome = answers_of(entry).get("outcome")
    return entry.kind == "task_cancelled" or (entry.kind == "task_completed" and outcome not in (None, APPROVE))
