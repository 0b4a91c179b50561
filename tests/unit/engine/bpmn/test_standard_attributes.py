"""Assignees, jobs and scripts are read from standard BPMN elements, without vendor extensions."""

from __future__ import annotations

import pytest

from saanphaen.engine import ProcessEngine, Rehearsal
from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.support.engine.other_engine_diagrams import chain, definitions
from tests.unit.engine.bpmn.reading import elements, literal, told

PEOPLE = """<bpmn:userTask id="task"><bpmn:extensionElements>
  <zeebe:assignmentDefinition candidateUsers="kermit"/></bpmn:extensionElements>
  <bpmn:humanPerformer><bpmn:resourceRef>who</bpmn:resourceRef></bpmn:humanPerformer>
  <bpmn:potentialOwner><bpmn:resourceRef>head</bpmn:resourceRef></bpmn:potentialOwner>
  <bpmn:potentialOwner><bpmn:resourceAssignmentExpression>
    <bpmn:formalExpression>user(gonzo), accountancy</bpmn:formalExpression>
  </bpmn:resourceAssignmentExpression></bpmn:potentialOwner></bpmn:userTask>"""


def test_people_and_work_are_read_from_the_standards_own_elements():
    roots = '<bpmn:resource id="who" name="fozzie"/><bpmn:resource id="head" name="Head (HR)"/>'
    inside = '<bpmn:startEvent id="s"/><bpmn:serviceTask id="work" implementation="tagImage"/>' + PEOPLE
    data = bpmn_file(inside + line("s", "work", "task"), roots=roots)

    _, found = elements(data)

    task = found["task"].user_task
    assert task.assignee == literal("fozzie")
    assert task.candidate_users == literal("kermit,gonzo")
    assert task.candidate_groups == literal("Head (HR),accountancy")
    assert found["work"].work.type == literal("tagImage")
    assert told(data, "error") == set()


def test_an_implementation_that_is_a_technology_or_code_is_no_work():
    for name, rule in (
        ("##WebService", "work_missing"),
        ("webService", "work_missing"),
        ("${bean.act}", "not_executed"),
    ):
        inside = f'<bpmn:startEvent id="s"/><bpmn:serviceTask id="work" implementation="{name}"/>' + line("s", "work")

        assert ("work", rule) in told(bpmn_file(inside), "error")


@pytest.mark.parametrize("language", ["feel", "text/feel", "https://www.omg.org/spec/DMN/20191111/FEEL/"])
def test_the_standards_own_script_in_feel_makes_variables(language: str):
    task = f'<bpmn:scriptTask id="work" scriptFormat="{language}"><bpmn:script>{{}}</bpmn:script></bpmn:scriptTask>'
    inside = f'<bpmn:startEvent id="s"/>{task}<bpmn:userTask id="after"/>' + line("s", "work", "after")

    def run(script: str) -> tuple[dict[str, object], list[str]]:
        engine = ProcessEngine.open()
        engine.deploy({"a.bpmn": bpmn_file(inside.replace("{}", script))})
        started = engine.start("p", {"a": 1})
        found = engine.variables(started.id), [incident.code for incident in engine.incidents()]
        engine.close()
        return found

    assert run("{total: a + 1, late: total > 1}") == ({"a": 1, "total": 2, "late": True}, [])
    assert run("a + 1") == ({"a": 1}, ["expression_error"])


def test_people_in_another_language_are_refused():
    role = """<bpmn:potentialOwner><bpmn:resourceAssignmentExpression>
      <bpmn:formalExpression language="python">staff()</bpmn:formalExpression></bpmn:resourceAssignmentExpression></bpmn:potentialOwner>"""
    inside = f'<bpmn:startEvent id="s"/><bpmn:userTask id="u">{role}</bpmn:userTask><bpmn:endEvent id="e"/>'

    assert told(bpmn_file(inside + line("s", "u", "e")), "error") == {("u", "resource_role")}


