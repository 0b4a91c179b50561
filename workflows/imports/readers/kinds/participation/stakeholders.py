"""Finds the tables and columns of an office's stakeholder list, and reads its organisations.

Heading rows in a table can give the sector, the district or the province.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.core.personal_data.numbers import PersonalNumberKind, find_numbers, to_keyboard_characters
from saanphaen.workflows.core.spreadsheets import unescape
from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.core.typed_values.email_lists import find_addresses, has_unreadable_address
from saanphaen.workflows.imports.readers.cells.editing import values_at, with_values
from saanphaen.workflows.imports.readers.errors import no_table
from saanphaen.workflows.imports.readers.figures import RowCells, RowReader, unused_row
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Choices
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Check, CheckKind, RowRole
from saanphaen.workflows.imports.readers.kinds.participation.opinions.vocabulary import SECTORS
from saanphaen.workflows.imports.readers.masking import mask_cells
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL_WORD
from saanphaen.workflows.imports.readers.owners.selection import OwnerSelection, with_members
from saanphaen.workflows.imports.readers.pipeline.counts import check_running_numbers, stated_count
from saanphaen.workflows.imports.readers.pipeline.driver import Reading, interpret
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind, sheet_tables
from saanphaen.workflows.imports.readers.sheets import (
    CellRef,
    OpenedFile,
    Sheet,
    SheetRow,
    Value,
    column_to_letters,
    format_cell_value,
)
from saanphaen.workflows.imports.readers.tables import FieldOf, SheetTable, find_tables, table_below
from saanphaen.workflows.imports.readers.values.areas import is_province

# Matches a word for an organisation, such as `หน่วยงาน` (agency), `ภาคี` (partner) or `สหกรณ์` (cooperative).
_ORGANISATION_WORD: Final = (
    "(?:หน่วยงาน|องค์กร|ส่วนราชการ|อปท|องค์กรปกครองส่วนท้องถิ่น|ภาคี|ผู้มีส่วนได้(?:ส่วน)?เสีย|ผู้รับเชิญ|สังกัด"
    "|สถานประกอบการ|บริษัท|สมาคม|มูลนิธิ|ชมรม|เครือข่าย|สหกรณ์|วิสาหกิจชุมชน|สถานศึกษา)"
)
_HEADINGS: Final = {
    "number": "(?:ลำดับ)?ที่|ลำดับ|no",
    "name": f"(?:(?:ราย)?ชื่อ)?(?:กลุ่ม)?{_ORGANISATION_WORD}(?:{_ORGANISATION_WORD}|หรือ|และ|กลุ่ม|ผู้แทน|ที่เชิญ)*"
    "|ชื่อกลุ่ม|organi[sz]ation(?:name)?",
    "position": f"ตำแหน่ง{_ORGANISATION_WORD}*|{_ORGANISATION_WORD}ตำแหน่ง|position",
    "sector": "ภาค(?:ส่วน)?|(?:ประเภท|กลุ่ม)ภาคส่วน|sector",
    "kind": f"ประเภท(?:{_ORGANISATION_WORD}|กลุ่ม)*|กลุ่ม(?:เป้าหมาย)?|ด้าน|kind(?:oforganisation)?|type",
    "district": "(?:เขต|พื้นที่)?อำเภอ(?:เขต|ที่ตั้ง)?|พื้นที่|district",
    "province": "จังหวัด(?:ที่ตั้ง)?|province",
    "address": "ที่อยู่|(?:สถาน)?ที่ตั้ง|address",
    "contact": "(?:ชื่อ)?(?:ผู้ประสาน(?:งาน)?|ผู้ติดต่อ|ผู้แทน|ผู้บริหาร|ประธาน)|ชื่อ(?:นาม)?สกุล(?:ผู้.*)?|contact(?:person)?",
    "phone": r"(?:เบอร์|หมายเลข|โทร(?!สาร|คม)|มือถือ|ช่องทาง(?:การ)?ติดต่อ|(?:tele)?phone|tel$)(?!โทรสาร|บัตร|ประจำตัว)\D*",
    "email": "(?:ที่อยู่)?อีเมล(?:ล?์)?(?:email|หน่วยงาน|ติดต่อ|ผู้ประสานงาน)?|email(?:address)?|ไปรษณีย์อิเล็กทรอนิกส์",
}
_GENERAL_NAME: Final = re.compile("(?:บัญชี)?(?:ราย)?(?:ชื่อ|นาม)(?:ผู้(?:เข้า(?:ร่วม)?(?:ประชุม)?|ได้รับเชิญ)|ที่เชิญ)?|names?")

_BULLET: Final = re.compile(r"^(?:\(?\d{1,4}(?:\.\d+)*[.)]|\d+\.\d+ |[ก-จ][.)] |[-–•] |(?:กลุ่ม|ส่วน|หมวด)ที่ ?\d+ ?:?) ?")
_COUNT_SUFFIX: Final = re.compile(r" ?\(?(?:จำนวน|รวม)? ?\d+ ?(?:แห่ง|หน่วย(?:งาน)?|องค์กร|คน|ราย)\)?$| ?\(ต่อ\)$")
_TOTAL: Final = re.compile(rf"{TOTAL_WORD}(?:จำนวน(?:{TOTAL_WORD})?)?(?![ก-๏a-z])", re.IGNORECASE)
_EXTENSION: Final = re.compile(r"(?:-\d{1,2}\b)?(?: ?ต่อ ?\d+)?")
# The type of a local government, such as a municipality, in full or abbreviated.
_LOCAL_TYPE: Final = re.compile(r"(?:อบต|อบจ|ท[ตมน])\.?|เทศบาล(?:ตำบล|เมือง|นคร)|องค์การบริหารส่วน(?:ตำบล|จังหวัด)")
_GROUP: Final = re.compile(
    "(?:หัวหน้า|ผู้บริหาร|ผู้แทน)?(?:ภาค(?!ี)|ส่วนราชการ|ราชการ|หน่วยงาน|องค์กรปกครอง|รัฐวิสาหกิจ|สถาบันการศึกษา)"
)
_DISTRICT: Final = re.compile(r"(?:เขต)?(?:อำเภอ|อ\.) ?\S+$")


@dataclass(frozen=True, slots=True)
class StakeholderLine:
    """One row with the file's original texts. `group` is the heading above it."""

    at: RowLocation
    name: str
    group: str
    sector: str
    kind: str
    district: str
    address: str
    contact: str
    phone: str
    email: str
    province: str = ""


