"""Inserts shapes into an existing drawing, making space for them and routing edges around obstacles.

A manual layout stays recognisable: existing shapes keep their order and their rows, and move only right or down. If
there is no clean position, the operation returns False, and the caller can lay out the whole diagram again.

A block (`LayoutBlock`) is a group of shapes that is placed as a unit. Shapes and edges are keyed by element ID, and
points are `(x, y)` pairs in which y grows downwards.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import dataclass
from functools import partial
from itertools import pairwise
from typing import Final

from saanphaen.engine.bpmn.layout.block import LayoutBlock
from saanphaen.engine.bpmn.layout.drawing import DiagramShape, Drawing
from saanphaen.engine.bpmn.layout.gaps import CONTAINER_KINDS, DOWN, RIGHT, open_gap
from saanphaen.engine.bpmn.layout.grid import EVENT_SIZE, straightened
from saanphaen.engine.bpmn.layout.routes import (
    event_and_gateway_label_boxes,
    join_edges,
    route_edge,
    segment_crosses_shape,
)

_GAP: Final = 40.0  # between steps
_MIN_SPACING: Final = 20.0  # edge length on each side of an inserted block, and padding inside a container
_CLEARANCE: Final = 12.0  # around a step
_MAX_ROWS: Final = 6  # rows in which to look for a position, from the predecessor's row downwards


@dataclass(slots=True)
class Board:
    """An editable drawing, with the source and target of each edge and the host of each boundary event."""

    drawing: Drawing
    # The source ID and the target ID, by edge ID.
    ends: dict[str, tuple[str, str]]
    # The ID of the activity to which each boundary event is attached.
    hosts: Mapping[str, str]
    labels: Mapping[str, DiagramShape]  # relative to their shapes

    def insert_on_flow(self, flow_id: str, block: LayoutBlock, onward_id: str) -> bool:
        """Insert a block into a flow. `onward_id` is the new flow from the block to the original target."""
        source, target = self.ends.get(flow_id, ("", ""))
        if source not in self.drawing.shapes or target not in self.drawing.shapes:
            return False
        points = self.drawing.edges[flow_id] = straightened(self.drawing.edges.get(flow_id, []))
        horizontal_segments = [segment for segment, (start, end) in enumerate(pairwise(points)) if start[1] == end[1]]
        horizontal_segments.sort(key=lambda segment: -abs(points[segment][0] - points[segment + 1][0]))
        attempts = [
            partial(self._insert_on_segment, flow_id, segment, block, onward_id) for segment in horizontal_segments
        ]
        attempts += [
            partial(self._insert_in_taller_row, flow_id, segment, block, onward_id, above)
            for above in (0, _GAP + _MIN_SPACING)
            for segment in horizontal_segments
        ]
        return self.apply_first_successful([*attempts, partial(self._insert_and_reroute, flow_id, block, onward_id)])

    def put_after(self, source: str, block: LayoutBlock, flow_id: str) -> bool:
        """Place a block after a step and connect them with a new edge."""
        return self.apply_first_successful(
            [lambda: self._place_beside(source, block) and self.connect(flow_id, source, block.entry)]
        )

    def connect(self, flow_id: str, source: str, target: str) -> bool:
        """Route an edge between two steps, around any obstacles. Return whether a route was found."""
        shapes = self.drawing.shapes
        if source not in shapes or target not in shapes:
            return False
        container = next((shapes[name] for name in self._containers_of(source) if shapes[name].kind != "lane"), None)
        source_shape = shapes[self.hosts.get(source, source)]
        # Edges may cross pools, lanes and groups, but no expanded sub-process that does not enclose the source.
        obstacles = [
            shape
            for shape in shapes.values()
            if shape.kind not in CONTAINER_KINDS
            or (shape.kind == "expanded" and (shape == source_shape or not shape.contains(source_shape)))
        ]
        other_edges = [points for name, points in self.drawing.edges.items() if name != flow_id]
        from_boundary = source in self.hosts
        # The source's own label gives way afterwards, so that each of its flows can have a side of its own.
        label_boxes = event_and_gateway_label_boxes(
            {key: shape for key, shape in shapes.items() if key != source}, self.labels
        )
        points = route_edge(
            shapes[source],
            shapes[target],
            obstacles,
            other_edges,
            container,
            from_boundary=from_boundary,
            labels=label_boxes,
        )
        if points is None:
            return False
        self.ends[flow_id] = (source, target)
        self.drawing.edges[flow_id] = points
        return True

    def attach_boundary_event(self, event: str, host: str) -> None:
        """Place a new boundary event on the bottom side of its host, left of the existing ones."""
        shape = self.drawing.shapes[host]
        occupied_xs = [
            self.drawing.shapes[name].x
            for name, host_id in self.hosts.items()
            if host_id == host and name in self.drawing.shapes
        ]
        x = min([shape.right - EVENT_SIZE / 2, *occupied_xs]) - EVENT_SIZE - _CLEARANCE
        self.drawing.shapes[event] = DiagramShape(
            max(x, shape.x - EVENT_SIZE / 2), shape.bottom - EVENT_SIZE / 2, EVENT_SIZE, EVENT_SIZE
        )

    def remove_shapes(self, shape_ids: Collection[str], incoming_ids: Iterable[str], onward_id: str) -> bool:
        """Remove shapes and their edges, and extend the incoming edges along the outgoing edge."""
        onward_points = self.drawing.edges.pop(onward_id, [])
        for flow_id in incoming_ids:
            points = self.drawing.edges.pop(flow_id, [])
            if points and not onward_points:
                return False
            if points:
                self.drawing.edges[flow_id] = join_edges(points, onward_points)
                self.ends[flow_id] = (self.ends[flow_id][0], self.ends[onward_id][1])
        for name in shape_ids:
            self.drawing.shapes.pop(name, None)
        for name, ends in self.ends.items():
            if not set(ends).isdisjoint(shape_ids):
                self.drawing.edges.pop(name, None)
        return True

    def block_for_step(self, step: str, shape_ids: Collection[str]) -> LayoutBlock | None:
        """Return a block of a step and the shapes that move with it, or None if the step is not drawn."""
        shapes = {name: shape for name, shape in self.drawing.shapes.items() if name in shape_ids}
        inner = {name for name, ends in self.ends.items() if set(ends) <= set(shape_ids)}
        edges = {name: points for name, points in self.drawing.edges.items() if name in inner}
        return LayoutBlock(Drawing(self.drawing.plane, shapes, edges), step, step) if step in shapes else None

    def external_edges(self, shape_ids: Collection[str], excluded: Collection[str]) -> dict[str, tuple[str, str]]:
        """Return the ends of the edges between these shapes and other shapes, except the excluded edges."""
        return {
            flow_id: ends
            for flow_id, ends in self.ends.items()
            if flow_id not in excluded and ends[0] != ends[1] and (ends[0] in shape_ids) != (ends[1] in shape_ids)
        }

    def apply_first_successful(self, changes: Iterable[Callable[[], bool]]) -> bool:
        """Apply the first change that succeeds, rolling back each one that fails."""
        for change in changes:
            snapshot = Drawing(self.drawing.plane, dict(self.drawing.shapes), dict(self.drawing.edges)), dict(self.ends)
            if change():
                return True
            self.drawing, self.ends = snapshot
        return False

    def _insert_on_segment(self, flow_id: str, segment: int, block: LayoutBlock, onward_id: str) -> bool:
        """Insert a block into a horizontal segment of an edge, lengthening the segment if necessary."""
        width = block.bounding_box.width
        start, end = self.drawing.edges[flow_id][segment : segment + 2]
        left_x, right_x = sorted((start[0], end[0]))
        if right_x - left_x < width + 2 * _MIN_SPACING:
            self._open_gap(RIGHT, left_x, width + 2 * _GAP - (right_x - left_x))
            start, end = self.drawing.edges[flow_id][segment : segment + 2]
            left_x, right_x = sorted((start[0], end[0]))
        leads_right = start[0] < end[0]
        if start[1] != end[1] or right_x - left_x < width + 2 * _MIN_SPACING:
            return False
        source, target = self.ends[flow_id]
        oriented = block if leads_right or block.entry == block.exit else block.mirrored()
        placed = oriented.at((left_x + right_x - width) / 2, start[1])
        frame = placed.bounding_box
        if not all(self.drawing.shapes[name].contains(frame) for name in self._containers_of(source)):
            return False
        if not self._add_if_free(placed, flow_id):
            return False
        points = self.drawing.edges[flow_id]
        entry_x = placed.first.x if leads_right else placed.first.right
        exit_points = placed.exit_path if leads_right or block.entry != block.exit else ((placed.first.x, start[1]),)
        # If the block's exit is in another row, the outgoing edge needs two bends to return to the segment.
        corner = exit_points[-1][0] + (_MIN_SPACING if leads_right else -_MIN_SPACING)
        turn = () if exit_points[-1][1] == start[1] else ((corner, exit_points[-1][1]), (corner, start[1]))
        self.drawing.edges[flow_id] = straightened([*points[: segment + 1], (entry_x, start[1])])
        self.drawing.edges[onward_id] = straightened([*exit_points, *turn, *points[segment + 1 :]])
        self.ends[flow_id] = (source, block.entry)
        self.ends[onward_id] = (block.exit, target)
        return True

    def _insert_in_taller_row(
        self, flow_id: str, segment: int, block: LayoutBlock, onward_id: str, space_above: float
    ) -> bool:
        """Insert a block into a horizontal segment of an edge, after moving the neighbouring rows away."""
        points = self.drawing.edges[flow_id]
        row = points[segment][1]
        self._open_gap(DOWN, row + 1, block.bounding_box.bottom - block.first.middle[1])
        self._open_gap(DOWN, row - 1, space_above)
        return len(self.drawing.edges[flow_id]) == len(points) and self._insert_on_segment(
            flow_id, segment, block, onward_id
        )

    def _insert_and_reroute(self, flow_id: str, block: LayoutBlock, onward_id: str) -> bool:
        """Place a block beside the flow's source, and route the flow through the block."""
        source, target = self.ends[flow_id]
        self.drawing.edges.pop(flow_id, None)
        return (
            self._place_beside(source, block)
            and self.connect(flow_id, source, block.entry)
            and self.connect(onward_id, block.exit, target)
        )

    def _place_beside(self, source: str, block: LayoutBlock) -> bool:
        """Place a block to the right of a step, in the same row or a lower one, making space if necessary."""
        if source not in self.drawing.shapes:
            return False
        places = [(row, make_space) for row in range(_MAX_ROWS) for make_space in (False, True)]
        return self.apply_first_successful(
            [partial(self._place_in_row, source, block, row, make_space) for row, make_space in places]
        )

    # only called in this file
    def _place_in_row(self, source: str, block: LayoutBlock, row: int, make_space: bool) -> bool:  # noqa: FBT001
        predecessor = self.drawing.shapes[source]
        frame = block.bounding_box
        if make_space:
            self._open_gap(RIGHT, predecessor.right, frame.width + _GAP)
        entry_y = predecessor.middle[1] + row * (frame.height + _GAP)
        if source in self.hosts:  # Beside a boundary event, the block would seem to follow the event's step.
            entry_y += 2 * _GAP
        return self._add_if_free(self._grow_containers(source, block.at(predecessor.right + _GAP, entry_y)))

    def _add_if_free(self, block: LayoutBlock, *ignored_edges: str) -> bool:
        """Add a block if it overlaps no shape and no edge except `ignored_edges`. Return whether it was added."""
        frame = block.bounding_box
        padded_frame = frame.widened(_CLEARANCE)
        for shape in self.drawing.shapes.values():
            if shape.kind == "group" or (shape.kind in CONTAINER_KINDS and shape.contains(frame)):
                continue
            if shape.overlaps(frame if shape.kind in CONTAINER_KINDS else padded_frame):
                return False
        for name, points in self.drawing.edges.items():
            if name not in ignored_edges and any(
                segment_crosses_shape(start, end, padded_frame) for start, end in pairwise(points)
            ):
                return False
        self.drawing.shapes |= block.drawing.shapes
        self.drawing.edges |= block.drawing.edges
        return True

    def _grow_containers(self, source: str, block: LayoutBlock) -> LayoutBlock:
        """Enlarge the sub-processes, lanes and pool around the source step so that they contain the block."""
        for name in self._containers_of(source):
            overflow_above = self.drawing.shapes[name].y + _MIN_SPACING - block.bounding_box.y
            if overflow_above > 0:
                self._open_gap(DOWN, self.drawing.shapes[name].y + 1, overflow_above)
                block = block.moved(0, overflow_above)
            container = self.drawing.shapes[name]
            frame = block.bounding_box
            self._open_gap(RIGHT, container.right - 1, frame.right + _MIN_SPACING - container.right)
            self._open_gap(DOWN, container.bottom - 1, frame.bottom + _MIN_SPACING - container.bottom)
        return block

    def _containers_of(self, source: str) -> list[str]:
        """Return the sub-processes, lanes and pool in which a step lies, the innermost first."""
        shapes = self.drawing.shapes
        inner = shapes[self.hosts.get(source, source)]
        container_ids = [
            name
            for name, shape in shapes.items()
            if shape.kind in CONTAINER_KINDS and shape.kind != "group" and shape != inner and shape.contains(inner)
        ]
        return sorted(container_ids, key=lambda name: shapes[name].width * shapes[name].height)

    def _open_gap(self, axis: int, at: float, size: float) -> None:
        open_gap(self.drawing, self.hosts, self.ends, axis=axis, at=at, size=size)
