"""Agencies' data attachments, the invitation signing page, and how both appear in a plan's history."""

from __future__ import annotations

import io
from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import select
from werkzeug.datastructures import MultiDict

from saanphaen.web.administration.backups.stores import referenced_upload_hashes
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.data_requests import agency_files
from saanphaen.workflows.plans.editions.files import unreferenced_hashes
from saanphaen.workflows.plans.models import FileRead, ReturnFile
from tests.support.core.task_forms import date_fields
from tests.support.imports.list_files import workbook
from tests.support.organization.demo_people import browser_in_position
from tests.support.pages.page_text import texts_in
from tests.support.participation.answers import answer_all
from tests.support.plans.plan_pages import A_PDF
from tests.support.plans.task_steps import (
    GOVERNOR,
    LAMPHUN,
    PLANNER,
    begin,
    filled,
    to_the_draft,
    to_the_minutes,
    upload,
)
from tests.support.product import Product
from tests.support.web import Browser

SCRIPT = {"HX-Request": "true"}
SAID = {"v:summary": "ผลผลิตลำไย", "v:source": "สำรวจปี 2568"}


@pytest.fixture
def product(database_url: str, tmp_path: Path) -> Iterator[Product]:
    product = Product(database_url, tmp_path / "files")
    yield product
    product.close()


def attach(browser: Browser, task: str, name: str, content: bytes = A_PDF) -> tuple[int, str]:
    sent = {"file": (io.BytesIO(content), name)}
    answer = browser.post(f"/plans/data/{task}/attach", sent, content_type="multipart/form-data", headers=SCRIPT)
    return answer.status_code, answer.text


