"""The tables of projects and indicators as the sheets of a file."""

from __future__ import annotations

from collections.abc import Iterable

from workflows.core.spreadsheets import Sheet
from workflows.plans.content.imports.workbook import Table


def as_sheets(tables: Iterable[Table]) -> list[Sheet]:
    """Return tables with what is locked and offered in them."""
    return [Sheet(one.name, one.headings, one.rows, one.locked, one.offered) for one in tables]
