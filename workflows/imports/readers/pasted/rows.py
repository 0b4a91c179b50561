"""Matches lines pasted from Excel, Word or an email to the existing rows of a form, by name or by order."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.engine import mended
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.cells.ditto import Dittos
from saanphaen.workflows.imports.readers.formats.quoting import RecordSplitter, without_text_prefix
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL_WORD
from saanphaen.workflows.imports.readers.sheets import format_cell_value

_NUMBERING: Final = re.compile(r"^[(\[]?\d{1,3}(?:\.\d{1,2})*[.)\]]*\s*(?=\D)")
# Listed explicitly, because Python does not count Thai vowel and tone marks as letters.
_SEPARATORS: Final = re.compile(r"[\s.,;:/()\[\]\-–—_\"'“”]+")
_BEFORE_A_NUMBER: Final = re.compile(r"\D+")
_MIN_PARTIAL_NAME_LENGTH: Final = 6  # A shorter name must match exactly.
_TOTAL: Final = re.compile(
    rf"{TOTAL_WORD}[\s:/]*(?:จำนวน\s*)?"
    r"(?:\d[\d,.]*+\s*+(?:ข้อ|คน|รายการ|ราย|ท่าน|เรื่อง|ความเห็น|หน่วยงาน|แห่ง|โครงการ|บาท)?\s*+)++",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class PastedLine:
    """One pasted line, with its number (from 1) and its normalised cells."""

    number: int
    cells: Sequence[str]
    original_cells: Sequence[str] = ()  # The cells with their original line breaks and digits.

    @property
    def text(self) -> str:
        """The non-empty cells, joined by spaces."""
        return " ".join(cell for cell in self.cells if cell)

    @property
    def is_total(self) -> bool:
        """Whether the line is only a total of the lines above it, such as รวม 5 ข้อ (5 items in total)."""
        return _TOTAL.fullmatch(self.text) is not None


@dataclass(frozen=True, slots=True)
class RowMatches:
    """The pasted line for each row index, and the lines that match no row."""

    rows: Mapping[int, PastedLine]
    unmatched: Sequence[PastedLine]


def read_lines(text: str) -> list[PastedLine]:
    """Return the lines of a pasted table, without leading and trailing empty lines."""
    lines = [
        PastedLine(number, [canonical(cell) for cell in cells], [mended(cell).strip() for cell in cells])
        for number, cells in enumerate(_records(text), 1)
    ]
    while lines and not lines[-1].text:
        lines.pop()
    first = next((index for index, line in enumerate(lines) if line.text), 0)
    return lines[first:]


def match_lines_to_rows(lines: Sequence[PastedLine], names: Sequence[str]) -> RowMatches:
    """Match each line to a row: by name if the lines have names, otherwise by order.

    An empty line leaves its row unchanged. If there are as many lines as rows and no name contradicts their order, the
    order decides, because people often word a row's name differently.
    """
    plain_names = [comparable_name(name) for name in names]
    row_by_number = {line.number: _find_row_for_line(line, plain_names) for line in lines}
    if lines and not _has_number(lines[0]) and row_by_number[lines[0].number] is None and len(lines) > 1:
        lines = lines[1:]  # Skip the column headings.
    row_by_index = {
        index: row_by_number[line.number] for index, line in enumerate(lines) if row_by_number[line.number] is not None
    }
    in_order = all(index == row for index, row in row_by_index.items()) and len(lines) == len(names)
    if not row_by_index and not in_order:
        lines = [line for line in lines if line.text]
    rows: dict[int, PastedLine] = {}
    unmatched: list[PastedLine] = []
    for index, line in enumerate(lines):
        row = index if in_order or not row_by_index else row_by_number[line.number]
        if row is None or row >= len(names) or row in rows:
            unmatched.append(line)
        else:
            rows[row] = line
    return RowMatches(
        {row: line for row, line in rows.items() if line.text},
        [line for line in unmatched if line.text],
    )


def find_row_by_name(cells: Sequence[str], names: Sequence[str]) -> int | None:
    """Return the row that a cell names: in full, by the start of its name, or after a personal title."""
    plain_names = [comparable_name(name) for name in names]
    candidates = [word for cell in cells if (word := comparable_name(cell))]
    exact_row = next((plain_names.index(word) for word in candidates if word in plain_names), None)
    if exact_row is not None:
        return exact_row
    for word in reversed(candidates):
        similar_rows = [row for row, name in enumerate(plain_names) if name.startswith(word) or word.endswith(name)]
        if len(similar_rows) == 1 and _matches_name(word, plain_names[similar_rows[0]]):
            return similar_rows[0]
    return None


def find_row_by_partial_name(cells: Sequence[str], names: Sequence[str]) -> int | None:
    """Return the only row whose name contains a cell's text, as an office's name contains เกษตรจังหวัด."""
    plain_names = [comparable_name(name) for name in names]
    candidates = (word for cell in cells if len(word := comparable_name(cell)) >= _MIN_PARTIAL_NAME_LENGTH)
    rows_per_candidate = ([row for row, name in enumerate(plain_names) if word in name] for word in candidates)
    matching_rows = {rows[0] for rows in rows_per_candidate if len(rows) == 1}
    return matching_rows.pop() if len(matching_rows) == 1 else None


def without_name(line: PastedLine, name: str) -> list[str]:
    """Return the cells of a line without the row's name. Text after the name, such as a date, is kept."""
    remaining = []
    for cell in filter(None, line.cells):
        name_parts = [
            part for part in _name_candidates(cell) if _matches_name(comparable_name(part), comparable_name(name))
        ]
        if comparable_name(cell) != comparable_name(name):
            remaining.append(cell.removeprefix(name_parts[-1]).strip() if name_parts else cell)
    return [cell for cell in remaining if cell]


def _records(text: str) -> Iterator[list[str]]:
    """Yield the cells of each line, with ditto marks resolved."""
    dittos = Dittos()
    for cells in RecordSplitter(text, "\t").records():
        yield [
            format_cell_value(dittos.resolve(column, without_text_prefix(cell), include_phrases=False))
            for column, cell in enumerate(cells)
        ]


def _find_row_for_line(line: PastedLine, names: Sequence[str]) -> int | None:
    """Return the row that a line names, by an exact match or else by an unambiguous partial match."""
    candidates = [word for cell in line.cells for part in _name_candidates(cell) if (word := comparable_name(part))]
    for word in candidates:
        if word in names:
            return names.index(word)
    for word in candidates:
        similar_rows = [index for index, name in enumerate(names) if _matches_name(word, name)]
        if len(similar_rows) == 1:
            return similar_rows[0]
    return None


def _matches_name(word: str, name: str) -> bool:
    return word == name or (min(len(word), len(name)) >= _MIN_PARTIAL_NAME_LENGTH and (word in name or name in word))


def _name_candidates(cell: str) -> list[str]:
    """Return the possible names in a cell: the whole text, and the text before the first number.

    A running number at the start stays part of the name.
    """
    numbering = _NUMBERING.match(cell)
    start = numbering.end() if numbering else 0
    leading_text = _BEFORE_A_NUMBER.match(cell, start)
    if leading_text:
        return [cell, cell[: leading_text.end()]]
    return [cell]


def is_running_number(cell: str) -> bool:
    """Return whether a cell holds only a running number."""
    return cell.strip("().").isdecimal()


def comparable_name(text: str) -> str:
    """Normalise a name for comparison by removing its numbering, spaces and punctuation."""
    return _SEPARATORS.sub("", _NUMBERING.sub("", canonical(text))).lower()


def _has_number(line: PastedLine) -> bool:
    return any(char.isdigit() for char in line.text)
