"""A repair cannot make a committee's decision, and can skip one only if the skip is recorded."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from threading import Barrier

import pytest

from saanphaen.engine import (
    Actor,
    DecidedByOthers,
    EngineError,
    ObstacleCode,
    RepairAct,
    RepairPlan,
    RepairRefused,
    RepairStep,
)
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.queries import CellState, board, plan_page
from saanphaen.workflows.plans.queries.path import StageState
from saanphaen.workflows.plans.queries.registers import decisions_of
from saanphaen.workflows.plans.review import decisions
from saanphaen.workflows.plans.signing.decision_steps import ReservedDecisionSteps
from saanphaen.workflows.plans.states import DocumentState
from tests.acceptance.conftest import EveryDayWorks, begun_story, days_between
from tests.acceptance.story import LETTER, MEETING, Story
from tests.support.processes.skipped_steps import ANN, BASIS, BOB, NO_QUORUM, approve_repair, leave_out, repair_at


@pytest.fixture
def story(database_url: str, tmp_path: Path) -> Iterator[Story]:
    with begun_story(database_url, tmp_path, calendar=EveryDayWorks(), working_days=days_between) as story:
        story.open_cycle("TH-52")
        yield story


def test_no_repair_and_no_command_says_what_a_body_says(story: Story) -> None:
    story.to_committee("TH-52")
    engine, run = story.engine, story.task("committee_resolution", "TH-52").instance_id
    said = {"outcome": "approve", "meeting_no": "1/2569"}
    refused = {
        "its answer": repair_at(story, "skip", "committee_resolution", variables=said),
        "no answer": repair_at(story, "skip", "committee_resolution"),
        "its data": RepairPlan(run, (RepairStep(RepairAct.SET, variables={"committee": said}),)),
        "a signature ahead": RepairPlan(
            run, (RepairStep(RepairAct.SET, variables={"signature": {"outcome": "sign"}}),)
        ),
        "the work behind it": repair_at(story, "move", "committee_resolution", to="record_committee"),
        "the next signature": repair_at(story, "move", "committee_resolution", to="sign_submission"),
        "the end": repair_at(story, "move", "committee_resolution", to="announce"),
    }

    for what, plan in refused.items():
        verdict = engine.preview_repair(plan)
        assert [one.code for one in verdict.obstacles] == [ObstacleCode.DECIDED_THERE], what
        with pytest.raises(RepairRefused), engine.unit_of_work(BOB) as uow:
            uow.repairs.approve(plan, reason=NO_QUORUM, asked_by=ANN.id)
    with pytest.raises(DecidedByOthers):
        engine.set_variables(run, {"committee": said}, actor=ANN)
    with pytest.raises(DecidedByOthers):
        engine.correlate(
            "review-outcome", story.key("TH-52"), {"review": {"outcome": "approve", "final": True}}, actor=ANN
        )

    assert story.open("TH-52") == ["committee_resolution"]
    for back in ("draft", "amend", "work_plan"):
        verdict = engine.preview_repair(repair_at(story, "move", "committee_resolution", to=back))
        assert {one.code for one in verdict.obstacles} <= {ObstacleCode.TIME_UNDECIDED}, back
    engine.set_variables(run, {"note": "x"}, actor=ANN)


def test_a_plan_goes_on_without_decisions_and_each_stands_as_left_out_where_it_would_have_stood(story: Story) -> None:
    story.to_committee("TH-52")

    for element in ("committee_resolution", "sign_submission", "screen", "regional_review", "policy_resolution"):
        leave_out(story, element)
    leave_out(story, "cabinet_resolution")
    story.do("circulate", LETTER)

    with story.engine.reading() as read:
        found = decisions_of(read.session, read.session.merge(story.document("TH-52")))
    plan = [one for one in found if one.subject == "plan"]
    bodies = ["province_committee", "governor", "central_team", "regional_subcommittee", "policy_committee", "cabinet"]
    assert [one.body for one in plan] == bodies
    for one in plan:
        assert one.outcome == DecisionOutcome.SKIPPED
        assert one.skipped_step is not None
        assert (one.skipped_step.people, one.skipped_step.reason, one.skipped_step.legal_basis) == (
            (ANN.id, BOB.id),
            NO_QUORUM,
            BASIS,
        )
    assert story.document("TH-52").state == DocumentState.APPROVED
    with story.engine.reading() as read:
        about = {"now": read.now, "working_days": days_between}
        stages = {one.code: one.state for one in plan_page(read.session, story.key("TH-52"), **about).stages}
        (row,) = board(read.session, story.cycle, **about).rows
    cells = {cell.stage: cell.state for cell in row.cells}
    for stage in ("committee", "submission", "review"):
        assert (stages[stage], cells[stage]) == (StageState.LEFT_OUT, CellState.LEFT_OUT), stage


def test_only_a_decision_is_left_out_and_only_by_a_rule(story: Story) -> None:
    engine = story.engine
    without = engine.preview_repair(repair_at(story, "leave_out", "decide_review"))
    assert [one.code for one in without.obstacles] == [ObstacleCode.NO_BASIS]
    leave_out(story, "decide_review")
    assert story.open("TH-52") == ["work_plan"], "the plan is revised unless the committee says otherwise"
    other = engine.preview_repair(repair_at(story, "leave_out", "work_plan", basis=BASIS))
    assert [one.code for one in other.obstacles] == [ObstacleCode.CANNOT_SKIP]


@pytest.mark.both_databases
@pytest.mark.parametrize("rival", ["signs", "skips too"])
def test_who_signs_while_the_signature_is_left_out_is_either_first_or_told_so(story: Story, rival: str) -> None:
    story.to_committee("TH-52")
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")
    together, refused = Barrier(2), []

    def act(what: Callable[[], object]) -> None:
        together.wait()
        try:
            what()
        except EngineError as error:
            refused.append(error.code)

    plan = repair_at(story, "leave_out", "sign_submission", basis=BASIS)
    task = story.task("sign_submission", "TH-52")
    with ThreadPoolExecutor() as threads:
        signs = partial(story.engine.complete, task.id, LETTER | {"outcome": "sign"}, Actor("governor"), outcome="sign")
        skips = partial(approve_repair, story, plan)
        list(threads.map(act, [signs if rival == "signs" else skips, skips]))

    with story.engine.reading() as read:
        found = decisions_of(read.session, read.session.merge(story.document("TH-52")))
    (signed,) = (one for one in found if one.body == "governor")
    assert len(refused) == 1, refused
    assert (signed.outcome == DecisionOutcome.SKIPPED) == (signed.skipped_step is not None) == (signed.actor == BOB.id)


def signatures(story: Story) -> list[tuple[int | None, str]]:
    with story.engine.reading() as read:
        found = decisions_of(read.session, read.session.merge(story.document("TH-52")))
    return [(one.edition, one.actor) for one in found if one.body == "governor"]


def to_the_signature(story: Story) -> str:
    story.to_committee("TH-52")
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")
    return story.task("sign_submission", "TH-52").instance_id


def moved(story: Story, run: str, here: str, to: str) -> RepairPlan:
    tokens = tuple(one.id for one in story.engine.tokens(run) if one.element_id == here)
    return RepairPlan(run, (RepairStep(RepairAct.MOVE, tokens, to),))


def test_no_repair_exchanges_the_edition_or_has_a_decision_recorded_anew(
    story: Story, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = to_the_signature(story)
    story.do("sign_submission", LETTER, "sign", unit="TH-52")
    signed, draft = signatures(story), story.upload("TH-52")

    def obstacles(plan: RepairPlan) -> set[ObstacleCode]:
        return {one.code for one in story.engine.preview_repair(plan).obstacles} - {ObstacleCode.TIME_UNDECIDED}

    for edition in (draft, 99):
        exchange = RepairPlan(run, (RepairStep(RepairAct.SET, variables={"edition": edition}),))
        assert obstacles(exchange) == {ObstacleCode.DECIDED_ON}
    with pytest.raises(DecidedByOthers):
        story.engine.set_variables(run, {"edition": draft}, actor=ANN)
    for to in ("submit", "signed", "record_committee", "record_review"):
        assert obstacles(moved(story, run, "await_outcome", to)) == {ObstacleCode.RECORDS_DECISION}, to
    for to in ("sign_submission", "committee_resolution", "draft"):
        assert not obstacles(moved(story, run, "await_outcome", to)), to

    # The work itself asks for the task, however a token has come to it.
    monkeypatch.setattr("saanphaen.engine.repair.service.find_forged_decisions", lambda *_all: ())
    for to in ("submit", "record_committee"):
        with pytest.raises(RepairRefused, match="not on record yet"):
            approve_repair(story, moved(story, run, "await_outcome", to))
    assert signatures(story) == signed


def test_a_recording_that_failed_is_tried_again_in_the_name_of_who_decided_and_only_on_their_edition(
    story: Story, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = to_the_signature(story)
    task = story.task("sign_submission", "TH-52")
    with monkeypatch.context() as broken:
        broken.setattr(decisions, "record_decision", lambda *_all, **_named: 1 / 0)
        story.engine.complete(
            task.id, LETTER | {"outcome": "sign"}, Actor("governor", "governor@TH-52"), outcome="sign"
        )
    draft = story.upload("TH-52")
    monkeypatch.setattr(ReservedDecisionSteps, "subjects", lambda *_all: ())

    for edition, kept in ((draft, []), (1, [(1, "governor")])):
        story.engine.set_variables(run, {"edition": edition}, actor=ANN)
        story.engine.run_due()
        assert signatures(story) == kept
