"""Events of the Java engines: names that are worked out, codes without a declaration, variables that go along."""

from __future__ import annotations

from typing import Final

from engine.bpmn.dialects.editing import Foreign, as_source, declare, drop, holds_only, settle
from engine.bpmn.dialects.filters import says_nothing_new
from engine.bpmn.parse_context import text_of
from engine.bpmn.vocabulary import CONDITION, ERROR, MESSAGE, bpmn, reference, saanphaen

_CAUGHT: Final = {
    "codeVariable": ("errorCodeVariable", "escalationCodeVariable", "errorVariableName"),
    "messageVariable": ("errorMessageVariable",),
}
_OF_ERROR: Final = {"errorCode": "codeVariable", "errorMessage": "messageVariable"}  # what Flowable lets an event read


def take_message(foreign: Foreign) -> None:
    """Take a message whose name is an expression, or that one event gives a key of its own."""
    if foreign.xml.get("messageRef") is None:
        name = as_source(foreign.take("messageExpression") or "")
    else:
        name = _declared_name(foreign) if foreign.says("correlationKey") else ""
    if not name:
        return
    key = foreign.take("correlationKey")
    message = declare(foreign, "message", f"message_of_{foreign.element_id}", name=name)
    if key:
        settle(message, "subscription", foreign.context).set("correlationKey", key)
    foreign.xml.set("messageRef", str(message.get("id")))


def _declared_name(foreign: Foreign) -> str:
    named = reference(foreign.xml.get("messageRef"))
    messages = foreign.xml.getroottree().getroot().iterchildren(MESSAGE)
    return next((str(each.get("name") or named) for each in messages if each.get("id") == named), "")


def take_signal(foreign: Foreign) -> None:
    """Take a signal whose name is an expression."""
    name = foreign.peek("signalExpression")
    if name and foreign.xml.get("signalRef") is None:
        foreign.take("signalExpression")
        signal = declare(foreign, "signal", f"signal_of_{foreign.element_id}", name=as_source(name))
        foreign.xml.set("signalRef", str(signal.get("id")))


def take_error(foreign: Foreign) -> None:
    """Take a code that stands where an error is referred to, and which variables take what is caught."""
    code = foreign.xml.get("errorRef")
    root = foreign.xml.getroottree().getroot()
    if code and all(error.get("id") != code for error in root.iterchildren(ERROR)):
        declare(foreign, "error", code, errorCode=code)
    take_caught(foreign)


def take_caught(foreign: Foreign) -> None:
    """Keep which variables take the code and the message of what is caught."""
    for name, theirs in _CAUGHT.items():
        for each in theirs:
            if foreign.xml.get(saanphaen(name)) not in (None, foreign.peek(each)):
                continue  # another variable takes it already
            variable = foreign.take(each)
            if variable:
                foreign.xml.set(saanphaen(name), variable)
    if foreign.take("errorVariableTransient") == "true":
        foreign.without_effect("errorVariableTransient")  # it is kept longer than they keep it


def take_parts_of_error(foreign: Foreign) -> None:
    """Keep which variables take parts of the error that an event of Flowable catches."""
    definition = foreign.xml.find(bpmn("errorEventDefinition"))
    if definition is None:
        return
    for child in foreign.children("in"):
        said = dict(child.attrib.items())
        part, variable = _OF_ERROR.get(str(said.get("source"))), str(said.get("target") or "")
        if part is None or not variable or set(said) != {"source", "target"} or not holds_only(child):
            continue
        if definition.get(saanphaen(part)) in (None, variable):
            definition.set(saanphaen(part), variable)
            drop(child)


def take_condition(foreign: Foreign) -> None:
    """Take which variables a condition looks at, where they are those that it reads."""
    condition = foreign.xml.find(CONDITION)
    names, events = foreign.peek("variableName"), foreign.peek("variableEvents")
    if condition is not None and says_nothing_new(text_of(condition), names, events):
        foreign.take("variableName")
        foreign.take("variableEvents")
