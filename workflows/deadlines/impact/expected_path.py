"""Decides which flows of a diagram belong to the expected path, on which nothing is returned or rejected.

The expected path does not follow the flows that leave boundary events.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable
from typing import Final

from saanphaen.engine import (
    Element,
    ElementKind,
    EventKind,
    Expression,
    Process,
    SequenceFlow,
    begins_alone,
    link_targets,
    walk_from,
)
from saanphaen.workflows.deadlines.impact.context import UNKNOWN
from saanphaen.workflows.deadlines.impact.results import NoScheduleReason, NotCalculable
from saanphaen.workflows.processes.definitions import flows_of

_REFUSAL: Final = re.compile(r'[\w.]+\s*=\s*"(return|reject|defer)"')


class ImpactDiagram:
    """A process, with the graph questions that the calculation asks about it."""

    def __init__(self, process: Process) -> None:
        self.process = process
        self._flows = {
            element.id: [
                flow
                for key in element.outgoing
                if (flow := process.flows[key]).target in process.children[element.scope]
            ]
            for element in process.elements.values()
        }
        for source, target in link_targets(process).items():
            self._flows[source].append(SequenceFlow("", source, target))
        # In a built-in process, the conditional flows are the exceptions. These are their sources and conditions.
        self._exceptional_flows = {
            (source, condition) for source, _target, condition in flows_of(process.id) if condition
        }
        writers = Counter(name for element in process.elements.values() for name in output_expressions(element))
        self.ambiguous_variables = {name for name, count in writers.items() if count > 1}
        """The variables that several elements set, so that their value depends on the path."""

    def children(self, scope: str) -> list[Element]:
        """Return the elements directly inside the process or a subprocess."""
        return [self.process.elements[key] for key in self.process.children.get(scope, ())]

    def starts(self, scope: str) -> list[str]:
        """Return the elements with which the process or a subprocess starts."""
        inside = self.children(scope)
        events = [element for element in inside if element.kind is ElementKind.START_EVENT or element.instantiate]
        plain = [element for element in events if not element.events]
        return [element.id for element in [*(plain or events), *filter(begins_alone, inside)]]

    def check(self) -> None:
        """Raise `NotCalculable` if a path breaks off or never ends, because the dates would mislead."""
        if not self.starts(self.process.id):
            raise NotCalculable(NoScheduleReason.BROKEN_PATH)
        for scope in self.process.children:
            kinds = {element.kind for element in self.children(scope)}
            for key in walk_from(self.starts(scope), self._targets):
                element = self.process.elements[key]
                dead_end = not self._flows[key] and element.kind is not ElementKind.END_EVENT
                endless = element.kind is ElementKind.START_EVENT and not self._can_end(key, set())
                if endless or (ElementKind.START_EVENT in kinds and (dead_end or begins_alone(element))):
                    raise NotCalculable(NoScheduleReason.BROKEN_PATH, element.name or element.id)

    def expected_flows(self, element: Element, evaluate: Callable[[Expression], object]) -> list[SequenceFlow]:
        """Return the outgoing flows on the expected path. If a choice stays open, all its forward branches count.

        A condition whose values are known is evaluated. Of the other branches, those for a return, rejection or
        deferral and those that only lead back are left out. A step that depends on the plan's total therefore counts.
        The shipped diagrams follow their usual path, on which the plan is consulted on and approved without amendment.
        """
        flows = self._flows[element.id]
        if len(flows) <= 1 or not self.is_choice(element):
            return flows
        if element.kind is ElementKind.EVENT_BASED_GATEWAY:
            timers = {timer.id for timer in self.timeouts(element)}
            replies = [flow for flow in flows if flow.target not in timers]
            forward = [flow for flow in replies if not self._leads_back(flow)] or replies
            return (
                forward[:1] if self._exceptional_flows else forward
            )  # the shipped diagrams list the usual event first
        possible = []
        certain = False
        for flow in sorted(flows, key=lambda outgoing: outgoing.id == element.default_flow):
            if certain and (flow.id == element.default_flow or element.kind is ElementKind.EXCLUSIVE_GATEWAY):
                break
            value = evaluate(flow.condition) if flow.condition else UNKNOWN
            certain = certain or value is True
            if value is True or (value is UNKNOWN and not self._is_exception(flow)):
                possible.append(flow)
        possible = possible or flows
        if len(possible) == 1:
            return possible
        return [flow for flow in possible if not self._leads_back(flow)] or possible

    def is_choice(self, element: Element) -> bool:
        """Return whether an instance may leave out some of an element's outgoing flows."""
        if element.kind in {ElementKind.EXCLUSIVE_GATEWAY, ElementKind.EVENT_BASED_GATEWAY}:
            return True
        conditional = any(flow.condition for flow in self._flows[element.id])
        return conditional and element.kind is not ElementKind.PARALLEL_GATEWAY

    def timeouts(self, element: Element) -> list[Element]:
        """Return the timers that interrupt an activity, or that end a gateway's wait for a message."""
        is_gateway = element.kind is ElementKind.EVENT_BASED_GATEWAY
        events = [self.process.elements[key] for key in (self._targets(element.id) if is_gateway else element.boundary)]
        timers = [event for event in events if event.event_kind is EventKind.TIMER and event.interrupting]
        return [] if is_gateway and len(timers) == len(events) else timers

    def _targets(self, key: str) -> list[str]:
        return [flow.target for flow in self._flows[key]]

    def _is_exception(self, flow: SequenceFlow) -> bool:
        """Return whether a flow's condition marks an exception, such as a return or rejection."""
        text = " ".join(flow.condition.text.split()) if flow.condition else ""
        return (flow.source, text) in self._exceptional_flows or _REFUSAL.fullmatch(text) is not None

    def _leads_back(self, flow: SequenceFlow) -> bool:
        """Return whether a flow can reach an end only by repeating a part of the shortest path to its source."""
        starts = self.starts(self.process.elements[flow.source].scope)
        previous = dict.fromkeys(starts, "")
        for key in walk_from(starts, self._targets):
            for target in self._targets(key):
                previous.setdefault(target, key)
        return not self._can_end(flow.target, set(walk_from([flow.source], lambda key: [previous.get(key, "")])))

    def _can_end(self, start: str, avoided: set[str]) -> bool:
        """Return whether a path leads from `start` to an end without passing through the `avoided` elements."""

        def following(key: str) -> list[str]:
            return [] if key in avoided else self._targets(key)

        return any(not self._flows[key] for key in walk_from([start], following))


def output_expressions(element: Element) -> dict[str, Expression]:
    """Return the variables that an element's script and output mappings set."""
    script = element.script
    script_results = {script.result_variable: script.expression} if script and script.result_variable else {}
    return script_results | {output.target: output.source for output in element.outputs}
