"""The governor's signing tasks: due dates, the letter, warnings and signing by a deputy."""

from __future__ import annotations

import datetime as dt
import io
from urllib.parse import quote

import pytest
from lxml import html
from sqlalchemy import update

from saanphaen.engine import SYSTEM, Actor, TaskState
from saanphaen.web.core.text.formatting import bangkok_date, long_date
from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.organization.authority import OwnWork
from saanphaen.workflows.organization.models import PositionAppointment
from saanphaen.workflows.organization.positions.acting_orders import ActingKind
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.plans.models import CycleDue, Document
from tests.support.files.letters import letters_of_all
from tests.support.organization.demo_people import browser_in_position
from tests.support.pages.page_text import texts_in
from tests.support.plans.plan_pages import A_PDF
from tests.support.plans.task_steps import (
    GOVERNOR,
    LETTER,
    PLANNER,
    mark_of,
    plan_meeting,
    product,
    to_the_draft,
    to_the_signature,
    upload,
)
from tests.support.product import Product

__all__ = ["product"]


SECRETARY = "province_committee@TH-51"
IN_HIS_PLACE = "รองผู้ว่าราชการจังหวัด รักษาราชการแทน ผู้ว่าราชการจังหวัดลำพูน"
TYPED = {f"v:{name}": text for name, text in LETTER.items()}


def due(product: Product, key: str, element: str) -> dt.date:
    moment = product.task(key, element).due_at
    assert moment is not None
    return bangkok_date(moment)


def test_an_invitation_is_due_in_time_for_its_notice_and_stays_on_its_task(product: Product) -> None:
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    plan_meeting(product, key, 20, "ศาลากลาง")
    assert due(product, key, "sign_invitation") == dt.date(2026, 3, 5), "two working days; the 3rd is a day off"
    returned = product.task(key, "sign_invitation").id
    product.act(key, "sign_invitation", {"comment": "เปลี่ยนสถานที่"}, "return")
    plan_meeting(product, key, 4)
    assert due(product, key, "sign_invitation") == dt.date(2026, 3, 2), "three days before the 6th is that day off"

    task = product.task(key, "sign_invitation").id
    product.clock.advance(days=2)
    governor = browser_in_position(product, GOVERNOR)
    governor.post(f"/tasks/{task}/claim")
    page = governor.get(f"/tasks/{task}").text
    (warning,) = texts_in(page, "//*[@data-concerns]//*[@data-notice]")
    assert "2 วัน" in warning
    sent = {"v:outcome": "sign", "shown": mark_of(page)}
    assert governor.post(f"/tasks/{task}/complete", sent | {"once": "a"}).status_code == 303
    again = governor.post(f"/tasks/{task}/complete", sent | {"once": "b"})
    assert again.status_code == 409
    shown = governor.get(f"/tasks/{task}").text
    assert texts_in(again.text, "//*[@data-kept]") == texts_in(shown, "//*[@data-kept]") == []
    (letter,) = texts_in(shown, "//*[@data-letter]")
    assert [said for said in ("6 มีนาคม 2569 เวลา ...", "ณ หอประชุม", "ฉบับที่ 1", "เทศบาล") if said not in letter] == []
    assert texts_in(shown, "//*[@class='letter-sheet']//dd")[0] == long_date(product.engine.task(task).ended_at)
    assert "22 มีนาคม 2569 เวลา ..." in texts_in(governor.get(f"/tasks/{returned}").text, "//*[@data-letter]")[0]
    other = governor.post(f"/tasks/{task}/complete", sent | {"once": "c", "v:comment": "ข้อความใหม่"})
    assert texts_in(other.text, "//*[@data-kept]//dd") == ["ข้อความใหม่"]

    product.act(key, "hold_meeting", {"held_on": product.day(), "attendance": [], "opinions": [], "summary": "สรุป"})
    assert "จัดแล้วเมื่อ 4 มีนาคม 2569" in governor.get(f"/plans/{key}?tab=consultations").text


