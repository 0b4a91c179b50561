"""FEEL list functions (DMN 1.5, 10.3.4.4 and 10.3.4.8). Positions count from 1, or backwards from -1.

A parameter named `run` receives the current evaluation, and `run.spend` counts work towards its step limit.
"""

from __future__ import annotations

from collections.abc import Sequence
from functools import cmp_to_key
from typing import Final

from saanphaen.engine.feel.comparison import compare, equal
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.invocation import invoke
from saanphaen.engine.feel.numeric import Number, is_number, to_whole_number, truncated
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.values import FeelValueKind, Function, Value, kind_of

LIBRARY: Final = Library()

Items = Sequence[Value]


@LIBRARY.add("list contains", "list: list", "element: Any")
def list_contains(run: Evaluation, items: Items, element: Value) -> bool:
    """Return whether a list contains a value."""
    return any(equal(item, element, run) for item in items)


@LIBRARY.add("sublist", "list: list", "start position: number", "length?: number")
def sublist(items: Items, start: Number, length: Number | None = None) -> Value:
    """Return a part of a list."""
    first = _index(items, start)
    if first is None:
        return None
    if length is None:
        return list(items[first:])
    size = truncated(length)
    if size is None or size < 0 or first + size > len(items):
        return None
    return list(items[first : first + size])


@LIBRARY.add("append", "list: list", "*item: Any")
def append(items: Items, *more: Value) -> list[Value]:
    """Return a list with items added at its end."""
    return [*items, *more]


@LIBRARY.add("concatenate", "*list: list")
def concatenate(*lists: Items) -> list[Value]:
    """Return the items of all lists, one list after the other."""
    return [item for items in lists for item in items]


@LIBRARY.add("insert before", "list: list", "position: number", "newItem: Any")
def insert_before(items: Items, position: Number, item: Value) -> Value:
    """Return a list with an item inserted before a position."""
    index = _index(items, position)
    return None if index is None else [*items[:index], item, *items[index:]]


@LIBRARY.add("remove", "list: list", "position: number")
def remove(items: Items, position: Number) -> Value:
    """Return a list without the item at a position."""
    index = _index(items, position)
    return None if index is None else [*items[:index], *items[index + 1 :]]


@LIBRARY.add("list replace", "list: list", "position: number", "newItem: Any")
def list_replace(items: Items, position: Number, item: Value) -> Value:
    """Return a list with the item at a position replaced."""
    index = _index(items, position)
    return None if index is None else [*items[:index], item, *items[index + 1 :]]


@LIBRARY.add("list replace", "list: list", "match: function", "newItem: Any")
def list_replace_matching(run: Evaluation, items: Items, match: Function, item: Value) -> Value:
    """Return a list in which every item is replaced for which `match(item, new item)` is true."""
    replaced = []
    for old in items:
        is_match = invoke(match, [old, item], run)
        if not isinstance(is_match, bool):
            return None
        replaced.append(item if is_match else old)
    return replaced


@LIBRARY.add("reverse", "list: list")
def reverse(items: Items) -> list[Value]:
    """Return the items from last to first."""
    return list(reversed(items))


@LIBRARY.add("index of", "list: list", "match: Any")
def index_of(run: Evaluation, items: Items, match: Value) -> list[int]:
    """Return the positions at which a value occurs."""
    return [position for position, item in enumerate(items, 1) if equal(item, match, run)]


@LIBRARY.add("union", "*list: list")
def union(run: Evaluation, *lists: Items) -> list[Value]:
    """Return the items of all lists, each once."""
    return distinct(run, [item for items in lists for item in items])


@LIBRARY.add("distinct values", "list: list")
def distinct(run: Evaluation, items: Items) -> list[Value]:
    """Return the distinct items in order of first occurrence."""
    unique_items: list[Value] = []
    seen_scalars: set[tuple[type, Value]] = set()
    for item in items:
        if type(item) in (str, bool, int):
            key = (type(item), item)
            # An `int` can also equal an earlier `Decimal`, which is not in the set.
            if key in seen_scalars or (type(item) is int and _has_equal_item(run, item, unique_items)):
                continue
            seen_scalars.add(key)
        elif _has_equal_item(run, item, unique_items):
            continue
        unique_items.append(item)
    return unique_items


def _has_equal_item(run: Evaluation, item: Value, unique_items: list[Value]) -> bool:
    run.spend(len(unique_items))
    return any(equal(item, other, run) for other in unique_items)


@LIBRARY.add("flatten", "list: list")
def flatten(run: Evaluation, items: Items) -> list[Value]:
    """Return all items of nested lists in one."""
    flat: list[Value] = []
    stack = [iter(items)]
    while stack:
        for item in stack[-1]:
            run.spend(1)
            if kind_of(item) is FeelValueKind.LIST:
                stack.append(iter(item))
                break
            flat.append(item)
        else:
            stack.pop()
    return flat


@LIBRARY.add("sort", "list: list", "precedes?: function")
def sort(run: Evaluation, items: Items, precedes: Function | None = None) -> Value:
    """Sort the items in ascending order, or by `precedes(a, b)`, which returns whether `a` comes first."""
    if precedes is None:
        if any(compare("<", item, items[0]) is None for item in items):
            return None
        return sorted(items, key=cmp_to_key(lambda a, b: -1 if compare("<", a, b) else int(bool(compare(">", a, b)))))

    invalid_results: list[Value] = []  # Results of `precedes` that are neither Boolean nor null.

    def is_before(a: Value, b: Value) -> bool:
        result = invoke(precedes, [a, b], run)
        if result is not None and type(result) is not bool:
            invalid_results.append(result)
        return result is True

    ordered = sorted(items, key=cmp_to_key(lambda a, b: -1 if is_before(a, b) else int(is_before(b, a))))
    return None if invalid_results else ordered


@LIBRARY.add("partition", "list: list", "size: number")
def partition(items: Items, size: Number) -> Value:
    """Split a list into consecutive parts of the given size. The last part may be shorter."""
    step = to_whole_number(size)
    if step is None or step < 1:
        return None
    return [list(items[first : first + step]) for first in range(0, len(items), step)]


@LIBRARY.add("is empty", "list: list")
def is_empty(items: Items) -> bool:
    """Return whether a list has no items."""
    return not items


def _index(items: Items, position: Value) -> int | None:
    """Convert a FEEL position to a Python index, or return None if it is out of range."""
    number = truncated(position) if is_number(position) else None
    if number is None or number == 0 or abs(number) > len(items):
        return None
    return number - 1 if number > 0 else len(items) + number
