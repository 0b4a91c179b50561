"""A returned plan shows the reasons and suggests the newest edition; resubmitting the old one needs a reason."""

from __future__ import annotations

from lxml import html

from saanphaen.workflows.plans import commands
from tests.support.pages.form_users import FormUsers, Page, text_at_xpath
from tests.support.plans.plan_pages import A_PDF
from tests.support.plans.task_steps import PLANNER, mark_of, to_the_draft, upload
from tests.support.product import Product

REASON, REMARK = "ตัวชี้วัดไม่มีข้อมูลฐาน", "ระบุพื้นที่เป้าหมายของโครงการแหล่งน้ำ"


def test_a_returned_plan_says_why_until_an_edition_is_sent_on(product: Product) -> None:
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    day = product.day(10)
    product.act(key, "plan_meeting", {"meeting_date": day, "place": "หอประชุม", "channel": "onsite", "invitations": []})
    product.act(key, "sign_invitation", {}, "sign")
    product.act(key, "hold_meeting", {"held_on": day, "attendance": [], "opinions": [], "summary": "สรุป"})
    said = {"meeting_no": "2/2569", "meeting_date": day, "comment": REASON, "observations": REMARK}
    product.act(key, "committee_resolution", said, "return")
    planner = product.browser(product.holder(PLANNER).actor.id, PLANNER)
    task = product.task(key, "amend").id
    planner.post(f"/tasks/{task}/claim")

    page = planner.get(f"/tasks/{task}").text
    assert page.index(REASON) < page.index(REMARK) < page.index('name="v:edition"')
    assert REASON in planner.get(f"/plans/{key}?tab=documents").text
    assert chosen(page) == ""

    refused = planner.post(f"/tasks/{task}/complete", {"v:edition": "1", "shown": mark_of(page)})
    assert refused.status_code == 422
    assert "ฉบับที่ 1 ถูกส่งกลับแก้ไข" in refused.text
    assert chosen(refused.text) == "1"

    upload(product, key, "ร่างที่สอง.pdf")
    assert chosen(planner.get(f"/tasks/{task}").text) == "1"
    planner.post(f"/tasks/{task}/draft", {"v:edition": "", "draft_version": "1"})
    page = planner.get(f"/tasks/{task}").text
    assert chosen(page) == "2"
    assert planner.post(f"/tasks/{task}/complete", {"v:edition": "2", "shown": mark_of(page)}).status_code == 303
    assert product.open(key) == ["committee_resolution"]
    assert REASON not in planner.get(f"/plans/{key}?tab=documents").text.split("edition-1")[0]


def chosen(page: str) -> str:
    """Return the edition that the form has chosen."""
    (field,) = html.fromstring(page).xpath('//select[@name="v:edition"]')
    return str(field.value or "")


def test_a_file_is_exchanged_once_and_copies_take_no_room(product: Product) -> None:
    key = to_the_draft(product)
    upload(product, key, "เล่มสอง.pdf")
    product.act(key, "draft", {"edition": 1})
    clerks = FormUsers(product)
    before = clerks.read(PLANNER, f"/plans/{key}?tab=documents")

    def exchange(name: str) -> Page:
        return clerks.send(
            PLANNER, before, "/files", {"file": (A_PDF, name), "replaces": "ร่างแรก.pdf", "role": "forms"}
        )

    exchange("ร่างที่สอง.pdf")
    again = exchange("ร่างที่สาม.pdf")

    assert "ไม่พบไฟล์เดิม" in text_at_xpath(again, "//*[@data-error-summary]")
    assert text_at_xpath(again, "//*[@id='edition-2']//a[@download]") == "เล่มสอง.pdf ร่างที่สอง.pdf"
    assert text_at_xpath(again, "//*[@id='edition-2']//li//*[@class='chip']") == "เล่มแผน สำเนาจากฉบับก่อน เล่มแผน"
    with product.engine.unit_of_work() as uow:
        commands.ensure_within_quota(uow, key, incoming_bytes=0, quota=3 * len(A_PDF))
