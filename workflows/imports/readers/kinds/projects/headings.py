"""Recognises the column headings and the group headings in spreadsheets of projects.

The constants name the fields that a column can hold. Each pattern lists the Thai and English wordings of one field's
heading, without spaces and punctuation.
"""

from __future__ import annotations

import re
from collections.abc import Collection
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.numbers import PLAIN_UNIT_WORD
from saanphaen.workflows.imports.readers.figures import (
    COMMON_HEADING_PATTERNS,
    OF_DISTRICT,
    OF_PROVINCE,
    OF_TAMBON,
    PLACE,
    YEAR,
    field_finder,
)
from saanphaen.workflows.imports.readers.non_data_rows import SUM_WORD
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX

NAME = "name"
# a group of related projects
SET = "set"
PROGRAMME = "programme"
# a strategic theme of the plan
ISSUE = "issue"
INDICATOR = "indicator"
# the responsible office
OFFICE = "unit"
# the source of funding
SOURCE = "source"
# the body that a local government asks to pay, in its form ผ.02/2
ASKED_FUNDER = "asked_funder"
VILLAGE = "village"
MONEY = "money"
TOTAL = "total"
ACTIVITY = "activity"
GUIDELINE = "guideline"
# coordinates
POINT = "point"
# the national strategies that a project serves
STRATEGY = "strategy"
BRIEF_FIELDS: Final = ("reason", "objectives", "output", "outcome", "target_group")
"""The descriptive texts of a project brief, which is the official form จ.1-1."""
GROUPS: Final = (ISSUE, PROGRAMME, SET)
"""The levels by which projects are grouped, from the largest to the smallest."""
PARTS_OF_PLACE: Final = {PLACE: "", VILLAGE: "หมู่ที่ ", OF_TAMBON: "ตำบล", OF_DISTRICT: "อำเภอ", OF_PROVINCE: "จังหวัด"}
TEXTS: Final = (
    NAME,
    *GROUPS,
    INDICATOR,
    OFFICE,
    SOURCE,
    ASKED_FUNDER,
    *PARTS_OF_PLACE,
    GUIDELINE,
    POINT,
    STRATEGY,
    *BRIEF_FIELDS,
)
LABELS: Final = (*TEXTS, ACTIVITY)

_CURRENCY_UNIT: Final = f"(?:หน่วย)?(?:1000|{PLAIN_UNIT_WORD})*"
_MONEY: Final = r"(?:งบประมาณ|งบฯ?|งปม|วงเงิน|จำนวนเงิน|เงิน|ค่าใช้จ่าย|คำขอ|ยอดเงิน|ประมาณการ|budget|amount|cost)"
# Matches one word that qualifies an amount, such as `ขอ` (requested), `อนุมัติ` (approved) or `ลงทุน` (investment).
_STAGE: Final = (
    r"(?:ที่|ตาม|จะ|เสนอ|ขอ|ได้|รับ|การ|สนับสนุน|จัดสรร|อนุมัติ|ตั้ง|ไว้|ใช้|ใน|แผน|พัฒนา|ท้องถิ่น|พรบ|(?:ข้อ|เทศ)บัญญัติ|จัดซื้อ|จัดจ้าง"
    r"|จัดหา|หรือ|โดยประมาณ|ราคา|รายจ่าย|รายปี|จำแนก|โครงการ|ดำเนินการ|และ|ผ่านมา|มา"
    r"|ดำเนินงาน|ลงทุน|บุคลากร|อุดหนุน|อื่น|กลุ่ม|จังหวัด|อปท|สมทบ|requested|planned|approved)"
)
_YEAR_RANGE: Final = r"(?:ปี|พศ|งบประมาณ)*\d{4}(?:ถึง|พศ)*(?:25[4-9]\d|20[2-9]\d|[4-9]\d)"
_OF_THE_PROJECT: Final = r"(?:(?:ของ)?โครงการ)?"
_RELATED_TO: Final = r"(?:ที่|ความ)?(?:สอดคล้อง|เกี่ยวข้อง)?(?:กับ)?"

