"""The nodes from which a process's schedule is forecast, and how long each one takes."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import cache
from typing import Final

from saanphaen.engine import Element, ElementKind, Expression, Variables, walk_from
from saanphaen.workflows.deadlines.impact.context import ScheduleContext
from saanphaen.workflows.deadlines.impact.results import DurationSource
from saanphaen.workflows.deadlines.impact.statutory import AWAITS_RESULT, READS_CUT_OFF, service_task_type
from saanphaen.workflows.processes.cycle_dates import CYCLE_DUE, read_cycle_date
from saanphaen.workflows.processes.lateness import waits_until_due

_MUCH_LATER: Final = dt.timedelta(days=400)
_THROWING: Final = frozenset({ElementKind.SEND_TASK, ElementKind.INTERMEDIATE_THROW_EVENT, ElementKind.END_EVENT})


@dataclass(eq=False, slots=True)
class ScheduleNode:
    """One pass through an element. It starts when all nodes in `after` have ended, or the first of `racing`."""

    process_id: str
    element: Element | None = None
    # The predecessors, each with the ID of its sequence flow, if any.
    after: dict[ScheduleNode, str] = field(default_factory=dict, repr=False)
    racing: list[ScheduleNode] = field(default_factory=list, repr=False)
    cancelled_by: list[ScheduleNode] = field(default_factory=list, repr=False)
    ends_with: ScheduleNode | None = field(default=None, repr=False)  # a later node until which the task stays open
    source: DurationSource | None = None  # None for a node that takes no time and is not listed.
    # Returns the due date for a given start date.
    due: Callable[[dt.date], dt.date | None] = lambda _start: None
    is_fixed: bool = False  # `due` does not depend on the start
    cycle_step: str = ""  # the step of the cycle's calendar on whose date it is due
    # The step of the cycle's calendar that this node fulfils, if any.
    milestone: str = ""
    sent_message: str = ""
    received_message: str = ""
    # Whether a running instance is waiting at this node now.
    is_open: bool = False

    @property
    def key(self) -> tuple[str, str]:
        """The IDs of the process and the element."""
        return self.process_id, self.element.id if self.element else ""

    @property
    def name(self) -> str:
        """The element's name, or else its ID."""
        return (self.element.name or self.element.id) if self.element else ""

    @property
    def is_task(self) -> bool:
        """Whether the node is a task that a person completes."""
        is_work = self.source not in {None, DurationSource.NOTICE}
        return is_work and self.element is not None and self.element.kind is ElementKind.USER_TASK

    def ancestors(self) -> Iterator[ScheduleNode]:
        """Yield the node and everything that it waits for, nearest first."""
        return walk_from([self], lambda node: node.after)


def sent_and_received_message(element: Element) -> tuple[str, str]:
    """Return the names of the message that an element sends and of the one that it receives; either may be empty."""
    message = element.message or next((event.message for event in element.events if event.message), None)
    name = message.name.text if message else ""
    return (name, "") if element.kind in _THROWING else ("", name)


def set_duration(node: ScheduleNode, element: Element, variables: Variables, context: ScheduleContext) -> None:
    """Give a node the due date or timer of its element.

    A task with a period ends on the due date that it gets when it opens. A task with a fixed date ends on that date, or
    on its first working day if it opens later. A task whose date somebody types in later adds no time.
    """
    if element.properties.get("saanphaen:stage") in context.done_earlier or element.kind is ElementKind.START_EVENT:
        return
    rule = next((event.timer.value for event in element.events if event.timer and not waits_until_due(element)), None)
    if element.kind is ElementKind.USER_TASK:
        node.source = DurationSource.UNKNOWN
        rule = element.user_task.due_date if element.user_task else None
        if rule is None and node.key == AWAITS_RESULT and not node.is_open:
            # The wait for the national review lasts until the cycle's date for notifying its result.
            rule = Expression(f"{CYCLE_DUE}notification", is_feel=False)
    elif service_task_type(element) == READS_CUT_OFF:
        # A cluster waits for its member provinces until the cut-off date for their input.
        rule = Expression(f"{CYCLE_DUE}cluster_inputs", is_feel=False)
    elif rule or node.received_message or element.call:
        node.source = DurationSource.UNKNOWN
    if rule is not None:
        _apply_rule(node, element, rule, variables, context)


def _apply_rule(
    node: ScheduleNode, element: Element, rule: Expression, variables: Variables, context: ScheduleContext
) -> None:
    """Set a node's due date function and the source of its duration from a due date or timer expression."""
    for input_mapping in element.inputs:
        context.track_unit_dependency(input_mapping.source, variables, input_mapping.target)
    context.track_unit_dependency(rule, variables)

    @cache
    def due(start: dt.date) -> dt.date | None:
        scope = dict(variables)
        for mapping in element.inputs:
            scope[mapping.target] = context.value(mapping.source, scope, start)
        return context.due(context.value(rule, scope, start), start, {**context.variables, **scope})

    if due(context.start) is None:
        return
    node.due = due
    node.is_fixed = due(context.start) == due(context.start + _MUCH_LATER)
    if not node.is_task:
        node.source = DurationSource.TIMER
        return
    node.source = DurationSource.FIXED_DATE if node.is_fixed else DurationSource.PERIOD
    cycle_date = read_cycle_date(context.value(rule, variables, context.start))
    if cycle_date and cycle_date.distance is None and cycle_date.step in context.deadlines:
        node.cycle_step = cycle_date.step