@pytest.mark.both_databases
def test_an_agency_attaches_takes_out_and_sends_and_the_planner_opens(
    product: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(agency_files, "MAX_FILES", 2)
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    own, theirs, *_rest = (one for one in product.engine.tasks(business_key=key) if one.element_id == "return_data")
    agency, other, planner = (
        browser_in_position(product, one) for one in (own.candidate_groups[0], theirs.candidate_groups[0], PLANNER)
    )
    assert attach(planner, own.id, "ไม่ใช่งานของตน.pdf")[0] == 403
    other.post(f"/tasks/{theirs.id}/claim")

    answers = [attach(agency, own.id, name) for name in ("ผิด.pdf", "ลำไย.pdf", "ลำไย.pdf", "เกิน.pdf")]
    assert ["แนบไว้ก่อนแล้ว" in panel for _status, panel in answers] == [False, False, True, False]
    sent = [status for status, _panel in answers]
    assert sent == [200, 200, 200, 422]
    assert product.engine.task(own.id).assignee == product.holder(own.candidate_groups[0]).actor.id
    assert attach(other, theirs.id, "ปลอม.pdf", b"no document")[0] == 422
    page = html.fromstring(agency.get(f"/tasks/{own.id}").text)
    wrong, right = page.xpath('//input[@name="attached"]/@value')
    address = f"/plans/{key}/data/{right}"
    assert planner.get(address).status_code == 404, "it is not sent yet"
    other.post(f"/plans/data/{theirs.id}/detach", {"attached": right})
    agency.post(f"/plans/data/{own.id}/detach", {"attached": wrong})
    assert agency.post(f"/tasks/{own.id}/complete", SAID).status_code == 303

    assert agency.post(f"/plans/data/{own.id}/detach", {"attached": right}).status_code == 409
    closing = product.task(key, "close_collection").id
    for reader, place in (
        (planner, f"/plans/{key}?tab=data"),
        (planner, f"/tasks/{closing}"),
        (agency, f"/tasks/{own.id}"),
    ):
        assert texts_in(reader.get(place).text, f'//a[contains(@href, "{key}/data/")]') == ["ลำไย.pdf"]
    assert "ผลผลิตลำไย" in texts_in(agency.get(f"/tasks/{own.id}").text, "//dd")
    ended = planner.get(f"/tasks/{own.id}").text
    assert "ผลผลิตลำไย" in texts_in(ended, "//dd"), "who has waited for it reads how it ended"
    assert product.holder(own.candidate_groups[0]).name in texts_in(ended, "//div[@class='panel']/p")[0]
    assert [
        reader.get(f"/tasks/{own.id}").status_code for reader in (other, browser_in_position(product, GOVERNOR))
    ] == [404, 404]
    with planner.get(address) as answer:
        assert answer.data == A_PDF
    assert other.get(address).status_code == 404
    assert "ลำไย" not in other.get(f"/plans/{key}?tab=all").text
    assert "ผลผลิตลำไย" in agency.get(f"/plans/{key}?tab=data").text
    with product.engine.reading() as read:
        kept = read.session.scalars(select(ReturnFile.sha256)).one()
        assert read.session.scalars(select(FileRead.name)).all() == ["ลำไย.pdf"]
        assert unreferenced_hashes(read.session, [kept]) == set()
        assert kept in referenced_upload_hashes(read.session.connection())

    _status, panel = attach(other, theirs.id, "บัญชี.xlsx", workbook(("ชื่อโครงการ", "ปี 2571"), ("ฝาย", 500_000)))
    assert "เจ้าหน้าที่แผนนำเข้า" in texts_in(panel, "//*[@data-only-attached]")[0]
    other.post(f"/tasks/{theirs.id}/complete", SAID)
    (way,) = html.fromstring(planner.get(f"/plans/{key}?tab=data").text).xpath("//*[@data-into-plan]/@href")
    (listed,) = html.fromstring(planner.get(way).text).xpath("//*[@name='attached']/@value")
    shown = planner.get(planner.post(f"/plans/{key}/import", {"attached": listed}).location)
    assert texts_in(shown.text, "//*[@data-line]/h2") == ["ฝาย"]


def test_the_signer_sees_letter_and_invited_and_minutes_without_opinions_leave_no_task(product: Product) -> None:
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    invited = [{"sector": sector, "name": name} for sector, name in (("civil", "กลุ่มผู้ใช้น้ำ"), ("local", "เทศบาล"))]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited * 2}
    product.act(key, "plan_meeting", meeting | {"comment": "โปรดลงนามวันนี้"})

    page = browser_in_position(product, GOVERNOR).get(f"/tasks/{product.task(key, 'sign_invitation').id}").text
    (letter,) = texts_in(page, "//*[@data-letter]")
    for said in (
        "แผนพัฒนาจังหวัดลำพูน",
        "12 มีนาคม 2569 เวลา ...",
        "ณ หอประชุม",
        "ฉบับที่ 1",
        "ผู้ว่าราชการจังหวัดลำพูน",
    ):
        assert said in letter
    assert "โปรดลงนามวันนี้" in texts_in(page, "//*[@data-facts]/*[@data-signer-note]")[0]
    assert texts_in(page, "//*[@data-letter]//li") == ["เทศบาล", "กลุ่มผู้ใช้น้ำ"]
    assert ("ยังไม่ได้จัดประชุม" in page, "ผู้เข้าร่วม 0 ราย" in page) == (True, False)

    product.act(key, "sign_invitation", {}, "sign")
    product.clock.advance(days=10)
    planner, task = begin(product, key, "hold_meeting", PLANNER)
    form = planner.get(f"/tasks/{task}").text
    assert proposed(form) == "minutes"
    for pasted in ({"v:attendance:pasted": "เทศบาล\tมา\nนายจร มาเอง\tมา"}, {"v:opinions:pasted": "ความเห็น\nขอถนน"}, {}):
        form = planner.post(f"/tasks/{task}/complete", filled(form) | pasted).text
        assert (
            "“ผู้มาประชุมที่ไม่ได้รับเชิญ”: “นายจร มาเอง”" in texts_in(form, "//*[@data-filled or @data-pasted-before]//li")[0]
        )
    form = planner.post(f"/tasks/{task}/complete", filled(form) | {"v:attendance:pasted": "มา\nมา"}).text
    assert (form.count("นายจร"), filled(form)["v:uninvited:n0:name"]) == (1, "นายจร มาเอง")
    minutes = {name: value for name, value in filled(form).items() if not name.startswith("v:opinions")}
    minutes |= {"v:summary": "สรุป", "v:attendance:s1:status": "absent", "v:uninvited:row": ["n0", "n1", "n2"]}
    minutes |= {"v:uninvited:n1:name": "ชมรมผู้สูงอายุ", "v:uninvited:n1:sector": "civil"} | date_fields(
        "held_on", product.day()
    )
    assert planner.post(f"/tasks/{task}/complete", minutes).status_code == 303
    assert not {"hold_meeting", "answer", "amend_draft"} & set(product.open(key))
    done = planner.get(f"/tasks/{task}").text
    assert texts_in(done, '//section[starts-with(@aria-labelledby, "answers")]//td[3]') == ["มา", "ไม่มา"]
    printed = planner.get(f"/plans/{key}?tab=all").text
    assert texts_in(printed, "//li[contains(span, 'ไม่ได้รับเชิญ')]") == [
        "ชมรมผู้สูงอายุ ภาคประชาสังคม · มา · ไม่ได้รับเชิญ",
        "นายจร มาเอง ไม่ระบุภาคส่วน · มา · ไม่ได้รับเชิญ",
    ]
    assert texts_in(printed, "//tr[th='ไม่ระบุภาคส่วน']/td") == ["0", "1 (ไม่ได้รับเชิญ 1)"]

    for shown in (page, done, planner.get(f"/plans/{key}?tab=history").text):
        hashes = html.fromstring(shown).xpath('//*[@class="hash"]')
        assert {
            one.xpath("string(ancestor::details[1][not(@open) or @data-detail]/summary/text())") for one in hashes
        } <= {
            "หลักฐาน",
            "หลักฐานของทั้งฉบับ",
        }


