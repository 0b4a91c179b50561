"""Writes the summary form as an Excel workbook, with one worksheet for each part.

Numbers are stored as numbers, and text is never interpreted as a formula. A cell's `across` and `down` are its column
and row spans, and `wide` means landscape.
"""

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
from workflows.plans.documents.rendering.style import Digits, DocumentStyle, font_size_in_points
from workflows.plans.documents.rendering.word import named_font

if TYPE_CHECKING:
    from openpyxl.worksheet.worksheet import Worksheet

_THAI_DIGITS: Final = "[$-D00041E]"
_PAGE_WIDTH: Final = {True: 165, False: 103}  # In characters, by whether the page is landscape.
_LINE_HEIGHT: Final = 19  # points
# Thai marks above and below the line have no width.
_MARKS: Final = re.compile("[\u0e31\u0e34-\u0e3a\u0e47-\u0e4e]")
_MAX_FOOTER_LENGTH: Final = 200  # Excel rejects a file whose footer has more than 255 characters.
_QR_SIZE: Final = 68  # pixels
_WRAP_ALLOWANCE: Final = 1.2  # Lines break between words, so they are not completely full.
_MAX_ROW_HEIGHT: Final = 409


def as_excel(forms: Forms, style: DocumentStyle) -> bytes:
    """Return the summary as one file."""
    from openpyxl import Workbook

    book = Workbook()
    book.remove(book.active)
    format_cache: dict[object, Any] = {}
    for sheet in forms.summary:
        _SheetWriter(book.create_sheet(sheet.name), style, format_cache).fill(sheet, forms)
    return workbook_bytes(book)


