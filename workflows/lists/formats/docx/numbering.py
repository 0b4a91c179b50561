"""The numbers that Word puts before paragraphs: they stand in no text, and are counted here as Word counts them."""

from __future__ import annotations

import re
from string import ascii_lowercase
from typing import Final

from workflows.lists.formats.docx.elements import NONE, Element
from workflows.lists.formats.docx.styles import LEVELS, Styles

_THAI_DIGITS: Final = str.maketrans("0123456789", "๐๑๒๓๔๕๖๗๘๙")
_LETTERS: Final = {
    "thaiLetters": "กขคงจฉชซฌญฎฏฐฑฒณดตถทธนบปผฝพฟภมยรลวศษสหฬอฮ",
    "lowerLetter": ascii_lowercase,
    "upperLetter": ascii_lowercase.upper(),
}
_ONES: Final = ("", "i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix")
_MOST_SPELT: Final = 40
_LONGEST_PATTERN: Final = 100


class Numbering:
    """The lists of one document, while its paragraphs are read in their order."""

    def __init__(self, part: Element, styles: Styles) -> None:
        self._styles = styles
        self._kinds = {one.said("abstractNumId"): one for one in part.parts if one.name == "abstractNum"}
        self._lists = {one.said("numId"): one for one in part.parts if one.name == "num"}
        self._levels: dict[str, tuple[str, dict[int | None, Element]]] = {}
        self._counts: dict[str, dict[int, int]] = {}  # lists of one kind count on
        self._restarts: dict[tuple[str, int | None], int] = {}

    def next_label(self, own: Element, style: str) -> str | None:
        """Count a paragraph by its `numPr` and its style; returns its number, "" of a bullet, None of no item."""
        inherited = self._styles[style].paragraph.get("numPr", NONE)
        key = (own["numId"] or inherited["numId"]).said()
        if key not in self._lists:
            return None
        kind, levels = self._levels_of(key)
        of_style = (at for at, one in levels.items() if style and one["pStyle"].said() == style)
        depth = (own["ilvl"] or inherited["ilvl"]).number() if own["ilvl"] or inherited["ilvl"] else next(of_style, 0)
        if depth is None or depth not in levels:
            return None
        counts = self._counts[kind] = {at: n for at, n in self._counts.get(kind, {}).items() if at <= depth}
        for at in range(depth):
            counts.setdefault(at, _start(levels.get(at, NONE)))
        following = counts[depth] + 1 if depth in counts else _start(levels[depth])
        counts[depth] = self._restarts.pop((key, depth), following)
        if levels[depth]["numFmt"].said() == "bullet":
            return ""

        def spelt(found: re.Match[str]) -> str:
            at = int(found[1]) - 1
            way = "decimal" if levels[depth]["isLgl"].is_on else levels.get(at, NONE)["numFmt"].said()
            return _spelt(counts.get(at, 1), way)

        return re.sub(r"%([1-9])", spelt, levels[depth]["lvlText"].said()[:_LONGEST_PATTERN]).strip() or None

    def _levels_of(self, key: str) -> tuple[str, dict[int | None, Element]]:
        if key not in self._levels:
            kind = self._lists[key]["abstractNumId"].said()
            if linked := self._kinds.get(kind, NONE)["numStyleLink"].said():
                other = self._styles[linked].paragraph.get("numPr", NONE)["numId"].said()
                kind = self._lists.get(other, NONE)["abstractNumId"].said()
            levels = {one.number("ilvl"): one for one in self._kinds.get(kind, NONE).parts if one.name == "lvl"}
            for own in self._lists[key].within(("lvlOverride",)):
                levels |= {own.number("ilvl"): own["lvl"]} if own["lvl"] else {}
                if (start := own["startOverride"].number()) is not None:
                    self._restarts[key, own.number("ilvl")] = start
            self._levels[key] = kind, {at: one for at, one in levels.items() if at in range(LEVELS)}
        return self._levels[key]


def _start(level: Element) -> int:
    start = level["start"].number()
    return 1 if start is None else start


def _spelt(number: int, way: str) -> str:
    if way in _LETTERS and 0 < number < _MOST_SPELT:
        times, letter = divmod(number - 1, len(_LETTERS[way]))
        return _LETTERS[way][letter] * (times + 1)
    if way.endswith("Roman") and 0 < number < _MOST_SPELT:
        roman = "x" * (number // 10) + _ONES[number % 10]
        return roman.upper() if way == "upperRoman" else roman
    digits = "" if way == "none" else f"{number:02}" if way == "decimalZero" else str(number)
    return digits.translate(_THAI_DIGITS) if way.startswith("thai") else digits
