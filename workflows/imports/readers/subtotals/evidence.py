"""Evidence on whether a row of an imported budget table is the subtotal of neighbouring rows.

A `SubtotalNode` is a candidate: its `head` is the row, and its `parts` are the rows that add up to it, nearest first.
Known headings and totals divide the table into sections. `step` is the unit to which amounts were rounded. The evidence
comes from numbering, formatting, names, other columns and probability.

Parts numbered within their head (2.1 within 2) prove a subtotal. Parts numbered anew from 1 need further evidence,
because they may be the next office's. Payments that do not add up rule nothing out, because one cell can be outdated.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Sequence
from itertools import pairwise
from math import gcd

from saanphaen.workflows.imports.readers.subtotals.matching import is_sum
from saanphaen.workflows.imports.readers.subtotals.model import SubtotalNode
from saanphaen.workflows.imports.readers.subtotals.wording import are_variants, rank_of


def numbering_agrees(node: SubtotalNode) -> bool:
    """Return whether the parts are numbered within the row, as 2.1 and 2.2 are within 2.

    Numbers that restart from 1 may belong to the next office, so in that case the row must also look different.
    """
    number = node.head.number.strip("().")
    if not number or node.is_below:
        return False
    if all(part.head.number.strip("().").startswith(f"{number}.") for part in node.parts):
        return True
    return len(node.parts) > 1 and numbering_restarts(node) and (is_emphasised(node) or looks_like_heading(node))


def numbering_restarts(node: SubtotalNode) -> bool:
    """Return whether the row has a number and the numbers of the parts below it restart from 1."""
    if not node.head.number or node.is_below or node.section != node.last_part_section:
        return False
    return all(part.head.number.strip("().") == str(count) for count, part in enumerate(node.parts, 1))


def numbering_may_resume(node: SubtotalNode) -> bool:
    """Return whether the parts' numbers restart, and the row's sequence continues or ends after them."""
    return numbering_restarts(node) and (not node.next_number or _follows(node.next_number, node.head.number))


def resumed_rows(nodes: Sequence[SubtotalNode]) -> set[int]:
    """Return the rows whose parts restart the numbering inside a sequence that continues: 1, 1, 2, 2."""
    rows: set[int] = set()
    for siblings in (nodes, *(subtotal.parts for node in nodes for subtotal in node.subtotals())):
        sequences: list[list[SubtotalNode]] = []
        for node in siblings:
            if not (node.parts and numbering_restarts(node)):
                sequences.append([])
            elif sequences and sequences[-1] and _follows(node.head.number, sequences[-1][-1].head.number):
                sequences[-1].append(node)
            else:
                sequences.append([node])
        rows.update(node.head.row for sequence in sequences if any(map(_resumes, sequence)) for node in sequence)
    return rows


def _resumes(node: SubtotalNode) -> bool:
    """Return whether the number after the parts continues the row's sequence and not that of the parts."""
    return _follows(node.next_number, node.head.number) and not _follows(node.next_number, node.parts[-1].head.number)


def _follows(number: str, earlier: str) -> bool:
    """Return whether a running number directly follows another."""
    prefix, _dot, last = number.strip("().").rpartition(".")
    earlier_prefix, _dot, earlier_last = earlier.strip("().").rpartition(".")
    are_counts = last.isdecimal() and earlier_last.isdecimal()
    return prefix == earlier_prefix and are_counts and int(last) == int(earlier_last) + 1


def numbering_continues(node: SubtotalNode) -> bool:
    """Return whether the row and its nearest part are neighbours in one sequence of running numbers."""
    row_number = node.head.number
    part_number = node.parts[0].head.number
    return _follows(row_number, part_number) if node.is_below else _follows(part_number, row_number)


def wording_agrees(node: SubtotalNode) -> bool:
    """Return whether the names rank the row above all its parts, as a project ranks above activities."""
    rank = rank_of(node.head.name)
    return all(rank < rank_of(part.head.name) for part in node.parts)


def rank_changes(nodes: Sequence[SubtotalNode], *, below: bool) -> int:
    """Count the rows whose names put them above the neighbour that would be their nearest part."""
    ranks = [rank_of(node.head.name) for node in nodes]
    return sum(rank < following for rank, following in pairwise(ranks[::-1] if below else ranks))


def is_emphasised(node: SubtotalNode) -> bool:
    """Return whether the row is bold or less indented, unlike all of its parts."""
    row = node.head
    return all(row.is_bold > part.head.is_bold or row.indent < part.head.indent for part in node.parts)


