"""The summary as a workbook: a sheet for each of its parts; numbers are numbers, and no text is a formula."""

from __future__ import annotations

import io
from copy import copy
from math import ceil
from typing import TYPE_CHECKING, Any, Final

from workflows.papers.sheets import DRAFT, Cell, Forms, Sheet, Table
from workflows.papers.style import Digits, Style, points_of
from workflows.papers.word import named_font

if TYPE_CHECKING:
    from openpyxl.worksheet.worksheet import Worksheet

_THAI_DIGITS: Final = "[$-D00041E]"
_WIDE: Final = 190  # signs across a page
_LINE: Final = 21  # points
_HIGHEST: Final = 409


def as_excel(forms: Forms, style: Style) -> bytes:
    """Return the summary as one file."""
    from openpyxl import Workbook

    book = Workbook()
    book.remove(book.active)
    for number, sheet in enumerate(forms.summary):
        _Page(book.create_sheet(f"ประเด็น {number}" if number else "ภาพรวม"), style).fill(sheet, forms)
    file = io.BytesIO()
    book.save(file)
    return file.getvalue()


class _Page:
    """Writes one sheet from top to bottom; its last table has the most columns, and says how wide they are."""

    def __init__(self, page: Worksheet, style: Style) -> None:
        self._page, self._style, self._row = page, style, 1
        self._widths: list[float] = []
        self._looks: dict[object, Any] = {}

    def fill(self, sheet: Sheet, forms: Forms) -> None:
        from openpyxl.utils import get_column_letter

        page, shares = self._page, max((table.widths for table in sheet.tables), key=len)
        self._widths = [_WIDE * share / sum(shares) for share in shares]
        for column, width in enumerate(self._widths, 1):
            page.column_dimensions[get_column_letter(column)].width = width
        page.page_setup.orientation, page.page_setup.paperSize, page.page_setup.fitToHeight = "landscape", 9, 0
        page.sheet_properties.pageSetUpPr.fitToPage = True
        if forms.is_draft:
            page.oddHeader.center.text, page.oddHeader.center.size = DRAFT, 36
        self._line(Cell(f"({DRAFT}) {sheet.form}" if forms.is_draft else sheet.form, bold=True, align="right"))
        for title in sheet.title:
            self._line(Cell(title, bold=True, align="center"))
        for label, said in sheet.lines:
            self._line(Cell(f"{label}: {said}"))
        for table in sheet.tables:
            self._table(table)
        self._row += 1
        for line in forms.foot:
            self._line(Cell(line))

    def _line(self, cell: Cell) -> None:
        self._write(self._row, 1, len(self._widths), cell, framed=False, head=False)
        self._row += 1

    def _table(self, table: Table) -> None:
        """Write a table; where it has fewer columns than the sheet, its first takes those that are left."""
        spare = len(self._widths) - len(table.widths)
        for row, column, cell in table.placed():
            first, across = (column + spare + 1, cell.across) if column else (1, cell.across + spare)
            self._write(self._row + 1 + row, first, across, cell, framed=True, head=row < len(table.head))
        self._row += 1 + len(table.head) + len(table.rows)

    def _write(self, row: int, column: int, across: int, cell: Cell, *, framed: bool, head: bool) -> None:
        page = self._page
        written = page.cell(row, column, cell.text if cell.value is None else cell.value)
        shown = "General"
        if cell.value is None:
            written.data_type = "s"
        else:
            places = len(f"{cell.value:f}".partition(".")[2])
            shown = (_THAI_DIGITS if self._style.digits is Digits.THAI else "") + f"#,##0.{'0' * places}".rstrip(".")
        self._dress(written, (shown, "center" if head else cell.align, head or cell.bold, framed, head))
        if across > 1 or cell.down > 1:
            page.merge_cells(None, row, column, row + cell.down - 1, column + across - 1)
        room = sum(self._widths[column - 1 : column - 1 + across])
        lines = sum(ceil(len(line) / room) or 1 for line in cell.text.split("\n"))
        height = page.row_dimensions[row]
        height.height = min(max(height.height or 0, _LINE * ceil(lines / cell.down)), _HIGHEST)

    def _dress(self, written: Any, look: tuple[str, str, bool, bool, bool]) -> None:
        """Give a cell its look; one that was made before is copied, which is ten times as fast."""
        from openpyxl.styles import Alignment, Border, Font, PatternFill, Side

        if look in self._looks:
            written._style = copy(self._looks[look])  # noqa: SLF001
            return
        written.number_format, align, bold, framed, head = look
        font, thin = named_font(self._style), Side(style="thin")
        written.font = Font(name=font, size=round(points_of(font) * 0.875), bold=bold)
        fits = {"wrap_text" if look[0] == "General" else "shrink_to_fit": True}
        written.alignment = Alignment(horizontal=align, vertical="center" if head else "top", **fits)
        if framed:
            written.border = Border(left=thin, right=thin, top=thin, bottom=thin)
        if head:
            written.fill = PatternFill("solid", fgColor="EBEBEB")
        self._looks[look] = copy(written._style)  # noqa: SLF001
