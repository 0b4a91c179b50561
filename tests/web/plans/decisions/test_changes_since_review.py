"""Signers see all changes since the last review, and writers see what a submission includes."""

from __future__ import annotations

import io
from pathlib import Path

from tests.acceptance.story import MEETING
from tests.support.pages.page_text import words_at
from tests.support.plans.plan_pages import A_PDF
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.plans.signatures import LAMPANG, returned_twice
from tests.support.plans.signing_files import PLANNER, SIGN, add, opened, story
from tests.support.product import Product

__all__ = ["story"]


def test_the_signer_reads_of_other_minutes_and_every_answer_and_the_centre_keeps_what_was_signed(
    story: ReviewStory,
) -> None:
    returned_twice(story)

    task, _sent = opened(story, "sign_submission")
    page = story.page(task)

    assert words_at(page, "//*[@data-later-file]") == (
        "รายงานการประชุม: ไฟล์ที่ ก.บ.จ., ผู้ว่าราชการจังหวัด เห็นเมื่อพิจารณาคือ “บันทึกเดิม.pdf” ซึ่งหน่วยงานเปลี่ยนเป็น “บันทึกใหม่.pdf” ในภายหลัง"
    )
    assert words_at(page, "//*[@data-answered]/descendant-or-self::p") == (
        "“แก้คำผิดและตรวจยอด” คำชี้แจงของหน่วยงานพร้อมฉบับที่ 2: “แก้คำผิดแล้ว ยอดถูกต้อง” "
        "“มีเล่มเก่าค้าง” คำชี้แจงของหน่วยงานพร้อมฉบับที่ 3: “นำเล่มเก่าออกแล้ว”"
    )
    assert "ลงนาม: ลงนามและส่งแผนให้ทีมบูรณาการกลางกลั่นกรอง" in words_at(page, "//ul[@class='outcome-note']")
    assert "“แก้คำผิดและตรวจยอด”" in words_at(page, "//*[@data-facts]"), "the signer is reminded why the plan went back"
    assert words_at(page, "//*[@data-seals]") == ""

    assert story.send(task, SIGN).status_code == 303
    screened = story.page(story.task("screen"))
    assert "ไฟล์ที่ ก.บ.จ. เห็นเมื่อพิจารณาคือ “บันทึกเดิม.pdf”" in words_at(screened, "//*[@data-later-file]")
    assert "ฉบับที่ 2" not in words_at(screened, "//p[@data-answered]")

    planner, address = story.browser(PLANNER), f"/plans/{story.key(LAMPANG)}"
    kept = "ฉบับที่ส่วนกลางมีอยู่ยังเป็นฉบับที่ 3 ตามเดิม ฉบับที่ 4 เป็นร่างที่ยังไม่ได้ส่ง"
    sent = {"role": "plan", "file": (io.BytesIO(A_PDF + b"%typo"), "แผน.pdf")}
    part = planner.post(f"{address}/files", sent, content_type="multipart/form-data", headers={"HX-Request": "true"})
    assert words_at(part, "//*[@data-at-the-centre]").startswith(f"{kept} หากต้องการส่งฉบับที่ 4 แทน โปรดขอให้")
    assert not words_at(part, "//*[contains(@class, 'notice-done')]")
    assert "ประชาชนจะดาวน์โหลดได้" in part.text
    assert words_at(part, "//section[starts-with(@id, 'edition-')]/h3").startswith("ฉบับที่ 4")
    add(story, "แผน.pdf", text="อีกครั้ง")
    assert f"{kept} เพิ่ม 1 ไฟล์ในฉบับที่ 4" in words_at(planner.get(address), "//*[@id='messages']")


def test_writers_are_told_what_sending_seals_and_which_opinions_to_work_in(story: ReviewStory) -> None:
    sealed = "เมื่อส่งแล้ว ฉบับที่เลือกจะแก้ไขไฟล์ไม่ได้อีกและถอนไม่ได้"
    add(story, "แผน.pdf")
    assert words_at(story.page(opened(story, "draft")[0]), "//*[@data-seals]").startswith(sealed)
    assert (
        story.send(story.task("draft", LAMPANG), {"v:edition": "1", "v:substance_changed": "true"}).status_code == 303
    )
    day = story.clock.now().date().replace(day=20)
    invited = [{"sector": "civil", "name": "เครือข่าย"}]
    story.do(
        "plan_meeting", {"meeting_date": day, "place": "ห้อง", "channel": "onsite", "invitations": invited}, unit=LAMPANG
    )
    story.do("sign_invitation", {}, "sign", unit=LAMPANG)
    opinions = [{"sector": "civil", "speaker": "เครือข่าย", "text": text} for text in ("ขอฝาย", "ขอถนน", "ขอตลาด")]
    story.do("hold_meeting", {"held_on": day, "attendance": [], "opinions": opinions, "summary": "สรุป"}, unit=LAMPANG)
    story.answer(LAMPANG, ("accepted", "เพิ่มให้"), ("declined", "นอกอำนาจ"), ("partly", "เฉพาะปีแรก"))

    page = story.page(opened(story, "amend_draft")[0])

    assert words_at(page, "//*[@data-accepted]//li") == "เครือข่าย ขอฝาย รับ เพิ่มให้ เครือข่าย ขอตลาด รับบางส่วน เฉพาะปีแรก"
    assert words_at(page, "//*[@data-seals]").startswith(sealed)


def test_an_agency_that_sends_after_the_closing_is_told_just_that(sqlite_url: str, tmp_path: Path) -> None:
    product = Product(sqlite_url, tmp_path / "files")
    story = ReviewStory(product, tmp_path / "files")
    story.open_cycle(LAMPANG)
    story.do("decide_review", MEETING, "revise", unit=LAMPANG)
    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit=LAMPANG)
    task, sent = opened(story, "return_data")
    story.do("close_collection", unit=LAMPANG, comment="ปิดรับ")

    late = story.post(task, "/complete", {**sent, "v:summary": "ข้าวนาปี"})
    product.close()

    assert words_at(late, "//*[@data-error-summary]//strong") == "งานนี้ปิดไปก่อนที่ท่านจะส่ง"
    assert "ถอนไม่ได้" not in words_at(late, "//main")
