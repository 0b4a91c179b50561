"""Builds a plan that was returned twice before its signature."""

from __future__ import annotations

from sqlalchemy import select

from saanphaen.workflows.plans.models import PlanFile
from tests.acceptance.story import MEETING
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.plans.signing_files import add

LAMPANG = "TH-52"


def returned_twice(story: ReviewStory) -> None:
    """From the draft on: the governor returns edition 1, the committee 2; 3 is approved, then the minutes replaced."""
    add(story, "แผน.pdf")
    story.do("draft", {"edition": 1, "substance_changed": True}, unit=LAMPANG)
    story.consult(LAMPANG)
    add(story, "บันทึกเดิม.pdf", "minutes")
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    story.do("sign_submission", {}, "return", unit=LAMPANG, comment="แก้คำผิดและตรวจยอด")
    add(story, "แผน.pdf", text="สอง")
    story.do("amend", {"edition": 2, "substance_changed": False}, unit=LAMPANG, comment="แก้คำผิดแล้ว ยอดถูกต้อง")
    story.do("committee_resolution", MEETING, "return", unit=LAMPANG, comment="มีเล่มเก่าค้าง")
    add(story, "แผน.pdf", text="สาม")
    story.do("amend", {"edition": 3, "substance_changed": False}, unit=LAMPANG, comment="นำเล่มเก่าออกแล้ว")
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)
    with story.engine.reading() as read:
        minutes = read.session.scalar(select(PlanFile.id).where(PlanFile.name == "บันทึกเดิม.pdf"))
    add(story, "บันทึกใหม่.pdf", "minutes", replaces=str(minutes))
