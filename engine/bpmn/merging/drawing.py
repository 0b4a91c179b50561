"""Merges the drawings of two copies (sides) of a BPMN file that were edited from a common base.

The space that each copy opened for new shapes is kept, and edges follow their shapes.

A part is an XML element that is merged as a unit. The key of a shape or edge is `DRAWING_PREFIX` plus the ID of the
element that it shows. `origins` names the side from which each merged part was copied.
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from itertools import pairwise
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import vocabulary
from saanphaen.engine.bpmn.merging.parts import DRAWING_PREFIX, DiagramParts

# x, y, width and height.
Box = tuple[float, ...]
# The distances to the right and down.
Shift = tuple[float, float]
_BOUNDS_ATTRIBUTES: Final = ("x", "y", "width", "height")
_BOUNDS: Final = "{*}Bounds"


def align_merged_drawing(
    merged_parts: Mapping[str, etree._Element],
    origins: Mapping[str, DiagramParts],
    base: DiagramParts,
    our_side: DiagramParts,
    their_side: DiagramParts,
) -> None:
    """Align the shapes and edges of a merged file, each of which was copied from one of the two sides."""
    base_boxes, our_boxes, their_boxes = (_read_boxes(side) for side in (base, our_side, their_side))
    origin_boxes = {
        key: our_boxes if side is our_side else their_boxes for key, side in origins.items() if key in merged_parts
    }
    merged_boxes = {key: boxes[key] for key, boxes in origin_boxes.items() if key in boxes}
    added_by_us = our_boxes.keys() - their_boxes.keys() - base_boxes.keys()
    added_by_them = their_boxes.keys() - our_boxes.keys() - base_boxes.keys()
    if added_by_us and added_by_them:  # both sides opened space, so their moves add up
        common_keys = [key for key in merged_boxes if key in base_boxes and key in our_boxes and key in their_boxes]
        for key in common_keys:
            merged_boxes[key] = tuple(
                our_value + their_value - base_value
                for our_value, their_value, base_value in zip(
                    our_boxes[key], their_boxes[key], base_boxes[key], strict=True
                )
            )
        steps = [key for key in common_keys if _is_step(key, merged_parts)]
        for key in merged_boxes.keys() - base_boxes.keys():
            merged_boxes[key] = _position_new_shape(
                origin_boxes[key][key], {step: origin_boxes[key][step] for step in steps}, merged_boxes
            )
    for key, boxes in origin_boxes.items():
        if key in merged_boxes:
            _move_shape(merged_parts[key], boxes[key], merged_boxes[key])
        elif (
            key.startswith(DRAWING_PREFIX) and (flow := merged_parts.get(key.removeprefix(DRAWING_PREFIX))) is not None
        ):
            ends = (DRAWING_PREFIX + vocabulary.reference(flow.get(end)) for end in ("sourceRef", "targetRef"))
            _move_edge(merged_parts[key], *(_shift(boxes.get(end), merged_boxes.get(end)) for end in ends))


def _read_boxes(side: DiagramParts) -> dict[str, Box]:
    bounds = {key: part.xml.find(_BOUNDS) for key, part in side.items() if key.startswith(DRAWING_PREFIX)}
    return {
        key: tuple(_read_number(xml, name) for name in _BOUNDS_ATTRIBUTES)
        for key, xml in bounds.items()
        if xml is not None
    }


def _is_step(key: str, merged_parts: Mapping[str, etree._Element]) -> bool:
    element = merged_parts.get(key.removeprefix(DRAWING_PREFIX))
    return element is not None and element.tag in vocabulary.NODE_KINDS


def _position_new_shape(box: Box, steps: Mapping[str, Box], merged_boxes: Mapping[str, Box]) -> Box:
    """Return the position of a new shape, which moves with the nearest step to its left."""
    nearest = min(steps, key=lambda key: (steps[key][0] > box[0], math.dist(steps[key][:2], box[:2])), default="")
    across, down = _shift(steps.get(nearest), merged_boxes.get(nearest))
    return (box[0] + across, box[1] + down, *box[2:])


def _shift(before: Box | None, after: Box | None) -> Shift:
    return (after[0] - before[0], after[1] - before[1]) if before and after else (0, 0)


def _move_shape(shape: etree._Element, before: Box, after: Box) -> None:
    if before == after:
        return
    bounds, *labels = shape.iter(_BOUNDS)
    for name, value in zip(_BOUNDS_ATTRIBUTES, after, strict=True):
        _write_number(bounds, name, value)
    for label in labels:
        _move(label, _shift(before, after))


def _move_edge(edge: etree._Element, source_shift: Shift, target_shift: Shift) -> None:
    """Move each half of an edge with its step, keeping segments horizontal or vertical where possible."""
    points = list(edge.iterchildren("{*}waypoint"))
    if not any((*source_shift, *target_shift)):
        return
    aligned_axes = [
        [name for name in "xy" if _read_number(start, name) == _read_number(end, name)]
        for start, end in pairwise(points)
    ]
    for number, point in enumerate(points):
        _move(point, source_shift if 2 * number < len(points) else target_shift)
    # Realign each segment by moving one of its points, but never the first or last point of the edge.
    for (start, end), names in zip(pairwise(points), aligned_axes, strict=True):
        follower, leader = (start, end) if end is points[-1] else (end, start)
        for name in names if follower is not points[0] else ():
            _write_number(follower, name, _read_number(leader, name))
    for label in edge.iter(_BOUNDS):
        _move(label, source_shift)


def _move(xml: etree._Element, shift: Shift) -> None:
    for name, distance in zip("xy", shift, strict=True):
        _write_number(xml, name, _read_number(xml, name) + distance)


def _read_number(xml: etree._Element, name: str) -> float:
    try:
        number = float(xml.get(name, "0"))
    except ValueError:
        return 0
    return number if math.isfinite(number) else 0


def _write_number(xml: etree._Element, name: str, value: float) -> None:
    xml.set(name, f"{value:.2f}".rstrip("0").rstrip("."))
