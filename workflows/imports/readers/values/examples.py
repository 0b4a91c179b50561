"""Example values, with which a preview shows how a table of statistics was read."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from saanphaen.workflows.imports.readers.sheets import CellRef


@dataclass(frozen=True, slots=True, kw_only=True)
class Example:
    """An example value with the measure, area, period and unit that were read for it."""

    cell: CellRef
    measure: str
    area: str
    place: str
    period: str
    is_fiscal: bool
    value: str
    unit: str


@dataclass(frozen=True, slots=True)
class TableExamples:
    """Some values of a table, and the keys of the choices that correct them."""

    # A choice is a decision on how to read the table, such as its unit or period.
    keys: Sequence[str]
    examples: Sequence[Example]