field_for_heading: Final = field_finder(
    (
        *COMMON_HEADING_PATTERNS,
        (SET, r"(?:ชื่อ)?(?:ชุด|กลุ่ม)โครงการ(?:สำคัญ|หลัก)?(?:flagship\w*)?|(?:project)?set|flagship(?:project|set)?"),
        (
            NAME,
            r"(?:ชื่อ|รายชื่อ|รายการ)?(?:แผนงาน(?:และ)?)?โครงการ(?:สำคัญ|ย่อย|ที่เสนอ(?:ขอ)?|แบบย่อ)?(?:(?:และ|หรือ)?กิจกรรม(?:หลัก|สำคัญ)?)?",
        ),
        (
            NAME,
            (
                r"(?:ชื่อ|ประเด็น|การพัฒนา|ยุทธศาสตร์|แนวทาง|แผนงาน|งาน|กิจกรรม|รายการ|หรือ)*"
                r"โครงการ(?:สำคัญ|พัฒนา|งาน|กิจกรรม|รายการ|มาตรการ|หรือ)*"
            ),
        ),
        (NAME, r"(?:ชื่อ)?(?:โครงการ|งาน|รายการ)+(?:ที่|จะ|ขอ|รับ|การ|สนับสนุน|จัด|ซื้อ|จ้าง|หรือ){2,}"),
        (NAME, r"project(?:name|title)?(?:th|thai)?|โครงการสำคัญflagship\w*"),
        (
            ACTIVITY,
            r"(?:ชื่อ)?กิจกรรม(?:หลัก|ย่อย|สำคัญ)?|(?:ชื่อ)?รายการ|ชื่องาน|รายการจำนวนหน่วย|name|activity|(?:item)?description",
        ),
        (PROGRAMME, rf"(?:ชื่อ|ภายใต้)?แผนงาน(?:หลัก)?{_RELATED_TO}|program(?:me)?"),
        (PROGRAMME, r"แผนงาน(?:และ|หรือ)?แนวทาง(?:การ)?(?:พัฒนา)?|แนวทาง(?:การ)?(?:พัฒนา)?(?:และ|หรือ)?แผนงาน"),
        (GUIDELINE, rf"(?:ชื่อ|ภายใต้)?{_RELATED_TO}(?:แนวทาง(?:(?:การ)?พัฒนา)?|กลยุทธ์){_RELATED_TO}|guideline"),
        ("reason", r"หลักการ(?:และ)?เหตุผล|เหตุผล(?:และ)?ความจำเป็น|ความเป็นมา|rationale"),
        ("objectives", rf"วัตถุประสงค์{_OF_THE_PROJECT}|objectives?"),
        ("output", rf"(?:เป้าหมาย)?ผลผลิต{_OF_THE_PROJECT}|outputs?"),
        ("output", r"รายละเอียด(?:ของ)?กิจกรรม(?:ที่เกิดขึ้น)?(?:จากโครงการ)?"),
        (ACTIVITY, r"(?:เป้าหมาย)?ผลผลิตของครุภัณฑ์|(?:ชื่อ|รายการ|รายละเอียด(?:ของ)?)?ครุภัณฑ์"),
        ("outcome", rf"ผลลัพธ์(?:จากการดำเนิน(?:งาน)?)?{_OF_THE_PROJECT}|(?:ผล|ประโยชน์)ที่คาดว่าจะได้รับ|outcomes?"),
        ("target_group", rf"กลุ่มเป้าหมาย{_OF_THE_PROJECT}(?:(?:และ)?ผู้(?:ได้)?รับประโยชน์)?|targetgroups?"),
        (
            STRATEGY,
            (
                rf"(?:ภายใต้|ตาม|ด้าน|ของ)*{_RELATED_TO}(?:เชื่อมโยง(?:กับ)?)?(?:แผน)?(?:ยุทธศาสตร์|ยุทธ[ฯ์]?|ยศ)ชาติ"
                rf"(?:ระยะ|20ปี|6ด้าน|ด้าน|ที่|{_YEAR_RANGE})*{_RELATED_TO}|nationalstrateg(?:y|ies)"
            ),
        ),
        (
            ISSUE,
            rf"{_RELATED_TO}(?:ประเด็น(?:การ)?(?:พัฒนา|ยุทธศาสตร์)?|ยุทธศาสตร์)(?:ของ)?(?:(?:กลุ่ม)?จังหวัด)?{_RELATED_TO}|(?:development)?issue",
        ),
        (
            INDICATOR,
            r"(?:ตัวชี้วัด|kpi|indicators?)(?:ของ|ความสำเร็จ|โครงการ|และ|ค่า|เป้าหมาย|ผลผลิต|ผลลัพธ์|kpi|ตาม|แผน|พัฒนา|จังหวัด|หลัก)*",
        ),
        (
            OFFICE,
            r"(?:หน่วย(?:งาน)?|ส่วนราชการ|ผู้(?=รับ|ดำ)|(?=เจ้า))(?:ที่|ผู้|รับผิดชอบ|ดำเนิน(?:การ|งาน)|เจ้าของ|เจ้าภาพ|เสนอ|โครงการ|หลัก|ขอ|รับ|งบประมาณ|เงิน|การสนับสนุน)+",
        ),
        (OFFICE, r"หน่วยงาน|ส่วนราชการ|(?:responsible|implementing|requesting)?(?:agency|unit|office)"),
        (
            SOURCE,
            r"(?:แหล่ง|ที่มา|แหล่งที่มา)(?:ของ)?(?:งบประมาณ|งปม|งบ|เงิน|ทุน|เงินทุน|เงินงบประมาณ)|แหล่งที่มา|(?:funding|budget)?source",
        ),
        (
            ASKED_FUNDER,
            r"(?:หน่วย(?:งาน)?|ส่วนราชการ)(?:รับผิดชอบ|หลัก)*(?:(?:ที่|จะ|ต้องการ|ขอ)*(?:จะ|ขอ)(?:รับการ)?|ที่)ประสาน(?:งาน|แผน|โครงการ|งบประมาณ|ขอ|รับ|การ|สนับสนุน)*",
        ),
        (POINT, r"(?:ค่า|จุด)?พิกัด(?:ทาง|ภูมิศาสตร์|ที่ตั้ง|โครงการ|gps|ละติจูด|ลองจิจูด)*|ละติจูดลองจิจูด|coordinates|latlong?"),
        (VILLAGE, r"หมู่(?:ที่|บ้าน)?"),
        (
            TOTAL,
            rf"{_MONEY}*(?:(?:ยอด)?{SUM_WORD}|ตลอดโครงการ)+(?:{_MONEY}|ทั้งสิ้น|\dปี)*(?:{_YEAR_RANGE})?{_CURRENCY_UNIT}",
        ),
        (TOTAL, rf"{_MONEY}*(?:{_YEAR_RANGE}|\dปี){_CURRENCY_UNIT}"),
        (
            MONEY,
            rf"(?:กรอบ|(?:เสนอ)?ขอ(?:รับ|ตั้ง)?)?{_MONEY}(?:{_MONEY}|{_STAGE})*{_CURRENCY_UNIT}|(?:เสนอขอ|ขอตั้ง){_CURRENCY_UNIT}",
        ),
        (MONEY, rf"(?:ยอด|มูลค่า){_STAGE}+{_CURRENCY_UNIT}"),
        (MONEY, rf"(?:งบประมาณ|วงเงิน)?(?:คำขอ|ที่(?:เสนอ)?ขอ)(?:ตั้ง|งบประมาณ|ปี|พศ)*\d{{4}}{_CURRENCY_UNIT}"),
    )
)