class _SheetWriter:
    """Writes one worksheet from top to bottom. All its tables share one grid of columns."""

    def __init__(self, page: Worksheet, style: DocumentStyle, format_cache: dict[object, Any]) -> None:
        self._page = page
        self._style = style
        self._row = 1
        self._grid: list[float] = []
        self._widths: list[float] = []
        self._format_cache = format_cache

    def fill(self, sheet: Sheet, forms: Forms) -> None:
        from openpyxl.utils import get_column_letter

        page = self._page
        self._grid = _build_column_grid(sheet.tables)
        self._widths = [_PAGE_WIDTH[sheet.wide] * (right - left) for left, right in pairwise(self._grid)]
        for column, width in enumerate(self._widths, 1):
            page.column_dimensions[get_column_letter(column)].width = width
        self._set_up_printing(sheet, forms)
        self._write_line(Cell(f"({DRAFT}) {sheet.form}" if forms.is_draft else sheet.form, bold=True, align="right"))
        for title in sheet.title:
            self._write_line(Cell(title, bold=True, align="center"))
        for label, text in sheet.lines:
            self._write_line(Cell(": ".join(filter(None, (label, text))), bold=not text))
        for table in sheet.tables:
            self._write_table(table)
        self._row += 1
        for line in (*sheet.notes, *forms.foot):
            self._write_line(Cell(line))
        if forms.has_qr:
            # Row heights are in points, and a pixel is 0.75 points.
            page.row_dimensions[1].height = max(page.row_dimensions[1].height, _QR_SIZE * 0.75)
            page.add_image(_picture(qr_code(forms.imprint.address)), "A1")

    def _set_up_printing(self, sheet: Sheet, forms: Forms) -> None:
        """Fit the sheet to the width of A4, with the page number in the header and the imprint in the footer."""
        page = self._page
        font = f"{named_font(self._style)},Regular"
        page.page_setup.orientation = "landscape" if sheet.wide else "portrait"
        page.page_setup.paperSize = 9  # A4
        page.page_setup.fitToHeight = 0
        page.sheet_properties.pageSetUpPr.fitToPage = True
        # Margins are in inches.
        margins = page.page_margins
        margins.left = margins.right = 0.47 if sheet.wide else 0.79
        margins.top = 0.7
        margins.bottom = 0.7
        margins.header = 0.3
        margins.footer = 0.3
        page.oddHeader.center.text = f"{DRAFT} - &P" if forms.is_draft else "&P"
        page.oddFooter.left.text = forms.foot[0].replace("&", "+")[: _MAX_FOOTER_LENGTH - len(font)]
        for part in (page.oddHeader.center, page.oddFooter.left):
            part.font = font

    def _write_line(self, cell: Cell) -> None:
        self._write_cell(self._row, 1, len(self._widths), cell, framed=False, head=False)
        self._row += 1

    def _write_table(self, table: Table) -> None:
        edge_indexes = _nearest_grid_indexes(self._grid, table)
        for row, column, cell in table.placed():
            first = edge_indexes[column]
            end = edge_indexes[column + cell.across]
            self._write_cell(self._row + 1 + row, first + 1, end - first, cell, framed=True, head=row < len(table.head))
        # Only the last table's header repeats on each page.
        self._page.print_title_rows = f"{self._row + 1}:{self._row + len(table.head)}"
        self._row += 1 + len(table.head) + len(table.rows)

    def _write_cell(self, row: int, column: int, across: int, cell: Cell, *, framed: bool, head: bool) -> None:
        page = self._page
        excel_cell = page.cell(row, column)
        number_format = "General"
        if cell.value is not None:
            decimals = len(f"{cell.value:f}".partition(".")[2])
            number_format = (
                _THAI_DIGITS if self._style.digits is Digits.THAI else ""
            ) + f"#,##0.{'0' * decimals}".rstrip(".")
        self._apply_format(
            excel_cell, (number_format, "center" if head else cell.align, head or cell.bold, framed, head)
        )
        set_value(excel_cell, cell.text if cell.value is None else cell.value)
        if across > 1 or cell.down > 1:
            self._merge(excel_cell, across, cell.down, framed=framed)
        width = sum(self._widths[column - 1 : column - 1 + across])
        line_count = sum(
            ceil(len(_MARKS.sub("", line)) * _WRAP_ALLOWANCE / width) or 1 for line in cell.text.split("\n")
        )
        line_count = line_count if cell.value is None else 1
        dimensions = page.row_dimensions[row]
        dimensions.height = min(
            max(dimensions.height or 0, _LINE_HEIGHT * ceil(line_count / cell.down) + 2), _MAX_ROW_HEIGHT
        )

    def _merge(self, first: Any, across: int, down: int, *, framed: bool) -> None:
        """Merge cells, and give them the first one's borders. `merge_cells` would take most of a workbook's time."""
        from openpyxl.worksheet.cell_range import CellRange

        merged = CellRange(None, first.column, first.row, first.column + across - 1, first.row + down - 1)
        self._page.merged_cells.ranges.add(merged)
        for row, column in merged.cells if framed else ():
            self._page.cell(row, column)._style = copy(first._style)  # noqa: SLF001

    def _apply_format(self, excel_cell: Any, cell_format: tuple[str, str, bool, bool, bool]) -> None:
        """Format a cell. A format that was used before is copied, which is ten times as fast."""
        from openpyxl.styles import Alignment, Border, Font, PatternFill, Side

        if cell_format in self._format_cache:
            excel_cell._style = copy(self._format_cache[cell_format])  # noqa: SLF001
            return
        excel_cell.number_format, align, bold, framed, head = cell_format
        font = named_font(self._style)
        thin = Side(style="thin")
        excel_cell.font = Font(name=font, size=round(font_size_in_points(font) * 0.875), bold=bold)
        overflow = {"wrap_text" if cell_format[0] == "General" else "shrink_to_fit": True}
        excel_cell.alignment = Alignment(horizontal=align, vertical="center" if head else "top", **overflow)
        if framed:
            excel_cell.border = Border(left=thin, right=thin, top=thin, bottom=thin)
        if head:
            excel_cell.fill = PatternFill("solid", fgColor="EBEBEB")
        self._format_cache[cell_format] = copy(excel_cell._style)  # noqa: SLF001


def _build_column_grid(tables: Sequence[Table]) -> list[float]:
    """Return a sheet's column edges, from 0 to 1: the last table's, plus any that other tables need."""
    grid = [0.0, 1.0]
    for table in reversed(tables):
        if table is tables[-1] or len(set(_nearest_grid_indexes(grid, table))) <= len(table.widths):
            grid = sorted({*grid, *_edges(table)})
    return grid


def _edges(table: Table) -> list[float]:
    return [edge / sum(table.widths) for edge in accumulate(table.widths, initial=0)]


def _nearest_grid_indexes(grid: Sequence[float], table: Table) -> list[int]:
    """Return the index of the nearest grid line for each column edge of a table."""
    return [min((abs(line - edge), index) for index, line in enumerate(grid))[1] for edge in _edges(table)]


def _picture(png: bytes) -> Any:
    """Return a QR code image for a sheet.

    This bypasses openpyxl's constructor, which needs Pillow only to detect the size and format.
    """
    from openpyxl.drawing.image import Image

    picture: Any = Image.__new__(Image)
    vars(picture).update(width=_QR_SIZE, height=_QR_SIZE, format="png", _data=lambda: png)
    return picture
