"""Ranks the rows of an imported budget table by their Thai names, as evidence for subtotals.

For example, a "project" row may be the subtotal of the "activity" rows below it. Such evidence can raise a question for
the user, but never decides alone.
"""

from __future__ import annotations

import re
from enum import IntEnum
from functools import lru_cache
from itertools import takewhile
from typing import Final


class Rank(IntEnum):
    """The level in a plan that a row's name implies, from the top down. The default is `PROJECT`."""

    WHOLE = 0
    GROUP = 1
    MAIN_PROJECT = 2
    PROJECT = 3
    SUBPROJECT = 4
    MAIN_ACTIVITY = 5
    ACTIVITY = 6
    SUBACTIVITY = 7


# A word must come before any shorter word that it begins with.
_RANK_BY_WORD: Final = {
    "โครงการหลัก": Rank.MAIN_PROJECT,
    "โครงการย่อย": Rank.SUBPROJECT,
    "โครงการ": Rank.PROJECT,
    "กิจกรรมหลัก": Rank.MAIN_ACTIVITY,
    "กิจกรรมย่อย": Rank.SUBACTIVITY,
    "กิจกรรม": Rank.ACTIVITY,
    **dict.fromkeys(("แผนงาน", "ประเด็น", "ยุทธศาสตร์", "แนวทาง", "ชุดโครงการ", "ด้าน"), Rank.GROUP),
}
_KIND: Final = re.compile(rf"[-•\d.() ]*({'|'.join(_RANK_BY_WORD)})?\s*")
_GRAND_TOTAL_NAME: Final = re.compile(
    r"(?:งบ|วงเงิน|ยอด|ภาพรวม|ทุก|ทั้ง|รวม|สรุป).{0,30}(?:ทั้ง(?:สิ้น|หมด|จังหวัด|อำเภอ|แผน|ปี)|รวม)|ภาพรวม"
)
_MIN_SHARED_PREFIX: Final = 6  # characters


@lru_cache(maxsize=256)  # The search asks about the same few neighbours repeatedly.
def rank_of(name: str) -> Rank:
    """Return the rank that a name implies."""
    kind, rest = _split(name)
    if kind:
        return _RANK_BY_WORD[kind]
    return Rank.WHOLE if _GRAND_TOTAL_NAME.match(rest) else Rank.PROJECT


def are_variants(name: str, other: str) -> bool:
    """Return whether two names begin alike and then differ, as for the same work in two villages."""
    _kind, first = _split(name)
    _other_kind, second = _split(other)
    shared = sum(1 for _pair in takewhile(lambda pair: pair[0] == pair[1], zip(first, second, strict=False)))
    return _MIN_SHARED_PREFIX <= shared < min(len(first), len(second))


def _split(name: str) -> tuple[str | None, str]:
    """Return the word for a row's kind, if its name begins with one, and the rest of the name."""
    match = _KIND.match(name)
    return (match[1], name[match.end() :]) if match else (None, name)
