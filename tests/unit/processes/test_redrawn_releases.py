"""An office's changes to an older drawing merge into a release that has rearranged the diagram."""

import re
from pathlib import Path

import pytest

from saanphaen.engine import DiagramSteps, merge_diagrams, touched_parts, validate
from saanphaen.engine.bpmn.merging.parts import DEFAULT_LIMITS, DiagramParts
from saanphaen.engine.bpmn.merging.rearranged import is_rearranged
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.step_edits import NewStep, insert_step, remove_step
from tests.support.processes.drawings import board_of, crossings, faults

FILE = "provincial-plan.bpmn"
FILES = bundle("provincial-plan")
OLD = (Path(__file__).parents[2] / "fixtures/releases/db5ed66e/files/provincial-plan-1" / FILE).read_bytes()
BEFORE_CALL = (Path(__file__).parents[2] / "fixtures/releases/c1dc1fab1/files/provincial-plan-1" / FILE).read_bytes()
REVIEW = NewStep("ตรวจ", "deputy_governor", approval=True)
EDITS = {
    "task": lambda files: insert_step(files, FILE, NewStep("พิมพ์"), after="draft"),
    "approval in a new lane": lambda files: insert_step(files, FILE, REVIEW, before="sign_submission"),
    "approval with a correction": lambda files: insert_step(files, FILE, REVIEW, before="announce"),
    "in a sub-process": lambda files: insert_step(files, FILE, NewStep("พิมพ์"), after="return_data"),
    "on a return": lambda files: insert_step(files, FILE, NewStep("พิมพ์"), after="correct"),
    "removal": lambda files: remove_step(files, FILE, "analysis"),
}


def has_layout_of(original, content):
    return not is_rearranged(DiagramParts(original, FILE, DEFAULT_LIMITS), DiagramParts(content, FILE, DEFAULT_LIMITS))


def assert_only_widened(original, content):
    """Assert that a drawing is unchanged, apart from one gap for the steps that later releases added."""
    before, after = (board_of(diagram).drawing.shapes for diagram in (original, content))
    shifts = {(after[key].x - shape.x, after[key].y - shape.y) for key, shape in before.items()}
    assert len(shifts - {(0, 0)}) <= 1
    assert faults(content) == []


def changes(before, after):
    return {part.id for part in touched_parts(before, after) if not part.only_moved}


@pytest.mark.parametrize("edit", EDITS)
def test_an_edit_fits_the_new_layout_whichever_drawing_it_was_made_on(edit):
    customised = EDITS[edit]({**FILES, FILE: OLD}).files[FILE]

    upgraded = merge_diagrams(OLD, FILES[FILE], customised, own_wins=False)
    open_draft = merge_diagrams(OLD, customised, FILES[FILE], own_wins=False)

    assert upgraded.clashes == open_draft.clashes == ()
    assert changes(FILES[FILE], upgraded.content) == changes(OLD, customised)
    for content in (upgraded.content, open_draft.content, EDITS[edit](FILES).files[FILE]):
        assert faults(content) == []
        assert has_layout_of(FILES[FILE], content)
        assert crossings(content) <= crossings(FILES[FILE]) + 3


def test_an_office_that_rearranged_the_diagram_keeps_its_layout():
    spread = re.sub(rb' (x|y|width|height)="([\d.]+)"', lambda size: b' %b="%f"' % (size[1], 2 * float(size[2])), OLD)

    merged = merge_diagrams(OLD, FILES[FILE], spread, own_wins=True)

    assert_only_widened(spread, merged.content)


def with_group(content, key):
    shape = f'<bpmndi:BPMNShape bpmnElement="{key}"><dc:Bounds x="0" y="0" width="90" height="60"/></bpmndi:BPMNShape>'
    content = content.replace(b"</bpmn:process>", f'<bpmn:group id="{key}"/></bpmn:process>'.encode())
    return content.replace(b"</bpmndi:BPMNPlane>", f"{shape}</bpmndi:BPMNPlane>".encode())


def test_an_addition_that_cannot_be_placed_keeps_the_drawing_on_which_it_was_made():
    customised = with_group(OLD, "own")

    merged = merge_diagrams(OLD, FILES[FILE], customised, own_wins=False)

    assert_only_widened(customised, merged.content)


def test_the_diagram_is_laid_out_again_if_neither_drawing_takes_the_additions():
    merged = merge_diagrams(OLD, with_group(FILES[FILE], "shipped"), with_group(OLD, "own"), own_wins=False)

    assert faults(merged.content) == []
    assert {"shipped", "own"} <= board_of(merged.content).drawing.shapes.keys()


def successors(content):
    return {step.id: [way.target for way in step.ways] for step in DiagramSteps(content).steps()}


@pytest.mark.parametrize("own_wins", [True, False])
@pytest.mark.parametrize("step", [NewStep("พิมพ์"), REVIEW])
def test_the_call_follows_a_survey_with_a_new_deadline_and_an_added_step(step, own_wins):
    files = {**FILES, FILE: BEFORE_CALL.replace(b"cycle:survey", b"cycle:analysis")}
    files |= insert_step(files, FILE, step, after="survey").files

    merged = merge_diagrams(BEFORE_CALL, FILES[FILE], files[FILE], own_wins=own_wins)

    paths = successors(merged.content)
    assert merged.clashes == ()
    assert b"cycle:survey" not in merged.content
    assert b"=calls_for_projects = true" in merged.content
    assert paths["survey"] == successors(files[FILE])["survey"]
    assert {key for key, targets in paths.items() if "draft" in targets} == {"has_call", "collect_proposals"}
    assert len(validate({**files, FILE: merged.content}).problems) == len(validate(files).problems)
    assert faults(merged.content) == []


@pytest.mark.parametrize("own_wins", [True, False])
def test_one_side_gives_the_whole_path_if_the_office_removed_the_survey(own_wins):
    customised = remove_step({**FILES, FILE: BEFORE_CALL}, FILE, "survey").files[FILE]

    merged = merge_diagrams(BEFORE_CALL, FILES[FILE], customised, own_wins=own_wins)

    assert {"survey", "collect_proposals"} <= set(merged.clashes)
    assert successors(merged.content) == successors(FILES[FILE] if own_wins else customised)
    assert faults(merged.content) == []
