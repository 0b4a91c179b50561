"""Administrators set a step's required files, and the task page lists missing ones before submission."""

from __future__ import annotations

import html

from tests.support.plans.plan_pages import DRAFT_FORMS
from tests.support.plans.task_steps import PLANNER, mark_of, to_the_draft, upload
from tests.support.product import Product

MISSING = "<div data-missing>ยังขาด: แบบ"


def test_what_an_administrator_asks_for_is_listed_before_the_button_and_keeps_the_draft_back(product: Product) -> None:
    key = to_the_draft(product)
    admin = product.browser(product.holder("system_admin@TH").actor.id, "system_admin@TH")
    planner = product.browser(product.holder(PLANNER).actor.id, PLANNER)
    task = product.task(key, "draft").id
    planner.post(f"/tasks/{task}/claim")
    assert MISSING not in planner.get(f"/tasks/{task}").text

    admin.post("/required-files", {DRAFT_FORMS: "reason", f"was:{DRAFT_FORMS}": "free"})
    # Another window that was open before changes nothing back.
    admin.post("/required-files", {DRAFT_FORMS: "free", f"was:{DRAFT_FORMS}": "free"})
    assert "แก้ไขเมื่อ" in admin.get("/required-files").text

    page = planner.get(f"/tasks/{task}").text
    assert page.index(MISSING) < page.index("ส่งร่าง</button>")
    assert MISSING in planner.get(f"/tasks/{task}/required-files?v:edition=1").text
    refused = planner.post(f"/tasks/{task}/complete", {"v:edition": "1", "shown": mark_of(page)})
    assert refused.status_code == 422
    assert "ใน “บันทึกถึงผู้พิจารณา”" in html.unescape(refused.text)
    given = {"v:edition": "1", "v:comment": "จ.1 อยู่ระหว่างรวบรวม", "shown": mark_of(page)}
    assert planner.post(f"/tasks/{task}/complete", given).status_code == 303
    history = planner.get(f"/plans/{key}?tab=history").text
    assert "ส่งโดยไม่มี: แบบ" in history
    assert "จ.1 อยู่ระหว่างรวบรวม" in history


def test_planner_and_committee_are_told_what_the_signature_will_ask_for(product: Product) -> None:
    key, told = to_the_draft(product), "ฉบับนี้ยังไม่มี แบบ จ.1 และแบบ จ.1-1, รายงานผลการสำรวจ"

    def page_of(step: str) -> str:
        task = product.task(key, step)
        browser = product.browser(product.holder(task.candidate_groups[0]).actor.id, task.candidate_groups[0])
        browser.post(f"/tasks/{task.id}/claim")
        return browser.get(f"/tasks/{task.id}").text

    # The report of the survey is kept with the plan as a whole: it opens no edition.
    told += " ซึ่งต้องมีเมื่อลงนามส่งแผน หากเพิ่ม แบบ จ.1 และแบบ จ.1-1 หลังคณะกรรมการมีมติแล้ว"
    told += " จะเป็นฉบับใหม่ที่ต้องเสนอคณะกรรมการให้มีมติอีกครั้ง"
    assert f"{told} จึงควรเพิ่มไฟล์ก่อนส่ง" in page_of("draft")
    product.act(key, "draft", {"edition": 1})  # it goes on without
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": []}
    product.act(key, "plan_meeting", meeting)
    product.act(key, "sign_invitation", {}, "sign")
    product.clock.advance(days=10)
    product.act(key, "hold_meeting", {"held_on": product.day(0), "opinions": [], "summary": "สรุป"})
    assert f"{told} จึงควรส่งกลับแก้ไข" in page_of("committee_resolution")
    product.act(key, "committee_resolution", {"meeting_no": "2/2569", "meeting_date": product.day(0)}, "approve")
    assert "ให้มีมติใหม่ก่อนเสนอลงนามอีกครั้ง" in page_of("sign_submission")
    product.act(key, "sign_submission", {"comment": "ขาดแบบ จ.1"}, "return")
    upload(product, key, "ร่างแก้ไข.pdf")
    assert f"{told} จึงควรเพิ่มไฟล์ก่อนส่ง" in page_of("amend")


def test_a_draft_without_a_plan_document_is_told_to_write_a_chapter(product: Product) -> None:
    task = product.task(to_the_draft(product, with_file=False), "draft").id
    planner = product.browser(product.holder(PLANNER).actor.id, PLANNER)

    assert "ยังขาด: เล่มแผน โปรดเขียนเนื้อหาอย่างน้อยหนึ่งบท" in planner.get(f"/tasks/{task}").text
