"""Measures and shortens text in UTF-16 code units, as LINE and browsers count it."""

from __future__ import annotations

import re
import unicodedata
from typing import Final

_JOINER: Final = "\u200d"
_ATTACHED: Final = re.compile(  # Thai sara am, joiners, skin tones and emoji tags
    "[\u0e33\u200c\u200d\U0001f3fb-\U0001f3ff\U000e0020-\U000e007f]"
)
_FLAG_LETTERS: Final = "".join(map(chr, range(0x1F1E6, 0x1F200)))  # two of them make one flag


def utf16_length(text: str) -> int:
    """Count UTF-16 code units. A Thai letter is one unit, and most emoji are two or more."""
    return len(text.encode("utf-16-le", "surrogatepass")) // 2


def truncate(text: str, limit: int) -> str:
    """Shorten text to `limit` UTF-16 units, ellipsis included. Emoji and letters with marks stay whole."""
    if utf16_length(text) <= limit:
        return text
    if limit < 1:
        return ""
    end = len(text.encode("utf-16-le", "replace")[: 2 * (limit - 1)].decode("utf-16-le", "ignore"))
    while end and _continues_character(text, end):
        end -= 1
    return f"{text[:end].rstrip()}…"


def _continues_character(text: str, index: int) -> bool:
    if text[index] in _FLAG_LETTERS:
        return (index - len(text[:index].rstrip(_FLAG_LETTERS))) % 2 == 1
    is_mark = unicodedata.category(text[index]).startswith("M")
    return is_mark or text[index - 1] == _JOINER or _ATTACHED.match(text, index) is not None
