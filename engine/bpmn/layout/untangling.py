"""Removes the collisions that an edit has caused: it reroutes flows, moves labels and opens space for them.

Collisions that the drawing had before are its author's business, and stay.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.layout.board import Board
from saanphaen.engine.bpmn.layout.collisions import (
    Collision,
    Footprint,
    Layer,
    Part,
    collide,
    find_collisions,
    footprints,
)
from saanphaen.engine.bpmn.layout.drawn import PLANE, DiagramPlane
from saanphaen.engine.bpmn.layout.gaps import CONTAINER_KINDS, DOWN, RIGHT, open_gap
from saanphaen.engine.bpmn.layout.labels import LABEL_MARGIN, label_places

_MAX_ROUNDS: Final = 8
_MAX_REROUTINGS: Final = 2
_CHANNEL: Final = 30.0  # the space that is opened for a flow


def collisions_in(root: etree._Element) -> set[Collision]:
    """Return the collisions on all planes of a file."""
    planes = (DiagramPlane.from_xml(xml, root) for xml in root.iter(PLANE))
    return {collision for plane in planes for collision in find_collisions(plane.board, plane.labels)}


def untangle(root: etree._Element, accepted: Collection[Collision]) -> None:
    """Remove the collisions in a file's drawing, except the accepted ones."""
    for xml in root.iter(PLANE):
        reroutings = Counter[str]()
        crowded = set[str]()
        for _round in range(_MAX_ROUNDS):
            plane = DiagramPlane.from_xml(xml, root)
            found = sorted(pair for pair in find_collisions(plane.board, plane.labels) if pair not in accepted)
            if not found:
                break
            # Labels wait for the flows, except for one that has found no better route.
            flows = [flow for flow in _flows_to_reroute(found) if reroutings[flow] < _MAX_REROUTINGS]
            for flow in flows:
                _reroute(plane.board, flow, needs_space=flow in reroutings)
            reroutings.update(flows)
            if not flows:
                for element in _move_labels(plane, found):
                    _open_space_for_label(plane, element, is_second_try=element in crowded)
                    crowded.add(element)
            plane.write()


def _flows_to_reroute(found: Iterable[Collision]) -> list[str]:
    return list(
        dict.fromkeys(part.element for pair in found for part in pair if pair[0].layer is part.layer is Layer.LINE)
    )


def _reroute(board: Board, flow: str, *, needs_space: bool) -> None:
    """Give a flow the best route that there is now, if necessary after opening channels around its ends."""
    ends = board.ends.get(flow, ("", ""))
    for end in (end for end in ends if needs_space and end in board.drawing.shapes):
        for axis in (RIGHT, DOWN):
            shape = board.drawing.shapes[end]
            for side in ((shape.right, shape.bottom)[axis] + 1, (shape.x, shape.y)[axis] - 1):
                open_gap(board.drawing, board.hosts, board.ends, axis=axis, at=side, size=_CHANNEL)
    board.connect(flow, *ends)


def _move_labels(plane: DiagramPlane, found: Iterable[Collision]) -> list[str]:
    """Move colliding labels to free places. Return the elements whose labels have found none."""
    board = plane.board
    parts = (part for pair in found for part in pair if part.layer is Layer.LABEL)
    moving = list(dict.fromkeys(part.element for part in parts))
    taken = footprints(board, {element: box for element, box in plane.labels.items() if element not in moving})
    frames = [shape for shape in board.drawing.shapes.values() if shape.kind in CONTAINER_KINDS - {"group"}]

    def is_free(label: Footprint) -> bool:
        crosses_border = any(frame.overlaps(label.box) and not frame.contains(label.box) for frame in frames)
        return not crosses_border and not any(collide(board, label, other) for other in taken)

    homeless = []
    for element in moving:
        present = plane.labels[element]
        places = (present, *label_places(board.drawing, element, present))
        label = next(filter(is_free, (Footprint(Part(Layer.LABEL, element), box) for box in places)), None)
        if label is None:
            homeless.append(element)
            continue
        taken.append(label)
        if label.box != present:
            plane.write_label(element, label.box)
    return homeless


def _open_space_for_label(plane: DiagramPlane, element: str, *, is_second_try: bool) -> None:
    """Lengthen a flow's first segment, or open space below a shape. A second try opens it in the other direction."""
    board = plane.board
    label = plane.labels[element]
    if shape := board.drawing.shapes.get(element):
        axis = RIGHT if is_second_try else DOWN
        at = shape.x - 1 if is_second_try else shape.bottom + 1
    else:
        start, end = board.drawing.edges[element][:2]
        axis = RIGHT if (start[1] == end[1]) != is_second_try else DOWN
        at = start[axis] + (1 if end[axis] >= start[axis] else -1)
    size = (label.width, label.height)[axis] + 2 * LABEL_MARGIN
    open_gap(board.drawing, board.hosts, board.ends, axis=axis, at=at, size=size)
