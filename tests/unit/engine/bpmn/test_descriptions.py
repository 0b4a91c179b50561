"""The BPMN reader ignores descriptive content from other tools, and prefers this engine's settings to others'."""

from __future__ import annotations

import pytest

from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.unit.engine.bpmn.reading import elements, feel, literal, told

HEAD = 'xmlns:c="http://camunda.org/schema/1.0/bpmn" xmlns:f="http://flowable.org/bpmn" '
HEAD += 'xmlns:s="http://spiffworkflow.org/bpmn/schema/1.0/core"'
ROOTS = """<bpmn:message id="M" name="m"/><bpmn:resource id="r" name="clerks"/>
<bpmn:interface id="i" name="i"><bpmn:operation id="op" name="op"><bpmn:inMessageRef>M</bpmn:inMessageRef></bpmn:operation>
</bpmn:interface><bpmn:category id="cat"><bpmn:categoryValue id="cv" value="late"/></bpmn:category>
<bpmn:correlationProperty id="cp" name="the number of the order"/><bpmn:choreography id="ch"><bpmn:startEvent id="cs"/>
<bpmn:choreographyTask id="ct"/><bpmn:sequenceFlow id="cf" sourceRef="cs" targetRef="ct"/></bpmn:choreography>"""
PERFORMER = "<bpmn:performer><bpmn:resourceRef>r</bpmn:resourceRef></bpmn:performer>"


def _around(node: str, **more: str) -> bytes:
    inside = f'<bpmn:startEvent id="s"/>{node}<bpmn:endEvent id="e"/>'
    return bpmn_file(inside + line("s", "x", "e"), roots=ROOTS, head=HEAD, **more)


def _task(tag: str, settings: str, attributes: str = "", more: str = "") -> bytes:
    inside = f"<bpmn:extensionElements>{settings}</bpmn:extensionElements>{more}"
    return _around(f'<bpmn:{tag} id="x" {attributes}>{inside}</bpmn:{tag}>')


@pytest.mark.parametrize(
    "node",
    [
        (
            '<bpmn:intermediateThrowEvent id="x"><bpmn:messageEventDefinition messageRef="M"><bpmn:operationRef>op'
            "</bpmn:operationRef></bpmn:messageEventDefinition></bpmn:intermediateThrowEvent>"
        ),
        '<bpmn:sendTask id="x" messageRef="M" operationRef="op"/>',
        '<bpmn:task id="x"><bpmn:categoryValueRef>cv</bpmn:categoryValueRef><bpmn:auditing/></bpmn:task>',
        f'<bpmn:manualTask id="x">{PERFORMER}</bpmn:manualTask>',
        '<bpmn:userTask id="x"><bpmn:rendering/></bpmn:userTask>',
        f'<bpmn:supportedInterfaceRef>i</bpmn:supportedInterfaceRef>{PERFORMER}<bpmn:task id="x"/>',
    ],
    ids=["event's operation", "task's operation", "category", "performer", "rendering", "interface of a process"],
)
def test_what_only_describes_is_passed_over(node: str) -> None:
    assert told(_around(node), "error") == set()


@pytest.mark.parametrize("spelling", ["formalExpression", 'expression xsi:type="bpmn:tFormalExpression"'])
def test_both_spellings_of_a_formal_expression_name_people(spelling: str) -> None:
    text = f"<bpmn:{spelling}>group(clerks)</bpmn:{spelling.split(maxsplit=1)[0]}>"
    assigned = f"<bpmn:resourceAssignmentExpression>{text}</bpmn:resourceAssignmentExpression>"
    data = _around(f'<bpmn:userTask id="x"><bpmn:potentialOwner>{assigned}</bpmn:potentialOwner></bpmn:userTask>')

    assert elements(data)[1]["x"].user_task.candidate_groups == literal("clerks")


