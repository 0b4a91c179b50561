"""Diagrams that each break one validation rule, and their building blocks."""

from __future__ import annotations

from tests.support.engine.bpmn_xml import bpmn_file, flow, line

S = '<bpmn:startEvent id="s"/>'
E = '<bpmn:endEvent id="e"/>'
ROOTS = """<bpmn:message id="M" name="m"><bpmn:extensionElements><zeebe:subscription correlationKey="=k"/>
</bpmn:extensionElements></bpmn:message><bpmn:message id="N" name="n"/><bpmn:message id="F" name="=f"/>
<bpmn:message id="U"/><bpmn:signal id="G" name="=f"/><bpmn:signal id="H"/><bpmn:error id="E" errorCode="E1"/>
<bpmn:error id="D"/><bpmn:error id="C" errorCode="=c"/><bpmn:signal id="S" name="s"/>"""


def ext(inside: str) -> str:
    return f"<bpmn:extensionElements>{inside}</bpmn:extensionElements>"


def mid(inside: str, **more: str) -> bytes:
    """Return a diagram with the element `x` between a start and an end event."""
    return bpmn_file(S + inside + E + line("s", "x", "e"), roots=ROOTS, **more)


def node(tag: str, inside: str = "", attributes: str = "") -> bytes:
    return mid(f'<bpmn:{tag} id="x" {attributes}>{inside}</bpmn:{tag}>')


def settings(tag: str, inside: str) -> bytes:
    return node(tag, ext(inside))


def catch(definition: str) -> bytes:
    return node("intermediateCatchEvent", definition)


def timer(kind: str, text: str) -> str:
    return f"<bpmn:timerEventDefinition><bpmn:{kind}>{text}</bpmn:{kind}></bpmn:timerEventDefinition>"


def message(ref: str) -> str:
    return f'<bpmn:messageEventDefinition messageRef="{ref}"/>'


def boundary(definition: str, boundary_id: str = "x", attributes: str = "", host: str = "t") -> str:
    return (
        f'<bpmn:boundaryEvent id="{boundary_id}" attachedToRef="{host}" {attributes}>{definition}</bpmn:boundaryEvent>'
    )


def starting(definition: str, more: str = "") -> bytes:
    return bpmn_file(f'<bpmn:startEvent id="x">{definition}</bpmn:startEvent>{more}{E}' + line("x", "e"), roots=ROOTS)


def loop(inside: str) -> bytes:
    return node("task", f"<bpmn:multiInstanceLoopCharacteristics>{inside}</bpmn:multiInstanceLoopCharacteristics>")


def behind_gateway(targets: str, *flows: str) -> bytes:
    return bpmn_file(f'{S}<bpmn:eventBasedGateway id="x"/>{E}{targets}' + line("s", "x") + "".join(flows), roots=ROOTS)


UNDO = boundary("<bpmn:compensateEventDefinition/>", "b", host="x")
UNDOES = '<bpmn:task id="u" isForCompensation="true"/>'
ASSOCIATION = '<bpmn:association id="a" sourceRef="b" targetRef="u"/>'
SUB_UNDONE_INSIDE = (
    '<bpmn:subProcess id="x"><bpmn:startEvent id="y"/><bpmn:endEvent id="z"/><bpmn:subProcess id="h" triggeredByEvent="true">'
    '<bpmn:startEvent id="hs"><bpmn:compensateEventDefinition/></bpmn:startEvent><bpmn:endEvent id="he"/>'
    + line("hs", "he")
    + "</bpmn:subProcess>"
    + line("y", "z")
    + "</bpmn:subProcess>"
)
CANCELLED = (
    '<bpmn:transaction id="x"><bpmn:startEvent id="y"/><bpmn:endEvent id="z"><bpmn:cancelEventDefinition/></bpmn:endEvent>'
    + line("y", "z")
    + "</bpmn:transaction>"
)
CANCELLED_BESIDE = (
    '<bpmn:transaction id="x"><bpmn:startEvent id="y"/><bpmn:endEvent id="z"/><bpmn:subProcess id="h" triggeredByEvent="true">'
    '<bpmn:startEvent id="hs"><bpmn:errorEventDefinition/></bpmn:startEvent><bpmn:endEvent id="he"><bpmn:cancelEventDefinition/>'
    "</bpmn:endEvent>" + line("hs", "he") + "</bpmn:subProcess>" + line("y", "z") + "</bpmn:transaction>"
)


