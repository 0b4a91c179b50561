"""The editor suggests an outcome for each flow, and finds the results of the steps before a task."""

from __future__ import annotations

import pytest

from saanphaen.engine import DiagramSteps, Element, Process, validate
from saanphaen.web.processes.text import step_order
from saanphaen.web.processes.text.expressions.condition_form import guess_path_answer
from saanphaen.web.processes.text.expressions.known_values import KnownValue, KnownValues
from saanphaen.web.processes.text.step_order import StepOrder, steps_before
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.bpmn import process as drawn
from tests.support.engine.bpmn_xml import bpmn_file, flow, line
from tests.support.web import DECIDE_FILE

OUTCOME = KnownValue("outcome", "ผล", "choice", (("approve", "เห็นชอบ"), ("reject", "ไม่เห็นชอบ"), ("x", "ส่งกลับ")))
STEPS = (
    '<bpmn:startEvent id="s"/><bpmn:exclusiveGateway id="g"/><bpmn:endEvent id="e"/><bpmn:endEvent id="no"/>'
    + "".join(f'<bpmn:task id="{name}"/>' for name in ("write", "decide", "mend"))
    + line("s", "write", "decide", "g")
    + line("g", "write")
    + line("g", "mend", "decide")
    + line("g", "no")
)


@pytest.mark.parametrize(
    ("way", "onward", "answer"),
    [("g_write", "", "x"), ("g_mend", "", "x"), ("g_e", "", "approve"), ("g_no", '=outcome = "approve"', "reject")],
)
def test_a_way_back_is_for_sending_back_and_no_answer_is_proposed_twice(way: str, onward: str, answer: str) -> None:
    steps = DiagramSteps(bpmn_file(STEPS + (flow("g", "e", onward) if onward else flow("g", "e")))).steps()

    assert (
        guess_path_answer(OUTCOME, next(one for step in steps for one in step.ways if one.id == way), steps) == answer
    )


@pytest.mark.parametrize("name", PLANNING_CYCLE_PROCESSES)
def test_all_steps_at_once_find_before_them_what_each_finds_alone(name: str) -> None:
    for process in validate(bundle(name)).definitions[0].processes:
        order = StepOrder(process)
        for step in process.elements:
            found = {one for place, one in enumerate(order.steps) if order.before(step) >> place & 1}
            assert found == set(steps_before(process, step)) - {step}


def test_a_late_gateway_knows_the_first_result_without_walking_back_to_it(monkeypatch: pytest.MonkeyPatch) -> None:
    long = drawn("long").start().script("sum", "=1", "total")
    for number in range(300):
        long.exclusive(f"g{number}")
    files = {**long.user_task("decide", form="decide").exclusive("last").end().file(), DECIDE_FILE[0]: DECIDE_FILE[1]}
    known = KnownValues(validate(files).definitions[0].processes, files)
    known.at("g299")
    walked, ahead = list[str](), step_order._direct_predecessors

    def counted(process: Process, element: Element) -> list[str]:
        walked.append(element.id)
        return ahead(process, element)

    monkeypatch.setattr(step_order, "_direct_predecessors", counted)

    assert [value.name for value in known.at("last")][:3] == ["comment", "outcome", "total"]
    assert len(walked) <= 100
    assert "outcome" not in {value.name for value in known.at("g299")}
