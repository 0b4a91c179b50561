"""Finds the timer that will take an open task, and what follows when it does.

A timer takes a task if it interrupts the task or a sub-process or call around it, or if it leads straight to an end
that terminates them.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.engine import Element, ElementKind, EngineTables, EventKind, JobKind, JobState, Process, TaskFilter
from saanphaen.workflows.processes.lateness import waits_until_due
from saanphaen.workflows.processes.requests.marks import RequestResult
from saanphaen.workflows.processes.requests.results import result_of_end

if TYPE_CHECKING:
    from saanphaen.engine import Instance, Task, UnitOfWork

_JOBS: Final = EngineTables.jobs.c
_TASKS: Final = EngineTables.tasks.c
_AUTOMATIC: Final = frozenset(
    {
        ElementKind.SERVICE_TASK,
        ElementKind.SCRIPT_TASK,
        ElementKind.SEND_TASK,
        ElementKind.BUSINESS_RULE_TASK,
        ElementKind.INTERMEDIATE_THROW_EVENT,
        ElementKind.EXCLUSIVE_GATEWAY,
    }
)


@dataclass(frozen=True, slots=True)
class Timeout:
    """When a timer takes a task. The end or the task that then follows is known only if no condition chooses it."""

    at: dt.datetime
    result: RequestResult | None
    next_step: str
    other_step: Element | None  #: The parallel step that must be done in time, if it is not the task itself.


def find_timeouts(
    read: UnitOfWork, tasks: Sequence[Task], instances: Mapping[str, Instance] | None = None
) -> dict[str, Timeout]:
    """Return the first timeout of each open task that has one, by task ID. Without such timers, no query is needed.

    The timers of callers count too if `instances` holds the tasks' instances and their callers. The timer of a parallel
    step counts only for a task without one of its own.
    """
    timers = {
        (task.id, instance_id, timer.id): (task, process, timer, other_late_step(process, timer.id, step_id))
        for task in tasks
        if task.ended_at is None
        for instance_id, process, step_id in _places(read, task, instances or {})
        for timer in _taking_timers(process, step_id)
    }
    if not timers:
        return {}
    query = (
        select(_TASKS.id, _TASKS.part.label("task_part"), _JOBS.instance_id, _JOBS.element_id, _JOBS.part, _JOBS.due_at)
        .join_from(EngineTables.jobs, EngineTables.tasks, _TASKS.id.in_({int(key[0]) for key in timers}))
        .where(
            _JOBS.instance_id.in_({int(key[1]) for key in timers}),
            _JOBS.state == str(JobState.WAITING),
            _JOBS.kind == str(JobKind.TIMER),
        )
        .order_by(_JOBS.due_at)
    )
    timeouts: dict[str, Timeout] = {}
    for job in read.session.execute(query):
        if (key := (str(job.id), str(job.instance_id), job.element_id)) not in timers:
            continue
        task, process, timer, other_step = timers[key]
        # Each item of a repeated step has its own timer, in a part of the state that encloses its task.
        is_of_item = not job.part or f"{job.task_part}.".startswith(f"{job.part}.")
        if not is_of_item and str(job.instance_id) == task.instance_id:
            continue
        if waits_until_due(timer) and not _has_due_date(read, task, str(job.instance_id), other_step):
            continue
        earlier = timeouts.get(task.id)
        if earlier is None or (earlier.other_step is not None and other_step is None):
            timeouts[task.id] = _describe(process, timer, job.due_at, other_step)
    return timeouts


def other_late_step(process: Process, timer_id: str, step_id: str) -> Element | None:
    """Return the step to which a timer is attached, unless that is `step_id` or a sub-process around it."""
    timer = process.elements.get(timer_id)
    if timer is None or timer.attached_to is None or timer.attached_to in _with_scopes(process, step_id):
        return None
    return process.elements[timer.attached_to]


def _has_due_date(read: UnitOfWork, task: Task, instance_id: str, other_step: Element | None) -> bool:
    """Return whether the task to which a timer is attached has a due date."""
    if other_step is None:
        return task.due_at is not None
    others = read.tasks.find(TaskFilter(instance_id=instance_id, element_id=other_step.id))
    return any(other.due_at is not None for other in others)


def _with_scopes(process: Process, step_id: str) -> list[str]:
    """Return the IDs of a step, of the sub-processes around it and of its process."""
    around = [step_id]
    while around[-1] in process.elements:
        around.append(process.elements[around[-1]].scope)
    return around


def _places(read: UnitOfWork, task: Task, instances: Mapping[str, Instance]) -> Iterator[tuple[str, Process, str]]:
    """Yield the instance, process and step of a task, and then those of the calls that led to it."""
    yield task.instance_id, read.deployments.process(task.definition_id), task.element_id
    called = instances.get(task.instance_id)
    while called is not None and (caller := instances.get(called.parent_id or "")) is not None:
        yield caller.id, read.deployments.process(caller.definition_id), called.parent_element_id or ""
        called = caller


def _taking_timers(process: Process, step_id: str) -> Iterator[Element]:
    around = _with_scopes(process, step_id)
    for timer in process.elements.values():
        if timer.event_kind is not EventKind.TIMER:
            continue
        handler = process.elements.get(timer.scope) if timer.kind is ElementKind.START_EVENT else None
        interrupted = handler.scope if handler is not None and handler.id not in around else timer.attached_to
        end = _next_stop(process, timer)
        terminates = end is not None and end.event_kind is EventKind.TERMINATE and end.scope in around
        if (timer.interrupting and interrupted in around) or terminates:
            yield timer


def _next_stop(process: Process, timer: Element) -> Element | None:
    """Return the first element after a timer that is not automatic, or None if the path divides before it."""
    element = timer
    for _step in process.elements:  # The number of elements bounds the search.
        if len(element.outgoing) != 1:
            return None
        element = process.elements[process.flows[element.outgoing[0]].target]
        if element.kind not in _AUTOMATIC:
            return element
    return None


def _describe(process: Process, timer: Element, at: dt.datetime, other_step: Element | None) -> Timeout:
    stop = _next_stop(process, timer)
    result = result_of_end(process, stop) if stop is not None and stop.kind is ElementKind.END_EVENT else None
    next_step = stop.name or "" if stop is not None and stop.user_task is not None else ""
    return Timeout(at, result, next_step, other_step)
