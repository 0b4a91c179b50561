"""What a plan book consists of, as plain values, and the text of a chapter as such: PDF and Word print the same."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby
from typing import Final

from workflows.content.values import Block, BlockKind, Run
from workflows.lists.formats.docx.marks import DEEPEST_CHAPTER
from workflows.papers.sheets import DIGIT, INSETS, ROOM, SMALL, Cell, Forms, Sheet, Table
from workflows.papers.style import Style

LISTED: Final = DEEPEST_CHAPTER
"""The depth down to which headings stand in the contents; all other headings have the next one."""
_BETWEEN: Final = " | "  # the cells of a table that was pasted
_FIGURE: Final = re.compile(r"[-+(]?[\d,.]{1,20}[%)]?|-")
_WIDTHS: Final = range(6, 25)  # of a column of text, in signs
_LETTER: Final = 5.5  # points
_CAPTION: Final = 200  # signs of a paragraph that stays with the table below it


@dataclass(frozen=True, slots=True)
class Paragraph:
    """A paragraph, a heading of a `level` from 1, or an item of a list behind its `marker`."""

    runs: Sequence[Run]
    level: int = 0
    marker: str = ""
    stays: bool = False  # on the page of what follows
    mark: str = ""  # by which it is known when the Word file comes back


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

    @property
    def entries(self) -> list[Paragraph]:
        """The headings that the contents list."""
        own = (one for one in self.passages if isinstance(one, Paragraph) and 0 < one.level <= LISTED)
        return [*own, *(heading(one.title, 1) for one in self.appendices)]


def heading(text: str, level: int = LISTED + 1) -> Paragraph:
    """Return a heading, in one line."""
    return Paragraph([Run(text=" ".join(text.split()))], min(level, LISTED + 1))


def passages_of(blocks: Sequence[Block], style: Style) -> list[Passage]:
    """Return the text of a chapter; paragraphs that follow one another with as many cells are a table again."""
    made: list[Passage] = []
    for (kind, cells), alike in groupby(blocks, lambda one: (one.kind, len(_cells(one)))):
        some = [one for one in alike if _text(one).strip()]
        if cells > 1 and len(some) > 1:
            if made and isinstance(above := made[-1], Paragraph):
                made[-1] = replace(above, stays=sum(len(run.text) for run in above.runs) <= _CAPTION)
            made += _tables([_cells(one) for one in some])
        elif kind is BlockKind.HEADING:
            made += [heading(_text(one)) for one in some]
        elif kind is BlockKind.NUMBERED:
            made += numbered([one.runs for one in some], style)
        else:
            made += [Paragraph(one.runs, marker="•" * (kind is BlockKind.BULLET)) for one in some]
    return made


def numbered(items: Sequence[Sequence[Run]], style: Style) -> list[Paragraph]:
    """Return a list that counts from 1."""
    return [Paragraph(runs, marker=f"{style.number(number)}.") for number, runs in enumerate(items, 1)]


def _text(block: Block) -> str:
    return "".join(run.text for run in block.runs)


def _cells(block: Block) -> list[str]:
    return _text(block).split(_BETWEEN) if block.kind is BlockKind.PARAGRAPH else []


def _tables(rows: Sequence[Sequence[str]]) -> Iterator[Table]:
    """Yield a table; columns for which the page has no room follow in another, behind the first one again."""
    head, *body = ([text.strip() for text in row] for row in rows)
    columns = range(len(head))
    figures = [all(_FIGURE.fullmatch(row[at]) for row in body) for at in columns]
    longest = [max(len(row[at]) for row in body) for at in columns]
    needs = [
        round(
            INSETS + SMALL * max(_WIDTHS[0] * _LETTER, most * DIGIT if is_figure else min(most, _WIDTHS[-1]) * _LETTER)
        )
        for most, is_figure in zip(longest, figures, strict=True)
    ]
    parts = [[0]]
    for at in columns[1:]:
        if sum(needs[one] for one in (*parts[-1], at)) > ROOM[False]:
            parts.append([0])
        parts[-1].append(at)
    for part in parts:
        cells = [[Cell(row[at], align="right" if figures[at] else "left") for at in part] for row in body]
        yield Table([needs[at] for at in part], [[Cell(head[at]) for at in part]], cells, SMALL)
