"""Converts forms embedded in a diagram to forms of the bundle, in the JSON schema of form-js.

The bundle is the set of files that is deployed with the diagram. The conversion follows the generated task forms in the
Camunda 7 reference and the form properties in the Activiti and Flowable user guides. Camunda 8 already uses the form-js
schema.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any, Final

from lxml import etree

from saanphaen.engine.bpmn.dialects.editing import ForeignSettings, as_feel, drop, is_expression_text
from saanphaen.engine.bpmn.juel import Untranslatable
from saanphaen.engine.bpmn.vocabulary import PROCESS, local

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
_SUPPORTED_ATTRIBUTES: Final = frozenset(
    {"id", "name", "label", "type", "variable", "default", "defaultValue", "value", "expression", "required"}
    | {"readable", "writable", "datePattern"}
)
_SUPPORTED_CHILDREN: Final = frozenset({"value", "validation", "constraint", "properties", "property"})


# Raised when a field has no equivalent in form-js.
class NotAForm(ValueError):
    """Expected fields that a form in the bundle can also have."""


def form_name(xml: etree._Element, name: str) -> str:
    """Return a form's ID in the bundle, prefixed with the process ID because processes may share a name."""
    process = next((ancestor for ancestor in (xml, *xml.iterancestors()) if ancestor.tag == PROCESS), None)
    return name if process is None else f"{process.get('id')}-{name}"


def translate_form_fields(foreign: ForeignSettings) -> None:
    """Convert the fields of a user task to a form.

    If any field has no equivalent, all fields stay in the tree and validation reports them.
    """
    containers = foreign.children("formData")
    fields = [field for container in containers for field in container.iterchildren("*")] or foreign.children(
        "formProperty"
    )
    if not fields:
        return
    name = form_name(foreign.xml, str(foreign.xml.get("id")))
    try:
        components = [_build_component(field) for field in fields]
    except NotAForm:
        return
    if any(container.attrib for container in containers):
        return
    foreign.context.forms[name] = json.dumps({"id": name, "type": "default", "components": components})
    foreign.put("formDefinition", formId=name)
    for converted in containers or fields:
        drop(converted)


def _build_component(field: etree._Element) -> dict[str, Any]:
    """Convert a field to a form-js component.

    Raises:
        NotAForm: The field has an unsupported type, constraint or source.
    """
    base_component = _TYPES.get(field.get("type") or "string")
    attribute_names = {local(str(name)) for name in field.attrib}
    child_tags = {local(str(part.tag)) for part in field.iterdescendants("*")}
    child_attribute_names = {local(str(name)) for part in field.iterdescendants("*") for name in part.attrib}
    if (
        base_component is None
        or not field.get("id")
        or attribute_names - _SUPPORTED_ATTRIBUTES
        or child_tags - _SUPPORTED_CHILDREN
        or child_attribute_names - {"id", "name", "config", "value"}
    ):
        raise NotAForm
    if field.get("readable") == "false":
        raise NotAForm
    label = str(field.get("label") or field.get("name") or field.get("id"))
    component: dict[str, Any] = {**base_component, "key": str(field.get("variable") or field.get("id")), "label": label}
    if base_component["type"] == "datetime":
        component["dateLabel"] = label
    if base_component["type"] == "select":
        component["values"] = [
            {"value": str(value.get("id")), "label": str(value.get("name") or value.get("id"))}
            for value in field.iterchildren("*")
            if local(str(value.tag)) == "value"
        ]
    hints = {
        str(hint.get("id") or hint.get("name")): str(hint.get("value")) for hint in field.iterfind("{*}properties/*")
    }
    if hints:
        component["properties"] = hints
    _add_checks(component, field)
    _add_initial_value(component, field)
    return component


def _add_checks(component: dict[str, Any], field: etree._Element) -> None:
    checks: dict[str, Any] = {"required": True} if field.get("required") == "true" else {}
    if field.get("writable") == "false":
        component["disabled"] = True
    for constraint in (
        descendant for descendant in field.iterdescendants("*") if local(str(descendant.tag)) == "constraint"
    ):
        name = str(constraint.get("name"))
        config = str(constraint.get("config") or "")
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


def _add_initial_value(component: dict[str, Any], field: etree._Element) -> None:
    """Set the component's initial value, which is a literal or an expression."""
    value = next(
        (field.get(name) for name in ("defaultValue", "default", "value", "expression") if field.get(name)), ""
    )
    if not value:
        return
    if is_expression_text(str(value)):
        try:
            component["saanphaen"] = {"source": f"={as_feel(str(value))}"}
        except Untranslatable as error:
            raise NotAForm from error
    elif component["type"] == "number":
        component["defaultValue"] = _parse_number(str(value))
    elif component["type"] == "checkbox":
        component["defaultValue"] = value == "true"
    elif component["type"] == "datetime":
        raise NotAForm  # the date is written in a custom pattern
    else:
        component["defaultValue"] = value


def _parse_number(text: str) -> int | float:
    try:
        return int(text) if text.removeprefix("-").isdecimal() else float(text)
    except ValueError as error:
        raise NotAForm from error


def extract_embedded_form(xml: etree._Element, foreign: ForeignSettings) -> None:
    """Move an embedded JSON form into the bundle. Content that is not a form stays in the tree."""
    try:
        form = json.loads(xml.text or "")
    except (ValueError, RecursionError):
        return
    if isinstance(form, dict) and set(xml.attrib) == {"id"}:
        name = form_name(xml, str(xml.get("id")))
        foreign.context.forms[name] = json.dumps({**form, "id": name})
        drop(xml)
