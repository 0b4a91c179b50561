"""Checks that a form uses only supported field types, and that each field has a unique key."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Final

from engine import Rule

FORM_SHAPE: Final = Rule(
    "form_shape",
    "Expected form `{form}` to be a list of fields, not nested too deep, but it is not.",
    "Draw the form again.",
)
FORM_FIELD_TYPE: Final = Rule(
    "form_field_type",
    "Expected in form `{form}` a field that pages can show, but found `{field}`.",
    "Use another type of field (all of them: `docs/processes/forms.md`).",
)
FORM_FIELD_KEY: Final = Rule(
    "form_field_key",
    "Expected a key on every field of form `{form}`, but a field of type `{field}` has none.",
    "Give the field a key.",
)
FORM_FIELD_TWICE: Final = Rule(
    "form_field_twice",
    "Expected every key once in form `{form}`, but `{key}` appears twice.",
    "Rename one of the fields.",
)
FILE_PICKER: Final = "filepicker"  # The rows of a list cannot have one.
FIELD_TYPES = frozenset(
    {
        "textfield",
        "textarea",
        "number",
        "checkbox",
        "radio",
        "select",
        "checklist",
        "datetime",
        "text",
        "group",
        "dynamiclist",
        FILE_PICKER,
    }
)
IGNORED_TYPES: Final = frozenset({"spacer", "separator", "button"})  # Task pages have their own layout and buttons.
MAX_FORM_DEPTH = 8


def form_problems(form: Mapping[str, object]) -> Iterator[tuple[Rule, dict[str, str]]]:
    """Yield each rule that a form breaks, with its facts."""
    seen: set[str] = set()
    pending: list[tuple[object, int, bool]] = [(form.get("components"), 0, False)]
    while pending:
        components, depth, in_list = pending.pop()
        if not isinstance(components, list) or depth > MAX_FORM_DEPTH:
            yield FORM_SHAPE, {}
            continue
        for component in components:
            if not isinstance(component, Mapping):
                yield FORM_SHAPE, {}
                continue
            kind = str(component.get("type"))
            if kind in IGNORED_TYPES:
                continue
            if kind not in FIELD_TYPES or (in_list and kind == FILE_PICKER):
                yield FORM_FIELD_TYPE, {"field": kind}
                continue
            key = str(component.get("path" if kind == "dynamiclist" else "key") or "")
            if kind not in ("text", "group") and not key:
                yield FORM_FIELD_KEY, {"field": kind}
            if key and not in_list and key in seen:
                yield FORM_FIELD_TWICE, {"key": key}
            seen.update(() if in_list else [key])
            if kind in ("group", "dynamiclist"):
                pending.append((component.get("components"), depth + 1, in_list or kind == "dynamiclist"))


def read_forms(resources: Mapping[str, bytes]) -> dict[str, Mapping[str, object]]:
    """Return the forms that can be read; the engine reports the others."""
    forms: dict[str, Mapping[str, object]] = {}
    for name, content in resources.items():
        if not name.endswith(".form"):
            continue
        try:
            form = json.loads(content)
        except (ValueError, RecursionError):
            continue
        if isinstance(form, dict):
            forms[str(form.get("id") or name.rpartition("/")[2].removesuffix(".form"))] = form
    return forms
