"""Reads the people of one staff list, row by row.

The reader distinguishes people from headings and totals. It also joins a record that is typed over several rows, as on
a printed page. A field is the meaning of a column, and a finding is a problem that is reported to the user. The
`RowTally` records the role of each row and checks the list's own totals.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import pairwise
from typing import Final

from saanphaen.workflows.core.names.name_titles import full_title, is_title, split_title
from saanphaen.workflows.core.thai import canonical, shortened, tidy
from saanphaen.workflows.core.typed_values.dates import PartialDate
from saanphaen.workflows.core.typed_values.email_lists import find_addresses, mentions_address
from saanphaen.workflows.imports.readers.cells.ditto import Dittos, is_ditto, without_stray_quote
from saanphaen.workflows.imports.readers.cells.ticks import several_answers, ticked_headings
from saanphaen.workflows.imports.readers.context import Title, ask_context, decide_context, titles_of
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.hidden_data import find_skipped_columns, hidden_row_findings
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.staff import headings as known_headings
from saanphaen.workflows.imports.readers.kinds.staff.records import StaffLine
from saanphaen.workflows.imports.readers.merged_cells import filled_down
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL, TOTAL_LABEL, is_note, is_signature
from saanphaen.workflows.imports.readers.pasted.rows import is_running_number
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number, mask_numbers, without_number
from saanphaen.workflows.imports.readers.pipeline.row_roles import RowTally
from saanphaen.workflows.imports.readers.sheets import (
    FORMULA_ERRORS,
    SheetRow,
    Value,
    column_to_letters,
    format_cell_value,
)
from saanphaen.workflows.imports.readers.tables import SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.converted_dates import with_restored_dates
from saanphaen.workflows.imports.readers.values.date_order import month_first_columns
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from saanphaen.workflows.imports.readers.values.office_headings import (
    is_office,
    office_in_heading,
    office_in_sheet_name,
    office_in_title,
    split_office,
)
from saanphaen.workflows.imports.readers.values.periods import is_dash, is_open_ended, read_period
from saanphaen.workflows.imports.readers.values.person_names import is_vacant, people_in, split_name, split_position
from saanphaen.workflows.imports.readers.values.position_levels import with_level

# Words that continue the text above: "and", "or", a bracket, "province", or a civil service level.
_CONTINUATION: Final = re.compile(r"และ|หรือ|\(|จังหวัด|ระดับ|ชำนาญ|ปฏิบัติ(?:การ|งาน)|เชี่ยวชาญ|ทรงคุณวุฒิ|อาวุโส|พิเศษ")
# "Province" or "district" as part of a head's title, rather than of an office's name.
_HEAD_OF_AREA: Final = re.compile("(?<!พัฒนา)(?<!สำนักงาน)(?<!ราชการ)(?<!ประจำ)(?:จังหวัด|อำเภอ)")
# Text that ends with one of these continues in the next row.
_UNFINISHED: Final = ("และ", "หรือ", "-", "–", "ถึง", "@")

_MAX_QUOTE_LENGTH: Final = 80
_FILL_DOWN_SHARE: Final = 0.25
"""If at least this share of rows has no office, each office is assumed to be typed once, above its staff."""

RowValues = Mapping[str, Value]
"""The cells of a row by field."""
_COUNT: Final = re.compile(r"[\d,.\s()%-]*(?:คน|ราย|อัตรา|ตำแหน่ง)?")


class PeopleReader:
    """Reads the lines of one table, and collects the findings about them."""

    def __init__(self, table: SheetTable, tally: RowTally) -> None:
        date_columns = [
            index
            for field in (known_headings.START, known_headings.END, known_headings.PERIOD)
            for index in table.columns_with_field(field)
        ]
        table = with_restored_dates(table, date_columns, tally.interpreter)
        skipped_columns, findings = find_skipped_columns(table)
        self._excluded_columns = skipped_columns | set(table.sheet.hidden_columns)
        self.findings = [*findings, *hidden_row_findings(table)]
        self._table = table
        self._sheet = table.sheet
        self._tally = tally
        self._fields = {
            column.field: table.columns_with_field(column.field)
            for column in table.columns
            if column.field in known_headings.HEADINGS
        }
        self._field_by_column = {index: field for field, columns in self._fields.items() for index in columns}
        self._ticks = {
            field: tick_columns
            for tick, field in known_headings.TICKED.items()
            if (tick_columns := table.columns_with_field(tick))
        }
        self._name_columns = {
            index
            for field in (known_headings.NAME, known_headings.FIRST_NAME, known_headings.NAME_POSITION)
            for index in self._columns_of(field)
        }
        self._headings = {column.at: column.heading for column in table.columns}
        for field, columns in self._fields.items():
            unclear_columns = (
                index
                for index in columns
                if known_headings.field_of(plain_heading(self._headings.get(index, ""))) != field
            )
            self._headings |= dict.fromkeys(unclear_columns, known_headings.HEADINGS[field])
        self._merged_values = filled_down(table.sheet)
        self._dittos = Dittos()
        # Positions, offices and dates repeat in most rows.
        self._tidy = cache(tidy)
        self._read_date = cache(read_date_cell)
        self._with_level = cache(with_level)
        self._resolved: dict[int, Value] = {}  # the current row, with merged cells and ditto marks filled in
        self._office = self._office_from_title()
        self._month_first = {
            self._field_by_column[index] for index in month_first_columns(table, date_columns, tally.interpreter)
        }

    def lines(self) -> list[StaffLine]:
        """Return a line for each person and position in the table."""
        lines: list[StaffLine] = []
        for record in self._records():
            if isinstance(record, str):
                self._office = record
            elif record_lines := list(self._lines_of(record, self._values_by_field(record), lines)):
                is_same_person = bool(lines) and lines[-1].name == record_lines[0].name
                self._tally.count(record, len(record_lines), distinct=len(record_lines) - is_same_person)
                lines += record_lines
            else:
                self._tally.reject(record)
        return [self._with_inherited_cells(line) for line in self._with_sheet_office(self._with_offices(lines))]

    def _with_sheet_office(self, lines: list[StaffLine]) -> list[StaffLine]:
        """Propose the sheet's name as the office if nothing else names one."""
        guess = office_in_sheet_name(self._sheet.name or "")
        if not guess or not lines or self._has_office_column() or any(line.unit for line in lines):
            return lines
        office = ask_context(self._tally.interpreter, self._table, known_headings.UNIT, guess, "sheet_office")
        return [replace(line, unit=office or None) for line in lines]

    def _has_office_column(self) -> bool:
        return (
            bool(self._columns_of(known_headings.UNIT) or self._columns_of(known_headings.POSITION_UNIT))
            or known_headings.UNIT in self._ticks
        )

    def _records(self) -> list[SheetRow | str]:
        """Return one row for each record, and between them the offices that group headings name."""
        records: list[SheetRow | str] = []
        in_signature_block = False
        row_after_last_record = 0
        for row in self._table.rows:
            texts = self._visible_texts(row)
            cell_texts = list(texts.values())
            follows_person = row.number == row_after_last_record
            heading = None
            in_signature_block = is_signature(cell_texts, in_signature_block=in_signature_block) or (
                is_signer(cell_texts) and self._name_columns.isdisjoint(texts)
            )
            if row.number in self._table.record_rows:
                role = RowRole.DATA
            elif cell_texts and is_total(cell_texts):
                role = RowRole.TOTAL
            elif in_signature_block or is_note(cell_texts) or self._has_only_running_number(texts):
                role = RowRole.NOTE
            elif follows_person and (joined_row := self._join_to_previous(records[-1], row, texts)):
                records[-1] = joined_row
                row_after_last_record += 1
                continue
            else:
                heading = self._heading(row, texts, follows_person=follows_person)
                role = RowRole.HEADING if heading else RowRole.DATA
            role = self._tally.assign(row, role)  # The user may have chosen another role.
            if role is RowRole.DATA:
                records.append(row)
                row_after_last_record = row.number + 1
            elif role is RowRole.HEADING and (office := self._office_of_group(heading or " ".join(cell_texts))):
                records.append(self._without_numbers(RowLocation(self._sheet.name, row.number), "unit", office))
        return records

    def _visible_texts(self, row: SheetRow) -> dict[int, str]:
        hidden = self._sheet.hidden_columns
        return {
            index: text
            for index, cell in enumerate(row.values)
            if index not in hidden and (text := self._tidy(format_cell_value(cell)))
        }

    def _has_only_running_number(self, texts: Mapping[int, str]) -> bool:
        """Return whether a row is empty apart from its running number, like the unused lines of a printed form."""
        number_columns = self._columns_of(known_headings.NUMBER)
        return all(index in number_columns and is_running_number(text) for index, text in texts.items())

    def _office_of_group(self, heading: str) -> str | None:
        """Return the office that a group heading names. If a column has the offices, the heading must read as one."""
        may_name_office = is_office(heading) or not self._columns_of(known_headings.UNIT)
        return office_in_heading(heading) if may_name_office else None

    def _heading(self, row: SheetRow, texts: Mapping[int, str], *, follows_person: bool) -> str | None:
        """Return a row's text if the row is a group heading, rather than another position of the person above."""
        heading = group_heading(texts, self._name_columns, self._columns_of(known_headings.NUMBER))
        if heading is None or any((row.number, index) in self._merged_values for index in self._name_columns):
            return None
        is_position = follows_person and any(
            index and index in texts for index in self._columns_of(known_headings.POSITION)
        )
        return None if is_position and not (is_office(heading) or names_staff_category(heading)) else heading

    def _join_to_previous(self, above: SheetRow | str, row: SheetRow, texts: Mapping[int, str]) -> SheetRow | None:
        """Return the previous record extended by this row, or None if the row does not continue it."""
        number_column = next(iter(self._columns_of(known_headings.NUMBER)), None)
        if isinstance(above, str) or number_column in texts:
            return None
        joined_row = join_rows(above, row, texts, self._field_by_column)
        if joined_row is None or not self._tally.may_join(row, number_column):
            return None
        self._tally.assign(row, RowRole.DATA)
        at = RowLocation(self._sheet.name, row.number)
        other = RowLocation(self._sheet.name, above.number)
        self.findings.append(ReaderFinding(code=Code.JOINED, at=at, other=other, kind="record"))
        return joined_row

    def _columns_of(self, field: str) -> Sequence[int]:
        return self._fields.get(field, ())

    def _office_from_title(self) -> str | None:
        """Return the office of a list that names it only in its title or sheet name."""
        if self._has_office_column():
            return None
        named = (Title(office, source) for text, source in titles_of(self._table) if (office := office_in_title(text)))
        return decide_context(self._tally.interpreter, self._table, known_headings.UNIT, next(named, None)) or None

    def _values_by_field(self, row: SheetRow) -> RowValues:
        """Return a row's values by field, resolving merged cells and ditto marks."""
        row_values: dict[str, Value] = {}
        for field, columns in self._fields.items():
            for index in columns:
                value = self._resolved[index] = self._resolved_value(row, index)
                if isinstance(value, str) and value in FORMULA_ERRORS:
                    if field == known_headings.NUMBER:
                        continue  # The running number is not needed.
                    place = RowLocation(self._sheet.name, row.number)
                    self.findings.append(
                        ReaderFinding(
                            code=Code.UNREADABLE,
                            at=place,
                            field=known_headings.REPORTED_AS.get(field, field),
                            text=value,
                        )
                    )
                elif value is not None and (index in self._name_columns or not is_dash(value)):
                    row_values.setdefault(field, value)
        for field, columns in self._ticks.items():
            answers = ticked_headings(
                {self._headings[index]: format_cell_value(self._resolved_value(row, index)) for index in columns}
            )
            if len(answers) > 1:
                self.findings.append(several_answers(RowLocation(self._sheet.name, row.number), field, answers))
            elif answers:
                row_values.setdefault(field, answers[0])
        return row_values

    def _resolved_value(self, row: SheetRow, index: int) -> Value:
        typed_value = self._typed_value(row, index)
        value = self._dittos.resolve(
            index, self._merged_values.get((row.number, index)) if typed_value is None else typed_value
        )
        return None if is_ditto(value) else value

    def _lines_of(
        self, row: SheetRow, row_values: RowValues, earlier_lines: Sequence[StaffLine]
    ) -> Iterator[StaffLine]:
        """Yield the people in a row. There is usually one, and none if the position is vacant."""
        at = RowLocation(self._sheet.name, row.number)
        name = " ".join(
            format_cell_value(row_values[field])
            for field in (known_headings.NAME, known_headings.FIRST_NAME, known_headings.LAST_NAME)
            if row_values.get(field)
        )
        name = name or format_cell_value(row_values.get(known_headings.NAME_POSITION))
        if is_title(name):
            self.findings.append(ReaderFinding(code=Code.MISSING, at=at, field="name"))
            yield self._build_line(row, at, "", row_values)
        elif name and not is_vacant(name):
            people = people_in(name)
            for number, person in enumerate(people):
                yield self._build_line(row, at, person, _values_for_person(row_values, number, len(people)))
        elif row_values.get(known_headings.EMAIL) and mentions_address(
            format_cell_value(row_values[known_headings.EMAIL])
        ):
            self.findings.append(ReaderFinding(code=Code.MISSING, at=at, field="name"))
            yield self._build_line(row, at, "", row_values)
        elif (
            not name
            and earlier_lines
            and self._columns_of(known_headings.NUMBER)
            and not row_values.get(known_headings.NUMBER)
            and row_values.get(known_headings.POSITION)
        ):
            further_position = self._build_line(row, at, "", row_values)  # the next position of the same person
            yield replace(
                further_position,
                title=earlier_lines[-1].title,
                name=earlier_lines[-1].name,
                email=earlier_lines[-1].email,
            )
        elif row_values.get(known_headings.POSITION):
            self.findings.append(
                ReaderFinding(
                    code=Code.VACANT, at=at, text=tidy(format_cell_value(row_values[known_headings.POSITION]))
                )
            )
        else:
            text = shortened(" ".join(filter(None, self._cells(row).values())), _MAX_QUOTE_LENGTH)
            self.findings.append(ReaderFinding(code=Code.ROW_UNUSED, at=at, text=text))

    def _build_line(self, row: SheetRow, at: RowLocation, name: str, row_values: RowValues) -> StaffLine:
        position = row_values.get(known_headings.POSITION)
        unit = row_values.get(known_headings.UNIT) or row_values.get(known_headings.GROUP)
        if known_headings.NAME_POSITION in row_values or (
            position is None and not self._columns_of(known_headings.POSITION)
        ):
            name, trailing_position = split_position(name)
            position = position or trailing_position
        if known_headings.POSITION_UNIT in row_values:
            position, unit = split_office(format_cell_value(row_values[known_headings.POSITION_UNIT]))
        title, untitled_name = split_name(self._without_numbers(at, "name", without_stray_quote(name)))
        start, end = self._period(at, row_values)
        return StaffLine(
            at=at,
            title=full_title(format_cell_value(row_values[known_headings.TITLE]))
            if row_values.get(known_headings.TITLE)
            else title,
            name=untitled_name,
            position=self._position(
                at, format_cell_value(position), format_cell_value(row_values.get(known_headings.LEVEL))
            ),
            unit=self._without_numbers(at, "unit", format_cell_value(unit)) or self._office,
            email=self._email(at, row_values.get(known_headings.EMAIL)),
            start=start.first if start else None,
            end=end.last if end else None,
            cells=self._cells(row),
            told={field: str(date) for field, date in (("from", start), ("to", end)) if date},
        )

    def _position(self, at: RowLocation, text: str, level: str) -> str | None:
        return self._with_level(self._without_numbers(at, "position", text), level) or None

    def _without_numbers(self, at: RowLocation, field: str, text: str) -> str:
        """Return a text on one line. A personal number in it, such as a phone number, is reported and removed."""
        personal_number = find_personal_number(text)
        if personal_number is None:
            return self._tidy(text)
        self.findings.append(ReaderFinding(code=Code.PERSONAL_DATA, at=at, field=field, kind=personal_number[0]))
        return without_number(text, personal_number[1])

    def _email(self, at: RowLocation, value: Value) -> str | None:
        addresses = find_addresses(format_cell_value(value))
        if not addresses and not is_open_ended(value):
            self.findings.append(
                ReaderFinding(code=Code.UNREADABLE, at=at, field="email", text=mask_numbers(format_cell_value(value)))
            )
        return addresses[0] if addresses else None

    def _period(self, at: RowLocation, row_values: RowValues) -> tuple[PartialDate | None, PartialDate | None]:
        start = self._date(at, "from", row_values.get(known_headings.START))
        end = self._date(at, "to", row_values.get(known_headings.END))
        period = row_values.get(known_headings.PERIOD)
        if start is None and end is None and not is_open_ended(period):
            dates = read_period(period, month_first=known_headings.PERIOD in self._month_first)
            if dates is None:
                self.findings.append(
                    ReaderFinding(code=Code.UNREADABLE, at=at, field="from", text=format_cell_value(period))
                )
            start, end = dates or (None, None)
        if start and end and end.last < start.first:
            self.findings.append(ReaderFinding(code=Code.PERIOD_REVERSED, at=at))
        return start, end

    def _date(self, at: RowLocation, field: str, value: Value) -> PartialDate | None:
        date = self._read_date(value, month_first=field in self._month_first) if value is not None else None
        if date is None and not is_open_ended(value):
            self.findings.append(ReaderFinding(code=Code.UNREADABLE, at=at, field=field, text=format_cell_value(value)))
        return date

    def _cells(self, row: SheetRow) -> Mapping[str, str]:
        """Return a row's cells by heading, with personal numbers masked and excluded columns omitted."""
        cells: dict[str, str] = {}
        for index in range(max(len(row.values), *(index + 1 for index in self._headings))):
            value = self._resolved.get(index, row.cell(index))
            if index not in self._excluded_columns and (index in self._headings or value is not None):
                heading = self._headings.get(index) or column_to_letters(index)
                cells[f"{heading} ({column_to_letters(index)})" if heading in cells else heading] = mask_numbers(
                    format_cell_value(value)
                )
        return cells

    def _with_inherited_cells(self, line: StaffLine) -> StaffLine:
        """Copy the values that a line inherits from rows above into its cells, so that it is complete if rejected."""
        cells = dict(line.cells)
        name = f"{line.title or ''}{line.name}" if line.name else ""
        for fields, text in (
            ((known_headings.UNIT, known_headings.GROUP, known_headings.POSITION_UNIT), line.unit),
            ((known_headings.NAME, known_headings.FIRST_NAME, known_headings.NAME_POSITION), name),
            ((known_headings.EMAIL,), line.email),
        ):
            headings = [self._headings[index] for field in fields for index in self._columns_of(field)]
            if text and not any(cells.get(heading) for heading in headings):
                cells[next(iter(headings), known_headings.HEADINGS[fields[0]])] = text
        return replace(line, cells=cells) if cells != line.cells else line

    def _with_offices(self, lines: Sequence[StaffLine]) -> list[StaffLine]:
        """Fill down offices that are typed once above several people, even if the cells are not merged."""
        if known_headings.UNIT in self._ticks:
            return list(lines)
        typed = [
            next(
                (
                    format_cell_value(self._typed_value(row, index))
                    for index in self._columns_of(known_headings.UNIT)
                    if self._typed_value(row, index)
                ),
                None,
            )
            for row in self._table.rows
        ]
        repeats_office = any(office is not None and office == next_office for office, next_office in pairwise(typed))
        if repeats_office or not lines or lines[0].unit is None or typed.count(None) < _FILL_DOWN_SHARE * len(typed):
            return list(lines)
        filled: list[StaffLine] = []
        for line in lines:
            filled.append(line if line.unit or not filled else replace(line, unit=filled[-1].unit))
        return filled

    @staticmethod
    def _typed_value(row: SheetRow, index: int) -> Value:
        value = row.cell(index)
        return None if isinstance(value, str) and not value.strip() else value


