"""Reads binary Excel workbooks (.xls), which xlrd parses in a child process."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from pathlib import Path
from typing import Any, Final

import orjson

from saanphaen.workflows.core.files.limited_process import LimitedScript
from saanphaen.workflows.imports.readers.errors import FileUnreadable, SizeLimit, UnreadableReason, encrypted, too_large
from saanphaen.workflows.imports.readers.formats.collector import RowCollector
from saanphaen.workflows.imports.readers.formats.format_codes import GENERAL, NumberFormat, number_format
from saanphaen.workflows.imports.readers.formats.formatting import PLAIN, Font, FontRun, Formatting
from saanphaen.workflows.imports.readers.formats.zip_archives import broken_workbook
from saanphaen.workflows.imports.readers.sheets import (
    MAX_CELLS,
    MAX_COLUMNS,
    MAX_ROWS,
    CellRange,
    OpenedFile,
    Sheet,
    SheetRow,
    Value,
)

_CPU_SECONDS: Final = 5
_BYTES_PER_EXTRA_CPU_SECOND: Final = 500_000
_BASE_MEMORY_BYTES: Final = 256 * 1024**2
_MEMORY_PER_BYTE: Final = 40


def read_xls(content: bytes, *, with_hidden: bool = False) -> OpenedFile:
    """Return the sheets of a workbook.

    Raises:
        FileUnreadable: The workbook is damaged, encrypted or too large.
    """
    book = _parse(content, with_hidden=with_hidden)
    styles = _Styles(book)
    collector = RowCollector()
    visible = (sheet for sheet in book["sheets"] if "rows" in sheet)
    return OpenedFile(
        [_build_sheet(sheet, styles, Formatting(since_1904=book["since_1904"]), collector) for sheet in visible],
        [sheet["name"] for sheet in book["sheets"] if sheet.get("has_content")],
    )


def _parse(content: bytes, *, with_hidden: bool) -> Mapping[str, Any]:
    """Parse a workbook in a child process, whose CPU and memory limits grow with the file's size."""
    script = LimitedScript(
        Path(__file__).with_name("xls_process.py"),
        library="xlrd",
        cpu_seconds=_CPU_SECONDS + len(content) // _BYTES_PER_EXTRA_CPU_SECOND,
        memory_bytes=_BASE_MEMORY_BYTES + _MEMORY_PER_BYTE * len(content),
    )
    process = script.run(content, MAX_ROWS, MAX_CELLS, *(["--hidden"] if with_hidden else []))
    book: dict[str, Any] = {"refused": UnreadableReason.BROKEN} if process.returncode else orjson.loads(process.stdout)
    refusals: dict[str, FileUnreadable] = {
        SizeLimit.ROWS: too_large(SizeLimit.ROWS),
        SizeLimit.CELLS: too_large(SizeLimit.CELLS),
        UnreadableReason.ENCRYPTED: encrypted(),
    }
    if "refused" in book:
        raise refusals.get(book["refused"], broken_workbook("its records are damaged"))
    return book


class _Styles:
    """The fonts and number formats of a workbook. A cell with an unknown style is plain."""

    def __init__(self, book: Mapping[str, Any]) -> None:
        self._fonts = dict(enumerate(book["fonts"]))
        self._fills = {index: style["fill"] for index, style in enumerate(book["styles"])}
        bold_fonts = set(book["bold_fonts"])
        self.bold = {index for index, style in enumerate(book["styles"]) if style["font"] in bold_fonts}
        self._styles = {
            index: (number_format(*style["format"]), self._font(style["font"], index))
            for index, style in enumerate(book["styles"])
        }

    def __getitem__(self, style: int) -> tuple[NumberFormat, Font]:
        return self._styles.get(style, (GENERAL, PLAIN))

    def runs(self, text: str, style: int, font_changes: Sequence[Sequence[int]]) -> Iterator[FontRun]:
        """Split a text where its font changes. The offsets count UTF-16 code units."""
        cell_format, cell_font = self[style]
        if cell_format.hides_text:
            yield text, Font(is_invisible=True)
            return
        units = text.encode("utf-16-le")
        starts = [
            (0, cell_font),
            *((2 * offset, self._font(font, style)) for offset, font in sorted(map(tuple, font_changes))),
        ]
        for (start, font), (end, _next) in pairwise([*starts, (len(units), PLAIN)]):
            if start < end:
                yield units[start:end].decode("utf-16-le", "replace"), font

    def _font(self, index: int, style: int) -> Font:
        is_struck, is_superscript, colour = self._fonts.get(index, (False, False, None))
        is_invisible = colour is not None and colour == self._fills.get(style)
        font = Font(is_struck=bool(is_struck), is_superscript=is_superscript, is_invisible=is_invisible)
        return PLAIN if font == PLAIN else font


def _build_sheet(parsed: Mapping[str, Any], styles: _Styles, formatting: Formatting, collector: RowCollector) -> Sheet:
    rows: list[SheetRow] = []
    for number, cells in parsed["rows"]:
        values: list[Value] = [None] * (cells[-1][0] + 1)
        for column, value, style, font_changes in cells:
            cell_format, font = styles[style]
            if style in styles.bold:
                formatting.record_bold(number, value)
            if not isinstance(value, str):
                values[column] = formatting.number(number, column, value, cell_format, font)
            elif font_changes or font is not PLAIN or cell_format.hides_text:
                values[column] = formatting.text(number, column, styles.runs(value, style, font_changes or ()))
            else:
                values[column] = value
        collector.row(number, values, rows)
    return Sheet(
        name=parsed["name"],
        rows=rows,
        merged=[
            CellRange(top + 1, left, bottom, min(right, MAX_COLUMNS) - 1)
            for top, bottom, left, right in parsed["merged"]
            if top < bottom and left < min(right, MAX_COLUMNS)
        ],
        hidden_columns=frozenset(parsed["hidden_columns"]),
        hidden_rows=frozenset(parsed["hidden_rows"]),
        marks=formatting.marks,
        scales=formatting.scales,
        bold_rows=formatting.bold_rows(rows),
    )
