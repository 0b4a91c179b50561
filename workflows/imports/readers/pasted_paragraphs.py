"""Rejoins the paragraphs of a cell pasted from Word, which ends paragraphs and rows in the same way."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from typing import Final

from workflows.core.thai import canonical
from workflows.imports.readers.pasted import Line, counts

_POINT: Final = re.compile(r"\(?(?:\d{1,2}(?:\.\d{1,2})*|[ก-ฮa-z])[.)]|\d{1,2}(?:\.\d{1,2})+|[•·*o\-–\uf0a7\uf0b7]")
"""The bullet or number of a list item. Word puts a tab after it."""


def rejoined(
    lines: Sequence[Line], stands_alone: Callable[[Line], bool], *, is_headed: bool
) -> tuple[list[Line], list[Line]]:
    """Return the rows of a table, and the lines that were read as further paragraphs of a cell above them."""
    widths = Counter(len(line.cells) for line in lines if not _is_point(line) and len(line.cells) > 1)
    width = max(widths, key=lambda cell_count: (widths[cell_count], cell_count), default=0)
    width = len(lines[0].cells) if is_headed and len(lines[0].cells) > 1 else width
    full_row_starts = {line.cells[0] for line in lines if len(line.cells) >= width}
    rows: list[Line] = []
    continuations: list[Line] = []
    open_row: int | None = None  # The index of the row that the next line may continue.
    for line in lines:
        if not line.text:
            rows.append(line)
        elif (
            open_row is not None
            and not stands_alone(line)
            and (added_cells := _goes_on(rows[open_row], line, width, full_row_starts))
        ):
            *leading_cells, last_cell = rows[open_row].written
            rows[open_row:] = [
                _line(
                    rows[open_row].number, [*leading_cells, f"{last_cell}\n{added_cells[0]}".strip(), *added_cells[1:]]
                )
            ]
            continuations.append(line)
        else:
            open_row = len(rows) if len(line.cells) > 1 and (rows or not is_headed) else None
            rows.append(_narrowed(line, width))
    return rows, continuations


def _goes_on(row: Line, line: Line, width: int, full_row_starts: set[str]) -> list[str]:
    """Return the cells with which a line continues a row's last cell, or none if it starts a new row."""
    first_cell = line.cells[0]
    cells = list(line.written)
    if line.is_total or len(cells) >= width:
        return []
    if len(cells) > 1 and counts(first_cell) and counts(row.cells[0]):
        is_next = first_cell == re.sub(r"\d{1,6}", lambda match: str(int(match[0]) + 1), row.cells[0])
        if is_next and first_cell not in full_row_starts:
            return []
    if len(cells) > 1 and _POINT.fullmatch(first_cell):
        cells[:2] = [" ".join(cells[:2])]
    elif len(cells) > 1 and counts(first_cell):
        return []
    return cells if len(cells) == 1 or len(row.cells) + len(cells) - 1 <= width else []


def _narrowed(line: Line, width: int) -> Line:
    """Join list markers to the text after them, if their tabs have given a row too many cells."""
    cells = list(line.written)
    for column in reversed(range(1, len(cells) - 1)):
        if 0 < width < len(cells) and _POINT.fullmatch(line.cells[column]):
            cells[column : column + 2] = [" ".join(cells[column : column + 2])]
    return line if len(cells) == len(line.cells) else _line(line.number, cells)


def _is_point(line: Line) -> bool:
    return len(line.cells[1:]) == 1 and _POINT.fullmatch(line.cells[0]) is not None


def _line(number: int, written: Sequence[str]) -> Line:
    return Line(number, [canonical(cell) for cell in written], written)
