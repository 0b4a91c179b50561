"""The headings of lists of staff, and what a column holds where there are none."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import Final

from workflows.imports.readers.cells.ticks import are_marks
from workflows.imports.readers.sheets import Row, Sheet, Value, shown
from workflows.imports.readers.tables import Column, Table, plain_heading
from workflows.imports.readers.values.dates import read_cell
from workflows.imports.readers.values.emails import find_addresses
from workflows.imports.readers.values.name_titles import split_title
from workflows.imports.readers.values.office_headings import is_office
from workflows.imports.readers.values.periods import is_open

NAME, FIRST, LAST, TITLE = "name", "first", "last", "title"
NAME_POSITION, POSITION, LEVEL, POSITION_UNIT, UNIT = "name_position", "position", "level", "position_unit", "unit"
GROUP = "group"  # within an office, which may stand in a column of its own
EMAIL, START, END, PERIOD, NUMBER = "email", "from", "to", "period", "number"
TOLD_AS: Final = {
    **dict.fromkeys((FIRST, LAST, NAME_POSITION), NAME),
    **dict.fromkeys((LEVEL, POSITION_UNIT), POSITION),
    GROUP: UNIT,
    PERIOD: START,
}
"""Of which field of a line findings about the other columns tell."""
REASON_HEADINGS: Final = {"th": "เหตุที่ยังไม่ได้นำเข้า", "en": "Why it was not taken"}
"""The last heading in a workbook of rejected rows, by language. It identifies that workbook when it is uploaded."""
HEADINGS: Final = {
    NAME: "ชื่อ - สกุล",
    FIRST: "ชื่อตัว",
    LAST: "นามสกุล",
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
"""For lines that are given back, where the heading of their file would not tell the field by itself."""
TICKED: Final = {"position_tick": POSITION, "unit_tick": UNIT}
"""Tick columns, each with the field for which its heading is a value."""
FIELDS: Final = (*HEADINGS, *TICKED)
POST: Final = re.compile(
    "นัก|หัวหน้า|ผู้|รอง|รักษา|ปฏิบัติหน้าที่|เจ้า|นาย|ปลัด|(?:อนุ)?กรรมการ|เลขา|ประธาน|ที่ปรึกษา|พนักงาน|นิติกร|วิศวกร|คณะทำงาน|สมาชิก"
)
"""How the names of positions begin."""
_OTHER: Final = "other"

_WORDS: Final = (  # the first that fits tells; headings come without spaces and signs
    (_OTHER, r"เลขที่ตำแหน่ง|ตำแหน่งเลขที่|ประเภท|เกิด|เงินเดือน|วุฒิ|หมายเหตุ|เกษียณ|อายุ|โทรสาร|ชื่อเล่น|ชื่อผู้ใช้"),
    (_OTHER, r"birth|salary|remark|note|username"),
    (NUMBER, r"^(?:ลำดับ(?:ที่)?|ที่|เลขที่|no|n)$"),
    (EMAIL, r"อีเมล|อีเมล์|mail|ไปรษณีย์อิเล็ก|จดหมายอิเล็ก"),
    (NAME_POSITION, r"^ชื่อ.*สกุล.*(?:และ)?ตำแหน่ง|^name.*position"),
    (POSITION_UNIT, r"^ตำแหน่ง.*(?:สังกัด|หน่วยงาน|ส่วนราชการ)"),
    (TITLE, r"^คำนำ(?:หน้า)?|^ชื่อ(?:นาม)?สกุลคำนำ|^(?:ยศ|title|prefix)"),
    (LAST, r"^(?:(?:ชื่อ(?:นาม)?สกุล)?(?:นาม)?สกุล|lastname|surname|familyname)$"),
    (FIRST, r"^(?:ชื่อตัว|ชื่อจริง|firstname|givenname)$"),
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
_KNOWN: Final = tuple((field, re.compile(words)) for field, words in _WORDS)
_TWO_NAMES: Final = re.compile(r"[ก-๙a-z]+\s+[ก-๙a-z]", re.IGNORECASE)
_TRIED: Final = 200  # rows by which columns without headings are known
_MOST_OF: Final = 0.5


def field_of(heading: str) -> str | None:
    """Return what a column of staff holds by its plain heading."""
    field = next((field for field, words in _KNOWN if words.search(heading)), None)
    return None if field == _OTHER else field


def is_enough(fields: Collection[str]) -> bool:
    """Tell whether headings are those of a list of staff: they name people, and something of them."""
    return bool({NAME, NAME_POSITION, FIRST} & set(fields)) and len(set(fields)) > 1


def is_person(row: Row) -> bool:
    """Tell whether a row is somebody's, though `ผู้ประสานงาน` and `สำนักงาน…` in it read like headings."""
    texts = [text for value in row.values if (text := shown(value).strip())]
    names = (name for title, name in map(split_title, texts) if title)
    if any(_TWO_NAMES.match(name) for name in names) or any(map(find_addresses, texts)):
        return True
    return len(texts) > 1 and texts[0].rstrip(".").isdecimal() and any(map(str.isalpha, texts[1]))


