"""Computes the automatic layout of a BPMN file.

A scope is a process or a sub-process. Scopes are laid out from the innermost outwards, followed by pools and lanes, and
then by associations and message flows. The `Scene` lists the parts that are only drawn and never executed, such as
pools, lanes and notes.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from saanphaen.engine.bpmn.layout.grid import EVENT_SIZE, Arrangement, Box, Link, Point, arrange, boundary_event_corner
from saanphaen.engine.bpmn.layout.scene import Artifact, Connection, Lane, Scene
from saanphaen.engine.bpmn.model import Definitions, Element, ElementKind, Process
from saanphaen.engine.bpmn.vocabulary import CONTAINERS, EVENTS, GATEWAYS

_ORIGIN: Final[Point] = (160.0, 80.0)
_HEADER_WIDTH: Final = 30.0  # the strip that shows the name of a pool or lane
_POOL_GAP: Final = 60.0
# The height of a pool whose process is not shown.
_BLACK_BOX_HEIGHT: Final = 60.0
_CONTENT_OFFSET: Final[Point] = (10.0, 30.0)  # from the corner of a sub-process to its content
_MIN_SUB_PROCESS_SIZE: Final = (140.0, 100.0)  # width and height when expanded
_NOTES_HEIGHT: Final = 80.0  # height of the row of notes and data


@dataclass(frozen=True, slots=True)
class DiagramShape:
    """A rectangle of the diagram."""

    x: float
    y: float
    width: float
    height: float
    # "pool", "lane", "group", "expanded" (a sub-process), "decision" (an exclusive gateway) or empty.
    kind: str = ""

    @property
    def right(self) -> float:
        """The x coordinate of the right side."""
        return self.x + self.width

    @property
    def bottom(self) -> float:
        """The y coordinate of the bottom side."""
        return self.y + self.height

    @property
    def middle(self) -> Point:
        """The centre point."""
        return (self.x + self.width / 2, self.y + self.height / 2)

    def widened(self, margin: float) -> DiagramShape:
        """Return a rectangle that is larger by a margin on each side."""
        return DiagramShape(self.x - margin, self.y - margin, self.width + 2 * margin, self.height + 2 * margin)

    def contains(self, other: DiagramShape) -> bool:
        """Return whether another shape lies entirely inside this one."""
        return self.x <= other.x and self.y <= other.y and other.right <= self.right and other.bottom <= self.bottom

    def overlaps(self, other: DiagramShape) -> bool:
        """Return whether another shape overlaps this one."""
        return self.x < other.right and other.x < self.right and self.y < other.bottom and other.y < self.bottom


@dataclass(slots=True)
class Drawing:
    """Shapes and edges, keyed by the ID of the element that they show."""

    # The ID of the process or collaboration that the diagram shows.
    plane: str
    shapes: dict[str, DiagramShape] = field(default_factory=dict)
    edges: dict[str, list[Point]] = field(default_factory=dict)


@dataclass(slots=True)
class _ScopeLayout:
    """The layout of one scope, in coordinates relative to the scope."""

    arrangement: Arrangement
    boxes: dict[str, Box]
    notes: dict[str, DiagramShape]
    width: float
    height: float


def draw(definitions: Definitions, scene: Scene) -> Drawing:
    """Lay out everything in a file."""
    drawing = Drawing(scene.plane)
    # Layouts are keyed by process ID and then by scope ID. The outermost scope has the ID of the process.
    layouts = {process.id: _lay_out(process, scene) for process in definitions.processes}
    processes = {process.id: process for process in definitions.processes}
    pool_rows = [(pool.id, pool.process) for pool in scene.pools]
    pool_rows += [
        ("", process_id)
        for process_id in processes
        if process_id not in {pool_process_id for _, pool_process_id in pool_rows}
    ]
    lane_depths = {process_id: _lane_nesting_depth(scene.lanes.get(process_id, ())) for process_id in processes}
    width = max(
        (
            layouts[pool_process_id][pool_process_id].width
            + _HEADER_WIDTH * (lane_depths[pool_process_id] + bool(pool))
            for pool, pool_process_id in pool_rows
            if pool_process_id in layouts
        ),
        default=600.0,
    )
    top = _ORIGIN[1]
    for pool, pool_process_id in pool_rows:
        if pool_process_id is None or pool_process_id not in layouts:
            drawing.shapes[pool] = DiagramShape(_ORIGIN[0], top, width, _BLACK_BOX_HEIGHT, "pool")
            top += _BLACK_BOX_HEIGHT + _POOL_GAP
            continue
        header_width = _HEADER_WIDTH if pool else 0.0
        process_layout = layouts[pool_process_id][pool_process_id]
        if pool:
            drawing.shapes[pool] = DiagramShape(_ORIGIN[0], top, width, process_layout.height, "pool")
        lanes = scene.lanes.get(pool_process_id, ())
        _draw_lanes(
            lanes,
            process_layout,
            DiagramShape(_ORIGIN[0] + header_width, top, width - header_width, process_layout.height),
            drawing,
        )
        _draw_scopes(
            processes[pool_process_id],
            layouts[pool_process_id],
            (_ORIGIN[0] + header_width + _HEADER_WIDTH * lane_depths[pool_process_id], top),
            drawing,
        )
        top += process_layout.height + _POOL_GAP
    _draw_associations_and_messages(scene, drawing)
    return drawing


def _lay_out(process: Process, scene: Scene) -> dict[str, _ScopeLayout]:
    """Lay out the process and each of its sub-processes, and return the layouts by scope ID."""
    notes: dict[str, list[Artifact]] = {}
    for artifact in scene.artifacts:
        notes.setdefault(artifact.scope, []).append(artifact)
    flows: dict[str, list[Connection]] = {}
    for flow in process.flows.values():
        flows.setdefault(process.elements[flow.source].scope, []).append(Connection(flow.id, flow.source, flow.target))
    for association in scene.associations:  # such as from a boundary event to its compensation
        source = process.elements.get(association.source)
        if source is not None and association.target in process.elements:
            flows.setdefault(source.scope, []).append(association)
    lane_numbers, lane_count = _number_lanes(scene.lanes.get(process.id, ()))
    layouts: dict[str, _ScopeLayout] = {}
    for scope in reversed(tuple(process.children)):  # an inner scope is read after the one around it
        elements = [process.elements[element_id] for element_id in process.children[scope]]
        boxes = {
            element.id: Box(*_element_size(element, layouts), lane_numbers.get(element.id, 0), len(element.boundary))
            for element in elements
            if element.attached_to is None
        }
        links = _build_links(flows.get(scope, ()), process, boxes)
        arrangement = arrange(boxes, links, lane_count if scope == process.id else 1)
        layouts[scope] = _with_notes(arrangement, boxes, notes.get(scope, ()), scene.associations)
    return layouts


def _element_size(element: Element, layouts: Mapping[str, _ScopeLayout]) -> tuple[float, float]:
    if element.kind in CONTAINERS:
        inner = layouts[element.id]
        return max(_MIN_SUB_PROCESS_SIZE[0], inner.width + 2 * _CONTENT_OFFSET[0]), max(
            _MIN_SUB_PROCESS_SIZE[1], inner.height + _CONTENT_OFFSET[0] + _CONTENT_OFFSET[1]
        )
    if element.kind in EVENTS:
        return EVENT_SIZE, EVENT_SIZE
    return (50.0, 50.0) if element.kind in GATEWAYS else (100.0, 80.0)


def _build_links(flows: Sequence[Connection], process: Process, boxes: Mapping[str, Box]) -> list[Link]:
    """Convert flows to links between boxes. A flow from a boundary event starts at the box of its activity."""
    links: list[Link] = []
    for flow in flows:
        source = process.elements[flow.source]
        boundary_index: int | None = None
        name = flow.source
        if source.attached_to is not None:
            name = source.attached_to
            boundary_index = process.elements[name].boundary.index(source.id)
        if name in boxes and flow.target in boxes:
            links.append(Link(flow.id, name, flow.target, boundary_index))
    return links


def _with_notes(
    arrangement: Arrangement, boxes: dict[str, Box], artifacts: Sequence[Artifact], associations: Sequence[Connection]
) -> _ScopeLayout:
    """Add notes and data in a row at the bottom, each as close to its associated element as space allows."""
    partner = {line.source: line.target for line in associations} | {line.target: line.source for line in associations}
    preferred_x = {
        artifact: arrangement.corners.get(partner.get(artifact.id, ""), (0.0, 0.0))[0] + 20.0 for artifact in artifacts
    }
    notes: dict[str, DiagramShape] = {}
    left = 0.0
    for artifact in sorted(preferred_x, key=preferred_x.__getitem__):
        left = max(left, preferred_x[artifact])
        notes[artifact.id] = DiagramShape(left, arrangement.height, artifact.width, artifact.height)
        left += artifact.width + 40.0
    height = arrangement.height + (_NOTES_HEIGHT if notes else 0.0)
    return _ScopeLayout(arrangement, boxes, notes, max(arrangement.width, left), height)


def _number_lanes(lanes: Sequence[Lane]) -> tuple[dict[str, int], int]:
    """Number the innermost lanes from the top. Return each element's lane number and the lane count.

    An element that several lanes list belongs to the last of them.
    """
    lane_numbers: dict[str, int] = {}
    count = 0
    for lane in _innermost(lanes):
        lane_numbers.update(dict.fromkeys(lane.elements, count))
        count += 1
    return lane_numbers, max(1, count)


def _innermost(lanes: Sequence[Lane]) -> Iterator[Lane]:
    for lane in lanes:
        if lane.inner:
            yield from _innermost(lane.inner)
        else:
            yield lane


def _lane_nesting_depth(lanes: Sequence[Lane]) -> int:
    return 1 + max(_lane_nesting_depth(lane.inner) for lane in lanes) if lanes else 0


def _draw_lanes(lanes: Sequence[Lane], layout: _ScopeLayout, frame: DiagramShape, drawing: Drawing) -> None:
    bands = iter(layout.arrangement.lanes)
    last = sum(1 for _ in _innermost(lanes)) - 1

    def draw_lane(lane: Lane, indent: float, number: int) -> tuple[float, float, int]:
        """Draw a lane and its nested lanes. Return its top, its bottom and the next innermost lane's number."""
        top = bottom = 0.0
        if lane.inner:
            for index, inner in enumerate(lane.inner):
                inner_top, inner_bottom, number = draw_lane(inner, indent + _HEADER_WIDTH, number)
                top = inner_top if index == 0 else top
                bottom = inner_bottom
        else:
            band_top, height = next(bands)
            top = band_top
            bottom = band_top + height
            if number == last:
                bottom = frame.height
            number += 1
        drawing.shapes[lane.id] = DiagramShape(
            frame.x + indent, frame.y + top, frame.width - indent, bottom - top, "lane"
        )
        return top, bottom, number

    number = 0
    for lane in lanes:
        _, _, number = draw_lane(lane, 0.0, number)


