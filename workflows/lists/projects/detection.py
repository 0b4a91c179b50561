"""Finds the tables of projects in a sheet."""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from workflows.lists.figures import NUMBER, YEAR, figures_kind
from workflows.lists.projects import headings as heads
from workflows.lists.sheets import shown
from workflows.lists.tables import Column, Table, plain_heading
from workflows.lists.values.amounts import declared_scale
from workflows.thai import tidy

_FIELDS: Final = (*heads.LABELS, NUMBER, YEAR, heads.MONEY, heads.TOTAL)
_FIGURES: Final = figures_kind(heads.field_of, heads.is_enough, heads.LABELS, _FIELDS, heads.NAME)
TABLE_KIND: Final = replace(_FIGURES, detect=lambda sheet: [*map(_with_whole_headings, _FIGURES.detect(sheet))])


def _with_whole_headings(table: Table) -> Table:
    """Move the first rows of a table into its header while they only complete headings, as `(บาท)` or หลัก does."""
    while len(table.rows) > 1:
        row = table.rows[0]
        texts = {at: text for at, value in enumerate(row.values) if (text := tidy(shown(value)))}
        longer = {one.at: _extended(one, texts[one.at]) for one in table.columns if one.at in texts}
        fitting = sum(bool(declared_scale(texts[at]) or _field(one.heading)) for at, one in longer.items())
        is_plain = all(not any(map(str.isdigit, text)) and not text.isascii() for text in texts.values())
        if not is_plain or 2 * fitting < len(texts) or texts.keys() & {*table.of_field(heads.NAME)}:
            break
        table = replace(
            table,
            columns=[longer.get(one.at, one) for one in table.columns],
            rows=table.rows[1:],
            header_rows=(*table.header_rows, row.number),
        )
    return table


def _extended(column: Column, text: str) -> Column:
    heading = f"{column.heading} {text}"
    return replace(column, heading=heading, levels=(*column.levels, text), field=column.field or _field(heading))


def _field(heading: str) -> str | None:
    return heads.field_of(plain_heading(heading))