def test_the_date_of_the_screeners_holds_up_to_the_next_submission(product: Product) -> None:
    key = to_the_signature(product)
    back = dt.date(2026, 3, 10)
    assert due(product, key, "sign_submission") > back
    signer, above = browser_in_position(product, GOVERNOR), "//ul[@aria-labelledby='group-above']//a"
    beside_it = html.fromstring(signer.get(f"/tasks/{product.task(key, 'sign_submission').id}").text)
    covering = beside_it.xpath("normalize-space(//*[@data-covering])")
    assert "เจ้าหน้าที่แผนจะบันทึกเลขที่หนังสือ" in covering
    assert "ฉบับที่ 1" in beside_it.xpath("string(//*[@data-facts]/*[@data-edition])")
    assert beside_it.xpath("//*[@data-part]/a/@href") == [f"/plans/{key}?tab=history"]
    product.act(key, "sign_submission", LETTER | {"document_date": product.day()}, "sign")
    for reader in (signer, browser_in_position(product, PLANNER)):
        waiting = reader.get("/tasks?tab=waiting").text
        assert html.fromstring(waiting).xpath(f"{above}/@href") == [f"/plans/{key}"]
        assert texts_in(waiting, "//nav[@id='page-tabs']/a[@aria-current]/span") == ["1"]
        assert "ไม่มีงานที่รอผู้อื่น" not in waiting
    product.act(key.split("/")[0], "screen", {"fix_by": back, "comment": "ขาดตัวชี้วัด"}, "return")
    assert texts_in(signer.get("/tasks?tab=waiting").text, above) == []
    upload(product, key, "ร่างที่สอง.pdf")
    product.act(key, "correct", {"edition": 2, "substance_changed": False})

    assert due(product, key, "sign_submission") == back
    governor, task = browser_in_position(product, GOVERNOR), product.task(key, "sign_submission").id
    assert "ภายในวันอังคารที่ 10 มีนาคม 2569" in governor.get("/notifications").text
    (row,) = texts_in(governor.get(f"/plans/{key}?tab=dates").text, "//tr[th='ส่งแผน']/td[2]")
    assert row.startswith("10 มี.ค. 69 กำหนดโดย")

    governor.post(f"/tasks/{task}/claim")
    page = governor.get(f"/tasks/{task}").text
    (beside,) = texts_in(page, "//*[@data-briefing]")
    assert "ฉบับที่ 2" in beside
    assert "ฉบับนี้ไม่ใช่ฉบับที่ ก.บ.จ. มีมติครั้งล่าสุด" in beside
    sent = {"v:outcome": "sign", "shown": mark_of(page), **TYPED, **on("document_date", 2)}
    assert governor.post(f"/tasks/{task}/complete", sent).status_code == 303
    (said,) = texts_in(governor.get("/tasks").text, "//*[contains(@class, 'notice-done')]")
    assert "(ฉบับที่ 2)" in said
    assert "ทีมบูรณาการกลางกลั่นกรอง" in said

    with product.engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(update(Document).values(title="แผนที่เปลี่ยนชื่อ"))
    screening = (
        browser_in_position(product, "central_team@TH")
        .get(f"/tasks/{product.task(key.split('/')[0], 'screen').id}")
        .text
    )
    assert "ส่งกลับแก้ไข" in texts_in(screening, "//*[@data-one-plan]/..")[0], "its plan is known by its key"
    product.act(key.split("/")[0], "screen", {"fix_by": dt.date(2026, 3, 4), "comment": "ยังขาด"}, "return")
    upload(product, key, "ร่างที่สาม.pdf")
    product.act(key, "correct", {"edition": 3, "substance_changed": True})
    assert due(product, key, "plan_meeting") == dt.date(2026, 3, 4), "its three working days would end later"


def test_what_prepares_the_meeting_is_not_due_after_its_date_in_the_calendar(product: Product) -> None:
    key = to_the_draft(product)
    with product.engine.unit_of_work(SYSTEM) as uow:
        last = end_of(dt.date(2026, 3, 4))
        uow.session.execute(update(CycleDue).where(CycleDue.step == "consultation").values(due=last, original_due=last))
    product.act(key, "draft", {"edition": 1})
    assert due(product, key, "plan_meeting") == dt.date(2026, 3, 4), "its three working days would end later"
    assert texts_in(browser_in_position(product, PLANNER).get(f"/plans/{key}").text, "//*[@data-calendar]") == []

    product.clock.advance(days=3)
    plan_meeting(product, key, 20)
    assert due(product, key, "sign_invitation") == dt.date(2026, 3, 9), "a date that has passed shortens nothing"
    (shown,) = texts_in(browser_in_position(product, PLANNER).get(f"/plans/{key}").text, "//*[@data-calendar]")
    assert shown.split() == ["ตามปฏิทิน", "4", "มี.ค.", "69"]


