"""Restricts the regular expressions that administrators write in forms, to prevent catastrophic backtracking."""

from __future__ import annotations

import re
from dataclasses import dataclass

MAX_PATTERN = 200
MAX_REPEATS = 3
MAX_TEXT = 256
_REPEAT = re.compile(r"(?<!\\)(?:\\\\)*[*+]|(?<!\\)(?:\\\\)*\{\d*,?\d*\}")
_REPEATED_GROUP = re.compile(r"(?<!\\)\)(?:[*+]|\{\d)")
_LOOK_OR_BACK = re.compile(r"\(\?[=!<P]|\\[1-9]")


class UnsafePattern(Exception):
    """Expected a pattern that is always fast to match, but this one may not be."""


@dataclass(frozen=True, slots=True)
class SafePattern:
    """A compiled pattern that must match the whole text, as `pattern` does in HTML."""

    text: str
    compiled: re.Pattern[str]

    @classmethod
    def compile(cls, text: str) -> SafePattern:
        """Check and compile a pattern.

        Raises:
            UnsafePattern: The pattern is too long, or has a repeated group, a lookaround, a backreference or too many
                repetitions.
        """
        if len(text) > MAX_PATTERN:
            raise UnsafePattern(f"Expected a pattern of at most {MAX_PATTERN} characters, but it has {len(text)}.")
        # Character classes hold no quantifiers.
        without_classes = re.sub(r"(?<!\\)\[(?:\\.|[^\]\\])*\]", "x", text)
        if _REPEATED_GROUP.search(without_classes) or _LOOK_OR_BACK.search(without_classes):
            raise UnsafePattern(
                f"Expected a pattern without repeated groups, look-around or back references, but: {text}"
            )
        if len(_REPEAT.findall(without_classes)) > MAX_REPEATS:
            raise UnsafePattern(f"Expected at most {MAX_REPEATS} repetitions in a pattern, but found more: {text}")
        try:
            return cls(text, re.compile(text))
        except (re.error, OverflowError, ValueError) as error:
            raise UnsafePattern(f"Expected a regular expression, but {error}: {text}") from error

    def matches(self, value: str) -> bool:
        """Return whether the whole text matches. A text longer than `MAX_TEXT` never does."""
        return len(value) <= MAX_TEXT and self.compiled.fullmatch(value) is not None
