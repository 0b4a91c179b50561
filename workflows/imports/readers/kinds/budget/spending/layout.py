"""Finds the table of provinces in a sheet of the Comptroller General's weekly spending report.

It also reads the date, the money unit and the targets from the Thai titles and footnotes. A unit is a province or
cluster, which a row identifies by its name or by its code in GFMIS, the government's accounting system.
"""

from __future__ import annotations

import csv
import datetime as dt
import re
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from decimal import Decimal
from functools import cache
from importlib.resources import files
from typing import Final

from saanphaen.workflows.core.fiscal_years import common_fiscal_year, fiscal_month, fiscal_year_of_month, to_common_year
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import month_number
from saanphaen.workflows.core.typed_values.numbers import PLAIN_UNIT_WORD
from saanphaen.workflows.imports.readers.budget_names import units_named
from saanphaen.workflows.imports.readers.sheets import CellRef, Sheet, SheetRow, Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import plain_heading
from saanphaen.workflows.imports.readers.values.amounts import named_scale
from saanphaen.workflows.imports.readers.values.figure_dates import days_of_figures

AMOUNTS: Final = ("budget", "committed", "paid")
# The number of rows at the top and bottom of a sheet that are searched for titles, headings and footnotes.
_EDGE_ROWS: Final = 30
_EXPENSES: Final = {"capital": "ลงทุน", "current": "(?:ประจำ(?!ปี)|งบดำเนินงาน)", "all": "รวม"}
_ONLY_EXPENSE: Final = re.compile(f"(?:รายจ่าย|งบ|ภาพ)?(?:ประจำ|ดำเนินงาน|ลงทุน|รวม)(?:ทั้งสิ้น|{PLAIN_UNIT_WORD})*")
_ANY_BUDGET: Final = "any_budget"  # Used only if no column has the budget after transfers.
# The first match decides. The empty key catches columns to ignore, such as percentages and targets.
_HEADINGS: Final = {
    "": "ร้อยละ|%|เป้าหมาย|คงเหลือ|ใช้จ่าย|แผน|ยังไม่|เบิกจ่าย.*(?:po|ก่อหนี้)|(?:po|ก่อหนี้).*เบิกจ่าย",
    "code": "รหัส",
    "committed": "po|สำรองเงิน|ใบสั่งซื้อ",
    "paid": "เบิกจ่าย",
    "budget": "หลังโอน|สุทธิ",
    _ANY_BUDGET: f"^(?:วงเงิน|งบประมาณ|งบ|ที่|ได้รับ|จัดสรร)+{PLAIN_UNIT_WORD}*$",
    "name": "^(?:ชื่อ)?(?:จังหวัด|กลุ่มจังหวัด|หน่วยงาน)",
}
_CENTRAL: Final = re.compile("ส่วนกลางจัดสรร|ถือจ่าย")
_PARTIAL: Final = re.compile("(?:เบิก|ใช้)จ่าย(?:เงิน|งบประมาณ|งบ|รายจ่าย| )*(?:(?P<carried>กันไว้)|ลงทุน(?! ?(?:และ|ร้อยละ)))")
_YEAR: Final = re.compile(r"ปี(?:งบประมาณ)? ?(?:พ\. ?ศ\.)? ?(2[56]\d\d)")
# Matches a footnote's "spending (or payment) target for", its month and year, and the text that follows.
_TARGET: Final = re.compile(r"เป้าหมายการ(ใช้|เบิก)จ่าย ?เดือน ?(\D{3,12}?) ?(?:พ\.ศ\. ?)?(2[56]\d\d)((?:(?!เป้าหมาย).)*)")


