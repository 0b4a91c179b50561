"""Parses numbers and money as people write them, such as 1,250,000.-, (500) or "2.5 million baht" in Thai.

Money is returned in satang, which are hundredths of a baht. A heading can state that its amounts are in thousands or
millions. That factor is called the scale.
"""

from __future__ import annotations

import re
from decimal import Decimal
from functools import lru_cache
from typing import Final

from saanphaen.workflows.core.money import SATANG_PER_BAHT
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.number_words import SPELLED_AMOUNT, spelled_baht
from saanphaen.workflows.core.typed_values.numbers import (
    BAHT,
    BAHT_WORD,
    CLOSING_MARK,
    MULTIPLIER_WORD,
    multiplier_of,
    parse_number,
    with_thai_money_units,
)
from saanphaen.workflows.imports.readers.sheets import Value, format_cell_value
from saanphaen.workflows.imports.readers.values.scales import in_unit

MIN_PROJECT_SATANG: Final = 1_000 * SATANG_PER_BAHT
"""A smaller amount is implausible for a project, and probably means millions."""

_NUMBER: Final = re.compile(
    rf"(?P<minus>[-\u2212(])?\s*(?P<digits>\d[\d, ]*(?:\.\d+)?|\.\d+)\s*(?:{CLOSING_MARK}|%|\))?"
)
# The fast path for most cells.
_PLAIN: Final = re.compile(r"(?:\d{1,20}|\d{1,3}(?:,\d{3}){1,5})(\.\d{1,20})?", re.ASCII)
_SCIENTIFIC: Final = re.compile(r"-?\d(?:\.\d{1,17})?[eE][+-][01]?\d")  # Statistics programs export 1e+05.
_GROUPS: Final = re.compile(r"\d+|\d{1,3}(?:(?:, ?| )\d{3})+")
_GROUPED_BY_POINT: Final = re.compile(rf"[-\u2212(฿]? ?[1-9]\d{{0,2}}\.\d{{3}}(?:{CLOSING_MARK}|\))? ?(?:บาท|บ\.)?")
# An amount that its percentage or its funding source follows.
_WITH_REMARK: Final = re.compile(
    r"(?P<amount>[^(\n]+)(?:\n?\((?:[\d.]+ ?%|ร้อยละ ?[\d.]+)\)"
    r"|(?:\n\(?|\()(?:งบ|เงิน|อบ[ตจ]|เทศบ|อุดหนุน|ข้อบัญญัติ)[^\d๐-๙]*)\s*"
)
_MINUS_LAST: Final = re.compile(r"[\d,]+\.\d\d-")  # The government's accounting system writes 1,500.00-.
_BY_POINTS: Final = re.compile(r"[1-9]\d{0,2}(?:\.\d{3}){2,}")
_SEVERAL_TERMS: Final = re.compile(rf"{MULTIPLIER_WORD} *\d")  # On one line, as in "2 ล้าน 5 แสน".
_SCALE: Final = re.compile(rf"(?P<times>{MULTIPLIER_WORD}+)?\s*(?:{BAHT_WORD}|บ\.|฿)?(?: ?ถ้วน|\.-?)?", re.IGNORECASE)
# Finds the unit in `งบประมาณ (ล้านบาท)` (budget, million baht) or `หน่วย: พัน` (unit: thousand). The group "amount"
# catches what makes "baht" part of an amount or another word, as in `500 บาท` (500 baht) or `บทบาท` (role).
_UNIT_IN_HEADING: Final = re.compile(
    rf"(?P<amount>\d[\d,.]*(?:{CLOSING_MARK})?\s*|ละ ?|กว่า ?|เกิน ?|ครึ่ง|หลาย|พระ|พุทธ|บท)?"
    rf"(?:(?P<times>{MULTIPLIER_WORD}*)\s*{BAHT_WORD}"
    rf"|(?:\(|หน่วย\s*:?)\s*(?P<alone>{MULTIPLIER_WORD}+)\s*(?:\)|$))",
    re.IGNORECASE,
)
# Finds the unit in `หน่วย: ล้านบาท` (unit: million baht) or `(พัน)` (thousand).
_UNIT_DECLARATION: Final = re.compile(
    r"(?:^|[(\[:=]|หน่วย(?:นับ|เงิน)?|เป็น|งบประมาณ|จำนวนเงิน|\bunit|\bin) ?"
    rf"(?:(?P<times>{MULTIPLIER_WORD}*) ?{BAHT_WORD}(?![ก-๙])"
    rf"|(?P<alone>{MULTIPLIER_WORD}+) ?(?:\)|$))",
    re.IGNORECASE,
)
_THOUSAND_IN_DIGITS: Final = re.compile(r"(?:(?<=[(:])|(?<=: ))1,?000 ?บาท")  # as in "หน่วย : 1,000 บาท"
_ON_TWO_LINES: Final = re.compile(r"\d\s*[\r\n]\s*\d")
_NO_DATA: Final = re.compile(
    r"[-–—−_.…\s]*|n\.?/?a\.?|null|none|not found|ไม่(?:มี|พบ|ระบุ|ปรากฏ)(?:ข้อมูล)?|ยังไม่มีข้อมูล", re.IGNORECASE
)
_YEAR: Final = re.compile(r"2[05]\d\d\s*")
_NOISE: Final = Decimal("1e-8")
"""The floating-point error that a spreadsheet's sums can have, in satang."""
_MAX_NUMBER_LENGTH: Final = 60
_MAX_TITLE_LENGTH: Final = 500


