"""Finds the rows of an imported table whose amount is the sum of consecutive neighbouring rows.

A node's `head` is its row, and its `parts` are the rows that it adds up. `step` is the unit to which amounts were
rounded. One pass keeps the running sums of a stack, so each row needs one binary search. A row that covers a rejected
match has about twice its amount, which bounds how often a row is compared.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Sequence
from itertools import accumulate
from math import isqrt
from typing import Final

from saanphaen.workflows.imports.readers.subtotals.model import SubtotalNode

_MAX_DEPTH: Final = 12
_MIN_AMOUNT_TO_ERROR_RATIO: Final = 50
"""An amount must be this many times its possible rounding error, or else any sum would be near enough."""


def is_sum(total: int, summed: int, count: int, step: int) -> bool:
    """Return whether an amount is the sum of `count` amounts that were rounded to multiples of `step`."""
    error = abs(total - summed)
    steps = min((count + 1) // 2, 1 + isqrt(count))  # The errors of many amounts mostly cancel out.
    return not error or (count > 1 and error <= step * steps and error * _MIN_AMOUNT_TO_ERROR_RATIO <= total)


def has_match(amounts: Sequence[int], step: int) -> bool:
    """Return whether any amount is the sum of consecutive amounts directly above or below it.

    Without such a match, no row is a subtotal.
    """
    for ordered in (amounts, amounts[::-1]):
        sums = [0, *accumulate(ordered)]
        if any(_first_part(sums, end, amount, step) is not None for end, amount in enumerate(ordered)):
            return True
    return False


def collapse(
    nodes: Sequence[SubtotalNode], accepts: Callable[[SubtotalNode], bool], *, step: int, below: bool
) -> list[SubtotalNode]:
    """Replace the parts of each accepted subtotal with that subtotal.

    `below` is true if subtotals are below their parts.
    """
    stack = _Stack(nodes if below else nodes[::-1], step)
    stack.fill(accepts)
    return stack.nodes if below else stack.nodes[::-1]


class _Stack:
    """Collapses rows into subtotals. The input must be ordered so that parts precede their subtotal."""

    def __init__(self, inputs: Sequence[SubtotalNode], step: int) -> None:
        self._inputs = inputs
        self._step = step
        self._input_sums = [0, *accumulate(node.head.amount for node in inputs)]
        self.nodes: list[SubtotalNode] = []
        self._sums = [0]
        self._starts: list[int] = []  # The index in the input at which each node begins.
        self._depths: dict[SubtotalNode, int] = {}

    def fill(self, accepts: Callable[[SubtotalNode], bool]) -> None:
        for index, node in enumerate(self._inputs):
            is_free = node.head.may_be_subtotal and not node.parts
            if not (is_free and (self._match_stack(node, accepts) or self._match_inputs(index, accepts))):
                self._push(node, index)

    def _match_stack(self, node: SubtotalNode, accepts: Callable[[SubtotalNode], bool]) -> bool:
        """Collapse the top nodes of the stack if they add up to `node`, and return whether that happened."""
        first = _first_part(self._sums, len(self.nodes), node.head.amount, self._step)
        if first is None:
            return False
        subtotal = _make_subtotal(node, self.nodes, first, len(self.nodes))
        depth = 1 + max(self._depths.get(part, 0) for part in subtotal.parts)
        if depth > _MAX_DEPTH or not accepts(subtotal):
            return False
        self._depths[subtotal] = depth
        start = self._starts[first]
        self._truncate(first)
        self._push(subtotal, start)
        return True

    def _match_inputs(self, index: int, accepts: Callable[[SubtotalNode], bool]) -> bool:
        """Match a row with the original rows before it, and return whether that succeeded.

        Earlier matches among these rows are undone, because the sum shows that they were accidental.
        """
        node = self._inputs[index]
        first = _first_part(self._input_sums, index, node.head.amount, self._step)
        if first is None:
            return False
        retained_count = bisect_left(self._starts, first)
        if index - first in (1, len(self.nodes) - retained_count):
            return False
        subtotal = _make_subtotal(node, self._inputs, first, index)
        if not accepts(subtotal):
            return False
        if (
            retained_count == len(self.nodes) or self._starts[retained_count] > first
        ):  # A match reached beyond the last part.
            start = self._starts[retained_count - 1]
            self._truncate(retained_count - 1)
            for input_index in range(start, first):
                self._push(self._inputs[input_index], input_index)
        else:
            self._truncate(retained_count)
        self._push(subtotal, first)
        return True

    def _push(self, node: SubtotalNode, start: int) -> None:
        self.nodes.append(node)
        self._starts.append(start)
        self._sums.append(self._sums[-1] + node.head.amount)

    def _truncate(self, count: int) -> None:
        del self.nodes[count:], self._starts[count:], self._sums[count + 1 :]


def _first_part(sums: Sequence[int], end: int, amount: int, step: int) -> int | None:
    """Return the start of the consecutive rows that end at `end` and add up to `amount`."""
    nearest = bisect_left(sums, sums[end] - amount, 0, end)
    for first in (nearest, nearest - 1):
        if 0 <= first < end:
            summed = sums[end] - sums[first]
            if summed == amount or (
                abs(summed - amount) <= step * (end - first) and is_sum(amount, summed, end - first, step)
            ):
                return first
    return None


def _make_subtotal(node: SubtotalNode, nodes: Sequence[SubtotalNode], first: int, end: int) -> SubtotalNode:
    last = nodes[first]
    beyond = nodes[first - 1] if first else None
    parts = nodes[first:end][::-1]
    if beyond is None or beyond.section != last.last_part_section:
        return SubtotalNode(node.head, node.section, parts, has_clear_end=True)
    is_closed = beyond.head.style != last.head.style
    return SubtotalNode(node.head, node.section, parts, has_clear_end=is_closed, next_number=beyond.head.number)
