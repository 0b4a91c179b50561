"""Matches the column headings that offices use in pasted tables to the fields of a form."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from saanphaen.web.core.task_forms.schema import Field
from saanphaen.workflows.core.thai import canonical, comparison_key

_NUMBERING_HEADINGS: Final = frozenset({"ที่", "ลำดับ", "ลำดับที่", "เลขที่", "ข้อ", "ข้อที่", "#", "no"})
_NAME_HEADINGS: Final = (
    "ผู้ให้ความเห็น ผู้รับเชิญ ผู้เสนอ ผู้เสนอความเห็น ผู้แสดงความเห็น ผู้พูด ผู้แทน ผู้มาประชุม ผู้เข้าร่วม ผู้เข้าร่วมประชุม "
    "ชื่อ รายชื่อ สกุล นามสกุล ตำแหน่ง หน่วยงาน ชื่อหน่วยงาน ส่วนราชการ องค์กร สังกัด"
)
# In order: opinion, topic, sector, attendance, decision, reason, note, signature, contact details and name.
_SYNONYM_GROUPS: Final = tuple(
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
        _NAME_HEADINGS,
    )
)
"""Groups of headings that denote the same column."""
_KNOWN_HEADINGS: Final = frozenset().union(*_SYNONYM_GROUPS)
_SEPARATORS: Final = re.compile(r"[/,()*:.\-–]|และ|หรือ")


def is_heading(cell: str, fields: Sequence[Field]) -> bool:
    """Return whether a whole cell is a column heading. A sentence that only starts with one does not count."""
    parts = set(_split_heading(cell))
    return (
        _is_numbering_heading(cell)
        or bool(parts and parts <= _KNOWN_HEADINGS)
        or any(
            parts in (set(_split_heading(form_field.label)), set(_split_heading(form_field.untranslated.label)))
            for form_field in fields
        )
    )


def is_recognised(cell: str, fields: Sequence[Field]) -> bool:
    """Return whether a heading identifies its column with certainty, as a whole or by its first part."""
    return is_heading(cell, fields) or "".join(_split_heading(cell)[:1]) in _KNOWN_HEADINGS


def fields_for_headings(cells: Sequence[str], input_fields: Sequence[Field]) -> list[Field | None]:
    """Return the field for each heading. Unknown headings go only to required fields that have no column."""
    columns = [None if _is_numbering_heading(cell) else field_for_heading(cell, input_fields) for cell in cells]
    unknown = [
        index for index, cell in enumerate(cells) if columns[index] is None and not is_heading(cell, input_fields)
    ]
    missing = [form_field for form_field in input_fields if form_field not in columns]
    if len(unknown) == len(missing):
        for index, form_field in zip(unknown, missing, strict=True):
            columns[index] = form_field if form_field.required else None
    return columns


def field_for_heading(cell: str, input_fields: Sequence[Field]) -> Field | None:
    """Return the field for a heading, matching its label or a synonym."""
    parts = _split_heading(cell)
    exact_match = next(
        (
            form_field
            for form_field in input_fields
            if parts in (_split_heading(form_field.label), _split_heading(form_field.untranslated.label))
        ),
        None,
    )
    if exact_match is not None or not parts:
        return exact_match
    synonyms = _find_synonyms(parts[0])
    return next(
        (
            form_field
            for form_field in input_fields
            if synonyms and _find_synonyms("".join(_split_heading(form_field.untranslated.label)[:1])) == synonyms
        ),
        None,
    )


def _find_synonyms(heading: str) -> frozenset[str]:
    """Return the synonyms of the longest known word with which a heading begins."""
    word = max(
        (known_heading for known_heading in _KNOWN_HEADINGS if heading.startswith(known_heading)), key=len, default=""
    )
    return next((group for group in _SYNONYM_GROUPS if word in group), frozenset())


def _is_numbering_heading(cell: str) -> bool:
    return "".join(_split_heading(cell)) in _NUMBERING_HEADINGS


def _split_heading(heading: str) -> list[str]:
    # Two Thai words for "opinion" are treated as one.
    normalized = comparison_key(heading).replace("ความคิดเห็น", "ความเห็น")
    return [part for part in _SEPARATORS.split(normalized) if part]
