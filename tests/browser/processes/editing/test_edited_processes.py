"""Administrators edit the processes of features on the canvas. Each edit is refused with its reason, or obeyed."""

import re
from contextlib import closing

import pytest
from lxml import html
from playwright.sync_api import expect

from saanphaen.workflows.budget.project_changes.contract import CONTRACT, REGIONAL
from saanphaen.workflows.participation.committees import agenda, meetings
from saanphaen.workflows.participation.committees.quorum_and_votes import Rules
from saanphaen.workflows.participation.committees.seats import save_committee
from saanphaen.workflows.processes.definitions import bundle
from tests.acceptance.story import A_PDF
from tests.support.budget.project_changes import ChangeOffice
from tests.support.organization.enrolment import skip_enrolment
from tests.support.pages.browser import assert_accessible, open_editor, select_element, served
from tests.support.participation.committees import SIX_SEATS, TODAY, MeetingInSession
from tests.support.participation.partnerships import proposed
from tests.support.web import PASSWORD

pytestmark = [pytest.mark.browser, pytest.mark.slow]
APPROVAL = "ผู้ว่าราชการจังหวัดให้ความเห็นชอบระเบียบวาระและหนังสือนัดประชุมก่อนส่งถึงกรรมการ"


class Desk:
    """One browser, at which the people of an office take turns."""

    def __init__(self, page, office, address):
        self.page, self.office, self.address = page, office, address
        self.draft = 0

    def sign_in(self, login):
        """Post the sign-in form without opening its page."""
        self.page.goto("about:blank")
        self.page.context.clear_cookies()
        client = self.page.context.request
        (form,) = html.fromstring(client.get(f"{self.address}/sign-in").text()).xpath("//form[.//*[@name='login']]")
        fields = {**dict(form.form_values()), "login": login, "password": PASSWORD}
        answer = client.post(f"{self.address}/sign-in", form=fields, max_redirects=0)
        assert answer.status == 303
        skip_enrolment(self.office.app, answer.headers["location"])

    def visit(self, login, path):
        self.sign_in(login)
        self.page.goto(f"{self.address}{path}")

    def press(self, button):
        with self.page.expect_navigation():
            button.click()

    def edit(self, process_id, step, changes=()):
        with self.office.engine.unit_of_work(self.office.actor("admin")) as uow:
            in_force = uow.deployments.find(process_id=process_id)[0]
            self.draft = uow.drafts.create(bundle(process_id) | dict(changes), base_id=in_force.id).id
        self.sign_in("admin")
        open_editor(self.page, self.address, self.draft)
        select_element(self.page, step)

    def saved(self):
        expect(self.page.locator("[data-save-state]:not([data-state='saved'])")).to_have_count(0, timeout=20_000)

    def remove(self, step):
        self.page.locator("[data-action='delete']").dispatch_event("click")
        expect(self.page.locator(f".djs-shape[data-element-id='{step}']")).to_have_count(0, timeout=20_000)

    def put_in_force(self):
        """Propose and approve the saved draft. test_whole_path.py does this on the pages."""
        self.saved()
        with self.office.engine.unit_of_work(self.office.actor("admin")) as uow:
            uow.proposals.propose(self.draft, revision=uow.drafts.get(self.draft).revision, note="ปรับตามแนวปฏิบัติ")
        with self.office.engine.unit_of_work(self.office.actor("second")) as uow:
            uow.proposals.approve(self.draft, revision=uow.drafts.get(self.draft).revision)

    def diagram(self, process_id):
        with self.office.engine.reading() as read:
            return read.drafts.files(self.draft)[f"{process_id}.bpmn"].decode()


