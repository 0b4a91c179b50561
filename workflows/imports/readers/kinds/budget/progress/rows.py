"""Reads the project rows of one table in an office's progress sheet, skipping headings and subtotals.

The field "unit" is the responsible office, and "mark" is the row's key in a sheet that this application prefilled.
`TableGuesses` records guesses and questions for the import preview. GFMIS is the government's accounting system.
"""

from __future__ import annotations

import datetime as dt
import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.fiscal_years import FIRST_FISCAL_MONTH
from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.dates import PartialDate, month_number
from saanphaen.workflows.imports.readers.budget_names import category_of
from saanphaen.workflows.imports.readers.context import NO_CONTEXT, Title
from saanphaen.workflows.imports.readers.figures import (
    OF_DISTRICT,
    OF_PROVINCE,
    PLACE,
    ROW_NUMBER,
    YEAR,
    RowCells,
    RowReader,
    unused_row,
)
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole, StatedDate
from saanphaen.workflows.imports.readers.kinds.budget.progress import headings, periods, split_rows
from saanphaen.workflows.imports.readers.kinds.budget.progress.extra_columns import read_optional_columns
from saanphaen.workflows.imports.readers.kinds.budget.progress.figures import Figures
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine, sum_known_amounts
from saanphaen.workflows.imports.readers.kinds.budget.statements.outline import (
    BudgetRowLevel,
    OutlineEntry,
    assign_roles,
    budget_row_level,
    subtotal_checks,
)
from saanphaen.workflows.imports.readers.kinds.budget.statements.rows import BULLET, is_total
from saanphaen.workflows.imports.readers.kinds.budget.unit_codes import rows_of_other_units
from saanphaen.workflows.imports.readers.kinds.projects.headings import parse_group_heading
from saanphaen.workflows.imports.readers.kinds.projects.offices import office_clues, office_in, office_within
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.owners.names import column_of_budget_units, column_of_provinces, owner_headings
from saanphaen.workflows.imports.readers.owners.selection import OwnedRow, OwnerSelection, with_members
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell
from saanphaen.workflows.imports.readers.values.date_order import month_first_columns
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from saanphaen.workflows.imports.readers.values.figure_dates import stated_date_in
from saanphaen.workflows.imports.readers.values.office_headings import office_in_title
from saanphaen.workflows.imports.readers.values.years import read_year

_FIGURES: Final = (*headings.MONEY, headings.PROGRESS)
_IDENTIFYING: Final = (
    "name",
    "activity",
    "unit",
    "category",
    "quarter",
    "month",
    ROW_NUMBER,
    YEAR,
    PLACE,
    OF_DISTRICT,
    OF_PROVINCE,
)
_DETAILS: Final = ("unit", "code", PLACE, OF_DISTRICT)
# Matches the start of an office's name.
_OFFICE: Final = re.compile("สำนักงาน|สนง|ที่ทำการ|ที่ว่าการ|อำเภอ|แขวงทางหลวง|เทศบาล|องค์การ|อบ[จต]|ตำรวจภูธร")
# Matches the label of a calculated row, such as a percentage, a remaining balance or a target.
_DERIVED: Final = re.compile(
    r"(?:คิดเป็น|ร้อยละ|%|(?:งบประมาณ|งบ|ยอด|เงิน)*คงเหลือ|เป้าหมาย(?:การ)?(?:ไตรมาส|เบิก|ใช้จ่าย|$)|[สูงต่ำ/]+กว่าเป้า).{0,30}"
)
# Matches a heading that may name another budget year, such as that of carried-over money.
_YEAR_SECTION: Final = re.compile(r"[\d. ]*(?:เงินกัน|งบ|ปีงบ)")
_REPORT_DATE: Final = re.compile("วัน|เวลา|time|date", re.IGNORECASE)
_NO_OBSTACLE: Final = re.compile("[- ]*(?:ไม่(?:มี|พบ)|none|no)(?:ปัญหา|และ|อุปสรรค|[-/. ])*", re.IGNORECASE)
_MAX_TEXT: Final = 1900


