"""Decides the period of a statistical table, and asks if its titles, sheet's name, notes and cells disagree."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_buddhist_year
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin
from saanphaen.workflows.imports.readers.interpretation.clues import Clue
from saanphaen.workflows.imports.readers.interpretation.model import InterpretationQuestion
from saanphaen.workflows.imports.readers.kinds.statistics.layout import Layout
from saanphaen.workflows.imports.readers.kinds.statistics.measures import FORECAST, Title
from saanphaen.workflows.imports.readers.kinds.statistics.periods import ParsedPeriod, combine_periods, split_period
from saanphaen.workflows.imports.readers.kinds.statistics.sheet_context import SheetContext, header_row, title_cell
from saanphaen.workflows.imports.readers.kinds.statistics.title_periods import PeriodClue
from saanphaen.workflows.imports.readers.non_data_rows import is_note
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.years import MAX_YEARS_APART, short_year_of_sheet, split_years

_NOTE_ON_PERIOD: Final = re.compile(r"(?:หมายเหตุ|note|เป็น|ข้อมูล|ตัวเลข|ของ|data|for|[\s:.])+", re.IGNORECASE)
"""The other words of a note that only says which period the values are for."""
_PERIOD_DOUBTFUL: Final = "period_doubtful"
_PLAN: Final = re.compile(r"แผน|ยุทธศาสตร์|\bplan|strateg", re.IGNORECASE)


class TablePeriods:
    """Finds the period of each table of one sheet."""

    def __init__(self, context: SheetContext) -> None:
        self._context = context
        self._sheet = context.sheet
        self._file = context.file
        self.period_cells: set[CellRef] = set()
        """The cells that a choice between periods has weighed."""

    def with_sheet_period(
        self, table: SheetTable, title: Title, sheet_period: ParsedPeriod, *, is_fiscal: bool
    ) -> Title:
        """Complete the period of a title from the name of its sheet. If the two disagree, the period is in doubt."""
        stated = title.period
        if sheet_period.day or not any(sheet_period):
            return title

        def with_rival(period: ParsedPeriod) -> Title:
            return replace(title, rivals=(*title.rivals, PeriodClue(period, self._sheet.name or "")))

        if stated.year and sheet_period.reporting_year(is_fiscal=is_fiscal) not in (0, stated.year):
            is_year = any(sheet_period[1:]) or self._is_named_by_year(table, stated.year)
            return with_rival(sheet_period) if is_year and not title.has_edition_date else title
        if title.span:
            return title
        period = combine_periods(stated, sheet_period, is_fiscal=is_fiscal)
        if (
            self._context.is_only_table
            and stated.year
            and period != stated
            and (sheet_period.year or title.has_edition_date)
        ):
            return title if title.has_edition_date else with_rival(period)  # It may be the day of the export.
        return replace(title, period=period)

    def _is_named_by_year(self, table: SheetTable, stated_year: int) -> bool:
        """Return whether the number in the sheet's name is a year, and not the number of the sheet or its table."""
        name = canonical(self._sheet.name or "")
        if re.search(r"\d{4}|ปี", name):
            return True
        return bool(short_year_of_sheet(name, stated_year, table.title_texts)) and not self._file.has_numbered_sheets

    def period(self, table: SheetTable, title: Title) -> ParsedPeriod:
        """Return the period for values that have no year in their row or column. Ask if no title states one."""
        stated = title.period
        if stated.year:
            clues = self._period_clues(table, title)
            if len({clue.value for clue in clues}) > 1:
                return self._ask_which_period(table, clues, _PERIOD_DOUBTFUL) or stated
            period = split_period(
                self._context.resolve_stated_value(Aspect.PERIOD, stated.text, table, clues[0].source)
            )[0]
            return period if period.year else stated
        source = CellRef(self._sheet.name, header_row(table), table.columns[0].at)
        proposal = replace(
            self._context.propose_choice(Aspect.PERIOD, "", table, source), origin=ChoiceOrigin.ASSUMED, basis=""
        )
        period = split_period(self._file.interpreter.decide(proposal).value)[0]
        if not period.year:
            self._file.interpreter.add_question(InterpretationQuestion(choice=proposal, reason="period_unstated"))
        return combine_periods(period, stated)

    def year_correction(self, table: SheetTable, title: Title, layout: Layout) -> int:
        """Ask if the title of a table states another year than its cells. Return the years to add to them.

        Above several years, a title's year is often that of the publication, so it contradicts them only if it just
        precedes them all, and the table is no plan or forecast. A range of years contradicts the cells if it includes
        none of their years, unless it is the period of a plan.
        """
        titled = self._context.first_page or table
        ranges = {
            text: named
            for text in titled.title_texts
            if len(named := split_years(text)[0]) > 1 and not (is_note([text]) or _PLAN.search(text))
        }
        if not title.period.year and (self._file.for_plan or not ranges):
            return 0
        periods = {position: [heading.period] for position, heading in layout.value_headings.items()} | {
            position: [parsed[0] for parsed in by_text.values()]
            for position, by_text in layout.periods_by_column.items()
        }
        dated = {period: position for position, column in periods.items() for period in column if period.year}
        years = {period.year for period in dated}
        reported = {period.reporting_year(is_fiscal=layout.is_fiscal) for period in dated}
        stated = {title.period.year, title.period.reporting_year(is_fiscal=layout.is_fiscal)}
        stated = stated if title.period.year else {year for named in ranges.values() for year in named}
        is_partly_dated = not layout.has_dated_rows and not all(
            heading.period.year for heading in layout.value_headings.values()
        )
        if not years or is_partly_dated or stated & (years | reported):
            return 0
        looks_ahead = self._file.for_plan or any(
            _PLAN.search(text) or FORECAST.search(text) for text in titled.title_texts
        )
        shortly_precedes = 0 < min(years) - title.period.year <= MAX_YEARS_APART
        if title.period.year and len(years) > 1 and (looks_ahead or not shortly_precedes):
            return 0
        year = max(years)
        position = next(position for period, position in dated.items() if period.year == year)
        texts = [layout.column_names[position], *list(layout.periods_by_column.get(position, ()))[:1]]
        in_cells = Clue(str(year), table.heading_cell(position), " ".join(texts), "cells")
        if title.period.year:
            in_title = replace(self._period_clues(table, title)[0], value=str(title.period.year))
        else:
            line = max(ranges, key=lambda text: max(ranges[text]))
            in_title = Clue(str(max(stated)), title_cell(titled, line), line, "range")
        answer = self._ask_which_period(
            table, [in_cells, in_title], "last_year" if len(years) > 1 else _PERIOD_DOUBTFUL
        )
        return answer.year - year if answer else 0

    def _period_clues(self, table: SheetTable, title: Title) -> list[Clue]:
        """Return the period of a title, followed by those that other lines, the sheet's name or a note give instead."""
        titled = self._context.first_page or table
        stated = title.period
        rivals = {canonical(rival.text) for rival in title.rivals}
        lines = [
            text for text in titled.title_texts if split_period(text)[0].year or stated.year in split_years(text)[0]
        ]
        line = min(
            lines,
            key=lambda text: (stated.year not in split_years(text)[0], canonical(text) in rivals),
            default=self._sheet.name or "",
        )
        clues = [
            Clue(period.text, title_cell(titled, text), text, "title")
            for period, text, _first_year in (PeriodClue(stated, line), *title.rivals)
            if period.year
        ]
        for source, text in self._context.notes:
            period, rest = split_period(text)
            is_other = period.year and not PeriodClue(period, text).allows(stated, is_fiscal=True)
            if is_other and _NOTE_ON_PERIOD.fullmatch(rest):
                clues.append(Clue(period.text, source, text, "note"))
        return clues

    def _ask_which_period(self, table: SheetTable, clues: Sequence[Clue], reason: str) -> ParsedPeriod | None:
        """Ask which of several periods is meant, and propose the first. Return None if the answer names no year."""
        proposal = self._context.propose_choice(Aspect.PERIOD, clues[0].value, table, clues[0].source)
        self.period_cells.update(clue.source for clue in clues)
        text, other, *_ = dict.fromkeys(f"{to_buddhist_year(int(clue.value[:4]))}{clue.value[4:]}" for clue in clues)
        answer = self._file.interpreter.weigh(proposal, clues, reason, text=text, other=other)
        period = split_period(answer.value)[0]
        return period if period.year else None
