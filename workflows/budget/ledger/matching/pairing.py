"""Pairs the lines that are the same in two statements.

The order of the rows is ignored, and amounts are used only to distinguish lines with identical texts.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from enum import StrEnum
from typing import Final

from workflows.budget.ledger.matching.similarity import Index, Name
from workflows.budget.ledger.models import Line
from workflows.budget.ledger.statements import NewLine
from workflows.imports.readers.vocabulary.budget_names import folded

AnyLine = Line | NewLine
_SAME_TEXT: Final = 95  # per cent
_SAME_UMBRELLA: Final = 90


class Change(StrEnum):
    """What happened to a line between two statements, in the order of the comparison page."""

    DROPPED = "dropped"
    CUT = "cut"
    RAISED = "raised"
    NEW = "new"
    UNCHANGED = "unchanged"


@dataclass(frozen=True, slots=True)
class Compared:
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
    def change(self) -> Change:
        """The kind of difference."""
        if self.before is None or self.after is None:
            return Change.NEW if self.before is None else Change.DROPPED
        if self.difference < 0:
            return Change.CUT
        return Change.RAISED if self.difference else Change.UNCHANGED


def compare(before: Sequence[AnyLine], after: Sequence[AnyLine]) -> list[Compared]:
    """Join two statements by their pairing keys. The largest differences of each kind come first."""
    earlier = {old_line.key: old_line for old_line in before}
    rows = []
    for line in after:
        old = earlier.pop(line.key, None)
        wording = old.text if old and folded(old.text) != folded(line.text) else ""
        rows.append(Compared(line, old.amount if old else None, line.amount, wording))
    rows += [Compared(old_line, old_line.amount, None) for old_line in earlier.values()]
    return sorted(rows, key=lambda row: (list(Change).index(row.change), -abs(row.difference)))


def with_keys(lines: Sequence[NewLine], statements: Iterable[Sequence[AnyLine]]) -> list[NewLine]:
    """Give each line the key of its pair in the first statement that has one."""
    result = list(lines)
    for statement in statements:
        used = {line.key for line in result}
        old = {position: _Side(line) for position, line in enumerate(statement) if line.key not in used}
        new = {position: _Side(line) for position, line in enumerate(result) if not line.key}
        for old_position, new_position in _pairs(old, new):
            result[new_position] = replace(result[new_position], key=statement[old_position].key)
    return result


class _Side:
    """The normalised fields by which a line is paired."""

    def __init__(self, line: AnyLine) -> None:
        self.name = Name(line.text)
        self.umbrella = Name(line.umbrella).key
        self.code = line.code
        self.amount = line.amount
        self.identity = (self.umbrella, line.category, self.name.key)


def _pairs(old: dict[int, _Side], new: dict[int, _Side]) -> Iterator[tuple[int, int]]:
    """Yield the positions of paired lines, and remove them from `old` and `new`.

    The most reliable rule runs first. The rules are generators, so each sees only the lines that are still unpaired.
    """
    rules = (
        _equal(old, new, lambda line: line.code, only_unique=True),
        _equal(old, new, lambda line: (line.identity, line.amount), only_unique=False),
        _equal(old, new, lambda line: line.identity, only_unique=True),
        _similar(old, new),
    )
    for rule in rules:
        for old_position, new_position in list(rule):
            del old[old_position], new[new_position]
            yield old_position, new_position


def _equal(
    old: dict[int, _Side], new: dict[int, _Side], key: Callable[[_Side], Hashable], *, only_unique: bool
) -> Iterator[tuple[int, int]]:
    groups: defaultdict[Hashable, tuple[list[int], list[int]]] = defaultdict(lambda: ([], []))
    for side, lines in enumerate((old, new)):
        for position, line in lines.items():
            groups[key(line)][side].append(position)
    for value, (old_positions, new_positions) in groups.items():
        if value != "" and (not only_unique or len(old_positions) == len(new_positions) == 1):
            yield from zip(old_positions, new_positions, strict=False)


def _similar(old: dict[int, _Side], new: dict[int, _Side]) -> Iterator[tuple[int, int]]:
    """Pair nearly equal lines that fit no other. A wrong pair would move money, so doubtful lines stay unpaired."""
    positions = list(old)
    index = Index([line.name.terms for line in old.values()])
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


def _is_same(old: _Side, new: _Side) -> bool:
    from rapidfuzz import fuzz

    if old.name.marks != new.name.marks or fuzz.ratio(old.name.key, new.name.key) < _SAME_TEXT:
        return False
    if old.name.marks:  # A place or number identifies the item, even if its umbrella project or length changes.
        return True
    umbrellas_agree = not old.umbrella or not new.umbrella or fuzz.ratio(old.umbrella, new.umbrella) >= _SAME_UMBRELLA
    return umbrellas_agree and re.findall(r"\d+", old.name.key) == re.findall(r"\d+", new.name.key)
