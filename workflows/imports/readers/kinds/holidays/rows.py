"""Reads the rows of one holiday table in an imported file.

A table either has columns for the date and name, or one "sentence" column, which `split_sentence` splits into a date
and a name. A table converted from iCalendar also has an "entry" column with the event's number. A "kind_tick" column is
headed by a kind of holiday and holds check marks.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.workflows.core.spreadsheets import unescape
from saanphaen.workflows.core.thai import tidy
from saanphaen.workflows.imports.readers.cells.ditto import Dittos, is_ditto
from saanphaen.workflows.imports.readers.cells.ticks import several_answers, ticked_headings
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.hidden_data import find_skipped_columns, hidden_row_findings
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.holidays.context import HolidayTableContext
from saanphaen.workflows.imports.readers.kinds.holidays.headings import join_into_sentence, visible_texts
from saanphaen.workflows.imports.readers.kinds.holidays.lines import HolidayLine, HolidayProblem, lines_of_row
from saanphaen.workflows.imports.readers.merged_cells import filled_down
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL, is_note, is_signature
from saanphaen.workflows.imports.readers.pasted.rows import is_running_number
from saanphaen.workflows.imports.readers.pipeline.row_roles import RowTally
from saanphaen.workflows.imports.readers.sheets import SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetTable
from saanphaen.workflows.imports.readers.values.converted_dates import with_restored_dates
from saanphaen.workflows.imports.readers.values.date_order import DatePattern, month_first_columns
from saanphaen.workflows.imports.readers.values.holiday_dates import (
    names_day,
    split_sentence,
)

_DATE_FIELDS: Final = ("date", "end", "announced_on")
# "And", a bracket or a part of a royal title: such a row continues the long name in the row above.
_REST_OF_NAME: Final = re.compile(r"และ|\(|พระบาท|สมเด็จ|มหา|บรม|พระบรม|พระวชิร")


@dataclass(slots=True)
class _Record:
    """The cells of one holiday by field, which may have been joined from several rows."""

    row: SheetRow
    text: str
    cells: dict[str, str]
    area: str | None


class HolidayReader:
    """Reads one table. `findings` is complete once `lines` has returned."""

    def __init__(self, table: SheetTable, tally: RowTally, context: HolidayTableContext) -> None:
        if not table.columns_with_field("entry"):
            dates = [index for field in _DATE_FIELDS for index in table.columns_with_field(field)]
            table = with_restored_dates(table, dates, tally.interpreter, DatePattern.SORTED)
        self._table = table
        self._sheet = table.sheet
        self._tally = tally
        self._context = context
        visible = [column for column in table.columns if not column.is_hidden]
        self._columns = {
            column.field: column.at for column in reversed(visible) if column.field and column.field != "kind_tick"
        }
        self._tick_columns = {
            (column.levels or [""])[-1]: column.at for column in visible if column.field == "kind_tick"
        }
        self._merged = filled_down(table.sheet)
        self._dittos = Dittos()
        self._records: list[_Record] = []
        self.findings = [*find_skipped_columns(table)[1], *hidden_row_findings(table)]

    def lines(self) -> Iterator[HolidayLine]:
        """Yield a line for each day, and one for each row that gives none."""
        add = self._add_sentence if "sentence" in self._columns else self._add_row
        for row, texts in self._data_rows():
            add(row, texts)
        month_first = self._month_first()
        for record in self._records:
            entry = record.cells.get("entry", "")
            number = int(entry[:9]) if entry.isdecimal() else record.row.number
            lines = list(lines_of_row(number, record.text, record.cells, record.area, month_first))
            if lines[0].holiday and lines[0].trouble is not HolidayProblem.CANCELLED:
                self._tally.count(record.row, len(lines))
            else:
                self._tally.reject(record.row, len(lines))
            yield from (replace(line, at=RowLocation(self._sheet.name, record.row.number)) for line in lines)

    def _month_first(self) -> set[str]:
        """Return the date fields that are written with the month first."""
        dates = {index: field for field, index in self._columns.items() if field in _DATE_FIELDS}
        weekdays = {record.row.number: record.cells.get("weekday", "") for record in self._records}
        rows = replace(self._table, rows=[record.row for record in self._records])
        indexes = month_first_columns(
            rows, sorted(dates), self._tally.interpreter, DatePattern.SORTED, {self._columns.get("date"): weekdays}
        )
        return {dates[index] for index in indexes}

    def _data_rows(self) -> Iterator[tuple[SheetRow, list[str]]]:
        """Yield the data rows with their texts, skipping notes and totals and applying group headings."""
        in_signature_block = False
        for row in self._table.rows:
            texts = visible_texts(self._sheet, row)
            is_dated = any(map(names_day, texts))
            in_signature_block = not is_dated and is_signature(texts, in_signature_block=in_signature_block)
            proposed = self._role_of(row, texts, is_dated=is_dated, in_signature_block=in_signature_block)
            role = self._tally.assign(row, proposed)
            if role is RowRole.HEADING:
                self._context.apply_heading(" ".join(texts))
            elif role is RowRole.DATA:
                yield row, texts

    def _role_of(self, row: SheetRow, texts: list[str], *, is_dated: bool, in_signature_block: bool) -> RowRole:
        """Return the role that a row's cells suggest. `is_dated` means that one of them names a day."""
        is_record = "entry" in self._columns or (self._table.is_literal and row.number in self._table.record_rows)
        if is_record or (is_dated and self._cell(row, "date") and self._cell(row, "name")):
            return RowRole.DATA
        if not texts or in_signature_block or self._is_note(texts):
            return RowRole.NOTE
        if texts == [self._cell(row, "number")] and is_running_number(texts[0]):  # an unused line of a form
            return RowRole.NOTE
        if not is_dated and TOTAL.match(texts[0]):
            return RowRole.TOTAL
        stands_alone = len(texts) == 1 and not self._ends_sentence(texts[0])
        return RowRole.HEADING if stands_alone and self._context.is_heading(texts[0]) else RowRole.DATA

    def _is_note(self, texts: Sequence[str]) -> bool:
        if "sentence" not in self._columns:
            return is_note(texts)
        sentence = join_into_sentence(texts)
        return is_note([sentence]) and not (split_sentence(sentence) or ("", ""))[1]

    def _cell(self, row: SheetRow, field: str) -> str:
        return self._cell_text(row, self._columns[field]) if field in self._columns else ""

    @staticmethod
    def _cell_text(row: SheetRow, index: int) -> str:
        return tidy(format_cell_value(row.values[index])) if index < len(row.values) else ""

    def _resolved_cell_text(self, row: SheetRow, index: int) -> str:
        """Return a cell's text, resolving merged cells and ditto marks."""
        value = self._dittos.resolve(
            index, self._cell_text(row, index) or tidy(format_cell_value(self._merged.get((row.number, index))))
        )
        return "" if is_ditto(value) else format_cell_value(value)

    def _add_row(self, row: SheetRow, texts: Sequence[str]) -> None:
        """Add a record for a row, or join the row to the previous record if it continues it."""
        previous = self._records[-1] if self._records else None
        is_unnumbered = bool(previous and previous.cells.get("number") and not self._cell(row, "number"))
        values = {
            index: self._resolved_cell_text(row, index)
            for index in (*self._columns.values(), *self._tick_columns.values())
        }
        cells = {field: unescape(values[index]) for field, index in self._columns.items()}
        continues_name = texts == [cells.get("name")] and (
            _REST_OF_NAME.match(texts[0]) or (is_unnumbered and not cells.get("date"))
        )
        if previous and continues_name and self._try_join(row, previous):
            previous.cells["name"] = f"{previous.cells['name']} {cells['name']}"
            previous.text = f"{previous.text} {cells['name']}"
            return
        if previous and is_unnumbered and cells.get("date") and not cells.get("name") and self._try_join(row, previous):
            cells = {
                **previous.cells,
                "end": "",
                "weekday": "",
                **{field: text for field, text in cells.items() if text},
            }
        for field in ("date", "end"):
            date = _resolve_date_dittos(cells.get(field, ""), previous.cells.get(field, "") if previous else "")
            cells[field] = self._context.complete_date(row.number, date, cells.get("month", ""), cells.get("year", ""))
        if kinds := ticked_headings({heading: values[index] for heading, index in self._tick_columns.items()}):
            cells["kind"] = ", ".join(kinds)
        if len(kinds) > 1:
            self.findings.append(several_answers(RowLocation(self._sheet.name, row.number), "kind", kinds))
        visible = sorted({*range(len(row.values)), *filter(values.get, values)}.difference(self._sheet.hidden_columns))
        text = (
            cells.get("name", "")
            if "entry" in cells
            else ",".join(values.get(index) or self._resolved_cell_text(row, index) for index in visible)
        )
        self._records.append(_Record(row, text, cells, self._context.area(cells.get("area", ""))))

    def _try_join(self, row: SheetRow, last: _Record) -> bool:
        """Return whether a row may be joined to the previous record, and record a finding if so."""
        if not self._tally.may_join(row, self._columns.get("number")):
            return False
        place, previous_place = (RowLocation(self._sheet.name, joined_row.number) for joined_row in (row, last.row))
        self.findings.append(ReaderFinding(code=Code.JOINED, at=place, other=previous_place, kind="record"))
        return True

    def _ends_sentence(self, text: str) -> bool:
        """Return whether a line completes the previous one, which was wrapped before the end of its date."""
        if "sentence" not in self._columns or not self._records or split_sentence(self._records[-1].text):
            return False
        alone = split_sentence(text)
        joined = split_sentence(f"{self._records[-1].text} {text}")
        return bool(joined and joined[1]) and not (alone and alone[1])

    def _add_sentence(self, row: SheetRow, texts: Sequence[str]) -> None:
        text = join_into_sentence(texts)
        if self._ends_sentence(text):
            last = self._records.pop()
            row = last.row
            text = f"{last.text} {text}"
        parts = split_sentence(self._context.complete_date(row.number, text) if names_day(text) else text)
        cells = {"date": parts[0], "name": parts[1]} if parts else {}
        self._records.append(_Record(row, text, cells, self._context.area("")))


def _resolve_date_dittos(date: str, above: str) -> str:
    """Resolve the ditto marks for the month and year in a date such as `13 " "`."""
    words = date.split()
    earlier = above.split()
    if len(words) != len(earlier):
        return date
    return " ".join(other if is_ditto(word) else word for word, other in zip(words, earlier, strict=True))
