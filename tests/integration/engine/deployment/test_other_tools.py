"""Diagrams from other engines keep their semantics for names, data, loops, decisions and events."""

from __future__ import annotations

import json

import pytest

from saanphaen.engine import DeploymentRejected, Rehearsal
from tests.support.engine.element_samples import CAMUNDA, ENDS, FLOWABLE, ZEEBE, process_file
from tests.support.engine.other_engine_diagrams import chain

SPIFFWORKFLOW = 'xmlns:spiffworkflow="http://spiffworkflow.org/bpmn/schema/1.0/core"'
DISHES = """<definitions xmlns="https://www.omg.org/spec/DMN/20191111/MODEL/" id="d" name="d" namespace="x">
  <decision id="dish" name="dish"><decisionTable hitPolicy="{policy}"><input><inputExpression><text>guests</text></inputExpression>
  </input><output name="main"/><rule><inputEntry><text>&lt; 5</text></inputEntry><outputEntry><text>"fish"</text></outputEntry></rule>
  <rule><inputEntry><text>{second}</text></inputEntry><outputEntry><text>"rice"</text></outputEntry></rule></decisionTable></decision>
  </definitions>"""


def dishes(*, several: bool) -> bytes:
    return DISHES.format(policy="COLLECT" if several else "UNIQUE", second="-" if several else ">= 5").encode()


def test_camunda_7_names_tasks_by_expressions_and_loops_by_the_names_of_variables():
    loop = "<loopDataInputRef>people</loopDataInputRef><inputDataItem name='who'/>"
    task = f"""<userTask id="ask" name="Ask ${{who}}, ${{count}} in all" camunda:assignee="${{who}}">
      <multiInstanceLoopCharacteristics>{loop}</multiInstanceLoopCharacteristics></userTask>"""

    play = Rehearsal({"a.bpmn": process_file(ENDS + task + chain("s", "ask", "e"), CAMUNDA)})
    play.start({"people": ["ann", "bo"], "count": 2})

    assert {(task.name, task.assignee) for task in play.tasks} == {
        ("Ask ann, 2 in all", "ann"),
        ("Ask bo, 2 in all", "bo"),
    }


def test_a_filter_that_names_what_the_condition_reads_is_the_engines_own_way():
    watch = """<userTask id="wait"/><boundaryEvent id="seen" attachedToRef="wait"><conditionalEventDefinition
      camunda:variableName="ready" camunda:variableEvents="create, update"><condition>${ready == 'yes'}</condition>
      </conditionalEventDefinition></boundaryEvent>"""

    play = Rehearsal(
        {"a.bpmn": process_file(ENDS + watch + chain("s", "wait", "e") + chain("seen", "e"), CAMUNDA)}
    ).start()
    play.engine.set_variables(play.run.id, {"ready": "yes"}, actor="admin")

    assert play.visited == ["s", "wait", "seen", "e"]


@pytest.mark.parametrize(
    ("said", "several", "result"),
    [
        ("", False, [{"main": "fish"}]),
        ("resultList", True, [{"main": "fish"}, {"main": "rice"}]),
        ("singleResult", False, {"main": "fish"}),
        ("collectEntries", True, ["fish", "rice"]),
        ("singleEntry", False, "fish"),
        ("singleEntry", True, None),
    ],
)
def test_camunda_7_takes_results_of_decisions_in_four_shapes(said: str, several: bool, result: object):
    shape = f'camunda:mapDecisionResult="{said}"' if said else ""
    task = f'<businessRuleTask id="cook" camunda:decisionRef="dish" camunda:resultVariable="menu" {shape}/>'
    files = {"a.bpmn": process_file(ENDS + task + chain("s", "cook", "e"), CAMUNDA), "d.dmn": dishes(several=several)}

    play = Rehearsal(files).start({"guests": 3})

    assert play.variables.get("menu") == result
    assert play.waiting == ([] if result else ["cook"]), "several rows are no single entry: an incident"


