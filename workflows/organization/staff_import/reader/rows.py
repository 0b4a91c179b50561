"""Reads the people of one staff list, row by row.

The reader tells people from headings and totals, and joins a record that is typed over several rows, as on a printed
page.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import pairwise
from typing import Final

from workflows.core.thai import canonical, shortened, tidy
from workflows.imports.readers.cells.ditto import Dittos, is_ditto, without_stray_quote
from workflows.imports.readers.cells.ticks import several_answers, ticked
from workflows.imports.readers.context import Title, ask_context, decide_context, titles_of
from workflows.imports.readers.findings import Code, Finding, Place
from workflows.imports.readers.hidden_data import columns_left_out, row_findings
from workflows.imports.readers.interpretation.model import RowRole
from workflows.imports.readers.merged_cells import filled_down
from workflows.imports.readers.non_data_rows import TOTAL, is_note, is_signature
from workflows.imports.readers.pasted import counts
from workflows.imports.readers.personal_numbers import find_number, mask_numbers, without_number
from workflows.imports.readers.pipeline.row_roles import RowTally
from workflows.imports.readers.sheets import ERRORS, Row, Value, letters, shown
from workflows.imports.readers.tables import Table, plain_heading
from workflows.imports.readers.values.converted_dates import with_restored_dates
from workflows.imports.readers.values.date_order import month_first_columns
from workflows.imports.readers.values.dates import ToldDate, read_cell
from workflows.imports.readers.values.emails import find_addresses
from workflows.imports.readers.values.name_titles import full_title, is_title, split_title
from workflows.imports.readers.values.office_headings import (
    heading_office,
    is_office,
    sheet_office,
    split_office,
    title_office,
)
from workflows.imports.readers.values.periods import is_dash, is_open, read_period
from workflows.imports.readers.values.person_names import is_vacant, people_in, split_name, split_position
from workflows.imports.readers.values.position_levels import with_level
from workflows.organization.staff_import.reader import headings as heads
from workflows.organization.staff_import.reader.records import StaffLine

_REST: Final = re.compile(r"และ|หรือ|\(|จังหวัด|ระดับ|ชำนาญ|ปฏิบัติ(?:การ|งาน)|เชี่ยวชาญ|ทรงคุณวุฒิ|อาวุโส|พิเศษ")
_HEAD_OF_AREA: Final = re.compile("(?<!พัฒนา)(?<!สำนักงาน)(?<!ราชการ)(?<!ประจำ)(?:จังหวัด|อำเภอ)")
_UNFINISHED: Final = ("และ", "หรือ", "-", "–", "ถึง", "@")

_QUOTED: Final = 80
_OFTEN: Final = 0.25
"""Where so many people have no office, it stands once, above them."""

Said = Mapping[str, Value]
"""The cells of a row by field."""
_ALL: Final = re.compile(r"(?:$|[\s\d:(]|ทั้ง|ทุก|จำนวน)")
_COUNT: Final = re.compile(r"[\d,.\s()%-]*(?:คน|ราย|อัตรา|ตำแหน่ง)?")


class PeopleReader:
    """Gathers lines and findings of one list."""

    def __init__(self, table: Table, tally: RowTally) -> None:
        dates = [at for field in (heads.START, heads.END, heads.PERIOD) for at in table.of_field(field)]
        table = with_restored_dates(table, dates, tally.interpreter)
        left_out, findings = columns_left_out(table)
        self._left_out = left_out | set(table.sheet.hidden_columns)
        self.findings = [*findings, *row_findings(table)]
        self._table, self._sheet = table, table.sheet
        self._tally = tally
        self._fields = {one.field: table.of_field(one.field) for one in table.columns if one.field in heads.HEADINGS}
        self._field_at = {at: field for field, columns in self._fields.items() for at in columns}
        self._ticks = {field: found for tick, field in heads.TICKED.items() if (found := table.of_field(tick))}
        self._names = {at for field in (heads.NAME, heads.FIRST, heads.NAME_POSITION) for at in self._at(field)}
        self._headings = {column.at: column.heading for column in table.columns}
        for field, columns in self._fields.items():
            mute = (at for at in columns if heads.field_of(plain_heading(self._headings.get(at, ""))) != field)
            self._headings |= dict.fromkeys(mute, heads.HEADINGS[field])
        self._filled = filled_down(table.sheet)
        self._dittos = Dittos()
        # Positions, offices and dates repeat in most rows.
        self._tidy, self._read_date, self._with_level = cache(tidy), cache(read_cell), cache(with_level)
        self._resolved: dict[int, Value] = {}  # the current row, with merged cells and ditto marks filled in
        self._office = self._office_of_all()
        self._month_first = {self._field_at[at] for at in month_first_columns(table, dates, tally.interpreter)}

    def lines(self) -> list[StaffLine]:
        """Return the people."""
        lines: list[StaffLine] = []
        for record in self._records():
            if isinstance(record, str):
                self._office = record
            elif found := list(self._lines_of(record, self._said(record), lines)):
                is_same_person = bool(lines) and lines[-1].name == found[0].name
                self._tally.count(record, len(found), distinct=len(found) - is_same_person)
                lines += found
            else:
                self._tally.reject(record)
        return [self._standing_alone(line) for line in self._with_sheet_office(self._with_offices(lines))]

    def _with_sheet_office(self, lines: list[StaffLine]) -> list[StaffLine]:
        """Propose the sheet's name as the office if nothing else names one."""
        guess = sheet_office(self._sheet.name or "")
        if not guess or not lines or self._has_office_column() or any(line.unit for line in lines):
            return lines
        office = ask_context(self._tally.interpreter, self._table, heads.UNIT, guess, "sheet_office")
        return [replace(line, unit=office or None) for line in lines]

    def _has_office_column(self) -> bool:
        return bool(self._at(heads.UNIT) or self._at(heads.POSITION_UNIT)) or heads.UNIT in self._ticks

    def _records(self) -> list[Row | str]:
        """Return one row for each record, and between them the offices that group headings name."""
        records: list[Row | str] = []
        is_signed, next_number, hidden = False, 0, self._sheet.hidden_columns
        for row in self._table.rows:
            texts = {
                at: text for at, one in enumerate(row.values) if at not in hidden and (text := self._tidy(shown(one)))
            }
            told, heading = list(texts.values()), None
            is_signed = is_signature(told, is_signed=is_signed) or (is_signer(told) and self._names.isdisjoint(texts))
            if told and is_total(told):
                role = RowRole.TOTAL
            elif is_signed or is_note(told) or all(at in self._at(heads.NUMBER) and counts(texts[at]) for at in texts):
                role = RowRole.NOTE
            elif row.number == next_number and (whole := self._joined(records[-1], row, texts)):
                records[-1] = whole
                next_number += 1
                continue
            else:
                heading = self._heading(row, texts, follows_person=row.number == next_number)
                role = RowRole.HEADING if heading else RowRole.DATA
            role = self._tally.assign(row, role)
            if role is RowRole.DATA:
                records.append(row)
                next_number = row.number + 1
            elif role is RowRole.HEADING:
                heading = heading or " ".join(told)
                if (is_office(heading) or not self._at(heads.UNIT)) and (office := heading_office(heading)):
                    records.append(self._without_numbers(Place(self._sheet.name, row.number), "unit", office))
        return records

    def _heading(self, row: Row, texts: Mapping[int, str], *, follows_person: bool) -> str | None:
        heading = group_heading(texts, self._names, self._at(heads.NUMBER))
        if heading is None or any((row.number, at) in self._filled for at in self._names):
            return None
        is_position = follows_person and any(at and at in texts for at in self._at(heads.POSITION))
        return None if is_position and not (is_office(heading) or names_staff_category(heading)) else heading

    def _joined(self, above: Row | str, row: Row, texts: Mapping[int, str]) -> Row | None:
        number = next(iter(self._at(heads.NUMBER)), None)
        if isinstance(above, str) or number in texts:
            return None
        whole = joined(above, row, texts, self._field_at)
        if whole is None or not self._tally.may_join(row, number):
            return None
        self._tally.assign(row, RowRole.DATA)
        at, other = (Place(self._sheet.name, one.number) for one in (row, above))
        self.findings.append(Finding(code=Code.JOINED, at=at, other=other, kind="record"))
        return whole

    def _at(self, field: str) -> Sequence[int]:
        return self._fields.get(field, ())

    def _office_of_all(self) -> str | None:
        """Return the office of a list that names it in its title or on its sheet alone."""
        if self._has_office_column():
            return None
        named = (Title(office, source) for text, source in titles_of(self._table) if (office := title_office(text)))
        return decide_context(self._tally.interpreter, self._table, heads.UNIT, next(named, None)) or None

    def _said(self, row: Row) -> Said:
        """Return what a row says by field: in its own cells, in merged ones, or by a sign for `as above`."""
        said: dict[str, Value] = {}
        for field, columns in self._fields.items():
            for at in columns:
                value = self._resolved[at] = self._meant(row, at)
                if isinstance(value, str) and value in ERRORS:
                    if field == heads.NUMBER:
                        continue  # of the line: nobody needs it
                    place = Place(self._sheet.name, row.number)
                    self.findings.append(
                        Finding(code=Code.UNREADABLE, at=place, field=heads.TOLD_AS.get(field, field), text=value)
                    )
                elif value is not None and (at in self._names or not is_dash(value)):
                    said.setdefault(field, value)
        for field, columns in self._ticks.items():
            answers = ticked({self._headings[at]: shown(self._meant(row, at)) for at in columns})
            if len(answers) > 1:
                self.findings.append(several_answers(Place(self._sheet.name, row.number), field, answers))
            elif answers:
                said.setdefault(field, answers[0])
        return said

    def _meant(self, row: Row, at: int) -> Value:
        own = self._own(row, at)
        value = self._dittos.resolve(at, self._filled.get((row.number, at)) if own is None else own)
        return None if is_ditto(value) else value

    def _lines_of(self, row: Row, said: Said, before: Sequence[StaffLine]) -> Iterator[StaffLine]:
        """Yield the people of a row: mostly one, and none where a position is vacant."""
        at = Place(self._sheet.name, row.number)
        name = " ".join(shown(said[field]) for field in (heads.NAME, heads.FIRST, heads.LAST) if said.get(field))
        name = name or shown(said.get(heads.NAME_POSITION))
        if is_title(name):
            self.findings.append(Finding(code=Code.MISSING, at=at, field="name"))
            yield self._line(row, at, "", said)
        elif name and not is_vacant(name):
            people = people_in(name)
            for number, person in enumerate(people):
                yield self._line(row, at, person, _of_person(said, number, len(people)))
        elif said.get(heads.EMAIL) and find_addresses(shown(said[heads.EMAIL])):
            self.findings.append(Finding(code=Code.MISSING, at=at, field="name"))
            yield self._line(row, at, "", said)
        elif not name and before and self._at(heads.NUMBER) and not said.get(heads.NUMBER) and said.get(heads.POSITION):
            again = self._line(row, at, "", said)  # the next position of the same person
            yield replace(again, title=before[-1].title, name=before[-1].name, email=before[-1].email)
        elif said.get(heads.POSITION):
            self.findings.append(Finding(code=Code.VACANT, at=at, text=tidy(shown(said[heads.POSITION]))))
        else:
            text = shortened(" ".join(filter(None, self._cells(row).values())), _QUOTED)
            self.findings.append(Finding(code=Code.ROW_UNUSED, at=at, text=text))

    def _line(self, row: Row, at: Place, name: str, said: Said) -> StaffLine:
        position, unit = said.get(heads.POSITION), said.get(heads.UNIT) or said.get(heads.GROUP)
        if heads.NAME_POSITION in said or (position is None and not self._at(heads.POSITION)):
            name, behind = split_position(name)
            position = position or behind
        if heads.POSITION_UNIT in said:
            position, unit = split_office(shown(said[heads.POSITION_UNIT]))
        title, plain = split_name(self._without_numbers(at, "name", without_stray_quote(name)))
        start, end = self._period(at, said)
        return StaffLine(
            at=at,
            title=full_title(shown(said[heads.TITLE])) if said.get(heads.TITLE) else title,
            name=plain,
            position=self._position(at, shown(position), shown(said.get(heads.LEVEL))),
            unit=self._without_numbers(at, "unit", shown(unit)) or self._office,
            email=self._email(at, said.get(heads.EMAIL)),
            start=start.first if start else None,
            end=end.last if end else None,
            cells=self._cells(row),
            told={field: str(date) for field, date in (("from", start), ("to", end)) if date},
        )

    def _position(self, at: Place, text: str, level: str) -> str | None:
        return self._with_level(self._without_numbers(at, "position", text), level) or None

    def _without_numbers(self, at: Place, field: str, text: str) -> str:
        """Return a text in one line; a telephone number in it is told of and left out."""
        found = find_number(text)
        if found is None:
            return self._tidy(text)
        self.findings.append(Finding(code=Code.PERSONAL_DATA, at=at, field=field, kind=found[0]))
        return without_number(text, found[1])

    def _email(self, at: Place, value: Value) -> str | None:
        addresses = find_addresses(shown(value))
        if not addresses and not is_open(value):
            self.findings.append(Finding(code=Code.UNREADABLE, at=at, field="email", text=mask_numbers(shown(value))))
        return addresses[0] if addresses else None

    def _period(self, at: Place, said: Said) -> tuple[ToldDate | None, ToldDate | None]:
        start = self._date(at, "from", said.get(heads.START))
        end = self._date(at, "to", said.get(heads.END))
        period = said.get(heads.PERIOD)
        if start is None and end is None and not is_open(period):
            found = read_period(period, month_first=heads.PERIOD in self._month_first)
            if found is None:
                self.findings.append(Finding(code=Code.UNREADABLE, at=at, field="from", text=shown(period)))
            start, end = found or (None, None)
        if start and end and end.last < start.first:
            self.findings.append(Finding(code=Code.PERIOD_REVERSED, at=at))
        return start, end

    def _date(self, at: Place, field: str, value: Value) -> ToldDate | None:
        date = self._read_date(value, month_first=field in self._month_first) if value is not None else None
        if date is None and not is_open(value):
            self.findings.append(Finding(code=Code.UNREADABLE, at=at, field=field, text=shown(value)))
        return date

    def _cells(self, row: Row) -> Mapping[str, str]:
        cells: dict[str, str] = {}
        for at in range(max(len(row.values), *(at + 1 for at in self._headings))):
            value = self._resolved.get(at, row.values[at] if at < len(row.values) else None)
            if at not in self._left_out and (at in self._headings or value is not None):
                heading = self._headings.get(at) or letters(at)
                cells[f"{heading} ({letters(at)})" if heading in cells else heading] = mask_numbers(shown(value))
        return cells

    def _standing_alone(self, line: StaffLine) -> StaffLine:
        """Write into the cells of a line what it has from rows above it: given back, it has none."""
        cells = dict(line.cells)
        name = f"{line.title or ''}{line.name}" if line.name else ""
        for fields, text in (
            ((heads.UNIT, heads.GROUP, heads.POSITION_UNIT), line.unit),
            ((heads.NAME, heads.FIRST, heads.NAME_POSITION), name),
            ((heads.EMAIL,), line.email),
        ):
            headings = [self._headings[at] for field in fields for at in self._at(field)]
            if text and not any(cells.get(heading) for heading in headings):
                cells[next(iter(headings), heads.HEADINGS[fields[0]])] = text
        return replace(line, cells=cells) if cells != line.cells else line

    def _with_offices(self, lines: Sequence[StaffLine]) -> list[StaffLine]:
        """Return the lines with offices that stand once, above several people, also where nothing is merged."""
        if heads.UNIT in self._ticks:
            return list(lines)
        typed = [
            next((shown(self._own(row, at)) for at in self._at(heads.UNIT) if self._own(row, at)), None)
            for row in self._table.rows
        ]
        again = any(one is not None and one == other for one, other in pairwise(typed))
        if again or not lines or lines[0].unit is None or typed.count(None) < _OFTEN * len(typed):
            return list(lines)
        filled: list[StaffLine] = []
        for line in lines:
            filled.append(line if line.unit or not filled else replace(line, unit=filled[-1].unit))
        return filled

    @staticmethod
    def _own(row: Row, at: int) -> Value:
        value = row.values[at] if at < len(row.values) else None
        return None if isinstance(value, str) and not value.strip() else value


