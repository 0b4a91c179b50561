"""Reads from the engine what the process instance of a record waits for.

A `Binding` links a feature's database record to that instance, which is called a case. The steps that the feature
relies on have an action. Steps that an office has added to the diagram have none.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Container, Iterator, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from saanphaen.engine import Actor, ElementKind, Instance, InstanceState, JobKind, Task, TaskFilter, UnitOfWork
from saanphaen.workflows.processes.bindings.binding import Binding, Record
from saanphaen.workflows.processes.bindings.missing_steps import STEP_MISSING, answers_of, missing_step_in
from saanphaen.workflows.processes.contracts import Action, Contract

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process

_MAX_TASKS: Final = 500
_MAX_DECISIONS: Final = 50


@dataclass(frozen=True, slots=True)
class OpenStep:
    """A step at which a case waits: a task, a timer, a message or automatic work."""

    name: str  #: The name in the diagram, untranslated.
    action: Action | None
    due_at: dt.datetime | None = None
    task: Task | None = None
    is_timer: bool = False
    next_name: str = ""  #: The step that a timer leads to.
    is_blocked: bool = False  #: Whether the case is suspended, or lacks a step that this one needs.

    def is_for(self, actor: Actor) -> bool:
        """Return whether the task can be completed and is assigned to the actor or offered to the actor's position."""
        task = self.task
        if task is None or self.is_blocked:
            return False
        return task.assignee == actor.id or task.is_offered_to(actor.id, actor.groups)


@dataclass(frozen=True, slots=True)
class Waiting:
    """The steps for which a case is waiting. The default describes a case that has ended or never began."""

    steps: Sequence[OpenStep] = ()  #: The open tasks or, if there are none, the other waits. The earliest is first.
    is_running: bool = False
    is_suspended: bool = False
    has_incident: bool = False
    missing_steps: Sequence[str] = ()  #: The names of the steps that incidents report as missing.

    def open_step(self, action: Action) -> OpenStep | None:
        """Return the open step that has an action, unless it is blocked."""
        return next((step for step in self.steps if step.action == action and not step.is_blocked), None)

    def may_complete(self, action: Action, actor: Actor) -> bool:
        """Return whether a person may complete the step of an action now."""
        return any(step.action == action and step.is_for(actor) for step in self.steps)


@dataclass(frozen=True, slots=True)
class AddedDecision:
    """A decision at a step that the office added. A feature's own decisions are part of its record instead."""

    step_name: str
    outcome: str
    comment: str
    person: str
    at: dt.datetime
    is_latest: bool  #: Whether no task of the case has been completed since.


def added_decisions(
    read: UnitOfWork, binding: Binding[Record], record: Record, waiting: Waiting
) -> list[AddedDecision]:
    """Return the latest decisions at added steps, oldest first, without those that were undone."""
    instance_id = binding.instance_id(record)
    if not instance_id:
        return []
    entries = read.history.latest(instance_id, limit=_MAX_DECISIONS, kinds=("task_completed",))
    last_of_task = {entry.details.get("task"): entry for entry in sorted(entries, key=lambda entry: entry.seq)}
    # A task that is open again was reopened, so its decision no longer counts.
    for step in waiting.steps:
        if step.task is not None:
            last_of_task.pop(step.task.id, None)
    # The IDs of the shipped steps rule out most entries, so the diagram is seldom loaded.
    shipped = {action.step for action in binding.contract.actions}
    decided = [
        entry for entry in last_of_task.values() if entry.element_id not in shipped and answers_of(entry).get("outcome")
    ]
    if not decided:
        return []
    process = read.deployments.process(read.instances.get_many([instance_id])[instance_id].definition_id)
    newest = max(entry.seq for entry in last_of_task.values())
    decisions: list[AddedDecision] = []
    for entry in decided:
        element = process.elements.get(entry.element_id or "")
        # Only the diagram shows whether an office has given an action to a step with another ID.
        if element and binding.contract.action_at(process, element.id) is None:
            answers = answers_of(entry)
            decisions.append(
                AddedDecision(
                    step_name=element.name or "",
                    outcome=str(answers["outcome"]),
                    comment=str(answers.get("comment") or ""),
                    person=entry.actor,
                    at=entry.at,
                    is_latest=entry.seq == newest,
                )
            )
    return decisions


