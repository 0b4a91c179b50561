"""Other engines' executable BPMN is converted where an equivalent exists, and otherwise rejected by name."""

from __future__ import annotations

import pytest

from saanphaen.engine import ProcessEngine
from saanphaen.engine.bpmn.model import Expression, Mapping_
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.validation import validate
from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.support.engine.other_engine_diagrams import CAMUNDA_7, FLOWABLE, JAVA_IN_IT, JBPM, SPIFFWORKFLOW
from tests.unit.engine.bpmn.reading import elements, feel, literal, told, translated


def test_camunda_7_is_taken_over_whole():
    process, found = elements(CAMUNDA_7)

    task = found["approve"].user_task
    assert task.assignee == translated("${starter}", "starter")
    assert task.candidate_groups == translated("sales, ${extra}", '"sales, " + string(extra)')
    assert (task.due_date, task.priority) == (literal("P5D"), literal("60"))
    assert (task.form_id, task.form_binding) == ("approve", "latest")
    assert found["approve"].inputs == (
        Mapping_(translated("Approve ${amount}", '"Approve " + string(amount)'), "title"),
        Mapping_(feel('["a", extra]'), "people"),
        Mapping_(feel('{"k v": "1"}'), "box"),
    )
    assert found["approve"].outputs == (Mapping_(translated("${ok}", "ok"), "approved"),)
    assert found["approve"].properties == {"x": "y"}
    assert (found["pay"].work.type, found["pay"].work.retries) == (literal("payments"), literal("5"))
    assert found["double"].script.result_variable == "twice"
    call, loop = found["ship"].call, found["ship"].multi_instance
    assert (call.process_id, call.binding) == (literal("shipping"), "latest")
    assert not call.propagate_all_parent_variables
    assert not call.propagate_all_child_variables
    assert [mapping.target for mapping in found["ship"].inputs] == ["sum", "next"]
    assert (loop.input_collection, loop.input_element) == (feel("rows"), "row")
    assert loop.completion_condition.text == "numberOfCompletedInstances >= 2"
    assert process.version_tag == "1.4"
    assert told(CAMUNDA_7, "error") == set()
    assert {rule for _, rule in told(CAMUNDA_7, "warning")} == {"expression_translated"}


def test_variables_for_what_is_caught_are_taken_over():
    definitions = "".join(
        f'<bpmn:boundaryEvent id="{key}" attachedToRef="x"><bpmn:{kind}EventDefinition {said}/></bpmn:boundaryEvent>'
        for key, kind, said in (
            ("b", "error", 'c:errorCodeVariable="code" c:errorMessageVariable="told"'),
            ("d", "escalation", 'c:escalationCodeVariable="code"'),
        )
    )
    inside = f'<bpmn:startEvent id="s"/><bpmn:subProcess id="x"><bpmn:task id="t"/></bpmn:subProcess>{definitions}'
    data = bpmn_file(
        inside + '<bpmn:endEvent id="e"/>' + line("s", "x", "e") + line("b", "e") + line("d", "e"),
        head='xmlns:c="http://camunda.org/schema/1.0/bpmn"',
    )
    _, found = elements(data)

    assert told(data, "error") == set()
    assert [(e.code_variable, e.message_variable) for key in "bd" for e in found[key].events] == [
        ("code", "told"),
        ("code", None),
    ]


