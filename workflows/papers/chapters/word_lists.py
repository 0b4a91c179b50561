"""Builds the numbering definitions with which Word calculates the same list labels as the editor."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Final

from workflows.papers.paragraphs import ListPosition
from workflows.papers.word import NAMESPACES, escaped
from workflows.richtext.blocks import LEVELS, NumberFormat

_FORMATS: Final = {
    NumberFormat.DECIMAL: "decimal",
    NumberFormat.THAI_DIGITS: "thaiNumbers",
    NumberFormat.THAI_LETTERS: "thaiLetters",
    NumberFormat.LOWER_LETTERS: "lowerLetter",
    NumberFormat.UPPER_LETTERS: "upperLetter",
    NumberFormat.LOWER_ROMAN: "lowerRoman",
    NumberFormat.UPPER_ROMAN: "upperRoman",
}
_STEP: Final = 480


@dataclass(slots=True)
class _List:
    id: int
    bullet: str = ""
    numbers: tuple[int, ...] = ()  # of the latest item
    starts: dict[int, int] = field(default_factory=dict)
    formats: dict[int, NumberFormat] = field(default_factory=dict)
    patterns: dict[int, str] = field(default_factory=dict)

    def continues_with(self, item: ListPosition) -> bool:
        """Return whether Word would give the item its label as the next one of this list."""
        depth = item.depth
        number = self.numbers[depth] + 1 if depth < len(self.numbers) else self.starts.get(depth, item.numbers[-1])
        return (
            (*self.numbers[:depth], number) == item.numbers
            and self.patterns.get(depth, item.pattern) == item.pattern
            and all(self.formats.get(level, one) is one for level, one in enumerate(item.formats))
        )

    def add(self, item: ListPosition) -> None:
        self.numbers, self.starts = item.numbers, dict(enumerate(item.numbers)) | self.starts
        self.formats.update(enumerate(item.formats))
        self.patterns[item.depth] = item.pattern

    def level(self, depth: int) -> str:
        kind = "bullet" if self.bullet else _FORMATS[self.formats.get(depth, NumberFormat.DECIMAL)]
        pattern = self.patterns.get(depth, f"%{depth + 1}.")
        label = self.bullet or re.sub("%([1-9])", lambda found: f"%{min(int(found[1]), depth + 1)}", pattern)
        return (
            f'<w:lvl w:ilvl="{depth}"><w:start w:val="{self.starts.get(depth, 1)}"/><w:numFmt w:val="{kind}"/>'
            f'<w:lvlText w:val="{escaped(label)}"/><w:lvlJc w:val="left"/>'
            f'<w:pPr><w:ind w:left="{_STEP * (depth + 2)}" w:hanging="{_STEP}"/></w:pPr></w:lvl>'
        )


class WordLists:
    """Collects the lists of one document, whose items must be added in reading order."""

    def __init__(self) -> None:
        self._lists: list[_List] = []
        self._bullets: dict[str, _List] = {}
        self._latest: dict[bool, _List] = {}

    def add(self, item: ListPosition, *, in_cell: bool) -> str:
        """Return the numbering properties of an item's paragraph."""
        if item.numbers:
            own = self._latest.get(in_cell)
            if own is None or not own.continues_with(item):
                own = self._latest[in_cell] = self._new()
            own.add(item)
        else:
            own = self._bullets[item.pattern] = self._bullets.get(item.pattern) or self._new(item.pattern)
        return f'<w:numPr><w:ilvl w:val="{item.depth}"/><w:numId w:val="{own.id}"/></w:numPr>'

    def xml(self) -> str:
        """Return numbering.xml."""
        definitions = "".join(
            f'<w:abstractNum w:abstractNumId="{one.id}"><w:nsid w:val="{one.id:08X}"/>'
            f'<w:multiLevelType w:val="multilevel"/>{"".join(map(one.level, LEVELS))}</w:abstractNum>'
            for one in self._lists
        )
        uses = "".join(f'<w:num w:numId="{one.id}"><w:abstractNumId w:val="{one.id}"/></w:num>' for one in self._lists)
        return f"<w:numbering {NAMESPACES}>{definitions}{uses}</w:numbering>"

    def _new(self, bullet: str = "") -> _List:
        self._lists.append(_List(len(self._lists) + 1, bullet))
        return self._lists[-1]
