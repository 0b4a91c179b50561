"""Finds the form fields whose keys differ between two versions, so that their answers can follow them.

A field's identity is its first key. An editor that changes the key stores the identity as `saanphaen.identity`, so any
two versions can be compared, in either direction. For forms from other editors, a field that keeps its ID, type and
label also counts as the same field.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Final

from saanphaen.engine.bpmn.model import Element, Process

Component = Mapping[str, Any]
VersionForms = tuple[Process, Callable[[str], bytes]]
"""A process version, with a function that returns its forms by ID."""
_LIST: Final = "dynamiclist"
_APPEARANCE: Final = ("id", "type", "label", "dateLabel", "timeLabel")


@dataclass(frozen=True, slots=True)
class RenamedField:
    """A field's new key and, for a list, the new keys of its columns by their old ones."""

    key: str
    columns: Mapping[str, str] = field(default_factory=dict)

    def convert(self, answer: object) -> object:
        """Return an answer with the new keys in its rows."""
        if not self.columns or not isinstance(answer, list):
            return answer
        columns = {old: RenamedField(new) for old, new in self.columns.items()}
        return [rename_answers(row, columns) if isinstance(row, Mapping) else row for row in answer]


def rename_answers(answers: Mapping[str, object], renamed: Mapping[str, RenamedField]) -> dict[str, object]:
    """Return a form's answers under their new keys, in the same order."""
    result: dict[str, object] = {}
    for key, answer in answers.items():
        if key in renamed:
            result[renamed[key].key] = renamed[key].convert(answer)
        else:
            result.setdefault(key, answer)
    return result


def renamed_fields(old_form: bytes, new_form: bytes) -> dict[str, RenamedField]:
    """Compare two versions of a form, and return the renamed fields by their old keys."""
    return {} if old_form == new_form else _compare(_form_fields(old_form), _form_fields(new_form))


def renamed_variables(source: VersionForms, target: VersionForms, steps: Mapping[str, str]) -> dict[str, RenamedField]:
    """Return the variables that the forms of `steps` (new IDs by old ID) store under another name in `target`.

    A variable that several steps set is left out unless all of them rename it alike, because it may hold the answer
    of any of them.
    """
    renamed: dict[str, RenamedField | None] = {}
    for old_id, new_id in steps.items():
        old_form = _form_of(source, old_id)
        changes = renamed_fields(old_form, _form_of(target, new_id))
        for key in map(_key, _form_fields(old_form)):
            if _exports(source[0].elements[old_id], key):
                change = changes.get(key)
                renamed[key] = change if renamed.get(key, change) == change else None
    return {key: change for key, change in renamed.items() if change is not None}


def field_identity(component: Component, parent: Component) -> str:
    """Return the identity of a field in a form or list. A new field can reuse the first key of a renamed one."""
    return _identity(component, {_stored_identity(sibling) for sibling in _fields_in(parent)})


def _identity(component: Component, taken: Collection[str]) -> str:
    identity = _key(component)
    while identity in taken:
        identity += "+"
    return _stored_identity(component) or identity


def _stored_identity(component: Component) -> str:
    settings = component.get("saanphaen")
    return str(settings.get("identity") or "") if isinstance(settings, dict) else ""


def _compare(old_fields: Sequence[Component], new_fields: Sequence[Component]) -> dict[str, RenamedField]:
    old = _by_identity(old_fields)
    new = _by_identity(new_fields)
    added = {_appearance(component): component for identity, component in new.items() if identity not in old}
    renamed = {}
    for identity, before in old.items():
        after = new.get(identity) or (added.get(_appearance(before)) if before.get("id") else None)
        if after is None:
            continue
        columns = {key: column.key for key, column in _compare(_fields_in(before), _fields_in(after)).items()}
        if columns or _key(before) != _key(after):
            renamed[_key(before)] = RenamedField(_key(after), columns)
    return renamed


def _by_identity(fields: Sequence[Component]) -> dict[str, Component]:
    taken = set(map(_stored_identity, fields))
    return {_identity(component, taken): component for component in fields}


def _appearance(component: Component) -> tuple[str, ...]:
    return tuple(str(component.get(name)) for name in _APPEARANCE)


def _exports(step: Element, key: str) -> bool:
    return step.brings_all or not step.outputs or any(output.target == key for output in step.outputs)


def _form_of(version: VersionForms, step_id: str) -> bytes:
    process, load_form = version
    step = process.elements.get(step_id)
    return load_form(step.user_task.form_id) if step and step.user_task and step.user_task.form_id else b""


def _form_fields(content: bytes) -> list[Component]:
    try:
        form = json.loads(content)
    except (ValueError, RecursionError):
        return []
    return _fields_in(form) if isinstance(form, dict) else []


def _fields_in(parent: Component) -> list[Component]:
    """Return the fields of a form or list, including those in groups."""
    fields: list[Component] = []
    pending = [parent]
    while pending:
        children = pending.pop().get("components")
        for child in children if isinstance(children, list) else ():
            if isinstance(child, dict):
                (fields if _key(child) else pending).append(child)
    return fields


def _key(component: Component) -> str:
    return str(component.get("path" if component.get("type") == _LIST else "key") or "")