# Headings of money that is not a budget, such as payments, balances and unit prices.
NO_BUDGET: Final = re.compile(
    r"(?<!แผนการ)(?<!แผน)เบิก|จ่ายจริง|ใช้จริง|ใช้ไป|ผลการ|เหลือ|สัญญา|ก่อหนี้|ราคากลาง|ต่อหน่วย|ปรับลด|โอนลด|โอนเพิ่ม|paid|spent|balance"
)
# Matches the start of a heading above some projects, such as `1. ประเด็นการพัฒนา: ` (1. Development issue).
_GROUP_HEADING: Final = re.compile(
    r"(?:\d[\d.]*\)?\s*|[ก-จ]\. ?)?"  # a number, or a Thai letter in place of one
    r"(?:(?P<set>(?:ชุด|กลุ่ม)โครงการ(?:สำคัญ)?|โครงการสำคัญ(?=\s*(?:ที่|:)))"  # "set of projects", "flagship project"
    r"|(?P<issue>ประเด็น(?:การพัฒนา)?|ยุทธศาสตร์)"  # "development issue", "strategy"
    r"|(?P<programme>แผนงาน(?!\s*(?:/|และ)?\s*โครงการ))"  # "programme", but not "programme/project"
    r"|(?P<unit>หน่วย(?:ดำเนิน)?งาน(?=\s*:))"  # "office:"
    r"|(?P<other>แนวทาง|กลยุทธ์|เป้าประสงค์))"  # "approach", "tactic", "objective"
    r"(?P<colon>\s*:\s*)?"
)


def is_project_header(fields: Collection[str]) -> bool:
    """Return whether columns form a list of projects, which needs names and either money or two other fields."""
    has_money = any(field in (MONEY, TOTAL) or field.startswith(YEAR_FIELD_PREFIX) for field in fields)
    if NAME in fields:
        return has_money or len({*fields} & {*TEXTS, YEAR} - {*BRIEF_FIELDS}) > 2  # noqa: PLR2004
    return ACTIVITY in fields and has_money and not {OFFICE, PLACE, SOURCE}.isdisjoint(fields)


def parse_group_heading(text: str) -> tuple[str, str] | None:
    """Return the level and typed name of the group that a heading begins, or None if it begins none.

    The level is `set`, `programme`, `issue`, `unit` or `other`.
    """
    match = _GROUP_HEADING.match(canonical(text))
    if match is None:
        return None
    field = next(field for field in (*GROUPS, OFFICE, "other") if match[field])
    return field, text.partition(":")[2].strip() if match["colon"] else text
