"""Each stage of a shipped diagram fits a screen, few flows cross, and nothing lies on anything else."""

from __future__ import annotations

import unicodedata
from itertools import combinations, pairwise

import pytest
from lxml import etree

from saanphaen.engine import DiagramSteps
from saanphaen.engine.bpmn.layout.board import Board
from saanphaen.engine.bpmn.layout.drawing import DiagramShape
from saanphaen.engine.bpmn.layout.routes import segment_crosses_shape
from saanphaen.web.core.display.diagrams import steps_of
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.stages import divide_into_stages
from tests.support.processes.drawings import board_of, crossings, faults, grown

STAGE_WIDTH, STAGE_HEIGHT = 1100, 750
CROSSINGS = {"provincial-plan": 2, "cluster-plan": 2, "action-plan": 1}
LETTER_WIDTH, LINE_HEIGHT = 6, 18


def diagram(process_id: str) -> bytes:
    return bundle(process_id)[f"{process_id}.bpmn"]


def labels_of(content: bytes) -> dict[str, DiagramShape]:
    """Return the labels' bounds, widened where a name has outgrown them."""
    root = etree.fromstring(content)
    names = {element.get("id"): element.get("name", "") for element in root.iter("{*}*")}
    labels = {}
    for label in root.iter("{*}BPMNLabel"):
        key = label.getparent().get("bpmnElement")
        x, y, width, height = (float(label[0].get(name)) for name in ("x", "y", "width", "height"))
        letters = sum(unicodedata.category(letter) != "Mn" for letter in names[key])
        needed = max(width, LETTER_WIDTH * letters / max(1, height // LINE_HEIGHT))
        labels[key] = DiagramShape(x + (width - needed) / 2, y, needed, height)
    return labels


def collisions(board: Board, labels: dict[str, DiagramShape]) -> list[tuple[str, str]]:
    found = [(first, second) for first, second in combinations(labels, 2) if labels[first].overlaps(labels[second])]
    for key, label in labels.items():
        for other, shape in board.drawing.shapes.items():
            solid = grown(shape, -9) if shape.width == shape.height == 50 else shape  # a gateway's corners are empty
            if solid.overlaps(label) and not (shape.kind and shape.contains(label)):
                found.append((key, other))
        for flow, line in board.drawing.edges.items():
            found += [(key, flow) for segment in pairwise(line) if segment_crosses_shape(*segment, label)]
    return found


@pytest.mark.parametrize("process_id", SHIPPED)
def test_nothing_overlaps_and_few_flows_cross(process_id: str) -> None:
    content = diagram(process_id)

    assert faults(content) == []
    assert collisions(board_of(content), labels_of(content)) == []
    assert crossings(content) == CROSSINGS.get(process_id, 0)


@pytest.mark.parametrize("process_id", SHIPPED)
def test_each_stage_fits_a_screen(process_id: str) -> None:
    content = diagram(process_id)
    shapes = board_of(content).drawing.shapes
    for stage in divide_into_stages(DiagramSteps(content).parsed().processes[0]):
        steps = [shapes[key] for key in stage.elements if not shapes[key].kind]
        assert max(step.right for step in steps) - min(step.x for step in steps) <= STAGE_WIDTH, stage.code
        assert max(step.bottom for step in steps) - min(step.y for step in steps) <= STAGE_HEIGHT, stage.code


def test_a_label_on_a_line_would_be_found() -> None:
    board = board_of(diagram("consultation"))
    flow, line = next(iter(board.drawing.edges.items()))

    assert ("label", flow) in collisions(board, {"label": grown(DiagramShape(*line[0], 0, 0), 10)})


def test_steps_in_several_rows_are_listed_in_the_order_of_the_work() -> None:
    expected = ["plan_meeting", "sign_invitation", "hold_meeting", "answer", "amend_draft", "publish_answers"]

    listed = [step.element_id for step in steps_of(diagram("consultation"), "consultation")]

    assert [key for key in listed if key in expected] == expected
