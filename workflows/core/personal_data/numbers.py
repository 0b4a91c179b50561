"""Finds Thai phone and identification numbers, and distinguishes them from amounts, dates and codes."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterator
from enum import StrEnum
from typing import Final


class PersonalNumberKind(StrEnum):
    """The kinds of personal number. Passport and bank account numbers count as identification numbers."""

    ID_NUMBER = "id_number"
    PHONE = "phone"


# A lookahead that rejects a number followed by more digits or by a unit, such as baht, people or metres.
NO_AMOUNT: Final = r"(?!\d|,\d{3}| ?(?:บาท|ล้าน|ไร่|คน|ราย|แห่ง|คัน|ปี|วัน|เมตร|กม|กิโล|ครั้ง|หลัง|ตัว|ชั้น|ล้อ|เลน|%))"

_FLAGS: Final = re.IGNORECASE | re.ASCII
_NON_KEYBOARD_CHARACTER: Final = re.compile("[^ -~ก-๎]")
_GAP: Final = r"[\s\-._/()*]{0,3}"
_SHORT_GAP: Final = r"[ \-.]?"
# A phone number that is spelled out in Thai words, beginning with "zero".
_SPOKEN: Final = "ศูนย์(?:[ -]?(?:ศูนย์|หนึ่ง|สอง|โท|สาม|สี่|ห้า|หก|เจ็ด|แปด|เก้า)){8,9}"
_MAY_HAVE_NUMBER: Final = re.compile(rf"\d(?:\D{{0,3}}[\do]){{5}}|{_SPOKEN}", _FLAGS)

# Numbers after a label: ID card, bank account, passport or telephone. The first group of each pattern is the number.
_LABELLED: Final = tuple(
    (kind, re.compile(pattern, _FLAGS))
    for kind, pattern in (
        (PersonalNumberKind.ID_NUMBER, rf"(?:บัตร|ประจำตัว|ปชช)\D{{0,20}}(\d(?:{_GAP}\d){{12}}|\d{{12,14}})(?!\d)"),
        (PersonalNumberKind.ID_NUMBER, r"(?:เลข(?:ที่)?บัญชี|บัญชีเลขที่|พร้อมเพย์)\D{0,20}(\d(?:[ -]?\d){9,14})(?!\d)"),
        (PersonalNumberKind.ID_NUMBER, r"(?:หนังสือเดินทาง|พาสปอร์ต|passport)\D{0,20}?\b([a-z]{1,2}\d{6,8})\b"),
        (
            PersonalNumberKind.PHONE,
            rf"(?:โทร(?!ม|ทัศน์|คมนาคม)|เบอร์|มือถือ|\btel|phone)[^\d+(]{{0,10}}([+(]?\d(?:{_GAP}\d){{8,19}})",
        ),
        (PersonalNumberKind.PHONE, f"({_SPOKEN})"),
    )
)
_THIRTEEN_DIGITS: Final = re.compile(rf"(?<!\d)(?=(\d(?:{_SHORT_GAP}\d){{12}})(?!\d))")
_GROUPED_AS_ID: Final = re.compile(rf"(?<!\d)(\d{_GAP}\d{{4}}{_GAP}\d{{5}}{_GAP}\d\d{_GAP}\d)(?!\d)")
# Thai phone numbers begin with 0 or the country code 66. People sometimes type the letter o for a zero.
_PHONES: Final = tuple(
    re.compile(pattern, _FLAGS)
    for pattern in (
        (
            rf"(?<!\d)(?=((?:\((?=\+?\d{{1,3}}\)))?(?:(?:\+ ?|00|(?<=\())66{_GAP}0?|0|(?<![a-z])o){_GAP}"
            rf"(?:[689](?:{_GAP}[\do]){{8}}|[2-7](?:{_GAP}\d){{7}}))(?!\d))"
        ),
        rf"(?<![\d/])((?:\+66|0){_SHORT_GAP}[2-9](?:{_SHORT_GAP}\d){{7,8}})(?![\d/])",  # one digit too many or too few
        rf"(?<![\d/])(66(?:[ -][2-7]|{_SHORT_GAP}[689]{_SHORT_GAP}\d)(?:{_SHORT_GAP}\d){{7}})(?![\d/])",
    )
)
# Matches digits that only look like a phone number: `05/12/2569 9`, `08.30-16.30`, `2566 2567 2568` or `0.25 0.30`.
_DATE_OR_FIGURES: Final = re.compile(
    r"\d\d([/.-])\d\d?\1(?:(?:25|20)\d\d(?!\d)|\d\d\s).*"  # 05/12/2569 9
    r"|\d\d\.[0-5][05][ -]+\d\d?\.[0-5][05].*"  # 08.30-16.30
    r"|(?:25[4-9]\d[ -]+){2}.*"  # 2566 2567 2568
    r"|(?:0|[1-9]\d*)\.\d+(?:[\s/-]+\d+\.\d+)+(?:\s+\d+)?|(?:0|[1-9]\d*)\.\d+",  # 0.25 0.30 0.35
    re.DOTALL,
)
# Labels of numbers that are not personal, such as project, budget, contract and procurement codes.
_CODE_LABEL: Final = re.compile(
    r"(?:(?:รหัส|เลขที่)(?:โครงการ|งบประมาณ|กิจกรรม|ผลผลิต|สัญญา)|project (?:code|id)|e-?gp|gfmis|isbn)[ :]*\Z", _FLAGS
)
# The two-letter abbreviation with which the number of an official letter begins.
_LETTER_PREFIX: Final = re.compile(r"(?:(?<![ก-๎])|(?<=ที่))[ก-ฮ]{2}\.? ?\Z")
_LETTER_NUMBER: Final = re.compile(r"\d{4,5}(?:\.\d{1,3}){0,2} ?/ ?\d{1,5}")  # after its prefix: มท 0211.6/1234
_INSIDE_NUMBER: Final = re.compile(r"\d[.,:/-]\Z")
_INTEGER_PART: Final = re.compile(r"(?:[\d-]\d|0)\.\Z")
_IN_A_LIST: Final = re.compile(r"(?:(?:\d[ .)-]{0,2}){8}\d[.,/-]|(?<!\S)[1-9]\.)\Z")  # after another number, or "2."
_SURELY_PHONE: Final = re.compile(r"0[689]\d[ -]?\d{3}[ -]?\d{4}|[+(].*")
_MONEY: Final = re.compile(r"(?:\.\d\d)? ?(?:บาท(?!หลวง)|ล้าน(?!นา)|baht)", _FLAGS)
_THOUSANDS: Final = re.compile(r"(?<!\d{4})(?<!\d{5}[ -]\d\d[ -]\d),\d{3}(?![\d -]{7}|/\d| ?หมู่)")
_NO_UNIT: Final = re.compile(NO_AMOUNT)
_CONTEXT_LENGTH: Final = 24  # characters before a number


def to_keyboard_characters(text: str) -> str:
    """Replace digits of any script, dashes, spaces and wide letters with ASCII ones. Positions do not change."""
    return _NON_KEYBOARD_CHARACTER.sub(lambda match: _keyboard_character(match[0]), text)


def find_numbers(plain: str, *, mistyped: bool) -> Iterator[tuple[int, int, PersonalNumberKind]]:
    """Yield the start, end and kind of each personal number in a result of `to_keyboard_characters`. They may overlap.

    With `mistyped`, 13 plain digits count as an ID number even if the check digit is wrong.
    """
    if _MAY_HAVE_NUMBER.search(plain) is None:
        return
    candidates = [(kind, match) for kind, pattern in _LABELLED for match in pattern.finditer(plain)]
    candidates += [(PersonalNumberKind.ID_NUMBER, match) for match in _id_numbers(plain, mistyped=mistyped)]
    candidates += [
        (PersonalNumberKind.PHONE, match)
        for pattern in _PHONES
        for match in pattern.finditer(plain)
        if not _is_fragment(match)
    ]
    for kind, match in candidates:
        is_code = has_code_label(_text_before(match)) or _is_letter_number(match)
        is_amount = _MONEY.match(plain, match.end(1)) or _THOUSANDS.match(plain, match.end(1))
        if not (is_code or is_amount or _DATE_OR_FIGURES.fullmatch(match[1].lstrip("("))):
            yield *match.span(1), kind


def has_code_label(before: str) -> bool:
    """Return whether the text before a number calls it a code, such as that of a project."""
    return _CODE_LABEL.search(before) is not None


def _id_numbers(plain: str, *, mistyped: bool) -> Iterator[re.Match[str]]:
    for match in _THIRTEEN_DIGITS.finditer(plain):
        if has_check_digit(match[1]) and not _is_fraction(match):
            yield match
    for match in _GROUPED_AS_ID.finditer(plain):
        is_as_on_card = [*map(len, re.findall(r"\d+", match[1]))] == [1, 4, 5, 2, 1]
        may_be_mistyped = mistyped and match[1][0] not in "09" and _NO_UNIT.match(plain, match.end())
        if is_as_on_card or ((may_be_mistyped or has_check_digit(match[1])) and not _is_fraction(match)):
            yield match


def _is_fragment(match: re.Match[str]) -> bool:
    """Return whether a match continues a longer figure or code, and is not the next phone number in a list."""
    before = _text_before(match)
    continues = _INSIDE_NUMBER.search(before) and not _IN_A_LIST.search(before)
    return bool(continues) and (_is_fraction(match) or not _SURELY_PHONE.fullmatch(match[1]))


def _is_letter_number(match: re.Match[str]) -> bool:
    return bool(_LETTER_NUMBER.fullmatch(match[1]) and _LETTER_PREFIX.search(_text_before(match)))


def _is_fraction(match: re.Match[str]) -> bool:
    return match[1].isdigit() and _INTEGER_PART.search(_text_before(match)) is not None


def _text_before(match: re.Match[str]) -> str:
    return match.string[max(0, match.start(1) - _CONTEXT_LENGTH) : match.start(1)]


def has_check_digit(number: str) -> bool:
    """Return whether the last digit of a 13-digit Thai ID number is its correct check digit."""
    *digits, check = (int(character) for character in number if character.isdigit())
    weighted = sum(digit * weight for digit, weight in zip(digits, range(13, 1, -1), strict=True))
    return (11 - weighted % 11) % 10 == check


def _keyboard_character(character: str) -> str:
    if character.isdigit():
        return str(unicodedata.digit(character))
    is_dash = unicodedata.category(character) == "Pd" or character == "\u2212"
    return "-" if is_dash else unicodedata.normalize("NFKC", character)[0]
