"""The summary as a workbook: a sheet for each of its parts; numbers are numbers, and no text is a formula."""

from __future__ import annotations

import re
from collections.abc import Sequence
from copy import copy
from itertools import accumulate, pairwise
from math import ceil
from typing import TYPE_CHECKING, Any, Final

from workflows.core.spreadsheets import set_value, workbook_bytes
from workflows.plans.documents.rendering.filled_forms import DRAFT, Cell, Forms, Sheet, Table
from workflows.plans.documents.rendering.pdf import qr_code
from workflows.plans.documents.rendering.style import Digits, Style, points_of
from workflows.plans.documents.rendering.word import named_font

if TYPE_CHECKING:
    from openpyxl.worksheet.worksheet import Worksheet

_THAI_DIGITS: Final = "[$-D00041E]"
_ACROSS: Final = {True: 165, False: 103}  # signs across a page, by whether it lies wide
_LINE: Final = 19  # points
_MARKS: Final = re.compile("[\u0e31\u0e34-\u0e3a\u0e47-\u0e4e]")  # above and below the line: they take no room
_LONGEST_FOOT: Final = 200  # Excel refuses a file whose footer has more than 255 signs
_QR: Final = 68  # pixels
_LOOSE: Final = 1.2  # lines break between words
_HIGHEST: Final = 409


def as_excel(forms: Forms, style: Style) -> bytes:
    """Return the summary as one file."""
    from openpyxl import Workbook

    book = Workbook()
    book.remove(book.active)
    looks: dict[object, Any] = {}
    for sheet in forms.summary:
        _Page(book.create_sheet(sheet.name), style, looks).fill(sheet, forms)
    return workbook_bytes(book)


class _Page:
    """Writes one sheet from top to bottom; its tables share its columns."""

    def __init__(self, page: Worksheet, style: Style, looks: dict[object, Any]) -> None:
        self._page, self._style, self._row = page, style, 1
        self._grid: list[float] = []
        self._widths: list[float] = []
        self._looks = looks

    def fill(self, sheet: Sheet, forms: Forms) -> None:
        from openpyxl.utils import get_column_letter

        page, self._grid = self._page, _grid(sheet.tables)
        self._widths = [_ACROSS[sheet.wide] * (right - left) for left, right in pairwise(self._grid)]
        for column, width in enumerate(self._widths, 1):
            page.column_dimensions[get_column_letter(column)].width = width
        self._set_up(sheet, forms)
        self._line(Cell(f"({DRAFT}) {sheet.form}" if forms.is_draft else sheet.form, bold=True, align="right"))
        for title in sheet.title:
            self._line(Cell(title, bold=True, align="center"))
        for label, said in sheet.lines:
            self._line(Cell(": ".join(filter(None, (label, said))), bold=not said))
        for table in sheet.tables:
            self._table(table)
        self._row += 1
        for line in (*sheet.notes, *forms.foot):
            self._line(Cell(line))
        if forms.has_qr:
            page.row_dimensions[1].height = max(page.row_dimensions[1].height, _QR * 0.75)
            page.add_image(_picture(qr_code(forms.imprint.address)), "A1")

    def _set_up(self, sheet: Sheet, forms: Forms) -> None:
        """Let it print on A4, as wide as the page, with its number above and where it comes from below."""
        page, font = self._page, f"{named_font(self._style)},Regular"
        page.page_setup.orientation = "landscape" if sheet.wide else "portrait"
        page.page_setup.paperSize, page.page_setup.fitToHeight, page.sheet_properties.pageSetUpPr.fitToPage = 9, 0, True
        margins = page.page_margins
        margins.left = margins.right = 0.47 if sheet.wide else 0.79
        margins.top, margins.bottom, margins.header, margins.footer = 0.7, 0.7, 0.3, 0.3
        page.oddHeader.center.text = f"{DRAFT} - &P" if forms.is_draft else "&P"
        page.oddFooter.left.text = forms.foot[0].replace("&", "+")[: _LONGEST_FOOT - len(font)]
        for part in (page.oddHeader.center, page.oddFooter.left):
            part.font = font

    def _line(self, cell: Cell) -> None:
        self._write(self._row, 1, len(self._widths), cell, framed=False, head=False)
        self._row += 1

    def _table(self, table: Table) -> None:
        lines = _nearest(self._grid, table)
        for row, column, cell in table.placed():
            first, end = lines[column], lines[column + cell.across]
            self._write(self._row + 1 + row, first + 1, end - first, cell, framed=True, head=row < len(table.head))
        self._page.print_title_rows = f"{self._row + 1}:{self._row + len(table.head)}"  # the last table's stay
        self._row += 1 + len(table.head) + len(table.rows)

    def _write(self, row: int, column: int, across: int, cell: Cell, *, framed: bool, head: bool) -> None:
        page = self._page
        written = page.cell(row, column)
        shown = "General"
        if cell.value is not None:
            places = len(f"{cell.value:f}".partition(".")[2])
            shown = (_THAI_DIGITS if self._style.digits is Digits.THAI else "") + f"#,##0.{'0' * places}".rstrip(".")
        self._dress(written, (shown, "center" if head else cell.align, head or cell.bold, framed, head))
        set_value(written, cell.text if cell.value is None else cell.value)
        if across > 1 or cell.down > 1:
            page.merge_cells(None, row, column, row + cell.down - 1, column + across - 1)
        room = sum(self._widths[column - 1 : column - 1 + across])
        lines = sum(ceil(len(_MARKS.sub("", line)) * _LOOSE / room) or 1 for line in cell.text.split("\n"))
        lines = lines if cell.value is None else 1
        height = page.row_dimensions[row]
        height.height = min(max(height.height or 0, _LINE * ceil(lines / cell.down) + 2), _HIGHEST)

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


def _grid(tables: Sequence[Table]) -> list[float]:
    """Return the edges of a sheet's columns, from 0 to 1: its last table's, and those that the others need besides."""
    grid = [0.0, 1.0]
    for table in reversed(tables):
        if table is tables[-1] or len(set(_nearest(grid, table))) <= len(table.widths):
            grid = sorted({*grid, *_edges(table)})
    return grid


def _edges(table: Table) -> list[float]:
    return [edge / sum(table.widths) for edge in accumulate(table.widths, initial=0)]


def _nearest(grid: Sequence[float], table: Table) -> list[int]:
    return [min((abs(line - edge), place) for place, line in enumerate(grid))[1] for edge in _edges(table)]


def _picture(png: bytes) -> Any:
    """Return a QR code for a sheet; openpyxl's own pictures need Pillow, only to learn their size and kind."""
    from openpyxl.drawing.image import Image

    picture: Any = Image.__new__(Image)
    vars(picture).update(width=_QR, height=_QR, format="png", _data=lambda: png)
    return picture
