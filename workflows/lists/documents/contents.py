"""Finds a table of contents that was typed by hand: its lines look like headings, and are none."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Final

from workflows.lists.formats.docx.passages import Seen, Shape
from workflows.thai import canonical

_TITLE: Final = re.compile(
    r"สารบั[ญน] ?(?:ตาราง|(?:รูป|แผน)?ภาพ|รูป|แผนภูมิ|แผนที่|เรื่อง)? ?(?:\(ต่อ\))?|(?:table of )?contents"
)
_COLUMNS: Final = re.compile(r"(?:(?:เรื่อง|หัวข้อ|รายการ|(?:บท|ตาราง|ภาพ)ที่) ?)?หน้า(?:ที่)?")
_PAGE: Final = r"(?:\d{1,3}(?: ?[-–] ?\d{1,3})?|[ก-ฮ](?:-\d{1,3})?|[ivx]{1,4})"
_LAST_WORD: Final = re.compile(rf"[ .…]{_PAGE}$")
_AFTER_DOTS: Final = re.compile(rf"(?:\.{{4}}|……) ?{_PAGE}$")
_TAIL: Final = 20
_LONGEST_LINE: Final = 200
_MOST_WITHOUT_PAGE: Final = 2
"""Lines in a row: a title that is broken, or a chapter whose parts have the pages."""


def with_typed_contents(passages: Iterable[Seen]) -> Iterator[Seen]:
    """Yield all; marked are the title of contents, and below it what ends in the number of a page."""
    is_within = has_lines = False
    waiting: list[Seen] = []  # contents only if a line with a page follows
    for one in passages:
        text = canonical(one.passage.text).lower()
        if _TITLE.fullmatch(text) or (is_within and _is_entry(one, text, is_first=not (has_lines or waiting))):
            is_title = _TITLE.fullmatch(text) is not None
            yield from (each if is_title else replace(each, is_contents=True) for each in waiting)
            yield replace(one, is_contents=True)
            is_within, has_lines, waiting = True, not (is_title or _COLUMNS.fullmatch(text)), []
        elif is_within and not (text or one.passage.cells or waiting):
            yield one
        elif is_within and _may_be_entry(one, text, waiting):
            waiting.append(one)
        else:
            yield from (*waiting, one)
            is_within, waiting = False, []
    yield from waiting


def _is_entry(one: Seen, text: str, *, is_first: bool) -> bool:
    if one.passage.shape is Shape.TABLE:
        pages = [re.fullmatch(_PAGE, canonical(row[-1])) for row in one.passage.cells]
        return is_first and 2 * sum(map(bool, pages)) > len(pages)
    tail = text[-_TAIL:]
    has_page = _AFTER_DOTS.search(tail) or (one.ends_in_tab and _LAST_WORD.search(tail))
    return one.is_contents or bool(
        (has_page and len(text.replace(".", "")) <= _LONGEST_LINE) or _COLUMNS.fullmatch(text)
    )


def _may_be_entry(one: Seen, text: str, waiting: list[Seen]) -> bool:
    is_plain = one.passage.shape in {Shape.PARAGRAPH, Shape.ITEM} and len(text) <= _LONGEST_LINE
    return is_plain and len(waiting) < _MOST_WITHOUT_PAGE
