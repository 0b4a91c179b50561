"""Checks the automatic layout of a diagram, and builds diagrams of any size for it."""

from __future__ import annotations

import sys
from collections.abc import Callable
from itertools import combinations, pairwise
from pathlib import Path

from lxml import etree

from saanphaen.engine.bpmn.layout import with_layout
from saanphaen.engine.bpmn.reader import read
from tests.support.engine.bpmn_xml import bpmn_file, flow, line

DI = "{http://www.omg.org/spec/BPMN/20100524/DI}"
DC = "{http://www.omg.org/spec/DD/20100524/DC}"
WAYPOINT = "{http://www.omg.org/spec/DD/20100524/DI}waypoint"
HERE = Path(__file__).resolve().parents[3]
SHIPPED = sorted((HERE / "workflows" / "processes" / "definitions").glob("*.bpmn"))
Rectangle = tuple[float, float, float, float]


def drawn(data: bytes) -> tuple[dict[str, Rectangle], dict[str, list[tuple[float, float]]]]:
    root = etree.fromstring(with_layout(data))
    shapes = {}
    for shape in root.iter(f"{DI}BPMNShape"):
        bounds = shape.find(f"{DC}Bounds")
        assert shape.get("bpmnElement") not in shapes
        shapes[shape.get("bpmnElement")] = tuple(float(bounds.get(n)) for n in ("x", "y", "width", "height"))
    edges = {
        edge.get("bpmnElement"): [(float(p.get("x")), float(p.get("y"))) for p in edge.iter(WAYPOINT)]
        for edge in root.iter(f"{DI}BPMNEdge")
    }
    return shapes, edges


def overlaps(one: Rectangle, other: Rectangle) -> bool:
    return (
        one[0] < other[0] + other[2]
        and other[0] < one[0] + one[2]
        and one[1] < other[1] + other[3]
        and other[1] < one[1] + one[3]
    )


def runs_through(start: tuple[float, float], end: tuple[float, float], box: Rectangle) -> bool:
    line_box = (
        min(start[0], end[0]),
        min(start[1], end[1]),
        abs(start[0] - end[0]) or 0.001,
        abs(start[1] - end[1]) or 0.001,
    )
    return overlaps(line_box, (box[0] + 0.5, box[1] + 0.5, box[2] - 1, box[3] - 1))


def is_inside(inner: Rectangle, outer: Rectangle) -> bool:
    return (
        outer[0] <= inner[0]
        and outer[1] <= inner[1]
        and inner[0] + inner[2] <= outer[0] + outer[2]
        and inner[1] + inner[3] <= outer[1] + outer[3]
    )


def check(data: bytes) -> None:
    shapes, edges = drawn(data)
    for process in read(data, "a.bpmn").processes:
        assert set(process.elements) <= set(shapes)
        for ids in process.children.values():
            boxes = [name for name in ids if process.elements[name].attached_to is None]
            for first, other in combinations(boxes, 2):
                assert not overlaps(shapes[first], shapes[other]), (first, other)
        for element in process.elements.values():
            if element.attached_to is not None:
                x, y, width, height = shapes[element.id]
                host = shapes[element.attached_to]
                assert y + height / 2 == host[1] + host[3]
                assert host[0] <= x + width / 2 <= host[0] + host[2]
            if element.scope in process.elements:
                assert is_inside(shapes[element.id], shapes[element.scope])
        for sequence_flow in process.flows.values():
            source = process.elements[sequence_flow.source]
            own = {source.id, source.attached_to, sequence_flow.target}
            for start, end in pairwise(edges[sequence_flow.id]):
                assert start[0] == end[0] or start[1] == end[1]
                for name in process.children[source.scope]:
                    if name not in own and process.elements[name].attached_to is None:
                        assert not runs_through(start, end, shapes[name]), (sequence_flow.id, name)


def graph(size: int, pairs: list[tuple[int, int]], hosts: list[int], lanes: int) -> bytes:
    tags = ("task", "exclusiveGateway", "userTask", "endEvent")
    nodes = "".join(f'<bpmn:{tags[n % 4]} id="n{n}"/>' for n in range(size))
    hung = [f'<bpmn:boundaryEvent id="b{n}" attachedToRef="n{host % size}"/>' for n, host in enumerate(hosts)]
    flows = "".join(flow(f"n{a % size}", f"n{b % size}", flow_id=f"f{k}") for k, (a, b) in enumerate(pairs))
    flows += "".join(flow(f"b{n}", f"n{(host * 7 + 1) % size}") for n, host in enumerate(hosts))
    sets = "".join(
        f'<bpmn:lane id="l{lane}">'
        + "".join(f"<bpmn:flowNodeRef>n{n}</bpmn:flowNodeRef>" for n in range(size) if n % lanes == lane)
        + "</bpmn:lane>"
        for lane in range(lanes)
    )
    return bpmn_file(
        (f'<bpmn:laneSet id="ls">{sets}</bpmn:laneSet>' if lanes > 1 else "") + nodes + "".join(hung) + flows
    )


def chain(size: int) -> bytes:
    ids = [f"t{number}" for number in range(size)]
    return bpmn_file('<bpmn:startEvent id="s"/>' + "".join(f'<bpmn:task id="{i}"/>' for i in ids) + line("s", *ids))


def ladder(size: int) -> bytes:
    """Exclusive and parallel gateways in a row, each with two flows to the next: paths double at every step."""
    tags = [("exclusiveGateway", "parallelGateway")[number % 2] for number in range(size)]
    nodes = "".join(f'<bpmn:{tag} id="g{number}"/>' for number, tag in enumerate(tags))
    flows = "".join(
        flow(f"g{number}", f"g{number + 1}", None if number % 2 else f"=c{side}", f"f{number}_{side}")
        for number in range(size - 1)
        for side in (0, 1)
    )
    return bpmn_file('<bpmn:startEvent id="s"/>' + nodes + line("s", "g0") + flows)


def comb(size: int) -> bytes:
    """One gateway with flows to and from every task."""
    tasks = "".join(f'<bpmn:task id="t{number}"/>' for number in range(size))
    flows = "".join(line("a", f"t{number}", "j") for number in range(size))
    both = '<bpmn:parallelGateway id="a"/><bpmn:parallelGateway id="j"/>'
    return bpmn_file('<bpmn:startEvent id="s"/>' + both + tasks + line("s", "a") + flows)


def calls_of(work: Callable[[], object]) -> int:
    """Count the calls of a piece of work: a measure that no other load of the machine changes."""
    count = 0

    def note(_frame: object, event: str, _argument: object) -> None:
        nonlocal count
        count += event in ("call", "c_call")

    before = sys.getprofile()
    sys.setprofile(note)
    try:
        work()
    finally:
        sys.setprofile(before)
    return count
