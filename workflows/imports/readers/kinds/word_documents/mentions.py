"""Finds where a text mentions a table or figure by its number, and changes that number."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final, NamedTuple

from saanphaen.workflows.core.richtext.blocks import Block, NumberFormat
from saanphaen.workflows.core.richtext.numbering import CAPTION_LABELS, Caption, format_number
from saanphaen.workflows.core.richtext.walk import run_text
from saanphaen.workflows.core.thai import canonical

_NUMBER: Final = r"(?P<number>(?:[ก-ฮ][-.]?)?\d{1,3}(?:[-–.]\d{1,3}){0,3})(?!\d|[-–.:]\d|,\d{3})"
# Thai has no spaces between words, and สุขภาพ (health) ends in ภาพ (figure). The word must therefore stand alone, follow
# a word such as "in", "see" or "from", or be an unmistakable one with ที่ (number).
_WORD_START: Final = r"(?:(?<![ก-๎a-z])|(?<=ดัง|ตาม|จาก|และ|ถึง|ของ|กับ)|(?<=ใน|ดู)|(?=(?:ตาราง|แผนภูมิ|แผนภาพ|รูปภาพ)ที่))"
# Matches `ตาราง` (table), `ภาพ` (figure), `แผนภูมิ` (chart) or `แผนที่` (map).
_TABLE_OR_FIGURE: Final = (
    r"(?P<word>ตาราง(?:ภาคผนวก|ผนวก)?|table|(?:รูป|แผน)?ภาพ(?:ประกอบ)?|รูป|แผนภูมิ|แผนที่|แผนผัง|กราฟ|figure|fig\.)"
)
# The number counts something if a word such as "years", "dimensions" or "sheets" follows it.
_NO_COUNTED_WORD: Final = r"(?! ?(?:ปี|มิติ|ภาพ|รูป|ตาราง|แผ่น|ชุด|ช่อง)(?: |$))"
# Finds the mention in `ดังตารางที่ 2-1` (as in table 2-1) or `see Fig. 3`, but not in `ภาพ 3 มิติ` (3D picture).
_MENTION: Final = re.compile(rf"{_WORD_START}{_TABLE_OR_FIGURE} ?(?:ที่)? ?{_NUMBER}{_NO_COUNTED_WORD}", re.IGNORECASE)
_NEXT_NUMBER: Final = re.compile(rf" ?(?:,|และ|ถึง|[-–]) ?{_NUMBER}(?= ?(?:$|[,)]|และ|พบ|แสดง|ตามลำดับ))")
_SYNONYMS: Final = {"รูป": "ภาพ", "รูปภาพ": "ภาพ", "ภาพประกอบ": "ภาพ", "fig.": "figure"}

Label = tuple[str, str]
"""A word and a number as a document has them, such as ("ตาราง", "2.1")."""


class Mention(NamedTuple):
    """A label and its place in a text. The second number of "tables 3 and 4" has no word of its own."""

    label: Label
    start: int
    end: int
    has_word: bool


def mentions_in(text: str) -> Iterator[Mention]:
    """Yield the mentions in reading order."""
    for first in _MENTION.finditer(text):
        word = first["word"].lower()
        match: re.Match[str] | None = first
        while match:
            label = _SYNONYMS.get(word, word), re.sub("[-–]", ".", canonical(match["number"]))
            yield Mention(label, match.start(0 if match is first else "number"), match.end(), match is first)
            match = _NEXT_NUMBER.match(text, match.end())


def doubtful_mentions(
    mentions: Sequence[Mention], known: Collection[Label], following: Collection[Label]
) -> list[Mention]:
    """Return a paragraph's mentions that match no caption, or that introduce a caption with another number.

    `known` holds the labels of all captions, and `following` those directly below the paragraph.
    """
    mismatched_words = {word for word, _number in {*following} - {mention.label for mention in mentions}}
    return [mention for mention in mentions if mention.label not in known or mention.label[0] in mismatched_words]


def renumbered(block: Block, captions: Mapping[Label, Caption]) -> Block:
    """Return a paragraph whose mentions have the numbers of their captions, in the digits that were typed."""
    text = run_text(block)
    if not (mentions := [mention for mention in mentions_in(text) if mention.label in captions]):
        return block
    characters = list(text)  # a mention may span several runs
    for label, start, end, has_word in mentions:
        digits = NumberFormat.DECIMAL if text[end - 1].isascii() else NumberFormat.THAI_DIGITS
        replacement = format_number(captions[label].number, digits)
        if has_word:
            replacement = f"{CAPTION_LABELS[captions[label].kind]} {replacement}"
        characters[start:end] = [replacement, *[""] * (end - start - 1)]
    remaining = iter(characters)
    runs = (replace(run, text="".join(next(remaining) for _character in run.text)) for run in block.runs)
    return replace(block, runs=tuple(run for run in runs if run.text or run.footnote))
