"""Levels of posts, as lists write them behind a title or in a column of their own: ชำนาญการ, อำนวยการสูง."""

from __future__ import annotations

import re
from typing import Final

from workflows.core.thai import tidy

_OF_WORK: Final = "ปฏิบัติการ|ปฏิบัติงาน|ชำนาญการพิเศษ|ชำนาญการ|ชำนาญงาน|เชี่ยวชาญพิเศษ|เชี่ยวชาญ|ทรงคุณวุฒิ|อาวุโส|ทักษะพิเศษ"
_GRADE: Final = "ต้น|กลาง|สูง"
_SHORT: Final = "ปก|ชก|ชพ|ชช|ทว|ปง|ชง|อว|ทพ|อต|อส|บต|บส"
_KIND: Final = r"(?:ประเภท\s*)?(?:(?:นัก)?(?:บริหาร|ปกครอง)|(?:ผู้)?อำนวยการ)(?:งาน\S+)?"
_LEADS: Final = re.compile("(?:รอง)?ผู้ว่า|หัวหน้า|ผู้อำนวยการ|นายอำเภอ|ปลัดจังหวัด")
_ENDINGS: Final = tuple(
    re.compile(words)
    for words in (
        rf"\s*\(?\s*{_KIND}\s*(?:ระดับ)?\s*(?:{_GRADE})\s*\)?$",
        rf"\s*\(?\s*ระดับ\s*(?:{_GRADE}|{_OF_WORK}|\d+)\s*\)?$",
        rf"(?:\s+|\s*\()(?:{_GRADE}|{_OF_WORK}|(?:{_SHORT})\.?)\s*\)?$",
        rf"(?<=จังหวัด)(?:{_GRADE})$|(?<!ผู้)(?<!ศูนย์)(?<!ห้อง)(?<!ชุด)(?:{_OF_WORK})$",
    )
)
"""Names of places end in ต้น, กลาง and สูง, too: behind a title without a blank these are levels only after จังหวัด…."""
_OF_PROVINCE: Final = re.compile(rf"(จังหวัด[ก-๙]+?)(?:{_GRADE})$")


def with_level(position: str, level: str) -> str:
    """Return a title with its level: in one word where it names the work, apart where it names a post that leads."""
    level = tidy(level)
    if not position or not level or position.endswith(level):
        return position or level
    is_one_word = re.fullmatch(_OF_WORK, level) and not _LEADS.match(position)
    return f"{position}{'' if is_one_word else ' '}{level}"


def without_level(position: str) -> str:
    """Return a title without the level behind it, however the two are written together."""
    for ending in _ENDINGS:
        bare = ending.sub("", position)
        if bare and bare != position:
            return bare
    return _OF_PROVINCE.sub(r"\1", position)
