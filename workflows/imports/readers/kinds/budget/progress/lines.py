"""Builds the record of a project or activity from its row in a progress sheet and the headings above it."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from saanphaen.workflows.imports.readers.figures import OF_DISTRICT, PLACE, RowCells
from saanphaen.workflows.imports.readers.kinds.budget.progress import headings
from saanphaen.workflows.imports.readers.kinds.budget.progress.cells import MAX_TEXT_LENGTH, TableCells
from saanphaen.workflows.imports.readers.kinds.budget.progress.outline import project_of
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine, sum_known_amounts
from saanphaen.workflows.imports.readers.kinds.budget.progress.row_dates import RowDates
from saanphaen.workflows.imports.readers.kinds.budget.statements.outline import BudgetRowLevel, OutlineEntry

# Matches a note that says only "none", such as "ไม่มีปัญหาและอุปสรรค" (no problems or obstacles).
_NO_OBSTACLE: Final = re.compile("[- ]*(?:ไม่(?:มี|พบ)|none|no)(?:ปัญหา|และ|อุปสรรค|[-/. ])*", re.IGNORECASE)


class LineBuilder:
    """Builds the lines of one table."""

    def __init__(self, table: TableCells, dates: RowDates) -> None:
        self._table = table
        self._dates = dates
        columns = table.guesses.table.columns
        self._obstacle_columns = {column.at for column in columns if headings.OBSTACLES.search(column.heading)}

    def build_line(self, entry: OutlineEntry, inherited: dict[str, str]) -> ProgressLine:
        """Build the line of a data row. An activity's row takes missing values from its project's heading row."""
        cells = entry.cells
        figures = self._table.figures
        heading = project_of(entry)
        is_part = heading and (heading.level is BudgetRowLevel.PROJECT or heading.number or entry.indent[0])
        project = heading if heading and is_part else entry
        name = project.text
        activity = "" if project is entry else entry.text
        if not self._table.text(cells, "name") and not self._table.text(cells, "activity"):
            name = ""
        elif project is entry and self._table.columns["name"] and self._table.text(cells, "activity"):
            name = self._table.text(cells, "name") or self._name_from_above(cells, inherited) or name
            activity = entry.text
        inherited["name"] = name
        row_marks = self._table.optional_values_by_row[cells.at.row]
        project_marks = self._table.optional_values_by_row[project.cells.at.row]
        texts = {
            field: self._table.text(cells, field) or self._table.text(project.cells, field) or inherited.get(field, "")
            for field in ("unit", "issue", "category", PLACE, OF_DISTRICT)
        }
        note, remark, obstacles = self._notes(cells) or self._notes(project.cells) or ("", "", None)
        figures.report_unreadable(cells)
        money = {field: figures.amount(cells, field) for field in headings.MONEY}
        is_standby = bool(money[headings.STANDBY]) and not money[headings.ALLOTTED]
        if figures.columns[headings.PAID] and (money[headings.PAID] or 0) > (money[headings.ALLOTTED] or 0) > 0:
            self._table.guesses.offer_correction(cells, figures.columns[headings.PAID][-1].at)
        year = self._dates.fiscal_year(cells)
        progress = figures.progress(cells)
        return ProgressLine(
            has_unreadable_budget=money[headings.ALLOTTED] is None and figures.is_unreadable(cells, headings.ALLOTTED),
            at=cells.at,
            name=name,
            activity=activity,
            code=row_marks["code"] or project_marks["code"],
            mark=self._table.text(cells, "mark"),
            unit=texts["unit"],
            issue=texts["issue"],
            note=note,
            category=texts["category"] or entry.category,
            place=texts[OF_DISTRICT] or texts[PLACE],
            year=year,
            as_of=self._dates.as_of(cells, year),
            obstacles=obstacles,
            remark=remark,
            month=self._dates.stated_month,
            allotted=money[headings.STANDBY if is_standby else headings.ALLOTTED],
            committed=money[headings.ORDERS if figures.columns[headings.ORDERS] else headings.COMMITTED],
            includes_paid=figures.includes_paid,
            paid=sum_known_amounts(money[headings.PAID], money[headings.ON_BEHALF]),
            progress=figures.progress(project.cells) if progress is None else progress,
            expected_end=self._dates.expected_end(cells) or self._dates.expected_end(project.cells),
            rank=project_marks["rank"],
            flagship=project_marks["flagship"],
            result="Y2" if is_standby else row_marks["result"] or project_marks["result"],
            dashes=figures.dashes(cells),
        )

    def _name_from_above(self, cells: RowCells, inherited: Mapping[str, str]) -> str:
        name = inherited.get("name", "")
        return name if name and self._table.reader.repeats_above(cells.at, self._table.columns["name"][0]) else ""

    def _notes(self, cells: RowCells) -> tuple[str, str, str | None] | None:
        """Return all of a row's notes, its remarks and its obstacles, unless it has none of them."""
        texts = {
            column: text
            for column in self._table.columns["note"]
            if (text := self._table.reader.text(cells, column, "note"))
        }
        no_obstacle_columns = {
            column for column in self._obstacle_columns if _NO_OBSTACLE.fullmatch(cells.texts.get(column, ""))
        }
        note, remark, obstacles = (
            " ".join(text for column, text in texts.items() if column in columns)[:MAX_TEXT_LENGTH]
            for columns in (
                set(texts),
                texts.keys() - self._obstacle_columns,
                self._obstacle_columns - no_obstacle_columns,
            )
        )
        if not note and not no_obstacle_columns:
            return None
        return note, remark, obstacles or ("" if no_obstacle_columns else None)
