"""The styles of a document: what a paragraph or a run is, by itself or by the styles that it stands on."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from workflows.core.thai import canonical
from workflows.imports.readers.formats.docx.elements import NONE, Element

LEVELS: Final = 9
_LONGEST_CHAIN: Final = 20
_LATIN_FONTS: Final = ("ascii", "hAnsi", "asciiTheme")
_HEADING: Final = re.compile(r"(?:heading|หัวเรื่อง|หัวข้อ) ?([1-9])")
_CONTENTS: Final = re.compile(r"(?:toc|contents|สารบัญ) ?(?:\d|heading)|table ?of ?figures|หัวเรื่องสารบัญ")

Settings = dict[str, Element]
"""By their names."""


@dataclass(frozen=True, slots=True)
class Style:
    """A style with all that it inherits."""

    paragraph: Settings
    run: Settings
    level: int = 0  # of the heading that its name makes it
    is_contents: bool = False
    name: str = ""


class Styles:
    """By their ids, which are in the language of the Word that wrote them; their names are English."""

    def __init__(self, part: Element) -> None:
        self._styles = {one.said("styleId"): one for one in part.parts if one.name == "style"}
        self._known: dict[str, Style] = {}
        self.usual_run = settings(part["docDefaults"]["rPrDefault"]["rPr"])
        usual = (key for key, one in self._styles.items() if one.said("type") == "paragraph" and one.said("default"))
        self.usual = next(usual, "")

    def __getitem__(self, key: str) -> Style:
        if key not in self._known:
            self._known[key] = self._made(key)
        return self._known[key]

    def _made(self, key: str) -> Style:
        chain = [self._styles.get(key, NONE)]
        while len(chain) < _LONGEST_CHAIN and (above := self._styles.get(chain[-1]["basedOn"].said())):
            chain.append(above)
        names = [canonical(one["name"].said() or key).lower() for one in chain]
        level = next((int(found[1]) for name in names if (found := _HEADING.fullmatch(name))), 0)
        is_contents = _CONTENTS.fullmatch(names[0]) is not None
        numbering = Element("numPr", {})  # a style may name only its level and inherit the list
        numbering.parts = [part for one in chain for part in one["pPr"]["numPr"].parts]
        paragraph = _inherited(chain, "pPr") | {"numPr": numbering}
        return Style(paragraph, _inherited(chain, "rPr"), level, is_contents, names[0])


def settings(element: Element) -> Settings:
    """Return what the properties of a paragraph or a run say. A font for Thai text alone leaves the Latin font."""
    return {one.name: one for one in element.parts if one.name != "rFonts" or any(map(one.said, _LATIN_FONTS))}


def _inherited(chain: Sequence[Element], name: str) -> Settings:
    return {key: one for style in reversed(chain) for key, one in settings(style[name]).items()}
