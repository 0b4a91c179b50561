"""Small diagrams and XML fragments for each kind of BPMN element."""

from __future__ import annotations

from saanphaen.engine.bpmn.model import ElementKind, EventKind
from saanphaen.engine.validation.whitelist import REJECTION_BY_EVENT_POSITION, EventPosition
from tests.support.engine.bpmn_xml import bpmn_file, flow, line
from tests.support.engine.other_engine_diagrams import definitions

CAMUNDA = 'xmlns:camunda="http://camunda.org/schema/1.0/bpmn"'
FLOWABLE = 'xmlns:flowable="http://flowable.org/bpmn"'
ZEEBE = 'xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"'
ENDS = '<startEvent id="s"/><endEvent id="e"/>'
OBJECTS = (
    '<bpmn:dataObject id="DO_1" name="order"/><bpmn:dataObject id="DO_2" isCollection="true"/>'
    '<bpmn:dataObjectReference id="DR_1" dataObjectRef="DO_1" name="Order"><bpmn:dataState name="new"/></bpmn:dataObjectReference>'
    '<bpmn:dataObjectReference id="DR_2" dataObjectRef="DO_2" name="ผลลัพธ์"/>'
)
SPECIFICATION = (
    '<bpmn:ioSpecification id="IO"><bpmn:dataInput id="in" name="given"/><bpmn:dataOutput id="out" name="made"/>'
    "<bpmn:inputSet><bpmn:dataInputRefs>in</bpmn:dataInputRefs></bpmn:inputSet>"
    "<bpmn:outputSet><bpmn:dataOutputRefs>out</bpmn:dataOutputRefs></bpmn:outputSet></bpmn:ioSpecification>"
)
ROOTS = """<bpmn:message id="M" name="plan"><bpmn:extensionElements><zeebe:subscription correlationKey="=key"/>
</bpmn:extensionElements></bpmn:message><bpmn:signal id="S" name="all"/><bpmn:error id="E" errorCode="E1"/>
<bpmn:escalation id="X" escalationCode="X1"/>"""
START = '<bpmn:startEvent id="start"/>'
END = '<bpmn:endEvent id="end"/>'
EXTENSIONS = {
    ElementKind.SERVICE_TASK: '<zeebe:taskDefinition type="work"/>',
    ElementKind.AD_HOC_SUB_PROCESS: '<zeebe:adHoc activeElementsCollection="=[&quot;in&quot;]"/>',
    ElementKind.SCRIPT_TASK: '<zeebe:script expression="=1" resultVariable="r"/>',
    ElementKind.CALL_ACTIVITY: '<zeebe:calledElement processId="other"/>',
    ElementKind.BUSINESS_RULE_TASK: '<zeebe:calledDecision decisionId="d" resultVariable="r"/>',
}
ATTRIBUTES = {ElementKind.SEND_TASK: 'messageRef="M"', ElementKind.RECEIVE_TASK: 'messageRef="M"'}
DEFINITIONS = {
    EventKind.NONE: "",
    EventKind.MESSAGE: '<bpmn:messageEventDefinition messageRef="M"/>',
    EventKind.TIMER: "<bpmn:timerEventDefinition><bpmn:timeDate>2026-10-01T09:00:00+07:00</bpmn:timeDate></bpmn:timerEventDefinition>",
    EventKind.SIGNAL: '<bpmn:signalEventDefinition signalRef="S"/>',
    EventKind.ERROR: '<bpmn:errorEventDefinition errorRef="E"/>',
    EventKind.ESCALATION: '<bpmn:escalationEventDefinition escalationRef="X"/>',
    EventKind.TERMINATE: "<bpmn:terminateEventDefinition/>",
    EventKind.CONDITIONAL: "<bpmn:conditionalEventDefinition><bpmn:condition>=a</bpmn:condition></bpmn:conditionalEventDefinition>",
    EventKind.LINK: '<bpmn:linkEventDefinition name="l"/>',
    EventKind.COMPENSATE: "<bpmn:compensateEventDefinition/>",
    EventKind.CANCEL: "<bpmn:cancelEventDefinition/>",
}
UNDONE = '<bpmn:task id="u" isForCompensation="true"/><bpmn:association id="a" sourceRef="x" targetRef="u"/>'


def process_file(inside: str, namespaces: str, *, roots: str = "") -> bytes:
    return definitions(namespaces, f'<process id="p" isExecutable="true">{inside}</process>{roots}')


def moves(direction: str, source: str, target: str, more: str = "") -> str:
    sources = "".join(f"<bpmn:sourceRef>{reference}</bpmn:sourceRef>" for reference in source.split())
    end = f"<bpmn:targetRef>{target}</bpmn:targetRef>" if target else ""
    return f"<bpmn:data{direction}Association>{sources}{end}{more}</bpmn:data{direction}Association>"