@pytest.mark.parametrize(
    ("said", "mapped", "takes", "refused"),
    [
        ('f:errorVariableName="code" f:errorVariableLocalScope="false"', "", ("code", None), set()),
        ('f:errorVariableName="code" f:errorVariableTransient="true"', "", ("code", None), set()),
        ("", '<f:in source="errorCode" target="c"/><f:in source="errorMessage" target="m"/>', ("c", "m"), set()),
        ('f:errorVariableName="code"', '<f:in source="errorCode" target="c"/>', ("c", None), {"foreign_extension"}),
        ("", '<f:in source="error" target="x"/>', (None, None), {"foreign_extension"}),
        ('f:errorVariableName="code" f:errorVariableLocalScope="true"', "", ("code", None), {"foreign_extension"}),
    ],
)
def test_variables_for_the_error_that_an_event_of_flowable_catches(
    said: str, mapped: str, takes: tuple[str | None, str | None], refused: set[str]
):
    inner = f"<bpmn:extensionElements>{mapped}</bpmn:extensionElements><bpmn:errorEventDefinition {said}/>"
    help_ = f'<bpmn:startEvent id="on">{inner}</bpmn:startEvent><bpmn:endEvent id="he"/>{line("on", "he")}'
    data = bpmn_file(
        f'<bpmn:startEvent id="s"/><bpmn:task id="x"/><bpmn:boundaryEvent id="b" attachedToRef="x">{inner}</bpmn:boundaryEvent>'
        f'<bpmn:subProcess id="h" triggeredByEvent="true">{help_}</bpmn:subProcess><bpmn:endEvent id="e"/>'
        + line("s", "x", "e")
        + line("b", "e"),
        head='xmlns:f="http://flowable.org/bpmn"',
    )
    _, found = elements(data)

    for key in ("b", "on"):
        assert [(event.code_variable, event.message_variable) for event in found[key].events] == [takes]
    assert told(data, "error") == {(key, rule) for key in ("b", "on") for rule in refused}


def test_flowable_and_activiti_are_taken_over_whole():
    _, found = elements(FLOWABLE)

    assert found["ask"].user_task.form_id == "leaveForm"
    assert found["decide"].user_task.candidate_users == literal("kermit")
    assert found["decide"].user_task.candidate_groups == literal("management,sales")
    assert found["boss"].user_task.assignee == translated("${boss}", "boss")
    assert found["mail"].work.type == literal("mail")
    assert found["sum"].script.expression == translated("#{a + b}", "a + b")
    assert found["call"].call.propagate_all_parent_variables
    assert not found["call"].call.propagate_all_child_variables
    assert told(FLOWABLE, "error") == set()
    assert ("leave", "assumed_executable") in told(FLOWABLE, "warning")


def test_only_a_file_that_is_marked_for_camunda_8_must_say_what_is_executable():
    both = FLOWABLE.replace(b"<definitions ", b'<definitions xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" ')

    mark = b'<definitions xmlns:m="http://camunda.org/schema/modeler/1.0" m:executionPlatform="Camunda Cloud" '
    assert ("leave", "assumed_executable") in told(both, "warning")
    assert ("leave", "assumed_executable") not in told(both.replace(b"<definitions ", mark), "warning")


def test_java_listeners_scripts_and_forms_are_refused_as_such():
    assert told(JAVA_IN_IT, "error") >= {
        ("class", "foreign_code"),
        ("bean", "foreign_code"),
        ("method", "foreign_code"),
        ("heard", "listener"),
        ("heard", "vendor_expression"),
        ("groovy", "foreign_script"),
        ("script", "foreign_script"),
        ("local", "foreign_extension"),
    }


def test_jbpm_people_and_work_items_are_taken_over_and_java_is_refused():
    _, found = elements(JBPM)

    task = found["self"].user_task
    assert (task.assignee, task.candidate_groups) == (translated("#{employee}", "employee"), literal("HR,PM"))
    assert found["self"].properties == {"TaskName": "Performance"}
    assert (found["mail"].kind, found["mail"].work.type) == ("serviceTask", literal("Email"))
    errors = told(JBPM, "error")
    assert {("yes", "foreign_language"), ("print", "foreign_script")} <= errors
    assert {element for element, _ in errors} == {"yes", "print"}


JBPM_HEAD = 'xmlns:tns="http://www.jboss.org/drools"'