class TableRows:
    """Reads the rows of one table. `target_year` is the fiscal year (C.E.) of the import, if known."""

    def __init__(
        self,
        table: SheetTable,
        interpreter: Interpreter,
        findings: list[ReaderFinding],
        target_year: int | None,
        *,
        is_only_table: bool,
    ) -> None:
        self._interpreter = interpreter
        self._findings = findings
        self._guesses = TableGuesses([table], interpreter)
        self._rows = RowReader(table.sheet, findings, interpreter)
        self._optional_values_by_row = read_optional_columns(table)
        self._columns = {name: table.columns_with_field(name) for name in headings.TABLE_KIND.fields}
        month_columns = [
            column.at for column in table.columns if column.field == "month" and not _REPORT_DATE.search(column.heading)
        ]
        self._has_report_dates = not (month_columns or self._columns["quarter"])
        if not self._has_report_dates:  # A stated period outranks the day on which a row was reported.
            self._columns["month"] = month_columns
        self._numeric_columns = [column for name in _FIGURES for column in self._columns[name]]
        self._width = max((column.at + 1 for column in table.columns), default=0)
        used_columns = [column for columns in self._columns.values() for column in columns]
        cells = self._rows.read_rows(table, used_columns, [*self._numeric_columns, *self._columns["code"]])
        if satang_columns := [
            column for column in self._columns[headings.SATANG_PART] if column - 1 in self._numeric_columns
        ]:
            cells = [split_rows.with_satang(row, satang_columns) for row in cells]
        self._obstacle_columns = {column.at for column in table.columns if headings.OBSTACLES.search(column.heading)}
        self._cells = [self._guesses.corrected(row, self._numeric_columns) for row in self._join_split_rows(cells)]
        notes = list(map(Title, self._rows.notes, self._rows.note_cells))
        self._figures = Figures(self._guesses, self._cells, notes, findings)
        self._month_first = month_first_columns(
            table, [*self._columns["expected_end"], *self._columns["month"]], interpreter
        )
        years = set(filter(None, map(self._year_of, self._cells)))
        months = [date_range.last for row in self._cells if month_columns and (date_range := self._month(row))]
        # GFMIS writes October to December with the fiscal year, and offices with the calendar year.
        years = years or {last_day.year for last_day in months if last_day.month < FIRST_FISCAL_MONTH}
        period = periods.table_period(
            self._guesses, self._figures.columns[headings.PAID], notes, years, target_year, is_only_table=is_only_table
        )
        self._year, self._day, self._stated_month, self._dates = period
        self._has_years = self._year in years

    def lines(self, province: str) -> list[ProgressLine]:
        """Return the rows of a province or cluster."""
        entries = [self._read_entry(cells) for cells in self._cells]
        self._flatten(entries)
        assign_roles(entries, self._guesses, max(self._figures.scales.values(), default=1))
        self._keep_figures_of_parents(entries)
        self._check_totals(entries)
        left_out = self._of_other_owners(entries, province)
        # The office, issue and project name that rows inherit from the sheet's name and from the rows above.
        inherited = {"unit": self._office_of_sheet()}
        lines = []
        for entry in entries:
            cells = entry.cells
            if entry.role is RowRole.HEADING:
                inherited.update(_heading_group(entry.text))
            elif entry.role is RowRole.DATA:
                line = self._build_line(entry, inherited)
                if cells.at in left_out:
                    entry.role = RowRole.REJECTED
                elif line.title and len(cells.texts) > 1 and not self._is_split(cells):
                    lines.append(line)
                else:
                    finding = unused_row(cells.at, list(cells.texts.values()))
                    may_continue = len(cells.texts) == 1 and lines and lines[-1].at.row == cells.at.row - 1
                    self._findings.append(replace(finding, kind="lone_cell") if may_continue else finding)
                    entry.role = RowRole.REJECTED
            self._interpreter.roles[cells.at] = entry.role or RowRole.DATA
        self._guesses.ask_about_cells({place.row for place in left_out})
        if not all(line.unit for line in lines):
            self._report_offices_in_titles()
        return self._cumulative(self._apply_section_periods(self._without_other_units(lines, province)))

    def dates_of(self, line: ProgressLine) -> Sequence[StatedDate]:
        """Return the cells that date a row: its own month or quarter, or else those of the table."""
        if line.as_of is None or line.as_of == self._day:
            return self._dates
        cells = next(row for row in self._cells if row.at == line.at)
        column = next((at for name in ("month", "quarter") for at in self._columns[name] if at in cells.texts), None)
        text = "" if column is None else cells.texts[column]
        return [stated_date_in((text, CellRef(line.at.sheet, line.at.row, column)), line.as_of)]

    def _report_offices_in_titles(self) -> None:
        """Report each title that names an office. Rows do not inherit it, because it may only have compiled them."""
        self._findings += (
            unused_row(RowLocation(cell.sheet, cell.row or 1), [text])
            for cell, text in self._guesses.table.titles
            if office_in(text) or office_within(text)
        )

    def _office_of_sheet(self) -> str:
        """Return the office that the sheet's name gives for rows without one, as a choice that the user can change."""
        sheet = self._guesses.table.sheet.name
        office = _heading_group(sheet or "").get("unit")
        if not office or all(self._is_filled(cells, "unit") for cells in self._cells):
            return ""
        clues = office_clues([Clue(office, CellRef(sheet), sheet or "")])
        office = self._guesses.weigh(Aspect.CONTEXT, clues, "title_describes_rows", subject="unit")
        return "" if office == NO_CONTEXT else office

    def _of_other_owners(self, entries: Sequence[OutlineEntry], unit: str) -> set[RowLocation]:
        """Return the rows that are left out because of their province or budget unit."""
        table = self._guesses.table
        named = self._columns[OF_PROVINCE]
        place_field = "" if table.columns_with_field("mark") else PLACE  # A prefilled sheet lists only own projects.
        column = named[-1] if named else column_of_provinces(table, ["unit"], place_field)
        unit_column = column_of_budget_units(table)
        records = []
        for entry in entries:
            if entry.role is RowRole.DATA and len(entry.cells.texts) > 1:
                name = None if column is None else self._rows.text(entry.cells, column, OF_PROVINCE)
                recipient = None if unit_column is None else self._rows.text(entry.cells, unit_column, OF_PROVINCE)
                records.append(OwnedRow(entry.cells.at, name or "", entry.amount, recipient))
        above = owner_headings(table, ((cells.at.row, cells.texts) for cells in self._cells))
        is_address = column in self._columns[PLACE]
        selection = OwnerSelection(self._interpreter, unit, with_members(unit), confirms_others=is_address)
        return selection.leave_out(records, column, above, unit_column)

    def _without_other_units(self, lines: list[ProgressLine], province: str) -> list[ProgressLine]:
        """Remove the lines whose budget code belongs to another unit, if the user chooses to skip them."""
        other_unit_rows = rows_of_other_units({line.at.row: line.code for line in lines}, province, self._guesses)
        for line in (line for line in lines if line.at.row in other_unit_rows):
            self._findings.append(unused_row(line.at, [line.title]))
            self._interpreter.roles[line.at] = RowRole.REJECTED
        return [line for line in lines if line.at.row not in other_unit_rows]

    def _join_split_rows(self, rows: Sequence[RowCells]) -> Iterator[RowCells]:
        """Yield the rows, with actual figures and instalments joined to their project."""
        columns = self._columns
        # Each payment column, with whether its heading says "cumulative".
        paid_columns = {
            column.at: "สะสม" in column.heading
            for column in self._guesses.table.columns
            if column.field == headings.PAID
        }
        result_columns = set(self._numeric_columns) - set(columns[headings.ALLOTTED])
        name_columns = [*columns["name"], *columns["activity"]]
        other_columns = {*self._numeric_columns, *columns["code"], *columns["mark"]} - set(paid_columns)
        payments = split_rows.payment_rows(rows, name_columns, paid_columns, other_columns)
        key_columns = [column for name in _IDENTIFYING for column in columns[name]]

        def continues(above: RowCells, row: RowCells) -> bool:
            if self._guesses.table.is_literal:
                return False
            is_detail = split_rows.is_actual(above, row) or split_rows.is_instalment(
                row, name_columns, paid_columns, other_columns
            )
            is_detail = is_detail and len(row.texts) > 1
            if row.at.row in payments and not any(map(is_total, above.texts.values())):
                is_detail = is_detail or split_rows.is_same_project(above, row, key_columns)
            return is_detail and len(above.texts) > 1 and not self._guesses.chosen_role(row.at.row)

        answer = ""
        for group in split_rows.group_rows(rows, continues):
            row, *parts = group
            if parts and split_rows.is_actual(row, parts[0]):
                self._optional_values_by_row[parts[0].at.row] = self._optional_values_by_row[row.at.row]
                row = split_rows.with_actual(row, parts.pop(0), result_columns)
            if parts and split_rows.is_ambiguous(row, parts, paid_columns):
                answer = answer or self._ask_about_payments(parts[0], are_cumulative=all(paid_columns.values()))
                if answer != "skip":
                    row = split_rows.with_payments(row, parts, paid_columns, add=answer == "sum")
            elif parts:
                row, agrees = split_rows.with_instalments(row, parts, paid_columns)
                self._findings += [unused_row(part.at, list(part.texts.values())) for part in parts if not agrees]
            self._interpreter.roles.update({part.at: RowRole.NOTE for part in group if part.at != row.at})
            yield row

    def _ask_about_payments(self, first_payment: RowCells, *, are_cumulative: bool) -> str:
        """Ask whether the payment rows below a project are added up, count only with the last, or are skipped."""
        return self._guesses.ask(
            "payment_rows",
            Aspect.YEARLY_VALUE,
            "last" if are_cumulative else "sum",
            CellRef(first_payment.at.sheet, first_payment.at.row),
            subject="payment_rows",
            options=("sum", "last", "skip"),
            text=str(first_payment.at.row),
        )

    def _apply_section_periods(self, lines: list[ProgressLine]) -> list[ProgressLine]:
        """Apply the headings within a table that name another year, or a quarter for which the projects repeat."""
        by_row = {line.at: line for line in lines}
        year: int | None = None
        month: int | None = None
        # The projects count as repeating if at most two thirds of the lines are distinct.
        repeats = 3 * len({line.identity for line in lines}) <= 2 * len(lines)
        for cells in self._cells:
            if line := by_row.get(cells.at):
                line_year = year or line.year
                day = periods.month_end(line_year, month) if line_year and month else line.as_of
                by_row[cells.at] = replace(line, year=line_year, as_of=day and min(day, line.as_of or day))
            elif _YEAR_SECTION.match(text := " ".join(cells.texts.values())) and not self._has_years:
                year = periods.named_year(text) or (year if category_of(text) else None)
            elif repeats and len(cells.texts) == 1:
                month = periods.quarter_month(text) or month
        return list(by_row.values())

    def _is_split(self, cells: RowCells) -> bool:
        """Return whether an unquoted amount was split at its commas, which shifts the cells after it."""
        is_long = self._guesses.table.sheet.delimiter == "," and max(cells.texts) >= self._width
        return is_long and any(
            re.fullmatch(r"\d{3}(?:\.\d\d)?", cells.texts.get(column + 1, "")) for column in self._numeric_columns
        )

    def _text(self, cells: RowCells, name: str) -> str:
        texts = (self._rows.text(cells, column, name) for column in self._columns[name])
        return " ".join(filter(None, texts))[:_MAX_TEXT]

    def _is_filled(self, cells: RowCells, name: str) -> bool:
        return any(
            not is_blank_cell(cells.values.get(column)) or self._rows.is_merged(cells, column)
            for column in self._columns[name]
        )

    def _has_figures(self, cells: RowCells) -> bool:
        columns = (column for column in self._numeric_columns if column not in self._columns[headings.ALLOTTED])
        return not all(is_blank_cell(cells.values.get(column)) for column in columns)

    def _read_entry(self, cells: RowCells) -> OutlineEntry:
        """Convert a row to an outline entry, and set its role if the row alone reveals it."""
        text_columns = (
            column
            for column, text in cells.texts.items()
            if column not in self._numeric_columns and any(map(str.isalpha, text))
        )
        first_text = self._rows.text(cells, next(text_columns, -1), "name") or ""
        name = self._text(cells, "name")
        activity = self._text(cells, "activity")
        text = activity or name or first_text
        code = self._optional_values_by_row[cells.at.row]["code"]
        number = canonical(periods.plain_number(self._text(cells, ROW_NUMBER) or self._text(cells, "rank")))
        number = "" if any(map(str.isalpha, number)) else number
        if bullet := BULLET.match(text):
            number = number or canonical(bullet[1])
            text = text[bullet.end() :]
        amount_field = headings.ALLOTTED if self._figures.columns[headings.ALLOTTED] else headings.PAID
        entry = OutlineEntry(
            cells=cells,
            text=text,
            amounts=self._amounts(cells, amount_field),
            number=number.rstrip("."),
            level=budget_row_level(text),
            role=self._guesses.chosen_role(cells.at.row),
        )
        entry.other_amounts = [self._figures.amount(cells, headings.PAID)]
        entry.details = frozenset(field for field in _DETAILS if self._is_filled(cells, field))
        entry.may_be_subtotal = not self._text(cells, "mark")
        if not entry.may_be_subtotal:
            entry.role = entry.role or RowRole.DATA
        elif not entry.role:
            is_listed = bool(number or code or cells.is_record) and bool(name or activity)
            has_only_amounts = bool(entry.amounts) and not (text or code or number)
            is_total_row = not is_listed and (is_total(text) or is_total(first_text) or has_only_amounts)
            self._classify(
                entry, name, activity, is_listed=is_listed, is_total_row=is_total_row, has_number=bool(number)
            )
        return entry

    def _classify(
        self, entry: OutlineEntry, name: str, activity: str, *, is_listed: bool, is_total_row: bool, has_number: bool
    ) -> None:
        """Set the role or level that a row reveals by itself. A listed row has a name, and a number or a code."""
        cells = entry.cells
        if not is_listed and _DERIVED.fullmatch(entry.text):
            entry.role = RowRole.NOTE
            entry.amounts = {}
        elif is_total_row:
            entry.role = RowRole.TOTAL
        elif len(cells.texts) == 1 and entry.level is not BudgetRowLevel.PROJECT and _heading_group(entry.text):
            entry.role = RowRole.HEADING
            entry.level = BudgetRowLevel.PROGRAMME
        elif not is_listed and self._names_only_office(entry):
            entry.level = BudgetRowLevel.PROJECT  # The row is an office's subtotal if the rows below add up to it.
            entry.indent = (0, -1)
        elif activity and self._columns["name"]:
            entry.role = RowRole.DATA
            entry.indent = (0 if name else 1, 0)
        elif not entry.amounts and (self._has_figures(cells) or (not has_number and len(cells.texts) > 1)):
            entry.role = RowRole.DATA  # It lacks a budget, but has more cells than a heading.

    def _names_only_office(self, entry: OutlineEntry) -> bool:
        """Return whether a row has an office in place of a project's name, and nothing in the column of offices."""
        is_office = entry.level is BudgetRowLevel.ITEM and _OFFICE.match(entry.text) is not None
        return is_office and not self._text(entry.cells, "unit")

    def _amounts(self, cells: RowCells, name: str) -> dict[int, int]:
        amount = self._figures.amount(cells, name)
        return {} if amount is None else {column.at: amount for column in self._figures.columns[name][-1:]}

    def _flatten(self, entries: Sequence[OutlineEntry]) -> None:
        """Treat a row as a plain item, not a heading, if the next row has the same layout.

        In a flat list only some names begin with โครงการ, so that word alone does not make a row a heading.
        """
        detail_columns = [column for name in ("code", "unit") for column in self._columns[name]]
        levels = {entry: entry.level for entry in entries}
        for below, entry in pairwise(reversed(entries)):
            is_alike = any(column in entry.cells.texts and column in below.cells.texts for column in detail_columns)
            is_flat = below.level is BudgetRowLevel.ITEM and levels[below] in (BudgetRowLevel.ITEM, entry.level)
            if is_alike and is_flat and entry.level in (BudgetRowLevel.PROJECT, BudgetRowLevel.ACTIVITY):
                entry.level = BudgetRowLevel.ITEM if entry.style[:2] == below.style[:2] else entry.level

    def _keep_figures_of_parents(self, entries: Sequence[OutlineEntry]) -> None:
        """Read a project as one line, and skip its activities, if only the project's row states spending."""
        for entry in entries:
            is_project = entry.role is RowRole.HEADING and entry.children and not _heading_group(entry.text)
            children_lack_figures = not any(
                child.children or self._has_figures(child.cells) for child in entry.children
            )
            if is_project and children_lack_figures and self._amounts(entry.cells, headings.PAID):
                entry.role = RowRole.DATA
                for child in entry.children:
                    child.role = RowRole.NOTE
                    child.amounts = {}

    def _check_totals(self, entries: Sequence[OutlineEntry]) -> None:
        scale = max(self._figures.scales.values(), default=1)
        rounding = scale * SATANG_PER_BAHT // 200 if scale > 1 else 0
        counted_entries = [entry for entry in entries if entry.role is not RowRole.NOTE]
        for rows in (counted_entries, self._payment_entries(counted_entries)):
            table_total = sum(entry.amount for entry in rows if entry.role is RowRole.DATA)
            for entry, check in subtotal_checks(rows, rounding, 0):
                self._interpreter.checks.append(replace(check, is_partial=check.read * SATANG_PER_BAHT != table_total))
                if not check.agrees:
                    computed = int(check.read * SATANG_PER_BAHT)
                    difference = int((check.stated - check.read) * SATANG_PER_BAHT)
                    self._findings.append(
                        ReaderFinding(
                            code=Code.TOTAL_MISMATCH, at=entry.cells.at, computed=computed, difference=difference
                        )
                    )

    def _payment_entries(self, entries: Sequence[OutlineEntry]) -> list[OutlineEntry]:
        """Return copies of the entries with their payments as amounts.

        A heading keeps its payment only if the rows below it state payments too.
        """
        below: Counter[OutlineEntry | None] = Counter()
        rows = []
        for entry in reversed(entries):
            amounts = self._amounts(entry.cells, headings.PAID)
            if entry.role is RowRole.HEADING and not (below[entry] and self._figures.columns[headings.ALLOTTED]):
                amounts = {}
            rows.append(replace(entry, amounts=amounts, children_total=below[entry]))
            below[entry.parent] += sum(amounts.values()) if amounts else below[entry]
        return rows[::-1]

    def _build_line(self, entry: OutlineEntry, inherited: dict[str, str]) -> ProgressLine:
        """Build the line of a data row. An activity's row takes missing values from its project's heading row."""
        cells = entry.cells
        figures = self._figures
        heading = _project_of(entry)
        is_part = heading and (heading.level is BudgetRowLevel.PROJECT or heading.number or entry.indent[0])
        project = heading if heading and is_part else entry
        name = project.text
        activity = "" if project is entry else entry.text
        if not self._text(cells, "name") and not self._text(cells, "activity"):
            name = ""
        elif project is entry and self._columns["name"] and self._text(cells, "activity"):
            name = self._text(cells, "name") or self._name_from_above(cells, inherited) or name
            activity = entry.text
        inherited["name"] = name
        row_marks = self._optional_values_by_row[cells.at.row]
        project_marks = self._optional_values_by_row[project.cells.at.row]
        texts = {
            field: self._text(cells, field) or self._text(project.cells, field) or inherited.get(field, "")
            for field in ("unit", "issue", "category", PLACE, OF_DISTRICT)
        }
        note, remark, obstacles = self._notes(cells) or self._notes(project.cells) or ("", "", None)
        figures.report_unreadable(cells)
        money = {field: figures.amount(cells, field) for field in headings.MONEY}
        is_standby = bool(money[headings.STANDBY]) and not money[headings.ALLOTTED]
        if figures.columns[headings.PAID] and (money[headings.PAID] or 0) > (money[headings.ALLOTTED] or 0) > 0:
            self._guesses.offer_correction(cells, figures.columns[headings.PAID][-1].at)
        row_year = self._year_of(cells) if self._has_years else None
        year = row_year or self._year
        progress = figures.progress(cells)
        return ProgressLine(
            has_unreadable_budget=money[headings.ALLOTTED] is None and figures.is_unreadable(cells, headings.ALLOTTED),
            at=cells.at,
            name=name,
            activity=activity,
            code=row_marks["code"] or project_marks["code"],
            mark=self._text(cells, "mark"),
            unit=texts["unit"],
            issue=texts["issue"],
            note=note,
            category=texts["category"] or entry.category,
            place=texts[OF_DISTRICT] or texts[PLACE],
            year=year,
            as_of=self._as_of(cells, year),
            obstacles=obstacles,
            remark=remark,
            month=self._stated_month,
            allotted=money[headings.STANDBY if is_standby else headings.ALLOTTED],
            committed=money[headings.ORDERS if figures.columns[headings.ORDERS] else headings.COMMITTED],
            includes_paid=figures.includes_paid,
            paid=sum_known_amounts(money[headings.PAID], money[headings.ON_BEHALF]),
            progress=figures.progress(project.cells) if progress is None else progress,
            expected_end=self._expected_end(cells) or self._expected_end(project.cells),
            rank=project_marks["rank"],
            flagship=project_marks["flagship"],
            result="Y2" if is_standby else row_marks["result"] or project_marks["result"],
            dashes=figures.dashes(cells),
        )

    def _name_from_above(self, cells: RowCells, inherited: Mapping[str, str]) -> str:
        name = inherited.get("name", "")
        return name if name and self._rows.repeats_above(cells.at, self._columns["name"][0]) else ""

    def _notes(self, cells: RowCells) -> tuple[str, str, str | None] | None:
        """Return all of a row's notes, its remarks and its obstacles, unless it has none of them."""
        texts = {column: text for column in self._columns["note"] if (text := self._rows.text(cells, column, "note"))}
        no_obstacle_columns = {
            column for column in self._obstacle_columns if _NO_OBSTACLE.fullmatch(cells.texts.get(column, ""))
        }
        note, remark, obstacles = (
            " ".join(text for column, text in texts.items() if column in columns)[:_MAX_TEXT]
            for columns in (
                set(texts),
                texts.keys() - self._obstacle_columns,
                self._obstacle_columns - no_obstacle_columns,
            )
        )
        if not note and not no_obstacle_columns:
            return None
        return note, remark, obstacles or ("" if no_obstacle_columns else None)

    def _year_of(self, cells: RowCells) -> int | None:
        # Remove number formatting from a year, as in "2,569.00".
        return read_year(re.sub(r"(?<=^2)[,. ]|[.,]00?$", "", periods.plain_number(self._text(cells, YEAR))))

    def _month(self, cells: RowCells) -> PartialDate | None:
        dates = (
            read_date_cell(cells.values.get(column), month_first=column in self._month_first)
            for column in self._columns["month"]
        )
        return next(dates, None)

    def _as_of(self, cells: RowCells, year: int | None) -> dt.date | None:
        """Return the date to which a row's figures refer, and report unreadable period cells."""
        date_range = self._month(cells)
        month_text = self._text(cells, "month")
        quarter = self._text(cells, "quarter")
        if date_range and self._has_report_dates:
            return min(date_range.last, self._day or date_range.last)
        month = date_range.last.month if date_range else month_text and month_number(month_text)
        month = month or periods.quarter_month(f"Q {periods.plain_number(quarter)}")
        for field, text, value in (
            ("quarter", quarter, month),
            ("month", month_text, month),
            (YEAR, self._text(cells, YEAR), year),
        ):
            if text and not value:
                self._findings.append(ReaderFinding(code=Code.UNREADABLE, at=cells.at, field=field, text=text[:80]))
        if year and month:
            return periods.month_end(year, month)
        return date_range.last if date_range else self._day

    def _expected_end(self, cells: RowCells) -> PartialDate | None:
        """Return a row's end date. An expected date takes precedence over the contract's date."""
        columns = [column for column in self._guesses.table.columns if column.at in self._columns["expected_end"]]
        for index in (column.at for column in sorted(columns, key=lambda column: "คาด" not in column.heading)):
            if date_range := read_date_cell(cells.values.get(index), month_first=index in self._month_first):
                return date_range
            if index in cells.values and (text := self._rows.text(cells, index, "expected_end")):
                self._findings.append(
                    ReaderFinding(code=Code.UNREADABLE, at=cells.at, field="expected_end", text=text[:80])
                )
        return None

    def _cumulative(self, lines: list[ProgressLine]) -> list[ProgressLine]:
        """Add up a table with a row for each month, if the user says that its payments are monthly."""
        if not self._columns["month"] or len({line.identity for line in lines}) == len(lines):
            return lines
        cell = self._guesses.table.heading_cell(self._columns["month"][0])
        if self._guesses.ask("monthly_payments", Aspect.YEARLY_VALUE, "last", cell, options=("last", "sum")) == "last":
            return lines
        sums: dict[tuple[int | None, str], ProgressLine] = {}
        for line in sorted(lines, key=lambda line: line.as_of or dt.date.min):
            previous = sums.get((line.year, line.identity), replace(line, paid=None))
            paid = sum_known_amounts(previous.paid, line.paid)
            allotted = line.allotted or previous.allotted
            sums[line.year, line.identity] = replace(line, paid=paid, allotted=allotted)
        return list(sums.values())


