"""Numbers as people type them: digits of both kinds, blanks, commas between thousands, a unit; nothing is guessed."""

from __future__ import annotations

import re
from typing import Final

_SIGNS: Final = str.maketrans("๐๑๒๓๔๕๖๗๘๙−", "0123456789-", "\u200b\u200c\u200d\ufeff")
_GROUPED: Final = re.compile(r"(?<![\d.,])\d{1,3}(?:[, ]\d{3})+(?![\d,])")
_UNITS: Final = ("ล้านบาท", "วันทำการ", "บาท", "วัน", "เดือน", "คน", "ครั้ง", "คะแนน", "แห่ง", "โครงการ")


def plain_figures(typed: str, unit: str = "") -> str:
    """Return a text with its numbers as programs write them, without the unit that stands behind them."""
    text = _GROUPED.sub(lambda found: re.sub("[, ]", "", found[0]), " ".join(typed.translate(_SIGNS).split()))
    return re.sub(rf"(?<=\d) ?{re.escape(unit)}", "", text, flags=re.IGNORECASE) if unit else text


def unit_in(label: str) -> str:
    """Return the unit that the name of a number says, such as `จำนวนวัน`; empty where it says none."""
    return next((unit for unit in _UNITS if unit in label), "")
