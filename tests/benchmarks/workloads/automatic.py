"""Generates fully automatic diagrams: sequences, a fork, a multi-instance task and nested calls.

`ENGINE_DIALECT` writes script tasks in the engine's syntax and `SPIFFWORKFLOW_DIALECT` in SpiffWorkflow's. The files
are otherwise identical.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final

_HEAD: Final = (
    '<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL"'
    ' xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" id="definitions" targetNamespace="https://saanphaen.org/bench">'
)


@dataclass(frozen=True, slots=True)
class Dialect:
    """The XML templates for a script and for a multi-instance marker in one engine's syntax."""

    script: str
    multi_instance_marker: str


ENGINE_DIALECT: Final = Dialect(
    script='<bpmn:extensionElements><zeebe:script expression="= {value}" resultVariable="x"/></bpmn:extensionElements>',
    multi_instance_marker="<bpmn:multiInstanceLoopCharacteristics>"
    "<bpmn:loopCardinality>= {count}</bpmn:loopCardinality>"
    "</bpmn:multiInstanceLoopCharacteristics>",
)
SPIFFWORKFLOW_DIALECT: Final = Dialect(
    script="<bpmn:script>x = {value}</bpmn:script>",
    multi_instance_marker="<bpmn:multiInstanceLoopCharacteristics><bpmn:loopCardinality>{count}</bpmn:loopCardinality>"
    "</bpmn:multiInstanceLoopCharacteristics>",
)


@dataclass(frozen=True, slots=True)
class DiagramStructure:
    """The structure of a generated diagram.

    It has `steps` tasks in sequence, unless one of the other sizes is set: the `branches` of a fork, the number of
    parallel instances of a multi-instance task, or nested `calls`.
    """

    name: str
    steps: int = 1
    branches: int = 0
    parallel_count: int = 0
    calls: int = 0

    @property
    def process(self) -> str:
        """The ID of the process to start."""
        return f"bench-{self.name}"

    @property
    def instances(self) -> int:
        """The number of instances that one start creates."""
        return 1 + self.calls

    def files(self, dialect: Dialect) -> Mapping[str, bytes]:
        """Return the files of the bundle by name."""
        if not self.calls:
            return {f"{self.process}.bpmn": self._file(self.process, self._body(dialect))}
        names = [self.process, *(f"{self.process}-{level}" for level in range(1, self.calls + 1))]
        bundle = {}
        for name, called in zip(names, [*names[1:], ""], strict=True):
            body = _chain([_call(called)] if called else [_script(dialect, 1)])
            bundle[f"{name}.bpmn"] = self._file(name, body)
        return bundle

    def _body(self, dialect: Dialect) -> str:
        if self.branches:
            return _fork([_script(dialect, number) for number in range(1, self.branches + 1)])
        if self.parallel_count:
            return _chain([_script(dialect, 1, inside=dialect.multi_instance_marker.format(count=self.parallel_count))])
        return _chain([_script(dialect, number) for number in range(1, self.steps + 1)])

    @staticmethod
    def _file(process: str, body: str) -> bytes:
        inside = f'<bpmn:process id="{process}" isExecutable="true">{body}</bpmn:process>'
        return f"{_HEAD}{inside}</bpmn:definitions>".encode()


SHAPES: Final = (
    DiagramStructure("sequence-1", steps=1),
    DiagramStructure("sequence-5", steps=5),
    DiagramStructure("sequence-15", steps=15),
    DiagramStructure("fork", branches=5),
    DiagramStructure("many-300", parallel_count=300),
    DiagramStructure("calls-5", calls=5),
)


def build_chain_diagram(elements: int) -> bytes:
    """Return a sequential diagram with about this number of elements, counting nodes and flows."""
    return DiagramStructure(f"chain-{elements}", steps=max(1, elements // 2 - 2)).files(ENGINE_DIALECT)[
        f"bench-chain-{elements}.bpmn"
    ]


def _script(dialect: Dialect, number: int, inside: str = "") -> tuple[str, str]:
    name = f"step_{number}"
    return (
        name,
        f'<bpmn:scriptTask id="{name}">{dialect.script.format(value=number)}{{flows}}{inside}</bpmn:scriptTask>',
    )


def _call(process: str) -> tuple[str, str]:
    called = f'<bpmn:extensionElements><zeebe:calledElement processId="{process}"/></bpmn:extensionElements>'
    return "call", f'<bpmn:callActivity id="call" calledElement="{process}">{called}{{flows}}</bpmn:callActivity>'


def _chain(steps: list[tuple[str, str]]) -> str:
    nodes = [("start", '<bpmn:startEvent id="start">{flows}</bpmn:startEvent>'), *steps]
    nodes.append(("end", '<bpmn:endEvent id="end">{flows}</bpmn:endEvent>'))
    return _to_xml(nodes, [(nodes[index][0], nodes[index + 1][0]) for index in range(len(nodes) - 1)])


def _fork(steps: list[tuple[str, str]]) -> str:
    nodes = [
        ("start", '<bpmn:startEvent id="start">{flows}</bpmn:startEvent>'),
        ("fork", '<bpmn:parallelGateway id="fork">{flows}</bpmn:parallelGateway>'),
        *steps,
        ("join", '<bpmn:parallelGateway id="join">{flows}</bpmn:parallelGateway>'),
        ("end", '<bpmn:endEvent id="end">{flows}</bpmn:endEvent>'),
    ]
    branch_flows = [pair for name, _ in steps for pair in (("fork", name), (name, "join"))]
    return _to_xml(nodes, [("start", "fork"), *branch_flows, ("join", "end")])


def _to_xml(nodes: list[tuple[str, str]], flows: list[tuple[str, str]]) -> str:
    """Return the XML of nodes and flows. Each node lists its own flows, because SpiffWorkflow requires that."""
    incoming: dict[str, list[str]] = {}
    outgoing: dict[str, list[str]] = {}
    for number, (source, target) in enumerate(flows):
        outgoing.setdefault(source, []).append(f"<bpmn:outgoing>flow_{number}</bpmn:outgoing>")
        incoming.setdefault(target, []).append(f"<bpmn:incoming>flow_{number}</bpmn:incoming>")
    xml_parts = [text.format(flows="".join(incoming.get(name, []) + outgoing.get(name, []))) for name, text in nodes]
    xml_parts += [
        f'<bpmn:sequenceFlow id="flow_{number}" sourceRef="{source}" targetRef="{target}"/>'
        for number, (source, target) in enumerate(flows)
    ]
    return "".join(xml_parts)
