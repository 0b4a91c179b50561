"""Completes the names of regions that a table writes without `ภาค`."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from itertools import zip_longest
from typing import Final

from workflows.imports.readers.sheets import Row, Sheet, Value

_MAIN: Final = frozenset({"กลาง", "เหนือ", "ตะวันออกเฉียงเหนือ", "ใต้"})
_ALL: Final = _MAIN | {"ตะวันออก", "ตะวันตก"}
_SAMPLE: Final = 100  # rows


def with_full_regions(sheet: Sheet) -> Sheet:
    """Complete the rows and columns that list all main regions. Alone, a word such as `กลาง` can mean a size."""
    top = sheet.rows[:_SAMPLE]
    rows = {row.number for row in top if _lists_regions(row.values)}
    columns = {at for at, cells in enumerate(zip_longest(*(row.values for row in top))) if _lists_regions(cells)}
    if not rows and not columns:
        return sheet

    def completed(row: Row) -> Row:
        cells = enumerate(row.values)
        return Row(row.number, [_full(one) if row.number in rows or at in columns else one for at, one in cells])

    return replace(sheet, rows=list(map(completed, sheet.rows)))


def _lists_regions(values: Iterable[Value]) -> bool:
    return _MAIN.issubset(value.strip() for value in values if isinstance(value, str))


def _full(value: Value) -> Value:
    return f"ภาค{value.strip()}" if isinstance(value, str) and value.strip() in _ALL else value
