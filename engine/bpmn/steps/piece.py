"""A piece of a process that is put into another one: its steps with ids of their own there, and how they are drawn.

A piece is a BPMN file of one process that could run alone. What its only start event leads to comes first in the other
one; its end event `next` stands for what follows there: where something does, the way to it leads there instead.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from lxml import etree

from engine.bpmn.hardened_xml import parse
from engine.bpmn.layout.block import Block
from engine.bpmn.layout.drawing import Drawing, draw
from engine.bpmn.layout.scene import read_scene
from engine.bpmn.limits import Limits
from engine.bpmn.reader import read
from engine.bpmn.steps.document import Document, ids_in
from engine.bpmn.vocabulary import BPMN, INCOMING, NODE_KINDS, OUTGOING, PROCESS, SEQUENCE_FLOW, bpmn
from engine.bpmn.xml_editing import take

_START: Final = bpmn("startEvent")
_NEXT: Final = "next"
_REFERENCES: Final = ("id", "sourceRef", "targetRef", "default", "attachedToRef")


@dataclass(frozen=True, slots=True)
class Piece:
    """Steps and flows of a piece; `onward` is the flow to what follows, None where nothing can."""

    steps: tuple[etree._Element, ...]
    flows: tuple[etree._Element, ...]
    block: Block
    onward: etree._Element | None

    def without_end(self) -> Piece:
        """Return it as it leads on: without the end that stands for what follows."""
        if self.onward is None:
            return self
        end, way = str(self.onward.get("targetRef")), str(self.onward.get("id"))
        drawing = self.block.drawing
        shapes = {name: shape for name, shape in drawing.shapes.items() if name != end}
        edges = {name: points for name, points in drawing.edges.items() if name != way}
        leaving = str(self.onward.get("sourceRef"))
        out = drawing.edges[way]  # and on past what stands beside the end
        right = max(out[-1][0], *(shape.right for shape in shapes.values()))
        block = Block(
            Drawing(drawing.plane, shapes, edges), self.block.entry, leaving, (*out[:-1], (right, out[-1][1]))
        )
        return Piece(tuple(xml for xml in self.steps if xml.get("id") != end), self.flows, block, self.onward)


def read_piece(data: bytes, document: Document) -> Piece:
    """Read a piece and make it ready for a document.

    Raises:
        ValueError: It does not begin by one way from one start, or more than one way leads to its end `next`.
    """
    root = parse(data, "", Limits())
    definitions = read(data, "")
    drawing = draw(definitions, read_scene(root, definitions))
    process = root.find(PROCESS)
    steps = [] if process is None else list(process.iterchildren(*NODE_KINDS))
    flows = [] if process is None else list(process.iterchildren(SEQUENCE_FLOW))
    starts = [xml.get("id") for xml in steps if xml.tag == _START]
    first = [flow for flow in flows if flow.get("sourceRef") in starts]
    onward = [flow for flow in flows if flow.get("targetRef") == _NEXT]
    if process is None or len(starts) != 1 or len(first) != 1 or len(onward) > 1:
        raise ValueError("Expected a piece that begins by one way and leads on by one, but it differs.")
    steps, flows = [xml for xml in steps if xml.tag != _START], [flow for flow in flows if flow is not first[0]]
    for xml in list(process.iterdescendants(INCOMING, OUTGOING)):  # written anew, where the document has them
        take(xml)
    names = {name: document.fresh(name) for name in sorted(ids_in(*process))}
    for xml in process.iterdescendants(f"{{{BPMN}}}*"):
        for attribute in _REFERENCES:
            if xml.get(attribute) in names:
                xml.set(attribute, names[str(xml.get(attribute))])
    kept = ids_in(*steps, *flows)
    shapes = {names[name]: shape for name, shape in drawing.shapes.items() if names.get(name) in kept}
    edges = {names[name]: points for name, points in drawing.edges.items() if names.get(name) in kept}
    entry = str(first[0].get("targetRef"))
    return Piece(tuple(steps), tuple(flows), Block(Drawing("", shapes, edges), entry, entry), next(iter(onward), None))