@pytest.mark.parametrize("name", ["ActorId", "GroupId"])
def test_a_jbpm_assignment_from_a_variable_is_evaluated(name: str):
    inside = f"""<bpmn:property id="manager"/><bpmn:startEvent id="s"/><bpmn:endEvent id="e"/>
      <bpmn:userTask id="x"><bpmn:ioSpecification><bpmn:dataInput id="who" name="{name}" tns:dtype="String"/>
      </bpmn:ioSpecification><bpmn:dataInputAssociation><bpmn:sourceRef>manager</bpmn:sourceRef>
      <bpmn:targetRef>who</bpmn:targetRef></bpmn:dataInputAssociation></bpmn:userTask>"""
    data = bpmn_file(inside + line("s", "x", "e"), head=JBPM_HEAD)

    settings = read(data, "test.bpmn").processes[0].elements["x"].user_task
    assert (settings.assignee if name == "ActorId" else settings.candidate_groups).text == "manager"
    assert told(data, "error") == set()


@pytest.mark.parametrize(
    ("tag", "theirs", "ours"),
    [
        ("timeDuration", "2d3h10s", "P2DT3H10S"),
        ("timeDuration", "500ms", "PT0.500S"),
        ("timeDuration", "10000", "PT10S"),
        ("timeDuration", "5m", "PT5M"),
        ("timeDuration", "1m 500ms", "PT1M0.500S"),
        ("timeDuration", "soon", "soon"),
        ("timeCycle", "1s###1000ms", "R/PT1S"),
        ("timeCycle", "500ms", "R/PT0.500S"),
        ("timeCycle", "500ms###1s", "500ms###1s"),  # first after another time than then again and again
        ("timeCycle language='cron'", "0/2 * * * * ?", "0/2 * * * * ?"),
    ],
)
def test_times_of_jbpm(tag: str, theirs: str, ours: str):
    closing = tag.partition(" ")[0]
    timer = f"<bpmn:timerEventDefinition><bpmn:{tag}>{theirs}</bpmn:{closing}></bpmn:timerEventDefinition>"
    inside = f'<bpmn:startEvent id="s">{timer}</bpmn:startEvent><bpmn:endEvent id="e"/>' + line("s", "e")
    _, found = elements(bpmn_file(inside, head=JBPM_HEAD))

    assert found["s"].events[0].timer.value == literal(ours)


def test_jbpm_names_signals_where_others_refer_to_them():
    event = (
        '<bpmn:intermediateCatchEvent id="x"><bpmn:signalEventDefinition signalRef="{}"/></bpmn:intermediateCatchEvent>'
    )
    inside = '<bpmn:startEvent id="s"/><bpmn:endEvent id="e"/>' + line("s", "x", "e")
    _, found = elements(bpmn_file(inside + event.format("go on"), head=JBPM_HEAD))
    _, worked_out = elements(bpmn_file(inside + event.format("#{which}"), head=JBPM_HEAD))

    assert found["x"].events[0].name == literal("go on")
    assert worked_out["x"].events[0].name == translated("#{which}", "which")


def test_spiffworkflow_operators_are_work_and_python_is_refused():
    _, found = elements(SPIFFWORKFLOW)

    assert found["get"].work.type == literal("http/Get")
    assert found["get"].inputs == (Mapping_(feel('"http://x"'), "url"), Mapping_(feel("n"), "n"))
    assert found["wait"].events[0].timer.value == literal("PT1S")
    assert found["ask"].properties == {"k": "v", "instructionsForEndUser": "Hi"}
    assert told(SPIFFWORKFLOW, "error") == {
        ("yes", "foreign_language"),
        ("ask", "foreign_script"),
        ("ask", "form_key"),
    }


