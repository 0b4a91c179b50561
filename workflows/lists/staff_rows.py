"""Which rows of a list of staff are people, and which are headings, totals, notes and signatures."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Final

from workflows.lists.offices import heading_office, is_office
from workflows.lists.titles import split_title
from workflows.thai import canonical

_NOTE: Final = re.compile(
    r"(?:หมายเหตุ|ที่มา|แหล่งข้อมูล|ข้อมูล\s*(?:ณ|จาก)|\*|note\b|source\b|remark|จัดทำโดย|หน้า(?:ที่)?\s*\d|\.{3})", re.IGNORECASE
)
_SIGNATURE: Final = re.compile(r"\(?\s*(?:ลงชื่อ|ลงนาม|ผู้จัดทำ|ผู้รายงาน|ผู้รับรอง|ผู้ตรวจ|ผู้ให้ข้อมูล|ขอรับรอง)")
_FEW: Final = 2  # texts of a row that is no person
_TOTAL: Final = re.compile(r"(?:ยอด|ผล)?รวม(?P<of>.*)|(?:grand|sub)?\s?total.*|(?:จำนวน)?ทั้ง(?:หมด|สิ้น).*", re.IGNORECASE)
_ALL: Final = re.compile(r"(?:$|[\s\d:(]|ทั้ง|ทุก|จำนวน)")
_COUNT: Final = re.compile(r"[\d,.\s()%-]*(?:คน|ราย|อัตรา|ตำแหน่ง)?")


def is_note(texts: Sequence[str]) -> bool:
    """Tell whether a row is a remark or a rule of signs, not a person."""
    if len(texts) == 1 and not any(map(str.isalnum, texts[0])):
        return True
    return len(texts) <= _FEW and _NOTE.match(canonical(texts[0])) is not None


def is_signature(texts: Sequence[str], *, is_signed: bool) -> bool:
    """Tell whether a row belongs to the signatures below a list: it begins them, or follows one and says little."""
    if len(texts) > _FEW:
        return False
    return is_signed or any(_SIGNATURE.match(canonical(text)) for text in texts)


def is_total(texts: Sequence[str]) -> bool:
    """Tell whether a row counts people: `รวม 45 คน`."""
    found = _TOTAL.fullmatch(canonical(texts[0]))
    if found is None or any(_COUNT.fullmatch(canonical(text)) is None for text in texts[1:]):
        return False
    of = found["of"]
    return of is None or _ALL.match(of) is not None or is_office(of)


def group_heading(texts: Mapping[int, str], names: Collection[int], numbers: Collection[int]) -> str | None:
    """Return the heading of a group: one text alone in its row, perhaps beside a number, that names no person."""
    words = [(at, text) for at, text in texts.items() if at not in numbers or len(texts) == 1]
    if len(words) != 1 or not any(map(str.isalpha, words[0][1])):
        return None
    ((at, text),) = words
    if at not in names:
        return text if len(texts) == 1 else None
    is_person = split_title(text)[0] is not None or (" " in text and heading_office(text) is not None)
    return None if is_person and not is_office(text) else text
