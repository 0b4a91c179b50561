"""What can stand in a form, in words, and how each begins when it is added."""

from __future__ import annotations

import copy
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any, Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text.labels import OUTCOMES
from web.processes.editor.forms.document import GROUP, LIST, Component, FormDocument, own_part
from web.processes.editor.forms.field_keys import made_name

OUTCOME: Final = "outcome"
COMMENT: Final = "comment"
_CHOICES: Final = frozenset({"radio", "select"})


@dataclass(frozen=True, slots=True)
class Kind:
    """A kind of component: what people call it, and its JSON at first, without label and name."""

    label: LazyString
    made: Mapping[str, Any]


KINDS: Final[dict[str, Kind]] = {
    "textfield": Kind(_l("Single-line text"), {"type": "textfield"}),
    "textarea": Kind(_l("Multi-line text"), {"type": "textarea"}),
    "number": Kind(_l("A number"), {"type": "number"}),
    "datetime": Kind(_l("A date"), {"type": "datetime", "subtype": "date"}),
    "checkbox": Kind(_l("Checkbox"), {"type": "checkbox"}),
    "radio": Kind(_l("Single choice (radio buttons)"), {"type": "radio", "values": []}),
    "select": Kind(_l("Single choice (drop-down list)"), {"type": "select", "values": []}),
    "checklist": Kind(_l("Multiple choice"), {"type": "checklist", "values": []}),
    "file": Kind(_l("A file of the plan"), {"type": "textfield", "saanphaen": {"reference": "file"}}),
    "edition": Kind(_l("An edition of the plan"), {"type": "textfield", "saanphaen": {"reference": "edition"}}),
    OUTCOME: Kind(_l("Decision buttons"), {"type": "radio", "saanphaen": {"role": OUTCOME}}),
    "text": Kind(_l("Static text"), {"type": "text"}),
    GROUP: Kind(_l("Group of fields"), {"type": GROUP, "components": []}),
    LIST: Kind(_l("Repeating list"), {"type": LIST}),
}
WITHOUT_ANSWER: Final = frozenset({"text", GROUP})


def kind_of(component: Mapping[str, Any]) -> str:
    """Return which of our kinds a component is; empty where it is none of them."""
    kind, own = str(component.get("type")), own_part(component)
    if own.get("reference"):
        return str(own["reference"]) if own["reference"] in KINDS else ""
    if own.get("role") == OUTCOME or (kind in _CHOICES and component.get("key") == OUTCOME and not own.get("role")):
        return OUTCOME
    kind = {"taglist": "checklist"}.get(kind, kind)
    return kind if kind in KINDS else ""


def label_of(component: Mapping[str, Any]) -> str:
    """Return what a component is called on the page; of a text its beginning."""
    found = next((str(component[name]) for name in _LABELS if component.get(name)), "")
    if not found and component.get("type") == "text":
        found = " ".join(str(component.get("text") or "").split())[:_SHOWN]
    return found


def label_place(component: Mapping[str, Any]) -> str:
    """Return by which name the JSON has the label: dates and times have names of their own."""
    if component.get("type") != "datetime":
        return "label"
    return "timeLabel" if component.get("subtype") == "time" else "dateLabel"


def name_place(component: Mapping[str, Any]) -> str:
    """Return by which name the JSON has the name of the answer."""
    return "path" if component.get("type") == LIST else "key"


def name_of(component: Mapping[str, Any]) -> str:
    """Return by which name the answer is kept; empty where there is none."""
    return "" if component.get("type") in WITHOUT_ANSWER else str(component.get(name_place(component)) or "")


def lists_in(document: FormDocument) -> set[str]:
    """Return the ids of the lists: what stands in one has names of its own."""
    return {part.id for part in document.parts() if part.component.get("type") == LIST}


def names_beside(document: FormDocument, inside: str, without: str = "") -> set[str]:
    """Return the names that are taken where a component stands: in its list, else in the whole form."""
    lists = lists_in(document)
    scope = inside if inside in lists else ""
    return {
        name_of(part.component)
        for part in document.parts()
        if part.id != without and (part.inside if part.inside in lists else "") == scope
    } - {""}


def add_component(document: FormDocument, kind: str, label: str, inside: str, taken: Collection[str] = ()) -> str:
    """Put a new component of a kind into a form, and return its id; a decision brings the field for its reason.

    Without a label it is called what it is. Its answer gets a name that is not `taken` by other forms.
    """
    made: Component = copy.deepcopy(dict(KINDS[kind].made))
    beside = names_beside(document, inside)
    label = label or (_("Outcome decided") if kind == OUTCOME else str(KINDS[kind].label))
    if kind == "text":
        made["text"] = label
    else:
        made[label_place(made)] = label
    if kind == LIST:
        made["components"] = [{"type": "textfield", "key": "item", "label": _("Entry")}]
    if kind == OUTCOME:
        made |= {"key": made_name(OUTCOME, beside), "values": _first_outcomes()}
        made["saanphaen"]["reason"] = COMMENT
        if COMMENT not in beside:
            document.add({"type": "textarea", "key": COMMENT, "label": _("Reason or observation")}, inside)
    elif kind not in WITHOUT_ANSWER:
        made[name_place(made)] = made_name(label, {*beside, *taken})
    return document.add(made, inside)


def _first_outcomes() -> list[Component]:
    back = {"value": "return", "label": str(OUTCOMES["return"]), "reasonRequired": True, "quiet": True}
    return [{"value": "approve", "label": str(OUTCOMES["approve"])}, back]


_LABELS: Final = ("label", "dateLabel", "timeLabel")
_SHOWN: Final = 80
