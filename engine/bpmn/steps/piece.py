"""Prepares a process fragment for insertion into another process, with new IDs and a layout.

A fragment (also called a piece) is a BPMN file with one process that could run alone. The step after its only start
event becomes the first inserted step. Its end event with the ID `next` is a placeholder: if a step follows the
insertion point, the flow to `next` leads to that step instead.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.hardened_xml import parse
from saanphaen.engine.bpmn.layout.block import LayoutBlock
from saanphaen.engine.bpmn.layout.drawing import Drawing, draw
from saanphaen.engine.bpmn.layout.scene import read_scene
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.bpmn.steps.document import BpmnDocument, ids_in
from saanphaen.engine.bpmn.vocabulary import BPMN, INCOMING, NODE_KINDS, OUTGOING, PROCESS, SEQUENCE_FLOW, bpmn
from saanphaen.engine.bpmn.xml_editing import remove_element

_START: Final = bpmn("startEvent")
_PLACEHOLDER_END_ID: Final = "next"
_REFERENCES: Final = ("id", "sourceRef", "targetRef", "default", "attachedToRef")


@dataclass(frozen=True, slots=True)
class Fragment:
    """The steps and flows of a fragment. `exit_flow` is the flow to `next`, or None if nothing can follow."""

    steps: tuple[etree._Element, ...]
    flows: tuple[etree._Element, ...]
    # The shapes and edges of the fragment.
    block: LayoutBlock
    exit_flow: etree._Element | None

    def without_end(self) -> Fragment:
        """Return the fragment without its placeholder end event."""
        if self.exit_flow is None:
            return self
        end = str(self.exit_flow.get("targetRef"))
        flow_id = str(self.exit_flow.get("id"))
        drawing = self.block.drawing
        shapes = {name: shape for name, shape in drawing.shapes.items() if name != end}
        edges = {name: points for name, points in drawing.edges.items() if name != flow_id}
        exit_id = str(self.exit_flow.get("sourceRef"))
        exit_points = drawing.edges[flow_id]  # extended below, past any shapes beside the end event
        right = max(exit_points[-1][0], *(shape.right for shape in shapes.values()))
        block = LayoutBlock(
            Drawing(drawing.plane, shapes, edges),
            self.block.entry,
            exit_id,
            (*exit_points[:-1], (right, exit_points[-1][1])),
        )
        return Fragment(tuple(xml for xml in self.steps if xml.get("id") != end), self.flows, block, self.exit_flow)


def read_fragment(data: bytes, document: BpmnDocument) -> Fragment:
    """Read a fragment and give its elements IDs that are unique in the document.

    Raises:
        ValueError: The fragment does not have exactly one start event with one flow, or several flows lead to `next`.
    """
    root = parse(data, "", Limits())
    definitions = read(data, "")
    drawing = draw(definitions, read_scene(root, definitions))
    process = root.find(PROCESS)
    steps = [] if process is None else list(process.iterchildren(*NODE_KINDS))
    flows = [] if process is None else list(process.iterchildren(SEQUENCE_FLOW))
    starts = [xml.get("id") for xml in steps if xml.tag == _START]
    start_flows = [flow for flow in flows if flow.get("sourceRef") in starts]
    exit_flows = [flow for flow in flows if flow.get("targetRef") == _PLACEHOLDER_END_ID]
    if process is None or len(starts) != 1 or len(start_flows) != 1 or len(exit_flows) > 1:
        raise ValueError("Expected a fragment with one entry and one exit, but it has another shape.")
    steps = [xml for xml in steps if xml.tag != _START]
    flows = [flow for flow in flows if flow is not start_flows[0]]
    for xml in list(process.iterdescendants(INCOMING, OUTGOING)):  # recreated if the document uses them
        remove_element(xml)
    new_ids = {name: document.generate_id(name) for name in sorted(ids_in(*process))}
    for xml in process.iterdescendants(f"{{{BPMN}}}*"):
        for attribute in _REFERENCES:
            if xml.get(attribute) in new_ids:
                xml.set(attribute, new_ids[str(xml.get(attribute))])
    inserted_ids = ids_in(*steps, *flows)
    shapes = {new_ids[name]: shape for name, shape in drawing.shapes.items() if new_ids.get(name) in inserted_ids}
    edges = {new_ids[name]: points for name, points in drawing.edges.items() if new_ids.get(name) in inserted_ids}
    entry = str(start_flows[0].get("targetRef"))
    return Fragment(
        tuple(steps), tuple(flows), LayoutBlock(Drawing("", shapes, edges), entry, entry), next(iter(exit_flows), None)
    )
