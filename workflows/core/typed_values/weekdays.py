"""The names of weekdays in Thai and English, in full and abbreviated."""

from __future__ import annotations

import re
from typing import Final

_NAMES: Final = (
    r"จันทร์|จ\.|mon(?:day)?",
    r"อังคาร|อ\.|tue(?:s|sday)?",
    r"พุธ|พ\.|wed(?:nesday)?",
    r"พฤหัส(?:บดี|ฯ)?|พฤ\.|thu(?:rs|rsday)?",
    r"ศุกร์|ศ\.|fri(?:day)?",
    r"เสาร์|ส\.|sat(?:urday)?",
    r"อาทิตย์|อา\.|sun(?:day)?",
)
WEEKDAY: Final = rf"(?:วัน)?(?i:{'|'.join(_NAMES)})\.?(?: ?ที่)?"
# Has one group for each weekday, so the number of the matching group identifies the day.
_FIRST: Final = re.compile(
    rf"(?:^|วัน|[ (])(?:{'|'.join(f'({name})' for name in _NAMES)})(?=ที่|ถึง|[^ก-๎a-z]|$)", re.IGNORECASE
)


def weekday_in(text: str) -> int | None:
    """Return the weekday (Monday is 0) that a text names before its first digit."""
    match = _FIRST.search(re.split(r"\d", text, maxsplit=1)[0])
    return match.lastindex - 1 if match and match.lastindex else None
