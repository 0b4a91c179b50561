"""Finds the variables that can still affect a token's path.

This module is part of the search that simulates a process to find where an instance can get stuck. These variables are
called live. The search forgets all others, so that more states are equal and need to be explored only once.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable

from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.validation.stuck.steps import Graph, Step, root_variable
from saanphaen.engine.validation.stuck.symbols import variables_in


class Liveness:
    """A live-variable analysis of a process and the processes that it calls."""

    def __init__(self, graphs: Iterable[Graph]) -> None:
        steps = [step for graph in graphs for step in graph.steps.values()]
        dependencies: defaultdict[str, set[str]] = defaultdict(set)
        for step in steps:
            for target, value in (*step.inputs, *step.results, *step.outputs):
                dependencies[root_variable(target)] |= variables_in(value)
            for field in step.fields:
                dependencies[field.symbol.name].update(*map(variables_in, field.hidden_if))
        #: The variables that any condition depends on.
        self.relevant = frozenset(
            walk_from((name for step in steps for name in step.tested_variables), dependencies.__getitem__)
        )
        #: The live variables when a token arrives at each step.
        self.live_before = {step: self._reads(step) - _returned_variables(step) for step in steps}
        self._propagate(steps)

    def live_after_body(self, step: Step) -> set[str]:
        """Return the live variables when the inside of a sub-process or called process ends."""
        return self._reads(step).union(*(self.live_before[after] for after in (*step.targets, *step.boundaries)))

    def _reads(self, step: Step) -> set[str]:
        """Return the relevant variables whose earlier values a step reads."""
        names: set[str] = set()
        for target, value in (*step.results, *(() if step.has_undeclared_results else step.outputs)):
            if root_variable(target) in self.relevant:
                names |= variables_in(value)
        names -= {field.symbol.name for field in step.fields if not field.hidden_if}
        names.update(*(variables_in(value) for target, value in step.inputs if root_variable(target) in self.relevant))
        names.update(*(variables_in(test) for field in step.fields_for(self.relevant) for test in field.hidden_if))
        return (names | step.tested_variables) & self.relevant

    def _propagate(self, steps: list[Step]) -> None:
        """Propagate live variables backwards along the flows until nothing changes."""
        predecessors: defaultdict[Step, list[tuple[Step, frozenset[str]]]] = defaultdict(list)
        for step in steps:
            # These writes do not replace the whole earlier value, so the variable stays live.
            partly_written = {
                root_variable(target) for target, _value in (*step.results, *step.outputs) if "." in target
            }
            partly_written.update(field.symbol.name for field in step.fields if field.hidden_if)
            partly_written.update(root_variable(target) for target, _value in step.inputs)
            for successor in step.targets:
                predecessors[successor].append((step, step.written_variables - partly_written))
            for other in (*step.boundaries, *_entries(step)):
                predecessors[other].append((step, frozenset()))
        waiting = list(steps)
        while waiting:
            successor = waiting.pop()
            for step, overwritten in predecessors[successor]:
                if newly_live := self.live_before[successor] - overwritten - self.live_before[step]:
                    self.live_before[step] |= newly_live
                    waiting.append(step)


def _entries(step: Step) -> list[Step]:
    """Return the first steps inside a step, if they can read the variables around it."""
    call = step.element.call
    body = step.body if call is None or call.propagate_all_parent_variables else []
    return [inner for inner in body if not (inner.element.incoming or inner.element.attached_to)]


def _returned_variables(step: Step) -> set[str]:
    """Return the variables that a call activity's output mappings take from a process that cannot see the caller's."""
    call = step.element.call
    if call is None or call.propagate_all_parent_variables:
        return set()
    passed = step.tested_variables.union(*(variables_in(value) for _target, value in step.inputs))
    return {name for inner in step.body for name in inner.all_written_variables} - passed
