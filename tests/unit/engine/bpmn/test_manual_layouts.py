"""Inserting a step into a shipped diagram keeps its manual layout."""

from pathlib import Path

import pytest

from saanphaen.engine import DiagramSteps
from tests.support.engine.bpmn_xml import bpmn_file, line
from tests.support.engine.layout_checks import SHIPPED, drawn
from tests.support.speedups.sampling import sample_cases

TASK = bpmn_file(
    '<bpmn:userTask id="task"/><bpmn:startEvent id="start"/><bpmn:endEvent id="next"/>' + line("start", "task", "next")
)


@pytest.mark.parametrize("path", sample_cases(SHIPPED, "manual layouts", every=4), ids=lambda path: path.stem)
def test_whoever_arranged_a_diagram_by_hand_finds_it_again(path: Path):
    data = path.read_bytes()
    before, _ = drawn(data)
    ways_between = [way.id for step in DiagramSteps(data).steps() for way in step.ways]
    stayed = 0

    for way in ways_between:
        steps = DiagramSteps(data)
        steps.insert(TASK, way, name="ขั้นตอนใหม่")
        after, edges = drawn(steps.written())
        assert len(edges) > 1
        stayed += all(after[name][0] >= x and after[name][1] >= y for name, (x, y, *_size) in before.items())

    assert stayed > 0.9 * len(ways_between), "only where no room can be made is all arranged anew"