def _of_person(said: Said, number: int, count: int) -> Said:
    """Return what a row says of one of several people, whose cells have as many lines as there are people."""
    if count == 1:
        return said
    lines = {field: [line for line in shown(value).splitlines() if line.strip()] for field, value in said.items()}
    return {field: lines[field][number] if len(lines[field]) == count else value for field, value in said.items()}


def joined(above: Row, row: Row, texts: Mapping[int, str], fields: Mapping[int, str]) -> Row | None:
    """Return the row `above` completed by the next row, or None unless each of that row's `texts` continues it."""
    values = [*above.values, *[None] * (len(row.values) - len(above.values))]
    if any(names_staff_category(text) for text in texts.values()):
        return None
    is_numbered = any(field == heads.NUMBER and at < len(values) and values[at] for at, field in fields.items())
    for at, text in texts.items():
        before, field = shown(values[at]).strip(), fields.get(at)
        if is_ditto(text) or is_ditto(before) or field in {heads.NUMBER, heads.TITLE, heads.FIRST}:
            return None
        if field in {heads.NAME, heads.NAME_POSITION}:
            has_position = {heads.POSITION, heads.POSITION_UNIT}.isdisjoint(fields.values())
            separator = _name_separator(before, text, is_numbered=is_numbered, has_position=has_position)
        elif not before:
            separator = None if len(texts) == 1 and (is_office(text) or at == 0) else ""
        else:
            separator = _separator(field, before, text, is_numbered=is_numbered)
        if separator is None:
            return None
        values[at] = f"{before}{separator}{text}" if before else row.values[at]
    return Row(above.number, values)


