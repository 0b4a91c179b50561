"""Simulates how a step changes the variables through its input mappings, results and output mappings.

This module is part of the search that simulates a process to find where an instance can get stuck. Values are
expressions over symbols, which stand for values that are known only at run time. A step can have several possible
results (variants).

A variable is relevant if any condition depends on it, and live if a later condition still does. An outcome is the
choice with which a user completes a task, such as approve or return. An uncertain path may be impossible in reality.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import lru_cache
from itertools import islice
from typing import Final

from saanphaen.engine.bpmn.walks import walk_from
from saanphaen.engine.feel.tree import Call, Comparison, Context, Disjunction, If, Literal, Name, Node, walk_nodes
from saanphaen.engine.validation.reachability import entry_element_ids
from saanphaen.engine.validation.stuck.constraints import constrained_symbols, related_constraints
from saanphaen.engine.validation.stuck.data import PathData, branch_on_conditions
from saanphaen.engine.validation.stuck.steps import Assignment, Graph, Step, root_variable
from saanphaen.engine.validation.stuck.symbols import (
    BOOLEAN_NODE_TYPES,
    NULL,
    OTHER_MEMBERS_KEY,
    UNKNOWN,
    Symbol,
    SymbolOrigin,
    external_symbol,
    parse_expression,
    symbols_in,
    variables_in,
)

MAX_BRANCHES: Final = 256
_MAX_VALUES: Final = 24  # distinct values of an assignment that reads its own target, such as a counter
_MAX_PARTS: Final = 200  # expression nodes in one value
_SAVED_MARKER: Final = "\0"  # marks the copy of an outer variable, which is kept while a step has its own scope


def drop_dead_variables(data: PathData, live: Collection[str]) -> PathData:
    """Forget the variables that are not live, and the constraints that concern only those.

    An uncertain path proves nothing about data, so it follows all flows and keeps only outcomes that are still open.
    """
    if not data.certain:
        outcomes = (
            variable for variable in data.variables if any(symbol.is_outcome for symbol in symbols_in(variable[1]))
        )
        data = PathData(tuple(outcomes), certain=False)
    variables = tuple(variable for variable in data.variables if variable[0] in live or _SAVED_MARKER in variable[0])
    constraints = data.constraints and _live_constraints(data.constraints, variables, frozenset(live))
    return PathData(variables, constraints, data.certain)


@lru_cache(maxsize=1024)
def _live_constraints(
    constraints: frozenset[Node], variables: tuple[Assignment, ...], live: frozenset[str]
) -> frozenset[Node]:
    external = [external_symbol(symbol.name) for symbol in constrained_symbols(constraints) if symbol.name in live]
    return related_constraints(constraints, [*dict(variables).values(), *external])


def without_saved_variables(data: PathData) -> PathData:
    """Return only the variables that the innermost scope can read."""
    return data.filter_variables(lambda name: _SAVED_MARKER not in name)


def with_unknown_values(data: PathData, names: Iterable[str]) -> PathData:
    """Return the data with the values of these variables unknown."""
    return data.updated({name: data.fresh_symbol(Symbol(name, SymbolOrigin.UNKNOWN)) for name in names})


class StepEffects:
    """Applies steps to data, tracking only the relevant variables."""

    def __init__(self, relevant: frozenset[str]) -> None:
        self._relevant = relevant
        self._self_assigned_values: defaultdict[tuple[Step, str], set[Node]] = defaultdict(set)
        self._initial: dict[Graph, dict[str, Node]] = {}
        self.truncated = False  #: Whether a step had more possible results than the search follows.

    def initial_values(self, graph: Graph) -> dict[str, Node]:
        """Return the values that a process's own variables have before any step sets them."""
        if graph not in self._initial:
            declared = {
                name: PathData().value(parse_expression(value)) for name, value in graph.process.data_objects.items()
            }
            steps = graph.steps.values()
            names = {name for step in steps for name in step.all_written_variables}
            names.update(
                name for step in steps for inner in step.self_and_descendants for name in inner.outcome_variables
            )
            names.update(name for name, value in declared.items() if value != NULL)
            self._initial[graph] = {
                name: _initial_value(graph, name, declared.get(name, NULL)) for name in names & self._relevant
            }
        return self._initial[graph]

    def enter(self, step: Step, data: PathData) -> list[PathData]:
        """Open the step's own scope and apply its input mappings."""
        if step.changes_no_variables:
            return [data]
        saved = {f"{step.key}{_SAVED_MARKER}{name}": value for name, value in data.variables if _is_local(step, name)}
        variants = self._assign_all(step, [data.updated(saved)], step.inputs)
        if step.called is None or step.element.call is None:
            return variants
        if not step.element.call.propagate_all_parent_variables:
            passed = {root_variable(target) for target, _value in step.inputs}
            variants = [
                variant.filter_variables(lambda name: name in passed or _SAVED_MARKER in name) for variant in variants
            ]
        return [
            variant.updated({**self.initial_values(step.called), **dict(variant.variables)}) for variant in variants
        ]

    def leave(self, step: Step, data: PathData, *, completed: bool = True) -> list[PathData]:
        """Apply the step's results and output mappings, and close its scope."""
        if step.changes_no_variables:
            return [data]
        # Variables that the called process never set get the caller's values back.
        if step.called:
            initial_values = self.initial_values(step.called)
            current = dict(data.variables)
            data = data.updated(
                {
                    name: value
                    for name, value in _saved_outer_variables(step, data).items()
                    if current.get(name) in (None, initial_values.get(name))
                }
            )
        elif not completed:
            return [_close_scope(step, data, ())]
        data = self._with_undeclared_results(step, data) if step.has_undeclared_results else data
        variants = self._assign_all(step, self._apply_form(step, data), [*step.results, *step.outputs])
        variants = [
            _close_scope(step, variant, {root_variable(target) for target, _value in step.outputs})
            for variant in variants
        ]
        # Iterations are not simulated, so what they compute is unknown. A loop's form answers stay valid.
        if step.element.multi_instance or step.element.standard_loop or step.element.ad_hoc:
            answers = () if step.element.ad_hoc else step.graph.form_only_variables
            variants = [
                with_unknown_values(variant, step.all_written_variables.difference(answers)) for variant in variants
            ]
        return self._assign_all(
            step, variants, [(step.output_collection, Symbol(step.output_collection, writer=step.key))]
        )

    def _with_undeclared_results(self, step: Step, data: PathData) -> PathData:
        """Let a handler or message supply what the output mappings read, and perhaps replace computed constants."""
        read_names = {name for _target, value in step.outputs for name in variables_in(value)} & self._relevant
        values: dict[str, Node] = {name: data.fresh_symbol(Symbol(name, writer=step.key)) for name in read_names}
        for name, value in data.variables if step.exports_results else ():
            is_answer = name in step.graph.form_only_variables and (value != NULL or name != "outcome")
            if isinstance(value, Literal) and _SAVED_MARKER not in name and not is_answer:
                values[name] = Symbol(name, SymbolOrigin.PRESUMED, presumed=value)
        return data.updated(values)

    def _apply_form(self, step: Step, data: PathData) -> list[PathData]:
        """Set the variables of the step's form fields. A hidden field keeps its previous value."""
        hidden: list[Assignment] = []
        for field in step.fields_for(self._relevant):
            name = field.symbol.name
            symbol = data.fresh_symbol(field.symbol)
            if field.hidden_if:
                previous = f"{name} before {step.key}"
                data = data.updated({previous: dict(data.variables).get(name, NULL)})
                hidden.append((name, If(((Disjunction(field.hidden_if), Name(previous)),), Name(name))))
            limits = (Comparison(operator, symbol, limit) for operator, limit in field.limits)
            blank = Comparison("=", symbol, NULL)
            data = data.updated({name: symbol}).with_constraints(*(Disjunction((limit, blank)) for limit in limits))
        return self._assign_all(step, [data], hidden)

    def _assign_all(self, step: Step, variants: list[PathData], assignments: Sequence[Assignment]) -> list[PathData]:
        """Apply the relevant assignments in order, splitting a variant for each value that one can have."""
        for target, expression in assignments:
            if root_variable(target) in self._relevant:
                results = islice(
                    (result for data in variants for result in _possible_values(data, expression)), MAX_BRANCHES
                )
                variants = [self._assign(step, data, (target, expression), value) for data, value in results]
                self.truncated |= len(variants) == MAX_BRANCHES
        return variants

    def _assign(self, step: Step, data: PathData, assignment: Assignment, value: Node) -> PathData:
        """Set a variable or one of its members. It becomes unknown if its values are too many or too large."""
        target, expression = assignment
        name, *members = (part.strip() for part in target.split("."))
        if name in variables_in(expression) and value not in (seen := self._self_assigned_values[step, target]):
            if len(seen) >= _MAX_VALUES:
                return with_unknown_values(data, [name])
            seen.add(value)
        if any(islice(walk_nodes(value), _MAX_PARTS, None)):
            return with_unknown_values(data, [name])
        return data.updated({name: _with_member(data.value(Name(name)), members, value) if members else value})


