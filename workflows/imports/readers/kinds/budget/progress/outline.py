"""Decides which rows of a progress sheet are projects, headings or totals, and checks the totals."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.budget_names import category_of
from saanphaen.workflows.imports.readers.figures import OF_DISTRICT, PLACE, ROW_NUMBER, RowCells
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.budget.progress import headings, periods
from saanphaen.workflows.imports.readers.kinds.budget.progress.cells import TableCells
from saanphaen.workflows.imports.readers.kinds.budget.statements.outline import (
    BudgetRowLevel,
    OutlineEntry,
    assign_roles,
    budget_row_level,
    subtotal_checks,
)
from saanphaen.workflows.imports.readers.kinds.budget.statements.rows import BULLET, is_total
from saanphaen.workflows.imports.readers.kinds.projects.headings import parse_group_heading
from saanphaen.workflows.imports.readers.values.office_headings import office_in_title

_DETAILS: Final = ("unit", "code", PLACE, OF_DISTRICT)
# Matches the start of an office's name, such as "สำนักงานเกษตรจังหวัด" (provincial agriculture office).
_OFFICE: Final = re.compile("สำนักงาน|สนง|ที่ทำการ|ที่ว่าการ|อำเภอ|แขวงทางหลวง|เทศบาล|องค์การ|อบ[จต]|ตำรวจภูธร")
# Matches the label of a calculated row, such as "คิดเป็นร้อยละ" (in per cent), "งบคงเหลือ" (balance) or a target.
_DERIVED: Final = re.compile(
    r"(?:คิดเป็น|ร้อยละ|%|(?:งบประมาณ|งบ|ยอด|เงิน)*คงเหลือ|เป้าหมาย(?:การ)?(?:ไตรมาส|เบิก|ใช้จ่าย|$)|[สูงต่ำ/]+กว่าเป้า).{0,30}"
)


class ProgressOutline:
    """Arranges the rows of one table as an outline."""

    def __init__(self, table: TableCells, interpreter: Interpreter, findings: list[ReaderFinding]) -> None:
        self._table = table
        self._interpreter = interpreter
        self._findings = findings

    def read_entries(self) -> list[OutlineEntry]:
        """Return an entry for each row, with its role and its parent. Report the totals that are wrong."""
        entries = [self._read_entry(cells) for cells in self._table.rows]
        self._flatten(entries)
        assign_roles(entries, self._table.guesses, max(self._table.figures.scales.values(), default=1))
        self._keep_figures_of_parents(entries)
        self._check_totals(entries)
        return entries

    def _read_entry(self, cells: RowCells) -> OutlineEntry:
        """Convert a row to an outline entry, and set its role if the row alone reveals it."""
        text_columns = (
            column
            for column, text in cells.texts.items()
            if column not in self._table.numeric_columns and any(map(str.isalpha, text))
        )
        first_text = self._table.reader.text(cells, next(text_columns, -1), "name") or ""
        name = self._table.text(cells, "name")
        activity = self._table.text(cells, "activity")
        text = activity or name or first_text
        code = self._table.optional_values_by_row[cells.at.row]["code"]
        number = canonical(periods.plain_number(self._table.text(cells, ROW_NUMBER) or self._table.text(cells, "rank")))
        number = "" if any(map(str.isalpha, number)) else number
        if bullet := BULLET.match(text):
            number = number or canonical(bullet[1])
            text = text[bullet.end() :]
        amount_field = headings.ALLOTTED if self._table.figures.columns[headings.ALLOTTED] else headings.PAID
        entry = OutlineEntry(
            cells=cells,
            text=text,
            amounts=self._amounts(cells, amount_field),
            number=number.rstrip("."),
            level=budget_row_level(text),
            role=self._table.guesses.chosen_role(cells.at.row),
        )
        entry.other_amounts = [self._table.figures.amount(cells, headings.PAID)]
        entry.details = frozenset(field for field in _DETAILS if self._table.is_filled(cells, field))
        entry.may_be_subtotal = not self._table.text(cells, "mark")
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
        """Set the role or level that a row reveals by itself.

        A listed row has a name, and also has a number or a code, or is a record of a flat table.
        """
        cells = entry.cells
        if not is_listed and _DERIVED.fullmatch(entry.text):
            entry.role = RowRole.NOTE
            entry.amounts = {}
        elif is_total_row:
            entry.role = RowRole.TOTAL
        elif len(cells.texts) == 1 and entry.level is not BudgetRowLevel.PROJECT and heading_group(entry.text):
            entry.role = RowRole.HEADING
            entry.level = BudgetRowLevel.PROGRAMME
        elif not is_listed and self._names_only_office(entry):
            entry.level = BudgetRowLevel.PROJECT  # The row is an office's subtotal if the rows below add up to it.
            entry.indent = (0, -1)
        elif activity and self._table.columns["name"]:
            entry.role = RowRole.DATA
            entry.indent = (0 if name else 1, 0)
        elif not entry.amounts and (self._table.has_figures(cells) or (not has_number and len(cells.texts) > 1)):
            entry.role = RowRole.DATA  # It lacks a budget, but has more cells than a heading.

    def _names_only_office(self, entry: OutlineEntry) -> bool:
        """Return whether a row has an office in place of a project's name, and nothing in the column of offices."""
        is_office = entry.level is BudgetRowLevel.ITEM and _OFFICE.match(entry.text) is not None
        return is_office and not self._table.text(entry.cells, "unit")

    def _amounts(self, cells: RowCells, name: str) -> dict[int, int]:
        amount = self._table.figures.amount(cells, name)
        return {} if amount is None else {column.at: amount for column in self._table.figures.columns[name][-1:]}

    def _flatten(self, entries: Sequence[OutlineEntry]) -> None:
        """Treat a row as a plain item, not a heading, if the next row has the same layout.

        In a flat list only some names begin with โครงการ (project), so that word alone does not make a row a heading.
        """
        detail_columns = [column for name in ("code", "unit") for column in self._table.columns[name]]
        levels = {entry: entry.level for entry in entries}
        for below, entry in pairwise(reversed(entries)):
            is_alike = any(column in entry.cells.texts and column in below.cells.texts for column in detail_columns)
            is_flat = below.level is BudgetRowLevel.ITEM and levels[below] in (BudgetRowLevel.ITEM, entry.level)
            if is_alike and is_flat and entry.level in (BudgetRowLevel.PROJECT, BudgetRowLevel.ACTIVITY):
                entry.level = BudgetRowLevel.ITEM if entry.style[:2] == below.style[:2] else entry.level

    def _keep_figures_of_parents(self, entries: Sequence[OutlineEntry]) -> None:
        """Read a project as one line, and skip its activities, if only the project's row states spending."""
        for entry in entries:
            is_project = entry.role is RowRole.HEADING and entry.children and not heading_group(entry.text)
            children_lack_figures = not any(
                child.children or self._table.has_figures(child.cells) for child in entry.children
            )
            if is_project and children_lack_figures and self._amounts(entry.cells, headings.PAID):
                entry.role = RowRole.DATA
                for child in entry.children:
                    child.role = RowRole.NOTE
                    child.amounts = {}

    def _check_totals(self, entries: Sequence[OutlineEntry]) -> None:
        scale = max(self._table.figures.scales.values(), default=1)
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
            if entry.role is RowRole.HEADING and not (below[entry] and self._table.figures.columns[headings.ALLOTTED]):
                amounts = {}
            rows.append(replace(entry, amounts=amounts, children_total=below[entry]))
            below[entry.parent] += sum(amounts.values()) if amounts else below[entry]
        return rows[::-1]


def project_of(entry: OutlineEntry) -> OutlineEntry | None:
    """Return the outermost heading that may be a row's project, ignoring subtotals of projects."""
    chain = [
        parent
        for parent in _parents(entry)
        if parent.level >= BudgetRowLevel.PROJECT and not heading_group(parent.text)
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


def heading_group(text: str) -> dict[str, str]:
    """Return the issue or office that a heading names."""
    if group := parse_group_heading(text):
        return {group[0]: group[1]}
    return {"unit": office_in_title(text) or text} if _OFFICE.match(text) else {}
