"""Reads a file's diagram interchange (its drawing) as plain values and writes changes back.

A plane is one canvas of the file, with the shapes and edges of a process, collaboration or collapsed sub-process.
Shapes and edges are keyed by the ID of the element that they show.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from itertools import pairwise
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.layout.board import Board
from saanphaen.engine.bpmn.layout.drawing import DiagramShape, Drawing
from saanphaen.engine.bpmn.layout.grid import Point
from saanphaen.engine.bpmn.layout.labels import MAX_SYMBOL_WIDTH, default_label
from saanphaen.engine.bpmn.vocabulary import BPMN, BPMNDI, DIAGRAM, bpmn, reference
from saanphaen.engine.bpmn.xml_editing import insert_element, remove_element

_DC: Final = "http://www.omg.org/spec/DD/20100524/DC"
_DI: Final = "http://www.omg.org/spec/DD/20100524/DI"
PLANE: Final = f"{{{BPMNDI}}}BPMNPlane"
SHAPE: Final = f"{{{BPMNDI}}}BPMNShape"
EDGE: Final = f"{{{BPMNDI}}}BPMNEdge"
_LABEL: Final = f"{{{BPMNDI}}}BPMNLabel"
_BOUNDS: Final = f"{{{_DC}}}Bounds"
_WAYPOINT: Final = f"{{{_DI}}}waypoint"
_KINDS: Final = {bpmn("participant"): "pool", bpmn("lane"): "lane", bpmn("group"): "group"}
_SHAPE_ATTRIBUTES: Final[Mapping[str, Mapping[str, str]]] = {
    "expanded": {"isExpanded": "true"},
    "decision": {"isMarkerVisible": "true"},
    "pool": {"isHorizontal": "true"},
    "lane": {"isHorizontal": "true"},
}
_GROUP_PADDING: Final = 15.0


def new_diagram(drawing: Drawing) -> etree._Element:
    """Build a BPMNDiagram element from a drawing."""
    diagram = etree.Element(DIAGRAM, {"id": "BPMNDiagram_1"}, nsmap={"bpmndi": BPMNDI, "dc": _DC, "di": _DI})
    plane = etree.SubElement(diagram, PLANE, {"id": "BPMNPlane_1", "bpmnElement": drawing.plane})
    for name, shape in drawing.shapes.items():
        _set_shape(etree.SubElement(plane, SHAPE, _id_attributes(name)), shape)
    for name, points in drawing.edges.items():
        _set_edge(etree.SubElement(plane, EDGE, _id_attributes(name)), points)
    return diagram


@dataclass(slots=True)
class DiagramPlane:
    """One plane of a file, with its original drawing and an editable copy."""

    plane: etree._Element
    # The drawing as it was read, with which `write` compares the edited one.
    before: Drawing
    # Holds the copy that callers edit.
    board: Board
    # The space that each name outside a shape took when the plane was read.
    labels: Mapping[str, DiagramShape]

    @classmethod
    def containing(cls, root: etree._Element, element_id: str) -> DiagramPlane | None:
        """Read the plane on which an element is drawn, or return None if it is not drawn."""
        shapes = (xml for xml in root.iter(SHAPE) if depicted_element_id(xml) == element_id)
        plane = next((xml.getparent() for xml in shapes), None)
        return None if plane is None else cls.from_xml(plane, root)

    @classmethod
    def from_xml(cls, plane: etree._Element, root: etree._Element) -> DiagramPlane:
        """Read a plane. Shapes and edges without usable coordinates are skipped and stay unchanged."""
        elements_by_id = {str(xml.get("id")): xml for xml in root.iter(f"{{{BPMN}}}*") if xml.get("id")}
        before = Drawing(depicted_element_id(plane))
        for xml in plane.iterchildren(SHAPE):
            shape = _read_shape(xml, elements_by_id)
            if shape is not None:
                before.shapes.setdefault(depicted_element_id(xml), shape)
        for xml in plane.iterchildren(EDGE):
            points = [
                point
                for waypoint in xml.iterchildren(_WAYPOINT)
                if (point := _read_numbers(waypoint, "x", "y")) is not None
            ]
            if len(points) > 1:
                before.edges.setdefault(depicted_element_id(xml), [(x, y) for x, y in points])
        ends = {
            name: (reference(elements_by_id[name].get("sourceRef")), reference(elements_by_id[name].get("targetRef")))
            for name in before.edges
            if name in elements_by_id
        }
        hosts = {name: host for name, xml in elements_by_id.items() if (host := reference(xml.get("attachedToRef")))}
        drawing = Drawing(before.plane, dict(before.shapes), dict(before.edges))
        labels = _read_labels(plane, before, elements_by_id)
        offsets = {
            name: replace(box, x=box.x - shape.x, y=box.y - shape.y)
            for name, box in labels.items()
            if (shape := before.shapes.get(name))
        }
        return cls(plane, before, Board(drawing, ends, hosts, offsets), labels)

    def write_label(self, element_id: str, box: DiagramShape) -> None:
        """Store the position of a label. `write` then moves it with its element."""
        xml = next(xml for xml in self.plane.iterchildren(SHAPE, EDGE) if depicted_element_id(xml) == element_id)
        label = xml.find(_LABEL)
        _set_shape(insert_element(xml, etree.Element(_LABEL)) if label is None else label, box)

    def write(self) -> None:
        """Write the changes to the XML. Colours, IDs and unmoved shapes stay as they are."""
        after = self.board.drawing
        xml_by_tag_and_id: dict[tuple[str, str], etree._Element] = {}
        for xml in self.plane.iterchildren(SHAPE, EDGE):
            xml_by_tag_and_id.setdefault((str(xml.tag), depicted_element_id(xml)), xml)
        for name, shape in after.shapes.items():
            old = self.before.shapes.get(name)
            if shape != old:
                xml = self._get_or_create(SHAPE, name, xml_by_tag_and_id)
                _set_shape(xml, shape)
                if old is not None:
                    _move_label(xml, shape.x - old.x, shape.y - old.y)
        for name, points in after.edges.items():
            earlier = self.before.edges.get(name, [])
            if points != earlier:
                xml = self._get_or_create(EDGE, name, xml_by_tag_and_id)
                _update_edge_label(xml, earlier, points)
                _set_edge(xml, points)

    def _get_or_create(
        self, tag: str, element_id: str, xml_by_tag_and_id: Mapping[tuple[str, str], etree._Element]
    ) -> etree._Element:
        """Return the shape or edge of an element, creating it if it is missing."""
        xml = xml_by_tag_and_id.get((tag, element_id))
        return insert_element(self.plane, etree.Element(tag, _id_attributes(element_id))) if xml is None else xml


def replace_layout(root: etree._Element, drawing: Drawing) -> None:
    """Replace a file's drawing with a new layout. Shapes keep their colours and IDs."""
    planes = list(root.iter(PLANE))
    if not planes:
        insert_element(root, new_diagram(drawing))
        return
    first, *others = planes
    for plane in others:  # collapsed sub-processes are expanded, so their content moves to the first plane
        for xml in list(plane.iterchildren(SHAPE, EDGE)):
            insert_element(first, xml)
        diagram = plane.getparent()
        if diagram is not None:
            remove_element(diagram)
    first.set("bpmnElement", drawing.plane)
    diagram_plane = DiagramPlane.from_xml(first, root)
    old = diagram_plane.before
    groups = {name: shape for name, shape in old.shapes.items() if shape.kind == "group"}
    group_frames = {
        name: _group_frame(_shapes_in_group(group, old), drawing.shapes) or group for name, group in groups.items()
    }
    diagram_plane.board.drawing = Drawing(drawing.plane, {**drawing.shapes, **group_frames}, drawing.edges)
    diagram_plane.write()