@dataclass(frozen=True, slots=True)
class SpendingTable:
    """The rows below the headings. `amounts` gives the column for each kind of expense and amount."""

    sheet: Sheet
    rows: Sequence[SheetRow]
    amounts: Mapping[tuple[str, str], int]
    name: int | None
    code: int | None
    text: str  # The titles and footnotes around the table.
    text_rows: Sequence[SheetRow]
    header: Sequence[SheetRow]

    def label(self, row: SheetRow) -> str:
        """Return the name in a row. A total's label can begin in an earlier column."""
        texts = (cell_value for cell_value in (row.cell(self.name), *row.values) if isinstance(cell_value, str))
        return next((canonical(text)[:100] for text in texts if any(map(str.isalpha, text))), "")

    def units(self, row: SheetRow) -> frozenset[str]:
        """Return the units that a row can mean. There are several if its name and code disagree."""
        units_by_name = units_named(canonical(format_cell_value(row.cell(self.name))))
        code = canonical(format_cell_value(row.cell(self.code))).replace(",", "")
        units_by_code = frozenset(filter(None, [gfmis_codes().get(code)]))
        return units_by_name & units_by_code or units_by_name | units_by_code

    @property
    def is_partial(self) -> bool:
        """Whether the title limits the table to carried money or to capital expenditure."""
        part = _PARTIAL.search(_text(self.sheet.rows[: -len(self.rows) - 1]))
        return bool(part and (part["carried"] or ("capital", "paid") not in self.amounts))

    @property
    def days(self) -> list[dt.date]:
        """The dates that the titles and footnotes give for the figures, in ascending order."""
        return sorted({day for line in self.text.splitlines() for day in days_of_figures(line)})

    def fiscal_year(self, day: dt.date | None) -> int | None:
        """Return the stated fiscal year in the Common Era, or else that of `day`."""
        if match := _YEAR.search(self.text):
            return to_common_year(int(match[1]))
        return common_fiscal_year(day) if day else None

    @property
    def scale(self) -> int | None:
        """The stated unit of money, in baht."""
        return next(filter(None, map(named_scale, self.text.splitlines())), None)

    def source_cells(self) -> dict[str, str]:
        """Return the addresses of the stated date, year and unit, and of each heading, such as `capital_paid`."""
        cells = {
            "as_of": self._cell_stating(days_of_figures),
            "fiscal_year": self._cell_stating(_YEAR.search),
            "money_unit": self._cell_stating(named_scale),
        }
        amounts = {"_".join(key): column for key, column in self.amounts.items()}
        for name, column in {"name": self.name, "code": self.code, **amounts}.items():
            for row in self.header:
                if row.cell(column):
                    cells[name] = CellRef(self.sheet.name, row.number, column).address
        return {name: address for name, address in cells.items() if address}

    def _cell_stating(self, read: Callable[[str], object]) -> str:
        """Return the address of the first cell that completes a text which `read` understands."""
        for row in (row for row in self.text_rows if read(_text([row]))):
            for column in range(len(row.values)):
                if read(_text([SheetRow(row.number, row.values[: column + 1])])):
                    return CellRef(self.sheet.name, row.number, column).address
        return ""


def is_central(sheet: Sheet) -> bool:
    """Return whether a sheet lists the money that central agencies spend in each province."""
    return bool(_CENTRAL.search(_text(sheet.rows[:_EDGE_ROWS])))


def find_table(sheet: Sheet) -> SpendingTable | None:
    """Return a sheet's table of the provinces' own budgets, if it has one."""
    above = SheetRow(0, ())
    for index, row in enumerate(() if is_central(sheet) else sheet.rows[:_EDGE_ROWS]):
        amounts, labels = _find_columns(above, row)
        above = row
        subheadings = (
            _heading(next_row.cell(column))
            for next_row in sheet.rows[index + 1 : index + 2]
            for column in amounts.values()
        )
        # If the next row subdivides these columns, the headings are not complete yet.
        is_divided = any(_ONLY_EXPENSE.fullmatch(text) or "ร้อยละ" in text for text in subheadings)
        if not is_divided and all(("all", name) in amounts for name in AMOUNTS):
            text_rows = [*sheet.rows[: index + 1], *sheet.rows[-_EDGE_ROWS:]]
            table = SpendingTable(
                sheet=sheet,
                rows=sheet.rows[index + 1 :],
                amounts=amounts,
                name=labels.get("name"),
                code=labels.get("code"),
                text=_text(text_rows),
                text_rows=text_rows,
                header=sheet.rows[max(index - 1, 0) : index + 1],
            )
            sample = [
                data_row
                for data_row in table.rows[:_EDGE_ROWS]
                if any(data_row.cell(column) for column in amounts.values())
            ]
            known = sum(bool(table.units(data_row)) for data_row in sample)
            return table if known and 2 * known >= len(sample) else None
    return None


