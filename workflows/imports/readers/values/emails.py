"""E-mail addresses as people type them into lists: in capitals, with mailto:, with words and line breaks around."""

from __future__ import annotations

import re
from typing import Final

from workflows.core.thai import canonical

_ADDRESS: Final = re.compile(
    r"[a-z0-9.!#$%&'*+/=?^_`{|}~-]+@(?:[a-z0-9](?:[a-z0-9-]*[a-z0-9])?\.)+[a-z][a-z0-9-]*[a-z0-9]"
)
_BROKEN: Final = re.compile(r"\s*([@.])\s*")
_MISTYPED: Final = re.compile(
    r"@[a-z0-9.-]+(?:[,;][a-z][a-z0-9.-]*|[,;]? (?:[a-z]+\.)*(?:th|com|net|org))(?![^\s,;]*@)(?![a-z0-9])"
    r"|(?:^|\s)[a-z0-9._-]+[,;][a-z0-9._-]+@"
    r"|[a-z0-9][ก-๙]{1,2}[a-z0-9._-]*@|@[a-z0-9.-]+[ก-๙]{1,2}[a-z.]"
)
"""A comma or a blank for a full stop, a Thai key in between: either side of it would be another's address."""
_CUT_OFF: Final = re.compile(r"(?:\.\s+|\s+\.)(?=(?:[a-z]+\.)*(?:th|com|net|org)(?![\w@.]))")  # "moi.go. th"
_WIDE: Final = str.maketrans("＠．", "@.")
_LONGEST: Final = 1_000  # letters of a cell that are looked at
_BEFORE: Final = ("mailto:", "e-mail:", "email:")


def find_addresses(text: str) -> list[str]:
    """Return the addresses in a text in small letters, each once; none where one is mistyped."""
    if "@" not in (text := canonical(text).translate(_WIDE)[:_LONGEST].lower()):
        return []
    for word in _BEFORE:
        text = text.replace(word, " ")
    if _MISTYPED.search(text := _CUT_OFF.sub(".", text)):
        return []
    found = _ADDRESS.findall(text) or _ADDRESS.findall(_BROKEN.sub(r"\1", text))
    return list(dict.fromkeys(address.strip(".'") for address in found))
