"""The BPMN reader infers messages, names, codes and conditions in files without Camunda 8 settings."""

from __future__ import annotations

import pytest

from saanphaen.engine.bpmn.model import Definitions, Message
from saanphaen.engine.bpmn.reader import read
from saanphaen.engine.validation import validate
from tests.support.engine.bpmn_xml import FOR_CAMUNDA_8, bpmn_file, flow, line

S, E = '<bpmn:startEvent id="s"/>', '<bpmn:endEvent id="e"/>'


def plain(inside: str, roots: str = "") -> bytes:
    """A file that uses nothing of Camunda 8, though it declares its prefix as tools do."""
    return bpmn_file(inside, roots=roots).replace(FOR_CAMUNDA_8.encode(), b"")


def told(data: bytes) -> dict[str | None, str]:
    found = validate({"a.bpmn": data}).problems
    return {problem.element_id: problem.rule for problem in found if problem.rule != "no_end"}


def pools(*flows: str, asks: str = "", hears: str = "", roots: str = "") -> Definitions:
    """One pool sends a message by a task, the other waits for it by an event."""
    one = f'{S}<bpmn:sendTask id="ask" {asks}/>{E}' + line("s", "ask", "e")
    definition = f"<bpmn:messageEventDefinition {hears}/>"
    two = f'<bpmn:startEvent id="heard">{definition}</bpmn:startEvent><bpmn:receiveTask id="more"/>'
    two += line("heard", "more")
    collaboration = (
        '<bpmn:collaboration id="c"><bpmn:participant id="one" processRef="p"/><bpmn:participant id="two" processRef="q"/>'
        f'<bpmn:participant id="outside"/>{"".join(flows)}</bpmn:collaboration>{roots}'
    )
    other = f'<bpmn:process id="q" isExecutable="true">{two}</bpmn:process></bpmn:definitions>'
    return read(plain(one, collaboration).replace(b"</bpmn:definitions>", other.encode()), "a.bpmn")


def carried(definitions: Definitions) -> list[str]:
    one, two = definitions.processes
    messages = [one.elements["ask"].message, two.elements["heard"].events[0].message, two.elements["more"].message]
    return [message.name.text if isinstance(message, Message) else "" for message in messages]


def sent(key: str, source: str, target: str, **more: str) -> str:
    said = "".join(f' {name}="{value}"' for name, value in more.items())
    return f'<bpmn:messageFlow id="{key}" sourceRef="{source}" targetRef="{target}"{said}/>'


M = '<bpmn:message id="M" name="question"/><bpmn:message id="N" name="other"/>'


@pytest.mark.parametrize(
    ("flows", "ends", "expected"),
    [
        ([sent("m", "ask", "heard", name="asked")], {}, ["asked", "asked", "more"]),
        ([sent("m", "ask", "heard")], {}, ["m", "m", "more"]),
        ([sent("m", "ask", "heard", messageRef="M", name="asked")], {}, ["question", "question", "more"]),
        ([sent("m", "ask", "heard")], {"asks": 'messageRef="M"'}, ["question", "question", "more"]),
        ([sent("m", "ask", "heard")], {"hears": 'messageRef="M"'}, ["question", "question", "more"]),
        ([sent("m", "ask", "heard", name="x"), sent("n", "outside", "more", name="x")], {}, ["m", "m", "n"]),
        ([sent("m", "ask", "heard"), sent("n", "ask", "more", messageRef="N")], {}, ["other", "other", "other"]),
    ],
)
def test_a_message_flow_names_the_message_that_its_ends_do_not(flows, ends, expected):
    assert carried(pools(*flows, roots=M, **ends)) == expected


def test_two_names_for_one_message_name_none():
    found = pools(sent("m", "ask", "heard"), asks='messageRef="M"', hears='messageRef="N"', roots=M)

    assert carried(found)[:2] == ["question", "other"]


def test_what_has_no_name_or_code_goes_by_its_id():
    catches = "".join(
        f'<bpmn:intermediateCatchEvent id="{key}"><bpmn:{kind}EventDefinition {kind}Ref="{ref}"/></bpmn:intermediateCatchEvent>'
        for key, kind, ref in (("a", "message", "M"), ("b", "signal", "G"))
    )
    inside = S + catches + '<bpmn:endEvent id="e"><bpmn:errorEventDefinition errorRef="F"/></bpmn:endEvent>'
    roots = '<bpmn:message id="M"/><bpmn:signal id="G"/><bpmn:error id="F"/>'
    elements = read(plain(inside + line("s", "a", "b", "e"), roots), "a.bpmn").processes[0].elements

    assert elements["a"].events[0].message.name.text == "M"
    assert elements["b"].events[0].name.text == "G"
    assert elements["e"].events[0].code.text == "F"