def with_inferred_columns(table: Table) -> Table:
    """Refine the meaning of a table's columns by their neighbours and their cells."""
    table = _with_ticks(table)
    columns = {column.at: column for column in table.columns}
    named = table.of_field(NAME)
    fields: dict[int, str | None] = {}
    if len(named) > 1 and plain_heading(columns[named[0]].heading) == "ชื่อ":  # what is called ชื่อสกุล beside it
        fields = {**dict.fromkeys(named), named[0]: FIRST, named[1]: LAST}
    if not table.of_field(EMAIL):  # such as "ช่องทางติดต่อ"
        taken = {column.at for column in table.columns if column.field} | set(table.sheet.hidden_columns)
        found = _fields_of(table.rows[:_TRIED])
        fields |= {at: EMAIL for at, field in found.items() if field == EMAIL and at not in taken}
    columns |= {at: replace(columns.get(at, Column(at, "", None)), field=field) for at, field in fields.items()}
    return replace(table, columns=[columns[at] for at in sorted(columns)])


def _with_ticks(table: Table) -> Table:
    """Find the tick columns of positions and offices. Their headings can be in a row below the others."""
    if not table.rows or not table.header_rows:
        return table
    first = table.rows[0]
    below = (
        {} if is_person(first) else {at: text for at, one in enumerate(first.values) if (text := shown(one).strip())}
    )
    own = {one.at: one.levels[-1] for one in table.columns if one.levels}
    for options, skipped in ((below, 1), (own, 0)):
        rows, ticks = table.rows[skipped:_TRIED], {}
        has_marks = False
        for at, option in options.items():
            field = "position_tick" if POST.match(option) else "unit_tick" if is_office(option) else None
            texts = [shown(row.values[at]).strip() for row in rows if at < len(row.values)] if field else []
            if field and option not in HEADINGS.values() and are_marks(texts):
                ticks[at] = Column(at, option, field, is_hidden=at in table.sheet.hidden_columns, levels=(option,))
                has_marks |= any(texts)
        if has_marks and len(ticks) > 1:
            columns = [*(one for one in table.columns if one.at not in ticks), *ticks.values()]
            header_rows = [*table.header_rows, *[first.number] * skipped]
            return replace(table, columns=columns, rows=table.rows[skipped:], header_rows=header_rows)
    return table


def by_content(sheet: Sheet) -> Table | None:
    """Return a list without headings: people are known by their titles, the other columns by what they hold."""
    fields: dict[int, str] = {}
    for at, field in _fields_of(sheet.rows[:_TRIED]).items():
        if at not in sheet.hidden_columns and (field not in fields.values() or field == START):
            fields[at] = END if field == START and START in fields.values() else field
    if NAME not in fields.values() or len(fields) < len((NAME, POSITION)):
        return None
    return Table(sheet=sheet, columns=[Column(at, "", field) for at, field in fields.items()], rows=sheet.rows)


def _fields_of(rows: Sequence[Row]) -> dict[int, str]:
    """Return what columns hold by what stands in them."""
    width = max((len(row.values) for row in rows), default=0)
    columns = ((at, [row.values[at] for row in rows if at < len(row.values)]) for at in range(width))
    return {at: field for at, values in columns if (field := _field_of(values)) is not None}


def _field_of(values: Sequence[Value]) -> str | None:
    values = [value for value in values if not is_open(value)]
    tests = (
        (EMAIL, lambda value: bool(find_addresses(shown(value)))),
        (NAME, lambda value: split_title(shown(value))[0] is not None),
        (START, lambda value: isinstance(value, dt.date) or (isinstance(value, str) and read_cell(value) is not None)),
        (UNIT, lambda value: is_office(shown(value))),
        (POSITION, lambda value: isinstance(value, str) and any(char.isalpha() for char in value)),
    )
    return next((field for field, fits in tests if values and sum(map(fits, values)) > _MOST_OF * len(values)), None)
