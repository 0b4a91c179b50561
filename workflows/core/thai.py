"""Normalises Thai text and digits, and lists the Thai month names."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.engine import mended

MONTHS: Final = (
    "มกราคม",
    "กุมภาพันธ์",
    "มีนาคม",
    "เมษายน",
    "พฤษภาคม",
    "มิถุนายน",
    "กรกฎาคม",
    "สิงหาคม",
    "กันยายน",
    "ตุลาคม",
    "พฤศจิกายน",
    "ธันวาคม",
)
SHORT_MONTHS: Final = ("ม.ค.", "ก.พ.", "มี.ค.", "เม.ย.", "พ.ค.", "มิ.ย.", "ก.ค.", "ส.ค.", "ก.ย.", "ต.ค.", "พ.ย.", "ธ.ค.")
_BUDDHIST_CENTURY: Final = 2500
_DIGITS: Final = str.maketrans("๐๑๒๓๔๕๖๗๘๙", "0123456789")
_HAS_DIGITS: Final = re.compile("[๐-๙]")


def expand_short_year(year: int) -> int:
    """Return a year of two digits in full: people write 69 for the year 2569 of the Buddhist era."""
    return year + _BUDDHIST_CENTURY if 0 <= year < 100 else year  # noqa: PLR2004 (two digits)


def trimmed(text: str) -> str:
    """Strip surrounding whitespace, but keep the leading empty cells of a pasted table."""
    plain = text.strip()
    before = text[: len(text) - len(text.lstrip())].rpartition("\n")[2]
    return "\t" * before.count("\t") + plain if "\t" in plain.partition("\n")[2] else plain


def tidy(text: str) -> str:
    """Repair mistyped and invisible characters, and return the text on one line with single spaces."""
    return " ".join((text if text.isascii() and text.isprintable() else mended(text)).split())


def canonical(text: str) -> str:
    """Normalise a text for comparison, using `tidy` and Arabic digits."""
    return to_arabic_digits(tidy(text))


def comparison_key(name: str) -> str:
    """Return the key by which names are compared. It ignores spaces, case, mistyped marks and the kind of digits.

    Do not store it: a stored key needs a function of its own, whose results never change.
    """
    return canonical(name).casefold().replace(" ", "")


def to_arabic_digits(text: str) -> str:
    """Replace Thai digits with the digits 0 to 9."""
    return text.translate(_DIGITS) if _HAS_DIGITS.search(text) else text


def shortened(text: str, max_length: int) -> str:
    """Return a text on one line of at most `max_length` characters, with an ellipsis if it was cut."""
    line = " ".join(text.split())
    return line if len(line) <= max_length else f"{line[: max_length - 1]}…"
