"""Selects the part of a file that the import preview shows: one sheet, and a page of its rows and columns.

The rows can be filtered by their role, such as data or rejected.
"""

from __future__ import annotations

import re
from bisect import bisect_left
from collections import Counter
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.web.imports.sheet_grid import contains, visible_columns
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole, TableLayout
from saanphaen.workflows.imports.readers.sheets import CellRange, CellRef, OpenedFile, column_to_letters

Query = Mapping[str, str | int | None]

WINDOW_PARAMETERS: Final = ("sheet", "sheet_role", "sheet_rows", "sheet_columns", "sheet_cell")
ROWS_PER_PAGE: Final = 20
COLUMNS_PER_PAGE: Final = 26
_MAX_HEADER_ROWS: Final = 6
_MAX_VARIANTS: Final = 12
_ADDRESS: Final = re.compile(r"([A-Z]{0,3})(\d{0,7})")


class Window:
    """The rows and columns that a query selects. Invalid parameters select the defaults."""

    def __init__(self, opened: OpenedFile, interpretation: Interpretation, query: Mapping[str, str]) -> None:
        names = [sheet.name for sheet in opened.sheets]
        preferred_sheets = [question.choice.sheet for question in interpretation.questions] + [
            table.sheet for table in interpretation.tables
        ]
        default = next((names.index(name) + 1 for name in preferred_sheets if name in names), 1)
        self.number = offset_page("sheet", len(names), size=1, values={"sheet": str(default), **query}).number
        self.sheet = sheet = opened.sheets[self.number - 1]
        self.tables = [table for table in interpretation.tables if table.sheet == sheet.name]
        self.header_rows = {number for table in self.tables for number in table.header_rows}
        self.roles = {row.number: interpretation.roles.get(RowLocation(sheet.name, row.number)) for row in sheet.rows}
        role_counts = Counter(self.roles.values())
        self.counts = {role: role_counts[role] for role in RowRole if role_counts[role]}
        self.role = next((role for role in self.counts if role == query.get("sheet_role")), None)
        is_mostly_rejected = (
            len(sheet.rows) > ROWS_PER_PAGE and 0 < role_counts[RowRole.DATA] < role_counts[RowRole.REJECTED]
        )
        if is_mostly_rejected and query.keys().isdisjoint(WINDOW_PARAMETERS):  # such as a table of all provinces
            self.role = RowRole.DATA

        rows = [row for row in sheet.rows if self.role in (None, self.roles[row.number])]
        columns = visible_columns(sheet)
        # The cell to which a link points, which decides the default pages.
        self.target = _parse_target_cell(query.get("sheet_cell", ""), columns)
        self.row_page = _page("sheet_rows", [row.number for row in rows], ROWS_PER_PAGE, query, self.target.row)
        self.column_page = _page("sheet_columns", columns, COLUMNS_PER_PAGE, query, self.target.column)
        self.columns = self.column_page.slice(columns)
        groups = [columns[start : start + COLUMNS_PER_PAGE] for start in range(0, len(columns), COLUMNS_PER_PAGE)]
        self.column_groups = [f"{column_to_letters(group[0])}–{column_to_letters(group[-1])}" for group in groups]
        numbers = [row.number for row in self.row_page.slice(rows)]
        self.table = self._table_at(
            next((number for number in numbers if number == self.target.row), min(numbers, default=0))
        )
        headers = self.table.header_rows[:_MAX_HEADER_ROWS] if self.table else ()
        visible_numbers = {*numbers, *headers}
        self.rows = [row for row in sheet.rows if row.number in visible_numbers]

    def query_with(self, changes: Query) -> Query:
        """Return the query of this window with some changes. Another sheet, role or row starts at its own page."""
        if "sheet" in changes:
            return changes
        pages = {page.parameter: page.number for page in (self.row_page, self.column_page) if page.number > 1}
        query = {"sheet": self.number, "sheet_role": self.role, "sheet_cell": self.target.address, **pages}
        if changes.keys() & {"sheet_role", "sheet_cell"}:
            query |= {"sheet_role": None, "sheet_rows": None, "sheet_cell": None}
        return {**query, **changes}

    @property
    def variants(self) -> list[TableLayout]:
        """The first table with each set of headings. Printed pages and tables side by side count as one."""
        by_header = {tuple(table.header_rows): table for table in reversed(self.tables)}
        by_columns = {frozenset(choice.key for choice in table.columns.values()): table for table in by_header.values()}
        return sorted(by_columns.values(), key=lambda table: table.range.first_row)[:_MAX_VARIANTS]

    def is_in_table(self, area: CellRange) -> bool:
        """Return whether a cell is in the range of a table."""
        return any(contains(table.range, area.first_row, area.first_column) for table in self.tables)

    def _table_at(self, row: int) -> TableLayout | None:
        last = self.tables[-1] if self.tables else None
        return next((table for table in self.tables if row <= table.range.last_row), last)


def _parse_target_cell(address: str, columns: list[int]) -> CellRef:
    match = _ADDRESS.fullmatch(address.strip().upper())
    if match is None:
        return CellRef(None)
    return CellRef(
        None,
        int(match[2] or 0) or None,
        next((column for column in columns if column_to_letters(column) == match[1]), None),
    )


def _page(parameter: str, items: list[int], size: int, query: Mapping[str, str], target: int | None) -> Page:
    """Return the page that the query names, or else the page that contains `target`."""
    page = offset_page(parameter, len(items), size=size, values=query)
    if target is None or parameter in query:
        return page
    return replace(page, number=min(bisect_left(items, target) // size + 1, page.last))
