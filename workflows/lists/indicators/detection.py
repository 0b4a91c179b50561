"""Finds the indicator tables of a sheet."""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from workflows.lists.figures import figures_kind
from workflows.lists.indicators.headings import FIELDS, LABELS, MEASURE, field_of, is_enough
from workflows.lists.indicators.locations import locate
from workflows.lists.indicators.periods import split_period
from workflows.lists.sheets import Sheet, shown
from workflows.lists.tables import Table, guessed_tables
from workflows.lists.values.areas import PROVINCE

_BY_HEADINGS: Final = figures_kind(field_of, is_enough, LABELS, FIELDS, MEASURE)
_SAMPLE: Final = 20  # rows


def _detect(sheet: Sheet) -> list[Table]:
    return _BY_HEADINGS.detect(sheet) or list(filter(_is_statistical, guessed_tables(sheet, field_of)))


def _is_statistical(table: Table) -> bool:
    """Return whether a table with unknown headings has periods across it or provinces down it."""
    texts = [column.heading for column in table.columns]
    if any(text[:1].isdigit() and not any(split_period(text)[0]) for text in texts):
        return False  # The first row holds values.
    if sum(any(period) and not rest for period, rest in map(split_period, texts)) > 1:
        return True
    rows = table.rows[:_SAMPLE]
    names = {text for row in rows for value in row.values if (text := shown(value))[:1].isalpha()}
    return 2 * sum(locate(name, (PROVINCE,), ()).is_certain for name in names) > max(len(rows), 2)


TABLES: Final = replace(_BY_HEADINGS, detect=_detect)
