"""Handles elements that have the same setting for two engines.

This engine's ("native") settings are those in the Zeebe namespace. They take precedence: the other engine's ("foreign")
setting is removed from the XML tree, and any difference is reported.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.dialects.editing import ForeignSettings, as_variable, drop, same_text
from saanphaen.engine.bpmn.parse_context import ParseContext, text_of
from saanphaen.engine.bpmn.vocabulary import EXTENSION_ELEMENTS, ZEEBE, bpmn, local, namespace

_IMPLEMENTATION_SETTINGS: Final = frozenset(
    {"type", "topic", "class", "delegateExpression", "expression", "resultVariable", "resultVariableName", "field"}
    | {"decisionRef", "decisionRefBinding", "decisionRefVersion", "decisionRefVersionTag", "mapDecisionResult"}
    | {"connector", "decisionRefTenantId"}
)
_FOREIGN_EQUIVALENTS: Final[Mapping[str, frozenset[str]]] = {
    "taskDefinition": _IMPLEMENTATION_SETTINGS,
    "calledDecision": _IMPLEMENTATION_SETTINGS,
    "script": frozenset({"resultVariable", "resource"}),
    "formDefinition": frozenset({"formKey", "formRef", "formRefBinding", "formRefVersion", "formData", "formProperty"}),
    "calledElement": frozenset(
        {"calledElementBinding", "calledElementVersion", "calledElementVersionTag", "calledElementType", "in", "out"}
        | {"calledElementTenantId"}
        | {"inheritVariables", "sameDeployment", "variableMappingClass", "variableMappingDelegateExpression"}
    ),
    "assignmentDefinition": frozenset({"assignee", "candidateGroups", "candidateUsers"}),
    "ioMapping": frozenset({"inputOutput"}),
    "loopCharacteristics": frozenset({"collection", "elementVariable", "variableAggregation"}),
    "versionTag": frozenset({"versionTag"}),
}
"""For each setting of this engine, the names of the equivalent settings of other engines."""

_MATCHING_ATTRIBUTES: Final = {
    "topic": "type",
    "collection": "inputCollection",
    "elementVariable": "inputElement",
    **{name: name for name in _FOREIGN_EQUIVALENTS["assignmentDefinition"]},
}
"""Foreign attributes that match exactly one attribute of the setting, and are compared only with that one."""
_PROPAGATE_ALL_ATTRIBUTES: Final = {"in": "propagateAllParentVariables", "out": "propagateAllChildVariables"}

# These values select a mode and name nothing, so they are not compared.
_IGNORED_VALUES: Final = frozenset({"external", "external-worker", "dmn", "latest", "true", "false"})
_EVENT_DEFINITION_TAGS: Final = frozenset({bpmn("messageEventDefinition"), bpmn("signalEventDefinition")})
_CALLED_ELEMENT: Final = "calledElement"


def drop_overridden_settings(foreign: ForeignSettings) -> None:
    """Remove an element's settings for another engine if it has equivalent settings for this one."""
    if not foreign.names() and not foreign.children() and foreign.xml.get(_CALLED_ELEMENT) is None:
        return
    for setting in _native_settings(foreign.xml, foreign.context):
        name = local(str(setting.tag))
        attributes = {
            foreign_name: foreign.take(foreign_name) or ""
            for foreign_name in foreign.names()
            if foreign_name in _FOREIGN_EQUIVALENTS.get(name, ())
        }
        if attributes.get("collection"):
            attributes["collection"] = as_variable(attributes["collection"])
        if name == _CALLED_ELEMENT and foreign.xml.get(_CALLED_ELEMENT) is not None:
            attributes[_CALLED_ELEMENT] = str(foreign.xml.attrib.pop(_CALLED_ELEMENT))
        foreign_texts = {foreign_name: [text] for foreign_name, text in attributes.items()}
        for child in foreign.children():
            if local(str(child.tag)) in _FOREIGN_EQUIVALENTS.get(name, ()):
                foreign_texts[local(str(child.tag))] = list(_texts(child))
                drop(child)
        differing = [
            foreign_name
            for foreign_name, texts in foreign_texts.items()
            if not _all_texts_match(texts, _native_texts(setting, foreign_name))
        ]
        if differing:
            foreign.report_conflict(differing[0], name)


def drop_script(xml: etree._Element, context: ParseContext) -> None:
    """Remove another engine's script if the task has a script or a worker task type for this engine."""
    script = xml.find(bpmn("script"))
    native_settings = [
        setting for setting in _native_settings(xml, context) if local(str(setting.tag)) in ("script", "taskDefinition")
    ]
    if not native_settings or (script is None and xml.get("scriptFormat") is None):
        return
    text = "" if script is None else text_of(script)
    if not _all_texts_match([f"={text}" if text else ""], list(_texts(native_settings[0]))):
        ForeignSettings(xml, (), context).report_conflict("script", local(str(native_settings[0].tag)))
    xml.attrib.pop("scriptFormat", None)
    if script is not None:
        drop(script)


def drop_duplicate_attributes(xml: etree._Element, duplicate_names: list[str], context: ParseContext) -> None:
    """Remove attributes that are repeated for a second engine of the same family. The first one applies."""
    for name in duplicate_names:
        value = str(xml.attrib.pop(name))
        first_attribute = next(
            (
                attribute
                for attribute in xml.attrib
                if local(str(attribute)) == local(name) and namespace(str(attribute))
            ),
            None,
        )
        if first_attribute is not None and not same_text(str(xml.get(first_attribute)), value):
            context.report(
                rules.CONFLICTING_VENDOR_SETTING,
                xml,
                xml.get("id"),
                name=local(name),
                setting=local(str(first_attribute)),
            )


def _native_settings(xml: etree._Element, context: ParseContext) -> list[etree._Element]:
    """Return this engine's settings that the original file has on an element or its enclosing event."""
    owner = xml.getparent() if xml.tag in _EVENT_DEFINITION_TAGS else xml
    extensions = None if owner is None else owner.find(EXTENSION_ELEMENTS)
    settings = () if extensions is None else extensions.iterchildren("*")
    return [
        setting
        for setting in settings
        if namespace(str(setting.tag)) == ZEEBE and setting not in context.generated_settings
    ]


def _native_texts(setting: etree._Element, foreign_name: str) -> list[str]:
    """Return the values of this engine's setting that correspond to a foreign attribute or element."""
    if foreign_name in _MATCHING_ATTRIBUTES:
        return [str(setting.get(_MATCHING_ATTRIBUTES[foreign_name], ""))]
    propagates_all = (
        foreign_name in _PROPAGATE_ALL_ATTRIBUTES and setting.get(_PROPAGATE_ALL_ATTRIBUTES[foreign_name]) != "false"
    )
    # Other engines express the propagation of every variable as `variables="all"`.
    return [*filter(None, _texts(setting)), *(["all"] if propagates_all else [])]


def _texts(xml: etree._Element) -> Iterator[str]:
    """Yield every attribute value and text of an element and its descendants."""
    for node in xml.iter("*"):
        yield from (str(value) for value in node.attrib.values())
        yield (node.text or "").strip()


def _all_texts_match(texts: list[str], native_texts: list[str]) -> bool:
    """Return whether every meaningful foreign value also occurs in this engine's setting."""
    return all(
        not text or text in _IGNORED_VALUES or any(same_text(text, native_text) for native_text in native_texts)
        for text in texts
    )
