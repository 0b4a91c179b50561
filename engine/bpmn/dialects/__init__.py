"""Translates the settings of other engines into this engine's equivalents before a file is read.

A dialect is the set of XML extensions that one engine uses. This engine's own settings use the Zeebe (Camunda 8)
namespace.

Only the tree in memory changes; the file is stored and served unchanged. A setting that no dialect translates stays in
the tree. The reader records it as unread, and validation rejects it by name.
"""

from __future__ import annotations

from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.dialects import assignments, camunda_8, java_family, jbpm, spiffworkflow, standard
from saanphaen.engine.bpmn.parse_context import ParseContext
from saanphaen.engine.bpmn.vocabulary import BPMN, EXECUTION_PLATFORM, NODE_KINDS, PROCESS, ZEEBE, bpmn, namespace

_DIALECTS: Final = {
    **dict.fromkeys(camunda_8.NAMESPACES, camunda_8.translate),
    **dict.fromkeys(java_family.NAMESPACES, java_family.translate),
    **dict.fromkeys(jbpm.NAMESPACES, jbpm.translate),
    **dict.fromkeys(spiffworkflow.NAMESPACES, spiffworkflow.translate),
}
_USES_ZEEBE: Final = "boolean(//zeebe:* | //@zeebe:*)"  # declaring the prefix does not count as using it
_DIALECTS_WITH_NAMED_ITEMS: Final = frozenset({java_family.translate, spiffworkflow.translate})


def translate(root: etree._Element, context: ParseContext) -> None:
    """Translate the dialects whose namespaces the file declares or uses, then the standard constructs."""
    elements = list(root.iter(f"{{{BPMN}}}*"))
    namespaces = _collect_namespaces(root, elements)
    dialects = dict.fromkeys(_DIALECTS[uri] for uri in namespaces if uri in _DIALECTS)
    is_foreign = bool(dialects.keys() - {camunda_8.translate})
    context.declares_camunda_8 = root.get(EXECUTION_PLATFORM) == "Camunda Cloud"
    context.has_zeebe_settings = context.declares_camunda_8 or bool(
        root.xpath(_USES_ZEEBE, namespaces={"zeebe": ZEEBE})
    )
    # Adding one of this engine's settings to another engine's file does not change how the rest is read.
    context.uses_camunda_8_rules = context.declares_camunda_8 or (context.has_zeebe_settings and not is_foreign)
    context.loops_use_variable_names = bool(dialects.keys() & _DIALECTS_WITH_NAMED_ITEMS)
    restrictions = assignments.find_restrictions(root)
    for xml in elements if dialects else ():
        for dialect in dialects:
            dialect(xml, context)
    resources = {str(xml.get("id")): str(xml.get("name") or "") for xml in root.iterchildren(bpmn("resource"))}
    for xml in elements:
        standard.translate(xml, context, resources)
    if spiffworkflow.translate in dialects:
        restrictions |= assignments.offer_to_lanes(root, context)
    if jbpm.translate in dialects:
        restrictions |= assignments.find_swimlane_tasks(root)
    assignments.refuse_lost_restrictions(restrictions, context)
    if is_foreign and not context.declares_camunda_8:
        _assume_executable(root, context)


def _collect_namespaces(root: etree._Element, elements: list[etree._Element]) -> dict[str, None]:
    namespaces = dict.fromkeys(str(uri) for uri in root.nsmap.values())
    for xml in elements:
        namespaces.update(dict.fromkeys(namespace(str(name)) for name in xml.attrib if str(name).startswith("{")))
        if xml.tag == f"{{{BPMN}}}extensionElements":
            namespaces.update(dict.fromkeys(namespace(str(child.tag)) for child in xml.iterchildren("*")))
    return namespaces


def _assume_executable(root: etree._Element, context: ParseContext) -> None:
    """Mark processes without `isExecutable` as executable, as other engines do. The standard leaves it open."""
    for process in root.iterchildren(PROCESS):
        if process.get("isExecutable") is None and any(str(child.tag) in NODE_KINDS for child in process):
            process.set("isExecutable", "true")
            context.report(rules.ASSUMED_EXECUTABLE, process, process.get("id"), process=process.get("id"))
