"""Each data feature in docs/engine/bpmn-support.md is executed or rejected as documented."""

from __future__ import annotations

from typing import Final

import pytest

from saanphaen.engine import InstanceState, Rehearsal
from saanphaen.engine.validation import validate
from saanphaen.engine.validation.support_page import DATA
from tests.support.engine.bpmn import process
from tests.support.engine.correlation_diagrams import ANSWERING, ASKING, correlated
from tests.support.engine.element_samples import OBJECTS, SPECIFICATION, moves
from tests.support.engine.other_engine_diagrams import chain

STORE: Final = '<bpmn:dataStoreReference id="STORE" name="archive"/>'
LOOP: Final = (
    "<bpmn:multiInstanceLoopCharacteristics><bpmn:loopDataInputRef>in</bpmn:loopDataInputRef>"
    "<bpmn:loopDataOutputRef>out</bpmn:loopDataOutputRef>"
    '<bpmn:inputDataItem id="one"/><bpmn:outputDataItem id="made"/></bpmn:multiInstanceLoopCharacteristics>'
)
SUBSCRIBED: Final = f"""<process id="p" isExecutable="true"><startEvent id="s"/><receiveTask id="get" messageRef="answer"/><endEvent id="e"/>
  {chain("s", "get", "e")}<correlationSubscription correlationKeyRef="key"><correlationPropertyBinding
  correlationPropertyRef="order"><dataPath>order</dataPath></correlationPropertyBinding></correlationSubscription></process>"""


def task(*inside: str, specification: str = SPECIFICATION) -> bytes:
    """Return a diagram with one task of type `work`, and what it says of its data."""
    builder = process("p").start().service_task("t", "work").end().holds(OBJECTS).holds(STORE)
    return builder.holds(specification + "".join(inside), "t").xml()


BOTH_WAYS = moves("Input", "DR_1", "in"), moves("Output", "out", "DR_2")
TRANSFORMED = moves("Input", "DR_1", "in", "<bpmn:transformation>= order + 1</bpmn:transformation>")
WHILE_EXECUTING = SPECIFICATION.replace(
    "</bpmn:inputSet>", "<bpmn:whileExecutingInputRefs>in</bpmn:whileExecutingInputRefs></bpmn:inputSet>"
)
ROWS: Final[dict[str, tuple[bytes, str | dict[str, object]]]] = {
    "data object, and references to it": (task(*BOTH_WAYS), {"order": 5, "ผลลัพธ์": [5]}),
    "state of a data object": (task(*BOTH_WAYS), {"order": 5, "ผลลัพธ์": [5]}),
    "property of a process or activity": (
        task('<bpmn:property id="pr" name="given"/>', moves("Input", "DR_1", "pr"), specification=""),
        {"order": 5, "made": [5]},
    ),
    "input/output specification, inputs and outputs of events": (task(BOTH_WAYS[0]), {"order": 5, "made": [5]}),
    "data association with a source, a transformation or assignments": (
        task(TRANSFORMED, BOTH_WAYS[1]),
        {"order": 5, "ผลลัพธ์": [6]},
    ),
    "data association that ends in a modeler's placeholder, or has no source": (
        task('<bpmn:property id="P" name="__targetRef_placeholder"/>', moves("Input", "STORE", "P"), specification=""),
        {"order": 5, "made": [None]},
    ),
    "data association with a data store": (task(moves("Input", "STORE", "in")), "data_association"),
    "several sources without a transformation": (task(moves("Input", "DR_1 DR_2", "in")), "data_association"),
    "inputs and outputs while executing": (task(*BOTH_WAYS, specification=WHILE_EXECUTING), "not_executed"),
    "correlation key of a collaboration, with its properties": (
        correlated(ASKING, ANSWERING),
        {"order": 5, "number": 7, "about": {"number": 7}, "correlation_orders": 7},
    ),
    "correlation subscription of a process": (correlated(SUBSCRIBED), {"order": 5}),
    "loopDataInputRef, inputDataItem, outputDataItem, loopDataOutputRef": (
        task(moves("Input", "DR_2", "in"), BOTH_WAYS[1], LOOP),
        {"order": 5, "ผลลัพธ์": [["a"], ["b"]]},
    ),
}


def test_no_row_is_left_without_a_case() -> None:
    assert list(ROWS) == [name for name, _ in DATA]


@pytest.mark.parametrize("row", [name for name, said in DATA if said.startswith("`")])
def test_what_a_row_refuses_is_refused_by_its_rule(row: str) -> None:
    data, rule = ROWS[row]

    assert {problem.rule for problem in validate({"a.bpmn": data}).errors} == {rule}
    assert dict(DATA)[row].startswith(f"`{rule}`")


@pytest.mark.parametrize("row", [name for name, said in DATA if not said.startswith("`")])
def test_what_a_row_says_is_executed_runs(row: str) -> None:
    data, expected = ROWS[row]
    answers = {
        "work": lambda seen: {"made": [seen.get("given", seen.get("one"))]},
        "think": {"about": {"number": 7}},
    }
    given = {"order": 5} | ({"ผลลัพธ์": ["a", "b"]} if b"loopDataInputRef" in data else {})
    play = Rehearsal({"a.bpmn": data}, answers=answers).start({**given, "number": 7} if b"asking" in data else given)
    play.send("answer", "5")

    assert play.state is InstanceState.COMPLETED
    assert play.variables == expected
