"""The office prepares what the signer needs, and the plan's page names the work that comes next."""

import datetime as dt
from contextlib import closing
from unittest.mock import Mock

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.engine import SYSTEM
from saanphaen.web.processes.tasks.inbox_page import submitted_plans
from saanphaen.workflows.participation.committees import meetings
from saanphaen.workflows.participation.committees.models import AgendaItem
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects import kinds
from saanphaen.workflows.plans.documents.models import BookPrinting
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.editions.generated_minutes import GeneratedMinutes
from saanphaen.workflows.plans.editions.required_files import Demand, RequiredFilesMissing, SendingStep, change_rule
from saanphaen.workflows.plans.models import Consultation, PlanFile, Sending
from saanphaen.workflows.plans.states import FileRole
from tests.support.budget.action_plans import MEETING, ActionOffice
from tests.support.budget.evaluation import register_old_plan
from tests.support.pages.edit_forms import OpenForm
from tests.support.participation.committees import SIX_SEATS, TODAY, MeetingInSession, text_of
from tests.support.plans.paper_records import ADOPTED, LoneOffice, decided

REASON = "v:missing_files_reason"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as opened:
        opened.upload("plan.pdf")
        yield opened


def task_url(office, element):
    return f"/tasks/{office.task(element).id}"


def text_at(office, person, url, path):
    return html.fromstring(office.browser(person).get(url).text).xpath(f"normalize-space({path})")


def to_committee(office):
    office.start_after("consultation")
    office.do("planner", "amend_draft", edition=1)


def next_step(office):
    return text_at(office, "planner", f"/plans/{office.key}", "//*[@class='next-step-head']")


def test_recorded_survey_results_become_the_report(office):
    office.do("planner", "work_plan", note="Start", questions="Needs")
    assert "ส่งข้อมูลให้จังหวัด" in next_step(office)
    assert "ปิดรับข้อมูล" not in next_step(office)
    office.do("planner", "close_collection", comment="Enough")
    office.do("planner", "analysis", summary="Hills")
    planner = office.browser("planner")

    planner.post(f"{task_url(office, 'survey')}/complete", {"v:respondents": "412", "v:summary": "Irrigation"})

    (report,) = office.rows(PlanFile, PlanFile.role == "survey")
    with planner.get(f"/plans/{office.key}/files/{report.id}") as download:
        assert "Irrigation" in text_of(download.data)
    assert text_at(office, "planner", task_url(office, "draft"), "//*[@hidden]//@name[.='v:substance_changed']")


def test_a_consultation_leads_from_invitations_to_answers_and_its_minutes_keep_counting(office):
    office.start_after("survey")
    office.do("planner", "draft", edition=1)
    day = ADOPTED + dt.timedelta(days=14)
    meeting = {"meeting_date": day, "meeting_time": "09:30", "last_day": day + dt.timedelta(days=7), "place": "Hall"}
    office.do("planner", "plan_meeting", channel="onsite", invitations=[{"sector": "civil", "name": "Club"}], **meeting)
    office.do("governor", "sign_invitation", "sign")
    assert "ส่งหนังสือเชิญ" in next_step(office)
    office.clock.advance(days=14)
    start = text_at(office, "planner", task_url(office, "hold_meeting"), "//*[@name='v:began_at:time']/@value")
    assert start == "09:30"
    office.do("planner", "hold_meeting", held_on=day, summary="Agreed", opinions=[{"sector": "civil", "text": "Roads"}])
    assert "รอคำตอบ 1 ข้อ" in next_step(office)

    (held,) = office.rows(Consultation)
    columns = {name: value for name, value in vars(held).items() if not name.startswith("_") and "instance" not in name}
    with office.engine.unit_of_work() as uow:
        uow.session.add(Consultation(**columns | {"id": None, "round": 2, "held_on": None}))
        uow.session.flush()
        assert GeneratedMinutes(uow.session, [held.document_id]).are_final(held.document_id, 1)


