"""The headings and outcomes of screening lists, as people write them."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import replace
from typing import Final

from workflows.budget.action_plans.screening.results import UNSUPPORTED, Y1, Y2
from workflows.imports.readers.pipeline.layouts import TableKind
from workflows.imports.readers.sheets import Row, Sheet, shown
from workflows.imports.readers.tables import Column, Table, find_tables, plain_heading

OUTCOME_COLUMNS: Final = {"funded": Y1, "reserve": Y2, "unsupported": UNSUPPORTED}
_NO: Final = "ไม่(?:เห็นควร|ควร|ได้รับ|ให้)?(?:การ)?(?:สนับสนุน|ผ่าน|เห็นชอบ|อนุมัติ|จัดสรร)|เห็นควรไม่|unsupported|notsupported"
_HEADINGS: Final = {
    "mark": r"^(?:รหัสอ้างอิง|reference)",
    "remark": r"^(?:เหตุผล|หมายเหตุ|ความเห็น|ข้อสังเกต|reason|remark|note|comment)",
    "result": r"y1.*y2(?!.*บาท)|^(?:ผล(?:การ)?(?:พิจารณา|กลั่นกรอง)?|มติ|สถานะ|(?:screening)?result|outcome)$",
    "funded": r"^(?!.*y2).*(?:y1|ภายในกรอบ)",
    "reserve": r"^(?!.*y1).*(?:y2|เกินกรอบ)|^(?:โครงการ)?สำรอง(?:บาท)?$",
    "unsupported": rf"^(?:วงเงิน|งบประมาณ)?(?:ที่)?(?:{_NO}|ปรับลด)",
    "requested": r"^(?:วงเงิน|งบ|จำนวนเงิน|คำขอ|เสนอขอ|ขอรับ)(?:(?<=ขอ)|(?<=ขอรับ)|.*(?:ขอ(?!ง)|เสนอ))|^(?:amount)?request",
    "supported": r"^(?:วงเงิน|งบ|จำนวนเงิน|เห็นควร|ได้รับ).*(?:สนับสนุน|อนุมัติ|เห็นชอบ|ได้รับ|จัดสรร|ผ่าน)"
    r"|^(?:amount)?(?:supp|approv)",
    "money": r"^(?:วงเงิน|งบประมาณ|จำนวนเงิน|amount|budget)(?:ปี|พศ|\d|รวม|หน่วย|ล้าน|พัน|บาท|baht|thb|million)*$",
    "name": r"^(?:ชื่อ|รายชื่อ|แผนงาน)*(?:โครงการ|รายการ)(?:และ)?(?:กิจกรรม(?:หลัก)?)?$|^project(?:name|activity)?$",
    "activity": r"^(?:ชื่อ)?กิจกรรม(?:หลัก|ย่อย|สำคัญ)?$|^activity(?:name)?$",
    "number": r"^(?:ลำดับ(?:ที่|ความสำคัญ)?|ที่|no|rank)$",
    "province": r"^(?:จังหวัด(?:กลุ่มจังหวัด)?|province)$",
}
_OUTCOMES: Final = {
    Y1: r"y1(?!\d)|ในกรอบ",
    Y2: r"y2(?!\d)|(?<!ไม่)เกินกรอบ|^(?:บัญชี|โครงการ|เห็นควร|สนับสนุน|เป็น)*สำรอง$|^reserve$",
    UNSUPPORTED: rf"{_NO}|^(?:n|no|ตัด|ตัดออก)$",
}
_GENERAL: Final = ("money", "supported", "result")


def outcome_in(text: str) -> str:
    """Return the one outcome that a text names, or an empty string."""
    plain = plain_heading(text)
    found = [outcome for outcome, pattern in _OUTCOMES.items() if re.search(pattern, plain)]
    return found[0] if len(found) == 1 and (found[0] == UNSUPPORTED or "ไม่" not in plain) else ""


def _field_of(heading: str) -> str | None:
    if re.match(r"รวม.*y1.*y2", heading):
        return "money"
    return next((field for field, pattern in _HEADINGS.items() if re.search(pattern, heading)), None)


def _is_enough(fields: Collection[str]) -> bool:
    return not {"name", "activity"}.isdisjoint(fields) and not {*_GENERAL, *OUTCOME_COLUMNS}.isdisjoint(fields)


def _is_record(row: Row) -> bool:
    """Tell records from headings, because `Y1` can be either."""
    texts = [shown(value) for value in row.values if value is not None]
    if any(re.fullmatch(r"[\d,. ]+", text) for text in texts):
        return True
    fields = [_field_of(plain_heading(text)) for text in texts]
    return sum(one in OUTCOME_COLUMNS for one in fields) == 1 and {"name", "activity"}.isdisjoint(fields)


def _refined(column: Column) -> Column:
    """Give a budget column below a heading such as `Y1` the meaning of that heading."""
    above = (_field_of(plain_heading(text)) for text in column.levels[:-1])
    specific = next((one for one in above if one in (*OUTCOME_COLUMNS, "requested")), None)
    if specific and column.field in _GENERAL:
        return replace(column, field=specific)
    is_count = specific and re.fullmatch("(?:จำนวน)?(?:โครงการ|กิจกรรม)?", plain_heading(column.levels[-1]))
    return replace(column, field=None) if is_count else column


def _detect(sheet: Sheet) -> list[Table]:
    tables = find_tables(sheet, _field_of, _is_enough, _is_record)
    return [replace(table, columns=[_refined(column) for column in table.columns]) for table in tables]


KIND: Final = TableKind(field_of=_field_of, is_enough=_is_enough, detect=_detect, fields=(*_HEADINGS,), required="name")
