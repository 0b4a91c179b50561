"""Everyone involved can see that a committee returned a plan and was then skipped for the next edition."""

from __future__ import annotations

import io

from lxml import html

from tests.acceptance.story import LETTER
from tests.support.administration.audit import behind_the_back, search
from tests.support.organization.demo_people import AUDITOR
from tests.support.pages.page_text import words
from tests.support.plans.drafting import LAMPANG
from tests.support.plans.plan_pages import A_PDF
from tests.support.processes.repairs import WHY, hidden_preview_fields
from tests.support.processes.skipped_steps import BASIS, BOTH, FIRST, SECOND, skip_step, to_invitation, token_at
from tests.support.product import Product

RETURNED = "“ส่งกลับแก้ไข” ต่อฉบับที่ 1"


def said(page: str, path: str) -> list[str]:
    return [" ".join(one.text_content().split()) for one in html.fromstring(page).xpath(path)]


def test_administrators_secretary_governor_and_auditor_read_of_the_return_and_the_skip(drafting: Product) -> None:
    run, planner = to_invitation(drafting), drafting.browser("demo-th52-planner")
    skip_step(drafting, run, "consult", basis=BASIS)
    meeting = {"meeting_no": "1/2569", "meeting_date": drafting.day(), "comment": "งบไม่ตรง"}
    drafting.act(LAMPANG, "committee_resolution", meeting, "return")
    book = {"file": (io.BytesIO(A_PDF + b"\n"), "ใหม่.pdf"), "role": "plan"}
    planner.post(f"/plans/{LAMPANG}/files", book, content_type="multipart/form-data")
    drafting.act(LAMPANG, "amend", {"edition": 2, "comment": "แก้งบแล้ว"})
    drafting.clock.advance(minutes=1)
    task = drafting.task(LAMPANG, "committee_resolution")
    secretary = drafting.browser(drafting.holder(task.candidate_groups[0]).actor.id)
    secretary.post(f"/tasks/{task.id}/claim")
    admin, second, address = drafting.browser(FIRST), drafting.browser(SECOND), f"/processes/instances/{run}/repair"
    assert [address in one.get(f"/plans/{LAMPANG}").text for one in (admin, planner)] == [True, False]

    form = {"act": "skip", "token": token_at(drafting, run, "committee_resolution"), "basis": BASIS}
    seen = admin.post(address, {**form, "do": "preview"}).text
    request = admin.post(address, {**form, **hidden_preview_fields(seen), "reason": WHY, "do": "repair"}).location
    asked = second.get(request).text
    for page in (seen, asked):
        (stake,) = said(page, "//*[@data-at-stake]")
        assert [one for one in ("แผนฉบับที่ 2", RETURNED, "งบไม่ตรง", "รับงาน “บันทึกมติ ก.บ.จ.”") if one not in stake] == []
    second.post(f"{request}/approved", hidden_preview_fields(asked))
    drafting.engine.work()

    late = secretary.post(f"/tasks/{task.id}/complete", {"v:outcome": "return", "v:comment": "ยังไม่ตรง"})
    way_back, next_one = said(late.text, "//*[@data-recourse]")
    assert (BOTH.removeprefix("ข้ามโดย ") in way_back, "“ทำขั้นตอนเดิมใหม่”" in way_back) == (True, True)
    assert "ผู้ว่าราชการจังหวัดลำปาง" in next_one
    back = {"act": "repeat", "token": token_at(drafting, run, "sign_submission"), "to": "committee_resolution"}
    assert 'value="repair"' in admin.post(address, {**back, "times": "restart", "do": "preview"}).text
    governor = drafting.browser("demo-th52-governor")
    assert f"บันทึกมติ ก.บ.จ.: {BOTH} · เหตุผล: {WHY}" in words(governor.get("/notifications").text)
    signing = f"/tasks/{drafting.task(LAMPANG, 'sign_submission').id}"
    governor.post(f"{signing}/claim")
    (concern,) = said(governor.get(signing).text, "//*[@data-unapproved]")
    assert concern == f"ก.บ.จ. ไม่ได้มีมติเห็นชอบฉบับนี้ ({BOTH}) มติครั้งล่าสุดคือ {RETURNED}"
    drafting.clock.advance(minutes=1)
    drafting.act(LAMPANG, "sign_submission", LETTER | {"document_date": drafting.day(), "comment": "ด่วน"}, "sign")

    auditor = drafting.browser(AUDITOR)
    found = search(auditor, person=SECOND)
    assert [one for one in found if one not in search(auditor, person=FIRST)] == []
    assert [sum(act in one for one in found) for act in (BASIS, "เอกสารในขณะที่ข้ามขั้นตอน: ก.บ.จ.")] == [2, 1]
    behind_the_back(drafting, f"UPDATE org_holding SET recorded_by = '{FIRST}' WHERE person_id = '{SECOND}'")
    report = auditor.get(f"/audit/plans/{LAMPANG}").text
    (box,) = said(report, "//*[@id='unresolved']")
    assert [one in box for one in (f"บันทึกมติ ก.บ.จ.: {BOTH}", RETURNED, "แก้งบแล้ว", "ด่วน")] == [True, True, False, False]
    asker, approver = said(report, "//ol/li/*[@data-skipper]")
    assert ["ผู้ดูแลระบบอีกคน" in one for one in (asker, approver)] == [False, True]
    assert "นายก้องภพ ระบบดี (สมมติ) · ดำเนินการคนเดียว" in approver
    assert said(report, "//li[*[@data-skipper]]//summary") == ["ไฟล์ในขณะที่ข้ามขั้นตอน"]
    assert said(report, "//*[@id='marked']") == []
    assert said(report, "//*[@id='letters-title']/..//*[@data-right or @data-as-above]") == [
        "ตำแหน่งและบัญชี: ตามที่ระบุไว้ข้างต้นของบุคคลนี้"
    ]
