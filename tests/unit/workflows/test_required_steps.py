"""Steps that the law asks for stay in new versions, with no new way around them; all other changes are free."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import pytest

from engine import DiagramSteps, Limits, Process
from engine.bpmn.reader import read
from tests.support.bpmn_xml import flow, line
from workflows.definitions import ORDER, bundle, required_by
from workflows.deploy_rules.required_steps import NEED_GROUNDS, laws_of, required_steps

Edit = Callable[[str], str]
RELEASED = Path(__file__).parents[2] / "fixtures/releases/1a77777/files"
COMMITTEE, SIGNATURE, CONSULTATION, REVIEW = "committee_resolution", "sign_submission", "consult", "await_outcome"


def shipped(process_id: str = "provincial-plan") -> str:
    return re.sub(r"<bpmn:(incoming|outgoing)>[^<]*</bpmn:\1>", "", bundle(process_id)[f"{process_id}.bpmn"].decode())


def process(xml: str) -> Process:
    return read(xml.encode(), "a.bpmn", Limits()).processes[0]


def found(new: str, old: str) -> dict[str, str]:
    before = process(old)
    steps = {" ".join(str(before.elements[step].name).split()): step for step in laws_of(before)}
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
CHANGES: dict[str, tuple[list[Edit], dict[str, str]]] = {
    "a step before": ([lead("draft", "must_consult", "x", TASK + line("x", "must_consult"))], {}),
    "a step on the exception": ([lead("must_consult", COMMITTEE, "x", TASK + line("x", COMMITTEE))], {}),
    "a step less": ([lead("collect", "analysis", "survey"), without("analysis")], {}),
    "without the survey": ([lead("analysis", "survey", "draft"), without("survey")], {}),
    "one committee for all": ([swap('committee@" + unit', 'committee@TH-52"')], {COMMITTEE: "unit", "decide_review": "unit"}),
    "a worked out unit": ([swap('governor@" + unit', 'governor@" + "TH-52"')], {SIGNATURE: "unit", "sign_unchanged": "unit"}),
    "a way back": ([add(flow("signed", "draft", "=again")), add(flow("signed", COMMITTEE, "=ask"))], {}),
    "a reminder": ([add(f'{TIMER}{TASK}<bpmn:endEvent id="e"/>' + line("t", "x", "e"))], {}),
    "a step beside": (
        [lead("committee_decided", SIGNATURE, "a"), lead("substance", SIGNATURE, "a"), lead(SIGNATURE, "signed", "b", BESIDE)],
        {},
    ),
    "no marks": ([lambda xml: re.sub(r' saanphaen:requiredBy="[^"]*"', "", xml)], {}),
    "taken out": ([swap(f'"{COMMITTEE}"', '"other"')], {COMMITTEE: "gone"}),
    "given to others": ([swap("province_committee@", "province_strategy@")], {COMMITTEE: "gone", "decide_review": "gone"}),
    "another call": ([swap('processId="consultation"', 'processId="other"')], {CONSULTATION: "gone"}),
    "a line past it": ([add(line(CONSULTATION, "committee_decided"))], {COMMITTEE: "avoided"}),
    "past the consultation": ([add(line("draft", COMMITTEE))], {CONSULTATION: "avoided"}),
    "another condition": ([swap("=needs_consultation = false", "=true")], {CONSULTATION: "avoided"}),
    "in the second round": ([lead("amend", "must_consult", SIGNATURE)], {COMMITTEE: "avoided", CONSULTATION: "avoided"}),
    "when its time is over": ([add(TIMER + line("t", SIGNATURE))], {COMMITTEE: "avoided"}),
    "sent unsigned": ([lead("committee_decided", "amend", "submit")], {SIGNATURE: "avoided"}),
    "sent by another step": ([add(SENDS + flow("committee_decided", "x", "=fast"))], {SIGNATURE: "avoided"}),
    "announced at once": ([add(line("submitted", "announce"))], {REVIEW: "avoided"}),
}  # fmt: skip


@pytest.mark.parametrize("change", CHANGES)
def test_a_change_of_the_provincial_plan(change: str) -> None:
    edits, expected = CHANGES[change]
    new = old = shipped()
    for edit in edits:
        assert edit(new) != new
        new = edit(new)

    assert found(new, old) == expected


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


def test_a_consultation_cannot_end_before_its_meeting() -> None:
    old = shipped("consultation")

    assert found(add('<bpmn:endEvent id="e"/>' + flow("invitation_signed", "e", "=no"))(old), old) == {
        "hold_meeting": "avoided"
    }
    assert found(add('<bpmn:endEvent id="e"/>' + line("open", "e"))(old), old) == {
        "sign_invitation": "avoided",
        "hold_meeting": "avoided",
    }


@pytest.mark.parametrize("process_id", ORDER)
def test_the_shipped_version_follows_the_released_one_which_has_no_marks(process_id: str) -> None:
    released = (RELEASED / f"{process_id}-1/{process_id}.bpmn").read_text()
    step = next(iter(laws_of(process(shipped(process_id)))))

    assert "requiredBy" not in released
    assert found(shipped(process_id), released) == found(shipped(process_id), shipped(process_id)) == {}
    assert found(released.replace(f'"{step}"', '"other"'), released)[step] == "gone"


def test_only_sections_whose_words_are_known_are_cited() -> None:
    laws = {(step, law) for key in ORDER for step, law in required_by(key).items()}

    assert {one for _step, law in laws for one in re.findall(r"มาตรา ([\d/]+)", law)} == {"53/1", "53/2", "24", "34"}
    assert "survey" not in dict(laws)  # that the decree asks for it is known from news only


@pytest.mark.parametrize("process_id", [key for key in ORDER if required_by(key)])
def test_no_marked_step_of_any_shipped_process_goes_unrefused(process_id: str) -> None:
    old = shipped(process_id)
    others = re.sub(rf'="({"|".join(required_by(process_id))})"', r'="other_\1"', old)

    problems = required_steps(None, "a.bpmn", process(others), process(old))

    assert [one.rule for one in problems] == ["required_step_gone"] * len(required_by(process_id))
