"""Finds remarks in a staff list that announce a departure, and reads a proposed last day from them."""

from __future__ import annotations

import datetime as dt
import re
from typing import Final

from saanphaen.workflows.core.typed_values.dates import read_date
from saanphaen.workflows.imports.readers.kinds.staff import StaffLine

_HEADING: Final = re.compile("หมายเหตุ|remark|note", re.IGNORECASE)
_TRANSFER_OUT: Final = "(?<!รับ)(?:ย้าย|โอน)(?!มา)"
_DEPARTURE: Final = re.compile(
    rf"{_TRANSFER_OUT}|เกษียณ|ลาออก|พ้นจาก|ช่วยราชการ|ลาศึกษา|เสียชีวิต|ถึงแก่กรรม|retire|resign|transfer|leave", re.IGNORECASE
)
_DEPARTURE_WITH_DATE: Final = re.compile(rf"({_TRANSFER_OUT}|เกษียณ|ลาออก)\D*(\d.*)")
_TRANSFER_WORDS: Final = frozenset({"ย้าย", "โอน"})
"""After these words, a date is the first day at the new office, not the last day at this one."""


def remark_of(line: StaffLine) -> str:
    """Return a line's remark about a departure or leave, or an empty string if it has no such remark."""
    remarks = (text for heading, text in line.cells.items() if _HEADING.search(heading))
    return next((" ".join(text.split()) for text in remarks if _DEPARTURE.search(text)), "")


def last_day_in(remark: str) -> dt.date | None:
    """Return the last day that a remark states clearly, as in `เกษียณ 30 ก.ย. 70`, or else None."""
    match = _DEPARTURE_WITH_DATE.fullmatch(remark)
    day = read_date(match[2]) if match else None
    if match is None or day is None:
        return None
    # A departure on the first of a month is also read as the first day away.
    return day - dt.timedelta(days=1) if match[1] in _TRANSFER_WORDS or day.day == 1 else day
