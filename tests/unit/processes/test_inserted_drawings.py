"""What the step dialog draws lies on no other shape, flow or label."""

from dataclasses import replace
from random import Random

import pytest
from lxml import etree

from saanphaen.engine import DiagramSteps, EventKind, with_layout
from saanphaen.engine.bpmn.layout.collisions import Layer, Part
from saanphaen.engine.bpmn.layout.untangling import collisions_in
from saanphaen.workflows.core.calendar.late_choice import FOLLOW_POLICY, LAPSE
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from tests.support.processes.dialog_drafts import FILE, HOLDS, TRIP, random_draft, with_parallel_steps
from tests.support.processes.drawings import board_of, faults
from tests.support.speedups.sampling import SEED, rounds

REVIEW = NewStep("Review", "governor", approval=True, return_to="ask")


def drawn(files):
    return {**files, FILE: with_layout(files[FILE])}


def collisions(content):
    return collisions_in(etree.fromstring(content))


@pytest.mark.parametrize("number", range(rounds(4, 100)))
def test_random_edits_leave_no_collision(number):
    first = drawn(with_parallel_steps(TRIP) if number % 2 else TRIP)
    places = [("after", "ask"), ("before", "end")]

    files, _steps = random_draft(
        Random(f"{SEED} {number}"), first, FILE, places, list(HOLDS), late_choices=[FOLLOW_POLICY, LAPSE]
    )

    assert (faults(files[FILE]), collisions(files[FILE])) == ([], set())


def test_an_approval_after_a_timer_stands_below_the_main_flow():
    diagram = DiagramSteps(drawn(TRIP)[FILE])
    timer = diagram.attach("ask", EventKind.TIMER, interrupts=True)

    edit = insert_step({**TRIP, FILE: diagram.written()}, FILE, replace(REVIEW, return_to=""), after=timer)

    shapes = board_of(edit.files[FILE]).drawing.shapes
    assert shapes[edit.step].y > shapes["ask"].bottom
    assert collisions(edit.files[FILE]) == set()


def test_a_label_that_its_author_put_on_a_flow_stays_there():
    content = insert_step(drawn(TRIP), FILE, REVIEW, after="ask").files
    root = etree.fromstring(content[FILE])
    label = next(root.iter("{*}BPMNLabel"))
    x, y = board_of(content[FILE]).drawing.edges["a"][0]
    label[0].attrib.update({"x": f"{x + 5}", "y": f"{y - 5}", "width": "20", "height": "10"})
    on_flow = {(Part(Layer.LABEL, label.getparent().get("bpmnElement")), Part(Layer.LINE, "a"))}
    content[FILE] = etree.tostring(root)
    assert collisions(content[FILE]) == on_flow

    assert collisions(insert_step(content, FILE, NewStep("File", "governor"), before="end").files[FILE]) == on_flow
