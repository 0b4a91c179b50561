"""Recognises the column headings of offices' progress sheets and of GFMIS reports.

GFMIS is the government's accounting system. The patterns match Thai and English headings whose spaces and punctuation
have been removed.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import replace
from typing import Final

from saanphaen.workflows.core.typed_values.numbers import PLAIN_UNIT_WORD
from saanphaen.workflows.imports.readers.account.rules import AccountRules
from saanphaen.workflows.imports.readers.figures import (
    OF_DISTRICT,
    OF_PROVINCE,
    PLACE,
    REMARK,
    ROW_NUMBER,
    YEAR,
    field_finder,
)
from saanphaen.workflows.imports.readers.kinds.budget.progress.records import ProgressLine
from saanphaen.workflows.imports.readers.kinds.projects import headings as projects
from saanphaen.workflows.imports.readers.pipeline.layouts import TableKind
from saanphaen.workflows.imports.readers.sheets import Sheet, format_cell_value
from saanphaen.workflows.imports.readers.tables import (
    YEAR_FIELD_PREFIX,
    SheetColumn,
    SheetTable,
    find_tables,
    plain_heading,
    table_below,
)
from saanphaen.workflows.imports.readers.vocabulary.budget_headings import is_budget_row

ALLOTTED = "allotted"
PAID = "paid"
# Payments that another office made for the project.
ON_BEHALF = "on_behalf"
# The amount of a reserve (Y2) project.
STANDBY = "standby"
PROGRESS = "progress"
COMMITTED: Final = "committed"  # Includes the payments.
ORDERS: Final = "open_orders"  # Excludes the payments.
SATANG_PART: Final = "satang"  # The satang part of the amount in the column to the left.
MONEY: Final = (ALLOTTED, COMMITTED, ORDERS, PAID, ON_BEHALF, STANDBY)
# "unit" is the responsible office, and "mark" is the row's key in a sheet that this application prefilled.
TEXTS: Final = ("code", "name", "activity", "unit", "issue", "note", "category", "mark")
MARKS: Final = ("code", "rank", "result", "flagship")
OBSTACLES: Final = re.compile("ปัญหา|อุปสรรค|สาเหตุ|obstacle|problem", re.IGNORECASE)
# A column that resembles a figure but is not read, such as a target or a remaining balance.
_OTHER: Final = "other"
_PERCENT: Final = re.compile("ร้อยละ|%|เปอร์เซ็น|percent", re.IGNORECASE)
# Words for the progress of the work.
_WORK: Final = "(?:ความ)?(?:ก้าวหน้า|คืบหน้า|สำเร็จ)|ผลงาน|ผล(?:การ)?(?:ดำเนิน(?:งาน|การ)|ปฏิบัติงาน|ก่อสร้าง)"
# Optional words before the name of an amount, such as "total".
_SUM_OF: Final = "(?:ผล|การ|ยอด|รวม|จำนวน|วงเงิน|เงิน|งบประมาณ|งบ|มูลค่า|ที่|total|amount|cumulative)*"
_ORDER: Final = "(?:po|ใบสั่งซื้อ|ก่อหนี้|ผูกพัน)+"
PAID_AND_ORDERED: Final = f"(?:เบิกจ่าย(?:สะสม|แล้ว)?(?:รวม|และ)?{_ORDER}|{_ORDER}(?:รวม|และ)?เบิกจ่าย)"
# A unit in brackets that shows a count instead of money, such as people or kilometres.
_COUNTED: Final = re.compile(r"\((?:งวด|ครั้ง|คน|ราย|แห่ง|ไร่|รุ่น|ครัวเรือน|กม\.?|เมตร|โครงการ|กิจกรรม|รายการ)\)")
# Words for planned amounts, last year's amounts, differences, document numbers and refunds.
_NOT_ACTUAL: Final = re.compile("ตามแผน|ตามเป้า|ปีที่แล้ว|ปีก่อน|ปีที่ผ่านมา|(?:สูง|ต่ำ)กว่า|ผลต่าง|เพิ่มขึ้น|ลดลง|เลขที่|^(?!.*หัก).*คืน")
_match_progress_heading: Final = field_finder(
    (
        ("mark", "รหัสอ้างอิง"),
        ("code", "(?:รหัส|เลขที่(?=โ))(?:งบประมาณ|งบ|รายการ|โครงการ|gfmis|emenscr)*|(?:project|budget)?code|projectid"),
        ("name", "ชื่อรหัสงบประมาณ|รายการงบประมาณ|ผลผลิตโครงการ"),
        ("rank", "(?:ลำดับ|อันดับ)ความสำคัญ|อันดับ(?:ที่)?|rank|priority"),
        ("result", "(?!รวม).{0,20}y1(?:หรือ)?y2|ผล(?:การ)?(?:พิจารณา|กลั่นกรอง)|screening(?:result)?"),
        ("flagship", "(?:เป็น)?(?:โครงการ(?:สำคัญ)?)?(?:flagship(?:project)?|เรือธง)"),
        ("quarter", "(?:รอบ)?ไตรมาส(?:ที่)?|quarter"),
        ("month", "(?:ประจำ)?เดือน|month"),
        ("month", "วัน(?:ที่|เดือนปี)+(?:รายงาน|บันทึก)(?:ผล|ข้อมูล)?|ประทับเวลา|timestamp|reportdate"),
        ("category", "(?:หมวด|ประเภท)(?:งบ|งบประมาณ|รายจ่าย)+|งบรายจ่าย|(?:รายจ่าย)?ประจำลงทุน"),
        ("note", "(?:ปัญหา|อุปสรรค|สาเหตุ).{0,40}|หมายเหตุ|remarks?|notes?|obstacles?|problems?"),
        ("expected_end", "(?:วัน|เดือน|ปี|ที่|กำหนด|คาดว่า|จะ|ดำเนินการ)+(?:แล้ว)?(?:เสร็จ|สิ้นสุด).{0,15}"),
        ("expected_end", "สิ้นสุด(?:สัญญา|โครงการ)?|(?:expected|planned)(?:end|completion)(?:date)?|enddate"),
        (COMMITTED, f"{_SUM_OF}(?:ใช้จ่าย)?{PAID_AND_ORDERED}.{{0,20}}"),
        (ORDERS, f"{_SUM_OF}(?:po(?![a-z])|ใบสั่ง|purchaseorder|(?:ก่อหนี้|หนี้|ผูกพัน)+(?:po|คง|(?:ที่)?ยังไม่|รอ|ค้าง)).{{0,30}}"),
        (_OTHER, "(?:แผน|เป้าหมาย|เป้า|ร้อยละ|คาด).{0,12}(?:เบิก|ใช้จ่าย|ก่อหนี้).*|.{0,20}(?:เหลือ|เหลื่อม|ยังไม่).{0,30}"),
        (_OTHER, "แผน|เป้าหมาย|(?:การ)?สำรองเงิน.*|(?:วันที่|เลขที่).{1,20}"),
        (ON_BEHALF, f"{_SUM_OF}เบิก(?:จ่าย)?แทน.{{0,20}}"),
        (PAID, f"{_SUM_OF}(?:เบิก|จ่ายแล้ว|จ่ายจริง|ใช้จ่าย|ใช้ไป|paid|spent|disburse).{{0,45}}"),
        (COMMITTED, f"{_SUM_OF}(?:ก่อหนี้|ผูกพัน|commit|contracted).{{0,35}}|(?:วงเงิน|มูลค่า|ราคา).{{0,8}}สัญญา.{{0,15}}"),
        (PROGRESS, f"(?:ร้อยละ|ของ)*(?:{_WORK})(?!.*(?:เบิก|จ่าย|แผน)).{{0,30}}|(?:physical|work)?progress"),
        (STANDBY, f"{_SUM_OF}(?:สำรอง)?y2{PLAIN_UNIT_WORD}*"),
        (
            ALLOTTED,
            f"{_SUM_OF}(?:(?:ได้รับ|จัดสรร|สุทธิ|หลังโอน|หลังปรับ|พรบ|allot|allocat|netbudget).{{0,30}}|y1{PLAIN_UNIT_WORD}*)",
        ),
    )
)
# The fields that are also accepted under the headings of a project list.
_SHARED: Final = (*TEXTS, ROW_NUMBER, YEAR, PLACE, OF_DISTRICT, OF_PROVINCE)


def field_of(heading: str) -> str | None:
    """Return the meaning of a plain heading."""
    field = _match_progress_heading(heading) or projects.field_for_heading(heading) or ""
    if field in (projects.MONEY, projects.TOTAL) or field.startswith(YEAR_FIELD_PREFIX):
        return None if heading.startswith(("ปี", "fy")) else ALLOTTED
    return field if field in _SHARED or _match_progress_heading(heading) else None


def _refine_column(column: SheetColumn) -> SheetColumn:
    """Correct a column's field using all levels of its heading.

    A general heading such as "amount" takes the field of the heading above it. Shares, counts and planned amounts get
    no field.
    """
    field = column.field
    above = [field_of(plain_heading(text)) for text in column.levels[:-1]]
    is_general = field == ALLOTTED and not _match_progress_heading(plain_heading(column.levels[-1]))
    if is_general or (field in ("quarter", "month") and re.search(r"\d", column.levels[-1])):
        field = next((parent_field for parent_field in reversed(above) if parent_field in (*MONEY, _OTHER)), field)
    is_share = field in MONEY and _PERCENT.search(column.levels[-1])
    is_count = field in (*MONEY, PROGRESS) and _COUNTED.search(column.levels[-1])
    is_plan = field in (PAID, COMMITTED, ORDERS) and _NOT_ACTUAL.search(column.levels[-1])
    return replace(column, field=None if is_share or is_count or is_plan or field == _OTHER else field)


def _with_satang(table: SheetTable) -> SheetTable:
    """Mark the satang columns: by their heading, or as the two-digit right half below an amount's merged heading."""
    columns = {column.at: _refine_column(column) for column in table.columns}
    spans = {(span.last_row, span.first_column, span.last_column) for span in table.sheet.merged}
    for index, column in list(columns.items()):
        if re.fullmatch("(?!.*บาท).*(?:สต|สตางค์)", plain_heading(column.levels[-1])):
            is_beside = index - 1 in columns and columns[index - 1].field in MONEY
            columns[index] = replace(column, field=SATANG_PART if is_beside else None)
        elif column.field in MONEY and (table.header_rows[-1], index, index + 1) in spans:
            cells = [
                format_cell_value(value) for row in table.rows for value in row.values[index + 1 : index + 2] if value
            ]
            if cells and all(re.fullmatch(r"\d\d?|-", cell) for cell in cells):
                columns[index + 1] = replace(column, at=index + 1, field=SATANG_PART)
    return replace(table, columns=[columns[at] for at in sorted(columns)])


