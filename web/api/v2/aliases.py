"""Reversible ASCII aliases for process and decision IDs that Camunda's client SDKs reject.

IDs with Thai vowel marks are an example.
"""

from __future__ import annotations

import re
from typing import Final

_PREFIX: Final = "_hex_"
_ACCEPTED: Final = re.compile(r"[^\W\d][\w.-]*")


def to_api_id(identifier: str) -> str:
    """Return the ID if clients accept it, and otherwise its UTF-8 bytes in hexadecimal after a prefix."""
    if _ACCEPTED.fullmatch(identifier) and not identifier.startswith(_PREFIX):
        return identifier
    return _PREFIX + identifier.encode().hex()


def from_api_id(alias: str) -> str:
    """Return the ID behind an alias. Any other text is returned unchanged."""
    try:
        original = bytes.fromhex(alias.removeprefix(_PREFIX)).decode()
    except ValueError:
        return alias
    return original if "\0" not in original and to_api_id(original) == alias else alias
