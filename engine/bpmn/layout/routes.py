"""Lines between shapes that are there: level and upright parts only, around every shape in the way."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import pairwise
from typing import Final

from engine.bpmn.layout.drawing import Shape
from engine.bpmn.layout.grid import Point, straightened

_LEAST: Final = 20.0  # of a line before it turns
_AIR: Final = 15.0  # between a line and the shapes that it passes
_HEIGHTS: Final = 30  # at which a line may run: those nearest to its ends are tried
_BEND: Final = 40.0  # what a bend costs, as length
_ON_ANOTHER: Final = 200.0  # what it costs to run on another line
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
) -> list[Point] | None:
    """Return the best line from a shape to another one; None where each would cross a shape.

    Args:
        source: Where it leaves: to the right, or down where it `hangs` at another shape.
        target: Where it comes in from the left.
        in_way: Shapes that it must not cross, those at its ends among them.
        others: Lines on which it should not run.
        around: The pool or sub-process that it does not leave.
        hangs: Whether the source is a boundary event.
    """
    start = (source.middle[0], source.bottom) if hangs else (source.right, source.middle[1])
    end = (target.x, target.middle[1])
    room = end[0] - start[0]
    turn = min(_LEAST, room / 2) if room > 0 else _LEAST
    out, back = start[0] + (0.0 if hangs else turn), end[0] - turn
    heights = {start[1], end[1], *(shape.y - _AIR for shape in in_way), *(shape.bottom + _AIR for shape in in_way)}
    names = [_name_of(shape) for shape in in_way if shape.width <= _NAMED_BELOW and not (hangs and shape == source)]
    heights |= {name.bottom + _CLEAR for name in names}
    spared = [*names, *(_widened(shape) for shape in in_way if shape not in (source, target))]
    near = sorted(heights, key=lambda height: (abs(height - start[1]) + abs(height - end[1]), height))
    best: list[Point] | None = None
    least = float("inf")
    for height in near[:_HEIGHTS]:
        if around is not None and not around.y < height < around.bottom:
            continue
        line = straightened([start, (out, start[1]), (out, height), (back, height), (back, end[1]), end])
        if any(crosses(one, other, shape) for one, other in pairwise(line) for shape in in_way):
            continue
        cost = _length(line) + _BEND * len(line) + _ON_ANOTHER * _shared(line, others)
        if cost < least:
            cost += _GRAZING * sum(crosses(one, other, box) for one, other in pairwise(line) for box in spared)
        if cost < least:
            best, least = line, cost
    return best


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


def _name_of(shape: Shape) -> Shape:
    return Shape(shape.middle[0] - _NAME[0] / 2, shape.bottom, *_NAME)


def _widened(shape: Shape) -> Shape:
    return Shape(shape.x - _CLEAR, shape.y - _CLEAR, shape.width + 2 * _CLEAR, shape.height + 2 * _CLEAR)


def _length(line: Sequence[Point]) -> float:
    return sum(abs(one[0] - other[0]) + abs(one[1] - other[1]) for one, other in pairwise(line))


def _shared(line: Sequence[Point], others: Iterable[Sequence[Point]]) -> int:
    """Count the level parts of a line that lie on another one."""
    level = [(one[1], *sorted((one[0], other[0]))) for one, other in pairwise(line) if one[1] == other[1]]
    return sum(
        one[1] == other[1] == height and min(one[0], other[0]) < right and left < max(one[0], other[0])
        for points in others
        for one, other in pairwise(points)
        for height, left, right in level
    )
