"""Reads typed quantities, percentages and amounts of baht. Each reader returns None for a text that it refuses.

Unlike the readers of imported files, these never round a number or ignore its unit, because the user can correct it.
"""

from __future__ import annotations

import re
from decimal import Decimal, localcontext
from itertools import pairwise
from math import prod
from typing import Final

from saanphaen.workflows.core.money import MAX_SATANG, to_baht, to_satang
from saanphaen.workflows.core.numbers import format_trimmed
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.number_words import SPELLED_AMOUNT, spelled_baht

BAHT: Final = "บาท"
PERCENT: Final = "%"
PERCENT_WORD: Final = re.compile(r"%|ร้อยละ|เปอร์เซ็นต์|per ?cent", re.IGNORECASE)
MULTIPLIERS: Final = {"ร้อย": 100, "พัน": 1_000, "หมื่น": 10_000, "แสน": 100_000, "ล้าน": 1_000_000}
MULTIPLIER_WORD: Final = f"(?:{'|'.join(MULTIPLIERS)})"
_ENGLISH_MULTIPLIERS: Final = {"thousand": "พัน", "million": "ล้าน", "billion": "พันล้าน"}
_ENGLISH_MULTIPLIER: Final = rf"(?:{'|'.join(_ENGLISH_MULTIPLIERS)})s?(?: of)?"
SCALE_WORD: Final = rf"(?:{MULTIPLIER_WORD}(?!ละ|ธ|เอ็ด|นา)|{_ENGLISH_MULTIPLIER})"
"""Part of a pattern: a multiplier in Thai or English, but not the start of ร้อยละ, พันธุ์, ร้อยเอ็ด or ล้านนา."""
BAHT_WORD: Final = "(?:บาท|baht|thb)"
MILLION_BAHT_SIGN: Final = r"ลบ\.(?! ?[ก-ฮ]{1,2}\.|ม(?![ก-๙])|เมตร)"
"""Part of a pattern: the abbreviation of million baht, but not that of a cubic measure such as `ลบ.ม.`."""
MONEY_UNIT: Final = f"(?:{MULTIPLIER_WORD}*บาท|{MILLION_BAHT_SIGN})"
"""Part of a pattern: the unit after a Thai amount, such as `บาท`, `ล้านบาท` or `ลบ.`."""
PLAIN_UNIT_WORD: Final = f"(?:{SCALE_WORD}|{BAHT_WORD}|ลบ)"
"""Part of a pattern: one word of a unit of money, in a heading whose points and spaces were removed."""
CLOSING_MARK: Final = r"(?:[.,] ?[-–—]{1,2}\.?|[-–—]\.|/-|\.=|(?:(?<=,\d{3})|(?<=\.\d\d))[-–—.](?= ?(?:บาท|$)))"
"""The mark that ends a typed amount, as in `1,500.-` and `1,500-.`."""

_MAX_LENGTH: Final = 200
_FIGURE: Final = r"(?:(?:\d{1,3}(?:(?:, ?| )\d{3})+|\d+)(?:\.\d+)?|\.\d+)"
_CLOSED_FIGURE: Final = re.compile(rf"({_FIGURE}|\d(?:\.\d+)?e[+-][01]?\d) ?{CLOSING_MARK}?")
_GROUPED_BY_POINTS: Final = re.compile(r"[1-9]\d{0,2}(?:\.\d{3}){2,}")
_TERM: Final = re.compile(rf"({_FIGURE}) ?((?:{MULTIPLIER_WORD} ?){{1,2}})")
_TERMS: Final = re.compile(rf"(?:{_TERM.pattern}){{1,5}}(?:\.-?)?")
_NEGATIVE: Final = re.compile(r"[-−] ?(.+)|\( ?(.+?) ?\)")
_ON_TWO_LINES: Final = re.compile(r"\d\s*[\r\n]\s*\d")
_LEADING_MULTIPLIER: Final = re.compile(rf"(?:{MULTIPLIER_WORD}(?!ละ|ธ) ?)+")
_UNCLEAR_SCALE: Final = re.compile(rf"{MULTIPLIER_WORD}|000|illion|thousand|%")
_IMPLIED_PERCENT: Final = re.compile(r"\W*|(?:อัตรา|สัดส่วน|เปอร์เซ)(?!.*ต่อ).*|.*\b(?:rate|ratio|share)", re.IGNORECASE)
_UNIT_LIKE_A_NUMBER: Final = re.compile(r"[-−+\d., ]+")
_ENGLISH_SCALE: Final = re.compile(_ENGLISH_MULTIPLIER, re.IGNORECASE)
_ENGLISH_MONEY_UNIT: Final = re.compile(f"({_ENGLISH_MULTIPLIER}) (?:baht|thb)", re.IGNORECASE)
_MILLION_BAHT_SIGN: Final = re.compile(f"(?<![ก-๙]){MILLION_BAHT_SIGN}")
_ENGLISH_AFTER_NUMBER: Final = re.compile(rf"(?<=\d) ?({_ENGLISH_MULTIPLIER})$")
_BAHT_SPELLINGS: Final = (
    (re.compile(r"^([-−]?)(?:฿|thb) ?(.+?)(?: ?บาท)?$"), r"\1\2บาท"),
    (re.compile(r"(?:บาท|บ\.|฿|baht|thb)(?: ?ถ้วน| ?\.[-–]?)?$|(?<=[\dน]) ?ถ้วน$"), BAHT),
)


