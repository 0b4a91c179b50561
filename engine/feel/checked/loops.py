"""Compiles the checked forms of names, paths, filters, conditions and loops."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import accumulate
from typing import Any

from saanphaen.engine.feel import loops, tree
from saanphaen.engine.feel.builtins import BUILTINS
from saanphaen.engine.feel.checked.faults import (
    Cause,
    Fault,
    Interrupted,
    interrupting,
    label,
    missing,
    new_fault,
    path_text,
    unusable,
)
from saanphaen.engine.feel.checked.operators import combine
from saanphaen.engine.feel.environment import Closure, Scope
from saanphaen.engine.feel.loops import Build
from saanphaen.engine.feel.numeric import is_number, to_whole_number
from saanphaen.engine.feel.static_types import is_boolean_expression
from saanphaen.engine.feel.temporal import PROPERTIES
from saanphaen.engine.feel.values import FeelValueKind, Value, kind_of


def compile_name(node: tree.Name, _build: Build) -> Closure:
    """Compile a name."""
    name = node.name
    builtin = BUILTINS.get(name)

    def evaluate(start: Scope) -> Value:
        scope: Scope | None = start
        while scope is not None:
            if name in scope.names:
                return scope.names[name]
            scope = scope.outer
        return builtin or missing_variable(start, name)

    return evaluate


def missing_variable(scope: Scope, name: str) -> Fault | None:
    """Return the value of a variable that does not exist."""
    return missing(scope, name, name, f"the variable `{name}`")


def compile_path(node: tree.Path, build: Build) -> Closure:
    """Compile `a.b.c`. Any member of null is null."""
    text = path_text(node)
    names: tuple[str, ...] = (node.name,)
    while isinstance(node.base, tree.Path):
        node = node.base
        names = (node.name, *names)
    base = build(node.base)
    bases = list(accumulate(names[:-1], tree.Path, initial=node.base))  # for `a.b.c`: `a` and `a.b`

    def follow(value: Value, position: int, scope: Scope) -> Value:
        while position < len(names) and value is not None and type(value) is not Fault:
            kind = kind_of(value)
            if kind is FeelValueKind.LIST:
                scope.evaluation.spend(len(value) * (len(names) - position))
                return [follow(item, position, scope) for item in value]
            name = key = names[position]
            owner = bases[position]
            position += 1
            if kind is FeelValueKind.CONTEXT:
                while key not in value and position < len(names):  # A key can contain dots.
                    key = f"{key}.{names[position]}"
                    position += 1
                if key not in value:
                    description = f"the member `{name}` of {f'`{text}`' if text else label(owner)}"
                    return missing(scope, name, f"{path_text(owner)}.{name}", description)
                value = value[key]
            elif name in PROPERTIES.get(kind, ()):
                value = loops.get_member(value, name, scope.evaluation)
            else:
                return unusable(scope, f"reading `{name}`", ((owner, value),))
        return value

    return lambda scope: follow(base(scope), 0, scope)


def compile_filter(node: tree.Filter, build: Build) -> Closure:
    """Compile `items[…]`, which selects by condition or by position."""
    base = build(node.base)
    condition = build(node.condition)
    cost = tree.step_cost(node.condition)
    mentions_item = tree.mentions(node.condition, "item")
    may_be_position = node.by_position and not is_boolean_expression(node.condition)

    def evaluate(scope: Scope) -> Value:
        source = base(scope)
        position: Value = condition(scope) if may_be_position else None
        if source is None or type(source) is Fault:
            fault = source or unusable(scope, "a filter", ((node.base, None),))
            return fault if is_number(position) else fault.swallowed()
        items = loops.as_list(source)
        if is_number(position):
            index = to_whole_number(position)
            if not index or abs(index) > len(items):
                return new_fault(scope, Cause.MISSING, f"{label(node.base)} has no item at the given position")
            return loops.item_at(items, index)
        selected = []
        for item in items:
            if type(item) is Fault and not mentions_item:
                return item.swallowed()
            scope.evaluation.spend(cost)
            matches = condition(loops.item_scope(item, scope, mentions_item=mentions_item))
            if matches is True:
                selected.append(item)
            elif matches is not False:
                return _undecided(scope, "a filter", node.condition, matches)
        return selected

    return evaluate


def compile_if(node: tree.If, build: Build) -> Closure:
    """Compile `if`."""
    branches = [(test, build(test), build(value)) for test, value in node.branches]
    otherwise = build(node.otherwise)

    def evaluate(scope: Scope) -> Value:
        for test_node, test, value in branches:
            outcome = test(scope)
            if outcome is True:
                return value(scope)
            if outcome is not False:
                return _undecided(scope, "`if`", test_node, outcome)
        return otherwise(scope)

    return evaluate


def _undecided(scope: Scope, operation: str, condition: tree.Node, outcome: Value) -> Fault:
    """Return the fault for a condition that is neither true nor false. FEEL treats null as false here."""
    if type(outcome) is Fault:
        return outcome.swallowed()
    fault = unusable(scope, operation, ((condition, outcome),))
    return fault.swallowed() if outcome is None else fault


def compile_quantified(node: tree.Quantified, build: Build) -> Closure:
    """Compile `some` or `every`."""
    test = build(node.condition)
    cost = tree.step_cost(node.condition)
    iterators = [
        loops.compile_iterator(iterator, lambda part: interrupting(build(part))) for iterator in node.iterators
    ]
    operation = "`every`" if node.every else "`some`"
    may_stop = is_boolean_expression(node.condition)

    def outcomes(scope: Scope) -> Iterator[tuple[tree.Node, Value]]:
        for inner in loops.combinations(iterators, 0, scope, cost):
            if inner is None:
                raise Interrupted(_not_iterable(scope, operation, node))
            yield node.condition, test(inner)

    def evaluate(scope: Scope) -> Value:
        try:
            if may_stop:
                return combine(outcomes(scope), scope, operation, deciding=not node.every)
            # An outcome of another type makes the result null, wherever it occurs in the list.
            every_outcome = list(outcomes(scope))
            wrong = [pair for pair in every_outcome if pair[1] is not None and type(pair[1]) not in (bool, Fault)]
            return combine(wrong or every_outcome, scope, operation, deciding=not node.every)
        except Interrupted as interrupted:
            return interrupted.fault

    return evaluate


def compile_for(node: tree.For, build: Build) -> Closure:
    """Compile `for`. A fault in the body becomes an item of the result."""
    loop = loops.compile_for(node, lambda part: build(part) if part is node.body else interrupting(build(part)))

    def evaluate(scope: Scope) -> Value:
        try:
            results = loop(scope)
        except Interrupted as interrupted:
            return interrupted.fault
        return _not_iterable(scope, "`for`", node) if results is None else results

    return evaluate


def _not_iterable(scope: Scope, operation: str, node: tree.For | tree.Quantified) -> Fault:
    parts = (part for iterator in node.iterators for part in (iterator.source, iterator.last) if part is not None)
    sources = label(tree.ListLiteral(tuple(parts)))
    return new_fault(scope, Cause.WRONG_TYPE, f"{operation} needs a list or a range, but {sources} is neither")


def needing_all_parts(
    compile_node: Callable[[Any, Build], Closure], operation: str, *, is_null: bool
) -> Callable[[Any, Build], Closure]:
    """Return the checked form of a node that fails with any of its parts. `is_null` says what FEEL gives then."""

    def compile_checked(node: tree.Node, build: Build) -> Closure:
        closure = compile_node(node, lambda part: interrupting(build(part)))

        def evaluate(scope: Scope) -> Value:
            try:
                value = closure(scope)
            except Interrupted as interrupted:
                return interrupted.fault if is_null else interrupted.fault.swallowed()
            if value is None:
                return new_fault(scope, Cause.WRONG_TYPE, f"{operation} has no result for {label(node)}")
            return value

        return evaluate

    return compile_checked
