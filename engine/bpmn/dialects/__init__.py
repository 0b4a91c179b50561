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
from engine.bpmn.vocabulary import BPMN, EXECUTION_PLATFORM, NODE_KINDS, PROCESS, ZEEBE, bpmn, namespace

_DIALECTS: Final = {
    **dict.fromkeys(camunda_8.SPACES, camunda_8.translate),
    **dict.fromkeys(java_family.SPACES, java_family.translate),
    **dict.fromkeys(jbpm.SPACES, jbpm.translate),
    **dict.fromkeys(spiffworkflow.SPACES, spiffworkflow.translate),
}
_USES_ZEEBE: Final = "boolean(//zeebe:* | //@zeebe:*)"  # a declared prefix says nothing
_WITH_NAMES: Final = frozenset({java_family.translate, spiffworkflow.translate})


def translate(root: etree._Element, context: ParseContext) -> None:
    """Write anew what engines whose namespaces the file declares or uses say of its elements, then what all may say."""
    elements = list(root.iter(f"{{{BPMN}}}*"))
    spaces = _spaces_of(root, elements)
    dialects = dict.fromkeys(_DIALECTS[space] for space in spaces if space in _DIALECTS)
    is_foreign = bool(dialects.keys() - {camunda_8.translate})
    context.for_camunda_8 = root.get(EXECUTION_PLATFORM) == "Camunda Cloud"
    context.has_own_settings = context.for_camunda_8 or bool(root.xpath(_USES_ZEEBE, namespaces={"zeebe": ZEEBE}))
    # A setting of ours, added to a file of another engine, changes nothing of how the rest of it is read.
    context.of_camunda_8 = context.for_camunda_8 or (context.has_own_settings and not is_foreign)
    context.items_are_names = bool(dialects.keys() & _WITH_NAMES)
    for xml in elements if dialects else ():
        for dialect in dialects:
            dialect(xml, context)
    resources = {str(xml.get("id")): str(xml.get("name") or "") for xml in root.iterchildren(bpmn("resource"))}
    for xml in elements:
        standard.translate(xml, context, resources)
    if is_foreign and not context.for_camunda_8:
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
