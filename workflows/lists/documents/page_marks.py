"""Removes the page numbers and catchwords that people type at page breaks, as in official letters."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from workflows.lists.formats.docx.passages import NOTHING, Odd, Piece, Seen, flat_text
from workflows.lists.formats.docx.runs import joined
from workflows.richtext.blocks import Align
from workflows.thai import canonical

_DASHED: Final = re.compile(r"[-–—](?:(?:หน้า)?\d{1,3}|[ก-ฮ])[-–—]")
_BARE: Final = re.compile(r"(?:หน้า(?:ที่)?)?\(?\d{1,3}\)?(?:(?:/|จาก)\d{1,3})?")
_LONGEST: Final = 60


def without_page_marks(passages: Iterable[Seen]) -> list[Seen]:
    """Return all passages, with a note in place of each page number and catchword."""
    found = list(passages)
    filled = [at for at, one in enumerate(found) if one.passage.pieces or one.passage.cells]
    following = ""
    for before, index, after in reversed(list(zip([0, *filled], filled, [*filled[1:], len(found)], strict=False))):
        one = found[index] = _without_marked_lines(found[index], following)
        passage, text = one.passage, _start_of(one)
        if len(text) <= _LONGEST and not (passage.cells or passage.label):
            at_break = any(near.has_page_break for near in found[before : after + 1])
            at_top = _is_catchword(_start_of(found[before]), following, is_placed=_is_right(found[before]))
            is_aside = (one.is_centred or _is_right(one)) and not passage.level
            is_number = _DASHED.fullmatch(text) or ((at_break or at_top) and is_aside and _BARE.fullmatch(text))
            if is_number or _is_catchword(text, following, is_placed=at_break or _is_right(one)):
                found[index] = replace(one, passage=NOTHING, odd=[*one.odd, (Odd.PAGE_MARK, passage.text)])
                continue
        following = text
    return found


def _without_marked_lines(one: Seen, following: str) -> Seen:
    """Remove the marks that only a line break separates from the rest of their paragraph."""
    if not any("\n" in piece.text for piece in one.passage.pieces):
        return one
    lines: list[list[Piece]] = [[]]
    for piece in one.passage.pieces:
        first, *others = piece.text.split("\n")
        lines[-1].append(piece._replace(text=first))
        lines += [[piece._replace(text=f"\n{text}")] for text in others]
    marks = []
    for line in reversed(lines):
        text = _compact(flat_text(line))
        if len(text) <= _LONGEST and (_DASHED.fullmatch(text) or _is_catchword(text, following, is_placed=False)):
            marks.append((Odd.PAGE_MARK, flat_text(line)))
            line.clear()
        else:
            following = text or following
    passage = replace(one.passage, pieces=joined([piece for line in lines for piece in line]))
    return replace(one, passage=passage, odd=[*one.odd, *reversed(marks)]) if marks else one


def _is_right(one: Seen) -> bool:
    return one.is_pushed_right or one.passage.form.align is Align.RIGHT


def _start_of(one: Seen) -> str:
    passage = one.passage
    return _compact(passage.label + "".join(passage.cells[0] if passage.cells else [passage.text]))


def _compact(text: str) -> str:
    return canonical(text[:200]).replace(" ", "")


def _is_catchword(text: str, following: str, *, is_placed: bool) -> bool:
    """A catchword repeats the first words of the next page, with a slash, dots or both."""
    words = text.strip("/.…")
    has_slash, has_dots = text.strip(".…") != words, text.rstrip("/").endswith(("..", "…"))
    if not any(map(str.isalnum, words)):
        return False
    if following.startswith(words):
        return has_slash or (has_dots and is_placed)
    return text.startswith("/") and has_dots and is_placed