def _values_for_person(row_values: RowValues, number: int, count: int) -> RowValues:
    """Return one person's values from a row of several people. A cell with one text line per person is split."""
    if count == 1:
        return row_values
    lines = {
        field: [line for line in format_cell_value(value).splitlines() if line.strip()]
        for field, value in row_values.items()
    }
    return {field: lines[field][number] if len(lines[field]) == count else value for field, value in row_values.items()}


def join_rows(above: SheetRow, row: SheetRow, texts: Mapping[int, str], fields: Mapping[int, str]) -> SheetRow | None:
    """Return the row `above` completed by the next row, or None unless each of that row's `texts` continues it."""
    values = [*above.values, *[None] * (len(row.values) - len(above.values))]
    if any(names_staff_category(text) for text in texts.values()):
        return None
    is_numbered = any(
        field == known_headings.NUMBER and index < len(values) and values[index] for index, field in fields.items()
    )
    for index, text in texts.items():
        before = format_cell_value(values[index]).strip()
        field = fields.get(index)
        if (
            is_ditto(text)
            or is_ditto(before)
            or field in {known_headings.NUMBER, known_headings.TITLE, known_headings.FIRST_NAME}
        ):
            return None
        if field in {known_headings.NAME, known_headings.NAME_POSITION}:
            name_cell_has_position = {known_headings.POSITION, known_headings.POSITION_UNIT}.isdisjoint(fields.values())
            separator = _name_separator(
                before, text, is_numbered=is_numbered, name_cell_has_position=name_cell_has_position
            )
        elif not before:
            separator = None if len(texts) == 1 and (is_office(text) or index == 0) else ""
        else:
            separator = _separator(field, before, text, is_numbered=is_numbered)
        if separator is None:
            return None
        values[index] = f"{before}{separator}{text}" if before else row.values[index]
    return SheetRow(above.number, values)


