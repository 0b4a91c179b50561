"""Translates the texts of a process's form for display. Keys, values and conditions do not change."""

from __future__ import annotations

from dataclasses import replace
from typing import Final

from saanphaen.web.core.task_forms.schema import Field, FormSchema, Option
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated

_NAME_COLUMNS: Final = frozenset(
    {
        ("calendar", "label"),
        ("proposed_calendar", "label"),
        ("waiting", "name"),
        ("waiting", "status"),
        ("outcomes", "name"),
        ("attendance", "sector_name"),
    }
)
"""The lists and columns of shipped forms that the system fills with names. Other cells may hold typed text."""
_CORRECTED: Final = {
    "เมื่อบันทึกแล้ว ผู้รับเชิญจะให้ความเห็นเพิ่มไม่ได้ และเว็บไซต์จะปิดรับความเห็นของประชาชนทันที เว้นแต่กำหนดวันปิดรับไว้หลังวันประชุม": (
        "เมื่อบันทึกแล้ว ผู้รับเชิญจะให้ความเห็นเพิ่มไม่ได้ ส่วนประชาชนให้ความเห็นได้ถึงวันสุดท้ายที่ประกาศไว้ และแผนจะรอจนพ้นวันดังกล่าว",
        "บันทึกรายงานการประชุม",
    )
}
"""Notes of earlier shipped forms that are no longer true, each with its new note and button."""


def translated_form(schema: FormSchema) -> FormSchema:
    """Return a form in the reader's language."""
    if corrected := _CORRECTED.get(schema.confirm):
        schema = replace(schema, confirm=corrected[0], submit_label=corrected[1])
    if language() == "th":
        return schema
    return replace(
        schema,
        fields=tuple(_translate_field(field, "") for field in schema.fields),
        submit_label=translated(schema.submit_label),
        confirm=translated(schema.confirm),
    )


def translated_option(option: Option) -> Option:
    """Return an option in the reader's language."""
    return replace(option, label=translated(option.label), explain=translated(option.explain), original=option)


def _translate_field(field: Field, parent: str) -> Field:
    return replace(
        field,
        original=field,
        holds_name=(parent, field.key) in _NAME_COLUMNS,
        label=translated(field.label),
        hint=translated(field.hint),
        prefix=translated(field.prefix),
        pattern_message=translated(field.pattern_message),
        options=tuple(map(translated_option, field.options)),
        mark_all=translated_option(field.mark_all) if field.mark_all else None,
        checks=tuple(replace(check, message=translated(check.message)) for check in field.checks),
        limits=tuple(replace(limit, message=translated(limit.message)) for limit in field.limits),
        children=tuple(_translate_field(child, field.key) for child in field.children),
    )
