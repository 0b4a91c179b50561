"""Word's plain text ends a paragraph as it ends a row: the paragraphs of one cell are put together again."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Sequence
from typing import Final

from workflows.core.thai import canonical
from workflows.imports.readers.pasted import Line, counts

_POINT: Final = re.compile(r"\(?(?:\d{1,2}(?:\.\d{1,2})*|[ก-ฮa-z])[.)]|\d{1,2}(?:\.\d{1,2})+|[•·*o\-–\uf0a7\uf0b7]")
"""What Word puts before a point of a list, with a tab behind it."""


def rejoined(
    lines: Sequence[Line], stands_alone: Callable[[Line], bool], *, is_headed: bool
) -> tuple[list[Line], list[Line]]:
    """Return the rows of a table, and the lines that were read as further paragraphs of a cell above them."""
    widths = Counter(len(line.cells) for line in lines if not _is_point(line) and len(line.cells) > 1)
    width = max(widths, key=lambda one: (widths[one], one), default=0)
    width = len(lines[0].cells) if is_headed and len(lines[0].cells) > 1 else width
    whole = {line.cells[0] for line in lines if len(line.cells) >= width}
    rows: list[Line] = []
    further: list[Line] = []
    last: int | None = None  # the row that may go on
    for line in lines:
        if not line.text:
            rows.append(line)
        elif last is not None and not stands_alone(line) and (more := _goes_on(rows[last], line, width, whole)):
            *before, end = rows[last].written
            rows[last:] = [_line(rows[last].number, [*before, f"{end}\n{more[0]}".strip(), *more[1:]])]
            further.append(line)
        else:
            last = len(rows) if len(line.cells) > 1 and (rows or not is_headed) else None
            rows.append(_narrowed(line, width))
    return rows, further


def _goes_on(row: Line, line: Line, width: int, whole: set[str]) -> list[str]:
    """Return the cells with which a line goes on in the last cell of a row; none where it is a row itself."""
    first, cells = line.cells[0], list(line.written)
    if line.is_total or len(cells) >= width:
        return []
    if len(cells) > 1 and counts(first) and counts(row.cells[0]):
        is_next = first == re.sub(r"\d{1,6}", lambda found: str(int(found[0]) + 1), row.cells[0])
        if is_next and first not in whole:
            return []
    if len(cells) > 1 and _POINT.fullmatch(first):
        cells[:2] = [" ".join(cells[:2])]
    elif len(cells) > 1 and counts(first):
        return []
    return cells if len(cells) == 1 or len(row.cells) + len(cells) - 1 <= width else []


def _narrowed(line: Line, width: int) -> Line:
    """Return a row in which the tab behind the number of a cell's first point begins no cell."""
    cells = list(line.written)
    for at in reversed(range(1, len(cells) - 1)):
        if 0 < width < len(cells) and _POINT.fullmatch(line.cells[at]):
            cells[at : at + 2] = [" ".join(cells[at : at + 2])]
    return line if len(cells) == len(line.cells) else _line(line.number, cells)


def _is_point(line: Line) -> bool:
    return len(line.cells[1:]) == 1 and _POINT.fullmatch(line.cells[0]) is not None


def _line(number: int, written: Sequence[str]) -> Line:
    return Line(number, [canonical(cell) for cell in written], written)