def read_stakeholders(
    content: bytes | OpenedFile, choices: Choices | None = None, *, unit: str = ""
) -> Reading[StakeholderLine]:
    """Read the rows of a unit, or raise `FileUnreadable`.

    For a cluster all rows are proposed, because its preview shows the province that each of them is assigned to.
    """

    def read(opened: OpenedFile, interpreter: Interpreter) -> Reading[StakeholderLine]:
        findings: list[ReaderFinding] = []
        tables = (table for sheet in opened.sheets for table in sheet_tables(sheet, interpreter, TABLE_KIND))
        owners = OwnerSelection(
            interpreter, unit, with_members(unit), takes_others=not unit.startswith("TH-"), confirms_others=True
        )
        lines: list[StakeholderLine] = []
        for table in tables:
            listed = list(_TableRows(table, interpreter, findings).lines())
            left_out = owners.leave_out_of(table, {line.at for line in listed})
            lines += [line for line in listed if line.at not in left_out]
        if not lines:
            raise no_table("stakeholders", [])
        return Reading(lines, list(dict.fromkeys(findings)))

    return interpret(content, choices, read, has_figures=False)


def mask_except_phones(opened: OpenedFile) -> OpenedFile:
    """Mask personal numbers, but keep the phone numbers below a phone heading, which the register stores."""
    sheets = []
    for sheet, masked in zip(opened.sheets, mask_cells(opened).sheets, strict=True):
        cells = [
            (row.number, index)
            for table in TABLE_KIND.detect(sheet)
            for index in table.columns_with_field("phone")
            for row in table.rows
        ]
        phone_texts = {
            cell: ", ".join([*phones, *_addresses_to_keep(format_cell_value(value))])
            for cell, value in values_at(sheet, cells).items()
            if (phones := _find_phones(value))
        }
        sheets.append(with_values(masked, phone_texts))
    return replace(opened, sheets=sheets)


def _find_phones(value: Value) -> list[str]:
    text = canonical(format_cell_value(value)).replace("(", "").replace(")", "")
    text = to_keyboard_characters(f"0{text}" if re.fullmatch(r"[1-9]\d{7,8}", text) else text)  # Excel drops the zero.
    phones = []
    reached = 0
    for start, end, kind in sorted(find_numbers(text, mistyped=True)):
        if start >= reached:
            reached = extension.end() if (extension := _EXTENSION.match(text, end)) else end
            if kind is PersonalNumberKind.PHONE:
                phones.append(text[start:reached])
    return phones


def _phone_cells(table: SheetTable) -> dict[int, list[Value]]:
    """Return the phone cells by row. A row with nothing else continues the row above it."""
    cells_by_row: dict[int, list[Value]] = {row.number: [] for row in table.rows}
    columns = table.columns_with_field("phone")
    owner = None
    for row in table.rows:
        if owner is None or any(value for index, value in enumerate(row.values) if index not in columns):
            owner = row.number
        cells_by_row[owner] += [row.values[index] for index in columns if index < len(row.values)]
    return cells_by_row


