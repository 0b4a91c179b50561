"""People whose record is typed over several rows, as on a printed page."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from workflows.lists.cells.ditto import is_ditto
from workflows.lists.offices import is_office
from workflows.lists.sheets import Row, shown
from workflows.lists.staff import headings as heads
from workflows.lists.staff.row_kinds import names_staff_category
from workflows.lists.values.person_names import is_vacant, split_name, split_position

_REST: Final = re.compile(r"และ|หรือ|\(|จังหวัด|ระดับ|ชำนาญ|ปฏิบัติ(?:การ|งาน)|เชี่ยวชาญ|ทรงคุณวุฒิ|อาวุโส|พิเศษ")
_HEAD_OF_AREA: Final = re.compile("(?<!พัฒนา)(?<!สำนักงาน)(?<!ราชการ)(?<!ประจำ)(?:จังหวัด|อำเภอ)")
_UNFINISHED: Final = ("และ", "หรือ", "-", "–", "ถึง", "@")


def joined(above: Row, row: Row, texts: Mapping[int, str], fields: Mapping[int, str]) -> Row | None:
    """Return the row `above` completed by the next row, or None unless each of that row's `texts` continues it."""
    values = [*above.values, *[None] * (len(row.values) - len(above.values))]
    if any(names_staff_category(text) for text in texts.values()):
        return None
    is_numbered = any(field == heads.NUMBER and at < len(values) and values[at] for at, field in fields.items())
    for at, text in texts.items():
        before, field = shown(values[at]).strip(), fields.get(at)
        if is_ditto(text) or is_ditto(before) or field in {heads.NUMBER, heads.TITLE, heads.FIRST}:
            return None
        if field in {heads.NAME, heads.NAME_POSITION}:
            has_position = {heads.POSITION, heads.POSITION_UNIT}.isdisjoint(fields.values())
            separator = _name_separator(before, text, is_numbered=is_numbered, has_position=has_position)
        elif not before:
            separator = None if len(texts) == 1 and (is_office(text) or at == 0) else ""
        else:
            separator = _separator(field, before, text, is_numbered=is_numbered)
        if separator is None:
            return None
        values[at] = f"{before}{separator}{text}" if before else row.values[at]
    return Row(above.number, values)


def _name_separator(before: str, text: str, *, is_numbered: bool, has_position: bool) -> str | None:
    """A name is continued by a missing surname, or by the position if that has no column of its own."""
    title, name = split_name(text)
    if not before or is_vacant(before) or is_vacant(text) or is_office(text) or (title and " " in name):
        return None
    if " " not in split_name(before)[1]:
        return " " if is_numbered and not title and " " not in text.removeprefix("ณ ") else None
    if not has_position:
        return None
    if split_position(before)[1]:
        return "" if _REST.match(text) else None
    return "\n" if heads.POST.match(text) or text.startswith("ตำแหน่ง") or "จังหวัด" in text else None


def _separator(field: str | None, before: str, text: str, *, is_numbered: bool) -> str | None:
    is_rest = before.endswith(_UNFINISHED) or _REST.match(text) is not None
    if field == heads.POSITION_UNIT and not is_rest and is_office(text):
        return None if "\n" in before else "\n"
    if field in {heads.POSITION, heads.POSITION_UNIT, heads.LEVEL}:
        is_another = heads.POST.match(text) or is_office(text) or _HEAD_OF_AREA.search(text)
        return "" if is_rest or (is_numbered and not is_another) else None
    if field in {heads.UNIT, heads.GROUP}:
        return "" if is_rest or (is_numbered and not is_office(text)) else None
    if field is None:
        return " " if is_numbered else None
    return " " if is_rest or text.startswith(_UNFINISHED) else None