def activity(kind: ElementKind, *, attributes: str = "", parts: str = "") -> str:
    inner = parts
    if kind is ElementKind.AD_HOC_SUB_PROCESS:
        inner += '<bpmn:task id="in"/>'
    if kind in (ElementKind.SUB_PROCESS, ElementKind.TRANSACTION):
        inner += '<bpmn:startEvent id="in"/><bpmn:endEvent id="out"/>' + line("in", "out")
    extensions = f"<bpmn:extensionElements>{EXTENSIONS.get(kind, '')}</bpmn:extensionElements>"
    return f'<bpmn:{kind} id="x" {ATTRIBUTES.get(kind, "")} {attributes}>{extensions}{inner}</bpmn:{kind}>'


def between(inside: str, **more: str) -> bytes:
    return bpmn_file(START + inside + END + line("start", "x", "end"), roots=ROOTS, **more)


def event_gateway(attributes: str = "") -> bytes:
    catches = "".join(
        f'<bpmn:intermediateCatchEvent id="c{n}">{DEFINITIONS[kind]}</bpmn:intermediateCatchEvent>'
        + line("x", f"c{n}", "end")
        for n, kind in enumerate((EventKind.MESSAGE, EventKind.TIMER))
    )
    gateway = f'<bpmn:eventBasedGateway id="x" {attributes}/>'
    return bpmn_file(START + gateway + END + catches + line("start", "x"), roots=ROOTS)


def compensation_at(position: EventPosition) -> bytes:
    definition = DEFINITIONS[EventKind.COMPENSATE]
    if position in (EventPosition.BOUNDARY, EventPosition.BOUNDARY_NON_INTERRUPTING):
        cancel = "true" if position is EventPosition.BOUNDARY else "false"
        boundary = (
            f'<bpmn:boundaryEvent id="x" attachedToRef="t" cancelActivity="{cancel}">{definition}</bpmn:boundaryEvent>'
        )
        return bpmn_file(START + '<bpmn:task id="t"/>' + boundary + UNDONE + END + line("start", "t", "end"))
    beside = 'isInterrupting="false"' if position is EventPosition.EVENT_SUB_PROCESS_NON_INTERRUPTING else ""
    handler = (
        f'<bpmn:subProcess id="sub" triggeredByEvent="true"><bpmn:startEvent id="x" {beside}>{definition}'
        '</bpmn:startEvent><bpmn:endEvent id="out"/>' + line("x", "out") + "</bpmn:subProcess>"
    )
    around = f'<bpmn:subProcess id="y"><bpmn:startEvent id="ys"/>{handler}</bpmn:subProcess>'
    return bpmn_file(START + around + END + line("start", "y", "end"))


def cancel_at(position: EventPosition) -> bytes:
    end, boundary = ("x", "b") if position is EventPosition.END else ("y", "x")
    definition = DEFINITIONS[EventKind.CANCEL]
    inside = f'<bpmn:startEvent id="ts"/><bpmn:endEvent id="{end}">{definition}</bpmn:endEvent>' + line("ts", end)
    drawn = 'cancelActivity="false"' if position is EventPosition.BOUNDARY_NON_INTERRUPTING else ""
    caught = f'<bpmn:boundaryEvent id="{boundary}" attachedToRef="t" {drawn}>{definition}</bpmn:boundaryEvent>'
    transaction = f'<bpmn:transaction id="t">{inside}</bpmn:transaction>{caught}'
    return bpmn_file(START + transaction + END + line("start", "t", "end") + flow(boundary, "end"))


def link_at(position: EventPosition) -> bytes:
    definition = DEFINITIONS[EventKind.LINK]
    catch, throw = ("x", "y") if position is EventPosition.CATCH else ("y", "x")
    pair = (
        f'<bpmn:intermediateThrowEvent id="{throw}">{definition}</bpmn:intermediateThrowEvent>'
        f'<bpmn:intermediateCatchEvent id="{catch}">{definition}</bpmn:intermediateCatchEvent>'
    )
    return bpmn_file(START + pair + END + line("start", throw) + line(catch, "end"))


