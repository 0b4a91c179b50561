"""Splits CSV and pasted text into cells.

People also type quotation marks as ordinary text, or alone as a ditto mark ("same as above"). Such a mark must not open
a quoted cell that swallows other cells or rows.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from typing import Final

_SAMPLE_RECORDS: Final = 200  # The number of records from which the table's width is determined.
_SAMPLE_LENGTH: Final = 500_000
_DELIMITERS: Final = ",;\t|"
_QUOTED: Final = re.compile(rf'(?<![^{_DELIMITERS}\r\n=])"(?>(?:[^"]++|"")*)"(?![^{_DELIMITERS}\r\n])')
_AMOUNTS: Final = re.compile(r"(?>(?:\d{1,3}(?:,\d{3})*(?:\.\d+)?(?:\s+|$))+)")
_WIDE_TABLE_COLUMNS: Final = (
    4  # A line of prose hardly ever splits into exactly as many cells as a table this wide has.
)
_TEXT_PREFIX: Final = re.compile(r"""="([^"]*)"|'([\d=+@-][^']*)""")


def without_text_prefix(text: str) -> str:
    """Return 0012 for `="0012"` and `'0012`, which exports write to stop Excel from converting a value."""
    match = _TEXT_PREFIX.fullmatch(text)
    if not match:
        return text
    return match[1] or match[2] or ""


def find_delimiter(text: str) -> str:
    """Return the delimiter that splits the most records into equally many cells."""
    lines = re.split("[\r\n]+", _QUOTED.sub("", text[:_SAMPLE_LENGTH]), maxsplit=_SAMPLE_RECORDS)[:_SAMPLE_RECORDS]
    return max(_DELIMITERS, key=lambda delimiter: _most_common_width(line.count(delimiter) + 1 for line in lines))


