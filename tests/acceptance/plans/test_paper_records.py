"""Paper records of other bodies' decisions advance a plan after a second person confirms them."""

from __future__ import annotations

import datetime as dt
from contextlib import closing
from dataclasses import replace

import pytest

from saanphaen.engine import SYSTEM, Actor, NotAuthorized
from saanphaen.web.organization.accounts.unattended_tasks import find_unattended_tasks
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.approvals import requests
from saanphaen.workflows.organization.approvals.lifecycle import RequestAnswered
from saanphaen.workflows.organization.approvals.models import ApprovalRequest
from saanphaen.workflows.organization.authority import OwnWork
from saanphaen.workflows.organization.positions.appointments import appoint
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.safeguards.two_person_rule import ApprovalNeeded
from saanphaen.workflows.plans.commands import attach_file
from saanphaen.workflows.plans.models import (
    ClusterInput,
    Cycle,
    DataReturn,
    Decision,
    Document,
    Edition,
    Observation,
    PaperRecord,
)
from saanphaen.workflows.plans.paper_records.task_letters import RecordClusterLetter, RecordReply, is_letter_due
from saanphaen.workflows.plans.states import NATIONAL_BODIES, CycleKind, FileRole
from saanphaen.workflows.plans.tracking.waiting_for import find_pending_steps
from tests.support.plans.paper_records import ADOPTED, AGENCY, LoneOffice, ago, decided
from tests.support.plans.registration import refusal

TOMORROW = ADOPTED + dt.timedelta(days=1)
APPROVED = decided("cabinet", "approve")


@pytest.fixture
def submitted(nan):
    nan.start_after("submission")
    return nan


def national(office):
    return office.rows(Decision, Decision.body.in_(NATIONAL_BODIES))


def test_a_plan_is_returned_by_letter_then_approved_by_one_circular_and_announced(submitted):
    nan, deadline = submitted, dt.date(2026, 12, 15)
    assert nan.open() == ["record_letter"]
    with nan.engine.reading() as read:
        assert [mover.is_stuck for mover in find_pending_steps(read, filter_filled_positions)] == [False]

    returned = decided("central_team", "return", ago(20), reason="ตัวชี้วัดไม่ครบ", observations="1. ค่าฐาน\n2. แหล่งข้อมูล")
    nan.receive(returned, number="นร 1112/501", dated=ago(18), fix_by=deadline)

    assert (nan.open(), nan.rows(Document)[0].state) == (["correct"], "returned")
    assert day_of(nan.task("correct").due_at) == deadline
    assert [one.text for one in nan.rows(Observation)] == ["1. ค่าฐาน", "2. แหล่งข้อมูล"]

    nan.do("planner", "correct", edition=nan.upload("corrected.pdf"), substance_changed=False)
    nan.sign_on_paper(dated=ago(10))
    nan.receive(decided("policy_committee", "agree", ago(5)), APPROVED)
    nan.announce()
    nan.do("planner", "record_cluster_letter", comment="ไม่มีโครงการร่วม")

    letters = {paper.id: (paper.reference, paper.recorded_by, paper.confirmed_by) for paper in nan.rows(PaperRecord)}
    assert [
        (one.body, one.outcome, one.meeting_date, one.edition_number, letters[one.paper_id]) for one in national(nan)
    ] == [
        ("central_team", "return", ago(20), 1, ("นร 1112/501", "planner", "secretary")),
        ("policy_committee", "agree", ago(5), 2, ("นร 1112/ว 77", "planner", "secretary")),
        ("cabinet", "approve", ADOPTED, 2, ("นร 1112/ว 77", "planner", "secretary")),
    ]
    assert (nan.rows(Document)[0].state, nan.rows(Cycle)[0].state, nan.open()) == ("announced", "closed", [])


def test_a_postponement_and_a_rejection_by_letter_are_answered_as_online(submitted):
    nan = submitted
    nan.receive(decided("policy_committee", "defer", reason="ขอข้อมูล", observations="ชี้แจงงบ"), number="1")
    assert nan.open() == ["answer_postponement", "record_letter"]

    nan.receive(decided("policy_committee", "agree"), decided("cabinet", "reject", reason="ซ้ำซ้อน"), number="2")
    assert nan.open() == ["answer_rejection"]

    nan.do("planner", "answer_rejection", "object", comment="ไม่ซ้ำซ้อน")
    nan.receive(APPROVED, number="3")
    assert nan.open() == ["announce"]


