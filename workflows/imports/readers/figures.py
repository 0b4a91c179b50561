"""Shared code for importing tables of figures, such as project budgets and statistics.

It recognises years as headings, reads rows, and reports what it skips as findings. A field is the meaning of a column.
The `Interpreter` holds the user's corrections and records the role of each row.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import groupby, pairwise
from typing import Final

from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.core.typed_values.numbers import PLAIN_UNIT_WORD
from saanphaen.workflows.imports.readers.cells.ditto import Dittos, has_dittos, is_ditto
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RecordT, RowLocation
from saanphaen.workflows.imports.readers.hidden_data import find_skipped_columns, hidden_row_findings
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.merged_cells import filled_down
from saanphaen.workflows.imports.readers.non_data_rows import is_note, is_signature
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number, without_number
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind, sheet_tables
from saanphaen.workflows.imports.readers.pipeline.validation import ALLOWED_VALUES
from saanphaen.workflows.imports.readers.sheets import (
    FORMULA_ERRORS,
    CellRef,
    OpenedFile,
    Sheet,
    SheetRow,
    Value,
    column_to_letters,
    format_cell_value,
)
from saanphaen.workflows.imports.readers.tables import (
    YEAR_FIELD_PREFIX,
    FieldOf,
    SheetTable,
    find_tables,
    plain_heading,
)
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_number
from saanphaen.workflows.imports.readers.values.years import split_years
from saanphaen.workflows.imports.readers.year_headers import data_row_detector

ROW_NUMBER = "number"
YEAR = "year"
REMARK = "remark"
PLACE = "place"
OF_TAMBON = "tambon"
OF_DISTRICT = "district"
OF_PROVINCE = "province"
COMMON_HEADING_PATTERNS: Final = (
    (ROW_NUMBER, r"ลำดับ(?:ที่|ความสำคัญ)?|ที่|เลขที่|ข้อ|no|n"),
    (YEAR, r"(?:ปี|ปีงบประมาณ|ปีงบ|ปีการศึกษา|ปีที่ดำเนินการ|ปีข้อมูล)(?:พศ|คศ)?|พศ|คศ|(?:fiscal)?year"),
    (REMARK, r"หมายเหตุ|remarks?|notes?"),
    (OF_TAMBON, r"(?:ชื่อ)?ตำบล|tambon|subdistrict"),
    (OF_DISTRICT, r"(?:ชื่อ|ราย)?อำเภอ(?:เขต|กิ่งอำเภอ|district)?|amphoe|district"),
    (OF_PROVINCE, r"(?:ชื่อ)?จังหวัด|province"),
    (
        PLACE,
        r"(?:พื้นที่|สถานที่|ที่ตั้ง)(?:ที่|ใน|การ)*(?:ดำเนิน(?:การ|งาน)?|เป้าหมาย|ก่อสร้าง|ตั้ง)?(?:โครงการ)?(?:หมู่บ้าน|ตำบล|อำเภอ|จังหวัด)*",
    ),
    (PLACE, r"(?:หมู่บ้าน|ตำบล|อำเภอ|จังหวัด|และ){2,}|เขตการปกครอง|place|location|area"),
)
_MIN_DATA_CELLS: Final = 3  # A row with fewer cells counts as a title.
TABLE_TITLE: Final = re.compile(r"(?:ตาราง(?:ที่)?|table)$", re.IGNORECASE)
"""The first cell of a title whose number and text follow in further cells."""
_NEW_HEADING_WORDS: Final = ("ตาราง", "ชุดโครงการ", "ประเด็น")  # table, project group, issue
_MAX_EXCERPT_LENGTH: Final = 80  # characters of a skipped row that a finding quotes
_HEADING_EXTRAS: Final = re.compile(r"^\d\d?(?=[ก-๙])|(?<=[ก-๙])(?:\d\d?|(?:โปรด)?ระบุ.*|ถ้ามี|[a-z]+)$")
"""Text that forms add to a heading, such as its number, a hint or its English translation."""
_YEAR_HEADING_WORDS: Final = re.compile(
    rf"(?:งบประมาณ|งบ|วงเงิน|จำนวนเงิน|แผน|ค่า|เป้าหมาย|ฐาน|ผล|ข้อมูล|{PLAIN_UNIT_WORD}|เบื้องต้น|ประมาณการ|budget|[pe]|\d{{4}})*"
)


def field_finder(field_patterns: Sequence[tuple[str, str]]) -> FieldOf:
    """Return a function that maps a heading to its field.

    The first pattern that matches the whole heading decides. Headings that are years are recognised too.
    """

    @cache
    def patterns() -> list[tuple[str, re.Pattern[str]]]:
        return [(field, re.compile(pattern)) for field, pattern in field_patterns]

    def match_field(heading: str) -> str | None:
        return next((field for field, pattern in patterns() if pattern.fullmatch(heading)), None)

    def field_of(heading: str) -> str | None:
        if (field := match_field(heading)) is not None:
            return field
        years, rest = split_years(re.sub(r"(?<=^\d{4})[01]\d[0-3]\d$", "", heading))  # a cell that is a date
        if len(years) == 1 and _YEAR_HEADING_WORDS.fullmatch(plain_heading(rest)):
            return f"{YEAR_FIELD_PREFIX}{years[0]}"
        bare = _HEADING_EXTRAS.sub("", heading)
        return match_field(bare) if bare != heading else None

    return field_of


def figures_table_kind(
    field_of: FieldOf,
    is_enough: Callable[[Collection[str]], bool],
    labels: Collection[str],
    fields: Sequence[str],
    required: str,
) -> TableKind:
    """Describe a kind of table whose headings can be years.

    `is_enough` decides whether a set of recognised fields identifies such a table.
    """
    return TableKind(
        field_of=field_of,
        is_enough=is_enough,
        detect=lambda sheet: _tables_in(sheet, field_of, is_enough, labels),
        fields=fields,
        required_field=required,
        ignored_field=REMARK,
    )


def read_figures(
    opened: OpenedFile,
    interpreter: Interpreter,
    table_kind: TableKind,
    read: Callable[[Sheet, list[SheetTable], list[ReaderFinding]], Iterable[RecordT]],
    *,
    kind: str,
) -> tuple[list[RecordT], list[ReaderFinding]]:
    """Return what `read` finds in the tables of each sheet, and report the figures above all headings.

    Raises:
        FileUnreadable: The file has nothing of this kind.
    """
    records: list[RecordT] = []
    findings: list[ReaderFinding] = []
    for sheet in opened.sheets:
        tables = sheet_tables(sheet, interpreter, table_kind)
        sheet_records = list(read(tables[0].sheet, tables, findings)) if tables else []
        for record in sheet_records:
            interpreter.roles.setdefault(record.at, RowRole.DATA)
        records += sheet_records
        if sheet_records:
            findings += _figures_above(tables[0], interpreter)
        elif sheet.rows:
            findings.append(ReaderFinding(code=Code.SHEET_UNUSED, sheet=sheet.name))
    if not records:
        raise no_table(kind, ())
    return records, findings


def _figures_above(table: SheetTable, interpreter: Interpreter) -> Iterable[ReaderFinding]:
    """Report the rows above a table's header that look like data, and mark the others as headings."""
    for number, cells in groupby(table.titles, lambda title: title[0].row or 0):
        place = RowLocation(table.sheet.name, number)
        texts = [text for _cell, text in cells if text]
        has_figure = any(read_number(text) is not None and not split_years(text)[0] for text in texts)
        if interpreter.chosen_role(place) or interpreter.roles.get(place) is RowRole.TOTAL:
            continue
        has_figure = has_figure and not TABLE_TITLE.match(texts[0])
        if len(texts) >= _MIN_DATA_CELLS and has_figure and any(len(text) > len("(10)") for text in texts):
            interpreter.roles[place] = RowRole.REJECTED
            yield unused_row(place, texts)
        else:
            interpreter.roles.setdefault(place, RowRole.HEADING)