@pytest.mark.parametrize("kind", ["serviceTask", "sendTask", "businessRuleTask"])
def test_work_without_a_type_goes_by_the_id_of_its_task(kind: str):
    data = plain(f'{S}<bpmn:{kind} id="x"/>{E}' + line("s", "x", "e"))

    assert read(data, "a.bpmn").processes[0].elements["x"].work.type.text == "x"
    assert told(data) == {"x": "named_by_id"}


def test_a_task_that_calls_an_operation_is_work_of_its_name():
    interface = '<bpmn:interface id="i" name="post"><bpmn:operation id="o" name="send-letter"/></bpmn:interface>'
    data = plain(f'{S}<bpmn:serviceTask id="x" operationRef="o"/>{E}' + line("s", "x", "e"), interface)

    assert read(data, "a.bpmn").processes[0].elements["x"].work.type.text == "send-letter"
    assert told(data) == {}


def test_another_engines_own_work_is_not_taken_for_a_workers():
    other = plain(f'{S}<bpmn:serviceTask id="x" o:class="org.example.Do"/>{E}' + line("s", "x", "e")).replace(
        b"xmlns:bpmn", b'xmlns:o="http://camunda.org/schema/1.0/bpmn" xmlns:bpmn'
    )

    assert read(other, "a.bpmn").processes[0].elements["x"].work is None


TASKS = '<bpmn:task id="a"/><bpmn:task id="b"/>'


def split(kind: str, *flows: str) -> bytes:
    ends = '<bpmn:endEvent id="z"/>' + line("a", "z") + line("b", "z")
    return plain(f'{S}<bpmn:{kind} id="g"/>{TASKS}' + line("s", "g") + ends + "".join(flows))


def test_the_one_flow_without_a_condition_is_the_default_of_an_exclusive_gateway():
    data = split("exclusiveGateway", flow("g", "a"), flow("g", "b", "=x"))

    assert read(data, "a.bpmn").processes[0].elements["g"].default_flow == "g_a"
    assert told(data) == {"g_a": "assumed_condition"}
    assert told(split("exclusiveGateway", flow("g", "a"), flow("g", "b")))["g_a"] == "condition_missing"


def test_an_inclusive_gateway_always_takes_a_flow_without_a_condition():
    data = split("inclusiveGateway", flow("g", "a"), flow("g", "b", "=x"))

    assert read(data, "a.bpmn").processes[0].flows["g_a"].condition.text == "true"
    assert told(data) == {"g_a": "assumed_condition"}


def test_the_condition_of_a_default_flow_is_ignored_and_told():
    """BPMN 2.0.2, 10.6.2: "any such Expression SHALL be ignored"."""
    inside = (
        S
        + '<bpmn:exclusiveGateway id="x" default="x_e"/><bpmn:endEvent id="f"/>'
        + E
        + line("s", "x")
        + flow("x", "f", "=no")
    )
    java = flow("x", "e", "return true;")
    data = bpmn_file(inside + java)

    assert read(data, "a.bpmn").processes[0].flows["x_e"].condition is None
    assert told(data) == {"x_e": "default_with_condition"}
    assert told(data.replace(b"return true;", b"")) == {}


def test_an_event_sub_process_that_undoes_may_say_so_twice():
    handler = (
        '<bpmn:subProcess id="h" triggeredByEvent="true" isForCompensation="true"><bpmn:startEvent id="hs">'
        '<bpmn:compensateEventDefinition id="c"/></bpmn:startEvent><bpmn:endEvent id="he"/>'
        + line("hs", "he")
        + "</bpmn:subProcess>"
    )
    inner = '<bpmn:startEvent id="is"/><bpmn:endEvent id="ie"/>' + line("is", "ie")
    data = bpmn_file(f'{S}<bpmn:subProcess id="sub">{inner}{handler}</bpmn:subProcess>{E}' + line("s", "sub", "e"))

    assert told(data) == {}
    assert told(data.replace(b"compensateEventDefinition", b"signalEventDefinition"))["h"] == "event_sub_process_plain"
