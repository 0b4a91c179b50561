"""Finds the conditions whose result is already known, because no step can change their variables first.

A migration preview uses these settled conditions to rule out branches that an instance will not take. `reserved` is the
application's description of protected decision steps, such as approvals.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from functools import cached_property
from typing import Final

from saanphaen.engine.bpmn.model import Element, ElementKind, EventKind, Expression
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.errors import NotFound
from saanphaen.engine.feel import compile_expression
from saanphaen.engine.interpreter.expressions import names_in
from saanphaen.engine.migration.paths import Paths
from saanphaen.engine.migration.positions import TokenPosition
from saanphaen.engine.ports import Reserved

Evaluate = Callable[[Expression], bool | None]
"""Evaluates a condition over an instance's process variables. The result is None if it is neither true nor false."""

_TIME_FUNCTIONS: Final = frozenset({"now", "today"})
_STANDARD_FORM_VARIABLES: Final = ("outcome", "comment")
_EVENTS_WITH_DATA: Final = frozenset({EventKind.MESSAGE, EventKind.SIGNAL, EventKind.ERROR, EventKind.ESCALATION})
_THROWING: Final = frozenset({ElementKind.END_EVENT, ElementKind.INTERMEDIATE_THROW_EVENT})


class SettledConditions:
    """Finds the settled conditions of one version by analysing which elements can write which variables."""

    def __init__(self, paths: Paths, form: Callable[[str], bytes], reserved: Reserved | None) -> None:
        self._paths = paths
        self._process = paths.process
        self._read_form = form
        self._reserved = reserved
        # By element ID, the variables that the element writes, and whether it may write any others.
        self._written: dict[str, tuple[frozenset[str], bool]] = {}
        self._stable_conditions_by_positions: dict[frozenset[TokenPosition], dict[str, Expression]] = {}

    def at(self, positions: frozenset[TokenPosition], evaluate: Evaluate) -> dict[str, bool]:
        """Return the known results of the conditions ahead of an instance, by flow ID."""
        if positions not in self._stable_conditions_by_positions:
            self._stable_conditions_by_positions[positions] = dict(self._stable_conditions(positions))
        results = {
            flow: evaluate(condition) for flow, condition in self._stable_conditions_by_positions[positions].items()
        }
        return {flow: result for flow, result in results.items() if result is not None}

    def _stable_conditions(self, positions: frozenset[TokenPosition]) -> Iterator[tuple[str, Expression]]:
        """Yield the flow ID and condition wherever no step can change the result before it is evaluated."""
        current_ids = {position.element_id for position in positions}
        remaining_ids = self._paths.elements_ahead(positions) | current_ids
        for flow in self._process.flows.values():
            if flow.condition is None or flow.source not in remaining_ids or _depends_on_environment(flow.condition):
                continue
            names = {name.partition(".")[0] for name in names_in(flow.condition)}
            if self._is_local(flow.source, names):
                continue
            outgoing_edges = {(flow.source, target) for target in self._paths.exits[flow.source].possible.values()}
            earlier = (
                remaining_ids
                if self._repeats(flow.source)
                else self._paths.elements_ahead(positions, outgoing_edges) | current_ids
            )
            if not any(self._writes(element_id, names) for element_id in sorted(earlier)):
                yield flow.id, flow.condition

    def _element_and_scopes(self, element_id: str) -> list[Element]:
        """Return an element and the sub-processes that contain it."""
        elements = self._process.elements
        return [
            elements[scope_id]
            for scope_id in walk_from([element_id], lambda inner_id: {elements[inner_id].scope} & elements.keys())
        ]

    def _repeats(self, element_id: str) -> bool:
        """Return whether an element may run more than once, so that the steps after it also come before it."""
        return any(element.id in self._repeated for element in self._element_and_scopes(element_id))

    @cached_property
    def _repeated(self) -> set[str]:
        """The elements in a loop, and those that several tokens can reach without a join."""
        paths = self._paths
        elements = self._process.elements
        repeated_ids: set[str] = set()
        for element in elements.values():
            branches = [
                paths.reachable_from([target])
                for target in (*paths.exits[element.id].possible.values(), *element.boundary)
            ]
            is_repeatable = (
                element.multi_instance or element.standard_loop or element.ad_hoc or element.triggered_by_event
            )
            if is_repeatable or any(element.id in branch for branch in branches):
                repeated_ids.add(element.id)
            forks = len(element.outgoing) > 1 and element.kind is not ElementKind.EXCLUSIVE_GATEWAY
            if not element.interrupting or element.completion_quantity > 1 or (forks and element.id in repeated_ids):
                repeated_ids |= paths.reachable_from([element.id])
            elif forks:
                repeated_ids |= self._elements_after_unjoined_merge(paths.exits[element.id].possible.values())
        return repeated_ids.union(
            *(self._elements_after_unjoined_merge(paths.starts(scope)) for scope in self._process.children)
        )

    def _elements_after_unjoined_merge(self, branches: Collection[str]) -> set[str]:
        """Return the elements that concurrent branches share, unless the branches meet at a joining gateway."""
        elements = self._process.elements
        joining = (ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY)
        reached = [self._paths.reachable_from([start_id]) for start_id in branches]
        shared: set[str] = set()
        for index, branch in enumerate(reached):
            for earlier_branch in reached[:index]:
                shared |= branch & earlier_branch
        unshared = set[str]().union(*reached) - shared
        targets = {target for source in unshared for target in self._paths.exits[source].possible.values()}
        merge_points = shared & {*branches, *targets}
        if len(merge_points) > 1 or any(elements[element_id].kind not in joining for element_id in merge_points):
            return shared
        return set()

    def _is_local(self, element_id: str, names: set[str]) -> bool:
        """Return whether a variable of an enclosing scope may hide the process variable."""
        for element in self._element_and_scopes(element_id):
            local = {*element.data_objects, *(mapping.target.partition(".")[0] for mapping in element.inputs)}
            has_own_data = (
                element.multi_instance or element.standard_loop or element.ad_hoc or element.triggered_by_event
            )
            if names and (has_own_data or names & local):
                return True
        return False

    def written_by(self, element_id: str) -> tuple[frozenset[str], bool]:
        """Return the variables that an element is known to write, and whether it may write any others."""
        element = self._process.elements[element_id]
        if element_id not in self._written:
            # Output mappings hide an element's other results, unless `brings_all` is set.
            results = self._results(element) if element.brings_all or not element.outputs else ()
            paths = (*_declared_outputs(element), *(results or ()))
            self._written[element_id] = (
                frozenset(path.partition(".")[0].strip() for path in paths if path),
                results is None,
            )
        return self._written[element_id]

    def _writes(self, element_id: str, names: set[str]) -> bool:
        """Return whether an element may write one of the named variables.

        An element with output mappings normally writes only their targets. Otherwise a user task with a form is assumed
        to write its fields, `outcome` and `comment`. A user task without a form may write any variable, and a service
        task any that is not protected.
        """
        element = self._process.elements[element_id]
        written, may_write_any = self.written_by(element_id)
        host = self._process.elements[element.attached_to or element_id]
        is_automatic = element.work or (host.work and element.event_kind is EventKind.ERROR)
        if names & written:
            return True
        if not may_write_any:
            return False
        writable_names = names - self._protected if is_automatic else names
        return bool(writable_names)

    @cached_property
    def _protected(self) -> set[str]:
        """The subjects and results of decisions, which an automatic step changes only through an output mapping."""
        if self._reserved is None:
            return set()
        return set(self._reserved.subjects(self._process)).union(*self._reserved.steps(self._process).values())

    def _results(self, element: Element) -> Collection[str] | None:
        """Return the variables that an element's work sets, or None if it can set any."""
        if element.kind is ElementKind.USER_TASK:
            if element.user_task is not None and element.user_task.form_id:
                with suppress(NotFound, KeyError, ValueError, RecursionError):
                    return [
                        *_STANDARD_FORM_VARIABLES,
                        *_form_variables(json.loads(self._read_form(element.user_task.form_id))),
                    ]
            return None
        if computed := element.script or element.decision:
            is_named = computed.result_as != "variables"
            return [computed.result_variable] if computed.result_variable and is_named else None
        catches = element.kind not in _THROWING and any(event.kind in _EVENTS_WITH_DATA for event in element.events)
        calls = element.call is not None and (element.call.propagate_all_child_variables or element.brings_all)
        return None if catches or calls or element.work or element.kind is ElementKind.RECEIVE_TASK else ()


def _depends_on_environment(condition: Expression) -> bool:
    """Return whether a condition reads the time or calls a function of the host, such as its calendar."""
    if not condition.is_feel:
        return False
    compiled = compile_expression(condition.text)
    return bool(compiled.unknown_functions) or any(
        name in _TIME_FUNCTIONS or "working day" in name for name in compiled.may_read
    )


def _declared_outputs(element: Element) -> Iterator[str | None]:
    """Yield the variables that an element's settings name: mapping targets, collections, codes and keys."""
    yield from (mapping.target for mapping in (*element.outputs, *element.keeps))
    yield from (settings.output_collection for settings in (element.multi_instance, element.ad_hoc) if settings)
    yield from (name for event in element.events for name in (event.code_variable, event.message_variable))
    yield from (
        message.any_until for message in (element.message, *(event.message for event in element.events)) if message
    )


def _form_variables(form: object) -> Iterator[str]:
    if isinstance(form, Mapping):
        yield from (str(form[name]) for name in ("key", "path") if form.get(name))
        if isinstance(components := form.get("components"), list):
            yield from (name for component in components for name in _form_variables(component))