def load_waiting_states(read: UnitOfWork, binding: Binding[Record], records: Sequence[Record]) -> list[Waiting]:
    """Return what each record waits for. Only a case without a task, or with an incident, costs its own queries."""
    ids = [binding.instance_id(record) for record in records]
    instances = read.instances.get_many([key for key in ids if key]) if any(ids) else {}
    running = [instance.id for instance in instances.values() if instance.ended_at is None]
    tasks: defaultdict[str, list[Task]] = defaultdict(list)
    for task in read.tasks.find(TaskFilter(instance_ids=running), limit=_MAX_TASKS) if running else ():
        tasks[task.instance_id].append(task)
    return [
        _waiting(read, binding.contract, instances[key], tasks[key]) if key in instances else Waiting() for key in ids
    ]


def _waiting(read: UnitOfWork, contract: Contract, instance: Instance, tasks: Sequence[Task]) -> Waiting:
    incidents = read.incidents.find(instance_id=instance.id) if instance.has_incident else []
    missing = [incident for incident in incidents if incident.code == STEP_MISSING]
    names = list(dict.fromkeys(missing_step_in(incident.message) for incident in missing))
    if instance.ended_at is not None:
        return Waiting(has_incident=bool(incidents), missing_steps=names)
    process = read.deployments.process(instance.definition_id)
    is_suspended = instance.state is InstanceState.SUSPENDED
    blocked = {incident.element_id for incident in missing}
    steps = [
        OpenStep(
            name=task.name,
            action=contract.action_at(process, task.element_id),
            due_at=task.due_at,
            task=task,
            is_blocked=is_suspended or task.element_id in blocked,
        )
        for task in tasks
    ]
    if not steps:
        steps = list(_other_steps(read, contract, instance, process))
    steps.sort(key=lambda step: (step.due_at is None, step.due_at or read.now))
    return Waiting(steps, is_running=True, is_suspended=is_suspended, has_incident=bool(incidents), missing_steps=names)


def _other_steps(read: UnitOfWork, contract: Contract, instance: Instance, process: Process) -> Iterator[OpenStep]:
    """Yield the waits that are not tasks."""
    timers = {job.element_id: job.due_at for job in read.jobs.find(instance_id=instance.id, kind=JobKind.TIMER)}
    token_positions = [token.element_id for token in read.instances.tokens(instance.id)]
    for element in _awaited_elements(process, token_positions, timers):
        if not _is_gateway(element):
            yield OpenStep(
                name=element.name or "",
                action=contract.action_at(process, element.id),
                due_at=timers.get(element.id),
                is_timer=element.id in timers,
                next_name=_next_name(process, element) if element.id in timers else "",
                is_blocked=instance.state is InstanceState.SUSPENDED,
            )


def _awaited_elements(
    process: Process, token_positions: Sequence[str], timers: Container[str | None]
) -> Iterator[Element]:
    """Yield the elements at which the tokens wait.

    The events after an event-based gateway are alternatives, so they count as one wait at that gateway. Its timers
    stand for that wait, because they show how long it can last. If it has none, all its events do.
    """
    gateways = [step for step in process.elements.values() if step.kind is ElementKind.EVENT_BASED_GATEWAY]
    gateway_of_event = {event.id: gateway.id for gateway in gateways for event in _following(process, gateway)}
    for element_id in dict.fromkeys(gateway_of_event.get(position, position) for position in token_positions):
        element = process.elements[element_id]
        if element.kind is ElementKind.EVENT_BASED_GATEWAY:
            events = _following(process, element)
            yield from [event for event in events if event.id in timers] or events
        else:
            yield element


def _following(process: Process, element: Element) -> list[Element]:
    return [process.elements[process.flows[flow].target] for flow in element.outgoing]


def _is_gateway(element: Element) -> bool:
    return element.kind.endswith("Gateway")


def _next_name(process: Process, timer: Element) -> str:
    """Return the name of the step that certainly follows a timer, or an empty string."""
    element = timer
    for _ in process.elements:  # bounds a loop of gateways
        if len(element.outgoing) != 1:
            break
        (element,) = _following(process, element)
        if not _is_gateway(element):
            return (element.name or "") if element.outgoing else ""
    return ""
