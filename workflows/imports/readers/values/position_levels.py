"""Handles the civil service levels in staff lists, such as ชำนาญการ (professional level).

A level either follows the job title or has its own column.
"""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.thai import tidy

_PROFESSIONAL_LEVELS: Final = (
    "ปฏิบัติการ|ปฏิบัติงาน|ชำนาญการพิเศษ|ชำนาญการ|ชำนาญงาน|เชี่ยวชาญพิเศษ|เชี่ยวชาญ|ทรงคุณวุฒิ|อาวุโส|ทักษะพิเศษ"
)
# The grades of managers: primary, middle and higher.
_GRADE: Final = "ต้น|กลาง|สูง"
_LEVEL_ABBREVIATIONS: Final = "ปก|ชก|ชพ|ชช|ทว|ปง|ชง|อว|ทพ|อต|อส|บต|บส"
_MANAGEMENT_CATEGORY: Final = r"(?:ประเภท\s*)?(?:(?:นัก)?(?:บริหาร|ปกครอง)|(?:ผู้)?อำนวยการ)(?:งาน\S+)?"
# Governors, heads of offices, directors and district chiefs.
_LEADING_POST: Final = re.compile("(?:รอง)?ผู้ว่า|หัวหน้า|ผู้อำนวยการ|นายอำเภอ|ปลัดจังหวัด")
_ENDINGS: Final = tuple(
    re.compile(pattern)
    for pattern in (
        rf"\s*\(?\s*{_MANAGEMENT_CATEGORY}\s*(?:ระดับ)?\s*(?:{_GRADE})\s*\)?$",
        rf"\s*\(?\s*ระดับ\s*(?:{_GRADE}|{_PROFESSIONAL_LEVELS}|\d+)\s*\)?$",
        rf"(?:\s+|\s*\()(?:{_GRADE}|{_PROFESSIONAL_LEVELS}|(?:{_LEVEL_ABBREVIATIONS})\.?)\s*\)?$",
        rf"(?<=จังหวัด)(?:{_GRADE})$|(?<!ผู้)(?<!ศูนย์)(?<!ห้อง)(?<!ชุด)(?:{_PROFESSIONAL_LEVELS})$",
    )
)
"""The patterns of a level at the end of a job title.

Place names can end in the same words as the grades. Without a space before it, such a word is a level only if it
follows the word จังหวัด (province) or a province's name.
"""
_GRADE_AFTER_PROVINCE: Final = re.compile(rf"(จังหวัด[ก-๙]+?)(?:{_GRADE})$")


def with_level(position: str, level: str) -> str:
    """Append a level to a job title.

    A professional level is attached without a space, unless the post is a leading one.
    """
    level = tidy(level)
    if not position or not level or position.endswith(level):
        return position or level
    is_one_word = re.fullmatch(_PROFESSIONAL_LEVELS, level) and not _LEADING_POST.match(position)
    return f"{position}{'' if is_one_word else ' '}{level}"


def without_level(position: str) -> str:
    """Remove the level from the end of a job title, however the two are joined."""
    for ending in _ENDINGS:
        bare = ending.sub("", position)
        if bare and bare != position:
            return bare
    return _GRADE_AFTER_PROVINCE.sub(r"\1", position)
