"""A provincial plan goes from its survey to submission in Chromium, including one return."""

from __future__ import annotations

from collections.abc import Iterator
from urllib.parse import quote

import pytest
from lxml import html
from playwright.sync_api import Locator, Page, expect
from sqlalchemy import select

from saanphaen.workflows.plans.models import Decision, Document, Edition, Opinion
from tests.support.pages.browser import (
    ConsoleErrors,
    assert_accessible,
    flaws,
    open_detail,
    overflow,
    served,
    sign_in,
    submit_task,
    violations,
    write_date,
)
from tests.support.product import Product

pytestmark = [pytest.mark.browser, pytest.mark.slow]

LAMPHUN = "TH-51"
PLANNER = "กลุ่มงานยุทธศาสตร์ฯ สำนักงานจังหวัดลำพูน"
COMMITTEE = "เลขานุการ ก.บ.จ. จังหวัดลำพูน"
GOVERNOR = "ผู้ว่าราชการจังหวัดลำพูน"
SCREENER = "ทีมบูรณาการกลาง"
NETWORK = "เครือข่ายลุ่มน้ำกวง (สมมติ)"
TAKEABLE = "/tasks?tab=takeable"
A_PDF = b"%PDF-1.7\n1 0 obj\n<<>>\nendobj\ntrailer\n<<>>\n%%EOF\n"


class Desk:
    """What a person does at the screen."""

    def __init__(self, page: Page, address: str) -> None:
        self.page = page
        self._address = address

    def sit_down(self, position: str) -> Desk:
        """Become the person who holds a position."""
        sign_in(self.page, self._address, position)
        return self

    def take(self, task: str, *, folded: bool = False) -> Locator:
        """Open an unclaimed task and return its form."""
        listed = html.fromstring(self.page.request.get(f"{self._address}{TAKEABLE}").text())
        (link, *_others) = listed.xpath("//a[@data-task-link][contains(., $task)]/@href", task=task)
        form = self.page.locator("form[data-draft]")
        self.page.goto(f"{self._address}{link}")
        if folded:
            self.page.click("[data-form-fold] > summary")
        expect(form).to_be_visible()
        return form

    def send(self, button: str) -> None:
        """Press a button of the form, and confirm if asked; the page then says what happened."""
        submit_task(self.page, self.page.locator("form[data-draft]").get_by_role("button", name=button, exact=True))
        expect(self.page.get_by_text("เลขอ้างอิง")).to_be_visible()

    def upload(self, name: str, role: str = "เล่มแผน") -> None:
        """Add a file to the working edition, beside the task; the form then offers the edition."""
        folded = self.page.locator("details.upload:not([open]) > summary")
        if folded.count():
            folded.first.click()
        panel = self.page.locator("form[data-upload]")
        panel.get_by_label("ไฟล์นี้คือ").select_option(label=role)
        panel.locator('input[type="file"]').set_input_files(
            {"name": name, "mimeType": "application/pdf", "buffer": A_PDF + f"%{name}\n".encode()}
        )
        panel.locator('button[type="submit"]').first.click()
        expect(self.page.get_by_role("link", name=name, exact=True)).to_be_visible()


@pytest.fixture
def desk(product: Product, desk: Page) -> Iterator[Desk]:
    with served(product.app) as address:
        yield Desk(desk, address)


def test_from_the_survey_to_the_submission_with_a_return(product: Product, desk: Desk) -> None:
    complaints = ConsoleErrors(desk.page)
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"

    _collect_and_analyse(product, key)
    _survey(desk)
    _draft(desk)
    _consult(product, desk, key)
    assert product.open(key) == ["committee_resolution"]
    _return(product, desk)
    _amend(desk)
    _decide(product, desk)
    _submit(desk, key)
    _screen(desk)

    _check_records(product, key)
    _check_plan_page(desk, key)
    assert complaints.serious() == []
    assert product.engine.verify_audit().verified


