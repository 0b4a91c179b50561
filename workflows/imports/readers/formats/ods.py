"""Reads the cells of all visible sheets of a LibreOffice workbook (.ods), with their cell, text and number styles."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Final

from saanphaen.workflows.core.files.active_content import Attributes
from saanphaen.workflows.imports.readers.errors import (
    FileUnreadable,
    SizeLimit,
    UnreadableReason,
    not_a_list,
    too_large,
)
from saanphaen.workflows.imports.readers.formats.collector import RowCollector
from saanphaen.workflows.imports.readers.formats.format_codes import (
    GENERAL,
    MAX_FACTOR,
    Condition,
    FormatSection,
    NumberFormat,
    parse_condition,
    printed_unit,
)
from saanphaen.workflows.imports.readers.formats.formatting import PLAIN, WHITE, Font, FontRun, Formatting
from saanphaen.workflows.imports.readers.formats.number_formats import DisplayKind, parse_iso_moment
from saanphaen.workflows.imports.readers.formats.zip_archives import LocalNames, ZipPackage
from saanphaen.workflows.imports.readers.sheets import (
    MAX_COLUMNS,
    MAX_ROWS,
    CellRange,
    OpenedFile,
    Sheet,
    SheetRow,
    Value,
)

_NUMBER_STYLES: Final = frozenset({"number-style", "currency-style", "percentage-style", "text-style"})
_PROPERTIES: Final = frozenset(
    f"{kind}-properties" for kind in ("text", "table", "table-cell", "table-row", "table-column")
)
_MAX_STYLE_INHERITANCE: Final = 20
_MAX_CONDITIONS: Final = 3
_MAX_DIGITS: Final = 20
_MAX_TEXT: Final = 255
PERCENT: Final = NumberFormat((FormatSection(display_kind=DisplayKind.PERCENT),))

_CONTENT: Final = "content.xml"
_STYLES: Final = "styles.xml"
_MANIFEST: Final = "META-INF/manifest.xml"
_OTHER_DOCUMENT_KINDS: Final = {"text": "document", "presentation": "slides", "graphics": "picture"}
_HIDDEN: Final = ("collapse", "filter")
_MAX_COUNT_DIGITS: Final = 9
_MAX_NESTING: Final = 8  # text styles within each other
_FLOATING: Final = ("annotation", "frame", "custom-shape", "ruby-text")
"""Comments, text boxes and phonetic guides are stored in a cell but are not its text."""
_BREAKS: Final = {"line-break": "\n", "tab": "\t"}


@dataclass(slots=True)
class _NumberStyle:
    """An OpenDocument number style, which corresponds to one section of an Excel number format."""

    kind: str
    text: str = ""
    shows_value: bool = False
    divisor: int = 1
    digits: int = 0
    conditions: list[tuple[Condition | None, str]] = field(default_factory=list)

    def read(self, element: str, attributes: Attributes) -> None:
        if element in ("number", "scientific-number", "fraction", "text-content"):
            self.shows_value = True
            self.divisor = _clamped_int(attributes.get("display-factor", ""), MAX_FACTOR)
            if attributes.get("decimal-places", "0") == "0" and attributes.get("grouping") != "true":
                self.digits = _clamped_int(attributes.get("min-integer-digits", ""), _MAX_DIGITS)
        elif element == "map" and len(self.conditions) < _MAX_CONDITIONS:
            comparison = attributes.get("condition", "").removeprefix("value()").replace("!=", "<>")
            self.conditions.append((parse_condition(f"[{comparison}]"), attributes.get("apply-style-name", "")))

    def section(self, condition: Condition | None) -> FormatSection:
        text = self.text.strip()
        return FormatSection(
            display_kind=DisplayKind.PERCENT if self.kind == "percentage-style" else DisplayKind.NUMBER,
            condition=condition,
            divisor=self.divisor,
            unit=printed_unit(text, self.divisor),
            mask="0" * self.digits if self.digits > 1 and not text.strip("- ") and self.divisor == 1 else "",
            literal=None if self.shows_value else text,
        )


class Styles:
    """Collects styles from the parser's events, and resolves them by name."""

    def __init__(self) -> None:
        self._names = LocalNames()
        self._styles: dict[str, dict[str, str]] = {}
        self._number_styles: dict[str, _NumberStyle] = {}
        self._open_style: dict[str, str] | None = None
        self._open_number_style: _NumberStyle | None = None
        self._fonts: dict[tuple[str, ...], Font] = {}
        self._formats: dict[str, NumberFormat] = {}

    def start(self, name: str, qualified: Attributes) -> None:
        """Start an element."""
        element = self._names[name]
        attributes = {self._names[key]: value for key, value in qualified.items()}
        if element == "style" and attributes.get("family") != "graphic":
            self._open_style = self._styles[attributes.get("name", "")] = attributes
        elif element in _NUMBER_STYLES:
            self._open_number_style = self._number_styles[attributes.get("name", "")] = _NumberStyle(element)
        elif self._open_number_style is not None:
            self._open_number_style.read(element, attributes)
        elif self._open_style is not None and (element in _PROPERTIES or element == "map"):
            if "color" in attributes:
                attributes.setdefault("use-window-font-color", "false")
            if "text-line-through-type" in attributes:  # LibreOffice writes only this for text that came from Excel.
                attributes.setdefault("text-line-through-style", attributes["text-line-through-type"])
            self._open_style.update(attributes)

    def end(self, name: str) -> None:
        """End an element."""
        if self._names[name] == "style" or self._names[name] in _NUMBER_STYLES:
            self._open_style = self._open_number_style = None

    def text(self, piece: str) -> None:
        """Add character data."""
        if self._open_number_style is not None:
            self._open_number_style.text = (self._open_number_style.text + piece)[:_MAX_TEXT]

    def hides(self, name: str) -> bool:
        """Return whether the style of a sheet, row or column hides it or gives it no size."""
        size = self._property("row-height", name) or self._property("column-width", name)
        # Of a zero size such as "0.00cm", only the unit remains after stripping.
        return self._property("display", name) == "false" or size.lstrip("0.").isalpha()

    def is_bold(self, name: str) -> bool:
        """Return whether a cell's style is bold. Thai text uses the font weight for complex scripts."""
        return "bold" in (self._property("font-weight", name), self._property("font-weight-complex", name))

    def font(self, *names: str) -> Font:
        """Return the font that results from a cell's style and the text styles within it, outermost first."""
        if names not in self._fonts:
            fill = self._property("background-color", *names).lower().replace("transparent", "") or WHITE
            position = self._property("text-position", *names).partition("%")[0].strip("0.")
            is_fixed = self._property("use-window-font-color", *names) != "true"
            has_fill_colour = is_fixed and self._property("color", *names).lower() == fill
            font = Font(
                is_struck=self._property("text-line-through-style", *names) not in ("", "none"),
                is_superscript=position.startswith("super") or position[:1].isdigit(),
                is_invisible=self._property("display", *names) == "none"
                or (has_fill_colour and not self._property("condition", *names)),
            )
            self._fonts[names] = PLAIN if font == PLAIN else font
        return self._fonts[names]

    def number_format(self, name: str) -> NumberFormat:
        """Return the number format of a cell style."""
        if name not in self._formats:
            style = self._number_styles.get(self._property("data-style-name", name))
            self._formats[name] = GENERAL if style is None else self._format(style)
        return self._formats[name]

    def _format(self, style: _NumberStyle) -> NumberFormat:
        sections = [
            self._number_styles[name].section(condition)
            for condition, name in style.conditions
            if name in self._number_styles
        ]
        default = style.section(None)
        return NumberFormat((*sections, default), hides_text=style.kind == "text-style" and default.literal == "")

    def _property(self, key: str, *names: str) -> str:
        """Return a property from the innermost of these styles that sets or inherits it."""
        for name in reversed(names):
            style = self._styles.get(name)
            for _ in range(_MAX_STYLE_INHERITANCE):
                if style is None:
                    break
                if key in style:
                    return style[key]
                style = self._styles.get(style.get("parent-style-name", ""))
        return ""


