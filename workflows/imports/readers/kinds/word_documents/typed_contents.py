"""Recognises a table of contents that was typed by hand, whose lines only look like headings.

Below a title such as สารบัญ, a line belongs to it if it ends in a page number, or if a line further down begins in the
same way: with its chapter number, or with its first words. Without a title, several lines in a row must do both.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.formats.docx.passages import PassageKind, RawPassage

_TITLE: Final = re.compile(
    r"ส[าำ]รบั[ญน](?:ตาราง|(?:รูป|แผน)?ภาพ|รูป|แผนภูมิ|แผนที่|เรื่อง|เนื้อหา)?(?:\(?ต่อ\)?)?(?:หน้า(?:ที่)?)?|(?:tableof)?contents"
)
_COLUMN_HEADINGS: Final = re.compile(r"(?:(?:เรื่อง|หัวข้อ|รายการ|เนื้อหา|ส่วนที่|(?:บท|ตาราง|ภาพ)ที่) ?)*หน้า(?:ที่)?")
_PAGE: Final = r"(?:หน้า ?)?(?:\d{1,3}(?: ?[-–—] ?\d{1,3})?|[ก-ฮ](?: ?[-–] ?(?:\d{1,3}|[ก-ฮ]))?|[ivx]{1,4})"
_TRAILING_PAGE: Final = re.compile(rf"[ .…]{_PAGE}$")
_PAGE_AFTER_DOTS: Final = re.compile(rf"(?:\.{{4}}|……|(?:\. ){{3}}|[-_]{{4}}) ?{_PAGE}$")
_FIRST_PAGE: Final = re.compile(r"(\d{1,3})(?: ?[-–—] ?\d{1,3})?$")
_CHAPTER: Final = re.compile("(?:ส่วน|บท|ตอน)ที่")
_NUMBERED: Final = re.compile(rf"\(?\d|[-•]|[ก-ฮ]\.|{_CHAPTER.pattern}|ภาคผนวก")
_CHAPTER_NUMBER: Final = re.compile(rf"(?:{_CHAPTER.pattern}) ?\d+(?:\.\d+)*|ภาคผนวก (?:\d+|[ก-ฮ])(?![ก-๙])")
_LAST_NUMBERS: Final = re.compile(r"(?<!\d)\d{1,3}(?:\D{1,5}\d{1,3}){0,3}\W{0,2}$")
_FIRST_LETTERS: Final = re.compile(r"[\d()]*[^\d()]{4,10}")
_IGNORED: Final = re.compile(r"[\s.…_:-]")
_TAIL_LENGTH: Final = 24
_MAX_LINE_LENGTH: Final = 200
_MAX_LINES_WITHOUT_PAGE: Final = 2
"""The limit on consecutive unnumbered lines, such as a wrapped title or a chapter whose sections have the pages."""
_MAX_PENDING_LINES: Final = 30
_MIN_UNTITLED_ENTRIES: Final = 3
_FRONT_MATTER: Final = 100  # paragraphs
_MAX_LABEL_LENGTH: Final = len("ส่วนที่")  # The number after such a word is not a page number.


def with_typed_contents(passages: Sequence[RawPassage]) -> list[RawPassage]:
    """Return all passages, marking the titles and entries of tables of contents."""
    marked = set(_ContentsFinder(passages).find())
    return [
        replace(paragraph, is_contents=True) if index in marked else paragraph
        for index, paragraph in enumerate(passages)
    ]


@dataclass(slots=True, kw_only=True)
class _Contents:
    """The part of a table of contents that has been recognised so far."""

    end: int  # the position after its last line
    stems: set[str]  # the words of each line, without the page number
    openings: set[str]  # how each line begins
    has_pages: bool = False  # whether an entry since the last title ends in a page number
    has_pageless_entries: bool = False  # whether lines were included only because an entry followed them


class _ContentsFinder:
    """Finds the passages that belong to a typed table of contents.

    An `index` counts all passages, and a `position` counts only those that are not empty.
    """

    def __init__(self, passages: Sequence[RawPassage]) -> None:
        self._passages = passages
        self._texts = [canonical(paragraph.passage.text).lower() for paragraph in passages]
        self._non_empty = [
            index for index, paragraph in enumerate(passages) if self._texts[index] or paragraph.passage.cells
        ]
        self._last_occurrence: dict[
            str, int
        ] = {}  # where each short line occurs last, also joined with the line before it
        self._openings = {index: self._opening(index) for index in self._non_empty}
        self._last_opening = {opening: index for index, opening in self._openings.items() if opening}
        previous_key = ""
        for index in self._non_empty:
            if key := self._key(index, self._texts[index]):
                self._last_occurrence[key] = self._last_occurrence[previous_key + key] = index
            previous_key = key

    def find(self) -> Iterator[int]:
        position = 0
        while position < len(self._non_empty):
            is_titled = self._is_title(self._non_empty[position])
            if is_titled or self._begins_untitled(position):
                end = self._find_end(position)
                yield from self._non_empty[position:end]
                position = end
            else:
                position += 1

    def _begins_untitled(self, position: int) -> bool:
        """Return whether a table of contents without a title begins here.

        That requires numbered lines with rising page numbers near the start of the document. Lines without a page
        number may come between them.
        """
        pages: list[tuple[int, ...]] = []
        candidates = self._non_empty[position : position + _MAX_PENDING_LINES] if position < _FRONT_MATTER else ()
        for index in candidates:
            if not self._is_numbered(index):
                break
            is_chapter = bool(_CHAPTER_NUMBER.match(self._openings[index])) and self._opening_recurs(index)
            page = _FIRST_PAGE.search(self._texts[index]) if self._has_page(index) else None
            if page and (is_chapter or self._recurs(index)):
                pages.append((int(page[1]),))
            elif is_chapter and (numbers := self._last_numbers(index)):
                pages.append(numbers)
            elif not pages:
                break
        return len(set(pages)) >= _MIN_UNTITLED_ENTRIES and pages == sorted(pages)

    def _find_end(self, start: int) -> int:
        """Return the position after the last line of the contents that begin at a position.

        Unrecognised lines stay pending, and become part of the contents if another entry follows them. For example, a
        chapter's line may have no page number because its sections have them.
        """
        first = self._non_empty[start]
        contents = _Contents(end=start + 1, stems={self._stem(first)}, openings={self._openings[first]})
        for position in range(start + 1, len(self._non_empty)):
            index = self._non_empty[position]
            follows_entry = contents.end == position
            is_title = self._is_title(index)
            is_entry = self._is_entry(index, is_first=follows_entry and not contents.has_pages)
            is_listed = self._openings[index] in contents.openings
            begins_text = not (is_entry or is_title) and (
                self._begins_text(position, contents.stems) or (is_listed and self._is_chapter_heading(index))
            )
            may_lack_page = not (is_listed or contents.has_pages or self._is_on_new_page(position))
            points_ahead = self._points_ahead(index, may_lack_page=may_lack_page, follows_entry=follows_entry)
            has_entries = contents.end > start + 1
            may_end_without_pages = contents.has_pageless_entries and (begins_text or is_title)
            if has_entries and self._are_last_lines(contents.end, position, is_usual=may_end_without_pages):
                contents.end = position
            pending = self._non_empty[contents.end : position]
            if begins_text or (is_title and pending):
                break
            if is_title:  # A further list follows directly, such as that of the tables.
                contents.end = position + 1
                contents.has_pages = False
            elif is_entry or points_ahead or (not contents.has_pages and self._recurs(index)):
                ends_in_page = is_entry or (points_ahead and self._may_have_page(index))
                self._extend(contents, position, ends_in_page=ends_in_page)
            elif not self._may_stay_pending(index, pending):
                break
        return contents.end

    def _extend(self, contents: _Contents, position: int, *, ends_in_page: bool) -> None:
        """Add the entry at a position to the contents, with the pending lines before it."""
        lines = self._non_empty[contents.end : position + 1]
        contents.has_pageless_entries |= len(lines) > 1
        contents.has_pages |= ends_in_page and not _COLUMN_HEADINGS.fullmatch(self._texts[lines[-1]])
        contents.stems.update(map(self._stem, lines))
        contents.openings.update(self._openings[index] for index in lines)
        contents.end = position + 1

    def _are_last_lines(self, start: int, end: int, *, is_usual: bool) -> bool:
        """Return whether some numbered lines without page numbers are the last entries of the contents.

        They are if a new page follows, or if other entries have no page number either (`is_usual`).
        """
        lines = self._non_empty[start:end]
        if not lines or self._is_on_new_page(start) or not all(map(self._is_numbered, lines)):
            return False
        return self._is_on_new_page(end) or (
            is_usual and not any(_CHAPTER.match(self._texts[index]) for index in lines)
        )

    def _begins_text(self, position: int, listed: set[str]) -> bool:
        """Return whether the body text begins here, with a listed heading or a line above a long paragraph."""
        index, *following = self._non_empty[position : position + 2]
        stem = self._stem(index)
        if self._is_title(index) or not stem:
            return False
        is_listed = stem in listed or any(stem + self._stem(other) in listed for other in following)
        return is_listed or any(not self._stem(other) and not self._has_page(other) for other in following)

    def _is_on_new_page(self, position: int) -> bool:
        between = self._passages[self._non_empty[position - 1] + 1 : self._non_empty[position] + 1]
        return any(paragraph.has_page_break for paragraph in between)

    def _is_title(self, index: int) -> bool:
        return len(self._texts[index]) < _MAX_LINE_LENGTH and bool(
            _TITLE.fullmatch(self._texts[index].replace(" ", ""))
        )

    def _is_entry(self, index: int, *, is_first: bool) -> bool:
        paragraph = self._passages[index]
        if paragraph.passage.shape is PassageKind.TABLE:
            cells = [canonical(row[-1]) for row in paragraph.passage.cells if row[-1].strip()]
            pages = [cell for cell in cells if all(re.fullmatch(_PAGE, word) for word in _split_pages(cell))]
            return is_first and 2 * len(pages) > len(cells)
        text = self._texts[index]
        has_page = self._has_page(index) or (
            _TRAILING_PAGE.search(text[-_TAIL_LENGTH:]) and self._recurs_without_page(index)
        )
        return paragraph.is_contents or bool(has_page or _COLUMN_HEADINGS.fullmatch(text))

    def _has_page(self, index: int) -> bool:
        text = self._texts[index]
        is_apart = _PAGE_AFTER_DOTS.search(text[-_TAIL_LENGTH:]) or (
            self._passages[index].ends_in_tab and _TRAILING_PAGE.search(text[-_TAIL_LENGTH:])
        )
        return bool(is_apart) and len(text.replace(".", "")) <= _MAX_LINE_LENGTH

    def _may_stay_pending(self, index: int, pending: Sequence[int]) -> bool:
        """Return whether an unrecognised line could still belong to the contents if an entry follows."""
        if self._passages[index].passage.shape not in {PassageKind.PARAGRAPH, PassageKind.ITEM} or not self._stem(
            index
        ):
            return False
        return len(pending) < (_MAX_PENDING_LINES if self._is_numbered(index) else _MAX_LINES_WITHOUT_PAGE)

    def _is_numbered(self, index: int) -> bool:
        return bool(self._stem(index) and (self._passages[index].passage.label or _NUMBERED.match(self._texts[index])))

    def _recurs(self, index: int) -> bool:
        """Return whether a line's text, without its page number, occurs again further down."""
        return self._last_occurrence.get(self._stem(index), 0) > index + 1

    def _points_ahead(self, index: int, *, may_lack_page: bool, follows_entry: bool) -> bool:
        """Return whether a line refers to a later one.

        Ordinary sentences can also begin alike, so the line must be numbered or have a page number.
        """
        if not self._opening_recurs(index):
            return False
        if self._is_numbered(index):
            return may_lack_page or self._may_have_page(index)
        return self._passages[index].ends_in_tab or (follows_entry and self._may_have_page(index))

    def _is_chapter_heading(self, index: int) -> bool:
        is_chapter = bool(_CHAPTER_NUMBER.match(self._openings[index]))
        return is_chapter and not (self._may_have_page(index) or self._recurs(index))

    def _may_have_page(self, index: int) -> bool:
        return self._passages[index].ends_in_tab or bool(self._last_numbers(index))

    def _opening_recurs(self, index: int) -> bool:
        return self._last_opening.get(self._openings[index], 0) > index + 1

    def _opening(self, index: int) -> str:
        """Return how a short line begins: its chapter number, or else its number and first letters."""
        label = canonical(self._passages[index].passage.label)
        text = self._texts[index]
        if not self._key(index, text):
            return ""
        if chapter := _CHAPTER_NUMBER.match(f"{label} {text}".strip()):
            return chapter[0] if chapter[0].startswith("ภาคผนวก") else chapter[0].replace(" ", "")
        letters = _FIRST_LETTERS.match(self._key(index, text))
        return letters[0] if letters else ""

    def _last_numbers(self, index: int) -> tuple[int, ...]:
        """Return the small numbers at the end of a line, which may be its pages in any notation."""
        text = self._texts[index]
        chapter = _CHAPTER_NUMBER.match(text)
        match = _LAST_NUMBERS.search(text, max(chapter.end() if chapter else 1, len(text) - _TAIL_LENGTH))
        return tuple(map(int, re.findall(r"\d+", match[0]))) if match else ()

    def _recurs_without_page(self, index: int) -> bool:
        stem = self._key(index, _TRAILING_PAGE.sub("", self._texts[index][: 2 * _MAX_LINE_LENGTH]))
        return len(stem) > _MAX_LABEL_LENGTH and self._last_occurrence.get(stem, 0) > index

    def _stem(self, index: int) -> str:
        """Return the words of a short line without its page."""
        text = self._texts[index]
        is_paged = self._has_page(index) or self._recurs_without_page(index)
        return self._key(index, _TRAILING_PAGE.sub("", text) if is_paged else text)

    def _key(self, index: int, text: str) -> str:
        """Return a line's text without spaces and separators, or an empty string if the line is long."""
        if len(text) > 2 * _MAX_LINE_LENGTH:
            return ""
        key = _IGNORED.sub("", canonical(self._passages[index].passage.label) + text)
        return key if len(key) <= _MAX_LINE_LENGTH else ""


def _split_pages(cell: str) -> list[str]:
    """Return the page numbers in a cell, which may cover several entries."""
    return re.sub(r" ?([-–—]) ?", r"\1", cell).split()