UNMARKED = [  # of a file that names no language, and for no engine
    ("", "n = 1", "yes"),
    ("", "n &gt; 1 or late", "no"),
    ("", "n == 1 &amp;&amp; !late", "yes"),
    ("", "city = 'Nan' and not(late)", "yes"),
    ("", 'city = "a==b"', "no"),
    ("http://www.w3.org/1999/XPath", "city = 'Nan'", "yes"),
]


@pytest.mark.parametrize(("language", "condition", "way"), UNMARKED)
def test_a_condition_without_any_mark_is_read_and_told(language: str, condition: str, way: str):
    named = f' language="{language}"' if language else ""
    inside = (
        '<process id="p" isExecutable="true"><startEvent id="s"/><exclusiveGateway id="x" default="else"/>'
        '<userTask id="yes"/><userTask id="no"/><sequenceFlow id="if" sourceRef="x" targetRef="yes">'
        f"<conditionExpression{named}>{condition}</conditionExpression></sequenceFlow>"
        '<sequenceFlow id="else" sourceRef="x" targetRef="no"/>' + chain("s", "x") + "</process>"
    )
    data = definitions("", inside)

    play = Rehearsal({"a.bpmn": data}).start({"n": 1, "late": False, "city": "Nan"})

    assert play.waiting == [way]
    assert ("if", "expression_translated") in told(data, "warning")


def test_a_call_names_a_process_or_a_global_script_by_a_qualified_name():
    inside = (
        '<process id="p" isExecutable="true"><startEvent id="s"/><callActivity id="c" calledElement="own:double"/>'
        '<userTask id="after"/>' + chain("s", "c", "after") + "</process>"
        '<globalScriptTask id="double" scriptLanguage="feel"><script>{n: n * 2}</script></globalScriptTask>'
    )

    play = Rehearsal({"a.bpmn": definitions('xmlns:own="t"', inside)}).start({"n": 2})

    assert (play.waiting, play.variables) == (["after"], {"n": 4})


@pytest.mark.parametrize("time", ["wait", "plan.wait", 'duration("PT1H")', '"PT1H"', "'PT1H'", "PT1H"])
def test_a_time_without_any_mark_may_be_worked_out(time: str):
    inside = (
        '<process id="p" isExecutable="true"><startEvent id="s"/><intermediateCatchEvent id="c"><timerEventDefinition>'
        f"<timeDuration>{time}</timeDuration></timerEventDefinition></intermediateCatchEvent>"
        '<userTask id="after"/>' + chain("s", "c", "after") + "</process>"
    )
    play = Rehearsal({"a.bpmn": definitions("", inside)}).start({"wait": "PT1H", "plan": {"wait": "PT1H"}})

    assert play.forward(minutes=59).tasks == []
    assert [task.element_id for task in play.forward(minutes=1).tasks] == ["after"]


def test_data_without_any_mark_are_worked_out_unless_they_are_words():
    written = {"a": "5", "b": "total + 1", "c": "'Nan'", "d": "HR,PM", "e": "total"}
    moved = "".join(
        f"<dataInputAssociation><targetRef>{name}</targetRef><assignment><from>{text}</from><to>{name}</to></assignment>"
        "</dataInputAssociation>"
        for name, text in written.items()
    )
    inputs = "".join(f'<dataInput id="{name}" name="{name}"/>' for name in written)
    inside = (
        '<process id="p" isExecutable="true"><startEvent id="s"/><userTask id="u"><ioSpecification>'
        f"{inputs}<inputSet/><outputSet/></ioSpecification>{moved}</userTask>" + chain("s", "u") + "</process>"
    )

    play = Rehearsal({"a.bpmn": definitions("", inside)}).start({"total": 7})

    assert play.engine.task(play.tasks[0].id).variables == {
        "a": 5,
        "b": 8,
        "c": "Nan",
        "d": "HR,PM",
        "e": 7,
        "total": 7,
    }