def test_a_camunda_7_process_runs_as_it_says():
    shipping = bpmn_file(
        '<bpmn:startEvent id="s"/><bpmn:scriptTask id="pack"><bpmn:extensionElements>'
        '<zeebe:script expression="=sum + next" resultVariable="parcel"/></bpmn:extensionElements></bpmn:scriptTask>'
        + line("s", "pack"),
        process_id="shipping",
    )
    engine = ProcessEngine.open("sqlite://")
    engine.deploy({"invoice.bpmn": CAMUNDA_7, "ship.bpmn": shipping, "approve.form": b'{"id": "approve"}'})

    run = engine.start("invoice", {"amount": 5000, "extra": "board", "rows": [1, 2, 3]}, actor="somchai")
    (task,) = engine.tasks(instance_id=run.id)
    assert (task.assignee, set(task.candidate_groups)) == ("somchai", {"sales", "board"})
    engine.complete(task.id, {"ok": True}, "somchai")
    (job,) = engine.fetch_jobs("payments", worker="w")
    engine.finish_job(job.id, worker="w")
    engine.run_due()

    with engine.reading() as read_only:
        latest = read_only.deployments.latest("invoice").id
        assert read_only.deployments.xml(latest) == CAMUNDA_7
        assert b"BPMNShape" in read_only.deployments.drawing(latest)
    variables = engine.variables(run.id)
    engine.close()
    assert (variables["starter"], variables["approved"], variables["twice"]) == ("somchai", True, 10_000)
    assert variables["parcel"] == 10_003  # of the second row: the third is not reached


def test_activiti_names_messages_and_signals_at_the_event():
    space = 'xmlns:activiti="http://activiti.org/bpmn"'
    inside = f"""<bpmn:startEvent id="s"/><bpmn:intermediateCatchEvent id="m"><bpmn:messageEventDefinition {space}
        activiti:messageExpression="paid" activiti:correlationKey="${{order}}"/></bpmn:intermediateCatchEvent>
      <bpmn:intermediateThrowEvent id="g"><bpmn:signalEventDefinition {space} activiti:signalExpression="${{done}}"/>
      </bpmn:intermediateThrowEvent>"""
    data = bpmn_file(inside + line("s", "m", "g"))

    _, found = elements(data)

    message = found["m"].events[0].message
    assert (message.name, message.correlation_key) == (literal("paid"), translated("${order}", "order"))
    assert found["g"].events[0].name == translated("${done}", "done")
    assert told(data, "error") == set()


@pytest.mark.parametrize(
    ("theirs", "ours"),
    [
        ("0 0 9 ? * 2-6", "0 0 9 ? * MON,TUE,WED,THU,FRI"),
        ("0 0 9 ? * 1,7 *", "0 0 9 ? * SUN,SAT"),
        ("0 0 9 ? * 6L", "0 0 9 ? * FRIL"),
        ("0 0 9 ? * 2#1", "0 0 9 ? * MON#1"),
        ("0 0 9 ? * 2/2", "0 0 9 ? * MON,WED,FRI"),
        ("0 0 9 ? * MON-FRI", "0 0 9 ? * MON-FRI"),
        ("0/5 0/1 * 1/1 * ?", "0/5 0/1 * 1/1 * ?"),
        ("R3/PT10H", "R3/PT10H"),
    ],
)
def test_days_of_the_week_count_from_sunday_1_in_the_cron_of_the_java_engines(theirs: str, ours: str):
    cycle = f"<bpmn:timerEventDefinition><bpmn:timeCycle>{theirs}</bpmn:timeCycle></bpmn:timerEventDefinition>"
    inside = f'<bpmn:startEvent id="s">{cycle}</bpmn:startEvent><bpmn:endEvent id="e"/>' + line("s", "e")
    _, found = elements(bpmn_file(inside, head='xmlns:camunda="http://camunda.org/schema/1.0/bpmn"'))
    _, plain = elements(bpmn_file(inside))

    assert found["s"].events[0].timer.value == literal(ours)
    assert plain["s"].events[0].timer.value == literal(theirs)


@pytest.mark.parametrize(
    ("theirs", "ours"), [("2026-10-01T09:00:00Z", literal("2026-10-01T09:00:00Z")), ("${last}", None)]
)
def test_a_repetition_of_flowable_may_say_beside_it_when_it_ends(theirs: str, ours: Expression | None):
    cycle = f'<bpmn:timerEventDefinition><bpmn:timeCycle f:endDate="{theirs}">R/PT10H</bpmn:timeCycle></bpmn:timerEventDefinition>'
    inside = f'<bpmn:startEvent id="s">{cycle}</bpmn:startEvent><bpmn:endEvent id="e"/>' + line("s", "e")
    data = bpmn_file(inside, head='xmlns:f="http://flowable.org/bpmn"')
    _, found = elements(data)

    assert found["s"].events[0].timer.until == (ours or translated(theirs, "last"))
    assert told(data, "error") == set()
    assert told(data.replace(b"timeCycle", b"timeDuration"), "error") == {
        ("s", "foreign_extension"),
        ("s", "timer_syntax"),
    }


