"""Reads from a diagram what happens if a task is late."""

from __future__ import annotations

from dataclasses import dataclass

from saanphaen.engine import Element, EventKind, Process
from saanphaen.workflows.core.calendar.late_choice import IF_LATE, LAPSE, LateChoice, read_late_choice
from saanphaen.workflows.processes.requests.marks import RequestResult, read_mark


@dataclass(frozen=True, slots=True)
class Lapse:
    """The timer that takes a task when it is due, and the end at which the request then lapses."""

    timer: str
    flow: str
    end: str


def waits_until_due(event: Element) -> bool:
    """Return whether an element is a boundary timer that fires when its task is due."""
    return event.event_kind is EventKind.TIMER and event.properties.get("saanphaen:at") == "due"


def due_timers_of(process: Process, task: Element) -> list[Element]:
    """Return the timers that wait until a task is due."""
    return [process.elements[event] for event in task.boundary if waits_until_due(process.elements[event])]


def lapse_of(process: Process, task: Element) -> Lapse | None:
    """Return how a request lapses at a task, if it does."""
    for timer in due_timers_of(process, task):
        if timer.interrupting and len(timer.outgoing) == 1:
            flow = process.flows[timer.outgoing[0]]
            end = process.elements.get(flow.target)
            if end is not None and read_mark(end) is RequestResult.LAPSED:
                return Lapse(timer.id, flow.id, end.id)
    return None


def drawn_due_timers_of(process: Process, task: Element) -> list[Element]:
    """Return the timers that wait until a task is due, and do something else than let the request lapse."""
    lapse = lapse_of(process, task)
    return [timer for timer in due_timers_of(process, task) if lapse is None or timer.id != lapse.timer]


def late_choice_of(process: Process, task: Element) -> LateChoice:
    """Return what happens if a task is late."""
    return LAPSE if lapse_of(process, task) else read_late_choice(task.properties.get(IF_LATE, ""))