def _name_separator(before: str, text: str, *, is_numbered: bool, name_cell_has_position: bool) -> str | None:
    """Return the separator with which `text` continues a name, or None if it does not.

    A name is continued by a missing surname, or by the position if that has no column of its own.
    """
    title, name = split_name(text)
    if not before or is_vacant(before) or is_vacant(text) or is_office(text) or (title and " " in name):
        return None
    if " " not in split_name(before)[1]:
        return " " if is_numbered and not title and " " not in text.removeprefix("ณ ") else None
    if not name_cell_has_position:
        return None
    if split_position(before)[1]:
        return "" if _CONTINUATION.match(text) else None
    return "\n" if known_headings.JOB_TITLE_START.match(text) or text.startswith("ตำแหน่ง") or "จังหวัด" in text else None


def _separator(field: str | None, before: str, text: str, *, is_numbered: bool) -> str | None:
    """Return the separator with which `text` continues the cell above, or None if it does not."""
    is_continuation = before.endswith(_UNFINISHED) or _CONTINUATION.match(text) is not None
    if field == known_headings.POSITION_UNIT and not is_continuation and is_office(text):
        return None if "\n" in before else "\n"
    if field in {known_headings.POSITION, known_headings.POSITION_UNIT, known_headings.LEVEL}:
        is_another = known_headings.JOB_TITLE_START.match(text) or is_office(text) or _HEAD_OF_AREA.search(text)
        return "" if is_continuation or (is_numbered and not is_another) else None
    if field in {known_headings.UNIT, known_headings.GROUP}:
        return "" if is_continuation or (is_numbered and not is_office(text)) else None
    if field is None:
        return " " if is_numbered else None
    return " " if is_continuation or text.startswith(_UNFINISHED) else None