def test_bad_letters_are_refused_at_their_field(submitted):
    nan = submitted
    nan.receive(decided("central_team", "approve", ago(20)), number="นร 1112/501", dated=ago(19))
    returned = decided("policy_committee", "return", reason="แก้ไข")

    for command, expected in [
        (nan.decisions(APPROVED, number="ที่ นร. ๑๑๑๒ / ๕๐๑"), ("letter_recorded_already", "document_number")),
        (nan.decisions(APPROVED, number=" "), ("paper_incomplete", "document_number")),
        (nan.decisions(APPROVED, dated=TOMORROW), ("date_in_future", "document_date")),
        (nan.decisions(APPROVED, dated=ago(1)), ("date_out_of_order", "document_date")),
        (nan.decisions(decided("cabinet", "approve", TOMORROW)), ("date_in_future", "cabinet_date")),
        (nan.decisions(decided("cabinet", "approve", ago(21))), ("date_out_of_order", "cabinet_date")),
        (
            nan.decisions(decided("policy_committee", "agree"), decided("cabinet", "approve", ago(1))),
            ("date_out_of_order", "cabinet_date"),
        ),
        (nan.decisions(), ("paper_incomplete", "regional_subcommittee_outcome")),
        (nan.decisions(returned, APPROVED), ("outcome_not_possible", "cabinet_outcome")),
        (nan.decisions(returned, fix_by=ago(1)), ("date_out_of_order", "fix_by")),
        (nan.decisions(decided("central_team", "approve")), ("outcome_not_possible", "central_team_outcome")),
        (nan.decisions(decided("governor", "agree")), ("outcome_not_possible", "governor_outcome")),
        (nan.decisions(decided("policy_committee", "reject")), ("outcome_not_possible", "policy_committee_outcome")),
        (nan.decisions(decided("cabinet", "return")), ("reason_required", "cabinet_reason")),
        (
            nan.decisions(decided("cabinet", "approve_with_observations")),
            ("observation_required", "cabinet_observations"),
        ),
    ]:
        assert refusal(nan, command) == expected
    assert len(national(nan)) == 1


def test_one_person_cannot_record_a_decision(submitted):
    nan = submitted
    nan.employ("clerk", AGENCY)
    nan.employ("neighbour", "province_strategy@TH-54")
    command = nan.decisions(APPROVED)
    number = nan.submit(command)
    forged = {"decisions": [{"body": "cabinet", "outcome": "approve"}]}

    for person in ("planner", "clerk", "neighbour"):
        with pytest.raises(NotAuthorized):
            nan.confirm(number, by=person)
    for person in ("admin", "neighbour"):
        with pytest.raises(NotAuthorized):
            nan.submit(command, by=person)
    for actor, answers in (
        (nan.actor("planner"), forged),
        (nan.actor("planner"), {"outcome": "skipped"}),
    ):
        with pytest.raises(DomainError) as raised:
            nan.engine.complete(command.task_id, answers, actor)
        assert raised.value.code == "letter_required"
    with pytest.raises(NotAuthorized):
        nan.engine.complete(command.task_id, forged, SYSTEM)
    with pytest.raises(ApprovalNeeded), nan.engine.unit_of_work(nan.actor("planner")) as uow:
        requests.rehearse(uow, command)
    with pytest.raises(ApprovalNeeded), nan.engine.unit_of_work(nan.actor("planner")) as uow:
        requests.run_as_operator(uow, command, operator="root")

    assert (national(nan), nan.open()) == ([], ["record_letter"])


def test_a_request_is_stored_once_and_runs_once_and_its_task_cannot_be_changed(submitted):
    nan = submitted
    command = nan.decisions(decided("central_team", "approve"))
    number = nan.submit(command)

    assert nan.submit(command) == number
    assert refusal(nan, nan.decisions(APPROVED)) == ("already_requested", None)
    asked = nan.rows(Notification, Notification.key == f"confirmation:{number}:waiting")
    assert {one.person_id for one in asked} == {"admin", "secretary", "governor"}

    nan.confirm(number)
    with pytest.raises(RequestAnswered):
        nan.confirm(number, by="admin")
    assert len(national(nan)) == 1
    with nan.engine.reading() as read:
        task = read.tasks.get(command.task_id)
        for act in ("correct", "reopen"):
            assert isinstance(read.tasks.refusal(act, task, nan.actor("planner")), NotAuthorized)


