"""What tables of figures have in common: years as headings, and rows read with all that is left out told."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import groupby, pairwise, takewhile
from typing import Final

from workflows.core.fiscal_years import to_common_year
from workflows.core.thai import canonical, tidy
from workflows.imports.readers.cells.ditto import Dittos, has_dittos, is_ditto
from workflows.imports.readers.errors import no_table
from workflows.imports.readers.findings import Code, Finding, Place
from workflows.imports.readers.hidden_data import columns_left_out, row_findings
from workflows.imports.readers.interpretation.interpreter import Interpreter
from workflows.imports.readers.interpretation.model import RowRole
from workflows.imports.readers.merged_cells import filled_down
from workflows.imports.readers.non_data_rows import TOTAL, is_note, is_signature
from workflows.imports.readers.personal_numbers import find_number, without_number
from workflows.imports.readers.pipeline.driver import Line
from workflows.imports.readers.pipeline.layouts import TableKind, sheet_tables
from workflows.imports.readers.sheets import ERRORS, Opened, Row, Sheet, Value, letters, shown
from workflows.imports.readers.tables import OF_YEAR, FieldOf, IsLine, Table, find_tables, plain_heading
from workflows.imports.readers.values.amounts import read_number, says_nothing
from workflows.imports.readers.values.areas import is_province
from workflows.imports.readers.values.years import split_years

NUMBER, YEAR, REMARK = "number", "year", "remark"
PLACE, OF_TAMBON, OF_DISTRICT, OF_PROVINCE = "place", "tambon", "district", "province"
COMMON_WORDS: Final = (
    (NUMBER, r"ลำดับ(?:ที่|ความสำคัญ)?|ที่|เลขที่|ข้อ|no|n"),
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
_FEWEST_CELLS: Final = 3  # of a row that is no title
_LATEST_YEAR, _EARLIEST_DATE = 9_999, 19_000_101  # A number between them is neither, which is cheap to see.
TABLE_TITLE: Final = re.compile(r"(?:ตาราง(?:ที่)?|table)$", re.IGNORECASE)
"""The first cell of a title whose number and text follow in further cells."""
_SHORT_YEARS: Final = 99
_MOST_TOLD: Final = 80  # letters of what is left out
_ADDED: Final = re.compile(r"^\d\d?(?=[ก-๙])|(?<=[ก-๙])(?:\d\d?|(?:โปรด)?ระบุ.*|ถ้ามี|[a-z]+)$")
"""What forms add to a heading: its number, a hint, its English."""
_BESIDE_YEAR: Final = re.compile(
    r"(?:งบประมาณ|งบ|วงเงิน|จำนวนเงิน|แผน|ค่า|เป้าหมาย|ฐาน|ผล|ข้อมูล|ล้าน|พัน|บาท|ลบ|เบื้องต้น|ประมาณการ|budget|baht|[pe]|\d{4})*"
)


def field_finder(words: Sequence[tuple[str, str]]) -> FieldOf:
    """Return what knows headings: those that are all one of some words, the first that fits, and years."""
    patterns = [(field, re.compile(pattern)) for field, pattern in words]

    def of_words(heading: str) -> str | None:
        return next((field for field, pattern in patterns if pattern.fullmatch(heading)), None)

    def field_of(heading: str) -> str | None:
        if (field := of_words(heading)) is not None:
            return field
        years, rest = split_years(re.sub(r"(?<=^\d{4})[01]\d[0-3]\d$", "", heading))  # a cell that is a date
        if len(years) == 1 and _BESIDE_YEAR.fullmatch(plain_heading(rest)):
            return f"{OF_YEAR}{years[0]}"
        bare = _ADDED.sub("", heading)
        return of_words(bare) if bare != heading else None

    return field_of


def figures_kind(
    field_of: FieldOf,
    is_enough: Callable[[Collection[str]], bool],
    labels: Collection[str],
    fields: Sequence[str],
    required: str,
) -> TableKind:
    """Describe a kind of table whose headings can be years."""
    return TableKind(
        field_of=field_of,
        is_enough=is_enough,
        detect=lambda sheet: _tables_in(sheet, field_of, is_enough, labels),
        fields=fields,
        required=required,
        ignored=REMARK,
    )


def read_figures(
    opened: Opened,
    interpreter: Interpreter,
    table_kind: TableKind,
    read: Callable[[Sheet, list[Table], list[Finding]], Iterable[Line]],
    *,
    kind: str,
) -> tuple[list[Line], list[Finding]]:
    """Return what `read` finds in the tables of each sheet, and report the figures above all headings.

    Raises:
        FileUnreadable: The file has nothing of this kind.
    """
    lines: list[Line] = []
    findings: list[Finding] = []
    for sheet in opened.sheets:
        tables = sheet_tables(sheet, interpreter, table_kind)
        found = list(read(tables[0].sheet, tables, findings)) if tables else []
        for line in found:
            interpreter.roles.setdefault(line.at, RowRole.DATA)
        lines += found
        if found:
            findings += _figures_above(tables[0], interpreter)
        elif sheet.rows:
            findings.append(Finding(code=Code.SHEET_UNUSED, sheet=sheet.name))
    if not lines:
        raise no_table(kind, ())
    return lines, findings


def _figures_above(table: Table, interpreter: Interpreter) -> Iterable[Finding]:
    for number, cells in groupby(table.titles, lambda title: title[0].row or 0):
        at, texts = Place(table.sheet.name, number), [text for _cell, text in cells if text]
        has_figure = any(read_number(text) is not None and not split_years(text)[0] for text in texts)
        if interpreter.chosen_role(at) or interpreter.roles.get(at) is RowRole.TOTAL:
            continue
        has_figure = has_figure and not TABLE_TITLE.match(texts[0])
        if len(texts) >= _FEWEST_CELLS and has_figure and any(len(text) > len("(10)") for text in texts):
            interpreter.roles[at] = RowRole.REJECTED
            yield unused_row(at, texts)
        else:
            interpreter.roles.setdefault(at, RowRole.HEADING)


def _tables_in(
    sheet: Sheet, field_of: FieldOf, is_enough: Callable[[Collection[str]], bool], labels: Collection[str]
) -> list[Table]:
    """Return the tables of a sheet whose headings are known."""
    is_line = _lines_of(sheet, cache(lambda text: field_of(plain_heading(text))))
    return find_tables(sheet, field_of, is_enough, is_line, labels=labels)


def _lines_of(sheet: Sheet, field_of: FieldOf) -> IsLine:
    """Return what knows the rows with numbers that are no headings; values may look like years, too."""
    lines: set[int] = set()
    headings: set[tuple[tuple[int, ...], bool]] = set()
    is_titled, has_years = True, False
    label_at: int | None = None  # the first column with a known heading
    above: Row | None = None  # the previous row, if it has only words
    corners: set[tuple[Value, ...]] = set()  # the cells before the years of each heading
    for row in sheet.rows:
        years = _years_alone(row, field_of)
        if years is None or (label_at is not None and _is_year_label(row, years, label_at)):
            lines.add(row.number)
        elif years and (years, _is_of_province(row)) not in headings:
            fields = [field_of(text) for value in row.values if any(map(str.isalpha, text := shown(value)))]
            is_named = any(field and not field.startswith(OF_YEAR) for field in fields)
            named = (field_of(shown(value)) or "" for value in row.values)  # also those with words: 2566 (p)
            every = [int(field.removeprefix(OF_YEAR)) for field in named if field.startswith(OF_YEAR)]
            steps = [abs(after - before) == 1 or (after == before and not fields) for before, after in pairwise(every)]
            follow = 2 * sum(steps) >= len(steps) and (not fields or (bool(steps) and years[0] > _SHORT_YEARS))
            is_first = not lines and (label_at is None or not any(row.values[: label_at + 1]))
            follow = follow or (
                is_first and len(years) > 1 and list(years) == sorted(set(years)) and years[0] > _SHORT_YEARS
            )
            first = next(shown(value) for value in row.values if value is not None)
            begins_with_label = any(map(str.isalpha, first)) and not is_named and not field_of(first)
            is_all_headings = is_named and len(set(fields)) > 1 and all(fields) and min(years) > _SHORT_YEARS
            corner = tuple(takewhile(lambda value: read_number(value) is None, row.values))
            is_run = all(steps) and len(steps) >= (not any(corner)) + (min(years) <= _SHORT_YEARS)
            if corner and corner in corners and is_run:
                headings.add((years, _is_of_province(row)))  # The table continues with further years.
            elif min(years) <= _SHORT_YEARS < max(years) or (
                begins_with_label and label_at is not None and not is_titled and (has_years or not is_first)
            ):
                lines.add(row.number)  # values that look like years
            elif (
                (is_all_headings and not TOTAL.match(first))
                or (is_named and follow)
                or ((is_named or follow) and (is_titled or not has_years))
                or (follow and len(years) > 1 and _names_fields(above, field_of))
            ):
                headings.add((years, _is_of_province(row)))
                corners.add(corner)
            else:
                lines.add(row.number)
        if not has_years and row.number not in lines:
            has_years = any((field_of(shown(value)) or "").startswith(OF_YEAR) for value in row.values)
        if label_at is None and row.number not in lines and len(row.values) - row.values.count(None) > 1:
            label_at = next((at for at, one in enumerate(row.values) if isinstance(one, str) and field_of(one)), None)
        is_titled = years == () and sum(value is not None for value in row.values) == 1
        above = row if years == () else None
    return lambda row: row.number in lines


def _names_fields(row: Row | None, field_of: FieldOf) -> bool:
    """Tell whether a row has several known headings, none of them a year."""
    fields = {field_of(value) for value in (row.values if row else ()) if isinstance(value, str)}
    return len(fields - {None}) > 1 and not any(field.startswith(OF_YEAR) for field in fields if field)


def _is_year_label(row: Row, years: Sequence[int], label_at: int) -> bool:
    """Return whether a row has a year as its label, and repeats it in the common era beyond the values."""
    is_translated = bool(years) and list(years[1:]) == [to_common_year(years[0])]
    return is_translated and [*map(shown, row.values[label_at : label_at + 2])] == [str(years[0]), ""]


def _is_of_province(row: Row) -> bool:
    texts = (value for value in row.values if isinstance(value, str))
    return any(is_province(text) or is_province(text.partition(" ")[0]) for text in texts)


def _years_alone(row: Row, field_of: FieldOf) -> tuple[int, ...] | None:
    """Return the numbers of a row if each of them may be a year."""
    if any(isinstance(value, int) and _LATEST_YEAR < value < _EARLIEST_DATE for value in row.values):
        return None
    if any(isinstance(value, float) and not value.is_integer() for value in row.values):
        return None
    years = []
    for value in row.values:
        if value is not None and (number := read_number(value)) is not None:
            if number != int(number) or not (field_of(shown(value)) or "").startswith(OF_YEAR):
                return None
            years.append(abs(int(number)))  # (2022) is not negative
    return tuple(years)


def unused_row(at: Place, texts: Collection[str], code: Code = Code.ROW_UNUSED) -> Finding:
    """Return that a row is no line, with how it begins."""
    text = " ".join(texts)
    begun = text if len(text) <= _MOST_TOLD else f"{text[:_MOST_TOLD]}…"
    return Finding(code=code, at=at, text="…" if find_number(text) else begun)


@dataclass(frozen=True, slots=True)
class Cells:
    """What a row has of its own in the columns that are looked at."""

    at: Place
    values: Mapping[int, Value]
    texts: Mapping[int, str]
    """The same, each in one line."""


class Rows:
    """The rows of the tables of one sheet, without notes and signatures."""

    def __init__(self, sheet: Sheet, findings: list[Finding], interpreter: Interpreter) -> None:
        self._sheet, self._findings, self._interpreter = sheet, findings, interpreter
        self._filled = dict(filled_down(sheet))
        self._dittos = Dittos() if has_dittos(sheet) else None
        self.notes: list[str] = []

    def of(
        self,
        table: Table,
        taken: Collection[int],
        figures: Collection[int],
        ends_notes: Callable[[str], bool] = lambda _text: False,
    ) -> list[Cells]:
        """Return the rows of a table; columns with anything in them that are not `taken` are told."""
        left_out, findings = columns_left_out(table, figures)
        self._findings += [*findings, *row_findings(table)]
        if table.span:
            width = max((len(row.values) for row in table.rows), default=0)
            left_out = {*left_out, *(at for at in range(width) if at not in table.span)}
        found: list[Cells] = []
        is_signed = is_noted = False
        for row in self._without_dittos(table.rows):
            every = ((at, value) for at, value in enumerate(row.values) if value is not None and at not in left_out)
            texts = {
                at: text for at, value in every if (text := tidy(value) if isinstance(value, str) else shown(value))
            }
            told = list(texts.values())
            has_figures = any(at in figures and read_number(row.values[at]) is not None for at in texts)
            is_signed = not has_figures and is_signature(told, is_signed=is_signed)
            goes_on = is_noted and len(told) == 1 and not told[0].startswith(("ตาราง", "ชุดโครงการ", "ประเด็น"))
            is_noted = bool(told) and not has_figures and ((goes_on and not ends_notes(told[0])) or is_note(told))
            if is_noted or is_signed or not told:
                place = Place(self._sheet.name, row.number)
                if self._interpreter.chosen_role(place):
                    is_noted = is_signed = False
                else:
                    self._interpreter.roles.setdefault(place, RowRole.NOTE)
            if is_noted:
                self.notes.append(" ".join(told))
            elif told and not is_signed:
                found.append(Cells(Place(self._sheet.name, row.number), {at: row.values[at] for at in texts}, texts))
        used = {at for cells in found if len(cells.texts) > 1 for at in cells.texts if at not in taken}
        headings = {column.at: column.heading for column in table.columns}
        self._findings += [
            Finding(code=Code.COLUMN_UNUSED, sheet=self._sheet.name, column=letters(at), text=headings.get(at, "–"))
            for at in sorted(used)
        ]
        return found

    def _without_dittos(self, rows: Sequence[Row]) -> Sequence[Row]:
        if self._dittos is None:
            return rows
        resolved = [self._dittos.resolve_row(row) for row in rows]
        for number, (at, value) in ((row.number, cell) for row in resolved for cell in enumerate(row.values)):
            below = number + 1
            while value is not None and not is_ditto(value) and is_ditto(self._filled.get((below, at))):
                self._filled[below, at] = value  # The mark is in a merged cell.
                below += 1
        return resolved

    def is_merged(self, cells: Cells, at: int) -> bool:
        """Tell whether a cell is the lower part of one above it."""
        return (cells.at.row, at) in self._filled

    def text(self, cells: Cells, at: int, field: str, *, in_lines: bool = False) -> str | None:
        """Return what a cell says: itself or as part of a merged one, without numbers of persons."""
        value = cells.values.get(at, self._filled.get((cells.at.row, at)))
        text = _in_lines(shown(value)) if in_lines else cells.texts.get(at) or tidy(shown(value))
        if self._dittos and is_ditto(text):  # Nothing is above it.
            return None
        if text in ERRORS:
            self._findings.append(Finding(code=Code.UNREADABLE, at=cells.at, field=field, text=text))
            return None
        while (number := find_number(text)) is not None:
            self._findings.append(Finding(code=Code.PERSONAL_DATA, at=cells.at, field=field, kind=number[0]))
            text = _without(text, number[1])
        return None if says_nothing(text) else text


def _in_lines(text: str) -> str:
    return "\n".join(map(tidy, text.splitlines())).strip()


def _without(text: str, number: str) -> str:
    """Return a text without a number of a person; it keeps its lines, unless the number runs over two."""
    kept = "\n".join(without_number(one, number) if number in canonical(one) else one for one in text.split("\n"))
    return kept.strip() if kept != text else without_number(text, number)
