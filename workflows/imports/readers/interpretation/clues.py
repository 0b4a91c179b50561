"""The clues that a file gives for one choice, which `Interpreter.weigh` compares."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number
from saanphaen.workflows.imports.readers.sheets import CellRef

CLUES_DIFFER: Final = "clues_differ"
"""The reason of a question about conflicting clues, unless the reader has more specific wording."""
_MAX_QUOTED_CLUES: Final = 4
_MAX_QUOTE_LENGTH: Final = 120


@dataclass(frozen=True, slots=True)
class Clue:
    """A cell or a sheet's name that speaks for one value of a choice."""

    value: str
    source: CellRef
    text: str
    """What the file says there."""
    kind: str = ""
    """The part of the table, such as `title` or `note`. Conflicts between different parts have different causes."""


def quote_clues(clues: Iterable[Clue]) -> str:
    """Quote the first clue for each value, as in `A1 “ปี 2567”; A2 “ปี 2568”`. A sheet's name has no address."""
    first_by_value: dict[str, Clue] = {}
    for clue in clues:
        first_by_value.setdefault(clue.value, clue)
    quotes = dict.fromkeys(f"{clue.source.address} “{quotable(clue.text)}”".strip() for clue in first_by_value.values())
    return "; ".join([*quotes][:_MAX_QUOTED_CLUES])


def join_quotes(quotes: Collection[tuple[str | None, str]]) -> str:
    """Join the quotes of all tables that share a question. Each comes with its sheet, which is named if they differ."""
    has_several_sheets = len({sheet for sheet, _quote in quotes}) > 1
    return "; ".join(f"{sheet}: {quote}" if sheet and has_several_sheets else quote for sheet, quote in quotes)


def quotable(text: str) -> str:
    """Cut the middle from a long text, because a title has its subject at the start and its year at the end.

    A text with a phone or ID number is not quoted.
    """
    if find_personal_number(text):
        return "…"
    half = _MAX_QUOTE_LENGTH // 2
    return text if len(text) <= _MAX_QUOTE_LENGTH else f"{text[:half]}…{text[-half:]}"
