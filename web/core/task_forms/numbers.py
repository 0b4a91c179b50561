"""Finds the unit of a field, and reads a typed quantity in that unit.

For example, "2 ล้าน 5 แสน" (two million five hundred thousand) is 2500000 in a field that counts baht. A satang is a
hundredth of a baht.
"""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.calendar.durations import CALENDAR, UNITS, Duration, read_duration
from saanphaen.workflows.core.typed_values.numbers import (
    BAHT,
    MULTIPLIER_WORD,
    PERCENT,
    PERCENT_WORD,
    parse_baht,
    parse_bare_number,
    parse_number,
)

_CHARACTER_MAP: Final = str.maketrans("๐๑๒๓๔๕๖๗๘๙−", "0123456789-", "\u200b\u200c\u200d\ufeff")
_GROUPED: Final = re.compile(r"(?<![\d.,])\d{1,3}(?:[, ]\d{3})+(?![\d,])")
SATANG: Final = "สตางค์"
# A unit of money, such as baht or million baht.
_MONEY: Final = re.compile(rf"({MULTIPLIER_WORD}{{0,2}}){BAHT}")
_ENGLISH_MONEY: Final = re.compile(r"\b(?:(?:million|thousand)s? (?:of )?)?baht\b", re.IGNORECASE)
_NAMES_BAHT: Final = re.compile(rf"{BAHT}|฿|baht|thb", re.IGNORECASE)
# Labels that imply baht: credit limit, budget, price, value and amount.
_MONEY_LABEL: Final = re.compile("^(?:วงเงิน|งบ|ราคา|มูลค่า|จำนวนเงิน)")
WORKING_DAYS: Final = "วันทำการ"
CALENDAR_DAYS: Final = "วันปฏิทิน"
# Units that a label can imply, such as days, months, people, times, points and projects.
_UNITS: Final = (WORKING_DAYS, CALENDAR_DAYS, "วัน", "เดือน", "คน", "ครั้ง", "คะแนน", "แห่ง", "โครงการ", "ตัวอักษร", "ตำแหน่ง")
_KNOWN_UNITS: Final = frozenset({*_UNITS, "นาที", "ชั่วโมง", "สัปดาห์", "ปี", BAHT})
_ENGLISH_DAYS: Final = re.compile(r"\b(?:(?:working|business|calendar) )?days\b")
_DAY_UNITS_PATTERN: Final = "|".join(word.replace("day", "[ -]?days?") for word in sorted(UNITS, key=len, reverse=True))
_UNIT_AFTER_NUMBER: Final = re.compile(rf"(?<=\d) ?({_DAY_UNITS_PATTERN})(?![\da-z])", re.IGNORECASE)
_TRAILING_UNIT: Final = re.compile(r"[-+]?[\d.]+ ?(\D+)")


def normalize_numbers(typed: str, unit: str = "") -> str:
    """Return a typed quantity in machine-readable form and without its trailing unit."""
    text = _GROUPED.sub(lambda match: re.sub("[, ]", "", match[0]), " ".join(typed.translate(_CHARACTER_MAP).split()))
    if _MONEY.fullmatch(unit):
        amount = parse_number(text, unit)
        return text if amount is None else f"{amount:f}"
    if unit == SATANG and _NAMES_BAHT.search(text):
        satang = parse_baht(text, signed=True)
        return text if satang is None else str(satang)
    if _kind_of_days(unit):
        return _in_days(text, unit)
    return re.sub(rf"(?<=\d) ?{re.escape(unit)}(?!\d)", "", text, flags=re.IGNORECASE) if unit else text


def parse_quantity(typed: str, unit: str) -> Decimal | None:
    """Return a number in a unit, converting weeks to days and baht to satang. For satang, "10 ล้าน" is unclear."""
    if unit == SATANG:
        return parse_bare_number(normalize_numbers(typed, unit))
    number = parse_number(typed, unit)
    return parse_number(normalize_numbers(typed, unit), unit) if number is None else number


def mismatched_unit(typed: str, unit: str) -> str:
    """Return the unit typed after a number if it differs from the field's unit, otherwise ""."""
    match = _TRAILING_UNIT.fullmatch(normalize_numbers(typed))
    typed_unit = match[1].lower() if match else ""
    duration = read_duration(typed)
    kind = _kind_of_days(unit)
    if duration and kind:
        return "" if duration.kind in {"", kind} and read_duration(typed, exact=True) else typed_unit or typed.strip()
    return (
        typed_unit
        if unit and (duration or typed_unit in _KNOWN_UNITS) and typed_unit != unit and not _same_days(typed_unit, unit)
        else ""
    )


def unit_from_label(label: str) -> str:
    """Return the unit that a label implies, such as days for `จำนวนวัน`, or "" if there is none."""
    if money := _MONEY.search(label):
        return money[0]
    if SATANG in label:
        return SATANG
    days = match[0] if (match := _ENGLISH_DAYS.search(label.lower())) else ""
    return BAHT if _MONEY_LABEL.match(label) else next((unit for unit in _UNITS if unit in label), days)


def quantity_unit(label: str) -> str:
    """Return the unit in which to read the numbers under a Thai or English label."""
    if money := _ENGLISH_MONEY.search(label):
        return money[0]
    # A label such as "งบที่เบิกจ่าย (ร้อยละ)" mentions money, but asks for a percentage.
    return PERCENT if PERCENT_WORD.search(label) and BAHT not in label else unit_from_label(label)


def with_commas(text: str) -> str:
    """Add thousands separators to the numbers in a text. Four-digit numbers are skipped, as they may be years."""
    return re.sub(r"(?<!\d)(?<!\d\.)[1-9]\d{4,39}(?!\d)", lambda match: f"{int(match[0]):,}", text)


def _kind_of_days(unit: str) -> str:
    """Return the kind of days (working or calendar) that a unit counts, or "" for other units."""
    duration = read_duration(f"1 {unit}") if unit.strip() else None
    return (duration.kind or CALENDAR) if duration and duration.days == 1 else ""


def _same_days(typed_unit: str, unit: str) -> bool:
    """Return whether a typed unit means the same kind of days as the field's unit."""
    kind = _kind_of_days(unit)
    return bool(kind) and read_duration(f"1 {typed_unit}") in {Duration(1), Duration(1, kind)}


def _in_days(text: str, unit: str) -> str:
    """Convert a duration to the field's days. In a range or comparison, only remove the matching unit words."""
    duration = read_duration(text, exact=True)
    if duration and duration.kind in {"", _kind_of_days(unit)}:
        return str(duration.days)
    return _UNIT_AFTER_NUMBER.sub(lambda match: "" if _same_days(match[1], unit) else match[0], text)
