"""Translates SpiffWorkflow diagrams.

Conditions and scripts are Python and are rejected. Operators (SpiffWorkflow's service connectors) become task types,
and texts are kept as properties. Translated settings are removed from the XML tree, and validation reports those that
remain.

Source: the page on SpiffWorkflow's own BPMN extensions in its documentation.
"""

from __future__ import annotations

import re
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.dialects.editing import (
    ForeignSettings,
    as_feel,
    drop,
    has_no_children_except,
    is_text_only_element,
)
from saanphaen.engine.bpmn.juel import feel_string
from saanphaen.engine.bpmn.parse_context import ParseContext, has_feel_prefix, text_of
from saanphaen.engine.bpmn.vocabulary import local, saanphaen

NAMESPACES: Final = frozenset(
    {"http://spiffworkflow.org/bpmn/schema/1.0/core", "http://spiffworkflow.org/bpmn/extensions/1.0"}
)

_PYTHON: Final = "Python"
_EXPRESSION_TAGS: Final = frozenset(
    {"conditionExpression", "condition", "completionCondition", "loopCardinality", "loopCondition"}
)
_TIMER_TAGS: Final = frozenset({"timeDuration", "timeDate", "timeCycle"})
_QUOTED: Final = re.compile(r"\"([^\"'\\]*)\"|'([^\"'\\]*)'")
_NUMBER: Final = re.compile(r"-?\d+(\.\d+)?")
_FORM_PROPERTIES: Final = frozenset({"formJsonSchemaFilename", "formUiSchemaFilename"})
_TEXT_TAGS: Final = frozenset({"instructionsForEndUser", "signalButtonLabel"})
_UNIT_TESTS: Final = "unitTests"  # script tests, which only the author needs


def translate(xml: etree._Element, context: ParseContext) -> None:
    """Translate the SpiffWorkflow settings of one BPMN element."""
    _translate_expression(xml)
    foreign = ForeignSettings(xml, NAMESPACES, context)
    foreign.take("scriptsOnInstances")  # scripts are refused, wherever they run
    for child in foreign.children():
        match local(str(child.tag)):
            case "properties" if all(
                is_text_only_element(property_xml, "name", "value") for property_xml in child.iterchildren("*")
            ):
                _translate_properties(child, foreign)
            case "serviceTaskOperator" if has_no_children_except(child, "parameters", "parameter"):
                _translate_operator(child, foreign)
            case "calledDecisionId" if is_text_only_element(child):
                called = foreign.put("calledDecision", decisionId=text_of(child))
                called.set(saanphaen("resultAs"), "variables")
                drop(child)
            case name if name in _TEXT_TAGS and is_text_only_element(child):
                foreign.add_property(name, text_of(child))
                drop(child)
            case name if name == _UNIT_TESTS:
                drop(child)


def _translate_expression(xml: etree._Element) -> None:
    """Mark an expression as Python unless it is a literal, and remove the quotes around a timer value."""
    tag = local(str(xml.tag))
    text = text_of(xml)
    if tag in _EXPRESSION_TAGS and xml.get("language") is None and not text.startswith("="):
        if text not in ("True", "False", "true", "false") and not text.isdigit():
            xml.set("language", _PYTHON)
        elif has_no_children_except(xml):
            xml.text = text.lower()
    elif tag in _TIMER_TAGS and has_no_children_except(xml) and (match := _QUOTED.fullmatch(text)):
        xml.text = match[1] or match[2]


def _translate_properties(properties: etree._Element, foreign: ForeignSettings) -> None:
    for property_xml in list(properties.iterchildren("*")):
        name = str(property_xml.get("name") or "")
        value = str(property_xml.get("value") or "")
        if name in _FORM_PROPERTIES:  # a form outside the bundle, which validation reports
            if name == "formJsonSchemaFilename":
                foreign.put("formDefinition", formKey=value)
        else:
            foreign.add_property(name, value)
        drop(property_xml)
    drop(properties)


def _translate_operator(xml: etree._Element, foreign: ForeignSettings) -> None:
    """Translate an operator to a task type with input mappings, if all its parameters are simple values."""
    parameters = [node for node in xml.iter("*") if local(str(node.tag)) == "parameter"]
    sources = [_value_to_feel(str(parameter.get("value") or "")) for parameter in parameters]
    if None in sources or not xml.get("id"):
        return
    foreign.put("taskDefinition", type=str(xml.get("id")))
    for parameter, source in zip(parameters, sources, strict=True):
        foreign.map_input(f"={source}", str(parameter.get("id") or ""))
    result = xml.get("resultVariable")
    if result:
        foreign.map_output(f"={result}", result)
    drop(xml)


def _value_to_feel(text: str) -> str | None:
    """Convert a Python literal, a variable name or a FEEL expression to FEEL. Return None for anything else."""
    stripped = text.strip()
    if has_feel_prefix(stripped):
        return as_feel(stripped)
    match = _QUOTED.fullmatch(stripped)
    if match is not None:
        return feel_string(match[1] or match[2] or "")
    if _NUMBER.fullmatch(stripped):
        return stripped
    if stripped in ("True", "False"):
        return stripped.lower()
    if stripped == "None":
        return "null"
    return stripped if stripped.isidentifier() else None