def test_flowable_fills_data_objects_counts_items_and_collects_variables():
    def holding(name: str, kind: str, value: str) -> str:
        setting = f"<extensionElements><flowable:value>{value}</flowable:value></extensionElements>"
        return f'<dataObject id="{name}" name="{name}" itemSubjectRef="xsd:{kind}">{setting}</dataObject>'

    inside = f"""<subProcess id="part">{holding("inner", "boolean", "true")}<startEvent id="ps"/><endEvent id="pe"/>
      <userTask id="rate" name="${{item}} ${{place}} ${{inner}}"><multiInstanceLoopCharacteristics
       flowable:collection="items" flowable:elementVariable="item" flowable:elementIndexVariable="place"><extensionElements>
       <flowable:variableAggregation target="marks"><variable source="mark" target="of"/></flowable:variableAggregation>
      </extensionElements></multiInstanceLoopCharacteristics></userTask>{chain("ps", "rate", "pe")}</subProcess>"""
    data = holding("greeting", "string", "7") + holding("limit", "int", "7") + holding("given", "int", "1")

    play = Rehearsal({"a.bpmn": process_file(data + ENDS + inside + chain("s", "part", "e"), FLOWABLE)})
    play.start({"items": ["a", "b"], "given": 2})
    assert {task.name for task in play.tasks} == {"a 0 true", "b 1 true"}
    play.complete("rate", {"mark": 4}).complete("rate", {"mark": 5})

    assert play.variables["marks"] == [{"of": 4}, {"of": 5}]
    assert [play.variables[name] for name in ("greeting", "limit", "given")] == ["7", 7, 2]


def test_the_java_engines_take_an_error_that_nobody_declares_by_its_reference():
    inside = """<subProcess id="part"><startEvent id="ps"/><endEvent id="pe"><errorEventDefinition errorRef="late"/></endEvent>
      <sequenceFlow id="f" sourceRef="ps" targetRef="pe"/></subProcess><boundaryEvent id="caught" attachedToRef="part">
      <errorEventDefinition errorRef="late"/></boundaryEvent>"""

    play = Rehearsal({"a.bpmn": process_file(ENDS + inside + chain("s", "part", "e") + chain("caught", "e"), FLOWABLE)})

    assert play.start().visited == ["s", "part", "ps", "pe", "caught", "e"]


def test_spiffworkflow_loops_over_variables_and_puts_outputs_of_decisions_into_them():
    inside = """<task id="each"><multiInstanceLoopCharacteristics isSequential="true"><loopDataInputRef>items</loopDataInputRef>
      <loopDataOutputRef>copies</loopDataOutputRef><inputDataItem id="item" name="item"/><outputDataItem id="item2" name="item"/>
      </multiInstanceLoopCharacteristics></task><businessRuleTask id="cook"><extensionElements>
      <spiffworkflow:calledDecisionId>dish</spiffworkflow:calledDecisionId></extensionElements></businessRuleTask>"""
    files = {"a.bpmn": process_file(ENDS + inside + chain("s", "each", "cook", "e"), SPIFFWORKFLOW)}

    one = Rehearsal(files | {"d.dmn": dishes(several=False)}).start({"guests": 9, "items": [1, 2]})
    all_that_match = Rehearsal(files | {"d.dmn": dishes(several=True)}).start({"guests": 3, "items": []})

    assert (one.variables["main"], one.variables["copies"]) == ("rice", [1, 2])
    assert all_that_match.variables["main"] == ["fish", "rice"]


def test_conditions_in_the_standards_own_language_read_data_by_its_functions():
    inside = """<dataObject id="ok" name="ok"/><exclusiveGateway id="g" default="no"/><endEvent id="e2"/>
      <sequenceFlow id="yes" sourceRef="g" targetRef="e2"><conditionExpression language="http://www.w3.org/1999/XPath">
      not(b:getDataObject('ok')) and getDataObject("kind") = 'new'</conditionExpression></sequenceFlow>
      <sequenceFlow id="no" sourceRef="g" targetRef="e"/>"""

    play = Rehearsal({"a.bpmn": process_file(ENDS + inside + chain("s", "g"), "")})

    assert play.start({"ok": False, "kind": "new"}).visited[-1] == "e2"


