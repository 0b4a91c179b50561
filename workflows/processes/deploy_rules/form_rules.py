"""Checks that task pages can show a form. Deployment and the pages' form reader both apply these rules."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator, Mapping
from decimal import Decimal, InvalidOperation
from typing import Final

from saanphaen.engine import Rule, form_ids
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.core.typed_values.safe_patterns import SafePattern, UnsafePattern
from saanphaen.workflows.organization.form_fields import field_key, field_kind, is_outcome_field

FORM_SHAPE: Final = Rule(
    "form_shape",
    "Expected form `{form}` to have a structure that pages can show, but {reason}.",
    "Add, move or remove fields, or upload a corrected form.",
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
FORM_FIELD_SETTING: Final = Rule(
    "form_field_setting",
    "Expected settings that pages support in form `{form}`, but `{key}` has `{text}` set to `{value}`.",
    "Correct or remove the setting. Limits must be numbers, patterns must be simple, and groups cannot have a `path`.",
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
MAX_FORM_FIELDS: Final = 300
_CONTAINERS: Final = frozenset({"group", "dynamiclist"})
_Findings = Iterator[tuple[Rule, dict[str, str]]]


def form_problems(form: Mapping[str, object]) -> _Findings:
    """Yield each rule that a form breaks, with its facts.

    Pages refuse stored forms by the same rules, so a stricter rule here also affects open tasks.
    """
    fields: list[Mapping[str, object]] = []
    # Each entry carries the keys of its scope: a group shares them with its parent, and a list has its own.
    pending: list[tuple[object, int, bool, set[str]]] = [(form.get("components"), 0, False, set())]
    while pending:
        components, depth, in_list, keys = pending.pop()
        if depth > MAX_FORM_DEPTH:
            yield FORM_SHAPE, {"reason": "it is nested too deeply"}
            continue
        if not isinstance(components, list) or not all(isinstance(component, Mapping) for component in components):
            yield FORM_SHAPE, {"reason": "its components are not a list of fields"}
            continue
        siblings = [component for component in components if str(component.get("type")) not in IGNORED_TYPES]
        if in_list and not siblings:
            yield FORM_SHAPE, {"reason": "a repeating list has no fields"}
        fields += siblings
        for field in siblings:
            yield from _field_problems(field, keys, in_list=in_list)
            if field_kind(field) in _CONTAINERS:
                is_list = field_kind(field) == "dynamiclist"
                pending.append((field.get("components", []), depth + 1, is_list, set() if is_list else keys))
    if len(fields) > MAX_FORM_FIELDS:
        yield FORM_SHAPE, {"reason": f"it has more than {MAX_FORM_FIELDS} fields"}
    for field in list(filter(is_outcome_field, fields))[1:]:
        yield FORM_SHAPE, {"reason": "it has more than one outcome field", "key": field_key(field)}


def _field_problems(field: Mapping[str, object], keys: set[str], *, in_list: bool) -> _Findings:
    """Yield the problems of one field, and add its key to `keys`."""
    kind = field_kind(field)
    key = field_key(field)
    named_type = str(field.get("type"))
    if named_type not in FIELD_TYPES or (in_list and named_type == FILE_PICKER):
        yield FORM_FIELD_TYPE, {"field": named_type}
    if in_list and (kind in _CONTAINERS or is_outcome_field(field)):
        yield FORM_SHAPE, {"reason": "a repeating list contains a group, a list or an outcome", "key": key}
    if kind not in {"text", "group"}:
        if not key and kind in FIELD_TYPES:
            yield FORM_FIELD_KEY, {"field": kind}
        if key and key in keys:
            yield FORM_FIELD_TWICE, {"key": key}
        keys.add(key)
    for name, value in _unsupported_settings(field):
        yield FORM_FIELD_SETTING, {"key": key or str(field.get("label") or kind), "text": name, "value": str(value)}


def _unsupported_settings(field: Mapping[str, object]) -> Iterator[tuple[str, object]]:
    if field_kind(field) == "group" and field.get("path"):
        yield "path", field["path"]
    if not isinstance(field.get("values", []), list):
        yield "values", field["values"]
    validate = mapping(field.get("validate"))
    pattern = validate.get("pattern")
    settings: tuple[tuple[str, object, Callable[[str], object]], ...] = (
        ("decimalDigits", field.get("decimalDigits"), int),
        ("minLength", validate.get("minLength"), int),
        ("maxLength", validate.get("maxLength"), int),
        ("min", validate.get("min"), Decimal),
        ("max", validate.get("max"), Decimal),
        ("pattern", pattern if isinstance(pattern, str) else None, SafePattern.compile),
    )
    for name, value, parse in settings:
        if value is None or isinstance(value, bool):
            continue
        try:
            parse(str(value))
        except (ValueError, InvalidOperation, UnsafePattern):
            yield name, value


def read_forms(resources: Mapping[str, bytes]) -> dict[str, Mapping[str, object]]:
    """Return the forms that can be read; the engine reports the others."""
    forms: dict[str, Mapping[str, object]] = {}
    for form_id, name in form_ids(resources).items():
        try:
            form = json.loads(resources[name])
        except (ValueError, RecursionError):
            continue
        if isinstance(form, dict):
            forms[form_id] = form
    return forms
