"""Translates conditions that have no `=` prefix, no `${…}` and no declared language to FEEL.

Only Camunda 8 uses `=` to distinguish expressions from literals. The standard's default language is XPath, whose simple
comparisons are already valid FEEL. Many tools write `a == 'b' && !c`, which means the same in all of them.
"""

from __future__ import annotations

import re
from typing import Final

from saanphaen.engine.bpmn.juel import Untranslatable, feel_string, to_feel

# Operators and quotes that FEEL lacks, or would read as part of a name.
_NON_FEEL_SYNTAX: Final = re.compile(r"==|&&|\|\||!(?!=)|'|\b(?:eq|ne|lt|gt|le|ge)\b|\bnot\s+(?!\()")
_COMPARISON: Final = re.compile(r"""(?:[^\W\d][\w-]*|\d+(?:\.\d+)?|"[^"]*"|'[^']*'|!=|<=|>=|[=<>()]|\s+)+""")
_SINGLE_QUOTED: Final = re.compile(r"(?<!\w)'([^']*)'(?!\w)")

_COMPUTED_TIME: Final = re.compile(
    r"""(?!-?P[\dT]|R\d*/)[^\W\d]\w*(?:\.\w+)*|[^\W\d][\w ]*\(.*\)|"[^"]*"|'[^']*'""", re.DOTALL
)

_PROSE: Final = re.compile(r"\w+(?:[\s,;:]+\w+)+[.!?]?")


def unmarked_to_feel(text: str) -> str:
    """Translate an unmarked condition to FEEL. Valid FEEL and unrecognised syntax stay unchanged."""
    if _NON_FEEL_SYNTAX.search(text) is None:
        return text
    try:
        return to_feel(f"${{{text}}}")
    except Untranslatable:
        return _SINGLE_QUOTED.sub(lambda match: feel_string(match[1]), text)


def is_computed_time(time: str) -> bool:
    """Return whether a timer value is a name, call or quoted text, not a literal date, duration or cycle."""
    return _COMPUTED_TIME.fullmatch(time) is not None


def is_prose(text: str) -> bool:
    """Return whether a text consists of several words with no operator between them."""
    return _PROSE.fullmatch(text) is not None


def is_comparison(text: str) -> bool:
    """Return whether an expression only compares names and values, which XPath and FEEL write alike."""
    return _COMPARISON.fullmatch(text) is not None and re.search(r"\w\s*\(", text) is None
