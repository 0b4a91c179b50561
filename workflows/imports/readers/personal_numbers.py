"""Numbers of persons in lists: of identity cards and telephones, which nobody takes over or publishes unasked."""

from __future__ import annotations

import re
from typing import Final

from workflows.core.personal_data.masking import PLAN_TEXT
from workflows.core.personal_data.numbers import Kind
from workflows.core.thai import canonical, tidy

PLACEHOLDERS: Final = {Kind.ID_NUMBER: "[ไม่แสดงเลขบัตร]", Kind.PHONE: "[ไม่แสดงเบอร์โทร]"}
"""They replace such numbers in a stored sheet, and `find_number` reports them like the numbers."""
_LONG_ENOUGH: Final = re.compile(r"\d(?:\D{0,3}\d){8}")  # most cells need no closer look
_CALLED: Final = r"(?:(?:เบอร์|หมายเลข)?(?:โทรศัพท์|โทร|มือถือ|tel|phone)?\s*[.:]?)"
_HEADINGS: Final = (
    (
        re.compile(r"(?:เลข|หมายเลข|บัตร|รหัส)(?:ประจำตัว|บัตร)*ประชาชน|13หลัก|citizenid|nationalid|idcard|^idno"),
        "id_number",
    ),
    (re.compile(r"โทรศัพท์|^โทร(?!สาร)|เบอร์|มือถือ|หมายเลขติดต่อ|phone|^tel|mobile"), "phone"),
)


def find_number(text: str) -> tuple[Kind, str] | None:
    """Return a number of a person that stands in a text, as it is written there with digits 0 to 9."""
    if _LONG_ENOUGH.search(text) is None:
        return next((item for item in PLACEHOLDERS.items() if item[1] in text), None) if "[" in text else None
    return next(((Kind(kind), piece) for piece, kind in PLAN_TEXT.pieces(canonical(text)) if kind), None)


def mask_numbers(text: str) -> str:
    """Return a text with a placeholder for each phone or ID number."""
    if _LONG_ENOUGH.search(text) is None:
        return text
    return "".join(PLACEHOLDERS[Kind(kind)] if kind else piece for piece, kind in PLAN_TEXT.pieces(text))


def without_number(text: str, number: str) -> str:
    """Return a text without a number of a person, and without the word and brackets around it."""
    return tidy(re.sub(rf"\(?\s*{_CALLED}\s*{re.escape(number)}\s*\)?", " ", canonical(text), flags=re.IGNORECASE))


def kind_of_heading(heading: str) -> Kind | None:
    """Return which numbers a column holds by its plain heading (see `tables.plain_heading`)."""
    return next((Kind(kind) for pattern, kind in _HEADINGS if pattern.search(heading)), None)
