"""Parses numbers and money as people write them, such as 1,250,000.-, (500) or ๒.๕ ล้านบาท.

A heading can also state that its amounts are in thousands or millions.
"""

from __future__ import annotations

import re
from decimal import Decimal
from functools import lru_cache
from typing import Final

from workflows.core.money import SATANG_PER_BAHT
from workflows.core.thai import canonical
from workflows.imports.readers.sheets import Value, shown
from workflows.imports.readers.values.number_words import SPELLED_AMOUNT, spelled_baht
from workflows.imports.readers.values.scales import in_unit

SMALL: Final = 1_000 * SATANG_PER_BAHT
"""A smaller amount is implausible for a project, and probably means millions."""

CLOSING_MARK: Final = r"(?:[.,] ?[-–—]{1,2}\.?|[-–—]\.|/-|\.=|(?:(?<=,\d{3})|(?<=\.\d\d))[-–—.](?= ?(?:บาท|$)))"
"""The mark that ends a typed amount, as in `1,500.-` and `1,500-.`."""
_NUMBER: Final = re.compile(
    rf"(?P<minus>[-\u2212(])?\s*(?P<digits>\d[\d, ]*(?:\.\d+)?|\.\d+)\s*(?:{CLOSING_MARK}|%|\))?"
)
# The fast path for most cells.
_PLAIN: Final = re.compile(r"(?:\d{1,20}|\d{1,3}(?:,\d{3}){1,5})(\.\d{1,20})?", re.ASCII)
_SCIENTIFIC: Final = re.compile(r"-?\d(?:\.\d{1,17})?[eE][+-][01]?\d")  # Statistics programs export 1e+05.
_GROUPS: Final = re.compile(r"\d+|\d{1,3}(?:(?:, ?| )\d{3})+")
GROUPED_BY_POINT: Final = re.compile(r"[1-9]\d{0,2}\.\d{3}")
"""Matches a number whose point may be a thousands separator."""
_BY_POINTS: Final = re.compile(r"[1-9]\d{0,2}(?:\.\d{3}){2,}")
_TIMES: Final = {"ร้อย": 100, "พัน": 1_000, "หมื่น": 10_000, "แสน": 100_000, "ล้าน": 1_000_000}
_SCALE: Final = re.compile(
    rf"(?P<times>(?:{'|'.join(_TIMES)})+)?\s*(?:บาท|บ\.|฿|baht|thb)?(?: ?ถ้วน|\.-?)?", re.IGNORECASE
)
_IN_HEADING: Final = re.compile(
    rf"(?P<amount>\d[\d,.]*(?:{CLOSING_MARK})?\s*|ละ ?|กว่า ?|เกิน ?|ครึ่ง|หลาย|พระ|พุทธ|บท)?"
    rf"(?:(?P<times>(?:{'|'.join(_TIMES)})*)\s*(?:บาท|baht|thb)"
    rf"|(?:\(|หน่วย\s*:?)\s*(?P<alone>(?:{'|'.join(_TIMES)})+)\s*(?:\)|$))",
    re.IGNORECASE,
)
_DECLARATION: Final = re.compile(
    r"(?:^|[(\[:=]|หน่วย(?:นับ|เงิน)?|เป็น|งบประมาณ|จำนวนเงิน|\bunit|\bin) ?"
    rf"(?:(?P<times>(?:{'|'.join(_TIMES)})*) ?(?:บาท|baht|thb)(?![ก-๙])|(?P<alone>(?:{'|'.join(_TIMES)})+) ?(?:\)|$))",
    re.IGNORECASE,
)
_OTHERWISE: Final = (
    (re.compile(r"(?<![ก-๙])ลบ\.|millions?(?: of)? (?:baht|thb)", re.IGNORECASE), "ล้านบาท"),
    (re.compile(r"(?:(?<=[(:])|(?<=: ))1,?000 ?บาท|thousands?(?: of)? (?:baht|thb)", re.IGNORECASE), "พันบาท"),
)
_ON_TWO_LINES: Final = re.compile(r"\d\s*[\r\n]\s*\d")
_NOTHING: Final = re.compile(
    r"[-–—−_.…\s]*|n\.?/?a\.?|null|none|not found|ไม่(?:มี|พบ|ระบุ|ปรากฏ)(?:ข้อมูล)?|ยังไม่มีข้อมูล", re.IGNORECASE
)
_YEAR: Final = re.compile(r"2[05]\d\d\s*")
_NOISE: Final = Decimal("1e-8")
"""The floating-point error that a spreadsheet's sums can have, in satang."""
_LONGEST: Final = 60
_LONGEST_TITLE: Final = 500


def read_number(value: Value) -> Decimal | None:
    """Return the number in a cell, or None if the cell is empty, `-` or not a number."""
    if isinstance(value, str) and (plain := _PLAIN.fullmatch(value)):
        return Decimal(value.replace(",", "") + ("" if plain[1] else ".0"))
    if isinstance(value, int | float):
        number = Decimal(repr(value))
        return number if number.is_finite() else None
    text = _in_one_line(value)
    match = _NUMBER.fullmatch(text) if len(text) <= _LONGEST else None
    if match is None:
        return Decimal(text) if _SCIENTIFIC.fullmatch(text) else None
    return _of(match)


