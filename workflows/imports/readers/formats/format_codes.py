"""Parses Excel's number format codes (ECMA-376, 18.8.31) as far as they change what a cell means."""

from __future__ import annotations

import operator
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Final

from saanphaen.workflows.core.typed_values.numbers import (
    MILLION_BAHT_SIGN,
    MULTIPLIER_WORD,
    SCALE_WORD,
    multiplier_of,
    with_thai_money_units,
    with_thai_multipliers,
)
from saanphaen.workflows.imports.readers.formats.number_formats import DisplayKind

# Built into Excel by number (ECMA-376, 18.8.30); 27 to 36 and 50 to 58 are East Asian dates, 59 to 81 Thai formats.
_BUILT_IN: Final = {
    **dict.fromkeys((*range(14, 18), 22, *range(27, 37), *range(50, 59), *range(71, 75), 77, 81), DisplayKind.DATE),
    **dict.fromkeys((*range(18, 22), 45, 46, 47, 75, 76, 78, 79, 80), DisplayKind.TIME),
    **dict.fromkeys((9, 10, 67, 68), DisplayKind.PERCENT),
}
_MAX_LENGTH: Final = 255  # Excel's limit
# The index of the fourth section of a code, which formats text.
_TEXT_SECTION: Final = 3
MAX_FACTOR: Final = 10**12
_MULTIPLIER: Final = re.compile(f"{SCALE_WORD}|{MILLION_BAHT_SIGN}")
_ABBREVIATION: Final = re.compile(r"\b(?:k|m|mb|mn|b|bn)\b", re.IGNORECASE)
_TOKEN: Final = re.compile(
    rf'"[^"]*"|[\\_*].|\[[^\]]*\]|general|am/pm|a/p|e[+-]|บาท|{MULTIPLIER_WORD}|.', re.IGNORECASE
)
_ELAPSED: Final = re.compile(r"\[(h+|m+|s+|ช+|น+|ท+)\]", re.IGNORECASE)
_CONDITION: Final = re.compile(r"\[(<=|>=|<>|<|>|=) *(-?\d+(?:\.\d+)?)\]")
_COMPARE: Final = {
    "<": operator.lt,
    "<=": operator.le,
    ">": operator.gt,
    ">=": operator.ge,
    "=": operator.eq,
    "<>": operator.ne,
}
_DATE: Final = re.compile(r"[ydbeปวด]", re.IGNORECASE)
_TIME: Final = re.compile(r"[hsชนท]", re.IGNORECASE)
_ZEROS_OF_TIME: Final = re.compile(r"(?<=[sSท])\.0+|(?:00)?:00")
_PLACEHOLDER: Final = re.compile("[0#?@]")
_SCALING: Final = re.compile(r"(?<=[0#?.]),++(?![0#?])")
_THREE_DECIMALS: Final = re.compile(r"\.000(?![0#?%,])")
_DIGIT_MASK: Final = re.compile(r"0(?:[- ]?[0#])+")

Condition = tuple[str, float]


@dataclass(frozen=True, slots=True, kw_only=True)
class FormatSection:
    """How a format shows the numbers that meet one condition."""

    display_kind: DisplayKind = DisplayKind.NUMBER
    condition: Condition | None = None
    divisor: int = 1
    unit: int = 1
    """The multiplier that the format prints next to the number."""
    has_three_decimals: bool = False
    mask: str = ""
    """The digit pattern of a code or phone number, such as `000-000-0000`."""
    literal: str | None = None
    """The text that is shown instead of the number. If it is empty, the number is invisible."""


@dataclass(frozen=True, slots=True)
class NumberFormat:
    """The sections of a format, in the order in which their conditions are tested."""

    sections: Sequence[FormatSection] = ()
    hides_text: bool = False

    @property
    def is_plain(self) -> bool:
        """Whether the format only rounds and decorates numbers."""
        return all(replace(section, condition=None) == _PLAIN for section in self.sections)

    def section_for(self, number: float) -> FormatSection:
        """Return the section that shows a number."""
        for section in self.sections:
            if section.condition is None or _COMPARE[section.condition[0]](number, section.condition[1]):
                return section
        return _PLAIN