def test_a_stage_that_came_after_its_date_is_not_called_in_time(product: Product) -> None:
    key = f"{product.open_cycle(['TH-51'])}/TH-51"
    product.clock.advance(days=30)
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    product.act(key, "close_collection", {})

    page = browser_in_position(product, GOVERNOR).get(f"/plans/{key}?tab=dates").text
    assert texts_in(page, "//tr[th='รวบรวมข้อมูล']/td[4]") == ["พ้นกำหนดก่อนงานมาถึง"]
    assert texts_in(page, "//tr[th='วางแผนงาน']/td[4]")[0].startswith("เกินกำหนด")


def on(field: str, day: int) -> dict[str, str]:
    return {f"v:{field}:day": str(day), f"v:{field}:month": "3", f"v:{field}:year": "2569"}


def test_the_planner_prints_the_invitation_that_a_deputy_has_signed(product: Product) -> None:
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    plan_meeting(product, key, 10)
    product.clock.advance(days=1)  # she signs on the 3rd a letter of the 2nd
    deputy, planner = product.holder("deputy_governor@TH-51"), browser_in_position(product, PLANNER)
    away = {"v:substitute": deputy.actor.id, "v:reason": "ไปราชการ", "v:number": "12/2569"}
    browser_in_position(product, GOVERNOR).post("/away", away | on("start", 3) | on("end", 6))
    with product.engine.reading() as read:
        acting = {one.position: one for one in capacities_of(read.session, deputy.actor.id, read.now)}[GOVERNOR]
    hers, task = product.browser(deputy.actor.id, acting.capacity), product.task(key, "sign_invitation").id
    for_him = f"{deputy.name} รักษาราชการแทนผู้ว่าราชการจังหวัดลำพูน"
    assert for_him in planner.get(f"/plans/{key}").text, "it waits for her, not for who is away"
    hers.post(f"/tasks/{task}/claim")
    with product.engine.unit_of_work(Actor(deputy.actor.id, acting.capacity)) as uow, uow.reopenings.keeping(task):
        uow.tasks.complete(task, {"outcome": "return"}, outcome="return", comment="แก้สถานที่")
    assert hers.post(f"/withdraw/task/{task}", {"reason": "สถานที่ถูกต้องแล้ว"}).status_code == 303
    before = hers.get(f"/tasks/{task}").text
    assert texts_in(planner.get(f"/plans/{key}/invitation").text, "//*[@data-letter]") == [], "it is not signed yet"
    sent = {"v:outcome": "sign", "shown": mark_of(before), **TYPED, **on("document_date", 2)}
    assert hers.post(f"/tasks/{task}/complete", sent).status_code == 303

    notices = texts_in(
        browser_in_position(product, GOVERNOR).get("/notifications").text, "//a[contains(., 'แทนท่านแล้ว')]"
    )
    assert all(f"{for_him} ดำเนินการขั้นตอน “ลงนามหนังสือเชิญประชุม”" in one for one in notices)
    assert ["ถูกถอนแล้ว" in one for one in notices] == [False, True], "the signature stands, the return does not"
    tab = f"/plans/{key}?tab=consultations"
    (link,) = html.fromstring(planner.get(tab).text).xpath("//a[contains(., 'พิมพ์หนังสือเชิญ')]/@href")
    printed = planner.get(link).text

    for page in (before, hers.get(f"/tasks/{task}").text, printed):
        block = html.fromstring(page).xpath('//*[@class="letter-sheet"]/p[last()]/text()')
        assert " ".join(" ".join(block).split()) == (
            f"ขอแสดงความนับถือ ({deputy.name}) {IN_HIS_PLACE} "
            f"(รักษาราชการแทน {product.holder(GOVERNOR).name} ตามคำสั่งที่ 12/2569)"
        )
        (order,) = texts_in(page, "//*[@class='letter-sheet']/following-sibling::*[@data-order]")
        assert "ตามคำสั่งที่ 12/2569 บันทึกคำสั่งโดย" in order
    assert texts_in(printed, "//*[@class='letter-sheet']//dd")[:2] == ["ลพ 0017.2/1", "2 มีนาคม 2569"]
    minutes = html.fromstring(planner.get(f"/tasks/{product.task(key, 'hold_meeting').id}").text)
    (posted,) = minutes.xpath("//a[contains(., 'พิมพ์หนังสือเชิญ')]/@href")
    assert texts_in(planner.get(posted).text, "//*[@data-letter]") == texts_in(printed, "//*[@data-letter]")
    assert texts_in(printed, "//*[@data-letter]//li") == ["เทศบาล"]
    assert texts_in(planner.get(link.replace("round=1", "round=2")).text, "//*[@data-letter]") == []
    planner.post("/preferences/language", {"language": "en"})
    english = planner.get(link).text
    assert texts_in(english, "//h1") == ["Invitation letter"]
    assert texts_in(english, "//*[@data-letter]") == texts_in(printed, "//*[@data-letter]")
    hers.post("/preferences/language", {"language": "en"})
    signers = hers.get(f"/tasks/{task}").text
    assert texts_in(signers, "//*[@data-letter]/*[@lang='th']") == texts_in(printed, "//*[@data-letter]/*")
    assert texts_in(signers, "//h1[not(@lang)]") == ["Sign the invitation"]
    form = planner.get(f"/tasks/{product.task(key, 'hold_meeting').id}").text
    assert "Summary of the meeting" in " ".join(texts_in(form, "//form//label"))
    assert not minutes.xpath("//h1[@lang] | //label/span[@lang]"), "a Thai page needs no marks"
    outsider = browser_in_position(product, "central_team@TH")
    assert (outsider.get(link).status_code, link in outsider.get(tab).text) == (200, True)


