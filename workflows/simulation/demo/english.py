"""Translates the demo's invented texts. `english.csv` has one row for each of them."""

from __future__ import annotations

import calendar
import csv
import re
from functools import cache, lru_cache
from pathlib import Path
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.core.thai import MONTHS, to_arabic_digits
from saanphaen.workflows.organization.translations.catalogue import SHIPPED_CATALOGUE, has_thai, source_key
from saanphaen.workflows.simulation.replay.people import PROVINCES

_THAI_LETTER: Final = re.compile("[ก-๎]")
_PHRASE_END: Final = re.compile(r"[ก-๎]+|[0-9A-Za-z]+|\S")
# The reference number of an official letter, which is not translated.
_LETTER_NUMBER: Final = re.compile(r"[ก-ฮ]{2} [\d.]+/(?:ว )?\d+")
_ELLIPSIS: Final = re.compile(r"\s*(?:…|\.\.\.)$")
_MAX_PHRASE_LENGTH: Final = 300
_MIN_EXCERPT_LENGTH: Final = 15
# "in order to"
_PURPOSE: Final = "เพื่อ"
# Emails to invitees are always Thai. These are the openings of their lines that go on with a name.
_OPENINGS: Final = {"ขอเชิญประชุมปรึกษาหารือเกี่ยวกับร่าง": "Invitation to the consultation on the draft of", "เรียน ": "To"}
# For example "วันจันทร์ที่ 16 มีนาคม 2569 เวลา 09.30 น."
_MEETING_TIME: Final = re.compile(rf"วัน\S+ที่ (\d+) ({'|'.join(MONTHS)}) (\d{{4}})(?: เวลา (\d\d)\.(\d\d) น\.)?")
_SEPARATOR: Final = " · "


def translate_text(text: str) -> str:
    """Return a text with its invented lines and list items in English."""
    return "\n".join(map(_translate_line, text.split("\n")))


def _translate_line(line: str) -> str:
    if english := in_english(line):
        return line.replace(line.strip(), english)
    if english := _translate_invitation_line(line):
        return english
    if _SEPARATOR in line:
        return _SEPARATOR.join(map(_translate_line, line.split(_SEPARATOR)))
    return line


def _translate_invitation_line(line: str) -> str | None:
    if meeting := _MEETING_TIME.fullmatch(line):
        day, month, year, hour, minute = meeting.groups()
        date = f"{day} {calendar.month_name[MONTHS.index(month) + 1]} {to_common_year(int(year))}"
        return f"{date}, {hour}:{minute}" if hour else date
    for thai, english in _OPENINGS.items():
        if line.startswith(thai) and (name := in_english(line.removeprefix(thai))):
            return f"{english} {name}"
    return None


@lru_cache(maxsize=8_192)
def in_english(line: str) -> str | None:
    """Translate a line whose Thai consists only of invented texts and known names. Return None for any other line."""
    if not has_thai(line):
        return None
    translated = ""
    rest = source_key(to_arabic_digits(line))
    while letter := _THAI_LETTER.search(rest):
        translated += rest[: letter.start()]
        rest = rest[letter.start() :]
        phrase = _longest_phrase(rest)
        if phrase is None:
            return None
        length, english = phrase
        translated += english
        rest = rest[length:]
    return translated + rest


def _longest_phrase(text: str) -> tuple[int, str] | None:
    """Return the length and the translation of the longest known phrase with which a text begins."""
    if number := _LETTER_NUMBER.match(text):
        return number.end(), number[0]
    ends = [word.end() for word in _PHRASE_END.finditer(text) if word.end() <= _MAX_PHRASE_LENGTH]
    for end in reversed(ends):
        if english := _translate_phrase(text[:end]):
            return end, english
    return None


def _translate_phrase(phrase: str) -> str | None:
    """Translate a known phrase, or an excerpt that ends in an ellipsis and matches only one text."""
    texts = _translations()
    if english := texts.get(phrase) or SHIPPED_CATALOGUE.find(phrase, common_era=True):
        return english
    if guideline := texts.get(phrase.removeprefix(_PURPOSE)):  # A project's objective repeats its guideline.
        return f"To {guideline[0].lower()}{guideline[1:]}"
    excerpt = _ELLIPSIS.sub("", phrase)
    if _MIN_EXCERPT_LENGTH <= len(excerpt) < len(phrase):
        matches = {english for thai, english in texts.items() if thai.startswith(excerpt)}
        return matches.pop() if len(matches) == 1 else None
    return None


@cache
def _translations() -> dict[str, str]:
    with Path(__file__).with_suffix(".csv").open(encoding="utf-8", newline="") as file:
        return _place_translations() | {source_key(row["thai"]): row["english"] for row in csv.DictReader(file)}


def _place_translations() -> dict[str, str]:
    from geothai import districts, subdistricts

    places = {}
    for province in PROVINCES:
        for district in districts(province.removeprefix("TH-")):
            places[district.name_th] = district.name_en
            for prefix in ("อ.", "อำเภอ"):
                places[prefix + district.name_th] = f"{district.name_en} District"
            for subdistrict in subdistricts(district.code):
                places[f"ต.{subdistrict.name_th}"] = f"{subdistrict.name_en} Subdistrict"
                address = f"ต.{subdistrict.name_th} อ.{district.name_th}"
                places[address] = f"{subdistrict.name_en}, {district.name_en} District"
    return places
