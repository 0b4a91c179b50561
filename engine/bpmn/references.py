"""Checks the references of elements that are not executed, such as associations and participants.

References of executed elements and the ends of message flows are checked where they are read. The attributes come from
the XML schemas of BPMN 2.0.2. Each is either an IDREF, which always points into the same file, or a QName, which can
point into an imported file through another namespace.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.message_flows import elements_without_named_message, message_flow_ends
from saanphaen.engine.bpmn.parse_context import ParseContext, text_of
from saanphaen.engine.bpmn.vocabulary import MESSAGE_FLOW, NODE_KINDS, bpmn, local, reference

_REFERENCE_ATTRIBUTES: Final[Mapping[str, tuple[str, ...]]] = {
    bpmn("association"): ("sourceRef", "targetRef"),
    bpmn("dataObjectReference"): ("dataObjectRef",),
    bpmn("dataStoreReference"): ("dataStoreRef",),
    bpmn("messageFlow"): ("messageRef",),
    bpmn("participant"): ("processRef",),
}
_LOOP_REFERENCE_TAGS: Final = (bpmn("loopDataInputRef"), bpmn("loopDataOutputRef"))


def check_references(root: etree._Element, context: ParseContext) -> None:
    """Report references to IDs that the file lacks.

    An element that is left without data or a handler by such a reference is rejected separately.
    """
    loop_refs = [] if context.loops_use_variable_names else list(root.iter(*_LOOP_REFERENCE_TAGS))
    referrers = list(root.iter(*_REFERENCE_ATTRIBUTES))
    if not referrers and not loop_refs:
        return
    ids = context.ids_in_file(root)
    target_namespace = root.get("targetNamespace")
    ids_without_message = elements_without_named_message(root)
    for xml in referrers:
        for attribute in _REFERENCE_ATTRIBUTES[str(xml.tag)]:
            prefix, _, referenced_id = (xml.get(attribute) or "").strip().rpartition(":")
            if (
                not referenced_id
                or referenced_id in ids
                or (prefix and xml.nsmap.get(prefix, target_namespace) != target_namespace)
            ):
                continue
            # This is only a warning, unless an element relies on this message flow to name its message.
            with context.descriptive_part(
                is_descriptive=xml.tag != MESSAGE_FLOW or ids_without_message.isdisjoint(message_flow_ends(xml))
            ):
                context.report_dangling(xml, xml.get("id"), attribute, referenced_id)
    for xml in loop_refs:
        referenced_id = reference(text_of(xml))
        if referenced_id not in ids:
            activity = next(xml.iterancestors(*NODE_KINDS), root).get("id")
            context.report_dangling(xml, activity, local(str(xml.tag)), referenced_id)
