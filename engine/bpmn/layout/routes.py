"""Routes an edge between existing shapes with horizontal and vertical segments, avoiding obstacles."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import pairwise, product
from typing import Final

from engine.bpmn.layout.drawing import Shape
from engine.bpmn.layout.grid import Point, straightened

_LEAST: Final = 20.0  # length of an edge before its first turn
_AIR: Final = 15.0  # between a line and the shapes that it passes
_CHANNELS: Final = 30  # number of rows or columns to try, nearest to the edge's ends first
_BEND: Final = 40.0  # all costs are in units of length
_ON_ANOTHER: Final = 900.0  # for running on top of another edge
_CROSSING: Final = 150.0
_OTHER_SIDE: Final = 25.0  # for not leaving to the right, or not entering from the left
_CLEAR: Final = 8.0  # any closer, and an edge seems to run along a shape's border
_NAMED_BELOW: Final = 50.0  # shapes up to this width are events or gateways, labelled below
_NAME: Final = (90.0, 56.0)  # width and height of a three-line label
_GRAZING: Final = 600.0  # for running along a shape's border or through a label


def route(
    source: Shape,
    target: Shape,
    obstacles: Sequence[Shape],
    other_edges: Sequence[Sequence[Point]],
    container: Shape | None,
    *,
    hangs: bool,
    names: Sequence[Shape],
) -> list[Point] | None:
    """Return the cheapest route between two shapes, or None if every route would cross a shape.

    Args:
        source: The shape that the edge leaves, preferably to the right, or downwards from a boundary event.
        target: The shape that the edge enters, preferably from the left.
        obstacles: The shapes that the edge must not cross, including its source and target.
        other_edges: The edges that it should not overlap.
        container: The pool or sub-process that it must not leave.
        hangs: Whether the source is a boundary event.
        names: The labels that it should not cross.
    """
    avoided_boxes = [*names, *(_widened(shape) for shape in obstacles if shape not in (source, target))]
    segments = [(segment, points[-1]) for points in other_edges for segment in pairwise(points)]

    @cache
    def penalty(start: Point, stop: Point, end: Point) -> float:
        if container is not None and not container.holds(_widened(Shape(*stop, 0, 0))) and stop != end:
            return math.inf
        if any(crosses(start, stop, shape) for shape in obstacles):
            return math.inf
        grazing = _GRAZING * sum(crosses(start, stop, box) for box in avoided_boxes)
        # Lines to the same point may join.
        return grazing + sum(_conflict((start, stop), segment) for segment, last in segments if last != end)

    best: list[Point] | None = None
    best_cost = math.inf
    for base_cost, line in sorted(_candidates(source, target, [*obstacles, *names], hangs=hangs)):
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


def _candidates(
    source: Shape, target: Shape, boxes: Sequence[Shape], *, hangs: bool
) -> Iterator[tuple[float, list[Point]]]:
    """Yield lines between all sides of two shapes, each with the cost of its length, bends and sides."""
    distance = target.x - source.right
    turn = min(_LEAST, distance / 2) if distance > 0 and source.middle[1] == target.middle[1] else _LEAST
    rows = {y for box in boxes for y in (box.y - _AIR, box.bottom + _AIR)}
    columns = {x for box in boxes for x in (box.x - _AIR, box.right + _AIR)}
    for (leaving, start, first_turn), (entering, end, last_turn) in product(_ports(source, turn), _ports(target, turn)):
        preferred_exit = "bottom" if hangs else "right"
        side_cost = 0.0
        if leaving != preferred_exit:
            side_cost += _OTHER_SIDE
        if entering != "left":
            side_cost += _OTHER_SIDE
        middles = [((first_turn[0], y), (last_turn[0], y)) for y in _nearest(rows, first_turn[1], last_turn[1])]
        middles += [((x, first_turn[1]), (x, last_turn[1])) for x in _nearest(columns, first_turn[0], last_turn[0])]
        for middle in middles if start != end else ():
            points = [start, first_turn, *middle, last_turn, end]
            line = straightened(points)
            if math.isclose(_length(line), _length(points)):  # otherwise it doubles back
                jogs = sum(math.dist(*segment) < _AIR - 1 for segment in pairwise(line))
                yield _length(line) + _BEND * len(line) + _CROSSING * jogs + side_cost, line


def _ports(shape: Shape, turn: float) -> list[tuple[str, Point, Point]]:
    """Return each side with its middle and the point at which a line may first turn."""
    x, y = shape.middle
    return [
        ("right", (shape.right, y), (shape.right + turn, y)),
        ("left", (shape.x, y), (shape.x - turn, y)),
        ("top", (x, shape.y), (x, shape.y - _AIR)),
        ("bottom", (x, shape.bottom), (x, shape.bottom + _AIR)),
    ]


def _nearest(channels: Iterable[float], start: float, end: float) -> set[float]:
    ranked = sorted(channels, key=lambda channel: (min(abs(channel - start), abs(channel - end)), channel))
    return {start, end, *ranked[:_CHANNELS]}


def crosses(from_point: Point, to_point: Point, box: Shape) -> bool:
    """Return whether a straight line runs through the inside of a shape."""
    first = 0.0
    last = 1.0
    for start, stop, low, high in (
        (from_point[0], to_point[0], box.x, box.right),
        (from_point[1], to_point[1], box.y, box.bottom),
    ):
        if start == stop:
            if not low < start < high:
                return False
            continue
        near, far = sorted(((low - start) / (stop - start), (high - start) / (stop - start)))
        first = max(first, near)
        last = min(last, far)
    return first < last


def joined(first: Sequence[Point], second: Sequence[Point]) -> list[Point]:
    """Join two edges into one that runs through the place of the shape that was between them."""
    end = first[-1]
    start = second[0]
    corner = [] if end[0] == start[0] or end[1] == start[1] else [(start[0], end[1])]
    return straightened([*first, *corner, *second])


def name_boxes(shapes: Mapping[str, Shape], labels: Mapping[str, Shape]) -> list[Shape]:
    """Return the label boxes of events and gateways. `labels` has the known ones, relative to their shapes."""
    boxes = []
    for key, shape in shapes.items():
        if shape.width <= _NAMED_BELOW:
            label = labels.get(key, Shape((shape.width - _NAME[0]) / 2, shape.height, *_NAME))
            boxes.append(Shape(shape.x + label.x, shape.y + label.y, label.width, label.height))
    return boxes


def _widened(shape: Shape) -> Shape:
    return Shape(shape.x - _CLEAR, shape.y - _CLEAR, shape.width + 2 * _CLEAR, shape.height + 2 * _CLEAR)


def _length(line: Sequence[Point]) -> float:
    return sum(abs(start[0] - end[0]) + abs(start[1] - end[1]) for start, end in pairwise(line))


def _conflict(segment: tuple[Point, Point], other: tuple[Point, Point]) -> float:
    """Return the cost of running along another segment, or of crossing it."""
    overlaps = []
    for axis in (0, 1):
        span = (segment[0][axis], segment[1][axis])
        other_span = (other[0][axis], other[1][axis])
        overlaps.append(min(max(span), max(other_span)) - max(min(span), min(other_span)))
        if overlaps[-1] < -_CLEAR:
            return 0
    return _ON_ANOTHER if max(overlaps) > 0 else _CROSSING