def depicted_element_id(xml: etree._Element) -> str:
    """Return the ID of the element that a shape, edge or plane shows."""
    return reference(xml.get("bpmnElement"))


def _id_attributes(name: str) -> dict[str, str]:
    return {"id": f"{name}_di", "bpmnElement": name}


def _read_shape(xml: etree._Element, elements_by_id: Mapping[str, etree._Element]) -> DiagramShape | None:
    bounds = xml.find(_BOUNDS)
    numbers = None if bounds is None else _read_numbers(bounds, "x", "y", "width", "height")
    if numbers is None:
        return None
    element = elements_by_id.get(depicted_element_id(xml))
    kind = "" if element is None else _KINDS.get(str(element.tag), "")
    x, y, width, height = numbers
    return DiagramShape(x, y, width, height, kind or ("expanded" if xml.get("isExpanded") == "true" else ""))


def _read_labels(
    plane: etree._Element, drawing: Drawing, elements_by_id: Mapping[str, etree._Element]
) -> dict[str, DiagramShape]:
    """Return the stored or default label of each event, gateway and flow that has a name."""
    labels: dict[str, DiagramShape] = {}
    for xml in plane.iterchildren(SHAPE, EDGE):
        element_id = depicted_element_id(xml)
        shape = drawing.shapes.get(element_id)
        is_named_outside = shape.width <= MAX_SYMBOL_WIDTH if shape else element_id in drawing.edges
        name = elements_by_id[element_id].get("name", "").strip() if element_id in elements_by_id else ""
        if name and is_named_outside:
            label = xml.find(_LABEL)
            stored = None if label is None else _read_shape(label, {})
            labels.setdefault(element_id, stored or default_label(drawing, element_id, name))
    return labels


