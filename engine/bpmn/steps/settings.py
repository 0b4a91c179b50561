"""Reads and writes the editable settings of a step, such as its role, form and due date, as raw text."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.parse_context import text_of
from saanphaen.engine.bpmn.vocabulary import (
    COMPLETION_CONDITION,
    CONDITION,
    DOCUMENTATION,
    EVENT_DEFINITIONS,
    EXTENSION_ELEMENTS,
    LOOP_CONDITION,
    MULTI_INSTANCE,
    SAANPHAEN,
    STANDARD_LOOP,
    bpmn,
    saanphaen,
    zeebe,
)
from saanphaen.engine.bpmn.xml_editing import insert_element, remove_element

etree.register_namespace("saanphaen", SAANPHAEN)  # else a file that does not know it gets a prefix like `ns0`

_ZEEBE_SETTINGS: Final[Mapping[str, tuple[str, str]]] = {
    "role": ("assignmentDefinition", "candidateGroups"),
    "form": ("formDefinition", "formId"),
    "due": ("taskSchedule", "dueDate"),
    "work": ("taskDefinition", "type"),
    "process": ("calledElement", "processId"),
    "decision": ("calledDecision", "decisionId"),
    "result": ("calledDecision", "resultVariable"),
}
"""Extension element and attribute by the name of a setting."""
# `law` is the step's legal basis and `ladder` its escalation policy for reminders. `at="due"` makes a boundary timer
# follow the due date of its task. `not_by` lists the tasks whose performers may not do the step.
_SAANPHAEN_ATTRIBUTES: Final = {
    "end_result": saanphaen("result"),  # What an end event means for the case, such as "approved".
    "law": saanphaen("legalBasis"),
    "ladder": saanphaen("ladder"),
    "at": saanphaen("at"),
    "not_by": saanphaen("notBy"),
    "if_late": saanphaen("ifLate"),
}
_AD_HOC: Final = bpmn("adHocSubProcess")
_CONDITIONS: Final[Mapping[str, Mapping[str, str]]] = {
    "condition": {bpmn("conditionalEventDefinition"): CONDITION},
    "until": {MULTI_INSTANCE: COMPLETION_CONDITION, _AD_HOC: COMPLETION_CONDITION},
    "again": {STANDARD_LOOP: LOOP_CONDITION},
}
"""For each condition setting, the tag of the condition by the tag of its parent (the step or a child)."""
_TIMER: Final = next(tag for tag, kind in EVENT_DEFINITIONS.items() if kind.value == "timer")
_DURATION: Final = bpmn("timeDuration")
_DATE: Final = bpmn("timeDate")


def settings_of(step: etree._Element) -> dict[str, str]:
    """Return a step's settings by name, omitting those that are not set."""
    extensions = step.find(EXTENSION_ELEMENTS)
    settings: dict[str, str] = {}
    for name, (tag, attribute) in _ZEEBE_SETTINGS.items():
        xml = None if extensions is None else extensions.find(zeebe(tag))
        value = None if xml is None else xml.get(attribute)
        if value:
            settings[name] = value
    timer = step.find(_TIMER)
    time = None if timer is None else next(timer.iterchildren(_DURATION, _DATE), None)
    if time is not None and text_of(time):
        settings["time"] = text_of(time)
    settings |= {
        name: step.get(attribute, "") for name, attribute in _SAANPHAEN_ATTRIBUTES.items() if step.get(attribute)
    }
    documentation = step.find(DOCUMENTATION)
    if documentation is not None and text_of(documentation):
        settings["documentation"] = text_of(documentation)
    for name in _CONDITIONS:
        location = _locate_condition(step, name)
        condition = None if location is None else location[0].find(location[1])
        if condition is not None and text_of(condition):
            settings[name] = text_of(condition)
    return settings


def condition_setting_names(step: etree._Element) -> tuple[str, ...]:
    """Return the names of the condition settings that a step can have.

    `condition` triggers a conditional event, `until` completes a multi-instance activity or an ad-hoc sub-process, and
    `again` repeats a standard loop.
    """
    return tuple(name for name in _CONDITIONS if _locate_condition(step, name) is not None)


def write_setting(step: etree._Element, name: str, value: str) -> None:
    """Write a setting of a step. An empty value removes the setting."""
    if name == "time":
        _write_time(step, value)
    elif name == "documentation":
        _write_text(step, DOCUMENTATION, value, 0)
    elif name in _SAANPHAEN_ATTRIBUTES:
        step.attrib.pop(_SAANPHAEN_ATTRIBUTES[name], None)
        if value:
            step.set(_SAANPHAEN_ATTRIBUTES[name], value)
    elif name in _CONDITIONS:
        location = _locate_condition(step, name)
        if location is not None:
            _write_text(*location, value)
    else:
        _write_extension(step, *_ZEEBE_SETTINGS[name], value)


def map_result_variable(step: etree._Element, name: str, old_name: str = "") -> None:
    """Add an output mapping for a result variable, or rename the mapping that it has under `old_name`.

    A step without output mappings needs none, because all its results are visible to later steps.
    """
    mappings = step.find(f"{EXTENSION_ELEMENTS}/{zeebe('ioMapping')}")
    outputs = [] if mappings is None else list(mappings.iterchildren(zeebe("output")))
    if mappings is None or not outputs or any(output.get("target") == name for output in outputs):
        return
    old_outputs = (
        output for output in outputs if (output.get("source"), output.get("target")) == (f"={old_name}", old_name)
    )
    result_output = next(old_outputs, None)
    result_output = insert_element(mappings, etree.Element(zeebe("output"))) if result_output is None else result_output
    result_output.set("source", f"={name}")
    result_output.set("target", name)


def _write_extension(step: etree._Element, tag: str, attribute: str, value: str) -> None:
    extensions = step.find(EXTENSION_ELEMENTS)
    xml = None if extensions is None else extensions.find(zeebe(tag))
    if value:
        if extensions is None:
            documentation_count = len(list(step.iterchildren(DOCUMENTATION)))
            extensions = insert_element(step, etree.Element(EXTENSION_ELEMENTS), documentation_count)
        if xml is None:
            xml = insert_element(extensions, etree.Element(zeebe(tag)))
        xml.set(attribute, value)
    elif xml is not None and attribute in xml.attrib:
        del xml.attrib[attribute]
        if not xml.attrib and not len(xml):
            remove_element(xml)


def _locate_condition(step: etree._Element, name: str) -> tuple[etree._Element, str] | None:
    """Return the parent element and the tag of a condition, or None if the step cannot have it."""
    for tag, condition in _CONDITIONS[name].items():
        parent = step if step.tag == tag else step.find(tag)
        if parent is not None:
            return parent, condition
    return None


def _write_text(parent: etree._Element, tag: str, value: str, position: int | None = None) -> None:
    """Set the text of a child element. An empty value removes the child."""
    old = parent.find(tag)
    if value and old is not None:
        old.text = value
    elif value:
        insert_element(parent, etree.Element(tag), position).text = value
    elif old is not None:
        remove_element(old)


def _write_time(step: etree._Element, value: str) -> None:
    """Set a timer to a duration, or to a date if the value is an expression."""
    timer = step.find(_TIMER)
    if timer is None:
        return
    for old in list(timer.iterchildren("*")):
        remove_element(old)
    if value:
        insert_element(timer, etree.Element(_DATE if value.startswith("=") else _DURATION)).text = value
