"""The cell styles and the formatted text of an Excel workbook."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from saanphaen.workflows.core.files.active_content import Attributes
from saanphaen.workflows.imports.readers.formats.format_codes import GENERAL, NumberFormat, number_format
from saanphaen.workflows.imports.readers.formats.formatting import PLAIN, WHITE, Font, FontRun
from saanphaen.workflows.imports.readers.formats.zip_archives import LocalNames, ZipPackage

XML_TRUE_VALUES: Final = ("1", "true", "on")
_MAX_DIGITS: Final = 9  # Applies to row numbers, column numbers and references.
_ESCAPED: Final = re.compile("_x([0-9A-Fa-f]{4})_")
_WHITES: Final = dict.fromkeys(("theme 0", "indexed 1", "indexed 9", "indexed 65"), WHITE)


@dataclass(slots=True)
class StoredFont:
    """A font as the workbook stores it. Whether its text is visible also depends on the cell's fill."""

    is_struck: bool = False
    is_superscript: bool = False
    is_bold: bool = False
    colour: str = ""

    def read(self, element: str, attributes: Attributes) -> None:
        """Read one property from a child of `<font>` or `<rPr>`."""
        if element == "strike":
            self.is_struck = attributes.get("val", "1") in XML_TRUE_VALUES
        elif element == "b":
            self.is_bold = attributes.get("val", "1") in XML_TRUE_VALUES
        elif element == "vertAlign":
            self.is_superscript = attributes.get("val") == "superscript"
        elif element == "color":
            self.colour = _colour(attributes)


StoredText = str | Sequence[tuple[str, StoredFont | None]]
"""Plain text, or runs of text. A run without a font has the cell's font."""


class XlsxCellStyle:
    """The number format, font and fill of a cell."""

    def __init__(self, code: NumberFormat, font: StoredFont, fill: str | None, palette: Mapping[str, str]) -> None:
        self.code = code
        self._palette = palette
        self._stored = font
        self._fill = palette.get(fill, fill) if fill else None
        self.font = self._font(font, is_hidden=False)
        self.is_bold = font.is_bold
        self.affects_text = self.font is not PLAIN or code.hides_text
        self.affects_numbers = self.font is not PLAIN or not code.is_plain

    def runs(self, text: StoredText) -> list[FontRun]:
        """Return a text as it looks in a cell of this style."""
        stored = [(text, None)] if isinstance(text, str) else text
        return [(piece, self._font(font or self._stored, is_hidden=self.code.hides_text)) for piece, font in stored]

    def _font(self, font: StoredFont, *, is_hidden: bool) -> Font:
        is_invisible = is_hidden or self._palette.get(font.colour, font.colour) == self._fill
        if not (is_invisible or font.is_struck or font.is_superscript):
            return PLAIN
        return Font(is_struck=font.is_struck, is_superscript=font.is_superscript, is_invisible=is_invisible)


DEFAULT_STYLE: Final = XlsxCellStyle(GENERAL, StoredFont(), WHITE, _WHITES)


class TextParser:
    """Collects one shared or inline string at a time, without its phonetic guides."""

    def __init__(self) -> None:
        self.pieces: list[str] = []
        self.is_collecting = self.is_phonetic = False
        self._starts: list[tuple[int, StoredFont | None]] = []  # the first piece and the font of each run

    def start(self, element: str, attributes: Attributes) -> None:
        """Start an element within the string."""
        if element == "t":
            self.is_collecting = not self.is_phonetic
        elif element == "rPh":
            self.is_phonetic = True
        elif element in ("r", "rPr"):
            self._starts.append((len(self.pieces), StoredFont() if element == "rPr" else None))
        elif self._starts and (font := self._starts[-1][1]):
            font.read(element, attributes)

    def add(self, piece: str) -> None:
        """Add character data."""
        if self.is_collecting:
            self.pieces.append(piece)

    def take(self) -> StoredText:
        """Return the string, and get ready for the next one."""
        pieces = self.pieces
        self.pieces = []
        if not self._starts:
            return _unescaped("".join(pieces))
        starts = [(0, None), *self._starts]
        self._starts = []
        ends = [*(start for start, _font in starts[1:]), len(pieces)]
        return [
            (_unescaped("".join(pieces[start:end])), font)
            for (start, font), end in zip(starts, ends, strict=True)
            if start < end
        ]


