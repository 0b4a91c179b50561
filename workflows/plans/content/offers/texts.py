"""Cleans the notes and reasons of proposals."""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.plans.content.errors import ContentRefused
from saanphaen.workflows.plans.content.objects.codec import clean_content_text
from saanphaen.workflows.plans.errors import ReasonRequired

MAX_TEXT_LENGTH: Final = 5_000


def clean_offer_text(typed: str, *, field: str) -> str:
    """Return a cleaned note or reason. Raise `ContentRefused` if it is too long."""
    if len(text := clean_content_text(typed).strip()) > MAX_TEXT_LENGTH:
        raise ContentRefused(f"Expected at most {MAX_TEXT_LENGTH} characters, but got {len(text)}.", field=field)
    return text


def required_reason(typed: str) -> str:
    """Return a cleaned reason. Raise `ReasonRequired` if it is empty."""
    if not (reason := clean_offer_text(typed, field="reason")):
        raise ReasonRequired
    return reason
