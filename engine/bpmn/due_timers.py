"""Recognises the boundary timers that wait until their task is due. Such a timer needs no time of its own."""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from saanphaen.engine.bpmn.model import Element, EventKind, Expression, Timer, TimerKind

# The interpreter opens every timer with a time. The runtime replaces this one with the task's due time.
_PLACEHOLDER: Final = Timer(TimerKind.DURATION, Expression("P999Y", is_feel=False))


def fires_at_task_due_date(element: Element) -> bool:
    """Return whether a boundary timer fires at its task's due time, even if that time is changed later."""
    return element.attached_to is not None and element.properties.get("saanphaen:at") == "due"


def with_placeholder_time(element: Element) -> Element:
    """Return the element with a time for the interpreter, if it waits for a due date and the file gives it none."""
    if not fires_at_task_due_date(element):
        return element
    events = (
        replace(event, timer=event.timer or _PLACEHOLDER) if event.kind is EventKind.TIMER else event
        for event in element.events
    )
    return replace(element, events=tuple(events))
