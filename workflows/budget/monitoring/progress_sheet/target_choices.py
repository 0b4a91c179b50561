"""Chooses the projects and activities that a preview offers for a row without a match."""

from __future__ import annotations

from functools import cached_property
from typing import Final

from saanphaen.engine import fold
from saanphaen.workflows.budget.ledger.matching.similarity import ComparableName, TermIndex
from saanphaen.workflows.budget.monitoring.progress_sheet.matching import RowTarget, RowTargets
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine

_MAX_LISTED: Final = 200
MAX_FOUND: Final = 20


class TargetChoices:
    """All targets of a small year. In a large one, those with a similar name, and those that a search finds."""

    def __init__(self, targets: RowTargets, search: str = "") -> None:
        self._by_key = targets.by_key
        self._targets = sorted(targets.by_key.values(), key=lambda target: target.name)
        self.is_complete = len(self._targets) <= _MAX_LISTED
        words = fold(search).split()
        self.found = [target for target in self._targets if words and _has_words(target, words)]

    def for_row(self, line: ProgressLine, chosen_key: str) -> list[RowTarget]:
        """Return the targets to offer, which include the chosen one."""
        if self.is_complete:
            return self._targets
        similar = (self._targets[position] for position in self._index.candidates(ComparableName(line.title).terms))
        chosen = [self._by_key[chosen_key]] if chosen_key in self._by_key else []
        return list(dict.fromkeys([*chosen, *self.found[:MAX_FOUND], *similar]))

    @cached_property
    def _index(self) -> TermIndex:
        return TermIndex([ComparableName(target.name).terms for target in self._targets])


def _has_words(target: RowTarget, words: list[str]) -> bool:
    text = fold(f"{target.name} {target.project.code} {target.project.owner_name}")
    return all(word in text for word in words)
