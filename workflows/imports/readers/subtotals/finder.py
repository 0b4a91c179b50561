"""Finds the unlabelled subtotals of an imported budget table, so that no money is counted twice.

A match is a row (the `head` of a node) that equals the sum of its neighbours (its `parts`). It is a subtotal if
numbering, formatting or a stated total agrees. It is an ordinary item if a stated total contradicts that, or if chance
explains the match and nothing else supports it. The user is asked about any other match.

Collapsing replaces the parts with their subtotal. A section is the rows between two known headings or totals. Amounts
are in satang (hundredths of a baht).

A row that is written like the subtotals but has another amount is also a question. So is a first or last row that
stands out and is within a tenth of the sum of all others.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from dataclasses import replace
from itertools import groupby
from math import gcd
from typing import Final

from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import (
    SUBTOTAL_ANSWERS,
    Aspect,
    ChoiceOrigin,
    InterpretationChoice,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.sheets import CellRef, join_truncated
from saanphaen.workflows.imports.readers.subtotals import evidence
from saanphaen.workflows.imports.readers.subtotals.matching import collapse, has_match, is_sum
from saanphaen.workflows.imports.readers.subtotals.model import AmountRow, Divider, SubtotalNode

_SHORT_LIST: Final = 20  # rows
# Limits on the number of accidental matches that are expected in a list of this length.
_MAX_ACCIDENTS_IF_POSSIBLE: Final = 0.5
_MAX_ACCIDENTS_IF_PRECISE: Final = 0.02
_MOSTLY: Final = 2 / 3  # A share of the rows.
_NEARLY_ALL: Final = 0.9
_SMALLEST_WHOLE_LIST: Final = 4  # rows
_MAX_EQUAL_AMOUNTS: Final = 3  # An amount that occurs in more rows than this is a standard price.
_MIN_WORDING_SHARE: Final = 0.25  # A share of the rows whose names rank above their neighbour's name.
_THOUSAND: Final = 1_000


def find_subtotals(
    rows: Sequence[AmountRow | Divider], interpreter: Interpreter, sheet: str | None, scale: int = 1
) -> list[SubtotalNode]:
    """Return the subtotals of a table, outermost first. `scale` is the table's money unit in baht."""
    if not may_have_subtotals([row.amount for row in rows if isinstance(row, AmountRow)], scale):
        return []
    finder = _SubtotalFinder(rows, interpreter, sheet, scale)
    return [subtotal for root in finder.roots() for subtotal in root.subtotals()]


def may_have_subtotals(amounts: Sequence[int], scale: int) -> bool:
    """Return whether the amounts could include a subtotal. This quick test avoids most searches."""
    if _begins_with_near_total(amounts) or _begins_with_near_total(amounts[::-1]):
        return True
    return has_match(amounts, _rounding_step(gcd(*amounts), scale))


def _begins_with_near_total(amounts: Sequence[int]) -> bool:
    return bool(amounts[2:]) and 0 < abs(amounts[0] - sum(amounts[1:])) <= (1 - _NEARLY_ALL) * amounts[0]


