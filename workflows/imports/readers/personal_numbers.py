"""Finds and masks ID card and phone numbers, so that they are not imported or published by accident."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.personal_data.masking import PLAN_TEXT
from saanphaen.workflows.core.personal_data.numbers import PersonalNumberKind
from saanphaen.workflows.core.thai import canonical, tidy

PLACEHOLDERS: Final = {PersonalNumberKind.ID_NUMBER: "[ไม่แสดงเลขบัตร]", PersonalNumberKind.PHONE: "[ไม่แสดงเบอร์โทร]"}
"""The texts that replace such numbers in a stored sheet. `find_personal_number` reports them like real numbers."""
# A quick test for nine digits, which rules out most cells.
_NINE_DIGITS: Final = re.compile(r"\d(?:\D{0,3}\d){8}")
_NUMBER_LABEL: Final = r"(?:(?:เบอร์|หมายเลข)?(?:โทรศัพท์|โทร|มือถือ|tel|phone)?\s*[.:]?)"
_HEADINGS: Final = (
    (
        re.compile(r"(?:เลข|หมายเลข|บัตร|รหัส)(?:ประจำตัว|บัตร)*ประชาชน|13หลัก|citizenid|nationalid|idcard|^idno"),
        "id_number",
    ),
    (re.compile(r"โทรศัพท์|^โทร(?!สาร)|เบอร์|มือถือ|หมายเลขติดต่อ|phone|^tel|mobile"), "phone"),
)


def find_personal_number(text: str) -> tuple[PersonalNumberKind, str] | None:
    """Return the kind and text of the first ID or phone number in a text, with Arabic digits."""
    if _NINE_DIGITS.search(text) is None:
        if "[" not in text:
            return None
        return next(((kind, placeholder) for kind, placeholder in PLACEHOLDERS.items() if placeholder in text), None)
    return next(
        ((PersonalNumberKind(kind), piece) for piece, kind in PLAN_TEXT.split_by_data_kind(canonical(text)) if kind),
        None,
    )


def mask_numbers(text: str) -> str:
    """Return a text with a placeholder for each phone or ID number."""
    if _NINE_DIGITS.search(text) is None:
        return text
    return "".join(
        PLACEHOLDERS[PersonalNumberKind(kind)] if kind else piece for piece, kind in PLAN_TEXT.split_by_data_kind(text)
    )


def without_number(text: str, number: str) -> str:
    """Remove a personal number from a text, together with its label and brackets."""
    return tidy(
        re.sub(rf"\(?\s*{_NUMBER_LABEL}\s*{re.escape(number)}\s*\)?", " ", canonical(text), flags=re.IGNORECASE)
    )


def personal_number_kind_of_heading(heading: str) -> PersonalNumberKind | None:
    """Return the kind of personal number that a normalised heading names (see `tables.plain_heading`)."""
    return next((PersonalNumberKind(kind) for pattern, kind in _HEADINGS if pattern.search(heading)), None)
