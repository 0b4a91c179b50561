"""Parses the limits in a decision table's cell as Thai officials write them.

Examples are `เกิน 500,000` (over 500,000), `30 วันขึ้นไป` (30 days or more), `ตั้งแต่ 5 ถึง 10` (from 5 to 10) and
`เกิน 5 แต่ไม่เกิน 10` (over 5 but at most 10).
"""

from __future__ import annotations

import re
from typing import Final

_PREFIX_OPERATORS: Final = {
    phrase: operator
    for operator, phrases in {
        ">": "เกิน|เกินกว่า|มากกว่า|สูงกว่า|หลัง|หลังจาก|is more than|more than|>",
        ">=": "ตั้งแต่|ระหว่าง|อย่างน้อย|ไม่น้อยกว่า|ไม่ต่ำกว่า|มากกว่าหรือเท่ากับ|ไม่ก่อน|is at least|at least|from|≥|>=",
        "<": "น้อยกว่า|ต่ำกว่า|ไม่ถึง|ก่อน|is less than|less than|<",
        "<=": "ไม่เกิน|ไม่เกินกว่า|ไม่มากกว่า|ไม่สูงกว่า|น้อยกว่าหรือเท่ากับ|อย่างมาก|ภายใน|ถึง|จนถึง|is at most|at most|to|≤|<=",
        "": "เท่ากับ",
    }.items()
    for phrase in phrases.split("|")
}
_SUFFIX_OPERATORS: Final = {"ขึ้นไป": ">=", "เป็นต้นไป": ">=", "ลงมา": "<=", "ลงไป": "<="}
_PREFIX: Final = "|".join(sorted(_PREFIX_OPERATORS, key=len, reverse=True))
_VALUE: Final = r"(?:วันที่ ?)?(-?\d.*?)"
_ONE_BOUND: Final = re.compile(rf"({_PREFIX})? ?{_VALUE} ?({'|'.join(_SUFFIX_OPERATORS)})?")
# The groups are the first bound, the second bound's operator, a bare "and", and the second value.
_TWO_BOUNDS: Final = re.compile(rf"(\D*\d.*?) ?(?:(?:แต่|และ|and|but)? ?({_PREFIX})|[-–]|(และ)) ?{_VALUE}")

Bound = tuple[str, str]
"""A FEEL comparison operator, which is empty for equality, and the value as it was typed."""


def parse_bounds(text: str) -> list[Bound]:
    """Return a text's single limit, or its lower and upper limits. Return nothing for any other text."""
    match = _TWO_BOUNDS.fullmatch(text)
    if match is None or (first := _bound(match[1])) is None:
        return [single] if (single := _bound(text)) else []
    if match[3] and not text.startswith("ระหว่าง"):  # Without "between", "5 and 10" means two values.
        return []
    second = (_PREFIX_OPERATORS[match[2]] if match[2] else "<=", match[4])
    low, high = sorted([(first[0] or ">=", first[1]), second], key=lambda bound: bound[0].startswith("<"))
    return [low, high] if (low[0][:1], high[0][:1]) == (">", "<") else []


def _bound(text: str) -> Bound | None:
    match = _ONE_BOUND.fullmatch(text)
    if match is None:
        return None
    prefix = _PREFIX_OPERATORS.get(match[1], "")
    suffix = _SUFFIX_OPERATORS.get(match[3], "")
    if prefix and suffix and prefix[0] != suffix[0]:  # The two operators contradict each other.
        return None
    return prefix or suffix, match[2]
