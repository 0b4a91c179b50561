"""Says where the name of an event, gateway or flow is drawn, and where else it could stand."""

from __future__ import annotations

import math
import unicodedata
from collections.abc import Iterator, Sequence
from itertools import pairwise
from typing import Final

from saanphaen.engine.bpmn.layout.drawing import DiagramShape, Drawing
from saanphaen.engine.bpmn.layout.grid import Point

MAX_SYMBOL_WIDTH: Final = 50.0  # Shapes up to this width are events or gateways, which have their name outside.
LABEL_MARGIN: Final = 5.0  # between a label and its element
_WRAP_WIDTH: Final = 90.0
_LINE_HEIGHT: Final = 18.0
_LETTER_WIDTH: Final = 11.0  # This is generous, because a viewer may show a longer translation.
_FLOW_LABEL_OFFSET: Final = 15.0  # from a flow to the centre of a label that has no stored position
_STRIDE: Final = 30.0  # between the places that are tried along a flow
_MAX_DISTANCE: Final = 3000.0  # along one segment, which a file may give any length


def default_label(drawing: Drawing, element: str, name: str) -> DiagramShape:
    """Return the space that a name takes if the file stores no position. It follows the rule of bpmn-js."""
    text_width = _LETTER_WIDTH * sum(unicodedata.category(letter) != "Mn" for letter in name)
    lines = math.ceil(text_width / _WRAP_WIDTH)
    if shape := drawing.shapes.get(element):
        return DiagramShape(shape.middle[0] - _WRAP_WIDTH / 2, shape.bottom, _WRAP_WIDTH, max(lines, 2) * _LINE_HEIGHT)
    points = drawing.edges[element]
    start, end = points[len(points) // 2 - 1 :][:2]
    x, y = (start[0] + end[0]) / 2, (start[1] + end[1]) / 2
    x, y = (x, y - _FLOW_LABEL_OFFSET) if start[1] == end[1] else (x + _FLOW_LABEL_OFFSET, y)
    width = min(text_width, _WRAP_WIDTH)
    return DiagramShape(x - width / 2, y - _LINE_HEIGHT / 2, width, lines * _LINE_HEIGHT)


def label_places(drawing: Drawing, element: str, label: DiagramShape) -> Iterator[DiagramShape]:
    """Yield the places that a label can take beside its element, the most usual first."""
    shape = drawing.shapes.get(element)
    corners = _corners_around(shape, label) if shape else _corners_along(drawing.edges[element], label)
    return (DiagramShape(x, y, label.width, label.height) for x, y in corners)


def _corners_around(shape: DiagramShape, label: DiagramShape) -> Iterator[Point]:
    """Yield a label's top left corner below and above a shape, on both sides of it, and diagonally from it."""
    x, y = shape.middle
    below, above = shape.bottom + LABEL_MARGIN, shape.y - LABEL_MARGIN - label.height
    right, left = shape.right + LABEL_MARGIN, shape.x - LABEL_MARGIN - label.width
    yield from ((x - label.width / 2, top) for top in (below, above))
    yield from ((side, y - label.height / 2) for side in (right, left))
    yield from ((side, top) for side in (x - LABEL_MARGIN - label.width, x + LABEL_MARGIN) for top in (below, above))
    yield from ((side, top) for side in (left, right) for top in (y + LABEL_MARGIN, y - LABEL_MARGIN - label.height))


def _corners_along(points: Sequence[Point], label: DiagramShape) -> Iterator[Point]:
    """Yield a label's top left corner on both sides of a flow, beginning at its source."""
    for start, end in pairwise(points):
        is_level = abs(start[0] - end[0]) >= abs(start[1] - end[1])
        length = math.dist(start, end)
        extent = label.width if is_level else label.height
        distance = min(length / 2, LABEL_MARGIN + extent / 2)
        while distance < min(length, _MAX_DISTANCE):
            x, y = (start[axis] + (end[axis] - start[axis]) * distance / length for axis in (0, 1))
            if is_level:
                yield from ((x - extent / 2, top) for top in (y - LABEL_MARGIN - label.height, y + LABEL_MARGIN))
            else:
                yield from ((side, y - extent / 2) for side in (x + LABEL_MARGIN, x - LABEL_MARGIN - label.width))
            distance += _STRIDE
