"""Finds what lies on top of something else in a drawing, and so misleads or cannot be read."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from enum import IntEnum
from itertools import pairwise
from typing import Final, NamedTuple

from saanphaen.engine.bpmn.layout.board import Board
from saanphaen.engine.bpmn.layout.drawing import DiagramShape
from saanphaen.engine.bpmn.layout.gaps import CONTAINER_KINDS
from saanphaen.engine.bpmn.layout.grid import Point
from saanphaen.engine.bpmn.layout.routes import segment_crosses_shape

_LINE_REACH: Final = 3.0  # Anything closer to a line seems to touch it.
_MAX_CROSSING: Final = 4 * _LINE_REACH  # Lines that touch for longer run along each other.


class Layer(IntEnum):
    """The kinds of thing in a drawing. Of two that collide, the one with the lower number gives way."""

    LABEL = 0
    LINE = 1
    SHAPE = 2


class Part(NamedTuple):
    """The label, line or shape of an element."""

    layer: Layer
    element: str


Collision = tuple[Part, Part]


@dataclass(frozen=True, slots=True)
class Footprint:
    """The space that a part takes. A line has a footprint for each of its segments."""

    part: Part
    box: DiagramShape
    segment: tuple[Point, Point] | None = None


def footprints(board: Board, labels: Mapping[str, DiagramShape]) -> list[Footprint]:
    """Return the footprints of all labels, lines and steps."""
    found = [Footprint(Part(Layer.LABEL, element), box) for element, box in labels.items()]
    steps = ((element, shape) for element, shape in board.drawing.shapes.items() if shape.kind not in CONTAINER_KINDS)
    found += [Footprint(Part(Layer.SHAPE, element), shape) for element, shape in steps]
    for flow, points in board.drawing.edges.items():
        for start, end in pairwise(points):
            (left, right), (top, bottom) = sorted((start[0], end[0])), sorted((start[1], end[1]))
            box = DiagramShape(left, top, right - left, bottom - top).widened(_LINE_REACH)
            found.append(Footprint(Part(Layer.LINE, flow), box, (start, end)))
    return found


def find_collisions(board: Board, labels: Mapping[str, DiagramShape]) -> set[Collision]:
    """Return the pairs of parts that collide. The first of each pair is the one that should give way."""
    return {
        (first.part, second.part)
        for first, second in _overlapping_pairs(footprints(board, labels))
        if collide(board, first, second)
    }


def collide(board: Board, first: Footprint, second: Footprint) -> bool:
    """Return whether two footprints collide. The layer of `first` must not be higher than that of `second`."""
    if first.part == second.part or not first.box.overlaps(second.box):
        return False
    element, other = first.part.element, second.part.element
    if first.segment and second.segment:
        # Flows from one source may leave it together, and flows to one target may merge.
        ends = zip(board.ends.get(element, ()), board.ends.get(other, ()), strict=False)
        return _run_along(first.box, second.box) and all(end != other_end for end, other_end in ends)
    if first.segment:
        ends_here = other in board.ends.get(element, ())
        return segment_crosses_shape(*first.segment, second.box.widened(-1 if ends_here else _LINE_REACH))
    if second.segment:
        return segment_crosses_shape(*second.segment, first.box)
    is_attached = first.part.layer is Layer.SHAPE and (
        board.hosts.get(element) == other or board.hosts.get(other) == element
    )
    return element != other and not is_attached


def _run_along(first: DiagramShape, second: DiagramShape) -> bool:
    width = min(first.right, second.right) - max(first.x, second.x)
    height = min(first.bottom, second.bottom) - max(first.y, second.y)
    is_straight = all(min(box.width, box.height) <= 2 * _LINE_REACH + 1 for box in (first, second))
    return is_straight and max(width, height) > _MAX_CROSSING


def _overlapping_pairs(found: list[Footprint]) -> Iterator[tuple[Footprint, Footprint]]:
    """Sweep from left to right, and yield the pairs that share a column, each in the order of its parts."""
    open_footprints: list[Footprint] = []
    for footprint in sorted(found, key=lambda footprint: footprint.box.x):
        open_footprints = [other for other in open_footprints if other.box.right > footprint.box.x]
        for other in open_footprints:
            yield (footprint, other) if footprint.part < other.part else (other, footprint)
        open_footprints.append(footprint)
