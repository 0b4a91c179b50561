"""Decides which matching rows are subtotals, and asks where the file does not tell.

A row that equals the sum of its neighbours is their subtotal if numbering, formatting or a stated total agrees. It is
an item if a stated total, its running number or another column contradicts that, or if chance explains the match in a
long list of round amounts. Any other match is a question.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from dataclasses import replace
from math import gcd
from typing import Final

from workflows.core.money import SATANG_PER_BAHT
from workflows.imports.readers.interpretation.choices import Aspect, CellRef, Choice, Origin
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.pipeline.validation import VALUES
from workflows.imports.readers.sheets import listed
from workflows.imports.readers.subtotals import evidence
from workflows.imports.readers.subtotals.matching import collapse, has_match, is_sum
from workflows.imports.readers.subtotals.model import AmountRow, Divider, Node

_SHORT_LIST: Final = 20  # rows
_RARE: Final = 0.5  # accidental matches that a list of this length can expect
_NO_ACCIDENT: Final = 0.02
_MOSTLY: Final = 2 / 3  # of the rows
_NEARLY_ALL: Final = 0.9
_SMALLEST_WHOLE_LIST: Final = 4  # rows
_THOUSAND: Final = 1_000


def find_subtotals(
    rows: Sequence[AmountRow | Divider], interpreter: Interpreter, sheet: str | None, scale: int = 1
) -> list[Node]:
    """Return the subtotals of a table, each before those within it. `scale` is its unit of money in baht."""
    if not may_have_subtotals([row.amount for row in rows if isinstance(row, AmountRow)], scale):
        return []
    finder = _Finder(rows, interpreter, sheet, scale)
    return [subtotal for root in finder.roots() for subtotal in root.subtotals()]


def may_have_subtotals(amounts: Sequence[int], scale: int) -> bool:
    """Tell quickly whether the search is worth its preparation."""
    return _begins_with_near_total(amounts) or has_match(amounts, _rounding_step(gcd(*amounts), scale))


def _begins_with_near_total(amounts: Sequence[int]) -> bool:
    return bool(amounts[2:]) and 0 < abs(amounts[0] - sum(amounts[1:])) <= (1 - _NEARLY_ALL) * amounts[0]


class _Finder:
    def __init__(
        self, rows: Sequence[AmountRow | Divider], interpreter: Interpreter, sheet: str | None, scale: int
    ) -> None:
        self._interpreter, self._sheet = interpreter, sheet
        self._items: list[Node] = []
        self._stated: defaultdict[int, set[int]] = defaultdict(set)  # the amounts directly above each section
        section = 0
        for row in rows:
            if isinstance(row, AmountRow):
                self._items.append(Node(row, section))
                continue
            if self._items and self._items[-1].section == section:
                section += 1
            if row.amount:
                self._stated[section].add(row.amount)
        self._totals = {amount for amounts in self._stated.values() for amount in amounts}
        self._step = _rounding_step(gcd(*(node.head.amount for node in self._items)), scale)

    def roots(self) -> list[Node]:
        """Return the rows that no subtotal covers, and the outermost subtotals."""
        counted = self._confirmed_sections(self._items)
        if self._is_total(self._items):
            roots, _looks = self._by_form(self._items, ())
            if len(_new(roots, ())) > 1 and self._is_pattern([node for node in roots if node.parts]):
                return roots  # The total also adds up the subtotals. Its check fails and becomes a question.
            counted = {node.section for node in self._items}
        roots, looks = self._by_form(self._items, counted)
        with_differing = self._with_differing(roots, looks, counted)
        if len(with_differing) < len(roots):
            roots, looks = self._by_form(with_differing, counted)
        if self._is_total(roots):
            return roots
        roots = self._by_amounts(roots, counted | self._confirmed_sections(roots))
        return roots if self._is_total(roots) else self._with_outdated_total(roots)

    def _with_outdated_total(self, roots: list[Node]) -> list[Node]:
        """Ask about a first row that looks like a total and is nearly the sum of all others."""
        first, *others = roots
        if first.parts or first.head.is_heading or not first.head.may_be_subtotal:
            return roots
        if not _begins_with_near_total([node.head.amount for node in roots]):
            return roots
        items = [Node(item, first.section) for node in others for item in node.items()]
        compared = Node(first.head, first.section, items)
        if not (evidence.is_bare(compared) or evidence.is_emphasised(compared)):
            return roots
        total = Node(first.head, first.section, others, adds_up=False)
        return [total] if self._ask("subtotals_differ", [total], proposes=True) else roots

    def _collapse(self, nodes: Sequence[Node], accepts: Callable[[Node], bool], *, below: bool) -> list[Node]:
        return collapse(nodes, accepts, step=self._step, below=below)

    def _is_total(self, nodes: Collection[Node], totals: Iterable[int] | None = None) -> bool:
        summed = sum(node.head.amount for node in nodes)
        stated = self._totals if totals is None else totals
        return any(is_sum(total, summed, len(nodes), self._step) for total in stated)

    def _confirmed_sections(self, nodes: Sequence[Node]) -> set[int]:
        """Return the sections whose rows add up to the heading above them or the total below them."""
        sections: defaultdict[int, list[Node]] = defaultdict(list)
        for node in nodes:
            sections[node.section].append(node)
        return {
            section
            for section, members in sections.items()
            if self._is_total(members, self._stated[section] | self._stated[section + 1])
            and all(node.far_section == section for node in members)
        }

    def _by_form(self, nodes: Sequence[Node], counted: Collection[int]) -> tuple[list[Node], set[Hashable]]:
        """Collapse the subtotals that numbering or formatting shows. Also return the looks of the upper ones."""
        above, looks = self._one_side_by_form(nodes, counted, below=False)
        below, _looks = self._one_side_by_form(nodes, counted, below=True)
        if len(below) < len(above):
            return self._one_side_by_form(below, counted, below=False)
        if len(above) < len(nodes):
            above, _looks = self._one_side_by_form(above, counted, below=True)
        return above, looks

    def _one_side_by_form(
        self, nodes: Sequence[Node], counted: Collection[int], *, below: bool
    ) -> tuple[list[Node], set[Hashable]]:
        def differs(node: Node) -> bool:
            if node.section in counted:
                return evidence.is_emphasised(node)
            is_whole = node.section == node.far_section or node.is_closed
            return is_whole and evidence.stands_out(node)

        def is_numbered(node: Node) -> bool:
            return node.section not in counted and evidence.numbering_agrees(node)

        trial = self._collapse(nodes, lambda node: is_numbered(node) or differs(node), below=below)
        if len(trial) == len(nodes):
            return trial, set()
        looks = evidence.subtotal_looks(nodes, [node for node in _new(trial, nodes) if differs(node)])

        def accepts(node: Node) -> bool:
            return is_numbered(node) or (node.head.look in looks and differs(node))

        return self._collapse(nodes, accepts, below=below), looks

    def _with_differing(self, roots: list[Node], looks: Collection[Hashable], counted: Collection[int]) -> list[Node]:
        """Ask about the rows that are written like the list's subtotals, but are not the sum of the rows below them."""
        result: list[Node] = []
        for node in reversed(roots):
            row = node.head
            parts: list[Node] = []
            is_free = row.may_be_subtotal and not (node.parts or row.is_heading or node.section in counted)
            while is_free and row.look in looks and result and _may_be_part(result[-1], node):
                parts.append(result.pop())
            result.append(Node(row, node.section, parts, adds_up=False) if parts else node)
        differing = _new(result[::-1], roots)
        return result[::-1] if differing and self._ask("subtotals_differ", differing, proposes=True) else roots

    def _by_amounts(self, roots: list[Node], counted: Collection[int]) -> list[Node]:
        """Collapse the rows that look like their parts."""
        readings = [self._readings(roots, counted, below=below) for below in (False, True)]
        for reading in (reading for side in readings for reading in side):
            if self._is_total(reading) or _has_own_total(reading):
                return reading
        plain, *with_singles = min(readings, key=lambda side: len(side[0]) if side else len(roots)) or [roots]
        known = set(roots)
        reading = next((one for one in with_singles if self._is_regular(one, roots)), plain)
        matches = [node for node in reading if node not in known]
        confirmed = self._confirmed_sections(reading)
        accepted = {node for node in matches if node.section in confirmed or _is_shown_by_head(node, known)}
        is_pattern = self._is_pattern(matches)
        doubtful = [node for node in matches if node not in accepted]
        likely = [node for node in doubtful if is_pattern or self._is_likely(node)]
        possible = [node for node in doubtful if not is_pattern and self._is_possible(node)]
        for group, proposes in ((likely, True), (possible, False)):
            if group and self._ask("subtotals", _new(group, roots), proposes=proposes):
                accepted.update(group)
        return [kept for node in reading for kept in ([node] if node in accepted else _undone(node, known))]

    def _readings(self, roots: list[Node], counted: Collection[int], *, below: bool) -> list[list[Node]]:
        """Return the list with its sums of several rows collapsed, and also with groups of a single row."""

        def fits(node: Node) -> bool:
            is_whole = node.section == node.far_section or node.is_closed
            return node.section not in counted and is_whole and evidence.other_columns_agree(node, self._step)

        def is_group(node: Node) -> bool:
            return (len(node.parts) > 1 or (evidence.is_bare(node) and node.section == node.far_section)) and fits(node)

        def is_single(node: Node) -> bool:
            return len(node.parts) == 1 and not node.parts[0].parts and fits(node)

        plain = self._collapse(roots, is_group, below=below)
        if len(plain) == len(roots):
            return []
        with_singles = self._collapse(plain, is_single, below=below)
        return [plain, self._collapse(with_singles, is_group, below=below)]

    def _is_regular(self, reading: Sequence[Node], roots: Sequence[Node]) -> bool:
        """Tell whether groups, some of them of a single row, make up nearly the whole list."""
        is_single = Counter(len(node.parts) == 1 for node in _new(reading, roots))
        covered = sum(node.size for node in reading if node.parts)
        return is_single[True] <= 2 * is_single[False] and covered >= _NEARLY_ALL * len(self._items)

    def _is_pattern(self, matches: Sequence[Node]) -> bool:
        """Tell whether the matches cover more of the list than accidents would."""
        covered = sum(node.size for node in matches) / len(self._items) if matches else 0
        if any(map(evidence.numbering_continues, matches)):
            return covered >= _NEARLY_ALL and (len(matches) > 1 or matches[0].size > _SMALLEST_WHOLE_LIST)
        if len(matches) == 1:
            return covered == 1 and matches[0].size >= _SMALLEST_WHOLE_LIST
        return covered >= _MOSTLY

    def _is_likely(self, node: Node) -> bool:
        return evidence.is_emphasised(node) or evidence.chance(node) * len(self._items) < _NO_ACCIDENT

    def _is_possible(self, node: Node) -> bool:
        if self._is_likely(node) or evidence.numbering_continues(node):
            return False
        if node.section != node.far_section and not evidence.stands_out(node):
            return False
        return len(self._items) <= _SHORT_LIST or evidence.chance(node) * len(self._items) < _RARE

    def _ask(self, reason: str, subtotals: Sequence[Node], *, proposes: bool) -> bool:
        """Ask one question for several rows, and return whether they count as subtotals."""
        rows = sorted(node.head.row for node in subtotals)
        proposal = Choice(
            aspect=Aspect.SUBTOTALS,
            subject=str(rows[0]),
            sheet=self._sheet,
            value="skip" if proposes else "read",
            origin=Origin.ASSUMED,
            source=CellRef(self._sheet, rows[0]),
            options=VALUES[Aspect.SUBTOTALS],
        )
        return self._interpreter.ask(proposal, reason, text=listed([str(row) for row in rows])).value == "skip"


