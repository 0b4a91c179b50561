"""Units that join a running planning cycle complete the whole process, and the cycle waits for them."""

from __future__ import annotations

import pytest

from saanphaen.workflows.plans.errors import CalendarRefused, CycleRefused
from saanphaen.workflows.plans.process.join_open_cycle import join_cycle, proposed_dates
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from saanphaen.workflows.plans.tracking.waiting_for import find_pending_steps
from tests.acceptance.story import LETTER, MEETING, NESDC, UNITS, Story
from tests.support.plans.approval_steps import announce, approve, screen


def join(story: Story, *units: str, calendar: object = None) -> None:
    with story.engine.unit_of_work(NESDC) as uow:
        dates = proposed_dates(uow.session, get_cycle(uow.session, story.cycle), uow.now)
        join_cycle(
            uow, story.cycle, [one for one in UNITS if one.unit in units], dates if calendar is None else calendar
        )


def keep_unchanged(story: Story, unit: str) -> None:
    story.do("decide_review", MEETING, "no_change", unit=unit, comment="ยังเหมาะสม")
    story.do("sign_unchanged", LETTER, unit=unit)


def state(story: Story) -> str:
    with story.engine.reading() as read:
        assert not [one for one in find_pending_steps(read, lambda _session, groups, _now: groups) if one.is_stuck]
        return get_cycle(read.session, story.cycle).state


def test_who_joins_after_all_were_sent_on_is_reviewed_and_the_cycle_waits(story: Story) -> None:
    story.open_cycle("TH-50")
    screen(story, "TH-50")
    join(story, "TH-52")
    approve(story)
    announce(story, "TH-50")
    join(story, "NU1")

    screen(story, "TH-52")
    assert story.open() == ["close_intake"]
    assert [member["unit"] for member in story.task("decide_review", "NU1").variables["members"]] == []
    keep_unchanged(story, "NU1")
    approve(story)
    assert state(story) == "issued"
    announce(story, "TH-52")

    assert state(story) == "closed"
    with pytest.raises(CycleRefused):
        join(story, "TH-50")


def test_who_joins_after_the_review_has_ended_gets_another(story: Story) -> None:
    story.open_cycle("TH-50")
    screen(story, "TH-50")
    approve(story)
    join(story, "TH-52")
    announce(story, "TH-50")

    screen(story, "TH-52")
    approve(story)
    assert state(story) == "issued"
    announce(story, "TH-52")

    assert state(story) == "closed"


def test_who_joins_while_plans_are_taken_in_is_in_the_same_bundle(story: Story) -> None:
    story.open_cycle("TH-50")
    with pytest.raises(CalendarRefused):
        join(story, "TH-52", calendar=[])
    with pytest.raises(CycleRefused):
        join(story, "TH-50", "TH-52")
    join(story, "TH-52")

    for unit in ("TH-50", "TH-52"):
        screen(story, unit)

    assert [plan["unit"] for plan in story.task("regional_review").variables["plans"]] == ["TH-50", "TH-52"]


def test_who_joins_before_the_circular_begins_with_all(story: Story) -> None:
    story.cycle = story.begin_cycle(2570, "TH-50")
    join(story, "NU1")
    assert story.open("NU1") == []

    story.to_circular()

    assert story.open("TH-50") == ["cluster_input", "decide_review"]
