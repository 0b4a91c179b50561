"""Reads who pays from a funding source as people write it, such as "งบจังหวัด".

A plan's amount stores its funder only where these patterns read its source as another one. They are therefore part of
the file format: changing one would change what sealed editions mean. To recognise another spelling, change
`workflows/plans/content/objects/funder_proposals.py` instead.
"""

from __future__ import annotations

import re
from enum import StrEnum
from functools import lru_cache
from typing import Final


class Funder(StrEnum):
    """Whose budget an amount is to come from. A plan's own funder is `Funder(level)`."""

    PROVINCE = "province"
    CLUSTER = "cluster"
    MINISTRY = "ministry"
    OTHER = "other"


ASKED_OF: Final = "ขอประสาน"
"""Begins a source that names the body which a local government asks to pay."""
# Local governments, businesses, communities, state enterprises, funds and loans.
_OUTSIDE_FUNDER: Final = re.compile(
    r"อปท|อบจ|อบต|เทศบาล|องค์การบริหารส่วน|ท้องถิ่น|เอกชน|ชุมชน|รัฐวิสาหกิจ|กองทุน|เงินกู้|อื่น|local|private"
)
_MINISTRY: Final = re.compile("กระทรวง|กรม|ส่วนราชการ|งบปกติ|ฟังก์ชั|function|ministry")
_CLUSTER: Final = re.compile("กลุ่มจังหวัด|กลุ่มจว|cluster")
_PROVINCE: Final = re.compile("(?<!กลุ่ม)(?<!ส่วน)(?:จังหวัด|จว)|provinc")
_FUNDER_BY_PATTERN: Final = (
    (_MINISTRY, Funder.MINISTRY),
    (_CLUSTER, Funder.CLUSTER),
    (_PROVINCE, Funder.PROVINCE),
    (_OUTSIDE_FUNDER, Funder.OTHER),
)
"""Unless a source names the plan's own budget, the first pattern that it matches decides."""


@lru_cache(maxsize=1024)
def funder_of(
    source: str, level: str, *, stored: Funder | None = None, asks_ministry: bool = False, is_copied: bool = False
) -> Funder:
    """Return who pays an amount with this source in a plan of this level.

    The amount's `stored` funder decides. Without one, a source that names the plan's own budget, or no known funder,
    means its own budget, and so does the province's budget if a cluster's amount `is_copied` from a province. If an
    action plan's request `asks_ministry`, its own amounts are the ministry's.
    """
    own = Funder(level)
    text = re.sub(r"[\s.\u200b]", "", source).lower()
    named = own if is_copied and _named_funder(text, Funder.PROVINCE) is Funder.PROVINCE else _named_funder(text, own)
    funder = stored or named
    return Funder.MINISTRY if asks_ministry and funder is own else funder


def is_area_money(source: str, stored: Funder | None = None) -> bool:
    """Return whether an amount with this source and stored funder is a province's or a cluster's."""
    return funder_of(source, Funder.PROVINCE, stored=stored) in {Funder.PROVINCE, Funder.CLUSTER}


def _named_funder(text: str, own: Funder) -> Funder:
    if text.startswith(ASKED_OF):  # Many offices have their province in their name.
        body = text.removeprefix(ASKED_OF).removeprefix("สำนักงาน")
        if _OUTSIDE_FUNDER.search(body) and not _MINISTRY.match(body):
            return Funder.OTHER
        if not (_PROVINCE.match(body) or _CLUSTER.match(body)):
            return Funder.MINISTRY
    if (_CLUSTER if own is Funder.CLUSTER else _PROVINCE).search(text):
        return own
    return next((funder for pattern, funder in _FUNDER_BY_PATTERN if pattern.search(text)), own)
