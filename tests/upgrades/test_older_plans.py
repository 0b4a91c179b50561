"""Plans on released diagrams can finish whether the plan or the national review was migrated."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from sqlalchemy import select

from saanphaen.engine import ObstacleCode
from saanphaen.workflows.install import deploy_definitions
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.states import CycleState
from tests.acceptance.conftest import EveryDayWorks, begun_story, days_between
from tests.acceptance.story import LETTER, Story
from tests.support.core.conversions import run_conversion
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.files.letters import letters_of_all
from tests.support.plans.approval_steps import stuck
from tests.upgrades.build import RELEASES

PLAN, REVIEW = "provincial-plan", "national-review"
ASKED = {"decision": "defer", "comment": "รอข้อมูล", "observations": "ชี้แจงงบประมาณ"}


@pytest.fixture
def story(sqlite_url: str, tmp_path: Path) -> Iterator[Story]:
    with begun_story(sqlite_url, tmp_path, calendar=EveryDayWorks(), working_days=days_between) as story:
        yield story


def before_the_region(story: Story, *older: str) -> None:
    for key in older:
        deploy_unchecked(
            story.engine, {path.name: path.read_bytes() for path in (RELEASES / "1a77777/files" / f"{key}-1").iterdir()}
        )
    story.open_cycle("TH-52")
    story.to_review("TH-52")
    story.do("screen", {}, "approve", plan="TH-52")


def cycle_state(story: Story) -> str:
    with story.engine.reading() as read:
        return read.session.scalars(select(Cycle.state)).one()


def rejected(story: Story) -> None:
    story.body("regional_review", "agree")
    story.body("policy_resolution", "agree")
    story.body("cabinet_resolution", "reject", TH_52={"comment": "ขัดกับแผนชาติ"})
    story.do("circulate", LETTER)


@pytest.mark.parametrize("older", [(PLAN,), (PLAN, REVIEW)], ids=" and ".join)
def test_an_older_plan_comes_to_the_next_meeting_and_ends_with_a_rejection(story: Story, older: list[str]) -> None:
    before_the_region(story, *older)

    story.body("regional_review", "agree", TH_52=ASKED)
    assert (story.open(), story.open("TH-52"), stuck(story)) == (["regional_review"], [], [])

    rejected(story)
    assert (story.document("TH-52").state, cycle_state(story)) == ("rejected", CycleState.CLOSED)


def test_a_plan_that_was_moved_answers_a_rejection_though_the_review_was_not(story: Story) -> None:
    before_the_region(story, PLAN, REVIEW)
    run_conversion(story.engine, "shipped_versions")
    deploy_definitions(story.engine)
    (run,) = story.engine.instances(process_id=PLAN)
    plan = story.engine.plan_migration(PLAN, run.version, run.version + 1)
    assert story.engine.migrate(plan.edited(approvals={"ask_agencies": "skip"}), run.id).moves

    rejected(story)
    story.do("answer_rejection", {}, "object", unit="TH-52", comment="เป็นคนละพื้นที่")
    assert (story.open(), stuck(story)) == (["close_intake", "screen"], [])

    story.do("screen", {}, "approve", plan="TH-52")
    story.body("regional_review", "agree", TH_52=ASKED)
    assert story.open("TH-52") == ["answer_postponement"]
    story.do("answer_postponement", unit="TH-52", comment="ส่งข้อมูลแล้ว")
    said = letters_of_all(story.engine)
    assert ("ที่ ว ๑" in said["submission"], "ส่งข้อมูลแล้ว" in said["answers"]) == (True, True), "of either version"
    rejected(story)
    story.do("answer_rejection", {}, "end", unit="TH-52", comment="จะเสนอในรอบหน้า")
    assert (story.document("TH-52").state, cycle_state(story)) == ("rejected", CycleState.CLOSED)


@pytest.mark.parametrize("older", [(PLAN,), (PLAN, REVIEW)], ids=" and ".join)
def test_a_plan_that_a_rejection_has_ended_is_not_moved_before_the_circular(story: Story, older: list[str]) -> None:
    before_the_region(story, *older)
    story.body("regional_review", "agree")
    story.body("policy_resolution", "agree")
    story.body("cabinet_resolution", "reject", TH_52={"comment": "ขัดกับแผนชาติ"})
    run_conversion(story.engine, "shipped_versions")
    deploy_definitions(story.engine)
    (run,) = story.engine.instances(process_id=PLAN)

    verdict = story.engine.migrate(story.engine.plan_migration(PLAN, run.version, run.version + 1), run.id)
    story.do("circulate", LETTER)

    assert [(one.code, one.element_id) for one in verdict.obstacles] == [(ObstacleCode.AWAITS_WORD, "await_outcome")]
    assert (story.document("TH-52").state, story.open("TH-52"), cycle_state(story)) == (
        "rejected",
        [],
        CycleState.CLOSED,
    )
