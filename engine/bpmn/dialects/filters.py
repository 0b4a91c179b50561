"""Checks the variable filters of conditional events.

Other engines use a filter to list the variables to watch. This engine derives them from the condition.
"""

from __future__ import annotations

import re
from typing import Final

_STRING_LITERAL: Final = re.compile(r"'(?:[^'\\]|\\.)*'|\"(?:[^\"\\]|\\.)*\"")
_WORD: Final = re.compile(r"[^\W\d]\w*")
_KEYWORDS: Final = frozenset({"and", "or", "not", "true", "false", "null", "empty", "eq", "ne", "lt", "gt", "le", "ge"})
_CHANGES: Final = frozenset({"create", "update"})


def is_redundant_filter(condition: str, names: str | None, events: str | None) -> bool:
    """Return whether a filter lets through every change that could affect the condition.

    Args:
        condition: The condition as it is written.
        names: The comma-separated variables to watch, or None for all.
        events: The comma-separated kinds of change to watch, or None for all.
    """
    used_variables = set(_WORD.findall(_STRING_LITERAL.sub("", condition))) - _KEYWORDS
    return (not names or used_variables <= _split(names)) and (not events or _split(events) >= _CHANGES)


def _split(text: str) -> set[str]:
    return {part.strip() for part in text.split(",")}