def is_summary(line: ProgressLine) -> bool:
    """Return whether a line is named after an expense category, an issue or an office."""
    return not (line.code or line.mark) and bool(category_of(line.name) or _heading_group(line.name))


def _project_of(entry: OutlineEntry) -> OutlineEntry | None:
    """Return the outermost heading that may be a row's project, ignoring subtotals of projects."""
    chain = [
        parent
        for parent in _parents(entry)
        if parent.level >= BudgetRowLevel.PROJECT and not _heading_group(parent.text)
    ]
    for depth, heading in enumerate(chain):
        if not (
            heading.last_covered_row
            and any(descendant.level is BudgetRowLevel.PROJECT for descendant in (*chain[depth + 1 :], entry))
        ):
            return heading
    return None


def _parents(entry: OutlineEntry) -> Iterator[OutlineEntry]:
    """Yield the headings above a row, outermost first, without expense categories."""
    if parent := entry.parent:
        yield from _parents(parent)
        if parent.role is RowRole.HEADING and not category_of(parent.text):
            yield parent


def _heading_group(text: str) -> dict[str, str]:
    """Return the issue or office that a heading names."""
    if group := parse_group_heading(text):
        return {group[0]: group[1]}
    return {"unit": office_in_title(text) or text} if _OFFICE.match(text) else {}