def test_a_scheduled_committee_meeting_needs_its_notice_first(office):
    to_committee(office)
    source = f"task:{office.task('committee_resolution').id}"
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        save_committee(uow, office.unit, SIX_SEATS, Rules())
        meeting_id = meetings.plan_meeting(uow, office.unit, "1/2569", TODAY).id
    OpenForm(office.browser("secretary"), f"/meetings/{meeting_id}?matter={source}", "matter").send({"act": "add"})

    assert "ออกหนังสือนัดประชุม" in next_step(office)


def test_the_secretary_explains_missing_files_and_the_office_sends_the_signed_plan(office):
    to_committee(office)
    sitting = MeetingInSession(office)
    form = OpenForm(office.browser("secretary"), f"/meetings/{sitting.id}/items/{sitting.item('ร่าง').id}", REASON)

    with pytest.raises(RequiredFilesMissing):
        sitting.resolve("ร่าง", missing_files_reason="")
    assert form.send({"v:outcome": "approve"}).status_code == 422
    assert form.send({"v:outcome": "approve", REASON: "Sent separately"}).status_code == 303

    signing = task_url(office, "sign_submission")
    assert "Sent separately" in text_at(office, "governor", signing, "//*[@data-concerns]")
    assert "ต้องส่งแผนภายใน" in text_at(office, "governor", signing, "//*[@data-on-paper]")
    assert "ลงนามและส่งแผนให้" not in office.browser("governor").get(signing).text
    office.do("governor", "sign_submission", "sign")
    assert office.rows(Sending, Sending.element_id == "sign_submission")[0].reason == "Sent separately"
    assert "โปรดจัดส่งแผนฉบับลงนาม" in next_step(office)
    to_send = "//*[@aria-labelledby='group-to-send']"
    assert "ต้องส่งแผนภายใน" in text_at(office, "planner", "/tasks", to_send)
    assert not text_at(office, "governor", "/tasks", to_send)
    office.engine.run_due()
    notifications = text_at(office, "planner", "/notifications", "//main")
    assert "ส่งแผนแล้ว" not in notifications
    assert "หน่วยงานของท่านต้องส่งหนังสือ" in notifications
    office.submit(office.decisions(decided("central_team", "approve")))
    assert not text_at(office, "planner", "/tasks", to_send)
    assert "ยืนยันหนังสือที่บันทึกไว้" in next_step(office)


def test_plans_to_send_are_listed_by_deadline(office, monkeypatch):
    office.start_after("committee")
    office.do("governor", "sign_submission", "sign", comment="Sent separately")
    deadline = dt.datetime(2027, 1, 7, tzinfo=dt.UTC)
    deadlines = {"Undated": None, "Later": deadline + dt.timedelta(days=7), "Sooner": deadline}
    plans = [
        submitted_plans.SubmittedPlan(title, *office.key.split("/"), None, office.key, "province")
        for title in deadlines
    ]
    signatures = [Mock(due=due) for due in deadlines.values()]
    monkeypatch.setattr("saanphaen.web.processes.tasks.views.find_submitted_plans", Mock(return_value=plans))
    monkeypatch.setattr(submitted_plans, "signature_to_dispatch", Mock(side_effect=signatures))

    listing = text_at(office, "planner", "/tasks", "//*[@aria-labelledby='group-to-send']")

    assert sorted(deadlines, key=listing.index) == ["Sooner", "Later", "Undated"]


@pytest.mark.both_databases
def test_a_return_needs_no_reason_for_missing_files(office):
    to_committee(office)
    sitting = MeetingInSession(office)
    form = OpenForm(office.browser("secretary"), f"/meetings/{sitting.id}/items/{sitting.item('ร่าง').id}", REASON)

    assert form.send({"v:outcome": "return", "v:comment": "Add the forms"}).status_code == 303


