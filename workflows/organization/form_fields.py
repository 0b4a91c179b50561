"""Reads the fields of a task's form from its JSON."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from saanphaen.workflows.core.form_values import mapping


def fields_of(form: Mapping[str, Any]) -> Iterator[Mapping[str, Any]]:
    """Yield the fields of a form that have a key, without those in rows of lists."""
    pending: list[object] = [form]
    while pending:
        component = pending.pop()
        if isinstance(component, Mapping) and component.get("type") != "dynamiclist":
            children = component.get("components")
            if isinstance(children, list):
                pending += children
            if isinstance(component.get("key"), str):
                yield component


def is_outcome_field(field: Mapping[str, object]) -> bool:
    """Return whether a field's options become the form's submit buttons."""
    role = mapping(field.get("saanphaen")).get("role")
    return role == "outcome" or (
        role is None and field_key(field) == "outcome" and field_kind(field) in {"radio", "select"}
    )


def field_kind(field: Mapping[str, object]) -> str:
    """Return a field's type. A field that chooses a record counts as a text field, whatever type it names."""
    extensions = mapping(field.get("saanphaen"))
    return "textfield" if extensions.get("reference") or extensions.get("search") else str(field.get("type"))


def field_key(field: Mapping[str, object]) -> str:
    """Return a field's key, or "" if it has none."""
    key = field.get("path" if field_kind(field) == "dynamiclist" else "key")
    return key if isinstance(key, str) else ""
