"""Each setting of other BPMN engines is either converted or rejected."""

from __future__ import annotations

import pytest

from saanphaen.engine import Rehearsal
from saanphaen.engine.bpmn.model import Element, Expression, Mapping_
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.validation import Known, validate
from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.support.engine.other_engine_diagrams import chain, definitions

ACTIVITI = 'xmlns:a="http://activiti.org/bpmn"'
FLOWABLE = 'xmlns:f="http://flowable.org/bpmn" xmlns:design="http://flowable.org/design" design:palette="p"'
JBPM = 'xmlns:tns="http://www.jboss.org/drools"'


def between(middle: str, head: str = "") -> bytes:
    """Return a file with one element, `x`, between start and end."""
    return bpmn_file(f'<bpmn:startEvent id="s"/>{middle}<bpmn:endEvent id="e"/>{line("s", "x", "e")}', head=head)


def element(data: bytes) -> Element:
    (process,) = read(data, "a.bpmn").processes
    return process.elements["x"]


def refused(data: bytes) -> list[tuple[str | None, str, str]]:
    problems = validate({"a.bpmn": data}, known=Known(decisions=frozenset({"intro"}))).problems
    return [(p.element_id, p.rule, p.facts.get("value", "")) for p in problems if p.severity == "error"]


def test_an_event_of_activiti_gives_a_message_its_key():
    caught = """<bpmn:intermediateCatchEvent id="x"><bpmn:messageEventDefinition messageRef="m" a:correlationKey="${order}"/>
      </bpmn:intermediateCatchEvent>"""
    data = bpmn_file(
        f'<bpmn:startEvent id="s"/>{caught}<bpmn:endEvent id="e"/>{line("s", "x", "e")}',
        head=ACTIVITI,
        roots='<bpmn:message id="m" name="paid"/>',
    )

    (event,) = element(data).events
    assert (event.message.name.text, event.message.correlation_key.text) == ("paid", "order")
    assert refused(data) == []


def test_a_connector_with_spaces_in_its_name_is_the_work():
    data = between('<bpmn:serviceTask id="x" implementation="Mail Connector.SEND"/>', ACTIVITI)

    assert element(data).work.type.text == "Mail Connector.SEND"
    assert refused(data) == []


def test_a_decision_task_of_flowable_calls_the_decision():
    task = """<bpmn:serviceTask id="x" f:type="dmn"><bpmn:extensionElements>{}<f:field name="decisionTableReferenceKey">
      <f:string>intro</f:string></f:field></bpmn:extensionElements></bpmn:serviceTask>"""
    data = between(task.format(""), FLOWABLE)
    strict = between(task.format('<f:field name="decisionTaskThrowErrorOnNoHits" stringValue="true"/>'), FLOWABLE)

    found = element(data)
    assert (found.kind, found.decision.decision_id.text, found.decision.result_as) == (
        "businessRuleTask",
        "intro",
        "variables",
    )
    assert refused(data) == []
    assert refused(strict) == [("x", "foreign_code", "dmn")]


def test_empty_scripts_that_jbpm_writes_say_nothing():
    scripts = "".join(
        f"<bpmn:extensionElements><tns:{when}-script tns:scriptFormat=''><tns:script>{{}}</tns:script></tns:{when}-script>"
        "</bpmn:extensionElements>"
        for when in ("onEntry", "onExit")
    )
    task = f'<bpmn:userTask id="x">{scripts}</bpmn:userTask>'

    assert refused(between(task.format("", " "), JBPM)) == []
    assert refused(between(task.format("", "go();"), JBPM)) == [("x", "foreign_script", "go();")]


def test_a_condition_in_a_rule_language_of_jbpm_is_refused_by_that_language():
    condition = '<bpmn:condition tns:language="drools">Person(name == "a")</bpmn:condition>'
    event = f"<bpmn:conditionalEventDefinition>{condition}</bpmn:conditionalEventDefinition>"
    data = between(f'<bpmn:intermediateCatchEvent id="x">{event}</bpmn:intermediateCatchEvent>', JBPM)

    assert [(element_id, rule) for element_id, rule, _ in refused(data)] == [("x", "foreign_language")]