def test_the_first_press_is_told_all_that_stands_before_a_signature(product: Product) -> None:
    key = to_the_signature(product)
    product.clock.advance(days=12)
    governor, task = browser_in_position(product, GOVERNOR), product.task(key, "sign_submission").id
    governor.post(f"/tasks/{task}/claim")
    sent = {"v:outcome": "sign", "shown": mark_of(governor.get(f"/tasks/{task}").text), **on("document_date", 14)}
    forms = {"role": "forms", "file": (io.BytesIO(A_PDF), "จ1.pdf")}
    browser_in_position(product, PLANNER).post(f"/plans/{key}/files", forms, content_type="multipart/form-data")

    back = governor.post(f"/tasks/{task}/complete", sent | {"v:outcome": "return"}).text
    first = governor.post(f"/tasks/{task}/complete", sent).text

    summary = "//*[contains(@class, 'error-summary')]//li"
    assert [line for line in texts_in(back, summary) if line.startswith("ยังขาด")] == [], "a return needs no files"
    missing, newer = texts_in(first, summary)
    assert (missing.startswith("ยังขาด: แบบ จ.1"), missing.count(", ")) == (True, 1), "it names both"
    assert newer.startswith("มีร่างที่ใหม่กว่าคือฉบับที่ 2")
    assert "มีเอกสารที่ฉบับนี้ยังขาด คือ แบบ จ.1 และแบบ จ.1-1" in newer
    asked = governor.post(f"/tasks/{task}/complete", sent | TYPED | {"shown": mark_of(first)}).text
    (day_off,) = texts_in(asked, "//*[@data-questions]//li")
    assert "(วันเสาร์)" in day_off
    (sure,) = html.fromstring(asked).xpath("//input[@name='sure']/@value")
    second = sent | TYPED | {"shown": mark_of(first), "sure": sure}
    assert "รายงานการประชุม" not in missing, "the recorded minutes count"
    assert governor.post(f"/tasks/{task}/complete", second).status_code == 303
    enclosed = "สิ่งที่ส่งมาด้วย ๑. เล่มแผน ฉบับที่ ๑ จำนวน ๑ ชุด ๒. รายงานการประชุมปรึกษาหารือ จำนวน ๑ ชุด"
    enclosed += " ๓. ใบแจ้งมติ ก.บ.จ. จำนวน ๑ ชุด\n"
    assert enclosed in letters_of_all(product.engine)["submission"], "not what it went without"