def test_a_change_of_scope_leaves_the_task_but_nobody_records_for_a_body_that_works_here(submitted):
    nan = submitted
    nan.serve("TH")
    nan.employ("clerk", "cabinet@TH")

    assert refusal(nan, nan.decisions(APPROVED)) == ("body_works_here", "cabinet_outcome")

    nan.receive(decided("central_team", "return", reason="แก้ไข"))
    nan.do("planner", "correct", edition=nan.upload("corrected.pdf"), substance_changed=False)
    nan.sign_on_paper()
    assert nan.open() == ["screen"]


def test_a_cycle_opened_for_the_nation_goes_on_by_letter_once_one_province_is_served(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path, serves="TH")) as nan:
        nan.serve("TH-55")
        nan.start_after("submission")
        nan.receive(APPROVED)
        nan.announce()

        assert (nan.open(), nan.rows(Cycle)[0].state) == ([], "closed")


def test_an_unchanged_plan_ends_without_a_word_in_the_name_of_the_central_team(sqlite_url, tmp_path):
    with closing(LoneOffice(sqlite_url, tmp_path, kind=CycleKind.REVISION)) as nan:
        nan.do("secretary", "decide_review", "no_change", comment="ยังใช้ได้", meeting_date=ADOPTED)
        nan.sign_on_paper("sign_unchanged", None)

        assert (nan.rows(Document)[0].state, national(nan), nan.open()) == ("unchanged", [], [])


def test_a_wet_signature_needs_the_governors_consent_and_cites_the_edition(nan):
    nan.start_after("committee")
    assert refusal(nan, nan.signature(), "secretary") == ("wet_signatures_off", None)
    for person in ("admin", "secretary"):
        with pytest.raises(NotAuthorized):
            nan.allow_wet_signatures(person)
    nan.allow_wet_signatures()
    with pytest.raises(NotAuthorized):
        nan.submit(nan.signature(), by="planner")
    with pytest.raises(NotAuthorized):
        nan.do("secretary", "sign_submission", "sign")
    assert refusal(nan, nan.signature(dated=ago(90)), "secretary") == ("date_out_of_order", "document_date")

    nan.sign_on_paper()

    (signed,), paper = nan.rows(Decision, Decision.body == "governor"), nan.rows(PaperRecord)[-1]
    assert (signed.edition_hash, signed.paper_id) == (nan.rows(Edition)[-1].hash, paper.id)
    assert (paper.kind, paper.recorded_by, paper.confirmed_by) == ("wet_signature", "secretary", "planner")
    assert nan.open() == ["record_letter"]


def test_an_author_cannot_sign_on_paper(nan):
    as_planner = Actor("governor", nan.positions["planner"])
    with nan.engine.unit_of_work(SYSTEM) as uow:
        appoint(uow.session, "governor", as_planner.capacity, start=uow.now, actor=SYSTEM, now=uow.now)
    with nan.engine.unit_of_work(as_planner) as uow:
        attach_file(uow, nan.key, nan.file().stored, name="plan.pdf", role=FileRole.PLAN)
    nan.start_after("committee")
    nan.allow_wet_signatures()

    with pytest.raises(OwnWork):
        nan.do("governor", "sign_submission", "sign")
    assert refusal(nan, nan.signature(), "secretary") == ("signer_is_author", None)
    page = nan.browser("secretary").get(f"/plans/{nan.key}/from-paper")
    assert "ผู้ลงนามมีส่วนร่วมในการจัดทำแผนนี้" in page.text
    assert "/from-paper/tasks/" not in page.text


