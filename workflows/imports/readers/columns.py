"""Applies the meanings (fields) that a user has given the columns of an imported table.

A `SheetColumn` has its position in `at` and its stacked header cells in `levels`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetColumn, SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import named_scale
from saanphaen.workflows.imports.readers.values.years import split_years

ColumnFields = Mapping[str, str]
"""Maps the key of each column to the field that the user chose for it."""

IGNORE: Final = "ignore"
NOT_READ: Final = "remark"
# The fields that several columns of one table can have.
_REPEATABLE: Final = (NOT_READ, "dimension", "value", "text", "rating", "contact", "other", "tree_code", "tree_level")
_MAX_KEY_LENGTH: Final = 200


def columns_by_key(table: SheetTable) -> dict[str, SheetColumn]:
    """Return the visible columns by key. The key is the normalised heading, so it works across files."""
    headed = {column.at: column for column in table.columns}
    seen: Counter[str] = Counter()
    columns = {}
    for position in table.positions():
        column = headed.get(position, SheetColumn(position, "", None))
        key = plain_heading(column.heading)[:_MAX_KEY_LENGTH] or f"#{position}"
        seen[key] += 1
        columns[key if seen[key] == 1 else f"{key}/{seen[key]}"] = column
    return columns


def with_meanings(table: SheetTable, meanings: Mapping[int, str], ignored: str | None) -> SheetTable:
    """Return a table with the chosen fields.

    If exactly one other column was detected as the same field, that column gets the field `ignored`.
    """
    columns = {column.at: column for column in table.columns}
    for position, field in meanings.items():
        detected = table.columns_with_field(field)
        if position not in detected and not _is_repeatable(field) and len(detected) == 1:
            columns |= {other: replace(columns[other], field=ignored) for other in detected if other not in meanings}
        column = replace(columns.get(position, SheetColumn(position, "", None)), is_chosen=True)
        columns[position] = replace(column, field=ignored) if field == IGNORE else _with_field(column, field)
    return replace(table, columns=[columns[position] for position in sorted(columns)])


def _is_repeatable(field: str) -> bool:
    return field in _REPEATABLE or field.endswith("_tick")


def _with_field(column: SheetColumn, field: str) -> SheetColumn:
    """Assign a field to a column. A column of figures keeps only its unit and the headings above its year."""
    if field == column.field or _is_repeatable(field):
        return replace(column, field=field, levels=column.levels or (column.heading,))
    if not field.startswith(YEAR_FIELD_PREFIX) and field != "total":
        return replace(column, field=field, levels=(field,))
    label = field if field == "total" else str(to_buddhist_year(int(field.removeprefix(YEAR_FIELD_PREFIX))))
    above = [level for level in column.levels[:-1] if not split_years(level)[0]]
    heading = column.heading if named_scale(column.heading) else label
    return replace(column, field=field, heading=heading, levels=(*above, label), replaced_heading=column.heading)
