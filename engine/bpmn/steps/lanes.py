"""Moves steps into lanes by name, creating missing lanes and the pool around them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from lxml import etree

from saanphaen.engine.bpmn.layout.drawn import DiagramPlane
from saanphaen.engine.bpmn.layout.lane_changes import add_lane, collapse_empty_lane, move_into_lane
from saanphaen.engine.bpmn.parse_context import text_of
from saanphaen.engine.bpmn.steps.document import BpmnDocument
from saanphaen.engine.bpmn.steps.step import Step, inner_lanes
from saanphaen.engine.bpmn.vocabulary import (
    CHILD_LANE_SET,
    COLLABORATION,
    DOCUMENTATION,
    EXTENSION_ELEMENTS,
    FLOW_NODE_REF,
    LANE,
    LANE_SET,
    NODE_KINDS,
    PROCESS,
    SEQUENCE_FLOW,
    bpmn,
    reference,
)
from saanphaen.engine.bpmn.xml_editing import insert_element, remove_element


def put_into_lanes(
    document: BpmnDocument, process: etree._Element, steps: Sequence[Step], target_lanes: Mapping[str, str]
) -> None:
    """Move steps into the named lanes. A step without a lane joins the lane of its predecessor.

    Lanes that become empty are removed.
    """
    lanes = {lane.get("name") or str(lane.get("id")): lane for lane in inner_lanes(process)}
    lane_by_step: dict[str, str] = {}
    # `ways` are a step's outgoing sequence flows.
    predecessors = {flow.target: step.id for step in reversed(steps) for flow in step.ways}
    first_lane = next(name for step in steps if (name := target_lanes.get(step.id) or step.lane))
    for step in steps:
        inherited_lane = lane_by_step.get(step.attached_to or predecessors.get(step.id, ""), first_lane)
        lane_by_step[step.id] = (
            inherited_lane if step.attached_to else target_lanes.get(step.id) or step.lane or inherited_lane
        )
    moved = {step.id for step in steps if lane_by_step[step.id] != step.lane}
    for node_ref in [xml for xml in process.iter(FLOW_NODE_REF) if text_of(xml) in moved]:
        remove_element(node_ref)
    for step_id, name in lane_by_step.items():
        if step_id in moved:
            if name not in lanes:
                lanes[name] = _new_lane(document, process, name)
            _add_to_lane(lanes[name], step_id)
    vacated = {step.lane for step in steps} - {*lane_by_step.values(), ""}
    for lane in (lanes[name] for name in vacated if lanes[name].find(FLOW_NODE_REF) is None):
        remove_element(lane)
        document.purge({str(lane.get("id"))})


def shift_to_lane(
    document: BpmnDocument, steps: Sequence[str], lane_name: str, flows_to_reroute: Iterable[str]
) -> bool:
    """Move a row of steps into a new or existing lane. Return whether the drawing could be updated."""
    node_refs = [xml for xml in document.root.iter(FLOW_NODE_REF) if text_of(xml) in steps]
    current_lane = node_refs[-1].getparent() if node_refs else None
    if current_lane is None:
        return False
    lanes = inner_lanes(next(current_lane.iterancestors(PROCESS)))
    lane = next(
        (other_lane for other_lane in lanes if lane_name == (other_lane.get("name") or other_lane.get("id"))), None
    )
    if lane is None:
        lane_set = next(current_lane.iterancestors())
        lane = insert_element(
            lane_set, etree.Element(LANE, id=document.generate_id("lane"), name=lane_name), lane_set.index(current_lane)
        )
    for xml in node_refs:
        remove_element(xml)
    for step in steps:
        _add_to_lane(lane, step)
    plane = DiagramPlane.containing(document.root, steps[0])
    # The drawing can be adjusted only if it already shows all these steps and lanes.
    if (
        plane is None
        or not {*steps, *(str(other_lane.get("id")) for other_lane in lanes)} <= plane.before.shapes.keys()
    ):
        return False
    if lane not in lanes:
        add_lane(plane.board, str(lane.get("id")), above=str(current_lane.get("id")))
    for flow in flows_to_reroute:  # the caller routes these afterwards, so they are no obstacles
        plane.board.drawing.edges.pop(flow, None)
    fits = move_into_lane(plane.board, steps, str(lane.get("id")))
    plane.write()
    return fits


def remove_empty_lane(document: BpmnDocument, name: str) -> bool:
    """Remove the named lane if it is empty and has siblings. Return whether the drawing could be updated."""
    fits = True
    for lane in [inner_lane for process in document.root.iterchildren(PROCESS) for inner_lane in inner_lanes(process)]:
        lane_id = str(lane.get("id"))
        siblings = next(lane.iterancestors()).findall(LANE)
        if name == (lane.get("name") or lane_id) and lane.find(FLOW_NODE_REF) is None and len(siblings) > 1:
            plane = DiagramPlane.containing(document.root, lane_id)
            if plane is not None and lane_id in plane.before.shapes:
                fits = collapse_empty_lane(plane.board, lane_id) and fits
                plane.write()
            remove_element(lane)
            document.purge({lane_id})
    return fits


def _add_to_lane(innermost: etree._Element, step: str) -> None:
    """List a step in a lane and in every lane that encloses it."""
    for lane in (innermost, *innermost.iterancestors(LANE)):
        inner = lane.find(CHILD_LANE_SET)
        insert_element(lane, etree.Element(FLOW_NODE_REF), None if inner is None else lane.index(inner)).text = step


def _new_lane(document: BpmnDocument, process: etree._Element, name: str) -> etree._Element:
    lane_set = process.find(LANE_SET)
    if lane_set is None:
        first = next(process.iterchildren(*NODE_KINDS, SEQUENCE_FLOW))
        lane_set = insert_element(
            process, etree.Element(LANE_SET, id=document.generate_id("lanes")), process.index(first)
        )
    _ensure_pool(document, process)
    return insert_element(lane_set, etree.Element(LANE, id=document.generate_id("lane"), name=name))


def _ensure_pool(document: BpmnDocument, process: etree._Element) -> None:
    root = document.root
    tag = bpmn("participant")
    process_id = str(process.get("id"))
    if any(reference(pool.get("processRef")) == process_id for pool in root.iter(tag)):
        return
    collaboration = root.find(COLLABORATION)
    if collaboration is None:
        collaboration = insert_element(
            root, etree.Element(COLLABORATION, id=document.generate_id("pools")), root.index(process)
        )
    pool = etree.Element(
        tag, id=document.generate_id("pool"), name=process.get("name") or process_id, processRef=process_id
    )
    insert_element(collaboration, pool, len(list(collaboration.iterchildren(DOCUMENTATION, EXTENSION_ELEMENTS, tag))))