def parse_baht(text: str, unit: str = BAHT, *, signed: bool = False, limited: bool = True) -> int | None:
    """Return an amount in satang. A percentage, a fraction of a satang and more than one trillion baht are refused.

    Args:
        text: `1,250.50`, `฿5,000`, `5,000.-`, `1.5 ลบ.`, `2 ล้าน 5 แสน` or `ห้าพันบาทถ้วน`.
        unit: What a bare number counts, such as `ล้านบาท` (million baht).
        signed: Whether a negative amount, `-500` or `(500)`, is accepted.
        limited: False if the caller checks its own maximum instead of one trillion baht.
    """
    number = parse_number(text, unit)
    if number is None or (number < 0 and not signed):
        return None
    with localcontext(prec=_MAX_LENGTH):
        baht = number * _split_unit(unit)[0]
        satang = to_satang(baht)
        return satang if to_baht(satang) == baht and (not limited or abs(satang) <= MAX_SATANG) else None


def parse_percent(text: str) -> Decimal | None:
    """Return the number in `12.5`, `12.5%` or `ร้อยละ 12.5`. The caller checks its range."""
    return parse_number(text, PERCENT)


def parse_figure(text: str, unit: str) -> Decimal | None:
    """Return a value of a statistic. A percentage needs a unit that is blank, names a percentage or can mean one."""
    may_be_percent = PERCENT_WORD.search(unit) or _IMPLIED_PERCENT.fullmatch(canonical(unit))
    if "%" in text and "%" not in unit and may_be_percent and not is_money_unit(unit):
        return parse_percent(text)
    return parse_number(text, unit)


def parse_indicator_value(text: str, unit: str) -> Decimal | None:
    """Return a value of an indicator. A percentage needs a unit that is blank or can mean one, such as `อัตรา` (rate).

    Without a unit, a word such as "million" is refused, because the unit that is entered later may include it.
    """
    number = parse_number(text, unit or PERCENT)
    return parse_percent(text) if number is None and _IMPLIED_PERCENT.fullmatch(canonical(unit)) else number


def parse_bare_number(text: str) -> Decimal | None:
    """Return a number that has no unit, percent sign or word such as "million"."""
    return None if PERCENT_WORD.search(text) else parse_percent(text)


def parse_number(text: str, unit: str = "") -> Decimal | None:
    """Return a quantity in its field's unit: `13.2 ล้านคน` is 13,200,000 in `คน`, but 13.2 in `ล้านคน`.

    Any other unit is refused. So are numbers on separate lines, which would look like the digit groups of one number.
    """
    if len(text) > _MAX_LENGTH or _ON_TWO_LINES.search(text):
        return None
    text = canonical(text).lower()
    scale, base_unit = _split_unit(unit)
    if base_unit == BAHT:
        text = _normalize_baht(text)
    bare = _without_unit(text, base_unit)
    negative = _NEGATIVE.fullmatch(bare)
    unsigned = (negative[1] or negative[2]) if negative else bare.removeprefix("+")
    with localcontext(prec=_MAX_LENGTH):
        number = _parse_digits(unsigned)
        if number is None and not _UNCLEAR_SCALE.search(base_unit):
            number = _divide(_sum_terms(unsigned), scale)
        elif bare != text and scale > 1:
            number = _divide(number, scale)
        if number is None and base_unit == BAHT:
            return _divide(_parse_spelled_baht(text), scale)
        if number is None and scale > 1:  # The text may repeat a unit with an unclear scale in full.
            return _parse_digits(text.removesuffix(canonical(unit).lower()).strip())
        return -number if number and negative else number


