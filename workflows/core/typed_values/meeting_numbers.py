"""Normalises meeting numbers to one spelling."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.thai import canonical

_NUMBER: Final = re.compile(r"(พิเศษ)? ?([0-9]{1,3})/([0-9]{4})")


def meeting_number(typed: str) -> str:
    """Return 1/2570 for ๑/๒๕๗๐ or 01/2570. Other text, which earlier forms accepted, is unchanged."""
    match = _NUMBER.fullmatch(canonical(typed))
    return f"{match[1] or ''} {int(match[2])}/{match[3]}".strip() if match else typed
