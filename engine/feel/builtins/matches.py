"""FEEL functions that use regular expressions: matches, replace, split and extract (DMN 1.5, 10.3.4.3).

A parameter named `run` receives the current evaluation, and `run.spend` counts work towards its step limit.
"""

from __future__ import annotations

import re
from typing import Final

from saanphaen.engine.feel.environment import Evaluation
from saanphaen.engine.feel.errors import LimitReached
from saanphaen.engine.feel.limits import CHARACTERS_PER_STEP, MAX_STRING
from saanphaen.engine.feel.patterns import Match, compile_pattern
from saanphaen.engine.feel.signatures import Library
from saanphaen.engine.feel.values import Value

LIBRARY: Final = Library()

_REPLACEMENT: Final = re.compile(r"\\([\\$])|\$([0-9]+)|([\\$])|([^\\$]+)")


@LIBRARY.add("matches", "input: string", "pattern: string", "flags?: string | Null")
def matches(run: Evaluation, text: str, pattern: str, flags: str | None = None) -> bool:
    """Return whether a pattern matches anywhere in a string."""
    return compile_pattern(pattern, flags or "").search(text, 0, run.spend) is not None


@LIBRARY.add("replace", "input: string", "pattern: string", "replacement: string", "flags?: string | Null")
def replace(run: Evaluation, text: str, pattern: str, replacement: str, flags: str | None = None) -> Value:
    """Return a text with every match replaced; `$1` stands for a group, `$0` for the match."""
    compiled = compile_pattern(pattern, flags or "")
    if compiled.search("", 0, run.spend) is not None:
        return None  # A pattern that matches the empty string would match endlessly.
    # With the flag `q`, the replacement is literal text.
    parts = [(replacement, None)] if "q" in (flags or "") else _parse_replacement(replacement, compiled.groups)
    if parts is None:
        return None
    pieces: list[str] = []
    size = 0
    last = 0
    for match in compiled.matches(text, run.spend):
        piece = text[last : match.start] + "".join(_expand_part(part, match, text) for part in parts)
        size = size + len(piece)
        last = match.end
        run.spend(len(piece) // CHARACTERS_PER_STEP)
        if size > MAX_STRING:
            raise LimitReached(f"Expected a text of at most {MAX_STRING} characters, but the expression makes more")
        pieces.append(piece)
    return "".join(pieces) + text[last:]


@LIBRARY.add("split", "string: string", "delimiter: string")
def split(run: Evaluation, text: str, delimiter: str) -> Value:
    """Return the parts of a text between matches of a pattern."""
    compiled = compile_pattern(delimiter)
    if compiled.search("", 0, run.spend) is not None:
        return None
    parts = []
    last = 0
    for match in compiled.matches(text, run.spend):
        parts.append(text[last : match.start])
        last = match.end
    return [*parts, text[last:]]


@LIBRARY.add("extract", "string: string", "pattern: string")
def extract(run: Evaluation, text: str, pattern: str) -> Value:
    """Return every match of a pattern."""
    return [text[match.start : match.end] for match in compile_pattern(pattern).matches(text, run.spend)]


def _parse_replacement(replacement: str, groups: int) -> list[tuple[str, int | None]] | None:
    """Split a replacement into literal text and group numbers. Return None for a stray `$` or backslash."""
    parts: list[tuple[str, int | None]] = []
    for token in _REPLACEMENT.finditer(replacement):
        escaped, digits, stray, plain = token.groups()
        if stray:
            return None
        if digits:
            number, rest = _split_group_number(digits, groups)
            parts.append(("", number))
            parts.append((rest, None))
        else:
            parts.append((escaped or plain, None))
    return parts


def _split_group_number(digits: str, groups: int) -> tuple[int, str]:
    """Split digits into the longest prefix that numbers an existing group, and the remaining digits."""
    for size in range(min(len(digits), 4), 1, -1):
        if int(digits[:size]) <= groups:
            return int(digits[:size]), digits[size:]
    return int(digits[0]), digits[1:]


def _expand_part(part: tuple[str, int | None], match: Match, text: str) -> str:
    plain, number = part
    if number is None:
        return plain
    group = match.groups[number] if number < len(match.groups) else None
    return "" if group is None else text[group[0] : group[1]]
