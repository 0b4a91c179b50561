"""The cells of a table in their columns: merged ones once, and as lines of text in each place that they cover."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from workflows.lists.formats.docx.passages import MOST_CELLS, Passage, Shape, too_long
from workflows.lists.sheets import MOST_COLUMNS

_LONGEST_REPEATED: Final = 100
_MOST_HEADER_ROWS: Final = 4
_DITTO: Final = "”"


@dataclass(frozen=True, slots=True, kw_only=True)
class Cell:
    """A cell as Word has it."""

    text: str
    span: int
    goes_on_down: bool  # it belongs to the one above
    goes_on_across: bool


class Grid:
    """A table, row by row."""

    def __init__(self) -> None:
        self.width = 0
        self._rows: list[list[str]] = []
        self._filled: list[list[str]] = []
        self._marked = 0  # rows from the top that are repeated on each page
        self._merged = 1  # rows from the top that merged cells hold together

    def add(self, cells: Sequence[Cell], *, before: int, is_header: bool) -> None:
        """Add a row that begins some columns in; one without any text is left out."""
        if before + sum(cell.span for cell in cells) > MOST_COLUMNS:
            raise too_long()
        row, filled, above = [""] * before, [""] * before, self._filled[-1] if self._filled else []
        for cell in cells:
            merged = above[len(row) :] if cell.goes_on_down else filled[-1:] if cell.goes_on_across else []
            text = cell.text or _repeated(merged[0] if merged else "")
            row += [cell.text, *[""] * (cell.span - 1)]
            filled += [text, *[_repeated(text) if len(cells) > 1 else ""] * (cell.span - 1)]
        self.width = max(self.width, len(row))
        if not any(row):
            return
        self._marked += is_header and self._marked == len(self._rows)
        self._merged += self._merged == len(self._rows) and any(cell.goes_on_down for cell in cells)
        self._rows.append(row)
        self._filled.append(filled)

    def passage(self) -> Passage | None:
        """Return the table; None where it has no text."""
        if not self._rows:
            return None
        if self.width * len(self._rows) > MOST_CELLS:
            raise too_long()
        guessed = self._merged if self._merged <= _MOST_HEADER_ROWS else 1
        rows = ([*row, *[""] * (self.width - len(row))] for row in self._filled)
        return Passage(
            shape=Shape.TABLE,
            cells=[[*row, *[""] * (self.width - len(row))] for row in self._rows],
            lines=list(map(line_of, rows)),
            header_rows=self._marked if 0 < self._marked < len(self._rows) else min(guessed, len(self._rows) - 1),
        )


def line_of(row: Sequence[str]) -> str:
    """Return a row as a chapter holds it; all rows have as many cells, so that the book prints one table."""
    return " | ".join(text.replace(" |", "|").replace("| ", "|") or "-" for text in row)


def _repeated(text: str) -> str:
    return text if len(text) <= _LONGEST_REPEATED else _DITTO
