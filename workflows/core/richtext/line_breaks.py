"""Marks the spans of text that a PDF must keep on one line, because Typst only guesses at Thai words."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import Final

from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.core.richtext.word_diff import split_into_tokens
from saanphaen.workflows.core.thai import MONTHS

# a zero-width space
WORD_BOUNDARY: Final = "\u200b"
_THAI: Final = "[ก-\u0e3aเ-\u0e4e]"
_THAI_TEXT: Final = re.compile(f"{_THAI}+")
_PLACE: Final = rf"(?:ตำบล|อำเภอ|(?<!{_THAI})(?:จังหวัด|[ตอจ]\.)){_THAI}{{2,18}}(?!{_THAI})|หมู่ที่ \d+"
_PHRASE: Final = r"ประจำปีงบประมาณ|ฉบับทบทวน|รายละเอียด|เวลา \d+\.\d+ น\."
_AMOUNT_OR_DATE: Final = rf"(?<![\d,.])\d[\d,.]{{0,20}} (?:(?:ล้าน)?บาท|{'|'.join(MONTHS)})(?!{_THAI})"
_INITIALS: Final = rf"(?<!{_THAI})(?:{_THAI}{{1,2}}\.){{2,4}}"  # such as ส.ค.
_UNBREAKABLE: Final = (
    rf"{_PLACE}|{_PHRASE}|{_AMOUNT_OR_DATE}|พ\.ศ\.(?: \d{{4}}(?:–\d{{4}})?)?|(?:ฉบับ|ครั้ง)ที่ \d+(?:/\d+)?|{_INITIALS}"
)
_WITH_PLACES: Final = re.compile(rf"({_UNBREAKABLE})|(?:(?!{_UNBREAKABLE}){_THAI})+")
_PROVINCE: Final = re.compile("|".join(province.name_th for province in provinces().values()))
_OVERLONG_TOKEN: Final = re.compile(
    r"[A-Za-z0-9_]{24}(?=[A-Za-z0-9_])|[.…]{12}(?=[.…])"
)  # such as a hash or a dotted line
_MAX_ABBREVIATION_LENGTH: Final = 3  # letters, as in งปม.
_TRAILING_MARKS: Final = frozenset("ๆฯ")


def mark_word_boundaries(text: str, *, places: bool = False) -> str:
    """Return the text with `WORD_BOUNDARY` before and after each Thai word.

    With `places`, each place name and each year counts as one word.
    """
    text = _OVERLONG_TOKEN.sub(lambda match: match[0] + 2 * WORD_BOUNDARY, text.replace(WORD_BOUNDARY, ""))
    return (_WITH_PLACES if places else _THAI_TEXT).sub(_mark, text)


def _mark(match: re.Match[str]) -> str:
    return (
        f"{WORD_BOUNDARY}{match[0]}{WORD_BOUNDARY}"
        if match.lastindex or len(match[0]) <= _MAX_ABBREVIATION_LENGTH
        else _mark_words(match[0])
    )


@lru_cache(maxsize=10_000)
def _mark_words(thai_text: str) -> str:
    """Mark each word of a Thai text, keeping province names whole and trailing marks with their word."""
    words: list[str] = []
    inside_province = {
        offset for name in _PROVINCE.finditer(thai_text) for offset in range(name.start() + 1, name.end())
    }
    offset = 0
    for word in split_into_tokens(thai_text):
        if words and (word in _TRAILING_MARKS or offset in inside_province):
            words[-1] += word
        else:
            words.append(word)
        offset += len(word)
    return "".join(f"{WORD_BOUNDARY}{word}{WORD_BOUNDARY}" for word in words)
