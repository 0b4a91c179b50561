"""The records of consultation attendance, answers to opinions, and missing or late cluster inputs."""

from __future__ import annotations

import datetime as dt

import pytest
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.opinions.errors import OpinionsUnanswered
from saanphaen.workflows.participation.opinions.process.handlers import store_meeting_opinions
from saanphaen.workflows.participation.opinions.process.legacy_answers_form import store_form_answers
from saanphaen.workflows.participation.opinions.process.unanswered_check import ensure_answered
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.consultation import consultations
from saanphaen.workflows.plans.data_requests import inputs
from saanphaen.workflows.plans.errors import PlanNotFound, ReasonRequired
from saanphaen.workflows.plans.models import Attendance, Consultation, Cycle, Document
from saanphaen.workflows.plans.queries.registers import agencies_asked_for_data, inputs_to
from saanphaen.workflows.plans.queries.rounds import consultations_of
from tests.integration.plans.conftest import NOW, PLANNER

MEETING = {
    "date": dt.date(2025, 7, 22),
    "place": "หอประชุมจังหวัด",
    "channel": "onsite",
    "invitations": [
        {"sector": "regional", "name": "สำนักงานเกษตรจังหวัดลำปาง"},
        {"sector": "business", "name": "หอการค้าจังหวัดลำปาง"},
    ],
}


@pytest.fixture
def consultation(session: Session, lampang: Document) -> Consultation:
    opened = Consultation(
        document_id=lampang.id, round=1, place="", channel="", letter_number="", summary="", opened_at=NOW
    )
    session.add(opened)
    session.flush()
    consultations.invite(session, opened, MEETING, {"document_number": "ลป 1"}, known_parties=[], now=NOW)
    return opened


def test_attendance_is_counted_by_sector(session: Session, lampang: Document, consultation: Consultation) -> None:
    invited = consultations.invitations_of(session, consultation)
    consultations.store_minutes(
        session,
        consultation,
        {
            "held_on": "2025-07-22",
            "attendance": [{"id": invited[0].id, "status": "represented"}, {"id": invited[1].id, "status": "absent"}],
            "opinions": [],
        },
    )

    (view,) = consultations_of(session, lampang)

    assert [(row.sector, row.invited, row.came) for row in view.sectors] == [("regional", 1, 1), ("business", 1, 0)]


def test_everybody_who_was_invited_or_came_is_named(
    session: Session, lampang: Document, consultation: Consultation
) -> None:
    first, _second = consultations.invitations_of(session, consultation)
    session.add_all(
        Attendance(consultation_id=consultation.id, invitation_id=key, sector=sector, name=name, presence="attended")
        for key, sector, name in ((first.id, "regional", "นางสมศรี แทน"), (None, "citizen", "นายบุญมี"))
    )

    (view,) = consultations_of(session, lampang)

    assert [(one.name, one.attended_as, one.presence) for one in view.parties] == [
        ("สำนักงานเกษตรจังหวัดลำปาง", "นางสมศรี แทน", "attended"),
        ("หอการค้าจังหวัดลำปาง", "", ""),
        ("นายบุญมี", "", "attended"),
    ]


def test_every_opinion_gets_an_answer_with_a_reason(
    session: Session, lampang: Document, consultation: Consultation
) -> None:
    rows = [
        {"sector": "civil", "on_what": "ตัวชี้วัดที่ 2", "text": "ขอข้อมูลฐาน"},
        {"sector": "business", "on_what": "โครงการ 5", "text": "ขอเพิ่มพื้นที่"},
    ]
    round_ = Round(consultation, lampang)
    store_meeting_opinions(session, round_, rows, NOW)
    first, second = consultations.list_task_opinions(session, consultation)
    answers = [{"id": first.id, "disposition": "accepted", "reason": "เพิ่มแล้วในบทที่ 2"}]

    store_form_answers(session, round_, answers, by=PLANNER.id, now=NOW)
    with pytest.raises(OpinionsUnanswered):
        ensure_answered(session, round_)
    with pytest.raises(ReasonRequired):
        store_form_answers(session, round_, [{"id": second.id, "disposition": "declined"}], by=PLANNER.id, now=NOW)
    answers.append({"id": second.id, "disposition": "declined", "reason": "เกินกรอบวงเงิน"})
    store_form_answers(session, round_, answers, by=PLANNER.id, now=NOW)

    assert ensure_answered(session, round_).taken == 1
    assert len({first.group_id, second.group_id} - {None}) == 2
    assert {row.disposition for row in consultations_of(session, lampang)[0].opinions} == {"accepted", "declined"}


def test_agencies_that_have_not_answered_are_named_first(session: Session, lampang: Document) -> None:
    asked = [
        {"unit": "A1", "role": "agency", "name": "สำนักงานเกษตรจังหวัดลำปาง"},
        {"unit": "A2", "role": "agency", "name": "สำนักงานสถิติจังหวัดลำปาง"},
    ]
    inputs.ask_for_data(session, lampang, asked)
    inputs.save_data_return(session, lampang, "A1", {"summary": "ครบ", "source": "2568"}, actor=PLANNER, now=NOW)

    assert [(row.unit, row.returned_at) for row in agencies_asked_for_data(session, lampang)] == [
        ("A2", None),
        ("A1", NOW),
    ]
    with pytest.raises(PlanNotFound):
        inputs.save_data_return(session, lampang, "A9", {}, actor=PLANNER, now=NOW)


def test_a_missing_member_is_named_and_its_late_input_becomes_an_addendum(
    session: Session, cycle: Cycle, plans: dict[str, Document]
) -> None:
    cluster = plans["NU1"]
    given = {"projects": "ถนนเชื่อมสองจังหวัด", "summary": "ประโยชน์ร่วม"}
    on_time = inputs.submit_input(session, cycle, plans["TH-50"], given, actor=PLANNER, now=NOW)

    closed = inputs.close_inputs(session, cycle, cluster, now=NOW)
    late = inputs.submit_input(session, cycle, plans["TH-52"], given, actor=PLANNER, now=NOW + dt.timedelta(days=90))

    assert (on_time["late"], late["late"]) == (False, True)
    assert closed["missing"] == [{"unit": "TH-52", "name": "ลำปาง"}]
    inputs.settle_addendum(session, cluster, {"province": "TH-52", "outcome": "accept", "comment": ""}, now=NOW)
    assert {(row.province, row.state, row.late) for row in inputs_to(session, cluster)} == {
        ("TH-50", "received", False),
        ("TH-52", "accepted", True),
    }