def test_a_waiting_signature_is_checked_again_and_expires_when_the_governor_signs_online(nan):
    nan.start_after("committee")
    nan.allow_wet_signatures()
    number = nan.submit(nan.signature(), by="secretary")

    nan.allow_wet_signatures(allowed=False)
    with pytest.raises(DomainError, match="wet signatures"):
        nan.confirm(number, by="planner")
    nan.allow_wet_signatures()
    nan.upload("later.pdf", FileRole.MINUTES, to_edition=False)
    with pytest.raises(DomainError) as changed:
        nan.confirm(number, by="planner")
    nan.do("governor", "sign_submission", "sign", comment="ส่งแบบภายหลัง")

    assert changed.value.code == "shown_changed"
    assert nan.rows(ApprovalRequest)[-1].state == "outdated"
    assert "ระบบปิดรายการที่ท่านบันทึกจากเอกสาร" in nan.browser("secretary").get("/notifications").text
    assert [one.paper_id for one in nan.rows(Decision, Decision.body == "governor")] == [None]


def test_a_return_by_hand_sends_the_plan_back_to_its_planners(nan):
    nan.start_after("committee")

    nan.sign_on_paper(outcome="return", number="")

    assert nan.open() == ["amend"]
    assert nan.rows(Decision)[-1].paper_id == nan.rows(PaperRecord)[-1].id


def test_a_planner_records_an_agencys_reply_alone_but_nothing_else(nan):
    nan.do("planner", "work_plan", note="แผนงาน", questions="ข้อมูล")
    reply = RecordReply(nan.task("return_data").id, nan.letter("นน 0009/12"), {"summary": "ข้าว", "source": "ทะเบียน"})

    nan.engine.run_due()
    with nan.engine.reading() as read:
        assert find_unattended_tasks(read, demo=False) == []
    assert nan.rows(Notification, Notification.kind == MessageKind.NOBODYS_TASK) == []

    nan.submit(reply)

    (data,), (paper,) = nan.rows(DataReturn), nan.rows(PaperRecord)
    assert (data.summary, data.paper_id, paper.sender, paper.confirmed_by) == ("ข้าว", paper.id, "TH-55-A1", None)
    assert refusal(nan, replace(reply, task_id=nan.task("analysis").id)) == ("plan_moved_on", None)


def test_earlier_work_cannot_precede_a_decision_to_revise_that_was_entered_online(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path, kind=CycleKind.REVISION)) as nan:
        nan.do("secretary", "decide_review", "revise", meeting_date=ago(1))
        command = nan.earlier_work("draft")
        assert refusal(nan, command) == ("date_out_of_order", f"{command.stages[0].stage}_date")


def test_a_province_records_what_it_sent_to_its_external_cluster(nan):
    task = nan.task("record_cluster_letter")

    number = nan.submit(RecordClusterLetter(task.id, nan.letter("นน 0017.2/40"), {"projects": "ถนน"}))
    (plan,) = nan.rows(Document)
    with nan.engine.reading() as read:
        assert not is_letter_due(read, plan, "NU2")
    nan.confirm(number)

    assert nan.engine.task(task.id).state == "completed"
    assert [(one.kind, one.reference) for one in nan.rows(PaperRecord)] == [("to_cluster", "นน 0017.2/40")]


def test_a_cluster_records_its_external_members_input_and_a_late_one_is_an_addendum(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path, "NU2")) as cluster:

        def record(projects, dated=ADOPTED):
            task = cluster.task("record_member_input")
            cluster.confirm(
                cluster.submit(RecordClusterLetter(task.id, cluster.letter(dated=dated), {"projects": projects}))
            )

        assert cluster.open() == ["close_gathering", *["record_member_input"] * 4]
        record("ถนน")
        cluster.do("planner", "close_gathering")
        known = cluster.task("consolidate").variables
        assert (known["inputs"], len(known["missing"])) == ([{"province": "แพร่", "projects": "ถนน"}], 3)

        record("ฝาย")
        cluster.do("planner", "settle_addendum", "accept")
        assert [(one.province, one.state) for one in cluster.rows(ClusterInput)] == [
            ("TH-54", "received"),
            ("TH-55", "accepted"),
        ]

        cluster.start_after("submission")
        record("สะพาน", ago(90))
        assert (cluster.rows(ClusterInput)[-1].state, "settle_addendum" in cluster.open()) == ("received", False)
        cluster.receive(APPROVED)
        cluster.announce()
        assert (cluster.open(), cluster.rows(Cycle)[0].state) == ([], "closed")