def throwing(activity: str) -> str:
    definition = f'<bpmn:compensateEventDefinition activityRef="{activity}"/>'
    return f'<bpmn:intermediateThrowEvent id="t">{definition}</bpmn:intermediateThrowEvent>' + line("x", "t", "e")


SIGNALS = '<bpmn:signalEventDefinition signalRef="G"/>'
LINK = '<bpmn:linkEventDefinition name="l"/>'


def links(*, throw: str = "", catch: str = "", target: str = "", more: str = "") -> bytes:
    inside = S + E
    if throw:
        to = LINK.replace("/>", f"><bpmn:target>{target}</bpmn:target></bpmn:linkEventDefinition>") if target else LINK
        inside += f'<bpmn:intermediateThrowEvent id="{throw}">{to}</bpmn:intermediateThrowEvent>' + flow("s", throw)
    if catch:
        inside += f'<bpmn:intermediateCatchEvent id="{catch}">{LINK}</bpmn:intermediateCatchEvent>' + flow(catch, "e")
    return bpmn_file(inside + more)


HANDLER = '<bpmn:startEvent id="y"><bpmn:errorEventDefinition/></bpmn:startEvent>'


def beside(inside: str, *, more: str = "", flows: str = "") -> bytes:
    return mid(
        f'<bpmn:task id="x"/><bpmn:subProcess id="h" triggeredByEvent="true">{inside}</bpmn:subProcess>{more}{flows}'
    )


TASKS = "".join(f'<bpmn:task id="{name}"/>' for name in "ab")
XOR = S + '<bpmn:exclusiveGateway id="x"/>' + TASKS + E + line("s", "x")
AND = '<bpmn:parallelGateway id="j"/>'
CATCH_M = f'<bpmn:intermediateCatchEvent id="m">{message("M")}</bpmn:intermediateCatchEvent>'
CATCH_T = f'<bpmn:intermediateCatchEvent id="t">{timer("timeDuration", "PT1H")}</bpmn:intermediateCatchEvent>'
RECEIVE = '<bpmn:receiveTask id="r" messageRef="M"/>'
THRICE = "<bpmn:multiInstanceLoopCharacteristics><bpmn:loopCardinality>3</bpmn:loopCardinality></bpmn:multiInstanceLoopCharacteristics>"
INPUT = ext('<zeebe:ioMapping><zeebe:input source="=1" target="a"/></zeebe:ioMapping>')
WORK = '<zeebe:taskDefinition type="w"/>'
CALLED = '<zeebe:calledElement processId="p"/>'
OTHER = 'xmlns:o="http://example.org/o" xmlns:c="http://camunda.org/schema/1.0/bpmn"'

_KEY = '<bpmn:correlationKey id="{}"><bpmn:correlationPropertyRef>c</bpmn:correlationPropertyRef></bpmn:correlationKey>'
TWO_KEYS = (
    '<bpmn:correlationProperty id="c"><bpmn:correlationPropertyRetrievalExpression messageRef="N"><bpmn:messagePath>n'
    "</bpmn:messagePath></bpmn:correlationPropertyRetrievalExpression></bpmn:correlationProperty>"
    f'<bpmn:collaboration id="co">{_KEY.format("k1")}{_KEY.format("k2")}</bpmn:collaboration>'
).encode()

DRAWN_IN_PART = (
    b'<i:BPMNDiagram xmlns:i="http://www.omg.org/spec/BPMN/20100524/DI"><i:BPMNPlane bpmnElement="p">'
    b'<i:BPMNShape bpmnElement="s"/><i:BPMNShape bpmnElement="e"/></i:BPMNPlane></i:BPMNDiagram>'
)

