"""What a plan book consists of, as plain values: PDF and Word print the same."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from workflows.core.richtext.blocks import Run
from workflows.imports.readers.formats.docx.bookmarks import DEEPEST_CHAPTER
from workflows.plans.documents.rendering.filled_forms import Forms, Sheet, Table
from workflows.plans.documents.rendering.paragraphs import Paragraph, Picture

LISTED: Final = DEEPEST_CHAPTER
"""The deepest heading level that the table of contents lists."""
DEEPEST_HEADING: Final = 9
CAPTION_LISTS: Final = {"table": "สารบัญตาราง", "summary": "สารบัญตารางสรุป", "figure": "สารบัญภาพ"}

Passage = Paragraph | Table


@dataclass(frozen=True, slots=True)
class Appendix:
    """Forms behind a page with their title."""

    title: str
    sheets: Sequence[Sheet]


@dataclass(frozen=True, slots=True, kw_only=True)
class Book:
    """The book of an edition."""

    forms: Forms
    title: str
    cover: Sequence[str]  # below the title
    contents: str  # what they are called
    passages: Sequence[Passage]
    appendices: Sequence[Appendix]
    is_plain: bool = True  # its chapters use nothing beyond content schema 1
    images: Mapping[str, bytes] = field(default_factory=dict, repr=False)  # by hash

    @property
    def entries(self) -> list[Paragraph]:
        """Everything that is listed with a page number: the headings, then the tables, then the figures."""
        return [*self.headings, *(one for role in CAPTION_LISTS for one in self.captions(role))]

    def captions(self, role: str) -> list[Paragraph]:
        """Return the numbered captions of the tables or of the figures."""
        return [one for one in self.passages if isinstance(one, Paragraph) and one.role == role]

    def pictures(self) -> Iterator[Picture]:
        """Yield the images and charts, including those in cells."""
        for one in self.passages:
            parts = [part for *_at, cell in one.placed() for part in cell.parts] if isinstance(one, Table) else [one]
            yield from (part.picture for part in parts if part.picture)

    def texts(self) -> Iterator[tuple[str, str]]:
        """Yield each printed text after the name of the chapter or form that contains it."""
        place = self.title
        yield place, " ".join((self.title, *self.cover))
        for one in self.passages:
            if isinstance(one, Paragraph) and 0 < one.level <= LISTED:
                place = one.text
            yield from ((place, text) for text in _texts(one))
        for sheet in (sheet for appendix in self.appendices for sheet in appendix.sheets):
            cells = (text for table in sheet.tables for text in _texts(table))
            texts = (*sheet.title, *(text for _label, text in sheet.lines), *cells, *sheet.notes)
            yield " ".join(f"{sheet.form} {sheet.name}".split()), " ".join(texts)

    @property
    def headings(self) -> list[Paragraph]:
        """The headings that the contents list."""
        own = (one for one in self.passages if isinstance(one, Paragraph) and 0 < one.level <= LISTED)
        return [*own, *(heading(one.title, 1) for one in self.appendices)]


def heading(text: str, level: int = LISTED + 1) -> Paragraph:
    """Return a heading, in one line."""
    return Paragraph([Run(text=" ".join(text.split()))], min(level, LISTED + 1))


def _texts(one: Passage) -> Iterator[str]:
    if isinstance(one, Table):
        for _row, _column, cell in one.placed():
            yield cell.text
            yield from (text for part in cell.parts for text in _texts(part))
    else:
        yield one.picture.svg if one.picture else one.marker + "".join(run.text + run.footnote for run in one.runs)
