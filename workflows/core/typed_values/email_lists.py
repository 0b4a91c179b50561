"""Extracts email addresses from cells that may also have capitals, `mailto:`, words and line breaks."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.core.typed_values.email_addresses import is_email_address

_ADDRESS: Final = re.compile(
    r"[a-z0-9.!#$%&'*+/=?^_`{|}~-]+@(?:[a-z0-9](?:[a-z0-9-]*[a-z0-9])?\.)+[a-z][a-z0-9-]*[a-z0-9]"
)
_SPACED_PUNCTUATION: Final = re.compile(r"\s*([@.])\s*")
_MISTYPED: Final = re.compile(
    r"@[a-z0-9.-]+(?:[,;][a-z][a-z0-9.-]*|[,;]? (?:[a-z]+\.)*(?:th|com|net|org))(?![^\s,;]*@)(?![a-z0-9])"
    r"|(?:^|\s)[a-z0-9._-]+[,;][a-z0-9._-]+@"
    r"|[a-z0-9][ก-๙]{1,2}[a-z0-9._-]*@|@[a-z0-9.-]+[ก-๙]{1,2}[a-z.]"
)
"""Matches a comma or space typed for a full stop, or a stray Thai character: `a@example,org` or `aั@example.org`.

The valid part of such a text could be somebody else's address.
"""
_BROKEN: Final = re.compile(
    r"(?:^|[\s,;<])\.[a-z0-9][a-z0-9._+-]*@"  # a leading full stop, unlike the dotted line of a paper form
    r"|[a-z0-9][()\[\]\\\"][a-z0-9._-]+@[a-z0-9.-]+(?![a-z0-9.)\]\"-])"  # a stray bracket or quotation mark
    r"|[a-z0-9]@[a-z0-9.-]*(?:@|(?:_|\.\.|\.-|-\.)[a-z0-9])"  # a domain that is valid only up to a point
    r"|[a-z0-9]@(?:[.-][a-z0-9]|[a-z0-9-]+(?:[,;]|$))"  # a domain without a name or without an ending
    r"|[a-z0-9]@[ก-๙]+\.[ก-๙]"  # a Thai domain, whose end cannot be told from the words after it
)
"""Matches an invalid address of which `_ADDRESS` would take a part, or which it would overlook in a list.

In the order of the alternatives, examples are `.a@example.org`, `a)b@example.org`, `a@example..org`, `a@example` and
`a@ตัวอย่าง.ไทย` (example.thai).
"""
_PLAIN_ADDRESS: Final = re.compile(r"[a-z0-9]+(?:[._-][a-z0-9]+)*@(?:[a-z0-9]+\.)+[a-z]{2,}")
_MAX_PLAIN_LENGTH: Final = 64
_LINE_ID: Final = re.compile(r"(?<![a-z0-9._-])line ?(?:id|oa)?@[\w-]+(?![\w@-]|\.\w)")
_NAMED: Final = re.compile(r"(?<![^,;])[^,;<>@]*<([^<>]*)>")  # "Somchai <somchai@example.org>"
_CUT_OFF: Final = re.compile(r"(?:\.\s+|\s+\.)(?=(?:[a-z]+\.)*(?:th|com|net|org)(?![\w@.]))")  # "moi.go. th"
_FULL_WIDTH: Final = str.maketrans("＠．", "@.")
_MAX_LENGTH: Final = 1_000  # The rest of a longer cell is ignored.
_PREFIXES: Final = ("mailto:", "e-mail:", "email:")


def find_addresses(text: str) -> list[str]:
    """Return the distinct addresses in a text in lower case, or an empty list if any is mistyped."""
    if len(text) <= _MAX_PLAIN_LENGTH and _PLAIN_ADDRESS.fullmatch(text):  # Most cells need no further checks.
        return [text]
    if not all(map(str.isascii, typed := read_typed_addresses(text))):
        return typed
    text = _tidy(text)
    addresses = _candidates(text)
    is_mistyped = _BROKEN.search(_LINE_ID.sub(" ", text)) or not all(map(is_email_address, addresses))
    return [] if is_mistyped else addresses


def read_typed_addresses(text: str) -> list[str]:
    """Return the distinct addresses of an email field in lower case, or an empty list if it holds anything else.

    Unlike a cell, a field has no other words: `som chai@example.org` is a slip, and not the address `chai@example.org`.
    """
    parts = re.findall(r"[^\s,;]+", _NAMED.sub(r" \1 ", _tidy(text)))
    return list(dict.fromkeys(parts)) if all(map(is_email_address, parts)) else []


def has_unreadable_address(text: str) -> bool:
    """Return whether a text seems to hold an address, but yields none. A LINE ID is not an address."""
    return bool(re.search(r"[a-z0-9.]@", _LINE_ID.sub(" ", _tidy(text)))) and not find_addresses(text)


def mentions_address(text: str) -> bool:
    """Return whether a text contains something like an address, even one to which no email can be written."""
    return bool(_candidates(_tidy(text)))


def _tidy(text: str) -> str:
    if "@" not in (text := canonical(text).translate(_FULL_WIDTH)[:_MAX_LENGTH].lower()):
        return ""
    for prefix in _PREFIXES:
        text = text.replace(prefix, " ")
    return _CUT_OFF.sub(".", text)


def _candidates(text: str) -> list[str]:
    if _MISTYPED.search(text):
        return []
    addresses = _ADDRESS.findall(text) or _ADDRESS.findall(_SPACED_PUNCTUATION.sub(r"\1", text))
    return list(dict.fromkeys(address.strip(".'") for address in addresses))
