"""Finds the approvals that lie behind an instance although it has not done them.

An approval is a user task, or a call activity whose process has one. An automatic step is treated like one,
because nothing else would show that its work is missing, or that a variable which it was to change has its old value.

The instance's *way* is what it would have passed if it had always run on the version. The history decides each choice
that the instance has already made in the same form, and the variables decide the others. If neither can tell, the
approval counts as passed, so somebody is asked.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from functools import cached_property
from typing import Final, NamedTuple

from saanphaen.engine.bpmn.model import Element, ElementKind, Expression, Process, SequenceFlow
from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.interpreter.expressions import names_in
from saanphaen.engine.migration.paths import exits_of
from saanphaen.engine.migration.positions import TokenPosition
from saanphaen.engine.migration.settled_conditions import Evaluate
from saanphaen.engine.migration.version_analysis import VersionAnalysis

JOINS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})
_AUTOMATIC_STEPS: Final = frozenset(
    {
        ElementKind.SERVICE_TASK,
        ElementKind.SEND_TASK,
        ElementKind.SCRIPT_TASK,
        ElementKind.BUSINESS_RULE_TASK,
        ElementKind.CALL_ACTIVITY,
    }
)
_SINGLE_CHOICES: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.EVENT_BASED_GATEWAY})


class Past(NamedTuple):
    """What an instance has done, by the IDs of the version on which it ran."""

    process: Process
    visited: Collection[str]
    taken_flows: Mapping[str, int]  # The position in the history at which each flow was last taken.
    partly_finished: Collection[str]  # The running multi-instance steps that have finished some of their items.


class Way:
    """The way of one instance through one version. `origins` has the ID in the past of each element that has one."""

    def __init__(
        self,
        version: VersionAnalysis,
        positions: frozenset[TokenPosition],
        past: Past,
        origins: Mapping[str, str],
        evaluate: Evaluate,
    ) -> None:
        self._version = version
        self._paths = version.paths
        self._elements = version.process.elements
        self._positions = positions
        self._past = past
        self._origins = origins
        self._evaluate = evaluate
        self._visited = {element_id for element_id, origin in origins.items() if origin in past.visited}
        self._current = {position.element_id for position in positions}
        running = {position.element_id for position in positions if position.started}
        self._partly_finished = {step for step in running if origins.get(step) in past.partly_finished}

    def passed_approvals(self) -> list[str]:
        """Return the approvals that the instance has passed without doing them, earliest first."""
        paths = self._paths
        if not self._undone and not self._undone_work:
            return []
        ahead = self._ahead(self._positions)
        # In a repeated sub-process, one iteration may be past an approval that another has yet to reach.
        iterations = [position for position in self._positions if self._is_repeated(position.element_id)]
        passed = [
            step
            for step in (*self._undone, *self._undone_work)
            if step in self.elements
            and (
                step not in ahead
                or not self._partly_finished.isdisjoint(self._scopes_around(step))
                or any(self.leads_to(step, position) and step not in self._ahead([position]) for position in iterations)
            )
        ]
        return sorted(passed, key=lambda step: -len(paths.following(self.outermost(step)) | paths.following(step)))

    @cached_property
    def _undone(self) -> list[str]:
        """The approvals that the instance has not entered."""
        unvisited = (element for element in self._elements.values() if element.id not in self._visited)
        return [element.id for element in unvisited if is_approval(self._version, element)]

    @cached_property
    def _undone_work(self) -> list[str]:
        """The automatic steps that the instance has not entered."""
        known = {*self._visited, *self._undone}
        steps = (step for step in self._elements.values() if step.kind in _AUTOMATIC_STEPS and step.id not in known)
        return [step.id for step in steps if not self._only_initialises(step)]

    def _only_initialises(self, step: Element) -> bool:
        """Return whether a step is a script that gives an unset variable a fixed value, such as a cleared flag."""
        script = step.script
        if script is None or not (script.result_variable or "").isidentifier() or names_in(script.expression):
            return False
        return self._evaluate(Expression(f"{script.result_variable} = null", is_feel=True)) is True

    @cached_property
    def elements(self) -> set[str]:
        """The elements on the way. Behind a choice that is unclear, only those count that lead to the instance."""
        starts = self._starts(self._version.process.id)
        clear = set(walk_from(starts, lambda element_id: self._successors(element_id, follows_unclear=False)))
        possible = walk_from(starts, lambda element_id: self._successors(element_id, follows_unclear=True))
        return clear | {
            step
            for step in possible
            if step not in clear and any(self.leads_to(step, position) for position in self._positions)
        }

    def leads_to(self, step: str, position: TokenPosition) -> bool:
        """Return whether a path leads from a step to a position without sending the instance back."""
        flow = self._version.process.flows.get(position.flow or "")
        is_at_join = flow is not None and len(self._elements[position.element_id].incoming) > 1
        is_at_join = is_at_join and self._elements[position.element_id].kind in JOINS
        goal = flow.source if flow is not None and is_at_join else position.element_id
        return any(goal in self._paths.following(start) for start in (step, self.outermost(step)))

    def outermost(self, step: str) -> str:
        """Return the step, or the outermost sub-process around it that is not running or has finished items."""
        finished = [
            scope for scope in self._scopes_around(step) if scope not in self._current or scope in self._partly_finished
        ]
        return finished[-1] if finished else step

    def _scopes_around(self, step: str) -> Iterator[str]:
        while (step := self._elements[step].scope) in self._elements:
            yield step

    def _ahead(self, positions: Collection[TokenPosition]) -> set[str]:
        this_round = [position._replace(repeats=False) for position in positions]
        return self._paths.elements_ahead(this_round, self._paths.send_back_edges)

    def _is_repeated(self, element_id: str) -> bool:
        return any(self._elements[scope].multi_instance is not None for scope in self._scopes_around(element_id))

    def _starts(self, scope: str) -> list[str]:
        """Return where the instance entered a scope, and the event sub-processes that it started there."""
        if scope in self._elements and self._elements[scope].ad_hoc is not None:
            return [child.id for child in self._paths.children_of(scope) if child.id in self._visited]
        starts = [self._elements[start] for start in self._paths.starts(scope)]
        has_used_event = any(start.events and start.id in self._visited for start in starts)
        plain = [start.id for start in starts if not (start.events or has_used_event)]
        used = [start.id for start in starts if start.id in self._visited]
        handlers = [child.id for child in self._paths.children_of(scope) if child.triggered_by_event]
        return [*([*used, *plain] or [start.id for start in starts]), *self._visited.intersection(handlers)]

    def _successors(self, element_id: str, *, follows_unclear: bool) -> Iterator[str]:
        element = self._elements[element_id]
        fired = [event for event in element.boundary if event in self._visited]
        targets = list(fired)
        if element_id in self._version.process.children:
            targets += self._starts(element_id)
        was_interrupted = any(self._elements[event].interrupting for event in fired) and not self._taken_flows(element)
        is_left = element_id not in self._current or self._is_repeated(element_id)  # Another item may be further on.
        if is_left and not was_interrupted:
            targets += self._exits(element, follows_unclear=follows_unclear)
        # A path that sends the instance back belongs to an earlier round, unless the instance is still on it.
        yield from (
            target
            for target in targets
            if (element_id, target) not in self._paths.send_back_edges or self._is_on(target)
        )

    def _is_on(self, return_path: str) -> bool:
        forward = self._paths.reachable_from(self._paths.starts(self._version.process.id), self._paths.send_back_edges)
        return not (self._paths.following(return_path) - forward).isdisjoint(self._current)

    def _exits(self, element: Element, *, follows_unclear: bool) -> Collection[str]:
        """Return the targets to which the instance would have gone from an element."""
        process = self._version.process
        flows = [process.flows[flow_id] for flow_id in element.outgoing]
        if not flows:  # The element may be a link.
            return self._paths.exits[element.id].possible.values()
        if (chosen := self._repeated_choice(element, flows)) is not None:
            return chosen
        conditional = [flow for flow in flows if flow.condition is not None]
        results = {flow.id: self._evaluate(flow.condition) for flow in conditional if flow.condition is not None}
        unclear = {
            flow.id
            for flow in conditional
            if self._is_unclear(flow) or (results[flow.id] is None and self._follows_undone_approval(element))
        }
        if unclear and not follows_unclear:
            return ()
        settled = {flow: result for flow, result in results.items() if result is not None and flow not in unclear}
        return exits_of(process, element, settled).possible.values()

    def _repeated_choice(self, element: Element, flows: list[SequenceFlow]) -> list[str] | None:
        """Return the targets that the instance chose here, or None if it has not made this same choice."""
        taken = self._taken_flows(element)
        if not taken:
            return None
        old = self._past.process
        old_flows = [old.flows[flow_id] for flow_id in old.elements[self._origins[element.id]].outgoing]
        if element.kind is ElementKind.EVENT_BASED_GATEWAY:
            return [flow.target for flow in flows if flow.target in self._visited] or None
        old_conditions, conditions = ([flow.condition for flow in group] for group in (old_flows, flows))
        is_same_choice = len(conditions) == len(old_conditions) and all(map(old_conditions.__contains__, conditions))
        if not is_same_choice or element.kind is not old.elements[self._origins[element.id]].kind:
            return None
        return [flow.target for flow in flows if any(flow.condition == old_flow.condition for old_flow in taken)]

    def _taken_flows(self, element: Element) -> list[SequenceFlow]:
        """Return the old flows by which the instance has left an element. A single choice counts as last made."""
        old = self._past.process
        times = self._past.taken_flows
        origin = old.elements.get(self._origins.get(element.id, ""))
        flow_ids = sorted(times.keys() & origin.outgoing, key=times.__getitem__) if origin is not None else []
        return [old.flows[flow_id] for flow_id in (flow_ids[-1:] if element.kind in _SINGLE_CHOICES else flow_ids)]

    def _follows_undone_approval(self, element: Element) -> bool:
        """Return whether an undone approval comes before an element, and may have been meant to set its variables."""
        return any(element.id in self._paths.following(step) for step in self._undone)

    def _is_unclear(self, flow: SequenceFlow) -> bool:
        """Return whether a condition reads a variable that an undone step was to set, or that a later step has set."""
        assert flow.condition is not None
        names = {name.partition(".")[0] for name in names_in(flow.condition)}
        following = self._paths.following
        return any(
            step.id in following(flow.source) and step.id not in self._current
            if step.id in self._visited
            else flow.source in following(step.id)
            for step in self._elements.values()
            if not names.isdisjoint(self._version.declared_results(step.id))
        )


def is_approval(version: VersionAnalysis, element: Element, callers: Collection[VersionAnalysis] = ()) -> bool:
    """Return whether a person has to act in a step. That is assumed of a called process which is not known yet."""
    if element.call is None:
        return element.kind is ElementKind.USER_TASK
    callee = version.find_callee(element)
    if callee is None:
        return True
    steps = () if callee in callers else callee.process.elements.values()
    return any(is_approval(callee, step, {*callers, callee}) for step in steps)
