"""Ending other people's open work shows who is affected, needs one confirmation and can be undone."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html
from sqlalchemy import select

from saanphaen.web.core.display.people_directory import OrganizationDirectory
from saanphaen.web.processes.tasks.completion.confirmation import certain_next_step_name
from saanphaen.workflows.plans.models import Consultation
from tests.support.engine.unchecked import deploy_unchecked
from tests.support.pages.edit_forms import OpenForm
from tests.support.participation.answers import single_form_consultation
from tests.support.plans.task_steps import (
    LAMPHUN,
    PLANNER,
    all_present,
    begin,
    effects_mark,
    filled,
    names_in,
    to_the_draft,
    to_the_minutes,
)
from tests.support.product import Product

DESK = "nesdc@TH"


@pytest.fixture
def product(database_url: str, tmp_path: Path) -> Iterator[Product]:
    product = Product(database_url, tmp_path / "files")
    yield product
    product.close()


def test_closing_a_collection_names_who_has_not_answered_and_is_taken_back(product: Product) -> None:
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    asked = product.open(key)
    planner, task = begin(product, key, "close_collection", PLANNER)

    answered = product.act(key, "return_data", {"summary": "ข้อมูล"})

    done = planner.post(f"/tasks/{task}/complete", {"v:comment": "ปิดก่อนกำหนด"}, follow_redirects=True)

    assert f"งานที่ยังไม่เสร็จ {len(asked) - 2} งาน" in html.fromstring(done.text).xpath("string(//*[@id='messages'])")
    assert product.open(key) == ["analysis"]
    assert "ปิดก่อนกำหนด" in planner.get(f"/plans/{key}?tab=history").text
    following = product.task(key, "analysis").id

    assert f"/tasks/{task}/withdraw" in planner.get(f"/tasks/{task}").text
    back = html.fromstring(planner.get(f"/tasks/{task}/withdraw").text)
    assert len(back.xpath("//*[@data-consequences]/li[contains(., ' · ')]")) == len(asked), "her own next task ends"
    assert planner.post(f"/withdraw/task/{task}", {"reason": "บันทึกผิด"}).status_code == 303
    assert answered.id not in {one.id for one in product.engine.tasks(business_key=key)}
    assert len(product.open(key)) == len(asked) - 1
    with product.engine.reading() as read:
        (name,) = OrganizationDirectory().names_of(read.session, [product.holder(PLANNER).actor.id]).values()
    assert f"{name} ถอนงาน “ปิดรับข้อมูล” ที่ส่งแล้ว" in planner.get(f"/tasks/{following}").text
    assert "ท่านอ่านได้ แต่กรอกไม่ได้" in planner.get(f"/tasks/{product.task(key, 'return_data').id}").text
    assert "data-of-others" not in planner.get(f"/tasks/{task}").text
    assert "ปิดก่อนกำหนด" in planner.get(f"/tasks/{task}").text, "what was typed is there again"


def test_ending_a_consultation_names_the_silent_and_its_minutes_go_with_it(product: Product) -> None:
    deploy_unchecked(product.engine, single_form_consultation())
    key = to_the_draft(product)
    draft = product.task(key, "draft")
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        uow.tasks.claim(draft.id)
        uow.tasks.complete(draft.id, {"edition": 1})
        assert certain_next_step_name(uow, draft) == "รับฟังความคิดเห็น", "the worker starts it"
    day = product.day(10)
    invited = product.engine.task(product.task(key, "plan_meeting").id).variables["suggested"]
    meeting = {"meeting_date": day, "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting)
    product.act(key, "sign_invitation", {}, "sign")
    product.clock.advance(days=10)
    planner, task = begin(product, key, "hold_meeting", PLANNER)
    product.act(key, "give_opinion", {"opinions": [{"text": "ขอฝาย"}]})
    before = product.open(key)
    said = all_present(planner.get(f"/tasks/{task}").text, product.day()) | {"v:summary": "สรุปการประชุม"}
    said |= {"v:opinions:row": ["n0", "n1", "n2"]}
    for row, text in enumerate(("ขอฝาย", "ขอถนน ๑๒ สาย", "ขอถนน 12 สาย")):
        said |= {f"v:opinions:n{row}:sector": "civil", f"v:opinions:n{row}:text": text}

    question = planner.post(f"/tasks/{task}/complete", said)
    twice = html.fromstring(question.text)
    online, digits = (one.text_content() for one in twice.xpath("//*[@data-questions]//li"))
    assert ("ส่งความเห็นเดียวกันนี้ผ่านระบบแล้ว" in online, "ซ้ำกับแถวที่ 2" in digits) == (True, True)
    said["sure"] = twice.xpath("//input[@name='sure']/@value")[0]
    assert before.count("give_opinion") == len(names_in(question.text)) > 0
    assert "ท่านถอนงานที่ส่งแล้วได้" in question.text
    planner.post(f"/tasks/{task}/complete", said | {"effects": effects_mark(question.text)})
    assert product.open(key) == ["answer"]
    assert "สรุปการประชุม" in planner.get(f"/plans/{key}?tab=consultations").text

    planner, old = begin(product, key, "answer", PLANNER)
    answers = {"v:answers:row": ["s0", "s1", "s2", "s3"], "v:answers:s1:reason": "ซ้ำ"}
    planner.post(
        f"/tasks/{old}/draft", answers | {"v:answers:s2:disposition": "partly", "v:answers:s2:reason": "งบน้อย"}
    )

    answering = html.fromstring(planner.get(f"/tasks/{old}").text)
    assert answering.xpath("//*[@data-correct-minutes]/a/@href") == [f"/tasks/{task}/withdraw"]
    back = html.fromstring(planner.get(f"/tasks/{task}/withdraw").text).xpath("string(//*[@data-consequences])")
    assert "แถวที่ไม่ได้แก้ไข" in back
    assert "มีข้อความที่พิมพ์ค้างไว้" in back
    planner.post(f"/withdraw/task/{task}", {"reason": "ชื่อผิด"})
    assert product.open(key) == before
    assert "ชื่อผิด" in planner.get(f"/plans/{key}?tab=all").text
    assert "สรุปการประชุม" not in planner.get(f"/plans/{key}?tab=consultations").text
    assert html.fromstring(planner.get(f"/tasks/{old}").text).xpath("//*[@data-kept]//dt/text()") == [
        "แถวที่ 2 · ภาคประชาสังคม · ขอฝาย: เหตุผล",
        "แถวที่ 3 · ภาคประชาสังคม · ขอถนน ๑๒ สาย: ผลการพิจารณา",
        "แถวที่ 3 · ภาคประชาสังคม · ขอถนน ๑๒ สาย: เหตุผล",
    ]

    said = filled(planner.get(f"/tasks/{task}").text) | {"v:opinions:row": ["n1"]}
    assert planner.post(f"/tasks/{task}/complete", said).status_code == 303
    planner, new = begin(product, key, "answer", PLANNER)
    page = planner.get(f"/tasks/{new}").text
    given = {name: text.strip() for name, text in filled(page).items() if name.startswith("v:answers:s")}
    assert given == {"v:answers:s0:reason": "", "v:answers:s1:disposition": "partly", "v:answers:s1:reason": "งบน้อย"}
    assert html.fromstring(page).xpath("//*[@data-earlier]//a/@href") == [f"/tasks/{old}"]
    assert html.fromstring(page).xpath("//div[@data-earlier]/ul/li/text()") == ["ภาคประชาสังคม · ขอฝาย"]
    step, history = product.engine.task(task).name, html.fromstring(planner.get(f"/plans/{key}?tab=history").text)
    lines = [" ".join(one.text_content().split()) for one in history.xpath("//ol/li[time]")]
    second, undone, first = (line for line in lines if step in line)
    assert (second.startswith(step), first) == (True, second)
    assert undone.startswith(f"ถอนงาน: {step} “ชื่อผิด”")
    assert product.holder(PLANNER).name in undone

    product.act(
        key,
        "answer",
        {
            "answers": [
                {"id": one["id"], "disposition": "accepted"} for one in product.engine.task(new).variables["unanswered"]
            ]
        },
    )
    planner, amending = begin(product, key, "amend_draft", PLANNER)
    amended, form = product.engine.task(amending), html.fromstring(planner.get(f"/tasks/{amending}").text)
    (warning,) = form.xpath("//*[@data-concerns]//*[@data-unamended]")
    assert "2 ข้อ" in warning.text_content()
    assert "ปรับแผนในระบบ" in warning.text_content()
    assert not form.xpath("//*[@data-correct-minutes]"), "the answers have come of them"
    with product.engine.unit_of_work(product.holder(PLANNER).actor) as uow:
        uow.tasks.complete(amending, {"edition": 1, "note": "คงเดิม"})
        assert certain_next_step_name(uow, amended) == "บันทึกมติ ก.บ.จ.", "it lies in the run of the plan"
    product.engine.run_due()
    seat = product.task(key, "committee_resolution").candidate_groups[0]
    secretary, resolving = begin(product, key, "committee_resolution", seat)
    before_them = html.fromstring(secretary.get(f"/tasks/{resolving}").text)
    assert [one.text_content() for one in before_them.xpath("//*[@data-unamended]")] == [
        "มีความเห็นที่รับหรือรับบางส่วน 2 ข้อ แต่ร่างแผนในฉบับนี้เหมือนกับที่ใช้รับฟังความคิดเห็น ยังไม่ได้แก้ไข"
    ]
    assert "อ่านความเห็นและคำชี้แจง" in before_them.text_content()


def test_closing_an_empty_batch_asks_first_and_names_the_plans_that_are_not_there(product: Product) -> None:
    cycle = product.open_cycle([LAMPHUN, "TH-52"])
    desk, task = begin(product, cycle, "close_intake", DESK)
    left = desk.post(f"/tasks/{task}/complete", {"v:outcome": "close", "effects_leave": "1"})
    assert not html.fromstring(left.text).xpath('//section[@class="preview"]')
    assert product.task(cycle, "close_intake").id == task

    asked = desk.post(f"/tasks/{task}/complete", {"v:outcome": "close"})
    assert product.task(cycle, "close_intake").id == task
    done = desk.post(f"/tasks/{task}/complete", filled(asked.text), follow_redirects=True)
    told = html.fromstring(done.text).xpath("string(//*[@id='messages'][.//@data-undo])")
    assert ("ลำพูน" in told, "ลำปาง" in told) == (True, True)
    assert "เพราะยังไม่ส่งแผน หน่วยงานต้องส่งภายใน 11 พ.ค. 69" in told


@pytest.mark.both_databases
def test_closing_an_office_names_its_people_and_the_work_that_stays_without_them(product: Product) -> None:
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    office = product.task(key, "return_data").candidate_groups[0]
    unit, head = office.partition("@")[2], f"province_office_head@{LAMPHUN}"
    browser = product.browser(product.holder(head).actor.id, head)

    closing = OpenForm(browser, f"/offices/{unit}", act="close").filled({"v:reason": "ยุบรวม"})
    asked = browser.post(f"/offices/{unit}", closing)

    told = names_in(asked.text)
    assert [line for line in told if "พ้นจากตำแหน่ง" in line]
    assert [line for line in told if "ไม่มีผู้รับผิดชอบ" in line]
    assert product.holder(office), "the office is open"
    assert browser.confirm(f"/offices/{unit}", closing).status_code == 303
    assert OpenForm(browser, f"/offices/{unit}", "v:reason").send({"v:reason": "เปิดอีกครั้ง"}).status_code == 303


@pytest.mark.both_databases
def test_the_day_of_a_meeting_has_come_and_another_than_the_invited_is_asked_about(product: Product) -> None:
    key = to_the_minutes(product)
    planner, task = begin(product, key, "hold_meeting", PLANNER)

    def held(days: int, sure: str = "") -> str:
        day = product.day(days)
        when = {"v:held_on:day": day.day, "v:held_on:month": day.month, "v:held_on:year": day.year + 543}
        said = {name: str(value) for name, value in when.items()} | {"v:summary": "สรุป", "sure": sure}
        return planner.post(f"/tasks/{task}/complete", filled(planner.get(f"/tasks/{task}").text) | said).text

    assert "วันที่นี้ยังมาไม่ถึง" in held(10)
    asked = held(0)
    assert "แจ้งล่วงหน้าไม่ครบ" in asked
    assert product.open(key) == ["hold_meeting"]
    held(0, html.fromstring(asked).xpath('string(//input[@name="sure"]/@value)'))
    assert "hold_meeting" not in product.open(key)


def test_a_consultation_that_was_ended_without_opinions_is_taken_back(product: Product) -> None:
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    with product.engine.reading() as read:
        invited = read.tasks.get(product.task(key, "plan_meeting").id).variables["suggested"]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting)
    product.act(key, "sign_invitation", {}, "sign")
    product.clock.advance(days=11)  # the comment period has ended
    before = product.open(key)
    planner, task = begin(product, key, "hold_meeting", PLANNER)
    minutes = all_present(planner.get(f"/tasks/{task}").text, product.day()) | {"v:summary": "ไม่มีความเห็น"}

    def end() -> None:
        asked = planner.post(f"/tasks/{task}/complete", minutes).text
        assert planner.post(f"/tasks/{task}/complete", filled(asked)).status_code == 303
        assert product.open(key) == ["committee_resolution"]

    end()
    assert "/withdraw" in planner.get(f"/tasks/{task}").text
    following = product.task(key, "committee_resolution")
    seat = following.candidate_groups[0]
    assert planner.post(f"/withdraw/task/{task}", {"reason": "ปิดเร็วไป"}).status_code == 303
    secretary = product.browser(product.holder(seat).actor.id, seat)
    told = html.fromstring(secretary.get(f"/tasks/{following.id}").text).xpath("normalize-space(//*[@data-withdrawn])")
    step = product.engine.task(task).name
    assert told.endswith(f" {product.holder(PLANNER).name} ถอนงาน “{step}” ที่ส่งแล้ว เหตุผล: “ปิดเร็วไป”")
    assert (
        html.fromstring(planner.get(f"/tasks/{following.id}").text).xpath("normalize-space(//*[@data-withdrawn])")
        == told
    )

    assert "give_opinion" in before
    assert product.open(key) == before
    with product.engine.reading() as read:
        assert read.session.execute(select(Consultation.held_on, Consultation.closed_at)).one() == (None, None)
    minutes = filled(planner.get(f"/tasks/{task}").text)
    assert minutes["v:summary"] == "ไม่มีความเห็น"
    end()
    assert planner.get(f"/plans/{key}").status_code == 200
    resolving = secretary.get(f"/tasks/{product.task(key, 'committee_resolution').id}").text
    assert [one in resolving for one in ("ไม่มีความเห็น", "อ่านความเห็นและคำชี้แจง", "data-unamended")] == [True, False, False]