class RecordSplitter:
    """Follows RFC 4180, except where the width of the table shows that a quotation mark is part of the text."""

    def __init__(self, text: str, delimiter: str) -> None:
        self._text = text.replace("\r\n", "\n").replace("\r", "\n")
        self._delimiter = delimiter
        separator = re.escape(delimiter)
        bare_cell_and_end = rf"|([^{separator}\n]*+))({separator}|\n|\Z)"
        quoted = r'((?>(?:[^"]++|"")*))" *+'
        # Three patterns match a cell: the standard one, one that reads a lone quotation mark as a ditto mark, and one
        # that allows unescaped quotation marks inside a quoted cell.
        self._standard = re.compile(rf'(?:=?"{quoted}{bare_cell_and_end}')
        self._with_dittos = re.compile(rf'(?:=?"(?! *+[{separator}\n]){quoted}{bare_cell_and_end}')
        self._unescaped = re.compile(
            rf'(?: *+"((?>(?:[^"\n]++|(?<!{separator})(?<!{separator} )"(?![{separator}\n]|\Z))*))"{bare_cell_and_end}'
        )
        sample = [cells for cells in islice(self._first_records(), _SAMPLE_RECORDS) if len(cells) > 1]
        unambiguous = [cells for cells in sample if not any(map(self._is_doubtful, cells))]
        self._width = _most_common_width(map(len, unambiguous or sample))[1]

    def records(self) -> Iterator[list[str]]:
        """Yield the cells of each record."""
        offset = 0
        while offset < len(self._text):
            line = self._line_at(offset)
            cells, offset = (
                self._split_quoted_record(offset, line)
                if '"' in line
                else (line.split(self._delimiter), offset + len(line) + 1)
            )
            yield cells

    def _first_records(self) -> Iterator[list[str]]:
        offset = 0
        while offset < min(len(self._text), _SAMPLE_LENGTH):
            cells, offset = self._split(self._standard, self._text, offset)
            yield cells

    def _is_doubtful(self, cell: str) -> bool:
        """Return whether a cell looks like the result of a stray quotation mark."""
        return '"' in cell or cell.startswith((self._delimiter, "\n")) or ("\n" in cell and self._delimiter in cell)

    def _line_at(self, offset: int) -> str:
        end = self._text.find("\n", offset)
        return self._text[offset : end if end >= 0 else None]

    def _split(self, pattern: re.Pattern[str], text: str, offset: int = 0) -> tuple[list[str], int]:
        """Return the cells of the record that starts at `offset`, and where the next record starts."""
        cells = []
        for match in pattern.finditer(text, offset):
            quoted, bare, end = match.groups()
            cells.append(bare if quoted is None else quoted.replace('""', '"'))
            if end != self._delimiter:
                return cells, match.end()
        return cells, len(text)

    def _split_quoted_record(self, offset: int, line: str) -> tuple[list[str], int]:
        """Return the cells of a record that has quotation marks, and where the next record starts."""
        next_line = offset + len(line) + 1
        cells, end = self._split(self._standard, self._text, offset)
        if end <= next_line and len(cells) == self._width:
            return cells, end
        alternative, alternative_end = self._split(self._with_dittos, self._text, offset)
        if alternative != cells and self._has_dittos(cells, alternative):
            cells = alternative
            end = alternative_end
        if end > next_line:
            first_row = self._split(self._with_dittos, line)[0]
            return (
                (first_row, next_line)
                if self._joins_rows(cells, first_row, self._text[next_line:end])
                else (cells, end)
            )
        if len(cells) > self._width:
            alternative = self._split(self._unescaped, line)[0]
        elif len(cells) < self._width and self._delimiter == "\t":
            alternative = line.split("\t")
        return alternative if len(alternative) == self._width else cells, end

    def _has_dittos(self, standard: Sequence[str], with_dittos: Sequence[str]) -> bool:
        """Return whether the quotation marks that fill a whole cell are ditto marks."""
        if len(standard) != self._width:
            return len(with_dittos) == self._width or self._delimiter == "\t"
        if self._width == 1:
            return standard[0].startswith("\n") and standard[0].endswith("\n")
        return len(with_dittos) == self._width and any(
            "\n" in cell and cell.rstrip(" ").endswith(self._delimiter) for cell in standard
        )

    def _joins_rows(self, cells: Sequence[str], first_row: Sequence[str], rest: str) -> bool:
        """Return whether the lines of a multi-line record are really separate rows."""
        if not any("\n" in cell and self._delimiter in cell and not _AMOUNTS.fullmatch(cell) for cell in cells):
            return False
        is_ragged = self._delimiter == "\t" and 1 < len(first_row) < self._width and len(cells) != self._width
        if len(first_row) != self._width and not is_ragged:
            return False
        rows = [
            self._split(self._with_dittos, line)[0]
            for line in rest.split("\n", _SAMPLE_RECORDS)[:_SAMPLE_RECORDS]
            if line
        ]
        return 2 * sum(self._is_similar_row(first_row, row) for row in rows) > len(rows)

    def _is_similar_row(self, first_row: Sequence[str], row: Sequence[str]) -> bool:
        """Return whether `row` looks like another row of the same table as `first_row`."""
        starts_alike = _cell_shape(first_row[0]) == _cell_shape(row[0])
        if self._delimiter == "\t":
            return (starts_alike and 1 < len(row) <= self._width) or len(row) == self._width >= _WIDE_TABLE_COLUMNS
        is_prose = all(cell.startswith(" ") or cell[:3] == "000" for cell in row[1:])
        return (
            len(row) == self._width
            and not is_prose
            and (starts_alike or (not row[0] and self._width >= _WIDE_TABLE_COLUMNS))
        )


def _most_common_width(widths: Iterable[int]) -> tuple[int, int]:
    """Return how many records have the most common width, and that width. A title with one cell does not count."""
    return max(((count, width) for width, count in Counter(widths).items() if width > 1), default=(0, 1))


def _cell_shape(cell: str) -> tuple[bool, bool, bool]:
    """Return whether a cell starts with a digit, has letters, and ends like the number of a paragraph."""
    return cell.lstrip('"')[:1].isdigit(), any(map(str.isalpha, cell)), cell.endswith((".", ")"))
