"""Calculates the automatic numbers of paragraphs as Word does, because the document's text omits them.

In a numbering pattern, `%1` to `%9` stand for the counters of the list levels.
"""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Final, NamedTuple

from saanphaen.workflows.core.richtext.blocks import Block, BlockKind, NumberFormat
from saanphaen.workflows.core.richtext.numbering import BULLETS, format_number
from saanphaen.workflows.core.richtext.validation import MAX_PATTERN_LENGTH
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.formats.docx.elements import MISSING_ELEMENT, XmlElement
from saanphaen.workflows.imports.readers.formats.docx.styles import WORD_LEVEL_COUNT, Styles
from saanphaen.workflows.imports.readers.formats.docx.symbols import decode_symbol_font

_FORMATS: Final = {
    "thaiNumbers": NumberFormat.THAI_DIGITS,
    "thaiCounting": NumberFormat.THAI_DIGITS,
    "thaiLetters": NumberFormat.THAI_LETTERS,
    "lowerLetter": NumberFormat.LOWER_LETTERS,
    "upperLetter": NumberFormat.UPPER_LETTERS,
    "lowerRoman": NumberFormat.LOWER_ROMAN,
    "upperRoman": NumberFormat.UPPER_ROMAN,
}
_PRESERVED_FORMATS: Final = {*_FORMATS, "", "none", "decimal", "decimalZero"} - {"thaiCounting"}
_PRESERVED_BULLETS: Final = frozenset("•-–*✓✗☐☑☒")
"""Other bullets are ornaments that the font of a printed plan may lack."""
_MAX_NUMBER: Final = 99_999
# The further indent, in twentieths of a point, beyond which an item counts as nested.
_INDENT_STEP: Final = 150


class WordListItem(NamedTuple):
    """A list item. A bullet has no label."""

    label: str
    # The item's level and numbering, as a rich-text block without text.
    form: Block
    list_id: str
    indent: XmlElement
    has_lost_format: bool = False


class Nesting:
    """Finds the levels of adjacent items. People often nest a separate list only by indenting it."""

    def __init__(self, *, by_indent: bool) -> None:
        self._by_indent = by_indent
        self._open: list[tuple[str, int, int]] = []  # the list, indent and level of each item above

    def block_for(self, item: WordListItem | None, indent: XmlElement) -> Block:
        """Return the block of the next paragraph, without its text."""
        if item is None:
            self._open.clear()
            return Block()
        indents = (element.number("left") or element.number("start") for element in (indent, item.indent))
        left = next((twips for twips in indents if twips), 0)
        self._open = [parent for parent in self._open if parent[1] + _INDENT_STEP < left]
        block = item.form
        level = item.form.level
        if self._by_indent and any(parent[0] != item.list_id for parent in self._open):
            level = max(level, min(self._open[-1][2] + 1, WORD_LEVEL_COUNT - 1))
        self._open = [*self._open[-WORD_LEVEL_COUNT:], (item.list_id, left, level)]
        pattern = re.sub(
            "%([1-9])", lambda match: f"%{min(int(match[1]) + level - block.level, level + 1)}", block.pattern
        )
        return replace(block, level=level, pattern="" if pattern == BULLETS[level % 2] else pattern)


