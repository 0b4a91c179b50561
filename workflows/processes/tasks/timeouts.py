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

from saanphaen.engine import Element, ElementKind, EngineTables, EventKind, JobKind, JobState, Process
from saanphaen.workflows.processes.lateness import waits_until_due
from saanphaen.workflows.processes.requests.results import RequestResult, result_of_end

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


def find_timeouts(
    read: UnitOfWork, tasks: Sequence[Task], instances: Mapping[str, Instance] | None = None
) -> dict[str, Timeout]:
    """Return the first timeout of each open task that has one, by task ID. Without such timers, no query is needed.

    The timers of callers count too if `instances` holds the tasks' instances and their callers.
    """
    timers = {
        (task.id, instance_id, timer.id): (task, process, timer)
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
        task, process, timer = timers[key]
        # Each item of a repeated step has its own timer, in a part of the state that encloses its task.
        is_of_item = not job.part or f"{job.task_part}.".startswith(f"{job.part}.")
        lacks_due_date = waits_until_due(timer) and task.due_at is None
        if (is_of_item or str(job.instance_id) != task.instance_id) and not lacks_due_date:
            timeouts.setdefault(task.id, _describe(process, timer, job.due_at))
    return timeouts


def _places(read: UnitOfWork, task: Task, instances: Mapping[str, Instance]) -> Iterator[tuple[str, Process, str]]:
    """Yield the instance, process and step of a task, and then those of the calls that led to it."""
    yield task.instance_id, read.deployments.process(task.definition_id), task.element_id
    called = instances.get(task.instance_id)
    while called is not None and (caller := instances.get(called.parent_id or "")) is not None:
        yield caller.id, read.deployments.process(caller.definition_id), called.parent_element_id or ""
        called = caller


def _taking_timers(process: Process, step_id: str) -> Iterator[Element]:
    around = [step_id]
    while around[-1] in process.elements:
        around.append(process.elements[around[-1]].scope)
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


def _describe(process: Process, timer: Element, at: dt.datetime) -> Timeout:
    stop = _next_stop(process, timer)
    result = result_of_end(process, stop) if stop is not None and stop.kind is ElementKind.END_EVENT else None
    next_step = stop.name or "" if stop is not None and stop.user_task is not None else ""
    return Timeout(at, result, next_step)
