"""Finds what an author should correct in a book that can be printed nevertheless."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Final

from workflows.plans.content.document_reader.mentions import Label, doubtful, mentions_in
from workflows.plans.documents.errors import NotPrinted, Trouble
from workflows.plans.documents.rendering.filled_forms import Table
from workflows.plans.documents.rendering.paragraphs import CAPTION_LABELS, Paragraph
from workflows.plans.documents.rendering.passages import LISTED, Book, Passage

_SMALLEST: Final = 8 / 10.5  # 8 pt, as a share of the usual size
_MOST_REPORTED: Final = 20


def warnings_of(book: Book) -> Iterator[NotPrinted]:
    """Yield one warning for each kind of problem, with its places."""
    for trouble, found in ((Trouble.SMALL_TABLE, _small_tables(book)), (Trouble.MENTION, _doubtful_mentions(book))):
        if places := list(dict.fromkeys(found)):
            yield NotPrinted(trouble, "; ".join(places[:_MOST_REPORTED]) + " …" * (len(places) > _MOST_REPORTED))


def _chapters(book: Book) -> Iterator[tuple[str, Sequence[Passage]]]:
    titles = {
        at: one.text for at, one in enumerate(book.passages) if isinstance(one, Paragraph) and 0 < one.level <= LISTED
    }
    for start, end in pairwise([*titles, len(book.passages)]):
        yield titles[start], book.passages[start:end]


def _small_tables(book: Book) -> Iterator[str]:
    for title, passages in _chapters(book):
        for above, one in pairwise(one for one in passages if isinstance(one, Table) or one.role != "note"):
            if isinstance(one, Table) and one.scale < _SMALLEST:
                yield above.text if isinstance(above, Paragraph) and above.role in {"table", "summary"} else title


def _labels(passages: Sequence[Passage]) -> set[Label]:
    captions = (one for one in passages if isinstance(one, Paragraph) and one.role in CAPTION_LABELS)
    return {found.label for one in captions for found in mentions_in(one.runs[0].text + one.runs[1].text)}


def _doubtful_mentions(book: Book) -> Iterator[str]:
    known = _labels(book.passages)
    for title, passages in _chapters(book) if known else ():
        for at, one in enumerate(passages):
            if isinstance(one, Paragraph) and one.role in {"", "note"} and (mentions := list(mentions_in(one.text))):
                for found in doubtful(mentions, known, _labels(passages[at + 1 : at + 3])):
                    yield f"{title}: {one.text[found.start : found.end]}"
