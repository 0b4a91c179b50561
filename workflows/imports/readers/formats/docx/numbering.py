"""The numbers that Word puts before paragraphs: they stand in no text, and are counted here as Word counts them."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Final, NamedTuple

from workflows.core.richtext.blocks import Block, BlockKind, NumberFormat
from workflows.core.richtext.numbering import BULLETS, format_number
from workflows.core.richtext.validation import MAX_PATTERN
from workflows.core.thai import tidy
from workflows.imports.readers.formats.docx.elements import NONE, Element
from workflows.imports.readers.formats.docx.styles import LEVELS, Styles
from workflows.imports.readers.formats.docx.symbols import in_font

_FORMATS: Final = {
    "thaiNumbers": NumberFormat.THAI_DIGITS,
    "thaiCounting": NumberFormat.THAI_DIGITS,
    "thaiLetters": NumberFormat.THAI_LETTERS,
    "lowerLetter": NumberFormat.LOWER_LETTERS,
    "upperLetter": NumberFormat.UPPER_LETTERS,
    "lowerRoman": NumberFormat.LOWER_ROMAN,
    "upperRoman": NumberFormat.UPPER_ROMAN,
}
_KEPT_FORMATS: Final = {*_FORMATS, "", "none", "decimal", "decimalZero"} - {"thaiCounting"}
_KEPT_BULLETS: Final = frozenset("•-–*✓✗☐☑☒")
"""Other bullets are ornaments that the book's font may lack."""
_LARGEST_NUMBER: Final = 99_999
_INDENT_STEP: Final = 150


class Item(NamedTuple):
    """A list item. A bullet has no label."""

    label: str
    form: Block
    list_id: str
    indent: Element
    has_lost_format: bool = False


class Nesting:
    """Finds the levels of adjacent items. People often nest a separate list only by indenting it."""

    def __init__(self, *, by_indent: bool) -> None:
        self._by_indent = by_indent
        self._open: list[tuple[str, int, int]] = []  # the list, indent and level of each item above

    def form_of(self, item: Item | None, indent: Element) -> Block:
        """Return the block of the next paragraph, without its text."""
        if item is None:
            self._open.clear()
            return Block()
        left = next((n for one in (indent, item.indent) if (n := one.number("left") or one.number("start"))), 0)
        self._open = [one for one in self._open if one[1] + _INDENT_STEP < left]
        form, level = item.form, item.form.level
        if self._by_indent and any(one[0] != item.list_id for one in self._open):
            level = max(level, min(self._open[-1][2] + 1, LEVELS - 1))
        self._open = [*self._open[-LEVELS:], (item.list_id, left, level)]
        pattern = re.sub("%([1-9])", lambda n: f"%{min(int(n[1]) + level - form.level, level + 1)}", form.pattern)
        return replace(form, level=level, pattern="" if pattern == BULLETS[level % 2] else pattern)


class Numbering:
    """The lists of one document, while its paragraphs are read in their order."""

    def __init__(self, part: Element, styles: Styles) -> None:
        self._styles = styles
        self._kinds = {one.said("abstractNumId"): one for one in part.parts if one.name == "abstractNum"}
        self._lists = {one.said("numId"): one for one in part.parts if one.name == "num"}
        self._levels: dict[str, tuple[str, dict[int | None, Element]]] = {}
        self._counts: dict[str, dict[int, int]] = {}  # lists of one kind count on
        self._restarts: dict[tuple[str, int | None], int] = {}

    def next_item(self, own: Element, style: str) -> Item | None:
        """Count a paragraph by its `numPr` and its style; returns None if it is in no list."""
        inherited = self._styles[style].paragraph.get("numPr", NONE)
        key = (own["numId"] or inherited["numId"]).said()
        if key not in self._lists:
            return None
        kind, levels = self._levels_of(key)
        of_style = (at for at, one in levels.items() if style and one["pStyle"].said() == style)
        depth = own["ilvl"].number() if own["ilvl"] else next(of_style, inherited["ilvl"].number() or 0)
        if depth is None or depth not in levels:
            return None
        before = self._counts.get(kind, {}).items()
        counts = self._counts[kind] = {
            at: n for at, n in before if depth >= _restarting_levels(levels.get(at, NONE), at)
        }
        for at in range(depth):
            counts.setdefault(at, _start(levels.get(at, NONE)))
        following = counts[depth] + 1 if depth in counts else _start(levels[depth])
        counts[depth] = self._restarts.pop((key, depth), following)
        level = levels[depth]
        pattern, indent = tidy(level["lvlText"].said()[:MAX_PATTERN]), level["pPr"]["ind"]
        if level["numFmt"].said() == "bullet":
            sign = in_font(level["lvlText"].said()[:1], level["rPr"]["rFonts"])
            return Item(
                "", Block(kind=BlockKind.BULLET, level=depth, pattern=sign * (sign in _KEPT_BULLETS)), key, indent
            )

        def way(at: int) -> str:
            name = next((one.said() for one in levels.get(at, NONE).within(("numFmt",))), "")
            return "decimal" if level["isLgl"].is_on and name != "thaiNumbers" else name

        label = tidy(re.sub("%([1-9])", lambda n: _spelt(counts.get(int(n[1]) - 1, 1), way(int(n[1]) - 1)), pattern))
        form = Block(
            kind=BlockKind.NUMBERED, level=depth, pattern=pattern, start=counts[depth],
            number_format=_FORMATS.get(way(depth), NumberFormat.DECIMAL),
        )  # fmt: skip
        fits = counts[depth] <= _LARGEST_NUMBER and max(len(label), len(pattern)) < MAX_PATTERN
        return Item(label, form if fits else Block(), key, indent, way(depth) not in _KEPT_FORMATS) if label else None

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


def _restarting_levels(level: Element, depth: int) -> int:
    """Return how many of the top levels restart a level. By default, all levels above it do."""
    chosen = level["lvlRestart"].number()
    return depth if chosen is None else min(chosen, depth)


def _start(level: Element) -> int:
    start = level["start"].number()
    return 1 if start is None else start


def _spelt(number: int, way: str) -> str:
    if way in {"none", "decimalZero"}:
        return "" if way == "none" else f"{number:02}"
    return format_number(number, _FORMATS.get(way, NumberFormat.DECIMAL))