def _clamped_int(text: str, limit: int) -> int:
    try:
        return min(max(int(float(text)), 1), limit)
    except (ValueError, OverflowError):
        return 1


def read_ods(package: ZipPackage, *, with_hidden: bool = False) -> OpenedFile:
    """Return the sheets of an .ods workbook.

    Raises:
        FileUnreadable: The workbook is password-protected, damaged or too large.
    """
    _reject_unsupported(package)
    styles = Styles()
    if _STYLES in package:
        package.parse(_STYLES, styles.start, styles.end, styles.text)
    parser = _Parser(styles, with_hidden=with_hidden)
    package.parse(_CONTENT, parser.start, parser.end, parser.text)
    return OpenedFile(parser.sheets, list(parser.hidden_sheet_names))


def _reject_unsupported(package: ZipPackage) -> None:
    """Raise `FileUnreadable` if the manifest shows that the file is encrypted or is not a spreadsheet."""
    names = LocalNames()

    def start(name: str, attributes: Attributes) -> None:
        if names[name] == "encryption-data":
            raise FileUnreadable(
                "Expected a workbook without a password, but it has one.", reason=UnreadableReason.ENCRYPTED
            )
        entry = {names[key]: value for key, value in attributes.items()}
        if entry.get("full-path") == "/" and (
            kind := _OTHER_DOCUMENT_KINDS.get(entry.get("media-type", "").rpartition(".")[2])
        ):
            raise not_a_list(kind)

    if _MANIFEST in package:
        package.parse(_MANIFEST, start)


