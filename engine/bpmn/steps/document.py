"""A BPMN file that is changed in place: what is not touched stays, comments and extensions of others among it."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from typing import Final

from lxml import etree

from engine.bpmn.flow_names import name_flows
from engine.bpmn.hardened_xml import parse
from engine.bpmn.layout.drawing import draw
from engine.bpmn.layout.drawn import EDGE, PLANE, SHAPE, draw_anew, shown_by
from engine.bpmn.layout.scene import read_scene
from engine.bpmn.limits import Limits
from engine.bpmn.model import Definitions
from engine.bpmn.parse_context import text_of
from engine.bpmn.reader import read
from engine.bpmn.vocabulary import (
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
from engine.bpmn.xml_editing import put, take

_LINES: Final = frozenset({SEQUENCE_FLOW, ASSOCIATION, MESSAGE_FLOW})
_NAMES_IN_TEXT: Final = frozenset({INCOMING, OUTGOING, FLOW_NODE_REF})
_HEAD: Final = (DOCUMENTATION, EXTENSION_ELEMENTS, bpmn("auditing"), bpmn("monitoring"), bpmn("categoryValueRef"))


class Document:
    """The XML of a file, with what keeps its references whole."""

    def __init__(self, data: bytes, file: str, limits: Limits) -> None:
        self.root = parse(data, file, limits, whole=True)
        self._data, self._file, self._limits = data, file, limits
        self._seed = hashlib.sha256(data).hexdigest()[:8]
        if any(not flow.get("id") for flow in self.root.iter(SEQUENCE_FLOW)):
            name_flows(self.root, read(data, file, limits))
        noted = next(self.root.iter(INCOMING, OUTGOING), None) is not None
        self._notes_flows = noted or next(self.root.iter(SEQUENCE_FLOW), None) is None

    def written(self) -> bytes:
        """Return the file."""
        text = etree.tostring(self.root.getroottree(), encoding="unicode")
        return f'<?xml version="1.0" encoding="UTF-8"?>\n{text}\n'.encode()

    def original(self) -> etree._Element:
        """Return the XML as it was before any edit."""
        return parse(self._data, self._file, self._limits, whole=True)

    def parsed(self) -> Definitions:
        """Return the model of the file."""
        return read(self.written(), self._file, self._limits)

    def node(self, step: str) -> etree._Element | None:
        """Return a flow node by its id."""
        return next((xml for xml in self.root.iter(*NODE_KINDS) if xml.get("id") == step), None)

    def flow(self, way: str) -> etree._Element | None:
        """Return a sequence flow by its id."""
        return next((xml for xml in self.root.iter(SEQUENCE_FLOW) if xml.get("id") == way), None)

    def flows(self, end: str, step: str) -> list[etree._Element]:
        """Return the flows that leave a step (`sourceRef`) or lead to it (`targetRef`)."""
        return [xml for xml in self.root.iter(SEQUENCE_FLOW) if reference(xml.get(end)) == step]

    def fresh(self, stem: str) -> str:
        """Return an id that the file does not have, and that no earlier state of it is likely to have had."""
        taken = {xml.get("id") for xml in self.root.iter("*")}
        made = f"{stem}_{self._seed}"
        number = 1
        while made in taken:
            number += 1
            made = f"{stem}_{self._seed}_{number}"
        return made

    def join(self, source: etree._Element, target: str) -> str:
        """Write a new flow between two steps, and return its id."""
        parent = source.getparent()
        assert parent is not None
        name, start = self.fresh("way"), str(source.get("id"))
        flow = etree.Element(SEQUENCE_FLOW, {"id": name, "sourceRef": start, "targetRef": target})
        after = next(parent.iterchildren(SEQUENCE_FLOW, reversed=True), source)
        put(parent, flow, parent.index(after) + 1)
        self.list_flow(flow)
        return name

    def list_flow(self, flow: etree._Element) -> None:
        """List a flow in the steps at its ends, where the file does so."""
        self._note(reference(flow.get("sourceRef")), OUTGOING, str(flow.get("id")))
        self._note(reference(flow.get("targetRef")), INCOMING, str(flow.get("id")))

    def lead(self, flow: etree._Element, target: str) -> None:
        """Let a flow lead to another step."""
        name, before = str(flow.get("id")), self.node(reference(flow.get("targetRef")))
        for xml in list(before.iterchildren(INCOMING)) if before is not None else ():
            if text_of(xml) == name:
                take(xml)
        flow.set("targetRef", target)
        self._note(target, INCOMING, name)

    def purge(self, names: Iterable[str]) -> set[str]:
        """Take elements out, and all that stood for them or hung at them; return the ids of what is gone."""
        gone, new = set(names), True
        while new:
            found = [xml for xml in self.root.iterdescendants("*") if _goes_with(xml, gone)]
            for xml in found:
                gone |= ids_in(xml)
                take(xml)
            new = bool(found)
        for xml in self.root.iter(*NODE_KINDS):
            if xml.get("default") in gone:
                del xml.attrib["default"]
        return gone

    def lay_out(self) -> None:
        """Draw everything anew."""
        definitions = self.parsed()
        drawing = draw(definitions, read_scene(self.root, definitions))
        if drawing.plane and drawing.shapes:
            draw_anew(self.root, drawing)

    def _note(self, step: str, tag: str, flow: str) -> None:
        """List a flow in its step, where the file does so."""
        xml = self.node(step)
        if xml is None or not self._notes_flows:
            return
        before = (*_HEAD, INCOMING) if tag == INCOMING else (*_HEAD, INCOMING, OUTGOING)
        last = next(xml.iterchildren(*before, reversed=True), None)
        noted = etree.Element(tag)
        noted.text = flow
        put(xml, noted, 0 if last is None else xml.index(last) + 1)


def ids_in(*elements: etree._Element) -> set[str]:
    """Return the ids of elements and of all that is in them."""
    return {str(each.get("id")) for xml in elements for each in xml.iter(f"{{{BPMN}}}*") if each.get("id")}


def _goes_with(xml: etree._Element, gone: set[str]) -> bool:
    """Tell whether an element is one of those, or means nothing without them."""
    tag = str(xml.tag)
    if tag in _LINES:
        ends = {reference(xml.get("sourceRef")), reference(xml.get("targetRef"))}
        return xml.get("id") in gone or not ends.isdisjoint(gone)
    if tag in _NAMES_IN_TEXT:
        return text_of(xml) in gone
    if tag in (SHAPE, EDGE):
        return shown_by(xml) in gone
    if tag == DIAGRAM:
        return any(shown_by(plane) in gone for plane in xml.iterchildren(PLANE))
    return tag in NODE_KINDS and (xml.get("id") in gone or reference(xml.get("attachedToRef")) in gone)
