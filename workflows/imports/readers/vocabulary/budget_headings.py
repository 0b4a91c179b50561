"""Maps the column headings of imported budget files to fields (the meanings of the columns).

The headings are in Thai, or as used in the public extracts of the budget documents.
"""

from __future__ import annotations

from collections.abc import Collection
from typing import Final

from saanphaen.workflows.core.typed_values.numbers import MONEY_UNIT, PLAIN_UNIT_WORD
from saanphaen.workflows.imports.readers.budget_names import category_of
from saanphaen.workflows.imports.readers.figures import (
    COMMON_HEADING_PATTERNS,
    OF_PROVINCE,
    REMARK,
    ROW_NUMBER,
    YEAR,
    field_finder,
)
from saanphaen.workflows.imports.readers.owners.names import BUDGET_UNIT_HEADING
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind
from saanphaen.workflows.imports.readers.sheets import OpenedFile, Sheet, SheetRow, format_cell_value
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, SheetTable, find_tables, plain_heading
from saanphaen.workflows.imports.readers.values.amounts import read_number

TEXT = "text"
PROJECT = "project"
CATEGORY = "category"
CODE = "code"
MONEY = "money"
# The province or cluster that receives the budget.
UNIT = "budget_unit"
# The office that carries out the work.
OFFICE = "unit"
# A column with the amounts of one expense category.
CATEGORY_MONEY = "category_money"
_OTHER_MONEY: Final = "other_money"
_MONEY: Final = (
    "งบประมาณ|งบ|วงเงิน|จำนวนเงิน|ยอดเงิน|ยอด|เป็นเงิน|เงิน|จัดสรร|ร่าง|พรบ|พระราชบัญญัติ|รวม|amount|budget|total|allotment"
)
_MONEY_QUALIFIERS: Final = (
    r"ที่|ได้รับ|การ|ตาม|ตั้ง|อนุมัติ|รายจ่าย|ประจำ|ปี|พศ|fy|\d|ทั้งสิ้น|สุทธิ|หลังโอน|เปลี่ยนแปลง"
    f"|หน่วย|ฯ|{PLAIN_UNIT_WORD}"
)
_MONEY_WORDS: Final = rf"(?:{_MONEY}|{_MONEY_QUALIFIERS})*+"
_HEADING_PATTERNS: Final = (
    *(
        field_and_pattern
        for field_and_pattern in COMMON_HEADING_PATTERNS
        if field_and_pattern[0] in (ROW_NUMBER, YEAR, REMARK, OF_PROVINCE)
    ),
    (YEAR, r"fy|budgetyear"),
    (UNIT, rf"{BUDGET_UNIT_HEADING}|(?:จังหวัด(?:และ)?)?กลุ่มจังหวัด(?:จังหวัด)?"),
    (OFFICE, r"(?:ชื่อ)?หน่วยงาน|หน่วย(?:งาน)?(?:ที่)?(?:ดำเนิน(?:การ|งาน)|รับผิดชอบ|เบิกจ่าย)|ส่วนราชการ|กรม|agency"),
    (CODE, r"รหัส(?:งบประมาณ|งบ|รายการ|โครงการ|กิจกรรม)?|(?:budget)?code"),
    (CATEGORY, r"(?:หมวด|ประเภท)(?:งบ|งบประมาณ)?(?:รายจ่าย)?|งบรายจ่าย|category(?:lv1)?"),
    (PROJECT, r"(?:ชื่อ)?(?:แผนงาน)?(?:ผลผลิต|โครงการ)+(?:หลัก)?|project(?:name)?|output"),
    (
        TEXT,
        r"(?:ชื่อ|แผนงาน|ผลผลิต|โครงการ|กิจกรรม|งบรายจ่าย|หมวด|และ|รายการ|รายละเอียด)*(?:รายการ|กิจกรรม)(?:หลัก|ย่อย|งบประมาณ)?",
    ),
    (TEXT, r"รายละเอียด|รายการโครงการ|ชื่อรหัสงบประมาณ|(?:item)?description|(?:line)?item|text|activity"),
    (_OTHER_MONEY, r".{0,20}(?:คำขอ|เสนอขอ|ที่ขอ|เบิกจ่าย|การใช้จ่าย|คงเหลือ|ผูกพัน|ปรับลด|ปรับเพิ่ม).{0,24}"),
    (MONEY, rf"(?=.*(?:{_MONEY})){_MONEY_WORDS}|จำนวน{MONEY_UNIT}"),
)
_match_heading: Final = field_finder(_HEADING_PATTERNS)
# Plausible years in the Common Era and in the Buddhist Era.
_YEARS: Final = (range(2_000, 2_100), range(2_540, 2_640))
_TOP_ROWS: Final = 10


def field_of(heading: str) -> str | None:
    """Return the meaning of a plain heading. Requests, payments and commitments are not the budget."""
    field = CATEGORY_MONEY if category_of(heading) else _match_heading(heading)
    return None if field == _OTHER_MONEY else field


def is_other_money(heading: str) -> bool:
    """Return whether a heading refers to requests, payments or commitments."""
    return _match_heading(plain_heading(heading)) == _OTHER_MONEY


def is_money(field: str | None) -> bool:
    """Return whether a column holds amounts."""
    return field in (MONEY, CATEGORY_MONEY) or (field or "").startswith(YEAR_FIELD_PREFIX)


def is_budget_extract(opened: OpenedFile) -> bool:
    """Return whether a file lists lines by budget unit and expense category, which no project list does."""
    rows = (row for sheet in opened.sheets for row in sheet.rows[:_TOP_ROWS])
    fields = ({field_of(plain_heading(format_cell_value(value)[:60])) for value in row.values} for row in rows)
    return any({UNIT, CATEGORY, TEXT, MONEY} <= row_fields for row_fields in fields)


def _is_enough(fields: Collection[str]) -> bool:
    return (TEXT in fields or PROJECT in fields) and any(map(is_money, fields))


def is_budget_row(row: SheetRow) -> bool:
    """Return whether a row is data, because it has a figure other than a year or only a category name."""
    values = [value for value in row.values if value is not None]
    numbers = (int(number) for value in values if (number := read_number(value)) is not None)
    is_category = len(values) == 1 and category_of(format_cell_value(values[0])) is not None
    return is_category or any(all(number not in years for years in _YEARS) for number in numbers)


def _detect(sheet: Sheet) -> list[SheetTable]:
    return find_tables(sheet, field_of, _is_enough, is_budget_row)


TABLE_KIND: Final = TableKind(
    field_of=field_of,
    is_enough=_is_enough,
    detect=_detect,
    fields=(TEXT, MONEY, PROJECT, CATEGORY, CODE, UNIT, OFFICE, YEAR, ROW_NUMBER),
    required_field=TEXT,
    single_fields=(CATEGORY, OFFICE, YEAR),
    ignored_field=REMARK,
    text_fields=(PROJECT,),
)
