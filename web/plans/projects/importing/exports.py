"""The tables of projects and indicators as the sheets of a file."""

from __future__ import annotations

from collections.abc import Iterable

from saanphaen.workflows.core.spreadsheets import ExportSheet
from saanphaen.workflows.plans.content.imports.workbook import WorkbookSheet


def as_sheets(tables: Iterable[WorkbookSheet]) -> list[ExportSheet]:
    """Convert tables to sheets, keeping their locked cells and drop-down choices."""
    return [ExportSheet(table.name, table.headings, table.rows, table.locked, table.dropdowns) for table in tables]
