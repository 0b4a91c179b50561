"""Describes each element of a process with its neighbours and the variables that it reads and writes.

This module is part of the search that simulates a process to find where an instance can get stuck. A `Node` is a parsed
FEEL expression, and a `Symbol` stands for a value that is known only at run time. An outcome is the choice with which a
user completes a task, such as approve or return.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Final

from saanphaen.engine.bpmn.links import link_targets
from saanphaen.engine.bpmn.model import Element, ElementKind, EventDefinition, EventKind, Process
from saanphaen.engine.bpmn.starts import awaited_events
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.feel.tree import Node
from saanphaen.engine.validation.coverage import Forms
from saanphaen.engine.validation.dead_joins import check_dead_joins
from saanphaen.engine.validation.reachability import entry_element_ids
from saanphaen.engine.validation.report import ProblemCollector
from saanphaen.engine.validation.stuck.fields import SymbolicField, symbolic_fields
from saanphaen.engine.validation.stuck.symbols import TRUE, Symbol, parse_condition, parse_expression, variables_in

# A target variable, and the expression that it is set to.
Assignment = tuple[str, Node]
THROWN_EVENT_KINDS: Final = frozenset({EventKind.ERROR, EventKind.ESCALATION, EventKind.CANCEL})
_SENT_EVENT_KINDS: Final = frozenset({EventKind.MESSAGE, EventKind.SIGNAL})
_THROWING_ELEMENT_KINDS: Final = frozenset({ElementKind.END_EVENT, ElementKind.INTERMEDIATE_THROW_EVENT})
_GATEWAYS_WITH_CONDITIONS: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})
_EXCLUSIVE: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.EVENT_BASED_GATEWAY})
_JOINS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY, ElementKind.COMPLEX_GATEWAY})


@dataclass(frozen=True, slots=True)
class ProcessSource:
    """A process version with its forms and the versions that it calls. Sources are compared by content."""

    content_hash: str
    process: Process = field(compare=False)
    forms: Forms = field(compare=False)
    # The called processes, by the ID of their call activity.
    calls: tuple[tuple[str, ProcessSource], ...] = ()
    tables: tuple[tuple[str, Node], ...] = ()  #: The expressions of the decisions that it is known to use, by ID.
    lost_flows: frozenset[str] = frozenset()  # The elements that only lost flows since the previous version.


def root_variable(target: str) -> str:
    """Return the variable of a target such as `review.outcome`."""
    return target.partition(".")[0].strip()


class Graph:
    """The steps of one process."""

    def __init__(self, source: ProcessSource, built: dict[ProcessSource, Graph]) -> None:
        """Build the graphs of this process and of the processes that it calls, and add them to `built`."""
        self.process = source.process
        self.tables = dict(source.tables)
        self.lost_flows = source.lost_flows
        self.links = link_targets(self.process)
        calls = {name: built.get(called) or Graph(called, built) for name, called in source.calls}
        self.steps: Mapping[str, Step] = {
            name: Step(self, element, source.forms, calls.get(name)) for name, element in self.process.elements.items()
        }
        built[source] = self

    def children(self, scope: str) -> list[Step]:
        """Return the steps directly inside the process or a sub-process."""
        return [self.steps[name] for name in self.process.children.get(scope, ())]

    @cached_property
    def form_only_variables(self) -> frozenset[str]:
        """The variables that only forms set."""
        computed = {name for step in self.steps.values() for name in step.written_variables - step.form_variables}
        return frozenset(name for step in self.steps.values() for name in step.form_variables) - computed

    @cached_property
    def dead_joins(self) -> frozenset[str | None]:
        """The IDs of the parallel joins that validation warns about."""
        report = ProblemCollector("")
        check_dead_joins(self.process, report)
        return frozenset(problem.element_id for problem in report.problems)

    @cached_property
    def background_steps(self) -> list[Step]:
        """The compensation handlers and event sub-processes that the process itself starts beside its flow."""
        return [
            step
            for step in self.steps.values()
            if step.element.for_compensation
            or any(start.is_triggered_internally and not start.element.interrupting for start in step.trigger_events)
        ]


class Step:
    """One element of a process."""

    def __init__(self, graph: Graph, element: Element, forms: Forms, called: Graph | None) -> None:
        self.graph = graph
        self.element = element
        self.called = called
        self.id = element.id
        # Identifies the step across processes.
        self.key = f"{graph.process.id} {element.id}"
        form = forms.get((element.user_task.form_id or "").strip()) if element.user_task else None
        self.has_form = form is not None
        self.fields: list[SymbolicField] = list(symbolic_fields(form or {}, self.key))
        self.throws = element.events if element.kind in _THROWING_ELEMENT_KINDS else ()
        self.catches = () if element.kind in _THROWING_ELEMENT_KINDS else awaited_events(element)
        self.is_join = element.kind in _JOINS and len(element.incoming) > 1
        # The outgoing flows except the default. `conditions` is in the same order.
        self.flows = [flow for flow in element.outgoing if flow != element.default_flow]
        self.conditions = [parse_condition(graph.process.flows[flow].condition) for flow in self.flows]
        self.is_unconditional = not self.flows or (len(element.outgoing) == 1 and self.conditions == [TRUE])
        self.inputs = list(self._inputs())
        self.results = list(self._results())
        self.outputs = [(mapping.target, parse_expression(mapping.source)) for mapping in element.outputs]
        # Whether all results become variables, and not only those that the output mappings name.
        self.exports_results = element.brings_all or not element.outputs
        self._flows_before: dict[tuple[Step, bool], set[str]] = {}

    def _inputs(self) -> Iterator[Assignment]:
        element = self.element
        if element.multi_instance and (item := element.multi_instance.input_element):
            yield item, Symbol(item, writer=self.key)
        yield from ((name, parse_expression(value)) for name, value in element.data_objects.items())
        yield from ((mapping.target, parse_expression(mapping.source)) for mapping in element.inputs)

    def _results(self) -> Iterator[Assignment]:
        script = self.element.script
        decision = self.element.decision
        if script and script.result_variable:
            yield script.result_variable, parse_expression(script.expression)
        names = [name for event in self.catches for name in (event.code_variable, event.message_variable)]
        if decision and decision.result_variable:
            is_plain = not (decision.result_as or decision.decision_id.is_feel or decision.version_tag)
            table = self.graph.tables.get(decision.decision_id.text) if is_plain else None
            yield decision.result_variable, table or Symbol(decision.result_variable, writer=self.key)
        yield from ((name, Symbol(name, writer=self.key)) for name in names if name)

    def target(self, flow: str) -> Step:
        """Return the step that a flow leads to."""
        return self.graph.steps[self.graph.process.flows[flow].target]

    def fields_for(self, variables: frozenset[str]) -> list[SymbolicField]:
        """Return the form fields that can affect these variables."""
        if not self.fields:
            return []
        keys = set(variables if self.exports_results else ())
        keys.update(*(variables_in(value) for target, value in self.outputs if root_variable(target) in variables))
        keys.update(*(variables_in(test) for form_field in self.fields for test in form_field.hidden_if))
        return [form_field for form_field in self.fields if form_field.symbol.name in keys & variables]

    def flows_before(self, join: Step, *, with_boundary_events: bool = True) -> set[str]:
        """Return the flows that a token here can reach without passing a join, with or without boundary events."""

        def following(step: Step) -> list[Step]:
            return [
                after
                for after in (*step.targets, *(step.boundaries if with_boundary_events else ()))
                if after is not join
            ]

        if (join, with_boundary_events) not in self._flows_before:
            flows = {flow for step in walk_from([self], following) for flow in step.element.outgoing}
            self._flows_before[join, with_boundary_events] = flows
        return self._flows_before[join, with_boundary_events]

    @cached_property
    def boundaries(self) -> list[Step]:
        """The boundary events that can send a token."""
        events = (self.graph.steps[name] for name in self.element.boundary)
        return [event for event in events if event.element.event_kind is not EventKind.COMPENSATE]

    @cached_property
    def targets(self) -> list[Step]:
        """The steps that follow when this one completes."""
        link = self.graph.links.get(self.id)
        return [self.graph.steps[link]] if link else [self.target(flow) for flow in self.element.outgoing]

    @cached_property
    def reachable_steps(self) -> frozenset[Step]:
        """This step and all steps of its scope that a token can reach from it."""
        return frozenset(walk_from([self], lambda step: (*step.targets, *step.boundaries)))

    @cached_property
    def is_in_loop(self) -> bool:
        """Whether a token can return to this step."""
        return any(self in after.reachable_steps for after in (*self.targets, *self.boundaries))

    @cached_property
    def has_concurrent_inputs(self) -> bool:
        """Whether anything can send two tokens towards this step."""
        graph = self.graph
        scope = self.element.scope
        groups = [[graph.steps[name] for name in entry_element_ids(graph.process, scope)]]
        for split in graph.children(scope):
            element = split.element
            chooses = element.kind in _EXCLUSIVE and element.event_gateway_type != "Parallel"
            non_interrupting = [event for event in split.boundaries if not event.element.interrupting]
            # A non-interrupting event counts twice, because it can fire more than once.
            groups.append([] if chooses else split.targets * element.completion_quantity + non_interrupting * 2)
        return any(sum(self in step.reachable_steps for step in group) > 1 for group in groups if len(group) > 1)

    @property
    def never_joins(self) -> bool:
        """Whether the flows alone show that this parallel join never continues, whatever the data is."""
        return not self.has_concurrent_inputs or self.id in self.graph.dead_joins

    @cached_property
    def body(self) -> list[Step]:
        """The steps directly inside a sub-process or called process."""
        return self.called.children(self.called.process.id) if self.called else self.graph.children(self.id)

    @cached_property
    def self_and_descendants(self) -> list[Step]:
        """This step and all steps inside it, at any depth."""
        return list(walk_from([self], lambda step: step.body))

    @cached_property
    def trigger_events(self) -> list[Step]:
        """The start events of an event sub-process."""
        body = self.body if self.element.triggered_by_event else ()
        return [step for step in body if step.element.kind is ElementKind.START_EVENT]

    @cached_property
    def can_end(self) -> bool:
        """Whether any flows lead from here to an end."""
        return any(not step.targets or step.aborts for step in self.reachable_steps)

    @cached_property
    def aborts(self) -> bool:
        """Whether this step may end its scope while other tokens are still in it."""
        thrown = any(event.kind in THROWN_EVENT_KINDS for step in self.self_and_descendants for event in step.throws)
        return thrown or any(event.kind is EventKind.TERMINATE for event in self.throws)

    @cached_property
    def can_abort(self) -> bool:
        """Whether a token here can reach a step that `aborts`."""
        return any(step.aborts for step in self.reachable_steps)

    @cached_property
    def is_triggered_internally(self) -> bool:
        """Whether other parts of the process determine if this event occurs."""
        if any(event.kind in (EventKind.CONDITIONAL, EventKind.ESCALATION) for event in self.catches):
            return True
        names = {_trigger_key(event) for event in self.catches if event.kind in _SENT_EVENT_KINDS}
        for step in self.graph.steps.values() if names else ():
            is_sender = step.element.kind is ElementKind.SEND_TASK
            sent = [EventDefinition(EventKind.MESSAGE, message=step.element.message)] if is_sender else step.throws
            shared = [event for event in step.catches if event.kind is EventKind.SIGNAL and step is not self]
            if not names.isdisjoint(map(_trigger_key, (*sent, *shared))):
                return True
        return False

    @cached_property
    def wait_rank(self) -> int:
        """0 if the step runs at once, 1 if it waits for a person or event, 2 if it may wait for another token."""
        if self.element.kind in (ElementKind.START_EVENT, ElementKind.BOUNDARY_EVENT):
            return 0
        if self.element.kind is ElementKind.EVENT_BASED_GATEWAY:
            return 2 if any(step.is_triggered_internally for step in self.targets) else 1
        waits = bool(self.catches or self.element.call) or self.element.kind is ElementKind.USER_TASK
        return max([waits + self.is_triggered_internally, *(step.wait_rank for step in self.body)])

    @cached_property
    def has_undeclared_results(self) -> bool:
        """Whether the step may return variables that the diagram does not name."""
        element = self.element
        return bool(
            element.work
            or (element.call and not self.called)
            or (element.kind is ElementKind.USER_TASK and not self.has_form)
            or any(settings and settings.result_as == "variables" for settings in (element.script, element.decision))
            or any(event.kind in _SENT_EVENT_KINDS | THROWN_EVENT_KINDS for event in self.catches)
        )

    @cached_property
    def changes_no_variables(self) -> bool:
        """Whether the step leaves all variables as they are, as most gateways and events do."""
        element = self.element
        assigns = self.inputs or self.fields or self.results or self.outputs or self.has_undeclared_results
        return not (assigns or element.call or element.multi_instance or element.standard_loop or element.ad_hoc)

    @cached_property
    def output_collection(self) -> str:
        """The variable that collects the results of a repeated activity, if there is one."""
        repeated = self.element.multi_instance or self.element.ad_hoc
        return root_variable(repeated.output_collection or "") if repeated else ""

    @cached_property
    def written_variables(self) -> frozenset[str]:
        """The variables that the step itself is known to set."""
        names = [target for target, _value in self.outputs]
        if self.exports_results:
            names += [
                *(form_field.symbol.name for form_field in self.fields),
                *(target for target, _value in self.results),
            ]
        return frozenset(map(root_variable, filter(None, [*names, self.output_collection])))

    @cached_property
    def all_written_variables(self) -> frozenset[str]:
        """The variables of this process that the step or any step inside it sets."""
        call = self.element.call
        is_shared = call is None or (call.propagate_all_child_variables and self.exports_results)
        return self.written_variables.union(*(step.all_written_variables for step in self.body if is_shared))

    @cached_property
    def form_variables(self) -> frozenset[str]:
        """The variables that the step sets from its form."""
        return self._variables_set_from_fields({form_field.symbol.name for form_field in self.fields})

    @cached_property
    def outcome_variables(self) -> frozenset[str]:
        """The variables that the step sets from the outcome of its form."""
        return self._variables_set_from_fields(
            {form_field.symbol.name for form_field in self.fields if form_field.symbol.is_outcome}
        )

    def _variables_set_from_fields(self, keys: set[str]) -> frozenset[str]:
        mapped = (root_variable(target) for target, value in self.outputs if keys & variables_in(value))
        return frozenset(mapped).union(keys if self.exports_results else ())

    @cached_property
    def exit_test(self) -> tuple[Node, bool] | None:
        """The condition of a conditional event or unlimited loop, and its value when the token leaves."""
        loop = self.element.standard_loop
        if loop and loop.condition and loop.maximum is None:
            return parse_condition(loop.condition), False
        if len(self.catches) == 1 and self.catches[0].condition:
            return parse_condition(self.catches[0].condition), True
        return None

    @cached_property
    def tested_variables(self) -> frozenset[str]:
        """The variables that decide whether and where a token leaves."""
        tests = [*self.conditions, self.exit_test[0]] if self.exit_test else self.conditions
        return frozenset(name for test in tests for name in variables_in(test))

    @cached_property
    def tests_volatile_variables(self) -> bool:
        """Whether a tested variable can change at a time that the search does not model."""
        return any(
            self.tested_variables & side.all_written_variables and self not in side.self_and_descendants
            for side in self.graph.background_steps
        )

    @cached_property
    def expects_other_cases(self) -> bool:
        """Whether the conditions are known to be incomplete: a flow was deleted, or a gateway has only one."""
        return self.id in self.graph.lost_flows or (
            self.element.kind in _GATEWAYS_WITH_CONDITIONS and len(self.element.outgoing) == 1
        )


def _trigger_key(event: EventDefinition) -> object:
    return event.kind, event.message.name if event.message else event.name
