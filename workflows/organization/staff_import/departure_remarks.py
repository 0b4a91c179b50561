"""What a list says beside its columns of somebody who goes: told, and its day proposed as the last one."""

from __future__ import annotations

import datetime as dt
import re
from typing import Final

from workflows.imports.readers.values.dates import read_date
from workflows.organization.staff_import.reader import StaffLine

_HEADING: Final = re.compile("หมายเหตุ|remark|note", re.IGNORECASE)
_MOVES: Final = "(?<!รับ)(?:ย้าย|โอน)(?!มา)"
_GOES: Final = re.compile(
    rf"{_MOVES}|เกษียณ|ลาออก|พ้นจาก|ช่วยราชการ|ลาศึกษา|เสียชีวิต|ถึงแก่กรรม|retire|resign|transfer|leave", re.IGNORECASE
)
_WITH_DAY: Final = re.compile(rf"({_MOVES}|เกษียณ|ลาออก)\D*(\d.*)")
_ELSEWHERE: Final = frozenset({"ย้าย", "โอน"})
"""With these stands the first day at the other office."""


def remark_of(line: StaffLine) -> str:
    """Return what a remark says of somebody who goes or is away; nothing where it speaks of other things."""
    remarks = (text for heading, text in line.cells.items() if _HEADING.search(heading))
    return next((" ".join(text.split()) for text in remarks if _GOES.search(text)), "")


def last_day_in(remark: str) -> dt.date | None:
    """Return the last day that a remark gives plainly, as in `เกษียณ 30 ก.ย. 70`; None where it takes a reader."""
    found = _WITH_DAY.fullmatch(remark)
    day = read_date(found[2]) if found else None
    if found is None or day is None:
        return None
    return day - dt.timedelta(days=1) if found[1] in _ELSEWHERE or day.day == 1 else day
