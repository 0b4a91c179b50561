"""Compiles FEEL paths, filters, loops, contexts, lists and conditions into closures.

A closure takes the scope of variables and returns the expression's value. `build` compiles a child node, and `spend`
counts work towards the step limit of the current evaluation.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from typing import Any, Final

from typing_extensions import override

from saanphaen.engine.feel import tree
from saanphaen.engine.feel.environment import Closure, Evaluation, Scope
from saanphaen.engine.feel.far_dates import day_at
from saanphaen.engine.feel.numeric import is_number, to_whole_number
from saanphaen.engine.feel.static_types import is_boolean_expression
from saanphaen.engine.feel.temporal import PROPERTIES
from saanphaen.engine.feel.tree import Node, mentions, step_cost
from saanphaen.engine.feel.values import FeelValueKind, Range, Value, kind_of

Build = Callable[[Node], Closure]
PARTIAL: Final = "partial"
_ITEM: Final = "item"


def compile_path(node: tree.Path, build: Build) -> Closure:
    """Compile `a.b`, which is a member of a context or of each context in a list, or a property.

    A missing member is null.
    """
    if isinstance(node.base, tree.Path):
        return _compile_long_path(node, build)
    base = build(node.base)
    name = node.name

    def evaluate(scope: Scope) -> Value:
        value = base(scope)
        if type(value) is dict:
            return value.get(name)
        return get_member(value, name, scope.evaluation)

    return evaluate


def _compile_long_path(node: tree.Path, build: Build) -> Closure:
    names: tuple[str, ...] = (node.name,)
    while isinstance(node.base, tree.Path):
        node = node.base
        names = (node.name, *names)
    base = build(node.base)
    return lambda scope: _follow_path(base(scope), names, scope.evaluation)


def _follow_path(value: Value, names: tuple[str, ...], evaluation: Evaluation) -> Value:
    """Follow a path of member names.

    A key can contain dots: if `row` has no member `a`, then `row.a.b` looks for the key `a.b`.
    """
    position = 0
    while position < len(names) and value is not None:
        if type(value) is list:
            evaluation.spend(len(value) * (len(names) - position))
            return [_follow_path(element, names[position:], evaluation) for element in value]
        name = names[position]
        end = position + 1
        if type(value) is dict:
            while name not in value and end < len(names):
                name = f"{name}.{names[end]}"
                end += 1
            value = value.get(name)
        else:
            value = get_member(value, name, evaluation)
        position = end
    return value


def get_member(value: Value, name: str, evaluation: Evaluation) -> Value:
    """Return a member or property of a value, or null if there is none. A list maps over its elements."""
    kind = kind_of(value)
    if kind is FeelValueKind.CONTEXT:
        return value.get(name)
    if kind is FeelValueKind.LIST:
        evaluation.spend(len(value))
        return [get_member(element, name, evaluation) for element in value]
    properties = PROPERTIES.get(kind)
    getter = None if properties is None else properties.get(name)
    return None if getter is None else getter(value)


def compile_filter(node: tree.Filter, build: Build) -> Closure:
    """Compile `items[…]`, which selects by condition or by position (from 1, or from -1 at the end).

    The result is null if the condition gives something other than a Boolean or null for an item, such as a string, a
    date, a list or a number.
    """
    base = build(node.base)
    condition = build(node.condition)
    cost = step_cost(node.condition)
    mentions_item = mentions(node.condition, _ITEM)
    may_be_position = node.by_position and not is_boolean_expression(node.condition)

    if node.by_position and isinstance(node.condition, tree.Literal) and is_number(node.condition.value):
        position = to_whole_number(node.condition.value)
        return lambda scope: item_at(as_list(base(scope)), position)

    def evaluate(scope: Scope) -> Value:
        items = as_list(base(scope))
        # A position is evaluated in the scope around the filter, not in the scope of an item.
        if may_be_position and is_number(position := condition(scope)):
            return item_at(items, to_whole_number(position))
        selected = []
        evaluation = scope.evaluation
        for item in items:
            evaluation.spend(cost)
            if type(item) is dict and not mentions_item:  # fast path, as most lists hold contexts
                matches = condition(Scope(item, scope, evaluation))
            else:
                matches = condition(item_scope(item, scope, mentions_item=mentions_item))
            if matches is True:
                selected.append(item)
            elif matches is not False and matches is not None:
                return None
        return selected

    return evaluate


def item_at(items: Any, position: int | None) -> Value:
    """Return the item at a position counted from 1, or null. Negative positions count from the end."""
    if position is None or position == 0 or abs(position) > len(items):
        return None
    return items[position - 1 if position > 0 else position]


def as_list(value: Value) -> Any:
    """Convert a value to a list. Null becomes an empty list, and any other non-list is wrapped in one."""
    if type(value) is list:
        return value
    if value is None:
        return []
    return value if kind_of(value) is FeelValueKind.LIST else [value]


def item_scope(item: Value, scope: Scope, *, mentions_item: bool) -> Scope:
    """Return the scope of a filter's condition, with `item` and the item's own members."""
    inner = scope.inner({_ITEM: item}) if mentions_item else scope
    return inner.inner(item) if kind_of(item) is FeelValueKind.CONTEXT else inner


def compile_if(node: tree.If, build: Build) -> Closure:
    """Compile `if`, which gives the value of the first branch whose condition is true.

    False and null continue with `else`. Any other condition value makes the result null.
    """
    branches = [(build(test), build(value)) for test, value in node.branches]
    otherwise = build(node.otherwise)

    def evaluate(scope: Scope) -> Value:
        for test, value in branches:
            outcome = test(scope)
            if outcome is True:
                return value(scope)
            if outcome is not False and outcome is not None:
                return None
        return otherwise(scope)

    return evaluate


def compile_context(node: tree.Context, build: Build) -> Closure:
    """Compile a context, in which each entry can use earlier ones. Duplicate names make it null."""
    entries = [(name, build(value)) for name, value in node.entries]
    names = [name for name, _ in entries]
    if len(set(names)) < len(names):
        return lambda _: None

    def evaluate(scope: Scope) -> dict[str, Value]:
        members: dict[str, Value] = {}
        inner = scope.inner(members)
        for name, value in entries:
            members[name] = value(inner)
        return members

    return evaluate


def compile_list(node: tree.ListLiteral, build: Build) -> Closure:
    """Compile a list literal."""
    items = [build(item) for item in node.items]
    return lambda scope: [item(scope) for item in items]


def compile_range(node: tree.RangeLiteral, build: Build) -> Closure:
    """Compile a range literal, which is null if its endpoints have different types."""
    start = build(node.start)
    end = build(node.end)
    start_included = node.start_included
    end_included = node.end_included
    if isinstance(node.start, tree.Literal) and isinstance(node.end, tree.Literal):
        constant = _make_range(
            node.start.value, node.end.value, start_included=start_included, end_included=end_included
        )
        return lambda _: constant
    return lambda scope: _make_range(start(scope), end(scope), start_included=start_included, end_included=end_included)


def _make_range(start: Value, end: Value, *, start_included: bool, end_included: bool) -> Range | None:
    if start is not None and end is not None and kind_of(start) is not kind_of(end):
        return None
    return Range(start, end, start_included, end_included)


def compile_for(node: tree.For, build: Build) -> Closure:
    """Compile `for`, which evaluates its body for every combination of the iterators.

    In the body, `partial` is the list of results so far.
    """
    body = build(node.body)
    cost = step_cost(node.body)
    iterators = [compile_iterator(iterator, build) for iterator in node.iterators]
    uses_partial = mentions(node.body, PARTIAL)
    min_steps = cost * _static_iteration_count(node)

    def evaluate(scope: Scope) -> Value:
        if min_steps > scope.evaluation.steps_left:
            scope.evaluation.spend(min_steps)  # raises now, because the loop is certain to exceed the limit
        results: list[Value] = []
        loop_scope = scope.inner(_Partial(results, scope.evaluation)) if uses_partial else scope
        for inner in combinations(iterators, 0, loop_scope, cost):
            if inner is None:
                return None
            results.append(body(inner))
        return results

    return evaluate


def _static_iteration_count(node: tree.For) -> int:
    """Return how often a loop over literal ranges runs its body, or 0 if that depends on data."""
    count = 1
    for iterator in node.iterators:
        first = iterator.source
        last = iterator.last
        if not (isinstance(first, tree.Literal) and isinstance(last, tree.Literal)):
            return 0
        ends = _to_ordinals(first.value, last.value)
        count *= abs(ends[1] - ends[0]) + 1 if ends else 0
    return count


def compile_quantified(node: tree.Quantified, build: Build) -> Closure:
    """Compile `some` or `every`.

    One true test makes `some` true, and one false test makes `every` false. Without such a test the result is the
    opposite, or null if a test was null.

    A test result of any other type makes the result null, wherever it occurs in the list. The loop therefore stops
    early only if the test is known to give a Boolean or null.
    """
    test = build(node.condition)
    cost = step_cost(node.condition)
    iterators = [compile_iterator(iterator, build) for iterator in node.iterators]
    deciding_value = not node.every
    default_result = node.every
    may_stop = is_boolean_expression(node.condition)

    def evaluate(scope: Scope) -> Value:
        decided = False
        all_known = True
        for inner in combinations(iterators, 0, scope, cost):
            if inner is None:
                return None
            outcome = test(inner)
            if outcome is deciding_value:
                if may_stop:
                    return deciding_value
                decided = True
            elif outcome is None:
                all_known = False
            elif outcome is default_result:
                continue
            else:
                return None
        if decided:
            return deciding_value
        return default_result if all_known else None

    return evaluate


class _Partial(Mapping[str, Value]):
    """Provides a loop's `partial` variable. Each read is a copy, so that no list can contain itself."""

    def __init__(self, results: list[Value], evaluation: Evaluation) -> None:
        self._results = results
        self._evaluation = evaluation

    @override
    def __getitem__(self, name: str) -> Value:
        self._evaluation.spend(1 + len(self._results) // 8)
        return list(self._results)

    @override
    def __contains__(self, name: object) -> bool:
        return name == PARTIAL

    @override
    def __iter__(self) -> Iterator[str]:
        return iter((PARTIAL,))

    @override
    def __len__(self) -> int:
        return 1


CompiledIterator = Callable[[Scope], "tuple[str, Any] | None"]


def compile_iterator(node: tree.Iterator, build: Build) -> CompiledIterator:
    """Compile `name in source` into a closure that returns the name and its values, or None."""
    name = node.name
    source = build(node.source)
    last = None if node.last is None else build(node.last)

    def evaluate(scope: Scope) -> tuple[str, Any] | None:
        first = source(scope)
        if last is not None:
            values = values_between(first, last(scope))
        elif isinstance(first, Range):
            values = _values_in_range(first)
        else:
            values = None if first is None else as_list(first)
        return None if values is None else (name, values)

    return evaluate


def combinations(iterators: list[CompiledIterator], level: int, scope: Scope, cost: int) -> Iterator[Scope | None]:
    """Yield a scope for each combination, varying the last iterator fastest.

    Yield None if the source of an iterator cannot be iterated.
    """
    binding = iterators[level](scope)
    if binding is None:
        yield None
        return
    name, items = binding
    for item in items:
        scope.evaluation.spend(cost)
        inner = scope.inner({name: item})
        if level + 1 == len(iterators):
            yield inner
        else:
            yield from combinations(iterators, level + 1, inner, cost)


def values_between(first: Value, last: Value) -> Any:
    """Return the integers or dates of `first..last`, ascending or descending, or None for other types."""
    ends = _to_ordinals(first, last)
    if ends is None:
        return None
    low, high = ends
    ordinals = range(low, high + 1) if low <= high else range(low, high - 1, -1)
    return _from_ordinals(ordinals, first)


def _values_in_range(range_: Range) -> Any:
    """Return the integers or dates in a range, or None if it cannot be enumerated."""
    ends = _to_ordinals(range_.start, range_.end)
    if range_.sign is not None or ends is None or ends[0] > ends[1]:
        return None
    low, high = ends
    start = low if range_.start_included else low + 1
    stop = high + 1 if range_.end_included else high
    return _from_ordinals(range(start, stop), range_.start)


def _to_ordinals(first: Value, last: Value) -> tuple[int, int] | None:
    """Convert two whole numbers or two dates to integers. Return None for other values."""
    if is_number(first) and is_number(last):
        low = to_whole_number(first)
        high = to_whole_number(last)
        return None if low is None or high is None else (low, high)
    if kind_of(first) is FeelValueKind.DATE and kind_of(last) is FeelValueKind.DATE:
        return first.toordinal(), last.toordinal()
    return None


def _from_ordinals(ordinals: range, first: Value) -> Any:
    """Convert the ordinals back to dates, unless `first` is a number."""
    return ordinals if is_number(first) else (day_at(ordinal) for ordinal in ordinals)
