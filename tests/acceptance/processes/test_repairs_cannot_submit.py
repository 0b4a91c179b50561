"""A repair cannot issue planning criteria or submit a plan without the task that normally does so."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.engine import ObstacleCode, RepairAct, RepairPlan, RepairStep, TimeChoice
from saanphaen.workflows.plans.rules.steps import usual_calendar
from tests.acceptance.conftest import EveryDayWorks, begun_story, days_between
from tests.acceptance.story import MEETING, Story
from tests.support.processes.protected_decisions import CLUSTER, PROVINCE, Station


@pytest.fixture
def story(sqlite_url: str, tmp_path: Path) -> Iterator[Story]:
    with begun_story(sqlite_url, tmp_path, calendar=EveryDayWorks(), working_days=days_between) as story:
        yield story


def in_the_way(at: Station, act: RepairAct, to: str = "", **said: object) -> set[tuple[ObstacleCode, str]]:
    step = RepairStep(act, (at.token.id,), to, variables=said)
    plan = RepairPlan(at.run.id, (step,), dict.fromkeys(at.process.elements, TimeChoice.RESTART))
    return {(one.code, one.element_id) for one in at.story.engine.preview_repair(plan).obstacles}


def test_criteria_that_were_returned_are_not_issued_as_announced_ones(story: Story) -> None:
    story.cycle = story.begin_cycle(2570, CLUSTER, PROVINCE)
    criteria = {"basis": "มติ ก.น.บ.", "calendar": usual_calendar(story.clock.now().date())}
    story.do("draft_criteria", criteria)
    story.do("criteria_resolution", MEETING, "return", comment="ทบทวนปฏิทิน")
    at = Station.at(story, "draft_criteria", None)

    assert (ObstacleCode.DECIDED_THERE, "adopt_criteria") in in_the_way(at, RepairAct.MOVE, "keep_announced")
    assert in_the_way(at, RepairAct.MOVE, "issue")
    assert in_the_way(at, RepairAct.MOVE, "adopt_criteria") == set(), "there the desk itself says what was announced"

    with story.engine.unit_of_work() as uow:
        move = RepairStep(RepairAct.MOVE, (at.token.id,), "adopt_criteria")
        times = dict.fromkeys(at.process.elements, TimeChoice.RESTART)
        uow.repairs.carry_out(RepairPlan(at.run.id, (move,), times), reason="ประกาศแล้ว")
    at = Station.at(story, "adopt_criteria", None)
    for said in ({}, {"criteria": criteria}):
        assert (ObstacleCode.DECIDED_THERE, "adopt_criteria") in in_the_way(at, RepairAct.SKIP, **said)


def test_a_plan_that_came_back_is_not_handed_in_again_without_its_unit(story: Story) -> None:
    story.open_cycle(PROVINCE)
    story.to_review(PROVINCE)
    story.do("screen", {}, "return", plan=PROVINCE, comment="เอกสารไม่ครบ")
    at = Station.at(story, "correct", PROVINCE)

    assert in_the_way(at, RepairAct.MOVE, "submitted") == {(ObstacleCode.RECORDS_DECISION, "sign_submission")}
    for to in ("signed", "submit", "objected", "end_plan", "ended_told", "unchanged"):
        assert in_the_way(at, RepairAct.MOVE, to), to
    assert in_the_way(at, RepairAct.MOVE, "sign_submission") == set()
