"""The columns of numbers in an imported file, and what becomes of each."""

from __future__ import annotations

from dataclasses import dataclass
from decimal import Decimal
from enum import StrEnum
from typing import Final

from saanphaen.workflows.imports.readers.interpretation.choices import InterpretationChoice

UNEXPLAINED_COLUMN: Final = "unexplained_column"
"""The reason of the question about a column whose fate is unexplained."""
OTHER_BUDGET: Final = "other_budget"
"""The reason instead if a balance starts from that column. The question proposes to read it as the budget."""


class Fate(StrEnum):
    """What an import does with a column of numbers."""

    IMPORTED = "imported"
    CODE = "code"  # running numbers, years or identifiers
    DERIVED = "derived"  # Imported columns give it in every row.
    LEFT_OUT = "left_out"  # The user chose this, or the reader knows what the column holds and has no use for it.
    UNEXPLAINED = "unexplained"  # A question asks what the column holds.


@dataclass(frozen=True, slots=True, kw_only=True)
class AccountColumn:
    """A column of numbers in the imported rows of one table."""

    choice: InterpretationChoice
    """The meaning of the column. Its key changes that meaning."""
    heading: str
    sum: Decimal
    """The sum of the numbers as the file writes them, before any unit of money is applied."""
    fate: Fate
    formula: str = ""
    """The columns that give a derived column, such as `D - F`."""
    meanings: tuple[str, ...] = ()
    """The meanings that suit a column of numbers in this kind of list, besides a year."""
