"""The child process that parses an .xls file: `xls_process.py MAX_ROWS MAX_CELLS [--hidden]`.

xlrd can loop or allocate without end on a damaged file, so it runs here under operating system limits. The file comes
on standard input and the cells leave as JSON. This module imports only xlrd, so that it starts quickly.
"""

from __future__ import annotations

import io
import json
import sys
from collections.abc import Iterator
from typing import Any, Final

# xlrd's cell types
_BOOLEAN = 4
_ERROR = 5
_WHITE: Final = (255, 255, 255)
_SUPERSCRIPT: Final = 1
_BOLD_WEIGHT: Final = 700


def parse(content: bytes, max_rows: int, max_cells: int, *, with_hidden: bool = False) -> dict[str, Any]:
    """Return the sheets and styles of a workbook, or the reason for refusing it."""
    import xlrd.biffh

    options: dict[str, Any] = {"formatting_info": True, "on_demand": True, "ragged_rows": True}
    # Many web applications export workbooks whose streams overlap. Excel opens them.
    options |= {"file_contents": content, "ignore_workbook_corruption": True, "logfile": io.StringIO()}
    try:
        # The encoding applies only to files from before Excel 97, which have no Unicode.
        book: Any = xlrd.open_workbook(**options, encoding_override="cp874")
        sheets = []
        for index in range(book.nsheets):
            sheet = book.sheet_by_index(index)
            if with_hidden:
                sheet.visibility = 0
            rows = map(sheet.row_values, range(0 if sheet.visibility else sheet.nrows))
            max_cells -= sum(len(values) - values.count("") for values in rows)
            if max_cells < 0:
                return {"refused": "cells"}
            sheets.append(_read_sheet(sheet))
            book.unload_sheet(index)
            max_rows -= len(sheets[-1].get("rows", ()))
            if max_rows < 0:
                return {"refused": "rows"}
    except xlrd.biffh.XLRDError as error:
        return {"refused": "encrypted" if "encrypted" in str(error) else "broken"}
    return {"sheets": sheets, "since_1904": bool(book.datemode), **_read_styles(book)}


def _read_styles(book: Any) -> dict[str, Any]:
    colour = book.colour_map.get
    fonts = [(font.struck_out, font.escapement == _SUPERSCRIPT, colour(font.colour_index)) for font in book.font_list]
    styles = [
        {
            "font": style.font_index,
            "format": (style.format_key, getattr(book.format_map.get(style.format_key), "format_str", None)),
            "fill": colour(style.background.pattern_colour_index) if style.background.fill_pattern else _WHITE,
        }
        for style in book.xf_list
    ]
    bold = [index for index, font in enumerate(book.font_list) if font.bold or font.weight >= _BOLD_WEIGHT]
    return {"fonts": fonts, "bold_fonts": bold, "styles": styles}


def _read_sheet(sheet: Any) -> dict[str, Any]:
    rows = ((row + 1, cells) for row in range(sheet.nrows) if (cells := list(_read_cells(sheet, row))))
    if sheet.visibility:
        return {"name": sheet.name, "has_content": any(rows)}
    return {
        "name": sheet.name,
        "rows": list(rows),
        "merged": sheet.merged_cells,
        "hidden_columns": [column for column, info in sheet.colinfo_map.items() if info.hidden or not info.width],
        "hidden_rows": [row + 1 for row, info in sheet.rowinfo_map.items() if info.hidden],
    }


def _read_cells(sheet: Any, row: int) -> Iterator[tuple[int, object, int, object]]:
    """Yield the column, value, style and font changes of each non-empty cell."""
    from xlrd import error_text_from_code

    for column, (kind, stored) in enumerate(zip(sheet.row_types(row), sheet.row_values(row), strict=True)):
        value = stored
        if kind == _BOOLEAN:
            value = "TRUE" if stored else "FALSE"
        elif kind == _ERROR:
            value = error_text_from_code.get(stored, "#N/A")
        if not isinstance(value, str) or value.strip():
            yield column, value, sheet.cell_xf_index(row, column), sheet.rich_text_runlist_map.get((row, column))


if __name__ == "__main__":
    result = parse(sys.stdin.buffer.read(), int(sys.argv[1]), int(sys.argv[2]), with_hidden="--hidden" in sys.argv)
    sys.stdout.buffer.write(json.dumps(result, ensure_ascii=False, allow_nan=False).encode())
