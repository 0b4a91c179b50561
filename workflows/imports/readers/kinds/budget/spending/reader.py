"""Reads the Comptroller General's weekly report on the spending of all provinces and clusters (units).

Each unit's budget, commitments and payments are checked against the report's own totals.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import ROUND_HALF_UP
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import MAX_SATANG, SATANG_PER_BAHT, format_whole_baht
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.imports.readers.cells.preparation import prepare_cells
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.formats.format_detection import open_file
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.kinds.budget.spending.layout import (
    AMOUNTS,
    SpendingTable,
    all_units,
    find_table,
    is_central,
    stated_targets,
)
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.pipeline.odd_numbers import odd_rows
from saanphaen.workflows.imports.readers.sheets import (
    OpenedFile,
    SheetRow,
    column_to_letters,
    format_cell_value,
    join_truncated,
)
from saanphaen.workflows.imports.readers.values.amounts import has_unclear_point, read_number
from saanphaen.workflows.imports.readers.values.scales import MONEY_UNITS, in_unit

_MILLION: Final = 1_000_000
_NO_UNIT: Final = re.compile("(?:ชื่อ|กลุ่ม|จังหวัด|[/ ])+|(?:(?:ค่า)?เฉลี่ย|คิดเป็น|ร้อยละ).*")  # a heading or a statistic
_Amounts = Mapping[tuple[str, str], int]


@dataclass(frozen=True, slots=True)
class SpendingLine:
    """A unit's budget, open commitments and payments in satang, for `all`, `current` and `capital` expenditure."""

    at: RowLocation
    unit: str
    amounts: dict[str, tuple[int, int, int]]


@dataclass(frozen=True, slots=True)
class SpendingFile:
    """One report. `notices` gives the details of each warning by its code."""

    lines: list[SpendingLine]
    as_of: dt.date | None
    fiscal_year: int | None  # C.E.
    notices: dict[str, str]
    # Each target's fiscal month, kind of expense, measure and percentage.
    targets: list[tuple[int, str, str, str]]
    scale: int | None = None  # The unit of money, in baht.
    # The cell that states each setting or heads each column, and the settings that the user chose instead.
    cells: dict[str, str] = field(default_factory=dict)
    chosen: list[str] = field(default_factory=list)

    @property
    def doubts(self) -> dict[str, str]:
        """The notices that put amounts in doubt, so that the user must confirm them."""
        return {code: text for code, text in self.notices.items() if code in ("odd_number", "no_scale")}


def invalid_report_error(problem: str, text: str = "") -> FileUnreadable:
    """Return the error for a report that cannot be used."""
    message = f"Expected a consistent report on the provinces' spending, but found: {problem} {text}"
    return FileUnreadable(message, reason=UnreadableReason.INVALID_SPENDING, problem=problem, text=text)


def read_spending(
    content: bytes,
    *,
    sheet_name: str | None = None,
    money_unit: str | None = None,
    as_of: str | None = None,
    with_hidden: bool = False,
) -> SpendingFile:
    """Read the whole workbook or its sheet of provinces. Of several weeks in one file, the newest is read.

    The user can instead name the sheet, type its date as `as_of`, and overrule its unit with one of `MONEY_UNITS`.

    Raises:
        FileUnreadable: The file lacks that sheet, or its figures are unreadable or contradict each other.
    """
    day = read_date(as_of) if as_of else None
    if as_of and not day:
        raise invalid_report_error("typed_date", as_of[:100])
    opened = open_file(content, with_hidden=with_hidden)
    chosen = [
        sheet for sheet in opened.sheets if not sheet_name or canonical(sheet.name or "") == canonical(sheet_name)
    ]
    if sheet_name and not chosen:
        raise invalid_report_error("unknown_sheet", sheet_name[:100])
    # A filter only hides rows, and the total still includes them.
    sheets = [replace(sheet, hidden_rows=(), hidden_columns=()) for sheet in chosen if find_table(sheet)]
    tables = list(filter(None, map(find_table, prepare_cells(OpenedFile(sheets), Interpreter({}))[0].sheets)))
    if not tables:
        raise invalid_report_error("central" if any(map(is_central, chosen)) else "no_sheet")
    if not (tables := [table for table in tables if not table.is_partial]):
        raise invalid_report_error("partial")
    newest = max(table.days[-1:] for table in tables)
    readings = [_read_table(table, money_unit, day) for table in tables if table.days[-1:] == newest]
    report = max(readings, key=lambda reading: len(reading.lines))
    totals = {line.unit: line.amounts["all"] for line in report.lines}
    if any(totals.get(line.unit) != line.amounts["all"] for reading in readings for line in reading.lines):
        raise invalid_report_error(
            "sheets_differ", join_truncated([reading.lines[0].at.sheet or "" for reading in readings])
        )
    if tables[1:]:
        report.notices["several_sheets"] = report.lines[0].at.sheet or ""
    settings = {"sheet": sheet_name, "money_unit": money_unit, "as_of": as_of}
    return replace(
        report,
        chosen=[name for name, value in settings.items() if value],
        targets=sorted(set(stated_targets(opened.sheets, report.fiscal_year))),
    )


