"""FEEL expressions in other engines' diagrams: following validation advice fixes a file without side effects."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.engine import Rehearsal
from saanphaen.engine.bpmn.vocabulary import SAANPHAEN
from saanphaen.engine.validation import validate
from tests.support.engine.element_samples import CAMUNDA, ENDS, FLOWABLE, ZEEBE, process_file
from tests.support.engine.other_engine_diagrams import chain


def rules(data: bytes, severity: str = "error") -> set[str]:
    return {one.rule for one in validate({"a.bpmn": data}).problems if one.severity == severity}


@pytest.mark.parametrize(("space", "prefix"), [(CAMUNDA, "camunda"), (FLOWABLE, "flowable")])
def test_feel_is_evaluated_wherever_another_engine_takes_a_value(space: str, prefix: str) -> None:
    inside = f"""{ENDS}<dataObject id="d" name="base"><extensionElements><X:value>= 1 + 1</X:value></extensionElements></dataObject>
      <serviceTask id="v" X:expression="= base * 2" X:resultVariable="four"/>
      <scriptTask id="g" scriptFormat="groovy" X:resultVariable="five"><script>= four + 1</script></scriptTask>
      <userTask id="t" name='= "Ask " + who' X:assignee="= who" X:candidateGroups="= [who + who]" X:priority="= five"
       X:dueDate='= now() + duration("P7D")'><extensionElements><X:inputOutput>
       <X:inputParameter name="line">== a ==</X:inputParameter>
       <X:inputParameter name="all"><X:list><X:value>= five</X:value></X:list></X:inputParameter></X:inputOutput></extensionElements>
       <multiInstanceLoopCharacteristics X:collection='= ["ann"]' X:elementVariable="who"/></userTask>
      <exclusiveGateway id="x" default="x-e"/>{chain("s", "v", "g", "x", "e")}{chain("t", "e")}
      <sequenceFlow id="f" sourceRef="x" targetRef="t"><conditionExpression language="groovy">= five = 5</conditionExpression></sequenceFlow>"""

    play = Rehearsal({"a.bpmn": process_file(inside.replace("X:", f"{prefix}:"), space)}).start()

    task = play.engine.task(play.tasks[0].id)
    assert (task.name, task.assignee, list(task.candidate_groups), task.priority) == ("Ask ann", "ann", ["annann"], 5)
    assert task.due_at == task.created_at + dt.timedelta(days=7)
    assert (task.variables["line"], task.variables["all"]) == ("== a ==", [5])


def test_what_begins_as_feel_and_is_none_is_refused() -> None:
    task = '<userTask id="t" camunda:assignee="= (who"/>'
    assert rules(process_file(ENDS + task + chain("s", "t", "e"), CAMUNDA)) == {"feel_syntax"}


@pytest.mark.parametrize(("spaces", "condition"), [(f"{CAMUNDA} {ZEEBE}", "n == 1"), (ZEEBE, "= n = 1")])
def test_a_setting_of_ours_changes_nothing_of_how_the_rest_is_read(spaces: str, condition: str) -> None:
    inside = f"""{ENDS}<userTask id="t" name="Read ${{title}}"/><exclusiveGateway id="x" default="x-e"/>
      <serviceTask id="w"><extensionElements><zeebe:taskDefinition type="mail"/></extensionElements></serviceTask>
      <sequenceFlow id="f" sourceRef="x" targetRef="t"><conditionExpression>{condition}</conditionExpression></sequenceFlow>"""
    data = process_file(inside + chain("s", "x", "e") + chain("t", "w", "e"), spaces)

    play = Rehearsal({"a.bpmn": data}).start({"title": "ก", "n": 1})

    assert [task.name for task in play.tasks] == ["Read ก"]


@pytest.mark.parametrize(
    ("due", "timer", "said", "warns"),
    [
        ("2027-03-29", "2027-03-29", "", True),
        ("2027-03-29T17:00:00Z", '= date("2027-03-29")', "", True),
        ("${deadline}", "= deadline", "", True),
        ("2027-03-29", "2027-03-30", "", False),
        ("2027-03-29T17:00:00Z", "2027-03-29T17:00:00Z", "", False),
        ("${deadline}", "${deadline}", 'xmlns:o="OURS" o:at="due"', False),
    ],
)
def test_a_timer_on_the_day_of_the_due_date_is_told(due: str, timer: str, said: str, warns: bool) -> None:
    inside = f"""{ENDS}<userTask id="t" flowable:dueDate="{due}"/><boundaryEvent id="b" attachedToRef="t" {said}>
      <timerEventDefinition><timeDate>{timer}</timeDate></timerEventDefinition></boundaryEvent>"""
    data = process_file(inside.replace("OURS", SAANPHAEN) + chain("s", "t", "e") + chain("b", "e"), FLOWABLE)

    assert (rules(data), "timer_before_due" in rules(data, "warning")) == (set(), warns)
    if said:
        play = Rehearsal({"a.bpmn": data}).start({"deadline": "2037-03-29"})
        assert play.until(dt.datetime(2037, 3, 29, 23, 59, tzinfo=dt.UTC)).state == "active"
        assert "b" in play.forward(minutes=1).visited