CASES: list[tuple[str, str | None, bytes]] = [
    ("not_executed", "x", node("task", "<bpmn:unheardOf/>")),
    (
        "pool_not_executed",
        "g",
        mid('<bpmn:task id="x"/>').replace(b"<bpmn:process", b'<bpmn:globalTask id="g"/><bpmn:process'),
    ),
    ("bad_attribute", "x", node("task", attributes='startQuantity="0"')),
    ("bad_attribute", "x", node("task", attributes='startQuantity="many"')),
    ("gateway_idle", "x", node("exclusiveGateway")),
    (
        "gateway_direction",
        "x",
        bpmn_file(
            XOR.replace("Gateway ", 'Gateway gatewayDirection="Converging" ') + flow("x", "a", "=q") + flow("x", "b")
        ),
    ),
    ("no_end", "p", bpmn_file(S)),
    ("message_unsent", "x", catch(message("M"))),
    ("correlation", "k2", mid('<bpmn:task id="x"/>').replace(b"<bpmn:process", TWO_KEYS + b"<bpmn:process")),
    ("empty_reference", "f", mid('<bpmn:task id="x"/><bpmn:sequenceFlow id="f" sourceRef="x" targetRef=""/>')),
    (
        "not_drawn",
        "x",
        mid('<bpmn:task id="x"/>').replace(b"</bpmn:definitions>", DRAWN_IN_PART + b"</bpmn:definitions>"),
    ),
    (
        "said_otherwise",
        "x",
        mid(f'<bpmn:serviceTask id="x" c:class="org.example.Do">{ext(WORK)}</bpmn:serviceTask>', head=OTHER),
    ),
    (
        "signal_ends_both",
        "b",
        mid(
            '<bpmn:task id="x"/>'
            + "".join(
                boundary('<bpmn:signalEventDefinition signalRef="S"/>', name, host="x") + line(name, "e")
                for name in "ab"
            )
        ),
    ),
    (
        "behavior_event_missing",
        "x",
        node("task", THRICE.replace("Characteristics>", 'Characteristics behavior="One">', 1)),
    ),
    (
        "behavior_event",
        "x",
        node(
            "task", THRICE.replace("Characteristics>", 'Characteristics behavior="None" noneBehaviorEventRef="T">', 1)
        ).replace(b"<bpmn:process", b'<bpmn:terminateEventDefinition id="T"/><bpmn:process'),
    ),
    (
        "dangling_reference",
        "x",
        node(
            "task", THRICE.replace("Characteristics>", 'Characteristics behavior="One" oneBehaviorEventRef="gone">', 1)
        ),
    ),
    (
        "data_association",
        "x",
        node("task", "<bpmn:dataInputAssociation><bpmn:sourceRef>store</bpmn:sourceRef></bpmn:dataInputAssociation>"),
    ),
    ("data_association", "x", node("exclusiveGateway", "<bpmn:ioSpecification/>")),
    (
        "resource_role",
        "x",
        node("userTask", "<bpmn:potentialOwner><bpmn:resourceRef>r</bpmn:resourceRef></bpmn:potentialOwner>"),
    ),
    ("lost_assignment", "x", node("userTask", "", 'xmlns:e="https://example.org/engine" e:assignee="ann"')),
    ("listener", "x", settings("userTask", "<zeebe:taskListeners/>")),
    ("foreign_script", "x", node("scriptTask", "<bpmn:script>import os</bpmn:script>")),
    ("foreign_script", "x", node("scriptTask", "<bpmn:script>import os</bpmn:script>", 'scriptFormat="python"')),
    ("foreign_extension", "x", mid('<bpmn:userTask id="x" c:businessCalendarName="demo"/>', head=OTHER)),
    ("listener", "x", mid(f'<bpmn:userTask id="x">{ext("<c:taskListener/>")}</bpmn:userTask>', head=OTHER)),
    ("foreign_code", "x", mid('<bpmn:serviceTask id="x" c:class="org.example.Do"/>', head=OTHER)),
    ("unknown_extension", "x", mid('<bpmn:userTask id="x" o:colour="red"/>', head=OTHER)),
    ("embedded_form", "p", mid('<bpmn:task id="x"/>' + ext('<zeebe:userTaskForm id="f">{"id": </zeebe:userTaskForm>'))),
    ("misplaced_setting", "x", settings("task", '<zeebe:taskDefinition type="w"/>')),
    ("misplaced_setting", "x", settings("userTask", '<zeebe:assignmentDefinition whom="w"/>')),
    ("misplaced_setting", "x", settings("userTask", '<zeebe:formDefinition formId="f" bindingType="versionTag"/>')),
    ("no_process", None, b'<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"/>'),
    ("not_executable", "p", mid('<bpmn:task id="x"/>').replace(b'isExecutable="true"', b"")),
    (
        "pool_not_executed",
        "q",
        mid('<bpmn:task id="x"/>').replace(b"<bpmn:process", b'<bpmn:process id="q"/><bpmn:process'),
    ),
    ("no_start", "p", bpmn_file("")),
    ("no_start", "x", node("subProcess", '<bpmn:task id="t"/>' + line("t", "t"))),
    ("sub_process_empty", "x", node("subProcess")),
    ("compensation_handler", "b", mid('<bpmn:task id="x"/>' + UNDO)),
    ("compensation_handler", "b", mid('<bpmn:task id="x"/><bpmn:task id="u"/>' + UNDO + ASSOCIATION + flow("x", "u"))),
    ("compensation_flow", "u", mid('<bpmn:task id="x"/>' + UNDO + UNDOES + ASSOCIATION + flow("u", "e"))),
    ("compensation_flow", "b", mid('<bpmn:task id="x"/>' + UNDO + UNDOES + ASSOCIATION + flow("b", "e"))),
    ("compensation_unused", "u", mid('<bpmn:task id="x"/>' + UNDOES)),
    ("compensation_target", "t", mid('<bpmn:task id="x"/>' + throwing("x"))),
    ("compensation_target", "t", mid('<bpmn:task id="x"/>' + throwing("nobody"))),
    (
        "compensation_target",
        "t",
        mid(
            '<bpmn:subProcess id="x"><bpmn:task id="y"/>'
            + UNDO.replace('"x"', '"y"')
            + UNDOES
            + ASSOCIATION
            + "</bpmn:subProcess>"
            + throwing("y")
        ),
    ),
    ("compensation_scope", "y", beside('<bpmn:startEvent id="y"><bpmn:compensateEventDefinition/></bpmn:startEvent>')),
    (
        "compensation_doubled",
        "b2",
        mid('<bpmn:task id="x"/>' + UNDO + UNDO.replace('"b"', '"b2"') + UNDOES + ASSOCIATION),
    ),
    ("compensation_doubled", "h", mid(SUB_UNDONE_INSIDE + UNDO + UNDOES + ASSOCIATION)),
    (
        "compensation_doubled",
        "b",
        mid(
            '<bpmn:task id="x"/>'
            + UNDO
            + UNDOES
            + UNDOES.replace("u", "v", 1).replace('"u"', '"v"')
            + ASSOCIATION
            + ASSOCIATION.replace('"a"', '"a2"').replace('"u"', '"v"')
        ),
    ),
    (
        "compensation_of_undoing",
        "b3",
        mid(
            '<bpmn:task id="x"/>'
            + UNDO
            + UNDOES
            + ASSOCIATION
            + boundary("<bpmn:compensateEventDefinition/>", "b3", host="u")
            + '<bpmn:task id="v" isForCompensation="true"/><bpmn:association id="a3" sourceRef="b3" targetRef="v"/>'
        ),
    ),
    (
        "duplicate_handler",
        "b2",
        mid(
            CANCELLED
            + boundary("<bpmn:cancelEventDefinition/>", "b", host="x")
            + boundary("<bpmn:cancelEventDefinition/>", "b2", host="x")
            + line("b", "e")
            + line("b2", "e")
        ),
    ),
    (
        "cancel_outside",
        "e2",
        mid(
            '<bpmn:task id="x"/><bpmn:endEvent id="e2"><bpmn:cancelEventDefinition/></bpmn:endEvent>' + flow("x", "e2")
        ),
    ),
    (
        "cancel_outside",
        "b",
        mid('<bpmn:task id="x"/>' + boundary("<bpmn:cancelEventDefinition/>", "b", host="x") + line("b", "e")),
    ),
    ("cancel_uncaught", "x", mid(CANCELLED)),
    ("cancel_uncaught", "x", mid(CANCELLED_BESIDE)),
    ("cancel_outside", "he", mid(CANCELLED_BESIDE.replace("error", "compensate"))),
    ("multiple_event", "x", node("intermediateThrowEvent", LINK + SIGNALS)),
    (
        "multiple_event",
        "b",
        mid(
            '<bpmn:task id="x"/>'
            + boundary("<bpmn:errorEventDefinition/>" + SIGNALS, "b", 'parallelMultiple="true"', host="x")
            + line("b", "e")
        ),
    ),
    ("link_name_missing", "x", node("intermediateThrowEvent", "<bpmn:linkEventDefinition/>")),
    ("link_dangling", "x", links(throw="x")),
    ("link_dangling", "x", links(throw="x", catch="y", target="e")),
    (
        "link_doubled",
        "z",
        links(
            throw="x",
            catch="y",
            more=f'<bpmn:intermediateCatchEvent id="z">{LINK}</bpmn:intermediateCatchEvent>' + flow("z", "e"),
        ),
    ),
    ("link_flow", "x", links(throw="x", catch="y", more=flow("x", "e"))),
    ("event_condition_missing", "x", catch("<bpmn:conditionalEventDefinition/>")),
    ("event_sub_process_start", "h", beside("")),
    ("event_sub_process_start", "h", beside(HANDLER + HANDLER.replace("y", "y2"))),
    ("event_sub_process_plain", "h", beside(HANDLER, flows=line("s", "h", "e"))),
    ("event_sub_process_plain", "h", beside(HANDLER + THRICE)),
    (
        "duplicate_handler",
        "y2",
        beside(
            HANDLER,
            more=f'<bpmn:subProcess id="h2" triggeredByEvent="true">{HANDLER.replace("y", "y2")}</bpmn:subProcess>',
        ),
    ),
    (
        "duplicate_handler",
        "m2",
        behind_gateway(CATCH_M + CATCH_M.replace('"m"', '"m2"'), line("x", "m", "e"), line("x", "m2", "e")),
    ),
    (
        "several_starts",
        "s2",
        mid('<bpmn:subProcess id="x"><bpmn:startEvent id="s1"/><bpmn:startEvent id="s2"/></bpmn:subProcess>'),
    ),
    ("several_plain_starts", "s2", mid('<bpmn:task id="x"/><bpmn:startEvent id="s2"/>' + line("s2", "x"))),
    ("instantiate", "x", node("receiveTask", THRICE, 'messageRef="M" instantiate="true"')),
    ("instantiate", "r", node("subProcess", '<bpmn:receiveTask id="r" messageRef="M" instantiate="true"/>')),
    (
        "instantiate",
        "x",
        mid('<bpmn:task id="t"/><bpmn:receiveTask id="x" messageRef="M" instantiate="true"/>' + line("t", "x")),
    ),
    (
        "instantiate_event",
        "x",
        bpmn_file(
            '<bpmn:eventBasedGateway id="x" instantiate="true"/>'
            + CATCH_M
            + CATCH_T
            + E
            + line("x", "m", "e")
            + line("x", "t", "e"),
            roots=ROOTS,
        ),
    ),
    (
        "parallel_event_gateway",
        "x",
        behind_gateway(CATCH_M + CATCH_T, line("x", "m", "e"), line("x", "t", "e")).replace(
            b"<bpmn:eventBasedGateway", b'<bpmn:eventBasedGateway eventGatewayType="Parallel"'
        ),
    ),
    (
        "bad_attribute",
        "x",
        behind_gateway(CATCH_M + CATCH_T, line("x", "m", "e"), line("x", "t", "e")).replace(
            b"<bpmn:eventBasedGateway", b'<bpmn:eventBasedGateway eventGatewayType="Both"'
        ),
    ),
    (
        "start_name_not_literal",
        "r",
        bpmn_file('<bpmn:receiveTask id="r" messageRef="F" instantiate="true"/>' + E + line("r", "e"), roots=ROOTS),
    ),
    (
        "duplicate_start",
        "x",
        starting(message("N"), '<bpmn:receiveTask id="r" messageRef="N" instantiate="true"/>' + line("r", "e"))
        .replace(b'id="x"', b'id="y"', 1)
        .replace(b'"r"', b'"x"')
        .replace(b'sourceRef="x" targetRef="e"', b'sourceRef="y" targetRef="e"', 1),
    ),
    ("ad_hoc_end", "e1", node("adHocSubProcess", '<bpmn:task id="t"/><bpmn:endEvent id="e1"/>' + line("t", "e1"))),
    ("ad_hoc_content", "s1", node("adHocSubProcess", '<bpmn:task id="t"/><bpmn:startEvent id="s1"/>')),
    ("ad_hoc_empty", "x", node("adHocSubProcess", '<bpmn:task id="t"/>' + line("t", "t"))),
    ("implicit_start", "y", mid('<bpmn:task id="x"/><bpmn:task id="y"/>')),
    ("start_passed", "s", mid('<bpmn:task id="x"/>' + line("x", "s"))),
    ("start_with_incoming", "x", starting(message("N"), line("s", "x") + S)),
    ("end_with_outgoing", "e", mid('<bpmn:task id="x"/>' + line("e", "x"))),
    ("boundary_with_incoming", "x", mid('<bpmn:task id="t"/>' + boundary(timer("timeDuration", "PT1H")))),
    (
        "event_without_outgoing",
        "b",
        mid('<bpmn:task id="x"/>' + boundary(timer("timeDuration", "PT1H"), "b", host="x")),
    ),
    ("event_without_outgoing", "x", bpmn_file(S + '<bpmn:intermediateThrowEvent id="x"/>' + E + line("s", "x"))),
    ("way_stops", "x", bpmn_file(S + '<bpmn:task id="x"/>' + E + line("s", "x") + line("s", "e"))),
    ("way_stops", "x", bpmn_file(S + '<bpmn:parallelGateway id="x"/>' + E + line("s", "x") + line("s", "e"))),
    (
        "boundary_host",
        "b",
        mid('<bpmn:parallelGateway id="x"/>' + boundary(timer("timeDuration", "PT1H"), "b", host="x") + line("b", "e")),
    ),
    (
        "flow_crosses",
        "y_x",
        mid('<bpmn:task id="x"/><bpmn:subProcess id="sub"><bpmn:task id="y"/></bpmn:subProcess>' + line("y", "x")),
    ),
    ("unreachable", "a", mid('<bpmn:task id="x"/>' + '<bpmn:task id="a"/>' + line("a", "a"))),
    ("cannot_end", "a", mid('<bpmn:task id="x"/>' + TASKS + line("x", "a", "b", "a"))),
    (
        "join_never_fires",
        "j",
        bpmn_file(XOR + AND + flow("x", "a", "=c") + flow("x", "b", "=not(c)") + line("a", "j", "e") + line("b", "j")),
    ),
    ("join_never_fires", "j", bpmn_file(S + AND + TASKS + E + line("s", "j", "a", "e") + line("a", "b", "j"))),
    ("condition_missing", "x_b", bpmn_file(XOR + flow("x", "a", "=c") + line("x", "b", "e") + line("a", "e"))),
    (
        "condition_ignored",
        "x_a",
        bpmn_file(S + '<bpmn:parallelGateway id="x"/>' + TASKS + line("s", "x", "b") + flow("x", "a", "=c")),
    ),
    ("condition_not_allowed", "s_x", bpmn_file(S + '<bpmn:task id="x"/>' + flow("s", "x", "=c"))),
    (
        "activation_missing",
        "x",
        bpmn_file(S + '<bpmn:complexGateway id="x"/>' + TASKS + E + line("s", "a", "x", "e") + line("s", "b", "x")),
    ),
    (
        "case_missing",
        "x",
        bpmn_file(XOR + flow("x", "a", "=c") + flow("x", "b", "=d") + line("a", "e") + line("b", "e")),
    ),
    (
        "default_missing",
        "x",
        bpmn_file(XOR + flow("x", "a", "=count(c) = 1") + flow("x", "b", "=d") + line("a", "e") + line("b", "e")),
    ),
    ("default_not_outgoing", "x", node("task", attributes='default="s_x"')),
    ("default_not_allowed", "x", node("parallelGateway", attributes='default="x_e"')),
    ("event_gateway_successor", "x", behind_gateway(CATCH_M + TASKS, line("x", "m", "e"), line("x", "a", "e"))),
    (
        "event_gateway_shared",
        "x",
        behind_gateway(CATCH_M + CATCH_T, line("x", "m", "e"), line("x", "t", "e"), line("s", "t")),
    ),
    ("event_gateway_one", "x", behind_gateway(CATCH_M, line("x", "m", "e"))),
    ("event_gateway_few", "x", behind_gateway("")),
    ("event_gateway_mixed", "x", behind_gateway(CATCH_M + RECEIVE, line("x", "m", "e"), line("x", "r", "e"))),
    (
        "event_gateway_plain",
        "x",
        behind_gateway(
            CATCH_T + RECEIVE + boundary(timer("timeDuration", "PT1H"), "b", host="r"),
            line("x", "t", "e"),
            line("x", "r", "e"),
            line("b", "e"),
        ),
    ),
    (
        "event_gateway_plain",
        "x",
        behind_gateway(
            CATCH_T + RECEIVE.replace("/>", f">{THRICE}</bpmn:receiveTask>"), line("x", "t", "e"), line("x", "r", "e")
        ),
    ),
    (
        "event_gateway_plain",
        "x",
        behind_gateway(
            CATCH_T + RECEIVE.replace("/>", f">{INPUT}</bpmn:receiveTask>"), line("x", "t", "e"), line("x", "r", "e")
        ),
    ),
    ("message_missing", "x", catch("<bpmn:messageEventDefinition/>")),
    ("message_missing", "x", node("receiveTask")),
    ("message_name_missing", "x", catch(message("U"))),
    ("correlation_key_missing", "x", catch(message("N"))),
    ("correlation_key_missing", "x", node("receiveTask", attributes='messageRef="N"')),
    (
        "found_by_name",
        "x",
        catch(message("N"))
        .replace(b"http://camunda.org/schema/zeebe/1.0", b"http://example.org/nobody")
        .replace(b"Camunda Cloud", b"Anything"),
    ),
    ("start_key_unused", "x", starting(message("M"))),
    ("start_name_not_literal", "x", starting(message("F"))),
    ("start_name_not_literal", "x", starting('<bpmn:signalEventDefinition signalRef="G"/>')),
    (
        "duplicate_start",
        "y",
        starting(message("N"), f'<bpmn:startEvent id="y">{message("N")}</bpmn:startEvent>' + line("y", "e")),
    ),
    (
        "duplicate_handler",
        "b",
        mid(
            '<bpmn:task id="x"/>'
            + boundary("<bpmn:errorEventDefinition/>", "a", host="x")
            + boundary("<bpmn:errorEventDefinition/>", "b", host="x")
            + line("a", "e")
            + line("b", "e")
        ),
    ),
    ("signal_missing", "x", catch('<bpmn:signalEventDefinition signalRef="H"/>')),
    (
        "code_missing",
        "x",
        bpmn_file(
            S + '<bpmn:endEvent id="x"><bpmn:errorEventDefinition errorRef="D"/></bpmn:endEvent>' + line("s", "x"),
            roots=ROOTS,
        ),
    ),
    ("code_missing", "x", node("intermediateThrowEvent", "<bpmn:escalationEventDefinition/>")),
    (
        "code_not_literal",
        "b",
        mid(
            '<bpmn:task id="x"/>'
            + boundary('<bpmn:errorEventDefinition errorRef="C"/>', "b", host="x")
            + line("b", "e")
        ),
    ),
    (
        "error_uncaught",
        "x",
        bpmn_file(
            S + '<bpmn:endEvent id="x"><bpmn:errorEventDefinition errorRef="E"/></bpmn:endEvent>' + line("s", "x"),
            roots=ROOTS,
        ),
    ),
    ("timer_missing", "x", catch("<bpmn:timerEventDefinition/>")),
    ("timer_syntax", "x", catch(timer("timeDuration", "5 days"))),
    ("timer_unknown_zone", "x", catch(timer("timeDate", "2026-10-01T09:00:00[Asia/Bankok]"))),
    ("timer_without_zone", "x", catch(timer("timeDate", "2026-10-01T09:00:00"))),
    (
        "timer_before_due",
        "b",
        mid(
            '<bpmn:userTask id="x">'
            + ext('<zeebe:taskSchedule dueDate="2027-03-29"/>')
            + "</bpmn:userTask>"
            + boundary(timer("timeDate", "2027-03-29T00:00:00+07:00"), "b", host="x")
            + line("b", "e")
        ),
    ),
    ("timer_cron", "x", starting(timer("timeCycle", "0 9 * * MON-FRI"))),
    (
        "feel_function",
        "x_e",
        bpmn_file(S + '<bpmn:exclusiveGateway id="x"/>' + E + line("s", "x") + flow("x", "e", "= cuont(plans) = 0")),
    ),
    (
        "feel_syntax",
        "x_e",
        bpmn_file(S + '<bpmn:exclusiveGateway id="x"/>' + E + line("s", "x") + flow("x", "e", "= (1 +")),
    ),
    (
        "expression_expected",
        "x_e",
        bpmn_file(S + '<bpmn:exclusiveGateway id="x"/>' + E + line("s", "x") + flow("x", "e", "approved")),
    ),
    (
        "expression_empty",
        "x",
        settings("userTask", '<zeebe:ioMapping><zeebe:input source="" target="a"/></zeebe:ioMapping>'),
    ),
    ("vendor_expression", "x", settings("userTask", '<zeebe:assignmentDefinition assignee="${users.find(who)}"/>')),
    ("expression_translated", "x", settings("userTask", '<zeebe:assignmentDefinition assignee="${who}"/>')),
    (
        "foreign_language",
        "x_e",
        bpmn_file(
            XOR
            + line("a", "e")
            + flow("x", "a")
            + '<bpmn:sequenceFlow id="x_e" sourceRef="x" targetRef="e"><bpmn:conditionExpression language="http://www.java.com/java">return a;</bpmn:conditionExpression></bpmn:sequenceFlow>'
        ),
    ),
    (
        "mapping_target",
        "x",
        settings("userTask", '<zeebe:ioMapping><zeebe:input source="=1" target="1a"/></zeebe:ioMapping>'),
    ),
    (
        "mapping_not_applied",
        "x",
        catch(message("M") + ext('<zeebe:ioMapping><zeebe:input source="=1" target="a"/></zeebe:ioMapping>')),
    ),
    (
        "mapping_not_applied",
        "x",
        node(
            "intermediateThrowEvent", ext('<zeebe:ioMapping><zeebe:output source="=1" target="a"/></zeebe:ioMapping>')
        ),
    ),
    ("work_missing", "x", node("serviceTask")),
    ("work_missing", "x", settings("serviceTask", '<zeebe:taskDefinition type=""/>')),
    ("work_missing", "x", node("sendTask")),
    ("message_and_work", "x", node("sendTask", ext('<zeebe:taskDefinition type="w"/>'), 'messageRef="M"')),
    ("retries", "x", settings("serviceTask", '<zeebe:taskDefinition type="w" retries="many"/>')),
    ("retries", "x", settings("serviceTask", '<zeebe:taskDefinition type="w" retries="0"/>')),
    ("priority", "x", settings("userTask", '<zeebe:priorityDefinition priority="101"/>')),
    ("script_missing", "x", node("scriptTask")),
    ("result_variable_missing", "x", settings("scriptTask", '<zeebe:script expression="=1"/>')),
    ("call_missing", "x", node("callActivity")),
    ("unknown_process", "x", settings("callActivity", '<zeebe:calledElement processId="nobody"/>')),
    (
        "call_without_start",
        "x",
        bpmn_file(
            f'<bpmn:startEvent id="s">{message("N")}</bpmn:startEvent><bpmn:callActivity id="x">{ext(CALLED)}</bpmn:callActivity>{E}'
            + line("s", "x", "e"),
            roots=ROOTS,
        ),
    ),
    (
        "unknown_process",
        "x",
        settings("callActivity", '<zeebe:calledElement processId="known" bindingType="deployment"/>'),
    ),
    ("unknown_binding", "x", settings("callActivity", '<zeebe:calledElement processId="p" bindingType="newest"/>')),
    ("version_missing", "x", settings("callActivity", '<zeebe:calledElement processId="p" bindingType="version"/>')),
    (
        "version_tag_missing",
        "x",
        settings("callActivity", '<zeebe:calledElement processId="known" bindingType="versionTag"/>'),
    ),
    ("call_recursion", "p", settings("callActivity", '<zeebe:calledElement processId="p"/>')),
    ("decision_missing", "x", settings("businessRuleTask", "")),
    ("decision_missing", "x", settings("businessRuleTask", '<zeebe:calledDecision resultVariable="r"/>')),
    ("result_variable_missing", "x", settings("businessRuleTask", '<zeebe:calledDecision decisionId="known"/>')),
    (
        "decision_and_work",
        "x",
        settings(
            "businessRuleTask",
            '<zeebe:calledDecision decisionId="known" resultVariable="r"/><zeebe:taskDefinition type="t"/>',
        ),
    ),
    (
        "unknown_decision",
        "x",
        settings("businessRuleTask", '<zeebe:calledDecision decisionId="gone" resultVariable="r"/>'),
    ),
    (
        "unknown_decision",
        "x",
        settings(
            "businessRuleTask", '<zeebe:calledDecision decisionId="known" resultVariable="r" bindingType="deployment"/>'
        ),
    ),
    (
        "unknown_binding",
        "x",
        settings(
            "businessRuleTask", '<zeebe:calledDecision decisionId="known" resultVariable="r" bindingType="newest"/>'
        ),
    ),
    (
        "version_tag_missing",
        "x",
        settings(
            "businessRuleTask", '<zeebe:calledDecision decisionId="known" resultVariable="r" bindingType="versionTag"/>'
        ),
    ),
    ("unknown_form", "x", settings("userTask", '<zeebe:formDefinition formId="nothing"/>')),
    ("form_id_expression", "x", settings("userTask", '<zeebe:formDefinition formId="=f"/>')),
    ("form_key", "x", settings("userTask", '<zeebe:formDefinition formKey="custom:x"/>')),
    ("multi_instance_source", "x", loop("")),
    ("multi_instance_pair", "x", loop(ext('<zeebe:loopCharacteristics inputCollection="=a" outputElement="=b"/>'))),
    (
        "multi_instance_both",
        "x",
        loop(
            ext('<zeebe:loopCharacteristics inputCollection="=a"/>') + "<bpmn:loopCardinality>3</bpmn:loopCardinality>"
        ),
    ),
    ("multi_instance_pair", "x", loop(ext('<zeebe:loopCharacteristics inputCollection="=a" outputCollection="b"/>'))),
    ("cardinality", "x", loop("<bpmn:loopCardinality>some</bpmn:loopCardinality>")),
    ("loop_endless", "x", node("task", "<bpmn:standardLoopCharacteristics/>")),
    ("bad_attribute", "x", node("task", '<bpmn:standardLoopCharacteristics loopMaximum="0"/>')),
    ("doubled_setting", "x", node("task", '<bpmn:standardLoopCharacteristics loopMaximum="2"/>' + THRICE)),
]
