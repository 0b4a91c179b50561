"""What a step is told in its diagram: who does it, with which form, until when; each read and written as it stands."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from lxml import etree

from engine.bpmn.parse_context import text_of
from engine.bpmn.vocabulary import (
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
from engine.bpmn.xml_editing import put, take

etree.register_namespace("saanphaen", SAANPHAEN)  # else a file that does not know it gets a prefix like `ns0`

_SETTINGS: Final[Mapping[str, tuple[str, str]]] = {
    "role": ("assignmentDefinition", "candidateGroups"),
    "form": ("formDefinition", "formId"),
    "due": ("taskSchedule", "dueDate"),
    "work": ("taskDefinition", "type"),
    "process": ("calledElement", "processId"),
    "decision": ("calledDecision", "decisionId"),
    "result": ("calledDecision", "resultVariable"),
}
"""Extension element and attribute by the name of a setting."""
_ATTRIBUTES: Final = {"law": saanphaen("legalBasis"), "ladder": saanphaen("ladder"), "at": saanphaen("at")}
_AD_HOC: Final = bpmn("adHocSubProcess")
_CONDITIONS: Final[Mapping[str, Mapping[str, str]]] = {
    "condition": {bpmn("conditionalEventDefinition"): CONDITION},
    "until": {MULTI_INSTANCE: COMPLETION_CONDITION, _AD_HOC: COMPLETION_CONDITION},
    "again": {STANDARD_LOOP: LOOP_CONDITION},
}
"""Where conditions stand by the name of a setting: in which element of a step, or in the step itself."""
_TIMER: Final = next(tag for tag, kind in EVENT_DEFINITIONS.items() if kind.value == "timer")
_DURATION: Final = bpmn("timeDuration")
_DATE: Final = bpmn("timeDate")


def settings_of(step: etree._Element) -> dict[str, str]:
    """Return what a step says, by setting; what is not said is left out."""
    holder = step.find(EXTENSION_ELEMENTS)
    found: dict[str, str] = {}
    for name, (tag, attribute) in _SETTINGS.items():
        xml = None if holder is None else holder.find(zeebe(tag))
        value = None if xml is None else xml.get(attribute)
        if value:
            found[name] = value
    timer = step.find(_TIMER)
    time = None if timer is None else next(timer.iterchildren(_DURATION, _DATE), None)
    if time is not None and text_of(time):
        found["time"] = text_of(time)
    found |= {name: step.get(attribute, "") for name, attribute in _ATTRIBUTES.items() if step.get(attribute)}
    documentation = step.find(DOCUMENTATION)
    if documentation is not None and text_of(documentation):
        found["documentation"] = text_of(documentation)
    for name in _CONDITIONS:
        place = _holder(step, name)
        condition = None if place is None else place[0].find(place[1])
        if condition is not None and text_of(condition):
            found[name] = text_of(condition)
    return found


def conditions_of(step: etree._Element) -> tuple[str, ...]:
    """Return which conditions a step can have: `condition` of an event, `until` and `again` of loops."""
    return tuple(name for name in _CONDITIONS if _holder(step, name) is not None)


def write_setting(step: etree._Element, name: str, value: str) -> None:
    """Write a setting of a step; an empty one is taken out."""
    if name == "time":
        _write_time(step, value)
    elif name == "documentation":
        _write_text(step, DOCUMENTATION, value, 0)
    elif name in _ATTRIBUTES:
        step.attrib.pop(_ATTRIBUTES[name], None)
        if value:
            step.set(_ATTRIBUTES[name], value)
    elif name in _CONDITIONS:
        found = _holder(step, name)
        if found is not None:
            _write_text(*found, value)
    else:
        _write_extension(step, *_SETTINGS[name], value)


def list_result(step: etree._Element, name: str, before: str = "") -> None:
    """Let later steps know a result, which had another name `before`; where a step lists none, they know all anyhow."""
    mappings = step.find(f"{EXTENSION_ELEMENTS}/{zeebe('ioMapping')}")
    listed = [] if mappings is None else list(mappings.iterchildren(zeebe("output")))
    if mappings is None or not listed or any(each.get("target") == name for each in listed):
        return
    same = (each for each in listed if (each.get("source"), each.get("target")) == (f"={before}", before))
    said = next(same, None)
    said = put(mappings, etree.Element(zeebe("output"))) if said is None else said
    said.set("source", f"={name}")
    said.set("target", name)


def _write_extension(step: etree._Element, tag: str, attribute: str, value: str) -> None:
    holder = step.find(EXTENSION_ELEMENTS)
    xml = None if holder is None else holder.find(zeebe(tag))
    if value:
        if holder is None:
            texts = len(list(step.iterchildren(DOCUMENTATION)))
            holder = put(step, etree.Element(EXTENSION_ELEMENTS), texts)
        if xml is None:
            xml = put(holder, etree.Element(zeebe(tag)))
        xml.set(attribute, value)
    elif xml is not None and attribute in xml.attrib:
        del xml.attrib[attribute]
        if not xml.attrib and not len(xml):
            take(xml)


def _holder(step: etree._Element, name: str) -> tuple[etree._Element, str] | None:
    """Return the element that holds a condition, and the tag of that; None where the step has no such condition."""
    for tag, condition in _CONDITIONS[name].items():
        holder = step if step.tag == tag else step.find(tag)
        if holder is not None:
            return holder, condition
    return None


def _write_text(parent: etree._Element, tag: str, value: str, place: int | None = None) -> None:
    """Write the text of a child; an empty one is taken out."""
    old = parent.find(tag)
    if value and old is not None:
        old.text = value
    elif value:
        put(parent, etree.Element(tag), place).text = value
    elif old is not None:
        take(old)


def _write_time(step: etree._Element, value: str) -> None:
    """Write a duration, or an expression that says until when."""
    timer = step.find(_TIMER)
    if timer is None:
        return
    for old in list(timer.iterchildren("*")):
        take(old)
    if value:
        put(timer, etree.Element(_DATE if value.startswith("=") else _DURATION)).text = value
