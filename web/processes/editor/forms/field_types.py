"""The kinds of form components, with their labels and the initial JSON of a new component.

A component is a field, group or text in a form-js file. The outcome field holds the buttons with which a user completes
a task, such as approve or return. Settings that form-js does not know are under the `saanphaen` key.
"""

from __future__ import annotations

import copy
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any, Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.labels import OUTCOMES
from saanphaen.web.processes.editor.forms.document import GROUP, LIST, Component, FormDocument, extension_settings
from saanphaen.web.processes.editor.forms.field_keys import key_from_label
from saanphaen.workflows.core.process_ids import PLAN_PROCESSES
from saanphaen.workflows.processes.deploy_rules.form_rules import FILE_PICKER

OUTCOME: Final = "outcome"
COMMENT: Final = "comment"
_SINGLE_CHOICE_TYPES: Final = frozenset({"radio", "select"})


@dataclass(frozen=True, slots=True)
class ComponentKind:
    """A kind of component: its name in the editor, and its initial JSON without a label or key."""

    label: LazyString
    initial_json: Mapping[str, Any]


KINDS: Final[dict[str, ComponentKind]] = {
    "textfield": ComponentKind(_l("Single-line text"), {"type": "textfield"}),
    "textarea": ComponentKind(_l("Multi-line text"), {"type": "textarea"}),
    "number": ComponentKind(_l("A number"), {"type": "number"}),
    "datetime": ComponentKind(_l("A date"), {"type": "datetime", "subtype": "date"}),
    "checkbox": ComponentKind(_l("Checkbox"), {"type": "checkbox"}),
    "radio": ComponentKind(_l("Single choice (radio buttons)"), {"type": "radio", "values": []}),
    "select": ComponentKind(_l("Single choice (drop-down list)"), {"type": "select", "values": []}),
    "checklist": ComponentKind(_l("Multiple choice"), {"type": "checklist", "values": []}),
    FILE_PICKER: ComponentKind(_l("File upload"), {"type": FILE_PICKER}),
    "file": ComponentKind(_l("A file of the plan"), {"type": "textfield", "saanphaen": {"reference": "file"}}),
    "edition": ComponentKind(
        _l("An edition of the plan"), {"type": "textfield", "saanphaen": {"reference": "edition"}}
    ),
    OUTCOME: ComponentKind(_l("Decision buttons"), {"type": "radio", "saanphaen": {"role": OUTCOME}}),
    "text": ComponentKind(_l("Static text"), {"type": "text"}),
    GROUP: ComponentKind(_l("Group of fields"), {"type": GROUP, "components": []}),
    LIST: ComponentKind(_l("Repeating list"), {"type": LIST}),
}
WITHOUT_ANSWER: Final = frozenset({"text", GROUP})
NOT_IN_LISTS: Final = frozenset({GROUP, LIST, OUTCOME, FILE_PICKER})
_PLAN_RECORDS: Final = frozenset({"file", "edition"})
_ABOUT_ONE_PLAN: Final = frozenset({*PLAN_PROCESSES, "consultation", "external-review"})


def offered_kinds(document: FormDocument, process_ids: Collection[str]) -> list[str]:
    """Return the kinds that work in a form of these processes. A form has at most one outcome field."""
    excluded = {component_kind(part.component) for part in document.parts()} & {OUTCOME}
    if _ABOUT_ONE_PLAN.isdisjoint(process_ids):
        excluded |= _PLAN_RECORDS
    return [kind for kind in KINDS if kind not in excluded]


def component_kind(component: Mapping[str, Any]) -> str:
    """Return a component's key in `KINDS`, or an empty string if the editor does not know its kind."""
    kind = str(component.get("type"))
    extension = extension_settings(component)
    if extension.get("reference"):
        return str(extension["reference"]) if extension["reference"] in KINDS else ""
    if extension.get("role") == OUTCOME or (
        kind in _SINGLE_CHOICE_TYPES and component.get("key") == OUTCOME and not extension.get("role")
    ):
        return OUTCOME
    kind = {"taglist": "checklist"}.get(kind, kind)
    return kind if kind in KINDS else ""


def component_label(component: Mapping[str, Any]) -> str:
    """Return a component's label. For static text, this is the beginning of the text."""
    label = next((str(component[name]) for name in _LABEL_PROPERTIES if component.get(name)), "")
    if not label and component.get("type") == "text":
        label = " ".join(str(component.get("text") or "").split())[:_TEXT_LABEL_LENGTH]
    return label


def label_property(component: Mapping[str, Any]) -> str:
    """Return the JSON property that holds a component's label. Date and time fields have their own."""
    if component.get("type") != "datetime":
        return "label"
    return "timeLabel" if component.get("subtype") == "time" else "dateLabel"


def key_property(component: Mapping[str, Any]) -> str:
    """Return the JSON property that holds the name of a component's answer."""
    return "path" if component.get("type") == LIST else "key"


def answer_key_of(component: Mapping[str, Any]) -> str:
    """Return the name under which a component's answer is stored, or an empty string if it has no answer."""
    return "" if component.get("type") in WITHOUT_ANSWER else str(component.get(key_property(component)) or "")


def repeating_list_ids(document: FormDocument) -> set[str]:
    """Return the IDs of a form's repeating lists, each of which is a separate scope for field keys."""
    return {part.id for part in document.parts() if part.component.get("type") == LIST}


def keys_in_scope(document: FormDocument, inside: str, excluded_id: str = "") -> set[str]:
    """Return the field keys in use in the list `inside`, or in the form outside lists if it is not a list."""
    lists = repeating_list_ids(document)
    scope = inside if inside in lists else ""
    return {
        answer_key_of(part.component)
        for part in document.parts()
        if part.id != excluded_id and (part.inside if part.inside in lists else "") == scope
    } - {""}


def add_component(document: FormDocument, kind: str, label: str, inside: str, taken: Collection[str] = ()) -> str:
    """Add a component to a form and return its ID. An outcome field also gets a field for the reason.

    The label defaults to the name of the kind. The key avoids those that are `taken` by other forms.
    """
    component: Component = copy.deepcopy(dict(KINDS[kind].initial_json))
    used_keys = keys_in_scope(document, inside)
    label = label or (_("Outcome decided") if kind == OUTCOME else str(KINDS[kind].label))
    if kind == "text":
        component["text"] = label
    else:
        component[label_property(component)] = label
    if kind == LIST:
        component["components"] = [{"type": "textfield", "key": "item", "label": _("Entry")}]
    if kind == OUTCOME:
        component |= {"key": key_from_label(OUTCOME, used_keys), "values": _default_outcomes()}
        component["saanphaen"]["reason"] = COMMENT
        if COMMENT not in used_keys:
            document.add({"type": "textarea", "key": COMMENT, "label": _("Reason or observation")}, inside)
    elif kind not in WITHOUT_ANSWER:
        component[key_property(component)] = key_from_label(label, {*used_keys, *taken})
    return document.add(component, inside)


def _default_outcomes() -> list[Component]:
    """Return the options of a new outcome field. `quiet` shows an option as a secondary button."""
    return_option = {"value": "return", "label": str(OUTCOMES["return"]), "reasonRequired": True, "quiet": True}
    return [{"value": "approve", "label": str(OUTCOMES["approve"])}, return_option]


_LABEL_PROPERTIES: Final = ("label", "dateLabel", "timeLabel")
_TEXT_LABEL_LENGTH: Final = 80
