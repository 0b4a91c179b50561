"""Ids as the door shows them (text) and as the tables hold them (numbers)."""

from __future__ import annotations

from typing import Final

from engine.arguments import expect
from engine.errors import NotFound

_LARGEST = 2**63 - 1
_MOST_DIGITS: Final = 100  # `int` refuses very long texts


def number(text: str | int, missing: type[NotFound]) -> int:
    """Read an id; what is no id at all is simply not found.

    Raises:
        NotFound: Of the class `missing`.
        InvalidArgument: It is neither a text nor a number.
    """
    expect("id", text, (str, int))
    if isinstance(text, int):
        return text
    if text.isascii() and text.isdigit() and len(text) <= _MOST_DIGITS and int(text) <= _LARGEST:
        return int(text)
    raise missing(id=text)