def _read_numbers(xml: etree._Element, *names: str) -> tuple[float, ...] | None:
    """Return the attributes as numbers, or None if any of them is not a finite number."""
    try:
        numbers = tuple(float(xml.get(name) or "") for name in names)
    except ValueError:
        return None
    return numbers if all(math.isfinite(number) for number in numbers) else None


def _set_shape(xml: etree._Element, shape: DiagramShape) -> None:
    for name, value in _SHAPE_ATTRIBUTES.get(shape.kind, {}).items():
        xml.set(name, value)
    bounds = xml.find(_BOUNDS)
    if bounds is None:
        bounds = etree.Element(_BOUNDS)
        insert_element(xml, bounds, 0)
    for name in ("x", "y", "width", "height"):
        bounds.set(name, _format_number(getattr(shape, name)))


def _set_edge(xml: etree._Element, points: Iterable[Point]) -> None:
    for old in list(xml.iterchildren(_WAYPOINT)):
        remove_element(old)
    for index, (x, y) in enumerate(points):
        insert_element(xml, etree.Element(_WAYPOINT, {"x": _format_number(x), "y": _format_number(y)}), index)


def _format_number(number: float) -> str:
    return f"{number:.8g}"


def _update_edge_label(xml: etree._Element, before: list[Point], after: list[Point]) -> None:
    """Move an edge's label with the nearest waypoint, or reset its position if the route changed shape."""
    label = xml.find(_LABEL)
    bounds = None if label is None else label.find(_BOUNDS)
    position = None if bounds is None else _read_numbers(bounds, "x", "y")
    if label is None or position is None:
        return
    if _directions(before) != _directions(after):
        remove_element(label)
        return
    nearest = min(range(len(before)), key=lambda n: math.dist(before[n], position))
    _move_label(xml, after[nearest][0] - before[nearest][0], after[nearest][1] - before[nearest][1])


def _directions(line: list[Point]) -> list[tuple[bool, ...]]:
    return [(x < next_x, x > next_x, y < next_y, y > next_y) for (x, y), (next_x, next_y) in pairwise(line)]


def _move_label(xml: etree._Element, right: float, down: float) -> None:
    bounds = xml.find(f"{_LABEL}/{_BOUNDS}")
    position = None if bounds is None else _read_numbers(bounds, "x", "y")
    if bounds is not None and position is not None:
        bounds.set("x", _format_number(position[0] + right))
        bounds.set("y", _format_number(position[1] + down))


def _shapes_in_group(group: DiagramShape, drawing: Drawing) -> list[str]:
    return [name for name, shape in drawing.shapes.items() if shape != group and group.contains(shape)]


def _group_frame(names: Iterable[str], shapes: Mapping[str, DiagramShape]) -> DiagramShape | None:
    """Return a frame around the members of a group, or None if none of them is drawn."""
    members = [shapes[name] for name in names if name in shapes]
    if not members:
        return None
    left = min(shape.x for shape in members) - _GROUP_PADDING
    top = min(shape.y for shape in members) - _GROUP_PADDING
    right = max(shape.right for shape in members)
    bottom = max(shape.bottom for shape in members)
    return DiagramShape(left, top, right - left + _GROUP_PADDING, bottom - top + _GROUP_PADDING, "group")
