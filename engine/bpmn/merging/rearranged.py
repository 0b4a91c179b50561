"""Draws a merged diagram after one side has rearranged it.

A side is one of the two edited copies in a three-way merge. After a rearrangement their coordinates cannot be mixed, so
one side's layout is kept and the other side's new shapes are inserted into it.
"""

from __future__ import annotations

from collections.abc import Mapping
from copy import deepcopy
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import vocabulary
from saanphaen.engine.bpmn.layout.additions import place_additions
from saanphaen.engine.bpmn.layout.drawing import DiagramShape
from saanphaen.engine.bpmn.layout.drawn import EDGE, PLANE, SHAPE, DiagramPlane
from saanphaen.engine.bpmn.layout.lane_changes import add_lane
from saanphaen.engine.bpmn.merging.parts import DiagramParts

# Up to this many different offsets never count as a rearrangement.
_SHIFT_THRESHOLD: Final = 4


def is_rearranged(base: DiagramParts, side: DiagramParts) -> bool:
    """Return whether most steps moved independently. Opening a gap moves many steps by the same distance."""
    before = _step_shapes(base)
    after = _step_shapes(side)
    shifts = [(after[key].x - shape.x, after[key].y - shape.y) for key, shape in before.items() if key in after]
    return len(set(shifts)) > max(_SHIFT_THRESHOLD, len(shifts) / 2)


def adopt_layout(
    root: etree._Element,
    merged_parts: Mapping[str, etree._Element],
    layout_side: DiagramParts,
    other_side: DiagramParts,
) -> bool:
    """Give the merged file one side's layout, and place the other side's additions in it. Return whether they fit."""
    planes = list(root.iter(PLANE))
    layout_planes = list(layout_side.root.iter(PLANE))
    if len(planes) != 1 or len(layout_planes) != 1:
        return False
    for key, xml in merged_parts.items():
        if xml.tag in (SHAPE, EDGE) and key in layout_side:
            xml[:] = [deepcopy(child) for child in layout_side[key].xml]
            for side in (other_side, layout_side):  # colours are attributes
                for name, value in side[key].xml.items() if key in side else ():
                    xml.set(name, value)
    merged_plane = DiagramPlane.from_xml(planes[0], root)
    layout_board = DiagramPlane.from_xml(layout_planes[0], layout_side.root).board
    board = merged_plane.board
    shapes = board.drawing.shapes
    flows = board.ends
    # The layout cannot be used if the merge removed one of its lanes.
    if any(shape.kind == "lane" and key not in shapes for key, shape in layout_board.drawing.shapes.items()):
        return False
    board.drawing.edges = {key: line for key, line in layout_board.drawing.edges.items() if key in flows}
    board.ends = {key: ends for key, ends in layout_board.ends.items() if key in flows}
    added = {key: shapes.pop(key) for key in list(shapes) if key not in layout_board.drawing.shapes}
    for lane in reversed(list(root.iter(vocabulary.LANE))):
        below = next((sibling.get("id", "") for sibling in lane.itersiblings(vocabulary.LANE)), "")
        if below in shapes and added.pop(lane.get("id", ""), None) is not None:
            add_lane(board, lane.get("id", ""), above=below)
    lanes = {
        (entry.text or "").strip(): lane.get("id", "")
        for lane in root.iter(vocabulary.LANE)
        for entry in lane.iterchildren(vocabulary.FLOW_NODE_REF)
    }
    if not place_additions(board, added, flows, lanes):
        return False
    merged_plane.write()
    return True


def _step_shapes(side: DiagramParts) -> dict[str, DiagramShape]:
    return {
        key: shape
        for plane in side.root.iter(PLANE)
        for key, shape in DiagramPlane.from_xml(plane, side.root).before.shapes.items()
        if key in side and side[key].xml.tag in vocabulary.NODE_KINDS
    }
