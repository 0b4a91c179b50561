"""Reads an office's answers to a data request from a spreadsheet.

Each row has a code, such as S12 for a series or M3 for a measure, and each column heading has its period in brackets.
The order of rows and columns therefore does not matter.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field
from enum import StrEnum
from typing import Final

from saanphaen.workflows.core.spreadsheets import unescape
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.sheets import (
    MarkKind,
    Sheet,
    SheetRow,
    Value,
    column_to_letters,
    format_cell_value,
)
from saanphaen.workflows.plans.data_requests.answers import MAX_LENGTH
from saanphaen.workflows.plans.data_requests.errors import NotTheGrid

NOT_ASKED: Final = "·"
"""Fills the cells that a row does not ask for."""
_PERIOD: Final = re.compile(r"\[(\d{4}(?:-Q\d|(?:-\d\d){1,2})?)\]$")
_CODE: Final = re.compile(r"[SM]\d+")


class SkipReason(StrEnum):
    """Why a cell of the file was not loaded."""

    NOT_REQUESTED = "not_requested"
    # the file gives different answers for one cell
    CONFLICT = "conflict"
    # the row's code belongs to another row's name
    MISPLACED = "misplaced"
    # a formula without a stored result
    UNCOMPUTED = "uncomputed"
    # the text is struck through
    STRUCK = "struck"


@dataclass(slots=True)
class LoadedGrid:
    """The texts of a file by cell key, and the addresses of the cells that were skipped."""

    cells: dict[str, str] = field(default_factory=dict)
    skipped: dict[SkipReason, list[str]] = field(default_factory=lambda: defaultdict(list))


def period_heading(label: str, period: str) -> str:
    """Return the heading by which the column of a period is recognised in any language."""
    return f"{label} [{period}]"


def read_workbook(content: bytes, keys: Collection[str], names: Mapping[str, str]) -> LoadedGrid:
    """Return the answers for the cells with these keys. `names` has the name of each row by its code.

    Raises:
        FileUnreadable: The file is not a spreadsheet.
        NotTheGrid: The file has no row of this request.
    """
    loaded = LoadedGrid()
    is_grid = False
    names = {code: canonical(name) for code, name in names.items()}
    all_names = set(names.values())
    addresses_by_key: dict[str, dict[str, str]] = defaultdict(dict)
    sheets = open_file(content).sheets
    for sheet in sheets:
        sheet_prefix = f"{sheet.name}!" if len(sheets) > 1 else ""
        unusable = _unusable_cells(sheet)
        for row, texts, periods in _read_data_rows(sheet):
            code = next(filter(_CODE.fullmatch, texts), "")
            is_grid |= code in names
            # Sorting only some columns separates the codes from their names and numbers.
            is_misplaced = code in names and names[code] not in texts and not all_names.isdisjoint(texts)
            for column, period in periods.items():
                text = texts[column] if column < len(texts) else ""
                defect = unusable.get((row.number, column))
                if text in {"", NOT_ASKED} and defect is not SkipReason.UNCOMPUTED:
                    continue
                key = f"{code}:{period}"
                address = f"{sheet_prefix}{column_to_letters(column)}{row.number}"
                if reason := _skip_reason(defect, is_misplaced=is_misplaced, is_requested=key in keys):
                    loaded.skipped[reason].append(address)
                else:
                    addresses_by_key[key][text[: MAX_LENGTH + 1]] = address
    if not is_grid:
        raise NotTheGrid
    for key, addresses_by_text in addresses_by_key.items():
        if len(addresses_by_text) == 1:
            (loaded.cells[key],) = addresses_by_text
        else:
            loaded.skipped[SkipReason.CONFLICT] += addresses_by_text.values()
    return loaded


def _unusable_cells(sheet: Sheet) -> dict[tuple[int, int], SkipReason]:
    """Return the formulas without a result and the struck-out cells, by row and column."""
    struck = {(mark.row, mark.column): SkipReason.STRUCK for mark in sheet.marks if mark.kind is MarkKind.STRUCK}
    return dict.fromkeys(sheet.uncomputed, SkipReason.UNCOMPUTED) | struck


def _skip_reason(defect: SkipReason | None, *, is_misplaced: bool, is_requested: bool) -> SkipReason | None:
    """Return the most important reason not to load a cell, or None if it has none."""
    if is_misplaced:
        return SkipReason.MISPLACED
    if defect:
        return defect
    return None if is_requested else SkipReason.NOT_REQUESTED


def _read_data_rows(sheet: Sheet) -> Iterator[tuple[SheetRow, list[str], dict[int, str]]]:
    """Yield each row with its texts and the periods by column. Sorting may have moved the headings down."""
    texts = [[_cell_text(value) for value in row.values] for row in sheet.rows]
    headings: list[dict[int, str]] = []
    for row_texts in texts:
        if any(map(_CODE.fullmatch, row_texts)):
            headings.append({})
        else:
            matches = map(_PERIOD.search, row_texts)
            headings.append({column: match[1] for column, match in enumerate(matches) if match})
    periods = next(filter(None, headings), {})
    for row, row_texts, row_headings in zip(sheet.rows, texts, headings, strict=True):
        periods = row_headings or periods
        if periods and not row_headings:
            yield row, row_texts, periods


def _cell_text(value: Value) -> str:
    """Return a cell as text, with the 15 significant digits that spreadsheets show."""
    return canonical(unescape(format_cell_value(float(f"{value:.15g}") if isinstance(value, float) else value)))
