"""Unresolved remarks are carried forward to later editions and plans."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.engine import SYSTEM
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.errors import RemarkNotDue
from saanphaen.workflows.plans.queries import RemarkView, remarks_of_unit
from saanphaen.workflows.plans.queries.remarks import DueIn, remarks_for_plans
from saanphaen.workflows.plans.states import CycleKind
from tests.acceptance.conftest import EveryDayWorks, begun_story, days_between
from tests.acceptance.story import LETTER, MEETING, Story

LAMPANG = "TH-52"


@pytest.fixture
def story(sqlite_url: str, tmp_path: Path) -> Iterator[Story]:
    """The edition of 2568 of a plan that ends with 2570 has got a remark from its committee."""
    with begun_story(sqlite_url, tmp_path, calendar=EveryDayWorks(), working_days=days_between) as story:
        story.open_cycle(LAMPANG, year=2568)
        story.to_committee(LAMPANG)
        said = MEETING | {"observations": "ระบุข้อมูลฐาน"}
        story.do("committee_resolution", said, "approve_with_observations", unit=LAMPANG)
        yield story


def remark(story: Story) -> RemarkView:
    with story.engine.reading() as read:
        return remarks_of_unit(read.session, LAMPANG)[0]


def standings(story: Story) -> dict[str, str]:
    with story.engine.reading() as read:
        (plan,) = remarks_for_plans(read.session, [story.key(LAMPANG)])
    return {one.remark.text: one.status for one in plan.remarks}


def keep_unchanged(story: Story, year: int) -> None:
    story.open_cycle(LAMPANG, year=year)
    story.do("decide_review", MEETING, "no_change", unit=LAMPANG, comment=f"ไม่มีเหตุในปี {year}")
    assert standings(story) == {"ระบุข้อมูลฐาน": "open"}
    story.do("sign_unchanged", LETTER, unit=LAMPANG)


def test_years_without_a_change_carry_a_remark_on_into_the_next_five_year_plan(story: Story) -> None:
    assert remark(story).due_in == DueIn(2569, CycleKind.REVISION)

    keep_unchanged(story, 2569)
    assert remark(story).due_in == DueIn(2570, CycleKind.REVISION)
    keep_unchanged(story, 2570)

    assert remark(story).due_in == DueIn(2571, CycleKind.NEW_PLAN)
    assert [(one.why, one.reason) for one in remark(story).carried] == [
        ("no_change", "ไม่มีเหตุในปี 2569"),
        ("no_change", "ไม่มีเหตุในปี 2570"),
    ]


def test_a_remark_whose_year_had_no_cycle_is_due_in_the_edition_at_work(story: Story) -> None:
    story.open_cycle(LAMPANG, year=2570)

    assert remark(story).due_in == DueIn(2570, CycleKind.REVISION)
    assert standings(story) == {"ระบุข้อมูลฐาน": "open"}


def test_a_plan_that_an_administrator_ends_hands_its_remarks_on(story: Story) -> None:
    story.open_cycle(LAMPANG, year=2569)

    (cycle,) = story.engine.instances(process_id="planning-cycle", business_key=story.cycle)
    story.engine.cancel(cycle.id, reason="เปิดรอบผิด")

    assert remark(story).due_in == DueIn(2570, CycleKind.REVISION)
    assert [one.why for one in remark(story).carried] == ["end"]


def test_what_comes_with_a_return_is_due_in_the_corrected_edition(story: Story) -> None:
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG)

    story.do("screen", {"observations": "แนบแผนที่"}, "return", plan=LAMPANG, comment="ไม่ครบ")

    assert standings(story) == {"แนบแผนที่": "open", "ระบุข้อมูลฐาน": "new"}


def test_a_remark_is_carried_on_only_from_the_edition_in_which_it_is_due(story: Story) -> None:
    def carry() -> None:
        number = remark(story).id
        with story.engine.unit_of_work(SYSTEM) as uow:
            commands.carry_remark(uow, number, plan_key=story.key(LAMPANG), reason="รอผลสำรวจ")

    with pytest.raises(RemarkNotDue):
        carry()
    story.open_cycle(LAMPANG, year=2569)
    carry()

    assert standings(story) == {"ระบุข้อมูลฐาน": "carried"}
    with pytest.raises(RemarkNotDue):
        carry()