@pytest.mark.both_databases
def test_a_deputy_is_told_signs_by_an_order_without_date_and_the_governor_reads_it(product: Product) -> None:
    key = to_the_signature(product)
    deputy, governor = product.holder("deputy_governor@TH-51"), browser_in_position(product, GOVERNOR)
    task, his = product.task(key, "sign_submission").id, product.holder(GOVERNOR).name
    governor.post(f"/tasks/{task}/claim")
    governor.post(f"/tasks/{task}/draft", {"v:comment": "ยังไม่แน่ใจ", "draft_version": "0"})
    away = {"v:substitute": deputy.actor.id, "v:reason": "ไปราชการ", "v:number": "๑๒/๒๕๖๙"}
    with product.engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(
            update(PositionAppointment).filter_by(person_id=deputy.actor.id).values(title="รองผู้ว่าราชการจังหวัด")
        )
    found = governor.post("/away", {"v:substitute:find": "1"}).text
    assert ("รองผู้ว่าราชการจังหวัดลำพูน" in found, "รองผู้ว่าราชการจังหวัด · รอง" in found) == (True, False)
    assert "ต้องไม่อยู่ก่อน “วันแรก”" in governor.post("/away", away | on("start", 6) | on("end", 2)).text
    assert governor.post("/away", away | on("start", 2) | on("end", 6)).status_code == 303
    product.engine.run_due()
    instead = "รักษาราชการแทนผู้ว่าราชการจังหวัดลำพูน"
    entered = governor.get("/away").text
    assert f"{deputy.name} {instead}" in texts_in(entered, "//*[contains(@class, 'notice-done')]")[-1]
    assert "12/2569" in texts_in(entered, "//td[@data-head='ผู้รักษาราชการแทน']")[0]
    assert "ปฏิบัติหน้าที่แทน" not in texts_in(entered, "//main")[0]
    assert f"{deputy.name} {instead}" in texts_in(governor.get("/tasks").text, "//*[@data-absent]")[0]

    hers = product.browser(deputy.actor.id, deputy.actor.capacity)
    (link,) = html.fromstring(hers.get("/notifications").text).xpath(
        f"//a[contains(., 'ท่านได้รับมอบหมายให้{instead}')]/@href"
    )
    (form,) = html.fromstring(hers.get(hers.get(link).location).text).xpath("//*[@data-elsewhere]//form")
    switched = hers.post(form.action, {"next": link, "capacity": form.xpath("string(.//button/@value)")})
    assert (form.fields["next"], hers.get(switched.location).location) == (link, "/tasks")
    page, note = hers.get(f"/tasks/{task}").text, "//textarea[@name='v:comment']"
    (offered,) = texts_in(page, "//*[@data-others-draft]")
    assert (texts_in(page, note), his in offered, "ยังไม่แน่ใจ" in offered) == ([""], True, True)
    hers.post(f"/tasks/{task}/draft", {"v:document_number": "1", "draft_version": "0", "draft_base": ""})
    assert texts_in(hers.get(f"/tasks/{task}").text, note) == [""], "nor is it joined with what she types"
    taken = hers.post(f"/tasks/{task}/complete", {"draft_keep": "take"}, follow_redirects=True).text
    assert (texts_in(taken, note), texts_in(taken, "//*[@data-others-draft]")) == (["ยังไม่แน่ใจ"], [])
    handed = texts_in(page, "//ol[@class='timeline']/li")[-1]
    assert (f"จาก {his} ให้ {deputy.name}" in handed, "“ไปราชการ”" in handed) == (True, True)
    assert texts_in(page, "//*[@class='capacity']/strong") == [instead]
    assert texts_in(page, "//*[@class='capacity']/span")[0].endswith("ตามคำสั่งที่ 12/2569")
    sent = {"v:outcome": "sign", "shown": mark_of(page), **TYPED, **on("document_date", 2)}
    assert hers.post(f"/tasks/{task}/complete", sent).status_code == 303

    (told,) = texts_in(governor.get("/notifications").text, "//a[contains(., 'ลงนามแล้ว')]")
    assert f"{deputy.name} {instead} พิจารณา" in told
    assert "(ฉบับที่ 1) เป็นการดำเนินการแทนท่าน ส่งแผนแล้วตามหนังสือที่ ลพ 0017.2/1" in told
    (link,) = html.fromstring(governor.get("/notifications").text).xpath("//a[contains(., 'ลงนามแล้ว')]/@href")
    assert governor.get(link).location == f"/tasks/{task}"
    upload(product, key, "ร่างที่สอง.pdf")
    card, editions = governor.get(f"/plans/{key}?tab=documents").text, "//section[starts-with(@id, 'edition-')]/@id"
    assert html.fromstring(card).xpath(editions) == ["edition-1", "edition-2"]
    assert (
        html.fromstring(browser_in_position(product, PLANNER).get(f"/plans/{key}?tab=documents").text).xpath(editions)[
            0
        ]
        == "edition-2"
    )
    for number, said in ((1, " (ฉบับที่ 1).pdf"), (2, " (ร่างฉบับที่ 2).pdf")):
        saved = governor.get(html.fromstring(card).xpath(f"//*[@id='edition-{number}']//a[@download]/@href")[0])
        saved.close()
        assert saved.headers["Content-Disposition"].endswith(quote(said))
    (invited,) = product.engine.tasks(business_key=key, element_id="sign_invitation", state=TaskState.COMPLETED)
    later = texts_in(governor.get(f"/tasks/{invited.id}").text, "//*[@data-later]/..")
    assert [deputy.name in one for one in later] == [False, True], "the resolution, and her signature"
    assert texts_in(card, "//*[@data-signed-as]") == [f"{deputy.name} {IN_HIS_PLACE}"]
    holder = product.holder(GOVERNOR).name
    assert texts_in(card, "//*[@data-order]")[0].startswith(f"รักษาราชการแทน {holder} ตามคำสั่งที่ 12/2569 บันทึกคำสั่งโดย")
    (without,) = texts_in(card, "//*[@id='edition-1']//*[@data-sent-with-reason]")
    waived = without.removeprefix("ส่งโดยไม่มี: ").partition("“")[0].strip()
    assert [name[:7] for name in waived.split(", ")] == ["แบบ จ.1", "รายงานผ"], "one reason, and each file"
    assert f"“{LETTER['comment']}” {IN_HIS_PLACE}" in without
    history = governor.get(f"/plans/{key}?tab=history").text
    assert ("ตามคำสั่งที่ 12/2569" in history, waived in history) == (True, True)
    assert "12/2569 ลงวันที่" not in history
    product.clock.advance(minutes=5)
    (end,) = html.fromstring(governor.get("/away").text).xpath("//form/@action[contains(., '/end')]")
    governor.post(end, {})
    back = governor.get("/away").text
    (done,) = texts_in(back, "//*[@data-meanwhile][following::form[@id='go']]//li")
    assert done.endswith("ฉบับที่ 1 · หนังสือที่ ลพ 0017.2/1 · รักษาราชการแทน ตามคำสั่งที่ 12/2569")
    assert html.fromstring(back).xpath("//*[@data-meanwhile]//strong/a/@href") == [f"/tasks/{task}"]
    assert html.fromstring(governor.get("/tasks").text).xpath("//*[@data-absent]//@href[contains(., 'away')]") == [
        "/away#meanwhile"
    ]
    assert f"การ{instead} ของท่านสิ้นสุดตั้งแต่" in product.browser(deputy.actor.id).get("/notifications").text
    assert done.startswith("ลงนามส่งแผน")
    assert deputy.name in done


