"""Finds the unit of a field, and normalises the numbers within a range, a comparison or a duration.

For example, "2 ล้าน 5 แสน" (two million five hundred thousand) becomes 2500000 in a field that counts baht. A satang is
a hundredth of a baht.
"""

from __future__ import annotations

import re
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.calendar.durations import CALENDAR, UNITS, Duration, read_duration
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.typed_values.numbers import BAHT, MULTIPLIER_WORD, multiplier_of, parse_number

_CHARACTER_MAP: Final = str.maketrans("๐๑๒๓๔๕๖๗๘๙−", "0123456789-", "\u200b\u200c\u200d\ufeff")
_GROUPED: Final = re.compile(r"(?<![\d.,])\d{1,3}(?:[, ]\d{3})+(?![\d,])")
SATANG: Final = "สตางค์"
_FIGURE: Final = r"\d{1,20}(?:\.\d{1,10})?"
# A number with one or two multiplier words, such as "2 ล้าน".
_TERM: Final = re.compile(rf"({_FIGURE}) ?({MULTIPLIER_WORD}{{1,2}})")
_AMOUNT: Final = re.compile(
    rf"(?<!\d)(?<!\d\.)(?:(?:{_TERM.pattern}(?: ?{_TERM.pattern}){{0,4}})(?: ?{BAHT})?"
    rf"|(?:{_FIGURE}) ?{BAHT})(?!\d)"
)
_RANGE: Final = re.compile(rf"({_FIGURE})( ?[-–] ?)({_FIGURE}) ?({MULTIPLIER_WORD}{{1,2}}|{BAHT})( ?{BAHT})?")
# A unit of money, such as baht or million baht.
_MONEY: Final = re.compile(rf"({MULTIPLIER_WORD}{{0,2}}){BAHT}")
_NO_SATANG: Final = re.compile(rf"(?:(?<=\d)|(?<={BAHT})) ?\.[-–](?= ?{BAHT}$|$)")  # as in 13,000.-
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
    """Return a text with its numbers in machine-readable form and without their trailing unit."""
    text = _GROUPED.sub(lambda match: re.sub("[, ]", "", match[0]), " ".join(typed.translate(_CHARACTER_MAP).split()))
    if money := _MONEY.fullmatch(unit):
        return _AMOUNT.sub(
            lambda match: _convert_amount(match, multiplier_of(money[1])), _expand_range_unit(_NO_SATANG.sub("", text))
        )
    if unit == SATANG and BAHT in text:
        return _AMOUNT.sub(lambda match: _convert_amount(match, Decimal("0.01")), _expand_range_unit(text))
    if _kind_of_days(unit):
        return _in_days(text, unit)
    return re.sub(rf"(?<=\d) ?{re.escape(unit)}(?!\d)", "", text, flags=re.IGNORECASE) if unit else text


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


def _expand_range_unit(text: str) -> str:
    """Apply the unit in `50–100 ล้าน` (million) to both ends, unless the first is larger, as in `500000–2 ล้าน`."""
    span = _RANGE.fullmatch(text)
    if span is None or Decimal(span[1]) > Decimal(span[3]):
        return text
    return f"{span[1]}{span[4]}{span[2]}{span[3]}{span[4]}"


def _convert_amount(match: re.Match[str], unit: int | Decimal) -> str:
    """Convert an amount such as `2 ล้าน 5 แสน` to the given unit. It is unchanged unless the multipliers descend."""
    baht = parse_number(match[0], BAHT)
    return match[0] if baht is None else format_trimmed(baht / unit, grouped=False)
