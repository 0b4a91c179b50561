"""Joins the rows that a user has marked as continued to the row above them.

Texts are appended, and empty cells are filled. A row stays separate if it would join a header, or put a second value
into a cell with a number or date. Only the reader of projects, which joins such rows itself, adds amounts.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import zip_longest

from saanphaen.workflows.imports.readers.cells.editing import without_rows
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import CONTINUED_ROW, Aspect, Choices, get_chosen_value
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole
from saanphaen.workflows.imports.readers.sheets import MarkKind, OpenedFile, SheetRow, Value
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number


def with_joined_rows(
    opened: OpenedFile, choices: Choices, earlier: Interpretation, findings: Sequence[ReaderFinding]
) -> tuple[OpenedFile, dict[RowLocation, RowLocation]]:
    """Join the rows that an `earlier` reading has left separate. Return the file, and the row that each has joined."""
    handled = {finding.at for finding in findings if finding.code is Code.JOINED}
    headers = {RowLocation(table.sheet, number) for table in earlier.tables for number in table.header_rows}
    targets = {}
    sheets = []
    for sheet in opened.sheets:
        unread = {(mark.row, mark.column) for mark in sheet.marks if mark.kind in (MarkKind.STRUCK, MarkKind.INVISIBLE)}
        rows = {row.number: row for row in sheet.rows}
        removed = set()
        above: RowLocation | None = None
        for row in sheet.rows:
            place = RowLocation(sheet.name, row.number)
            role = get_chosen_value(choices, Aspect.ROW, str(row.number), sheet.name)
            is_pending = role == CONTINUED_ROW and place not in handled
            if is_pending and above and (joined := _join(rows[above.row], row, unread)):
                rows[above.row] = joined
                targets[place] = above
                removed.add(row.number)
            elif place in headers or earlier.roles.get(place) is RowRole.TOTAL:
                above = None
            elif role not in (RowRole.NOTE, RowRole.REJECTED):
                above = place
        sheets.append(without_rows(replace(sheet, rows=list(rows.values())), removed))
    return replace(opened, sheets=sheets), targets


def _join(above: SheetRow, row: SheetRow, unread: Collection[tuple[int, int]]) -> SheetRow | None:
    values: list[Value] = []
    for column, (upper, lower) in enumerate(zip_longest(above.values, row.values)):
        if is_blank_cell(lower) or (row.number, column) in unread:
            values.append(upper)
        elif is_blank_cell(upper):
            values.append(lower)
        elif all(isinstance(value, str) and read_number(value) is None for value in (upper, lower)):
            values.append(upper if upper == lower else f"{upper} {lower}")
        else:
            return None
    return SheetRow(above.number, values)