def plain_event_at(event: EventKind, position: EventPosition) -> bytes:
    definition = DEFINITIONS[event]
    match position:
        case EventPosition.START:
            return bpmn_file(
                f'<bpmn:startEvent id="x">{definition}</bpmn:startEvent>{END}' + line("x", "end"), roots=ROOTS
            )
        case (
            EventPosition.SUB_PROCESS_START
            | EventPosition.EVENT_SUB_PROCESS_START
            | EventPosition.EVENT_SUB_PROCESS_NON_INTERRUPTING
        ):
            triggered = "" if position is EventPosition.SUB_PROCESS_START else 'triggeredByEvent="true"'
            beside = 'isInterrupting="false"' if position is EventPosition.EVENT_SUB_PROCESS_NON_INTERRUPTING else ""
            scope = (
                f'<bpmn:subProcess id="sub" {triggered}><bpmn:startEvent id="x" {beside}>{definition}</bpmn:startEvent>'
                '<bpmn:endEvent id="out"/>' + line("x", "out") + "</bpmn:subProcess>"
            )
            flows = line("start", "end") if triggered else line("start", "sub", "end")
            return bpmn_file(START + scope + END + flows, roots=ROOTS)
        case EventPosition.CATCH | EventPosition.THROW:
            tag = "intermediateCatchEvent" if position is EventPosition.CATCH else "intermediateThrowEvent"
            return between(f'<bpmn:{tag} id="x">{definition}</bpmn:{tag}>')
        case EventPosition.END:
            end = f'<bpmn:endEvent id="x">{definition}</bpmn:endEvent>'
            return bpmn_file(START + end + line("start", "x"), roots=ROOTS)
        case _:
            cancel = "true" if position is EventPosition.BOUNDARY else "false"
            boundary = (
                f'<bpmn:task id="t"/><bpmn:boundaryEvent id="x" attachedToRef="t" cancelActivity="{cancel}">'
                f"{definition}</bpmn:boundaryEvent>"
            )
            return bpmn_file(START + boundary + END + line("start", "t", "end") + flow("x", "end"), roots=ROOTS)


def event_at(event: EventKind, position: EventPosition) -> bytes:
    executed = REJECTION_BY_EVENT_POSITION[event, position] is None
    if executed and event is EventKind.COMPENSATE and position not in (EventPosition.THROW, EventPosition.END):
        return compensation_at(position)
    if executed and event is EventKind.CANCEL:
        return cancel_at(position)
    if executed and event is EventKind.LINK:
        return link_at(position)
    return plain_event_at(event, position)


MARKED = {
    "parallel multi-instance": between(
        activity(
            ElementKind.TASK,
            parts="<bpmn:multiInstanceLoopCharacteristics><bpmn:loopCardinality>3</bpmn:loopCardinality>"
            "</bpmn:multiInstanceLoopCharacteristics>",
        )
    ),
    "sequential multi-instance": between(
        activity(
            ElementKind.SUB_PROCESS,
            parts='<bpmn:multiInstanceLoopCharacteristics isSequential="true"><bpmn:extensionElements>'
            '<zeebe:loopCharacteristics inputCollection="=a" inputElement="b" outputCollection="c" outputElement="=d"/>'
            "</bpmn:extensionElements></bpmn:multiInstanceLoopCharacteristics>",
        )
    ),
    "multi-instance that throws events (behavior None, One or Complex)": between(
        activity(
            ElementKind.TASK,
            parts='<bpmn:multiInstanceLoopCharacteristics behavior="Complex"><bpmn:loopCardinality>3</bpmn:loopCardinality>'
            "<bpmn:complexBehaviorDefinition><bpmn:condition>=a</bpmn:condition><bpmn:event>"
            '<bpmn:signalEventDefinition signalRef="S"/></bpmn:event></bpmn:complexBehaviorDefinition>'
            "</bpmn:multiInstanceLoopCharacteristics>",
        )
    ),
    "start or completion quantity above 1": between(
        activity(ElementKind.TASK, attributes='startQuantity="2" completionQuantity="3"')
    ),
    "standard loop": between(activity(ElementKind.TASK, parts='<bpmn:standardLoopCharacteristics loopMaximum="3"/>')),
    "compensation activity (isForCompensation)": compensation_at(EventPosition.BOUNDARY),
    "event sub-process (triggeredByEvent)": event_at(EventKind.SIGNAL, EventPosition.EVENT_SUB_PROCESS_START),
    "several event definitions": between(
        f'<bpmn:intermediateCatchEvent id="x">{DEFINITIONS[EventKind.MESSAGE]}{DEFINITIONS[EventKind.TIMER]}'
        "</bpmn:intermediateCatchEvent>"
    ),
    "parallel multiple event": between(
        f'<bpmn:intermediateCatchEvent id="x" parallelMultiple="true">{DEFINITIONS[EventKind.MESSAGE]}'
        f"{DEFINITIONS[EventKind.SIGNAL]}</bpmn:intermediateCatchEvent>"
    ),
    "instantiating receive task or event-based gateway": bpmn_file(
        activity(ElementKind.RECEIVE_TASK, attributes='instantiate="true"') + END + line("x", "end"), roots=ROOTS
    ),
    "event-based gateway of type Parallel": bpmn_file(
        '<bpmn:eventBasedGateway id="x" instantiate="true" eventGatewayType="Parallel"/>'
        + "".join(
            f'<bpmn:receiveTask id="r{name}" messageRef="{name}"/>' + line("x", f"r{name}", "end") for name in "MN"
        )
        + END,
        roots=ROOTS + ROOTS.replace("plan", "other").partition("<bpmn:signal")[0].replace('"M"', '"N"'),
    ),
}
