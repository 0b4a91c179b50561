"""The tables of projects and indicators as the sheets of a file."""

from __future__ import annotations

from collections.abc import Iterable

from workflows.core.spreadsheets import Sheet
from workflows.plans.content.imports.workbook import Table


def as_sheets(tables: Iterable[Table]) -> list[Sheet]:
    """Convert tables to sheets, keeping their locked cells and drop-down choices."""
    return [Sheet(table.name, table.headings, table.rows, table.locked, table.offered) for table in tables]
