"""The names under which the answers of a form are kept: made of labels, written in expressions, changed everywhere."""

from __future__ import annotations

import json
import re
from collections.abc import Collection
from typing import Any, Final

from engine import ONE_WORD, THAI_MARKS, is_variable_path
from web.core.task_forms.values import clean_text
from web.processes.editor.forms.document import FormDocument

LONGEST_NAME: Final = 100
_LONGEST_MADE: Final = 40
_NO_NAME: Final = re.compile(rf"[^\w{THAI_MARKS}]+")
_PLAIN: Final = re.compile(ONE_WORD)
_EXPRESSIONS: Final = frozenset({"hide", "source", "valuesExpression", "when", "text", "say"})
"""Where a form's JSON holds expressions, or texts with expressions in braces."""
_LIMITS: Final = frozenset({"earliest", "latest"})
_TEXTS: Final = frozenset({"text", "say"})
_IN_BRACES: Final = re.compile(r"\{\{.+?\}\}")
_NAMES: Final = frozenset({"reason", "valuesKey"})
"""Where it names an answer or a variable."""


def made_name(label: str, taken: Collection[str]) -> str:
    """Return a name made of the words of a label, which none of the others has."""
    words = _NO_NAME.sub("_", clean_text(label).partition("(")[0].lower()).strip("_")
    if len(words) > _LONGEST_MADE:
        cut = words[: _LONGEST_MADE + 1]
        words = cut.rpartition("_")[0] or cut[:_LONGEST_MADE]
    if not is_usable(words):
        words = f"_{words}" if words and is_usable(f"_{words}") else "answer"
    number, made = 1, words
    while made in taken:
        number += 1
        made = f"{words}_{number}"
    return made


def is_usable(name: str) -> bool:
    """Tell whether expressions can ask for an answer by this name."""
    return bool(name) and "." not in name and is_variable_path(name)


def spelled(name: str) -> str:
    """Return a name as expressions write it: between back-ticks where it has blanks or signs in it."""
    return name if _PLAIN.fullmatch(name) and is_usable(name) else f"`{name}`"


def literal(value: object) -> str:
    """Return a text, number or truth value as expressions write it."""
    return json.dumps(value, ensure_ascii=False)


def asks(expression: str, name: str) -> bool:
    """Tell whether an expression asks for an answer by this name."""
    return any(not found[0].startswith('"') for found in _asking(name).finditer(expression))


def _inside(name: str, value: object) -> list[dict[str, Any]]:
    """Return what a value of a component's JSON holds that may ask for answers; its components are looked at apart."""
    found = value if name in {"checks", *_LIMITS} and isinstance(value, list) else [value]
    return [inner for inner in found if isinstance(inner, dict)]


def _asking(name: str) -> re.Pattern[str]:
    """Return what finds a name in expressions, and texts between quotes, in which it means nothing."""
    bounds = rf"[\w{THAI_MARKS}.`]"
    return re.compile(rf'"(?:[^"\\]|\\.)*"|(?<!{bounds}){re.escape(spelled(name))}(?![\w{THAI_MARKS}`])')


def rename(document: FormDocument, old: str, new: str) -> None:
    """Let everything in a form that asks for an answer ask for it by its new name."""
    found = _asking(old)

    def follow(text: str) -> str:
        return found.sub(lambda match: match[0] if match[0].startswith('"') else spelled(new), text)

    def follow_day(day: object) -> object:
        return follow(day) if isinstance(day, str) and day.startswith("=") else day

    def visit(holder: dict[str, Any]) -> None:
        for name, value in list(holder.items()):
            for inner in _inside(name, value):
                visit(inner)
            if name in _NAMES and value == old:
                holder[name] = new
            elif name in {"day", *_LIMITS}:
                holder[name] = [*map(follow_day, value)] if isinstance(value, list) else follow_day(value)
            elif name in _EXPRESSIONS and isinstance(value, str):
                is_text = name in _TEXTS and not value.startswith("=")
                holder[name] = _IN_BRACES.sub(lambda match: follow(match[0]), value) if is_text else follow(value)

    for part in document.parts():
        visit(part.component)
