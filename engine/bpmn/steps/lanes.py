"""Steps put into lanes by their names; a lane that is not there is made, with the pool around it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from lxml import etree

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
            for lane in (lanes[name], *lanes[name].iterancestors(LANE)):
                inner = lane.find(CHILD_LANE_SET)
                put(lane, etree.Element(FLOW_NODE_REF), None if inner is None else lane.index(inner)).text = step_id
    left = {step.lane for step in steps} - {*placed.values(), ""}
    for lane in (lanes[name] for name in left if lanes[name].find(FLOW_NODE_REF) is None):
        take(lane)
        document.purge({str(lane.get("id"))})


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
