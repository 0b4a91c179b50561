"""The cell, text and number styles of a LibreOffice workbook."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Final

from workflows.files.watching import Attributes
from workflows.lists.formats.format_codes import (
    GENERAL,
    MAX_FACTOR,
    Condition,
    NumberFormat,
    Section,
    parse_condition,
    printed_unit,
)
from workflows.lists.formats.formatting import PLAIN, WHITE, Font
from workflows.lists.formats.number_formats import Shows
from workflows.lists.formats.zip_archives import LocalNames

_NUMBER_STYLES: Final = frozenset({"number-style", "currency-style", "percentage-style", "text-style"})
_PROPERTIES: Final = frozenset(
    f"{of}-properties" for of in ("text", "table", "table-cell", "table-row", "table-column")
)
_MAX_PARENTS: Final = 20
_MAX_CONDITIONS: Final = 3
_MAX_DIGITS: Final = 20
_MAX_TEXT: Final = 255
PERCENT: Final = NumberFormat((Section(shows=Shows.PERCENT),))


@dataclass(slots=True)
class _NumberStyle:
    kind: str
    text: str = ""
    shows_value: bool = False
    divisor: int = 1
    digits: int = 0
    conditions: list[tuple[Condition | None, str]] = field(default_factory=list)

    def read(self, element: str, attributes: Attributes) -> None:
        if element in ("number", "scientific-number", "fraction", "text-content"):
            self.shows_value = True
            self.divisor = _whole(attributes.get("display-factor", ""), MAX_FACTOR)
            if attributes.get("decimal-places", "0") == "0" and attributes.get("grouping") != "true":
                self.digits = _whole(attributes.get("min-integer-digits", ""), _MAX_DIGITS)
        elif element == "map" and len(self.conditions) < _MAX_CONDITIONS:
            comparison = attributes.get("condition", "").removeprefix("value()").replace("!=", "<>")
            self.conditions.append((parse_condition(f"[{comparison}]"), attributes.get("apply-style-name", "")))

    def section(self, condition: Condition | None) -> Section:
        text = self.text.strip()
        return Section(
            shows=Shows.PERCENT if self.kind == "percentage-style" else Shows.NUMBER,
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
        self._numbers: dict[str, _NumberStyle] = {}
        self._style: dict[str, str] | None = None
        self._number: _NumberStyle | None = None
        self._fonts: dict[tuple[str, ...], Font] = {}
        self._formats: dict[str, NumberFormat] = {}

    def start(self, name: str, qualified: Attributes) -> None:
        """Start an element."""
        element, attributes = self._names[name], {self._names[key]: value for key, value in qualified.items()}
        if element == "style" and attributes.get("family") != "graphic":
            self._style = self._styles[attributes.get("name", "")] = attributes
        elif element in _NUMBER_STYLES:
            self._number = self._numbers[attributes.get("name", "")] = _NumberStyle(element)
        elif self._number is not None:
            self._number.read(element, attributes)
        elif self._style is not None and (element in _PROPERTIES or element == "map"):
            if "color" in attributes:
                attributes.setdefault("use-window-font-color", "false")
            if "text-line-through-type" in attributes:  # LibreOffice writes only this for text that came from Excel.
                attributes.setdefault("text-line-through-style", attributes["text-line-through-type"])
            self._style.update(attributes)

    def end(self, name: str) -> None:
        """End an element."""
        if self._names[name] == "style" or self._names[name] in _NUMBER_STYLES:
            self._style = self._number = None

    def text(self, piece: str) -> None:
        """Add character data."""
        if self._number is not None:
            self._number.text = (self._number.text + piece)[:_MAX_TEXT]

    def hides(self, name: str) -> bool:
        """Tell whether the style of a sheet, row or column hides it or gives it no size."""
        size = self._property("row-height", name) or self._property("column-width", name)
        return self._property("display", name) == "false" or size.lstrip("0.").isalpha()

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
            style = self._numbers.get(self._property("data-style-name", name))
            self._formats[name] = GENERAL if style is None else self._format(style)
        return self._formats[name]

    def _format(self, style: _NumberStyle) -> NumberFormat:
        sections = [self._numbers[name].section(when) for when, name in style.conditions if name in self._numbers]
        own = style.section(None)
        return NumberFormat((*sections, own), hides_text=style.kind == "text-style" and own.literal == "")

    def _property(self, key: str, *names: str) -> str:
        for name in reversed(names):
            style = self._styles.get(name)
            for _ in range(_MAX_PARENTS):
                if style is None:
                    break
                if key in style:
                    return style[key]
                style = self._styles.get(style.get("parent-style-name", ""))
        return ""


def _whole(text: str, limit: int) -> int:
    try:
        return min(max(int(float(text)), 1), limit)
    except (ValueError, OverflowError):
        return 1