def read_number(value: Value) -> Decimal | None:
    """Return the number in a cell, or None if the cell is empty, `-` or not a number."""
    if isinstance(value, str) and (plain := _PLAIN.fullmatch(value)):
        return Decimal(value.replace(",", "") + ("" if plain[1] else ".0"))
    if isinstance(value, int | float):
        number = Decimal(repr(value))
        return number if number.is_finite() else None
    text = _flatten_cell_text(value)
    match = _NUMBER.fullmatch(text) if len(text) <= _MAX_NUMBER_LENGTH else None
    if match is None:
        return Decimal(text) if _SCIENTIFIC.fullmatch(text) else None
    return _number_from_match(match)


def read_money(value: Value, *, heading: str = "", scale: int | None = None) -> int | None:
    """Return a cell's amount in satang, or None if it has no amount or `would_lose_digits` is true.

    Args:
        value: The cell, such as `1,250,000`, `2.5 ล้านบาท` or `500 บาท`.
        heading: The column's heading, which may state the unit, as in `งบประมาณ (ล้านบาท)`. A unit in the cell wins.
        scale: The column's unit in baht, if it is already known.
    """
    if scale and isinstance(value, int):
        return value * scale * SATANG_PER_BAHT
    satang = _parse_satang(value, scale or scale_of(heading))
    return None if satang is None or _loses_digits(satang) else round(satang)


def read_amount(value: Value, scale: int) -> int | None:
    """Return the satang in a cell of a money column whose unit is `scale` baht, or None if they are unclear.

    A percentage is not an amount. A remark on the amount's share or funding source is ignored.
    """
    if isinstance(value, str):
        if match := _WITH_REMARK.fullmatch(value):
            value = match["amount"]
        if "%" in value or has_unclear_point(value, scale):
            return None
        if _MINUS_LAST.fullmatch(value.strip()):
            value = f"-{value.strip()[:-1]}"
    return read_money(value, scale=scale)


def has_unclear_point(value: Value, scale: int) -> bool:
    """Return whether the point of an amount such as `236.000` may separate thousands. Baht have two decimals."""
    return (
        scale == 1 and isinstance(value, str) and "." in value and bool(_GROUPED_BY_POINT.fullmatch(canonical(value)))
    )


def readings_of_point(text: str) -> list[str]:
    """Return what an amount with an unclear point can mean: `236,000` and `236` for `236.000`."""
    if not has_unclear_point(text, 1):
        return []
    text = canonical(text)
    return [text.replace(".", ","), *([text.rstrip("0").rstrip(".")] if re.fullmatch(r"\d+\.\d\d0", text) else [])]


