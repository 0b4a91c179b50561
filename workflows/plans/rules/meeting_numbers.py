"""The number of a meeting has one spelling, however it was typed."""

from __future__ import annotations

import re
from typing import Final

from workflows.core.thai import canonical

_NUMBER: Final = re.compile(r"(พิเศษ)? ?([0-9]{1,3})/([0-9]{4})")


def meeting_number(typed: str) -> str:
    """Return 1/2570 for ๑/๒๕๗๐ and 01/2570; what earlier forms took, and is no such number, stays as it is."""
    found = _NUMBER.fullmatch(canonical(typed))
    return f"{found[1] or ''} {int(found[2])}/{found[3]}".strip() if found else typed
