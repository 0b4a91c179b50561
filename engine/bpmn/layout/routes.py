"""Lines between shapes that are there: level and upright parts only, around every shape in the way."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import pairwise, product
from typing import Final

from engine.bpmn.layout.drawing import Shape
from engine.bpmn.layout.grid import Point, straightened

_LEAST: Final = 20.0  # of a line before it turns
_AIR: Final = 15.0  # between a line and the shapes that it passes
_CHANNELS: Final = 30  # rows or columns in which a line may run: those nearest to its ends are tried
_BEND: Final = 40.0  # what a bend costs, as length
_ON_ANOTHER: Final = 900.0  # what it costs to run on another line
_CROSSING: Final = 150.0
_OTHER_SIDE: Final = 25.0  # what it costs not to leave to the right, or not to enter from the left
_CLEAR: Final = 8.0  # nearer than this, a line seems to run along the edge of a shape
_NAMED_BELOW: Final = 50.0  # up to this width a shape is an event or a gateway, whose name stands below it
_NAME: Final = (90.0, 56.0)  # width and height of such a name in three lines
_GRAZING: Final = 600.0  # what it costs to run along an edge, or through a name


def route(
    source: Shape,
    target: Shape,
    in_way: Sequence[Shape],
    others: Sequence[Sequence[Point]],
    around: Shape | None,
    *,
    hangs: bool,
    names: Sequence[Shape],
) -> list[Point] | None:
    """Return the best line from a shape to another one; None where each would cross a shape.

    Args:
        source: Where it leaves: preferably to the right, or down where it `hangs` at another shape.
        target: Where it comes in, preferably from the left.
        in_way: Shapes that it must not cross, those at its ends among them.
        others: Lines on which it should not run.
        around: The pool or sub-process that it does not leave.
        hangs: Whether the source is a boundary event.
        names: Labels that it should not cross.
    """
    spared = [*names, *(_widened(shape) for shape in in_way if shape not in (source, target))]
    segments = [(segment, points[-1]) for points in others for segment in pairwise(points)]

    @cache
    def penalty(start: Point, stop: Point, end: Point) -> float:
        if around is not None and not around.holds(_widened(Shape(*stop, 0, 0))) and stop != end:
            return math.inf
        if any(crosses(start, stop, shape) for shape in in_way):
            return math.inf
        grazing = _GRAZING * sum(crosses(start, stop, box) for box in spared)
        # Lines to the same point may join.
        return grazing + sum(_conflict((start, stop), segment) for segment, last in segments if last != end)

    best: list[Point] | None = None
    least = math.inf
    for plain_cost, line in sorted(_candidates(source, target, [*in_way, *names], hangs=hangs)):
        if plain_cost >= least:
            break
        cost = plain_cost
        for start, stop in pairwise(line):
            if cost < least:
                cost += penalty(start, stop, line[-1])
        if cost < least:
            best, least = line, cost
    return best


def _candidates(
    source: Shape, target: Shape, boxes: Sequence[Shape], *, hangs: bool
) -> Iterator[tuple[float, list[Point]]]:
    """Yield lines between all sides of two shapes, each with the cost of its length, bends and sides."""
    room = target.x - source.right
    turn = min(_LEAST, room / 2) if room > 0 and source.middle[1] == target.middle[1] else _LEAST
    rows = {y for box in boxes for y in (box.y - _AIR, box.bottom + _AIR)}
    columns = {x for box in boxes for x in (box.x - _AIR, box.right + _AIR)}
    for (leaving, start, out), (entering, end, back) in product(_ports(source, turn), _ports(target, turn)):
        sides = _OTHER_SIDE * ((leaving != ("bottom" if hangs else "right")) + (entering != "left"))
        middles = [((out[0], y), (back[0], y)) for y in _nearest(rows, out[1], back[1])]
        middles += [((x, out[1]), (x, back[1])) for x in _nearest(columns, out[0], back[0])]
        for middle in middles if start != end else ():
            points = [start, out, *middle, back, end]
            line = straightened(points)
            if math.isclose(_length(line), _length(points)):  # otherwise it doubles back
                jogs = sum(math.dist(*segment) < _AIR - 1 for segment in pairwise(line))
                yield _length(line) + _BEND * len(line) + _CROSSING * jogs + sides, line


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
    ranked = sorted(channels, key=lambda place: (min(abs(place - start), abs(place - end)), place))
    return {start, end, *ranked[:_CHANNELS]}


def crosses(one: Point, other: Point, box: Shape) -> bool:
    """Tell whether a straight line runs through the inside of a shape."""
    first, last = 0.0, 1.0
    for start, stop, low, high in (
        (one[0], other[0], box.x, box.right),
        (one[1], other[1], box.y, box.bottom),
    ):
        if start == stop:
            if not low < start < high:
                return False
            continue
        near, far = sorted(((low - start) / (stop - start), (high - start) / (stop - start)))
        first, last = max(first, near), min(last, far)
    return first < last


def joined(first: Sequence[Point], second: Sequence[Point]) -> list[Point]:
    """Return one line made of two, straight through what stood between them."""
    end, start = first[-1], second[0]
    corner = [] if end[0] == start[0] or end[1] == start[1] else [(start[0], end[1])]
    return straightened([*first, *corner, *second])


def name_boxes(shapes: Mapping[str, Shape], labels: Mapping[str, Shape]) -> list[Shape]:
    """Return where the names of events and gateways stand. `labels` has the known places, relative to their shapes."""
    boxes = []
    for key, shape in shapes.items():
        if shape.width <= _NAMED_BELOW:
            label = labels.get(key, Shape((shape.width - _NAME[0]) / 2, shape.height, *_NAME))
            boxes.append(Shape(shape.x + label.x, shape.y + label.y, label.width, label.height))
    return boxes


def _widened(shape: Shape) -> Shape:
    return Shape(shape.x - _CLEAR, shape.y - _CLEAR, shape.width + 2 * _CLEAR, shape.height + 2 * _CLEAR)


def _length(line: Sequence[Point]) -> float:
    return sum(abs(one[0] - other[0]) + abs(one[1] - other[1]) for one, other in pairwise(line))


def _conflict(segment: tuple[Point, Point], other: tuple[Point, Point]) -> float:
    """Return the cost of running along another segment, or of crossing it."""
    overlaps = []
    for axis in (0, 1):
        own, theirs = (segment[0][axis], segment[1][axis]), (other[0][axis], other[1][axis])
        overlaps.append(min(max(own), max(theirs)) - max(min(own), min(theirs)))
        if overlaps[-1] < -_CLEAR:
            return 0
    return _ON_ANOTHER if max(overlaps) > 0 else _CROSSING
