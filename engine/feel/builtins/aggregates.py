"""FEEL functions that aggregate a list, such as counts, sums, averages and extremes (DMN 1.5, 10.3.4.4)."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from saanphaen.engine.feel import numeric, temporal
from saanphaen.engine.feel.builtins.numbers import as_int
from saanphaen.engine.feel.comparison import compare, equal
from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.numeric import is_number
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.values import FeelValueKind, Value, kind_of

LIBRARY: Final = Library()

Items = Sequence[Value]


def _register_aggregate(name: str, function: Callable[..., Value]) -> None:
    """Register a function so that it accepts either one list or the items as separate arguments."""
    LIBRARY.add(name, "list: list")(function)
    # A built-in function whose first parameter is named `run` receives the current evaluation.
    if next(iter(function.__annotations__)) == "run":
        LIBRARY.add(name, "*items: Any")(lambda run, *items: function(run, list(items)))
    else:
        LIBRARY.add(name, "*items: Any")(lambda *items: function(list(items)) if items else None)


@LIBRARY.add("count", "list: list")
def count(items: Items) -> int:
    """Return the number of items in a list, including nulls."""
    return len(items)


def _extreme(operator: str, items: Items) -> Value:
    if not items or items[0] is None:
        return None
    best = items[0]
    if compare(operator, best, best) is None:
        return None
    for item in items[1:]:
        better = compare(operator, item, best)
        if better is None:
            return None
        best = item if better else best
    return best


def minimum(items: Items) -> Value:
    """Return the smallest item."""
    return _extreme("<", items)


def maximum(items: Items) -> Value:
    """Return the largest item."""
    return _extreme(">", items)


def total(items: Items) -> Value:
    """Return the sum of numbers, or of durations of one kind."""
    if not items:
        return None
    kind = kind_of(items[0])
    if kind not in (FeelValueKind.NUMBER, FeelValueKind.DAYS, FeelValueKind.MONTHS) or any(
        kind_of(item) is not kind for item in items
    ):
        return None
    plus = numeric.add if kind is FeelValueKind.NUMBER else temporal.add
    running_total: Value = items[0]
    for item in items[1:]:
        running_total = plus(running_total, item)
        if running_total is None:
            return None
    return running_total


def mean(items: Items) -> Value:
    """Return the average of numbers, or of durations of one kind."""
    item_sum = total(items)
    if item_sum is None:
        return None
    return numeric.divide(item_sum, len(items)) if is_number(item_sum) else temporal.divide(item_sum, len(items))


def product(items: Items) -> Value:
    """Return the product of the numbers."""
    if not items or not _all_numbers(items):
        return None
    running_product: Value = items[0]
    for item in items[1:]:
        running_product = numeric.multiply(running_product, item)
        if running_product is None:
            return None
    return running_product


def median(items: Items) -> Value:
    """Return the middle one of sorted numbers, or the average of the two in the middle."""
    if not items or not _all_numbers(items):
        return None
    ordered = sorted(items, key=numeric.to_decimal)
    middle = len(ordered) // 2
    return ordered[middle] if len(ordered) % 2 else mean(ordered[middle - 1 : middle + 1])


def stddev(items: Items) -> Value:
    """Return the sample standard deviation, which needs at least two numbers."""
    if len(items) < 2 or not _all_numbers(items):  # noqa: PLR2004 - a sample
        return None
    mean_value = mean(items)
    if mean_value is None:
        return None
    average = numeric.to_decimal(mean_value)
    context = numeric.DECIMAL_CONTEXT
    squares = [context.power(context.subtract(numeric.to_decimal(item), average), 2) for item in items]
    variance = context.divide(numeric.to_decimal(total(squares)), numeric.to_decimal(len(items) - 1))
    deviation = numeric.finite(context.sqrt(variance))
    return as_int(deviation) if all(isinstance(item, int) for item in items) else deviation


def mode(items: Items) -> Value:
    """Return the numbers that occur most often, in ascending order."""
    if not _all_numbers(items):
        return None
    counts: dict[Value, int] = {}
    first: dict[Value, Value] = {}
    for item in items:
        key = numeric.to_decimal(item)
        counts[key] = counts.get(key, 0) + 1
        first.setdefault(key, item)
    highest_count = max(counts.values(), default=0)
    return [first[key] for key in sorted(counts) if counts[key] == highest_count]


def all_true(items: Items) -> Value:
    """Return false if any item is false, true if all are true or the list is empty, and otherwise null."""
    return _combine_booleans(items, deciding=False)


def any_true(items: Items) -> Value:
    """Return true if any item is true, false if all are false or the list is empty, and otherwise null."""
    return _combine_booleans(items, deciding=True)


def _combine_booleans(items: Items, *, deciding: bool) -> Value:
    """Combine items in three-valued logic, where one item equal to `deciding` determines the result."""
    if any(item is deciding for item in items):
        return deciding
    return (not deciding) if all(item is (not deciding) for item in items) else None


def _all_numbers(items: Items) -> bool:
    return all(is_number(item) for item in items)


for _name, _function in (
    ("min", minimum),
    ("max", maximum),
    ("sum", total),
    ("mean", mean),
    ("product", product),
    ("median", median),
    ("stddev", stddev),
    ("mode", mode),
    ("all", all_true),
    ("any", any_true),
):
    _register_aggregate(_name, _function)


def duplicate_values(run: Evaluation, items: Items) -> list[Value]:
    """Return the distinct items that occur more than once, in order of first occurrence."""
    seen: list[Value] = []
    repeated_indexes: set[int] = set()
    for item in items:
        run.spend(len(seen))
        first = next((index for index, other in enumerate(seen) if equal(item, other, run)), None)
        if first is None:
            seen.append(item)
        else:
            repeated_indexes.add(first)
    return [seen[index] for index in sorted(repeated_indexes)]


LIBRARY.add("duplicate values", "list: list")(duplicate_values)
