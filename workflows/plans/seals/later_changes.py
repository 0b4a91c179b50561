"""Finds out what was appended to a PDF after its seal, the office's digital signature."""

from __future__ import annotations

import json
from enum import StrEnum
from pathlib import Path
from typing import Final

from saanphaen.workflows.core.files.limited_process import LimitedScript

_TIMEOUT_SECONDS: Final = 40
_COMPARISON: Final = LimitedScript(
    Path(__file__).with_name("revision_process.py"), library="pypdf", cpu_seconds=10, memory_bytes=768 * 1024**2
)


class LaterChanges(StrEnum):
    """The kinds of change that can follow the sealed revision."""

    NONE = "none"
    VALIDATION_DATA = "validation_data"  # only intact document timestamps, certificates and revocation data
    SIGNATURE = "signature"  # also intact, invisible signatures, whose signers are not verified
    BROKEN_SIGNATURE = "broken_signature"  # It is not intact, or does not cover the whole file.
    VISIBLE_SIGNATURE = "visible_signature"  # It is intact, but its picture can hide the sealed text.
    APPEARANCE = "appearance"  # The seal itself has gained a picture, or a signature has an action.
    ATTACHMENT = "attachment"
    OTHER = "other"  # anything else, including what cannot be read


def later_changes(pdf: bytes, sealed_length: int) -> LaterChanges:
    """Compare a file with its first `sealed_length` bytes."""
    if not pdf[sealed_length:].strip():  # Some mail programs add a line break.
        return LaterChanges.NONE
    from saanphaen.workflows.plans.seals.pades import signatures_in

    intact_ranges = json.dumps([signature.byte_range for signature in signatures_in(pdf) if signature.is_intact])
    try:
        process = _COMPARISON.run(pdf, sealed_length, intact_ranges, timeout=_TIMEOUT_SECONDS)
    except TimeoutError:
        return LaterChanges.OTHER
    return LaterChanges.OTHER if process.returncode else LaterChanges(process.stdout.decode())
