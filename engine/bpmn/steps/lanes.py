"""Steps put into lanes by their names; a lane that is not there is made, with the pool around it."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from lxml import etree

from engine.bpmn.layout.drawn import Drawn
from engine.bpmn.layout.lane_changes import add_lane, close_lane, move_into_lane
from engine.bpmn.parse_context import text_of
from engine.bpmn.steps.document import Document
from engine.bpmn.steps.step import Step, inner_lanes
from engine.bpmn.vocabulary import (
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
from engine.bpmn.xml_editing import put, take


def put_into_lanes(document: Document, process: etree._Element, steps: Sequence[Step], to: Mapping[str, str]) -> None:
    """Put steps of a process into the lanes of these names; one in no lane goes with the one before it.

    A lane that this leaves empty is taken out.
    """
    lanes = {lane.get("name") or str(lane.get("id")): lane for lane in inner_lanes(process)}
    placed: dict[str, str] = {}
    came_from = {way.target: step.id for step in reversed(steps) for way in step.ways}
    first = next(name for step in steps if (name := to.get(step.id) or step.lane))
    for step in steps:
        before = placed.get(step.attached_to or came_from.get(step.id, ""), first)
        placed[step.id] = before if step.attached_to else to.get(step.id) or step.lane or before
    moved = {step.id for step in steps if placed[step.id] != step.lane}
    for noted in [xml for xml in process.iter(FLOW_NODE_REF) if text_of(xml) in moved]:
        take(noted)
    for step_id, name in placed.items():
        if step_id in moved:
            if name not in lanes:
                lanes[name] = _new_lane(document, process, name)
            _list_in(lanes[name], step_id)
    left = {step.lane for step in steps} - {*placed.values(), ""}
    for lane in (lanes[name] for name in left if lanes[name].find(FLOW_NODE_REF) is None):
        take(lane)
        document.purge({str(lane.get("id"))})


def shift_to_lane(document: Document, steps: Sequence[str], name: str, redrawn: Iterable[str]) -> bool:
    """Move a row of steps into the lane of this name, which may be new. Return whether the drawing could follow."""
    noted = [xml for xml in document.root.iter(FLOW_NODE_REF) if text_of(xml) in steps]
    own = noted[-1].getparent() if noted else None
    if own is None:
        return False
    lanes = inner_lanes(next(own.iterancestors(PROCESS)))
    lane = next((one for one in lanes if name == (one.get("name") or one.get("id"))), None)
    if lane is None:
        siblings = next(own.iterancestors())
        lane = put(siblings, etree.Element(LANE, id=document.fresh("lane"), name=name), siblings.index(own))
    for xml in noted:
        take(xml)
    for step in steps:
        _list_in(lane, step)
    drawn = Drawn.around(document.root, steps[0])
    if drawn is None or not {*steps, *(str(one.get("id")) for one in lanes)} <= drawn.before.shapes.keys():
        return False
    if lane not in lanes:
        add_lane(drawn.board, str(lane.get("id")), above=str(own.get("id")))
    for flow in redrawn:  # the caller routes these afterwards, so they are no obstacles
        drawn.board.drawing.edges.pop(flow, None)
    fits = move_into_lane(drawn.board, steps, str(lane.get("id")))
    drawn.write()
    return fits


def remove_empty_lane(document: Document, name: str) -> bool:
    """Remove the lane of this name if it is empty and not the only one. Return whether the drawing could follow."""
    fits = True
    for lane in [one for process in document.root.iterchildren(PROCESS) for one in inner_lanes(process)]:
        key, siblings = str(lane.get("id")), next(lane.iterancestors()).findall(LANE)
        if name == (lane.get("name") or key) and lane.find(FLOW_NODE_REF) is None and len(siblings) > 1:
            drawn = Drawn.around(document.root, key)
            if drawn is not None and key in drawn.before.shapes:
                fits = close_lane(drawn.board, key) and fits
                drawn.write()
            take(lane)
            document.purge({key})
    return fits


def _list_in(innermost: etree._Element, step: str) -> None:
    for lane in (innermost, *innermost.iterancestors(LANE)):
        inner = lane.find(CHILD_LANE_SET)
        put(lane, etree.Element(FLOW_NODE_REF), None if inner is None else lane.index(inner)).text = step


def _new_lane(document: Document, process: etree._Element, name: str) -> etree._Element:
    lane_set = process.find(LANE_SET)
    if lane_set is None:
        first = next(process.iterchildren(*NODE_KINDS, SEQUENCE_FLOW))
        lane_set = put(process, etree.Element(LANE_SET, id=document.fresh("lanes")), process.index(first))
    _pool_around(document, process)
    return put(lane_set, etree.Element(LANE, id=document.fresh("lane"), name=name))


def _pool_around(document: Document, process: etree._Element) -> None:
    root, tag, key = document.root, bpmn("participant"), str(process.get("id"))
    if any(reference(pool.get("processRef")) == key for pool in root.iter(tag)):
        return
    around = root.find(COLLABORATION)
    if around is None:
        around = put(root, etree.Element(COLLABORATION, id=document.fresh("pools")), root.index(process))
    pool = etree.Element(tag, id=document.fresh("pool"), name=process.get("name") or key, processRef=key)
    put(around, pool, len(list(around.iterchildren(DOCUMENTATION, EXTENSION_ELEMENTS, tag))))
