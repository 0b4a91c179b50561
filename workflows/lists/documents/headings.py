"""Finds the headings that have no style: short lines that stand out and are numbered, by hand or by Word."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from workflows.lists.formats.docx.passages import Passage, Piece, Seen, Shape
from workflows.lists.formats.docx.styles import LEVELS
from workflows.thai import tidy

_NUMBER: Final = re.compile(
    r"(?:(?P<word>บท|ส่วน|ตอน|หมวด|ภาค)ที่ ?|(?P<english>chapter|part) )(?P<count>\d{1,2})(?!\.?\d)[.:]? ?[:–-]? ?"
    r"|(?P<dotted>\d{1,2}(?:\.\d{1,2}){1,5})(?![\d,]|\.\d)[.)]? ?"
    r"|(?P<single>\d{1,2})(?:\.(?!\d) ?| )",
    re.IGNORECASE,
)
_MEASURE: Final = re.compile(r"%|(?:ล้าน|แสน|พัน)?บาท|ล้าน(?!นา)|(?:ไร่|คน|ราย|แห่ง|ตัน|ปี|เท่า|น\.|กม\.|กิโลเมตร)(?: |$)")
_UNNUMBERED: Final = re.compile(
    r"คำนำ|บทนำ|บทสรุป(?:สำหรับ)?ผู้บริหาร|บรรณานุกรม|เอกสารอ้างอิง|ภาคผนวก(?: (?:[ก-ฮ]|\d{1,2})\.?(?: .*)?)?"
)
_CAPTION: Final = re.compile(r"(?:ตาราง|(?:รูป|แผน)?ภาพ|รูป|แผนภูมิ|แผนที่)(?:ที่)? ?\d")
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


def title_of(heading: str) -> str:
    """Return a heading without its number, unless that is all of it."""
    text = tidy(heading)
    found = _NUMBER.match(text)
    return text if found is None or _MEASURE.match(text, found.end()) else text[found.end() :] or text


def with_headings(passages: Sequence[Seen]) -> list[Seen]:
    """Return passages, all with text, with their headings; weaker signs count only where nothing has stronger ones."""
    sizes: Counter[int] = Counter()
    for one in passages:
        sizes[one.size] += len(one.passage.text)
    usual = max(sizes, key=sizes.__getitem__, default=0)

    def stands_out(one: Seen) -> bool:
        return _is_bold(one.passage) or one.size > usual > 0 or (one.is_centred and bool(_number_of(_line(one)).word))

    def is_short(one: Seen) -> bool:
        said = _number_of(_line(one))
        return len(_line(one)) <= _LONGEST_PLAIN and (bool(said.word) or len(said.number) > 1)

    for test in (stands_out, is_short):
        found = list(_numbered(passages, test))
        if any(one.passage.level for one in found):
            return list(_with_titles(found, stands_out))
    return _by_size(list(_numbered(passages, stands_out)), usual)


def with_styled_headings(passages: Sequence[Seen]) -> list[Seen]:
    """Return passages in which only styles make headings."""
    return [_as_heading(one, _line(one), one.passage.level) if one.passage.level else one for one in passages]


def _numbered(passages: Sequence[Seen], may_head: Callable[[Seen], bool]) -> Iterator[Seen]:
    above: list[_Open] = []
    for one in passages:
        line, level = _line(one), one.passage.level
        said = _number_of(line)
        if level and (len(line) > _LONGEST_BY_STYLE or _CAPTION.match(line)):
            yield replace(one, passage=Passage(shape=Shape.PARAGRAPH, pieces=[Piece(line)]))
            continue
        if not level and len(line) <= _LONGEST and (said.number or _UNNUMBERED.fullmatch(line)) and may_head(one):
            level = min(_level(said, above), LEVELS)
        if level:
            above = [*(each for each in above if each.level < level), replace(said, level=level)]
        yield _as_heading(one, line, level) if level else one


def _level(said: _Open, above: Sequence[_Open]) -> int:
    """Beside the heading whose number it follows, else below the one whose number it begins with."""
    if not said.number:
        return 1
    *before, last = said.number
    alike = [one for one in reversed(above) if one.word == said.word and list(one.number[:-1]) == before and one.number]
    beside = [one for one in alike if one.number[-1] == last - 1] or [one for one in alike if one.number[-1] < last]
    if beside or (said.word and alike):
        return (beside or alike)[0].level
    if said.word:
        return 1 + max((one.level for one in above if one.word), default=0)
    if not before:
        return 1 + max((one.level for one in above if one.number and one not in alike), default=0)
    for one in reversed(above):
        if one.number and one.number == said.number[: len(one.number)] and len(one.number) <= len(before):
            return one.level + len(said.number) - len(one.number)
    return next((one.level for one in above if len(one.number) == len(said.number)), len(said.number))


def _with_titles(passages: Sequence[Seen], stands_out: Callable[[Seen], bool]) -> Iterator[Seen]:
    """บทที่ 1 alone on its line has its title on the next."""
    used = None
    for one, following in zip(passages, [*passages[1:], None], strict=True):
        if one is used:
            continue
        is_bare = one.passage.level and _NUMBER.fullmatch(_line(one))
        if is_bare and following and 0 < len(title := _line(following)) <= _LONGEST and not _number_of(title).number:
            level = following.passage.level
            if level == one.passage.level or (not level and (stands_out(following) or following.is_centred)):
                used = following
                both = replace(one, odd=[*one.odd, *following.odd])
                yield _as_heading(both, f"{_line(one)} {title}", one.passage.level)
                continue
        yield one


def _by_size(passages: Sequence[Seen], usual: int) -> list[Seen]:
    def heads(one: Seen) -> bool:
        line = _line(one)
        return one.size > usual and _is_bold(one.passage) and len(line) <= _LONGEST_PLAIN and not _CAPTION.match(line)

    sizes = sorted({one.size for one in passages if heads(one)}, reverse=True)[:LEVELS]
    return [
        _as_heading(one, _line(one), sizes.index(one.size) + 1) if one.size in sizes and heads(one) else one
        for one in passages
    ]


def _as_heading(one: Seen, line: str, level: int) -> Seen:
    return replace(one, passage=Passage(shape=Shape.HEADING, pieces=[Piece(line)], level=level, mark=one.passage.mark))


def _line(one: Seen) -> str:
    return " ".join(f"{one.passage.label} {one.passage.text}".split())


def _number_of(line: str) -> _Open:
    found = _NUMBER.match(line)
    if found is None or (not found["count"] and (_MEASURE.match(line, found.end()) or found.end() == len(line))):
        return _Open(0)
    digits = found["count"] or found["dotted"] or found["single"]
    return _Open(0, tuple(map(int, digits.split("."))), (found["word"] or found["english"] or "").lower())


def _is_bold(passage: Passage) -> bool:
    letters = [(sum(map(str.isalpha, one.text)), one.bold) for one in passage.pieces]
    return sum(count for count, bold in letters if bold) > _MOSTLY * sum(count for count, _bold in letters)