def _name_separator(before: str, text: str, *, is_numbered: bool, has_position: bool) -> str | None:
    """A name is continued by a missing surname, or by the position if that has no column of its own."""
    title, name = split_name(text)
    if not before or is_vacant(before) or is_vacant(text) or is_office(text) or (title and " " in name):
        return None
    if " " not in split_name(before)[1]:
        return " " if is_numbered and not title and " " not in text.removeprefix("ณ ") else None
    if not has_position:
        return None
    if split_position(before)[1]:
        return "" if _REST.match(text) else None
    return "\n" if heads.POST.match(text) or text.startswith("ตำแหน่ง") or "จังหวัด" in text else None


def _separator(field: str | None, before: str, text: str, *, is_numbered: bool) -> str | None:
    is_rest = before.endswith(_UNFINISHED) or _REST.match(text) is not None
    if field == heads.POSITION_UNIT and not is_rest and is_office(text):
        return None if "\n" in before else "\n"
    if field in {heads.POSITION, heads.POSITION_UNIT, heads.LEVEL}:
        is_another = heads.POST.match(text) or is_office(text) or _HEAD_OF_AREA.search(text)
        return "" if is_rest or (is_numbered and not is_another) else None
    if field in {heads.UNIT, heads.GROUP}:
        return "" if is_rest or (is_numbered and not is_office(text)) else None
    if field is None:
        return " " if is_numbered else None
    return " " if is_rest or text.startswith(_UNFINISHED) else None


