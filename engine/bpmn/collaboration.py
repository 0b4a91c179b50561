"""Checks the references of pools and message flows against chapter 9 of the BPMN standard.

XML that the parser does not interpret is recorded as "unread", so that validation can decide whether to report it.
"""

from __future__ import annotations

from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.correlation import KEY
from saanphaen.engine.bpmn.model import ElementKind
from saanphaen.engine.bpmn.parse_context import ParseContext
from saanphaen.engine.bpmn.vocabulary import GATEWAYS, MESSAGE_FLOW, NODE_KINDS, PROCESS, bpmn, reference

_PARTICIPANT = bpmn("participant")
# The kinds of element that cannot be the source or the target of a message flow (table 7.5).
_FORBIDDEN_END_KINDS: Final = {
    "sourceRef": GATEWAYS | {ElementKind.START_EVENT, ElementKind.INTERMEDIATE_CATCH_EVENT, ElementKind.BOUNDARY_EVENT},
    "targetRef": GATEWAYS | {ElementKind.END_EVENT, ElementKind.INTERMEDIATE_THROW_EVENT},
}


def read_collaboration(xml: etree._Element, context: ParseContext) -> None:
    """Record a collaboration's parts as unread, and report message flows that the standard forbids.

    A collaboration is not executed, because no token enters it.
    """
    root = xml.getroottree().getroot()
    processes = {str(process.get("id")): process for process in root.iterchildren(PROCESS)}
    pool_by_id: dict[str, str] = {}  # pool ID by the ID of a pool or of a node in it
    tag_by_node_id: dict[str, str] = {}
    for participant in xml.iterchildren(_PARTICIPANT):
        pool = str(participant.get("id") or "")
        pool_by_id[pool] = pool
        process = processes.get(reference(participant.get("processRef")))
        for node in process.iter(*NODE_KINDS) if process is not None else ():
            pool_by_id[str(node.get("id"))] = pool
            tag_by_node_id[str(node.get("id"))] = str(node.tag)
    for part in xml.iterchildren("*"):
        if part.tag != KEY:
            context.record_unread(part, part.get("id"))
        if part.tag == MESSAGE_FLOW:
            _check_message_flow(part, pool_by_id, tag_by_node_id, context)


def _check_message_flow(
    xml: etree._Element, pool_by_id: dict[str, str], tag_by_node_id: dict[str, str], context: ParseContext
) -> None:
    element_id = xml.get("id")
    ends = {attribute: reference(xml.get(attribute)) for attribute in ("sourceRef", "targetRef")}
    ids: set[str] | None = None
    for attribute, end in ends.items():
        kind = NODE_KINDS.get(tag_by_node_id.get(end, ""))
        if kind in _FORBIDDEN_END_KINDS[attribute]:
            context.report(rules.MESSAGE_FLOW_END, xml, element_id, reference=end, kind=kind)
        elif end not in pool_by_id:
            ids = _all_ids(xml) if ids is None else ids
            if end not in ids:
                # The message flow only describes the process and is never executed.
                with context.descriptive_part():
                    context.report_dangling(xml, element_id, attribute, end)
    pools = {pool_by_id.get(end) for end in ends.values()}
    if len(pools) == 1 and None not in pools:
        context.report(rules.MESSAGE_FLOW_INSIDE, xml, element_id, pool=pools.pop())


def _all_ids(xml: etree._Element) -> set[str]:
    return {str(node.get("id")) for node in xml.getroottree().getroot().iter("*") if node.get("id")}
