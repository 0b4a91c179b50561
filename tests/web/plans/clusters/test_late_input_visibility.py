"""Writers and reviewers of a cluster plan see late inputs, new editions and returns."""

from __future__ import annotations

import io

from lxml import html

from saanphaen.workflows.plans.states import FileRole
from tests.acceptance.story import A_PDF, LETTER, MEETING
from tests.support.pages.form_users import text_at_xpath
from tests.support.plans.cluster_inputs import INPUT, OFFICE, bodies, read
from tests.support.plans.reviewing_bodies import ReviewStory

__all__ = ["bodies"]
CLUSTER = "NU1"
SEALED_WITHOUT = "รับข้อมูลของจังหวัดลำปางไว้หลังจากส่งฉบับที่ 1 แล้ว"


def test_writers_and_deciders_read_what_came_since_and_the_path_what_comes_again(bodies: ReviewStory) -> None:
    plan = f"/plans/{bodies.open_cycle(CLUSTER, 'TH-52')}/{CLUSTER}"

    def do(element: str, typed: dict[str, object], outcome: str | None = None, **more: str) -> None:
        bodies.clock.advance(seconds=60)
        bodies.do(element, typed, outcome, **{"unit": CLUSTER, **more})

    def shown(element: str, part: str) -> str:
        return text_at_xpath(html.fromstring(bodies.page(bodies.task(element, CLUSTER)).text), part)

    do("decide_review", {**MEETING}, "revise")
    do("close_gathering", {})
    do("cluster_input", {**INPUT}, unit="TH-52")
    consolidating = shown("consolidate", "//main")
    assert "ได้รับครบทุกจังหวัด" not in consolidating
    assert "ลำปาง (ไม่ได้ส่งก่อนปิดรับ ข้อมูลที่ส่งตามมายังรอพิจารณา)" in consolidating
    do("consolidate", {"duplicates": "ถนนซ้ำสองรายการ", "note": "รวมเป็นรายการเดียว"})
    printed = read(bodies, OFFICE, f"{plan}?tab=all", '//section[@aria-labelledby="part-data"]')
    assert printed.endswith("ถนนซ้ำสองรายการ บันทึกการรวมรายการ รวมเป็นรายการเดียว")

    do("draft", {"edition": bodies.upload(CLUSTER, FileRole.PLAN), "substance_changed": True})
    do("settle_addendum", {}, "accept")  # it came before the edition was sealed
    day = bodies.clock.now().date().replace(day=20)
    invited = [{"sector": "civil", "name": "เครือข่าย"}]
    do("plan_meeting", {"meeting_date": day, "place": "ห้อง", "channel": "onsite", "invitations": invited})
    assert SEALED_WITHOUT in shown("sign_invitation", "//*[@data-late-input or @data-taken-in]")
    do("sign_invitation", {}, "sign")
    opinions = [{"sector": "civil", "speaker": "เครือข่าย", "text": "ขอฝาย"}]
    do("hold_meeting", {"held_on": day, "attendance": [], "opinions": opinions, "summary": "สรุป"})
    bodies.answer(CLUSTER, ("accepted", "เพิ่มให้"))
    amending = shown("amend_draft", "//*[@data-late-input or @data-taken-in]")
    assert (SEALED_WITHOUT in amending, INPUT["projects"] in amending) == (True, True)

    do("amend_draft", {"edition": bodies.upload(CLUSTER, FileRole.FORMS, FileRole.PLAN)})
    bodies.publish(CLUSTER)
    resolving = shown("committee_resolution", "//*[@data-late-input or @data-taken-in]")
    assert ("หลังจากส่งฉบับ" in resolving, INPUT["projects"] in resolving) == (False, True)
    do("committee_resolution", {**MEETING}, "approve")
    bodies.clock.advance(seconds=60)
    minutes = {"role": "minutes", "file": (io.BytesIO(A_PDF), "รายงาน.pdf")}
    bodies.browser(OFFICE).post(f"{plan}/files", minutes, content_type="multipart/form-data")
    signing = shown("sign_submission", "//*[@data-dossier]")
    assert "เทียบกับฉบับที่ 1 (ฉบับที่ใช้รับฟังความคิดเห็น) เพิ่มไฟล์: แผน.pdf" in signing
    assert "หลังจากที่ ก.บ.ก. พิจารณาแล้ว" in signing

    do("sign_submission", {**LETTER}, "sign")
    bodies.do("screen", {}, "return", plan=CLUSTER, comment="ไม่ครบ")
    submission = read(bodies, OFFICE, plan, '//*[@id="stage-submission"]')
    assert ("เสร็จ" in submission, "ต้องดำเนินการอีกครั้ง" in submission) == (False, True)
    assert "เสร็จแล้ว" in read(bodies, OFFICE, plan, '//*[@id="stage-committee"]')
    do("correct", {"edition": bodies.upload(CLUSTER, FileRole.PLAN), "substance_changed": False}, comment="แก้แล้ว")
    again = shown("sign_submission", "//*[@data-dossier]")
    assert "เทียบกับฉบับที่ 2 (ผู้พิจารณา: หัวหน้ากลุ่มจังหวัด)" in again
    assert "หลังจากที่ ก.บ.ก. พิจารณาแล้ว" not in again
