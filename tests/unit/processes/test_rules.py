"""Domain validation reports unknown roles, forms, fields, handlers and schedule steps with their element."""

from __future__ import annotations

import json

import pytest

from saanphaen.engine import Severity
from saanphaen.engine.bpmn.limits import Limits
from saanphaen.engine.bpmn.reader import read
from saanphaen.web.core.task_forms import FormSchemaError, parse_form
from saanphaen.workflows.processes.deploy_rules.validation import (
    check_buddhist_years,
    check_untyped_tasks,
    definition_rules,
)
from tests.support.engine.bpmn_xml import bpmn_file

DIAGRAM = """<?xml version="1.0" encoding="UTF-8"?>
<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"
  targetNamespace="t"><bpmn:process id="p" isExecutable="true"><bpmn:startEvent id="s" />
  <bpmn:userTask id="draft" name="ยกร่าง"><bpmn:extensionElements><zeebe:userTask />{uses}{groups}
    <zeebe:taskSchedule dueDate="=&quot;{due}&quot;" /></bpmn:extensionElements></bpmn:userTask>
  <bpmn:serviceTask id="keep"><bpmn:extensionElements><zeebe:taskDefinition type="{work}" /></bpmn:extensionElements>
  </bpmn:serviceTask>
  <bpmn:callActivity id="consult"><bpmn:extensionElements><zeebe:calledElement processId="consultation" />
    <zeebe:ioMapping><zeebe:input source="=&quot;{called}@&quot; + unit" target="convener" /></zeebe:ioMapping>
  </bpmn:extensionElements></bpmn:callActivity>
  <bpmn:sequenceFlow id="f1" sourceRef="s" targetRef="draft" /><bpmn:sequenceFlow id="f2" sourceRef="draft" targetRef="keep" />
  <bpmn:sequenceFlow id="f3" sourceRef="keep" targetRef="consult" /></bpmn:process></bpmn:definitions>"""
FORM = {"type": "default", "id": "plan-draft", "components": [{"type": "textfield", "key": "note", "label": "บันทึก"}]}


def problems(form: object = FORM, **changes: str) -> list[tuple[str | None, str]]:
    parts = {
        "uses": '<zeebe:formDefinition formId="plan-draft" />',
        "groups": '<zeebe:assignmentDefinition candidateGroups="=&quot;province_strategy@&quot; + unit" />',
        "due": "cycle:draft",
        "work": "plan.open",
        "called": "governor",
    } | changes
    definitions = read(DIAGRAM.format(**parts).encode(), "p.bpmn", Limits())
    rules = definition_rules(roles={"province_strategy", "governor"}, handlers={"plan.open"})
    resources = {"plan-draft.form": json.dumps(form).encode()}
    return [(found.element_id, found.rule) for rule in rules for found in rule(definitions, resources)]


def test_a_known_diagram_has_no_problems() -> None:
    assert problems() == []
    assert problems(due="cycle:draft:working-days:-5") == []
    assert problems(work="external.reserve-budget") == []
    assert problems(work="reserve-budget") == []


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"groups": '<zeebe:assignmentDefinition candidateGroups="planer@TH-52" />'}, ("draft", "unknown_role")),
        (
            {"groups": '<zeebe:assignmentDefinition candidateGroups="governor@TH-52, x@TH" />'},
            ("draft", "unknown_role"),
        ),
        ({"groups": ""}, ("draft", "nobody_may_take_it")),
        ({"called": "ผู้ว่า"}, ("consult", "unknown_role")),
        ({"uses": ""}, ("draft", "task_without_form")),
        ({"work": "plan.opne"}, ("keep", "similar_job_type")),
        ({"work": "saanphaen.open"}, ("keep", "unknown_handler")),
        ({"due": "cycle:drafting"}, ("draft", "unknown_due_step")),
        ({"due": "cycle:drafting:working-days:-5"}, ("draft", "unknown_due_step")),
        ({"due": "cycle:draft:sometimes"}, ("draft", "unknown_due_step")),
        ({"due": "2570-03-31"}, ("draft", "buddhist_year")),
    ],
)
def test_what_the_product_does_not_know_is_named_with_its_element(
    changes: dict[str, str], expected: tuple[str, str]
) -> None:
    assert problems(**changes) == [expected]