class Numbering:
    """Tracks the counters of a document's lists. The paragraphs must be passed in document order."""

    def __init__(self, part: XmlElement, styles: Styles) -> None:
        self._styles = styles
        self._definitions = {
            element.attribute("abstractNumId"): element for element in part.parts if element.name == "abstractNum"
        }
        self._lists = {element.attribute("numId"): element for element in part.parts if element.name == "num"}
        self._levels: dict[str, tuple[str, dict[int | None, XmlElement]]] = {}
        self._counts: dict[str, dict[int, int]] = {}  # Lists with the same definition share their counters.
        self._restarts: dict[tuple[str, int | None], int] = {}

    def next_item(self, properties: XmlElement, style: str) -> WordListItem | None:
        """Count a paragraph by its `numPr` and its style. Return its list item, or None if it is in no list."""
        inherited = self._styles[style].paragraph.get("numPr", MISSING_ELEMENT)
        list_id = (properties["numId"] or inherited["numId"]).attribute()
        if list_id not in self._lists:
            return None
        definition_id, levels = self._levels_of(list_id)
        style_depths = (index for index, element in levels.items() if style and element["pStyle"].attribute() == style)
        depth = (
            properties["ilvl"].number() if properties["ilvl"] else next(style_depths, inherited["ilvl"].number() or 0)
        )
        if depth is None or depth not in levels:
            return None
        before = self._counts.get(definition_id, {}).items()
        counts = self._counts[definition_id] = {
            index: count
            for index, count in before
            if depth >= _restarting_levels(levels.get(index, MISSING_ELEMENT), index)
        }
        for index in range(depth):
            counts.setdefault(index, _start(levels.get(index, MISSING_ELEMENT)))
        following = counts[depth] + 1 if depth in counts else _start(levels[depth])
        counts[depth] = self._restarts.pop((list_id, depth), following)
        level = levels[depth]
        pattern = tidy(level["lvlText"].attribute()[:MAX_PATTERN_LENGTH])
        indent = level["pPr"]["ind"]
        if level["numFmt"].attribute() == "bullet":
            bullet = decode_symbol_font(level["lvlText"].attribute()[:1], level["rPr"]["rFonts"])
            bullet_block = Block(
                kind=BlockKind.BULLET, level=depth, pattern=bullet if bullet in _PRESERVED_BULLETS else ""
            )
            return WordListItem(label="", form=bullet_block, list_id=list_id, indent=indent)

        def format_at(at: int) -> str:
            name = next(
                (element.attribute() for element in levels.get(at, MISSING_ELEMENT).find_descendants(("numFmt",))), ""
            )
            return "decimal" if level["isLgl"].is_on and name != "thaiNumbers" else name

        label = tidy(
            re.sub(
                "%([1-9])",
                lambda match: _format_counter(counts.get(int(match[1]) - 1, 1), format_at(int(match[1]) - 1)),
                pattern,
            )
        )
        block = Block(
            kind=BlockKind.NUMBERED,
            level=depth,
            pattern=pattern,
            start=counts[depth],
            number_format=_FORMATS.get(format_at(depth), NumberFormat.DECIMAL),
        )
        fits = counts[depth] <= _MAX_NUMBER and max(len(label), len(pattern)) < MAX_PATTERN_LENGTH
        if not label:
            return None
        return WordListItem(
            label=label,
            form=block if fits else Block(),
            list_id=list_id,
            indent=indent,
            has_lost_format=format_at(depth) not in _PRESERVED_FORMATS,
        )

    def _levels_of(self, list_id: str) -> tuple[str, dict[int | None, XmlElement]]:
        """Return the id of a list's definition, and its levels by depth with the list's overrides applied."""
        if list_id not in self._levels:
            definition_id = self._lists[list_id]["abstractNumId"].attribute()
            if linked := self._definitions.get(definition_id, MISSING_ELEMENT)["numStyleLink"].attribute():
                other = self._styles[linked].paragraph.get("numPr", MISSING_ELEMENT)["numId"].attribute()
                definition_id = self._lists.get(other, MISSING_ELEMENT)["abstractNumId"].attribute()
            levels = {
                level.number("ilvl"): level
                for level in self._definitions.get(definition_id, MISSING_ELEMENT).parts
                if level.name == "lvl"
            }
            for override in self._lists[list_id].find_descendants(("lvlOverride",)):
                if override["lvl"]:
                    levels[override.number("ilvl")] = override["lvl"]
                if (start := override["startOverride"].number()) is not None:
                    self._restarts[list_id, override.number("ilvl")] = start
            self._levels[list_id] = (
                definition_id,
                {depth: level for depth, level in levels.items() if depth in range(WORD_LEVEL_COUNT)},
            )
        return self._levels[list_id]


def _restarting_levels(level: XmlElement, depth: int) -> int:
    """Return how many of the top levels restart a level. By default, all levels above it do."""
    chosen = level["lvlRestart"].number()
    return depth if chosen is None else min(chosen, depth)


def _start(level: XmlElement) -> int:
    start = level["start"].number()
    return 1 if start is None else start


def _format_counter(number: int, format_name: str) -> str:
    if format_name in {"none", "decimalZero"}:
        return "" if format_name == "none" else f"{number:02}"
    return format_number(number, _FORMATS.get(format_name, NumberFormat.DECIMAL))
