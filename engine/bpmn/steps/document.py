"""Edits a BPMN file in place, preserving everything else, including comments and foreign extensions."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from functools import cached_property
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.flow_names import write_generated_flow_ids
from saanphaen.engine.bpmn.hardened_xml import parse
from saanphaen.engine.bpmn.layout.collisions import Collision
from saanphaen.engine.bpmn.layout.drawing import draw
from saanphaen.engine.bpmn.layout.drawn import EDGE, PLANE, SHAPE, depicted_element_id, replace_layout
from saanphaen.engine.bpmn.layout.scene import read_scene
from saanphaen.engine.bpmn.layout.untangling import collisions_in, untangle
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.model import Definitions
from saanphaen.engine.bpmn.parse_context import text_of
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.bpmn.vocabulary import (
    ASSOCIATION,
    BPMN,
    DIAGRAM,
    DOCUMENTATION,
    EXTENSION_ELEMENTS,
    FLOW_NODE_REF,
    INCOMING,
    MESSAGE_FLOW,
    NODE_KINDS,
    OUTGOING,
    SEQUENCE_FLOW,
    bpmn,
    reference,
)
from saanphaen.engine.bpmn.xml_editing import insert_element, remove_element

_CONNECTION_TAGS: Final = frozenset({SEQUENCE_FLOW, ASSOCIATION, MESSAGE_FLOW})
_REFERENCE_TAGS: Final = frozenset({INCOMING, OUTGOING, FLOW_NODE_REF})
_LEADING_CHILD_TAGS: Final = (
    DOCUMENTATION,
    EXTENSION_ELEMENTS,
    bpmn("auditing"),
    bpmn("monitoring"),
    bpmn("categoryValueRef"),
)


class BpmnDocument:
    """The XML tree of a file, with editing operations that keep its references consistent."""

    def __init__(self, data: bytes, file: str, limits: Limits) -> None:
        self.root = parse(data, file, limits, round_trip=True)
        self._data = data
        self._file = file
        self._limits = limits
        self._id_suffix = hashlib.sha256(data).hexdigest()[:8]
        if any(not flow.get("id") for flow in self.root.iter(SEQUENCE_FLOW)):
            write_generated_flow_ids(self.root, read(data, file, limits))
        self._untangled_drawing = self._serialised_drawing()
        has_flow_refs = next(self.root.iter(INCOMING, OUTGOING), None) is not None
        # Whether steps list their flows in `incoming` and `outgoing` children, which BPMN makes optional.
        self._lists_flows = has_flow_refs or next(self.root.iter(SEQUENCE_FLOW), None) is None

    def to_bytes(self) -> bytes:
        """Serialise the edited file."""
        text = etree.tostring(self.root.getroottree(), encoding="unicode")
        return f'<?xml version="1.0" encoding="UTF-8"?>\n{text}\n'.encode()

    def original(self) -> etree._Element:
        """Return the XML as it was before any edit."""
        return parse(self._data, self._file, self._limits, round_trip=True)

    def parsed(self) -> Definitions:
        """Return the model of the file."""
        return read(self.to_bytes(), self._file, self._limits)

    def node(self, step: str) -> etree._Element | None:
        """Return a flow node by its id."""
        return next((xml for xml in self.root.iter(*NODE_KINDS) if xml.get("id") == step), None)

    def flow(self, flow_id: str) -> etree._Element | None:
        """Return a sequence flow by its id."""
        return next((xml for xml in self.root.iter(SEQUENCE_FLOW) if xml.get("id") == flow_id), None)

    def flows(self, end_attribute: str, step: str) -> list[etree._Element]:
        """Return the flows that leave a step (`sourceRef`) or lead to it (`targetRef`)."""
        return [xml for xml in self.root.iter(SEQUENCE_FLOW) if reference(xml.get(end_attribute)) == step]

    def generate_id(self, stem: str) -> str:
        """Return an id that the file does not have, and that no earlier state of it is likely to have had."""
        used_ids = {xml.get("id") for xml in self.root.iter("*")}
        new_id = f"{stem}_{self._id_suffix}"
        number = 1
        while new_id in used_ids:
            number += 1
            new_id = f"{stem}_{self._id_suffix}_{number}"
        return new_id

    def add_flow(self, source: etree._Element, target: str) -> str:
        """Write a new flow between two steps, and return its id."""
        parent = source.getparent()
        assert parent is not None
        # "way" is the prefix of the IDs of generated sequence flows.
        flow_id = self.generate_id("way")
        start = str(source.get("id"))
        flow = etree.Element(SEQUENCE_FLOW, {"id": flow_id, "sourceRef": start, "targetRef": target})
        after = next(parent.iterchildren(SEQUENCE_FLOW, reversed=True), source)
        insert_element(parent, flow, parent.index(after) + 1)
        self.add_flow_references(flow)
        return flow_id

    def add_flow_references(self, flow: etree._Element) -> None:
        """Add a flow to its steps' outgoing and incoming lists, if the file uses such lists."""
        self._add_flow_reference(reference(flow.get("sourceRef")), OUTGOING, str(flow.get("id")))
        self._add_flow_reference(reference(flow.get("targetRef")), INCOMING, str(flow.get("id")))

    def redirect_flow(self, flow: etree._Element, target: str) -> None:
        """Change the target of a flow."""
        flow_id = str(flow.get("id"))
        old_target = self.node(reference(flow.get("targetRef")))
        for xml in list(old_target.iterchildren(INCOMING)) if old_target is not None else ():
            if text_of(xml) == flow_id:
                remove_element(xml)
        flow.set("targetRef", target)
        self._add_flow_reference(target, INCOMING, flow_id)

    def purge(self, element_ids: Iterable[str]) -> set[str]:
        """Remove elements with their flows, shapes, references and boundary events. Return the removed IDs."""
        removed_ids = set(element_ids)
        removed_any = True
        while removed_any:
            dependents = [xml for xml in self.root.iterdescendants("*") if _must_be_removed(xml, removed_ids)]
            for xml in dependents:
                removed_ids |= ids_in(xml)
                remove_element(xml)
            removed_any = bool(dependents)
        for xml in self.root.iter(*NODE_KINDS):
            if xml.get("default") in removed_ids:
                del xml.attrib["default"]
        return removed_ids

    def lay_out(self) -> None:
        """Recompute the layout of the whole diagram."""
        definitions = self.parsed()
        drawing = draw(definitions, read_scene(self.root, definitions))
        if drawing.plane and drawing.shapes:
            replace_layout(self.root, drawing)

    def untangle(self) -> None:
        """Remove the collisions that the edits have caused, if they have changed the drawing."""
        if self._serialised_drawing() != self._untangled_drawing:
            untangle(self.root, self._original_collisions)
            self._untangled_drawing = self._serialised_drawing()

    @cached_property
    def _original_collisions(self) -> set[Collision]:
        return collisions_in(self.original())

    def _serialised_drawing(self) -> list[bytes]:
        return [etree.tostring(diagram) for diagram in self.root.iterchildren(DIAGRAM)]

    def _add_flow_reference(self, step: str, tag: str, flow: str) -> None:
        """Add an incoming or outgoing reference to a step, if the file uses such references."""
        xml = self.node(step)
        if xml is None or not self._lists_flows:
            return
        preceding_tags = (
            (*_LEADING_CHILD_TAGS, INCOMING) if tag == INCOMING else (*_LEADING_CHILD_TAGS, INCOMING, OUTGOING)
        )
        last = next(xml.iterchildren(*preceding_tags, reversed=True), None)
        flow_ref = etree.Element(tag)
        flow_ref.text = flow
        insert_element(xml, flow_ref, 0 if last is None else xml.index(last) + 1)


def ids_in(*elements: etree._Element) -> set[str]:
    """Return the IDs of the elements and all their descendants."""
    return {str(node.get("id")) for xml in elements for node in xml.iter(f"{{{BPMN}}}*") if node.get("id")}


def _must_be_removed(xml: etree._Element, removed_ids: set[str]) -> bool:
    """Return whether an element is one of the removed elements or depends on one."""
    tag = str(xml.tag)
    if tag in _CONNECTION_TAGS:
        ends = {reference(xml.get("sourceRef")), reference(xml.get("targetRef"))}
        return xml.get("id") in removed_ids or not ends.isdisjoint(removed_ids)
    if tag in _REFERENCE_TAGS:
        return text_of(xml) in removed_ids
    if tag in (SHAPE, EDGE):
        return depicted_element_id(xml) in removed_ids
    if tag == DIAGRAM:
        return any(depicted_element_id(plane) in removed_ids for plane in xml.iterchildren(PLANE))
    return tag in NODE_KINDS and (xml.get("id") in removed_ids or reference(xml.get("attachedToRef")) in removed_ids)
