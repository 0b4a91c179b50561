"""The pages of records say what their cases wait for, and offer only the current step, also under edited diagrams."""

import io
from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import event, update

from saanphaen.web.organization.accounts.models import Account
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.participation.committees import agenda, meetings
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.participation.partnerships.commands import resubmit
from saanphaen.workflows.participation.partnerships.models import Offer
from saanphaen.workflows.participation.partnerships.offers import OFFER
from saanphaen.workflows.processes.bindings.missing_steps import STEP_MISSING, missing_step_message
from saanphaen.workflows.processes.bindings.waiting import load_waiting_states
from tests.acceptance.story import A_PDF
from tests.support.budget.ledger import funded_year
from tests.support.budget.progress import ReportOffice
from tests.support.budget.project_changes import ChangeOffice, change_at_committee
from tests.support.participation.committees import SIX_SEATS, TODAY, MeetingInSession
from tests.support.participation.partnerships import dated, fields, offered, proposed, terms
from tests.support.processes.diagram_edits import APPROVAL, DiagramEdit, propose

GOVERNOR = "ผู้ว่าราชการจังหวัดน่าน"


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path, fiscal_year=2570)) as opened:
        yield opened


class Page:
    def __init__(self, office, role, url):
        answer = office.browser(role).get(url)
        assert answer.status_code == 200
        self.tree = html.fromstring(answer.text)
        self.text = self.words("//main")
        self.waiting = self.words("//*[@data-waiting]")
        self.buttons = self.tree.xpath("//*[@data-step-button]/@href")
        self.acts = set(self.tree.xpath("//button[@name='act'][parent::form[@id='meeting'] or @value='call']/@value"))
        self.links = self.tree.xpath("//main//a/@href")

    def words(self, path):
        return " ".join(" ".join(node.text_content() for node in self.tree.xpath(path)).split())


def edit(office, process_id, kind, step):
    assert propose(office.engine, DiagramEdit(process_id, kind, step)) == ""


def planned_meeting(office):
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        save_committee(uow, office.unit, SIX_SEATS, Rules())
        meeting = meetings.plan_meeting(uow, office.unit, "1/2569", TODAY)
        agenda.add_free_item(uow, meeting.id, "งานประจำปี", "ขอความร่วมมือ")
        return meeting, f"/meetings/{meeting.id}", f"/meetings/{meeting.id}/items/{meeting.items[0].id}"


