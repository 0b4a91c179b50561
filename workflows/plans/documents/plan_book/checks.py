"""Finds problems that the author of a book should correct, but that do not prevent printing."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Final

from saanphaen.workflows.imports.readers.kinds.word_documents.mentions import Label, doubtful_mentions, mentions_in
from saanphaen.workflows.plans.documents.errors import NotPrinted, PrintProblem
from saanphaen.workflows.plans.documents.rendering.filled_forms import Table
from saanphaen.workflows.plans.documents.rendering.paragraphs import CAPTION_LABELS, Paragraph
from saanphaen.workflows.plans.documents.rendering.passages import MAX_TOC_LEVEL, Book, Passage

_MIN_SCALE: Final = 8 / 10.5  # 8 pt, as a share of the usual size
_MAX_REPORTED: Final = 20


def find_book_warnings(book: Book) -> Iterator[NotPrinted]:
    """Yield one warning for each kind of problem, with its places."""
    for problem, occurrences in (
        (PrintProblem.SMALL_TABLE, _small_tables(book)),
        (PrintProblem.MENTION, _doubtful_mentions(book)),
    ):
        if places := list(dict.fromkeys(occurrences)):
            detail = "; ".join(places[:_MAX_REPORTED])
            if len(places) > _MAX_REPORTED:
                detail += " …"
            yield NotPrinted(problem, detail)


def _chapters(book: Book) -> Iterator[tuple[str, Sequence[Passage]]]:
    titles = {
        index: passage.text
        for index, passage in enumerate(book.passages)
        if isinstance(passage, Paragraph) and 0 < passage.level <= MAX_TOC_LEVEL
    }
    for start, end in pairwise([*titles, len(book.passages)]):
        yield titles[start], book.passages[start:end]


def _small_tables(book: Book) -> Iterator[str]:
    """Yield the caption, or else the chapter title, of each table whose text is too small."""
    for title, passages in _chapters(book):
        without_notes = (passage for passage in passages if isinstance(passage, Table) or passage.role != "note")
        for above, passage in pairwise(without_notes):
            if isinstance(passage, Table) and passage.scale < _MIN_SCALE:
                yield above.text if isinstance(above, Paragraph) and above.role in {"table", "summary"} else title


def _labels(passages: Sequence[Passage]) -> set[Label]:
    """Return the labels, such as "table 3", of the captions. A caption's first two runs hold its label."""
    captions = (passage for passage in passages if isinstance(passage, Paragraph) and passage.role in CAPTION_LABELS)
    return {
        mention.label for caption in captions for mention in mentions_in(caption.runs[0].text + caption.runs[1].text)
    }


def _doubtful_mentions(book: Book) -> Iterator[str]:
    """Yield the mentions of tables and figures that do not match the captions, with their chapter titles."""
    book_labels = _labels(book.passages)
    for title, passages in _chapters(book) if book_labels else ():
        for index, passage in enumerate(passages):
            if (
                isinstance(passage, Paragraph)
                and passage.role in {"", "note"}
                and (mentions := list(mentions_in(passage.text)))
            ):
                for mention in doubtful_mentions(mentions, book_labels, _labels(passages[index + 1 : index + 3])):
                    yield f"{title}: {passage.text[mention.start : mention.end]}"
