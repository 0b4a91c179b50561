"""Writes SVG elements. Every text and attribute of a chart is escaped here."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import lru_cache
from html import escape
from typing import Final, Literal

from saanphaen.workflows.core.files.xml_characters import INVALID_IN_XML

# The names of the theme's CSS colours: background, text, secondary text, rules, borders, accent, and five statuses.
Colour = Literal["surface", "ink", "muted", "line", "edge", "brand", "due", "late", "done", "partly", "declined"]

FONT_SIZE: Final = 14
PRINT_COLOURS: Final[Mapping[str, str]] = {
    "surface": "#ffffff",
    "ink": "#1c2829",
    "muted": "#526164",
    "line": "#d9dfdc",
    "edge": "#7d8a8b",
    "brand": "#0f5c62",
    "due": "#7a4a00",
    "late": "#a1211b",
    "done": "#1c6236",
    "partly": "#1f4b99",
    "declined": "#86245f",
}
"""The light theme of tokens.css, for drawings outside a page."""

_AS_ONE_LINE: Final = str.maketrans("\t\r\n", "   ")


def theme_colour(colour: Colour) -> str:
    """Return a colour that follows the theme of the page."""
    return f"var(--sp-{colour})"


def with_print_colours(markup: str) -> str:
    """Replace the theme's colours with fixed ones."""
    return re.sub(r'(fill|stroke)="var\(--sp-(\w+)\)"', lambda match: f'{match[1]}="{PRINT_COLOURS[match[2]]}"', markup)


def element(name: str, *children: str, **attributes: str | float | None) -> str:
    """Return an element around finished markup. `stroke_width` becomes `stroke-width`, and None is left out."""
    attribute_markup = "".join(map(_attribute, attributes, attributes.values()))
    return f"<{name}{attribute_markup}>{''.join(children)}</{name}>" if children else f"<{name}{attribute_markup}/>"


def text(content: str, x: float, y: float, colour: Colour = "ink", **attributes: str | float | None) -> str:
    """Return a line of text whose baseline is at `y`."""
    return element("text", _escaped(content), x=x, y=y, fill=theme_colour(colour), **attributes)


def tooltip(content: str) -> str:
    """Return the text that a browser shows over the enclosing element."""
    return element("title", _escaped(content))


def canvas(width: float, height: float, *children: str, **attributes: str | float | None) -> str:
    """Return a drawing that scales with its box."""
    box = f"0 0 {width:g} {height:g}"
    return element("svg", *children, viewBox=box, width=width, height=height, font_size=FONT_SIZE, **attributes)


def swatch(*children: str) -> str:
    """Return the symbol of a legend entry, 28 by 16 units."""
    return canvas(28, 16, *children, aria_hidden="true")


@lru_cache(maxsize=4096, typed=True)  # Most attributes repeat within a drawing.
def _attribute(key: str, value: str | float | None) -> str:
    return "" if value is None else f' {key.rstrip("_").replace("_", "-")}="{_escaped(value)}"'


def _escaped(value: object) -> str:
    if isinstance(value, float):
        return f"{round(value, 2):g}"
    return escape(INVALID_IN_XML.sub(" ", str(value)).translate(_AS_ONE_LINE))