def test_a_planner_explains_missing_files_when_a_correction_goes_straight_to_the_signer(office):
    office.start_after("committee")
    office.do("governor", "sign_submission", "sign", comment="Sent separately")
    office.receive(decided("central_team", "return", reason="Fix the totals"))
    office.upload("corrected.pdf")
    form = OpenForm(office.browser("planner"), task_url(office, "correct"), REASON)
    refused = html.fromstring(form.send({"v:edition": "2", "v:substance_changed": "false"}).text)
    assert refused.xpath("//*[@aria-invalid='true']/@name") == [REASON]

    office.do("planner", "correct", edition=2, substance_changed=False, missing_files_reason="In the annex")

    assert "In the annex" in text_at(office, "governor", task_url(office, "sign_submission"), "//*[@data-concerns]")


def test_the_book_is_ordered_early_and_the_signer_learns_of_incomplete_indicators(office):
    to_committee(office)
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        issue = commands.add(uow, office.key, kinds.Issue(name="Water")).item.uid
        commands.add(uow, office.key, kinds.Indicator(name="Weirs"), parent=issue)
    office.do("secretary", "committee_resolution", "return", meeting_no="1/2569", meeting_date=ADOPTED, comment="More")
    office.do("planner", "amend", edition=2, substance_changed=False)
    with office.engine.reading() as read:
        assert read.session.scalars(select(BookPrinting)).one().is_pending
    FormRenderer(office.engine, site="").print_due()
    office.do("secretary", "committee_resolution", "approve", meeting_no="2/2569", meeting_date=ADOPTED)

    gaps = text_at(office, "governor", task_url(office, "sign_submission"), "//*[@data-indicator-gaps]")
    assert gaps == "ตัวชี้วัด 1 ตัว ยังไม่มีค่าฐาน 1 ตัว และยังไม่มีค่าเป้าหมาย 1 ตัว"


def test_the_secretary_explains_the_missing_files_of_an_action_plan(sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path)) as office:
        with office.engine.unit_of_work() as uow:
            signature = SendingStep("action-plan", "sign_submission")
            change_rule(uow.session, signature, FileRole.SURVEY, Demand.REASON, actor=SYSTEM, now=uow.now)
        office.play_to("committee_resolution")
        with pytest.raises(RequiredFilesMissing):
            office.do("secretary", "committee_resolution", "approve", **MEETING, missing_files_reason="")
        sitting = MeetingInSession(office)
        url = f"/meetings/{sitting.id}/items/{office.rows(AgendaItem)[0].id}"
        form = OpenForm(office.browser("secretary"), url, REASON)

        assert form.send({"v:outcome": "approve", REASON: "No survey"}).status_code == 303

        assert "No survey" in text_at(office, "governor", task_url(office, "sign_submission"), "//*[@data-concerns]")
        office.complete("sign_submission")
        assert office.rows(Sending)[-1].reason == "No survey"


def test_an_announced_plan_is_not_in_force_before_its_period(office):
    register_old_plan(office)
    office.start_after("committee")
    office.do("governor", "sign_submission", "sign", comment="Sent separately")
    office.receive(decided("cabinet", "approve"))
    office.announce()

    assert "มีผลใช้ตั้งแต่ 1 ตุลาคม" in next_step(office)
    plans = html.fromstring(office.browser("planner").get("/plans").text)
    statuses = [chip.text_content().strip() for chip in plans.find_class("plan-chips")]
    assert statuses == ["ประกาศแล้ว ยังไม่เริ่มใช้", "มีผลใช้แล้ว"]
    assert plans.xpath("//option[@value='announced']/text()") == ["ประกาศแล้ว"]
    assert "ประกาศเมื่อวันที่" in plans.find_class("plan-stands")[0].text_content()
    refusal = office.browser("planner").get(f"/plans/{office.key}/previous/projects")
    assert refusal.status_code == 409
    assert "การจัดทำแผนนี้สิ้นสุดแล้ว" in refusal.text
    assert "FY2566-REG1" in text_at(office, "planner", "/p/TH-55", "//*[@data-in-force]//a/@href")