def stated_targets(sheets: Sequence[Sheet], fiscal_year: int | None) -> Iterator[tuple[int, str, str, str]]:
    """Yield the month (1 is October), expense, measure and percentage of each target in the footnotes."""
    for sheet in sheets:
        for verb, name, year, rest in _TARGET.findall(_text(sheet.rows[-_EDGE_ROWS:])):
            month = month_number(name)
            if not month or fiscal_year_of_month(to_common_year(int(year)), month) != fiscal_year:
                continue
            for expense, word in _EXPENSES.items():
                match = re.search(word + r" ?ร้อยละ ?((?:100|\d\d?)(?:\.\d\d?)?)(?!\d)", rest)
                if match:
                    percent = format_trimmed(Decimal(match[1]), grouped=False)
                    yield fiscal_month(month), expense, "used" if verb == "ใช้" else "paid", percent


def _find_columns(above: SheetRow, row: SheetRow) -> tuple[dict[tuple[str, str], int], dict[str, int]]:
    """Return the amount and label columns under one or two rows of headings.

    An amount that matches several columns is ambiguous and is omitted.
    """
    amounts: dict[tuple[str, str], list[int]] = {}
    labels: dict[str, int] = {}
    width = range(max(len(above.values), len(row.values)))
    uppers, lowers = ([_heading(heading_row.cell(column)) for column in width] for heading_row in (above, row))
    for column, (upper, lower) in enumerate(zip(_spread_group_headings(uppers, lowers), lowers, strict=True)):
        field = _first_match(_HEADINGS, upper if not lower or _ONLY_EXPENSE.fullmatch(lower) else lower)
        if field in (*AMOUNTS, _ANY_BUDGET):
            expense = _first_match(_EXPENSES, f"{upper} {lower}") or "all"
            amounts.setdefault((expense, field), []).append(column)
        else:
            labels.setdefault(field, column)
    for expense in _EXPENSES:
        amounts.setdefault((expense, "budget"), amounts.pop((expense, _ANY_BUDGET), []))
    return {key: columns[0] for key, columns in amounts.items() if len(columns) == 1}, labels


def _spread_group_headings(uppers: Sequence[str], lowers: Sequence[str]) -> list[str]:
    """Return the group heading for each column.

    If all groups repeat the same columns, a group's heading can be above any of its columns.
    """
    counts = Counter(filter(None, lowers))
    spread = list(uppers)
    groups: list[dict[str, int]] = []
    for column, lower in enumerate(lowers):
        if column and lower and not spread[column]:
            spread[column] = spread[column - 1]
        if counts[lower] > 1:
            if not groups or lower in groups[-1]:
                groups.append({})
            groups[-1][lower] = column
    names = [{uppers[column] for column in group.values()} - {""} for group in groups]
    if all(len(group_names) == 1 for group_names in names) and len(set(map(len, groups))) == 1:
        for group, (name,) in zip(groups, names, strict=True):
            for column in group.values():
                spread[column] = name
    return spread


def _heading(value: Value) -> str:
    return plain_heading(format_cell_value(value)[:200].replace("%", "ร้อยละ"))


def _first_match(patterns: Mapping[str, str], text: str) -> str:
    return next((name for name, pattern in patterns.items() if re.search(pattern, text)), "")


def _text(rows: Sequence[SheetRow]) -> str:
    return "\n".join(canonical(" ".join(map(format_cell_value, row.values))[:1000]) for row in rows)


@cache
def gfmis_codes() -> dict[str, str]:
    """Return the province or cluster of each five-digit GFMIS code."""
    text = (
        files("saanphaen.workflows.imports.readers.kinds.budget.spending")
        .joinpath("gfmis_codes.csv")
        .read_text("utf-8")
    )
    return {row["gfmis_code"]: row["unit"] for row in csv.DictReader(text.splitlines())}


def all_units() -> set[str]:
    """Return the codes of the provinces and clusters that a complete report lists."""
    return set(gfmis_codes().values())
