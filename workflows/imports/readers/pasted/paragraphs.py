"""Rejoins the paragraphs of a cell pasted from Word, which ends paragraphs and rows in the same way."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.pasted.rows import PastedLine, is_running_number

_LIST_MARKER: Final = re.compile(
    r"\(?(?:\d{1,2}(?:\.\d{1,2})*|[ก-ฮa-z])[.)]|\d{1,2}(?:\.\d{1,2})+|[•·*o\-–\uf0a7\uf0b7]"
)
"""The bullet or number of a list item. Word puts a tab after it."""


def rejoin_paragraphs(
    lines: Sequence[PastedLine], stands_alone: Callable[[PastedLine], bool], *, has_header: bool
) -> tuple[list[PastedLine], list[PastedLine]]:
    """Return the rows of a table, and the lines that were read as further paragraphs of a cell above them.

    A line for which `stands_alone` is true always starts a new row.
    """
    widths = Counter(len(line.cells) for line in lines if not _is_list_item(line) and len(line.cells) > 1)
    width = max(widths, key=lambda cell_count: (widths[cell_count], cell_count), default=0)
    width = len(lines[0].cells) if has_header and len(lines[0].cells) > 1 else width
    full_row_starts = {line.cells[0] for line in lines if len(line.cells) >= width}
    rows: list[PastedLine] = []
    continuations: list[PastedLine] = []
    open_row: int | None = None  # The index of the row that the next line may continue.
    for line in lines:
        if not line.text:
            rows.append(line)
        elif (
            open_row is not None
            and not stands_alone(line)
            and (added_cells := _continuation_cells(rows[open_row], line, width, full_row_starts))
        ):
            *leading_cells, last_cell = rows[open_row].original_cells
            rows[open_row:] = [
                _make_line(
                    rows[open_row].number, [*leading_cells, f"{last_cell}\n{added_cells[0]}".strip(), *added_cells[1:]]
                )
            ]
            continuations.append(line)
        else:
            open_row = len(rows) if len(line.cells) > 1 and (rows or not has_header) else None
            rows.append(_join_list_markers(line, width))
    return rows, continuations


def _continuation_cells(row: PastedLine, line: PastedLine, width: int, full_row_starts: set[str]) -> list[str]:
    """Return the cells with which a line continues a row's last cell, or none if it starts a new row."""
    first_cell = line.cells[0]
    cells = list(line.original_cells)
    if line.is_total or len(cells) >= width:
        return []
    if len(cells) > 1 and is_running_number(first_cell) and is_running_number(row.cells[0]):
        is_next = first_cell == re.sub(r"\d{1,6}", lambda match: str(int(match[0]) + 1), row.cells[0])
        if is_next and first_cell not in full_row_starts:
            return []
    if len(cells) > 1 and _LIST_MARKER.fullmatch(first_cell):
        cells[:2] = [" ".join(cells[:2])]
    elif len(cells) > 1 and is_running_number(first_cell):
        return []
    return cells if len(cells) == 1 or len(row.cells) + len(cells) - 1 <= width else []


def _join_list_markers(line: PastedLine, width: int) -> PastedLine:
    """Join list markers to the text after them, if their tabs have given a row too many cells."""
    cells = list(line.original_cells)
    for column in reversed(range(1, len(cells) - 1)):
        if 0 < width < len(cells) and _LIST_MARKER.fullmatch(line.cells[column]):
            cells[column : column + 2] = [" ".join(cells[column : column + 2])]
    return line if len(cells) == len(line.cells) else _make_line(line.number, cells)


def _is_list_item(line: PastedLine) -> bool:
    return len(line.cells[1:]) == 1 and _LIST_MARKER.fullmatch(line.cells[0]) is not None


def _make_line(number: int, original_cells: Sequence[str]) -> PastedLine:
    return PastedLine(number, [canonical(cell) for cell in original_cells], original_cells)
