"""Recognises the columns of a staff list by their headings or, without headings, by their content.

A field is the meaning of a column, such as `NAME`. In a tick column, the heading is itself a position or an office, and
a mark in a row selects it. `SheetColumn.at` is the index of a column.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.core.typed_values.email_lists import mentions_address
from saanphaen.workflows.imports.readers.cells.ticks import are_marks
from saanphaen.workflows.imports.readers.sheets import Sheet, SheetRow, Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable, plain_heading
from saanphaen.workflows.imports.readers.values.dates import read_date_cell
from saanphaen.workflows.imports.readers.values.office_headings import is_office
from saanphaen.workflows.imports.readers.values.periods import is_open_ended

NAME = "name"
FIRST_NAME = "first"
LAST_NAME = "last"
TITLE = "title"
NAME_POSITION = "name_position"
POSITION = "position"
LEVEL = "level"
POSITION_UNIT = "position_unit"
UNIT = "unit"
GROUP = "group"  # a group within an office; the office may have its own column
EMAIL = "email"
START = "from"
END = "to"
PERIOD = "period"
NUMBER = "number"
REPORTED_AS: Final = {
    **dict.fromkeys((FIRST_NAME, LAST_NAME, NAME_POSITION), NAME),
    **dict.fromkeys((LEVEL, POSITION_UNIT), POSITION),
    GROUP: UNIT,
    PERIOD: START,
}
"""The field of a line under which findings about each of the other columns are reported."""
REASON_HEADINGS: Final = {"th": "เหตุที่ยังไม่ได้นำเข้า", "en": "Why it was not taken"}
"""The last heading in a workbook of rejected rows, by language. It identifies that workbook when it is uploaded."""
HEADINGS: Final = {
    NAME: "ชื่อ - สกุล",
    FIRST_NAME: "ชื่อตัว",
    LAST_NAME: "นามสกุล",
    TITLE: "คำนำหน้า",
    NAME_POSITION: "ชื่อ - สกุล / ตำแหน่ง",
    POSITION: "ตำแหน่ง",
    LEVEL: "ระดับ",
    POSITION_UNIT: "ตำแหน่ง / หน่วยงาน",
    UNIT: "หน่วยงาน",
    GROUP: "กลุ่มงาน",
    EMAIL: "อีเมล",
    START: "ตั้งแต่",
    END: "ถึง",
    PERIOD: "ระยะเวลา",
    NUMBER: "ลำดับ",
}
"""Headings for the workbook of rejected rows, used where the original heading does not identify the field."""
TICKED: Final = {"position_tick": POSITION, "unit_tick": UNIT}
"""Tick columns, each with the field for which its heading is a value."""
FIELDS: Final = (*HEADINGS, *TICKED)
JOB_TITLE_START: Final = re.compile(
    "นัก|หัวหน้า|ผู้|รอง|รักษา|ปฏิบัติหน้าที่|เจ้า|นาย|ปลัด|(?:อนุ)?กรรมการ|เลขา|ประธาน|ที่ปรึกษา|พนักงาน|นิติกร|วิศวกร|คณะทำงาน|สมาชิก"
)
"""Matches the start of a job title."""
# Marks headings that must be ignored although a later rule might match them.
_OTHER: Final = "other"

_HEADING_RULES: Final = (  # The first match wins. Headings are compared without spaces and punctuation.
    (_OTHER, r"เลขที่ตำแหน่ง|ตำแหน่งเลขที่|ประเภท|เกิด|เงินเดือน|วุฒิ|หมายเหตุ|เกษียณ|อายุ|โทรสาร|ชื่อเล่น|ชื่อผู้ใช้"),
    (_OTHER, r"birth|salary|remark|note|username"),
    (NUMBER, r"^(?:ลำดับ(?:ที่)?|ที่|เลขที่|no|n)$"),
    (EMAIL, r"อีเมล|อีเมล์|mail|ไปรษณีย์อิเล็ก|จดหมายอิเล็ก"),
    (NAME_POSITION, r"^ชื่อ.*สกุล.*(?:และ)?ตำแหน่ง|^name.*position"),
    (POSITION_UNIT, r"^ตำแหน่ง.*(?:สังกัด|หน่วยงาน|ส่วนราชการ)"),
    (TITLE, r"^คำนำ(?:หน้า)?|^ชื่อ(?:นาม)?สกุลคำนำ|^(?:ยศ|title|prefix)"),
    (LAST_NAME, r"^(?:(?:ชื่อ(?:นาม)?สกุล)?(?:นาม)?สกุล|lastname|surname|familyname)$"),
    (FIRST_NAME, r"^(?:ชื่อตัว|ชื่อจริง|firstname|givenname)$"),
    (PERIOD, r"^(?:ระยะเวลา|ช่วงเวลา|ช่วงวันที่|วาระ|period|term)|ดำรงตำแหน่งระหว่าง|ตั้งแต่.*ถึง"),
    (END, r"^(?:จน)?ถึง|^(?:วัน|วันที่)?(?:สิ้นสุด|พ้น|ครบวาระ|หมดวาระ)|^(?:to|until|end(?:date)?)$"),
    (START, r"ตั้งแต่|^(?:from|since|start(?:date)?)$"),
    (START, r"^(?:วัน|วันที่|วันเดือนปีที่|เมื่อ)?(?:เริ่ม|ดำรงตำแหน่ง|เข้ารับ|รับตำแหน่ง|มาดำรง|แต่งตั้ง|มีผล)"),
    (LEVEL, r"^ระดับ(?:ตำแหน่ง)?$|^level$"),
    (NAME, r"ชื่อ.*สกุล|^ชื่อ(?:ผู้|เจ้าหน้าที่|ข้าราชการ|บุคลากร|พนักงาน|$)|^รายชื่อ|^ผู้(?:ดำรงตำแหน่ง|ประสานงาน|แทน)|^(?:full)?name"),
    (POSITION, r"^(?:ชื่อ)?ตำแหน่ง|position|jobtitle|^job$"),
    (UNIT, r"หน่วยงาน|สังกัด|ส่วนราชการ|^สำนัก|^กอง"),
    (GROUP, r"^กลุ่ม|^ฝ่าย|^งาน$"),
    (UNIT, r"^(?:unit|office|department|agency|organi[sz]ation|division)"),
)
_HEADING_PATTERNS: Final = tuple((field, re.compile(pattern)) for field, pattern in _HEADING_RULES)
_TWO_NAMES: Final = re.compile(r"[ก-๙a-z]+\s+[ก-๙a-z]", re.IGNORECASE)
_SAMPLE_ROWS: Final = 200  # rows that are examined to infer a column's field
_MAJORITY: Final = 0.5


def field_of(heading: str) -> str | None:
    """Return the field that a normalised heading names, or None."""
    field = next((field for field, pattern in _HEADING_PATTERNS if pattern.search(heading)), None)
    return None if field == _OTHER else field


def has_required_fields(fields: Collection[str]) -> bool:
    """Return whether these fields make a staff list, which needs a name and at least one other field."""
    return bool({NAME, NAME_POSITION, FIRST_NAME} & set(fields)) and len(set(fields)) > 1


def is_person(row: SheetRow) -> bool:
    """Return whether a row describes a person, even if `ผู้ประสานงาน` or `สำนักงาน…` in it look like headings."""
    texts = [text for value in row.values if (text := format_cell_value(value).strip())]
    names = (name for title, name in map(split_title, texts) if title)
    if any(_TWO_NAMES.match(name) for name in names) or any(map(mentions_address, texts)):
        return True
    return len(texts) > 1 and texts[0].rstrip(".").isdecimal() and any(map(str.isalpha, texts[1]))


def with_inferred_columns(table: SheetTable) -> SheetTable:
    """Refine the meaning of a table's columns by their neighbours and their cells."""
    table = _with_ticks(table)
    columns = {column.at: column for column in table.columns}
    name_columns = table.columns_with_field(NAME)
    fields: dict[int, str | None] = {}
    # Next to ชื่อ, ชื่อสกุล is the surname.
    if len(name_columns) > 1 and plain_heading(columns[name_columns[0]].heading) == "ชื่อ":
        fields = {**dict.fromkeys(name_columns), name_columns[0]: FIRST_NAME, name_columns[1]: LAST_NAME}
    if not table.columns_with_field(EMAIL):  # such as "ช่องทางติดต่อ"
        unavailable = {column.at for column in table.columns if column.field} | set(table.sheet.hidden_columns)
        inferred = _infer_fields(table.rows[:_SAMPLE_ROWS])
        fields |= {index: EMAIL for index, field in inferred.items() if field == EMAIL and index not in unavailable}
    columns |= {
        index: replace(columns.get(index, SheetColumn(index, "", None)), field=field) for index, field in fields.items()
    }
    return replace(table, columns=[columns[index] for index in sorted(columns)])