class _SubtotalFinder:
    """Builds the subtotal trees of one table, first from numbering and formatting and then from amounts.

    In its methods, `below` selects subtotals that are below their parts, and `settled_sections` are the sections whose
    rows already add up to a stated total. A reading is one possible list of trees.
    """

    def __init__(
        self, rows: Sequence[AmountRow | Divider], interpreter: Interpreter, sheet: str | None, scale: int
    ) -> None:
        self._interpreter = interpreter
        self._sheet = sheet
        self._items: list[SubtotalNode] = []
        # The amounts stated directly above each section.
        self._stated_amounts: defaultdict[int, set[int]] = defaultdict(set)
        section = 0
        for row in rows:
            if isinstance(row, AmountRow):
                self._items.append(SubtotalNode(row, section))
                continue
            if self._items and self._items[-1].section == section:
                section += 1
            if row.amount:
                self._stated_amounts[section].add(row.amount)
        self._totals = {amount for amounts in self._stated_amounts.values() for amount in amounts}
        self._has_restarts = any(node.head.number.strip("().") == "1" for node in self._items[1:])
        self._amount_counts = Counter(node.head.amount for node in self._items)
        self._rounding_step = _rounding_step(gcd(*(node.head.amount for node in self._items)), scale)

    def roots(self) -> list[SubtotalNode]:
        """Return the rows that no subtotal covers, and the outermost subtotals."""
        settled_sections = self._confirmed_sections(self._items)
        if self._matches_total(self._items):
            roots, _styles = self._collapse_by_format(self._items, ())
            if len(_added_subtotals(roots, ())) > 1 and self._is_pattern([node for node in roots if node.parts]):
                return roots  # The total also adds up the subtotals. Its check fails and becomes a question.
            settled_sections = {node.section for node in self._items}
        roots, styles = self._collapse_by_format(self._items, settled_sections)
        with_differing = roots
        for below in (False, True):
            with_differing = self._with_differing_subtotals(
                with_differing, styles[below], settled_sections, below=below
            )
        if len(with_differing) < len(roots):
            roots, styles = self._collapse_by_format(with_differing, settled_sections)
        if self._matches_total(roots):
            return roots
        settled_sections |= self._confirmed_sections(roots)
        roots = self._collapse_by_amounts(roots, settled_sections)
        for below in (False, True):
            if not self._matches_total(roots):
                roots = self._with_outdated_subtotals(roots, settled_sections, below=below)
                roots = self._with_outdated_total(roots, below=below)
        return roots

    def _with_outdated_subtotals(
        self, roots: list[SubtotalNode], settled_sections: Collection[int], *, below: bool
    ) -> list[SubtotalNode]:
        """In a list that is mostly groups, ask about a row that is nearly the sum of the rows left between them."""
        groups = [node for node in roots if node.parts and node.is_below is below]
        if 2 * sum(node.size for node in groups) < len(self._items):
            return roots
        styles = {subtotal.head.style for node in groups for subtotal in node.subtotals()}
        result: list[SubtotalNode] = []
        for (is_group, section), members in groupby(roots, lambda node: (bool(node.parts), node.section)):
            neighbours = list(members)
            first, *others = neighbours[::-1] if below else neighbours
            is_near = _begins_with_near_total([node.head.amount for node in (first, *others)])
            if (
                is_near
                and not is_group
                and section not in settled_sections
                and _may_become_subtotal(first)
                and first.head.style in styles
            ):
                result.append(SubtotalNode(first.head, section, others, adds_up=False))
            else:
                result += neighbours
        differing = _added_subtotals(result, roots)
        return result if differing and self._ask("subtotals_differ", differing, propose_subtotal=True) else roots

    def _with_outdated_total(self, roots: list[SubtotalNode], *, below: bool) -> list[SubtotalNode]:
        """Ask about a first or last row that looks like a total and is nearly the sum of all others."""
        first, *others = roots[::-1] if below else roots
        if not (
            _may_become_subtotal(first) and _begins_with_near_total([node.head.amount for node in (first, *others)])
        ):
            return roots
        items = [SubtotalNode(item, first.section) for node in others for item in node.items()]
        compared = SubtotalNode(first.head, first.section, items)
        is_bare = evidence.lacks_details(compared) and not evidence.numbering_continues(compared)
        if not (is_bare or evidence.is_emphasised(compared)):
            return roots
        total = SubtotalNode(first.head, first.section, others, adds_up=False)
        return [total] if self._ask("subtotals_differ", [total], propose_subtotal=True) else roots

    def _collapse(
        self, nodes: Sequence[SubtotalNode], accepts: Callable[[SubtotalNode], bool], *, below: bool
    ) -> list[SubtotalNode]:
        return collapse(nodes, accepts, step=self._rounding_step, below=below)

    def _matches_total(self, nodes: Collection[SubtotalNode], totals: Iterable[int] | None = None) -> bool:
        """Return whether the nodes add up to one of `totals`, which default to all totals in the table."""
        summed = sum(node.head.amount for node in nodes)
        stated = self._totals if totals is None else totals
        return any(is_sum(total, summed, len(nodes), self._rounding_step) for total in stated)

    def _confirmed_sections(self, nodes: Sequence[SubtotalNode]) -> set[int]:
        """Return the sections whose rows add up to the heading above them or the total below them."""
        sections: defaultdict[int, list[SubtotalNode]] = defaultdict(list)
        for node in nodes:
            sections[node.section].append(node)
        return {
            section
            for section, members in sections.items()
            if self._matches_total(members, self._stated_amounts[section] | self._stated_amounts[section + 1])
            and all(node.last_part_section == section for node in members)
        }

    def _collapse_by_format(
        self, nodes: Sequence[SubtotalNode], settled_sections: Collection[int]
    ) -> tuple[list[SubtotalNode], dict[bool, set[Hashable]]]:
        """Collapse the subtotals that numbering or formatting shows. Also return their styles, by `is_below`."""
        above, upper_styles = self._collapse_side_by_format(nodes, settled_sections, below=False)
        below, lower_styles = self._collapse_side_by_format(nodes, settled_sections, below=True)
        roots = above
        if len(below) < len(above):
            roots, upper_styles = self._collapse_side_by_format(below, settled_sections, below=False)
        elif len(above) < len(nodes):
            roots, lower_styles = self._collapse_side_by_format(above, settled_sections, below=True)
        return roots, {False: upper_styles, True: lower_styles}

    def _collapse_side_by_format(
        self, nodes: Sequence[SubtotalNode], settled_sections: Collection[int], *, below: bool
    ) -> tuple[list[SubtotalNode], set[Hashable]]:
        def differs(node: SubtotalNode) -> bool:
            if node.section in settled_sections:
                return evidence.is_emphasised(node)
            is_whole = node.section == node.last_part_section or node.has_clear_end
            return is_whole and evidence.stands_out(node)

        def is_numbered(node: SubtotalNode) -> bool:
            return node.section not in settled_sections and evidence.numbering_agrees(node)

        candidates = self._collapse(nodes, lambda node: is_numbered(node) or differs(node), below=below)
        resumed = set() if below else self._resumed_rows(nodes, settled_sections)
        if len(candidates) == len(nodes) and not resumed:
            return candidates, set()
        styles = evidence.subtotal_styles(
            nodes, [node for node in _added_subtotals(candidates, nodes) if differs(node)]
        )

        def accepts(node: SubtotalNode) -> bool:
            is_resumed = node.head.row in resumed and evidence.numbering_restarts(node)
            return is_resumed or is_numbered(node) or (node.head.style in styles and differs(node))

        return self._collapse(nodes, accepts, below=below), styles

    def _resumed_rows(self, nodes: Sequence[SubtotalNode], settled_sections: Collection[int]) -> set[int]:
        def restarts(node: SubtotalNode) -> bool:
            is_numbered = evidence.numbering_restarts(node) or evidence.numbering_agrees(node)
            return is_numbered and node.section not in settled_sections

        return evidence.resumed_rows(self._collapse(nodes, restarts, below=False)) if self._has_restarts else set()

    def _with_differing_subtotals(
        self, roots: list[SubtotalNode], styles: Collection[Hashable], settled_sections: Collection[int], *, below: bool
    ) -> list[SubtotalNode]:
        """Ask about the rows that are written like the list's subtotals, but are not the sum of their neighbours."""
        result: list[SubtotalNode] = []
        for node in roots if below else reversed(roots):
            parts: list[SubtotalNode] = []
            is_alike = _may_become_subtotal(node) and node.section not in settled_sections and node.head.style in styles
            while is_alike and result and _may_be_part(result[-1], node):
                parts.append(result.pop())
            result.append(SubtotalNode(node.head, node.section, parts, adds_up=False) if parts else node)
        result = result if below else result[::-1]
        differing = _added_subtotals(result, roots)
        return result if differing and self._ask("subtotals_differ", differing, propose_subtotal=True) else roots

    def _collapse_by_amounts(self, roots: list[SubtotalNode], settled_sections: Collection[int]) -> list[SubtotalNode]:
        """Collapse the subtotals that look like ordinary rows, and ask about the doubtful ones."""
        known = set(roots)
        sides = [self._readings(roots, settled_sections, below=below, is_strict=False) for below in (False, True)]
        strict = (
            self._readings(roots, settled_sections, below=below, is_strict=True) for below in self._total_sides(roots)
        )
        for reading in (reading for side in strict for reading in side):
            if self._matches_total(reading) or _has_own_total(reading):
                return reading
        for reading in (reading for side in sides for reading in side):
            if self._matches_total(reading):
                return reading
        if not any(sides):
            return roots
        plain, with_singles = min(filter(None, sides), key=lambda side: self._weakness(side[0], roots))
        reading = with_singles if self._is_regular(with_singles, roots) else plain
        matches = [node for node in reading if node not in known]
        confirmed = self._confirmed_sections(reading)
        accepted = {node for node in matches if node.section in confirmed or self._is_confirmed_by_head(node, known)}
        is_pattern = self._is_pattern(matches) and 2 * sum(map(self._columns_agree, matches)) >= len(matches)
        supported_by_names = self._matches_supported_by_names(reading, roots)

        def is_likely(node: SubtotalNode) -> bool:
            return is_pattern or node in supported_by_names or self._is_likely(node)

        def is_kept(node: SubtotalNode) -> bool:
            return node in known or node in accepted or is_likely(node) or self._is_possible(node)

        reading = [remaining for node in reading for remaining in _expand_match(node, is_kept)]
        doubtful = [node for node in reading if node.parts and node not in known and node not in accepted]
        for propose_subtotal in (True, False):
            group = [node for node in doubtful if is_likely(node) is propose_subtotal]
            if group and self._ask("subtotals", _added_subtotals(group, roots), propose_subtotal=propose_subtotal):
                accepted.update(group)
        known |= accepted
        return [remaining for node in reading for remaining in _expand_match(node, known.__contains__)]

    def _total_sides(self, roots: Sequence[SubtotalNode]) -> list[bool]:
        """Return the values of `is_below` for which a stated total, or the largest row, can confirm a reading."""
        largest = max(node.head.amount for node in roots)
        ends = ((False, roots[0]), (True, roots[-1]))
        return [below for below, end in ends if self._totals or end.head.amount == largest]

    def _readings(
        self, roots: list[SubtotalNode], settled_sections: Collection[int], *, below: bool, is_strict: bool
    ) -> list[list[SubtotalNode]]:
        """Return the list with its sums collapsed, first without and then with equal neighbours that nothing explains.

        A strict reading lacks the pairs of equal rows that names or chance suggest, and the sums that a further column
        contradicts. A stated total may agree only without them.
        """

        def fits(node: SubtotalNode) -> bool:
            is_whole = node.section == node.last_part_section or node.has_clear_end
            return node.section not in settled_sections and is_whole and (not is_strict or self._columns_agree(node))

        def is_group(node: SubtotalNode) -> bool:
            if len(node.parts) > 1:
                return fits(node)
            has_evidence = evidence.looks_like_heading(node) or (not is_strict and self._pair_has_evidence(node))
            return has_evidence and node.section == node.last_part_section and fits(node)

        def is_single(node: SubtotalNode) -> bool:
            return len(node.parts) == 1 and not node.parts[0].parts and fits(node)

        def is_evident(node: SubtotalNode) -> bool:
            return (evidence.wording_agrees(node) or self._is_likely(node)) and is_group(node)

        # Evident sums go first, so that a match by chance cannot take their rows.
        evident = roots if is_strict else self._collapse(roots, is_evident, below=below)
        plain = self._collapse(evident, is_group, below=below)
        if len(plain) == len(roots):
            return []
        with_singles = self._collapse(plain, is_single, below=below)
        return [plain, self._collapse(with_singles, is_group, below=below)]

    def _columns_agree(self, node: SubtotalNode) -> bool:
        return evidence.other_columns_agree(node, self._rounding_step)

    def _pair_has_evidence(self, node: SubtotalNode) -> bool:
        """Return whether a row with a single part has evidence besides its amount.

        Such evidence is needed because neighbouring rows often have the same amount.
        """
        if evidence.is_emphasised(node) or evidence.wording_agrees(node):
            return True
        return evidence.numbering_may_resume(node) or self._is_precise(node)

    def _weakness(self, reading: Sequence[SubtotalNode], roots: Sequence[SubtotalNode]) -> tuple[int, int]:
        """Return a sort key that prefers the reading with more evident matches, then with more matches."""
        evident = self._matches_supported_by_names(reading, roots).union(
            filter(self._is_likely, _added_subtotals(reading, roots))
        )
        return -sum(len(node.parts) for node in evident), len(reading)

    def _matches_supported_by_names(
        self, reading: Sequence[SubtotalNode], roots: Sequence[SubtotalNode]
    ) -> set[SubtotalNode]:
        """Return the matches that the names support, unless the list mixes such names freely."""
        supported = [node for node in _added_subtotals(reading, roots) if evidence.wording_agrees(node)]
        is_consistent = supported and len(supported) >= _MIN_WORDING_SHARE * evidence.rank_changes(
            roots, below=supported[0].is_below
        )
        return set(supported) if is_consistent else set()

    def _is_confirmed_by_head(self, node: SubtotalNode, known: Collection[SubtotalNode]) -> bool:
        """Return whether a distinctive row confirms the matches among its parts, which it needs to add up."""
        has_matches = len(node.parts) > 1 and any(part not in known for part in node.parts)
        is_distinctive = evidence.numbering_agrees(node) or evidence.stands_out(node)
        return has_matches and node.has_clear_end and is_distinctive and self._columns_agree(node)

    def _is_regular(self, reading: Sequence[SubtotalNode], roots: Sequence[SubtotalNode]) -> bool:
        """Return whether groups, some of which have a single row, make up nearly the whole list."""
        subtotals = _added_subtotals(reading, roots)
        single_part_count = sum(len(node.parts) == 1 for node in subtotals)
        multi_part_count = len(subtotals) - single_part_count
        covered = sum(node.size for node in reading if node.parts)
        return single_part_count <= 2 * multi_part_count and covered >= _NEARLY_ALL * len(self._items)

    def _is_pattern(self, matches: Sequence[SubtotalNode]) -> bool:
        """Return whether the matches cover more of the list than accidental matches would."""
        covered = sum(node.size for node in matches) / len(self._items) if matches else 0
        if any(map(evidence.numbering_continues, matches)):
            return covered >= _NEARLY_ALL and (len(matches) > 1 or matches[0].size > _SMALLEST_WHOLE_LIST)
        if len(matches) == 1:
            return covered == 1 and matches[0].size >= _SMALLEST_WHOLE_LIST
        return covered >= _MOSTLY

    def _is_precise(self, node: SubtotalNode) -> bool:
        """Return whether the amounts are so precise that the match is hardly an accident."""
        is_standard_price = len(node.parts) == 1 and self._amount_counts[node.head.amount] > _MAX_EQUAL_AMOUNTS
        return (
            not is_standard_price
            and evidence.coincidence_probability(node) * len(self._items) < _MAX_ACCIDENTS_IF_PRECISE
        )

    def _is_likely(self, node: SubtotalNode) -> bool:
        return evidence.is_emphasised(node) or (len(node.parts) > 1 and self._is_precise(node))

    def _is_possible(self, node: SubtotalNode) -> bool:
        """Return whether a match is plausible enough to ask the user about it."""
        if evidence.numbering_may_resume(node) or self._is_precise(node):
            return True
        if evidence.numbering_continues(node) and not (evidence.lacks_details(node) or evidence.wording_agrees(node)):
            return False
        is_contradicted = node.section != node.last_part_section or evidence.years_contradict(node, self._rounding_step)
        if is_contradicted and not evidence.stands_out(node):
            return False
        return (
            len(self._items) <= _SHORT_LIST
            or evidence.coincidence_probability(node) * len(self._items) < _MAX_ACCIDENTS_IF_POSSIBLE
        )

    def _ask(self, reason: str, subtotals: Sequence[SubtotalNode], *, propose_subtotal: bool) -> bool:
        rows = [node.head.row for node in subtotals]
        return ask_about_subtotals(self._interpreter, self._sheet, rows, reason, propose_subtotal=propose_subtotal)


