"""Calculates list labels and the numbers of tables, figures and footnotes for HTML, PDF and Word.

A book is a whole plan as one document. Its sections consist of blocks, such as paragraphs and tables. A live block is a
table or chart that is generated from current data.
"""

from __future__ import annotations

import re
import string
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace
from typing import Final, Literal, NamedTuple

from saanphaen.workflows.core.richtext.blocks import LIST_KINDS, Block, BlockKind, NumberFormat
from saanphaen.workflows.core.richtext.walk import all_blocks, has_content

CAPTION_LABELS: Final = {"table": "ตารางที่", "figure": "ภาพที่"}
BULLETS: Final = "•–"
_PLACEHOLDER: Final = re.compile("%([1-9])")
_THAI_DIGITS: Final = str.maketrans(string.digits, "๐๑๒๓๔๕๖๗๘๙")
_ALPHABETS: Final = {
    NumberFormat.THAI_LETTERS: "กขคงจฉชซฌญฎฏฐฑฒณดตถทธนบปผฝพฟภมยรลวศษสหฬอฮ",  # lists skip ฃ, ฅ and ฆ
    NumberFormat.LOWER_LETTERS: string.ascii_lowercase,
    NumberFormat.UPPER_LETTERS: string.ascii_uppercase,
}
# For each decimal digit, the indexes of its symbols in a triple such as "ivx".
_ROMAN_DIGITS: Final = ("", "0", "00", "000", "01", "1", "10", "100", "1000", "02")
_SPELLED: Final = range(1, 1000)  # other numbers are always written in digits


class ListItem(NamedTuple):
    """The label of a list item, and for a numbered one its number at each level down to its own."""

    label: str = ""
    numbers: tuple[int, ...] = ()


class Caption(NamedTuple):
    """An entry in the list of tables or figures."""

    kind: Literal["table", "figure"]
    number: int
    text: str
    # The UID of the section and the ID of the block that has the caption.
    section: str
    block: str


class Footnote(NamedTuple):
    """A numbered footnote."""

    number: int
    text: str


@dataclass(frozen=True, slots=True)
class BookNumbering:
    """The numbers of a book, by (section uid, block id). A block's footnotes are in reading order."""

    captions: dict[tuple[str, str], Caption] = field(default_factory=dict)
    footnotes: dict[tuple[str, str], list[Footnote]] = field(default_factory=dict)
    tables: list[Caption] = field(default_factory=list)
    figures: list[Caption] = field(default_factory=list)


def format_number(number: int, number_format: NumberFormat) -> str:
    """Write a number in a list format. After the last letter, letters repeat as in Word: aa, bb."""
    if number_format is NumberFormat.THAI_DIGITS:
        return str(number).translate(_THAI_DIGITS)
    if number_format is NumberFormat.DECIMAL or number not in _SPELLED:
        return str(number)
    if alphabet := _ALPHABETS.get(number_format):
        repeats, index = divmod(number - 1, len(alphabet))
        return alphabet[index] * (repeats + 1)
    places = zip(f"{number:03}", ("cdm", "xlc", "ivx"), strict=True)
    roman = "".join(
        symbols[int(symbol_index)] for digit, symbols in places for symbol_index in _ROMAN_DIGITS[int(digit)]
    )
    return roman.upper() if number_format is NumberFormat.UPPER_ROMAN else roman


def label_pattern(block: Block) -> str:
    """Return the label pattern of a list item, in which %1 to %9 stand for the numbers of the levels."""
    if block.kind is BlockKind.BULLET:
        return block.pattern or BULLETS[block.level % 2]
    return block.pattern or f"%{block.level + 1}."


def list_items(blocks: Iterable[Block]) -> list[ListItem]:
    """Return one entry for each block of a chapter or cell. Other blocks and empty items get an empty one.

    A level restarts after a numbered item above it. Unless the item `continues`, it also restarts after a block
    outside the list, and after a bullet at or above its level.
    """
    items: list[ListItem] = []
    counters: dict[int, tuple[int, NumberFormat]] = {}
    interrupted: set[int] = set()
    for block in blocks:
        item = ListItem()
        if block.kind not in LIST_KINDS:
            interrupted.update(counters)
        elif block.kind is BlockKind.BULLET:
            interrupted.update(level for level in counters if level >= block.level)
            item = ListItem(label_pattern(block) if has_content(block) else "")
        elif has_content(block):
            counts_on = block.level in counters and (block.continues or block.level not in interrupted)
            number = counters[block.level][0] + 1 if counts_on else 1
            counters = {level: counters.get(level, (1, block.number_format)) for level in range(block.level)}
            counters[block.level] = (number if block.start is None else block.start, block.number_format)
            interrupted = {level for level in interrupted if level < block.level}
            item = _numbered_item(label_pattern(block), list(counters.values()))
        items.append(item)
    return items


def list_labels(blocks: Iterable[Block]) -> list[str]:
    """Return the label of each block of a chapter or cell; it is empty outside lists."""
    return [item.label for item in list_items(blocks)]


def number_book(sections: Iterable[tuple[str, Sequence[Block]]]) -> BookNumbering:
    """Number the footnotes, tables and figures of a book. Tables and figures without a caption get no number.

    `sections` gives each section's UID and blocks, in the order of the book.
    """
    numbers = BookNumbering()
    footnotes = 0
    for uid, blocks in sections:
        for block in blocks:
            if block.caption.strip():
                is_table = block.live.view == "table" if block.live else block.table is not None
                listed = numbers.tables if is_table else numbers.figures
                listed.append(Caption("table" if is_table else "figure", len(listed) + 1, block.caption, uid, block.id))
                numbers.captions[uid, block.id] = listed[-1]
            if notes := [
                run.footnote for inner_block in all_blocks([block]) for run in inner_block.runs if run.footnote
            ]:
                numbers.footnotes[uid, block.id] = [
                    Footnote(*numbered_note) for numbered_note in enumerate(notes, footnotes + 1)
                ]
                footnotes += len(notes)
    return numbers


def with_pending_caption(block: Block) -> Block:
    """Give a live block a placeholder for its automatic caption, so that it is numbered as in the book."""
    return replace(block, caption=block.id) if block.live and not block.caption else block


def _numbered_item(pattern: str, counters: Sequence[tuple[int, NumberFormat]]) -> ListItem:
    label = _PLACEHOLDER.sub(lambda match: format_number(*counters[min(int(match[1]), len(counters)) - 1]), pattern)
    return ListItem(label, tuple(number for number, _format in counters))
