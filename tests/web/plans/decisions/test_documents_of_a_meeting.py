"""A national body that decides on many plans at once gets the same document warnings as a committee."""

from __future__ import annotations

from pathlib import Path

from tests.acceptance.story import LETTER, MEETING
from tests.support.pages.page_text import words_at
from tests.support.plans import reviewing_bodies
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.plans.signing_files import LAMPANG, add, refusal
from tests.support.product import Product

SAME_SUBSTANCE = "ไม่ได้จัดการรับฟังความคิดเห็น เนื่องจากหน่วยงานแจ้งว่าการทบทวนครั้งนี้ไม่มีการแก้ไขสาระสำคัญ"


def test_each_body_is_shown_two_plan_books_and_is_refused_when_papers_have_come(
    sqlite_url: str, tmp_path: Path
) -> None:
    product = Product(sqlite_url, tmp_path / "files")
    story = ReviewStory(product, tmp_path / "files")
    story.open_cycle("TH-50", LAMPANG)
    story.to_review("TH-50")
    story.to_draft(LAMPANG)
    edition = story.upload(LAMPANG)
    add(story, "แผนใหม่.pdf")
    story.do("draft", {"edition": edition, "substance_changed": False}, unit=LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    story.do("sign_submission", LETTER, "sign", unit=LAMPANG)
    for unit in ("TH-50", LAMPANG):
        story.do("screen", {}, "approve", plan=unit)
    for address in (f"/plans/{story.key(LAMPANG)}?tab=consultations", f"/audit/plans/{story.key(LAMPANG)}"):
        assert SAME_SUBSTANCE in story.browser("auditor@TH").get(address).text, address

    for element, outcome in (
        ("regional_review", "agree"),
        ("policy_resolution", "agree"),
        ("cabinet_resolution", "approve"),
    ):
        task = story.task(element)
        story.post(task, "/claim", {})
        page = story.page(task)
        assert words_at(page, "//*[@data-list-row]").count(SAME_SUBSTANCE) == 2
        warned = words_at(page, "//*[@data-rival-books][not(ancestor::details[not(@open)])]")
        assert (warned.count("เล่มแผนมากกว่าหนึ่งไฟล์"), "แผน.pdf, แผนใหม่.pdf โปรดตรวจสอบ" in warned) == (1, True)
        typed = reviewing_bodies.MEETING | {f"v:outcomes:s{row}:decision": outcome for row in (0, 1)}
        typed |= {f"v:outcomes:s{row}:comment": f"ความเห็นที่ {row}" for row in (0, 1)}
        unnumbered = story.post(task, "/complete", fields_of(page) | typed | {"v:meeting_no": "ครั้งที่สาม"})
        assert "ต้องเป็นเลขครั้งที่และปี พ.ศ." in refusal(unnumbered)
        add(story, f"{element}.pdf", "attachment", keep="plan")

        refused = story.post(task, "/complete", fields_of(unnumbered) | typed)

        said, again = refusal(refused), fields_of(refused)
        assert refused.status_code == 409
        assert [one in said for one in ("ลำปาง", f"“{element}.pdf” เพิ่มเข้ามา", "เชียงใหม่")] == [True, True, False]
        assert {name: again[name].strip() for name in typed} == typed
        assert story.post(task, "/complete", again).status_code == 303
    product.close()
