"""The rows that a reader offers to the search for subtotals, and the trees that the search builds from them."""

from __future__ import annotations

import re
from collections.abc import Hashable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Final

_DIGITS: Final = re.compile(r"\d+")


@dataclass(slots=True, kw_only=True)
class AmountRow:
    """A row with a positive amount. All amounts are in satang (hundredths of a baht)."""

    row: int
    amount: int
    other_amounts: Sequence[int | None] = ()
    """Further amounts that a subtotal also adds up, such as payments or single years."""
    name: str = ""
    number: str = ""
    is_bold: bool = False
    indent: int = 0
    level: int = 0
    """The depth that the row's wording suggests. A larger level is deeper."""
    details: frozenset[str] = frozenset()
    """The fields that describe one item and are filled here, such as its office or code."""
    may_be_subtotal: bool = True
    is_heading: bool = False
    """Whether the reader already treats the row as a heading, although the rows below have a different sum."""

    @property
    def number_shape(self) -> str:
        """The pattern of the running number, such as `0.0` for 2.1."""
        return _DIGITS.sub("0", self.number)

    @property
    def style(self) -> Hashable:
        """The formatting and other traits that rows at the same depth share."""
        return self.is_bold, self.indent, self.number_shape, self.level, self.details


@dataclass(frozen=True, slots=True)
class Divider:
    """A known heading or total, with the amount that it states. It separates two sections of a list."""

    amount: int = 0


@dataclass(slots=True, eq=False)
class SubtotalNode:
    """A row with the rows that it adds up, nearest first. A row without parts is an item of the list."""

    head: AmountRow
    section: int
    parts: Sequence[SubtotalNode] = ()
    has_clear_end: bool = False
    """Whether the group clearly ends, because no row of the same kind follows the last part."""
    adds_up: bool = True
    """False for a row that is written like a subtotal but has another amount."""
    next_number: str = ""
    """The running number of the row beyond the last part."""
    size: int = field(init=False)
    """The number of rows in this tree, including the head."""
    # The section of the part that is furthest from the head.
    last_part_section: int = field(init=False)

    def __post_init__(self) -> None:
        self.size = 1 + sum(part.size for part in self.parts)
        self.last_part_section = self.parts[-1].last_part_section if self.parts else self.section

    @property
    def is_below(self) -> bool:
        """Whether the subtotal is below its parts."""
        return self.parts[0].head.row < self.head.row

    @property
    def has_groups(self) -> bool:
        """Whether further subtotals or headings divide the parts."""
        return self.section != self.last_part_section or any(part.parts for part in self.parts)

    @property
    def rounding_difference(self) -> int:
        """The total difference between subtotals and their parts that rounding explains."""
        if not self.parts or not self.adds_up:
            return 0
        difference = abs(self.head.amount - sum(part.head.amount for part in self.parts))
        return difference + sum(part.rounding_difference for part in self.parts)

    def subtotals(self) -> Iterator[SubtotalNode]:
        """Yield the subtotals in this tree, outermost first."""
        if self.parts:
            yield self
            for part in self.parts:
                yield from part.subtotals()

    def items(self) -> Iterator[AmountRow]:
        """Yield the rows in this tree that are not subtotals."""
        if not self.parts:
            yield self.head
        for part in self.parts:
            yield from part.items()