_PLAIN: Final = FormatSection()
GENERAL: Final = NumberFormat()


@lru_cache(maxsize=512)
def number_format(number: int, code: str | None) -> NumberFormat:
    """Return the format with a code, or the built-in format with this number if the code is None."""
    if not code:
        return NumberFormat((FormatSection(display_kind=_BUILT_IN[number]),)) if number in _BUILT_IN else GENERAL
    parts: list[list[str]] = [[]]
    for token in _TOKEN.findall(code[:_MAX_LENGTH]):
        if token == ";":  # noqa: S105 (not a password)
            parts.append([])
        else:
            parts[-1].append(token)
    numeric = [part for part in parts[:_TEXT_SECTION] if "@" not in part]
    # The implied condition of each section, for a code with zero to three numeric sections.
    by_sign: list[list[Condition | None]] = [[], [None], [(">=", 0), None], [(">", 0), ("<", 0), None]]
    sections = tuple(map(_parse_section, numeric, by_sign[len(numeric)]))
    return NumberFormat(sections, hides_text=len(parts) > _TEXT_SECTION and parts[_TEXT_SECTION] in ([], ['""']))


def parse_condition(text: str) -> Condition | None:
    """Return the comparison in `[>=1000]`."""
    match = _CONDITION.search(text)
    return (match[1], float(match[2])) if match else None


def printed_unit(text: str, divisor: int) -> int:
    """Return the multiplier that the text of a format names. `M` or `K` names one only if the format divides."""
    words = " ".join(_MULTIPLIER.findall(text.lower()))
    unit = min(multiplier_of(with_thai_multipliers(with_thai_money_units(words))), MAX_FACTOR)
    return divisor if unit == 1 and _ABBREVIATION.search(text) else unit


def _parse_section(parts: Sequence[str], by_sign: Condition | None) -> FormatSection:
    """Parse one section of a format code. `by_sign` is its condition unless it states another."""
    parts = ["#" if part.lower() == "general" else part for part in parts]
    brackets = "".join(part for part in parts if part[0] == "[")
    symbols = _ZEROS_OF_TIME.sub("", "".join(part for part in parts if len(part) == 1))
    text = "".join(part.strip('"').removeprefix("\\") for part in parts if part[0] not in "[_*").strip()
    condition = parse_condition(brackets) or by_sign
    if _ELAPSED.search(brackets):
        return FormatSection(display_kind=DisplayKind.TIME, condition=condition)
    if _PLACEHOLDER.search(symbols) and "yy" not in symbols.lower():
        has_fixed_digits = any(len(part) > 1 and "0" in part for part in parts[1:])
        divisor = min(1000 ** len("".join(_SCALING.findall(symbols))), MAX_FACTOR)
        return FormatSection(
            display_kind=DisplayKind.PERCENT if "%" in symbols else DisplayKind.NUMBER,
            condition=condition,
            divisor=divisor,
            unit=printed_unit(_PLACEHOLDER.sub(" ", text), divisor),
            has_three_decimals=_THREE_DECIMALS.search(symbols) is not None,
            mask=text if _DIGIT_MASK.fullmatch(text) and not has_fixed_digits else "",
        )
    if _TIME.search(symbols) and not _DATE.search(symbols):
        return FormatSection(display_kind=DisplayKind.TIME, condition=condition)
    if _DATE.search(symbols) or "m" in symbols.lower():
        return FormatSection(display_kind=DisplayKind.DATE, condition=condition)
    is_colour_only = brackets and not text and not parse_condition(brackets)
    return FormatSection(condition=condition, literal=None if is_colour_only else text)
