"""Reads the tables of web pages, which many office systems save with the extension .xls.

The reader understands the part of CSS that hides, strikes out or raises text.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Final

from saanphaen.workflows.imports.readers.formats.collector import RowCollector
from saanphaen.workflows.imports.readers.formats.formatting import PLAIN, WHITE, Font, FontRun, Formatting
from saanphaen.workflows.imports.readers.sheets import MAX_COLUMNS, MAX_ROWS, CellRange, Sheet, SheetRow, Value

_COMMENT: Final = re.compile(r"/\*.*?(?:\*/|\Z)|<!--|-->|@(?:charset|import)[^;]*;?", re.DOTALL)
_BRACE: Final = re.compile(r"([{}])")
_SELECTOR: Final = re.compile(r"(?>(?:(?:html|body|table|tbody|tr|td)[\s>]++)*)(\w*+(?:[.#][\w-]++)?)")
_ZERO: Final = re.compile(r"0+(?:\.0+)?(?:px|pt|em|rem|%|in|cm)?")
_WHITES: Final = ("white", "#fff", "ffffff", "rgb(255,255,255)")
_DEFAULTS: Final[Mapping[str, Mapping[str, str]]] = {
    **{tag: {"text-decoration": "line-through"} for tag in ("s", "strike", "del")},
    "sup": {"vertical-align": "super"},
    # Exports use these classes without including the style sheet that defines them.
    **{name: {"display": "none"} for name in (".sr-only", ".visually-hidden", ".sortkey", ".msocomanch", ".msocomtxt")},
}
_ATTRIBUTES: Final = {
    "color": "color",
    "bgcolor": "background",
    "background": "background",
    "height": "height",
    "width": "width",
}
_ALIASES: Final = {
    "background-color": "background",
    "background-image": "background",
    "text-decoration-line": "text-decoration",
}
_RELEVANT_CSS_PROPERTIES: Final = frozenset(
    {*_ALIASES, *_ALIASES.values(), *_ATTRIBUTES.values()}
    | {"display", "visibility", "mso-hide", "opacity", "font-size", "vertical-align", "text-line-through"}
)

_HTML_TAG: Final = re.compile(r"<(?:html|body|table)\b", re.IGNORECASE)
_SAMPLE_LENGTH: Final = 10_000
_CHUNK: Final = 1_000_000
_SHEET_NAME: Final = re.compile(r"<x:Name>([^<]{1,31})</x:Name>", re.IGNORECASE)
_BLOCKS: Final = frozenset({"p", "div", "h1", "h2", "h3", "h4", "h5", "h6", "li", "caption", "br", "center"})
_INVISIBLE_TAGS: Final = frozenset({"script", "style", "title", "head", "template", "rt", "rp"})
_CELLS: Final = ("td", "th")


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class ComputedStyle:
    """The effective style of an element, including what it inherits."""

    font: Font = PLAIN
    is_collapsed: bool = False
    """Whether the element itself takes no space. Hidden rows and columns do not count as invisible text."""
    is_in_hidden_element: bool = False
    has_hidden_visibility: bool = False
    has_zero_font_size: bool = False
    colour: str = ""
    background: str = WHITE


class StyleSheet:
    """Rules whose selectors name a tag, a class or an ID."""

    def __init__(self) -> None:
        self.knows_backgrounds = True
        """Whether all backgrounds are known. An unsupported rule might put white text on a dark background."""
        self._rules = {selector: dict(rule) for selector, rule in _DEFAULTS.items()}
        self._cached_style = lru_cache(maxsize=1024)(self._compute_style)

    def add(self, css: str) -> None:
        """Add the content of a `<style>` element. Rules within `@media` are ignored."""
        self._cached_style.cache_clear()
        pieces = _BRACE.split(_COMMENT.sub("", css).lower())
        selectors: list[str] = []
        for text, brace in zip(pieces[::2], pieces[1::2], strict=False):
            if brace == "{":
                selectors.append(text)
            elif selectors:
                rule = _declarations(text)
                for selector in selectors.pop().split(","):
                    if not selectors and (match := _SELECTOR.fullmatch(selector.strip())):
                        self._rules.setdefault(match[1], {}).update(rule)
                    elif "background" in rule and ":hover" not in selector:
                        self.knows_backgrounds = False

    def style_of(self, tag: str, attributes: Mapping[str, str], parent: ComputedStyle) -> ComputedStyle:
        """Return the computed style of an element."""
        return self._cached_style(tag, tuple(attributes.items()) if attributes else (), parent)

    def _compute_style(self, tag: str, attributes: tuple[tuple[str, str], ...], parent: ComputedStyle) -> ComputedStyle:
        rule = self._rule(tag, dict(attributes))
        if not rule and not parent.is_collapsed:
            return parent
        is_collapsed = (
            rule.get("display") == "none"
            or rule.get("mso-hide") in ("all", "screen")
            or rule.get("visibility") == "collapse"
            or _is_zero(rule.get({"tr": "height", "col": "width"}.get(tag, "opacity")))
        )
        is_in_hidden = parent.is_in_hidden_element or (
            is_collapsed and tag not in ("tr", "col", "colgroup", "body", "html")
        )
        is_blanked = rule["visibility"] == "hidden" if "visibility" in rule else parent.has_hidden_visibility
        has_no_size = _is_zero(rule["font-size"]) if "font-size" in rule else parent.has_zero_font_size
        colour = rule.get("color", parent.colour)
        background = rule.get("background", "none")
        background = parent.background if background in ("none", "transparent") else background
        blends_in = colour == "transparent" or (colour == background and self.knows_backgrounds)
        font = Font(
            is_struck=parent.font.is_struck
            or "line-through" in rule.get("text-decoration", "")
            or rule.get("text-line-through", "none") != "none",
            is_superscript=parent.font.is_superscript or rule.get("vertical-align") == "super",
            is_invisible=is_in_hidden or is_blanked or has_no_size or blends_in,
        )
        return ComputedStyle(
            font=PLAIN if font == PLAIN else font,
            is_collapsed=is_collapsed,
            is_in_hidden_element=is_in_hidden,
            has_hidden_visibility=is_blanked,
            has_zero_font_size=has_no_size,
            colour=colour,
            background=background,
        )

    def _rule(self, tag: str, attributes: Mapping[str, str]) -> dict[str, str]:
        """Return the CSS declarations for an element, from its attributes, the style sheet and inline style."""
        rule = {name: _normalise_css_value(attributes[key]) for key, name in _ATTRIBUTES.items() if key in attributes}
        if "hidden" in attributes:
            rule["display"] = "none"
        classes = [f".{name}" for name in attributes.get("class", "").lower().split()]
        identifier = f"#{attributes.get('id', '').lower()}"
        for selector in (tag, *classes, *(tag + name for name in classes), identifier, tag + identifier):
            rule.update(self._rules.get(selector, ()))
        return rule | _declarations(attributes.get("style", ""))


def _declarations(text: str) -> dict[str, str]:
    pairs = (
        (name.strip(), value)
        for name, _, value in (declaration.partition(":") for declaration in text.lower().split(";"))
    )
    return {
        _ALIASES.get(name, name): _normalise_css_value(value)
        for name, value in pairs
        if name in _RELEVANT_CSS_PROPERTIES
    }


def _normalise_css_value(text: str) -> str:
    value = "".join(text.lower().split()).removesuffix("!important")
    return WHITE if value in _WHITES else value


def _is_zero(value: str | None) -> bool:
    return value is not None and _ZERO.fullmatch(value) is not None


def is_web_page(text: str) -> bool:
    """Return whether a text is an HTML page."""
    return text.lstrip().startswith("<") and _HTML_TAG.search(text[:_SAMPLE_LENGTH]) is not None


def read_web_page(text: str) -> list[Sheet]:
    """Return all tables of a page as one sheet, as Excel does. Text between tables gets its own rows.

    Raises:
        FileUnreadable: The tables exceed the size limits.
    """
    from lxml import etree

    page = _PageParser()
    parser = etree.HTMLParser(target=page, encoding="utf-8")  # type: ignore[call-overload]  # wants positional names
    # lxml raises our size error only after parsing all that it was fed.
    for start in range(0, len(text), _CHUNK):
        parser.feed(text[start : start + _CHUNK].encode("utf-8", "replace"))
    parser.close()
    name = _SHEET_NAME.search(text[:_SAMPLE_LENGTH])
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

    spanned_rows: dict[int, int] = field(default_factory=dict)  # by column, the rows that a cell above still covers
    cells: dict[int, list[FontRun]] = field(default_factory=dict)  # the cells of the current row
    # The merged cells that begin in the current row.
    row_spans: list[CellRange] = field(default_factory=list)
    spans: list[CellRange] = field(default_factory=list)  # the merged cells of the current row group
    cell_runs: list[FontRun] | None = None  # the text of the current cell
    column: int = 0
    columns: int = 0  # the number of columns that <col> elements have declared
    colspan: int = 1
    rowspan: int = 1
    # Whether the current cell's span is a real merge.
    is_merged: bool = True
    # Whether the current row is hidden.
    is_hidden: bool = False
    holds_tables: bool = False

    def read_span(self, attributes: Mapping[str, str]) -> None:
        """Read the size of the current cell. A `rowspan` of 0 extends to the end of the row group."""
        self.colspan = _span(attributes.get("colspan"), MAX_COLUMNS)
        self.rowspan = MAX_ROWS if attributes.get("rowspan") == "0" else _span(attributes.get("rowspan"), MAX_ROWS)
        self.is_merged = "mso-ignore" not in attributes.get("style", "")  # Excel's way to let long text overflow


class _PageParser:
    """An lxml parser target that collects rows from the elements of a page."""

    def __init__(self) -> None:
        self.rows: list[SheetRow] = []
        self.merged: list[CellRange] = []
        self.hidden_columns: set[int] = set()
        self.hidden_rows: set[int] = set()
        self._collector = RowCollector()
        self._tables: list[_Table] = []
        self._row_number = 1
        self._text_outside_tables: list[FontRun] = []
        self.formatting = Formatting()
        self._styles = StyleSheet()
        self._css: list[str] | None = None
        self._style_stack = [ComputedStyle()]  # the styles of the open elements
        self._invisible_depth = 0

    def start(self, tag: str, attributes: Mapping[str, str]) -> None:
        """Begin an element."""
        self._style_stack.append(self._styles.style_of(tag, attributes, self._style_stack[-1]))
        if tag in _INVISIBLE_TAGS:
            self._invisible_depth += 1
            self._css = [] if tag == "style" and attributes.get("media") != "print" else None
        elif tag == "link" and attributes.get("rel", "").lower() == "stylesheet":
            self._styles.knows_backgrounds = False
        elif tag == "table":
            self._end_of_text()
            if self._tables:
                self._end_of_group(self._tables[-1])
                self._tables[-1].holds_tables = True
            self._tables.append(_Table())
        elif self._tables:
            self._start_within(self._tables[-1], tag, attributes)
        elif tag in _BLOCKS:
            self._end_of_text()

    def _start_within(self, table: _Table, tag: str, attributes: Mapping[str, str]) -> None:
        if tag == "tr":
            table.cells = {}
            table.row_spans = []
            table.column = 0
            table.holds_tables = False
            table.is_hidden = self._style_stack[-1].is_collapsed
        elif tag in _CELLS:
            table.cell_runs = []
            table.colspan = table.rowspan = 1
            if attributes:
                table.read_span(attributes)
        elif tag == "col":
            span = _span(attributes.get("span"), MAX_COLUMNS)
            if self._style_stack[-1].is_collapsed:
                self.hidden_columns.update(range(table.columns, table.columns + span))
            table.columns += span
        elif tag in _BLOCKS and table.cell_runs:
            table.cell_runs.append(("\n", PLAIN))

    def end(self, tag: str) -> None:
        """End an element."""
        table = self._tables[-1] if self._tables else None
        style = self._style_stack.pop() if len(self._style_stack) > 1 else self._style_stack[0]
        if tag in _INVISIBLE_TAGS:
            self._invisible_depth -= 1
            self._styles.add("".join(self._css or ()))
            self._css = None
        elif table is None:
            if tag in _BLOCKS:
                self._end_of_text()
        elif tag in _CELLS and table.cell_runs is not None:
            if not style.is_collapsed or table.column in self.hidden_columns:  # Otherwise the next cell moves left.
                self._end_of_cell(table, table.cell_runs)
            table.cell_runs = None
        elif tag == "tr":
            self._end_of_row(table)
        elif tag in ("thead", "tbody", "tfoot", "table"):
            self._end_of_group(table)
            if tag == "table":
                self._tables.pop()

    def data(self, piece: str) -> None:
        """Add character data. Line breaks in the source become spaces."""
        if self._css is not None:
            self._css.append(piece)
        if self._invisible_depth:
            return
        run = piece.replace("\n", " "), self._style_stack[-1].font
        if not self._tables:
            self._text_outside_tables.append(run)
        elif self._tables[-1].cell_runs is not None:
            self._tables[-1].cell_runs.append(run)

    def close(self) -> None:
        """End the page."""
        self._end_of_text()

    def _end_of_text(self) -> None:
        """Add the text that was collected outside tables as a row of its own."""
        text = " ".join(self.formatting.text(self._row_number, 0, self._text_outside_tables).split())
        self._text_outside_tables.clear()
        if text:
            self._collector.row(self._row_number, [text], self.rows)
            self._row_number += 1

    def _end_of_cell(self, table: _Table, runs: list[FontRun]) -> None:
        while table.spanned_rows.get(table.column, 0) > 0:
            table.column += 1
        position = table.column
        table.cells[position] = runs
        if table.is_merged and (table.colspan > 1 or table.rowspan > 1):
            table.row_spans.append(
                CellRange(
                    self._row_number, position, self._row_number + table.rowspan - 1, position + table.colspan - 1
                )
            )
        for column in range(position, position + table.colspan):
            table.spanned_rows[column] = table.rowspan  # The current row is subtracted when it ends.
        table.column = position + table.colspan

    def _end_of_row(self, table: _Table) -> None:
        table.spanned_rows = {column: rows - 1 for column, rows in table.spanned_rows.items() if rows > 1}
        if table.holds_tables:  # The spans of a layout table must not cover the rows of the tables within it.
            return
        table.spans += table.row_spans
        values: list[Value] = []
        for position, runs in table.cells.items():
            if text := self.formatting.text(self._row_number, position, runs).strip():
                values.extend([None] * (position - len(values)))
                values.append("\n".join(" ".join(line.split()) for line in text.split("\n")))
        if values and table.is_hidden:
            self.hidden_rows.add(self._row_number)
        self._collector.row(self._row_number, values, self.rows)
        self._row_number += 1

    def _end_of_group(self, table: _Table) -> None:
        """Cut off the cells that span more rows than their group has, as browsers do."""
        self.merged += [replace(area, last_row=min(area.last_row, self._row_number - 1)) for area in table.spans]
        table.spans = []
        table.spanned_rows = {}


def _span(text: str | None, limit: int) -> int:
    """Parse a span attribute as a number from 1 to `limit`. An invalid value gives 1."""
    return min(max(int(text), 1), limit) if text and text.isdecimal() and len(text) < len(str(limit)) + 1 else 1
