"""Reads an export of the statistics catalogue back in, even after editing in a spreadsheet program.

The `exporting` module writes these files, with one value per row.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.spreadsheets import unescape
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.core.typed_values.missing_values import Missing
from saanphaen.workflows.data.errors import InvalidPeriod
from saanphaen.workflows.data.imports.table import Cell, DataOptions, DataTable, TableSeries
from saanphaen.workflows.data.periods import period_kind_of
from saanphaen.workflows.data.states import Status
from saanphaen.workflows.imports.readers.cells.preparation import prepare_cells
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.hidden_data import unread_content_findings
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.statistics.locations import locate_code
from saanphaen.workflows.imports.readers.kinds.statistics.missing_values import missing_reason
from saanphaen.workflows.imports.readers.kinds.statistics.periods import split_period
from saanphaen.workflows.imports.readers.sheets import OpenedFile, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.values.amounts import read_number

_HEADINGS: Final = frozenset({"measure", "area", "period", "value"})
_EXPORT_HEADINGS: Final = ("dimensions", "version", "frequency", "is_total")  # One of them identifies an export.
_TITLE_ROWS: Final = 10


class _UnreadableError(Exception):
    """A cell is invalid. The first argument is the heading of its column."""


def read_export(opened: OpenedFile, options: DataOptions) -> DataTable | None:
    """Return the values of an export, or None for any other file."""
    if not any(_read_headings(row) for sheet in opened.sheets for row in sheet.rows[:_TITLE_ROWS]):
        return None
    prepared, skipped = prepare_cells(opened, Interpreter(), keep_provisional_marks=True)
    series = []
    findings = [*unread_content_findings(opened), *skipped]
    for sheet in prepared.sheets:
        headings: list[str] = []
        for row in sheet.rows:
            if row_headings := _read_headings(row):
                headings = row_headings
            elif headings:
                texts = (unescape(format_cell_value(value).strip()) for value in row.values)
                empty_cells = dict.fromkeys([*headings, "name", "unit", "frequency"], "")
                cells = empty_cells | dict(zip(headings, texts, strict=False))
                # The column "invented" marks demonstration data.
                if _is_true(cells, "invented"):
                    options = replace(options, invented=True)
                try:
                    series.append(_read_series(cells, options))
                except _UnreadableError as error:
                    at = RowLocation(sheet.name, row.number)
                    field = error.args[0]
                    findings.append(ReaderFinding(code=Code.UNREADABLE, at=at, field=field, text=cells.get(field, "")))
        if sheet.rows and not headings:
            findings.append(ReaderFinding(code=Code.SHEET_UNUSED, sheet=sheet.name))
    if not series and not findings:
        raise no_table("indicators", ())
    return DataTable(series, findings, options)


def _read_headings(row: SheetRow) -> list[str]:
    """Return the headings in a row, or an empty list if it is not the header of an export."""
    headings = [format_cell_value(value).strip().lower() for value in row.values]
    return headings if _HEADINGS.issubset(headings) and any(heading in headings for heading in _EXPORT_HEADINGS) else []


def _is_true(cells: Mapping[str, str], field: str) -> bool:
    return cells.get(field, "").lower() in ("true", "1")


def _read_series(cells: Mapping[str, str], options: DataOptions) -> TableSeries:
    dimensions = _read_dimensions(cells.get("dimensions", ""))
    name = cells["name"] if "dimensions" in cells else ""  # Without dimensions, only the full name separates series.
    name = name or cells["measure"].removesuffix(" ".join(dimensions.values())).strip()
    place = cells.get("place", "")
    area = locate_code(cells["area"]).area
    if not name:
        raise _UnreadableError("measure")
    if not area and (cells["area"] or not place):
        raise _UnreadableError("area")
    # A file name is not a publisher.
    source = "" if cells.get("source") == cells.get("file") else cells.get("source")
    return TableSeries(
        name=name,
        unit=cells["unit"] or options.unit,
        label=cells["measure"],
        area=area or "",
        place=place,
        within=cells.get("within", ""),
        dimensions=dimensions,
        fiscal=_is_true(cells, "fiscal"),
        is_total=_is_true(cells, "is_total"),
        source=options.source or source or options.default_source,
        cells=[_read_cell(cells)],
    )


def _read_dimensions(text: str) -> dict[str, str]:
    try:
        return {key: str(value) for key, value in json.loads(text or "{}").items()}
    except (ValueError, AttributeError, RecursionError):
        raise _UnreadableError("dimensions") from None


def _read_cell(cells: Mapping[str, str]) -> Cell:
    """Return a row's period and number, followed by its status.

    Without a number, the third item is the day on which the number is expected, or the reason why it is missing.
    """
    stated = split_period(cells["period"])[0]
    # Excel turns months into dates.
    period = (stated._replace(day=0) if cells["frequency"] == "month" else stated).text
    try:
        period_kind_of(period)
    except InvalidPeriod:
        raise _UnreadableError("period") from None
    if (number := read_number(cells["value"])) is not None:
        if (status := cells.get("status", "").lower() or Status.FINAL) not in list(Status):
            raise _UnreadableError("status")
        return period, str(number), status
    if (reason := missing_reason(cells["value"])) is None:
        raise _UnreadableError("value")
    if day := read_date(cells.get("expected_on", "")):
        return period, None, day.isoformat()
    return (
        period,
        None,
        cells["missing"] if cells.get("missing") in (Missing.PENDING, Missing.NOT_COLLECTED) else reason,
    )
