"""Recognises the tables and columns of a stakeholder list."""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import Final

from workflows.lists.reading.layouts import TableKind
from workflows.lists.sheets import Row, Sheet, shown
from workflows.lists.tables import FieldOf, Table, find_tables, table_below
from workflows.lists.values.name_titles import split_title

_BODY: Final = (
    "(?:หน่วยงาน|องค์กร|ส่วนราชการ|อปท|องค์กรปกครองส่วนท้องถิ่น|ภาคี|ผู้มีส่วนได้(?:ส่วน)?เสีย|ผู้รับเชิญ|สังกัด"
    "|สถานประกอบการ|บริษัท|สมาคม|มูลนิธิ|ชมรม|เครือข่าย|สหกรณ์|วิสาหกิจชุมชน|สถานศึกษา)"
)
_HEADINGS: Final = {
    "number": "(?:ลำดับ)?ที่|ลำดับ|no",
    "name": f"(?:(?:ราย)?ชื่อ)?(?:กลุ่ม)?{_BODY}(?:{_BODY}|หรือ|และ|กลุ่ม|ผู้แทน|ที่เชิญ)*|ชื่อกลุ่ม|organi[sz]ation(?:name)?",
    "position": f"ตำแหน่ง{_BODY}*|{_BODY}ตำแหน่ง|position",
    "sector": "ภาค(?:ส่วน)?|(?:ประเภท|กลุ่ม)ภาคส่วน|sector",
    "kind": f"ประเภท(?:{_BODY}|กลุ่ม)*|กลุ่ม(?:เป้าหมาย)?|ด้าน|kind(?:oforganisation)?|type",
    "district": "(?:เขต|พื้นที่)?อำเภอ(?:เขต|ที่ตั้ง)?|พื้นที่|district",
    "address": "ที่อยู่|(?:สถาน)?ที่ตั้ง|address",
    "contact": "(?:ชื่อ)?(?:ผู้ประสาน(?:งาน)?|ผู้ติดต่อ|ผู้แทน|ผู้บริหาร|ประธาน)|ชื่อ(?:นาม)?สกุล(?:ผู้.*)?|contact(?:person)?",
    "phone": r"(?:เบอร์|หมายเลข|โทร(?!สาร|คม)|มือถือ|ช่องทาง(?:การ)?ติดต่อ|(?:tele)?phone|tel$)(?!โทรสาร|บัตร|ประจำตัว)\D*",
    "email": "(?:ที่อยู่)?อีเมล(?:ล?์)?(?:email|หน่วยงาน|ติดต่อ|ผู้ประสานงาน)?|email(?:address)?|ไปรษณีย์อิเล็กทรอนิกส์",
}
_GENERAL_NAME: Final = re.compile("(?:บัญชี)?(?:ราย)?(?:ชื่อ|นาม)(?:ผู้(?:เข้า(?:ร่วม)?(?:ประชุม)?|ได้รับเชิญ)|ที่เชิญ)?|names?")


def _field_of(heading: str) -> str | None:
    if re.match(r"\d+(?:ชื่อ|เบอร์|อีเมล|ตำแหน่ง|ภาคส่วน|อำเภอ$)", heading):  # a numbered question of an online form
        heading = heading.lstrip("0123456789")
    return next((field for field, words in _HEADINGS.items() if re.fullmatch(words, heading)), None)


def _general_field_of(heading: str) -> str | None:
    return "name" if _GENERAL_NAME.fullmatch(heading) else _field_of(heading)


def _is_enough(fields: Collection[str]) -> bool:
    return "name" in fields or "position" in fields


def _is_numbered(row: Row) -> bool:
    return any(shown(value).strip(" .").isdecimal() for value in row.values[:2])


def _detect(sheet: Sheet) -> list[Table]:
    """Find the tables. รายชื่อ heads the organisations only if no other column does and it does not list people."""
    tables = _tables(sheet, _field_of)
    general = [one for one in _tables(sheet, _general_field_of) if not _lists_people(one)]
    if tables and general and general[0].header_rows[-1] >= tables[0].header_rows[-1]:
        return tables
    return general or tables


def _tables(sheet: Sheet, field_of: FieldOf) -> list[Table]:
    """A group heading such as ส่วนราชการ also names a column, so only the first lone one counts."""
    tables = find_tables(sheet, field_of, lambda fields: _is_enough(fields) and len(fields) > 1, _is_numbered)
    if tables:
        return tables
    alone = (one.header_rows for one in find_tables(sheet, field_of, _is_enough, _is_numbered)[:1])
    return [table_below(sheet, field_of, range(rows[0], rows[-1] + 1)) for rows in alone]


def _lists_people(table: Table) -> bool:
    names = [
        shown(one) for at in table.of_field("name") for row in table.rows for one in row.values[at : at + 1] if one
    ]
    return 2 * sum(bool(title and " " in rest) for title, rest in map(split_title, names)) > len(names)


TABLE_KIND: Final = TableKind(
    field_of=_field_of, is_enough=_is_enough, detect=_detect, fields=tuple(_HEADINGS), required="name"
)
