"""Converts the text IDs of the public API to the integer IDs of the database."""

from __future__ import annotations

from typing import Final

from saanphaen.engine.arguments import check_argument_type
from saanphaen.engine.errors import NotFound

_MAX_ID = 2**63 - 1
_MAX_DIGITS: Final = 100  # `int` refuses very long texts


def parse_id(text: str | int, error_class: type[NotFound]) -> int:
    """Parse an ID. A malformed ID is treated as one that does not exist.

    Raises:
        NotFound: The text is not a valid ID. The error is an instance of `error_class`.
        InvalidArgument: The ID is neither a string nor an integer.
    """
    check_argument_type("id", text, (str, int))
    if isinstance(text, bool):  # SQLite would take `True` for the ID 1.
        raise error_class(id=text)
    if isinstance(text, int):
        return text
    if text.isascii() and text.isdigit() and len(text) <= _MAX_DIGITS and int(text) <= _MAX_ID:
        return int(text)
    raise error_class(id=text)
