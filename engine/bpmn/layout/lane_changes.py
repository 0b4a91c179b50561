"""Changes the lanes of a drawing without rearranging it: shapes keep their columns and their order.

A `Board` is the drawing being edited, and its `ends` holds the source and target of each flow. A row is identified by
the y coordinate of the centres of its shapes.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import pairwise
from typing import Final

from saanphaen.engine.bpmn.layout.board import Board
from saanphaen.engine.bpmn.layout.drawing import DiagramShape
from saanphaen.engine.bpmn.layout.gaps import CONTAINER_KINDS, DOWN, open_gap
from saanphaen.engine.bpmn.layout.routes import segment_crosses_shape

_ROW_HEIGHT: Final = 150.0
_MARGIN: Final = 15.0


def add_lane(board: Board, lane: str, *, above: str) -> None:
    """Draw an empty lane directly above another one."""
    other = board.drawing.shapes[above]
    open_gap(board.drawing, board.hosts, board.ends, axis=DOWN, at=other.y + 1, size=_ROW_HEIGHT)
    board.drawing.shapes |= {lane: replace(other, height=_ROW_HEIGHT), above: replace(other, y=other.y + _ROW_HEIGHT)}


def move_into_lane(board: Board, steps: Sequence[str], lane: str) -> bool:
    """Move a row of steps up or down into a lane, which grows if needed. Return whether their flows found routes."""
    shapes = board.drawing.shapes
    edges = board.drawing.edges
    moving = {step: shapes.pop(step) for step in steps}
    flows = {flow: ends for flow, ends in board.ends.items() if moving.keys() & ends and edges.get(flow)}
    for flow in flows:
        del edges[flow]
    left = min(shape.x for shape in moving.values())
    right = max(shape.right for shape in moving.values())
    height = max(shape.height for shape in moving.values()) + 2 * _MARGIN
    lane_shape = shapes[lane]

    def is_free(center_y: float) -> bool:
        frame = DiagramShape(left - _MARGIN, center_y - height / 2, right - left + 2 * _MARGIN, height)
        return (
            lane_shape.contains(frame)
            and not any(
                shape.overlaps(frame) for shape in shapes.values() if shape.kind not in CONTAINER_KINDS - {"expanded"}
            )
            and not any(
                segment_crosses_shape(*segment, frame) for points in edges.values() for segment in pairwise(points)
            )
        )

    # Try the lane's existing rows, nearest first, and then its centre.
    rows = sorted(
        {
            shape.middle[1]
            for shape in shapes.values()
            if shape.kind not in CONTAINER_KINDS and lane_shape.contains(shape)
        }
    )
    rows.sort(key=lambda middle: abs(middle - moving[steps[0]].middle[1]))
    row_y = next(filter(is_free, (*rows, lane_shape.middle[1])), None)
    first_shape = moving[steps[0]]
    if lane_shape.contains(first_shape) and (row_y is None or abs(row_y - first_shape.middle[1]) > _ROW_HEIGHT):
        # A new row directly below keeps the flows short.
        open_gap(
            board.drawing, board.hosts, board.ends, axis=DOWN, at=first_shape.bottom + _MARGIN / 2, size=_ROW_HEIGHT
        )
        lane_shape = shapes[lane]
        row_y = next(filter(is_free, [first_shape.bottom + _MARGIN + _ROW_HEIGHT / 2]), None)
    # No row is free, so a new one is opened at the top of the lane.
    if row_y is None:
        open_gap(board.drawing, board.hosts, board.ends, axis=DOWN, at=lane_shape.y + 1, size=_ROW_HEIGHT)
        row_y = lane_shape.y + _ROW_HEIGHT / 2
    shapes |= {step: replace(shape, y=row_y - shape.height / 2) for step, shape in moving.items()}
    obstructed_flows = {
        flow: board.ends[flow]
        for flow, points in edges.items()
        if flow in board.ends
        and any(segment_crosses_shape(*segment, shapes[step]) for step in steps for segment in pairwise(points))
    }
    return all(board.connect(flow, *ends) for flow, ends in (flows | obstructed_flows).items())


def collapse_empty_lane(board: Board, lane: str) -> bool:
    """Remove an empty lane and move up what lies below it. Return whether the flows that ran in it found routes."""
    shapes = board.drawing.shapes
    edges = board.drawing.edges
    gap = shapes.pop(lane)
    for name, shape in shapes.items():
        if shape.y >= gap.bottom:
            shapes[name] = replace(shape, y=shape.y - gap.height)
        elif shape.kind in CONTAINER_KINDS and shape.contains(gap):
            shapes[name] = replace(shape, height=shape.height - gap.height)
    flows_in_lane = [flow for flow, points in edges.items() if any(gap.y < y < gap.bottom for _, y in points)]
    for flow, points in edges.items():
        edges[flow] = [(x, y - gap.height if y >= gap.bottom else y) for x, y in points]
    return all(board.connect(flow, *board.ends.get(flow, ("", ""))) for flow in flows_in_lane)
