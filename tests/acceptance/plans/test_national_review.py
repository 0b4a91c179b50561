"""The national review handles plans in batches, and each plan receives its own outcome from each body."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy import select

from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.models import Cycle, Decision
from saanphaen.workflows.plans.queries import board, remarks_of_unit
from saanphaen.workflows.plans.queries.board import CellState
from saanphaen.workflows.plans.states import CycleState, DocumentState
from tests.acceptance.story import LETTER, Story


def decisions(story: Story, unit: str) -> list[tuple[str, str, int | None]]:
    with story.engine.reading() as read:
        found = read.session.scalars(
            select(Decision).where(Decision.document_id == story.document(unit).id).order_by(Decision.id)
        )
        return [(row.body, row.outcome, row.edition_number) for row in found]


def test_each_plan_gets_its_own_outcome_and_a_returned_plan_comes_again_in_a_further_bundle(story: Story) -> None:
    story.open_cycle("TH-50", "TH-52")
    for unit in ("TH-50", "TH-52"):
        story.to_review(unit)
        story.do("screen", {}, "approve", plan=unit)
    story.body("regional_review", "agree", TH_52={"decision": "return", "comment": "ปรับเป้าหมาย"})

    assert story.open("TH-52") == ["correct"]
    assert story.open("TH-50") == []
    assert story.document("TH-52").state == DocumentState.RETURNED
    story.body("policy_resolution", "agree")
    story.body("cabinet_resolution", "approve_with_observations", TH_50={"observations": "ระบุข้อมูลฐาน"})
    story.do("circulate", LETTER)

    assert story.open("TH-50") == ["announce"]
    with story.engine.reading() as read:
        assert [row.text for row in remarks_of_unit(read.session, "TH-50", only_open=True)] == ["ระบุข้อมูลฐาน"]
    assert decisions(story, "TH-50")[-1] == ("cabinet", "approve_with_observations", 1)

    story.do("correct", {"edition": story.upload("TH-52"), "substance_changed": False}, unit="TH-52")
    story.do("sign_submission", LETTER, "sign", unit="TH-52")
    story.do("screen", {}, "approve", plan="TH-52")
    story.body("regional_review", "agree")
    story.body("policy_resolution", "agree")
    story.body("cabinet_resolution", "note")
    story.do("circulate", LETTER)

    assert story.open("TH-52") == ["announce"]
    assert decisions(story, "TH-52")[-1] == ("cabinet", "note", 2)


def test_a_plan_that_is_late_does_not_hold_up_the_bundle_and_is_named(story: Story) -> None:
    story.open_cycle("TH-50", "TH-52")
    story.to_review("TH-50")
    story.do("screen", {}, "approve", plan="TH-50")

    story.do("close_intake", {}, "close")

    region = story.task("regional_review").variables["region"]
    assert isinstance(region, dict)
    assert [str(name).split(" ")[0] for name in region["missing"]] == ["แผนพัฒนาจังหวัดลำปาง"]
    assert [row["unit"] for row in region["plans"]] == ["TH-50"]


def test_what_a_body_postpones_or_sends_back_does_not_wait_for_the_others(story: Story) -> None:
    story.open_cycle("TH-50", "TH-52", "NU1")
    for unit in ("TH-50", "TH-52"):
        story.to_review(unit)
        story.do("screen", {}, "approve", plan=unit)
    story.do("close_intake", {}, "close")
    story.body("regional_review", "agree", TH_52={"decision": "defer", "comment": "รอข้อมูล"})

    assert story.open() == ["policy_resolution", "regional_review"]  # the others are at ก.น.บ. already
    story.body("regional_review", "agree")
    assert story.open() == ["policy_resolution", "policy_resolution"]
    story.body("policy_resolution", "return", TH_50={"comment": "ปรับเป้าหมาย"}, TH_52={"comment": "ปรับเป้าหมาย"})
    (unit,) = (unit for unit in ("TH-50", "TH-52") if "correct" in story.open(unit))
    story.do("correct", {"edition": story.upload(unit), "substance_changed": False}, unit=unit)
    story.do("sign_submission", LETTER, "sign", unit=unit)
    story.do("screen", {}, "approve", plan=unit)

    assert story.open() == ["policy_resolution", "policy_resolution"]  # the body that sent it back has it again


def test_a_plan_that_comes_after_the_intake_was_closed_opens_the_next_bundle(story: Story) -> None:
    story.open_cycle("TH-50", "TH-52", "NU1")
    story.to_review("TH-50")
    story.do("screen", {}, "approve", plan="TH-50")
    story.do("close_intake", {}, "close")
    assert story.open() == ["regional_review"]

    story.to_review("TH-52")
    assert story.open() == ["regional_review", "screen"]
    story.do("screen", {}, "approve", plan="TH-52")

    assert story.open() == ["close_intake", "regional_review"]  # NU1 is still to come
    story.do("close_intake", {}, "close")
    assert story.open() == ["regional_review", "regional_review"]


def test_the_date_that_a_screener_sets_is_that_of_the_province(story: Story) -> None:
    story.open_cycle("TH-52")
    story.to_review("TH-52")
    day = story.clock.now().date() + dt.timedelta(days=20)

    story.do("screen", {"fix_by": day.isoformat()}, "return", plan="TH-52", comment="ขาดตัวชี้วัด")

    assert story.task("correct", "TH-52").due_at == end_of(day)


@pytest.mark.parametrize(("answer", "opens"), [("revise", ["correct"]), ("object", []), ("end", [])])
def test_a_unit_answers_a_rejection(story: Story, answer: str, opens: list[str]) -> None:
    story.open_cycle("TH-52")
    story.to_review("TH-52")
    story.do("screen", {}, "approve", plan="TH-52")
    story.body("regional_review", "disagree", TH_52={"comment": "ไม่สอดคล้องกับเป้าหมายภาค"})
    story.body("policy_resolution", "agree")
    story.body("cabinet_resolution", "reject", TH_52={"comment": "ไม่สอดคล้องกับเป้าหมายภาค"})

    story.do("answer_rejection", {}, answer, unit="TH-52", comment="เหตุผลของจังหวัด")

    ended = answer == "end"
    assert story.open("TH-52") == opens
    assert story.open() == (["cabinet_resolution"] if answer == "object" else [])
    assert (story.document("TH-52").state == DocumentState.REJECTED) is ended
    with story.engine.reading() as read:
        assert (read.session.scalars(select(Cycle.state)).one() == CycleState.CLOSED) is ended


def test_a_date_re_issued_after_it_has_passed_moves_open_tasks_and_keeps_the_original(story: Story) -> None:
    story.open_cycle("TH-52")
    story.to_committee("TH-52")
    story.do("committee_resolution", {"meeting_no": "1", "meeting_date": "2026-01-05"}, "approve", unit="TH-52")
    story.clock.advance(days=90)
    before = story.task("sign_submission", "TH-52").due_at
    assert before is not None
    assert before < story.clock.now()
    later = story.clock.now().date() + dt.timedelta(days=30)

    with story.engine.unit_of_work() as uow:
        commands.reschedule_due_date(
            uow, story.cycle, step="submission", due=later, reason="อุทกภัย", order_ref="มติ ครม."
        )

    after = story.task("sign_submission", "TH-52").due_at
    assert after is not None
    assert after > story.clock.now()
    with story.engine.reading() as read:
        cells = board(read.session, story.cycle, now=story.clock.now(), working_days=lambda *_: 5).rows[0].cells
    assert {cell.stage: cell.state for cell in cells}["committee"] is CellState.DONE
