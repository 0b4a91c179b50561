"""Opens a column across a whole drawing for new steps, and closes one that removed steps have left empty."""

from __future__ import annotations

from dataclasses import replace
from itertools import pairwise
from typing import Final

from saanphaen.engine.bpmn.layout.block import LayoutBlock
from saanphaen.engine.bpmn.layout.board import Board
from saanphaen.engine.bpmn.layout.gaps import CONTAINER_KINDS, RIGHT, open_gap

_GAP: Final = 40.0


def put_in_column(board: Board, flow: str, block: LayoutBlock, onward: str) -> bool:
    """Insert a block of shapes into a flow, in a new column. Return False if an end is not drawn.

    `onward` is the ID of the new flow from the block to the original target. The edges are provisional until
    `move_into_lane` chooses the block's row.
    """
    shapes = board.drawing.shapes
    source, target = board.ends.get(flow, ("", ""))
    if source not in shapes or target not in shapes:
        return False
    gap_x = shapes[target].x - 1 if shapes[target].x > shapes[source].right else shapes[source].right + 1
    # A straight flow from right to left needs a mirrored block.
    if shapes[target].right < shapes[source].x and len({y for _, y in board.drawing.edges.get(flow, ())}) == 1:
        gap_x = shapes[target].right + 1
        block = block.mirrored()
    open_gap(board.drawing, board.hosts, board.ends, axis=RIGHT, at=gap_x, size=block.bounding_box.width + 3 * _GAP)
    placed = block.at(gap_x + _GAP, shapes[source].middle[1])
    shapes |= placed.drawing.shapes
    board.drawing.edges |= placed.drawing.edges | {onward: [shapes[block.exit].middle, shapes[target].middle]}
    return True


def close_column(board: Board, x: float) -> None:
    """Narrow the column around `x` to a normal gap, if it contains no shape and no bend of a line."""
    shapes = board.drawing.shapes
    edges = board.drawing.edges
    if any(shape.kind not in CONTAINER_KINDS and shape.x <= x <= shape.right for shape in shapes.values()):
        return
    occupied_xs = {side for shape in shapes.values() for side in (shape.x, shape.right)}
    occupied_xs |= {point[0] for points in edges.values() for point in points}
    excess_width = next((right - left for left, right in pairwise(sorted(occupied_xs)) if left < x < right), 0) - _GAP
    if excess_width <= 0:
        return
    for name, shape in shapes.items():
        if shape.right > x:
            shapes[name] = (
                replace(shape, x=shape.x - excess_width)
                if shape.x > x
                else replace(shape, width=shape.width - excess_width)
            )
    for flow, points in edges.items():
        edges[flow] = [(left - excess_width if left > x else left, y) for left, y in points]