def _initial_value(graph: Graph, name: str, declared: Node) -> Node:
    """Return the value that a variable has before any step sets it.

    An outcome has its declared value (usually null) if its task can come before any gateway reads it. For other
    variables that value is only presumed, because the start data may set them.
    """
    if not isinstance(declared, Literal):
        return Symbol(name, SymbolOrigin.UNKNOWN)
    starts = (graph.steps[start] for start in entry_element_ids(graph.process, graph.process.id))
    steps_before_first_test = walk_from(
        starts, lambda step: () if name in step.tested_variables else (*step.targets, *step.boundaries)
    )
    if any(name in inner.outcome_variables for step in steps_before_first_test for inner in step.self_and_descendants):
        return declared
    return Symbol(name, SymbolOrigin.PRESUMED, presumed=declared)


def _possible_values(data: PathData, expression: Node) -> Iterator[tuple[PathData, Node]]:
    """Yield the possible values of an expression. Tests are decided now, so that later gateways agree with them."""
    if isinstance(expression, Symbol):
        yield data, data.fresh_symbol(expression)
    elif isinstance(expression, If):
        (test, value), *rest = expression.branches
        otherwise = If(tuple(rest), expression.otherwise) if rest else expression.otherwise
        for branch in branch_on_conditions(data, [test]):
            yield from _possible_values(branch.data, value if branch.true_conditions else otherwise)
    elif isinstance(expression, BOOLEAN_NODE_TYPES) or (
        isinstance(expression, Call) and expression.function == Name("not")
    ):
        for branch in branch_on_conditions(data, [expression]):
            yield branch.data, NULL if branch.failed else Literal(bool(branch.true_conditions))
    else:
        yield data, data.value(expression)


