"""Tables of web pages, which many systems of offices save with the name .xls."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import Final

from workflows.lists.formats.collector import Collector
from workflows.lists.formats.formatting import PLAIN, Formatting, Run
from workflows.lists.formats.html_styles import Look, StyleSheet
from workflows.lists.sheets import MOST_COLUMNS, MOST_ROWS, Area, Row, Sheet, Value

_SIGNS: Final = re.compile(r"<(?:html|body|table)\b", re.IGNORECASE)
_LOOKED_AT: Final = 10_000
_CHUNK: Final = 1_000_000
_SHEET_NAME: Final = re.compile(r"<x:Name>([^<]{1,31})</x:Name>", re.IGNORECASE)
_BLOCKS: Final = frozenset({"p", "div", "h1", "h2", "h3", "h4", "h5", "h6", "li", "caption", "br", "center"})
_UNSEEN: Final = frozenset({"script", "style", "title", "head", "template", "rt", "rp"})
_CELLS: Final = ("td", "th")


def is_web_page(text: str) -> bool:
    """Tell whether a text is a page of the web."""
    return text.lstrip().startswith("<") and _SIGNS.search(text[:_LOOKED_AT]) is not None


def read_web_page(text: str) -> list[Sheet]:
    """Return all tables of a page as one sheet, as Excel shows them; text between them takes rows, too.

    Raises:
        FileUnreadable: They are larger than lists are.
    """
    from lxml import etree

    page = _Page()
    parser = etree.HTMLParser(target=page, encoding="utf-8")  # type: ignore[call-overload]  # wants positional names
    for at in range(0, len(text), _CHUNK):  # lxml raises our refusal only after it has parsed all that it was fed.
        parser.feed(text[at : at + _CHUNK].encode("utf-8", "replace"))
    parser.close()
    name = _SHEET_NAME.search(text[:_LOOKED_AT])
    return [
        Sheet(
            name=name[1] if name else None,
            rows=page.rows,
            merged=page.merged,
            hidden_columns=page.hidden_columns,
            hidden_rows=page.hidden_rows,
            marks=page.formatting.marks,
        )
    ]


@dataclass(slots=True)
class _Table:
    """A table that is being read, perhaps within a cell of another one."""

    taken: dict[int, int] = field(default_factory=dict)  # rows that cells from above still take, by column
    cells: dict[int, list[Run]] = field(default_factory=dict)  # of the row that is being read
    row_spans: list[Area] = field(default_factory=list)
    spans: list[Area] = field(default_factory=list)  # of the row group
    pieces: list[Run] | None = None  # of the cell that is being read
    column: int = 0
    columns: int = 0  # that <col> has told of
    wide: int = 1
    high: int = 1
    is_merged: bool = True
    is_hidden: bool = False
    holds_tables: bool = False

    def read_span(self, attributes: Mapping[str, str]) -> None:
        """Take the size of the current cell. A `rowspan` of 0 reaches to the end of the row group."""
        self.wide = _span(attributes.get("colspan"), MOST_COLUMNS)
        self.high = MOST_ROWS if attributes.get("rowspan") == "0" else _span(attributes.get("rowspan"), MOST_ROWS)
        self.is_merged = "mso-ignore" not in attributes.get("style", "")  # Excel's way to let long text overflow


class _Page:
    """Gathers rows from the elements of a page."""

    def __init__(self) -> None:
        self.rows: list[Row] = []
        self.merged: list[Area] = []
        self.hidden_columns: set[int] = set()
        self.hidden_rows: set[int] = set()
        self._collector = Collector()
        self._tables: list[_Table] = []
        self._number = 1
        self._between: list[Run] = []
        self.formatting = Formatting()
        self._styles = StyleSheet()
        self._css: list[str] | None = None
        self._looks = [Look()]  # of the open elements
        self._unseen = 0

    def start(self, tag: str, said: Mapping[str, str]) -> None:
        """Begin an element."""
        self._looks.append(self._styles.look(tag, said, self._looks[-1]))
        if tag in _UNSEEN:
            self._unseen += 1
            self._css = [] if tag == "style" and said.get("media") != "print" else None
        elif tag == "link" and said.get("rel", "").lower() == "stylesheet":
            self._styles.knows_backgrounds = False
        elif tag == "table":
            self._end_of_text()
            if self._tables:
                self._end_of_group(self._tables[-1])
                self._tables[-1].holds_tables = True
            self._tables.append(_Table())
        elif self._tables:
            self._start_within(self._tables[-1], tag, said)
        elif tag in _BLOCKS:
            self._end_of_text()

    def _start_within(self, table: _Table, tag: str, said: Mapping[str, str]) -> None:
        if tag == "tr":
            table.cells, table.row_spans, table.column, table.holds_tables = {}, [], 0, False
            table.is_hidden = self._looks[-1].is_collapsed
        elif tag in _CELLS:
            table.pieces = []
            table.wide = table.high = 1
            if said:
                table.read_span(said)
        elif tag == "col":
            wide = _span(said.get("span"), MOST_COLUMNS)
            if self._looks[-1].is_collapsed:
                self.hidden_columns.update(range(table.columns, table.columns + wide))
            table.columns += wide
        elif tag in _BLOCKS and table.pieces:
            table.pieces.append(("\n", PLAIN))

    def end(self, tag: str) -> None:
        """End an element."""
        table = self._tables[-1] if self._tables else None
        look = self._looks.pop() if len(self._looks) > 1 else self._looks[0]
        if tag in _UNSEEN:
            self._unseen -= 1
            self._styles.add("".join(self._css or ()))
            self._css = None
        elif table is None:
            if tag in _BLOCKS:
                self._end_of_text()
        elif tag in _CELLS and table.pieces is not None:
            if not look.is_collapsed or table.column in self.hidden_columns:  # Otherwise the next cell moves left.
                self._end_of_cell(table, table.pieces)
            table.pieces = None
        elif tag == "tr":
            self._end_of_row(table)
        elif tag in ("thead", "tbody", "tfoot", "table"):
            self._end_of_group(table)
            if tag == "table":
                self._tables.pop()

    def data(self, piece: str) -> None:
        """Take text; line breaks of the source are spaces."""
        if self._css is not None:
            self._css.append(piece)
        if self._unseen:
            return
        run = piece.replace("\n", " "), self._looks[-1].font
        if not self._tables:
            self._between.append(run)
        elif self._tables[-1].pieces is not None:
            self._tables[-1].pieces.append(run)

    def close(self) -> None:
        """End the page."""
        self._end_of_text()

    def _end_of_text(self) -> None:
        text = " ".join(self.formatting.text(self._number, 0, self._between).split())
        self._between.clear()
        if text:
            self._collector.row(self._number, [text], self.rows)
            self._number += 1

    def _end_of_cell(self, table: _Table, runs: list[Run]) -> None:
        while table.taken.get(table.column, 0) > 0:
            table.column += 1
        at = table.column
        table.cells[at] = runs
        if table.is_merged and (table.wide > 1 or table.high > 1):
            table.row_spans.append(Area(self._number, at, self._number + table.high - 1, at + table.wide - 1))
        for column in range(at, at + table.wide):
            table.taken[column] = table.high  # this row is counted off at its end
        table.column = at + table.wide

    def _end_of_row(self, table: _Table) -> None:
        table.taken = {column: rows - 1 for column, rows in table.taken.items() if rows > 1}
        if table.holds_tables:  # The spans of a layout table must not cover the rows of the tables within it.
            return
        table.spans += table.row_spans
        values: list[Value] = []
        for at, runs in table.cells.items():
            if text := self.formatting.text(self._number, at, runs).strip():
                values.extend([None] * (at - len(values)))
                values.append("\n".join(" ".join(line.split()) for line in text.split("\n")))
        if values and table.is_hidden:
            self.hidden_rows.add(self._number)
        self._collector.row(self._number, values, self.rows)
        self._number += 1

    def _end_of_group(self, table: _Table) -> None:
        """Cut off the cells that span more rows than their group has, as browsers do."""
        self.merged += [replace(area, last_row=min(area.last_row, self._number - 1)) for area in table.spans]
        table.spans, table.taken = [], {}


def _span(text: str | None, most: int) -> int:
    return min(max(int(text), 1), most) if text and text.isdecimal() and len(text) < len(str(most)) + 1 else 1
