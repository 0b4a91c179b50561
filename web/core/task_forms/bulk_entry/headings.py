"""The headings of a pasted table, as offices write them: which field each column is for."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from web.core.task_forms.schema import Field
from workflows.core.thai import canonical

_COUNTING: Final = frozenset({"ที่", "ลำดับ", "ลำดับที่", "เลขที่", "ข้อ", "ข้อที่", "#", "no"})
_WHO: Final = (
    "ผู้ให้ความเห็น ผู้รับเชิญ ผู้เสนอ ผู้เสนอความเห็น ผู้แสดงความเห็น ผู้พูด ผู้แทน ผู้มาประชุม ผู้เข้าร่วม ผู้เข้าร่วมประชุม "
    "ชื่อ รายชื่อ สกุล นามสกุล ตำแหน่ง หน่วยงาน ชื่อหน่วยงาน ส่วนราชการ องค์กร สังกัด"
)
_ALIKE: Final = tuple(
    frozenset(canonical(words).split())
    for words in (
        "ความเห็น ข้อคิดเห็น ข้อเสนอ ข้อเสนอแนะ ข้อสังเกต รายละเอียด",
        "เรื่อง ประเด็น หัวข้อ บท หน้า ส่วนของร่างแผน ประเด็นการพัฒนา",
        "ภาคส่วน ภาค ประเภท ประเภทหน่วยงาน",
        "การมาประชุม การเข้าร่วม การเข้าประชุม สถานะ",
        "ผลการพิจารณา ผลพิจารณา คำตอบ",
        "เหตุผล คำชี้แจง",
        "หมายเหตุ",
        "ลายมือชื่อ ลายเซ็น ลงชื่อ",
        "โทรศัพท์ เบอร์โทร เบอร์โทรศัพท์ อีเมล",
        _WHO,
    )
)
"""Words that head the same column."""
_KNOWN: Final = frozenset().union(*_ALIKE)
_BETWEEN: Final = re.compile(r"[/,()*:.\-–]|และ|หรือ")


def is_heading(cell: str, fields: Sequence[Field]) -> bool:
    """Tell whether a cell is nothing but what a column is called; a sentence that begins so is not."""
    parts = set(_parts(cell))
    return (
        _counts(cell)
        or bool(parts and parts <= _KNOWN)
        or any(parts in (set(_parts(one.label)), set(_parts(one.untranslated.label))) for one in fields)
    )


def is_recognised(cell: str, fields: Sequence[Field]) -> bool:
    """Tell whether a heading says for sure what its column is: as a whole, or by the first of its parts."""
    return is_heading(cell, fields) or "".join(_parts(cell)[:1]) in _KNOWN


def columns_of(cells: Sequence[str], asked: Sequence[Field]) -> list[Field | None]:
    """Return the field of each column by its heading; an unknown one goes only into a needed field without any."""
    named = [None if _counts(cell) else field_headed(cell, asked) for cell in cells]
    unknown = [place for place, cell in enumerate(cells) if named[place] is None and not is_heading(cell, asked)]
    missing = [entry for entry in asked if entry not in named]
    if len(unknown) == len(missing):
        for place, entry in zip(unknown, missing, strict=True):
            named[place] = entry if entry.required else None
    return named


def field_headed(cell: str, asked: Sequence[Field]) -> Field | None:
    """Return the field that a heading is for, by its label or by what else such a column is called."""
    parts = _parts(cell)
    same = next((entry for entry in asked if parts in (_parts(entry.label), _parts(entry.untranslated.label))), None)
    if same is not None or not parts:
        return same
    alike = _alike(parts[0])
    return next(
        (entry for entry in asked if alike and _alike("".join(_parts(entry.untranslated.label)[:1])) == alike), None
    )


def _alike(words: str) -> frozenset[str]:
    """Return what else a column is called, by the longest known word with which its heading begins."""
    word = max((known for known in _KNOWN if words.startswith(known)), key=len, default="")
    return next((group for group in _ALIKE if word in group), frozenset())


def _counts(cell: str) -> bool:
    return "".join(_parts(cell)) in _COUNTING


def _parts(heading: str) -> list[str]:
    plain = "".join(canonical(heading).lower().split()).replace("ความคิดเห็น", "ความเห็น")
    return [part for part in _BETWEEN.split(plain) if part]
