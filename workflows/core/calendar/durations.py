"""Reads a duration that somebody typed in Thai, in English or in ISO 8601, whatever the interface language is.

The diagram editor gets `UNITS` from the server, and a test checks that `modeler/durations.js` reads the same.
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Final

WORKING: Final = "working-days"
CALENDAR: Final = "calendar-days"
MONTHS: Final = "months"

UNITS: Final[dict[str, tuple[int, str]]] = {
    word: (days, kind)
    for days, kind, words in (
        (1, "", "วัน day d"),
        (1, WORKING, "วันทำการ วันทำงาน วันราชการ workingday workday businessday wd"),
        (1, CALENDAR, "วันปฏิทิน วันตามปฏิทิน calendarday"),
        (7, CALENDAR, "สัปดาห์ อาทิตย์ week wk"),
        (30, CALENDAR, "เดือน month"),
        (365, CALENDAR, "ปี year"),
    )
    for word in words.split()
}
"""The number and kind of days in each unit. The keys are singular and have no spaces or hyphens."""

_MONTHS_IN_UNIT: Final = {UNITS["month"]: 1, UNITS["year"]: 12}
_NORMALIZED_CHARACTERS: Final = str.maketrans("๐๑๒๓๔๕๖๗๘๙−", "0123456789-", "\u200b\u200c\u200d\ufeff")
_ISO: Final = re.compile(r"p(?:(\d+)y)?(?:(\d+)m)?(?:(\d+)w)?(?:(\d+)d)?", re.ASCII)
_ISO_UNITS: Final = ("year", "month", "week", "calendarday")
_TERM: Final = re.compile(r"(\d{1,3}(?:[, ]\d{3})+|\d+)(?:\.0+)?(\D*)", re.ASCII)
_MAX_TEXT_LENGTH: Final = 80


@dataclass(frozen=True, slots=True)
class Duration:
    """A number of days. `kind` is `WORKING`, `CALENDAR`, or empty if the text does not say, as in "5 days"."""

    days: int
    kind: str = ""


def read_duration(typed: str, *, exact: bool = False) -> Duration | None:
    """Read a text such as "5 working days", "๒ สัปดาห์ ๓ วัน" or "P10D". The caller checks the range and the kind.

    Return None if the text is not a whole number of days, or if it mixes working days with other units.
    With `exact`, also return None for months and years, whose lengths vary.
    """
    text = _normalize(typed)
    sign = -1 if text.startswith("-") else 1
    terms = _split_terms(re.sub(r"^[-+] ?", "", text)) if len(text) <= _MAX_TEXT_LENGTH else []
    if len(terms) == 1 and not terms[0][1]:
        return Duration(sign * terms[0][0])
    if not terms or any(unit not in UNITS for _count, unit in terms):
        return None
    lengths, kinds = zip(*(UNITS[unit] for _count, unit in terms), strict=True)
    # Reject a repeated unit ("2 days 3 days") and working days combined with another unit.
    if len(set(lengths)) < len(terms) or (WORKING in kinds and len(terms) > 1):
        return None
    if exact and max(lengths) > UNITS["week"][0]:
        return None
    days = sum(count * UNITS[unit][0] for count, unit in terms)
    kind = next(filter(None, kinds), "")
    return Duration(sign * days, kind)


def read_months(typed: str) -> int | None:
    """Read a text such as "6 months", "๑ ปี ๖ เดือน" or "3". Return None if it has any unit but months and years."""
    text = _normalize(typed)
    terms = _split_terms(text) if len(text) <= _MAX_TEXT_LENGTH and read_duration(text) else []
    if not terms or any(UNITS[unit or "month"] not in _MONTHS_IN_UNIT for _count, unit in terms):
        return None
    return sum(count * _MONTHS_IN_UNIT[UNITS[unit or "month"]] for count, unit in terms)


def _normalize(typed: str) -> str:
    # Some keyboards and PDF files write the vowel of ทำ as two characters.
    return " ".join(typed.translate(_NORMALIZED_CHARACTERS).replace("\u0e4d\u0e32", "\u0e33").lower().split())


def _split_terms(text: str) -> list[tuple[int, str]]:
    """Split a text into numbers and their units."""
    if iso := _ISO.fullmatch(text):
        return [(int(count), unit) for count, unit in zip(iso.groups(), _ISO_UNITS, strict=True) if count]
    matches = _TERM.findall(text) if _TERM.match(text) else []
    terms: list[tuple[int, str]] = []
    for number_text, unit_text in matches:
        number = int(re.sub("[, ]", "", number_text))
        # The keys of `UNITS` have no spaces, hyphens or plural endings.
        unit_key = re.sub(r" |-(?=[a-z])|(?<=[a-z])s ?$", "", unit_text)
        terms.append((number, unit_key))
    return terms
