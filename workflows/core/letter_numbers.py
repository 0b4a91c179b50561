"""Compares the numbers of official letters, which people type in many ways.

A number such as "มท 0211.6/1234" consists of an abbreviation, the code of the issuing office and a serial number.
"""

from __future__ import annotations

import datetime as dt
import re
import unicodedata
from typing import Final

from saanphaen.workflows.core.thai import tidy

_HALF_A_YEAR: Final = dt.timedelta(days=183)
_INVISIBLE_CATEGORIES: Final = frozenset({"Cc", "Cf"})
# Fillers, the blank Braille pattern and variation selectors are invisible too, but belong to other categories.
_OTHER_INVISIBLES: Final = re.compile(
    r"[\u034f\u115f\u1160\u17b4\u17b5\u180b-\u180f\u2800\ufe00-\ufe0f\U000e0100-\U000e01ef]"
)
_TONE_BEFORE_VOWEL: Final = re.compile(r"([\u0e48-\u0e4b])([\u0e31\u0e34-\u0e39])")
_SLASH: Final = re.compile(r"[\\\u2044\u2215]")
_DASH: Final = re.compile(r"[\u2010-\u2015\u2212]")
_PUNCTUATION: Final = re.compile(r"(?:[^\w\u0e01-\u0e4e]|_)+")
# Words that may precede the number: grades of urgency, "with reference to", "letter" and "number".
_LABELS: Final = re.compile(r"^(?:ด่วนที่สุด|ด่วนมาก|ด่วน|อ้างถึง|ตาม|หนังสือ|เลข|ที่)+")
_PREFIX: Final = re.compile(r"^[^0-9]*")
# Matches a date that follows the number, without spaces: `ลงวันที่5ม.ค.2570` (dated 5 Jan 2570) or `ลว.5/1/2570`.
_DATE: Final = re.compile(
    r"""
    (?: (?:ลง)?วันที่ | (?<!/)ล\.?ว ) [.:]*
    (?: [0-9]{1,4} [/.-] [0-9]{1,2} [/.-] [0-9]{1,4}
      | [0-9]{1,2} [.-]? [a-z\u0e01-\u0e4e] [a-z\u0e01-\u0e4e.,-]* [0-9]{0,4}
      | $ )
    """,
    re.VERBOSE,
)
_LEADING_ZEROS: Final = re.compile(r"(?<![0-9.])0+(?=[0-9])")


def letter_number_key(number: str) -> str:
    """Return the key that all spellings of a letter number share. It is empty if the text holds no digit.

    The key ignores the script of the digits, spaces, invisible characters, letter case, labels such as "ที่", a date
    after the number, leading zeros and punctuation that separates nothing. It keeps a dot between digits and the zeros
    after that dot, because 0023.11, 00231.1 and 0023.011 are different offices. Store and show the number as it was
    typed, and use the key only to compare.
    """
    text = _comparable_text(number)
    serial = _PREFIX.sub("", text)
    if not serial:
        return ""
    office = _LABELS.sub("", _PUNCTUATION.sub("", text.removesuffix(serial)))
    serial = _DATE.sub(",", serial)
    serial = _PUNCTUATION.sub(_separator, serial)
    return office + _LEADING_ZEROS.sub("", serial)


def is_blank_letter_number(number: str) -> bool:
    """Return whether a text shows nothing but labels. A dash or a word for a letter without a number is not blank."""
    return not _LABELS.sub("", _comparable_text(number)).strip(".:")


def is_same_letter_number(first: str, second: str) -> bool:
    """Return whether two texts spell the same letter number. Two letters without a number are not the same."""
    key = letter_number_key(first)
    return bool(key) and key == letter_number_key(second)


def is_same_letter(first_number: str, first_date: dt.date, second_number: str, second_date: dt.date) -> bool:
    """Return whether two dated entries record the same letter.

    Offices restart their numbers each calendar year, so a number can return in another year after half a year or more.
    Entries without a number are the same if they have the same text and date.
    """
    if not letter_number_key(first_number):
        return first_date == second_date and _comparable_text(first_number) == _comparable_text(second_number)
    is_same_period = first_date.year == second_date.year or abs(first_date - second_date) < _HALF_A_YEAR
    return is_same_period and is_same_letter_number(first_number, second_number)


def _comparable_text(number: str) -> str:
    text = unicodedata.normalize("NFKC", tidy(number)).casefold()
    text = "".join(_comparable_character(character) for character in text)
    text = _OTHER_INVISIBLES.sub("", text)
    text = _TONE_BEFORE_VOWEL.sub(r"\2\1", text)
    text = _SLASH.sub("/", text)
    return _DASH.sub("-", text)


def _comparable_character(character: str) -> str:
    if character.isspace() or unicodedata.category(character) in _INVISIBLE_CATEGORIES:
        return ""
    return str(int(character)) if character.isdecimal() else character


def _separator(punctuation: re.Match[str]) -> str:
    """Reduce punctuation after the first digit to an inner slash, the marks between digits, or nothing."""
    before = punctuation.string[punctuation.start() - 1]
    after = punctuation.string[punctuation.end() : punctuation.end() + 1]
    if after and "/" in punctuation[0]:
        return "/"
    return "".join(dict.fromkeys(punctuation[0])) if before.isdecimal() and after.isdecimal() else ""