def _with_ticks(table: SheetTable) -> SheetTable:
    """Find the tick columns of positions and offices. Their headings can be in a row below the others."""
    if not table.rows or not table.header_rows:
        return table
    first_row = table.rows[0]
    labels_below = (
        {}
        if is_person(first_row)
        else {index: text for index, cell in enumerate(first_row.values) if (text := format_cell_value(cell).strip())}
    )
    heading_labels = {column.at: column.levels[-1] for column in table.columns if column.levels}
    for labels, extra_header_rows in ((labels_below, 1), (heading_labels, 0)):
        rows = table.rows[extra_header_rows:_SAMPLE_ROWS]
        ticks = {}
        has_marks = False
        for index, option in labels.items():
            field: str | None = None
            if JOB_TITLE_START.match(option):
                field = "position_tick"
            elif is_office(option):
                field = "unit_tick"
            texts = (
                [format_cell_value(row.values[index]).strip() for row in rows if index < len(row.values)]
                if field
                else []
            )
            if field and option not in HEADINGS.values() and are_marks(texts):
                ticks[index] = SheetColumn(
                    index, option, field, is_hidden=index in table.sheet.hidden_columns, levels=(option,)
                )
                has_marks |= any(texts)
        if has_marks and len(ticks) > 1:
            columns = [*(column for column in table.columns if column.at not in ticks), *ticks.values()]
            header_rows = [*table.header_rows, first_row.number] if extra_header_rows else [*table.header_rows]
            return replace(table, columns=columns, rows=table.rows[extra_header_rows:], header_rows=header_rows)
    return table


