"""Recognises a table of contents that was typed by hand, whose lines only look like headings.

Below a title such as สารบัญ, a line belongs to it if it ends in a page number. In contents without any pages, it belongs
if the document repeats its words further down. Without a title, several lines in a row must do both.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Final

from workflows.core.thai import canonical
from workflows.imports.readers.formats.docx.passages import Seen, Shape

_TITLE: Final = re.compile(
    r"ส[าำ]รบั[ญน](?:ตาราง|(?:รูป|แผน)?ภาพ|รูป|แผนภูมิ|แผนที่|เรื่อง|เนื้อหา)?(?:\(?ต่อ\)?)?(?:หน้า(?:ที่)?)?|(?:tableof)?contents"
)
_COLUMNS: Final = re.compile(r"(?:(?:เรื่อง|หัวข้อ|รายการ|เนื้อหา|ส่วนที่|(?:บท|ตาราง|ภาพ)ที่) ?)*หน้า(?:ที่)?")
_PAGE: Final = r"(?:หน้า ?)?(?:\d{1,3}(?: ?[-–—] ?\d{1,3})?|[ก-ฮ](?: ?[-–] ?(?:\d{1,3}|[ก-ฮ]))?|[ivx]{1,4})"
_LAST_WORD: Final = re.compile(rf"[ .…]{_PAGE}$")
_AFTER_DOTS: Final = re.compile(rf"(?:\.{{4}}|……|(?:\. ){{3}}|[-_]{{4}}) ?{_PAGE}$")
_FIRST_PAGE: Final = re.compile(r"(\d{1,3})(?: ?[-–—] ?\d{1,3})?$")
_CHAPTER: Final = re.compile("(?:ส่วน|บท|ตอน)ที่")
_NUMBERED: Final = re.compile(rf"\(?\d|[-•]|[ก-ฮ]\.|{_CHAPTER.pattern}|ภาคผนวก")
_IGNORED: Final = re.compile(r"[\s.…_:-]")
_TAIL: Final = 24
_LONGEST_LINE: Final = 200
_MOST_WITHOUT_PAGE: Final = 2
"""Unnumbered lines in a row: a title that is broken, or a chapter whose parts have the pages."""
_MOST_WAITING: Final = 30
_FEWEST_UNTITLED: Final = 3
_FRONT_MATTER: Final = 100  # paragraphs
_LONGEST_LABEL: Final = len("ส่วนที่")  # The number after such a word is no page.


def with_typed_contents(passages: Sequence[Seen]) -> list[Seen]:
    """Return all passages, with the titles and lines of contents marked."""
    marked = set(_Contents(passages).find())
    return [replace(one, is_contents=True) if index in marked else one for index, one in enumerate(passages)]


class _Contents:
    def __init__(self, passages: Sequence[Seen]) -> None:
        self._passages = passages
        self._texts = [canonical(one.passage.text).lower() for one in passages]
        self._filled = [index for index, one in enumerate(passages) if self._texts[index] or one.passage.cells]
        self._last: dict[str, int] = {}  # where each short line occurs last, also joined with the line before it
        before = ""
        for index in self._filled:
            if key := self._key(index, self._texts[index]):
                self._last[key] = self._last[before + key] = index
            before = key

    def find(self) -> Iterator[int]:
        position = 0
        while position < len(self._filled):
            is_titled = self._is_title(self._filled[position])
            if is_titled or self._begins_untitled(position):
                end = self._end(position)
                yield from self._filled[position:end]
                position = end
            else:
                position += 1

    def _begins_untitled(self, position: int) -> bool:
        """Numbered lines near the start prove it, if their pages rise. Lines without a page may stand between them."""
        pages: list[int] = []
        for index in self._filled[position : position + _MOST_WAITING] if position < _FRONT_MATTER else ():
            if not self._is_numbered(index):
                break
            if self._has_page(index) and self._recurs(index) and (page := _FIRST_PAGE.search(self._texts[index])):
                pages.append(int(page[1]))
            elif not pages:
                break
        return len(set(pages)) >= _FEWEST_UNTITLED and pages == sorted(pages)

    def _end(self, start: int) -> int:
        """Return the position after the last line of the contents that begin at a position."""
        end, listed = start + 1, {self._stem(self._filled[start])}
        has_pages = has_bare_lines = False
        for position in range(start + 1, len(self._filled)):
            index = self._filled[position]
            is_title, is_entry = (
                self._is_title(index),
                self._is_entry(index, is_first=not has_pages and end == position),
            )
            begins_text = not (is_entry or is_title) and self._begins_text(position, listed)
            if end > start + 1 and self._are_last_lines(
                end, position, is_usual=has_bare_lines and (begins_text or is_title)
            ):
                end = position
            waiting = self._filled[end:position]
            if begins_text or (is_title and waiting):
                break
            if is_title:
                end, has_pages = position + 1, False
            elif is_entry or (not has_pages and self._recurs(index)):
                has_bare_lines |= bool(waiting)
                has_pages |= is_entry and not _COLUMNS.fullmatch(self._texts[index])
                listed.update(map(self._stem, (*waiting, index)))
                end = position + 1
            elif not self._may_wait(index, waiting):
                break
        return end

    def _are_last_lines(self, start: int, end: int, *, is_usual: bool) -> bool:
        """Numbered lines without a page close the contents if a new page follows, or if others have no page either."""
        lines = self._filled[start:end]
        if not lines or self._is_on_new_page(start) or not all(map(self._is_numbered, lines)):
            return False
        return self._is_on_new_page(end) or (is_usual and not any(_CHAPTER.match(self._texts[at]) for at in lines))

    def _begins_text(self, position: int, listed: set[str]) -> bool:
        """The text begins with a heading that the contents have listed, or with any line above a long paragraph."""
        index, *following = self._filled[position : position + 2]
        stem = self._stem(index)
        if self._is_title(index) or not stem:
            return False
        is_listed = stem in listed or any(stem + self._stem(other) in listed for other in following)
        return is_listed or any(not self._stem(other) and not self._has_page(other) for other in following)

    def _is_on_new_page(self, position: int) -> bool:
        between = self._passages[self._filled[position - 1] + 1 : self._filled[position] + 1]
        return any(one.has_page_break for one in between)

    def _is_title(self, index: int) -> bool:
        return len(self._texts[index]) < _LONGEST_LINE and bool(_TITLE.fullmatch(self._texts[index].replace(" ", "")))

    def _is_entry(self, index: int, *, is_first: bool) -> bool:
        one = self._passages[index]
        if one.passage.shape is Shape.TABLE:
            cells = [canonical(row[-1]) for row in one.passage.cells if row[-1].strip()]
            pages = [cell for cell in cells if all(re.fullmatch(_PAGE, word) for word in _words(cell))]
            return is_first and 2 * len(pages) > len(cells)
        text = self._texts[index]
        has_page = self._has_page(index) or (_LAST_WORD.search(text[-_TAIL:]) and self._recurs_without_page(index))
        return one.is_contents or bool(has_page or _COLUMNS.fullmatch(text))

    def _has_page(self, index: int) -> bool:
        text = self._texts[index]
        is_apart = _AFTER_DOTS.search(text[-_TAIL:]) or (
            self._passages[index].ends_in_tab and _LAST_WORD.search(text[-_TAIL:])
        )
        return bool(is_apart) and len(text.replace(".", "")) <= _LONGEST_LINE

    def _may_wait(self, index: int, waiting: Sequence[int]) -> bool:
        if self._passages[index].passage.shape not in {Shape.PARAGRAPH, Shape.ITEM} or not self._stem(index):
            return False
        return len(waiting) < (_MOST_WAITING if self._is_numbered(index) else _MOST_WITHOUT_PAGE)

    def _is_numbered(self, index: int) -> bool:
        return bool(self._stem(index) and (self._passages[index].passage.label or _NUMBERED.match(self._texts[index])))

    def _recurs(self, index: int) -> bool:
        return self._last.get(self._stem(index), 0) > index + 1

    def _recurs_without_page(self, index: int) -> bool:
        stem = self._key(index, _LAST_WORD.sub("", self._texts[index][: 2 * _LONGEST_LINE]))
        return len(stem) > _LONGEST_LABEL and self._last.get(stem, 0) > index

    def _stem(self, index: int) -> str:
        """Return the words of a short line without its page."""
        text = self._texts[index]
        is_paged = self._has_page(index) or self._recurs_without_page(index)
        return self._key(index, _LAST_WORD.sub("", text) if is_paged else text)

    def _key(self, index: int, text: str) -> str:
        if len(text) > 2 * _LONGEST_LINE:
            return ""
        key = _IGNORED.sub("", canonical(self._passages[index].passage.label) + text)
        return key if len(key) <= _LONGEST_LINE else ""


def _words(cell: str) -> list[str]:
    """Return the pages in a cell, which may list those of several lines."""
    return re.sub(r" ?([-–—]) ?", r"\1", cell).split()
