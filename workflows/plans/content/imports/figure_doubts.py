"""Finds the doubtful figures that no reader of lists can see: those of an edited export, and sudden increases.

An export is not read like an office's list, and only the cells that somebody has edited are in doubt. An increase shows
only in comparison with the plan. As with a reader's doubts, each cause is one question.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from decimal import Decimal

from saanphaen.workflows.core.money import is_implausible, to_baht
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, quote_figures
from saanphaen.workflows.imports.readers.values.amounts import MIN_PROJECT_SATANG
from saanphaen.workflows.imports.readers.values.outliers import find_outliers
from saanphaen.workflows.plans.content.imports.lines import MONEY, TARGETS, TOTAL, VALUES, ListRow, Value
from saanphaen.workflows.plans.content.imports.row_stamps import changed_since


def sudden_increases(row: ListRow, stored: Mapping[str, Value], cells: Collection[str]) -> Iterator[ReaderFinding]:
    """Yield a finding for each amount in these cells that is ten times the plan's amount, or more."""
    for name, satang in _amounts(row).items():
        old = stored.get(name)
        if name in cells and isinstance(old, int) and old >= MIN_PROJECT_SATANG and is_implausible(satang, old):
            quote = quote_figures(row.text("name"), map(to_baht, (old, satang)))
            yield replace(_finding(Code.INCREASE, row, name, to_baht(satang)), quote=quote)


def doubts_of_exported_row(row: ListRow, stored: Mapping[str, Value]) -> Iterator[ReaderFinding]:
    """Yield the doubts about the edited figures of a row. `stored` has the plan's cells, if the row has an object."""
    edited = set() if row.requests_removal else changed_since(row.cells, row.stamp, row.cells)
    amounts = _amounts(row)
    total, sum_of_years = row.cells.get(TOTAL), sum(amounts.values())
    if TOTAL in edited and isinstance(total, int) and sum_of_years not in (0, total):
        quote = quote_figures(row.text("name"), map(to_baht, amounts.values()))
        yield ReaderFinding(
            code=Code.SUM_MISMATCH, at=row.at, difference=total - sum_of_years, computed=sum_of_years, quote=quote
        )
    doubted = list(sudden_increases(row, stored, edited))
    doubted += (
        _finding(Code.TINY_AMOUNT, row, name, to_baht(satang))
        for name, satang in amounts.items()
        if name in edited and 0 < satang < MIN_PROJECT_SATANG
    )
    yield from doubted
    undoubted = edited - {finding.field for finding in doubted}
    for field in (MONEY, VALUES, TARGETS):
        figures = {
            f"{field}.{year}": to_baht(value) if isinstance(value, int) else value
            for year, value in sorted(row.cells_by_year(field).items())
            if isinstance(value, int | Decimal)
        }
        yield from (
            _finding(Code.JUMP, row, name, figures[name]) for name in find_outliers(figures) if name in undoubted
        )


def _amounts(row: ListRow) -> dict[str, int]:
    return {name: value for name, value in row.cells.items() if name.startswith(f"{MONEY}.") and isinstance(value, int)}


def _finding(code: Code, row: ListRow, cell: str, figure: Decimal) -> ReaderFinding:
    quote = quote_figures(row.text("name") or row.text("measure"), [figure])
    return ReaderFinding(code=code, at=row.at, field=cell, text=format_trimmed(figure), quote=quote)
