"""Room in a drawing: what lies beyond a line moves on, what lies around the line grows, and all stays connected."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Final

from engine.bpmn.layout.drawing import Drawing, Shape
from engine.bpmn.layout.grid import Point, straightened

RIGHT: Final = 0
DOWN: Final = 1
AROUND: Final = frozenset({"pool", "lane", "expanded", "group"})
"""Kinds of shapes that hold others."""


def open_gap(
    drawing: Drawing,
    hosts: Mapping[str, str],
    ends: Mapping[str, tuple[str, str]],
    *,
    axis: int,
    at: float,
    size: float,
) -> None:
    """Open a gap in a drawing at an x (`RIGHT`) or a y (`DOWN`); `hosts` are those of boundary events."""
    if size <= 0:
        return
    shapes = drawing.shapes
    moved = {name for name in shapes if _moves(name, shapes, hosts, axis, at)}
    right, down = _along(axis, size)
    for name, shape in shapes.items():
        if name in moved:
            shapes[name] = replace(shape, x=shape.x + right, y=shape.y + down)
        elif shape.kind in AROUND and (shape.right, shape.bottom)[axis] > at:
            shapes[name] = replace(shape, width=shape.width + right, height=shape.height + down)
    for name, points in drawing.edges.items():
        fixed = [_own(end, shapes, moved, size) for end in ends.get(name, ("", ""))]
        drawing.edges[name] = _stretched(points, axis, [size if point[axis] > at else 0.0 for point in points], fixed)


def _moves(name: str, shapes: Mapping[str, Shape], hosts: Mapping[str, str], axis: int, at: float) -> bool:
    """Tell whether a shape lies beyond the line; what hangs at another one goes with it."""
    shape, host = shapes[name], shapes.get(hosts.get(name, ""))
    if host is None:
        # Steps go by their middles, so that steps of different sizes stay aligned.
        return (shape.x, shape.y)[axis] >= at if shape.kind in AROUND else shape.middle[axis] > at
    return shape.middle[axis] >= at if host.kind in AROUND else host.middle[axis] > at


def _own(end: str, shapes: Mapping[str, Shape], moved: Collection[str], size: float) -> float | None:
    """Return how far the end of a line goes with its shape; None where the shape grows, or there is none."""
    shape = shapes.get(end)
    if shape is None or shape.kind in AROUND:
        return None
    return size if end in moved else 0.0


def _stretched(points: Sequence[Point], axis: int, by: list[float], fixed: Sequence[float | None]) -> list[Point]:
    """Move the points of a line; its ends stay at their shapes, and what ran straight goes on doing so."""
    last = len(points) - 1
    for own, places in ((fixed[0], range(last)), (fixed[1], range(last, 0, -1))):
        if own is None:
            continue
        for place in places:
            if points[place][axis] != points[places[0]][axis]:
                break
            by[place] = own
    found: list[Point] = []
    for place, (x, y) in enumerate(points):
        right, down = _along(axis, by[place])
        point = (x + right, y + down)
        if place and points[place - 1][axis] == points[place][axis] and by[place - 1] != by[place]:
            found += _bend(found[-1], point, axis)
        found.append(point)
    return straightened(found)


def _bend(one: Point, other: Point, axis: int) -> list[Point]:
    """Return the corners between two points that lay on one line across the gap, and do not any more."""
    if axis == RIGHT:
        middle = (one[1] + other[1]) / 2
        return [(one[0], middle), (other[0], middle)]
    middle = (one[0] + other[0]) / 2
    return [(middle, one[1]), (middle, other[1])]


def _along(axis: int, size: float) -> Point:
    return (size, 0.0) if axis == RIGHT else (0.0, size)
