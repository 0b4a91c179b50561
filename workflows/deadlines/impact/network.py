"""Unfolds BPMN diagrams into one precedence network without loops, for the critical path method.

Subprocesses, calls and messages become plain edges. Only the expected path is followed, on which nothing is returned or
rejected. A node's `after` maps each predecessor to the ID of the connecting sequence flow, or to "" if there is none.

A loop counts once. A subprocess or call ends with its last branch or its first terminate event. A step with an
interrupting timer ends when the timer fires at the latest, and the normal path continues. A wait for a message ends
when the sender sends the last such message. A cluster waits for its provinces until the cut-off date at most. The
result of a national review by letter arrives on the cycle's notification date.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from graphlib import TopologicalSorter
from typing import Final

from saanphaen.engine import Element, ElementKind, EventKind, Expression, Process, SequenceFlow, Variables
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.deadlines.impact import statutory
from saanphaen.workflows.deadlines.impact.context import UNKNOWN, ScheduleContext
from saanphaen.workflows.deadlines.impact.diagrams import ProcessLibrary
from saanphaen.workflows.deadlines.impact.expected_path import ImpactDiagram, output_expressions
from saanphaen.workflows.deadlines.impact.nodes import ScheduleNode, sent_and_received_message, set_duration
from saanphaen.workflows.deadlines.impact.results import DurationSource, NoScheduleReason, NotCalculable

MAX_NODES: Final = 5_000
MAX_DEPTH: Final = 40

Position = Sequence[tuple[Process, str]]
"""Where an instance waits: the enclosing subprocesses and call activities, outermost first, and then the element."""


@dataclass(frozen=True, slots=True)
class _Scope:
    """A process or subprocess that is being unfolded."""

    diagram: ImpactDiagram
    id: str
    variables: Variables
    position: Position = ()
    enclosing_elements: tuple[tuple[str, str], ...] = ()


class Network:
    """Collects the nodes of one or more processes."""

    def __init__(self, library: ProcessLibrary, context: ScheduleContext) -> None:
        self._library = library
        self._context = context
        self._nodes: list[ScheduleNode] = []
        # The event subprocesses, each with the message that starts it.
        self._listeners: list[tuple[str, _Scope]] = []
        self._diagrams: dict[int, ImpactDiagram] = {}  # by the identity of the process, which the diagram keeps alive

    def add(self, process: Process, position: Position = ()) -> ScheduleNode:
        """Add a process from its start or from a position, and return the node at which it ends."""
        scope = _Scope(self._diagram(process), process.id, self._context.variables, position)
        return self._unfold(scope, self._add_node(scope, None, {}))

    def keep_senders(self, message: str) -> None:
        """Drop everything added so far that does not lead to sending a message."""
        needed = {ancestor for node in self._nodes if node.sent_message == message for ancestor in node.ancestors()}
        self._nodes = [node for node in self._nodes if node in needed]
        for node in self._nodes:
            node.milestone = ""
            node.cancelled_by = []

    def connect_and_sort(self) -> list[ScheduleNode]:
        """Connect receivers to their senders, and return all nodes so that each follows its predecessors."""
        for message, scope in self._listeners:
            if any(node.sent_message == message for node in self._nodes):
                self._unfold(scope, self._add_node(scope, None, {}))
        for receiver in (node for node in self._nodes if node.received_message):
            for sender in self._nodes:
                if sender.sent_message == receiver.received_message and receiver not in sender.ancestors():
                    receiver.after[sender] = ""
                    # The sender now decides the date, so the wait has no duration of its own.
                    receiver.source = None
        return list(TopologicalSorter({node: node.after for node in self._nodes}).static_order())

    def _diagram(self, process: Process) -> ImpactDiagram:
        if id(process) not in self._diagrams:
            self._diagrams[id(process)] = ImpactDiagram(process)
        return self._diagrams[id(process)]

    def _add_node(self, scope: _Scope, element: Element | None, after: dict[ScheduleNode, str]) -> ScheduleNode:
        if len(self._nodes) >= MAX_NODES or len(scope.enclosing_elements) > MAX_DEPTH:
            raise NotCalculable(NoScheduleReason.TOO_LARGE)
        self._nodes.append(ScheduleNode(scope.diagram.process.id, element, after))
        return self._nodes[-1]

    def _unfold(self, scope: _Scope, entry: ScheduleNode) -> ScheduleNode:
        """Add the expected path through a scope, and return the node at which the scope ends."""
        diagram = scope.diagram
        first_index = len(self._nodes)
        owner = diagram.process.elements.get(scope.id)
        one_by_one = owner is not None and owner.ad_hoc is not None and owner.ad_hoc.sequential
        predecessors: dict[str, dict[ScheduleNode, str]] = {}
        # For each element, the flows that undecided gateways must take for it to be reached.
        choices: dict[str, set[str]] = {}
        ends: dict[ScheduleNode, str] = {}
        terminating: list[ScheduleNode] = []
        last = entry
        for element, variables, flows in self._expected_elements(scope):
            position = scope.position if scope.position and scope.position[0][1] == element.id else ()
            after = predecessors.get(element.id, {}) | ({last: ""} if one_by_one else {})
            last = self._add_element(
                replace(scope, variables=variables, position=position), element, after or {entry: ""}
            )
            for flow in flows:
                predecessors.setdefault(flow.target, {})[last] = flow.id
                chosen = {flow.id} if len(flows) > 1 and diagram.is_choice(element) else set()
                chosen |= choices.get(element.id, set())
                choices[flow.target] = choices.get(flow.target, chosen) & chosen
            if not flows:
                ends[last] = ""
            if element.event_kind is EventKind.TERMINATE and not choices.get(element.id):
                terminating.append(last)
        for handler in (child for child in diagram.children(scope.id) if child.triggered_by_event):
            for start in diagram.children(handler.id):
                if start.kind is ElementKind.START_EVENT and (message := sent_and_received_message(start)[1]):
                    self._listeners.append((message, replace(scope, id=handler.id, position=())))
        return self._race(self._add_node(scope, None, ends or {entry: ""}), terminating, first_index)

    def _expected_elements(self, scope: _Scope) -> list[tuple[Element, Variables, list[SequenceFlow]]]:
        """Return a scope's expected elements in order, each with its known variables and forward flows."""
        diagram = scope.diagram
        starts = [scope.position[0][1]] if scope.position else diagram.starts(scope.id)
        seen: dict[str, tuple[Element, Variables, list[SequenceFlow]]] = {}
        finished: dict[str, None] = {}
        stack: list[tuple[str, Variables | None]] = [(key, scope.variables) for key in starts]
        while stack:  # Depth first. An entry without variables marks leaving an element.
            key, variables = stack.pop()
            if variables is None:
                finished[key] = None
            elif key not in seen:
                element = diagram.process.elements[key]
                known = self._assign(variables, output_expressions(element), diagram.ambiguous_variables)
                flows = self._expected_flows(replace(scope, variables=known), element)
                # Drop the flows that loop back to an element that is still being visited.
                flows = [
                    flow
                    for flow in flows
                    if flow.target in finished or (flow.target not in seen and flow.target != key)
                ]
                seen[key] = (element, variables, flows)
                stack += [(key, None), *((flow.target, known) for flow in flows)]
        return [seen[key] for key in reversed(finished)]

    def _expected_flows(self, scope: _Scope, element: Element) -> list[SequenceFlow]:
        flows = scope.diagram.expected_flows(element, lambda condition: self._evaluate_constant(scope, condition))
        elements = scope.diagram.process.elements
        return [
            flow
            for flow in flows
            if sent_and_received_message(elements[flow.target])[1] not in statutory.EXCEPTIONAL_MESSAGES
        ]

    def _add_element(self, scope: _Scope, element: Element, after: dict[ScheduleNode, str]) -> ScheduleNode:
        """Add an element with its repetitions and timeouts, and return its last node."""
        first_index = len(self._nodes)
        entry = last = self._add_node(scope, element, after)
        for pass_variables in self._variables_per_pass(scope, element):
            last = self._add_single_pass(replace(scope, variables={**scope.variables, **pass_variables}), element, last)
        if element.kind is ElementKind.EVENT_BASED_GATEWAY:
            return last
        gateways = [
            node.element for node in after if node.element and node.element.kind is ElementKind.EVENT_BASED_GATEWAY
        ]
        timers = [timer for host in (element, *gateways) for timer in scope.diagram.timeouts(host)]
        if not timers:
            return last
        racing = [last, *(self._add_single_pass(replace(scope, position=()), timer, entry) for timer in timers)]
        return self._race(self._add_node(scope, None, dict.fromkeys(racing, "")), racing, first_index)

    def _race(self, end: ScheduleNode, racing: list[ScheduleNode], first: int) -> ScheduleNode:
        """Let the first of `racing` end a part of the network, and cancel the nodes from index `first` on."""
        end.racing = racing
        if racing:
            for node in self._nodes[first:-1]:
                node.cancelled_by.append(end)
        return end

    def _variables_per_pass(self, scope: _Scope, element: Element) -> list[Variables]:
        """Return the variables of each consecutive pass. Parallel instances, or an unknown number, count as one."""
        multi_instance = element.multi_instance
        size = (multi_instance.input_collection or multi_instance.cardinality) if multi_instance else None
        if multi_instance is None or size is None or scope.position:
            return [{}]
        value = self._evaluate_constant(scope, size)
        items: list[Variables] = [{}]
        if isinstance(value, list):
            items = [{multi_instance.input_element or "": item} for item in value]
        elif isinstance(value, int | Decimal) or (isinstance(value, str) and value.isdecimal()):
            items *= int(max(Decimal(0), min(Decimal(value), Decimal(MAX_NODES))))
        return items if multi_instance.sequential else items[:1]

    def _add_single_pass(self, scope: _Scope, element: Element, previous: ScheduleNode) -> ScheduleNode:
        """Add one pass through an element, and return its last node."""
        if inner := self._inner_scope(scope, element):
            return self._unfold(inner, previous)
        node = self._add_node(scope, element, {previous: ""})
        node.sent_message, node.received_message = sent_and_received_message(element)
        node.milestone = statutory.milestone_of(node.process_id, element)
        node.is_open = bool(scope.position)
        set_duration(node, element, scope.variables, self._context)
        return self._with_notice(scope, node) if node.source and statutory.is_meeting(element) else node

    def _with_notice(self, scope: _Scope, meeting: ScheduleNode) -> ScheduleNode:
        """Return the node at which a meeting ends. Its task opens at once, but cannot end within the notice period."""
        work = ((node, statutory.service_task_type(node.element)) for node in meeting.ancestors() if node.element)
        invitation = next((node for node, kind in work if kind == statutory.SENDS_INVITATION), None)
        if invitation is None:
            return meeting
        period = dt.timedelta(self._context.notice_days)
        notice = self._add_node(scope, meeting.element, {invitation: ""})
        notice.source = DurationSource.NOTICE
        notice.due = lambda start: self._context.days_off.next_working(start + period)
        meeting.ends_with = self._add_node(scope, None, {meeting: "", notice: ""})
        return meeting.ends_with

    def _inner_scope(self, scope: _Scope, element: Element) -> _Scope | None:
        """Return the scope that a subprocess or call activity opens."""
        diagram = scope.diagram
        key = element.id
        position = scope.position[1:]
        element_key = (diagram.process.id, element.id)
        if element.call:
            name = self._evaluate_constant(scope, element.call.process_id)
            if name is UNKNOWN and not position:
                return None
            called = position[0][0] if position else self._library.called_process(element, str(name))
            if called is None or element_key in scope.enclosing_elements:
                raise NotCalculable(NoScheduleReason.UNKNOWN_CALL, element.name or element.id)
            diagram = self._diagram(called)
            key = called.id
        elif not diagram.children(element.id):
            return None
        variables = self._assign(
            scope.variables, {mapping.target: mapping.source for mapping in element.inputs}, diagram.ambiguous_variables
        )
        return _Scope(diagram, key, variables, position, (*scope.enclosing_elements, element_key))

    def _evaluate_constant(self, scope: _Scope, expression: Expression) -> object:
        """Evaluate an expression in advance.

        Built-in processes (`PLANNING_CYCLE_PROCESSES`) assume their service tasks' usual results.
        """
        self._context.track_unit_dependency(expression, scope.variables)
        expected = self._context.expected_results if scope.diagram.process.id in PLANNING_CYCLE_PROCESSES else {}
        return self._context.evaluate_constant(expression, {**scope.variables, **expected})

    def _assign(self, variables: Variables, sources: Mapping[str, Expression], ambiguous: set[str]) -> Variables:
        """Return the known variables after some assignments. A null is a placeholder that a later step fills."""
        known = dict(variables)
        for name, source in sources.items():
            value = UNKNOWN if name in ambiguous or "." in name else self._context.evaluate_constant(source, known)
            if value is UNKNOWN or value is None:
                known.pop(name.partition(".")[0], None)
            else:
                known[name] = value
                self._context.track_unit_dependency(source, known, name)
        return known
