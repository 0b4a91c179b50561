"""The account of a whole file, which the driver computes once from the reading that the search has settled on."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from functools import cached_property
from itertools import groupby
from typing import Generic

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.imports.readers.account.fates import TableAccount
from saanphaen.workflows.imports.readers.account.header_rows import header_question, rows_like_headers
from saanphaen.workflows.imports.readers.account.money import lost_money, money_above, satang_of, wrong_totals
from saanphaen.workflows.imports.readers.account.numbers import NumberColumn, NumberTable, hundredths, number_tables
from saanphaen.workflows.imports.readers.account.rules import AccountRules
from saanphaen.workflows.imports.readers.account.sum_rows import SumRows
from saanphaen.workflows.imports.readers.findings import AMOUNT_DOUBTS, Code, ReaderFinding, RecordT, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import CheckKind, Interpretation, InterpretationQuestion
from saanphaen.workflows.imports.readers.page_headers import heading_cells


class FileAccount(Generic[RecordT]):
    """Lists the columns of numbers, and tests the records against the file's own arithmetic."""

    def __init__(
        self, rules: AccountRules[RecordT], records: Sequence[RecordT], result: Interpretation, interpreter: Interpreter
    ) -> None:
        self._rules = rules
        self._records = records
        self._result = result
        self._interpreter = interpreter
        self._tables = list(number_tables(interpreter, result))

    def with_columns(self, result: Interpretation) -> Interpretation:
        """Add the columns and their questions. A column about which the reader asks gets no second question."""
        accounts = [TableAccount(table, self._rules) for table in self._tables]
        asked = {question.choice.key for question in result.questions}
        questions = [*(question for account in accounts for question in account.questions()), *self._page_headers()]
        return replace(
            result,
            account=[column for account in accounts for column in account.columns()],
            questions=[*result.questions, *(question for question in questions if question.choice.key not in asked)],
        )

    def sum_rows(self) -> dict[str | None, list[int]]:
        """Return the imported rows that add up their neighbours, by sheet. A total of all its rows clears a sheet."""
        table_counts = Counter(table.sheet.name for table in self._tables)
        sheet_baht = {sheet: to_baht(satang.total()) for sheet, satang in self._satang.items()}
        confirmed = {
            check.source.sheet
            for check in self._result.checks
            if check.kind is CheckKind.MONEY and check.agrees and not check.is_partial
            if table_counts[check.source.sheet] == 1 or check.read >= sheet_baht.get(check.source.sheet, 0)
        }
        rows: defaultdict[str | None, list[int]] = defaultdict(list)
        for table in self._lists():
            if table.sheet.name not in confirmed and not table.lists_only_records:
                rows[table.sheet.name] += (table.rows[index].number for index in self._sums_in(table))
        return {sheet: numbers for sheet, numbers in rows.items() if numbers}

    def doubts(self, reported: Sequence[ReaderFinding]) -> Iterator[ReaderFinding]:
        """Yield the wrong totals and the lost money that the reader has not `reported`."""
        if self._rules.satang_of is None:
            return
        checked: defaultdict[str | None, set[int]] = defaultdict(set)
        doubted: defaultdict[str | None, set[int]] = defaultdict(set)
        money_checks = [check for check in self._result.checks if check.kind is CheckKind.MONEY]
        for check in money_checks:
            checked[check.source.sheet].add(check.source.row or 0)
        # One wrong total spoils those that include it.
        with_wrong_totals = {check.source.sheet for check in money_checks if not check.agrees}
        # `lost_money` needs the rows of each record to be neighbours.
        with_scattered_records = self._sheets_with(Aspect.YEARLY_VALUE, "sum") | self._sheets_with(
            Aspect.REPEATED_NAMES, "activities"
        )
        for finding in reported:
            if finding.at and (finding.code in AMOUNT_DOUBTS or finding.code is Code.UNREADABLE):
                doubted[finding.at.sheet].add(finding.at.row)
        for table in self._tables:
            sheet = table.sheet.name
            if table.total_rows and sheet not in with_wrong_totals:
                yield from wrong_totals(
                    table, self._money(table), checked_rows=checked[sheet], file_sums=self._file_sums
                )
            if (budget := self._budget(table)) and sheet not in with_scattered_records:
                yield from lost_money(table, budget, self._satang_by_index(table), doubted[sheet])
        yield from self._money_above_tables(reported)

    def _page_headers(self) -> Iterator[InterpretationQuestion]:
        """Ask about each imported row that resembles the header, unless it names an area of its own."""
        header_rows: defaultdict[str | None, set[int]] = defaultdict(set)
        for layout in self._result.tables:
            header_rows[layout.sheet].update(layout.header_rows)
        headings: dict[str | None, set[tuple[int, str]]] = {}
        for table in self._tables:
            sheet = table.sheet.name
            if sheet not in headings:
                headers = (row for row in table.sheet.rows if row.number in header_rows[sheet])
                headings[sheet] = {cell for row in headers for cell in heading_cells(row)}
            for index, column in rows_like_headers(table, self._money(table), headings[sheet]):
                place = RowLocation(sheet, table.rows[index].number)
                area = self._areas.get((place, column))
                above = self._areas.get((RowLocation(sheet, table.rows[index - 1].number), column)) if index else None
                if area in (None, above) and not self._interpreter.chosen_role(place):
                    yield header_question(place)

    def _lists(self) -> Iterator[NumberTable]:
        """Join a sheet's tables with the same columns of money. A total can cover a page with other headings."""

        def money_layout(table: NumberTable) -> object:
            return table.sheet.name, [(column.header.at, column.meaning, column.scale) for column in self._money(table)]

        if self._rules.satang_of is None:  # Two tables of statistics count different things.
            yield from self._tables
            return
        for _layout, group in groupby(self._tables, money_layout):
            first, *others = pages = list(group)
            if not others:
                yield first
                continue
            columns = [
                replace(
                    parts[0],
                    cells=[cell for part in parts for cell in part.cells],
                    numbers=[number for part in parts for number in part.numbers],
                )
                for parts in zip(*map(self._money, pages), strict=True)
            ]
            yield replace(first, rows=[row for page in pages for row in page.rows], columns=columns)

    def _money_above_tables(self, reported: Sequence[ReaderFinding]) -> Iterator[ReaderFinding]:
        """Look at the unread rows above each sheet's first list. A table with other columns may be its summary."""
        unused: defaultdict[str | None, set[int]] = defaultdict(set)
        for finding in reported:
            if finding.code is Code.ROW_UNUSED and finding.at:
                unused[finding.at.sheet].add(finding.at.row)
        first_columns = {layout.sheet: layout.columns for layout in reversed(self._result.tables)}
        for table in self._tables:
            rows = unused.pop(table.sheet.name, None)
            columns = first_columns[table.sheet.name]
            if rows and set(columns) == set(table.positions) and (budget := self._budget(table)):
                names = [position for position, choice in columns.items() if choice.value == "name"]
                yield from money_above(table, budget, rows, names)

    def _sums_in(self, table: NumberTable) -> list[int]:
        figures = self._money(table)
        if not figures:
            return []
        if self._rules.satang_of is None:
            main = max(figures, key=lambda column: len(column.numbers) - column.numbers.count(0))
            amounts = dict(enumerate(map(hundredths, main.numbers)))
        else:
            main, amounts = figures[0], self._satang_by_index(table)

        def may_be_sum(index: int, parts: Sequence[int]) -> bool:
            place, *others = (RowLocation(table.sheet.name, table.rows[row].number) for row in (index, *parts))
            is_decided = self._interpreter.chosen_role(place) or place in self._interpreter.possible_subtotals
            has_one_row = index + 1 in amounts or index + 1 == len(table.rows)
            return has_one_row and not is_decided and self._may_repeat(place, others, main.header.at)

        positive = {index: amount for index, amount in amounts.items() if amount > 0}
        return SumRows(table, figures, positive).find(may_be_sum)

    def _may_repeat(self, place: RowLocation, parts: Sequence[RowLocation], column: int) -> bool:
        """Statistics keep their totals. Such a total is misread only if it has the area of one of several parts."""
        if self._rules.areas_of is None:
            return True
        own, *others = (self._areas.get((row, column)) for row in (place, *parts))
        return None not in others and own in others and len(set(others)) > 1

    def _money(self, table: NumberTable) -> list[NumberColumn]:
        """Return the imported columns whose figures can be added up."""
        rules = self._rules
        return [
            column for column in table.columns if rules.is_amount(column.meaning) or column.meaning in rules.spending
        ]

    def _budget(self, table: NumberTable) -> list[NumberColumn]:
        """Return the columns of the records' own money. If one of several counts, the others are no loss."""
        columns = [column for column in table.columns if self._rules.is_amount(column.meaning)]
        if table.sheet.name in self._sheets_with(Aspect.MONEY_COLUMNS, "last"):
            return list({column.meaning: column for column in columns}.values())
        return columns

    def _sheets_with(self, aspect: Aspect, value: str) -> set[str | None]:
        return self._sheets_by_choice[aspect, value]

    def _satang_by_index(self, table: NumberTable) -> dict[int, int]:
        satang = self._satang[table.sheet.name]
        return {index: satang[row.number] for index, row in enumerate(table.rows) if row.number in satang}

    @cached_property
    def _sheets_by_choice(self) -> defaultdict[tuple[Aspect, str], set[str | None]]:
        sheets: defaultdict[tuple[Aspect, str], set[str | None]] = defaultdict(set)
        for choice in self._result.choices:
            sheets[choice.aspect, choice.value].add(choice.sheet)
        return sheets

    @cached_property
    def _satang(self) -> defaultdict[str | None, Counter[int]]:
        """The money of the records, by the sheet and row in which they begin."""
        satang: defaultdict[str | None, Counter[int]] = defaultdict(Counter)
        if satang_of_record := self._rules.satang_of:
            for record in self._records:
                satang[record.at.sheet][record.at.row] += satang_of_record(record) or 0
        return satang

    @cached_property
    def _areas(self) -> dict[tuple[RowLocation, int], str | None]:
        areas_of = self._rules.areas_of
        return {cell: area for record in self._records for cell, area in areas_of(record)} if areas_of else {}

    @cached_property
    def _file_sums(self) -> Counter[str]:
        sums: Counter[str] = Counter()
        for column in (column for table in self._tables for column in self._money(table)):
            sums[column.meaning] += sum(satang_of(column))
        return sums
