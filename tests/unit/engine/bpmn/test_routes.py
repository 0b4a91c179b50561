"""Backward sequence flows are routed around steps and gateway labels."""

from __future__ import annotations

from itertools import pairwise

from saanphaen.engine.bpmn.layout.drawing import DiagramShape
from saanphaen.engine.bpmn.layout.routes import event_and_gateway_label_boxes, route_edge, segment_crosses_shape

ASK, UPPER, LOWER = DiagramShape(256, 138, 100, 80), DiagramShape(486, 138, 100, 80), DiagramShape(486, 258, 100, 80)
GATEWAYS = [DiagramShape(396, 153, 50, 50), DiagramShape(626, 153, 50, 50), DiagramShape(606, 273, 50, 50)]
EVENTS = [DiagramShape(180, 160, 36, 36), DiagramShape(770, 160, 36, 36), DiagramShape(730, 280, 36, 36)]
NAMES = [DiagramShape(379, 203, 84, 55), DiagramShape(614, 203, 75, 19), DiagramShape(602, 323, 59, 19)]


def test_two_ways_back_touch_no_step_and_no_name() -> None:
    spared = [*NAMES, *(DiagramShape(one.x - 5, one.y - 5, 110, 90) for one in (UPPER, LOWER))]
    lines: list[list[tuple[float, float]]] = []
    names = event_and_gateway_label_boxes({str(shape): shape for shape in (*GATEWAYS, *EVENTS)}, {})
    for source in GATEWAYS[1:]:
        lines.append(
            route_edge(
                source, ASK, [ASK, UPPER, LOWER, *GATEWAYS, *EVENTS], lines, None, from_boundary=False, labels=names
            )
            or []
        )

    assert all(lines)
    assert [
        box for line in lines for part in pairwise(line) for box in spared if segment_crosses_shape(*part, box)
    ] == []
