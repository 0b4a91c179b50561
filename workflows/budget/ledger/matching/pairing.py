"""Finds the same line in two statements. Row order plays no part, and amounts only separate identical texts."""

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
    earlier_text: str = ""  # if the wording differs

    @property
    def difference(self) -> int:
        """The gain in satang."""
        return (self.after or 0) - (self.before or 0)

    @property
    def change(self) -> Change:
        """The kind of difference."""
        if self.before is None or self.after is None:
            return Change.NEW if self.before is None else Change.DROPPED
        return Change.CUT if self.difference < 0 else Change.RAISED if self.difference else Change.UNCHANGED


def compare(before: Sequence[AnyLine], after: Sequence[AnyLine]) -> list[Compared]:
    """Join two statements by their pairing keys. The largest differences of each kind come first."""
    earlier = {one.key: one for one in before}
    rows = []
    for line in after:
        old = earlier.pop(line.key, None)
        wording = old.text if old and folded(old.text) != folded(line.text) else ""
        rows.append(Compared(line, old.amount if old else None, line.amount, wording))
    rows += [Compared(one, one.amount, None) for one in earlier.values()]
    return sorted(rows, key=lambda one: (list(Change).index(one.change), -abs(one.difference)))


def with_keys(lines: Sequence[NewLine], statements: Iterable[Sequence[AnyLine]]) -> list[NewLine]:
    """Give each line the key of its pair in the first statement that has one."""
    result = list(lines)
    for statement in statements:
        used = {one.key for one in result}
        old = {at: _Side(one) for at, one in enumerate(statement) if one.key not in used}
        new = {at: _Side(one) for at, one in enumerate(result) if not one.key}
        for old_at, new_at in _pairs(old, new):
            result[new_at] = replace(result[new_at], key=statement[old_at].key)
    return result


class _Side:
    def __init__(self, line: AnyLine) -> None:
        self.name, self.umbrella = Name(line.text), Name(line.umbrella).key
        self.code, self.amount = line.code, line.amount
        self.identity = (self.umbrella, line.category, self.name.key)


def _pairs(old: dict[int, _Side], new: dict[int, _Side]) -> Iterator[tuple[int, int]]:
    """Apply the rules from the most certain one down. Each sees only the lines that are still unpaired."""
    rules = (
        _equal(old, new, lambda one: one.code, only_unique=True),
        _equal(old, new, lambda one: (one.identity, one.amount), only_unique=False),
        _equal(old, new, lambda one: one.identity, only_unique=True),
        _similar(old, new),
    )
    for rule in rules:
        for old_at, new_at in list(rule):
            del old[old_at], new[new_at]
            yield old_at, new_at


def _equal(
    old: dict[int, _Side], new: dict[int, _Side], key: Callable[[_Side], Hashable], *, only_unique: bool
) -> Iterator[tuple[int, int]]:
    groups: defaultdict[Hashable, tuple[list[int], list[int]]] = defaultdict(lambda: ([], []))
    for side, lines in enumerate((old, new)):
        for at, line in lines.items():
            groups[key(line)][side].append(at)
    for value, (olds, news) in groups.items():
        if value != "" and (not only_unique or len(olds) == len(news) == 1):
            yield from zip(olds, news, strict=False)


def _similar(old: dict[int, _Side], new: dict[int, _Side]) -> Iterator[tuple[int, int]]:
    """Pair nearly equal lines that fit no other. A wrong pair would move money, so doubtful lines stay unpaired."""
    positions, index = list(old), Index([one.name.terms for one in old.values()])
    found = []
    for new_at, line in new.items():
        fitting = [positions[at] for at in index.candidates(line.name.terms) if _is_same(old[positions[at]], line)]
        exact = [at for at in fitting if (old[at].name.key, old[at].amount) == (line.name.key, line.amount)]
        found += [(at, new_at) for at in exact or fitting]
    olds, news = (Counter(pair[side] for pair in found) for side in (0, 1))
    yield from (pair for pair in found if olds[pair[0]] == news[pair[1]] == 1)


def _is_same(old: _Side, new: _Side) -> bool:
    from rapidfuzz import fuzz

    if old.name.marks != new.name.marks or fuzz.ratio(old.name.key, new.name.key) < _SAME_TEXT:
        return False
    if old.name.marks:  # A located work stays the same under another umbrella project or with another length.
        return True
    is_beside = not old.umbrella or not new.umbrella or fuzz.ratio(old.umbrella, new.umbrella) >= _SAME_UMBRELLA
    return is_beside and re.findall(r"\d+", old.name.key) == re.findall(r"\d+", new.name.key)
