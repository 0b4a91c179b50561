"""Reads the lines of one province or cluster (the unit) and one fiscal year from a budget file.

The file can list many units and years. The `Interpreter` holds the user's choices on how to read it, and collects
questions for the import preview. Findings report what could not be used.

A file without lines for the unit and year is refused, so that a missing volume never looks like a budget cut.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.account.rules import AccountRules
from saanphaen.workflows.imports.readers.budget_names import category_of, unit_name, units_in_title, units_named
from saanphaen.workflows.imports.readers.context import titles_of
from saanphaen.workflows.imports.readers.errors import FileUnreadable, UnreadableReason, no_table
from saanphaen.workflows.imports.readers.figures import OF_PROVINCE, unused_row
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import (
    Aspect,
    ChoiceOrigin,
    Choices,
    InterpretationChoice,
)
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.owners.names import OwnerName
from saanphaen.workflows.imports.readers.owners.selection import OwnedRow, OwnerSelection, with_members
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.layouts import sheet_tables
from saanphaen.workflows.imports.readers.pipeline.repeated_sheets import (
    SUMMARY_SHEET_NAME,
    repeated_sheets,
    unless_included,
    without_sheets,
)
from saanphaen.workflows.imports.readers.sheets import CellRef, OpenedFile, join_truncated
from saanphaen.workflows.imports.readers.vocabulary.budget_headings import (
    CATEGORY_MONEY,
    CODE,
    MONEY,
    OFFICE,
    TABLE_KIND,
    is_other_money,
)

if TYPE_CHECKING:
    from saanphaen.workflows.imports.readers.kinds.budget.statements.outline import OutlineEntry
    from saanphaen.workflows.imports.readers.kinds.budget.statements.rows import TableRows


@dataclass(frozen=True, slots=True, kw_only=True)
class BudgetLine:
    """One amount of a budget."""

    at: RowLocation
    text: str
    amount: int  # satang
    project: str = ""  # The broad project under which the budget lists the line.
    category: str = ""
    code: str = ""
    office: str = ""
    fiscal_year: int | None = None  # C.E.


_ACCOUNT: Final = AccountRules[BudgetLine](
    amounts=(MONEY, CATEGORY_MONEY), knows_heading=is_other_money, satang_of=lambda line: line.amount
)


def read_budget(
    content: bytes | OpenedFile, *, province: str, fiscal_year: int | None = None, choices: Choices | None = None
) -> Reading[BudgetLine]:
    """Read the budget lines of a province or cluster.

    If the file is for a year other than `fiscal_year` (C.E.), the reading includes a question about it.

    Raises:
        FileUnreadable: The file is not a budget, has no data for the unit, or names the unit ambiguously.
    """
    return interpret(
        content,
        choices,
        lambda opened, interpreter: _BudgetReader(interpreter, province, fiscal_year).read(opened),
        account=_ACCOUNT,
    )


class _BudgetReader:
    """Collects the lines and findings of one pass over a budget file."""

    def __init__(self, interpreter: Interpreter, unit: str, year: int | None) -> None:
        self._interpreter = interpreter
        self._unit = unit
        self._year = year
        self._lines: list[BudgetLine] = []
        self._unreadable_lines: list[BudgetLine] = []
        self._findings: list[ReaderFinding] = []
        self._other_years: list[str] = []
        self._satang = 0

    def read(self, opened: OpenedFile) -> Reading[BudgetLine]:
        from saanphaen.workflows.imports.readers.kinds.budget.statements.rows import TableRows

        interpreter = self._interpreter
        for sheet in opened.sheets:
            for table in sheet_tables(sheet, interpreter, TABLE_KIND):
                self._read_table(TableRows(table, interpreter, self._findings, self._year))
        if not self._lines and self._other_years:
            message = f"Expected budget lines of {self._unit}, but the file has no data for it."
            raise FileUnreadable(message, reason=UnreadableReason.NO_DATA, unit=self._unit, text="–")
        if not self._lines:
            raise no_table("budget", [finding for finding in self._findings if finding.code is Code.UNREADABLE][:5])
        if self._other_years:
            self._findings.append(ReaderFinding(code=Code.OTHER_YEARS, text=join_truncated(self._other_years)))
        skipped = (
            repeated_sheets((line.at, (line.text, line.amount)) for line in self._lines) or self._ask_about_sheets()
        )
        skipped = unless_included(skipped, interpreter.user_choices)
        lines = [line for line in self._lines if line.at.sheet not in skipped]
        sheets = {line.at.sheet for line in lines}
        interpreter.dates = [date for date in interpreter.dates if date.source.sheet in sheets]
        baht = to_baht(sum(line.amount for line in lines))
        interpreter.checks = [replace(check, is_partial=check.read != baht) for check in interpreter.checks]
        findings = list(dict.fromkeys(without_sheets(self._findings, skipped)))
        omitted = sum(finding.code is Code.UNREADABLE and finding.field == "total" for finding in findings)
        unreadable = [line for line in self._unreadable_lines if line.at.sheet not in skipped]
        return Reading(lines, findings, baht, unreadable_amounts=omitted, unreadable_lines=unreadable)

    def _ask_about_sheets(self) -> set[str]:
        """Ask about sheets that may be a summary, another version or another year.

        Return the name of a summary sheet that is to be skipped, or an empty set.
        """
        sheets: dict[str, list[BudgetLine]] = {}
        for line in self._lines:
            sheets.setdefault(line.at.sheet or "", []).append(line)
        names = (
            sorted(sheets, key=lambda name: (not SUMMARY_SHEET_NAME.search(name), len(sheets[name])))
            if len(sheets) > 1
            else []
        )
        for name in names:
            # A sheet with exactly half of the total probably repeats the other sheets.
            if 2 * sum(line.amount for line in sheets[name]) == self._satang:
                return {name} if self._ask_sheet(name, "summary_sheet", "skip") == "skip" else set()
        seen: set[tuple[str, str]] = set()
        for name in names:
            texts = {(line.project, line.text) for line in sheets[name]}
            if 2 * len(texts & seen) > len(texts) or sheets[name][0].fiscal_year != self._lines[0].fiscal_year:
                self._ask_sheet(name, "other_budget_sheet", "read")
            seen |= texts
        return set()

    def _ask_sheet(self, name: str, reason: str, value: str) -> str:
        choice = InterpretationChoice(
            aspect=Aspect.SHEET,
            sheet=name,
            value=value,
            origin=ChoiceOrigin.ASSUMED,
            source=CellRef(name),
            options=("read", "skip"),
        )
        return self._interpreter.ask(choice, reason, text=name).value

    def _read_table(self, rows: TableRows) -> None:
        from saanphaen.workflows.imports.readers.kinds.budget.statements.outline import assign_roles, subtotal_checks
        from saanphaen.workflows.imports.readers.kinds.budget.unit_codes import rows_of_other_units

        self._interpreter.dates += rows.dates
        entries = rows.entries()
        assign_roles(entries, rows.guesses, rows.scale)
        left_out = self._of_other_owners(rows, entries)
        lines = [entry for entry in entries if entry.role is RowRole.DATA and entry.cells.at not in left_out]
        unit_names = {entry.unit for entry in lines}
        for entry, check in subtotal_checks(entries, rows.rounding(entries), self._satang):
            if entry.unit in unit_names or (unit_names and not units_named(entry.unit)):
                self._interpreter.checks.append(check)
        codes = {entry.cells.at.row: canonical(rows.text(entry.cells, CODE)) for entry in lines}
        other_unit_rows = rows_of_other_units(codes, self._unit, rows.guesses)
        for entry in entries:
            role = entry.role or RowRole.DATA
            if entry.cells.at.row in other_unit_rows:
                role = RowRole.REJECTED
                self._findings.append(unused_row(entry.cells.at, [entry.text]))
            elif role is RowRole.DATA and (entry.cells.at in left_out or not self._add_lines(rows, entry)):
                role = RowRole.REJECTED
            self._interpreter.roles[entry.cells.at] = role
        rows.guesses.ask_about_cells(())

    def _add_lines(self, rows: TableRows, entry: OutlineEntry) -> bool:
        """Add the lines of a row, or record why it has none. Return whether lines were added."""
        place = entry.cells.at
        if entry.year not in (None, rows.year):
            self._other_years.append(str(place.row))
        elif rows.report_unreadable(entry):
            self._unreadable_lines += _lines_of(rows, entry)
            return False
        elif entry.amounts and entry.text:
            self._lines += _lines_of(rows, entry)
            self._satang += entry.amount
            return True
        else:
            self._findings.append(unused_row(place, list(entry.cells.texts.values())))
        return False

    def _of_other_owners(self, rows: TableRows, entries: Sequence[OutlineEntry]) -> set[RowLocation]:
        """Return the rows that are left out because of their budget unit. The sums cover only the year that is read.

        The title names the unit of a table whose rows name none. A cluster's provinces have budgets of their own, so
        their rows match only below the cluster's title.
        """
        from saanphaen.workflows.imports.readers.kinds.budget.statements.outline import BudgetRowLevel

        records = []
        headings = {}
        for entry in entries:
            place = entry.cells.at
            name = entry.text if entry.level is BudgetRowLevel.UNIT else rows.unit_of(entry.cells)
            if name and (entry.role is RowRole.HEADING or len(entry.cells.texts) == 1):
                headings[place.row] = OwnerName(name, CellRef(place.sheet, place.row, rows.unit_column))
            if entry.role is RowRole.DATA:
                records.append(OwnedRow(place, name, entry.amount if entry.year in (None, rows.year) else 0))
        titles = ((cell, units) for text, cell in titles_of(rows.table) if (units := units_in_title(text)))
        cell, title_units = next(titles, (None, frozenset[str]()))
        names = {entry.unit for entry in entries if entry.role is RowRole.DATA and entry.unit}
        is_chosen = rows.guesses.is_chosen_by_user(Aspect.AREA)
        if not names or (is_chosen and not any(map(units_named, names))):
            area = rows.guesses.decide(Aspect.AREA, min(title_units, default=self._unit), cell)
            name = unit_name({area} if is_chosen else title_units) or area
            records = [record._replace(name="") for record in records]
            headings = {0: OwnerName(name, cell or CellRef(rows.table.sheet.name))} if cell or is_chosen else {}
        are_places = rows.unit_column in (None, *rows.table.columns_with_field(OF_PROVINCE))
        members = with_members(self._unit) if names and are_places and title_units == {self._unit} else ()
        return OwnerSelection(self._interpreter, self._unit, members).leave_out(records, rows.unit_column, headings)


def _lines_of(rows: TableRows, entry: OutlineEntry) -> Iterator[BudgetLine]:
    """Yield a budget line for each money column of a row.

    A row that only names a category takes its text from its parent row.
    """
    from saanphaen.workflows.imports.readers.kinds.budget.statements.outline import BudgetRowLevel

    text_entry = entry.parent if entry.level is BudgetRowLevel.CATEGORY and entry.parent else entry
    columns = [column for column in rows.money if entry.amounts.get(column.at)] or rows.money[:1]
    for column in columns:
        yield BudgetLine(
            at=entry.cells.at,
            text=text_entry.text,
            amount=entry.amounts.get(column.at, 0),
            project=entry.project,
            category=next(filter(None, map(category_of, [*column.levels, entry.category])), entry.category),
            code=canonical(rows.text(entry.cells, CODE)),
            office=rows.text(entry.cells, OFFICE),
            fiscal_year=rows.year,
        )
