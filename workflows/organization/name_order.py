"""In which order names stand: as in a Thai dictionary, titles left aside, and the same in every database."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Final

from engine import fold
from workflows.imports.readers.values.name_titles import split_title

# A vowel that is written before its consonant is read, and sorted, after it: เกษม stands under ก, not behind ฮ.
_VOWEL_FIRST: Final = re.compile("([เแโใไ])([ก-ฮ])")
_MARKS: Final = "็่้๊๋์"
"""Signs that decide only between names that are the same without them."""

_SPACE, _DIGITS, _LATIN, _THAI = 0x01, 0x02, 0x10, 0x30
_LAST_THAI: Final = 0x5B
_LONGEST: Final = 100  # signs that decide: an index takes no key of any length


@lru_cache(maxsize=4096)
def name_order(name: str) -> str:
    """Return a key by which people are sorted.

    It has the signs 0 to 9 and a to f only, which every database sorts alike, whatever its language.
    """
    said = _VOWEL_FIRST.sub(r"\2\1", fold(split_title(" ".join(name.split()))[1]))[:_LONGEST]
    letters: list[str] = []
    marks: list[str] = []
    for sign in said:
        if sign in _MARKS:
            if marks:
                marks[-1] = format(_MARKS.index(sign) + 1, "x")
            continue
        letters.append(_code(sign))
        marks.append("0")
    return f"{''.join(letters)}00{''.join(marks).rstrip('0')}"


def _code(sign: str) -> str:
    place = ord(sign)
    if sign == " ":
        return f"{_SPACE:02x}"
    if "0" <= sign <= "9":
        return f"{_DIGITS + int(sign):02x}"
    if "a" <= sign <= "z":
        return f"{_LATIN + place - ord('a'):02x}"
    if ord("ก") <= place <= ord("ก") - 1 + _LAST_THAI:
        return f"{_THAI + place - ord('ก'):02x}"
    return f"f{place:06x}"
