"""Turns the formatted text and numbers of imported cells into the values that a person sees.

The readers of all file formats use it. A `MarkedCell` records that a cell is invisible, is struck out or had a footnote
mark. A `ScaledCell` records that a number format shows it in thousands or millions.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import groupby
from typing import Final

from saanphaen.workflows.imports.readers.errors import SizeLimit, too_large
from saanphaen.workflows.imports.readers.formats.format_codes import NumberFormat
from saanphaen.workflows.imports.readers.formats.number_formats import DisplayKind, to_displayed_value
from saanphaen.workflows.imports.readers.sheets import (
    MAX_CELLS,
    MarkedCell,
    MarkKind,
    ScaledCell,
    SheetRow,
    ThreeDecimals,
    Value,
    rescaled,
)

_SUPERSCRIPT: Final = str.maketrans("0123456789-", "⁰¹²³⁴⁵⁶⁷⁸⁹⁻")
_FOOTNOTE: Final = re.compile(r"(?:[(\[/]?(?:\d{1,2}+|[a-zก-ฮ](?![a-zก-๙])|[*†‡]++)[)\]/.]?[, ]*+){1,4}", re.IGNORECASE)
STATUS_MARK: Final = r"(?:\*++|\d/|[pe])"
"""After a figure or a year, these footnote marks can say that a statistic is provisional."""
_FIGURE: Final = re.compile(r"^-?\d[\d,.]*+ ?$|(?<![\d/-])2[05]\d\d ?$")
_EXPONENT: Final = re.compile(r"-?\d{1,2}")
_LENGTH_UNIT: Final = re.compile(r"(?:(?<![a-z])(?:[kcm]?m|ft)|(?<![ก-๏])[กซม]?ม\.?|เมตร)$", re.IGNORECASE)
_POWER_OF_TEN: Final = re.compile(r"[x×*(] ?10$")
SUPERSCRIPT_CONTEXT_LENGTH: Final = 8  # the number of characters before a superscript that decide its meaning
_MAX_MARKS: Final = 2 * MAX_CELLS  # A cell can be both invisible and struck out.


@dataclass(frozen=True, slots=True, kw_only=True)
class Font:
    """The formatting that changes what text means. Subscripts do not: PM2.5 is the same either way."""

    is_struck: bool = False
    is_superscript: bool = False
    is_invisible: bool = False


PLAIN: Final = Font()
WHITE: Final = "#ffffff"
"""The background of a cell without a fill."""
FontRun = tuple[str, Font]


def is_exponent(before: str, raised: str) -> bool:
    """Return whether superscript digits belong to the text before them, as in m² and ×10⁶."""
    before = before[-SUPERSCRIPT_CONTEXT_LENGTH:]
    if raised in ("2", "3") and _LENGTH_UNIT.search(before):
        return True
    return bool(_EXPONENT.fullmatch(raised) and (raised[0] == "-" or _POWER_OF_TEN.search(before)))


def visible_text(runs: Iterable[FontRun]) -> tuple[str, list[MarkKind]]:
    """Return a cell's text without invisible, struck-out and footnote parts, and the kinds of mark found.

    A cell that is invisible or struck out as a whole keeps its text, because the user can choose to read it.
    """
    remaining = list(runs)
    kinds = list[MarkKind]()
    if all(font is PLAIN for _text, font in remaining):
        return "".join([text for text, _font in remaining]), []
    for attribute, whole, part in (
        ("is_invisible", MarkKind.INVISIBLE, MarkKind.INVISIBLE_PART),
        ("is_struck", MarkKind.STRUCK, MarkKind.STRUCK_PART),
    ):
        states = {getattr(font, attribute) for text, font in remaining if text.strip()}
        if states == {True}:
            kinds.append(whole)
        elif True in states:
            kinds.append(part)
            remaining = [(text, font) for text, font in remaining if not (getattr(font, attribute) and text.strip())]
    groups = [
        ("".join(text for text, _font in group), is_raised)
        for is_raised, group in groupby(remaining, lambda run: run[1].is_superscript)
    ]
    pieces: list[str] = []
    for text, is_raised in groups:
        before = pieces[-1] if pieces else ""
        if not is_raised or len(groups) == 1:
            pieces.append(text)
        elif not pieces and not text.strip().isdecimal() and not _FIGURE.match(groups[1][0].strip()):
            pieces.append(f"{text.strip()} ")  # The cell is the footnote itself.
        elif len(pieces) == len(groups) - 1 and _FIGURE.search(before) and re.fullmatch(STATUS_MARK, text.strip()):
            pieces.append(f" {text.strip()}")
        else:
            pieces.append(_superscript(before, text))
        if text.strip() and not pieces[-1].strip() and MarkKind.FOOTNOTE not in kinds:
            kinds.append(MarkKind.FOOTNOTE)
    text = "".join(pieces)
    return text.strip() if kinds else text, kinds


def _superscript(before: str, text: str) -> str:
    """Convert superscript text. Exponents and degree signs are kept, and footnote marks are dropped."""
    mark = text.strip()
    if is_exponent(before, mark):
        return text.translate(_SUPERSCRIPT)
    if mark == "o":  # typed as a degree sign
        return text.replace("o", "°")
    if not _FOOTNOTE.fullmatch(mark):
        return f" {text}" if mark[:1].isdigit() else text
    return " " if text != mark else ""


class Formatting:
    """Converts one sheet's cells to values, and collects `Sheet.marks` and `Sheet.scales` while doing so."""

    def __init__(self, *, since_1904: bool = False) -> None:
        self.marks: list[MarkedCell] = []
        self.scales: list[ScaledCell] = []
        self._since_1904 = since_1904
        self._bold: dict[int, int] = {}  # the length of the longest bold text, by row

    def record_bold(self, row: int, value: Value) -> None:
        """Record a cell whose font is bold."""
        if isinstance(value, str):
            self._bold[row] = max(len(value), self._bold.get(row, 0))

    def bold_rows(self, rows: Iterable[SheetRow]) -> frozenset[int]:
        """Return the numbers of the rows whose longest text is bold."""
        return frozenset(
            row.number
            for row in rows
            if (longest := self._bold.get(row.number))
            and all(len(value) <= longest for value in row.values if isinstance(value, str))
        )

    def text(self, row: int, column: int, runs: Iterable[FontRun]) -> str:
        """Return the value of a text cell."""
        text, kinds = visible_text(runs)
        for kind in kinds:
            self._mark(row, column, kind)
        return text

    def number(self, row: int, column: int, number: float, code: NumberFormat, font: Font = PLAIN) -> Value:
        """Return the value of a numeric cell. It keeps the decimals that the format rounds away."""
        section = code.section_for(number)
        if font is not PLAIN:
            self.record_font(row, column, font)
        if section.literal == "" and number:
            self._mark(row, column, MarkKind.INVISIBLE)
        elif section.literal and (number or any(map(str.isalpha, section.literal))):
            return section.literal
        if section.mask and (masked := _masked(number, section.mask)):
            return masked
        if section.divisor > 1 or section.unit > 1:
            is_printed = section.unit > 1
            self.scales.append(ScaledCell(row, column, section.unit if is_printed else section.divisor, is_printed))
            number = rescaled(number, 1, section.divisor)
        elif section.has_three_decimals and section.display_kind is DisplayKind.NUMBER:
            return ThreeDecimals(number)
        return to_displayed_value(number, section.display_kind, since_1904=self._since_1904)

    def record_font(self, row: int, column: int, font: Font) -> None:
        """Record the font of a non-empty cell that is neither text nor a number."""
        if font.is_invisible:
            self._mark(row, column, MarkKind.INVISIBLE)
        if font.is_struck:
            self._mark(row, column, MarkKind.STRUCK)

    def _mark(self, row: int, column: int, kind: MarkKind) -> None:
        if len(self.marks) >= _MAX_MARKS:
            raise too_large(SizeLimit.CELLS)
        self.marks.append(MarkedCell(row, column, kind))


def _masked(number: float, mask: str) -> str | None:
    """Return a whole number with the leading zeros and separators of a mask, if they change how it looks."""
    width = mask.count("0") + mask.count("#")
    if not 0 <= number < 10**width or number != int(number):
        return None
    digits = iter(str(int(number)).zfill(width))
    text = "".join(next(digits) if character in "0#" else character for character in mask)
    return None if text == str(int(number)) else text
