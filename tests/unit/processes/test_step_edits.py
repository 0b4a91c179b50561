"""Inserting and removing steps leaves the shipped diagrams valid and legible."""

from contextlib import closing
from dataclasses import replace
from itertools import combinations, pairwise

import pytest
from lxml import etree

from saanphaen.engine import ChangeRefused, DiagramSteps
from saanphaen.engine.bpmn.layout.drawn import PLANE, DiagramPlane
from saanphaen.engine.bpmn.layout.routes import segment_crosses_shape
from saanphaen.workflows import install
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.processes.deploy_rules.added_steps import find_bypasses
from saanphaen.workflows.processes.step_edits import (
    CORRECTION,
    Condition,
    NewStep,
    SelectedStep,
    StepEditRefused,
    condition_subjects,
    insert_step,
    read_step,
    remove_step,
    unused_forms,
)
from tests.support.speedups.sampling import sample_cases

PLAN, FILE = bundle("provincial-plan"), "provincial-plan.bpmn"
REVIEW = NewStep("ตรวจ", "nesdc", approval=True)
STILL_NEEDED = {"needed_step_missing", "required_step_gone", "result_gone", "role_without_authority"}


@pytest.fixture(scope="module")
def errors():
    def check(files):
        with engine.reading() as read:
            return {one.rule for one in read.deployments.check_proposed(files) if one.severity == "error"}

    with closing(install.open_engine("sqlite://", deploy=True)) as engine:
        yield check


def parsed(files, file=FILE):
    return DiagramSteps(files[file]).parsed().processes[0]


def structure(files, file):
    flows = {(one.id, one.source, one.target) for one in parsed(files, file).flows.values()}
    return flows, set(files), DiagramSteps(files[file]).lanes()


def drawing_faults(files, file):
    root, process = etree.fromstring(files[file]), parsed(files, file)
    drawing = DiagramPlane.from_xml(next(root.iter(PLANE)), root).before
    shapes = {key: drawing.shapes[key] for key, one in process.elements.items() if not one.attached_to}
    # Coordinates are rounded, so a line may begin a fraction of a pixel inside its own shape.
    shapes = {key: replace(one, x=one.x + 0.1, width=one.width - 0.2) for key, one in shapes.items() if not one.kind}
    lines = [(flow, line) for flow in process.flows for line in pairwise(drawing.edges[flow])]
    overlaps = {(one, other) for one, other in combinations(shapes, 2) if shapes[one].overlaps(shapes[other])}
    return overlaps | {
        (flow, key) for flow, line in lines for key, shape in shapes.items() if segment_crosses_shape(*line, shape)
    }


TASKS = [
    (key, step.id)
    for key in PLANNING_CYCLE_PROCESSES
    for step in parsed(bundle(key), f"{key}.bpmn").elements.values()
    if step.user_task
]


@pytest.mark.parametrize(("key", "task"), sample_cases(TASKS, "step edits", every=19))
def test_every_shipped_task_can_be_edited(errors, key, task):
    files, file = bundle(key), f"{key}.bpmn"
    before = insert_step(files, file, REVIEW, before=task)
    both = insert_step(before.files, file, REVIEW, after=task)
    restored = remove_step(remove_step(both.files, file, both.step).files, file, before.step).files
    removed = remove_step(files, file, task).files

    assert errors(both.files) == set()
    assert structure(restored, file) == structure(files, file)
    assert errors(removed) <= STILL_NEEDED
    assert (task in parsed(removed, file).elements, unused_forms(removed)) == (False, set())
    assert drawing_faults(both.files, file) | drawing_faults(restored, file) == set()


@pytest.mark.parametrize(
    ("step", "before", "target"),
    [
        ("sign_submission", True, "amend"),
        ("committee_resolution", False, "amend"),
        ("draft", False, "draft"),
        ("draft", True, "survey"),
        ("announce", True, CORRECTION),  # the national review does not answer twice
        ("cluster_input", True, CORRECTION),
        ("submit", False, CORRECTION),  # the plan is already submitted
        ("record_committee", True, CORRECTION),  # the resolution would never be recorded
    ],
)
def test_the_recommended_return(step, before, target):
    assert SelectedStep(PLAN, FILE, step).return_targets(before=before)[0] == target


