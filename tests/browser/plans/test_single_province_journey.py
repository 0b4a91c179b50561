"""Nan, with four accounts and no demo data, starts mid-cycle and takes its plan to the announcement."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.plans.models import Decision, SkippedPlanStep
from saanphaen.workflows.processes.repairs.models import RepairRequest
from tests.support.pages.browser import flaws, overflow, served
from tests.support.pages.browser_person import Person
from tests.support.plans.paper_records import ADOPTED, NAMES, LoneOffice, ago

pytestmark = [pytest.mark.browser, pytest.mark.slow]


class Officer(Person):
    """A person who runs axe once for each kind of page."""

    def __init__(self, page, address, login):
        super().__init__(page, address, login)
        self.checked = set()

    def check(self, name):
        kind = "confirmation" if name.startswith("confirm-") else name
        if kind in self.checked:
            assert overflow(self.page) <= 0, name
        else:
            assert flaws(self.page) == [], name
            self.checked.add(kind)


def start_after_the_consultation(planner, secretary):
    planner.go("/cycles/new")
    planner.fill(first_step="committee")
    planner.press()
    planner.press()
    planner.take("บันทึกหลักเกณฑ์")
    planner.fill(document_number="นร 1112/ว 12", document_date=ago(161))
    planner.finish()
    planner.open_task("วางแผนงาน")
    planner.follow("[data-from-paper]")
    for days, stage in ((140, "work_plan"), (110, "data_returns"), (90, "analysis"), (80, "survey")):
        planner.fill(**{f"{stage}_date": ago(days), f"{stage}_reference": f"นน 0017.2/{days}"})
    planner.fill(draft_date=ago(50), consultation_date=ago(28))
    planner.attach("#file-draft_file", "ร่างแผน.pdf")
    planner.attach("#file-consultation_file", "รายงานการประชุม.pdf")
    planner.send_record("earlier")
    secretary.confirm("earlier")
    planner.open_task("บันทึกหนังสือถึงกลุ่มจังหวัด")
    planner.follow("[data-from-paper]")
    planner.fill(document_number="นน 0017.2/70", document_date=ago(70), projects="เส้นทางท่องเที่ยวน่าน–แพร่")
    planner.attach("#file-scan", "หนังสือถึงกลุ่มจังหวัด.pdf")
    with planner.page.expect_navigation():
        planner.page.click("#command-form .btn-primary")
    expect(planner.page.locator(".error-summary")).to_contain_text("เกิน 60 วัน")
    planner.page.check("#sure-1")
    planner.send_record("cluster")
    secretary.confirm("cluster")
    planner.take("ปรับร่างแผน")
    planner.finish()


def correct_and_sign_on_paper(planner, secretary, governor, plan):
    planner.take("แก้ไขตามผลการพิจารณา")
    expect(planner.page.locator("main")).to_contain_text("ตัวชี้วัดไม่มีค่าฐาน")
    for closed in planner.page.locator("details.upload:not([open]) > summary").all():
        closed.click()
    planner.attach("form[data-upload] [type=file]", "แผนที่แก้ไข.pdf")
    planner.page.locator("form[data-upload] [type=submit]").first.click()
    expect(planner.page.get_by_role("link", name="แผนที่แก้ไข.pdf", exact=True)).to_be_visible()
    planner.fill(comment="เพิ่มค่าฐานแล้ว", missing_files_reason="แบบ จ.1 อยู่ในเล่ม")
    planner.page.check("[name='v:substance_changed'][value=false]")
    planner.finish()
    governor.go(f"{plan}/from-paper")
    governor.press("button[name=allowed]")
    secretary.go(f"{plan}/from-paper")
    secretary.check("options")
    secretary.follow("main a:has-text('ลงนามส่งแผน')")
    secretary.fill(document_number="นน 0017.2/902", document_date=ADOPTED, comment="แบบ จ.1 อยู่ในเล่ม")
    secretary.page.check("[name='v:outcome'][value=sign]")
    secretary.attach("#file-scan", "หนังสือนำส่ง.pdf")
    secretary.send_record("signature")
    planner.confirm("signature")


def test_from_paper_records_to_the_announcement(sqlite_url, tmp_path, desk, phone, other_desk):
    with closing(LoneOffice(sqlite_url, tmp_path, kind=None)) as nan, served(nan.app) as address:
        planner = Officer(desk, address, "planner")
        secretary = Officer(phone, address, "secretary")
        governor = Officer(other_desk, address, "governor")
        plan = f"/plans/{nan.key}"

        start_after_the_consultation(planner, secretary)
        secretary.take("บันทึกมติ ก.บ.จ.", folded=True)
        secretary.fill(meeting_no="4/2569", meeting_date=ADOPTED, missing_files_reason="แบบ จ.1 อยู่ในเล่ม")
        secretary.finish("approve")
        governor.take("ลงนามส่งแผน")
        expect(governor.page.locator("[data-sent-with-reason]")).to_contain_text("แบบ จ.1 อยู่ในเล่ม")
        governor.finish("sign")
        planner.go(plan)
        planner.follow("[data-unnumbered]")
        planner.page.fill("[name=number]", "นน 0017.2/901")
        planner.press("[data-letter-number] button")
        planner.record_letter(
            "นร 1112/501",
            "central_team",
            central_team_outcome="return",
            central_team_date=ADOPTED,
            central_team_reason="ตัวชี้วัดไม่มีค่าฐาน",
        )
        nan.clock.advance(minutes=5)
        secretary.confirm("return")
        nan.clock.advance(minutes=5)
        correct_and_sign_on_paper(planner, secretary, governor, plan)
        planner.record_letter(
            "นร 1112/ว 777",
            "policy_committee",
            "cabinet",
            policy_committee_outcome="agree",
            policy_committee_date=ADOPTED,
            cabinet_outcome="approve",
            cabinet_date=ADOPTED,
        )
        secretary.confirm("approval")
        planner.take("ประกาศแผน")
        planner.fill(announced_on=ADOPTED, url="https://www.nan.go.th/plan")
        planner.page.check("[name='v:notified']")
        planner.finish()

        planner.go(plan)
        expect(planner.page.locator("main")).to_contain_text("มีผลใช้ตั้งแต่")
        planner.go(f"{plan}?tab=history")
        planner.check("plan")
        for fact in ("นน 0017.2/901", "นน 0017.2/902", "นร 1112/501", "นร 1112/ว 777", NAMES["planner"]):
            expect(planner.page.locator("main")).to_contain_text(fact)
        expect(planner.page.locator("main")).not_to_contain_text("ลงนามหนังสือเชิญประชุม")
        secretary.go("/p")
        secretary.check("public")
        expect(secretary.page.locator("main")).to_contain_text("นร 1112/ว 777")
        assert [(one.body, one.outcome, one.paper_id is not None) for one in nan.rows(Decision)] == [
            ("province_committee", "approve", False),
            ("governor", "sign", False),
            ("central_team", "return", True),
            ("governor", "sign", True),
            ("policy_committee", "agree", True),
            ("cabinet", "approve", True),
        ]
        assert (nan.rows(RepairRequest), nan.rows(SkippedPlanStep)) == ([], [])
        assert {one.position for one in nan.rows(PositionAppointment)} == set(nan.positions.values())
        assert [person.complaints.serious() for person in (planner, secretary, governor)] == [[]] * 3
