"""References of what joins, shows or names other elements and moves no token itself: each leads to something.

What the engine executes, and the ends of message flows, are looked up where they are read. Source of the attributes:
the XML schemas of BPMN 2.0.2: they are IDREFs, which lead nowhere else, or QNames, which may lead into an imported
file by another namespace.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from lxml import etree

from engine.bpmn.message_flows import ends_of, without_message
from engine.bpmn.parse_context import ParseContext, text_of
from engine.bpmn.vocabulary import MESSAGE_FLOW, NODE_KINDS, bpmn, local, reference

_REFERENCES: Final[Mapping[str, tuple[str, ...]]] = {
    bpmn("association"): ("sourceRef", "targetRef"),
    bpmn("dataObjectReference"): ("dataObjectRef",),
    bpmn("dataStoreReference"): ("dataStoreRef",),
    bpmn("messageFlow"): ("messageRef",),
    bpmn("participant"): ("processRef",),
}
_ITEMS: Final = (bpmn("loopDataInputRef"), bpmn("loopDataOutputRef"))


def check_references(root: etree._Element, context: ParseContext) -> None:
    """Report references to ids that the file does not have; what lacks data or a handler thereby is refused itself."""
    items = [] if context.items_are_names else list(root.iter(*_ITEMS))
    found = list(root.iter(*_REFERENCES))
    if not found and not items:
        return
    ids = context.ids_around(root)
    target = root.get("targetNamespace")
    silent = without_message(root)
    for xml in found:
        for attribute in _REFERENCES[str(xml.tag)]:
            prefix, _, named = (xml.get(attribute) or "").strip().rpartition(":")
            if not named or named in ids or (prefix and xml.nsmap.get(prefix, target) != target):
                continue
            with context.describing(only=xml.tag != MESSAGE_FLOW or silent.isdisjoint(ends_of(xml))):
                context.dangling(xml, xml.get("id"), attribute, named)
    for xml in items:
        named = reference(text_of(xml))
        if named not in ids:
            activity = next(xml.iterancestors(*NODE_KINDS), root).get("id")
            context.dangling(xml, activity, local(str(xml.tag)), named)
