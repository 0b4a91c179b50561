"""Reads lanes, which can be nested to any depth, and finds the innermost lane of each element."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from lxml import etree

from saanphaen.engine.bpmn import rules, vocabulary
from saanphaen.engine.bpmn.parse_context import Attributes, ParseContext


def read_lanes(
    lane_sets: Iterable[etree._Element], nodes: Mapping[str, object], context: ParseContext
) -> dict[str, str]:
    """Return the innermost lane's name (or id) by element id; an inner lane is read after its outer one."""
    lane_by_element: dict[str, str] = {}
    pending_lane_sets = list(lane_sets)[::-1]
    while pending_lane_sets:
        lane_set = pending_lane_sets.pop()
        # Closing records the attributes that were not read, for validation to report.
        Attributes(lane_set, context, lane_set.get("id")).close()
        assigned_ids: set[str] = set()  # elements that are already in a lane of this set
        for lane in lane_set.iterchildren("*"):
            if lane.tag != vocabulary.LANE:
                _record_unread_child(lane, lane_set, context)
                continue
            child_lane_sets = _read_lane(lane, lane_by_element, nodes, assigned_ids, context)
            pending_lane_sets.extend(child_lane_sets)
    return lane_by_element


def _read_lane(
    lane: etree._Element,
    lane_by_element: dict[str, str],
    nodes: Mapping[str, object],
    assigned_ids: set[str],
    context: ParseContext,
) -> list[etree._Element]:
    """Record the lane of each element that it lists, and return its nested lane sets."""
    attributes = Attributes(lane, context)
    lane_id = attributes.element_id = attributes.name("id")
    name = attributes.name("name") or lane_id or ""
    attributes.close()
    child_lane_sets: list[etree._Element] = []
    for child in lane.iterchildren("*"):
        if child.tag == vocabulary.FLOW_NODE_REF:
            reference = context.read_text_only(child, lane_id)
            if reference in nodes:
                lane_by_element[reference] = name
                if reference in assigned_ids:
                    context.report(rules.LANE_TWICE, child, lane_id, lane=name, reference=reference)
                assigned_ids.add(reference)
            else:
                context.report(rules.LANE_REFERENCE, child, lane_id, lane=name, reference=reference)
        elif child.tag == vocabulary.CHILD_LANE_SET:
            child_lane_sets.append(child)
        else:
            _record_unread_child(child, lane, context)
    return child_lane_sets


def _record_unread_child(xml: etree._Element, owner: etree._Element, context: ParseContext) -> None:
    if xml.tag != vocabulary.DOCUMENTATION:
        context.record_unread(xml, xml.get("id") or owner.get("id"))
