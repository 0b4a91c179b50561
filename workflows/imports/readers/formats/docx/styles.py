"""Resolves the paragraph and run styles of a document, including the properties that they inherit."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.formats.docx.elements import MISSING_ELEMENT, XmlElement

# Word has nine levels of headings and of lists.
WORD_LEVEL_COUNT: Final = 9
_MAX_INHERITANCE_DEPTH: Final = 20
_LATIN_FONTS: Final = ("ascii", "hAnsi", "asciiTheme")
_HEADING: Final = re.compile(r"(?:heading|หัวเรื่อง|หัวข้อ) ?([1-9])")
_CONTENTS: Final = re.compile(r"(?:toc|contents|สารบัญ) ?(?:\d|heading)|table ?of ?figures|หัวเรื่องสารบัญ")

Settings = dict[str, XmlElement]
"""The property elements of a paragraph or a run, by name."""


@dataclass(frozen=True, slots=True)
class ResolvedWordStyle:
    """A style with all that it inherits."""

    paragraph: Settings
    run: Settings
    level: int = 0  # the heading level that the style's name implies
    # Whether the style belongs to a table of contents.
    is_contents: bool = False
    name: str = ""


class Styles:
    """A document's styles by id. The ids depend on Word's language, but the names are English."""

    def __init__(self, part: XmlElement) -> None:
        self._styles = {style.attribute("styleId"): style for style in part.parts if style.name == "style"}
        self._cache: dict[str, ResolvedWordStyle] = {}
        self.default_run = properties_by_name(part["docDefaults"]["rPrDefault"]["rPr"])
        default_ids = (
            key
            for key, style in self._styles.items()
            if style.attribute("type") == "paragraph" and style.attribute("default")
        )
        self.default_id = next(default_ids, "")

    def __getitem__(self, key: str) -> ResolvedWordStyle:
        if key not in self._cache:
            self._cache[key] = self._resolve_style(key)
        return self._cache[key]

    def _resolve_style(self, key: str) -> ResolvedWordStyle:
        chain = [self._styles.get(key, MISSING_ELEMENT)]
        while len(chain) < _MAX_INHERITANCE_DEPTH and (parent := self._styles.get(chain[-1]["basedOn"].attribute())):
            chain.append(parent)
        names = [canonical(style["name"].attribute() or key).lower() for style in chain]
        level = next((int(match[1]) for name in names if (match := _HEADING.fullmatch(name))), 0)
        is_contents = _CONTENTS.fullmatch(names[0]) is not None
        numbering = XmlElement("numPr", {})  # a style may name only its level and inherit the list
        numbering.parts = [part for style in chain for part in style["pPr"]["numPr"].parts]
        paragraph = _inherited(chain, "pPr") | {"numPr": numbering}
        return ResolvedWordStyle(paragraph, _inherited(chain, "rPr"), level, is_contents, names[0])


def properties_by_name(element: XmlElement) -> Settings:
    """Return the properties of a paragraph or a run by name.

    A font that is set only for Thai text is left out, so that it does not override the Latin font.
    """
    return {
        setting.name: setting
        for setting in element.parts
        if setting.name != "rFonts" or any(map(setting.attribute, _LATIN_FONTS))
    }


def _inherited(chain: Sequence[XmlElement], name: str) -> Settings:
    return {key: setting for style in reversed(chain) for key, setting in properties_by_name(style[name]).items()}
