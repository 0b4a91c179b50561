"""A plan or cycle can be cancelled until something is signed, and then runs again from its first step."""

from __future__ import annotations

from dataclasses import replace
from importlib import import_module

import pytest
from sqlalchemy import select, text, update

from saanphaen.engine import NotAuthorized
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.roles import CYCLE_MANAGER
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.errors import CancellationTooLate, ClusterInputSent, CycleRefused, NotCancellable
from saanphaen.workflows.plans.models import Cycle, CycleDue, Document, PlanStep
from saanphaen.workflows.plans.process.cancellation import (
    cancel_cycle,
    cancel_plan,
    why_not_cancel_cycle,
    why_not_cancel_plan,
)
from saanphaen.workflows.plans.process.join_open_cycle import join_cycle, proposed_dates, review_instance_id
from saanphaen.workflows.plans.queries.board import board
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from tests.acceptance.story import LETTER, MEETING, NESDC, UNITS
from tests.support.plans.approval_steps import announce, approve, screen, stuck

REASON = "เปิดผิดปี"


def cancel(story, unit=None, position=CYCLE_MANAGER):
    with pytest.MonkeyPatch.context() as patch, story.engine.unit_of_work(NESDC) as uow:
        patch.setattr(Directory, "groups_of", lambda *_arguments: {position})
        (cancel_plan if unit else cancel_cycle)(uow, story.key(unit), REASON)


def assert_refused(story, unit, error):
    """Check that the page's question and the command give the same reason."""
    with story.engine.reading() as read:
        if unit:
            refusal = why_not_cancel_plan(read, get_document(read.session, story.key(unit)))
        else:
            refusal = why_not_cancel_cycle(read, get_cycle(read.session, story.cycle))
    assert isinstance(refusal, error)
    with pytest.raises(error):
        cancel(story, unit)


def start_again(story, code):
    with story.engine.unit_of_work(replace(NESDC, groups=["nesdc@TH"])) as uow:
        dates = proposed_dates(uow.session, get_cycle(uow.session, story.cycle), uow.now)
        join_cycle(uow, story.cycle, [unit for unit in UNITS if unit.unit == code], dates)


def end_as_administrator(story):
    with story.engine.unit_of_work() as uow:
        uow.instances.cancel(str(get_cycle(uow.session, story.cycle).process_instance_id), reason=REASON)


def cycle_state(story):
    with story.engine.reading() as read:
        return get_cycle(read.session, story.cycle).state


def board_row(story, unit):
    with story.engine.reading() as read:
        rows = board(read.session, story.cycle, now=read.now, working_days=lambda *_arguments: 9).rows
        return next(row for row in rows if row.unit == unit)


def test_the_review_and_the_cycle_finish_without_a_cancelled_plan(story):
    story.open_cycle("TH-50", "TH-52")
    screen(story, "TH-50")
    cancel(story, "TH-52")

    assert (story.open("TH-52"), story.open(), stuck(story)) == ([], ["regional_review"], [])
    assert board_row(story, "TH-52").overall_status == "cancelled"
    assert_refused(story, "TH-52", NotCancellable)
    approve(story)
    announce(story, "TH-50")
    assert cycle_state(story) == "closed"


def test_a_plan_that_starts_again_repeats_every_step_and_is_reviewed(story):
    story.open_cycle("TH-50", "TH-52")
    story.to_draft("TH-52")
    story.do("draft", {"edition": story.upload("TH-52"), "substance_changed": True}, unit="TH-52")
    assert story.open("TH-52") == ["plan_meeting"]
    for _attempt in range(2):
        story.clock.advance(days=1)
        cancel(story, "TH-52")
        start_again(story, "TH-52")

    assert story.open("TH-52") == ["decide_review"]
    assert not {cell.state for cell in board_row(story, "TH-52").cells} & {"done", "skipped"}
    for unit in ("TH-50", "TH-52"):
        screen(story, unit)
    approve(story)
    for unit in ("TH-50", "TH-52"):
        announce(story, unit)
    assert cycle_state(story) == "closed"


def test_signatures_circulars_and_cluster_input_prevent_a_cancellation(story):
    story.open_cycle("NU1", "TH-50", "TH-52")
    story.to_review("TH-50")
    story.do("cluster_input", {"projects": "ฝาย", "summary": "สรุป"}, unit="TH-52")

    refusals = {
        None: CancellationTooLate,
        "TH-50": CancellationTooLate,
        "TH-52": ClusterInputSent,
        "NU1": ClusterInputSent,
    }
    for unit, error in refusals.items():
        assert_refused(story, unit, error)

    with story.engine.unit_of_work() as uow:
        uow.instances.suspend(review_instance_id(uow, get_cycle(uow.session, story.cycle)))
    for unit in (None, "TH-52"):
        assert_refused(story, unit, NotCancellable)


