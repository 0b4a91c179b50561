"""Limits as officials write them: `เกิน 500,000`, `30 วันขึ้นไป`, `ตั้งแต่ 5 ถึง 10`, `เกิน 5 แต่ไม่เกิน 10`."""

from __future__ import annotations

import re
from typing import Final

_BEFORE: Final = {
    said: sign
    for sign, words in {
        ">": "เกิน|เกินกว่า|มากกว่า|สูงกว่า|หลัง|หลังจาก|is more than|more than|>",
        ">=": "ตั้งแต่|ระหว่าง|อย่างน้อย|ไม่น้อยกว่า|ไม่ต่ำกว่า|มากกว่าหรือเท่ากับ|ไม่ก่อน|is at least|at least|from|≥|>=",
        "<": "น้อยกว่า|ต่ำกว่า|ไม่ถึง|ก่อน|is less than|less than|<",
        "<=": "ไม่เกิน|ไม่เกินกว่า|ไม่มากกว่า|ไม่สูงกว่า|น้อยกว่าหรือเท่ากับ|อย่างมาก|ภายใน|ถึง|จนถึง|is at most|at most|to|≤|<=",
        "": "เท่ากับ",
    }.items()
    for said in words.split("|")
}
_BEHIND: Final = {"ขึ้นไป": ">=", "เป็นต้นไป": ">=", "ลงมา": "<=", "ลงไป": "<="}
_WORD: Final = "|".join(sorted(_BEFORE, key=len, reverse=True))
_VALUE: Final = r"(?:วันที่ ?)?(-?\d.*?)"
_ONE: Final = re.compile(rf"({_WORD})? ?{_VALUE} ?({'|'.join(_BEHIND)})?")
_TWO: Final = re.compile(rf"(\D*\d.*?) ?(?:(?:แต่|และ|and|but)? ?({_WORD})|[-–]|(และ)) ?{_VALUE}")

Bound = tuple[str, str]
"""A sign of FEEL, empty for the value itself, and the value as it was typed."""


def bounds_in(text: str) -> list[Bound]:
    """Return the one limit that a text says, or its lower and its upper one; none where it says another thing."""
    two = _TWO.fullmatch(text)
    if two is None or (first := _bound(two[1])) is None:
        return [one] if (one := _bound(text)) else []
    if two[3] and not text.startswith("ระหว่าง"):  # `5 และ 10` are two values
        return []
    second = (_BEFORE[two[2]] if two[2] else "<=", two[4])
    low, high = sorted([(first[0] or ">=", first[1]), second], key=lambda bound: bound[0].startswith("<"))
    return [low, high] if (low[0][:1], high[0][:1]) == (">", "<") else []


def _bound(text: str) -> Bound | None:
    found = _ONE.fullmatch(text)
    if found is None:
        return None
    before, behind = _BEFORE.get(found[1], ""), _BEHIND.get(found[3], "")
    return None if before and behind and before[0] != behind[0] else (before or behind, found[2])