def read_shared_strings(package: ZipPackage, part: str) -> list[StoredText]:
    """Return the texts that cells refer to by number."""
    names = LocalNames()
    texts = list[StoredText]()
    parser = TextParser()

    def end(name: str) -> None:
        element = names[name]
        if element == "t":
            parser.is_collecting = False
        elif element == "si":
            texts.append(parser.take())
        elif element == "rPh":
            parser.is_phonetic = False

    package.parse(part, lambda name, attributes: parser.start(names[name], attributes), end, parser.add)
    return texts


def read_styles(package: ZipPackage, part: str) -> dict[str, XlsxCellStyle]:
    """Return the cell styles by the value of a cell's `s` attribute."""
    parser = _StyleParser()
    package.parse(part, parser.start, parser.end)
    palette = _WHITES | {f"indexed {index}": colour for index, colour in enumerate(parser.palette)}
    fonts = dict(enumerate(parser.fonts))
    fills = dict(enumerate(parser.fills))
    return {
        str(index): XlsxCellStyle(
            number_format(code, parser.codes.get(code)), fonts.get(font, StoredFont()), fills.get(fill, WHITE), palette
        )
        for index, (code, font, fill) in enumerate(parser.styles)
    }


@dataclass(slots=True)
class _StyleParser:
    # The number format codes, by id.
    codes: dict[int, str] = field(default_factory=dict)
    fonts: list[StoredFont] = field(default_factory=list)
    fills: list[str | None] = field(default_factory=list)  # None for a pattern or a gradient
    palette: list[str] = field(default_factory=list)
    # The ids of the number format, font and fill of each cell style.
    styles: list[list[int]] = field(default_factory=list)
    names: LocalNames = field(default_factory=LocalNames)
    section: str = ""
    is_solid: bool = False

    def start(self, name: str, attributes: Attributes) -> None:
        match self.section, self.names[name]:
            case "", "numFmts" | "fonts" | "fills" | "cellXfs" | "indexedColors" as element:
                self.section = element
            case "numFmts", "numFmt":
                self.codes[parse_index(attributes.get("numFmtId")) or 0] = attributes.get("formatCode", "")
            case "fonts", "font":
                self.fonts.append(StoredFont())
            case "fonts", element if self.fonts:
                self.fonts[-1].read(element, attributes)
            case "fills", element:
                self._fill(element, attributes)
            case "cellXfs", "xf":
                self.styles.append([parse_index(attributes.get(key)) or 0 for key in ("numFmtId", "fontId", "fillId")])
            case "indexedColors", "rgbColor":
                self.palette.append(_colour(attributes))

    def _fill(self, element: str, attributes: Attributes) -> None:
        if element == "fill":
            self.fills.append(None)
        elif element == "patternFill" and self.fills:
            pattern = attributes.get("patternType", "none")
            self.fills[-1] = WHITE if pattern == "none" else None
            self.is_solid = pattern == "solid"
        elif element == "fgColor" and self.is_solid:
            self.fills[-1] = _colour(attributes)

    def end(self, name: str) -> None:
        if self.names[name] == self.section:
            self.section = ""


def _colour(attributes: Attributes) -> str:
    """Return a key that is equal for equal colours, or an empty string for the automatic colour."""
    palette_key = next((f"{key} {attributes[key]}" for key in ("theme", "indexed") if key in attributes), "")
    colour = f"#{attributes['rgb'][-6:].lower()}" if "rgb" in attributes else palette_key
    return colour + attributes.get("tint", "").strip("0.")


def parse_index(text: str | None) -> int | None:
    """Return a number by which the parts of a workbook refer to each other, or None if the text is not one."""
    return int(text) if text and text.isdecimal() and len(text) <= _MAX_DIGITS else None


def _unescaped(text: str) -> str:
    """Restore the characters that XML cannot hold, which Excel writes as `_x000D_`."""
    return _ESCAPED.sub(lambda match: chr(int(match[1], 16)), text) if "_x" in text else text
