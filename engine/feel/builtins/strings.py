"""FEEL string functions (DMN 1.5, 10.3.4.3). Positions count characters from 1, or backwards from -1.

A parameter named `run` receives the current evaluation, and `run.spend` counts work towards its step limit.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.errors import LimitReached
from saanphaen.engine.feel.limits import CHARACTERS_PER_STEP, MAX_STRING
from saanphaen.engine.feel.numeric import Number, truncated
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.values import Value

LIBRARY: Final = Library()


@LIBRARY.add("substring", "string: string", "start position: number", "length?: number")
def substring(text: str, start: Number, length: Number | None = None) -> Value:
    """Return a part of a text."""
    position = truncated(start)
    if position is None or position == 0 or abs(position) > len(text):
        return None
    first = position - 1 if position > 0 else len(text) + position
    if length is None:
        return text[first:]
    size = truncated(length)
    return None if size is None or size < 1 else text[first : first + size]


@LIBRARY.add("string length", "string: string")
def string_length(text: str) -> int:
    """Return the number of characters. A Thai combining vowel or tone mark counts as a character."""
    return len(text)


@LIBRARY.add("upper case", "string: string")
def upper_case(text: str) -> str:
    """Convert a string to upper case."""
    return text.upper()


@LIBRARY.add("lower case", "string: string")
def lower_case(text: str) -> str:
    """Convert a string to lower case."""
    return text.lower()


@LIBRARY.add("substring before", "string: string", "match: string")
def substring_before(text: str, match: str) -> str:
    """Return the text before the first match, or an empty string if there is no match."""
    return text.partition(match)[0] if match and match in text else ""


@LIBRARY.add("substring after", "string: string", "match: string")
def substring_after(text: str, match: str) -> str:
    """Return the text after the first match, or an empty string if there is no match."""
    return text if not match else text.partition(match)[2]


@LIBRARY.add("contains", "string: string", "match: string")
def contains(text: str, match: str) -> bool:
    """Return whether a string contains another."""
    return match in text


@LIBRARY.add("starts with", "string: string", "match: string")
def starts_with(text: str, match: str) -> bool:
    """Return whether a string starts with another."""
    return text.startswith(match)


@LIBRARY.add("ends with", "string: string", "match: string")
def ends_with(text: str, match: str) -> bool:
    """Return whether a string ends with another."""
    return text.endswith(match)


@LIBRARY.add("string join", "list: list", "delimiter?: string | Null")
@LIBRARY.add("string join", "list: list", "delimiter: string | Null", "prefix: string | Null", "suffix: string | Null")
def string_join(
    run: Evaluation,
    parts: Sequence[Value],
    delimiter: str | None = None,
    prefix: str | None = None,
    suffix: str | None = None,
) -> Value:
    """Join a list of strings with a delimiter, skipping null items."""
    if any(part is not None and not isinstance(part, str) for part in parts):
        return None
    strings = [part for part in parts if part is not None]
    separator = delimiter or ""
    size = sum(map(len, strings)) + len(separator) * len(strings)
    run.spend(size // CHARACTERS_PER_STEP)
    if size > MAX_STRING:
        raise LimitReached(f"Expected a text of at most {MAX_STRING} characters, but the expression makes more")
    return f"{prefix or ''}{separator.join(strings)}{suffix or ''}"


@LIBRARY.add("trim", "string: string")
def trim(text: str) -> str:
    """Return a text without white space at its ends."""
    return text.strip()


@LIBRARY.add("is blank", "string: string")
def is_blank(text: str) -> bool:
    """Return whether a string is empty or only whitespace."""
    return not text.strip()
