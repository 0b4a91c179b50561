"""Reads the clues that one paragraph gives about its heading level: style, number, length, emphasis and indentation."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.core.typed_values.numbers import MONEY_UNIT
from saanphaen.workflows.imports.readers.formats.docx.passages import Look, Passage, RawPassage

# Matches the number before a heading: `บทที่ 2` (chapter 2), `Part 2:`, `2.1.3`, `(2)` or `2.`.
NUMBER: Final = re.compile(
    r"(?:(?P<word>บท|ส่วน|ตอน|หมวด|ภาค)ที่ ?|(?P<english>chapter|part) )(?P<count>\d{1,2})(?!\.?\d)[.:]? ?[:–-]? ?"
    r"|(?P<dotted>\d{1,2}(?:\.\d{1,2}){1,5})(?![\d,]|\.\d)[.)]? ?"
    r"|(?P<opening>\()?(?P<bracketed>\d{1,2})\) ?"
    r"|(?P<single>\d{1,2})(?:\.(?!\d) ?| )",
    re.IGNORECASE,
)
# A number before one of these units, such as baht or years, is a quantity and not a heading's number.
_QUANTITY_UNIT: Final = re.compile(rf"%|{MONEY_UNIT}|ล้าน(?!นา)|(?:ไร่|คน|ราย|แห่ง|ตัน|ปี|เท่า|น\.|กม\.|กิโลเมตร)(?: |$)")
# Headings that have no number, such as the preface, bibliography and appendices.
UNNUMBERED: Final = re.compile(
    r"คำนำ|บทนำ|บทสรุป(?:สำหรับ)?ผู้บริหาร|บรรณานุกรม|เอกสารอ้างอิง|ภาคผนวก(?: (?:[ก-ฮ]|\d{1,2})\.?(?: .*)?)?"
)
_LETTER: Final = re.compile(r"(?:\(?[ก-ฮ]\) ?|[ก-ฮ]\. )")
MAX_HEADING_LENGTH: Final = 150
MAX_PLAIN_HEADING_LENGTH: Final = 80
_MIN_BOLD_SHARE: Final = 0.8
_INDENT_STEP: Final = 360
"""Half a tab, in twips. Smaller differences of indentation mean nothing."""


@dataclass(frozen=True, slots=True)
class HeadingNumber:
    """A heading's level, numbering and layout. `number` is (2, 1) for "2.1", and `word` is บท for "บทที่ 2"."""

    level: int
    number: tuple[int, ...] = ()
    word: str = ""
    brackets: int = 0  # 1 for "1)", 2 for "(1)"
    size: int = 0  # the font size
    indent: int = 0
    is_centred: bool = False

    @property
    def is_plain(self) -> bool:
        """Whether the number is a single one without a word or brackets, as in "2."."""
        return len(self.number) == 1 and not (self.word or self.brackets)

    def is_in_sequence_with(self, other: HeadingNumber) -> bool:
        """Return whether two numbers differ at most in their last part."""
        is_same_scheme = (self.word, self.brackets) == (other.word, other.brackets)
        return bool(self.number and other.number) and is_same_scheme and self.number[:-1] == other.number[:-1]

    def follows(self, other: HeadingNumber) -> bool:
        """Return whether this number comes directly after another, as 2.4 does after 2.3."""
        return self.is_in_sequence_with(other) and self.number[-1] == other.number[-1] + 1

    def extends(self, other: HeadingNumber) -> bool:
        """Return whether this number belongs under another, as 2.4 does under 2."""
        return len(self.number) > 1 and self.number[:-1] == other.number and not other.brackets

    def is_aligned_with(self, other: HeadingNumber) -> bool:
        """Return whether two lines are both centred, or start at about the same place."""
        if self.is_centred or other.is_centred:
            return self.is_centred == other.is_centred
        return abs(self.indent - other.indent) < _INDENT_STEP

    def is_indented_from(self, other: HeadingNumber) -> bool:
        """Return whether this line starts further right than another, or at the side below a centred one."""
        return not (self.is_centred or self.is_aligned_with(other)) and (other.is_centred or self.indent > other.indent)

    def is_laid_out_like(self, other: HeadingNumber) -> bool:
        """Return whether two lines have the same font size and alignment."""
        return self.size == other.size and self.is_aligned_with(other)


def heading_without_number(heading: str) -> str:
    """Return a heading without its number, unless it consists only of the number."""
    text = tidy(heading)
    match = NUMBER.match(text) or _LETTER.match(text)
    if match is None or _QUANTITY_UNIT.match(text, match.end()):
        return text
    return text[match.end() :] or text


def body_size_of(passages: Sequence[RawPassage]) -> int:
    """Return the font size of most of a document's text."""
    sizes: Counter[int] = Counter()
    for paragraph in passages:
        sizes[paragraph.size] += len(paragraph.passage.text)
    return max(sizes, key=sizes.__getitem__, default=0)


def clues_of(paragraph: RawPassage) -> HeadingNumber:
    """Return a paragraph's present level, its number and its layout."""
    return replace(
        parse_numbering(line_text(paragraph)),
        level=paragraph.passage.level,
        size=paragraph.size,
        indent=paragraph.indent,
        is_centred=paragraph.is_centred,
    )


def look_of(paragraph: RawPassage, body_size: int) -> Look | None:
    """Return how a paragraph looks, or `None` if nothing sets it apart from running text."""
    line, style = line_text(paragraph), paragraph.passage.level
    numbering = parse_numbering(line)
    has_bold_type = is_bold(paragraph.passage) and not paragraph.has_bold_turned_off
    is_marked = has_bold_type or paragraph.size > body_size or bool(numbering.number)
    if not style and not (is_marked and 0 < len(line) <= MAX_HEADING_LENGTH):
        return None
    return Look(
        style=style,
        numbering=numbering.word + "#" * len(numbering.number) + ")" * numbering.brackets,
        is_bold=has_bold_type,
        size=paragraph.size,
        is_centred=paragraph.is_centred,
        indent=0 if paragraph.is_centred else round(paragraph.indent / _INDENT_STEP),
    )


def line_text(paragraph: RawPassage) -> str:
    """Return a paragraph with its number, on one line."""
    return " ".join(f"{paragraph.passage.label} {paragraph.passage.text}".split())


def parse_numbering(line: str) -> HeadingNumber:
    """Return the number that starts a line. Its `number` is empty if there is none."""
    match = NUMBER.match(line)
    if match is None or (not match["count"] and (_QUANTITY_UNIT.match(line, match.end()) or match.end() == len(line))):
        return HeadingNumber(0)
    if match["bracketed"]:
        return HeadingNumber(0, (int(match["bracketed"]),), brackets=2 if match["opening"] else 1)
    digits = match["count"] or match["dotted"] or match["single"]
    return HeadingNumber(0, tuple(map(int, digits.split("."))), (match["word"] or match["english"] or "").lower())


def is_bold(passage: Passage) -> bool:
    """Return whether nearly all letters of a passage are bold."""
    letters = [(sum(map(str.isalpha, piece.text)), piece.bold) for piece in passage.pieces]
    return sum(count for count, bold in letters if bold) > _MIN_BOLD_SHARE * sum(count for count, _bold in letters)
