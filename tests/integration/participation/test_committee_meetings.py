"""Resolutions complete their tasks under the tasks' own checks, and everything undecided waits again."""

import datetime as dt
from contextlib import closing
from dataclasses import replace

import pytest
from sqlalchemy import delete

from saanphaen.engine import NotAuthorized, TaskFollowed
from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.budget.evaluation.commands import save_judgement
from saanphaen.workflows.budget.evaluation.figures import OVERALL
from saanphaen.workflows.budget.evaluation.models import Evaluation
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.project_changes.models import ChangeDecision
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.appointments import end_appointment
from saanphaen.workflows.participation.committees import agenda, errors, meetings
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.committees.process import MEETING
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules, Votes
from saanphaen.workflows.participation.committees.resolutions import Attendance, Notes, record_attendance, save_notes
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.plans.errors import ReasonRequired
from saanphaen.workflows.plans.models import Decision
from saanphaen.workflows.plans.process.withdrawing_answers import withdraw_answer
from saanphaen.workflows.simulation.replay.participation.committees import hold_meeting
from tests.support.participation.committees import SIX_SEATS, TODAY, MeetingInSession, office_with_matters
from tests.support.plans.paper_records import ADOPTED, LoneOffice

PLAN, CHANGE, EVALUATION, FREE = "ร่าง", "คำขอ", "ประเมิน", "งานประจำปี"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(office_with_matters(database_url, tmp_path)) as opened:
        yield opened


def withdraw(office, task_id):
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        withdraw_answer(uow, task_id, "ส่งเร็วไป")


def test_resolutions_complete_their_tasks_and_signed_minutes_are_final(office):
    sitting = MeetingInSession(office)
    assert sitting.waiting == []
    with pytest.raises(NotAuthorized):
        sitting.resolve(PLAN, by="planner")
    with pytest.raises(ReasonRequired):
        sitting.resolve(PLAN, "return")
    assert sitting.item(PLAN).resolution is None
    sitting.resolve(PLAN)
    sitting.resolve(CHANGE, votes=Votes(2, 2, casting=True))
    office.clock.advance(days=1)
    office.engine.claim(office.task("evaluate").id, office.actor("planner"))
    sitting.resolve(EVALUATION)
    (decision,), (change,) = office.rows(Decision), office.rows(ChangeDecision, ChangeDecision.reference == "1/2569")
    assert (decision.meeting_no, decision.meeting_date, change.dated) == ("1/2569", ADOPTED, ADOPTED)
    assert decision.edition_hash in sitting.item(PLAN).shown
    assert office.rows(Evaluation)[0].concluded_on
    assert office.rows(Evaluation)[0].recorded_by == "secretary"
    with pytest.raises(errors.WrongStage):
        sitting.do(meetings.cancel, "ยกเลิก")
    withdraw(office, sitting.do(meetings.close))
    assert (sitting.meeting.stage, sitting.waiting) == ("called", [])
    sitting.do(meetings.close)
    assert sitting.waiting == [FREE]
    sitting.sign("return", comment="เพิ่มข้ออภิปราย")
    sitting.do(save_notes, sitting.item(PLAN).id, Notes("อภิปราย", recused=[2]))
    assert sitting.item(PLAN).recused == []
    withdraw(office, sitting.do(meetings.close))
    assert sitting.meeting.requested_correction == "เพิ่มข้ออภิปราย"
    submission = sitting.do(meetings.close)
    assert sitting.meeting.requested_correction == ""
    with pytest.raises(NotAuthorized):
        sitting.sign(by="secretary")
    sitting.sign()
    with pytest.raises(TaskFollowed):
        withdraw(office, submission)
    assert (sitting.meeting.stage, sitting.meeting.signed_by) == ("signed", "governor")
    with pytest.raises(errors.WrongStage):
        sitting.do(save_notes, sitting.item(PLAN).id, Notes("แก้ไข"))


def test_a_matter_that_changed_or_was_withdrawn_meanwhile_is_refused(office):
    sitting = MeetingInSession(office)
    office.add_project("โครงการใหม่")
    with office.engine.unit_of_work() as uow:
        uow.instances.cancel(office.task("committee_decision").instance_id, reason="ถอนคำขอ")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        save_judgement(uow, EvaluationScope(office.unit, 2568, 2568), OVERALL, "ดีขึ้น")
    for word, error in {PLAN: errors.ItemChanged, EVALUATION: errors.ItemChanged, CHANGE: errors.NotWaiting}.items():
        with pytest.raises(error):
            sitting.resolve(word)
    sitting.do(agenda.refresh_item_versions, sitting.item(PLAN).id)
    sitting.resolve(PLAN, "defer", comment="รอข้อมูล")
    assert sitting.item(PLAN).revised
    assert sitting.waiting == [sitting.item(PLAN).title]


