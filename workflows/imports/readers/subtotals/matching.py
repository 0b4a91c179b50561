"""Matches rows with the runs of neighbouring rows that add up to them.

One pass keeps the running sums of a stack, so each row needs one binary search. A row that covers a rejected match has
about twice its amount, which bounds how often a row is compared.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Sequence
from itertools import accumulate
from math import isqrt
from typing import Final

from workflows.imports.readers.subtotals.model import Node

_MAX_DEPTH: Final = 12
_MIN_ROUNDED: Final = 50
"""An amount must be this many times its possible rounding error, or else any sum would be near enough."""


def is_sum(whole: int, summed: int, count: int, step: int) -> bool:
    """Tell whether an amount is the sum of `count` amounts that were rounded to multiples of `step`."""
    error = abs(whole - summed)
    steps = min((count + 1) // 2, 1 + isqrt(count))  # The errors of many amounts mostly cancel out.
    return not error or (count > 1 and error <= step * steps and error * _MIN_ROUNDED <= whole)


def has_match(amounts: Sequence[int], step: int) -> bool:
    """Tell whether any amount is the sum of a run directly above or below it. Without one, no row is a subtotal."""
    for ordered in (amounts, amounts[::-1]):
        sums = [0, *accumulate(ordered)]
        if any(_first_part(sums, end, amount, step) is not None for end, amount in enumerate(ordered)):
            return True
    return False


def collapse(nodes: Sequence[Node], accepts: Callable[[Node], bool], *, step: int, below: bool) -> list[Node]:
    """Return the nodes with each accepted subtotal in place of its parts. `below` says where subtotals stand."""
    stack = _Stack(nodes if below else nodes[::-1], step)
    stack.fill(accepts)
    return stack.nodes if below else stack.nodes[::-1]


class _Stack:
    """Takes the rows in the order in which parts come before their subtotal."""

    def __init__(self, given: Sequence[Node], step: int) -> None:
        self._given, self._step = given, step
        self._given_sums = [0, *accumulate(node.head.amount for node in given)]
        self.nodes: list[Node] = []
        self._sums = [0]
        self._starts: list[int] = []  # where each node begins among the given ones
        self._depths: dict[Node, int] = {}

    def fill(self, accepts: Callable[[Node], bool]) -> None:
        for index, node in enumerate(self._given):
            is_free = node.head.may_be_subtotal and not node.parts
            if not (is_free and (self._sum_stack(node, accepts) or self._sum_given(index, accepts))):
                self._push(node, index)

    def _sum_stack(self, node: Node, accepts: Callable[[Node], bool]) -> bool:
        first = _first_part(self._sums, len(self.nodes), node.head.amount, self._step)
        if first is None:
            return False
        subtotal = _subtotal(node, self.nodes, first, len(self.nodes))
        depth = 1 + max(self._depths.get(part, 0) for part in subtotal.parts)
        if depth > _MAX_DEPTH or not accepts(subtotal):
            return False
        self._depths[subtotal] = depth
        start = self._starts[first]
        self._truncate(first)
        self._push(subtotal, start)
        return True

    def _sum_given(self, index: int, accepts: Callable[[Node], bool]) -> bool:
        """Undo the matches among a row's parts if the row adds up without them, which shows that they were chance."""
        node = self._given[index]
        first = _first_part(self._given_sums, index, node.head.amount, self._step)
        if first is None:
            return False
        kept = bisect_left(self._starts, first)
        if index - first in (1, len(self.nodes) - kept):
            return False
        subtotal = _subtotal(node, self._given, first, index)
        if not accepts(subtotal):
            return False
        if kept == len(self.nodes) or self._starts[kept] > first:  # A match reached beyond the last part.
            start = self._starts[kept - 1]
            self._truncate(kept - 1)
            for at in range(start, first):
                self._push(self._given[at], at)
        else:
            self._truncate(kept)
        self._push(subtotal, first)
        return True

    def _push(self, node: Node, start: int) -> None:
        self.nodes.append(node)
        self._starts.append(start)
        self._sums.append(self._sums[-1] + node.head.amount)

    def _truncate(self, count: int) -> None:
        del self.nodes[count:], self._starts[count:], self._sums[count + 1 :]


def _first_part(sums: Sequence[int], end: int, amount: int, step: int) -> int | None:
    """Return where the run begins that ends at `end` and has an amount as its sum."""
    at = bisect_left(sums, sums[end] - amount, 0, end)
    for first in (at, at - 1):
        if 0 <= first < end:
            summed = sums[end] - sums[first]
            if summed == amount or (
                abs(summed - amount) <= step * (end - first) and is_sum(amount, summed, end - first, step)
            ):
                return first
    return None


def _subtotal(node: Node, nodes: Sequence[Node], first: int, end: int) -> Node:
    last = nodes[first]
    beyond = nodes[first - 1] if first else None
    parts = nodes[first:end][::-1]
    if beyond is None or beyond.section != last.far_section:
        return Node(node.head, node.section, parts, is_closed=True)
    return Node(node.head, node.section, parts, beyond.head.look != last.head.look, next_number=beyond.head.number)
