"""Stops a reader from silently joining or mixing two columns that have the same heading."""

from __future__ import annotations

from bisect import bisect_left
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace

from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation
from saanphaen.workflows.imports.readers.sheets import CellRef, column_to_letters
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell


def without_repeated_columns(table: SheetTable, fields: Collection[str], ignored: str | None) -> SheetTable:
    """Of equal columns with one of `fields`, keep those that the user chose, or else the first filled one.

    The others get the field `ignored`, so they are reported as left out. Columns below one merged heading belong
    together, such as a first name and a surname.
    """
    by_heading: defaultdict[object, list[SheetColumn]] = defaultdict(list)
    for column in table.columns:
        if column.heading and column.field in fields and not column.is_hidden:
            by_heading[column.heading, column.field].append(column)
    left_out: set[int] = set()
    for columns in by_heading.values():
        if len(columns) > 1 and all(_has_own_heading(table, column.at) for column in columns):
            filled = [column for column in columns if _is_filled(table, column.at)]
            kept = [column for column in columns if column.is_chosen] or filled[:1]
            left_out.update(column.at for column in columns if kept and column not in kept)
    if not left_out:
        return table
    return replace(
        table, columns=[replace(column, field=ignored) if column.at in left_out else column for column in table.columns]
    )


def alternating_columns(table: SheetTable) -> Iterator[tuple[CellRef, CellRef]]:
    """Yield the headings of two equal columns that never fill the same row, so that no duplicate reveals them."""
    previous: dict[str, SheetColumn] = {}
    counts = Counter(column.heading for column in table.columns)
    for column in table.columns:
        if counts[column.heading] == 1 or not _is_filled(table, column.at):
            continue
        other = previous.get(column.heading)
        previous[column.heading] = column
        if (
            other
            and have_equal_headings(table, (other, column))
            and all(is_blank_cell(row.cell(other.at)) or is_blank_cell(row.cell(column.at)) for row in table.rows)
        ):
            yield table.heading_cell(other.at), table.heading_cell(column.at)


def combined_columns(
    pairs: Iterable[tuple[CellRef, CellRef]], result: Interpretation, findings: Iterable[ReaderFinding]
) -> Iterator[ReaderFinding]:
    """Report the pairs from `alternating_columns` that the reader has neither separated nor left out."""
    meanings = {choice.source: choice.value for table in result.tables for choice in table.columns.values()}
    codes = (Code.EQUAL_HEADING, Code.COLUMN_UNUSED)
    reported = {(finding.sheet, finding.column) for finding in findings if finding.code in codes}
    for first, second in pairs:
        letters = [column_to_letters(cell.column or 0) for cell in (first, second)]
        is_reported = any((first.sheet, letter) in reported for letter in letters)
        if not is_reported and meanings.get(first, IGNORE) == meanings.get(second) != IGNORE:
            yield ReaderFinding(
                code=Code.COLUMNS_COMBINED, sheet=first.sheet, text=f"{first.address}, {second.address}"
            )


def have_equal_headings(table: SheetTable, columns: Iterable[SheetColumn]) -> bool:
    """Return whether a heading is written above several of the columns. One merged heading does not count."""
    headings = [column.heading for column in columns if column.heading and _has_own_heading(table, column.at)]
    return len(set(headings)) < len(headings)


def _has_own_heading(table: SheetTable, position: int) -> bool:
    rows = table.sheet.rows
    index = bisect_left(rows, table.heading_cell(position).row or 0, key=lambda row: row.number)
    return any(rows[index].values[position : position + 1])


def _is_filled(table: SheetTable, position: int) -> bool:
    return any(not is_blank_cell(row.cell(position)) for row in table.rows)