@pytest.mark.parametrize(
    ("new", "place", "joining", "repeating"),
    [
        (REVIEW, {"before": "sign_submission"}, [], []),
        (REVIEW, {"after": "committee_resolution"}, ["substance"], []),
        (NewStep("พิมพ์"), {"before": "sign_submission"}, [], ["substance"]),
        (NewStep("พิมพ์", "governor"), {"after": "consult"}, ["must_consult"], []),
    ],
)
def test_the_paths_that_bypass_a_new_step(errors, new, place, joining, repeating):
    files = insert_step(PLAN, FILE, new, **place).files

    (found,) = find_bypasses(parsed(files), parsed(PLAN))

    assert ([one.source for one in found.joining], [one.source for one in found.repeating]) == (joining, repeating)
    assert found.branching == []  # An unchanged plan ends apart, and so bypasses nothing.
    assert errors(files) == set()


@pytest.mark.parametrize(
    ("field", "value"),
    [
        *(("name", name) for name in (" ", "a\x00", "ก" * 256)),
        *(("role", role) for role in ("auditor", "cluster_head", "nobody")),
        *(("due", due) for due in ("working-days:0", "working-days:1000", '"')),
        ("return_to", "announce"),
    ],
)
def test_an_invalid_setting_is_named(field, value):
    with pytest.raises(StepEditRefused) as refused:
        insert_step(PLAN, FILE, NewStep(**{"name": "ตรวจ", "approval": True, field: value}), before="draft")
    assert refused.value.facts["field"] == field


@pytest.mark.parametrize("place", [{"before": "received"}, {"after": "finished"}, {"after": "signed"}, {"after": "x"}])
def test_an_impossible_place_is_refused(place):
    with pytest.raises(ChangeRefused):
        insert_step(PLAN, FILE, REVIEW, **place)


def test_a_role_that_only_another_installation_has_added_is_unknown(errors):
    edit = insert_step(PLAN, FILE, NewStep("ตรวจ", "added_province_0123abcd"), before="draft")
    assert errors(edit.files) == {"unknown_role"}


def test_a_return_does_not_repeat_a_hearing_a_message_or_a_split():
    split = DiagramSteps(PLAN[FILE])
    split.connect("analysis", "no_cluster")

    assert (
        SelectedStep(bundle("consultation"), "consultation.bpmn", "answer").return_targets(before=True)[0] == CORRECTION
    )
    assert SelectedStep(PLAN, FILE, "submitted").return_targets(before=False) == [CORRECTION]
    assert SelectedStep({**PLAN, FILE: split.written()}, FILE, "draft").return_targets(before=True) == [
        "survey",
        "collect_proposals",
        CORRECTION,
    ]


def test_a_consultation_takes_the_roles_of_provinces_and_of_clusters(errors):
    files = bundle("consultation")
    for role in ("deputy_governor", "cluster_committee"):
        files = insert_step(files, "consultation.bpmn", replace(REVIEW, role=role), before="sign_invitation").files
    assert errors(files) == set()


def test_a_flow_may_have_a_waypoint_at_which_it_does_not_turn():
    diagram = DiagramSteps(b"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL"><process id="p">
    <startEvent id="a"/><endEvent id="b"/><sequenceFlow id="f" sourceRef="a" targetRef="b"/></process></definitions>""")
    diagram.lay_out()
    root = etree.fromstring(diagram.written())
    first = next(root.iter("{*}waypoint"))
    first.addnext(etree.Element(first.tag, x=str(float(first.get("x")) + 5), y=first.get("y")))

    assert drawing_faults(insert_step({FILE: etree.tostring(root)}, FILE, REVIEW, after="a").files, FILE) == set()


@pytest.mark.parametrize(("key", "task"), sample_cases(TASKS, "conditional steps", every=60))
def test_a_conditional_approval_by_all_fits_before_every_shipped_task(errors, key, task):
    files, file = bundle(key), f"{key}.bpmn"
    only_if = tuple(
        Condition(subject.name, "in", (next(iter(subject.options), "1"),))
        for subject in condition_subjects(SelectedStep(files, file, task))
        if subject.kind in {"number", "unit", "choice"}
    )
    new = replace(REVIEW, other_roles=("central_team",), everyone=True, only_if=only_if)

    edit = insert_step(files, file, new, before=task)

    assert errors(edit.files) == set()
    assert read_step(edit.files, file, edit.step).step.only_if == only_if
    assert structure(remove_step(edit.files, file, edit.step).files, file) == structure(files, file)
    assert drawing_faults(edit.files, file) == set()
