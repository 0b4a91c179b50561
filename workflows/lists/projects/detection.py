"""Finds the tables of projects in a sheet."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from workflows.lists.figures import NUMBER, YEAR, figures_kind
from workflows.lists.projects import headings as heads
from workflows.lists.projects.money_columns import is_schedule
from workflows.lists.sheets import Row, Sheet, shown
from workflows.lists.tables import OF_YEAR, Column, Table, plain_heading
from workflows.lists.values.amounts import declared_scale, named_scale, read_number, says_nothing
from workflows.thai import tidy

_YEAR: Final = re.compile(r"\d{4}|ปี")
_FIELDS: Final = (*heads.LABELS, NUMBER, YEAR, heads.MONEY, heads.TOTAL)
_FIGURES: Final = figures_kind(heads.field_of, heads.is_enough, heads.LABELS, _FIELDS, heads.NAME)


def _detect(sheet: Sheet) -> list[Table]:
    """Return the tables. Wrapped lines that resemble headings stay rows of their table."""
    rows = {row.number: row for row in sheet.rows}
    pages: list[Table] = []
    for table in map(_with_whole_headings, _without_false_headers(_FIGURES.detect(sheet), rows)):
        before = pages[-1] if pages else table
        pages.append(table)
        if table.span or table.columns == before.columns:
            continue
        header = [rows[number] for number in table.header_rows]
        if same := _repeated_header(header, table.rows, [rows[number] for number in before.header_rows], before):
            below = [row for row in (*header, *table.rows) if row.number > same[-1]]
            pages[-2] = replace(before, rows=[*before.rows, *(row for row in header if row.number < same[0])])
            pages[-1] = replace(table, columns=before.columns, header_rows=same, rows=below)
    return pages


TABLE_KIND: Final = replace(_FIGURES, detect=_detect)


def _without_false_headers(tables: Sequence[Table], rows: Mapping[int, Row]) -> list[Table]:
    pages: list[tuple[Table, list[Row], list[int]]] = []
    for table in tables:
        if pages and not table.span and _has_false_header(table, pages[-1][0]):
            pages[-1][1].extend([*(rows[number] for number in table.header_rows), *table.rows])
            pages[-1][2].extend(table.repeated_rows)
        else:
            pages.append((table, [*table.rows], [*table.repeated_rows]))
    return [replace(table, rows=body, repeated_rows=repeated) for table, body, repeated in pages]


def _repeated_header(
    header: Sequence[Row], below: Sequence[Row], earlier: Sequence[Row], before: Table
) -> tuple[int, ...]:
    """Return the rows that repeat an earlier header, unless the other rows add a unit or a year to its money."""
    known = [row.values for row in earlier]
    same = tuple(row.number for row in (*header, *below[: len(known) - 1]) if row.values in known)
    others = [row for row in header if row.number not in same]
    added = (text for column in _money_columns(before) for text in _texts(others, column.at))
    is_changed = any(declared_scale(text) or _YEAR.search(text) for text in added)
    return same if len(same) == len(known) and not is_changed else ()


def _has_false_header(table: Table, before: Table) -> bool:
    """Within a numbered list, a real header also heads the numbers, or it has amounts of its own below it."""
    numbers = before.of_field(NUMBER)
    if not numbers or table.columns[0].at <= numbers[0] or table.of_field(NUMBER):
        return False
    if {one.field for one in before.columns} - {NUMBER} <= {one.field for one in table.columns}:
        return False
    shared = {one.at for one in _money_columns(before)} if _texts(table.rows, numbers[0]) else set()
    for column in _money_columns(table):
        if column.at in shared and column.field == heads.MONEY and named_scale(column.heading) in (None, 1):
            continue  # It is a note on the funding of the amount above.
        texts = _texts(table.rows, column.at)
        if 2 * sum(read_number(text) is not None for text in texts) > len(texts):
            return False
    return True


def _money_columns(table: Table) -> list[Column]:
    return [one for one in table.columns if (one.field or "").startswith((heads.MONEY, heads.TOTAL, OF_YEAR))]


def _texts(rows: Sequence[Row], at: int) -> list[str]:
    return [shown(row.values[at]) for row in rows if at < len(row.values) and not says_nothing(row.values[at])]


def _with_whole_headings(table: Table) -> Table:
    """Move the first rows of a table into its header while they only complete headings, as `(บาท)` or หลัก does."""
    while len(table.rows) > 1:
        row = table.rows[0]
        texts = {at: text for at, value in enumerate(row.values) if (text := tidy(shown(value)))}
        columns = {one.at: one for one in table.columns}
        months = [at for at, text in texts.items() if is_schedule(Column(at, text, None, levels=(text,)))]
        for at in (at for at in months if at - 1 in columns):  # A year is typed above its first month only.
            columns.setdefault(at, replace(columns[at - 1], at=at))
        longer = {at: _extended(one, texts[at]) for at, one in columns.items() if at in texts}
        fitting = sum(
            bool(at in months or declared_scale(texts[at]) or _field(one.heading)) for at, one in longer.items()
        )
        is_plain = all(not any(map(str.isdigit, text)) and not text.isascii() for text in texts.values())
        if not is_plain or 2 * fitting < len(texts) or texts.keys() & {*table.of_field(heads.NAME)}:
            break
        table = replace(
            table,
            columns=[longer.get(at, columns[at]) for at in sorted(columns)],
            rows=table.rows[1:],
            header_rows=(*table.header_rows, row.number),
        )
    return table


def _extended(column: Column, text: str) -> Column:
    heading = f"{column.heading} {text}"
    return replace(column, heading=heading, levels=(*column.levels, text), field=column.field or _field(heading))


def _field(heading: str) -> str | None:
    return heads.field_of(plain_heading(heading))