@pytest.fixture
def at(desk, sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        office.employ("second", "system_admin@TH")
        yield Desk(desk, office, address)
        desk.goto("about:blank")


def test_a_condition_that_skips_the_regional_committee_is_refused_at_that_step(at, desk):
    reason = next(requirement.reason.thai for requirement in CONTRACT.requirements if requirement.action == REGIONAL)
    at.edit("project-change", REGIONAL.step)
    expect(desk.locator(f"[data-fixed-step='{REGIONAL.step}']")).to_have_count(1)
    expect(desk.locator(".fixed-notes").get_by_text(reason)).to_be_in_viewport()

    select_element(desk, "committee_decided_to_regional_decision")
    condition = desk.locator("[data-entry-id='condition'] .cm-content")
    if not condition.is_visible():
        desk.locator("[data-group-id='group-own-advanced'] .bio-properties-panel-group-header").click()
    condition.fill('committee.outcome = "approve" and authority != "committee" and opinion.comment != "minor"')
    condition.blur()
    refusal = desk.locator(".finding.is-refusing").filter(has_text=CONTRACT.title(REGIONAL)).first
    expect(refusal).to_contain_text(reason, timeout=20_000)
    expect(desk.locator(f".djs-shape[data-element-id='{REGIONAL.step}']")).to_have_class(re.compile("is-refused"))
    assert_accessible(desk, "refused-condition")


def test_an_agreement_is_signed_without_the_committee(at, desk):
    at.edit("partnership", "committee_decision")
    expect(desk.locator("[data-fixed-step='committee_decision']")).to_have_count(0)
    at.remove("committee_decision")
    at.put_in_force()
    with at.office.engine.unit_of_work(at.office.actor("planner")) as uow:
        partnership_id = proposed(uow, at.office.unit).id
    at.visit("planner", f"/partnerships/{partnership_id}")
    at.press(desk.locator("[data-step-button]"))
    desk.fill("[name='v:day:day']", "24")
    desk.select_option("[name='v:day:month']", "11")
    desk.fill("[name='v:day:year']", "2569")
    desk.set_input_files("input[type=file]", {"name": "mou.pdf", "mimeType": "application/pdf", "buffer": A_PDF})
    at.press(desk.locator("main form .btn-primary:visible").first)
    expect(desk.locator("[data-state='active']")).to_be_visible()
    expect(desk.locator("[data-waiting]")).to_contain_text("รอภาคีส่งมอบครบ")


def test_a_meeting_ends_with_final_minutes_without_a_signature(at, desk):
    at.edit("committee-meeting", "sign_minutes")
    at.remove("sign_minutes")
    at.put_in_force()
    at.visit("secretary", f"/meetings/{MeetingInSession(at.office).id}")
    at.press(desk.get_by_role("button", name="เสนอรายงานการประชุม"))
    expect(desk.locator("[data-stage='concluded']")).to_be_visible()
    expect(desk.locator("[data-waiting]")).to_have_count(0)


def test_a_meeting_waits_for_the_governor_after_its_notice(at, desk):
    at.edit("committee-meeting", "call_meeting")
    desk.locator("[data-action='insert.after']").dispatch_event("click")
    dialog = desk.locator("#step-dialog")
    dialog.get_by_label("ชื่อขั้นตอนใหม่").fill(APPROVAL)
    dialog.get_by_label("บทบาท", exact=True).select_option("governor")
    dialog.get_by_role("button", name="แทรกขั้นตอน").click()
    expect(dialog).to_be_hidden(timeout=20_000)
    at.press(desk.get_by_role("link", name="วาดเสร็จแล้ว"))
    expect(desk.locator("main")).to_contain_text("ผู้ว่าราชการจังหวัด (แผนระดับอื่น: ฝ่ายเลขานุการ)")
    at.put_in_force()
    with at.office.engine.unit_of_work(at.office.actor("secretary")) as uow:
        save_committee(uow, at.office.unit, SIX_SEATS, Rules())
        meeting_id = meetings.plan_meeting(uow, at.office.unit, "1/2569", TODAY).id
        agenda.add_free_item(uow, meeting_id, "งานประจำปี", "ขอความร่วมมือ")
    at.visit("secretary", f"/meetings/{meeting_id}")
    at.press(desk.get_by_role("button", name="ออกหนังสือนัดประชุม"))
    expect(desk.locator("[data-waiting]")).to_contain_text(APPROVAL)
    expect(desk.locator("[data-holder]")).to_contain_text("ผู้ว่าราชการจังหวัด")
    expect(desk.locator("main .btn-primary")).to_have_count(0)
    assert_accessible(desk, "meeting-approval")


def test_the_panel_writes_actions_and_roles_that_survive_a_copy(at, desk):
    at.edit("committee-meeting", "call_meeting")
    badge, action = desk.locator("[data-fixed-step='call_meeting']"), desk.locator("[data-entry-id='action'] select")
    expect(action).to_have_value("meeting.call")
    desk.locator("[data-entry-id='role'] select").select_option("governor")
    expect(desk.locator("[data-entry-id='role'] select")).to_have_value("governor")
    desk.evaluate(
        """() => {
          const { modeler } = window.saanphaenEditor;
          modeler.get("copyPaste").copy([modeler.get("elementRegistry").get("sign_minutes")]);
          modeler.get("copyPaste").paste({ element: modeler.get("canvas").getRootElement(), point: { x: 400, y: 600 } });
        }"""
    )
    select_element(desk, "call_meeting")
    expect(action).to_have_value("meeting.call")
    action.select_option("")
    expect(badge).to_have_count(0)
    expect(desk.locator(".finding.is-refusing").filter(has_text="ต้องมีหนังสือนัดประชุม")).to_have_count(1, timeout=20_000)
    at.saved()
    diagram = at.diagram("committee-meeting")
    assert (diagram.count('saanphaen:action="meeting.sign"'), diagram.count('saanphaen:action=""')) == (2, 1)
    assert "+ unit else secretariat" in diagram


def test_a_finding_about_a_contract_opens_its_field(at, desk):
    for process_id, old, new, field in (
        ("committee-meeting", '"meeting.sign"', '"meeting.sing"', "action"),
        ("committee-meeting", 'formId="meeting-sign"', 'formId="meeting-close"', "form"),
        ("support-offer", 'candidateGroups="', 'candidateGroups="central_team@TH" assignee="', "role"),
    ):
        file = f"{process_id}.bpmn"
        at.edit(process_id, "", {file: bundle(process_id)[file].replace(old.encode(), new.encode())})
        desk.locator(f".finding.is-refusing [data-mend='{field}']").first.click()
        expect(desk.locator(f"[data-entry-id='{field}'] select")).to_be_focused()
