"""Elements that tell two engines the same thing: what is said to this one counts, and a difference is told."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Final

from lxml import etree

from engine.bpmn import rules
from engine.bpmn.dialects.editing import Foreign, as_variable, drop, same_text
from engine.bpmn.parse_context import ParseContext, text_of
from engine.bpmn.vocabulary import EXTENSION_ELEMENTS, ZEEBE, bpmn, local, namespace

_WORK: Final = frozenset(
    {"type", "topic", "class", "delegateExpression", "expression", "resultVariable", "resultVariableName", "field"}
    | {"decisionRef", "decisionRefBinding", "decisionRefVersion", "decisionRefVersionTag", "mapDecisionResult"}
    | {"connector", "decisionRefTenantId"}
)
_SAME: Final[Mapping[str, frozenset[str]]] = {
    "taskDefinition": _WORK,
    "calledDecision": _WORK,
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
"""What other engines call the same, by the setting of this one."""

_EQUALS: Final = {
    "topic": "type",
    "collection": "inputCollection",
    "elementVariable": "inputElement",
    **{name: name for name in _SAME["assignmentDefinition"]},
}
"""Attributes that have one equal in the setting: the same words in another place mean something else."""
_HANDS_ALL: Final = {"in": "propagateAllParentVariables", "out": "propagateAllChildVariables"}

_SAYS_NOTHING: Final = frozenset({"external", "external-worker", "dmn", "latest", "true", "false"})
_PART_OF: Final = frozenset({bpmn("messageEventDefinition"), bpmn("signalEventDefinition")})
_CALLED: Final = "calledElement"


def give_way(foreign: Foreign) -> None:
    """Take away what an element says to another engine where it says the same to this one."""
    if not foreign.names() and not foreign.children() and foreign.xml.get(_CALLED) is None:
        return
    for setting in _own_settings(foreign.xml, foreign.context):
        name = local(str(setting.tag))
        others = {each: foreign.take(each) or "" for each in foreign.names() if each in _SAME.get(name, ())}
        if others.get("collection"):
            others["collection"] = as_variable(others["collection"])
        if name == _CALLED and foreign.xml.get(_CALLED) is not None:
            others[_CALLED] = str(foreign.xml.attrib.pop(_CALLED))
        said = {each: [text] for each, text in others.items()}
        for child in foreign.children():
            if local(str(child.tag)) in _SAME.get(name, ()):
                said[local(str(child.tag))] = list(_texts(child))
                drop(child)
        differing = [each for each, texts in said.items() if not _is_known(texts, _ours(setting, each))]
        if differing:
            foreign.says_otherwise(differing[0], name)


def drop_script(xml: etree._Element, context: ParseContext) -> None:
    """Take away the script that another engine runs where this one has its own, or gives the work to a worker."""
    script = xml.find(bpmn("script"))
    own = [
        setting for setting in _own_settings(xml, context) if local(str(setting.tag)) in ("script", "taskDefinition")
    ]
    if not own or (script is None and xml.get("scriptFormat") is None):
        return
    text = "" if script is None else text_of(script)
    if not _is_known([f"={text}" if text else ""], list(_texts(own[0]))):
        Foreign(xml, (), context).says_otherwise("script", local(str(own[0].tag)))
    xml.attrib.pop("scriptFormat", None)
    if script is not None:
        drop(script)


def keep_one(xml: etree._Element, doubled: list[str], context: ParseContext) -> None:
    """Take away what an element says to a second engine of one family; the first counts."""
    for name in doubled:
        value = str(xml.attrib.pop(name))
        first = next((each for each in xml.attrib if local(str(each)) == local(name) and namespace(str(each))), None)
        if first is not None and not same_text(str(xml.get(first)), value):
            context.report(rules.SAID_OTHERWISE, xml, xml.get("id"), name=local(name), setting=local(str(first)))


def _own_settings(xml: etree._Element, context: ParseContext) -> list[etree._Element]:
    """Return the settings of this engine that the file itself has at an element, or at the event around it."""
    around = xml.getparent() if xml.tag in _PART_OF else xml
    holder = None if around is None else around.find(EXTENSION_ELEMENTS)
    found = () if holder is None else holder.iterchildren("*")
    return [each for each in found if namespace(str(each.tag)) == ZEEBE and each not in context.made]


def _ours(setting: etree._Element, theirs: str) -> list[str]:
    """Return what a setting of this engine says in the place of another engine's attribute or element."""
    if theirs in _EQUALS:
        return [str(setting.get(_EQUALS[theirs], ""))]
    hands_all = theirs in _HANDS_ALL and setting.get(_HANDS_ALL[theirs]) != "false"
    return [*filter(None, _texts(setting)), *(["all"] if hands_all else [])]


def _texts(xml: etree._Element) -> Iterator[str]:
    """Yield what an element and all in it says, each value by itself."""
    for each in xml.iter("*"):
        yield from (str(value) for value in each.attrib.values())
        yield (each.text or "").strip()


def _is_known(texts: list[str], known: list[str]) -> bool:
    """Tell whether all that is said is said by ourselves, too."""
    return all(not text or text in _SAYS_NOTHING or any(same_text(text, one) for one in known) for text in texts)
