"""A layout shows everything once, nothing on top of another, boundary events at their hosts, and flows around shapes."""

from __future__ import annotations

from functools import partial
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from lxml import etree

from saanphaen.engine import ProcessEngine
from saanphaen.engine.bpmn.layout import with_layout
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.validation import validate
from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.support.engine.layout_checks import DI, SHIPPED, check, drawn, graph
from tests.support.environment.reference_data import files_or_skip

MODELS = files_or_skip("conformance/miwg/*.bpmn")


def undrawn(path: Path) -> bytes:
    root = etree.fromstring(path.read_bytes())
    for diagram in root.findall(f"{DI}BPMNDiagram"):
        root.remove(diagram)
    return etree.tostring(root)


@pytest.mark.parametrize("path", SHIPPED + MODELS, ids=lambda path: path.stem)
def test_real_diagrams_without_their_drawing_are_laid_out(path: Path):
    data = undrawn(path)

    check(data)

    shapes, edges = drawn(data)
    original = etree.fromstring(path.read_bytes())
    named = {shape.get("bpmnElement") for shape in original.iter(f"{DI}BPMNShape")}
    named -= {element.get("id") for element in original.iter("{*}group")}  # whose extent is their drawing
    assert named <= set(shapes)
    flows = {xml.get("id") for tag in ("sequenceFlow", "messageFlow") for xml in original.iter(f"{{*}}{tag}")}
    assert flows <= set(edges)


@settings(max_examples=60, deadline=None)
@given(
    st.integers(1, 14),
    st.lists(st.tuples(st.integers(0, 30), st.integers(0, 30)), max_size=25),
    st.lists(st.integers(0, 30), max_size=4),
    st.integers(1, 3),
)
def test_any_graph_is_laid_out_without_overlaps_and_crossed_shapes(size, pairs, hosts, lanes):
    check(graph(size, pairs, hosts, lanes))


def test_nested_scopes_hold_what_is_in_them():
    inside = ""
    for depth in range(20):
        inner = f'<bpmn:startEvent id="s{depth}"/><bpmn:task id="t{depth}"/>{line(f"s{depth}", f"t{depth}")}'
        inside = inner + (f'<bpmn:subProcess id="g{depth}">{inside}</bpmn:subProcess>' if inside else "")

    check(bpmn_file(inside))


def test_nothing_but_a_diagram_at_the_end_is_added_and_drawn_files_stay_as_they_are():
    data = (
        b"<!-- kept -->\n"
        + bpmn_file('<bpmn:startEvent id="s"/><bpmn:endEvent id="t"/>' + line("s", "t")).partition(b"\n")[2]
    )
    out = with_layout(data)

    assert out.startswith(data.removesuffix(b"</bpmn:definitions>"))
    assert out.endswith(b"</bpmn:definitions>")
    assert with_layout(out) == out
    assert validate({"a.bpmn": out}).problems == ()
    assert read(out, "a.bpmn").has_diagram


def test_an_empty_process_has_an_empty_diagram_on_which_one_can_begin():
    empty = b"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"><process id="p" /></definitions>"""

    out = with_layout(empty)

    assert [plane.get("bpmnElement") for plane in etree.fromstring(out).iter(f"{DI}BPMNPlane")] == ["p"]
    assert with_layout(out) == out


def test_the_process_with_steps_is_drawn_on_although_an_empty_one_comes_first():
    inside = '<process id="empty"/><process id="p" isExecutable="true"><startEvent id="s"/></process>'
    out = with_layout(
        f'<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL">{inside}</definitions>'.encode()
    )

    assert [plane.get("bpmnElement") for plane in etree.fromstring(out).iter(f"{DI}BPMNPlane")] == ["p"]


def test_flows_without_an_id_get_the_one_that_the_engine_gives_them():
    data = bpmn_file('<bpmn:startEvent id="s"/><bpmn:task id="t"/><bpmn:sequenceFlow sourceRef="s" targetRef="t"/>')

    shapes, edges = drawn(data)

    assert set(edges) == {"flow_s_t"}
    assert set(shapes) == {"s", "t"}
    assert b'<bpmn:sequenceFlow sourceRef="s" targetRef="t" id="flow_s_t"/>' in with_layout(data)


def test_other_encodings_come_out_as_utf_8():
    data = bpmn_file('<bpmn:task id="t" name="ร่างแผน"/>').decode().replace("UTF-8", "UTF-16").encode("utf-16")

    out = with_layout(data)

    assert "ร่างแผน".encode() in out
    assert "t" in drawn(data)[0]


def test_a_large_diagram_is_laid_out_at_a_cost_that_grows_with_its_size():
    from tests.support.engine.layout_checks import calls_of, chain, comb, ladder

    for shape in (chain, comb, ladder):
        small, large = (calls_of(partial(with_layout, shape(size))) for size in (200, 400))
        assert large < 2.3 * small


@pytest.mark.parametrize(("encoding", "codec"), [("UTF-16", "utf-16"), ("windows-874", "cp874")])
def test_people_see_a_drawn_file_whatever_character_set_it_came_in(encoding: str, codec: str):
    inside = '<bpmn:startEvent id="s"/><bpmn:userTask id="t" name="ตรวจ"/>' + line("s", "t")
    drawn = with_layout(bpmn_file(inside)).decode().replace("UTF-8", encoding).encode(codec)
    engine = ProcessEngine.open()
    deployed = engine.deploy({"a.bpmn": drawn}).definitions[0]

    with engine.reading() as read_only:
        shown = read_only.deployments.drawing(deployed.id)
        kept = read_only.deployments.xml(deployed.id)
    engine.close()

    assert 'name="ตรวจ"' in shown.decode("utf-8")
    assert b'encoding="UTF-8"' in shown
    assert kept == drawn
