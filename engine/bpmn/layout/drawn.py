"""The drawing that a file has: read as plain values, and written back where they changed."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from lxml import etree

from engine.bpmn.layout.board import Board
from engine.bpmn.layout.drawing import Drawing, Shape
from engine.bpmn.layout.grid import Point
from engine.bpmn.vocabulary import BPMN, BPMNDI, DIAGRAM, bpmn, reference
from engine.bpmn.xml_editing import put, take

_DC: Final = "http://www.omg.org/spec/DD/20100524/DC"
_DI: Final = "http://www.omg.org/spec/DD/20100524/DI"
PLANE: Final = f"{{{BPMNDI}}}BPMNPlane"
SHAPE: Final = f"{{{BPMNDI}}}BPMNShape"
EDGE: Final = f"{{{BPMNDI}}}BPMNEdge"
_LABEL: Final = f"{{{BPMNDI}}}BPMNLabel"
_BOUNDS: Final = f"{{{_DC}}}Bounds"
_WAYPOINT: Final = f"{{{_DI}}}waypoint"
_KINDS: Final = {bpmn("participant"): "pool", bpmn("lane"): "lane", bpmn("group"): "group"}
_MARKS: Final[Mapping[str, Mapping[str, str]]] = {
    "expanded": {"isExpanded": "true"},
    "decision": {"isMarkerVisible": "true"},
    "pool": {"isHorizontal": "true"},
    "lane": {"isHorizontal": "true"},
}
_AROUND_GROUP: Final = 15.0


def new_diagram(drawing: Drawing) -> etree._Element:
    """Return a whole diagram of what was laid out."""
    diagram = etree.Element(DIAGRAM, {"id": "BPMNDiagram_1"}, nsmap={"bpmndi": BPMNDI, "dc": _DC, "di": _DI})
    plane = etree.SubElement(diagram, PLANE, {"id": "BPMNPlane_1", "bpmnElement": drawing.plane})
    for name, shape in drawing.shapes.items():
        _set_shape(etree.SubElement(plane, SHAPE, _names(name)), shape)
    for name, points in drawing.edges.items():
        _set_edge(etree.SubElement(plane, EDGE, _names(name)), points)
    return diagram


@dataclass(slots=True)
class Drawn:
    """One plane of a file, and what stands on it as values that can be changed."""

    plane: etree._Element
    before: Drawing
    board: Board

    @classmethod
    def around(cls, root: etree._Element, element_id: str) -> Drawn | None:
        """Read the plane on which an element is drawn; None where it is on none."""
        shapes = (xml for xml in root.iter(SHAPE) if shown_by(xml) == element_id)
        plane = next((xml.getparent() for xml in shapes), None)
        return None if plane is None else cls.of(plane, root)

    @classmethod
    def of(cls, plane: etree._Element, root: etree._Element) -> Drawn:
        """Read a plane; what has no usable place on it is left out, and stays as it is."""
        known = {str(xml.get("id")): xml for xml in root.iter(f"{{{BPMN}}}*") if xml.get("id")}
        before = Drawing(shown_by(plane))
        labels: dict[str, Shape] = {}
        for xml in plane.iterchildren(SHAPE):
            shape = _shape_of(xml, known)
            if shape is not None:
                before.shapes.setdefault(shown_by(xml), shape)
                label = xml.find(_LABEL)
                if label is not None and (box := _shape_of(label, {})):
                    labels[shown_by(xml)] = Shape(box.x - shape.x, box.y - shape.y, box.width, box.height)
        for xml in plane.iterchildren(EDGE):
            points = [point for each in xml.iterchildren(_WAYPOINT) if (point := _numbers(each, "x", "y")) is not None]
            if len(points) > 1:
                before.edges.setdefault(shown_by(xml), [(x, y) for x, y in points])
        ends = {
            name: (reference(known[name].get("sourceRef")), reference(known[name].get("targetRef")))
            for name in before.edges
            if name in known
        }
        hosts = {name: host for name, xml in known.items() if (host := reference(xml.get("attachedToRef")))}
        drawing = Drawing(before.plane, dict(before.shapes), dict(before.edges))
        return cls(plane, before, Board(drawing, ends, hosts, labels))

    def write(self) -> None:
        """Write what changed into the file; colours, ids and all that stayed in place remain as they are."""
        after = self.board.drawing
        drawn: dict[tuple[str, str], etree._Element] = {}
        for xml in self.plane.iterchildren(SHAPE, EDGE):
            drawn.setdefault((str(xml.tag), shown_by(xml)), xml)
        for name, shape in after.shapes.items():
            old = self.before.shapes.get(name)
            if shape != old:
                xml = self._drawn_as(SHAPE, name, drawn)
                _set_shape(xml, shape)
                if old is not None:
                    _move_label(xml, shape.x - old.x, shape.y - old.y)
        for name, points in after.edges.items():
            earlier = self.before.edges.get(name, [])
            if points != earlier:
                xml = self._drawn_as(EDGE, name, drawn)
                _follow(xml, earlier, points)
                _set_edge(xml, points)

    def _drawn_as(self, tag: str, name: str, drawn: Mapping[tuple[str, str], etree._Element]) -> etree._Element:
        """Return the shape or edge of an element, a new one where it has none."""
        xml = drawn.get((tag, name))
        return put(self.plane, etree.Element(tag, _names(name))) if xml is None else xml


def draw_anew(root: etree._Element, drawing: Drawing) -> None:
    """Put a new layout in the place of the drawing that a file has; colours and ids stay with their shapes."""
    planes = list(root.iter(PLANE))
    if not planes:
        put(root, new_diagram(drawing))
        return
    first, *others = planes
    for plane in others:  # what a folded sub-process holds is shown in its place now
        for xml in list(plane.iterchildren(SHAPE, EDGE)):
            put(first, xml)
        diagram = plane.getparent()
        if diagram is not None:
            take(diagram)
    first.set("bpmnElement", drawing.plane)
    drawn = Drawn.of(first, root)
    old = drawn.before
    groups = {name: shape for name, shape in old.shapes.items() if shape.kind == "group"}
    around = {name: _around(_inside(group, old), drawing.shapes) or group for name, group in groups.items()}
    drawn.board.drawing = Drawing(drawing.plane, {**drawing.shapes, **around}, drawing.edges)
    drawn.write()


def shown_by(xml: etree._Element) -> str:
    """Return the id of what a shape, edge or plane shows."""
    return reference(xml.get("bpmnElement"))


def _names(name: str) -> dict[str, str]:
    return {"id": f"{name}_di", "bpmnElement": name}


def _shape_of(xml: etree._Element, known: Mapping[str, etree._Element]) -> Shape | None:
    bounds = xml.find(_BOUNDS)
    numbers = None if bounds is None else _numbers(bounds, "x", "y", "width", "height")
    if numbers is None:
        return None
    element = known.get(shown_by(xml))
    kind = "" if element is None else _KINDS.get(str(element.tag), "")
    x, y, width, height = numbers
    return Shape(x, y, width, height, kind or ("expanded" if xml.get("isExpanded") == "true" else ""))


def _numbers(xml: etree._Element, *names: str) -> tuple[float, ...] | None:
    """Return attributes as numbers; None where one is none that can be reckoned with."""
    try:
        found = tuple(float(xml.get(name) or "") for name in names)
    except ValueError:
        return None
    return found if all(math.isfinite(number) for number in found) else None


def _set_shape(xml: etree._Element, shape: Shape) -> None:
    for name, value in _MARKS.get(shape.kind, {}).items():
        xml.set(name, value)
    bounds = xml.find(_BOUNDS)
    if bounds is None:
        bounds = etree.Element(_BOUNDS)
        put(xml, bounds, 0)
    for name in ("x", "y", "width", "height"):
        bounds.set(name, _written(getattr(shape, name)))


def _set_edge(xml: etree._Element, points: Iterable[Point]) -> None:
    for old in list(xml.iterchildren(_WAYPOINT)):
        take(old)
    for place, (x, y) in enumerate(points):
        put(xml, etree.Element(_WAYPOINT, {"x": _written(x), "y": _written(y)}), place)


def _written(number: float) -> str:
    return f"{number:.8g}"


def _follow(xml: etree._Element, before: list[Point], after: list[Point]) -> None:
    """Let the words at a line go with its nearest bend; where the line is another one, they find a new place."""
    label = xml.find(_LABEL)
    bounds = None if label is None else label.find(_BOUNDS)
    place = None if bounds is None else _numbers(bounds, "x", "y")
    if label is None or place is None:
        return
    if _directions(before) != _directions(after):
        take(label)
        return
    nearest = min(range(len(before)), key=lambda n: math.dist(before[n], place))
    _move_label(xml, after[nearest][0] - before[nearest][0], after[nearest][1] - before[nearest][1])


def _directions(line: list[Point]) -> list[tuple[bool, ...]]:
    return [(x < next_x, x > next_x, y < next_y, y > next_y) for (x, y), (next_x, next_y) in pairwise(line)]


def _move_label(xml: etree._Element, right: float, down: float) -> None:
    bounds = xml.find(f"{_LABEL}/{_BOUNDS}")
    place = None if bounds is None else _numbers(bounds, "x", "y")
    if bounds is not None and place is not None:
        bounds.set("x", _written(place[0] + right))
        bounds.set("y", _written(place[1] + down))


def _inside(group: Shape, drawing: Drawing) -> list[str]:
    return [name for name, shape in drawing.shapes.items() if shape != group and group.holds(shape)]


def _around(names: Iterable[str], shapes: Mapping[str, Shape]) -> Shape | None:
    """Return a frame around what a group was around."""
    found = [shapes[name] for name in names if name in shapes]
    if not found:
        return None
    left, top = min(shape.x for shape in found) - _AROUND_GROUP, min(shape.y for shape in found) - _AROUND_GROUP
    right, bottom = max(shape.right for shape in found), max(shape.bottom for shape in found)
    return Shape(left, top, right - left + _AROUND_GROUP, bottom - top + _AROUND_GROUP, "group")