def test_an_ended_task_opens_for_who_waited_and_answers_for_the_plans_unit(product: Product) -> None:
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    first, second, third, *_rest = product.engine.tasks(business_key=key, element_id="return_data")
    for task in (first, second):
        product.clock.advance(minutes=1)
        product.engine.complete(task.id, {"summary": "ลับเฉพาะจังหวัด"}, product.holder(task.candidate_groups[0]).actor)
    waited = browser_in_position(product, first.candidate_groups[0]).get(f"/tasks/{second.id}")
    assert (waited.status_code, "ลับเฉพาะจังหวัด" in waited.text) == (200, False)
    assert browser_in_position(product, second.candidate_groups[0]).get(f"/tasks/{first.id}").status_code == 404, (
        "it never waited"
    )

    product.act(key, "close_collection")
    (told,) = texts_in(browser_in_position(product, PLANNER).get(f"/tasks/{third.id}").text, "//*[@data-withdrawn]")
    assert all(said in told for said in ("2 มี", product.holder(PLANNER).name, "ปิดรับข้อมูล")), told


def test_who_asks_for_data_after_its_date_is_told_who_gives_another(product: Product) -> None:
    cycle = product.open_cycle([LAMPHUN])
    key = f"{cycle}/{LAMPHUN}"
    planner, task = begin(product, key, "work_plan", PLANNER)
    assert "data-passed-date" not in planner.get(f"/tasks/{task}").text
    product.clock.advance(days=200)
    planner = browser_in_position(product, PLANNER)

    page = html.fromstring(planner.get(f"/tasks/{task}").text)
    (address,) = page.xpath("//*[@data-passed-date]//input/@value")
    assert "(สศช.)" in page.xpath("string(//*[@data-passed-date])")
    form = html.fromstring(browser_in_position(product, "nesdc@TH").get(address).text).get_element_by_id("reissue")
    assert (form.fields["v:step"], form.fields["v:unit"]) == ("data_returns", LAMPHUN)

    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    closing = f"/tasks/{product.task(key, 'close_collection').id}"
    assert "data-passed-date" in planner.get(closing).text
    with product.engine.unit_of_work(product.holder("nesdc@TH").actor) as uow:
        commands.reschedule_due_date(
            uow, cycle, step="data_returns", due=product.day(7), reason="เริ่มช้า", order_ref="ว 9", unit=LAMPHUN
        )
    assert day_of(product.task(key, "return_data").due_at) == product.day(7)
    assert "data-passed-date" not in planner.get(closing).text


