"""Conditions that no sign and no language marks: FEEL, or what other languages say by other signs.

Only Camunda 8 tells expressions from texts by `=`. The standard's own default is XPath, whose simple comparisons are
FEEL as they stand; `a == 'b' && !c` is written by many tools and means the same in all of them.
"""

from __future__ import annotations

import re
from typing import Final

from engine.bpmn.juel import Untranslatable, quoted, to_feel

# What FEEL does not have, or would take for a part of a name.
_SIGNS: Final = re.compile(r"==|&&|\|\||!(?!=)|'|\b(?:eq|ne|lt|gt|le|ge)\b|\bnot\s+(?!\()")
_COMPARISON: Final = re.compile(r"""(?:[^\W\d][\w-]*|\d+(?:\.\d+)?|"[^"]*"|'[^']*'|!=|<=|>=|[=<>()]|\s+)+""")
_TEXT: Final = re.compile(r"(?<!\w)'([^']*)'(?!\w)")

_WORKED_OUT: Final = re.compile(
    r"""(?!-?P[\dT]|R\d*/)[^\W\d]\w*(?:\.\w+)*|[^\W\d][\w ]*\(.*\)|"[^"]*"|'[^']*'""", re.DOTALL
)

_WORDING: Final = re.compile(r"\w+(?:[\s,;:]+\w+)+[.!?]?")


def unmarked_to_feel(text: str) -> str:
    """Return the FEEL of a condition that names no language; the text itself where it is FEEL, or nothing known."""
    if _SIGNS.search(text) is None:
        return text
    try:
        return to_feel(f"${{{text}}}")
    except Untranslatable:
        return _TEXT.sub(lambda found: quoted(found[1]), text)


def is_worked_out(time: str) -> bool:
    """Tell whether a time is no date, duration or cycle as written, but a name, a call, or a text in quotes."""
    return _WORKED_OUT.fullmatch(time) is not None


def is_wording(text: str) -> bool:
    """Tell whether a text is several words and nothing between them that reckons or compares."""
    return _WORDING.fullmatch(text) is not None


def is_comparison(text: str) -> bool:
    """Tell whether an expression compares names and values and nothing else: XPath and FEEL say that alike."""
    return _COMPARISON.fullmatch(text) is not None and re.search(r"\w\s*\(", text) is None