def _read_table(table: SpendingTable, money_unit: str | None, day: dt.date | None) -> SpendingFile:
    days = table.days
    as_of = day or (days[0] if len(days) == 1 else None)
    rows = [row for row in table.rows if _has_figures(table, row)]
    largest = max((read_number(row.cell(table.amounts["all", "budget"])) or 0 for row in rows), default=0)
    known_scale = MONEY_UNITS[money_unit] if money_unit else table.scale
    scale = known_scale or (_MILLION if largest < _MILLION else 1)
    lines: dict[str, SpendingLine] = {}
    unit_rows: dict[int, _Amounts] = {}
    totals: dict[int, _Amounts] = {}
    unknown_labels = []
    for row in rows:
        amounts = {key: _satang(table, row, column, scale) for key, column in table.amounts.items()}
        label = table.label(row)
        units = table.units(row)
        if TOTAL.match(label) or not (label or units):
            totals[row.number] = amounts
            continue
        unit_rows[row.number] = amounts
        if len(units) > 1 or units & lines.keys():
            raise invalid_report_error("unit", f"{row.number} ({label})")
        if units:
            lines[min(units)] = SpendingLine(
                RowLocation(table.sheet.name, row.number), min(units), _by_expense(amounts)
            )
        else:
            unknown_labels.append(label)
    if not lines:
        raise invalid_report_error("no_sheet")
    step = _precision(list(unit_rows.values()), scale)
    _check_sums(table, unit_rows, totals, step)
    missing = sorted(all_units() - lines.keys())
    columns = table.amounts.values()
    body = [row for row in rows if row.number in unit_rows]
    odd_cells = [
        f"{column_to_letters(column)}{row.number}" for column in columns for row in odd_rows(body, column, columns)
    ]
    notices = (
        ("odd_number", odd_cells, join_truncated(odd_cells)),
        ("unknown_units", unknown_labels, join_truncated(unknown_labels)),
        ("missing_units", missing, join_truncated(missing)),
        ("rounded", step > SATANG_PER_BAHT, format_whole_baht(step)),
        ("no_split", any(not {"current", "capital"} <= line.amounts.keys() for line in lines.values()), ""),
        ("no_total", not totals, ""),
        ("no_scale", not known_scale, f"{scale:,}"),
        ("no_date", not (as_of or days), ""),
        (
            "several_dates",
            not as_of and days,
            ", ".join(f"{day.day}/{day.month}/{to_buddhist_year(day.year)}" for day in days),
        ),
    )
    active_notices = {code: text for code, applies, text in notices if applies}
    return SpendingFile(
        list(lines.values()), as_of, table.fiscal_year(as_of), active_notices, [], scale, table.source_cells()
    )


def _has_figures(table: SpendingTable, row: SheetRow) -> bool:
    if _NO_UNIT.fullmatch(table.label(row)):
        return False
    return any(read_number(row.cell(column)) is not None for column in table.amounts.values()) or bool(table.units(row))


def _satang(table: SpendingTable, row: SheetRow, column: int, scale: int) -> int:
    """Return an amount. A dash is zero, and so is an empty cell outside the columns of totals."""
    value = row.cell(column)
    text = format_cell_value(value).strip()
    is_optional = all(table.amounts["all", name] != column for name in AMOUNTS)
    if text in {"-", "–"} or (not text and is_optional):
        return 0
    number = read_number(in_unit(value, scale))
    if number is None or has_unclear_point(value, scale) or abs(number) > MAX_SATANG // (scale * SATANG_PER_BAHT):
        raise invalid_report_error("amount", f"{column_to_letters(column)}{row.number}")
    return int((number * scale * SATANG_PER_BAHT).to_integral_value(ROUND_HALF_UP))


def _by_expense(amounts: _Amounts) -> dict[str, tuple[int, int, int]]:
    complete = (kind for kind in ("all", "current", "capital") if all((kind, name) in amounts for name in AMOUNTS))
    return {kind: (amounts[kind, "budget"], amounts[kind, "committed"], amounts[kind, "paid"]) for kind in complete}


def _precision(rows: Sequence[_Amounts], scale: int) -> int:
    """Return the last digit's value in satang. Excel writes only the two displayed decimals to CSV."""
    step = scale
    while step > 1 and any(amount % step for row in rows for amount in row.values()):
        step //= 10
    return step


def _check_sums(table: SpendingTable, rows: Mapping[int, _Amounts], totals: Mapping[int, _Amounts], step: int) -> None:
    """Refuse a report whose expense types or rows do not add up to its totals, allowing for rounding."""
    rounding = step if step > 1 else 0
    for number, row in rows.items():
        parts = _by_expense(row)
        for name in AMOUNTS if {"current", "capital"} <= parts.keys() else ():
            if abs(row["current", name] + row["capital", name] - row["all", name]) > rounding:
                raise invalid_report_error("parts", f"{column_to_letters(table.amounts['all', name])}{number}")
    if totals:
        number = max(totals, key=lambda row_number: totals[row_number]["all", "budget"])  # The others are subtotals.
        for key, column in reversed(list(table.amounts.items())):
            summed = sum(row[key] for row in rows.values())
            stated = totals[number][key]
            if 2 * abs(summed - stated) > rounding * (len(rows) + 1):
                raise invalid_report_error("total", f"{column_to_letters(column)}{number}")