def would_lose_digits(value: Value) -> bool:
    """Return whether an amount is small enough to mean millions and has fractions of a satang: `1.2345`."""
    satang = _parse_satang(value, 1)
    return satang is not None and _loses_digits(satang)


def _loses_digits(satang: Decimal) -> bool:
    return 0 < satang < MIN_PROJECT_SATANG and abs(satang - round(satang)) > _NOISE


def _parse_satang(value: Value, scale: int) -> Decimal | None:
    value = in_unit(value, scale)
    if isinstance(value, int | float) or _SCIENTIFIC.fullmatch(format_cell_value(value).strip()):
        number = read_number(value)
        return None if number is None else number * scale * SATANG_PER_BAHT
    text = _normalize_units(_flatten_cell_text(value))
    if "บาท" in text and (spelled := spelled_baht(text)) is not None:
        figures = SPELLED_AMOUNT.sub("", text).strip("()- ")
        return (
            spelled * SATANG_PER_BAHT if not figures or _parse_satang(figures, 1) == spelled * SATANG_PER_BAHT else None
        )
    if _SEVERAL_TERMS.search(format_cell_value(value)):
        baht = parse_number(text, BAHT)
        return None if baht is None else baht * SATANG_PER_BAHT
    text = f"{text[1:].strip()} บาท" if text.startswith("฿") else text
    match = _NUMBER.match(text) if len(text) <= _MAX_NUMBER_LENGTH else None
    number = _number_from_match(match) if match else None
    unit = _SCALE.fullmatch(text[match.end() :].strip()) if match else None
    if number is None or unit is None:
        return None
    if unit["times"]:
        scale = multiplier_of(unit["times"])
    elif unit[0].strip(".-"):  # The cell itself says baht, which overrides the column's unit.
        scale = 1
    return number * scale * SATANG_PER_BAHT


def scale_of(heading: str) -> int:
    """Return the unit of a heading in baht: 1,000,000 for `(ล้านบาท)`, or 1 if it names no unit."""
    return named_scale(heading) or 1


@lru_cache(maxsize=256)
def named_scale(text: str) -> int | None:
    """Return the unit, in baht, that a heading or title names.

    An amount such as `วงเงิน 50 ล้านบาท` does not count as a unit.
    """
    for match in _UNIT_IN_HEADING.finditer(_without_spelled_amounts(text)):
        if match["alone"] or not match["amount"] or _YEAR.fullmatch(match["amount"]):
            return multiplier_of(match["times"] or match["alone"] or "")
    return None


def declared_scale(text: str) -> int | None:
    """Return the unit, in baht, that a title or note declares: `หน่วย : ล้านบาท`. Mentioning money is not enough."""
    match = _UNIT_DECLARATION.search(_without_spelled_amounts(text))
    return multiplier_of(match["times"] or match["alone"] or "") if match else None


def _without_spelled_amounts(text: str) -> str:
    return SPELLED_AMOUNT.sub("…", _normalize_units(canonical(text)[:_MAX_TITLE_LENGTH]))


def is_blank_cell(value: Value) -> bool:
    """Return whether a cell is empty or holds a placeholder such as `-`, `n/a` or `ไม่มีข้อมูล`."""
    return value is None or (isinstance(value, str) and _NO_DATA.fullmatch(canonical(value)) is not None)


def _flatten_cell_text(value: Value) -> str:
    """Return a cell's text on one line.

    Numbers on separate lines give an empty string, because they would look like the digit groups of one number.
    """
    text = format_cell_value(value)
    text = "" if _ON_TWO_LINES.search(text) else canonical(text)
    # Several points are thousands separators.
    return text.replace(".", ",") if _BY_POINTS.fullmatch(text) else text


def _normalize_units(text: str) -> str:
    return _THOUSAND_IN_DIGITS.sub("พันบาท", with_thai_money_units(text))


def _number_from_match(match: re.Match[str]) -> Decimal | None:
    whole, _, fraction = match["digits"].strip().partition(".")
    if whole and not _GROUPS.fullmatch(whole.strip()):
        return None
    number = Decimal(f"{whole.replace(',', '').replace(' ', '') or 0}.{fraction or 0}")
    return -number if match["minus"] else number
