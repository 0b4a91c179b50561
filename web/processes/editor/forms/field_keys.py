"""Field keys, under which answers are stored: deriving them from labels, quoting them in FEEL and renaming them."""

from __future__ import annotations

import json
import re
from collections.abc import Collection
from typing import Any, Final

from saanphaen.engine import ONE_WORD, THAI_MARKS, is_variable_path
from saanphaen.web.core.text.typed_text import clean_text
from saanphaen.web.processes.editor.forms.document import FormDocument

MAX_KEY_LENGTH: Final = 100
CASE_VARIABLES: Final = frozenset(
    {
        "unit",
        "unit_name",
        "starting_office",
        "matter",
        "level",
        "convener",
        "secretariat",
        "cycle",
        "kind",
        "fiscal_year",
        "plan_key",
        "cluster_key",
        "plan_total",
    }
)
"""The variables that Saanphaen gives a case or plan. An answer with such a name would overwrite one."""
_MAX_DERIVED_KEY_LENGTH: Final = 40
_NON_NAME_CHARACTERS: Final = re.compile(rf"[^\w{THAI_MARKS}]+")
_PLAIN_NAME: Final = re.compile(ONE_WORD)
_EXPRESSION_PROPERTIES: Final = frozenset({"hide", "source", "valuesExpression", "when", "text", "say"})
"""The JSON properties that hold an expression, or text with expressions in braces."""
_DATE_LIMIT_PROPERTIES: Final = frozenset({"earliest", "latest"})
_TEXT_PROPERTIES: Final = frozenset({"text", "say"})
_IN_BRACES: Final = re.compile(r"\{\{.+?\}\}")
_NAME_PROPERTIES: Final = frozenset({"reason", "valuesKey"})
"""The JSON properties that hold the name of an answer or variable."""


def key_from_label(label: str, taken: Collection[str]) -> str:
    """Derive a key from a label that differs from all keys in `taken`."""
    stem = _NON_NAME_CHARACTERS.sub("_", clean_text(label).partition("(")[0].lower()).strip("_")
    if len(stem) > _MAX_DERIVED_KEY_LENGTH:
        cut = stem[: _MAX_DERIVED_KEY_LENGTH + 1]
        stem = cut.rpartition("_")[0] or cut[:_MAX_DERIVED_KEY_LENGTH]
    if not is_valid_key(stem):
        stem = f"_{stem}" if stem and is_valid_key(f"_{stem}") else "answer"
    number = 1
    key = stem
    while key in taken:
        number += 1
        key = f"{stem}_{number}"
    return key


def is_valid_key(name: str) -> bool:
    """Return whether expressions can refer to an answer by this name."""
    return bool(name) and "." not in name and is_variable_path(name)


def feel_name(name: str) -> str:
    """Return a name in FEEL syntax, in backticks if it contains spaces or special characters."""
    return name if _PLAIN_NAME.fullmatch(name) and is_valid_key(name) else f"`{name}`"


def feel_literal(value: object) -> str:
    """Return a string, number or Boolean as a FEEL literal."""
    return json.dumps(value, ensure_ascii=False)


def refers_to(expression: str, name: str) -> bool:
    """Return whether an expression refers to an answer by this name."""
    return any(not match[0].startswith('"') for match in _reference_pattern(name).finditer(expression))


def _nested_objects(name: str, value: object) -> list[dict[str, Any]]:
    """Return the objects in a component's property that may refer to answers, excluding child components."""
    candidates = value if name in {"checks", *_DATE_LIMIT_PROPERTIES} and isinstance(value, list) else [value]
    return [candidate for candidate in candidates if isinstance(candidate, dict)]


def _reference_pattern(name: str) -> re.Pattern[str]:
    """Return a pattern that matches a name in an expression, and also string literals so that callers can skip them."""
    bounds = rf"[\w{THAI_MARKS}.`]"
    return re.compile(rf'"(?:[^"\\]|\\.)*"|(?<!{bounds}){re.escape(feel_name(name))}(?![\w{THAI_MARKS}`])')


def rename_in_expression(expression: str, old: str, new: str) -> str:
    """Rename an answer in an expression. Strings and functions with the same name are left alone."""

    def rename(match: re.Match[str]) -> str:
        return match[0] if match[0].startswith('"') or expression.startswith("(", match.end()) else feel_name(new)

    return _reference_pattern(old).sub(rename, expression)


def rename_key_references(document: FormDocument, old: str, new: str) -> None:
    """Update every reference to an answer in a form to use its new name."""

    def rename_in(text: str) -> str:
        return rename_in_expression(text, old, new)

    def rename_in_day(day: object) -> object:
        return rename_in(day) if isinstance(day, str) and day.startswith("=") else day

    def visit(node: dict[str, Any]) -> None:
        for name, value in list(node.items()):
            for child in _nested_objects(name, value):
                visit(child)
            if name in _NAME_PROPERTIES and value == old:
                node[name] = new
            elif name in {"day", *_DATE_LIMIT_PROPERTIES}:
                node[name] = [*map(rename_in_day, value)] if isinstance(value, list) else rename_in_day(value)
            elif name in _EXPRESSION_PROPERTIES and isinstance(value, str):
                is_text = name in _TEXT_PROPERTIES and not value.startswith("=")
                node[name] = _IN_BRACES.sub(lambda match: rename_in(match[0]), value) if is_text else rename_in(value)

    for part in document.parts():
        visit(part.component)
