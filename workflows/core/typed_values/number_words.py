"""Parses amounts of money that are spelled out in Thai words, such as หกหมื่นบาทถ้วน (60,000 baht)."""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.money import to_baht

_DIGITS: Final = {
    "ศูนย์": 0,
    "หนึ่ง": 1,
    "เอ็ด": 1,
    "สอง": 2,
    "ยี่": 2,
    "สาม": 3,
    "สี่": 4,
    "ห้า": 5,
    "หก": 6,
    "เจ็ด": 7,
    "แปด": 8,
    "เก้า": 9,
}
_PLACES: Final = {"สิบ": 10, "ร้อย": 100, "พัน": 1_000, "หมื่น": 10_000, "แสน": 100_000}
_MILLION: Final = 1_000_000
_WORD: Final = "|".join([*_DIGITS, *_PLACES, "ล้าน"])
_NUMBER: Final = rf"(?:{'|'.join(_DIGITS)}|สิบ) ?(?:(?:{_WORD}) ?){{0,30}}"
SPELLED_AMOUNT: Final = re.compile(rf"(?P<baht>{_NUMBER})บาท(?: ?(?P<satang>{_NUMBER})สตางค์)?(?: ?ถ้วน)?")
"""An amount begins with a digit word or with "ten". Without one, "million baht" is a unit."""


def spelled_baht(text: str) -> Decimal | None:
    """Return the first amount that a text spells out, or None if there is none or it is malformed."""
    match = SPELLED_AMOUNT.search(text)
    if match is None:
        return None
    baht = _parse_number_words(match["baht"])
    satang = _parse_number_words(match["satang"] or "")
    return None if baht is None or satang is None else baht + to_baht(satang)


def _parse_number_words(text: str) -> int | None:
    total = 0
    place = _MILLION
    digit: int | None = None
    for word in re.findall(_WORD, text):
        if word in _DIGITS:
            if digit is not None:
                return None
            digit = _DIGITS[word]
        elif word in _PLACES:
            if _PLACES[word] >= place:
                return None
            place = _PLACES[word]
            total += (digit or 1) * place
            digit = None
        else:
            total = (total + (digit or 0)) * _MILLION
            place = _MILLION
            digit = None
    return total + (digit or 0)
