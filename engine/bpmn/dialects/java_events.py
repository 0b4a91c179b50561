"""Translates the events of the Java engines: computed names, undeclared codes and result variables.

The Java engines are Camunda 7, Activiti, Flowable and Operaton. `foreign` holds their settings on one XML element. Its
`peek` reads an attribute, and `take` also removes it. Validation reports the settings that remain.
"""

from __future__ import annotations

from typing import Final

from saanphaen.engine.bpmn.dialects.editing import (
    ForeignSettings,
    as_setting_value,
    declare,
    drop,
    ensure_setting,
    has_no_children_except,
)
from saanphaen.engine.bpmn.dialects.filters import is_redundant_filter
from saanphaen.engine.bpmn.parse_context import text_of
from saanphaen.engine.bpmn.vocabulary import CONDITION, ERROR, MESSAGE, bpmn, reference, saanphaen

# For each attribute of this engine, the names that the Java engines use for it.
_CATCH_VARIABLE_ATTRIBUTES: Final = {
    "codeVariable": ("errorCodeVariable", "escalationCodeVariable", "errorVariableName"),
    "messageVariable": ("errorMessageVariable",),
}
# This engine's attribute for each error field that a Flowable event can read.
_ERROR_FIELDS: Final = {"errorCode": "codeVariable", "errorMessage": "messageVariable"}


def translate_message(foreign: ForeignSettings) -> None:
    """Translate a message whose name is an expression, or whose correlation key is set on the event."""
    if foreign.xml.get("messageRef") is None:
        name = as_setting_value(foreign.take("messageExpression") or "")
    else:
        name = _declared_name(foreign) if foreign.has_attribute("correlationKey") else ""
    if not name:
        return
    key = foreign.take("correlationKey")
    message = declare(foreign, "message", f"message_of_{foreign.element_id}", name=name)
    if key:
        ensure_setting(message, "subscription", foreign.context).set("correlationKey", key)
    foreign.xml.set("messageRef", str(message.get("id")))


def _declared_name(foreign: ForeignSettings) -> str:
    message_id = reference(foreign.xml.get("messageRef"))
    messages = foreign.xml.getroottree().getroot().iterchildren(MESSAGE)
    return next((str(message.get("name") or message_id) for message in messages if message.get("id") == message_id), "")


def translate_signal(foreign: ForeignSettings) -> None:
    """Translate a signal whose name is an expression."""
    name = foreign.peek("signalExpression")
    if name and foreign.xml.get("signalRef") is None:
        foreign.take("signalExpression")
        signal = declare(foreign, "signal", f"signal_of_{foreign.element_id}", name=as_setting_value(name))
        foreign.xml.set("signalRef", str(signal.get("id")))


def translate_error(foreign: ForeignSettings) -> None:
    """Translate an error code that is used as an error reference, and the variables for the caught error."""
    code = foreign.xml.get("errorRef")
    root = foreign.xml.getroottree().getroot()
    if code and all(error.get("id") != code for error in root.iterchildren(ERROR)):
        declare(foreign, "error", code, errorCode=code)
    translate_catch_variables(foreign)


def translate_catch_variables(foreign: ForeignSettings) -> None:
    """Record which variables receive the code and the message of a caught error or escalation."""
    for name, foreign_names in _CATCH_VARIABLE_ATTRIBUTES.items():
        for foreign_name in foreign_names:
            if foreign.xml.get(saanphaen(name)) not in (None, foreign.peek(foreign_name)):
                continue  # another variable already receives this value
            variable = foreign.take(foreign_name)
            if variable:
                foreign.xml.set(saanphaen(name), variable)
    if foreign.take("errorVariableTransient") == "true":
        foreign.report_no_effect("errorVariableTransient")  # this engine keeps the variable longer


def translate_error_fields(foreign: ForeignSettings) -> None:
    """Record which variables receive the fields of an error that a Flowable event catches."""
    definition = foreign.xml.find(bpmn("errorEventDefinition"))
    if definition is None:
        return
    for child in foreign.children("in"):
        attributes = dict(child.attrib.items())
        native_attribute = _ERROR_FIELDS.get(str(attributes.get("source")))
        variable = str(attributes.get("target") or "")
        if (
            native_attribute is None
            or not variable
            or set(attributes) != {"source", "target"}
            or not has_no_children_except(child)
        ):
            continue
        if definition.get(saanphaen(native_attribute)) in (None, variable):
            definition.set(saanphaen(native_attribute), variable)
            drop(child)


def drop_redundant_variable_filter(foreign: ForeignSettings) -> None:
    """Remove a conditional event's variable filter if it covers every variable that the condition reads."""
    condition = foreign.xml.find(CONDITION)
    names = foreign.peek("variableName")
    events = foreign.peek("variableEvents")
    if condition is not None and is_redundant_filter(text_of(condition), names, events):
        foreign.take("variableName")
        foreign.take("variableEvents")
