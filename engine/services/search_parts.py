"""Thai has no gaps between words: a name typed from memory is one word, of which a step may have only the parts."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final

from sqlalchemy import Connection, select

from engine.search_text import sought_words
from engine.store import TaskNameRow

_N: Final = TaskNameRow.__table__.c
_SHORTEST: Final = 3  # letters of a part
_COMPOUND: Final = re.compile(f"[ก-๎]{{{2 * _SHORTEST},}}")
_BEGINS: Final = re.compile("[ก-ฮเ-ไ]")
_MOST_NAMES: Final = 200  # that begin and end like a word


def in_parts(connection: Connection, text: str) -> Iterator[str]:
    """Yield variants of a query in which a compound word is split in two, to match a task name with text in between."""
    words = sought_words(text)
    for word in filter(_COMPOUND.fullmatch, words):
        alike = select(_N.words).where(_N.words.like(f"%{word[:_SHORTEST]}%{word[-_SHORTEST:]}%")).distinct()
        names = connection.scalars(alike.order_by(_N.words).limit(_MOST_NAMES))
        for parts in dict.fromkeys(filter(None, [_parts(word, name) for name in names if word not in name])):
            yield " ".join(parts if one == word else one for one in words)


def _parts(word: str, name: str) -> str:
    """Return the word with a gap where a name has more; nothing where the name has no two parts of it."""
    for gap in range(_SHORTEST, len(word) - _SHORTEST + 1):
        if _BEGINS.match(word, gap) and word[gap:] in name.partition(word[:gap])[2]:
            return f"{word[:gap]} {word[gap:]}"
    return ""
