"""No repair or migration can write, repeat or bypass a committee's decision, at any stage of a cycle.

Steps, places and variables are read off the shipped diagrams; what is let through is judged by what it has done.
"""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.engine import (
    DecidedByOthers,
    Element,
    HandlerContext,
    ObstacleCode,
    Process,
    RepairAct,
    RepairRefused,
    RepairStep,
)
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.models import Document, PlanStep, SkippedPlanStep
from saanphaen.workflows.plans.process.handlers import Handlers
from saanphaen.workflows.plans.queries.registers import decisions_of
from saanphaen.workflows.plans.rules.steps import usual_calendar
from saanphaen.workflows.plans.states import DocumentState
from tests.acceptance.conftest import EveryDayWorks, NoParties, begun_story, days_between
from tests.acceptance.story import LETTER, MEETING, Story
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.processes.protected_decisions import BODIES, CLUSTER, PROVINCE, SHIPPED, Does, Station, deploy_again
from tests.support.processes.skipped_steps import ANN, BASIS, BOB, NO_QUORUM, leave_out
from tests.support.speedups.sampling import sample_cases

ALWAYS = {  # also in the short form: each is stopped by a rule of its own
    ("criteria_resolution", "move to keep_announced"),
    ("answer_postponement", "move to announce"),
    ("answer_postponement", "migrate to announce"),
    ("draft", "migrate to committee_resolution"),
    ("policy_resolution", "move to cabinet_resolution"),
    ("cabinet_resolution", "migrate to circulate"),
    ("announce", "skip announce"),
}


@pytest.fixture
def story(sqlite_url: str, tmp_path: Path) -> Iterator[Story]:
    with begun_story(sqlite_url, tmp_path, calendar=EveryDayWorks(), working_days=days_between) as story:
        yield story


def shipped(story: Story) -> dict[str, Process]:
    with story.engine.reading() as read:
        return {key: read.deployments.process(read.deployments.latest(key).id) for key in SHIPPED}


def deciding_tasks(story: Story) -> set[tuple[str, str]]:
    found = ((one, step) for one in shipped(story).values() for step in BODIES.steps(one))
    return {(one.id, step) for one, step in found if one.elements[step].user_task is not None}


def a_year(story: Story) -> Iterator[tuple[str, str | None]]:
    """Play two cycles; yield each step with its unit before it is done, unless it is gone by then."""

    def does(step: str, unit: str | None, *said: object, **more: str) -> Iterator[tuple[str, str | None]]:
        yield step, unit
        if step in story.open(unit):
            story.do(step, *said, unit=unit, **more)

    def meets(step: str, **besides: dict[str, object]) -> Iterator[tuple[str, str | None]]:
        yield step, None
        if step in story.open():
            story.body(step, "approve", **besides)

    story.cycle = story.begin_cycle(2570, CLUSTER, PROVINCE)
    story.do("draft_criteria", {"basis": "มติ ก.น.บ.", "calendar": usual_calendar(story.clock.now().date())})
    yield from does("criteria_resolution", None, MEETING, "approve")
    yield from does("cabinet_criteria", None, MEETING, "approve")
    story.do("circular", LETTER)
    yield from does("decide_review", CLUSTER, MEETING, "revise")
    story.do("cluster_input", {"projects": "ถนน", "summary": "ประโยชน์ร่วม"}, unit=PROVINCE)
    story.do("consolidate", {"note": "รวม"}, unit=CLUSTER)
    yield from does("decide_review", PROVINCE, MEETING, "revise")
    story.do("work_plan", {"note": "แผนงาน"}, unit=PROVINCE)
    story.do("analysis", {"summary": "วิเคราะห์"}, unit=PROVINCE)
    story.do("survey", {"respondents": 10, "summary": "สำรวจ"}, unit=PROVINCE)
    day = story.clock.now().date() + dt.timedelta(days=7)
    for unit in (CLUSTER, PROVINCE):
        yield from does("draft", unit, {"edition": story.upload(unit), "substance_changed": True})
        story.do("plan_meeting", {"meeting_date": day, "place": "หอประชุม", "invitations": []}, unit=unit)
        yield from does("sign_invitation", unit, LETTER, "sign")
        yield from does("hold_meeting", unit, {"held_on": day, "attendance": [], "opinions": [], "summary": "สรุป"})
        yield from does("committee_resolution", unit, MEETING, "approve")
        yield from does("sign_submission", unit, LETTER, "sign")
        yield from does("screen", None, {}, "approve")
    yield "await_outcome", PROVINCE
    yield from meets("regional_review", NU1={"decision": "defer", "comment": "รอข้อมูล", "observations": "ชี้แจง"})
    if "answer_postponement" in story.open(CLUSTER):
        yield "answer_postponement", CLUSTER
    yield from meets("policy_resolution")
    yield from meets("cabinet_resolution")
    yield from does("circulate", None, LETTER)
    if "regional_review" in story.open():
        for step in ("regional_review", "policy_resolution", "cabinet_resolution"):
            story.body(step, "approve")
        story.do("circulate", LETTER)
    for unit in (CLUSTER, PROVINCE):
        yield from does("announce", unit, {"announced_on": day, "url": "https://example.go.th/plan"})
    story.open_cycle(CLUSTER, PROVINCE, year=2571)
    for unit in (PROVINCE, CLUSTER):
        story.do("decide_review", MEETING, "no_change", unit=unit, comment="ยังเหมาะสม")
        yield from does("sign_unchanged", unit, LETTER, "sign")