def test_the_planner_does_not_record_the_resolution_on_her_plan_while_the_secretary_is_away(product: Product) -> None:
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    plan_meeting(product, key, 10)
    product.act(key, "sign_invitation", {}, "sign")
    product.act(key, "hold_meeting", {"held_on": product.day(10), "attendance": [], "opinions": [], "summary": "สรุป"})
    task, secretary = product.task(key, "committee_resolution").id, browser_in_position(product, SECRETARY)
    planner = product.holder("province_strategy@TH-51").actor.id
    secretary.post(f"/tasks/{task}/claim")
    had_it = product.engine.task(task).assignee

    away = {"v:substitute": planner, "v:reason": "ลาพักผ่อน", "v:number": "13/2569"} | on("start", 2) | on("end", 6)
    assert secretary.post("/away", away).status_code == 303
    product.engine.work()

    assert (had_it is None, product.engine.task(task).assignee) == (False, None), "it goes back to the office"
    with product.engine.reading() as read:
        acting = {one.position: one for one in capacities_of(read.session, planner, read.now)}[SECRETARY]
    assert acting.kind is ActingKind.AWAY
    elsewhere = "//main//form[@class='notice'][input[@name='capacity']]"
    assert texts_in(product.browser(planner, PLANNER).get("/tasks").text, elsewhere) == [], "she may not sign it"
    hers = product.browser(planner, acting.capacity)
    page = hers.get(f"/tasks/{task}").text
    assert "ผู้จัดทำลงนามในงานของตนเองไม่ได้" in page
    assert f"ผู้มีสิทธิลงนามไม่อยู่ปฏิบัติงาน ({product.holder(SECRETARY).name})" in page
    assert f"/tasks/{task}/claim" not in page
    assert hers.post(f"/tasks/{task}/claim").status_code == 403
    with pytest.raises(OwnWork):
        product.engine.complete(task, {"outcome": "approve"}, Actor(planner, acting.capacity), outcome="approve")
    assert product.engine.claim(task, had_it or "").assignee == had_it