def _strip_numbering(text: str) -> str:
    return _COUNT_SUFFIX.sub("", _BULLET.sub("", tidy(text[:300])))


def _names_sector(text: str) -> bool:
    return bool(SECTORS.exact_match(text) or (_GROUP.match(text) and SECTORS.best_match(text)))


def _names_province(text: str) -> bool:
    return is_province(text.removeprefix("จังหวัด").removeprefix("จ.").strip())


class _TableRows:
    """A reader for one table, which applies its group and district headings to the rows below them."""

    def __init__(self, table: SheetTable, interpreter: Interpreter, findings: list[ReaderFinding]) -> None:
        self._table = table
        self._interpreter = interpreter
        self._findings = findings
        self._columns = {field: table.columns_with_field(field) for field in TABLE_KIND.fields}
        self._phone_cells = _phone_cells(table)
        self._rows = RowReader(table.sheet, findings, interpreter)
        first_new_finding = len(findings)
        used_columns = [index for columns in self._columns.values() for index in columns]
        # In a plain list of names, a line below a note is the next name, not the rest of the note.
        is_plain_name_list = not self._columns["number"] and len(used_columns) == 1
        self._cells = self._rows.read_rows(
            table, used_columns, figure_columns=(), ends_notes=lambda _text: is_plain_name_list
        )
        # Drop what `read_rows` just reported about the phone columns, because `_read_line` checks those itself.
        phone_columns = set(map(column_to_letters, self._columns["phone"]))
        findings[first_new_finding:] = [
            finding for finding in findings[first_new_finding:] if finding.column not in phone_columns
        ]
        self._is_numbered = 2 * sum(map(self._has_number, self._cells)) >= len(self._cells)

    def lines(self) -> Iterator[StakeholderLine]:
        titles = list(map(_strip_numbering, [*reversed(self._table.title_texts), self._table.sheet.name or ""]))
        province = next(filter(_names_province, titles), "")
        group = next(filter(_names_sector, titles), "")
        district = next(
            filter(
                _DISTRICT.match, map(_strip_numbering, [*self._table.title_texts[-1:], self._table.sheet.name or ""])
            ),
            "",
        )
        data_row_numbers: list[int] = []
        # Whether districts contain groups, in which case a group heading keeps the current district.
        is_district_outer = False
        for cells in self._cells:
            texts = list(dict.fromkeys(text for text in cells.texts.values() if any(map(str.isalpha, text))))
            name = _BULLET.sub("", self._text(cells, "name") or self._text(cells, "position"))
            role = self._interpreter.chosen_role(cells.at) or self._classify_row(cells, texts, name)
            if role is RowRole.DATA and name:
                data_row_numbers.append(cells.at.row)
                yield self._read_line(cells, name, group, district, province)
            elif role is RowRole.HEADING and _names_province(text := _strip_numbering(" ".join(texts))):
                province = text
                district = ""
            elif role is RowRole.HEADING and _DISTRICT.match(text := _strip_numbering(" ".join(texts))):
                district = text.removeprefix("เขต")
                is_district_outer = is_district_outer or not group
            elif role is RowRole.HEADING:
                group = _strip_numbering(" ".join(texts))
                district = district if is_district_outer else ""
            elif role is RowRole.TOTAL:
                self._check_total(cells, len(data_row_numbers))
            elif role is not RowRole.NOTE:
                self._findings.append(unused_row(cells.at, texts))
                role = RowRole.REJECTED
            self._interpreter.roles[cells.at] = role
        for column in self._columns["number"][:1]:
            check_running_numbers(self._interpreter, self._table, column, data_row_numbers)

    def _classify_row(self, cells: RowCells, texts: list[str], name: str) -> RowRole:
        if not texts and not name:
            return RowRole.NOTE
        if texts and not cells.is_record and _TOTAL.match(texts[0]):
            return RowRole.TOTAL
        if len(texts) != 1 or cells.is_record:
            return RowRole.DATA
        text = _strip_numbering(texts[0])
        stands_out = not self._has_number(cells) and (self._is_numbered or not name)
        if _names_sector(text) or (stands_out and (_DISTRICT.match(text) or _names_province(text))):
            return RowRole.HEADING
        if stands_out and not name and min(cells.texts) <= self._table.columns[0].at:
            self._findings.append(unused_row(cells.at, texts, Code.HEADING_GUESSED))
            return RowRole.HEADING
        return RowRole.DATA

    def _has_number(self, cells: RowCells) -> bool:
        return any(
            cells.texts.get(index, "").strip("()").replace(".", "").isdecimal() for index in self._columns["number"]
        )

    def _check_total(self, cells: RowCells, count: int) -> None:
        text = " ".join(cells.texts.values())
        # Only a grand total contains ทั้ง ("all").
        if "ทั้ง" in text and (stated := stated_count(text, "แห่ง|หน่วย|องค์กร|ราย")):
            source = CellRef(cells.at.sheet, cells.at.row, min(cells.texts))
            check = Check(kind=CheckKind.COUNT, source=source, stated=Decimal(stated), read=Decimal(count))
            self._interpreter.checks.append(check)

    def _text(self, cells: RowCells, field: str) -> str:
        return unescape(
            next(filter(None, (self._rows.text(cells, index, field) for index in self._columns[field])), "")
        )

    def _read_line(self, cells: RowCells, name: str, group: str, district: str, province: str) -> StakeholderLine:
        phone_cells = self._phone_cells[cells.at.row]
        for value in phone_cells:
            text = format_cell_value(value)
            is_bad_number = not _find_phones(value) and "@" not in text and any(map(str.isdigit, text))
            if is_bad_number or has_unreadable_address(text):
                self._findings.append(replace(unused_row(cells.at, [text], Code.UNREADABLE), field="phone"))
        email = self._text(cells, "email")
        addresses = find_addresses(email or " ".join(map(format_cell_value, phone_cells)))
        kind = self._text(cells, "kind")
        if _LOCAL_TYPE.fullmatch(kind):  # Lists of local governments often split อบต.อวน into a type and a name.
            prefix = kind if kind.startswith(("เทศบาล", "องค์การ")) else f"{kind.rstrip('.')}."
            if not _LOCAL_TYPE.search(name) and "เทศมนตรี" not in name:
                name = prefix + name
            kind = ""
        return StakeholderLine(
            at=cells.at,
            name=name,
            group=group,
            district=self._text(cells, "district") or district,
            phone=", ".join(phone for value in phone_cells for phone in _find_phones(value)),
            kind=kind,
            province=self._text(cells, "province") or province,
            email=", ".join(addresses) or email,
            **{field: self._text(cells, field) for field in ("sector", "address", "contact")},
        )


