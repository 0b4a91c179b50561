"""What speaks for or against a subtotal besides its amount: numbering, formatting, other columns and chance."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Sequence
from math import gcd

from workflows.imports.readers.subtotals.matching import is_sum
from workflows.imports.readers.subtotals.model import Node


def numbering_agrees(node: Node) -> bool:
    """Tell whether the parts are numbered within the row: 2.1 and 2.2 below 2, or anew from 1 below 2."""
    own, numbers = node.head.number.strip("()."), [part.head.number.strip("().") for part in node.parts]
    if not own or node.is_below:
        return False
    if all(number.startswith(f"{own}.") for number in numbers):
        return True
    counts_anew = numbers[1:] and numbers == [str(count) for count in range(1, len(numbers) + 1)]
    return bool(counts_anew) and node.section == node.far_section


def numbering_continues(node: Node) -> bool:
    """Tell whether the row and its nearest part are neighbours in one sequence of running numbers."""
    own, other = (row.number.strip("().").rpartition(".") for row in (node.head, node.parts[0].head))
    if own[0] != other[0] or not (own[2].isdecimal() and other[2].isdecimal()):
        return False
    return int(other[2]) - int(own[2]) == (-1 if node.is_below else 1)


def is_emphasised(node: Node) -> bool:
    """Tell whether the row is bold or further left, unlike all of its parts."""
    row = node.head
    return all(row.is_bold > part.head.is_bold or row.indent < part.head.indent for part in node.parts)


def is_bare(node: Node) -> bool:
    """Tell whether the row stands above its parts without the office, code or place that they all have."""
    lacks_details = all(node.head.details < part.head.details for part in node.parts)
    return lacks_details and not node.is_below and not numbering_continues(node)


def stands_out(node: Node) -> bool:
    """Tell whether the row is written differently from all of its parts, and not as a detail of them."""
    row, parts = node.head, [part.head for part in node.parts]
    if is_emphasised(node):
        return True
    if numbering_continues(node) or any(row.is_bold < part.is_bold or row.indent > part.indent for part in parts):
        return False
    if row.number and any(part.number and row.number.count(".") > part.number.count(".") for part in parts):
        return False
    if all(row.number_shape != part.number_shape for part in parts) or all(row.level < part.level for part in parts):
        return True
    lacks_details = all(row.details < part.details for part in parts)
    return lacks_details or (not node.is_below and all(row.details > part.details for part in parts))


def subtotal_looks(rows: Sequence[Node], matched: Sequence[Node]) -> set[Hashable]:
    """Return the looks that subtotals have in a list: at least half of the rows with such a look are sums."""
    counts = Counter(node.head.look for node in rows if not node.parts)
    sums: Counter[Hashable] = Counter()
    proofs: Counter[Hashable] = Counter()
    for node in matched:
        look = node.head.look
        sums[look] += 1
        if len(node.parts) > 1 or is_emphasised(node):
            proofs[look] += 1 + node.is_closed
        else:  # Neighbours often have the same amount, so one such pair proves nothing.
            proofs[look] += is_bare(node)
    return {look for look in sums if proofs[look] > 1 and 2 * sums[look] >= counts[look]}


def other_columns_agree(node: Node, step: int) -> bool:
    """Tell whether the row's further amounts are also sums, wherever both it and its parts have any."""
    return all(is_sum(whole, sum(parts), len(parts), step) for whole, parts in _other_columns(node))


def chance(node: Node) -> float:
    """Estimate how probable it is that an item equals such a sum by accident. Round amounts often do."""
    amounts = [part.head.amount for part in node.parts]
    result = _chance(node.head.amount, amounts)
    independent = (
        _chance(whole, parts)
        for whole, parts in _other_columns(node)
        if whole > 0
        and any(part * node.head.amount != amount * whole for part, amount in zip(parts, amounts, strict=True))
    )
    return result * min(independent, default=1)


def _chance(whole: int, parts: Sequence[int]) -> float:
    width = max(gcd(*parts), 4 * abs(whole - sum(parts)))
    return min(1, width * len(parts) / whole)


def _other_columns(node: Node) -> list[tuple[int, list[int]]]:
    columns = zip(node.head.others, *(part.head.others for part in node.parts), strict=True)
    return [(whole, [part or 0 for part in parts]) for whole, *parts in columns if whole is not None and any(parts)]
