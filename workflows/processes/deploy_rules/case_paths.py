"""Finds the paths that a kind of case can take through a draft, given the conditions on its flows.

A case is an instance of a process that a feature ships, and a draft is an office's edit of that process. A kind of case
is a set of known variable values. The feature's own steps have an action, which its `Contract` declares; the office's
added steps have none. An edge is "closed" if the case cannot take it.

Conditions are evaluated with only some variables known. A condition that depends on anything besides the kind of case
and the outcomes of decisions may go either way.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection, Iterator, Mapping
from functools import lru_cache
from typing import TYPE_CHECKING, Any, Final

from saanphaen.engine import ElementKind, FeelError, compile_expression, walk_from
from saanphaen.workflows.core.form_values import rows
from saanphaen.workflows.processes.contracts import APPROVE, Action, Contract
from saanphaen.workflows.processes.deploy_rules.form_rules import read_forms
from saanphaen.workflows.processes.deploy_rules.lost_results import StepResults, names_read
from saanphaen.workflows.processes.deploy_rules.outcomes import outcome_field
from saanphaen.workflows.processes.deploy_rules.paths import Edge, ProcessGraph

if TYPE_CHECKING:
    from saanphaen.engine import Element, Process

KnownValues = Mapping[str, object]
"""Values by variable name. The name of a part of a variable has a dot, as in `committee.outcome`."""

_TOKEN: Final = re.compile(r'"(?:\\.|[^"\\])*"|[()\[\]{}]|\w+')
# After these FEEL keywords, an `and` or `or` may belong to the construct, so the condition is not split.
_UNSPLITTABLE_KEYWORDS: Final = frozenset({"if", "between", "some", "every", "for", "function"})
_READS_THE_CLOCK: Final = re.compile(r"\b(now|today)\s*\(")
_ANY_MOMENT: Final = dt.datetime(2026, 1, 1, tzinfo=dt.UTC)

_CONTEXT_ENTRY: Final = re.compile(r"[{,]\s*([^\s:,{}]+)\s*:\s*([^\s,{}]+)\s*(?=[,}])")
_CHOOSING: Final = frozenset({ElementKind.EXCLUSIVE_GATEWAY, ElementKind.EVENT_BASED_GATEWAY})


class CasePaths:
    """The paths through one version of a shipped process."""

    def __init__(self, contract: Contract, process: Process, files: Mapping[str, bytes]) -> None:
        self.contract = contract
        self.process = process
        self.forms = read_forms(files)
        self._graph = ProcessGraph(process)
        self._variables_by_writer = StepResults(process, files).exported_variables
        self._approval_values_by_step: dict[str, KnownValues] = {}
        self._closed_by_values: dict[str, frozenset[Edge]] = {}
        self._actions = {step.id: action for step in process.elements.values() if (action := self._action_of(step))}

    def steps(self, *actions: Action) -> list[str]:
        """Return the IDs of the steps that have one of these actions."""
        return [step for step, action in self._actions.items() if action in actions]

    def reached_without(self, action: Action, case: KnownValues, after: Action | None = None) -> set[str]:
        """Return the steps that a case can reach without an action, while the feature's other decisions approve it.

        With `after`, the case starts after that step, and the office's own approvals approve it too.
        """
        steps = self.steps(action)
        approving = self.process.elements if after else self._actions
        known = {**self._values_after_approvals(approving.keys() - steps), **self._stable_values(case)}
        closed = {edge for step in steps for edge in self._graph.edges_leaving(step)} | self._closed_edges(known)
        if after is None:
            return self._graph.reached_through_joins(closed)
        closed |= {(step, event) for step in steps for event in self.process.elements[step].boundary}
        edges = {edge for step in self.steps(after) for edge in self._graph.edges_leaving(step)} - closed
        return {step for _source, start in edges for step in self._graph.reachable(closed, start)}

    def reached_after(self, action: Action) -> set[str]:
        """Return the steps that any case can reach after an action."""
        starts = (target for step in self.steps(action) for _step, target in self._graph.edges_leaving(step))
        closed = self._closed_edges({})
        return {step for start in starts for step in self._graph.reachable(closed, start)}

    def reached_when_refused(self, action: Action, case: KnownValues) -> set[str]:
        """Return the steps that a case can reach after an outcome other than approval, before it is decided again."""
        steps = self.steps(action)
        approvals = {**self._stable_values(case), **self._values_after_approvals(self._actions.keys() - steps)}
        reentries = {(source, step) for source in self.process.elements for step in steps}
        reached: set[str] = set()
        for step in self._graph.reachable(self._closed_edges(approvals)).intersection(steps):
            interruptions = {(step, event) for event in self.process.elements[step].boundary}
            for outcome in self.outcomes(step):
                if outcome != APPROVE:
                    closed = self._closed_edges({**approvals, **self._values_after_outcome(step, outcome)})
                    reached |= self._graph.reachable(closed | reentries | interruptions, step)
        return reached

    def can_finish_without(self, action: Action, case: KnownValues, after: Action | None = None) -> bool:
        """Return whether a case that nobody rejects or interrupts can end without an action."""
        steps = self.steps(action)
        closed = self._closed_edges(
            {**self._values_after_approvals(self.process.elements.keys() - steps), **self._stable_values(case)}
        )
        moves = {
            source: [target for target in self._regular_moves(source) if (source, target) not in closed]
            for source in (self.process.id, *self.process.elements)
            if source not in steps
        }
        ends = (step.id for step in self.process.elements.values() if step.kind is ElementKind.END_EVENT)
        ending = {end for end in ends if not self._graph.successors_of(end)} - set(steps)
        starts = self.steps(after) if after else [self.process.id]
        reachable = [source for source in walk_from(starts, lambda source: moves.get(source, ())) if source in moves]
        while newly_ending := [
            step for step in reachable if step not in ending and self._can_end(step, moves[step], ending)
        ]:
            ending.update(newly_ending)
        return not ending.isdisjoint(starts)

    def reached_after_outcomes(self, action: Action, outcomes: Collection[str]) -> set[str]:
        """Return the steps that any case can reach after an action has had one of the specified outcomes."""
        reached: set[str] = set()
        for step in self.steps(action):
            for outcome in set(outcomes).intersection(map(str, self.outcomes(step))):
                closed = self._closed_edges(self._values_after_outcome(step, outcome))
                for _step, start in self._graph.edges_leaving(step) - closed:
                    reached |= self._graph.reachable(closed, start)
        return reached

    def writers(self, step: str, names: Collection[str]) -> set[str]:
        """Return the elements that can change what a step reads under these names."""
        writers = {writer for writer, results in self._variables_by_writer.items() if not results.isdisjoint(names)}
        for element in self.with_scopes(step):
            local = (*element.data_objects, *(mapping.target.partition(".")[0] for mapping in element.inputs))
            if not set(local).isdisjoint(names):
                writers.add(element.id)
        return writers

    def with_scopes(self, step: str) -> Iterator[Element]:
        """Yield a step and the sub-processes around it."""
        while step in self.process.elements:
            yield self.process.elements[step]
            step = self.process.elements[step].scope

    def _can_end(self, source: str, targets: Collection[str], ending: Collection[str]) -> bool:
        """Return whether a case can end from an element. At a split, every branch must be able to end."""
        element = self.process.elements.get(source)
        certain = []
        if element is not None and element.kind not in _CHOOSING:
            flows = (self.process.flows[flow] for flow in element.outgoing if flow != element.default_flow)
            certain = [flow.target for flow in flows if flow.condition is None and flow.target in targets]
        return any(target in ending for target in targets) and all(target in ending for target in certain)

    def _regular_moves(self, source: str) -> Iterator[str]:
        """Yield an element's successors, except boundary events and event sub-processes."""
        for target in self._graph.successors_of(source):
            element = self.process.elements[target]
            if element.attached_to is None and not element.triggered_by_event:
                yield target

    def _action_of(self, step: Element) -> Action | None:
        """Return a step's action, unless the step has become something that cannot perform it."""
        action = self.contract.action_at(self.process, step.id)
        if action is None or _essential_settings(step) != _essential_settings(self.contract.shipped_step(action)):
            return None
        return action

    def _stable_values(self, case: KnownValues) -> KnownValues:
        """Return a case's values, except those that one of the office's own steps can overwrite."""
        own_steps = self._variables_by_writer.keys() - self._actions.keys()
        overwritten = {name for step in own_steps for name in self._variables_by_writer[step]}
        return {name: value for name, value in case.items() if name.partition(".")[0] not in overwritten}

    def outcomes(self, step: str) -> list[object]:
        """Return the outcomes that the form of a step offers."""
        field = outcome_field(self.process.elements[step], self.forms)
        return [option.get("value") for option in rows(field.get("values"))] if field else []

    def _values_after_approvals(self, steps: Collection[str]) -> KnownValues:
        """Return the variable values after these steps approve. A step without `approve` uses its first outcome."""
        known: dict[str, object] = {}
        for step in steps:
            if step not in self._approval_values_by_step:
                self._approval_values_by_step[step] = self._values_after_approval(step)
            known |= self._approval_values_by_step[step]
        return known

    def _values_after_approval(self, step: str) -> KnownValues:
        outcomes = self.outcomes(step)
        return self._values_after_outcome(step, APPROVE if APPROVE in outcomes else outcomes[0]) if outcomes else {}

    def _values_after_outcome(self, step: str, outcome: object) -> KnownValues:
        """Return the variables that hold a step's outcome, and that no other step writes."""
        element = self.process.elements[step]
        field = outcome_field(element, self.forms)
        key = field["key"] if field else ""
        names = [] if element.outputs else [key]
        for mapping in element.outputs:
            source = mapping.source.text.strip()
            if source == key:
                names.append(mapping.target)
            names += [f"{mapping.target}.{part}" for part, value in _CONTEXT_ENTRY.findall(source) if value == key]
        shared = {name for other, results in self._variables_by_writer.items() if other != step for name in results}
        return {name: outcome for name in names if name.partition(".")[0] not in shared}

    def _closed_edges(self, known: KnownValues) -> frozenset[Edge]:
        """Return the edges that a case with these values certainly does not take."""
        values = repr(sorted(known.items()))
        if values not in self._closed_by_values:
            self._closed_by_values[values] = frozenset(self._find_closed(known))
        return self._closed_by_values[values]

    def _find_closed(self, known: KnownValues) -> set[Edge]:
        closed: set[Edge] = set()
        for element in self.process.elements.values():
            targets = {self.process.flows[flow].target for flow in element.outgoing}
            closed |= {(element.id, target) for target in targets.difference(self._open_targets(element, known))}
        return closed

    def _open_targets(self, element: Element, known: KnownValues) -> Iterator[str]:
        """Yield the targets of the flows that a case with these values may take from an element."""
        is_taken = False
        for flow in (self.process.flows[flow] for flow in element.outgoing if flow != element.default_flow):
            is_conditional = flow.condition is not None and element.kind is not ElementKind.PARALLEL_GATEWAY
            result = evaluate_condition(flow.condition.text, known) if flow.condition and is_conditional else True
            if result is not False:
                yield flow.target
            if result and element.kind is ElementKind.EXCLUSIVE_GATEWAY:
                return
            is_taken |= is_conditional and result is True
        if element.default_flow in element.outgoing and not is_taken:
            yield self.process.flows[element.default_flow].target


