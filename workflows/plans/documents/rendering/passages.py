"""Represents the plan book as plain values, which the PDF and Word renderers share.

The plan book is one edition (version) of a plan as a printable document. Its body is a sequence of passages, each of
which is a paragraph or a table.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from saanphaen.workflows.core.richtext.blocks import Run
from saanphaen.workflows.imports.readers.formats.docx.bookmarks import DEEPEST_CHAPTER
from saanphaen.workflows.plans.documents.rendering.filled_forms import Forms, Sheet, Table
from saanphaen.workflows.plans.documents.rendering.paragraphs import Paragraph, Picture

MAX_TOC_LEVEL: Final = DEEPEST_CHAPTER
"""The deepest heading level that the table of contents lists."""
DEEPEST_HEADING: Final = 9
CAPTION_LISTS: Final = {"table": "สารบัญตาราง", "summary": "สารบัญตารางสรุป", "figure": "สารบัญภาพ"}

Passage = Paragraph | Table


@dataclass(frozen=True, slots=True)
class Appendix:
    """An appendix, which consists of a title page followed by forms."""

    title: str
    sheets: Sequence[Sheet]


@dataclass(frozen=True, slots=True, kw_only=True)
class Book:
    """The book of an edition."""

    # The filled-in project forms, with the footer and draft status of the whole document.
    forms: Forms
    title: str
    cover: Sequence[str]  # The lines below the title.
    contents: str  # The heading of the table of contents.
    passages: Sequence[Passage]
    appendices: Sequence[Appendix]
    is_plain: bool = True  # Whether the chapters lack the tables, figures and footnotes of content schema 2.
    images: Mapping[str, bytes] = field(default_factory=dict, repr=False)  # by hash

    @property
    def entries(self) -> list[Paragraph]:
        """Everything that is listed with a page number: the headings, then the tables, then the figures."""
        return [*self.headings, *(caption for role in CAPTION_LISTS for caption in self.captions(role))]

    def captions(self, role: str) -> list[Paragraph]:
        """Return the numbered captions of the tables or of the figures."""
        return [passage for passage in self.passages if isinstance(passage, Paragraph) and passage.role == role]

    def pictures(self) -> Iterator[Picture]:
        """Yield the images and charts, including those in cells."""
        for passage in self.passages:
            parts = (
                [part for *_position, cell in passage.placed() for part in cell.parts]
                if isinstance(passage, Table)
                else [passage]
            )
            yield from (part.picture for part in parts if part.picture)

    def texts(self) -> Iterator[tuple[str, str]]:
        """Yield pairs of a chapter's or form's name and a text that is printed in it."""
        place = self.title
        yield place, " ".join((self.title, *self.cover))
        for passage in self.passages:
            if isinstance(passage, Paragraph) and 0 < passage.level <= MAX_TOC_LEVEL:
                place = passage.text
            yield from ((place, text) for text in _texts(passage))
        for sheet in (sheet for appendix in self.appendices for sheet in appendix.sheets):
            cells = (text for table in sheet.tables for text in _texts(table))
            texts = (*sheet.title, *(text for _label, text in sheet.lines), *cells, *sheet.notes)
            yield " ".join(f"{sheet.form} {sheet.name}".split()), " ".join(texts)

    @property
    def headings(self) -> list[Paragraph]:
        """The headings that the table of contents lists."""
        chapter_headings = (
            passage
            for passage in self.passages
            if isinstance(passage, Paragraph) and 0 < passage.level <= MAX_TOC_LEVEL
        )
        return [*chapter_headings, *(heading(appendix.title, 1) for appendix in self.appendices)]


def heading(text: str, level: int = MAX_TOC_LEVEL + 1) -> Paragraph:
    """Return a heading, in one line."""
    return Paragraph([Run(text=" ".join(text.split()))], min(level, MAX_TOC_LEVEL + 1))


def _texts(passage: Passage) -> Iterator[str]:
    if isinstance(passage, Table):
        for _row, _column, cell in passage.placed():
            yield cell.text
            yield from (text for part in cell.parts for text in _texts(part))
    else:
        yield (
            passage.picture.svg
            if passage.picture
            else passage.marker + "".join(run.text + run.footnote for run in passage.runs)
        )
