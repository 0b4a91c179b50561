"""Restores imported dates that a spreadsheet program converted wrongly when they were typed or opened.

Each correction is proposed to the `Interpreter`, which lets the user override it. B.E. is the Buddhist Era.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.typed_values.dates import common_era, read_date
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.sheets import CellRef, SheetRow, Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.date_order import DatePattern
from saanphaen.workflows.imports.readers.values.dates import read_date_cell

_YEAR: Final = re.compile(r"(?<!\d)19[4-9]\d(?!\d)")
_NUMERIC: Final = re.compile(r"\s*\d\d?[-/]\d\d?[-/]\d\d")
_PLAUSIBLE_FROM: Final = 1980  # Somebody may have held a position since then.
_YEAR_SHIFT: Final = 57  # from 1970 to 2027, which is B.E. 2570
_MONTHS: Final = 12
_MIN_DAYS: Final = 3


def with_restored_dates(
    table: SheetTable, columns: Sequence[int], interpreter: Interpreter, pattern: DatePattern = DatePattern.ANY
) -> SheetTable:
    """Return the table with the dates in `columns` restored to what was originally typed."""
    return _restore_order(_restore_years(table, columns, interpreter), columns, interpreter, pattern)


def _restore_years(table: SheetTable, columns: Sequence[int], interpreter: Interpreter) -> SheetTable:
    """Restore two-digit Buddhist years. Excel stores a typed 70, which means B.E. 2570, as 1970."""
    years = {
        column: {int(match[0]): row for row, value in _cells(table, column) if (match := _YEAR.search(_text(value)))}
        for column in columns
    }
    if all(year >= _PLAUSIBLE_FROM for column_years in years.values() for year in column_years):
        return table
    for column in filter(years.get, columns):
        latest = max(years[column])
        sheet = table.sheet.name
        choice = InterpretationChoice(
            aspect=Aspect.SHORT_YEARS,
            subject=table.subject(column),
            sheet=sheet,
            value="buddhist",
            source=CellRef(sheet, years[column][latest], column),
            options=("buddhist", "keep"),
        )
        if latest >= _PLAUSIBLE_FROM:
            interpreter.ask(choice, "short_years", text=str(latest))
        if interpreter.decide(choice).value == "buddhist":
            table = _map_cells(table, [column], _shift_year)
    return table


def _text(value: Value) -> str:
    text = format_cell_value(value)
    return str(read_date_cell(text) or text) if text.isdecimal() else text


def _shift_year(value: Value) -> Value:
    text, count = _YEAR.subn(lambda match: str(int(match[0]) + _YEAR_SHIFT), _text(value))
    if not count:
        return value
    return (read_date(text) or text) if isinstance(value, dt.date) else text


def _restore_order(
    table: SheetTable, columns: Sequence[int], interpreter: Interpreter, pattern: DatePattern
) -> SheetTable:
    """Restore dates whose day and month were swapped.

    If Excel is set to the other date order, it swaps them up to the 12th and leaves later dates as text.
    """
    cells = {column: [*_cells(table, column)] for column in columns}
    stored = [(row, column, value) for column in columns for row, value in cells[column] if isinstance(value, dt.date)]
    example = next(((row, column) for row, column, day in stored if day.day != day.month), None)
    if example is None or any(day.day > _MONTHS for _row, _column, day in stored):
        return table
    texts = [
        value for column in columns for _row, value in cells[column] if isinstance(value, str) and _NUMERIC.match(value)
    ]
    # Count the orders in which each text is a valid date. Excel leaves as text those that fit only one.
    orders = {bool(read_date(text)) + bool(read_date(text, month_first=True)) for text in texts} - {0}
    values = [value for _row, value in cells[example[1]]]
    unchanged = _days(values)
    swapped = _days([*map(_swap_day_and_month, values)])
    if orders:
        is_suspect = orders == {1} and _irregularity(swapped, pattern) <= _irregularity(unchanged, pattern)
    else:
        is_one_month = len({day.replace(day=1) for day in swapped}) == 1
        is_suspect = pattern is DatePattern.CLUSTERED and is_one_month and len(set(unchanged)) >= _MIN_DAYS
    choice = InterpretationChoice(
        aspect=Aspect.SWAPPED_DATES,
        subject=table.subject(example[1]),
        sheet=table.sheet.name,
        value="swap" if is_suspect else "keep",
        source=CellRef(table.sheet.name, *example),
        options=("swap", "keep"),
    )
    choice = interpreter.ask(choice, "swapped_dates") if is_suspect else interpreter.decide(choice)
    return _map_cells(table, columns, _swap_day_and_month) if choice.value == "swap" else table


def _swap_day_and_month(value: Value) -> Value:
    return value.replace(month=value.day, day=value.month) if isinstance(value, dt.date) else value


def _days(values: Sequence[Value]) -> list[dt.date]:
    days = (
        common_era(cell)
        if isinstance(cell, dt.date)
        else read_date(str(cell)) or read_date(str(cell), month_first=True)
        for cell in values
    )
    return [*filter(None, days)]


def _irregularity(days: Sequence[dt.date], pattern: DatePattern) -> int:
    """Measure how badly dates fit their pattern. Appointments usually begin on the first of a month."""
    if pattern is DatePattern.CLUSTERED:
        return (max(days) - min(days)).days
    if pattern is DatePattern.SORTED:
        return sum(after < before for before, after in pairwise(days))
    return sum(day.day != 1 for day in days)


def _cells(table: SheetTable, column: int) -> Iterator[tuple[int, Value]]:
    return ((row.number, row.values[column]) for row in table.rows if column < len(row.values) and row.values[column])


def _map_cells(table: SheetTable, columns: Collection[int], change: Callable[[Value], Value]) -> SheetTable:
    """Apply a change to some columns of a table, and of its sheet, from which merged cells are read."""
    rows = {
        row.number: SheetRow(
            row.number, [change(cell) if column in columns else cell for column, cell in enumerate(row.values)]
        )
        for row in table.rows
    }
    sheet = table.sheet
    if sheet.merged:
        sheet = replace(sheet, rows=[rows.get(row.number, row) for row in sheet.rows])
    return replace(table, sheet=sheet, rows=list(rows.values()))