def fields(play: Rehearsal) -> list[dict[str, object]]:
    (task,) = play.tasks
    with play.engine.reading() as read:
        return json.loads(read.deployments.form(task.definition_id, task.form_id or ""))["components"]


def test_forms_inside_a_diagram_are_forms_of_the_bundle():
    camunda_7 = """<userTask id="t"><extensionElements><camunda:formData>
      <camunda:formField id="sum" label="Sum" type="long" defaultValue="10"><camunda:validation>
       <camunda:constraint name="min" config="1"/><camunda:constraint name="required"/></camunda:validation></camunda:formField>
      <camunda:formField id="kind" type="enum" defaultValue="${usual}"><camunda:value id="a" name="A"/></camunda:formField>
      </camunda:formData></extensionElements></userTask>"""
    flowable = """<userTask id="t"><extensionElements>
      <flowable:formProperty id="days" name="Days" type="long" variable="number" required="true" writable="false"/>
      <flowable:formProperty id="from" type="date" datePattern="dd-MM-yyyy"/></extensionElements></userTask>"""
    form = '{"id": "any", "components": [{"type": "textfield", "key": "why"}]}'
    camunda_8 = f"""<extensionElements><zeebe:userTaskForm id="form_1">{form}</zeebe:userTaskForm></extensionElements>
      <userTask id="t"><extensionElements><zeebe:formDefinition formKey="camunda-forms:bpmn:form_1"/></extensionElements></userTask>"""

    def shown(inside: str, namespaces: str) -> list[dict[str, object]]:
        return fields(Rehearsal({"a.bpmn": process_file(inside + ENDS + chain("s", "t", "e"), namespaces)}).start())

    assert shown(camunda_7, CAMUNDA) == [
        {"type": "number", "decimalDigits": 0, "key": "sum", "label": "Sum", "defaultValue": 10}
        | {"validate": {"min": 1, "required": True}},
        {"type": "select", "key": "kind", "label": "kind", "values": [{"value": "a", "label": "A"}]}
        | {"saanphaen": {"source": "=usual"}},
    ]
    assert shown(flowable, FLOWABLE) == [
        {"type": "number", "decimalDigits": 0, "key": "number", "label": "Days", "disabled": True}
        | {"validate": {"required": True}},
        {"type": "datetime", "subtype": "date", "key": "from", "label": "from", "dateLabel": "from"},
    ]
    assert shown(camunda_8, ZEEBE) == [{"type": "textfield", "key": "why"}]


@pytest.mark.parametrize(
    "said",
    [
        'type="money"',
        'type="date" defaultValue="1.1."',
        'type="string" defaultValue="${users.first()}"',
        'type="long" hidden="true"',
    ],
)
def test_a_field_that_forms_do_not_have_is_refused(said: str):
    field = f'<camunda:formData><camunda:formField id="a" {said}/></camunda:formData>'
    task = f'<userTask id="t"><extensionElements>{field}</extensionElements></userTask>'

    with pytest.raises(DeploymentRejected) as refused:
        Rehearsal({"a.bpmn": process_file(task + ENDS + chain("s", "t", "e"), CAMUNDA)})

    assert [(problem.element_id, problem.rule) for problem in refused.value.problems] == [("t", "embedded_form")]


def test_what_a_task_of_camunda_7_is_completed_with_is_kept_beside_its_output_parameters():
    parameters = """<camunda:inputOutput><camunda:inputParameter name="own">1</camunda:inputParameter>
      <camunda:outputParameter name="made">${own}${said}</camunda:outputParameter></camunda:inputOutput>"""
    task = f'<userTask id="t"><extensionElements>{parameters}</extensionElements></userTask>'

    play = Rehearsal({"a.bpmn": process_file(task + ENDS + chain("s", "t", "e"), CAMUNDA)}).start()

    assert play.complete("t", {"said": "yes", "own": "2"}).variables == {"said": "yes", "made": "2yes"}
