"""Concurrent changes to a diagram are merged, and conflict only if they affect the same property or path."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from lxml import etree

from saanphaen.engine import DiagramSteps, merge_diagrams, touched_parts, validate
from saanphaen.web.processes.editor.building_blocks import BUILDING_BLOCKS
from saanphaen.workflows.processes.definitions import bundle

FILE = "provincial-plan.bpmn"
FILES = bundle("provincial-plan")
BASE = FILES[FILE]
TASK = next(piece for piece in BUILDING_BLOCKS.values() if b"userTask" in piece.content).content


def changed(change: Callable[[DiagramSteps], object]) -> bytes:
    steps = DiagramSteps(BASE)
    change(steps)
    return steps.written()


def names(content: bytes) -> dict[str, str]:
    return {step.id: step.name for step in DiagramSteps(content).steps()}


def behind(step: str, name: str) -> bytes:
    """Put a task behind a step, under ids of its own as the editor of diagrams gives them."""
    way = next(one for one in DiagramSteps(BASE).steps() if one.id == step).ways[0].id
    content = changed(lambda steps: steps.insert(TASK, way, name=name))
    for new in (one.id for one in touched_parts(BASE, content) if one.before is None):
        content = content.replace(f'"{new}"'.encode(), f'"{new}_{name}"'.encode())
        content = content.replace(f">{new}<".encode(), f">{new}_{name}<".encode())
    return content


def rules_of(content: bytes) -> set[str]:
    return {problem.rule for problem in validate({**FILES, FILE: content}).problems}


def test_changes_of_different_steps_are_both_kept_however_each_editor_spells_the_rest() -> None:
    own = changed(lambda steps: steps.rename("survey", "หนึ่ง"))
    theirs = changed(lambda steps: steps.rename("draft", "สอง"))
    spelt = theirs.replace(b'id="survey"', b'id="survey" startQuantity="1"')

    merged = merge_diagrams(BASE, own, spelt, own_wins=False)

    assert merged.clashes == ()
    assert {(one.id, one.after) for one in touched_parts(BASE, merged.content)} == {("survey", "หนึ่ง"), ("draft", "สอง")}
    assert rules_of(merged.content) == rules_of(BASE)


@pytest.mark.parametrize(("own_wins", "name"), [(True, "ของฉัน"), (False, "ของเขา")])
def test_the_same_step_clashes_and_all_else_is_put_together(own_wins: bool, name: str) -> None:
    own = changed(lambda steps: (steps.rename("draft", "ของฉัน"), steps.rename("survey", "หนึ่ง")))
    theirs = changed(lambda steps: (steps.rename("draft", "ของเขา"), steps.rename("amend", "สอง")))

    merged = merge_diagrams(BASE, own, theirs, own_wins=own_wins)

    assert merged.clashes == ("draft",)
    assert [names(merged.content)[step] for step in ("draft", "survey", "amend")] == [name, "หนึ่ง", "สอง"]


def test_a_change_that_is_sent_twice_is_made_once() -> None:
    own = behind("analysis", "a")

    merged = merge_diagrams(BASE, own, own, own_wins=False)

    assert (merged.clashes, touched_parts(own, merged.content)) == ((), [])


def test_two_new_steps_are_both_connected_and_no_step_lies_on_another() -> None:
    own, theirs = behind("work_plan", "a"), behind("analysis", "b")

    merged = merge_diagrams(BASE, own, theirs, own_wins=False)

    steps = {step.id: step for step in DiagramSteps(merged.content).steps()}
    assert merged.clashes == ()
    assert [steps[steps[one].ways[0].target].name for one in ("work_plan", "analysis")] == ["a", "b"]
    assert rules_of(merged.content) == rules_of(own)
    boxes = [
        [float(shape[0].get(name)) for name in ("x", "y", "width", "height")]
        for shape in etree.fromstring(merged.content).iter("{*}BPMNShape")
        if shape.get("bpmnElement") in steps and steps[shape.get("bpmnElement")].kind == "userTask"
    ]
    meeting = [(a, b) for a in boxes for b in boxes if a is not b and abs(a[0] - b[0]) < 100 and abs(a[1] - b[1]) < 80]
    assert meeting == []


@pytest.mark.parametrize("own_wins", [True, False])
def test_a_way_to_a_step_that_the_other_took_out_clashes_and_never_leads_nowhere(own_wins: bool) -> None:
    own = changed(lambda steps: steps.connect("work_plan", "survey"))
    theirs = changed(lambda steps: steps.remove("survey"))

    merged = merge_diagrams(BASE, own, theirs, own_wins=own_wins)

    steps = DiagramSteps(merged.content).steps()
    assert merged.clashes != ()
    assert ("survey" in names(merged.content)) is own_wins
    assert {way.target for step in steps for way in step.ways} <= {step.id for step in steps}


@pytest.mark.parametrize(("own_wins", "name"), [(True, "mine"), (False, "theirs")])
def test_a_conflict_in_one_property_keeps_the_other_changes_of_the_step(own_wins, name):
    output = b'<zeebe:output source="=calls_for'
    own, theirs = (
        changed(lambda steps, side=side: steps.rename("survey", side)).replace(
            output, f'<zeebe:output source="=1" target="{side}"/>'.encode() + output
        )
        for side in ("mine", "theirs")
    )

    merged = merge_diagrams(BASE, own, theirs, own_wins=own_wins)

    assert (merged.clashes, names(merged.content)["survey"]) == (("survey",), name)
    assert merged.content.count(b'target="mine"') == merged.content.count(b'target="theirs"') == 1


@pytest.mark.parametrize("source", ["analysis", "has_call"])
def test_steps_that_both_put_on_one_flow_run_in_sequence(source):
    own, theirs = behind(source, "a"), behind(source, "b")

    merged = merge_diagrams(BASE, own, theirs, own_wins=True)

    steps = {step.id: step for step in DiagramSteps(merged.content).steps()}
    first = steps[steps[source].ways[0].target]
    assert (merged.clashes, first.name, steps[first.ways[0].target].name) == ((), "b", "a")
    assert rules_of(merged.content) == rules_of(own)
