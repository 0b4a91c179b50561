"""Finds wrong totals, personal data, and outdated mentions of tables and figures in chapters.

A finding about a phone or ID number names its place without quoting it. Every save lists the findings, so only a table,
row or paragraph that has changed is read again.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from typing import Final
from weakref import WeakKeyDictionary

from engine import Cache
from workflows.core.numbers import format_trimmed
from workflows.core.richtext.blocks import Block, Row, Table
from workflows.core.richtext.numbering import CAPTION_LABELS, number_book
from workflows.core.richtext.walk import cell_text, once_per_row, run_text, texts
from workflows.core.thai import canonical, shortened, tidy
from workflows.imports.readers.personal_numbers import PLACEHOLDERS, find_number
from workflows.plans.content.checks.finding_types import Finding, Gap
from workflows.plans.content.document_reader.captions import is_unit_line
from workflows.plans.content.document_reader.mentions import Label, Mention, doubtful, mentions_in
from workflows.plans.content.document_reader.totals import wrong_totals
from workflows.plans.content.objects.kinds import Section
from workflows.plans.content.objects.tree import Content, Frame

_LONGEST_NAME: Final = 60
_DIGITS: Final = re.compile(r"\d(?:[ .-]?\d){8,}")  # a mistyped number is not detected, and must not be quoted either
_excerpts: Final = Cache[str, tuple[int, str]](4_000_000, weigh=lambda one: one[0] + 1)

_RowTexts = tuple[tuple[str, str, int], ...]  # each cell's column, text and column span
_mentions: Final = Cache[str, tuple[int, list[Mention]]](4_000_000, weigh=lambda one: one[0] + 1)
_findings: Final = WeakKeyDictionary[Content, list[Finding]]()
_latest: Final = Cache[Frame, tuple[list[tuple[str, tuple[Block, ...]]], list[Finding]]](4)


def chapter_findings(content: Content) -> list[Finding]:
    """Return the findings in the text of all chapters. An edit outside the chapters reuses the previous result."""
    if content not in _findings:
        chapters = [(one.uid, one.body.blocks) for one in content.every(Section)]
        latest = _latest.get(content.frame)
        _findings[content] = latest[1] if latest and latest[0] == chapters else _examine(dict(chapters))
        _latest.put(content.frame, (chapters, _findings[content]))
    return list(_findings[content])


def _examine(chapters: Mapping[str, Sequence[Block]]) -> list[Finding]:
    totals = (
        Finding(Gap.TABLE_TOTAL, uid, "blocks", text)
        for uid, blocks in chapters.items()
        for block in blocks
        for text in _totals_of(block)
    )
    personal = (
        Finding(Gap.PERSONAL_DATA, uid, "blocks", place)
        for uid, blocks in chapters.items()
        for block in blocks
        for place in personal_places(block)
    )
    return list(dict.fromkeys((*personal, *totals, *_stale_mentions(chapters))))


@once_per_row
def _texts(row: Row) -> _RowTexts:
    return tuple((cell.column, cell_text(cell).strip(), cell.colspan) for cell in row.cells)


def _totals_of(block: Block) -> Sequence[str]:
    if block.live or not (table := block.table):
        return ()
    columns = tuple(one.id for one in table.columns)
    return _wrong_totals(block.caption, columns, tuple(map(_texts, table.rows)), table.header_rows or 1)


@lru_cache(maxsize=256)
def _wrong_totals(caption: str, columns: tuple[str, ...], rows: tuple[_RowTexts, ...], head: int) -> Sequence[str]:
    """A merged amount counts once, but a merged heading applies to each of its columns."""
    places, cells = {column: at for at, column in enumerate(columns)}, [[""] * len(columns) for _row in rows]
    for number, row in enumerate(rows):
        for column, text, span in row:
            for step in range(span if number < head else 1):
                cells[number][places[column] + step] = text
    return [
        ", ".join(filter(None, (_name(caption), _name(*cells[one.row - 1]), _name(one.heading))))
        + f": {format_trimmed(one.stated)} ≠ {format_trimmed(one.stated - one.difference)}"
        for one in wrong_totals(cells, head, caption)
    ]


def _name(*texts: str) -> str:
    return safe_name(next(filter(None, texts), ""))


def _stale_mentions(chapters: Mapping[str, Sequence[Block]]) -> Iterator[Finding]:
    numbers = number_book(
        (uid, [_outline(one) for one in blocks if one.caption or one.live]) for uid, blocks in chapters.items()
    )
    labels: dict[tuple[str, str], Label] = {
        key: (CAPTION_LABELS[one.kind].removesuffix("ที่"), str(one.number)) for key, one in numbers.captions.items()
    }
    known = set(labels.values())
    for uid, blocks in chapters.items() if known else ():
        for at, block in enumerate(blocks):
            if mentions := _mentions_in(text := run_text(block)):
                below = [one for one in blocks[at + 1 : at + 3] if not is_unit_line(one)][:1]
                following = [labels[uid, one.id] for one in below if (uid, one.id) in labels]
                for found in doubtful(mentions, known, following):
                    yield Finding(Gap.STALE_MENTION, uid, "blocks", text[found.start : found.end])


def _outline(block: Block) -> Block:
    """Keep only what numbering needs. A live block has a number even before it has a caption."""
    return replace(
        block, caption=block.caption or block.id, table=replace(block.table, rows=()) if block.table else None
    )


def _mentions_in(text: str) -> list[Mention]:
    return _mentions.get_or_load(text, lambda: (len(text), [*mentions_in(text)]))[1]


def personal_places(block: Block) -> Iterator[str]:
    """Yield the name of each affected column of a table, and an excerpt of each other affected text."""
    yield from filter(None, map(_excerpt, (block.caption, block.source) if block.table else _written(block)))
    if (table := block.table) and (affected := {column for row in table.rows for column in _columns(row)}):
        for at, column in enumerate(table.columns):
            if column.id in affected:
                names = filter(None, map(safe_name, (block.caption, _heading(table, column.id))))
                yield f"{', '.join(names)} (คอลัมน์ที่ {at + 1})".strip()


def safe_name(text: str) -> str:
    """Return a short form of a text that a finding may quote."""
    return _excerpt(text) or shortened(_DIGITS.sub("…", tidy(text)), _LONGEST_NAME)


def _heading(table: Table, column: str) -> str:
    cells = (cell for row in table.rows[: table.header_rows or 1] for cell in row.cells)
    return "\n".join(cell_text(cell) for cell in cells if cell.column == column)


def _written(*blocks: Block) -> list[str]:
    return [one.text for block in blocks for one in texts(block) if one.role != "link"]


@once_per_row
def _columns(row: Row) -> list[str]:
    return [cell.column for cell in row.cells if any(map(_excerpt, _written(*cell.blocks)))]


def _excerpt(text: str) -> str:
    return _excerpts.get_or_load(text, lambda: (len(text), _up_to_number(text)))[1]


def _up_to_number(text: str) -> str:
    """Return the words before the first number and a placeholder, or nothing if the text has no such number."""
    for line in text.split("\n"):
        if (found := find_number(line)) and found[1] not in PLACEHOLDERS.values():
            words = _DIGITS.sub("…", canonical(line).partition(found[1])[0])
            return tidy(f"{shortened(words, _LONGEST_NAME)} {PLACEHOLDERS[found[0]]}")
    return ""
