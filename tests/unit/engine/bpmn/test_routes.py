"""A line that leads back keeps clear of the edges of steps, and of the names below gateways."""

from __future__ import annotations

from itertools import pairwise

from engine.bpmn.layout.drawing import Shape
from engine.bpmn.layout.routes import crosses, name_boxes, route

ASK, UPPER, LOWER = Shape(256, 138, 100, 80), Shape(486, 138, 100, 80), Shape(486, 258, 100, 80)
GATEWAYS = [Shape(396, 153, 50, 50), Shape(626, 153, 50, 50), Shape(606, 273, 50, 50)]
EVENTS = [Shape(180, 160, 36, 36), Shape(770, 160, 36, 36), Shape(730, 280, 36, 36)]
NAMES = [Shape(379, 203, 84, 55), Shape(614, 203, 75, 19), Shape(602, 323, 59, 19)]


def test_two_ways_back_touch_no_step_and_no_name() -> None:
    spared = [*NAMES, *(Shape(one.x - 5, one.y - 5, 110, 90) for one in (UPPER, LOWER))]
    lines: list[list[tuple[float, float]]] = []
    names = name_boxes({str(shape): shape for shape in (*GATEWAYS, *EVENTS)}, {})
    for source in GATEWAYS[1:]:
        lines.append(
            route(source, ASK, [ASK, UPPER, LOWER, *GATEWAYS, *EVENTS], lines, None, hangs=False, names=names) or []
        )

    assert all(lines)
    assert [box for line in lines for part in pairwise(line) for box in spared if crosses(*part, box)] == []