def read_money(value: Value, *, heading: str = "", scale: int | None = None) -> int | None:
    """Return a cell's amount in satang, or None if it has no amount or `would_be_cut` is true.

    Args:
        value: The cell, such as `1,250,000`, `2.5 ล้านบาท` or `500 บาท`.
        heading: The column's heading, which may state the unit, as in `งบประมาณ (ล้านบาท)`. A unit in the cell wins.
        scale: The column's unit in baht, if it is already known.
    """
    if scale and isinstance(value, int):
        return value * scale * SATANG_PER_BAHT
    satang = _satang(value, scale or scale_of(heading))
    return None if satang is None or _is_cut(satang) else round(satang)


def typed_money(text: str) -> int | None:
    """Return the satang typed into a form field, or None for a percentage or a number with a fraction of a satang."""
    satang = read_money(text)
    number = read_number(text)
    return None if "%" in text or (number is not None and number * SATANG_PER_BAHT != satang) else satang


def would_be_cut(value: Value) -> bool:
    """Return whether an amount is small enough to mean millions and has fractions of a satang: `1.2345`."""
    satang = _satang(value, 1)
    return satang is not None and _is_cut(satang)


def _is_cut(satang: Decimal) -> bool:
    return 0 < satang < SMALL and abs(satang - round(satang)) > _NOISE


def _satang(value: Value, scale: int) -> Decimal | None:
    value = in_unit(value, scale)
    if isinstance(value, int | float) or _SCIENTIFIC.fullmatch(shown(value).strip()):
        number = read_number(value)
        return None if number is None else number * scale * SATANG_PER_BAHT
    text = _in_baht(_in_one_line(value))
    if "บาท" in text and (spelled := spelled_baht(text)) is not None:
        figures = SPELLED_AMOUNT.sub("", text).strip("()- ")
        return spelled * SATANG_PER_BAHT if not figures or _satang(figures, 1) == spelled * SATANG_PER_BAHT else None
    text = f"{text[1:].strip()} บาท" if text.startswith("฿") else text
    match = _NUMBER.match(text) if len(text) <= _LONGEST else None
    number = _of(match) if match else None
    unit = _SCALE.fullmatch(text[match.end() :].strip()) if match else None
    if number is None or unit is None:
        return None
    if unit["times"]:
        scale = _times(unit["times"])
    elif unit[0].strip(".-"):  # The cell itself says baht, which overrides the column's unit.
        scale = 1
    return number * scale * SATANG_PER_BAHT


def split_multiplier(unit: str) -> tuple[int, str]:
    """Return the multiplier with which a unit begins, and the rest: 1,000,000 and `คน` for `ล้านคน`."""
    match = re.match(rf"(?:(?:{'|'.join(_TIMES)})(?!ละ|ธ) ?)+", unit)
    return (_times(match[0]), unit[match.end() :]) if match else (1, unit)


def says_times(text: str) -> bool:
    """Return whether a text contains a multiplier word, as in `1.5 แสน` or `ล้านคน`."""
    return _times(text) > 1


def scale_of(heading: str) -> int:
    """Return the unit of a heading in baht: 1,000,000 for `(ล้านบาท)`, or 1 if it names no unit."""
    return named_scale(heading) or 1


@lru_cache(maxsize=256)
def named_scale(text: str) -> int | None:
    """Return the unit, in baht, that a heading or title names.

    An amount such as `วงเงิน 50 ล้านบาท` does not count as a unit.
    """
    for match in _IN_HEADING.finditer(_without_spelled_amounts(text)):
        if match["alone"] or not match["amount"] or _YEAR.fullmatch(match["amount"]):
            return _times(match["times"] or match["alone"] or "")
    return None


def declared_scale(text: str) -> int | None:
    """Return the unit, in baht, that a title or note declares: `หน่วย : ล้านบาท`. Mentioning money is not enough."""
    match = _DECLARATION.search(_without_spelled_amounts(text))
    return _times(match["times"] or match["alone"] or "") if match else None


def _without_spelled_amounts(text: str) -> str:
    return SPELLED_AMOUNT.sub("…", _in_baht(canonical(text)[:_LONGEST_TITLE]))


def says_nothing(value: Value) -> bool:
    """Return whether a cell is empty or holds a placeholder such as `-`, `n/a` or `ไม่มีข้อมูล`."""
    return value is None or (isinstance(value, str) and _NOTHING.fullmatch(canonical(value)) is not None)


def _in_one_line(value: Value) -> str:
    """Return a cell's text on one line.

    Numbers on separate lines give an empty string, because they would look like the digit groups of one number.
    """
    text = shown(value)
    text = "" if _ON_TWO_LINES.search(text) else canonical(text)
    # Several points are thousands separators.
    return text.replace(".", ",") if _BY_POINTS.fullmatch(text) else text


def _in_baht(text: str) -> str:
    for pattern, thai_unit in _OTHERWISE:
        text = pattern.sub(thai_unit, text)
    return text


def _of(match: re.Match[str]) -> Decimal | None:
    whole, _, fraction = match["digits"].strip().partition(".")
    if whole and not _GROUPS.fullmatch(whole.strip()):
        return None
    number = Decimal(f"{whole.replace(',', '').replace(' ', '') or 0}.{fraction or 0}")
    return -number if match["minus"] else number


def _times(text: str) -> int:
    multiplier = 1
    for word in re.findall("|".join(_TIMES), text):
        multiplier *= _TIMES[word]
    return multiplier