def test_time_contact_and_date_of_the_letter_are_told_alike_and_minutes_show_what_was_sent(product: Product) -> None:
    key = to_the_draft(product)  # on 2 March
    product.act(key, "draft", {"edition": 1})
    planner, task = begin(product, key, "plan_meeting", PLANNER)
    meeting = {"v:meeting_date:day": "6", "v:meeting_date:month": "3", "v:meeting_date:year": "2569"}
    meeting |= {
        "v:meeting_time:time": "๙.๓๐ น.",
        "v:place": "หอประชุม",
        "v:channel": "hybrid",
        "v:contact": "โทร. 0 5351",
    }

    def send(browser: Browser, task: str, typed: dict[str, str]) -> str:
        """Send a form, say that it is right, and return what was asked about it."""
        (form,) = html.fromstring(browser.get(f"/tasks/{task}").text).xpath('//form[starts-with(@id, "task-form-")]')
        sent = MultiDict([one for one in form.form_values() if one[0] not in {*typed, "csrf_token"}]).to_dict(
            flat=False
        )
        asked = browser.post(f"/tasks/{task}/complete", sent | typed).text
        sure = {name: html.fromstring(asked).xpath(f"//input[@name='{name}']/@value") for name in ("sure", "effects")}
        assert browser.post(f"/tasks/{task}/complete", sent | typed | sure).status_code == 303
        return " ".join(texts_in(asked, "//*[contains(@class, 'field-question')]"))

    upload(product, key, "ร่างใหม่.pdf")
    page = planner.get(f"/tasks/{task}").text
    assert texts_in(page, "//select[@name='v:edition']/option[@value='2']") == ["ฉบับที่ 2 · ร่าง"]
    assert "มีร่างที่ใหม่กว่าคือฉบับที่ 2" in " ".join(texts_in(page, "//*[@data-concerns]"))
    asked = send(planner, task, meeting)
    assert ("ยังไม่มีผู้รับเชิญจาก" in asked, "รับฟังความคิดเห็นต่อฉบับที่ 1 หรือไม่" in asked) == (True, True)
    product.clock.advance(days=2)
    governor, task = begin(product, key, "sign_invitation", GOVERNOR)
    (meeting,) = texts_in(governor.get(f"/tasks/{task}").text, "//*[@data-facts]/*[@data-meeting]")
    assert [said for said in ("6 มีนาคม 2569", "09:30", "หอประชุม") if said not in meeting] == []
    dated = {"v:document_date:day": "27", "v:document_date:month": "2", "v:document_date:year": "2569"}
    assert "27 กุมภาพันธ์ 2569 อยู่ก่อนวันที่นำไฟล์ของแผนฉบับนี้เข้าระบบ" in send(governor, task, dated | {"v:outcome": "sign"})

    planner, when = browser_in_position(product, PLANNER), "วันศุกร์ที่ 6 มีนาคม 2569 เวลา 09:30 น."
    (letter,) = texts_in(planner.get(f"/plans/{key}/invitation").text, "//*[@class='letter-sheet']")
    assert f'/plans/{key}?tab=documents#letters"' in planner.get(f"/plans/{key}/invitation").text
    assert letter.startswith("ศาลากลางจังหวัดลำพูน ลงวันที่ 27 กุมภาพันธ์ 2569")
    assert "ด้วยจังหวัดลำพูนได้จัดทำ" in letter
    assert "วันศุกร์ที่ 6 มีนาคม 2569 เวลา 09.30 น. ณ หอประชุม และผ่านสื่ออิเล็กทรอนิกส์" in letter
    assert letter.endswith("สำนักงานจังหวัดลำพูน โทร. 0 5351")
    giver, task = begin(product, key, "give_opinion", product.task(key, "give_opinion").candidate_groups[0])
    assert "เวลา 09:30 น. ณ หอประชุม · ติดต่อ โทร. 0 5351" in texts_in(giver.get(f"/tasks/{task}").text, "//main")[0]
    theirs = giver.get(f"/plans/{key}/invitation").text
    assert (texts_in(theirs, "//*[@class='letter-sheet']"), "invited-list" in theirs) == ([letter], False)
    minutes = f"/tasks/{product.task(key, 'hold_meeting').id}"
    assert texts_in(planner.get(minutes).text, "//*[@data-written]") == []
    product.act(
        key, "give_opinion", {"opinions": [{"on_what": "-", "text": "ขอฝาย"}, {"on_what": "ถนน", "text": "ขอไฟ"}]}
    )

    page = planner.get(minutes).text
    assert texts_in(page, "//*[@data-written-count]/strong") == ["ความเห็นที่ส่งผ่านระบบแล้ว (2)"]
    first, second = texts_in(page, "//*[@data-written]//li")
    assert (first.endswith("ขอฝาย"), "เรื่อง" in first, second.endswith("เรื่อง ถนน ขอไฟ")) == (True, False, True)
    product.clock.advance(days=2)
    product.act(key, "hold_meeting", {"held_on": product.day(0), "opinions": [], "summary": "สรุป"})
    for reader, place in ((PLANNER, f"/plans/{key}?tab=consultations"), ("auditor@TH", f"/audit/plans/{key}")):
        shown = browser_in_position(product, reader).get(place)
        (told,) = texts_in(shown.text, "//main")
        assert texts_in(shown.text, "//*[@data-dated]")[0].startswith("27 กุมภาพันธ์ 2569 (ระยะแจ้งล่วงหน้านับจาก")
        for said in (when, "แจ้งเชิญในระบบเมื่อ 4 มีนาคม 2569", "แจ้งล่วงหน้าเพียง 2 วัน จากที่กำหนด 3 วัน"):
            assert said in told
        assert "เรื่อง -" not in told