def _has_required_fields(fields: Collection[str]) -> bool:
    is_named = not {"name", "activity", "code"}.isdisjoint(fields)
    return is_named and not {PAID, COMMITTED, ORDERS, PROGRESS, STANDBY}.isdisjoint(fields)


def _has_subheadings(table: SheetTable) -> bool:
    """Return whether the first row continues the figures' headings, as in a file without merged cells."""
    filled = {
        index for row in table.rows[:1] if not is_budget_row(row) for index, value in enumerate(row.values) if value
    }
    return bool(filled) and filled.isdisjoint([0, *(column.at for column in table.columns if column.field in TEXTS)])


def _detect_tables(sheet: Sheet) -> list[SheetTable]:
    tables = find_tables(sheet, field_of, _has_required_fields, is_budget_row)
    if len(tables) == 1 and _has_subheadings(tables[0]):
        tables = [table_below(sheet, field_of, range(tables[0].header_rows[0], tables[0].rows[0].number + 1))]
    return [_with_satang(table) for table in tables]


TABLE_KIND: Final = TableKind(
    field_of=field_of,
    is_enough=_has_required_fields,
    detect=_detect_tables,
    fields=(*MONEY, SATANG_PART, PROGRESS, "expected_end", "quarter", "month", *_SHARED, *MARKS[1:]),
    required_field="name",
    single_fields=("code", "name", "activity", "unit", "issue", "category", "expected_end"),
    ignored_field=REMARK,
    text_fields=("unit",),
    refine=_with_satang,
)
ACCOUNT: Final = AccountRules[ProgressLine](
    amounts=(ALLOTTED,),
    spending=(COMMITTED, ORDERS, PAID, ON_BEHALF),
    other_figures=(STANDBY, PROGRESS),
    knows_heading=field_of,
    satang_of=lambda line: line.allotted,
)
