"""What the sheets of a workbook show as text, so that it can be mended on a page before it is read."""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterator, Sequence
from typing import Final

from workflows.calendar.holiday_lists.headings import headed_tables
from workflows.calendar.written_dates import read_days
from workflows.lists.cells.preparation import prepare
from workflows.lists.formats.format_detection import open_file
from workflows.lists.interpretation.interpreter import Interpreter
from workflows.lists.merging import filled_down
from workflows.lists.sheets import Sheet, shown
from workflows.lists.values.dates import month_of
from workflows.thai import canonical, tidy

_SHEET: Final = re.compile(r"^=== (.+) ===[ \t]*\r?\n", re.MULTILINE)
"""Stands above the lines of each sheet, unless the only sheet has a default name."""
_DEFAULT_NAME: Final = re.compile(r"(?:sheet|table|แผ่น(?:งาน)?|ชีต) ?\d?|", re.IGNORECASE)
_IN_NUMBERS: Final = re.compile(r"(?<!\d)(?:\d{1,2}[/.-]\d{1,2}[/.-]\d{2,4}|4\d{4}$)")
_AFTER_DAY: Final = re.compile(r"(?<!\d)\d{1,2}\s*([ก-๙][ก-๙.]*)")
_WIDEST_GAP: Final = 1_000  # empty rows that are written, so that lines are counted as in Excel


def text_of_workbook(content: bytes) -> str:
    """Return the sheets of a workbook as CSV, dates as 2027-04-13; those without a date only where none has one.

    Hidden and struck-out cells are left out.

    Raises:
        FileUnreadable: It is no workbook, broken, locked by a password, or too large.
    """
    opened, _skipped = prepare(open_file(content), Interpreter())
    dated = dated_sheets(opened.sheets)
    written = io.StringIO()
    table = csv.writer(written, lineterminator="\n")
    for sheet in dated:
        if len(dated) > 1 or not _DEFAULT_NAME.fullmatch(sheet.name or ""):
            written.write(f"=== {sheet.name} ===\n")
        table.writerows(_rows(sheet))
    return written.getvalue()


def dated_sheets(sheets: Sequence[Sheet]) -> list[Sheet]:
    """Return the sheets that seem to list days, or all non-empty sheets if none does."""
    filled = [sheet for sheet in sheets if sheet.rows]
    return [
        sheet
        for sheet in filled
        if any(_may_be_dated(shown(value)) for row in sheet.rows for value in row.values) or headed_tables(sheet)
    ] or filled


def sheets_of_text(text: str) -> Iterator[tuple[str, str]]:
    """Yield the name and the text of each sheet; what is no workbook is one without a name."""
    heads = list(_SHEET.finditer(text))
    if not heads or text[: heads[0].start()].strip():
        yield "", text
        return
    ends = [head.start() for head in heads[1:]] + [len(text)]
    for head, end in zip(heads, ends, strict=True):
        yield head[1], text[head.end() : end]


def _may_be_dated(cell: str) -> bool:
    """Tell whether a cell names a day, also in a sentence or in a way that is not understood: its sheet is shown."""
    text = canonical(cell)
    return bool(read_days(text)) or _IN_NUMBERS.search(text) is not None or any(map(month_of, _AFTER_DAY.findall(text)))


def _rows(sheet: Sheet) -> list[list[str]]:
    """Return the rows as texts, what is merged in each of them."""
    merged = filled_down(sheet)
    rows: list[list[str]] = []
    before = 0
    for row in sheet.rows:
        rows += [[]] * min(row.number - before - 1, _WIDEST_GAP)
        values = (value or merged.get((row.number, at)) for at, value in enumerate(row.values))
        rows.append(["" if at in sheet.hidden_columns else tidy(shown(value)) for at, value in enumerate(values)])
        before = row.number
    return rows
