"""Measures how readable the drawing of a BPMN file is."""

from __future__ import annotations

from dataclasses import replace
from itertools import combinations, pairwise

from lxml import etree

from saanphaen.engine.bpmn.layout.board import Board
from saanphaen.engine.bpmn.layout.drawing import DiagramShape
from saanphaen.engine.bpmn.layout.drawn import PLANE, DiagramPlane
from saanphaen.engine.bpmn.layout.routes import segment_crosses_shape


def board_of(content: bytes) -> Board:
    root = etree.fromstring(content)
    return DiagramPlane.from_xml(next(root.iter(PLANE)), root).board


def grown(shape: DiagramShape, by: float) -> DiagramShape:
    return replace(shape, x=shape.x - by, y=shape.y - by, width=shape.width + 2 * by, height=shape.height + 2 * by)


def crossings(content: bytes) -> int:
    """Count the points at which flows cross."""
    segments = [sorted(segment) for line in board_of(content).drawing.edges.values() for segment in pairwise(line)]
    level = [(start[0], end[0], start[1]) for start, end in segments if start[1] == end[1]]
    upright = [(start[1], end[1], start[0]) for start, end in segments if start[0] == end[0]]
    return len({(x, y) for left, right, y in level for top, low, x in upright if left < x < right and top < y < low})


def faults(content: bytes) -> list[str]:
    """List overlapping shapes, steps outside their lanes, and flows that are loose, slanted or cross a shape."""
    board = board_of(content)
    shapes = board.drawing.shapes
    steps = {key: grown(shape, -1) for key, shape in shapes.items() if not shape.kind}
    problems = [
        f"{first} lies on {second}"
        for first, second in combinations(steps, 2)
        if steps[first].overlaps(steps[second])
        and board.hosts.get(first) != second
        and board.hosts.get(second) != first
    ]
    for flow, line in board.drawing.edges.items():
        for start, end in pairwise(line):
            problems += [
                f"{flow} crosses {key}" for key, shape in steps.items() if segment_crosses_shape(start, end, shape)
            ]
            if start[0] != end[0] and start[1] != end[1]:
                problems.append(f"{flow} is slanted")
        for key, point in zip(board.ends[flow], (line[0], line[-1]), strict=True):
            if not grown(shapes[key], 1).contains(DiagramShape(*point, 0, 0)):
                problems.append(f"{flow} does not reach {key}")
    for frame in etree.fromstring(content).iter("{*}lane", "{*}subProcess"):
        members = (child.get("id") or child.text for child in frame)
        area = shapes[frame.get("id")]
        problems += [f"{key} is outside its frame" for key in members if key in steps and not area.contains(steps[key])]
    return problems
