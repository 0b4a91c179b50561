"""Recognises the titles before Thai names, such as นาย (Mr), ranks, and academic and royal titles."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cache
from typing import Final

# Each full title with its abbreviations.
_TITLES: Final[Mapping[str, tuple[str, ...]]] = {
    "นาย": (),
    "นาง": (),
    "นางสาว": ("น.ส.", "นส."),
    "เด็กชาย": ("ด.ช.",),
    "เด็กหญิง": ("ด.ญ.",),
    "คุณหญิง": (),
    "ท่านผู้หญิง": (),
    "หม่อมเจ้า": ("ม.จ.",),
    "หม่อมราชวงศ์": ("ม.ร.ว.", "มรว."),
    "หม่อมหลวง": ("ม.ล.", "มล."),
    "ดร.": ("ดอกเตอร์", "Dr."),
    "ศาสตราจารย์": ("ศ.",),
    "รองศาสตราจารย์": ("รศ.",),
    "ผู้ช่วยศาสตราจารย์": ("ผศ.",),
    "นายแพทย์": ("นพ.", "น.พ."),
    "แพทย์หญิง": ("พญ.", "พ.ญ."),
    "ทันตแพทย์": ("ทพ.",),
    "ทันตแพทย์หญิง": ("ทพญ.",),
    "นายสัตวแพทย์": ("น.สพ.", "นสพ."),
    "สัตวแพทย์หญิง": ("สพ.ญ.", "สพญ."),
    "เภสัชกร": ("ภก.",),
    "เภสัชกรหญิง": ("ภญ.", "ภกญ."),
    "นายกองใหญ่": ("ก.ญ.",),
    "นายหมู่ใหญ่": ("ม.ญ.",),
    "Mr.": (),
    "Mrs.": (),
    "Ms.": (),
    "Miss": (),
}
_RANKS: Final = {  # Military and police ranks. Each has the three grades of `_LEVELS`.
    "พล": "พล.",
    "พัน": "พ.",
    "ร้อย": "ร.",
    "จ่าสิบ": "จ.ส.",
    "สิบ": "ส.",
    "พลตำรวจ": "พล.ต.",
    "พันตำรวจ": "พ.ต.",
    "ร้อยตำรวจ": "ร.ต.",
    "สิบตำรวจ": "ส.ต.",
    "พลเรือ": "พล.ร.",
    "นาวา": "น.",
    "พันจ่า": "พ.จ.",
    "จ่า": "จ.",
    "พลอากาศ": "พล.อ.",
    "พันจ่าอากาศ": "พ.อ.",
    "นายกอง": "ก.",
    "นายหมวด": "มว.",
    "นายหมู่": "ม.",
}
_LEVELS: Final = {"เอก": "อ.", "โท": "ท.", "ตรี": "ต."}
_RANKS_WITHOUT_LEVELS: Final = {"ดาบตำรวจ": "ด.ต.", "พลตำรวจจัตวา": "พล.ต.จ.", "พลจัตวา": "พล.จ."}
FORMS_OF_ADDRESS: Final = (
    r"นางสาว|นาง|นาย|น\.ส\.|คุณ|ลุง|ป้า|พี่|น้า|ปู่|ย่า|ยาย|พ่อหลวง|แม่หลวง|พ่อใหญ่|แม่ใหญ่|พ่อ|แม่|"
    r"ผู้ช่วยผู้ใหญ่บ้าน|ผู้ใหญ่บ้าน|ผู้ใหญ่|ผญบ?\.|กำนัน|ครู|อาจารย์|หมอ|หลวงพ่อ|หลวงพี่|หลวงตา|พระครู|พระมหา|พระ"
)
"""A pattern for the words that precede a first name, such as `นาย` (Mr), `ลุง` (uncle) or `ครู` (teacher).

A word comes before any shorter prefix of it.
"""
_NAME_START: Final = r"(?![\u0e30-\u0e3a\u0e45-\u0e4e])"
"""Rejects a title before a character that cannot start a name, as in นายิกา and นางสาวิตรี."""


def split_title(text: str) -> tuple[str | None, str]:
    """Return a person's unabbreviated title, or None if there is no title, and the name without it.

    Several titles are joined, so `ผศ.ดร.` becomes `ผู้ช่วยศาสตราจารย์ ดร.`.
    """
    titles: list[str] = []
    rest = text.strip()
    while (match := _pattern(is_first=not titles).match(rest)) and match.end() < len(rest):
        form = match["rank"] or match["other"]
        titles.append("".join((match["acting"] or "", _full_titles()[_key(form)], match["woman"] or "")))
        rest = rest[match.end() :]
    return " ".join(titles) or None, rest


def full_title(text: str) -> str | None:
    """Expand a title that has its own cell. An unknown title is returned as typed."""
    # Append a dummy name, because `split_title` only recognises a title that precedes a name.
    for typed in (text, "".join(text.split())):
        title, rest = split_title(f"{typed.strip()} ก")
        if rest == "ก":
            return title
    return text.strip() or None


def is_title(text: str) -> bool:
    """Return whether a text is only a title."""
    return _key(text) in _full_titles()


def _key(form: str) -> str:
    return "".join(char for char in form.lower() if char not in ". ")


@cache
def _full_titles() -> Mapping[str, str]:
    return {_key(form): full for full, forms in (*_TITLES.items(), *_ranks().items()) for form in (full, *forms)}


@cache
def _ranks() -> Mapping[str, tuple[str, ...]]:
    levels = {f"{rank}{level}": (f"{short}{end}",) for rank, short in _RANKS.items() for level, end in _LEVELS.items()}
    return {**levels, **{full: (short,) for full, short in _RANKS_WITHOUT_LEVELS.items()}}


@cache
def _pattern(*, is_first: bool) -> re.Pattern[str]:
    """Return the pattern for a title at the start of a text. Further titles must be abbreviations."""

    def any_of(titles: Mapping[str, tuple[str, ...]]) -> str:
        forms = {form for full, short in titles.items() for form in (full, *short) if is_first or "." in form}
        return "|".join(map(_form_pattern, sorted(forms, key=len, reverse=True)))

    rank = rf"(?:(?P<acting>ว่าที่)\s*)?(?P<rank>{any_of(_ranks())})\s*(?P<woman>หญิง)?"
    return re.compile(rf"(?:{rank}|(?P<other>{any_of(_TITLES)})){_NAME_START}\s*", re.IGNORECASE)


def _form_pattern(form: str) -> str:
    """Return a title's pattern, which allows spaces after its full stops or instead of the last one."""
    if not form.endswith("."):
        return re.escape(form)
    return r"\.\s*".join(re.escape(part) for part in form[:-1].split(".")) + r"(?:\.|\s)"
