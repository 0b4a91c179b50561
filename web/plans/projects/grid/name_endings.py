"""Finds the ending of a long project name. Similar names often differ only there, by a place or a phase."""

from __future__ import annotations

import re
from typing import Final

_MAX_SHORT_NAME_LENGTH: Final = 36
_MAX_ENDING_LENGTH: Final = 18
# In order of preference: a space, a Thai leading vowel, and any letter or digit that does not follow such a vowel.
_ENDING_STARTS: Final = (re.compile(" "), re.compile("[เ-ไ](?=.{6})"), re.compile("(?<![เ-ไ])[ก-ฮA-Za-z0-9]"))


def split_name_ending(name: str) -> tuple[str, ...]:
    """Return the start of a name, which the grid may shorten, and its ending. A short name stays in one part."""
    if len(name) > _MAX_SHORT_NAME_LENGTH:
        for pattern in _ENDING_STARTS:
            if match := pattern.search(name, len(name) - _MAX_ENDING_LENGTH):
                return name[: match.start()], name[match.start() :]
    return (name,)
