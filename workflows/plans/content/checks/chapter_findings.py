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

from saanphaen.engine import Cache
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.richtext.blocks import Block, Row, Table
from saanphaen.workflows.core.richtext.numbering import CAPTION_LABELS, number_book
from saanphaen.workflows.core.richtext.walk import cell_text, once_per_row, run_text, texts
from saanphaen.workflows.core.thai import canonical, shortened, tidy
from saanphaen.workflows.imports.readers.kinds.word_documents.captions import is_unit_line
from saanphaen.workflows.imports.readers.kinds.word_documents.mentions import (
    Label,
    Mention,
    doubtful_mentions,
    mentions_in,
)
from saanphaen.workflows.imports.readers.personal_numbers import PLACEHOLDERS, find_personal_number
from saanphaen.workflows.plans.content.checks.finding_types import ContentFinding, Gap
from saanphaen.workflows.plans.content.objects.kinds import Section
from saanphaen.workflows.plans.content.objects.tree import Content, PlanFrame

_MAX_NAME_LENGTH: Final = 60
_LONG_NUMBER: Final = re.compile(
    r"\d(?:[ .-]?\d){8,}"
)  # a mistyped number is not detected, and must not be quoted either
# This cache and that of mentions store each text's length with its result, as the entry's weight.
_excerpt_cache: Final = Cache[str, tuple[int, str]](4_000_000, weigh=lambda entry: entry[0] + 1)

_RowTexts = tuple[tuple[str, str, int], ...]  # each cell's column, text and column span
_mention_cache: Final = Cache[str, tuple[int, list[Mention]]](4_000_000, weigh=lambda entry: entry[0] + 1)
_findings_by_content: Final = WeakKeyDictionary[Content, list[ContentFinding]]()
_latest_check_by_plan: Final = Cache[PlanFrame, tuple[list[tuple[str, tuple[Block, ...]]], list[ContentFinding]]](4)


def chapter_findings(content: Content) -> list[ContentFinding]:
    """Return the findings in the text of all chapters. An edit outside the chapters reuses the previous result."""
    if content not in _findings_by_content:
        chapters = [(section.uid, section.body.blocks) for section in content.every(Section)]
        latest = _latest_check_by_plan.get(content.frame)
        _findings_by_content[content] = (
            latest[1] if latest and latest[0] == chapters else _check_chapters(dict(chapters))
        )
        _latest_check_by_plan.put(content.frame, (chapters, _findings_by_content[content]))
    return list(_findings_by_content[content])


def _check_chapters(chapters: Mapping[str, Sequence[Block]]) -> list[ContentFinding]:
    totals = (
        ContentFinding(Gap.TABLE_TOTAL, uid, "blocks", text)
        for uid, blocks in chapters.items()
        for block in blocks
        for text in _wrong_totals_in_block(block)
    )
    personal = (
        ContentFinding(Gap.PERSONAL_DATA, uid, "blocks", place)
        for uid, blocks in chapters.items()
        for block in blocks
        for place in locate_personal_data(block)
    )
    return list(dict.fromkeys((*personal, *totals, *_stale_mentions(chapters))))


@once_per_row
def _row_texts(row: Row) -> _RowTexts:
    return tuple((cell.column, cell_text(cell).strip(), cell.colspan) for cell in row.cells)


def _wrong_totals_in_block(block: Block) -> Sequence[str]:
    if block.live or not (table := block.table):
        return ()
    columns = tuple(column.id for column in table.columns)
    return _wrong_totals(block.caption, columns, tuple(map(_row_texts, table.rows)), table.header_rows or 1)


@lru_cache(maxsize=256)
def _wrong_totals(
    caption: str, columns: tuple[str, ...], rows: tuple[_RowTexts, ...], header_rows: int
) -> Sequence[str]:
    """Describe a table's wrong totals.

    A merged amount counts once, but a merged heading applies to each of its columns.
    """
    from saanphaen.workflows.imports.readers.kinds.word_documents.totals import wrong_totals

    column_indexes = {column: index for index, column in enumerate(columns)}
    cells = [[""] * len(columns) for _row in rows]
    for row_index, row in enumerate(rows):
        for column, text, span in row:
            for offset in range(span if row_index < header_rows else 1):
                cells[row_index][column_indexes[column] + offset] = text
    return [
        ", ".join(
            filter(
                None,
                (_first_safe_name(caption), _first_safe_name(*cells[total.row - 1]), _first_safe_name(total.heading)),
            )
        )
        + f": {format_trimmed(total.stated)} ≠ {format_trimmed(total.stated - total.difference)}"
        for total in wrong_totals(cells, header_rows, caption)
    ]