def table_from_content(sheet: Sheet) -> SheetTable | None:
    """Return the table of a list without headings. Personal titles identify the names, and content the rest."""
    fields: dict[int, str] = {}
    for index, field in _infer_fields(sheet.rows[:_SAMPLE_ROWS]).items():
        if index not in sheet.hidden_columns and (field not in fields.values() or field == START):
            # Of two date columns, the first is the start and the second is the end.
            fields[index] = END if field == START and START in fields.values() else field
    if NAME not in fields.values() or len(fields) < len((NAME, POSITION)):
        return None
    return SheetTable(
        sheet=sheet, columns=[SheetColumn(index, "", field) for index, field in fields.items()], rows=sheet.rows
    )


def _infer_fields(rows: Sequence[SheetRow]) -> dict[int, str]:
    """Return the field of each column, inferred from its cells."""
    width = max((len(row.values) for row in rows), default=0)
    columns = ((index, [row.values[index] for row in rows if index < len(row.values)]) for index in range(width))
    return {index: field for index, values in columns if (field := _infer_field(values)) is not None}


def _infer_field(values: Sequence[Value]) -> str | None:
    values = [value for value in values if not is_open_ended(value)]
    tests = (
        (EMAIL, lambda value: mentions_address(format_cell_value(value))),
        (NAME, lambda value: split_title(format_cell_value(value))[0] is not None),
        (
            START,
            lambda value: isinstance(value, dt.date) or (isinstance(value, str) and read_date_cell(value) is not None),
        ),
        (UNIT, lambda value: is_office(format_cell_value(value))),
        (POSITION, lambda value: isinstance(value, str) and any(char.isalpha() for char in value)),
    )
    return next((field for field, fits in tests if values and sum(map(fits, values)) > _MAJORITY * len(values)), None)
