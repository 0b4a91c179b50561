"""Writes the summary form as an Excel workbook, with one worksheet for each part.

Numbers are stored as numbers, and text is never interpreted as a formula. A cell's `across` and `down` are its column
and row spans, and `wide` means landscape.
"""

from __future__ import annotations

import io
import re
from collections.abc import Callable, Sequence
from functools import cache, partial
from itertools import accumulate, pairwise
from math import ceil
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.files.image_size import read_image_size
from saanphaen.workflows.core.files.xml_characters import INVALID_IN_XML
from saanphaen.workflows.core.spreadsheets import CellFormats, add_sheet, cell_formats, new_workbook, write_cell
from saanphaen.workflows.plans.documents.rendering.filled_forms import DRAFT, Cell, Forms, Sheet, Table
from saanphaen.workflows.plans.documents.rendering.pdf import qr_code
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle, font_size_in_points
from saanphaen.workflows.plans.documents.rendering.word import named_font

if TYPE_CHECKING:
    from xlsxwriter.worksheet import Worksheet

_THAI_DIGITS: Final = "[$-D00041E]"
_PAGE_WIDTH: Final = {True: 165, False: 103}  # In characters, by whether the page is landscape.
_CHARACTER_WIDTH: Final = 7  # pixels
_LINE_HEIGHT: Final = 19  # points
# Thai marks above and below the line have no width.
_MARKS: Final = re.compile("[\u0e31\u0e34-\u0e3a\u0e47-\u0e4e]")
_MAX_FOOTER_LENGTH: Final = 205  # Excel rejects a file whose footer has more than 255 characters.
_QR_SIZE: Final = 68  # pixels
_WRAP_ALLOWANCE: Final = 1.2  # Lines break between words, so they are not completely full.
_MAX_ROW_HEIGHT: Final = 409


def as_excel(forms: Forms, style: DocumentStyle) -> bytes:
    """Return the summary as one file."""
    file = io.BytesIO()
    font = named_font(style)
    with new_workbook(file) as book:
        formats = cache(partial(cell_formats, book, font_name=font, font_size=round(font_size_in_points(font) * 0.875)))
        for sheet in forms.summary:
            _SheetWriter(add_sheet(book, sheet.name), style, formats).fill(sheet, forms)
    return file.getvalue()


class _SheetWriter:
    """Writes one worksheet from top to bottom. All its tables share one grid of columns."""

    def __init__(self, page: Worksheet, style: DocumentStyle, formats: Callable[..., CellFormats]) -> None:
        self._page = page
        self._style = style
        self._formats = formats
        self._row = 0
        self._grid: list[float] = []
        self._widths: list[float] = []
        self._heights: dict[int, float] = {}

    def fill(self, sheet: Sheet, forms: Forms) -> None:
        self._grid = _build_column_grid(sheet.tables)
        self._widths = [_PAGE_WIDTH[sheet.wide] * (right - left) for left, right in pairwise(self._grid)]
        for column, width in enumerate(self._widths):
            self._page.set_column_pixels(column, column, ceil(width * _CHARACTER_WIDTH))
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
            self._add_qr_code(qr_code(forms.imprint.address))
        for row, height in self._heights.items():
            self._page.set_row(row, min(height, _MAX_ROW_HEIGHT))

    def _set_up_printing(self, sheet: Sheet, forms: Forms) -> None:
        """Fit the sheet to the width of A4, with the page number in the header and the imprint in the footer."""
        page = self._page
        if sheet.wide:
            page.set_landscape()
        page.set_paper(9)  # A4
        page.fit_to_pages(1, 0)
        side_margin = 0.47 if sheet.wide else 0.79  # inches
        page.set_margins(left=side_margin, right=side_margin, top=0.7, bottom=0.7)
        font = f'&"{named_font(self._style)},Regular"'
        page.set_header(f"&C{font}{DRAFT} - &P" if forms.is_draft else f"&C{font}&P")
        imprint = INVALID_IN_XML.sub("", forms.foot[0]).replace("&", "+")
        page.set_footer(f"&L{font}{imprint}"[:_MAX_FOOTER_LENGTH])

    def _add_qr_code(self, png: bytes) -> None:
        size = read_image_size(png)
        assert size is not None
        scale = _QR_SIZE / size[0]
        self._page.insert_image(0, 0, "qr.png", {"image_data": io.BytesIO(png), "x_scale": scale, "y_scale": scale})
        # Row heights are in points, and a pixel is 0.75 points.
        self._heights[0] = max(self._heights[0], _QR_SIZE * 0.75)

    def _write_line(self, cell: Cell) -> None:
        self._write_cell(self._row, 0, len(self._widths), cell, framed=False, head=False)
        self._row += 1

    def _write_table(self, table: Table) -> None:
        edge_indexes = _nearest_grid_indexes(self._grid, table)
        for row, column, cell in table.placed():
            first = edge_indexes[column]
            end = edge_indexes[column + cell.across]
            self._write_cell(self._row + 1 + row, first, end - first, cell, framed=True, head=row < len(table.head))
        if table.head:  # Only the last header repeats on each page.
            self._page.repeat_rows(self._row + 1, self._row + len(table.head))
        self._row += 1 + len(table.head) + len(table.rows)

    def _write_cell(self, row: int, column: int, across: int, cell: Cell, *, framed: bool, head: bool) -> None:
        formats = self._formats_of(cell, framed=framed, head=head)
        if across > 1 or cell.down > 1:
            self._page.merge_range(row, column, row + cell.down - 1, column + across - 1, None, formats())
        write_cell(self._page, row, column, cell.text if cell.value is None else cell.value, formats)
        width = sum(self._widths[column : column + across])
        line_count = sum(
            ceil(len(_MARKS.sub("", line)) * _WRAP_ALLOWANCE / width) or 1 for line in cell.text.split("\n")
        )
        line_count = line_count if cell.value is None else 1
        self._heights[row] = max(self._heights.get(row, 0), _LINE_HEIGHT * ceil(line_count / cell.down) + 2)

    def _formats_of(self, cell: Cell, *, framed: bool, head: bool) -> CellFormats:
        properties: dict[str, object] = {"bold": cell.bold, "align": cell.align, "valign": "top", "border": int(framed)}
        if head:
            properties |= {"bold": True, "align": "center", "valign": "vcenter", "bg_color": "#EBEBEB"}
        if cell.value is None:
            return self._formats(**properties, text_wrap=True)
        digits = _THAI_DIGITS if self._style.digits is Digits.THAI else ""
        decimals = len(f"{cell.value:f}".partition(".")[2])
        return self._formats(**properties, shrink=True, num_format=f"{digits}#,##0.{'0' * decimals}".rstrip("."))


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