def proposed(page: str) -> str:
    return str(html.fromstring(page).xpath("string(//select[@id='upload-role']/option[@selected]/@value)"))


def test_who_has_not_sent_is_named_and_an_upload_proposes_what_its_step_is_about(product: Product) -> None:
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    product.act(key, "return_data", {"summary": "ข้อมูล"})
    planner, task = begin(product, key, "close_collection", PLANNER)

    def offices(state: str) -> list[str]:
        return sorted(texts_in(planner.get(f"/plans/{key}?tab=data").text, f"//tr[normalize-space(td)='{state}']/th"))

    def added(step: str, role: str) -> str:
        sent = {"role": role, "step": step, "beside": "1", "file": (io.BytesIO(A_PDF), f"{role}.pdf")}
        return planner.post(f"/plans/{key}/files", sent, headers=SCRIPT, content_type="multipart/form-data").text

    owing = offices("ยังไม่ส่ง")
    assert sorted(texts_in(planner.get(f"/tasks/{task}").text, "//*[@data-owing]//li")) == owing != []
    assert texts_in(planner.get(f"/plans/{key}").text, "//*[@data-replies]/span") == [f"ส่งแล้ว 1/{len(owing) + 1}"]
    product.act(key, "close_collection", {})
    assert (offices("ยังไม่ส่ง"), offices("ไม่ได้ส่ง")) == ([], owing)

    product.act(key, "analysis", {"summary": "วิเคราะห์"})
    pages = [
        planner.get(place).text for place in (f"/tasks/{product.task(key, 'survey').id}", f"/plans/{key}?tab=documents")
    ]
    assert [proposed(page) for page in (*pages, added("survey", "survey"))] == ["survey"] * 3
    product.act(key, "survey", {"respondents": 10, "summary": "สำรวจ"})
    assert proposed(planner.get(f"/tasks/{product.task(key, 'draft').id}").text) == "plan"
    assert [proposed(added("draft", role)) for role in ("plan", "forms")] == ["forms", "plan"]


@pytest.mark.both_databases
def test_a_drafter_whose_old_tab_knows_no_newer_draft_is_told_one_thing(product: Product) -> None:
    key = to_the_minutes(product)
    product.clock.advance(days=10)
    opinions = [{"sector": "citizen", "text": "ขอถนน"}]
    product.act(
        key, "hold_meeting", {"held_on": product.day(0), "summary": "สรุป", "attendance": [], "opinions": opinions}
    )
    answer_all(product.engine, key, ("accepted", "เพิ่มให้"))
    product.act(key, "answer")
    planner, task = begin(product, key, "amend_draft", PLANNER)
    old = filled(planner.get(f"/tasks/{task}").text) | {"v:edition": "1"}
    upload(product, key, "ร่างใหม่.pdf")

    refused = planner.post(f"/tasks/{task}/complete", old)

    (told,) = texts_in(refused.text, "//*[contains(@class, 'error-summary')]//li")
    assert told.startswith("มีการเพิ่มหรือแก้ไขร่างฉบับที่ 2 หลังจากท่านเปิดหน้านี้ แต่ท่านเลือกฉบับที่ 1")
    assert "ส่งกลับ" not in told


def test_history_names_every_office_and_folds_what_repeats(product: Product) -> None:
    with product.engine.unit_of_work() as uow:
        for number in range(4):
            add_office(uow.session, LAMPHUN, kind=UnitKind.AGENCY, name_th=f"สำนักงานสมมติที่ {number}")
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    asked = [one for one in product.engine.tasks(business_key=key) if one.element_id == "return_data"]
    for task in asked:
        if "-51-A" not in task.candidate_groups[0] or task.candidate_groups[0].endswith("AGRI"):  # somebody holds it
            product.engine.complete(task.id, {"summary": "ข้อมูล"}, product.holder(task.candidate_groups[0]).actor)
    planner = browser_in_position(product, PLANNER)

    beside = planner.get(f"/tasks/{product.task(key, 'close_collection').id}").text
    for page in (beside, planner.get(f"/plans/{key}?tab=history").text):
        assert texts_in(page, "//li[@data-repeats]/details[not(@open)]/summary") == [f"{asked[0].name} · 3 รายการ"]
        assert len({line.rpartition(" · ")[2] for line in texts_in(page, "//li[@data-repeats]//li")}) == 3
    waiting = texts_in(beside, '//ol[@class="timeline"]/li/details/ul/li')
    assert len(waiting) == len(asked)
    assert "สำนักงานสมมติที่ 3" in waiting