class _Parser:
    """Builds the sheets from the parser's events for `content.xml`."""

    def __init__(self, styles: Styles, *, with_hidden: bool) -> None:
        self._with_hidden = with_hidden
        self.sheets: list[Sheet] = []
        self.hidden_sheet_names: dict[str, None] = {}
        self._names = LocalNames()
        self._collector = RowCollector()
        self._styles = styles
        self._reset_sheet("")
        self._start_handlers = {
            "table": self._begin_table,
            "table-column": self._begin_column,
            "table-row": self._begin_row,
            "table-cell": self._begin_cell,
            "covered-table-cell": self._begin_cell,
            "p": self._begin_paragraph,
            "s": self._begin_spaces,
            "span": self._begin_span,
            **dict.fromkeys(_FLOATING, self._begin_floating_element),
        }

    def _reset_sheet(self, name: str) -> None:
        self._name = name
        self._rows: list[SheetRow] = []
        self._merged: list[CellRange] = []
        self._hidden_columns: set[int] = set()
        self._hidden_rows: set[int] = set()
        # The row and column of each formula that was saved without its result.
        self._uncomputed: list[tuple[int, int]] = []
        self._row_number = 1
        self._column = 0
        self._formatting = Formatting()
        self._column_styles: dict[int, str] = {}
        self._filled: list[tuple[range, Attributes, list[FontRun]]] = []  # the non-empty cells of the row
        self._row: Attributes = {}
        self._cell: Attributes = {}
        self._style = ""
        self._spans: list[str] = []
        self._runs: list[FontRun] = []
        self._paragraphs = 0
        self._floating_depth = self._paragraph_depth = 0
        self._is_visible = True

    def start(self, name: str, attributes: Attributes) -> None:
        kind = self._names[name]
        begin = self._start_handlers.get(kind)
        if begin is not None:
            begin({self._names[key]: value for key, value in attributes.items()})
        elif kind in _BREAKS:
            self.text(_BREAKS[kind])
        else:
            self._styles.start(name, attributes)

    def _begin_cell(self, attributes: Attributes) -> None:
        self._cell = attributes
        self._runs = []
        self._paragraphs = 0
        self._style = self._style_of(attributes, self._column)

    def _style_of(self, attributes: Attributes, column: int) -> str:
        return (
            attributes.get("style-name")
            or self._row.get("default-cell-style-name")
            or self._column_styles.get(column, "")
        )

    def _begin_span(self, attributes: Attributes) -> None:
        self._spans.append(attributes.get("style-name", ""))

    def _begin_floating_element(self, _attributes: Attributes) -> None:
        self._floating_depth += 1

    def _begin_paragraph(self, _attributes: Attributes) -> None:
        self._paragraph_depth += 1
        if not self._floating_depth:
            if self._paragraphs:
                self.text("\n")
            self._paragraphs += 1

    def _begin_spaces(self, attributes: Attributes) -> None:
        self.text(" " * min(_parse_count(attributes.get("c")), MAX_COLUMNS))

    def _begin_row(self, attributes: Attributes) -> None:
        self._filled = []
        self._column = 0
        self._row = attributes

    def _begin_column(self, attributes: Attributes) -> None:
        count = _parse_count(attributes.get("number-columns-repeated"))
        columns = range(self._column, min(self._column + count, MAX_COLUMNS))
        self._column_styles.update(dict.fromkeys(columns, attributes.get("default-cell-style-name", "")))
        if self._is_hidden(attributes):
            self._hidden_columns.update(columns)
        self._column += count

    def _begin_table(self, attributes: Attributes) -> None:
        self._reset_sheet(attributes.get("name", ""))
        self._is_visible = self._with_hidden or not self._is_hidden(attributes)

    def _is_hidden(self, attributes: Attributes) -> bool:
        return attributes.get("visibility") in _HIDDEN or self._styles.hides(attributes.get("style-name", ""))

    def end(self, name: str) -> None:
        kind = self._names[name]
        if kind in ("table-cell", "covered-table-cell"):
            self._end_of_cell()
        elif kind == "span":
            del self._spans[-1:]
        elif kind in _FLOATING:
            self._floating_depth -= 1
        elif kind == "p":
            self._paragraph_depth -= 1
        elif kind == "table-row":
            self._end_of_row()
        elif kind == "table" and self._is_visible:
            self.sheets.append(
                Sheet(
                    name=self._name,
                    rows=self._rows,
                    merged=self._merged,
                    hidden_columns=self._hidden_columns,
                    hidden_rows=self._hidden_rows,
                    uncomputed=self._uncomputed,
                    marks=self._formatting.marks,
                    scales=self._formatting.scales,
                    bold_rows=self._formatting.bold_rows(self._rows),
                )
            )
        else:
            self._styles.end(name)

    def text(self, piece: str) -> None:
        if not self._paragraph_depth:
            self._styles.text(piece)
        elif not self._floating_depth:
            self._runs.append((piece, self._styles.font(self._style, *self._spans[-_MAX_NESTING:])))

    def _end_of_cell(self) -> None:
        attributes = self._cell
        repeats = _parse_count(attributes.get("number-columns-repeated"))
        has_value = attributes.get("value") or attributes.get("date-value")
        if has_value or any(text.strip() for text, _font in self._runs):
            self._filled.append((range(self._column, self._column + repeats), attributes, self._runs))
        elif "formula" in attributes and "value-type" not in attributes and not self._paragraphs:
            self._uncomputed.append((self._row_number, self._column))
        if not self._is_visible and (self._filled or self._uncomputed):
            self.hidden_sheet_names[self._name] = None
        colspan = _parse_count(attributes.get("number-columns-spanned"))
        rowspan = _parse_count(attributes.get("number-rows-spanned"))
        if colspan > 1 or rowspan > 1:
            self._merged.append(
                CellRange(self._row_number, self._column, self._row_number + rowspan - 1, self._column + colspan - 1)
            )
        self._column += repeats

    def _end_of_row(self) -> None:
        repeats = _parse_count(self._row.get("number-rows-repeated"))
        if self._is_visible and self._filled:
            numbers = range(self._row_number, self._row_number + min(repeats, MAX_ROWS + 1))
            for number in numbers:
                self._collector.row(number, self._values(number), self._rows)
            if self._is_hidden(self._row):
                self._hidden_rows.update(numbers)
        self._row_number += repeats

    def _values(self, row: int) -> list[Value]:
        width = max(columns.stop for columns, _attributes, _runs in self._filled)
        if width > MAX_COLUMNS:
            raise too_large(SizeLimit.COLUMNS)
        values = {
            column: self._value(row, column, attributes, runs)
            for columns, attributes, runs in self._filled
            for column in columns
        }
        return [values.get(column) for column in range(width)]

    def _value(self, row: int, column: int, attributes: Attributes, runs: list[FontRun]) -> Value:
        style = self._style_of(attributes, column)
        kind = attributes.get("value-type")
        number_format = self._styles.number_format(style)
        font = self._styles.font(style)
        if kind == "date" and (moment := parse_iso_moment(attributes.get("date-value", ""))):
            self._formatting.record_font(row, column, font)
            return moment
        if (
            kind in ("float", "currency", "percentage")
            and (number := _parse_float(attributes.get("value", ""))) is not None
        ):
            number_format = PERCENT if kind == "percentage" and number_format is GENERAL else number_format
            return self._formatting.number(row, column, number, number_format, font)
        if self._styles.is_bold(style):
            self._formatting.record_bold(row, "".join(text for text, _font in runs))
        if number_format.hides_text:
            runs = [(text, replace(font, is_invisible=True)) for text, font in runs]
        return self._formatting.text(row, column, runs) or None


def _parse_float(text: str) -> float | None:
    try:
        return float(text)
    except ValueError:
        return None


def _parse_count(text: str | None) -> int:
    return max(int(text), 1) if text and text.isdecimal() and len(text) <= _MAX_COUNT_DIGITS else 1
