"""Forms inside a diagram → forms of the bundle, in the JSON schema of form-js.

Sources: the generated task forms in the reference of Camunda 7, the form properties in the user guides of Activiti and
Flowable; Camunda 8 keeps forms in this very schema.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any, Final

from lxml import etree

from engine.bpmn.dialects.editing import Foreign, as_feel, drop, is_worked_out
from engine.bpmn.juel import Untranslatable
from engine.bpmn.vocabulary import PROCESS, local

_TYPES: Final[Mapping[str, dict[str, Any]]] = {
    "string": {"type": "textfield"},
    "long": {"type": "number", "decimalDigits": 0},
    "int": {"type": "number", "decimalDigits": 0},
    "double": {"type": "number"},
    "boolean": {"type": "checkbox"},
    "date": {"type": "datetime", "subtype": "date"},
    "enum": {"type": "select"},
}
_LIMITS: Final = {"min": "min", "max": "max", "minlength": "minLength", "maxlength": "maxLength"}
_SAID: Final = frozenset(
    {"id", "name", "label", "type", "variable", "default", "defaultValue", "value", "expression", "required"}
    | {"readable", "writable", "datePattern"}
)
_PARTS: Final = frozenset({"value", "validation", "constraint", "properties", "property"})


class NotAForm(ValueError):
    """Expected fields that a form of the bundle has, too."""


def form_name(xml: etree._Element, name: str) -> str:
    """Return the id of a form in the bundle, where every process may have one of this name."""
    process = next((each for each in (xml, *xml.iterancestors()) if each.tag == PROCESS), None)
    return name if process is None else f"{process.get('id')}-{name}"


def take_form(foreign: Foreign) -> None:
    """Take the fields of a user task as a form; where one has no equal they all stay, and the gate tells of them."""
    holders = foreign.children("formData")
    fields = [field for holder in holders for field in holder.iterchildren("*")] or foreign.children("formProperty")
    if not fields:
        return
    name = form_name(foreign.xml, str(foreign.xml.get("id")))
    try:
        components = [_component(field) for field in fields]
    except NotAForm:
        return
    if any(holder.attrib for holder in holders):
        return
    foreign.context.forms[name] = json.dumps({"id": name, "type": "default", "components": components})
    foreign.put("formDefinition", formId=name)
    for each in holders or fields:
        drop(each)


def _component(field: etree._Element) -> dict[str, Any]:
    """Return a field of a form.

    Raises:
        NotAForm: It has a type, a check or a source of its own.
    """
    kind = _TYPES.get(field.get("type") or "string")
    said = {local(str(name)) for name in field.attrib}
    parts = {local(str(part.tag)) for part in field.iterdescendants("*")}
    inner = {local(str(name)) for part in field.iterdescendants("*") for name in part.attrib}
    if (
        kind is None
        or not field.get("id")
        or said - _SAID
        or parts - _PARTS
        or inner - {"id", "name", "config", "value"}
    ):
        raise NotAForm
    if field.get("readable") == "false":
        raise NotAForm
    label = str(field.get("label") or field.get("name") or field.get("id"))
    component: dict[str, Any] = {**kind, "key": str(field.get("variable") or field.get("id")), "label": label}
    if kind["type"] == "datetime":
        component["dateLabel"] = label
    if kind["type"] == "select":
        component["values"] = [
            {"value": str(value.get("id")), "label": str(value.get("name") or value.get("id"))}
            for value in field.iterchildren("*")
            if local(str(value.tag)) == "value"
        ]
    hints = {
        str(each.get("id") or each.get("name")): str(each.get("value")) for each in field.iterfind("{*}properties/*")
    }
    if hints:
        component["properties"] = hints
    _add_checks(component, field)
    _add_value(component, field)
    return component


def _add_checks(component: dict[str, Any], field: etree._Element) -> None:
    checks: dict[str, Any] = {"required": True} if field.get("required") == "true" else {}
    if field.get("writable") == "false":
        component["disabled"] = True
    for constraint in (each for each in field.iterdescendants("*") if local(str(each.tag)) == "constraint"):
        name, config = str(constraint.get("name")), str(constraint.get("config") or "")
        if name == "required" and config in ("", "true"):
            checks["required"] = True
        elif name == "readonly" and config in ("", "true"):
            component["disabled"] = True
        elif name in _LIMITS and config.removeprefix("-").isdecimal():
            checks[_LIMITS[name]] = int(config)
        else:
            raise NotAForm
    if checks:
        component["validate"] = checks


def _add_value(component: dict[str, Any], field: etree._Element) -> None:
    """Fill in what the field holds at first: a plain value, or one that is worked out."""
    value = next(
        (field.get(name) for name in ("defaultValue", "default", "value", "expression") if field.get(name)), ""
    )
    if not value:
        return
    if is_worked_out(str(value)):
        try:
            component["saanphaen"] = {"source": f"={as_feel(str(value))}"}
        except Untranslatable as error:
            raise NotAForm from error
    elif component["type"] == "number":
        component["defaultValue"] = _number(str(value))
    elif component["type"] == "checkbox":
        component["defaultValue"] = value == "true"
    elif component["type"] == "datetime":
        raise NotAForm  # in a pattern of its own
    else:
        component["defaultValue"] = value


def _number(text: str) -> int | float:
    try:
        return int(text) if text.removeprefix("-").isdecimal() else float(text)
    except ValueError as error:
        raise NotAForm from error


def take_written_form(xml: etree._Element, foreign: Foreign) -> None:
    """Take a form that stands in the process as JSON; what is none stays."""
    try:
        form = json.loads(xml.text or "")
    except (ValueError, RecursionError):
        return
    if isinstance(form, dict) and set(xml.attrib) == {"id"}:
        name = form_name(xml, str(xml.get("id")))
        foreign.context.forms[name] = json.dumps({**form, "id": name})
        drop(xml)