def _draw_scopes(process: Process, layouts: Mapping[str, _ScopeLayout], origin: Point, drawing: Drawing) -> None:
    corners = {process.id: origin}
    for scope in process.children:  # an outer scope comes before its inner scopes
        left, top = corners[scope]
        layout = layouts[scope]
        for name, (x, y) in layout.arrangement.corners.items():
            box = layout.boxes[name]
            element = process.elements[name]
            kind = "expanded" if element.kind in CONTAINERS else ""
            kind = "decision" if element.kind is ElementKind.EXCLUSIVE_GATEWAY else kind
            drawing.shapes[name] = DiagramShape(left + x, top + y, box.width, box.height, kind)
            corners[name] = (left + x + _CONTENT_OFFSET[0], top + y + _CONTENT_OFFSET[1])
            for index, boundary in enumerate(element.boundary):
                event_x, event_y = boundary_event_corner(box, (left + x, top + y), index)
                drawing.shapes[boundary] = DiagramShape(event_x, event_y, EVENT_SIZE, EVENT_SIZE)
        for name, note in layout.notes.items():
            drawing.shapes[name] = DiagramShape(left + note.x, top + note.y, note.width, note.height)
        for name, points in layout.arrangement.routes.items():
            drawing.edges[name] = [(left + x, top + y) for x, y in points]


