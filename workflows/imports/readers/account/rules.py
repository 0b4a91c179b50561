"""What the account needs to know about one kind of list."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from typing import Generic

from saanphaen.workflows.imports.readers.findings import RecordT, RowLocation
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX


@dataclass(frozen=True, kw_only=True)
class AccountRules(Generic[RecordT]):
    """The meanings that a reader gives to columns of figures. A column of one year always holds figures."""

    amounts: Sequence[str]
    """The meanings of a record's own money or value, such as `allotted`."""
    spending: Sequence[str] = ()
    """The meanings of the money that a balance subtracts from the first of the `amounts`."""
    other_figures: Sequence[str] = ()
    """The meanings of the remaining figures, such as the per cent of the work that is done."""
    knows_heading: Callable[[str], object]
    """Returns a true value for a plain heading whose column the reader leaves out on purpose, such as a target."""
    satang_of: Callable[[RecordT], int | None] | None = None
    """Returns the money of a record. Statistics have none."""
    areas_of: Callable[[RecordT], Iterable[tuple[tuple[RowLocation, int], str | None]]] | None = None
    """Returns the row and column of each value of a series of statistics, with its area."""

    @property
    def figures(self) -> tuple[str, ...]:
        """The meanings that a user can give a column of numbers, besides a year."""
        return (*self.amounts, *self.spending, *self.other_figures)

    def is_amount(self, meaning: str) -> bool:
        """Return whether a column holds a record's own money or value."""
        return meaning in self.amounts or meaning.startswith(YEAR_FIELD_PREFIX)
