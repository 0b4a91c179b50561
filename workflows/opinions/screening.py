"""What in a text a person should look at before anybody else reads it."""

from __future__ import annotations

import re
from typing import Final

from workflows.lists.personal_numbers import places_of_numbers

THREAT: Final = "threat"
_PATTERNS: Final = {
    "link": re.compile(r"https?://|www\.|[a-z0-9]\.(?:com|net|org|th|ly|me|ee)\b", re.IGNORECASE | re.ASCII),
    THREAT: re.compile(r"จะ(?:ไป|มา|ตาม)?(?:ฆ่า(?!เชื้อ|แมลง|หญ้า)|ยิง|วางระเบิด|เผาบ้าน|เผาศาลากลาง)"),
}


def marks_of(text: str) -> list[str]:
    """Return the codes of what a text seems to hold, each once."""
    numbers = {kind.value for kind, _place in places_of_numbers(text)}
    return [*sorted(numbers), *(code for code, pattern in _PATTERNS.items() if pattern.search(text))]
