"""Checks the number of records against the running numbers and counts that a file states."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from decimal import Decimal
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind, RowRole
from saanphaen.workflows.imports.readers.non_data_rows import SUM_WORD
from saanphaen.workflows.imports.readers.sheets import CellRef, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable

_NUMBER: Final = re.compile(r"\s*\(?(\d{1,6})((?:\.\d+)+)?[.)]?\s*")


def stated_count(text: str, nouns: str | Collection[str]) -> int | None:
    """Return the count in a text such as รวม 12 คน (12 people in total).

    `nouns` is a pattern or a list of the counted words.
    """
    noun_pattern = nouns if isinstance(nouns, str) else "|".join(nouns)
    pattern = rf"(?:{SUM_WORD}|จำนวน)\D{{0,30}}?(\d[\d,]{{0,6}}) ?(?:{noun_pattern})"
    match = re.search(pattern, canonical(text), re.IGNORECASE)
    return int(match[1].replace(",", "")) if match else None


def check_running_numbers(interpreter: Interpreter, table: SheetTable, column: int, starts: Collection[int]) -> None:
    """Record how many records the running numbers imply. `starts` are the rows where the records begin.

    Call this after the row roles are set. Numbered headings and rejected rows are not expected to be records.
    """
    sheet = table.sheet.name
    start_rows = set(starts)
    numbers: list[tuple[int, int]] = []
    numbered_records = 0
    for row in table.rows:
        if column < len(row.values) and (match := _NUMBER.fullmatch(format_cell_value(row.values[column]))):
            if row.number in start_rows:
                numbered_records += 1
            if not match[2]:
                numbers.append((int(match[1]), row.number))
    gaps = _find_gaps(numbers)
    missing = sum(size for size, _row in gaps)
    if not numbers or 2 * numbered_records <= len(start_rows) or missing > len(numbers):
        return  # The column holds identifiers, or it numbers groups.
    if gaps:
        unnumbered = set(range(numbers[0][1], numbers[-1][1])).difference(row for _number, row in numbers)
        places = (RowLocation(sheet, row) for row in unnumbered)
        missing -= sum(
            interpreter.roles.get(place) is RowRole.REJECTED
            or interpreter.chosen_role(place) in (RowRole.REJECTED, RowRole.NOTE)
            for place in places
        )
        if numbers[-1][0] == len(start_rows) or _is_selection(
            table, column, [number for number, _row in numbers], len(gaps)
        ):
            missing = min(missing, len(start_rows) - numbered_records)
    source = CellRef(sheet, gaps[0][1] if missing > 0 else numbers[-1][1], column)
    stated = Decimal(numbered_records + max(missing, 0))
    interpreter.checks.append(
        Check(kind=CheckKind.RUNNING_NUMBERS, source=source, stated=stated, read=Decimal(len(start_rows)))
    )


def _is_selection(table: SheetTable, column: int, numbers: Sequence[int], gaps: int) -> bool:
    """Return whether the numbers are ranks or come from a longer list, so that gaps are expected."""
    # "สำคัญ" (important) marks a column of priorities.
    is_rank = any("สำคัญ" in table_column.heading for table_column in table.columns if table_column.at == column)
    is_shuffled = any(1 < after < before for before, after in pairwise(numbers))
    return is_rank or is_shuffled or numbers[0] > 1 or (gaps > 1 and 4 * gaps > len(numbers))


def _find_gaps(numbers: Sequence[tuple[int, int]]) -> list[tuple[int, int]]:
    """Return the size and row of each gap. Restarts, typos and other sort orders do not count as gaps."""
    values = [number for number, _row in numbers]
    if values and len(set(values)) == max(values) - min(values) + 1 == len(values):
        return []
    for index in range(1, len(values) - 1):
        if values[index + 1] - 1 == values[index - 1] + 1:
            values[index] = values[index - 1] + 1
    steps = enumerate(pairwise(values), 1)
    return [(after - before - 1, numbers[index][1]) for index, (before, after) in steps if after > before + 1]
