"""Validation of references within a BPMN file: message flows between pools, lanes and dangling IDs."""

from __future__ import annotations

import pytest

from saanphaen.engine.validation import validate
from tests.support.engine.bpmn_xml import bpmn_file, line

INSIDE = '<bpmn:startEvent id="s"/><bpmn:task id="t"/><bpmn:exclusiveGateway id="g"/><bpmn:endEvent id="e"/>'
POOLS = '<bpmn:participant id="one" processRef="p"/><bpmn:participant id="two"/>'


def told(collaboration: str = "", lanes: str = "") -> list[tuple[str, str, str | None]]:
    data = bpmn_file(
        lanes + INSIDE + line("s", "t", "g", "e"),
        roots=f'<bpmn:collaboration id="c">{POOLS}{collaboration}</bpmn:collaboration>',
    )
    problems = validate({"a.bpmn": data}).problems
    return [(p.rule, str(p.severity), p.element_id) for p in problems if p.rule != "gateway_idle"]


def message(source: str, target: str) -> str:
    return f'<bpmn:messageFlow id="m" sourceRef="{source}" targetRef="{target}"/>'


@pytest.mark.parametrize(("source", "target"), [("t", "two"), ("two", "s"), ("ns:t", "ns:two")])
def test_messages_go_between_pools(source: str, target: str):
    assert told(message(source, target)) == []


@pytest.mark.parametrize(
    ("source", "target", "rule"),
    [
        ("t", "s", "message_flow_inside"),
        ("one", "t", "message_flow_inside"),
        ("two", "g", "message_flow_end"),
        ("s", "two", "message_flow_end"),
        ("two", "e", "message_flow_end"),
        ("two", "nowhere", "dangling_reference"),
        ("", "t", "empty_reference"),
    ],
)
def test_message_flows_that_the_standard_does_not_know_are_told(source: str, target: str, rule: str):
    assert told(message(source, target)) == [(rule, "warning", "m")]  # a token does without them


def test_an_element_in_two_lanes_beside_each_other_is_told_and_in_an_inner_one_too_is_not():
    ref = "<bpmn:flowNodeRef>t</bpmn:flowNodeRef>"
    beside = (
        f'<bpmn:laneSet id="ls"><bpmn:lane id="a">{ref}</bpmn:lane><bpmn:lane id="b">{ref}</bpmn:lane></bpmn:laneSet>'
    )
    inner = f'<bpmn:childLaneSet id="cs"><bpmn:lane id="b">{ref}</bpmn:lane></bpmn:childLaneSet>'
    nested = f'<bpmn:laneSet id="ls"><bpmn:lane id="a">{ref}{inner}</bpmn:lane></bpmn:laneSet>'

    assert told(lanes=beside) == [("lane_twice", "warning", "b")]
    assert told(lanes=nested) == []


def test_the_host_of_a_boundary_event_may_stand_behind_the_prefix_of_a_namespace():
    reminder = "<bpmn:timerEventDefinition><bpmn:timeDuration>PT1H</bpmn:timeDuration></bpmn:timerEventDefinition>"
    data = bpmn_file(
        f'{INSIDE}<bpmn:boundaryEvent id="b" attachedToRef="ns:t">{reminder}</bpmn:boundaryEvent>'
        + line("s", "t", "g", "e")
        + line("b", "e")
    )
    found = validate({"a.bpmn": data})

    assert found.errors == ()
    assert found.definitions[0].processes[0].elements["b"].attached_to == "t"