def test_blanks_around_ids_and_references_say_nothing() -> None:
    data = (
        _around('<bpmn:userTask id=" x"/><bpmn:boundaryEvent id="b " attachedToRef="\n x " cancelActivity=" false "/>')
        .replace(b'sourceRef="s"', b'sourceRef=" s "')
        .replace(b'id="x_e"', b'id="x_e "')
    )
    process, found = elements(data)

    assert (found["b"].attached_to, found["b"].interrupting) == ("x", False)
    assert set(process.flows) == {"s_x", "x_e"}
    assert {rule for _, rule in told(data, "error")} == {"event_position"}  # a boundary event without an event


WORK = '<zeebe:taskDefinition type="w" retries="3"/>'
OWNER = '<zeebe:assignmentDefinition assignee="=who" candidateGroups="a"/>'
FORM = '<zeebe:formDefinition formId="approve"/>'
MAPPED = '<zeebe:ioMapping><zeebe:input source="=v" target="n"/></zeebe:ioMapping>'
SCRIPT = '<zeebe:script expression="=1" resultVariable="r"/>'
JAVA = '<c:inputOutput><c:inputParameter name="n">{}</c:inputParameter></c:inputOutput>'


@pytest.mark.parametrize(
    ("data", "differs"),
    [
        (_task("serviceTask", WORK, 'c:type="external" c:topic="w"'), False),
        (_task("serviceTask", WORK, 'c:type="external" c:topic="mail"'), True),
        (_task("serviceTask", WORK + '<c:field name="a" stringValue="b"/>', 'c:class="org.example.Do"'), True),
        (_task("serviceTask", WORK + "<c:failedJobRetryTimeCycle>R5/PT1M</c:failedJobRetryTimeCycle>"), True),
        (_task("serviceTask", WORK, 'implementation="tagImage"'), True),
        (_task("businessRuleTask", WORK + "<s:calledDecisionId>d</s:calledDecisionId>"), True),
        (_task("userTask", OWNER, 'c:assignee="${who}" c:candidateGroups="a"'), False),
        (_task("userTask", OWNER, 'c:assignee="somebody"'), True),
        (_task("userTask", OWNER, 'c:candidateUsers="somebody"'), True),
        (_task("userTask", "", 'c:assignee="a" f:assignee="b"'), True),
        (_task("userTask", FORM, 'c:formKey="embedded:app:form.html"'), True),
        (_task("userTask", MAPPED + JAVA.format("${v}")), False),
        (_task("userTask", MAPPED + JAVA.format("other")), True),
        (
            _task("scriptTask", SCRIPT, 'scriptFormat="groovy" c:resultVariable="r"', "<bpmn:script>1</bpmn:script>"),
            False,
        ),
        (_task("scriptTask", SCRIPT, 'scriptFormat="groovy"', "<bpmn:script>2</bpmn:script>"), True),
        (_task("callActivity", '<zeebe:calledElement processId="shipping"/>', 'calledElement="shipping"'), False),
        (_task("callActivity", '<zeebe:calledElement processId="shipping"/>', 'calledElement="other"'), True),
    ],
)
def test_of_two_engines_ours_counts_and_a_difference_is_told(data: bytes, differs: bool) -> None:
    assert told(data, "error") == set()
    assert ("x", "said_otherwise") in told(data, "warning") or not differs
    assert differs or not any(rule == "said_otherwise" for _, rule in told(data, "warning"))


def test_what_ours_says_is_what_is_done() -> None:
    _, served = elements(_task("serviceTask", WORK, 'c:type="external" c:topic="mail"'))
    _, owned = elements(_task("userTask", OWNER + MAPPED + JAVA.format("other"), 'c:assignee="b" c:candidateUsers="b"'))

    assert (served["x"].work.type, served["x"].work.retries) == (literal("w"), literal("3"))
    assert (owned["x"].user_task.assignee, owned["x"].user_task.candidate_users) == (feel("who"), None)
    assert [mapping.source for mapping in owned["x"].inputs] == [feel("v")]
