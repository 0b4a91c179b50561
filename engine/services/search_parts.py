"""Splits compound Thai search words.

Thai has no spaces between words, so a step name typed from memory is a single search word. The real name may contain
its parts with other text in between.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from sqlalchemy import Connection, select

from saanphaen.engine.search_text import sought_words
from saanphaen.engine.store import TaskNameRow

_STEP_NAME: Final = TaskNameRow.__table__.c
_MIN_PART_LENGTH: Final = 3  # In characters.
# A run of Thai characters that is long enough for two parts.
_COMPOUND: Final = re.compile(f"[ก-๎]{{{2 * _MIN_PART_LENGTH},}}")
# A Thai consonant, or a vowel that is written before its consonant.
_SYLLABLE_START: Final = re.compile("[ก-ฮเ-ไ]")
_MAX_NAMES: Final = 200  # Limits the names that contain both the start and the end of a word.


def in_parts(connection: Connection, text: str) -> Iterator[str]:
    """Yield variants of a query in which a compound word is split in two, to match a task name with text in between."""
    words = sought_words(text)
    for word in filter(_COMPOUND.fullmatch, words):
        similar_names = (
            select(_STEP_NAME.words)
            .where(_STEP_NAME.words.like(f"%{word[:_MIN_PART_LENGTH]}%{word[-_MIN_PART_LENGTH:]}%"))
            .distinct()
        )
        names = connection.scalars(similar_names.order_by(_STEP_NAME.words).limit(_MAX_NAMES))
        for parts in dict.fromkeys(filter(None, [_split_to_match(word, name) for name in names if word not in name])):
            yield " ".join(parts if query_word == word else query_word for query_word in words)


def _split_to_match(word: str, name: str) -> str:
    """Insert a space so that both parts of a word occur in a name, in order. Return "" if that is impossible."""
    for gap in range(_MIN_PART_LENGTH, len(word) - _MIN_PART_LENGTH + 1):
        if _SYLLABLE_START.match(word, gap) and word[gap:] in name.partition(word[:gap])[2]:
            return f"{word[:gap]} {word[gap:]}"
    return ""
