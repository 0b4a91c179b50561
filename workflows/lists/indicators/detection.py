"""Finds the indicator tables of a sheet."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise, takewhile
from typing import Final

from workflows.lists.figures import TABLE_TITLE, figures_kind
from workflows.lists.indicators.headings import FIELDS, LABELS, MEASURE, PART, field_of, is_enough
from workflows.lists.indicators.locations import locate
from workflows.lists.indicators.measures import split_unit
from workflows.lists.indicators.periods import split_period
from workflows.lists.interpretation.choices import CellRef
from workflows.lists.other_rows import is_note
from workflows.lists.sheets import Row, Sheet, Value, shown
from workflows.lists.tables import OF_YEAR, Table, guessed_tables, table_below
from workflows.lists.values.amounts import says_nothing
from workflows.lists.values.areas import PROVINCE
from workflows.thai import tidy

_BY_HEADINGS: Final = figures_kind(field_of, is_enough, LABELS, FIELDS, MEASURE)
_MOST_TITLES: Final = 5  # rows
_SAMPLE: Final = 20  # rows


def _detect(sheet: Sheet) -> list[Table]:
    tables = _BY_HEADINGS.detect(sheet)
    if not tables:
        return list(filter(_is_statistical, map(_with_whole_header, guessed_tables(sheet, field_of))))
    starts = _further_label_columns([one for one in tables if one.header_rows == tables[0].header_rows])
    starts = starts or _repeated_headings(tables[0])
    if not starts:
        return _with_titles(sheet, tables)
    found = []
    for start, stop in pairwise([0, *starts, max(len(row.values) for row in sheet.rows)]):
        rows = (Row(row.number, [*[None] * start, *row.values[start:stop]]) for row in sheet.rows)
        side = replace(sheet, rows=[row for row in rows if any(value is not None for value in row.values)])
        found += [
            replace(one, sheet=sheet, span=range(start, stop)) for one in _with_titles(side, _BY_HEADINGS.detect(side))
        ]
    return found


def _with_whole_header(table: Table) -> Table:
    """Extend a guessed header row to the rows above and below it that share its heading of the labels."""
    rows = {row.number: row.values for row in table.sheet.rows}
    first, last = table.header_rows[0], table.header_rows[-1]

    def is_header(number: int) -> bool:
        cells = [value for value in rows.get(number, ()) if value is not None]
        return len(cells) > 1 and all(map(_is_text, cells)) and not TABLE_TITLE.match(shown(cells[0]))

    while rows[first][0] is None and is_header(first - 1):
        first -= 1
    while is_header(last + 1) and rows[last + 1][0] is None:
        last += 1
    return table_below(table.sheet, field_of, range(first, last + 1))


def _further_label_columns(tables: Sequence[Table]) -> list[int]:
    """Return where further tables begin beside the first: at labels after which the years start again."""
    years = {one.at: one.field for table in tables for one in table.columns if (one.field or "").startswith(OF_YEAR)}
    rows = tables[0].rows[:_SAMPLE]
    starts = []
    for before, after in pairwise(sorted(years)):
        if years[after] == years[min(years)]:
            between = range(before + 1, after)
            starts += [
                at
                for at in between
                if sum(at < len(row.values) and _is_text(row.values[at]) for row in rows) * 3 >= len(rows) > 0
            ][:1]
    return starts


def _repeated_headings(table: Table) -> list[int]:
    """Return where the headings start again, as they do when a long list is printed in two halves."""
    columns = [one for one in table.columns if one.heading]
    pairs = [(one.heading, after.heading) for one, after in pairwise(columns)]
    if not pairs or len(set(pairs[0])) == 1 or not any(one.field in LABELS for one in columns[:2]):
        return []
    return [columns[index].at for index, pair in enumerate(pairs) if index and pair == pairs[0]]


def _is_text(value: Value) -> bool:
    return isinstance(value, str) and sum(map(str.isalpha, value)) > 1 and not says_nothing(value)


def _with_titles(sheet: Sheet, tables: list[Table]) -> list[Table]:
    """Give further tables their titles of several cells, such as a province on the left and a unit on the right."""
    indexes = {row.number: index for index, row in enumerate(sheet.rows)}
    for number in range(1, len(tables)):
        before, table = tables[number - 1], tables[number]
        first, end = indexes[before.header_rows[-1]] + 1, indexes[table.header_rows[0]]
        rows = [*takewhile(_is_title, reversed(sheet.rows[max(first, end - _MOST_TITLES) : end]))][::-1]
        titles = [
            (CellRef(sheet.name, row.number, at), tidy(shown(value)))
            for row in rows
            for at, value in enumerate(row.values)
            if value is not None
        ]
        if len(titles) > len(rows):
            tables[number - 1] = replace(before, rows=[row for row in before.rows if row not in rows])
            repeated = [*table.repeated_rows, *(row.number for row in rows)]
            tables[number] = replace(
                table, titles=titles, above=[text for _cell, text in titles], repeated_rows=repeated
            )
    return tables


def _is_title(row: Row) -> bool:
    first, *others = texts = [tidy(shown(value)) for value in row.values if value is not None]
    return not is_note(texts) and bool(TABLE_TITLE.match(first) or all(split_unit(text)[1] for text in others))


def _is_statistical(table: Table) -> bool:
    """Return whether a table with unknown headings has periods, areas or sexes across it, or areas down it."""
    texts = [column.heading for column in table.columns]
    if any(text[:1].isdigit() and not any(split_period(text)[0]) for text in texts):
        return False  # The first row holds values.
    if sum(any(period) and not rest for period, rest in map(split_period, texts)) > 1:
        return True
    if sum(bool(PART.fullmatch(text)) or locate(text, (PROVINCE,), ()).is_certain for text in texts) > 1:
        return True
    rows = table.rows[:_SAMPLE]
    names = {text for row in rows for value in row.values if (text := shown(value))[:1].isalpha()}
    return 2 * sum(locate(name, (PROVINCE,), ()).is_certain for name in names) > max(len(rows), 2)


TABLES: Final = replace(_BY_HEADINGS, detect=_detect)