def test_a_value_that_is_kept_nowhere_and_a_form_for_the_start_are_told_and_change_nothing():
    inside = """<bpmn:startEvent id="s" camunda:formKey="camunda-forms:app:start.form"/><bpmn:endEvent id="e"/>
      <bpmn:serviceTask id="work" camunda:expression="${true}"/>"""
    data = bpmn_file(inside + line("s", "work", "e"), head='xmlns:camunda="http://camunda.org/schema/1.0/bpmn"')

    assert told(data, "error") == set()
    assert told(data, "warning") == {("s", "setting_without_effect"), ("work", "setting_without_effect")}


def test_a_foreign_script_is_told_once_by_its_language():
    script = '<bpmn:scriptTask id="work" scriptFormat="groovy" camunda:resultVariable="x"><bpmn:script>1</bpmn:script></bpmn:scriptTask>'
    inside = '<bpmn:startEvent id="s"/><bpmn:endEvent id="e"/>' + script + line("s", "work", "e")
    data = bpmn_file(inside, head='xmlns:camunda="http://camunda.org/schema/1.0/bpmn"')

    (problem,) = validate({"a.bpmn": data}).problems
    assert (problem.rule, problem.facts["value"]) == ("foreign_script", "groovy")


def test_camunda_8_lets_workers_run_scripts_and_shows_forms_at_the_start():
    form, work = '<zeebe:formDefinition formId="begin"/>', '<zeebe:taskDefinition type="groovy"/>'
    inside = f"""<bpmn:startEvent id="s"><bpmn:extensionElements>{form}</bpmn:extensionElements></bpmn:startEvent>
      <bpmn:scriptTask id="t"><bpmn:extensionElements>{work}<zeebe:jobPriorityDefinition priority="5"/>
      </bpmn:extensionElements></bpmn:scriptTask><bpmn:endEvent id="e"/>"""
    data = bpmn_file(inside + line("s", "t", "e"))

    _, found = elements(data)

    assert (found["t"].kind, found["t"].work.type) == ("serviceTask", literal("groovy"))
    assert told(data, "error") == set()
    assert told(data, "warning") == {("s", "setting_without_effect"), ("t", "setting_without_effect")}


def test_what_the_modeler_of_camunda_8_leaves_behind_or_once_wrote_is_read():
    notes = "<bpmn:extensionElements><zeebe:properties><zeebe:property name='a' value='b'/></zeebe:properties></bpmn:extensionElements>"
    inside = f"""<bpmn:laneSet id="ls"><bpmn:lane id="l">{notes}<bpmn:flowNodeRef>s</bpmn:flowNodeRef></bpmn:lane></bpmn:laneSet>
      <bpmn:startEvent id="s"/><bpmn:endEvent id="e"/><bpmn:serviceTask id="w" zeebe:retryCounter="3"><bpmn:extensionElements>
      <zeebe:taskDefinition type="mail"/><zeebe:taskHeaders><zeebe:header id="h" key="a" value="b"/></zeebe:taskHeaders>
      </bpmn:extensionElements></bpmn:serviceTask><bpmn:callActivity id="c"><bpmn:extensionElements>
      <zeebe:calledElement processIdExpression="=which" businessId="=number"/></bpmn:extensionElements></bpmn:callActivity>"""
    data = bpmn_file(inside + line("s", "w", "c", "e"), roots=f'<bpmn:message id="m" name="m">{notes}</bpmn:message>')

    _, found = elements(data)

    assert told(data, "error") == set()
    assert told(data, "warning") == {("w", "setting_without_effect")}
    assert (found["c"].call.process_id, found["c"].inputs) == (
        feel("which"),
        (Mapping_(feel("number"), "business_key"),),
    )
