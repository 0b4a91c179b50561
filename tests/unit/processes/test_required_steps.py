"""New process versions cannot remove or bypass legally required steps."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from functools import reduce
from itertools import product
from pathlib import Path

import pytest

from saanphaen.engine import DiagramSteps, Limits, Process
from saanphaen.engine.bpmn.reader import read
from saanphaen.workflows.core.process_ids import PLANNING_CYCLE_PROCESSES
from saanphaen.workflows.processes.definitions import bundle, legally_required_steps
from saanphaen.workflows.processes.deploy_rules.added_steps import find_bypassed_steps
from saanphaen.workflows.processes.deploy_rules.exempting_answers import exempting_answers
from saanphaen.workflows.processes.deploy_rules.required_steps import NEED_GROUNDS, laws_by_step, required_steps
from tests.support.engine.bpmn_xml import flow, line
from tests.support.speedups.sampling import sample_cases

Edit = Callable[[str], str]
IN_THE_RELEASE = [
    process_id
    for process_id in PLANNING_CYCLE_PROCESSES
    if process_id not in {"external-review", "action-plan", "action-cycle"}
]
RELEASED = Path(__file__).parents[2] / "fixtures/releases/1a77777/files"
COMMITTEE, SIGNATURE, CONSULTATION, REVIEW = "committee_resolution", "sign_submission", "consult", "await_outcome"


def shipped(process_id: str = "provincial-plan") -> str:
    return re.sub(r"<bpmn:(incoming|outgoing)>[^<]*</bpmn:\1>", "", bundle(process_id)[f"{process_id}.bpmn"].decode())


def process(xml: str) -> Process:
    return read(xml.encode(), "a.bpmn", Limits()).processes[0]


def found(new: str, old: str) -> dict[str, str]:
    before = process(old)
    steps = {" ".join(str(before.elements[step].name).split()): step for step in laws_by_step(before)}
    problems = required_steps(None, "a.bpmn", process(new), before)
    return {
        steps[one.facts["name"]]: one.rule.removeprefix("required_step_")
        for one in problems
        if one.rule in NEED_GROUNDS
    }


def add(more: str) -> Edit:
    return lambda xml: xml.replace("</bpmn:process>", more + "</bpmn:process>")


def lead(source: str, target: str, instead: str, more: str = "") -> Edit:
    said = f'sourceRef="{source}" targetRef="{{}}"'
    return lambda xml: add(more)(xml.replace(said.format(target), said.format(instead)))


def without(task: str) -> Edit:
    its = rf'<bpmn:userTask id="{task}".*?</bpmn:userTask>|<bpmn:sequenceFlow [^>]*sourceRef="{task}"[^>]*/>'
    return lambda xml: re.sub(its, "", xml, flags=re.DOTALL)


def swap(old: str, new: str) -> Edit:
    return lambda xml: xml.replace(old, new)


TASK = '<bpmn:userTask id="x"/>'
BESIDE = (
    f'{TASK}<bpmn:parallelGateway id="a"/><bpmn:parallelGateway id="b"/>'
    + line("a", "x", "b", "signed")
    + line("a", SIGNATURE)
)
TIMER = f'<bpmn:boundaryEvent id="t" attachedToRef="{COMMITTEE}"><bpmn:timerEventDefinition/></bpmn:boundaryEvent>'
SENDS = '<bpmn:serviceTask id="x"><bpmn:extensionElements><zeebe:taskDefinition type="plan.submit"/></bpmn:extensionElements></bpmn:serviceTask>'
CHECK = '<bpmn:exclusiveGateway id="big"/><bpmn:userTask id="check"/><bpmn:exclusiveGateway id="checked"/>'
FREES = '<bpmn:userTask id="x"><bpmn:extensionElements><zeebe:ioMapping><zeebe:output source="=false" target="needs_consultation"/></zeebe:ioMapping></bpmn:extensionElements></bpmn:userTask>'


def checker(sources: str, target: str, back: str) -> list[Edit]:
    """Put a check of large budgets on the ways from some steps to one; it can send back."""
    ways = flow("big", "check", "=budget > 5") + line("big", target) + line("check", "checked", target)
    return [*(lead(one, target, "big") for one in sources.split()), add(CHECK + ways + flow("checked", back, "=no"))]


BEFORE_COMMITTEE = checker("must_consult consult", COMMITTEE, "amend")
ANEW, EXEMPTED = {CONSULTATION: "decided_anew"}, {CONSULTATION: "exempted"}
CHANGES: dict[str, tuple[list[Edit], dict[str, str]]] = {
    "a step before": ([lead("draft", "must_consult", "x", TASK + line("x", "must_consult"))], {}),
    "a step on the exception": ([lead("must_consult", COMMITTEE, "x", TASK + line("x", COMMITTEE))], {}),
    "a check before the committee": (BEFORE_COMMITTEE, {}),
    "a check that sends to the beginning": (checker("must_consult consult", COMMITTEE, "decide_review"), {}),
    "a check of corrections": (checker("substance committee_decided", SIGNATURE, "amend"), {}),
    "a check that sends to the drafter": (checker("draft", "must_consult", "draft"), {}),
    "a check, and a wider exception": (
        [*BEFORE_COMMITTEE, swap("=needs_consultation = false", "=budget &lt; 5")],
        {CONSULTATION: "avoided"},
    ),
    "a check that leads past the committee": (
        [*BEFORE_COMMITTEE, add(flow("checked", SIGNATURE, "=fast"))],
        {COMMITTEE: "avoided", CONSULTATION: "avoided"},
    ),
    "amended before the choice": (checker("draft amend", "must_consult", "amend"), ANEW),
    "amended behind the choice": (checker("must_consult", CONSULTATION, "amend"), ANEW),
    "amended after a correction": (checker("correct", "substance", "amend"), ANEW),
    "freed by a new step": ([lead("draft", "must_consult", "x", FREES + line("x", "must_consult"))], ANEW),
    "new plans are exempted": ([swap('kind = "new_plan" or ', "")], EXEMPTED),
    "a step less": ([lead("collect", "analysis", "survey"), without("analysis")], {}),
    "without the survey": ([lead("analysis", "survey", "has_call"), without("survey")], {}),
    "one committee for all": (
        [swap('committee@" + unit', 'committee@TH-52"')],
        {COMMITTEE: "unit", "decide_review": "unit"},
    ),
    "a worked out unit": (
        [swap('governor@" + unit', 'governor@" + "TH-52"')],
        {SIGNATURE: "unit", "sign_unchanged": "unit"},
    ),
    "a way back": ([add(flow("signed", "draft", "=again")), add(flow("signed", COMMITTEE, "=ask"))], {}),
    "a reminder": ([add(f'{TIMER}{TASK}<bpmn:endEvent id="e"/>' + line("t", "x", "e"))], {}),
    "a step beside": (
        [
            lead("committee_decided", SIGNATURE, "a"),
            lead("substance", SIGNATURE, "a"),
            lead(SIGNATURE, "signed", "b", BESIDE),
        ],
        {},
    ),
    "no marks": ([lambda xml: re.sub(r' saanphaen:requiredBy="[^"]*"', "", xml)], {}),
    "taken out": ([swap(f'"{COMMITTEE}"', '"other"')], {COMMITTEE: "gone"}),
    "given to others": (
        [swap("province_committee@", "province_strategy@")],
        {COMMITTEE: "gone", "decide_review": "gone"},
    ),
    "another call": ([swap('processId="consultation"', 'processId="other"')], {CONSULTATION: "gone"}),
    "a line past it": ([add(line(CONSULTATION, "committee_decided"))], {COMMITTEE: "avoided"}),
    "past the consultation": ([add(line("draft", COMMITTEE))], {CONSULTATION: "avoided"}),
    "another condition": ([swap("=needs_consultation = false", "=true")], {CONSULTATION: "avoided"}),
    "in the second round": (
        [lead("amend", "must_consult", SIGNATURE)],
        {COMMITTEE: "avoided", CONSULTATION: "avoided"},
    ),
    "when its time is over": ([add(TIMER + line("t", SIGNATURE))], {COMMITTEE: "avoided"}),
    "sent unsigned": ([lead("committee_decided", "amend", "submit")], {SIGNATURE: "avoided"}),
    "sent by another step": ([add(SENDS + flow("committee_decided", "x", "=fast"))], {SIGNATURE: "avoided"}),
    "announced at once": ([add(line("submitted", "announce"))], {REVIEW: "avoided"}),
}


@pytest.mark.parametrize("change", CHANGES)
def test_a_change_of_the_provincial_plan(change: str) -> None:
    edits, expected = CHANGES[change]
    new = old = shipped()
    for edit in edits:
        assert edit(new) != new
        new = edit(new)

    assert found(new, old) == expected


def edited(xml: str, edits: list[Edit]) -> str:
    return reduce(lambda before, edit: edit(before), edits, xml)


@pytest.mark.parametrize("process_id", ["provincial-plan", "cluster-plan"])
def test_the_step_that_says_it_anew_is_named(process_id: str) -> None:
    old = shipped(process_id)
    new = edited(old, checker("draft amend", "must_consult", "amend"))

    (one,) = required_steps(None, "a.bpmn", process(new), process(old))

    assert (one.rule, one.element_id, one.facts["source"]) == ("required_step_decided_anew", CONSULTATION, "amend")


@pytest.mark.parametrize("edits", [BEFORE_COMMITTEE, checker("must_consult", CONSULTATION, "must_consult")])
def test_an_exception_is_guarded_in_the_versions_after_an_insertion_too(edits: list[Edit]) -> None:
    old = edited(shipped(), edits)

    assert found(old, shipped()) == found(shipped(), old) == found(old.replace("budget > 5", "budget > 9"), old) == {}
    assert found(old.replace("=needs_consultation = false", "=true"), old) == {CONSULTATION: "avoided"}


def test_the_version_in_which_a_correction_said_it_alone_can_be_gone_back_to() -> None:
    assert found(shipped().replace(" or consultation_owed = true", ""), shipped()) == {}


INSERTED = {
    "a task": '<bpmn:userTask id="in"/>' + line("in", "out"),
    "a task for some": '<bpmn:exclusiveGateway id="in"/>'
    + TASK
    + flow("in", "x", "=big")
    + line("in", "out")
    + line("x", "out"),
    "a check and its own correction": f'<bpmn:userTask id="in"/><bpmn:exclusiveGateway id="c"/>{TASK}'
    + line("in", "c", "out")
    + flow("c", "x", "=no")
    + line("x", "in"),
    "a check that sends back": '<bpmn:userTask id="in"/><bpmn:exclusiveGateway id="c"/>'
    + line("in", "c", "out")
    + flow("c", "back", "=no"),
    "two side by side": f'<bpmn:parallelGateway id="in"/><bpmn:parallelGateway id="j"/>{TASK}<bpmn:userTask id="y"/>'
    + line("in", "x", "j", "out")
    + line("in", "y", "j"),
}


@pytest.mark.parametrize("process_id", PLANNING_CYCLE_PROCESSES)
def test_steps_may_be_put_on_every_way(process_id: str) -> None:
    xml = re.sub(r"<bpmndi:BPMNDiagram.*</bpmndi:BPMNDiagram>", "", shipped(process_id), flags=re.DOTALL)
    old, refused = process(xml), {}
    for way, kind in sample_cases(product(old.flows.values(), INSERTED), process_id, every=23):
        more = INSERTED[kind].replace('Ref="out"', f'Ref="{way.target}"').replace('Ref="back"', f'Ref="{way.source}"')
        new = lead(way.source, way.target, "in")(xml).replace(
            f'<bpmn:sequenceFlow id="{way.id}"', f'{more}<bpmn:sequenceFlow id="{way.id}"'
        )
        assert new.count('targetRef="in"') > more.count('targetRef="in"')
        if problems := required_steps(None, "a.bpmn", process(new), old):
            refused[way.id, kind] = [(one.rule, one.element_id) for one in problems]

    assert refused == {}


def test_a_unit_that_was_fixed_may_be_left_to_each_plan_again() -> None:
    assert found(shipped(), shipped().replace('committee@" + unit', 'committee@TH-52"')) == {}


@pytest.mark.parametrize("before", ["consult", "draft", "submit", "announce"])
def test_only_the_step_that_was_moved_is_blamed(before: str) -> None:
    steps = DiagramSteps(shipped().encode())
    steps.move(COMMITTEE, next(one.id for one in process(shipped()).flows.values() if one.target == before))

    assert found(steps.written().decode(), shipped()) == {COMMITTEE: "moved"}


def test_a_way_around_is_named_and_a_step_with_a_legal_basis_does_not_go_unremarked() -> None:
    new = without("announce")(lead("reviewed", "announce", "publish")(add(line("draft", COMMITTEE))(shipped())))

    way, gone = required_steps(None, "a.bpmn", process(new), process(shipped()))

    assert (way.element_id, way.facts["source"], way.facts["target"]) == (CONSULTATION, "draft", COMMITTEE)
    assert (gone.rule, gone.facts["name"], gone.rule in NEED_GROUNDS) == ("step_with_basis_gone", "ประกาศแผน", False)


@pytest.mark.parametrize(
    ("sources", "target", "around"),
    [
        ([CONSULTATION], COMMITTEE, ["must_consult"]),
        (["must_consult"], COMMITTEE, [CONSULTATION]),
        ([CONSULTATION, "must_consult"], COMMITTEE, []),  # what is postponed comes again, and has passed it
        (["committee_decided"], SIGNATURE, []),  # what is corrected has passed it
        (["survey"], "draft", []),
        (["draft"], "must_consult", []),
    ],
)
def test_a_new_task_on_one_of_several_ways_is_remarked(sources: list[str], target: str, around: list[str]) -> None:
    new = add(f'<bpmn:userTask id="new"/>{line("new", target)}')(shipped())
    new = reduce(lambda xml, source: lead(source, target, "new")(xml), sources, new)

    remarks = find_bypassed_steps(None, "a.bpmn", process(new), process(shipped()))

    assert [(one.element_id, one.facts["source"], one.facts["target"]) for one in remarks] == [
        ("new", source, target) for source in around
    ]


def test_a_consultation_cannot_end_before_its_meeting() -> None:
    old = shipped("consultation")

    assert found(add('<bpmn:endEvent id="e"/>' + flow("invitation_signed", "e", "=no"))(old), old) == {
        "hold_meeting": "avoided",
        "answer": "avoided",
        "publish_answers": "avoided",
    }
    assert found(add('<bpmn:endEvent id="e"/>' + line("open", "e"))(old), old) == {
        "sign_invitation": "avoided",
        "hold_meeting": "avoided",
        "answer": "avoided",
        "publish_answers": "avoided",
    }


@pytest.mark.parametrize("process_id", IN_THE_RELEASE)
def test_the_shipped_version_follows_the_released_one_which_has_no_marks(process_id: str) -> None:
    released = (RELEASED / f"{process_id}-1/{process_id}.bpmn").read_text()
    step = next(iter(laws_by_step(process(shipped(process_id)))))

    assert "requiredBy" not in released
    assert found(shipped(process_id), released) == found(shipped(process_id), shipped(process_id)) == {}
    assert found(released.replace(f'"{step}"', '"other"'), released)[step] == "gone"


def test_only_sections_whose_words_are_known_are_cited() -> None:
    laws = {(step, law) for key in PLANNING_CYCLE_PROCESSES for step, law in legally_required_steps(key).items()}

    assert {one for _step, law in laws for one in re.findall(r"มาตรา ([\d/]+)", law)} == {"53/1", "53/2", "24", "34"}
    assert "survey" not in dict(laws)  # that the decree asks for it is known from news only


@pytest.mark.parametrize("process_id", [key for key in PLANNING_CYCLE_PROCESSES if legally_required_steps(key)])
def test_no_marked_step_of_any_shipped_process_goes_unrefused(process_id: str) -> None:
    old = shipped(process_id)
    others = re.sub(rf'="({"|".join(legally_required_steps(process_id))})"', r'="other_\1"', old)

    problems = required_steps(None, "a.bpmn", process(others), process(old))

    assert [one.rule for one in problems] == ["required_step_gone"] * len(legally_required_steps(process_id))


@pytest.mark.parametrize("process_id", ["provincial-plan", "cluster-plan"])
@pytest.mark.parametrize(
    ("key", "refused"),
    [
        ("needs_consultation", True),
        ("consultation_owed", True),
        ("budget", False),
        ("outcome", False),
        ("comment", False),
    ],
)
def test_no_field_of_an_added_form_frees_a_plan_of_its_consultation(process_id, key, refused) -> None:
    files, old = dict(bundle(process_id)), shipped(process_id)
    form = {"id": "check", "type": "default", "components": [{"type": "checkbox", "key": key, "label": "ตรวจ"}]}
    choice = re.search(r'sourceRef="draft" targetRef="(\w+)"', old)[1]
    task = (
        '<bpmn:userTask id="check"><bpmn:extensionElements><zeebe:formDefinition formId="check"/>'
        f'</bpmn:extensionElements></bpmn:userTask><bpmn:sequenceFlow id="on" sourceRef="check" targetRef="{choice}"/>'
    )
    new = process(lead("draft", choice, "check", task)(old)), files | {"check.form": json.dumps(form).encode()}

    problems = exempting_answers("a.bpmn", new, (process(old), files))

    assert [(one.rule, one.element_id, one.facts["source"]) for one in problems] == (
        [("required_step_exempted", CONSULTATION, "check")] if refused else []
    )
    assert exempting_answers("a.bpmn", new, new) == []


@pytest.mark.parametrize("process_id", IN_THE_RELEASE)
def test_the_shipped_forms_free_of_nothing_that_those_of_the_last_release_asked_for(process_id) -> None:
    released = {path.name: path.read_bytes() for path in (RELEASED / f"{process_id}-1").iterdir()}
    old = process(released[f"{process_id}.bpmn"].decode()), released

    assert exempting_answers("a.bpmn", (process(shipped(process_id)), bundle(process_id)), old) == []
