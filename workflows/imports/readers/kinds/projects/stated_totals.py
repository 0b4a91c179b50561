"""Reads counts and totals from a Thai sentence in a spreadsheet, such as "3 projects, total 60,000 baht"."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.number_words import SPELLED_AMOUNT
from saanphaen.workflows.core.typed_values.numbers import CLOSING_MARK, MONEY_UNIT
from saanphaen.workflows.imports.readers.non_data_rows import SUM_WORD
from saanphaen.workflows.imports.readers.values.amounts import read_money

# Finds the count in `รวม 12 โครงการ` (in total 12 projects), `จำนวน 12 รายการ` (12 items) or `จำนวนโครงการ: 12`
# (number of projects: 12).
_COUNT: Final = re.compile(
    rf"(?:^|\(|จำนวน|{SUM_WORD})[ :]*(\d{{1,2}},\d{{3}}|\d{{1,4}}) ?(?:โครงการ(?![ก-๙])|projects)"
    r"|^(?:รวม|จำนวน|ทั้งสิ้น|ทั้งหมด| )+(\d{1,4}) ?รายการ|จำนวนโครงการ(?:ทั้งสิ้น|ทั้งหมด)?[ :]+(\d{1,4})(?![\d,.])",
    re.IGNORECASE,
)
_AMOUNT: Final = re.compile(
    rf"(?<![\d,.])(?!25\d\d )\d[\d,]*(?:\.(?P<decimals>\d+))?{CLOSING_MARK}? ?(?P<unit>{MONEY_UNIT})"
)
_SUMS_UP: Final = re.compile(f"(?!รวม(?:ภาษี|ถึง|ค่า|อยู่)){SUM_WORD}|เป็นเงิน|ตัวอักษร", re.IGNORECASE)
# Words such as "more than", "each", "ceiling" and "remaining", which show that a figure is not the total.
_ANOTHER_FIGURE: Final = re.compile(
    r"เกิน|กว่า|ขึ้นไป|(?<!แ)ละ ?\d|กรอบ|คงเหลือ|เบิกจ่าย|สมทบ|ไม่รวม|ยกเลิก|ที่แล้ว|ที่ผ่านมา|(?:ลำดับ|โครงการ|รายการ)ที่ ?\d"
)
_MAX_TEXT_LENGTH: Final = 500


@dataclass(frozen=True, slots=True)
class StatedFigures:
    """The figures of one sentence."""

    count: int | None
    amounts: dict[int, int]
    """Each amount, with the difference that its rounding can explain. Both are in satang."""
    describes_list: bool
    """Whether the sentence clearly describes the list. Others, such as a budget ceiling, can only confirm a result."""


def parse_stated_figures(text: str, *, is_note: bool = False) -> StatedFigures | None:
    """Return the count and the total that a text states, in figures and in words."""
    text = canonical(text)[:_MAX_TEXT_LENGTH]
    count_match = _COUNT.search(text)
    figures = list(_AMOUNT.finditer(text))
    spelled = SPELLED_AMOUNT.search(text)
    amounts = {}
    if figures:
        largest = max(figures, key=lambda match: read_money(match[0]) or 0)  # The others are its parts.
        last_digit = (read_money(f"1 {largest['unit']}") or 0) // 10 ** len(largest["decimals"] or "")
        amounts[read_money(largest[0]) or 0] = last_digit // 2
    if spelled and len(figures) <= 1:
        amounts[read_money(spelled[0]) or 0] = 0
    amounts.pop(0, None)
    if not count_match and not amounts:
        return None
    sums_up = bool(_SUMS_UP.search(text) or (spelled and spelled[0] == text.strip("()- ")))
    describes_list = (sums_up or not is_note) and not _ANOTHER_FIGURE.search(text)
    return StatedFigures(
        int(count_match[count_match.lastindex or 1].replace(",", "")) if count_match else None, amounts, describes_list
    )