def values_of(process: Process) -> list[str]:
    """Return what a body says, and what says who decides, on what, and what plans are told of it."""
    return sorted({*BODIES.subjects(process), *(name for own in BODIES.steps(process).values() for name in own)})


def attempts(at: Station) -> Iterator[tuple[str, Callable[[], Does], bool]]:
    """Yield all that can be asked for, each with whether it may be done as long as it decides nothing."""
    process, here, tokens = at.process, at.process.elements[at.token.element_id], (at.token.id,)
    said = {"outcome": "approve", "plans": [], "review": {"outcome": "approve", "final": True}}
    decides, free = here.id in BODIES.steps(process), RepairStep(RepairAct.SET, variables={"note": "x"})
    around = [one for one in at.tokens if one.element_id in scopes_of(process, here)]
    for one in (at.token, *around) if decides else ():
        for act, answer in ((RepairAct.SKIP, {}), (RepairAct.SKIP, said), (RepairAct.DROP, {})):
            step = RepairStep(act, (one.id,), variables=answer)
            yield f"{act} {one.element_id}", partial(at.repair, step), False
            yield f"set, {act} {one.element_id}", partial(at.repair, free, step), False
    for name in values_of(process):
        for scope in ("", *(one.id for one in around), at.token.id):
            step = RepairStep(RepairAct.SET, variables={name: said}, scope=scope)
            yield f"set {name} in {scope!r}", partial(at.repair, step), False
    for to in process.elements.values():
        move = RepairStep(RepairAct.MOVE, tokens, to.id)
        yield f"move to {to.id}", partial(at.repair, move), True
        yield f"set, repeat {to.id}", partial(at.repair, free, RepairStep(RepairAct.REPEAT, tokens, to.id)), True
        if to.kind is here.kind and to is not here:
            yield f"migrate to {to.id}", partial(at.migration, to.id), True


def scopes_of(process: Process, step: Element) -> list[str]:
    return [step.scope, *scopes_of(process, process.elements[step.scope])] if step.scope in process.elements else []


def test_what_no_repair_sets_is_read_off_the_diagrams(story: Story) -> None:
    plan = {"cycle", "unit", "kind", "plan_key", "edition", "needs_consultation", "submission", "review"}
    wanted = {
        "planning-cycle": {"cycle", "kind", "provinces", "clusters", "joining"},
        "provincial-plan": plan,
        "cluster-plan": plan,
        "consultation": {"consultation", "plan_key", "edition", "convener", "meeting"},
        "national-review": {"cycle", "awaited", "plan", "plans", "submission", "arrival", "review", "formed", "region"}
        | {"place", "ends", "told", "settled", "again"},
    }

    for key, process in shipped(story).items():
        found = set(BODIES.subjects(process))
        assert wanted[key] <= found, key
        assert not found & {"note", "work", "analysis", "agencies", "minutes", "secretariat", "cut_off"}, key


