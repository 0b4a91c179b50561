"""Opens a gap in a drawing: shapes beyond it move, containers across it grow, and edges stay connected."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.engine.bpmn.layout.drawing import DiagramShape, Drawing
from saanphaen.engine.bpmn.layout.grid import Point, straightened

# The two axes, which are also the indexes of x and y in a point.
RIGHT: Final = 0
DOWN: Final = 1
CONTAINER_KINDS: Final = frozenset({"pool", "lane", "expanded", "group"})
"""The kinds of shape that contain other shapes. "expanded" is an expanded sub-process."""


def open_gap(
    drawing: Drawing,
    hosts: Mapping[str, str],
    ends: Mapping[str, tuple[str, str]],
    *,
    axis: int,
    at: float,
    size: float,
) -> None:
    """Open a gap of `size` at the coordinate `at`, which is an x for `RIGHT` and a y for `DOWN`.

    `hosts` maps each boundary event to its activity. `ends` maps each edge to the IDs of its source and target.
    """
    if size <= 0:
        return
    shapes = drawing.shapes
    moved = {name for name in shapes if _is_beyond_gap(name, shapes, hosts, axis, at)}
    right, down = _offset_along(axis, size)
    for name, shape in shapes.items():
        if name in moved:
            shapes[name] = replace(shape, x=shape.x + right, y=shape.y + down)
        elif shape.kind in CONTAINER_KINDS and (shape.right, shape.bottom)[axis] > at:
            shapes[name] = replace(shape, width=shape.width + right, height=shape.height + down)
    for name, points in drawing.edges.items():
        end_offsets = [_end_offset(end, shapes, moved, size) for end in ends.get(name, ("", ""))]
        drawing.edges[name] = _stretch_edge(
            points, axis, [size if point[axis] > at else 0.0 for point in points], end_offsets
        )


def _is_beyond_gap(
    name: str, shapes: Mapping[str, DiagramShape], hosts: Mapping[str, str], axis: int, at: float
) -> bool:
    """Return whether a shape lies beyond the gap and must move. A boundary event moves with its host."""
    shape = shapes[name]
    host = shapes.get(hosts.get(name, ""))
    if host is None:
        # Steps are compared by their centres, so that steps of different sizes stay aligned.
        return (shape.x, shape.y)[axis] >= at if shape.kind in CONTAINER_KINDS else shape.middle[axis] > at
    return shape.middle[axis] >= at if host.kind in CONTAINER_KINDS else host.middle[axis] > at


def _end_offset(end: str, shapes: Mapping[str, DiagramShape], moved: Collection[str], size: float) -> float | None:
    """Return how far an edge's end moves with its shape, or None for a container or a missing shape."""
    shape = shapes.get(end)
    if shape is None or shape.kind in CONTAINER_KINDS:
        return None
    return size if end in moved else 0.0


def _stretch_edge(
    points: Sequence[Point], axis: int, offsets: list[float], end_offsets: Sequence[float | None]
) -> list[Point]:
    """Move an edge's waypoints, keeping its ends on their shapes and its segments horizontal or vertical."""
    last = len(points) - 1
    for end_offset, indexes in ((end_offsets[0], range(last)), (end_offsets[1], range(last, 0, -1))):
        if end_offset is None:
            continue
        # The waypoints that are aligned with an end move as far as that end does.
        for index in indexes:
            if points[index][axis] != points[indexes[0]][axis]:
                break
            offsets[index] = end_offset
    moved_points: list[Point] = []
    for index, (x, y) in enumerate(points):
        right, down = _offset_along(axis, offsets[index])
        point = (x + right, y + down)
        if index and points[index - 1][axis] == points[index][axis] and offsets[index - 1] != offsets[index]:
            moved_points += _bend(moved_points[-1], point, axis)
        moved_points.append(point)
    return straightened(moved_points)


def _bend(start: Point, end: Point, axis: int) -> list[Point]:
    """Return the two corners that connect points which were aligned before the gap was opened."""
    if axis == RIGHT:
        middle = (start[1] + end[1]) / 2
        return [(start[0], middle), (end[0], middle)]
    middle = (start[0] + end[0]) / 2
    return [(middle, start[1]), (middle, end[1])]


def _offset_along(axis: int, size: float) -> Point:
    return (size, 0.0) if axis == RIGHT else (0.0, size)
