"""A plan's tasks, letters and required files refer to its meetings, and seats refer to the registers."""

from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import update

from saanphaen.workflows.organization.models import Person, Unit
from saanphaen.workflows.participation.committees import agenda, errors, meetings
from saanphaen.workflows.participation.committees.models import Meeting
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.participation.stakeholders.models import Profile
from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects import kinds
from saanphaen.workflows.plans.documents.render_job import FormRenderer
from saanphaen.workflows.plans.editions.generated_minutes import generated_minutes
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Consultation, Edition, PlanFile
from tests.support.files.letters import docx_text
from tests.support.files.pdf_text import bare
from tests.support.pages.edit_forms import OpenForm
from tests.support.participation.committees import SIX_SEATS, TODAY, MeetingInSession
from tests.support.plans.paper_records import ADOPTED, LoneOffice


@pytest.fixture
def office(database_url, tmp_path):
    with closing(LoneOffice(database_url, tmp_path)) as opened:
        opened.upload("plan.pdf")
        opened.start_after("consultation")
        with opened.engine.unit_of_work(opened.actor("planner")) as uow:
            commands.add(uow, opened.key, kinds.Project(name="Weir"))
        opened.do("planner", "amend_draft", edition=2)
        FormRenderer(opened.engine, site="").print_due()
        yield opened


def found(browser, url, path):
    return html.fromstring(browser.get(url).text).xpath(path)


@pytest.mark.both_databases
def test_a_resolution_task_leads_to_an_agenda_and_then_to_its_item(office):
    browser = office.browser("secretary")
    task, action = f"/tasks/{office.task('committee_resolution').id}", "string(//*[@data-main-action]/@href)"
    assert found(browser, task, action).endswith("/meetings/seats")
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        save_committee(uow, office.unit, SIX_SEATS, Rules())
    assert found(browser, task, action).endswith("/meetings/new")
    assert found(browser, task, "//details[not(@open)]//*[@name='v:meeting_no']")
    older = OpenForm(browser, task, "v:meeting_no")
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        meeting_id = meetings.plan_meeting(uow, office.unit, "1/2569", TODAY).id

    OpenForm(browser, found(browser, task, action), "matter").send({"act": "add"})

    assert found(browser, task, action).startswith(f"/meetings/{meeting_id}/items/")
    assert not found(browser, task, "//*[@name='v:meeting_no']")
    parts = {"day": ADOPTED.day, "month": ADOPTED.month, "year": ADOPTED.year + 543}
    day = {f"v:meeting_date:{part}": number for part, number in parts.items()}
    refused = older.send({"v:meeting_no": "7/2569", "v:outcome": "approve", **day})
    assert "เรื่องนี้อยู่ในระเบียบวาระการประชุมแล้ว" in refused.text
    assert OpenForm(browser, refused, "v:meeting_no")["v:meeting_no"] == "7/2569"
    links = found(browser, "/participation/TH-55/meetings", "//*[@data-meetings]//a/@href")
    assert links == [f"/meetings/{meeting_id}"]


@pytest.mark.both_databases
def test_the_single_form_serves_only_a_meeting_held_elsewhere(office):
    def record(number):
        office.do("secretary", "committee_resolution", "approve", meeting_no=number, meeting_date=ADOPTED)

    sitting = MeetingInSession(office)
    with pytest.raises(errors.OnAgenda):
        record("2/2569")
    sitting.do(agenda.remove_item, sitting.item("ร่าง").id)
    with pytest.raises(errors.NotResolvedThere):
        record("๑/๒๕๖๙")
    record("2/2569")
    assert office.task("sign_submission")


def test_signed_minutes_are_among_the_letters_with_the_code_of_the_book(office):
    def are_final(edition):
        with office.engine.reading() as read:
            plan = get_document(read.session, office.key)
            return generated_minutes(read.session, plan.id).are_final(plan.id, edition)

    sitting, browser = MeetingInSession(office), office.browser("secretary")
    assert not are_final(1), "a consultation on paper has no generated minutes"
    with office.engine.unit_of_work() as uow:  # No consultation precedes edition 2 any more.
        uow.session.execute(update(Consultation).values(edition_number=3))
    sitting.resolve("ร่าง")
    sitting.do(meetings.close)
    assert not are_final(2)
    sitting.sign()

    assert [are_final(edition) for edition in (1, 2, 3)] == [False, True, False]
    listed = found(browser, f"/plans/{office.key}?tab=documents", "//@data-letter-kind[starts-with(., 'committee')]")
    assert listed == ["committee-minutes", "committee-notice"]
    (content,) = office.rows(PlanFile, PlanFile.role == "content")
    assert content.sha256[:20] in bare(docx_text(browser.get(f"/meetings/{sitting.id}/minutes?format=docx").data))
    assert browser.get(f"/check/{office.rows(Edition, Edition.number == 2)[0].hash[:20]}").status_code == 200


def test_seats_follow_the_registers_and_a_past_meeting_keeps_its_names(office):
    def holders(meeting_id):
        with office.engine.reading() as read:
            return {member.seat: member.holder for member in read.session.get(Meeting, meeting_id).members}

    past = MeetingInSession(office)
    past.do(meetings.close)
    seats = [("ผู้ว่าราชการจังหวัดน่าน", "นายเดิม"), ("ผู้แทนสำนักงานเกษตรจังหวัดน่าน", ""), ("ปลัดจังหวัด", "นายปลัด")]
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        save_committee(uow, office.unit, seats, Rules())
        meeting_id = meetings.plan_meeting(uow, office.unit, "2/2569", TODAY).id
        uow.session.get(Person, "governor").name = "นายใหม่ ใจดี"
        uow.session.get(Unit, "TH-55-A1").name_th = "สำนักงานส่งเสริมการเกษตร"
        uow.session.merge(Profile(unit="TH-55-A1", contact="นางเกษตร"))
        agenda.add_free_item(uow, meeting_id, "เรื่องใหม่")
        meetings.call(uow, meeting_id)

    assert holders(meeting_id) == {1: "นายใหม่ ใจดี", 2: "นางเกษตร", 3: "นายปลัด"}
    assert holders(past.id)[1] == "นายวิชัย คำปัน"


def test_the_plans_page_says_that_the_committee_meets_today_until_it_has_resolved(office):
    def links():
        return found(office.browser("planner"), f"/plans/{office.key}", "//*[@data-meeting-today]/@href")

    assert links() == []
    sitting = MeetingInSession(office)
    assert links() == [f"/meetings/{sitting.id}"]
    sitting.resolve("แผนพัฒนา")
    assert links() == []