def is_total(texts: Sequence[str]) -> bool:
    """Tell whether a row counts people: `รวม 45 คน`."""
    found = TOTAL.fullmatch(canonical(texts[0]))
    if found is None or any(_COUNT.fullmatch(canonical(text)) is None for text in texts[1:]):
        return False
    of = found["of"]
    return of is None or _ALL.match(of) is not None or is_office(of)


def names_staff_category(text: str) -> bool:
    """Tell whether a text names a category of staff, as group headings do."""
    return text.startswith(("ข้าราชการ", "พนักงานราชการ", "ลูกจ้าง", "ประเภท"))


def is_signer(texts: Sequence[str]) -> bool:
    """Tell whether a row is only the bracketed name below a signature."""
    if len(texts) != 1 or texts[0][0] + texts[0][-1] != "()":
        return False
    title, name = split_title(texts[0][1:-1])
    return title is not None and " " in name


def group_heading(texts: Mapping[int, str], names: Collection[int], numbers: Collection[int]) -> str | None:
    """Return the heading of a group: one text alone in its row, perhaps beside a number, that names no person."""
    words = [(at, text) for at, text in texts.items() if at not in numbers or len(texts) == 1]
    if len(words) != 1 or not any(map(str.isalpha, words[0][1])):
        return None
    ((at, text),) = words
    if at not in names:
        return text if len(texts) == 1 else None
    is_person = split_title(text)[0] is not None or (" " in text and heading_office(text) is not None)
    return None if is_person and not is_office(text) else text