def test_an_input_of_camunda_8_without_a_source_is_null():
    mapping = (
        '<bpmn:extensionElements><zeebe:ioMapping><zeebe:input target="a"/></zeebe:ioMapping></bpmn:extensionElements>'
    )
    data = between(f'<bpmn:userTask id="x">{mapping}</bpmn:userTask>')

    assert element(data).inputs == (Mapping_(Expression("null", is_feel=True), "a"),)
    assert refused(data) == []


def test_a_loop_over_data_that_is_not_in_the_file_is_refused_by_that_name():
    loop = """<bpmn:multiInstanceLoopCharacteristics><bpmn:loopDataInputRef>rows</bpmn:loopDataInputRef>
      <bpmn:inputDataItem id="row"/></bpmn:multiInstanceLoopCharacteristics>"""
    problems = validate({"a.bpmn": between(f'<bpmn:task id="x">{loop}</bpmn:task>')}).problems

    assert [(p.element_id, p.rule, p.facts["reference"]) for p in problems] == [("x", "dangling_reference", "rows")]


def test_what_the_modeler_of_flowable_writes_everywhere_says_nothing():
    inner = f'<bpmn:startEvent id="is" f:initiator="initiator"/><bpmn:endEvent id="ie"/>{line("is", "ie")}'
    data = between(f'<bpmn:subProcess id="x">{inner}</bpmn:subProcess>', FLOWABLE).replace(
        b'<bpmn:startEvent id="s"/>',
        b"""<bpmn:extensionElements><f:historyLevel>audit</f:historyLevel><design:stencilid>a</design:stencilid>
        </bpmn:extensionElements><bpmn:startEvent id="s" f:initiator="initiator"/>""",
    )

    assert refused(data) == []


def test_the_colours_that_bizagi_writes_at_every_shape_refuse_nothing_and_are_told_once():
    colour = """<bpmn:extensionElements><b:BizagiExtensions xmlns:b="http://www.bizagi.com/bpmn20"><b:BizagiProperties>
      <b:BizagiProperty name="bgColor" value="#ECEFFF"/></b:BizagiProperties></b:BizagiExtensions></bpmn:extensionElements>"""
    data = between(f'<bpmn:task id="x">{colour}</bpmn:task><bpmn:task id="y">{colour}</bpmn:task>')

    assert refused(data) == []
    assert [each.rule for each in validate({"a.bpmn": data}).problems].count("unknown_extension") == 1


@pytest.mark.parametrize("version", ["", "/1.0"])
def test_the_colours_of_the_omg_say_nothing_in_either_namespace(version: str):
    space = f"http://www.omg.org/spec/BPMN/non-normative/color{version}"
    data = between(f'<bpmn:task id="x" xmlns:color="{space}" color:background-color="#fafad2"/>')

    assert validate({"a.bpmn": data}).problems == ()


def test_flows_belong_to_the_pool_of_their_ends_wherever_they_are_written():
    """ADONIS writes those of all pools into the first, and keeps Signavio's colours without their namespace."""
    colour = '<extensionElements><signavioMetaData metaKey="bgcolor" metaValue="#ffffcc"/></extensionElements>'
    first = f'<startEvent id="a"/><userTask id="b">{colour}</userTask>{chain("a", "b")}{chain("c", "d")}'
    second = '<startEvent id="c"><outgoing>c-d</outgoing></startEvent><userTask id="d"/>'

    def file(more: str = "") -> dict[str, bytes]:
        processes = (("p", first + more), ("q", second))
        return {
            "a.bpmn": definitions(
                "", "".join(f'<process id="{key}" isExecutable="true">{inside}</process>' for key, inside in processes)
            )
        }

    assert not validate(file()).errors
    assert Rehearsal(file()).start({}, process_id="q").visited == ["c", "d"]
    crossing = validate(file(chain("b", "d"))).errors
    assert [(problem.rule, problem.element_id) for problem in crossing] == [("flow_between_pools", "b-d")]
