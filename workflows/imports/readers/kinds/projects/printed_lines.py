"""Finds page numbers and wrapped lines in a table that has one row for each printed line.

A wrapped line can begin with any word, including that of a total, a heading or a note. Its position identifies it: it
has no number or amount, and each of its texts is directly below a text of the same project. An entry is one classified
row of the table.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import zip_longest
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.figures import ROW_NUMBER
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.projects import headings as known_headings
from saanphaen.workflows.imports.readers.kinds.projects.record_starts import CONTINUED
from saanphaen.workflows.imports.readers.kinds.projects.row_kinds import (
    ACTIVITY_PREFIX,
    ClassifiedRow,
    is_page_title,
    is_total_label,
    unit_declared_by,
)
from saanphaen.workflows.imports.readers.non_data_rows import CARRIED_FORWARD, is_note, is_signature

_PAGE: Final = re.compile(r"(?:[-–~] ?|หน้า(?:ที่)?[ |]*)?(\d{1,3})(?: ?[-–~]| ?(?:/|จาก) ?\d+)?")
# A note on the source of funding in a money column.
_FUNDING: Final = re.compile(r"(?:\(|งบ|เงิน|อบ[ตจ]|เทศบ|อุดหนุน)\D*|\D*\)")
# Matches the start of a unit, source, remark, signature, form number or total, such as `(หน่วย: บาท)` (unit: baht),
# `ลงชื่อ` (signed) or `รวม 12 โครงการ` (in total 12 projects).
_LABEL: Final = re.compile(
    r"\(?(?:หน่วย|ที่มา|หน่วยงาน) ?:|หมายเหตุ(?:[ :]|$)|\*|\.{3}|\(?(?:ลงชื่อ|นาย|นาง)|\(?แบบ ?[ก-ฮ]{1,2}\. ?\d"
    r"|(?:รวม|จำนวน)\D*\d+ ?โครงการ|รวม(?:ทั้งสิ้น|เป็นเงิน|งบ).*บาท|ข้อมูล ?ณ"
)
_ORDINAL: Final = re.compile(r"\d+[.)]|[ก-จ]\.|\D{,30}(?:ที่ ?\d|:)")
_MIN_ROWS_PER_PAGE: Final = 10
_MIN_WRAPPED_LINES: Final = 4

# The first and last column of each merged cell, by row number.
Merges = Mapping[int, Sequence[tuple[int, int]]]


def mark_printed_lines(entries: Sequence[ClassifiedRow], merges: Merges) -> None:
    """Mark page numbers as notes, and set `is_wrapped` if wrapped lines are common in the table."""
    pages = _page_numbers(entries)
    wrapped_rows = set(_wrapped_lines(entries, pages, merges))
    names = (entry.cells.texts.get(entry.layout.name, "") for entry in entries if entry.cells.at.row in wrapped_rows)
    if sum(not ACTIVITY_PREFIX.match(name) for name in names) < max(_MIN_WRAPPED_LINES, len(entries) // 10):
        wrapped_rows = set()
    # Rows below a line that was mistaken for a note may have become notes too, and are turned back into data.
    follows_false_note = False
    for entry in entries:
        cells = entry.cells
        was_note = entry.role is RowRole.NOTE
        if entry.layout.guesses.chosen_role(cells.at.row):
            continue
        if cells.at.row in pages:
            entry.role = RowRole.NOTE
            entry.is_page_number = True
            follows_false_note = was_note and bool(wrapped_rows)
        elif cells.at.row in wrapped_rows:
            values = {
                column: value
                for column, value in cells.values.items()
                if column not in entry.layout.year_by_money_column
            }
            entry.cells = replace(cells, values=values)  # A note below an amount is not money.
            entry.role = RowRole.DATA
            entry.is_wrapped = True
            follows_false_note = was_note
        elif follows_false_note and was_note and not _begins_note([*cells.texts.values()]):
            entry.role = RowRole.DATA
        else:
            follows_false_note = False


def _begins_note(texts: Sequence[str]) -> bool:
    return is_note(texts) or is_signature(texts, in_signature_block=False)


def _page_numbers(entries: Sequence[ClassifiedRow]) -> set[int]:
    """Return the rows of page numbers. A bare number must be part of a sequence in its column."""
    pages: set[int] = set()
    seen: dict[tuple[int, int], int] = {}
    for entry in entries:
        *footer, (column, text) = entry.cells.texts.items()
        if not all(is_page_title(footer_text) for _column, footer_text in footer) or not (
            match := _PAGE.fullmatch(canonical(text))
        ):
            continue
        row = entry.cells.at.row
        number = int(match[1])
        if text.startswith("หน้า") or not (text[0].isdigit() or text[-1].isdigit()):
            pages.add(row)
        elif row - (previous_row := seen.get((column, number - 1), row)) >= _MIN_ROWS_PER_PAGE or previous_row in pages:
            pages |= {previous_row, row}
        seen[column, number] = row
    return pages


def _wrapped_lines(entries: Sequence[ClassifiedRow], pages: set[int], merges: Merges) -> Iterator[int]:
    """Yield the numbers of the rows that continue the texts of the row above.

    A project can continue on the next page. Page numbers, repeated headings and totals that are carried forward then
    come between its lines.
    """
    above: ClassifiedRow | None = None  # the last line of the project that may continue
    expected_row: int | None = None  # the only row that can continue it, or None if any can after a page break
    headings: set[str] = set()
    plain_levels: set[str] = set()  # the levels whose headings have no ordinal in this table
    for entry, following in zip_longest(entries, entries[1:]):
        row = entry.cells.at.row
        texts = entry.cells.texts
        first = next(iter(texts.values()))
        if row in pages or row in entry.layout.guesses.page_starts:
            expected_row = None
        is_repeated_heading = len(texts) == 1 and first.removesuffix(CONTINUED).strip() in headings
        if row in pages or is_repeated_heading:
            continue
        has_figures = _has_money(entry) or bool(entry.layout.number(entry.cells))
        if has_figures and entry.layout.columns.get(ROW_NUMBER) not in texts and is_total_label(first):
            # No row below a total continues the project, unless the total is only carried forward.
            expected_row = expected_row if CARRIED_FORWARD.match(first) else row
        elif has_figures:
            above = entry if len(texts) > 1 else None
            expected_row = row + 1
        elif expected_row is None and texts.keys() == {0} and is_page_title(first):
            expected_row = row  # Further titles can follow.
        elif (
            expected_row in (None, row)
            and _may_continue(entry, above, merges)
            and not _is_label(entry, following, plain_levels)
        ):
            above = entry
            expected_row = row + 1
            yield row
        elif group := known_headings.parse_group_heading(first):
            above = None
            headings.add(first)
            if not _ORDINAL.match(first):
                plain_levels.add(group[0])


def _has_money(entry: ClassifiedRow) -> bool:
    """Return whether a money column of a row holds more than a note on the source of funding."""
    texts = entry.cells.texts
    return any(
        column in texts and not _FUNDING.fullmatch(texts[column]) for column in entry.layout.year_by_money_column
    )


def _may_continue(entry: ClassifiedRow, above: ClassifiedRow | None, merges: Merges) -> bool:
    """Return whether a row lies below the texts of a project's line, and is no heading other than that of a unit."""
    if above is None or (entry.role is RowRole.HEADING and not unit_declared_by(entry.cells)):
        return False
    return _is_below(entry, above, merges)


def _is_below(entry: ClassifiedRow, above: ClassifiedRow, merges: Merges) -> bool:
    """Return whether a row has no running number, and uses only the columns and merged cells of the row above."""
    cells = entry.cells
    cells_above = above.cells
    return (
        cells.texts.keys() <= cells_above.texts.keys()
        and entry.layout.columns.get(ROW_NUMBER) not in cells.texts
        and {*merges.get(cells.at.row, ())} <= {*merges.get(cells_above.at.row, ())}
    )


def _is_label(entry: ClassifiedRow, following: ClassifiedRow | None, plain_levels: set[str]) -> bool:
    """Return whether a row is a note, a total or a heading even in the position of a wrapped line."""
    (column, text), *others = entry.cells.texts.items()
    if len(others) <= 1 and _LABEL.match(canonical(text)) and not (others and text == "หมายเหตุ"):
        return True
    if column > entry.layout.name:
        return False
    if (group := known_headings.parse_group_heading(text)) and (
        _ORDINAL.match(text) or (group[0] in plain_levels and not others)
    ):
        return True
    return not others and following is not None and entry.layout.number(following.cells) == "1"