def is_total(texts: Sequence[str]) -> bool:
    """Return whether a row is a total of people, such as `รวม 45 คน`."""
    match = TOTAL.fullmatch(canonical(texts[0]))
    if match is None or any(_COUNT.fullmatch(canonical(text)) is None for text in texts[1:]):
        return False
    subject = match["of"]
    return subject is None or TOTAL_LABEL.match(match[0]) is not None or is_office(subject)


def names_staff_category(text: str) -> bool:
    """Return whether a text names a category of staff, as group headings do."""
    return text.startswith(("ข้าราชการ", "พนักงานราชการ", "ลูกจ้าง", "ประเภท"))


def is_signer(texts: Sequence[str]) -> bool:
    """Return whether a row is only the bracketed name below a signature."""
    if len(texts) != 1 or texts[0][0] + texts[0][-1] != "()":
        return False
    title, name = split_title(texts[0][1:-1])
    return title is not None and " " in name


def group_heading(
    texts: Mapping[int, str], name_columns: Collection[int], number_columns: Collection[int]
) -> str | None:
    """Return a row's text if it is a group heading: a single text, perhaps beside a number, that names no person."""
    cells = [(index, text) for index, text in texts.items() if index not in number_columns or len(texts) == 1]
    if len(cells) != 1 or not any(map(str.isalpha, cells[0][1])):
        return None
    ((index, text),) = cells
    if index not in name_columns:
        return text if len(texts) == 1 else None
    is_person = split_title(text)[0] is not None or (" " in text and office_in_heading(text) is not None)
    return None if is_person and not is_office(text) else text
