"""A diagram that contains every kind of element that the engine runs."""

from __future__ import annotations

from itertools import count
from typing import Final

_NAMESPACES: Final = (
    'xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:di="http://www.omg.org/spec/DD/20100524/DI"'
    ' xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC"'
)
_STEPS: Final = (
    "task",
    "userTask",
    "serviceTask",
    "sendTask",
    "receiveTask",
    "scriptTask",
    "manualTask",
    "businessRuleTask",
    "callActivity",
    "subProcess",
    "adHocSubProcess",
    "transaction",
    "exclusiveGateway",
    "parallelGateway",
    "inclusiveGateway",
    "eventBasedGateway",
    "complexGateway",
    "startEvent",
    "endEvent",
    "intermediateThrowEvent",
)
_EVENTS: Final = {
    "startEvent": ("message", "timer", "signal", "conditional"),
    "intermediateCatchEvent": ("message", "timer", "signal", "conditional", "link"),
    "intermediateThrowEvent": ("message", "signal", "escalation", "link", "compensate"),
    "endEvent": ("message", "signal", "escalation", "error", "compensate", "terminate"),
    "boundaryEvent": ("message", "timer", "signal", "conditional", "escalation", "error", "compensate"),
}
_LOOPS: Final = ("multiInstanceLoopCharacteristics", "standardLoopCharacteristics")


def every_shape(name: str = "ขั้น") -> str:
    """Return the diagram as XML; every step is called the same."""
    steps: list[str] = []
    shapes: list[str] = []
    numbers = count()

    def add(tag: str, inside: str = "", attributes: str = "") -> None:
        number = next(numbers)
        size = (36, 36) if tag.endswith("Event") else (50, 50) if tag.endswith("Gateway") else (100, 80)
        place = f'x="{160 * (number % 10)}" y="{140 * (number // 10)}" width="{size[0]}" height="{size[1]}"'
        steps.append(f'<bpmn:{tag} id="n{number}" name="{name}" {attributes}>{inside}</bpmn:{tag}>')
        shapes.append(
            f'<bpmndi:BPMNShape id="n{number}_di" bpmnElement="n{number}"><dc:Bounds {place}/></bpmndi:BPMNShape>'
        )

    for tag in _STEPS:
        add(tag)
    for loop in _LOOPS:
        add("userTask", f"<bpmn:{loop}/>")
    for tag, kinds in _EVENTS.items():
        for kind in kinds:
            host = 'attachedToRef="n1"' if tag == "boundaryEvent" else ""
            add(tag, f'<bpmn:{kind}EventDefinition id="d{len(steps)}"/>', host)
    steps.append('<bpmn:dataObject id="data"/>')
    add("dataObjectReference", attributes='dataObjectRef="data"')
    flow = '<bpmn:sequenceFlow id="flow" sourceRef="n12" targetRef="n0"/>'
    line = (
        '<bpmndi:BPMNEdge id="flow_di" bpmnElement="flow"><di:waypoint x="370" y="140"/><di:waypoint x="50" y="80"/>'
        "</bpmndi:BPMNEdge>"
    )
    plane = f'<bpmndi:BPMNPlane id="plane" bpmnElement="every">{"".join(shapes)}{line}</bpmndi:BPMNPlane>'
    return (
        f'<bpmn:definitions {_NAMESPACES} id="all" targetNamespace="t"><bpmn:process id="every" name="{name}"'
        f' isExecutable="true">{"".join(steps)}{flow}</bpmn:process><bpmndi:BPMNDiagram id="drawing">{plane}'
        "</bpmndi:BPMNDiagram></bpmn:definitions>"
    )