def looks_like_heading(node: SubtotalNode) -> bool:
    """Return whether the row is above its parts and lacks the office, code or place that they all have."""
    return lacks_details(node) and not node.is_below and not numbering_continues(node)


def lacks_details(node: SubtotalNode) -> bool:
    """Return whether all parts have an office, code or place that the row lacks."""
    return all(node.head.details < part.head.details for part in node.parts)


def stands_out(node: SubtotalNode) -> bool:
    """Return whether the row looks different from all of its parts, without looking subordinate to them."""
    row = node.head
    parts = [part.head for part in node.parts]
    if is_emphasised(node):
        return True
    if numbering_continues(node) or any(row.is_bold < part.is_bold or row.indent > part.indent for part in parts):
        return False
    if row.number and any(part.number and row.number.count(".") > part.number.count(".") for part in parts):
        return False
    if all(row.number_shape != part.number_shape for part in parts) or all(row.level < part.level for part in parts):
        return True
    return lacks_details(node) or (not node.is_below and all(row.details > part.details for part in parts))


def subtotal_styles(rows: Sequence[SubtotalNode], matched: Sequence[SubtotalNode]) -> set[Hashable]:
    """Return the row styles that mark subtotals in a list. At least half of such rows must be sums."""
    counts = Counter(node.head.style for node in rows if not node.parts)
    sums: Counter[Hashable] = Counter()
    proofs: Counter[Hashable] = Counter()
    for node in matched:
        style = node.head.style
        sums[style] += 1
        if len(node.parts) > 1 or is_emphasised(node):
            proofs[style] += 2 if node.has_clear_end else 1
        elif looks_like_heading(node):  # Neighbours often have the same amount, so one such pair proves nothing.
            proofs[style] += 1
    return {style for style in sums if proofs[style] > 1 and 2 * sums[style] >= counts[style]}


def other_columns_agree(node: SubtotalNode, step: int) -> bool:
    """Return whether the row's other amounts are also sums, in each column that it and its parts fill."""
    return all(is_sum(total, sum(parts), len(parts), step) for total, parts in _other_columns(node))


def years_contradict(node: SubtotalNode, step: int) -> bool:
    """Return whether the row's amount is split into years that are not the sums of its parts.

    A single outdated cell cannot explain such a difference.
    """
    years = [amount for amount in node.head.other_amounts if amount]
    return len(years) > 1 and sum(years) == node.head.amount and not other_columns_agree(node, step)


def coincidence_probability(node: SubtotalNode) -> float:
    """Estimate how probable it is that an item equals such a sum by accident. Round amounts often do."""
    amounts = [part.head.amount for part in node.parts]
    if len(amounts) == 1:
        return _chance_of_pair(node)
    result = _chance_of_sum(node.head.amount, amounts)
    independent = (
        _chance_of_sum(total, parts)
        for total, parts in _other_columns(node)
        if total > 0
        and any(part * node.head.amount != amount * total for part, amount in zip(parts, amounts, strict=True))
    )
    return result * min(independent, default=1)


def _chance_of_pair(node: SubtotalNode) -> float:
    """Estimate the probability that two rows have the same amount by accident.

    For a precise amount, this is likely only if both rows are the same work at a standard price.
    """
    row = node.head
    part = node.parts[0].head
    if are_variants(row.name, part.name) or rank_of(row.name) > rank_of(part.name):
        return 1
    shared = [total for total, (other,) in _other_columns(node) if 0 < total == other]
    # Consecutive numbers outweigh an equal amount, but not an equal partial payment.
    if numbering_continues(node):
        shared = [amount for amount in shared if amount < row.amount and len(row.other_amounts) == 1]
    else:
        shared.append(row.amount)
    return min((1 / int(str(amount).rstrip("0")) for amount in shared), default=1)


def _chance_of_sum(total: int, parts: Sequence[int]) -> float:
    """Estimate the probability of an accidental sum, which grows with the roundness and number of the parts."""
    width = max(gcd(*parts), 4 * abs(total - sum(parts)))
    return min(1, width * len(parts) / total)


def _other_columns(node: SubtotalNode) -> list[tuple[int, list[int]]]:
    """Return the row's amount and its parts' amounts for each further column that both fill."""
    columns = zip(node.head.other_amounts, *(part.head.other_amounts for part in node.parts), strict=True)
    return [(total, [part or 0 for part in parts]) for total, *parts in columns if total is not None and any(parts)]
