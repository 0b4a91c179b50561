"""Every diagram is divided into stages, whether it is shipped, old, changed or unmarked."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from saanphaen.engine.bpmn.reader import read
from saanphaen.web.core.display.stages import STAGE_LABELS
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.stages import divide_into_stages
from tests.support.engine.bpmn import process

RELEASES = Path(__file__).parents[2] / "fixtures" / "releases"
PLAN = bundle("provincial-plan")["provincial-plan.bpmn"]
PATH = ["work_plan", "data_returns", "draft", "consultation", "committee", "submission", "review", "announcement"]


def parse(xml):
    return read(xml, "test.bpmn").processes[0]


def chain(length):
    builder = process("own").start()
    for number in range(length):
        builder.user_task(f"step_{number}", name=f"Step {number}")
    return parse(*builder.end().file().values())


@pytest.mark.parametrize("key", SHIPPED)
def test_every_shipped_element_is_in_one_labelled_stage(key):
    model = parse(bundle(key)[f"{key}.bpmn"])
    stages = divide_into_stages(model)

    assert sorted(element for stage in stages for element in stage.elements) == sorted(model.elements)
    assert all(stage.name or stage.code in STAGE_LABELS for stage in stages)


def test_every_release_of_the_plan_has_the_statutory_path():
    released = [file.read_bytes() for file in RELEASES.glob("*/files/*/provincial-plan.bpmn")]
    assert released
    for xml in (PLAN, *released):
        stages = {stage.code: stage for stage in divide_into_stages(parse(xml)) if not stage.is_parallel}
        assert list(stages) == PATH
        assert stages["review"].returns_to == ("consultation", "submission")


def test_an_inserted_step_joins_the_stage_before_it():
    added = b'<bpmn:userTask id="legal"/><bpmn:sequenceFlow id="to_legal" sourceRef="consult" targetRef="legal"/>'
    xml = PLAN.replace(b'sourceRef="consult"', b'sourceRef="legal"').replace(
        b"</bpmn:process>", added + b"</bpmn:process>"
    )

    stages = divide_into_stages(parse(xml))

    assert [stage.code for stage in stages if not stage.is_parallel] == PATH
    assert [stage.code for stage in stages if "legal" in stage.elements] == ["consultation"]


@pytest.mark.parametrize(("steps", "stages"), [(0, 1), (3, 3), (40, 8)])
def test_an_unmarked_diagram_has_one_to_eight_stages(steps, stages):
    assert len(divide_into_stages(chain(steps))) == stages


def test_an_office_names_its_own_stage():
    model = chain(4)
    marked = replace(model.elements["step_1"], properties={"saanphaen:stageName": "review"})

    stages = divide_into_stages(replace(model, elements={**model.elements, "step_1": marked}))

    assert [stage.name for stage in stages] == ["Step 0", "review"]
