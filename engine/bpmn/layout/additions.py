"""Adds new shapes to the existing drawing of a process, next to the steps that their flows connect.

The shapes come from another drawing of the same process. A `Board` is the drawing being edited.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from saanphaen.engine.bpmn.layout.block import LayoutBlock
from saanphaen.engine.bpmn.layout.board import Board
from saanphaen.engine.bpmn.layout.columns import put_in_column
from saanphaen.engine.bpmn.layout.drawing import DiagramShape, Drawing
from saanphaen.engine.bpmn.layout.gaps import CONTAINER_KINDS
from saanphaen.engine.bpmn.layout.lane_changes import move_into_lane

# The source ID and the target ID, by flow ID.
Flows = Mapping[str, tuple[str, str]]


def place_additions(board: Board, added: Mapping[str, DiagramShape], flows: Flows, lanes: Mapping[str, str]) -> bool:
    """Place the added shapes, and route new and redirected flows. Return whether everything found a place.

    Args:
        board: The drawing without the added shapes. Its lines still have their earlier ends.
        added: The shapes to place; only their sizes matter.
        flows: The source and target that each flow must have.
        lanes: The lane of each step.
    """
    if any(shape.kind in CONTAINER_KINDS for shape in added.values()):
        return False
    waiting = dict(added)
    while waiting:
        step = next(
            (key for key, shape in waiting.items() if _place_shape(board, key, shape, flows, lanes.get(key, ""))), None
        )
        if step is None or not _keep_in_lane(board, step, lanes.get(step, "")):
            return False
        del waiting[step]
    changed = {flow: ends for flow, ends in flows.items() if board.ends.get(flow) != ends}
    for flow in changed:
        board.drawing.edges.pop(flow, None)
    is_routed = all(board.connect(flow, *ends) for flow, ends in changed.items())
    return is_routed and all(_keep_in_lane(board, step, lane) for step, lane in lanes.items())


def _place_shape(board: Board, step: str, shape: DiagramShape, flows: Flows, lane: str) -> bool:
    """Place a shape on the line that it interrupts, or else beside its predecessor."""
    if board.hosts.get(step) in board.drawing.shapes:
        board.attach_boundary_event(step, board.hosts[step])
        return True
    block = LayoutBlock(Drawing(board.drawing.plane, {step: shape}), step, step)
    incoming = [flow for flow, (source, target) in flows.items() if target == step and source in board.drawing.shapes]
    outgoing = {target: flow for flow, (source, target) in flows.items() if source == step}
    for flow in incoming:
        if outgoing and flow in board.ends:
            outgoing_flow = outgoing.get(board.ends[flow][1]) or next(iter(outgoing.values()))
            if lane in board.drawing.shapes and board.apply_first_successful(
                [partial(_place_in_new_column, board, flow, block, outgoing_flow, lane)]
            ):
                return True
            if board.insert_on_flow(flow, block, outgoing_flow):
                return True
    return any(board.put_after(flows[flow][0], block, flow) for flow in incoming)


def _place_in_new_column(board: Board, flow: str, block: LayoutBlock, outgoing_flow: str, lane: str) -> bool:
    """Insert a block into a flow in a new column, and move it into its lane. Return whether that worked."""
    source, target = board.ends[flow]
    if not put_in_column(board, flow, block, outgoing_flow):
        return False
    board.ends |= {flow: (source, block.entry), outgoing_flow: (block.exit, target)}
    return move_into_lane(board, [block.entry], lane)


def _keep_in_lane(board: Board, step: str, lane: str) -> bool:
    """Move a step into its lane if it lies outside. Return False if it needs to move but cannot."""
    shapes = board.drawing.shapes
    if step in board.hosts or step not in shapes or lane not in shapes or shapes[lane].overlaps(shapes[step]):
        return True
    can_move = shapes[step].kind not in CONTAINER_KINDS and step not in board.hosts.values()
    return can_move and move_into_lane(board, [step], lane)
