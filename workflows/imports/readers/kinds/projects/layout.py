"""Identifies the columns of a table of projects, and reads the texts and the money of one row.

`guesses` records each guess about the table and returns the user's choice instead, if there is one. A column's
`levels` are its stacked headings, and `at` is its index. In a tick column, a check mark selects the heading as the
row's value.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.cells.ticks import are_marks, several_answers, ticked_headings
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.figures import OF_PROVINCE, PLACE, ROW_NUMBER, YEAR, RowCells, RowReader
from saanphaen.workflows.imports.readers.findings import ReaderFinding
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.budgets import (
    RowMoney,
    read_several_amounts,
    read_single_amount,
)
from saanphaen.workflows.imports.readers.kinds.projects.money_columns import select_money_columns
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import KEEP, TableGuesses
from saanphaen.workflows.imports.readers.owners.names import column_of_provinces
from saanphaen.workflows.imports.readers.sheets import column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetColumn, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number
from saanphaen.workflows.imports.readers.values.years import split_years

# Matches a running number in its own cell, such as `2.1`, `(3)` or `โครงการที่ 4 (ต่อ)` (project 4, continued).
_NUMBER: Final = re.compile(r"(?:โครงการที่ ?)?\(?(\d{1,6}(?:[.\-/]\d{1,4}){0,5})[.)]?(?: ?\(ต่อ\)|\*+)?")
# Matches the running number that begins a name, as in `2. ขุดลอกคลอง` or `2.1 ขุดลอกคลอง`, but not in `5 ส`.
_NUMBER_IN_NAME: Final = re.compile(r"(?:โครงการที่ ?)?(\d{1,4}(?:\.\d{1,3}){0,5})(?:[.)](?!\d)|(?<=\.\d) | (?=โครงการ))")
# Matches a money cell that states no amount, such as `ไม่ใช้งบประมาณ` (needs no budget), `(บาท)` or `(งบ อบต.)`.
_WITHOUT_BUDGET: Final = re.compile(r"\(?ไม่(?:ใช้|มี|ได้ใช้) ?งบ(?:ประมาณ|ฯ)?\)?|\(?บาท\)?|\((?:งบ|เงิน|อบ[ตจ]|อุดหนุน)\D*\)")
_TICKABLE_FIELDS: Final = (headings.SOURCE, headings.ISSUE, headings.PROGRAMME, headings.OFFICE, headings.STRATEGY)


def _first_column_by_field(columns: Sequence[SheetColumn]) -> dict[str, int]:
    """Return the index of the leftmost column of each field that is read as a text, a running number or a year."""
    fields = (*headings.LABELS, ROW_NUMBER, YEAR)
    return {column.field: column.at for column in reversed(columns) if column.field and column.field in fields}


class Layout:
    """The meaning of the columns, from their headings and their cells. The index -1 means no column."""

    def __init__(self, guesses: TableGuesses, rows: RowReader) -> None:
        self.guesses = guesses
        self._rows = rows
        self.money = select_money_columns(guesses)
        self.money_columns = [column for columns in self.money.amounts.values() for column in columns]
        self.year_by_money_column = {
            column.at: year for year, columns in self.money.amounts.items() for column in columns
        }
        """The year of each money column by its index, or None for a total or an amount without a year."""
        self._ticks = self._tick_columns()
        tick_indexes = {column.at for columns in self._ticks.values() for column in columns}
        money_and_ticks = {*self.year_by_money_column, *self.money.ticks, *tick_indexes}
        remaining = [
            column for column in guesses.table.columns if not column.is_hidden and column.at not in money_and_ticks
        ]
        self.columns = _first_column_by_field(remaining)
        """The index of the column for each field other than money, such as the name or the office."""
        self._choose_name_column(remaining)
        self.name = self.columns.get(headings.NAME, -1)
        self.province_column = self._find_province_column(remaining)
        self.text_columns = {field: index for field, index in self.columns.items() if field in headings.TEXTS}
        field_by_index = {index: field for field, index in self.columns.items() if field != headings.ACTIVITY}
        self.used_columns = {*field_by_index, *money_and_ticks, *(column.at for column in self.money.schedule)}
        self._record_meanings(field_by_index, tick_indexes)

    @property
    def has_names(self) -> bool:
        """False for a summary such as form ผ.01, whose column of projects only counts them."""
        cells = self.guesses.sample(self.name)
        return self.name >= 0 and 2 * sum(read_number(cell) is not None for cell in cells) <= len(cells)

    def _find_province_column(self, columns: Sequence[SheetColumn]) -> int | None:
        """Return the column that says whose project a row is, by its heading or else by its cells."""
        if OF_PROVINCE in self.columns:
            return self.columns[OF_PROVINCE]
        return column_of_provinces(replace(self.guesses.table, columns=columns), [headings.OFFICE], PLACE)

    def _record_meanings(self, field_by_index: Mapping[int, str], tick_indexes: set[int]) -> None:
        """Record what each column is finally read as, so that the preview shows it."""
        meanings = {ignored.at: IGNORE for ignored in self.money.ignored if ignored.at not in tick_indexes}
        meanings |= field_by_index
        for column in self.money_columns:
            year = self.year_by_money_column[column.at]
            undated = headings.TOTAL if column.field == headings.TOTAL else headings.MONEY
            meanings[column.at] = f"{YEAR_FIELD_PREFIX}{year}" if year else undated
        self.guesses.refine(meanings)

    def _tick_columns(self) -> dict[str, list[SheetColumn]]:
        """Return the columns whose own heading is the answer, such as each funder below แหล่งงบประมาณ."""
        by_field: defaultdict[str, list[SheetColumn]] = defaultdict(list)
        for column in self.guesses.table.columns:
            field = headings.field_for_heading(plain_heading(column.levels[0])) if len(column.levels) > 1 else None
            if field and field in _TICKABLE_FIELDS and not column.is_hidden and not column.is_chosen:
                by_field[field].append(column)
        return {
            field: columns
            for field, columns in by_field.items()
            if len(columns) > 1
            and are_marks(
                cell for column in columns for cell in self.guesses.sample(column.at) if not read_number(cell)
            )
        }

    def _choose_name_column(self, columns: Sequence[SheetColumn]) -> None:
        """Correct which column names the projects, if the first one headed as a name groups them or is missing."""
        names = [column for column in columns if column.field == headings.NAME]
        detail = next((column for column in columns if column.field == headings.ACTIVITY), None)
        if len(names) > 1 and "สำคัญ" in names[0].heading:  # A flagship project is a set of those beside it.
            self.columns = {headings.SET: names[0].at, **self.columns, headings.NAME: names[1].at}
        elif detail and not names:
            self.columns[headings.NAME] = self.columns.pop(headings.ACTIVITY)
        elif detail and self._is_umbrella(names[0], detail):
            options = {column_to_letters(column.at): column for column in (detail, names[0])}
            answer = self.guesses.ask(
                "repeated_project_names",
                Aspect.NAME_COLUMN,
                column_to_letters(detail.at),
                self.guesses.heading_of(names[0]),
                options=options,
                text=names[0].heading,
                other=detail.heading,
                names=self._examples(names[0]),
                details=self._examples(detail),
            )
            if options[answer] is detail:
                self.columns.setdefault(headings.SET, names[0].at)
                self.columns[headings.NAME] = self.columns.pop(headings.ACTIVITY)

    def _examples(self, column: SheetColumn) -> str:
        return ", ".join(f"“{text}”" for text in [*dict.fromkeys(self.guesses.sample(column.at))][:2])

    def _is_umbrella(self, name: SheetColumn, detail: SheetColumn) -> bool:
        """Return whether a few names repeat, while another column distinguishes the rows."""
        names = self.guesses.sample(name.at)
        details = self.guesses.sample(detail.at)
        # The different names are at most two thirds of the rows, and at most two thirds of the different details.
        names_repeat = 0 < 3 * len({*names}) <= 2 * min(len(names), len({*details}))
        return names_repeat and not name.is_chosen

    def number(self, cells: RowCells) -> str | None:
        """Return a row's running number, such as `2` or `2.1`. Without a column for it, it may begin the name."""
        if ROW_NUMBER not in self.columns:
            return self.number_in_name(cells)
        text = cells.texts.get(self.columns[ROW_NUMBER])
        match = _NUMBER.fullmatch(canonical(text)) if text else None
        return match[1].removesuffix(".00").removesuffix(".0") if match else None

    def number_in_name(self, cells: RowCells) -> str | None:
        """Return the running number that begins a row's name."""
        match = _NUMBER_IN_NAME.match(canonical(cells.texts.get(self.name, "")[:30]))
        return match[1].removesuffix(".0") if match else None

    def read_texts(self, cells: RowCells, findings: list[ReaderFinding]) -> dict[str, str]:
        """Return the texts of a data row by field, including those of merged cells and tick columns."""
        texts = {
            name: self._rows.text(cells, index, name, keep_line_breaks=name in headings.BRIEF_FIELDS)
            for name, index in self.text_columns.items()
        }
        for field, columns in self._ticks.items():
            answers = ticked_headings({column.levels[-1]: cells.texts.get(column.at, "") for column in columns})
            if field == headings.STRATEGY:
                texts[field] = ", ".join(answers)
            elif len(answers) > 1:
                if answer := self.guesses.correction(cells.at.row, columns[0].at, (*answers, KEEP)):
                    texts[field] = answer
                else:
                    self.guesses.flag_cell("several_ticks", cells, columns[0].at, (*answers, KEEP))
                    findings.append(several_answers(cells.at, field, answers))
            elif answers:
                texts[field] = answers[0]
        return {field: text for field, text in texts.items() if text}

    def read_money(self, cells: RowCells, scales: Mapping[int, int]) -> RowMoney:
        """Return the amounts in a row's own cells, so that a merged amount counts once."""
        money = RowMoney(dict.fromkeys(year for year in self.money.amounts if year is not None))
        for index, year in self.year_by_money_column.items():
            value = cells.values.get(index)
            if is_blank_cell(value):
                continue
            if (amount := read_single_amount(value, scales[index])) is not None:
                if year is None:
                    money.total = (money.total or 0) + amount
                else:
                    money.years[year] = (money.years[year] or 0) + amount
            elif (
                year is None and (several := read_several_amounts(format_cell_value(value), scales[index])) is not None
            ):
                money.years |= {
                    listed_year: satang
                    for listed_year, satang in several.years.items()
                    if money.years.get(listed_year) is None
                }
                money.add(RowMoney(total=several.total))
            elif not _WITHOUT_BUDGET.fullmatch(cells.texts[index]):
                money.unreadable["total" if year is None else f"money.{year}"] = cells.texts[index]
        return money

    def read_years(self, cells: RowCells, money: RowMoney) -> list[int]:
        """Return the years that a data row names or ticks. An unreadable year is added to `money`."""
        if YEAR in self.columns and (text := self._rows.text(cells, self.columns[YEAR], YEAR)):
            if not (years := split_years(text)[0]):
                money.unreadable[YEAR] = text
            return years
        marks = {str(year): cells.texts[index] for index, year in self.money.ticks.items() if index in cells.texts}
        return [int(year) for year in ticked_headings(marks)] if marks else []
