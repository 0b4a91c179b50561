"""Writes the settings of a step that have several parts: mappings, headers and the multi-instance loop."""

from __future__ import annotations

from lxml import etree

from saanphaen.engine.bpmn.model import Expression, MultiInstance
from saanphaen.engine.bpmn.vocabulary import (
    COMPLETION_CONDITION,
    DOCUMENTATION,
    EXTENSION_ELEMENTS,
    MULTI_INSTANCE,
    zeebe,
)
from saanphaen.engine.bpmn.xml_editing import insert_element, remove_element


def write_input(step: etree._Element, target: str, source: str) -> None:
    """Add or replace the input mapping of a variable."""
    _entry(_extension(step, "ioMapping"), "input", "target", target).set("source", source)


def write_header(step: etree._Element, key: str, value: str) -> None:
    """Add or replace a task header."""
    _entry(_extension(step, "taskHeaders"), "header", "key", key).set("value", value)


def rename_output(step: etree._Element, old_target: str, target: str) -> None:
    """Make the output mappings of one variable write another."""
    for output in step.iterfind(f"{EXTENSION_ELEMENTS}/{zeebe('ioMapping')}/{zeebe('output')}"):
        if output.get("target") == old_target:
            output.set("target", target)


def write_loop(task: etree._Element, loop: MultiInstance | None) -> None:
    """Replace a task's multi-instance loop over a collection. None removes it."""
    for old in task.findall(MULTI_INSTANCE):
        remove_element(old)
    if loop is None:
        return
    xml = insert_element(task, etree.Element(MULTI_INSTANCE, {"isSequential": "true"} if loop.sequential else {}))
    attributes = {
        "inputCollection": _written(loop.input_collection),
        "inputElement": loop.input_element,
        "outputCollection": loop.output_collection,
        "outputElement": _written(loop.output_element),
    }
    _extension(xml, "loopCharacteristics").attrib.update({name: value for name, value in attributes.items() if value})
    if loop.completion_condition is not None:
        insert_element(xml, etree.Element(COMPLETION_CONDITION)).text = _written(loop.completion_condition)


def _written(expression: Expression | None) -> str:
    if expression is None:
        return ""
    return f"={expression.text}" if expression.is_feel else expression.text


def _extension(parent: etree._Element, tag: str) -> etree._Element:
    extensions = parent.find(EXTENSION_ELEMENTS)
    if extensions is None:
        extensions = insert_element(parent, etree.Element(EXTENSION_ELEMENTS), len(parent.findall(DOCUMENTATION)))
    xml = extensions.find(zeebe(tag))
    return insert_element(extensions, etree.Element(zeebe(tag))) if xml is None else xml


def _entry(parent: etree._Element, tag: str, attribute: str, name: str) -> etree._Element:
    xml = next((child for child in parent.iterchildren(zeebe(tag)) if child.get(attribute) == name), None)
    return insert_element(parent, etree.Element(zeebe(tag), {attribute: name}), 0) if xml is None else xml
