"""Routes an edge between existing shapes with horizontal and vertical segments, avoiding obstacles.

Each candidate route runs along one channel: a horizontal or vertical line just outside a shape. Length, bends and
conflicts with other edges add to a route's cost, and the cheapest route is chosen.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import pairwise, product
from typing import Final

from saanphaen.engine.bpmn.layout.drawing import DiagramShape
from saanphaen.engine.bpmn.layout.grid import Point, straightened
from saanphaen.engine.bpmn.layout.labels import MAX_SYMBOL_WIDTH

_MIN_SEGMENT: Final = 20.0  # length of an edge before its first turn
_CLEARANCE: Final = 15.0  # between a line and the shapes that it passes
_MAX_CHANNELS: Final = 30  # number of rows or columns to try, nearest to the edge's ends first
_BEND_COST: Final = 40.0  # all costs are in units of length
_OVERLAP_COST: Final = 900.0  # for running on top of another edge
_CROSSING_COST: Final = 150.0
_OTHER_SIDE_COST: Final = 25.0  # for not leaving to the right, or not entering from the left
_GRAZING_DISTANCE: Final = 8.0  # any closer, and an edge seems to run along a shape's border
_LABEL_SIZE: Final = (90.0, 56.0)  # width and height of a three-line label
_GRAZING_COST: Final = 600.0  # for running along a shape's border or through a label


def route_edge(
    source: DiagramShape,
    target: DiagramShape,
    obstacles: Sequence[DiagramShape],
    other_edges: Sequence[Sequence[Point]],
    container: DiagramShape | None,
    *,
    from_boundary: bool,
    labels: Sequence[DiagramShape],
) -> list[Point] | None:
    """Return the cheapest route between two shapes, or None if every route would cross a shape.

    Args:
        source: The shape that the edge leaves, preferably to the right, or downwards from a boundary event.
        target: The shape that the edge enters, preferably from the left.
        obstacles: The shapes that the edge must not cross, including its source and target.
        other_edges: The edges that it should not overlap.
        container: The pool or sub-process that it must not leave.
        from_boundary: Whether the source is a boundary event.
        labels: The labels that it should not cross.
    """
    avoided_boxes = [
        *labels,
        *(shape.widened(_GRAZING_DISTANCE) for shape in obstacles if shape not in (source, target)),
    ]
    segments = [(segment, points[-1]) for points in other_edges for segment in pairwise(points)]

    @cache
    def penalty(start: Point, stop: Point, route_end: Point) -> float:
        """Return the extra cost of the segment from `start` to `stop`, or infinity if it is not allowed."""
        corner = DiagramShape(*stop, 0, 0).widened(_GRAZING_DISTANCE)
        if container is not None and not container.contains(corner) and stop != route_end:
            return math.inf
        if any(segment_crosses_shape(start, stop, shape) for shape in obstacles):
            return math.inf
        grazing = _GRAZING_COST * sum(segment_crosses_shape(start, stop, box) for box in avoided_boxes)
        # Lines to the same point may join.
        return grazing + sum(_conflict_cost((start, stop), segment) for segment, last in segments if last != route_end)

    best: list[Point] | None = None
    best_cost = math.inf
    for base_cost, line in sorted(
        _candidate_routes(source, target, [*obstacles, *labels], from_boundary=from_boundary)
    ):
        if base_cost >= best_cost:
            break
        cost = base_cost
        for start, stop in pairwise(line):
            if cost < best_cost:
                cost += penalty(start, stop, line[-1])
        if cost < best_cost:
            best = line
            best_cost = cost
    return best


def _candidate_routes(
    source: DiagramShape, target: DiagramShape, boxes: Sequence[DiagramShape], *, from_boundary: bool
) -> Iterator[tuple[float, list[Point]]]:
    """Yield lines between all sides of two shapes, each with the cost of its length, bends and sides."""
    distance = target.x - source.right
    turn_distance = (
        min(_MIN_SEGMENT, distance / 2) if distance > 0 and source.middle[1] == target.middle[1] else _MIN_SEGMENT
    )
    rows = {y for box in boxes for y in (box.y - _CLEARANCE, box.bottom + _CLEARANCE)}
    columns = {x for box in boxes for x in (box.x - _CLEARANCE, box.right + _CLEARANCE)}
    for (leaving, start, first_turn), (entering, end, last_turn) in product(
        _ports(source, turn_distance), _ports(target, turn_distance)
    ):
        preferred_exit = "bottom" if from_boundary else "right"
        side_cost = 0.0
        if leaving != preferred_exit:
            side_cost += _OTHER_SIDE_COST
        if entering != "left":
            side_cost += _OTHER_SIDE_COST
        middles = [
            ((first_turn[0], y), (last_turn[0], y)) for y in _nearest_channels(rows, first_turn[1], last_turn[1])
        ]
        middles += [
            ((x, first_turn[1]), (x, last_turn[1])) for x in _nearest_channels(columns, first_turn[0], last_turn[0])
        ]
        for middle in middles if start != end else ():
            points = [start, first_turn, *middle, last_turn, end]
            line = straightened(points)
            if math.isclose(_length(line), _length(points)):  # otherwise it doubles back
                short_segment_count = sum(math.dist(*segment) < _CLEARANCE - 1 for segment in pairwise(line))
                yield _length(line) + _BEND_COST * len(line) + _CROSSING_COST * short_segment_count + side_cost, line


def _ports(shape: DiagramShape, turn_distance: float) -> list[tuple[str, Point, Point]]:
    """Return each side with its middle and the point at which a line may first turn."""
    x, y = shape.middle
    return [
        ("right", (shape.right, y), (shape.right + turn_distance, y)),
        ("left", (shape.x, y), (shape.x - turn_distance, y)),
        ("top", (x, shape.y), (x, shape.y - _CLEARANCE)),
        ("bottom", (x, shape.bottom), (x, shape.bottom + _CLEARANCE)),
    ]


def _nearest_channels(channels: Iterable[float], start: float, end: float) -> set[float]:
    ranked = sorted(channels, key=lambda channel: (min(abs(channel - start), abs(channel - end)), channel))
    return {start, end, *ranked[:_MAX_CHANNELS]}


def segment_crosses_shape(from_point: Point, to_point: Point, box: DiagramShape) -> bool:
    """Return whether a straight line runs through the inside of a shape."""
    # The line is clipped to the box, one axis at a time. These are fractions of the line's length.
    entry_fraction = 0.0
    exit_fraction = 1.0
    for start, stop, low, high in (
        (from_point[0], to_point[0], box.x, box.right),
        (from_point[1], to_point[1], box.y, box.bottom),
    ):
        if start == stop:
            if not low < start < high:
                return False
            continue
        near, far = sorted(((low - start) / (stop - start), (high - start) / (stop - start)))
        entry_fraction = max(entry_fraction, near)
        exit_fraction = min(exit_fraction, far)
    return entry_fraction < exit_fraction


def join_edges(first: Sequence[Point], second: Sequence[Point]) -> list[Point]:
    """Join two edges into one that runs through the place of the shape that was between them."""
    end = first[-1]
    start = second[0]
    corner = [] if end[0] == start[0] or end[1] == start[1] else [(start[0], end[1])]
    return straightened([*first, *corner, *second])


def event_and_gateway_label_boxes(
    shapes: Mapping[str, DiagramShape], labels: Mapping[str, DiagramShape]
) -> list[DiagramShape]:
    """Return the label boxes of events and gateways. `labels` has the known ones, relative to their shapes."""
    boxes = []
    for key, shape in shapes.items():
        if shape.width <= MAX_SYMBOL_WIDTH:
            label = labels.get(key, DiagramShape((shape.width - _LABEL_SIZE[0]) / 2, shape.height, *_LABEL_SIZE))
            boxes.append(DiagramShape(shape.x + label.x, shape.y + label.y, label.width, label.height))
    return boxes


def _length(line: Sequence[Point]) -> float:
    return sum(abs(start[0] - end[0]) + abs(start[1] - end[1]) for start, end in pairwise(line))


def _conflict_cost(segment: tuple[Point, Point], other: tuple[Point, Point]) -> float:
    """Return the cost of running along another segment, or of crossing it."""
    overlaps = []
    for axis in (0, 1):
        span = (segment[0][axis], segment[1][axis])
        other_span = (other[0][axis], other[1][axis])
        overlaps.append(min(max(span), max(other_span)) - max(min(span), min(other_span)))
        if overlaps[-1] < -_GRAZING_DISTANCE:
            return 0
    return _OVERLAP_COST if max(overlaps) > 0 else _CROSSING_COST