def _addresses_to_keep(text: str) -> list[str]:
    """Return the addresses of a phone cell. An unreadable one leaves a placeholder, so that it is still reported."""
    return ["...@..."] if has_unreadable_address(text) else find_addresses(text)


def _field_of(heading: str) -> str | None:
    if re.match(r"\d+(?:ชื่อ|เบอร์|อีเมล|ตำแหน่ง|ภาคส่วน|อำเภอ$)", heading):  # a numbered question of an online form
        heading = heading.lstrip("0123456789")
    return next((field for field, pattern in _HEADINGS.items() if re.fullmatch(pattern, heading)), None)


def _general_field_of(heading: str) -> str | None:
    return "name" if _GENERAL_NAME.fullmatch(heading) else _field_of(heading)


def _is_enough(fields: Collection[str]) -> bool:
    return "name" in fields or "position" in fields


def _is_numbered(row: SheetRow) -> bool:
    return any(format_cell_value(value).strip(" .").isdecimal() for value in row.values[:2])


def _detect_tables(sheet: Sheet) -> list[SheetTable]:
    """Find the tables of a sheet.

    A general heading such as รายชื่อ ("names") marks the organisations only if no other column does, and if its column
    does not list people.
    """
    tables = _tables(sheet, _field_of)
    general = [table for table in _tables(sheet, _general_field_of) if not _lists_people(table)]
    if tables and general and general[0].header_rows[-1] >= tables[0].header_rows[-1]:
        return tables
    return general or tables


def _tables(sheet: Sheet, field_of: FieldOf) -> list[SheetTable]:
    """Find a sheet's tables by their headings.

    A group heading such as ส่วนราชการ looks like a column heading, so only the first lone heading starts a table.
    """
    tables = find_tables(sheet, field_of, lambda fields: _is_enough(fields) and len(fields) > 1, _is_numbered)
    if tables:
        return tables
    lone_headings = (table.header_rows for table in find_tables(sheet, field_of, _is_enough, _is_numbered)[:1])
    return [table_below(sheet, field_of, range(rows[0], rows[-1] + 1)) for rows in lone_headings]


def _lists_people(table: SheetTable) -> bool:
    names = [
        format_cell_value(cell)
        for index in table.columns_with_field("name")
        for row in table.rows
        for cell in row.values[index : index + 1]
        if cell
    ]
    return 2 * sum(bool(title and " " in rest) for title, rest in map(split_title, names)) > len(names)


TABLE_KIND: Final = TableKind(
    field_of=_field_of,
    is_enough=_is_enough,
    detect=_detect_tables,
    fields=tuple(_HEADINGS),
    required_field="name",
    single_fields=[field for field in _HEADINGS if field not in ("number", "name", "phone")],
)