def _collect_and_analyse(product: Product, key: str) -> None:
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ผลการดำเนินงาน ปัญหาและความต้องการ"})
    request = product.task(key, "return_data")
    agency = product.browser(product.holder(request.candidate_groups[0]).actor.id)
    assert "ผลการดำเนินงาน ปัญหาและความต้องการ" in agency.get(f"/tasks/{request.id}").text
    product.act(key, "close_collection", {"comment": "ปิดรับ"})
    product.act(key, "analysis", {"summary": "วิเคราะห์"})


def _survey(desk: Desk) -> None:
    """Record the survey on its page, which adds the report that the submission needs."""
    desk.page.goto(f"{desk._address}/sign-in?next={quote(TAKEABLE)}")
    desk.page.get_by_role("button", name=PLANNER).first.click()
    desk.page.wait_for_url(f"{desk._address}{TAKEABLE}")
    form = desk.take("สำรวจความคิดเห็นประชาชน")
    form.get_by_label("ผลการสำรวจ").fill("ประชาชนให้ความสำคัญกับน้ำและคุณภาพอากาศ")
    form.get_by_label("จำนวนผู้ตอบ").fill("412")
    desk.send("บันทึกผลสำรวจ")


def _draft(desk: Desk) -> None:
    form = desk.take("ยกร่างแผน")
    desk.upload("ร่างแผนพัฒนาจังหวัดลำพูน.pdf")
    expect(form.get_by_label("ฉบับของแผน")).to_have_value("1")
    desk.send("ส่งร่าง")


def _consult(product: Product, desk: Desk, key: str) -> None:
    meeting = product.day(10)
    form = desk.take("กำหนดวันประชุมและผู้รับเชิญ")
    write_date(form, "วันประชุม", meeting)
    form.get_by_label("สถานที่").fill("หอประชุมศาลากลาง")
    form.get_by_label("ในห้องประชุม").check()
    desk.send("เสนอลงนามหนังสือเชิญ")

    product.act(key, "sign_invitation", {}, "sign")

    form = desk.sit_down(NETWORK).take("ให้ความเห็นต่อร่างแผน")
    form.get_by_label("เรื่องหรือส่วนของร่างแผน").first.fill("โครงการแหล่งน้ำ")
    form.get_by_role("textbox", name="ความเห็น").first.fill("ขอให้ลำดับพื้นที่แล้งซ้ำซากก่อน")
    desk.send("ส่งความเห็น")

    product.clock.advance(days=11)
    form = desk.sit_down(PLANNER).take("บันทึกผลการประชุม")
    write_date(form, "วันที่ประชุม", meeting)
    with desk.page.expect_navigation():
        form.get_by_role("button", name="ระบุว่ามาประชุมทุกราย").click()
    form.get_by_label("สรุปผลการประชุม").fill("ที่ประชุมเห็นพ้องกับประเด็นการพัฒนา")
    desk.send("บันทึกรายงานการประชุม")

    desk.take("ตอบความเห็นทุกข้อ")
    page, task = desk.page, desk.page.url
    assert_accessible(page, "gate")
    page.get_by_role("link", name="เปิดทะเบียนความเห็น").click()
    page.goto(f"{page.url}/register/1")
    expect(page.locator("main")).to_contain_text("ขอให้ลำดับพื้นที่แล้งซ้ำซากก่อน")
    page.locator("label:has([value=accepted])").click()
    page.fill("#reason", "ปรับลำดับโครงการในบทที่ 3 แล้ว")
    with page.expect_navigation():
        page.locator("#answer .btn-primary").click()
    page.goto(task)
    desk.send("ตอบทุกความเห็นแล้ว")

    form = desk.take("ปรับร่างแผน")
    desk.upload("ร่างที่ปรับแล้ว.pdf")
    expect(form.get_by_label("ฉบับที่ปรับแล้ว")).to_have_value("2")
    desk.send("ส่งร่างที่ปรับ")

    desk.take("เผยแพร่คำตอบต่อความเห็น")
    task = page.url
    page.locator("[data-concerns]").get_by_role("link", name="ผลต่อแผน").click()
    page.locator("#book").fill("หน้า 42 เพิ่มพื้นที่")
    page.get_by_role("button", name="บันทึกผลต่อแผน").first.click()
    expect(page.locator("#messages")).to_contain_text("บันทึกผลต่อแผนแล้ว")
    page.goto(task)
    page.click("a[data-report]")
    expect(page.locator("[data-effect=book]")).to_contain_text("หน้า 42")
    page.goto(task)
    assert_accessible(page, "publish")
    desk.send("เผยแพร่คำตอบ")


