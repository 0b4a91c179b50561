"""Finds the headings that have no style: short lines that stand out and are numbered, by hand or by Word."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from workflows.core.richtext.blocks import Block
from workflows.core.thai import tidy
from workflows.imports.readers.formats.docx.passages import Passage, Piece, Seen, Shape
from workflows.imports.readers.formats.docx.runs import joined
from workflows.imports.readers.formats.docx.styles import LEVELS
from workflows.plans.content.document_reader.captions import CAPTION

_NUMBER: Final = re.compile(
    r"(?:(?P<word>บท|ส่วน|ตอน|หมวด|ภาค)ที่ ?|(?P<english>chapter|part) )(?P<count>\d{1,2})(?!\.?\d)[.:]? ?[:–-]? ?"
    r"|(?P<dotted>\d{1,2}(?:\.\d{1,2}){1,5})(?![\d,]|\.\d)[.)]? ?"
    r"|(?P<opening>\()?(?P<bracketed>\d{1,2})\) ?"
    r"|(?P<single>\d{1,2})(?:\.(?!\d) ?| )",
    re.IGNORECASE,
)
_MEASURE: Final = re.compile(r"%|(?:ล้าน|แสน|พัน)?บาท|ล้าน(?!นา)|(?:ไร่|คน|ราย|แห่ง|ตัน|ปี|เท่า|น\.|กม\.|กิโลเมตร)(?: |$)")
_UNNUMBERED: Final = re.compile(
    r"คำนำ|บทนำ|บทสรุป(?:สำหรับ)?ผู้บริหาร|บรรณานุกรม|เอกสารอ้างอิง|ภาคผนวก(?: (?:[ก-ฮ]|\d{1,2})\.?(?: .*)?)?"
)
_LETTER: Final = re.compile(r"(?:\(?[ก-ฮ]\) ?|[ก-ฮ]\. )")
_JOINING: Final = ("และ", "หรือ", "เพื่อ", " ของ", " and", " of")
_MOST_TITLE_LINES: Final = 4
_LONGEST: Final = 150
_LONGEST_PLAIN: Final = 80
_LONGEST_BY_STYLE: Final = 300
"""A longer paragraph was given the style for its looks."""
_MOSTLY: Final = 0.8


@dataclass(frozen=True, slots=True)
class _Open:
    """A heading below which the text stands; its number is (2, 1) of 2.1, its word บท of บทที่ 2."""

    level: int
    number: tuple[int, ...] = ()
    word: str = ""
    brackets: int = 0  # one of 1), two of (1)


def title_of(heading: str) -> str:
    """Return a heading without its number, unless that is all of it."""
    text = tidy(heading)
    found = _NUMBER.match(text) or _LETTER.match(text)
    return text if found is None or _MEASURE.match(text, found.end()) else text[found.end() :] or text


def with_headings(passages: Sequence[Seen]) -> list[Seen]:
    """Return passages, all with text, with their headings; weaker signs count only where nothing has stronger ones."""
    sizes: Counter[int] = Counter()
    for one in passages:
        sizes[one.size] += len(one.passage.text)
    usual = max(sizes, key=sizes.__getitem__, default=0)

    def stands_out(one: Seen) -> bool:
        return _is_bold(one.passage) or one.size > usual > 0 or (one.is_centred and bool(_number_of(_line(one)).word))

    has_chapters = any(_number_of(_line(one)).word for one in passages)

    def is_short(one: Seen) -> bool:
        said = _number_of(_line(one))
        is_section = len(said.number) > 1 and (has_chapters or one.passage.shape is not Shape.ITEM)
        return len(_line(one)) <= _LONGEST_PLAIN and (bool(said.word) or is_section)

    for test in (stands_out, is_short):
        found = list(_numbered(passages, test))
        if any(one.passage.level for one in found):
            return list(_with_titles(found, stands_out))
    return list(_with_titles(_by_size(list(_numbered(passages, stands_out)), usual), stands_out))


def with_styled_headings(passages: Sequence[Seen]) -> list[Seen]:
    """Return passages in which only styles make headings."""
    return [_as_heading(one, one.passage.level) if one.passage.level else one for one in passages]


def _numbered(passages: Sequence[Seen], may_head: Callable[[Seen], bool]) -> Iterator[Seen]:
    above: list[_Open] = []
    for one in passages:
        line, level = _line(one), one.passage.level
        said = _number_of(line)
        if level and (len(line) > _LONGEST_BY_STYLE or CAPTION.match(line)):
            yield replace(one, passage=_reshaped(one.passage, 0))
            continue
        if said.brackets and not level and (one.passage.shape is Shape.ITEM or not above):
            yield one
            continue
        if not level and len(line) <= _LONGEST and (said.number or _UNNUMBERED.fullmatch(line)) and may_head(one):
            level = min(_level(said, above), LEVELS) if said.number else 1
        if level:
            above = [*(each for each in above if each.level < level), replace(said, level=level)]
        yield _as_heading(one, level) if level else one


def _level(said: _Open, above: Sequence[_Open]) -> int:
    """Beside the heading whose number it follows, else below the one whose number it begins with."""
    *before, last = said.number
    alike = [one for one in reversed(above) if list(one.number[:-1]) == before and one.number]
    alike = [one for one in alike if (one.word, one.brackets) == (said.word, said.brackets)]
    beside = [one for one in alike if one.number[-1] == last - 1] or [one for one in alike if one.number[-1] < last]
    if beside or (said.word and alike):
        return (beside or alike)[0].level
    if said.word:
        return 1 + max((one.level for one in above if one.word), default=0)
    if said.brackets:
        return alike[0].level if alike else above[-1].level + 1
    above = [one for one in above if not one.brackets]
    if not before:
        return 1 + max((one.level for one in above if one.number and one not in alike), default=0)
    for one in reversed(above):
        if one.number and one.number == said.number[: len(one.number)] and len(one.number) <= len(before):
            return one.level + len(said.number) - len(one.number)
    return next((one.level for one in above if len(one.number) == len(said.number)), len(said.number))


def _with_titles(passages: Sequence[Seen], stands_out: Callable[[Seen], bool]) -> Iterator[Seen]:
    """Join the lines of each title."""
    index = 0
    while index < len(passages):
        one = last = passages[index]
        index += 1
        for following in passages[index : index + _MOST_TITLE_LINES - 1] if one.passage.level else ():
            line, level = _line(following), following.passage.level
            is_other = _number_of(line).number or CAPTION.match(line) or level not in {0, one.passage.level}
            if is_other or len(line) > _LONGEST or not any(map(str.isalnum, line)):
                break
            if _NUMBER.fullmatch(_line(one)):
                if not (level or stands_out(following) or following.is_centred):
                    break
            elif not _goes_on(last, following):
                break
            pieces = [*one.passage.pieces, Piece(f" {following.passage.label} "), *following.passage.pieces]
            both = replace(one.passage, pieces=pieces, attached=(*one.passage.attached, *following.passage.attached))
            one = replace(one, passage=_reshaped(both, both.level), odd=[*one.odd, *following.odd])
            last, index = following, index + 1
        yield one


def _goes_on(line: Seen, following: Seen) -> bool:
    """A centred title goes on in the very next line if that looks the same; so does any that ends in "and" or "of"."""
    is_next = not (following.follows_gap or following.has_page_break or _UNNUMBERED.fullmatch(_line(following)))
    is_alike = line.is_centred and following.is_centred and line.size == following.size
    is_open = _line(line).endswith(_JOINING) or _line(following).startswith("และ")
    return is_next and (is_alike or is_open) and bool(following.passage.level or _is_bold(following.passage))


def _by_size(passages: Sequence[Seen], usual: int) -> list[Seen]:
    def heads(one: Seen) -> bool:
        line = _line(one)
        return one.size > usual and _is_bold(one.passage) and len(line) <= _LONGEST_PLAIN and not CAPTION.match(line)

    sizes = sorted({one.size for one in passages if heads(one)}, reverse=True)[:LEVELS]
    return [
        _as_heading(one, sizes.index(one.size) + 1) if one.size in sizes and heads(one) else one for one in passages
    ]


def _as_heading(one: Seen, level: int) -> Seen:
    return replace(one, passage=_reshaped(one.passage, level))


def _reshaped(passage: Passage, level: int) -> Passage:
    """Return a heading, or a paragraph for level 0, on one line with its number and without the style's emphasis."""
    pieces = (Piece(f"{passage.label} "), *passage.pieces)
    plain = [
        one._replace(text=one.text.replace("\n", " "), bold=False, italic=False, underline=False) for one in pieces
    ]
    shape, form = Shape.HEADING if level else Shape.PARAGRAPH, Block(align=passage.form.align)
    return replace(passage, shape=shape, pieces=joined(plain), level=level, label="", form=form)


def _line(one: Seen) -> str:
    return " ".join(f"{one.passage.label} {one.passage.text}".split())


def _number_of(line: str) -> _Open:
    found = _NUMBER.match(line)
    if found is None or (not found["count"] and (_MEASURE.match(line, found.end()) or found.end() == len(line))):
        return _Open(0)
    if found["bracketed"]:
        return _Open(0, (int(found["bracketed"]),), brackets=1 + bool(found["opening"]))
    digits = found["count"] or found["dotted"] or found["single"]
    return _Open(0, tuple(map(int, digits.split("."))), (found["word"] or found["english"] or "").lower())


def _is_bold(passage: Passage) -> bool:
    letters = [(sum(map(str.isalpha, one.text)), one.bold) for one in passage.pieces]
    return sum(count for count, bold in letters if bold) > _MOSTLY * sum(count for count, _bold in letters)