def _rounding_step(divisor: int, scale: int) -> int:
    """Return the last printed digit in satang, if amounts with more digits can have been rounded to it."""
    step = (scale if scale <= _THOUSAND else scale // 100) * SATANG_PER_BAHT
    while divisor % step:
        step //= 10
    return 0 if scale == 1 and divisor % (10 * step) == 0 else step


def _new(nodes: Iterable[Node], earlier: Iterable[Node]) -> list[Node]:
    """Return the subtotals that a pass has added."""
    known = {subtotal for node in earlier for subtotal in node.subtotals()}
    return [subtotal for node in nodes for subtotal in node.subtotals() if subtotal not in known]


def _undone(node: Node, known: Collection[Node]) -> list[Node]:
    """Return a match as the rows that it was made of."""
    if node in known:
        return [node]
    rows = [replace(node, parts=()), *(row for part in node.parts for row in _undone(part, known))]
    return sorted(rows, key=lambda row: row.head.row)


def _may_be_part(part: Node, node: Node) -> bool:
    return part.section == node.section and evidence.stands_out(Node(node.head, node.section, [part]))


def _has_own_total(reading: Sequence[Node]) -> bool:
    """A row that adds up all others, among them several subtotals, is the file's total."""
    return len(reading) == 1 and sum(bool(part.parts) for part in reading[0].parts) > 1


def _is_shown_by_head(node: Node, known: Collection[Node]) -> bool:
    """A row that stands out confirms the matches among its parts, because it adds up only with them."""
    has_matches = any(part not in known for part in node.parts)
    return has_matches and node.is_closed and (evidence.numbering_agrees(node) or evidence.stands_out(node))
