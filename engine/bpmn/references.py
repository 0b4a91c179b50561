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
from engine.bpmn.vocabulary import COMPENSATION, MESSAGE_FLOW, NODE_KINDS, bpmn, local, reference

_REFERENCES: Final[Mapping[str, tuple[str, ...]]] = {
    bpmn("association"): ("sourceRef", "targetRef"),
    bpmn("dataObjectReference"): ("dataObjectRef",),
    bpmn("dataStoreReference"): ("dataStoreRef",),
    bpmn("messageFlow"): ("messageRef",),
    bpmn("participant"): ("processRef",),
}
_ITEMS: Final = (bpmn("loopDataInputRef"), bpmn("loopDataOutputRef"))


def check_references(root: etree._Element, context: ParseContext) -> None:
    """Report references to ids that the file does not have; what lacks data thereby is refused itself."""
    items = [] if context.items_are_names else list(root.iter(*_ITEMS))
    found = list(root.iter(*_REFERENCES))
    if not found and not items:
        return
    ids = context.ids_around(root)
    target = root.get("targetNamespace")
    silent = without_message(root)
    handlers = _handler_associations(root)
    for xml in found:
        for attribute in _REFERENCES[str(xml.tag)]:
            prefix, _, named = (xml.get(attribute) or "").strip().rpartition(":")
            if not named or named in ids or (prefix and xml.nsmap.get(prefix, target) != target):
                continue
            needed = xml in handlers or (xml.tag == MESSAGE_FLOW and not silent.isdisjoint(ends_of(xml)))
            with context.describing(only=not needed):
                context.dangling(xml, xml.get("id"), attribute, named)
    for xml in items:
        named = reference(text_of(xml))
        if named not in ids:
            activity = next(xml.iterancestors(*NODE_KINDS), root).get("id")
            context.dangling(xml, activity, local(str(xml.tag)), named)


def _handler_associations(root: etree._Element) -> set[etree._Element]:
    """Return each association that is the only one of a compensation boundary event in an executable process."""
    joined: dict[str | None, list[etree._Element]] = {
        event.get("id"): []
        for process in root.iter(bpmn("process"))
        if process.get("isExecutable") in {"true", "1"}
        for event in process.iter(bpmn("boundaryEvent"))
        if event.find(COMPENSATION) is not None
    }
    for xml in root.iter(bpmn("association")):
        for end in ("sourceRef", "targetRef"):
            joined.get(reference(xml.get(end, "")), []).append(xml)
    return {found[0] for found in joined.values() if len(found) == 1}