def _first_safe_name(*texts: str) -> str:
    return quotable_name(next(filter(None, texts), ""))


def _stale_mentions(chapters: Mapping[str, Sequence[Block]]) -> Iterator[ContentFinding]:
    """Yield a finding for each mention, such as "table 3", that may not match the book's numbering."""
    numbers = number_book(
        (uid, [_outline(block) for block in blocks if block.caption or block.live]) for uid, blocks in chapters.items()
    )
    labels: dict[tuple[str, str], Label] = {
        key: (CAPTION_LABELS[caption.kind].removesuffix("ที่"), str(caption.number))
        for key, caption in numbers.captions.items()
    }
    known_labels = set(labels.values())
    if not known_labels:
        return
    for uid, blocks in chapters.items():
        for index, block in enumerate(blocks):
            if mentions := _mentions_in(text := run_text(block)):
                below = [next_block for next_block in blocks[index + 1 : index + 3] if not is_unit_line(next_block)][:1]
                following = [labels[uid, next_block.id] for next_block in below if (uid, next_block.id) in labels]
                for mention in doubtful_mentions(mentions, known_labels, following):
                    yield ContentFinding(Gap.STALE_MENTION, uid, "blocks", text[mention.start : mention.end])


def _outline(block: Block) -> Block:
    """Keep only what numbering needs. A block generated from data (`live`) is numbered without a caption."""
    return replace(
        block, caption=block.caption or block.id, table=replace(block.table, rows=()) if block.table else None
    )


def _mentions_in(text: str) -> list[Mention]:
    return _mention_cache.get_or_load(text, lambda: (len(text), [*mentions_in(text)]))[1]


def locate_personal_data(block: Block) -> Iterator[str]:
    """Yield where a block has personal data: the name of a table column, or an excerpt of other text."""
    loose_texts = (block.caption, block.source) if block.table else _texts_except_links(block)
    yield from filter(None, map(_excerpt, loose_texts))
    table = block.table
    if not table:
        return
    affected_columns = {column_id for row in table.rows for column_id in _columns_with_personal_data(row)}
    for index, column in enumerate(table.columns):
        if column.id in affected_columns:
            names = filter(None, map(quotable_name, (block.caption, _heading(table, column.id))))
            yield f"{', '.join(names)} (คอลัมน์ที่ {index + 1})".strip()


def quotable_name(text: str) -> str:
    """Return a short form of a text that a finding may quote."""
    return _excerpt(text) or shortened(_LONG_NUMBER.sub("…", tidy(text)), _MAX_NAME_LENGTH)


def _heading(table: Table, column: str) -> str:
    cells = (cell for row in table.rows[: table.header_rows or 1] for cell in row.cells)
    return "\n".join(cell_text(cell) for cell in cells if cell.column == column)


def _texts_except_links(*blocks: Block) -> list[str]:
    return [fragment.text for block in blocks for fragment in texts(block) if fragment.role != "link"]


@once_per_row
def _columns_with_personal_data(row: Row) -> list[str]:
    return [cell.column for cell in row.cells if any(map(_excerpt, _texts_except_links(*cell.blocks)))]


def _excerpt(text: str) -> str:
    return _excerpt_cache.get_or_load(text, lambda: (len(text), _text_before_personal_number(text)))[1]


def _text_before_personal_number(text: str) -> str:
    """Return the words before the first number and a placeholder, or nothing if the text has no such number."""
    for line in text.split("\n"):
        # The match holds the kind of number, phone or ID, and its text.
        if (match := find_personal_number(line)) and match[1] not in PLACEHOLDERS.values():
            prefix = _LONG_NUMBER.sub("…", canonical(line).partition(match[1])[0])
            return tidy(f"{shortened(prefix, _MAX_NAME_LENGTH)} {PLACEHOLDERS[match[0]]}")
    return ""
