"""Reads the rows of one budget table: its fiscal year, its money columns and the text of each row.

A scale is a column's multiplier, such as 1,000 for thousands of baht. `TableGuesses` records the reader's guesses, and
its questions for the user, for the import preview.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.budget_names import folded, folded_pattern, units_named
from saanphaen.workflows.imports.readers.context import titles_of
from saanphaen.workflows.imports.readers.figures import OF_PROVINCE, ROW_NUMBER, YEAR, RowCells, RowReader
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.budget.statements.outline import OutlineEntry, budget_row_level
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.kinds.projects.units import IMPOSSIBLE_BAHT, decide_scales, unit_clues
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL, TOTAL_LABEL
from saanphaen.workflows.imports.readers.owners.names import column_of_provinces
from saanphaen.workflows.imports.readers.sheets import CellRef, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_amount, read_number
from saanphaen.workflows.imports.readers.values.figure_dates import days_of_figures, stated_date_in
from saanphaen.workflows.imports.readers.values.years import short_year_of_sheet, split_years
from saanphaen.workflows.imports.readers.vocabulary import budget_headings

BULLET: Final = re.compile(r"(\(?\d{1,3}(?:\.\d{1,3})*\)|\d{1,3}(?:\.\d{1,3})+\.?(?= )|\d{1,3}\.(?!\d)|[-•–]) ?(?=\S)")
_FOLDED_TOTAL: Final = folded_pattern(TOTAL_LABEL)
# Matches one year's row in the payment schedule of a multi-year commitment.
_SCHEDULE: Final = re.compile(r"ปิ(?:งบประมาณ)?(?:พศ)?\d{4,8}(?:ตัง|ผุกพัน)|(?:ตัง|ผุกพัน)งบ(?:ประมาณ)?ปิ")
# Matches the label of the whole cost, which can precede such a schedule.
_WHOLE_COST: Final = re.compile(r"(?:งบประมาณ|วงเงิน)(?:รวม)?ทังสิน|เงิน(?:นอก)?งบประมาณ$")
# Matches the three digits that follow a thousands separator.
_THOUSANDS: Final = re.compile(r"\d{3}(?:\.\d\d)?")
_FISCAL_YEAR: Final = re.compile(r"(?:ปีงบ|ประจำปี|FY|[Ff]iscal year)\D{0,20}\d{2,4}(?: ?(?:[-–—]|ถึง)\D{0,8}\d{2,4})?")


class TableRows:
    """Reads the rows of one table. `target_year` is the fiscal year (C.E.) of the import, if known."""

    def __init__(
        self, table: SheetTable, interpreter: Interpreter, findings: list[ReaderFinding], target_year: int | None
    ) -> None:
        self.table = table
        self.guesses = TableGuesses([table], interpreter)
        self._interpreter = interpreter
        self._findings = findings
        self._width = max((column.at + 1 for column in table.columns), default=0)
        self._rows = RowReader(table.sheet, findings, interpreter)
        self._columns = {
            name: table.columns_with_field(name) for name in (*budget_headings.TABLE_KIND.fields, OF_PROVINCE)
        }
        money = [column for column in table.columns if budget_headings.is_money(column.field) and not column.is_hidden]
        money = [
            column
            for column in money
            if column.is_chosen or not any(map(budget_headings.is_other_money, column.levels))
        ]
        figures = [column.at for column in money]
        cells = self._rows.read_rows(table, [column.at for column in table.columns if column.field], figures)
        self._cells = [self.guesses.corrected(row, figures) for row in cells]
        self._overruled_year: int | None = None  # The table's own year, if the user chose the title's instead.
        self.year = self._decide_year(money, target_year)
        self.money = self._decide_money(money)
        notes = [*titles_of(table), *zip(self._rows.notes, self._rows.note_cells, strict=True)]
        self._scales = decide_scales(self.money, self._cells, unit_clues(notes), table.key_suffix, self.guesses)
        self.dates = [stated_date_in(title, day) for title in titles_of(table) for day in days_of_figures(title.text)]
        self.scale = max(self._scales.values(), default=1)
        self.unit_column = self._find_unit_column()

    def text(self, cells: RowCells, name: str) -> str:
        """Return the last filled cell of a field, which is the most specific one."""
        columns = reversed(self._columns[name])
        if name == budget_headings.CODE:  # A budget code can look like a phone number.
            return next((cells.texts[column] for column in columns if not is_blank_cell(cells.texts.get(column))), "")
        return next(filter(None, (self._rows.text(cells, column, name) for column in columns)), "")

    def unit_of(self, cells: RowCells) -> str:
        """Return the budget unit in a row's own cell, or in the merged cell that covers it."""
        return "" if self.unit_column is None else self._rows.text(cells, self.unit_column, budget_headings.UNIT) or ""

    def rounding(self, entries: Sequence[OutlineEntry]) -> int:
        """Return half of the last printed digit in satang, if the amounts are in thousands or millions."""
        step = self.scale * SATANG_PER_BAHT // 100 if self.scale > 1 else 1
        while step > 1 and any(entry.amount % step for entry in entries):
            step //= 10
        return step // 2

    def entries(self) -> list[OutlineEntry]:
        """Return the rows, without the payment schedules that follow commitments of several years."""
        entries: list[OutlineEntry] = []
        whole_costs: list[OutlineEntry] = []
        unit = project = ""
        project_columns = self._columns[budget_headings.PROJECT]
        fills_project = all(map(self._rows.may_fill_down, project_columns))
        for cells in self._cells if self.money else ():
            entry = self._read_entry(cells)
            name = "" if entry.role or cells.is_record else folded(entry.text[:60])
            if _WHOLE_COST.match(name):
                entry.role = RowRole.TOTAL
                whole_costs.append(entry)
            elif entries and _SCHEDULE.match(name):
                self._interpreter.roles |= {note_entry.cells.at: RowRole.NOTE for note_entry in (entry, *whole_costs)}
                whole_costs.clear()
                if split_years(entry.text)[0] == [self.year]:
                    entries[-1].amounts = entry.amounts
            else:
                if entry.role is not RowRole.TOTAL:  # A sheet often names the unit and project only once.
                    is_carried = bool(project) and fills_project and not entry.project and entry.unit in ("", unit)
                    if not (is_carried and self._rows.repeats_above(cells.at, project_columns[-1])):
                        project = entry.project
                    unit = entry.unit or unit
                entry.unit = entry.unit or unit
                entry.project = project
                entries += [*whole_costs, entry]
                whole_costs.clear()
        return entries + whole_costs

    def report_unreadable(self, entry: OutlineEntry) -> bool:
        """Ask about a row's amounts that cannot be used, and return whether there are any."""
        cells = entry.cells
        columns = [
            column
            for column in self._scales
            if column not in entry.amounts and not is_blank_cell(cells.values.get(column))
        ]
        for column in columns:
            self._findings.append(
                ReaderFinding(code=Code.UNREADABLE, at=cells.at, field="total", text=cells.texts[column][:80])
            )
            self.guesses.flag_cell("budget_amount", cells, column)
        return bool(columns)

    def _read_entry(self, cells: RowCells) -> OutlineEntry:
        """Convert a row to an outline entry, and set its role if the row alone reveals it."""
        amounts = self._usable_amounts(cells)
        item_text, project, category = (
            self.text(cells, name) for name in (budget_headings.TEXT, budget_headings.PROJECT, budget_headings.CATEGORY)
        )
        first_text = self._first_text(cells)
        has_items = bool(self._columns[budget_headings.TEXT])
        text = item_text or project or category or first_text
        number = canonical(self.text(cells, ROW_NUMBER))
        number = "" if any(map(str.isalpha, number)) else number
        if bullet := BULLET.match(text):
            number = number or canonical(bullet[1])
            text = text[bullet.end() :]
        entry = OutlineEntry(
            cells=cells,
            text=text,
            amounts=amounts,
            category=category,
            project=project if has_items else "",
            number=number.rstrip("."),
            level=budget_row_level(text),
            year=self._year_of(cells),
            role=self.guesses.chosen_role(cells.at.row),
        )
        entry.unit = self.unit_of(cells)
        name_field = budget_headings.TEXT if has_items else budget_headings.PROJECT
        entry.indent = self._indent(cells, name_field, is_classified=bool(project and category))
        may_be_total = entry.role is None and not cells.is_record
        has_only_amounts = bool(amounts) and not text and not number
        if may_be_total and (is_total(text) or is_total(first_text) or has_only_amounts):
            entry.role = RowRole.TOTAL
        elif item_text and project and category and not entry.number:
            entry.role = entry.role or RowRole.DATA
            entry.may_be_subtotal = is_total(text)
        detail_fields = (budget_headings.CODE, budget_headings.OFFICE, budget_headings.CATEGORY)
        entry.details = frozenset(
            name for name in detail_fields if not cells.texts.keys().isdisjoint(self._columns[name])
        )
        entry.other_amounts = [amounts.get(column) for column in self._scales] if len(self._scales) > 1 else ()
        return entry

    def _usable_amounts(self, cells: RowCells) -> dict[int, int]:
        """Return a row's satang by column, without negative and impossibly large amounts."""
        if self.table.sheet.delimiter == "," and _THOUSANDS.fullmatch(cells.texts.get(self._width, "")):
            return {}  # An amount without quotes was split at its commas.
        limit = IMPOSSIBLE_BAHT * SATANG_PER_BAHT * 10
        amounts = ((column, read_amount(cells.values.get(column), scale)) for column, scale in self._scales.items())
        return {column: amount for column, amount in amounts if amount is not None and 0 <= amount < limit}

    def _first_text(self, cells: RowCells) -> str:
        """Return the first cell of a row that has words and is in no money column."""
        for column, text in cells.texts.items():
            if column not in self._scales and any(map(str.isalpha, text)):
                return self._rows.text(cells, column, budget_headings.TEXT) or ""
        return ""

    def _indent(self, cells: RowCells, name_field: str, *, is_classified: bool) -> tuple[int, int]:
        """Return how deep a row lies, by the column of its name and then by each two spaces before the name.

        A row without a name lies above the others, unless it `is_classified` by both a project and a category.
        """
        filled_columns = [column for column in self._columns[name_field] if column in cells.values]
        if not filled_columns:
            return (0 if is_classified else -1, 0)
        typed = format_cell_value(cells.values[filled_columns[-1]])
        return (0, (len(typed) - len(typed.lstrip())) // 2)

    def _year_of(self, cells: RowCells) -> int | None:
        years = (year for column in self._columns[YEAR] for year in split_years(cells.texts.get(column, ""))[0])
        year = next(years, None)
        return self.year if year and year == self._overruled_year else year

    def _decide_year(self, money: Sequence[SheetColumn], target_year: int | None) -> int | None:
        """Return the table's fiscal year, and ask if its titles contradict each other or the years of its amounts.

        A title selects among several years of amounts. Without one, the year with the most amounts is proposed.
        """
        years = Counter(filter(None, map(self._year_of, self._cells)))
        column_years = {column.at: year for column in money if (year := _column_year(column))}
        if not years:
            years.update(
                year
                for column, year in column_years.items()
                for row in self._cells
                if read_number(row.values.get(column))
            )
        title_years = {
            named[0]: Clue(str(named[0]), cell, text)
            for text, cell in titles_of(self.table)
            for phrase in _FISCAL_YEAR.findall(canonical(text))
            if len(named := split_years(phrase)[0]) == 1
        }
        are_dated = bool(years) and bool(self._columns[YEAR] or len(column_years) == len(money))
        if not are_dated:
            years.update(list(title_years))
        if not years:
            return target_year
        year = max(
            years,
            key=lambda candidate: (candidate in title_years, years[candidate], candidate == target_year, -candidate),
        )
        clue = title_years.get(year) or self._year_clue(year, money)
        cell = clue.source
        sheet = self.table.sheet.name
        if title_years and not are_dated and (sheet_year := short_year_of_sheet(sheet, year, self.table.title_texts)):
            title_years.setdefault(sheet_year, Clue(str(sheet_year), CellRef(sheet), sheet or ""))
        selected = title_years.keys() & years if are_dated and len(years) > 1 else set()
        rivals = selected or title_years.keys()
        options = [str(candidate) for candidate in sorted({*years, *rivals})]
        if target_year not in (None, year):
            facts = str(to_buddhist_year(year)), str(to_buddhist_year(target_year or 0))
            proposed = str(target_year if str(target_year) in options else year)
            answer = self.guesses.ask(
                "other_budget_year", Aspect.PERIOD, proposed, cell, options=options, text=facts[0], other=facts[1]
            )
        elif set(rivals) - {year}:
            clues = [clue, *(title_years[rival] for rival in sorted(rivals))]
            answer = self.guesses.weigh(Aspect.PERIOD, clues, "two_budget_years", options=options)
        elif (
            not target_year and year not in title_years and sum(2 * count > years[year] for count in years.values()) > 1
        ):
            answer = self.guesses.ask("several_budget_years", Aspect.PERIOD, str(year), cell, options=options)
        else:
            answer = self.guesses.decide(Aspect.PERIOD, str(year), cell, options=options)
        if int(answer) not in years:
            self._overruled_year = year
        return int(answer)

    def _year_clue(self, year: int, money: Sequence[SheetColumn]) -> Clue:
        """Return the first cell in a column of years, or else the heading, that gives a year to some amounts."""
        for row in self._cells if self._columns[YEAR] else ():
            for column in self._columns[YEAR]:
                if year in split_years(text := row.texts.get(column, ""))[0]:
                    return Clue(str(year), CellRef(row.at.sheet, row.at.row, column), text)
        heading = next(column for column in money if _column_year(column) == year)
        return Clue(str(year), self.guesses.heading_of(heading), heading.heading)

    def _decide_money(self, money: Sequence[SheetColumn]) -> list[SheetColumn]:
        """Return the money columns to read: a single column, or one for each expense category."""
        columns = (
            [column for column in money if column.is_chosen]
            or [column for column in money if _column_year(column) == (self._overruled_year or self.year)]
            or [column for column in money if _column_year(column) is None]
        )
        columns = [column for column in columns if self.guesses.sample(column.at)]
        by_category = [column for column in columns if column.field == budget_headings.CATEGORY_MONEY]
        if by_category[1:] and len({column.levels[:-1] for column in by_category}) == 1:
            columns = by_category
        elif columns[1:]:
            answer = self.guesses.ask(
                "several_money_columns",
                Aspect.MONEY_COLUMNS,
                "last",
                self.guesses.heading_of(columns[-1]),
                options=("first", "last"),
                text=", ".join(column.heading for column in columns),
            )
            columns = [columns[0 if answer == "first" else -1]]
        self.guesses.refine({column.at: "ignore" for column in money if column not in columns})
        return columns

    def _find_unit_column(self) -> int | None:
        """Return the column of budget units. Other columns count only if they hold provinces or clusters."""
        for column in (
            *self._columns[budget_headings.UNIT],
            *self._columns[budget_headings.OFFICE],
            *self._columns[OF_PROVINCE],
        ):
            names = {row.texts[column] for row in self._cells if column in row.texts}
            recognised_count = sum(bool(units_named(name)) for name in names)
            if names and (
                column not in self._columns[budget_headings.OFFICE]
                or recognised_count > 1
                or 2 * recognised_count > len(names)
            ):
                return column
        return column_of_provinces(self.table)


def _column_year(column: SheetColumn) -> int | None:
    years = split_years(column.levels[-1] if column.levels else "")[0] or split_years(column.heading)[0]
    return years[0] if len(years) == 1 else None


def is_total(text: str) -> bool:
    """Return whether a text labels a total. Other texts can begin in the same way, as in รวมกลุ่มเกษตรกร."""
    if TOTAL_LABEL.match(text) or _FOLDED_TOTAL.match(folded(text[:40])):
        return True
    total = TOTAL.match(text)
    return bool(total and total["of"] and units_named(total["of"]))
