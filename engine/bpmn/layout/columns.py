"""Opens a column across a whole drawing for new steps, and closes one that removed steps have left empty."""

from __future__ import annotations

from dataclasses import replace
from itertools import pairwise
from typing import Final

from engine.bpmn.layout.block import Block
from engine.bpmn.layout.board import Board
from engine.bpmn.layout.gaps import AROUND, RIGHT, open_gap

_GAP: Final = 40.0


def put_in_column(board: Board, flow: str, block: Block, onward: str) -> bool:
    """Put a block on a flow, in a new column. Its lines are provisional until `move_into_lane` chooses its row."""
    shapes, (source, target) = board.drawing.shapes, board.ends.get(flow, ("", ""))
    if source not in shapes or target not in shapes:
        return False
    at = shapes[target].x - 1 if shapes[target].x > shapes[source].right else shapes[source].right + 1
    if shapes[target].right < shapes[source].x and len({y for _, y in board.drawing.edges.get(flow, ())}) == 1:
        at = shapes[target].right + 1
        block = block.mirrored()
    open_gap(board.drawing, board.hosts, board.ends, axis=RIGHT, at=at, size=block.frame.width + 3 * _GAP)
    placed = block.at(at + _GAP, shapes[source].middle[1])
    shapes |= placed.drawing.shapes
    board.drawing.edges |= placed.drawing.edges | {onward: [shapes[block.exit].middle, shapes[target].middle]}
    return True


def close_column(board: Board, x: float) -> None:
    """Narrow the column around `x` to a normal gap, if it contains no shape and no bend of a line."""
    shapes, edges = board.drawing.shapes, board.drawing.edges
    if any(one.kind not in AROUND and one.x <= x <= one.right for one in shapes.values()):
        return
    taken = {side for one in shapes.values() for side in (one.x, one.right)}
    taken |= {point[0] for points in edges.values() for point in points}
    size = next((right - left for left, right in pairwise(sorted(taken)) if left < x < right), 0) - _GAP
    if size <= 0:
        return
    for name, one in shapes.items():
        if one.right > x:
            shapes[name] = replace(one, x=one.x - size) if one.x > x else replace(one, width=one.width - size)
    for flow, points in edges.items():
        edges[flow] = [(left - size if left > x else left, y) for left, y in points]