def _draw_associations_and_messages(scene: Scene, drawing: Drawing) -> None:
    for line in scene.associations:
        ends = drawing.shapes.get(line.source), drawing.shapes.get(line.target)
        if line.id not in drawing.edges and ends[0] is not None and ends[1] is not None:
            drawing.edges[line.id] = _straight_edge(ends[0], ends[1])
    for line in scene.messages:
        ends = drawing.shapes.get(line.source), drawing.shapes.get(line.target)
        if ends[0] is not None and ends[1] is not None:
            drawing.edges[line.id] = _route_message_flow(ends[0], ends[1], drawing)


def _straight_edge(source: DiagramShape, target: DiagramShape) -> list[Point]:
    down = source.y < target.y
    start = (source.x + source.width / 2, source.y + source.height if down else source.y)
    return [start, (target.x + target.width / 2, target.y if down else target.y + target.height)]


def _route_message_flow(source: DiagramShape, target: DiagramShape, drawing: Drawing) -> list[Point]:
    """Route a message flow vertically, with a horizontal segment just outside the target pool."""
    start, end = _straight_edge(source, target)
    if source.kind == "pool" and target.kind != "pool":
        return [(end[0], start[1]), end]
    if target.kind == "pool" or start[0] == end[0]:
        return [start, (start[0], end[1])]
    down = start[1] < end[1]
    borders = [shape.y if down else shape.y + shape.height for shape in drawing.shapes.values() if shape.kind == "pool"]
    between = [border for border in borders if min(start[1], end[1]) < border < max(start[1], end[1])]
    if not between:
        turn = (start[1] + end[1]) / 2
    elif down:
        turn = max(between) - _POOL_GAP / 2
    else:
        turn = min(between) + _POOL_GAP / 2
    return [start, (start[0], turn), (end[0], turn), end]