def _return(product: Product, desk: Desk) -> None:
    form = desk.sit_down(COMMITTEE).take("บันทึกมติ ก.บ.จ.", folded=True)
    concerns = desk.page.locator("[data-concerns]")
    expect(concerns).to_contain_text("เล่มแผนมากกว่าหนึ่งไฟล์: ร่างแผนพัฒนาจังหวัดลำพูน.pdf, ร่างที่ปรับแล้ว.pdf")
    form.get_by_label("ประชุมครั้งที่").fill("1/2569")
    write_date(form, "วันที่มีมติ", product.day())
    form.locator(".fields-fold > summary").click()
    form.get_by_label("เหตุผลหรือความเห็น").fill("ตัวชี้วัดไม่มีข้อมูลฐาน")
    form.get_by_label("ข้อสังเกต").fill("เพิ่มพื้นที่เป้าหมาย")
    desk.send("ส่งกลับแก้ไข")


def _amend(desk: Desk) -> None:
    """Read why it is back; the old edition is not proposed, the new one is chosen by itself."""
    form = desk.sit_down(PLANNER).take("แก้ไขร่างแผน")
    back = desk.page.locator("[data-concerns] [data-returned]").filter(has_text="ตัวชี้วัดไม่มีข้อมูลฐาน")
    expect(back).to_contain_text("เพิ่มพื้นที่เป้าหมาย")
    expect(form.get_by_label("ฉบับของแผน")).to_have_value("")
    desk.upload("แบบ จ.1.pdf", "แบบ จ.1 และแบบ จ.1-1")
    expect(form.get_by_label("ฉบับของแผน")).to_have_value("3")
    third = desk.page.locator("#edition-3 a[download]")
    expect(third).to_have_text(["ร่างแผนพัฒนาจังหวัดลำพูน.pdf", "ร่างที่ปรับแล้ว.pdf", "แบบ จ.1.pdf"])
    desk.page.get_by_label("ใช้แทนไฟล์เดิม").select_option(label="ร่างที่ปรับแล้ว.pdf (เล่มแผน)")
    desk.upload("ร่างหลังมติ.pdf")
    expect(third).to_have_text(["ร่างแผนพัฒนาจังหวัดลำพูน.pdf", "แบบ จ.1.pdf", "ร่างหลังมติ.pdf"])
    form.get_by_role("radio", name="ไม่ใช่").check()
    assert_accessible(desk.page, "amend")
    desk.send("ส่งร่างที่แก้ไข")


def _decide(product: Product, desk: Desk) -> None:
    form = desk.sit_down(COMMITTEE).take("บันทึกมติ ก.บ.จ.", folded=True)
    form.get_by_label("ประชุมครั้งที่").fill("2/2569")
    write_date(form, "วันที่มีมติ", product.day())
    form.get_by_role("button", name="ส่งกลับแก้ไข", exact=True).click()  # without the reason that it needs
    expect(desk.page.locator("[data-reason]").get_by_label("เหตุผลหรือความเห็น")).to_be_visible()
    assert_accessible(desk.page, "reason")
    desk.page.get_by_role("button", name="ยกเลิก").click()
    form = desk.page.locator("form[data-draft]")
    expect(form.get_by_label("ประชุมครั้งที่")).to_have_value("2/2569")
    form.locator(".fields-fold > summary").click()
    form.get_by_label("ข้อสังเกต").fill("ระบุข้อมูลฐานของตัวชี้วัดรายได้")
    desk.send("เห็นชอบโดยมีข้อสังเกต")


