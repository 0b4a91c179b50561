"""An office that adopts the product mid-cycle records its earlier work with real dates and evidence."""

from __future__ import annotations

import datetime as dt
from contextlib import closing
from dataclasses import replace

import pytest

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Consultation, Decision, PaperRecord, PlanFile, PlanStep
from saanphaen.workflows.plans.paper_records.before_adoption import awaits_earlier_work
from saanphaen.workflows.plans.states import CycleKind
from tests.support.plans.paper_records import ADOPTED, AGENCY, LoneOffice, ago, decided
from tests.support.plans.registration import refusal


def changed(command, stage, **fields):
    return replace(
        command, stages=tuple(replace(one, **fields) if one.stage == stage else one for one in command.stages)
    )


def without(command, stage):
    return replace(command, stages=tuple(one for one in command.stages if one.stage != stage))


def test_earlier_work_keeps_both_dates_opens_no_public_window_and_reminds_nobody(nan):
    nan.employ("clerk", AGENCY)
    number = nan.submit(nan.earlier_work("consultation"))
    assert nan.open() == ["work_plan"]

    nan.confirm(number)
    nan.engine.run_due()
    nan.clock.advance(days=90)
    nan.engine.run_due()

    assert nan.open() == ["amend_draft"]
    (held,), paper = nan.rows(Consultation), nan.rows(PaperRecord)[-1]
    assert (held.held_on, held.window_opens_at, held.paper_id) == (ago(65), None, paper.id)
    assert (paper.dated, day_of(paper.entered_at)) == (ago(65), ADOPTED)
    told = {str(one.task_id) for one in nan.rows(Notification, Notification.task_id.is_not(None))}
    earlier = {
        step.task_id
        for step in nan.rows(
            PlanStep, PlanStep.state != "open", PlanStep.element_id.not_in(("work_plan", "adopt_criteria"))
        )
    }
    assert nan.task("amend_draft").id in told
    assert not told & earlier
    assert nan.rows(Notification, Notification.person_id == "clerk", Notification.task_id.is_not(None)) == []
    assert nan.rows(Notification, Notification.person_id == "clerk", Notification.kind == "taken_back") == []


def test_stages_can_be_recorded_one_at_a_time(nan):
    reached = []
    for stage in (
        "work_plan",
        "data_returns",
        "analysis",
        "survey",
        "draft",
        "consultation",
        "committee",
        "submission",
    ):
        nan.start_after(stage)
        reached.append(nan.open()[0])

    assert reached == [
        "close_collection",
        "analysis",
        "survey",
        "draft",
        "plan_meeting",
        "amend_draft",
        "sign_submission",
        "record_letter",
    ]


def test_the_committee_decides_on_the_amended_book(nan):
    nan.confirm(nan.submit(replace(nan.earlier_work("committee"), amended_book=nan.file("amended.pdf"))))

    (held,), (resolved,) = nan.rows(Consultation), nan.rows(Decision)
    assert (held.edition_number, resolved.edition_number, resolved.meeting_date) == (1, 2, ago(58))
    assert [one.name for one in nan.rows(PlanFile, PlanFile.role == "plan")] == ["draft.pdf", "amended.pdf"]


def test_bad_dates_and_missing_evidence_are_refused_at_their_field(nan):
    nan.clock.advance(days=10)
    nan.serve("TH")
    nan.serve("TH-55")  # neither time nor a change of scope moves the adoption date
    good = nan.earlier_work("committee")

    for command, expected in [
        (changed(good, "committee", done_on=ADOPTED), ("not_before_adoption", "committee_date")),
        (changed(good, "committee", done_on=ADOPTED + dt.timedelta(days=11)), ("date_in_future", "committee_date")),
        (changed(good, "consultation", done_on=ago(99)), ("date_out_of_order", "consultation_date")),
        (changed(good, "consultation", file=None), ("evidence_missing", "consultation_file")),
        (changed(good, "analysis", file=None, reference=""), ("paper_incomplete", "analysis_reference")),
        (
            changed(nan.earlier_work("submission"), "submission", reference="ที่"),
            ("paper_incomplete", "submission_reference"),
        ),
        (without(good, "consultation"), ("stage_missing", "consultation_date")),
        (replace(good, stages=()), ("stage_missing", "work_plan_date")),
    ]:
        assert refusal(nan, command) == expected


def test_an_approval_is_not_confirmed_on_files_that_changed_after_the_request(nan):
    number = nan.submit(nan.earlier_work("committee"))
    nan.upload("swapped.pdf")

    with pytest.raises(DomainError) as raised:
        nan.confirm(number)

    assert (raised.value.code, nan.open()) == ("plan_moved_on", ["work_plan"])


def test_a_plan_does_not_wait_for_a_record_whose_first_stage_was_done_online(nan):
    def waits():
        with nan.engine.reading() as read:
            return awaits_earlier_work(read, get_document(read.session, nan.key))

    nan.submit(nan.earlier_work("draft"))
    assert waits()

    nan.do("planner", "work_plan", note="แผนงาน", questions="ข้อมูล")

    assert not waits()


def test_nothing_is_backdated_once_a_body_has_decided_here(nan):
    nan.start_after("committee")
    signed = nan.earlier_work("submission")
    nan.do("governor", "sign_submission", "sign", comment="ส่งแบบภายหลัง")
    nan.receive(decided("central_team", "return", reason="แก้ไข"))
    nan.do("planner", "correct", edition=nan.upload("corrected.pdf"), substance_changed=False)

    assert refusal(nan, signed) == ("plan_moved_on", None)
    page = nan.browser("planner").get(f"/plans/{nan.key}/from-paper/before-adoption")
    assert page.status_code == 409
    assert "แผนนี้ไม่มีขั้นตอนที่บันทึกเป็นงานที่ทำก่อนเริ่มใช้ระบบได้" in page.text


def test_a_revision_that_kept_the_substance_needs_no_consultation(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path, kind=CycleKind.REVISION)) as office:
        office.confirm(office.submit(without(office.earlier_work("committee"), "consultation")))

        assert (office.open(), office.rows(Consultation)) == (["sign_submission"], [])
        assert [(one.outcome, one.paper_id is not None) for one in office.rows(Decision)] == [
            ("revise", True),
            ("approve", True),
        ]
