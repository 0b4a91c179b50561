"""The lines that were not taken, as a workbook that is mended and imported again: the same cells, and why."""

from __future__ import annotations

import io
from collections.abc import Mapping, Sequence
from typing import Final

from workflows.lists.staff import StaffLine

HEADINGS: Final = {"th": "เหตุที่ยังไม่ได้นำเข้า", "en": "Why it was not taken"}
"""Of the column with the reasons, by language; such a workbook is known by it when it comes back."""
_WIDEST: Final = 60
_NARROWEST: Final = 12
_READ_OTHERWISE: Final = ("=", "#")
"""How formulas and errors begin, as which the library would write a text."""


def is_returned(lines: Sequence[StaffLine]) -> bool:
    """Tell whether a list is such a workbook: a part of another list, which says nothing of those who are not in it."""
    return any(not line.cells.keys().isdisjoint(HEADINGS.values()) for line in lines)


def as_workbook(lines: Sequence[StaffLine], reasons: Mapping[int, str], *, language: str) -> bytes:
    """Return the lines that have a reason, under the headings of their file, with the reason behind them.

    Args:
        lines: All lines of the list.
        reasons: Why a line was not taken, by its number from 0.
        language: Of the reasons, `th` or `en`; a column of reasons that came with the file gives way to it.
    """
    from openpyxl import Workbook
    from openpyxl.cell import WriteOnlyCell
    from openpyxl.styles import Alignment, Font
    from openpyxl.utils import get_column_letter

    def as_text(text: str, *, is_head: bool = False) -> WriteOnlyCell:
        cell = WriteOnlyCell(sheet, text)
        cell.data_type, cell.quotePrefix = "s", not is_head  # it stays a text when somebody edits it
        if "\n" in text:
            cell.alignment = Alignment(wrap_text=True, vertical="top")
        if is_head:
            cell.font = Font(bold=True)
        return cell

    returned = [(lines[number].cells, reasons[number]) for number in sorted(reasons)]
    heads = [
        *dict.fromkeys(head for cells, _reason in returned for head in cells if head not in HEADINGS.values()),
        HEADINGS[language],
    ]
    book = Workbook(write_only=True)
    sheet = book.create_sheet()
    sheet.freeze_panes = "A2"
    rows = [heads, *([*(cells.get(head, "") for head in heads[:-1]), reason] for cells, reason in returned)]
    for column, texts in enumerate(zip(*rows, strict=True), 1):
        widest = max(len(text) for text in texts)
        sheet.column_dimensions[get_column_letter(column)].width = min(max(widest + 2, _NARROWEST), _WIDEST)
    sheet.append([as_text(head, is_head=True) for head in heads])
    for row in rows[1:]:
        sheet.append([as_text(text) if text.startswith(_READ_OTHERWISE) or "\n" in text else text for text in row])
    written = io.BytesIO()
    book.save(written)
    return written.getvalue()