def _submit(desk: Desk, key: str) -> None:
    desk.sit_down(GOVERNOR).take("ลงนามส่งแผน")
    expect(desk.page.locator("[data-facts]")).to_contain_text("ฉบับที่พิจารณาในงานนี้: ฉบับที่ 3")
    expect(desk.page.locator("[data-missing]")).to_have_count(0)
    desk.page.goto(f"{desk._address}/tasks/{desk.page.get_attribute('[data-task]', 'data-task')}?detail=all")
    assert flaws(desk.page) == []
    desk.send("ลงนาม")
    desk.sit_down(PLANNER).page.goto(f"{desk._address}/plans/{key}?tab=documents#letters")
    letter = desk.page.locator("[data-letter-kind=submission]")
    letter.get_by_label("เลขที่หนังสือ").fill("ลพ 0017.2/1570")
    letter.get_by_role("button", name="บันทึก").click()
    expect(letter).to_contain_text("ลพ 0017.2/1570")


def _screen(desk: Desk) -> None:
    """What was handed in is what the screener gets."""
    desk.sit_down(SCREENER).take("กลั่นกรองแผน")
    before = open_detail(desk.page, "documents").locator("[data-decided] a[download]")
    expect(before).to_have_text(
        ["ร่างแผนพัฒนาจังหวัดลำพูน.pdf", "แบบ จ.1.pdf", "ร่างหลังมติ.pdf", "รายงานผลการสำรวจจากระบบ.pdf"]
    )


def _check_records(product: Product, key: str) -> None:
    with product.engine.reading() as read:
        document = read.session.scalars(select(Document).where(Document.plan_key == key)).one()
        decisions = read.session.scalars(select(Decision).where(Decision.document_id == document.id)).all()
        editions = {
            edition.number: edition
            for edition in read.session.scalars(select(Edition).where(Edition.document_id == document.id))
        }
        (opinion,) = read.session.scalars(select(Opinion))

    assert document.state == "submitted"
    assert document.submission_number == "ลพ 0017.2/1570"
    said = [(decision.body, decision.outcome, decision.edition_number) for decision in decisions]
    assert said == [
        ("province_committee", "return", 2),
        ("province_committee", "approve_with_observations", 3),
        ("governor", "sign", 3),
    ]
    assert {decision.edition_hash for decision in decisions[1:]} == {editions[3].hash}
    assert {number: one.state for number, one in editions.items()} == {1: "submitted", 2: "decided", 3: "decided"}
    assert (opinion.disposition, opinion.reason) == ("accepted", "ปรับลำดับโครงการในบทที่ 3 แล้ว")
    assert len(product.engine.tasks(business_key=key, element_id="return_data")) == 0


def _check_plan_page(desk: Desk, key: str) -> None:
    desk.page.goto(f"{desk._address}/plans/{key}?tab=documents")

    expect(desk.page.get_by_role("heading", level=1)).to_contain_text("ลำพูน")
    expect(desk.page.get_by_role("link", name="ร่างหลังมติ.pdf").first).to_be_visible()
    assert violations(desk.page) == []
    assert overflow(desk.page) <= 0


def test_a_bundle_with_a_long_name_fits_a_phone(product: Product, phone: Page) -> None:
    product.open_cycle([LAMPHUN])

    with served(product.app) as address:
        sign_in(phone, address, "สำนักงานสภาพัฒนาการเศรษฐกิจและสังคมแห่งชาติ")
        phone.goto(f"{address}/tasks")
        phone.get_by_role("link", name="ปิดรับแผนชุดนี้").click()
        expect(phone.locator("form[data-draft]")).to_be_visible()

        assert overflow(phone) <= 0
        assert violations(phone) == []
