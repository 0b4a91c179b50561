"""Finds the words of a table's title that say how it is broken down, such as `จำแนกตามเพศ` (by sex).

This phrase is called the division. The import removes it to obtain the name of the statistic.
"""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.imports.readers.kinds.statistics.subjects import names_subject

# Kinds of area and period, such as province, district, quarter and year.
_AREA_OR_PERIOD: Final = (
    r"(?:ภาค|(?:กลุ่ม)?จังหวัด|(?:กิ่ง)?อำเภอ|ตำบล|ไตรมาส|ปี(?:งบประมาณ|การศึกษา|เพาะปลูก|ปฏิทิน)?|เดือน(?![ก-๙]))"
)
# The same, plus sex, age group, village and administrative zone.
_KNOWN_DIMENSION: Final = rf"(?:{_AREA_OR_PERIOD}|เพศ|(?:กลุ่ม|ช่วง|หมวด)?อายุ|หมู่บ้าน|เขต(?:การปกครอง)?)"
# Words such as "of", "only", "for" and "in", with which the title continues.
_QUALIFIER: Final = r"ของ|เฉพาะ|สำหรับ|ใน|ที่(?:ไม่|มี|เป็น|ได้)"
_WORD_CHARACTER: Final = r"[^\s,:(]"
_DIMENSION: Final = rf"(?:{_KNOWN_DIMENSION}(?={_QUALIFIER}|และ)|{_WORD_CHARACTER}+)"
"""Thai has no spaces between words, so only the end of a known dimension can be seen."""
_FURTHER_DIMENSIONS: Final = (
    rf"(?:[ ,]*(?:และ ?|/ ?){_DIMENSION}|[ ,]+(?:ราย)?{_KNOWN_DIMENSION}(?!{_WORD_CHARACTER}| \d))*"
)
# Matches `รายจังหวัด` (per province), `จำแนกตามเพศและอายุ` (by sex and age) or `เรียงลำดับตามมูลค่า` (sorted by value).
_DIVISION: Final = re.compile(
    rf"(?:(?:จำแนก|แยก)?(?:ตาม|เป็น)?ราย{_AREA_OR_PERIOD}"
    rf"|(?:จำแนก|แยก)(?:ตาม|เป็น|ราย) ?{_DIMENSION}(?:(?:[ ,]+{_WORD_CHARACTER}+){{1,4}}?(?=[ ,]+และ))?"
    rf"|เรียงลำดับ{_WORD_CHARACTER}*(?: (?:จาก|ตาม){_WORD_CHARACTER}+)?){_FURTHER_DIMENSIONS}"
)


def split_division(text: str) -> tuple[str, str | None]:
    """Return the words before the division and those after it. The latter are None if the title names no division."""
    match = _DIVISION.search(text)
    if match is None:
        return text, None
    before = text[: match.start()].rstrip()
    after = _DIVISION.sub(" ", text[match.end() :])
    # The subject can follow ของ (of), as in ผลผลิต จำแนกตามพันธุ์ของข้าว (yield by variety of rice).
    subject = "" if names_subject(before) else match[0].partition("ของ")[2]
    return before, f"{subject}{after}"