def _with_member(context: Node, members: Sequence[str], value: Node) -> Node:
    """Return a context in which the nested member at the path `members` has the value."""
    if not members:
        return value
    if not isinstance(context, Context) and symbols_in(context):
        context = Context(((OTHER_MEMBERS_KEY, context),))
    entries = dict(context.entries) if isinstance(context, Context) else {}
    inner = entries.get(members[0], UNKNOWN if OTHER_MEMBERS_KEY in entries else NULL)
    return Context(tuple({**entries, members[0]: _with_member(inner, members[1:], value)}.items()))


def _is_local(step: Step, name: str) -> bool:
    """Return whether a change to a variable inside a step is invisible outside, unless an output mapping sets it."""
    if _SAVED_MARKER in name:
        return False
    if step.element.call or not (step.exports_results or step.body):
        return True
    return any(name == root_variable(target) for target, _value in step.inputs)


def _saved_outer_variables(step: Step, data: PathData) -> dict[str, Node]:
    prefix = f"{step.key}{_SAVED_MARKER}"
    return {name.removeprefix(prefix): value for name, value in data.variables if name.startswith(prefix)}


def _close_scope(step: Step, data: PathData, mapped: Collection[str]) -> PathData:
    """Drop the step's local variables and restore the outer ones, except for those that it exports."""
    call = step.element.call
    exported = set(mapped)
    if call and call.propagate_all_child_variables and step.exports_results:
        exported |= dict(data.variables).keys() - {root_variable(target) for target, _value in step.inputs}
    outer = {name: value for name, value in _saved_outer_variables(step, data).items() if name not in exported}
    prefix = f"{step.key}{_SAVED_MARKER}"
    remaining = data.filter_variables(
        lambda name: not name.startswith(prefix) and (name in exported or not _is_local(step, name))
    )
    return remaining.updated(outer)