def _tables_in(
    sheet: Sheet, field_of: FieldOf, is_enough: Callable[[Collection[str]], bool], labels: Collection[str]
) -> list[SheetTable]:
    """Return the tables of a sheet whose headings are known."""
    is_data_row = data_row_detector(sheet, cache(lambda text: field_of(plain_heading(text))))
    return find_tables(sheet, field_of, is_enough, is_data_row, labels=labels)


def unused_row(at: RowLocation, texts: Collection[str], code: Code = Code.ROW_UNUSED) -> ReaderFinding:
    """Return the finding for a skipped row. It quotes the row's start, unless the row has personal numbers."""
    text = " ".join(texts)
    excerpt = text if len(text) <= _MAX_EXCERPT_LENGTH else f"{text[:_MAX_EXCERPT_LENGTH]}…"
    return ReaderFinding(code=code, at=at, text="…" if find_personal_number(text) else excerpt)


@dataclass(frozen=True, slots=True)
class RowCells:
    """The non-empty cells of one row by column, without the columns that are left out."""

    at: RowLocation
    values: Mapping[int, Value]
    texts: Mapping[int, str]
    """The text of each value, on a single line."""
    is_record: bool = False
    """Whether the row is a record of a flat table, so that its words do not decide its role."""


class RowReader:
    """Reads the rows of one sheet's tables, skipping notes and signatures."""

    def __init__(self, sheet: Sheet, findings: list[ReaderFinding], interpreter: Interpreter) -> None:
        self._sheet = sheet
        self._findings = findings
        self._interpreter = interpreter
        self._merged_values = dict(filled_down(sheet))
        self._dittos = Dittos() if has_dittos(sheet) else None
        self._plain_texts: set[str] = set()  # A long table repeats its labels, and each is examined only once.
        self._table: SheetTable | None = None
        self._repeating_columns: dict[int, bool] = {}
        self._repeats_above: dict[int, bool] = {}
        self.notes: list[str] = []
        self.note_cells: list[CellRef] = []
        """The first cell of each of the `notes`."""

    def read_rows(
        self,
        table: SheetTable,
        used_columns: Collection[int],
        figure_columns: Collection[int],
        ends_notes: Callable[[str], bool] = lambda _text: False,
    ) -> list[RowCells]:
        """Return the rows of a table, and report each non-empty column that is not in `used_columns`.

        `ends_notes` recognises a line below a note that does not continue that note.
        """
        self._table = table
        skipped_columns, findings = find_skipped_columns(table, figure_columns)
        self._findings += [*findings, *hidden_row_findings(table)]
        if table.span:
            width = max((len(row.values) for row in table.rows), default=0)
            skipped_columns = {*skipped_columns, *(column for column in range(width) if column not in table.span)}
        data_rows: list[RowCells] = []
        in_signature = in_note = False
        for row in self._without_dittos(table.rows):
            texts = _texts_by_column(row, skipped_columns)
            row_texts = list(texts.values())
            is_record = row.number in table.record_rows
            is_data = is_record or any(
                column in figure_columns and read_number(row.values[column]) is not None for column in texts
            )
            in_signature = not is_data and is_signature(row_texts, in_signature_block=in_signature)
            in_note = not is_data and _belongs_to_note(row_texts, ends_notes, follows_note=in_note)
            if in_note or in_signature or not row_texts:
                place = RowLocation(self._sheet.name, row.number)
                if self._interpreter.chosen_role(place):
                    in_note = in_signature = False
                else:
                    self._interpreter.roles.setdefault(place, RowRole.NOTE)
            if in_note:
                self.notes.append(" ".join(row_texts))
                self.note_cells.append(CellRef(self._sheet.name, row.number, min(texts)))
            elif row_texts and not in_signature:
                data_rows.append(
                    RowCells(
                        RowLocation(self._sheet.name, row.number),
                        {column: row.values[column] for column in texts},
                        texts,
                        is_record=is_record,
                    )
                )
        self._report_unread_columns(table, data_rows, used_columns)
        return data_rows

    def _report_unread_columns(
        self, table: SheetTable, rows: Sequence[RowCells], used_columns: Collection[int]
    ) -> None:
        """Report the columns that have values but no meaning. A row with a single cell does not count."""
        filled_columns = {column for cells in rows if len(cells.texts) > 1 for column in cells.texts}
        headings = {column.at: column.heading for column in table.columns}
        self._findings += [
            ReaderFinding(
                code=Code.COLUMN_UNUSED,
                sheet=self._sheet.name,
                column=column_to_letters(column),
                text=headings.get(column, "–"),
            )
            for column in sorted(filled_columns.difference(used_columns))
        ]

    def _without_dittos(self, rows: Sequence[SheetRow]) -> Sequence[SheetRow]:
        if self._dittos is None:
            return rows
        resolved = [self._dittos.resolve_row(row) for row in rows]
        for number, (column, value) in ((row.number, cell) for row in resolved for cell in enumerate(row.values)):
            below = number + 1
            while value is not None and not is_ditto(value) and is_ditto(self._merged_values.get((below, column))):
                self._merged_values[below, column] = value  # The mark is in a merged cell.
                below += 1
        return resolved

    def may_fill_down(self, column: int, *, names_owner: bool = False) -> bool:
        """Return whether an empty cell can mean "as above".

        It cannot in a flat table that repeats its values, or in a mostly filled column of provinces that does so.
        """
        table = self._table
        if table is None or not (table.record_rows or names_owner):
            return True
        if column not in self._repeating_columns:
            cells = [row.values[column : column + 1] for row in table.rows]
            is_regular = bool(table.record_rows) or 2 * sum(map(any, cells)) > len(cells)
            repeats = any(any(cell) and cell == below for cell, below in pairwise(cells))
            self._repeating_columns[column] = is_regular and repeats
        return not (table.is_literal or self._repeating_columns[column])

    def repeats_above(self, at: RowLocation, column: int) -> bool:
        """Return whether a column's empty cells repeat the text above them, and show the first one as a choice."""
        if column not in self._repeats_above:
            proposal = InterpretationChoice(
                aspect=Aspect.EMPTY_CELLS,
                subject=column_to_letters(column),
                sheet=at.sheet,
                value="above",
                origin=ChoiceOrigin.ASSUMED,
                source=CellRef(at.sheet, at.row, column),
                options=ALLOWED_VALUES[Aspect.EMPTY_CELLS],
            )
            self._repeats_above[column] = self._interpreter.decide(proposal).value == proposal.value
        return self._repeats_above[column]

    def is_merged(self, cells: RowCells, column: int) -> bool:
        """Return whether a cell is merged with the cell above it."""
        return (cells.at.row, column) in self._merged_values

    def text(self, cells: RowCells, column: int, field: str, *, keep_line_breaks: bool = False) -> str | None:
        """Return the text of a cell, or of the merged cell that covers it, without phone or ID numbers."""
        value = cells.values.get(column, self._merged_values.get((cells.at.row, column)))
        text = (
            _tidy_lines(format_cell_value(value))
            if keep_line_breaks
            else cells.texts.get(column) or tidy(format_cell_value(value))
        )
        if self._dittos and is_ditto(text):  # The mark has no value above it to repeat.
            return None
        if text in FORMULA_ERRORS:
            self._findings.append(ReaderFinding(code=Code.UNREADABLE, at=cells.at, field=field, text=text))
            return None
        if text in self._plain_texts:
            return text
        while (number := find_personal_number(text)) is not None:
            self._findings.append(ReaderFinding(code=Code.PERSONAL_DATA, at=cells.at, field=field, kind=number[0]))
            text = _remove_personal_number(text, number[1])
        if is_blank_cell(text):
            return None
        self._plain_texts.add(text)
        return text


def _texts_by_column(row: SheetRow, skipped_columns: Collection[int]) -> dict[int, str]:
    """Return the text of each non-empty cell of a row, on a single line."""
    texts = {}
    for column, value in enumerate(row.values):
        if value is None or column in skipped_columns:
            continue
        if text := tidy(value) if isinstance(value, str) else format_cell_value(value):
            texts[column] = text
    return texts


def _belongs_to_note(texts: Sequence[str], ends_notes: Callable[[str], bool], *, follows_note: bool) -> bool:
    """Return whether a row without figures begins a note, or is a single cell that continues the note above it."""
    if not texts:
        return False
    may_continue = follows_note and len(texts) == 1 and not texts[0].startswith(_NEW_HEADING_WORDS)
    return (may_continue and not ends_notes(texts[0])) or is_note(texts)


def _tidy_lines(text: str) -> str:
    return "\n".join(map(tidy, text.splitlines())).strip()


def _remove_personal_number(text: str, number: str) -> str:
    """Remove a phone or ID number from a text. Line breaks are kept unless the number spans two lines."""
    cleaned = "\n".join(
        without_number(line, number) if number in canonical(line) else line for line in text.split("\n")
    )
    return cleaned.strip() if cleaned != text else without_number(text, number)
