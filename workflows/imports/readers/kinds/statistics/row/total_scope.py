"""Decides whether a total closes only the last group of rows or several groups."""

from __future__ import annotations

from dataclasses import dataclass, field
from decimal import Decimal


@dataclass(slots=True)
class LabelledGroups:
    """The groups of rows below the labels of one column, with the sums of their first column of values."""

    _label: str = ""
    _count: int = 0
    _rows_of_last: int = 0
    _sums_since_total: list[Decimal] = field(default_factory=list)
    _sum_of_all: Decimal = Decimal(0)

    def add_row(self, label: str, value: Decimal | None) -> None:
        """Add a row that is no total."""
        is_new = label != self._label
        if is_new or not self._sums_since_total:
            self._sums_since_total.append(Decimal(0))
        self._label = label
        self._count += is_new
        self._rows_of_last = 1 if is_new else self._rows_of_last + 1
        self._sums_since_total[-1] += value or 0
        self._sum_of_all += value or 0

    def close(self, value: Decimal | None, *, is_grand_total: bool) -> bool:
        """Add a total without a label, and return whether it belongs to the last label.

        The sums decide. If they fit neither reading, as with rates, a subtotal needs a group of several rows.
        """
        sums, self._sums_since_total = self._sums_since_total, []
        if self._count <= 1 or (value and [value] == sums[-1:]):
            return True
        if value and (value == self._sum_of_all or (sums[1:] and value == sum(sums))):
            return False
        return len(sums) == 1 or not (is_grand_total or (sums and self._rows_of_last == 1))
