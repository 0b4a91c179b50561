"""Files of other engines: what they say with an equal meaning here is written anew, before the file is read.

Only the tree in memory changes; the file is kept and handed out as it was given. What nobody translates stays in the
tree, where the reader has no place for it and the gate refuses it by name.
"""

from __future__ import annotations

from typing import Final

from lxml import etree

from engine.bpmn import rules
from engine.bpmn.dialects import camunda_8, java_family, jbpm, spiffworkflow, standard
from engine.bpmn.parse_context import ParseContext
from engine.bpmn.vocabulary import BPMN, NODE_KINDS, PROCESS, ZEEBE, bpmn, namespace

_DIALECTS: Final = {
    **dict.fromkeys(camunda_8.SPACES, camunda_8.translate),
    **dict.fromkeys(java_family.SPACES, java_family.translate),
    **dict.fromkeys(jbpm.SPACES, jbpm.translate),
    **dict.fromkeys(spiffworkflow.SPACES, spiffworkflow.translate),
}
_WITH_NAMES: Final = frozenset({java_family.translate, spiffworkflow.translate})


def translate(root: etree._Element, context: ParseContext) -> None:
    """Write anew what engines whose namespaces the file declares or uses say of its elements, then what all may say."""
    elements = list(root.iter(f"{{{BPMN}}}*"))
    spaces = _spaces_of(root, elements)
    dialects = dict.fromkeys(_DIALECTS[space] for space in spaces if space in _DIALECTS)
    context.items_are_names = bool(dialects.keys() & _WITH_NAMES)
    for xml in elements if dialects else ():
        for dialect in dialects:
            dialect(xml, context)
    resources = {str(xml.get("id")): str(xml.get("name") or "") for xml in root.iterchildren(bpmn("resource"))}
    for xml in elements:
        standard.translate(xml, context, resources)
    if dialects and ZEEBE not in spaces:
        _assume_executable(root, context)


def _spaces_of(root: etree._Element, elements: list[etree._Element]) -> dict[str, None]:
    used = dict.fromkeys(str(space) for space in root.nsmap.values())
    for xml in elements:
        used.update(dict.fromkeys(namespace(str(name)) for name in xml.attrib if str(name).startswith("{")))
        if xml.tag == f"{{{BPMN}}}extensionElements":
            used.update(dict.fromkeys(namespace(str(child.tag)) for child in xml.iterchildren("*")))
    return used


def _assume_executable(root: etree._Element, context: ParseContext) -> None:
    """These engines run a process that does not say whether it is executable; the standard leaves it open."""
    for process in root.iterchildren(PROCESS):
        if process.get("isExecutable") is None and any(str(child.tag) in NODE_KINDS for child in process):
            process.set("isExecutable", "true")
            context.report(rules.ASSUMED_EXECUTABLE, process, process.get("id"), process=process.get("id"))