def test_only_its_manager_cancels_a_cycle_which_can_then_have_other_units(story):
    story.cycle = story.begin_cycle(2570, "TH-50")
    for position in ("system_admin@TH", "province_strategy@TH-50"):
        with pytest.raises(NotAuthorized):
            cancel(story, position=position)
    cancel(story)
    assert (story.open(), board_row(story, "TH-50").overall_status) == ([], "cancelled")

    story.begin_cycle(2570, "TH-52")
    story.to_circular()
    assert (story.open("TH-50"), story.open("TH-52")) == ([], ["decide_review"])
    assert_refused(story, "TH-52", CancellationTooLate)  # The only plan is cancelled with its cycle, which is issued.


@pytest.mark.both_databases
def test_a_cycle_that_starts_again_ignores_earlier_messages_and_the_units_left_out(story):
    story.open_cycle("NU1", "TH-50", "TH-52")
    story.do("cluster_input", {"projects": "ฝาย", "summary": "สรุป"}, unit="TH-52")
    end_as_administrator(story)
    story.begin_cycle(2570, "NU1", "TH-52")
    story.to_circular()

    story.do("decide_review", MEETING, "revise", unit="NU1")
    assert (story.open("NU1"), story.document("TH-50").state) == (["close_gathering"], "cancelled")
    story.do("cluster_input", {"projects": "ถนน", "summary": "สรุป"}, unit="TH-52")
    assert [row["projects"] for row in story.task("consolidate", "NU1").variables["inputs"]] == ["ถนน"]


@pytest.mark.both_databases
def test_the_upgrade_cancels_the_unfinished_plans_of_an_ended_cycle(story):
    story.open_cycle("TH-50", "TH-52")
    story.do("decide_review", MEETING, "no_change", unit="TH-50", comment="ยังเหมาะสม")
    story.do("sign_unchanged", LETTER, unit="TH-50")
    story.to_draft("TH-52")
    end_as_administrator(story)
    expected = board_row(story, "TH-52")
    with story.engine.unit_of_work() as uow:
        uow.session.execute(update(Cycle).values(state="issued"))
        uow.session.execute(update(Document).filter_by(unit="TH-52").values(state="drafting"))
        uow.session.execute(update(PlanStep).values(discarded=False))
        for statement in import_module("saanphaen.migrations.versions.20270101_1020_cancelled_plans").MARK_CANCELLED:
            uow.session.execute(text(statement))

    assert (cycle_state(story), story.document("TH-50").state) == ("cancelled", "unchanged")
    assert (board_row(story, "TH-52"), expected.plan_state) == (expected, "cancelled")


def test_a_plan_that_was_ended_after_its_submission_does_not_start_again(story):
    story.open_cycle("TH-50", "TH-52")
    story.to_review("TH-50")
    end_as_administrator(story)

    with pytest.raises(CycleRefused):
        story.begin_cycle(2570, "TH-50")
    story.begin_cycle(2570, "TH-50", "TH-52")
    story.to_circular()
    assert (story.open("TH-50"), story.open("TH-52")) == ([], ["decide_review"])
    assert story.document("TH-50").submission_number == LETTER["document_number"]


@pytest.mark.both_databases
def test_a_cluster_that_starts_again_receives_the_input_sent_meanwhile(story):
    story.open_cycle("NU1", "TH-52")
    cancel(story, "NU1")
    story.do("cluster_input", {"projects": "ฝาย", "summary": "สรุป"}, unit="TH-52")
    start_again(story, "NU1")

    story.do("decide_review", MEETING, "revise", unit="NU1")
    assert [row["projects"] for row in story.task("consolidate", "NU1").variables["inputs"]] == ["ฝาย"]


def test_a_cycle_that_a_cancellation_has_closed_reopens_for_that_plan(story):
    def circular_and_calendar():
        with story.engine.reading() as read:
            cycle = get_cycle(read.session, story.cycle)
            dates = read.session.execute(select(CycleDue.step, CycleDue.original_due, CycleDue.due).filter_by(unit=""))
            return cycle.circular_number, cycle.circular_date, set(dates)

    story.open_cycle("TH-50", "TH-52")
    story.do("decide_review", MEETING, "no_change", unit="TH-50", comment="ยังเหมาะสม")
    story.do("sign_unchanged", LETTER, unit="TH-50")
    before = circular_and_calendar()
    for _attempt in range(2):
        cancel(story, "TH-52")
        story.engine.run_due()
        assert cycle_state(story) == "closed"
        with pytest.raises(CycleRefused):
            start_again(story, "NU1")
        story.clock.advance(days=400)
        start_again(story, "TH-52")

    assert (story.open("TH-52"), story.open("TH-50"), circular_and_calendar()) == (["decide_review"], [], before)
    screen(story, "TH-52")
    approve(story)
    announce(story, "TH-52")
    assert (cycle_state(story), story.document("TH-50").state) == ("closed", "unchanged")
