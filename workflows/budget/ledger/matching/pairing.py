"""Pairs the lines that are the same in two statements.

A statement is a list of budget lines, such as the budget bill or act, and each line is listed under a broad "umbrella"
project. The order of the rows is ignored, and amounts are used only to distinguish lines with identical texts.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final

from saanphaen.workflows.budget.ledger.matching.similarity import ComparableName, TermIndex
from saanphaen.workflows.budget.ledger.models import StatementLine
from saanphaen.workflows.budget.ledger.statements import NewLine
from saanphaen.workflows.imports.readers.budget_names import folded

AnyLine = StatementLine | NewLine
_MIN_TEXT_SIMILARITY: Final = 95  # per cent
_MIN_UMBRELLA_SIMILARITY: Final = 90


class LineChange(StrEnum):
    """What happened to a line between two statements, in the order of the comparison page."""

    DROPPED = "dropped"
    CUT = "cut"
    RAISED = "raised"
    NEW = "new"
    UNCHANGED = "unchanged"


@dataclass(frozen=True, slots=True)
class LineComparison:
    """A line with its amounts in two statements. None means that the statement lacks it."""

    line: AnyLine
    before: int | None
    after: int | None
    earlier_text: str = ""  # Set only if the wording differs.

    @property
    def difference(self) -> int:
        """The increase in satang, which is negative for a cut."""
        return (self.after or 0) - (self.before or 0)

    @property
    def change(self) -> LineChange:
        """The kind of difference."""
        if self.before is None or self.after is None:
            return LineChange.NEW if self.before is None else LineChange.DROPPED
        if self.difference < 0:
            return LineChange.CUT
        return LineChange.RAISED if self.difference else LineChange.UNCHANGED


def compare_statements(before: Sequence[AnyLine], after: Sequence[AnyLine]) -> list[LineComparison]:
    """Join two statements by their pairing keys. The largest differences of each kind come first."""
    earlier = {old_line.key: old_line for old_line in before}
    rows = []
    for line in after:
        old = earlier.pop(line.key, None)
        wording = old.text if old and folded(old.text) != folded(line.text) else ""
        rows.append(LineComparison(line, old.amount if old else None, line.amount, wording))
    rows += [LineComparison(old_line, old_line.amount, None) for old_line in earlier.values()]
    return sorted(rows, key=lambda row: (list(LineChange).index(row.change), -abs(row.difference)))


def assign_pairing_keys(lines: Sequence[NewLine], statements: Iterable[Sequence[AnyLine]]) -> list[NewLine]:
    """Give each line the key of its pair in the first statement that has one."""
    result = list(lines)
    for statement in statements:
        used = {line.key for line in result}
        old = {position: _PairingLine(line) for position, line in enumerate(statement) if line.key not in used}
        new = {position: _PairingLine(line) for position, line in enumerate(result) if not line.key}
        for old_position, new_position in _find_pairs(old, new):
            result[new_position] = replace(result[new_position], key=statement[old_position].key)
    return result


class _PairingLine:
    """The normalised fields by which a line is paired."""

    def __init__(self, line: AnyLine) -> None:
        self.name = ComparableName(line.text)
        self.umbrella = ComparableName(line.umbrella).key
        self.code = line.code
        self.amount = line.amount
        self.identity = (self.umbrella, line.category, self.name.key)


def _find_pairs(old: dict[int, _PairingLine], new: dict[int, _PairingLine]) -> Iterator[tuple[int, int]]:
    """Yield the positions of paired lines, and remove them from `old` and `new`.

    The most reliable rule runs first. The rules are generators, so each sees only the lines that are still unpaired.

    Lines pair by their budget code, or else by their text.
    """
    rules = (
        _pair_equal(old, new, lambda line: line.code, only_unique=True),
        _pair_equal(old, new, lambda line: (line.identity, line.amount), only_unique=False),
        _pair_equal(old, new, lambda line: line.identity, only_unique=True),
        _pair_similar(old, new),
    )
    for rule in rules:
        for old_position, new_position in list(rule):
            del old[old_position], new[new_position]
            yield old_position, new_position


def _pair_equal(
    old: dict[int, _PairingLine],
    new: dict[int, _PairingLine],
    key: Callable[[_PairingLine], Hashable],
    *,
    only_unique: bool,
) -> Iterator[tuple[int, int]]:
    groups: defaultdict[Hashable, tuple[list[int], list[int]]] = defaultdict(lambda: ([], []))
    for side, lines in enumerate((old, new)):
        for position, line in lines.items():
            groups[key(line)][side].append(position)
    for value, (old_positions, new_positions) in groups.items():
        if value != "" and (not only_unique or len(old_positions) == len(new_positions) == 1):
            yield from zip(old_positions, new_positions, strict=False)


def _pair_similar(old: dict[int, _PairingLine], new: dict[int, _PairingLine]) -> Iterator[tuple[int, int]]:
    """Pair nearly equal lines that fit no other. A wrong pair would move money, so doubtful lines stay unpaired."""
    positions = list(old)
    index = TermIndex([line.name.terms for line in old.values()])
    pairs = []
    for new_position, line in new.items():
        fitting = [
            positions[position]
            for position in index.candidates(line.name.terms)
            if _is_same(old[positions[position]], line)
        ]
        exact = [
            position
            for position in fitting
            if (old[position].name.key, old[position].amount) == (line.name.key, line.amount)
        ]
        pairs += [(position, new_position) for position in exact or fitting]
    old_counts, new_counts = (Counter(pair[side] for pair in pairs) for side in (0, 1))
    yield from (pair for pair in pairs if old_counts[pair[0]] == new_counts[pair[1]] == 1)


def _is_same(old: _PairingLine, new: _PairingLine) -> bool:
    from rapidfuzz import fuzz

    if old.name.landmarks != new.name.landmarks or fuzz.ratio(old.name.key, new.name.key) < _MIN_TEXT_SIMILARITY:
        return False
    if old.name.landmarks:  # A place or number identifies the item, even if its umbrella project or length changes.
        return True
    umbrellas_agree = (
        not old.umbrella or not new.umbrella or fuzz.ratio(old.umbrella, new.umbrella) >= _MIN_UMBRELLA_SIMILARITY
    )
    return umbrellas_agree and re.findall(r"\d+", old.name.key) == re.findall(r"\d+", new.name.key)