def test_recusals_and_attendance_count_for_each_item(office):
    sitting = MeetingInSession(office)
    item = sitting.item(CHANGE).id
    for notes, error in (
        (Notes(dissent="ไม่คุ้มค่า"), errors.DissentWithoutVote),
        (Notes(recused=[1]), errors.NoChair),
        (Notes(recused=[2, 3, 4]), errors.NoQuorum),
    ):
        sitting.do(save_notes, item, notes)
        with pytest.raises(error):
            sitting.resolve(CHANGE)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        save_committee(uow, office.unit, [SIX_SEATS[0], ("ปลัดจังหวัด", ""), *SIX_SEATS[1:]], Rules())
    assert sitting.item(CHANGE).recused == [3, 4, 5]
    sitting.resolve(FREE)
    sitting.do(record_attendance, Attendance([1, 2], {}))
    sitting.resolve(CHANGE)
    assert [sitting.item(one).resolution.quorum.voters for one in (FREE, CHANGE)] == [(1, 3, 4, 5), (1, 2)]
    with office.engine.reading() as read:
        assert [one.seat for one in read.session.get(Meeting, sitting.id).members if one.presence == "left"] == [
            3,
            4,
            5,
        ]


@pytest.mark.both_databases
def test_postponing_and_cancelling(office):
    sitting, later = MeetingInSession(office), replace(TODAY, day=ADOPTED + dt.timedelta(days=7))
    sitting.do(meetings.reschedule, replace(TODAY, place="ห้อง 2", reason=""))
    assert sitting.meeting.reason == TODAY.reason
    with pytest.raises(errors.PostponementUnexplained):
        sitting.do(meetings.reschedule, replace(later, reason=""))
    with pytest.raises(errors.InvalidNumber):
        MeetingInSession(office, "๐๑/๒๕๖๙")
    sitting.do(meetings.reschedule, later)
    assert sitting.meeting.postponed_from == ADOPTED
    with pytest.raises(errors.NotHeld):
        sitting.resolve(FREE)
    with pytest.raises(errors.NotHeld):
        sitting.do(meetings.close)
    sitting.do(meetings.cancel, "น้ำท่วม")
    assert (sitting.meeting.stage, sitting.meeting.reason, len(sitting.waiting)) == ("cancelled", "น้ำท่วม", 4)
    again = MeetingInSession(office, secretary_signs=True)
    assert again.waiting == []
    submission = again.do(meetings.close)
    following = MeetingInSession(office, "2/2569", secretary_signs=True)
    with pytest.raises(TaskFollowed) as refused:
        withdraw(office, submission)
    assert refused.value.facts["kind"] == "record_used"
    following.do(meetings.cancel, "ยกเลิก")
    withdraw(office, submission)
    again.do(meetings.close)
    again.sign(by="secretary")


@pytest.mark.parametrize("unit", ["TH-55", "NU2"])
def test_a_replayed_meeting_decides_a_development_plan(sqlite_url, tmp_path, unit):
    with closing(LoneOffice(sqlite_url, tmp_path, unit)) as office:
        office.upload("plan.pdf")
        office.start_after("consultation")
        office.do("planner", "amend_draft", edition=office.upload("amended.pdf"))
        answers = {office.task("committee_resolution").id: {"outcome": "approve"}}
        hold_meeting(office.engine, unit, office.actor("secretary"), office.actor("governor"), answers)
        assert office.task("sign_submission")
        assert office.rows(Meeting)[0].stage == "signed"


def test_due_dates_follow_the_day_of_the_meeting(office):
    def on(day):
        return replace(TODAY, day=dt.date(2027, 1, day))

    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        save_committee(uow, office.unit, SIX_SEATS, Rules())
        meeting, due = meetings.plan_meeting(uow, office.unit, "1/2570", on(12)), []
        for command, *arguments in (
            (agenda.add_free_item, FREE),
            (meetings.reschedule, on(14)),
            (meetings.call,),
            (meetings.reschedule, on(15)),
        ):
            command(uow, meeting.id, *arguments)
            due.append(day_of(MEETING.open_tasks(uow, meeting)[0].due_at))
    assert due == [on(day).day for day in (8, 11, 28, 29)]


def test_the_secretary_signs_when_the_governor_has_no_account(office):
    sitting = MeetingInSession(office)
    with office.engine.unit_of_work() as uow:
        uow.session.execute(delete(Account).filter_by(person_id="governor"))
    sitting.do(meetings.close)
    assert day_of(office.task("sign_minutes").due_at) == ADOPTED + dt.timedelta(days=7)
    sitting.sign(by="secretary")
    assert sitting.meeting.signed_by == "secretary"


def test_a_successor_is_told_who_chaired_and_can_leave_the_minutes_to_the_secretary(office):
    sitting = MeetingInSession(office)
    sitting.do(meetings.reschedule, replace(TODAY, starts=dt.time(10)))
    sitting.do(meetings.close)
    office.clock.advance(days=2)
    (term,) = office.rows(PositionAppointment, PositionAppointment.person_id == "governor")
    with office.engine.unit_of_work() as uow:
        end_appointment(uow.session, term.id, end=uow.now, reason="ย้าย", actor=uow.actor, now=uow.now)
    office.employ("successor", term.position)

    page = office.browser("successor").get(f"/tasks/{office.task('sign_minutes').id}").text

    assert "data-chaired" in page
    assert "data-other-signer" in page
    sitting.sign("return", by="successor", comment="ไม่ได้เป็นประธาน")
    sitting.do(meetings.close)
    sitting.sign(by="secretary")


def test_a_deputy_governor_who_chaired_signs(office):
    sitting = MeetingInSession(office)
    office.employ("deputy", f"deputy_governor@{office.unit}")
    sitting.do(record_attendance, Attendance([2, 3, 4], {1: "deputy"}))
    sitting.do(meetings.close)
    sitting.sign(by="deputy")
    assert sitting.meeting.signed_by == "deputy"