def test_a_letter_goes_out_once_and_only_when_signed_however_a_token_comes_to_its_work(
    story: Story, monkeypatch: pytest.MonkeyPatch
) -> None:
    for guard in ("find_decision_obstacles", "find_forged_decisions"):
        monkeypatch.setattr(f"saanphaen.engine.repair.service.{guard}", lambda *_all: ())

    def is_refused(unit: str, here: str, work: str) -> bool:
        at = Station.at(story, here, unit)
        with story.engine.trying(BOB) as uow, pytest.raises(RepairRefused) as refused:
            at.repair(RepairStep(RepairAct.MOVE, (at.token.id,), work))(uow)
        return "not on record yet" in str(refused.value)

    story.open_cycle(CLUSTER, "TH-50", PROVINCE)
    story.do("decide_review", MEETING, "no_change", unit="TH-50", comment="ยังเหมาะสม")
    assert is_refused("TH-50", "sign_unchanged", "keep_unchanged"), "not signed"
    story.do("sign_unchanged", LETTER, "sign", unit="TH-50")
    with story.engine.reading() as read:
        plan = story.document("TH-50")
        context = HandlerContext(
            read.session,
            read.now,
            BOB,
            str(plan.process_instance_id),
            "provincial-plan",
            plan.plan_key,
            "keep_unchanged",
            None,
            {"plan_key": plan.plan_key},
            {},
            process=shipped(story)["provincial-plan"],
        )
        with pytest.raises(DecidedByOthers):
            Handlers(NoParties()).keep_unchanged(context)

    story.to_draft(PROVINCE)
    story.do("draft", {"edition": story.upload(PROVINCE), "substance_changed": True}, unit=PROVINCE)
    meeting = {"meeting_date": story.clock.now().date() + dt.timedelta(days=7), "place": "หอประชุม", "invitations": []}
    story.do("plan_meeting", meeting, unit=PROVINCE)
    story.do("sign_invitation", {}, "return", unit=PROVINCE, comment="เปลี่ยนวัน")
    assert is_refused(PROVINCE, "plan_meeting", "invite"), "returned"
    story.do("plan_meeting", meeting, unit=PROVINCE)
    story.do("sign_invitation", LETTER, "sign", unit=PROVINCE)
    assert is_refused(PROVINCE, "hearing", "invite"), "once more"


def test_a_step_that_another_version_lacks_is_not_carried_past_a_body(story: Story) -> None:
    story.open_cycle(PROVINCE)
    story.to_draft(PROVINCE)
    with story.engine.reading() as read:
        old = read.deployments.latest("provincial-plan")
        files, name = read.deployments.files(old.id), read.deployments.process(old.id).elements["draft"].name
    drawn = re.sub(r'(id=|Ref=|Element=|Ref>)("?)draft\b', r"\1\2write", files[old.file].decode())
    drawn = drawn.replace(f'id="write" name="{name}"', 'id="write" name="เขียน" saanphaen:action="plan.draft"')
    deploy_unchecked(story.engine, {**files, old.file: drawn.encode()})
    plan, run = story.engine.plan_migration(old.key, 1, 2), story.task("draft", PROVINCE).instance_id
    assert "draft" not in plan.elements

    def obstacles(to: str) -> list[ObstacleCode]:
        moving = plan.edited({to: None, "draft": to}, {to: "restart"})
        return [one.code for one in story.engine.try_migration(moving, run).obstacles]

    assert obstacles("write") == []
    assert obstacles("sign_submission") == obstacles("announce") == [ObstacleCode.DECIDED_THERE]


@pytest.mark.timeout(1_200)  # in full
def test_no_repair_and_no_migration_decides_for_a_body_at_any_step(story: Story) -> None:
    tried, got_through = set(), []
    deploy_again(story)

    for step, unit in a_year(story):
        at = Station.at(story, step, unit)
        every = list(attempts(at))
        always = [one for one in every if (step, one[0]) in ALWAYS]
        for what, does, may_be in (*always, *sample_cases(every, f"{step} {unit}", every=61)):
            at.tries(what, does(), may_be=may_be)
        tried.add((at.process.id, step))
        got_through += at.got_through

    assert not got_through, "\n".join(got_through)
    assert deciding_tasks(story) <= tried


def test_each_deciding_step_can_be_skipped_and_stands_only_as_that(story: Story) -> None:
    deciding, skipped = deciding_tasks(story), set()

    for step, unit in a_year(story):
        if (place := (Station.at(story, step, unit).process.id, step)) in deciding:
            task = story.task(step, unit)
            leave_out(story, step, unit)
            skipped.add(place)
            with story.engine.reading() as read:
                row = read.session.scalars(select(SkippedPlanStep).where(SkippedPlanStep.task_id == task.id)).one()
                outcome = read.session.scalar(select(PlanStep.outcome).where(PlanStep.task_id == task.id))
            assert (row.asked_by, row.approved_by, row.reason, row.legal_basis) == (ANN.id, BOB.id, NO_QUORUM, BASIS), (
                place
            )
            assert outcome == DecisionOutcome.SKIPPED, place

    assert skipped == deciding
    with story.engine.reading() as read:
        plans = read.session.scalars(select(Document).order_by(Document.id)).all()
        decided = [one for plan in plans[:2] for one in decisions_of(read.session, plan)]
        assert [one.state for one in plans] == [*[DocumentState.ANNOUNCED] * 2, *[DocumentState.UNCHANGED] * 2]
    assert len(decided) == 14
    assert {(one.outcome, one.skipped_step and one.skipped_step.people) for one in decided} == {
        ("skipped", (ANN.id, BOB.id))
    }