def _essential_settings(step: Element) -> tuple[object, ...]:
    """Return the settings that a step must keep to perform its action."""
    return (
        step.kind,
        step.work and step.work.type.text,
        step.call and step.call.process_id.text,
        step.decision and step.decision.decision_id.text,
        step.message and step.message.name.text,
        [event.message.name.text for event in step.events if event.message],
    )


def evaluate_condition(condition: str, known: KnownValues) -> bool | None:
    """Return whether a condition is true, or None if that depends on something that is not known."""
    for operator, decisive in (("or", True), ("and", False)):
        operands = _operands(condition, operator)
        if len(operands) > 1:
            results = {evaluate_condition(operand, known) for operand in operands}
            if decisive in results:
                return decisive
            return None if None in results else not decisive
    if _READS_THE_CLOCK.search(condition) or not all(name in known for name in _leaf_names(condition)):
        return None
    try:
        return compile_expression(condition).evaluate(_nested(known), now=_ANY_MOMENT, zone=dt.UTC) is True
    except FeelError:  # the engine's own rules report it
        return None


@lru_cache(maxsize=1024)
def _operands(condition: str, operator: str) -> tuple[str, ...]:
    """Split a condition at each occurrence of an operator outside all brackets."""
    operands = []
    depth = start = 0
    for token in _TOKEN.finditer(condition):
        word = token[0]
        if word in "([{":
            depth += 1
        elif word in ")]}":
            depth -= 1
        elif depth == 0 and word in _UNSPLITTABLE_KEYWORDS:
            return (condition,)
        elif depth == 0 and word == operator:
            operands.append(condition[start : token.start()])
            start = token.end()
    return (*operands, condition[start:])


@lru_cache(maxsize=1024)
def _leaf_names(condition: str) -> frozenset[str]:
    """Return the names that a condition reads, with `committee.outcome` in the place of `committee`."""
    names = names_read(condition)
    return frozenset(names - {name.partition(".")[0] for name in names if "." in name})


def _nested(known: KnownValues) -> dict[str, Any]:
    """Convert dotted names such as `committee.outcome` to nested variables."""
    variables: dict[str, Any] = {}
    for name, value in known.items():
        variable, _, part = name.partition(".")
        if part:
            variables.setdefault(variable, {})[part] = value
        else:
            variables[variable] = value
    return variables