def proposal(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        partnership = proposed(uow, office.unit)
    return partnership, f"/partnerships/{partnership.id}"


def sign(office, role, url):
    browser = office.browser(role)
    form = fields(browser.get(f"{url}/signature"), **dated("day"), proof=(io.BytesIO(A_PDF), "mou.pdf"))
    assert browser.post(f"{url}/signature", form).location == url


def test_a_meeting_waits_for_an_inserted_approval_and_offers_nothing_else(office):
    edit(office, "committee-meeting", "approve_after", "call_meeting")
    meeting, url, item_url = planned_meeting(office)
    assert Page(office, "secretary", url).acts == {"call"}
    answer = office.browser("secretary").post(url, {"act": "call"}, follow_redirects=True)
    assert "ดาวน์โหลดหนังสือ" not in answer.text
    page = Page(office, "secretary", url)
    assert APPROVAL in page.waiting
    assert GOVERNOR in page.waiting
    assert (page.acts, page.buttons) == (set(), [])
    assert f"{url}/attendance" not in page.links
    assert not Page(office, "secretary", item_url).tree.xpath("//*[@data-save]")

    task = office.task_of(meeting)
    assert Page(office, "governor", url).buttons == [f"/tasks/{task.id}"]
    assert {url, f"{url}/notice"} <= set(Page(office, "governor", f"/tasks/{task.id}").links)
    office.answer(task, "governor")
    assert f"{url}/attendance" in Page(office, "secretary", url).links
    assert Page(office, "secretary", item_url).tree.xpath("//*[@data-save]")


def test_the_governor_issues_the_notice_when_the_diagram_says_so(office):
    edit(office, "committee-meeting", "role", "call_meeting")
    meeting, url, _item_url = planned_meeting(office)
    assert Page(office, "secretary", url).acts == set()
    (task_url,) = Page(office, "governor", url).buttons
    governor = office.browser("governor")
    form = html.fromstring(governor.get(task_url).text).xpath("//form[contains(@action, '/complete')]")[0]
    assert governor.post(form.action, dict(form.form_values())).status_code == 303
    assert office.task_of(meeting).element_id == "record_committee_meeting"


def test_the_secretary_records_a_meeting_whose_minutes_the_governor_submits(office):
    edit(office, "committee-meeting", "role", "record_committee_meeting")
    url = f"/meetings/{MeetingInSession(office).id}"
    page = Page(office, "secretary", url)
    assert (page.acts, f"{url}/attendance" in page.links) == (set(), True)
    assert len(Page(office, "governor", url).buttons) == 1


def test_a_meeting_without_a_signature_step_shows_final_minutes(office):
    edit(office, "committee-meeting", "remove", "sign_minutes")
    url = f"/meetings/{MeetingInSession(office).id}"
    office.browser("secretary").post(url, {"act": "close"})
    page = Page(office, "secretary", url)
    assert (page.tree.xpath("//@data-stage"), page.waiting) == (["concluded"], "")


def test_the_block_names_the_claimant_a_suspension_and_a_missing_step(office):
    partnership, url = proposal(office)
    task = office.task_of(partnership)
    position = Page(office, "planner", url).words("//*[@data-holder]")
    with office.engine.unit_of_work(office.actor("secretary")) as uow:
        uow.tasks.claim(task.id)
    assert Page(office, "planner", url).words("//*[@data-holder]") not in ("", position)
    assert Page(office, "secretary", url).buttons == [f"/tasks/{task.id}"]

    with office.engine.unit_of_work() as uow:
        uow.instances.suspend(partnership.instance_id)
    page = Page(office, "secretary", url)
    assert (bool(page.words("//*[@data-suspended]")), page.buttons) == (True, [])

    with office.engine.unit_of_work() as uow:
        uow.instances.resume(partnership.instance_id)
    with office.engine.unit_of_work() as uow:
        message = missing_step_message("ตรวจเอกสาร")
        uow.incidents.open(partnership.instance_id, code=STEP_MISSING, message=message, element_id=task.element_id)
    page = Page(office, "secretary", url)
    assert ("“ตรวจเอกสาร”" in page.words("//*[@data-incident]"), page.buttons) == (True, [])


def test_the_governor_records_the_signatures_and_the_agreement_then_waits_for_its_partners(office):
    edit(office, "partnership", "role", "record_agreement")
    partnership, url = proposal(office)
    office.answer(office.task_of(partnership), "secretary")
    assert Page(office, "planner", url).buttons == []
    assert Page(office, "governor", url).buttons == [f"{url}/signature"]
    sign(office, "governor", url)
    page = Page(office, "planner", url)
    assert "รอภาคีส่งมอบครบ" in page.waiting
    assert page.tree.xpath("//*[@data-form='close']")


def test_an_agreement_cannot_be_closed_past_an_inserted_approval(office):
    edit(office, "partnership", "approve_after", "record_agreement")
    partnership, url = proposal(office)
    office.answer(office.task_of(partnership), "secretary")
    sign(office, "planner", url)
    page = Page(office, "planner", url)
    assert (APPROVAL in page.waiting, page.buttons, page.tree.xpath("//*[@data-form='close']")) == (True, [], [])
    links = Page(office, "governor", f"/tasks/{office.task_of(partnership).id}").links
    assert (url in links, f"{url}/signature" in links) == (True, False)


def test_the_approver_of_an_offer_reads_it_without_its_contact_details(office):
    edit(office, "support-offer", "approve_before", "review_offer")
    with office.engine.unit_of_work() as uow:
        offer = offered(uow, office.unit)
    page = Page(office, "governor", f"/tasks/{office.task_of(offer).id}")
    assert (offer.text in page.text, offer.contact in page.text) == (True, False)
    assert not page.tree.xpath("//*[@data-accept-offer]")
    page = Page(office, "planner", f"/participation/{office.unit}/partnerships/offers")
    assert (APPROVAL in page.waiting, page.buttons) == (True, [])


def test_many_cases_cost_no_more_queries_than_one(office):
    with office.engine.unit_of_work() as uow:
        for number in range(4):
            offered(uow, office.unit, f"offer {number}")
    offers, counts = office.rows(Offer), []
    for records in (offers[:1], offers[:1], offers):  # the first call loads the diagram
        with office.engine.reading() as read:
            statements = []
            event.listen(read.session.connection(), "before_cursor_execute", lambda *_, to=statements: to.append(1))
            assert all(case.steps for case in load_waiting_states(read, OFFER, records))
            counts.append(len(statements))
    assert counts[1] == counts[2]


def test_a_change_offers_a_paper_record_only_at_a_body(office):
    edit(office, "project-change", "approve_after", "committee_decision")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        change_at_committee(uow, office.year_id)
    (change,) = office.rows(ProjectChange)
    with office.app.test_request_context():
        url = office.app.url_for("project_changes.show", change_id=change.id)
    task = office.task_of(change)
    assert Page(office, "secretary", url).buttons == [f"/tasks/{task.id}"]
    assert [link.startswith(url) for link in Page(office, "planner", url).buttons] == [True]
    office.answer(task, "secretary")
    page = Page(office, "planner", url)
    assert (APPROVAL in page.waiting, page.buttons) == (True, [])
    assert url in Page(office, "governor", f"/tasks/{office.task_of(change).id}").links


def test_a_year_shows_its_tasks_or_else_its_next_two_timers(office):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        later_year = funded_year(uow, office.unit, 2572)
    office.engine.run_due()
    assert len(Page(office, "planner", f"/budget/{office.year_id}").buttons) == 1
    page = Page(office, "planner", f"/budget/{later_year.id}")
    assert len(page.tree.xpath("//*[@data-waiting]/*[@data-open-step]")) == 2
    assert page.tree.xpath("//*[@data-waiting]/details//*[@data-open-step]")
    assert "รอถึง" in page.waiting


def test_a_report_shows_the_approval_that_an_office_added(sqlite_url, tmp_path):
    with closing(ReportOffice(sqlite_url, tmp_path)) as office:
        edit(office, "progress-report", "approve_before", "report_progress")
        office.clock.set("2027-04-01T10:00:00+07:00")
        office.engine.run_due()
        url = f"/budget/{office.year.id}/progress"
        page = Page(office, "planner", url)
        assert (APPROVAL in page.waiting, page.buttons) == (True, [])
        task_url, *_others = Page(office, "governor", url).buttons
        page = Page(office, "governor", task_url)
        assert url in page.links
        assert page.tree.xpath("//*[@data-reported]")


def test_planners_see_that_nobody_in_a_reporting_office_can_sign_in(sqlite_url, tmp_path):
    with closing(ReportOffice(sqlite_url, tmp_path)) as office:
        office.asked("2027-04-01")
        url, notice = f"/budget/{office.year.id}/progress", "//*[@data-holder]/strong"
        assert Page(office, "planner", url).words(notice) == ""

        with office.engine.unit_of_work() as uow:
            uow.session.execute(update(Account).filter_by(person_id="agency").values(password_hash=None))

        assert Page(office, "planner", url).words(notice) == "ไม่มีผู้ใดเข้าสู่ระบบได้"
        assert Page(office, "governor", url).words(notice) == ""


def test_a_record_says_why_an_added_approval_returned_it(office):
    edit(office, "committee-meeting", "approve_after", "call_meeting")
    meeting, url, _item_url = planned_meeting(office)
    office.browser("secretary").post(url, {"act": "call"})

    office.answer(office.task_of(meeting), "governor", "return", comment="เพิ่มวาระ <น้ำท่วม>")

    returned = Page(office, "secretary", url).words("//*[@data-returned]")
    assert returned == f"นายวิชัย คำปัน ส่งกลับแก้ไขในขั้นตอน “{APPROVAL}”: เพิ่มวาระ <น้ำท่วม>"
    office.browser("secretary").post(url, {"act": "call"})
    page = Page(office, "secretary", url)
    assert (page.words("//*[@data-returned]"), "เพิ่มวาระ" in page.words("//*[@data-added-decisions]")) == ("", True)


def test_an_agreement_keeps_the_decisions_of_an_added_approval_in_its_history(office):
    edit(office, "partnership", "approve_before", "record_agreement")
    partnership, url = proposal(office)
    office.answer(office.task_of(partnership), "secretary")

    office.answer(office.task_of(partnership), "governor", "return", comment="เพิ่มวงเงิน")
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        resubmit(uow, partnership.id, terms(uow))
    office.answer(office.task_of(partnership), "secretary")
    office.answer(office.task_of(partnership), "governor", comment="ตามที่แก้ไข")

    text = Page(office, "planner", url).words("(//main//details[not(@data-form)])[last()]")
    assert text.index("เห็นชอบในขั้นตอนที่เพิ่มไว้") < text.index("ตามที่แก้ไข") < text.index("เพิ่มวงเงิน")