def is_money_unit(unit: str) -> bool:
    """Return whether a unit is baht or a multiple of it."""
    return _split_unit(unit)[1] == BAHT


def split_multiplier(unit: str) -> tuple[int, str]:
    """Return the multiplier with which a unit begins, and the rest: 1,000,000 and `คน` for `ล้านคน`."""
    match = _LEADING_MULTIPLIER.match(unit)
    return (multiplier_of(match[0]), unit[match.end() :]) if match else (1, unit)


def multiplier_of(text: str) -> int:
    """Return the product of the multiplier words in a text, or 1 if it has none."""
    return prod(MULTIPLIERS[word] for word in re.findall(MULTIPLIER_WORD, text))


def with_thai_multipliers(text: str) -> str:
    """Return a text with its English multipliers in Thai, as `multiplier_of` needs them: `ล้าน` for "millions of"."""
    return _ENGLISH_SCALE.sub(lambda word: _ENGLISH_MULTIPLIERS[word[0].lower().split()[0].removesuffix("s")], text)


def with_thai_money_units(text: str) -> str:
    """Return a text with its multiples of baht in full Thai words: `ล้านบาท` for `ลบ.` and for "million baht"."""
    text = _MILLION_BAHT_SIGN.sub("ล้านบาท", text)
    return _ENGLISH_MONEY_UNIT.sub(lambda unit: with_thai_multipliers(unit[1]) + BAHT, text)


def _split_unit(unit: str) -> tuple[int, str]:
    if unit in {"", BAHT, PERCENT}:
        return 1, unit
    unit = canonical(unit).lower()
    scale, base_unit = split_multiplier(_normalize_baht(unit))
    return (scale, BAHT) if base_unit == BAHT else split_multiplier(unit)


def _normalize_baht(text: str) -> str:
    text = _ENGLISH_AFTER_NUMBER.sub(lambda word: with_thai_multipliers(word[1]), with_thai_money_units(text))
    for pattern, replacement in _BAHT_SPELLINGS:
        text = pattern.sub(replacement, text)
    return text


def _without_unit(text: str, unit: str) -> str:
    if _UNIT_LIKE_A_NUMBER.fullmatch(unit):  # Tables often have "-" for no unit, which must not remove a minus sign.
        return text
    text = text.removesuffix(unit).removeprefix(unit)
    if PERCENT_WORD.search(unit) and (word := PERCENT_WORD.search(text)):
        text = text.removesuffix(word[0]).removeprefix(word[0])
    return text.strip()


def _parse_digits(text: str) -> Decimal | None:
    if _GROUPED_BY_POINTS.fullmatch(text):
        return Decimal(text.replace(".", ""))
    match = _CLOSED_FIGURE.fullmatch(text)
    return _ungroup(match[1]) if match else None


def _ungroup(figure: str) -> Decimal:
    return Decimal(figure.replace(",", "").replace(" ", ""))


def _sum_terms(text: str) -> Decimal | None:
    """Add up a text such as `2 ล้าน 5 แสน`, whose multipliers must descend."""
    if not _TERMS.fullmatch(text):
        return None
    terms = [(_ungroup(figure), multiplier_of(words)) for figure, words in _TERM.findall(text)]
    if any(first[1] <= second[1] for first, second in pairwise(terms)):
        return None
    return sum((figure * multiplier for figure, multiplier in terms), Decimal(0))


def _parse_spelled_baht(text: str) -> Decimal | None:
    """Read an amount in words. If digits accompany it, as in official letters, both must agree."""
    baht = spelled_baht(text)
    if baht is None:
        return None
    digits = SPELLED_AMOUNT.sub("", text, count=1).replace("(--)", "").strip("() ")
    return baht if digits in {"", "--"} or parse_number(digits, BAHT) == baht else None


def _divide(number: Decimal | None, scale: int) -> Decimal | None:
    """Divide without leaving trailing zeros, which would count as decimal places."""
    return None if number is None else Decimal(format_trimmed(number / scale, grouped=False))
