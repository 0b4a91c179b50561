"""Removes the page numbers and catchwords that people type at page breaks, as in official letters."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from workflows.lists.formats.docx.passages import NOTHING, Odd, Seen
from workflows.richtext.blocks import Align
from workflows.thai import canonical

_DASHED: Final = re.compile(r"[-–—]\d{1,3}[-–—]")
_BARE: Final = re.compile(r"(?:หน้า(?:ที่)?)?\(?\d{1,3}\)?(?:(?:/|จาก)\d{1,3})?")
_LONGEST: Final = 60


def without_page_marks(passages: Iterable[Seen]) -> list[Seen]:
    """Return all passages, with a note in place of each page number and catchword."""
    found = list(passages)
    following = ""
    for index in reversed(range(len(found))):
        one = found[index]
        passage = one.passage
        if not (passage.pieces or passage.cells):
            continue
        text = canonical(passage.label + "".join(passage.cells[0] if passage.cells else [passage.text[:200]]))
        text = text.replace(" ", "")
        if len(text) <= _LONGEST and not (passage.cells or passage.label):
            at_break = any(near.has_page_break for near in found[max(0, index - 2) : index + 2])
            is_aside = passage.form.align in {Align.CENTER, Align.RIGHT}
            is_number = _DASHED.fullmatch(text) or (
                at_break and is_aside and _BARE.fullmatch(text) and not passage.level
            )
            if is_number or _is_catchword(text, following, is_placed=at_break or passage.form.align is Align.RIGHT):
                found[index] = replace(one, passage=NOTHING, odd=[*one.odd, (Odd.PAGE_MARK, passage.text)])
                continue
        following = text
    return found


def _is_catchword(text: str, following: str, *, is_placed: bool) -> bool:
    """A catchword repeats the first words of the next page, with a slash, dots or both."""
    words = text.strip("/.…")
    has_slash, has_dots = text.strip(".…") != words, text.rstrip("/").endswith(("..", "…"))
    if not any(map(str.isalnum, words)):
        return False
    if following.startswith(words):
        return has_slash or (has_dots and is_placed)
    return text.startswith("/") and has_dots and is_placed