def test_a_step_that_was_only_drawn_is_told_and_hinders_nobody() -> None:
    drawn = DIAGRAM.replace("bpmn:callActivity", "bpmn:task").replace(
        '<zeebe:calledElement processId="consultation" />', ""
    )
    definitions = read(drawn.encode(), "p.bpmn", Limits())
    (found,) = check_untyped_tasks(definitions, {})
    assert (found.element_id, found.rule, found.severity) == ("consult", "step_of_nobody", Severity.WARNING)


@pytest.mark.parametrize(
    ("component", "rule"),
    [
        ({"type": "html", "content": "<b>x</b>"}, "form_field_type"),
        ({"type": "number", "label": "จำนวน"}, "form_field_key"),
        ({"type": "group", "components": "none"}, "form_shape"),
        ({"type": "textfield", "key": "note"}, "form_field_twice"),
    ],
    ids=["unknown type", "no key", "no list", "key twice"],
)
def test_a_field_outside_the_subset_is_refused(component: dict[str, object], rule: str) -> None:
    form = FORM | {"components": [*FORM["components"], component]}

    assert {found for _element, found in problems(form)} == {rule}


NOTE = {"type": "textfield", "key": "note"}
OUTCOME = {"type": "radio", "key": "outcome", "values": [{"label": "Done", "value": "done"}]}


def repeating_list(*fields):
    return {"type": "dynamiclist", "path": "rows", "components": list(fields)}


def text_fields(count):
    return [NOTE | {"key": f"note{number}"} for number in range(count)]


@pytest.mark.parametrize(
    ("components", "rule", "cause"),
    [
        (text_fields(301), "form_shape", "more than 300 fields"),
        ([repeating_list()], "form_shape", "list has no fields"),
        ([repeating_list({"type": "group", "components": [NOTE]})], "form_shape", "list contains"),
        ([repeating_list(repeating_list(NOTE))], "form_shape", "list contains"),
        ([repeating_list(OUTCOME)], "form_shape", "list contains"),
        ([OUTCOME, OUTCOME | {"key": "b", "saanphaen": {"role": "outcome"}}], "form_shape", "more than one outcome"),
        ([repeating_list(NOTE, NOTE)], "form_field_twice", "`note`"),
        ([NOTE | {"key": 1}], "form_field_key", "has none"),
        ([{"type": "group", "path": "part", "components": [NOTE]}], "form_field_setting", "`path`"),
        ([NOTE | {"values": "a"}], "form_field_setting", "`values`"),
        ([NOTE | {"validate": {"max": "=budget"}}], "form_field_setting", "`max`"),
        ([NOTE | {"validate": {"minLength": 1.5}}], "form_field_setting", "`minLength`"),
        ([NOTE | {"validate": {"pattern": "(a+)+"}}], "form_field_setting", "`pattern`"),
    ],
)
def test_deployment_refuses_a_form_that_pages_cannot_read(components, rule, cause):
    form = FORM | {"components": components}

    assert ("draft", rule) in problems(form)
    with pytest.raises(FormSchemaError, match=cause):
        parse_form(json.dumps(form))


def test_a_form_at_the_limits_is_accepted_and_read():
    form = FORM | {"components": [*text_fields(297), NOTE, repeating_list(NOTE), {"type": "spacer"}]}

    assert problems(form) == []
    assert len(parse_form(json.dumps(form)).fields) == 299


@pytest.mark.parametrize(
    ("kind", "text", "years"),
    [
        ("timeDate", "2569-10-01T09:00:00+07:00", ["2569"]),
        ("timeDate", '=date and time(date(2569, 10, 1), time("09:00:00"))', ["2569"]),
        ("timeCycle", "R/2569-10-01T09:00:00+07:00/P1Y", ["2569"]),
        ("timeDate", "2026-10-01T09:00:00+07:00", []),
        ("timeDuration", "P2569D", []),
    ],
)
def test_a_time_in_a_year_of_the_buddhist_era_is_told_with_the_year_that_is_meant(
    kind: str, text: str, years: list[str]
) -> None:
    timer = f"<bpmn:timerEventDefinition><bpmn:{kind}>{text}</bpmn:{kind}></bpmn:timerEventDefinition>"
    wait = f'<bpmn:intermediateCatchEvent id="wait">{timer}</bpmn:intermediateCatchEvent>'
    found = check_buddhist_years(read(bpmn_file(wait), "p.bpmn", Limits()), {})

    assert [(each.element_id, each.facts["year"], each.facts["common"]) for each in found] == [
        ("wait", year, str(int(year) - 543)) for year in years
    ]
