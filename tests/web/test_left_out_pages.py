"""A signature that a plan goes on without: asked for by a law, approved by another, told to whose it was, shown as that."""

from __future__ import annotations

from tests.support.drafting import LAMPANG
from tests.support.product import Product
from tests.support.repairs import WHY, hidden
from tests.web.test_plan_pages import upload, words

BASIS = "พ.ร.ฎ. ว่าด้วยการบริหารงานเชิงพื้นที่แบบบูรณาการ พ.ศ. 2565"
FIRST, SECOND = "demo-th-system-admin", "demo-th-second-admin"


def test_where_a_signature_would_stand_one_reads_who_has_skipped_it(drafting: Product) -> None:
    upload(drafting.browser("demo-th52-planner"))
    drafting.act(LAMPANG, "draft", {"edition": 1})
    meeting = {"meeting_date": drafting.day(10), "place": "ศาลากลาง", "channel": "onsite", "invitations": []}
    drafting.act(LAMPANG, "plan_meeting", meeting)
    run = drafting.task(LAMPANG, "sign_invitation").instance_id
    admin, second = drafting.browser(FIRST), drafting.browser(SECOND)
    address = f"/processes/runs/{run}/repair"
    (token,) = (one.id for one in drafting.engine.tokens(run))
    form = {"act": "skip", "token": token, "do": "preview"}

    asked = admin.get(address).text
    without = admin.post(address, {**form, "document_number": "ลป 0017/1", "outcome": "sign"})
    seen = admin.post(address, {**form, "basis": BASIS})
    request = admin.post(address, {**form, **hidden(seen.text), "basis": BASIS, "reason": WHY, "do": "repair"}).location
    assert drafting.open(LAMPANG)[-1] == "sign_invitation", "one alone changes nothing"
    approved = second.post(f"{request}/approved", hidden(second.get(request).text))

    assert 'name="basis"' in asked
    assert "เลขที่หนังสือ" not in asked, "nobody is offered to fill a signature in"
    assert without.status_code == 422
    assert 'aria-describedby="basis-error basis-hint"' in without.text
    assert approved.status_code == 303
    assert "hold_meeting" in drafting.open(LAMPANG)
    history = words(drafting.browser("demo-th52-planner").get(f"/plans/{LAMPANG}?tab=history").text)
    assert "ข้ามโดย นายก้องภพ ระบบดี (สมมติ), นางสาวณิชาภัทร รอบคอบ (สมมติ)" in history
    assert BASIS in history
    assert "ผู้อนุมัติ: นางสาวณิชาภัทร รอบคอบ (สมมติ)" in history
    assert "โดย นางสาวณิชาภัทร รอบคอบ" in words(admin.get("/processes/repairs?all=1").text)
    told = words(drafting.browser("demo-th52-governor").get("/notifications").text)
    assert f"แผนดำเนินการต่อโดยข้ามขั้นตอน “ลงนามหนังสือเชิญประชุม” ของท่าน: {WHY} ({BASIS})" in told
