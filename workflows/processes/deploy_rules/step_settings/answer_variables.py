"""Says under which name later steps read a field's answer, and what kind of value it is."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from saanphaen.engine import Element
from saanphaen.workflows.processes.deploy_rules.lost_results import CONTEXT_ENTRY
from saanphaen.workflows.processes.deploy_rules.outcomes import Form

_KIND_BY_FIELD_TYPE: Final = {
    "number": "number",
    "radio": "choice",
    "select": "choice",
    "checklist": "choices",
    "taglist": "choices",
    "checkbox": "boolean",
    "textfield": "text",
    "textarea": "long text",
    "datetime": "date",
}


def kind_of(field: Form) -> str:
    """Return the kind of a field's value, or an empty string if it is a file, a time or anything else."""
    kind = _KIND_BY_FIELD_TYPE.get(str(field.get("type")), "")
    return "" if kind == "date" and field.get("subtype", "date") != "date" else kind


def label_of(field: Form) -> str:
    """Return the question that a field asks."""
    return str(field.get("label") or field.get("dateLabel") or field["key"])


def options_of(field: Form) -> dict[str, str]:
    """Return the labels of a field's fixed options, by their stored texts."""
    values = field.get("values")
    return {
        option["value"]: str(option.get("label") or option["value"])
        for option in (values if isinstance(values, list) else ())
        if isinstance(option, Mapping) and isinstance(option.get("value"), str)
    }


def passed_on_by(task: Element) -> list[tuple[str, str]]:
    """Return each variable or dotted path that a task's output mappings write, with the expression that it gets."""
    pairs = list[tuple[str, str]]()
    for output in task.outputs:
        entries = CONTEXT_ENTRY.findall(output.source.text)
        pairs += [(f"{output.target}.{entry}", source.strip()) for entry, source in entries]
        pairs += [] if entries else [(output.target, output.source.text.strip())]
    return pairs


def variables_of(task: Element, key: str) -> list[str]:
    """Return the names under which later steps can read the answer to a task's field."""
    mapped = [variable for variable, source in passed_on_by(task) if source == key]
    return [*mapped, key] if task.brings_all or not task.outputs else mapped