def ask_about_subtotals(
    interpreter: Interpreter, sheet: str | None, rows: Iterable[int], reason: str, *, propose_subtotal: bool
) -> bool:
    """Ask one question for several rows, and return whether they count as subtotals."""
    ordered = sorted(rows)
    interpreter.possible_subtotals.update(RowLocation(sheet, row) for row in ordered)
    proposal = InterpretationChoice(
        aspect=Aspect.SUBTOTALS,
        subject=str(ordered[0]),
        sheet=sheet,
        value="skip" if propose_subtotal else "read",
        origin=ChoiceOrigin.ASSUMED,
        source=CellRef(sheet, ordered[0]),
        options=SUBTOTAL_ANSWERS,
    )
    return interpreter.ask(proposal, reason, text=join_truncated([str(row) for row in ordered])).value == "skip"


def _rounding_step(divisor: int, scale: int) -> int:
    """Return the value of the last printed digit in satang, or 0 if the amounts were not rounded to it."""
    step = (scale if scale <= _THOUSAND else scale // 100) * SATANG_PER_BAHT
    while divisor % step:
        step //= 10
    return 0 if scale == 1 and divisor % (10 * step) == 0 else step


def _added_subtotals(nodes: Iterable[SubtotalNode], earlier: Iterable[SubtotalNode]) -> list[SubtotalNode]:
    """Return the subtotals that a pass has added."""
    known = {subtotal for node in earlier for subtotal in node.subtotals()}
    return [subtotal for node in nodes for subtotal in node.subtotals() if subtotal not in known]


def _expand_match(node: SubtotalNode, is_kept: Callable[[SubtotalNode], bool]) -> list[SubtotalNode]:
    """Return a match as the rows that it was made of, except for the matches to keep."""
    if not node.parts or is_kept(node):
        return [node]
    rows = [replace(node, parts=()), *(row for part in node.parts for row in _expand_match(part, is_kept))]
    return sorted(rows, key=lambda row: row.head.row)


def _may_become_subtotal(node: SubtotalNode) -> bool:
    """Return whether a row is still an item and may become a subtotal."""
    return node.head.may_be_subtotal and not (node.parts or node.head.is_heading)


def _may_be_part(part: SubtotalNode, node: SubtotalNode) -> bool:
    return part.section == node.section and evidence.stands_out(SubtotalNode(node.head, node.section, [part]))


def _has_own_total(reading: Sequence[SubtotalNode]) -> bool:
    """Return whether one row adds up all others, including several subtotals, and so is the grand total."""
    return len(reading) == 1 and sum(bool(part.parts) for part in reading[0].parts) > 1
