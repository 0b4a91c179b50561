"""Closing an intake and rescheduling a cycle's date can be undone until later work depends on them."""

from __future__ import annotations

import datetime as dt
import itertools
import threading

import pytest

from saanphaen.engine import Actor, TaskFollowed
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.models import CycleRescheduling, Document
from saanphaen.workflows.plans.process.action_preview import SideEffectKind, collect_side_effects
from saanphaen.workflows.plans.process.undo_reschedule import DateFollowed, undo_rescheduling
from tests.acceptance.story import NESDC, Story

DESK = Actor("nesdc", "nesdc@TH", frozenset({"nesdc@TH"}))


def close_intake(story: Story) -> str:
    """Close it as the page does; returns the task."""
    task = story.task("close_intake").id
    with story.engine.unit_of_work(DESK) as uow, uow.reopenings.keeping(task):
        uow.tasks.complete(task, {"outcome": "close"}, outcome="close")
    return task


def test_an_intake_opens_again_for_the_plan_that_was_not_there(story: Story) -> None:
    story.open_cycle("TH-50", "TH-52")
    story.to_review("TH-50")
    story.do("screen", {}, "approve", plan="TH-50")
    before = story.open()
    closed = close_intake(story)
    assert story.open() == ["regional_review"]

    with story.engine.unit_of_work(DESK) as uow:
        uow.reopenings.reopen(closed, reason="ลำปางจะส่งวันนี้")
        told = collect_side_effects(uow)
    assert [(one.fate, one.groups) for one in told.found] == [(SideEffectKind.ENDS, ("regional_subcommittee@NORTH",))]
    assert story.open() == before

    story.to_review("TH-52")
    story.do("screen", {}, "approve", plan="TH-52")
    region = story.task("regional_review").variables["region"]
    assert isinstance(region, dict)
    assert [row["unit"] for row in region["plans"]] == ["TH-50", "TH-52"]


def test_an_intake_stays_closed_once_a_region_has_decided(story: Story) -> None:
    story.open_cycle("TH-50", "TH-52")
    story.to_review("TH-50")
    story.do("screen", {}, "approve", plan="TH-50")
    closed = close_intake(story)
    story.body("regional_review", "agree")
    with story.engine.unit_of_work(DESK) as uow, pytest.raises(TaskFollowed) as refused:
        uow.reopenings.reopen(closed)
    assert refused.value.facts["element_id"] == "regional_review"


@pytest.mark.both_databases
def test_of_two_who_take_a_date_back_and_give_it_anew_at_the_same_moment_one_is_told(story: Story) -> None:
    story.open_cycle("TH-50", "TH-52")
    day = story.clock.now().date() + dt.timedelta(days=50)
    with story.engine.unit_of_work(NESDC) as uow:
        first = commands.reschedule_due_date(
            uow, story.cycle, step="draft", due=day, reason="น้ำท่วม", order_ref="ว 1"
        ).id
    start, told = threading.Barrier(2), list[str]()

    def withdraw() -> None:
        start.wait()
        try:
            with story.engine.unit_of_work(NESDC) as uow:
                undo_rescheduling(uow, story.cycle, first, reason="ผิดวัน")
        except DateFollowed:
            told.append("followed")

    def give_anew() -> None:
        start.wait()
        later = day + dt.timedelta(days=7)
        with story.engine.unit_of_work(NESDC) as uow:
            commands.reschedule_due_date(uow, story.cycle, step="draft", due=later, reason="ขยาย", order_ref="ว 2")

    threads = [threading.Thread(target=act) for act in (withdraw, give_anew)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    with story.engine.reading() as read:
        rows = read.session.query(CycleRescheduling).order_by(CycleRescheduling.id).all()
    assert len(rows) == 3 - len(told)
    assert all(later.old_due == earlier.new_due for earlier, later in itertools.pairwise(rows))


@pytest.mark.both_databases
def test_a_closed_intake_blocks_the_undo_only_for_its_cluster_and_members(story: Story) -> None:
    story.open_cycle("NU1", "TH-50", "TH-40")
    day = story.clock.now().date() + dt.timedelta(days=50)
    with story.engine.unit_of_work() as uow:
        unrelated, *affected = [
            commands.reschedule_due_date(
                uow, story.cycle, step="cluster_inputs", due=day, reason="ขยาย", order_ref="ว 1", unit=unit
            ).id
            for unit in ("TH-40", "TH-50", "NU1")
        ]
        uow.session.query(Document).filter_by(unit="NU1").one().inputs_closed_at = uow.now
    with story.engine.unit_of_work(NESDC) as uow:
        assert undo_rescheduling(uow, story.cycle, unrelated, reason="ผิดวัน").withdraws == unrelated
        for rescheduling_id in affected:
            with pytest.raises(DateFollowed):
                undo_rescheduling(uow, story.cycle, rescheduling_id, reason="ผิดวัน")
