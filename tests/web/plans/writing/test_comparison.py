"""The comparison of an amended plan, as shown to writers, to the committee and on the command line."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from sqlalchemy import select, update

from saanphaen.web.core.composition import EXTENSION
from saanphaen.web.plans.checks.comparison import money_differences
from saanphaen.workflows.organization.bodies import DecisionBody
from saanphaen.workflows.plans.content import commands, queries
from saanphaen.workflows.plans.content.history.point_in_time import content_file_at
from saanphaen.workflows.plans.content.new_plan import copying
from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, ProjectSet, Target
from saanphaen.workflows.plans.content.objects.values import Money
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import Cycle, Edition, FileRead
from saanphaen.workflows.plans.review.decisions import DecisionTarget, add_remark
from tests.support.command import Command
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG, send, taken
from tests.support.plans.working_copy import TEXT, alter, consulted_and_returned, invite, page_of, write
from tests.support.plans.writing import DESK, add_content_object, chapter, content_of
from tests.support.product import Product

SENTENCES = "//*[@data-sentences]/li"
EDITS = "//del | //ins"


def test_what_has_changed_is_told_to_writers_deciders_and_programs(drafting: Product, tmp_path: Path) -> None:
    planner = drafting.browser(PLANNER)
    assert planner.get(f"{LAMPANG}/compare").location == DESK, "nothing is written"
    send(planner)
    dust, water = (
        add_content_object(drafting, chapter("ฝุ่น", "คงเดิม", TEXT.format(8))),
        add_content_object(drafting, chapter("น้ำ")),
    )
    add_content_object(drafting, Target(name="เมืองน่าอยู่"))
    issue, group = (
        add_content_object(drafting, Issue(name="อากาศ")),
        add_content_object(drafting, ProjectSet(name="ชุดน้ำ")),
    )
    weir, pond, road = (write(drafting, name) for name in ("สร้างฝาย", "ขุดสระ", "ทำถนน"))
    consulted_and_returned(drafting)

    alter(drafting, dust, blocks=chapter("", "คงเดิม", TEXT.format("<b>12")).blocks)
    planner, task = taken(drafting, PLAN, "amend")
    below = f"//*[.//@name='v:substance_changed']/following-sibling::*[1][@id='substance-{task}']"
    assert fetch_texts(planner, f"/tasks/{task}", f"{below}/*/@data-substance | {below}//li")[:2] == [
        "same",
        "เป้าหมายการพัฒนา, ประเด็นการพัฒนา และชุดโครงการไม่เปลี่ยนในสาระ",
    ]
    (newest,) = fetch_texts(planner, DESK, "//a[contains(@href, '/compare')]/@href")
    page = planner.get(newest).location
    assert (page, fetch_texts(planner, page, "//*[@data-since-seen]")) == (page_of(drafting, 2), [])
    assert "ยังไม่เคยเปิดดู" in planner.get(f"{page}?since=seen").text

    with drafting.engine.reading() as read:
        stood, moment = queries.edition_content(read, PLAN).file, read.now
    drafting.clock.advance(minutes=5)
    (work,) = content_of(drafting).parts(weir, Activity)
    alter(drafting, work.uid, money=(Money(year=2028, satang=100_000_000), Money(year=2029, satang=500_000_000)))
    alter(drafting, issue, name="อากาศสะอาด")
    with drafting.engine.unit_of_work() as uow:
        commands.remove(uow, PLAN, pond, revision=1, with_parts=True)
        commands.move(uow, PLAN, road, parent=group)
    add_content_object(drafting, chapter("ป่า", "ใหม่"), water)
    with drafting.engine.reading() as read:
        assert content_file_at(read.session, get_document(read.session, PLAN), moment) == stood
    told = [
        "งบประมาณรวมเพิ่มขึ้น 1 ล้านบาท เป็น 8.5 ล้านบาท",
        "แก้ไขประเด็นการพัฒนา “อากาศสะอาด”",
        "ตัดโครงการ “ขุดสระ” ออก ย้ายโครงการ “ทำถนน” แก้ไขโครงการ “สร้างฝาย”",
        "เพิ่มบท “ป่า” แก้ไขบท “ฝุ่น”",
        "ปรับงบประมาณ “สร้างฝาย” จาก 2.5 ล้านบาท เป็น 6 ล้านบาท",
        "เป้าหมายการพัฒนาไม่เปลี่ยน",
    ]
    (seen,) = fetch_texts(planner, page, "//*[@data-since-seen]/@href")
    for _again in range(2):
        assert fetch_texts(planner, seen, SENTENCES) == [*told[:3], "เพิ่มบท “ป่า”", *told[4:]], (
            "a draft that was never sealed"
        )
    assert fetch_texts(planner, page, SENTENCES) == told
    assert fetch_texts(planner, page, "//@data-change") == [
        "added",
        "removed",
        "moved",
        "changed",
        "changed",
        "changed",
    ]
    assert "ย้ายจาก “ระดับบนสุดของแผน” ไป “ชุดน้ำ”" in fetch_texts(planner, page, "//*[@id='moved']//li")[0]
    assert fetch_texts(planner, page, "//*[@id='by_project']//tr[td[2]] | //*[@id='by_year']//tbody/tr") == [
        "สร้างฝาย 2,500,000 6,000,000 +3,500,000",
        "ขุดสระ 2,500,000 – -2,500,000",
        "อีก 1 โครงการ 2,500,000 2,500,000 0",
        "รวม (บาท) 7,500,000 8,500,000 +1,000,000",
        "พ.ศ. 2571 7,500,000 3,500,000 -4,000,000",
        "พ.ศ. 2572 – 5,000,000 +5,000,000",
    ]
    (text,) = fetch_texts(planner, page, f"//a[contains(@href, 'about={dust}')]/@href")
    assert fetch_texts(planner, text, EDITS) == ["8", "<b>12"]
    assert "<html" not in planner.get(text, headers={"HX-Request": "true"}).text
    assert {"<b>12", "สะอาด", "ขุดสระ", "ใหม่"} <= set(fetch_texts(planner, f"{page}?whole=1", EDITS))
    assert planner.get(f"{page}?edition=1&since=2").location == f"{page}?since=1", "the earlier is on the left"
    for asked in ("since=7", "since=file-1", "since=file-999", "since=seen-999", "since=-1", "since=๑", "about=%00"):
        assert "ไม่พบ" in fetch_texts(planner, f"{page}?{asked}", "//main")[0], asked

    reasons = fetch_texts(
        planner, f"/tasks/{task}/required-files?v:edition=2", "//*[@hx-swap-oob]/*[@data-substance='changed']//li"
    )
    assert reasons == [
        told[1],
        (
            "งบประมาณรายโครงการเพิ่มขึ้นรวม 3.5 ล้านบาท และลดลงรวม 2.5 ล้านบาท"
            " ยอดที่มากกว่าเทียบกับงบประมาณรวมเดิม 7.5 ล้านบาท คิดเป็นร้อยละ 46.67 เกินเกณฑ์ร้อยละ 10"
        ),
        "เพิ่มหรือตัดโครงการ 1 โครงการ คิดเป็นร้อยละ 33.33 เกินเกณฑ์ร้อยละ 10",
    ]
    auditor = drafting.browser(drafting.holder("auditor@TH").actor.id)
    with drafting.engine.reading() as read:
        look = read.session.scalar(select(FileRead.id).order_by(FileRead.id))
    first = page_of(drafting, 1)
    assert [auditor.get(one).status_code for one in (page, newest)] == [404, 403]
    for asked in ("since=2", "edition=2", f"since=file-{page.split('/')[-3]}", f"since=seen-{look}"):
        assert fetch_texts(auditor, f"{first}?{asked}", SENTENCES) == [], "a working copy is its unit's own"
    assert "อ่านในการเปรียบเทียบ" in auditor.get(f"{LAMPANG}/files/readers").text

    drafting.act(PLAN, "amend", {"edition": 2, "substance_changed": False})
    secretary, task = taken(drafting, PLAN, "committee_resolution")
    assert fetch_texts(secretary, f"/tasks/{task}", f"{SENTENCES} | //*[@data-substance]//li") in (
        told + reasons,
        reasons + told,
    )
    assert fetch_texts(secretary, f"/tasks/{task}", "//*[@data-compare]/@href") == [f"{page}?since=1"]
    assert fetch_texts(auditor, f"{page}?since=seen", SENTENCES) == told, "they have read the first"
    drafting.clock.advance(minutes=61)
    assert fetch_texts(auditor, f"{page}?since=seen", "//*[@data-sentences]") == ["เนื้อหาไม่เปลี่ยนแปลง"]

    command = Command(drafting.app.extensions[EXTENSION].settings.database_url, tmp_path)
    said = json.loads(command("content", "diff", f"{PLAN}@1", PLAN, "--json", "--language", "th").stdout)
    assert (said["sentences"], said["substance"], said["new"]["edition"]) == (
        told,
        {"changed": True, "reasons": reasons},
        2,
    )
    assert said["changes"][0]["satang"] == {"old": 250_000_000, "new": 600_000_000, "difference": 350_000_000}
    assert "ข้าวโพด [-8-]{+<b>12+} จุด" in command("content", "diff", f"{PLAN}@1", f"{PLAN}@2").output
    assert [command("content", "diff", one, PLAN).exit_code for one in (f"{PLAN}@9", f"{PLAN}@x", "none")] == [1, 2, 1]
    _a_year_later(drafting, dust, weir)


def test_a_committee_that_has_seen_no_edition_compares_with_that_of_the_consultation(
    drafting: Product, monkeypatch: pytest.MonkeyPatch
) -> None:
    send(drafting.browser(PLANNER))
    weir = write(drafting, "สร้างฝาย")
    invite(drafting, PLAN)
    drafting.act(PLAN, "sign_invitation", {}, "sign")
    (work,) = content_of(drafting).parts(weir, Activity)
    alter(drafting, work.uid, money=(Money(year=2029, satang=250_000_000),))
    drafting.act(PLAN, "hold_meeting", {"held_on": drafting.day(), "opinions": [], "summary": "สรุป"})
    planner, task = taken(drafting, PLAN, "amend_draft")
    lacks = planner.get(f"/tasks/{task}/required-files?v:edition=2").text
    assert "รายงานผลการสำรวจ ซึ่งต้องมีเมื่อลงนามส่งแผน" in lacks
    assert "รายงานการประชุม" not in lacks, "the recorded minutes count"
    assert "ไม่บังคับให้แก้ไข" in lacks
    drafting.act(PLAN, "amend_draft", {"edition": 2, "note": "เลื่อนปี"})

    secretary, task = taken(drafting, PLAN, "committee_resolution")

    *told, line = fetch_texts(secretary, f"/tasks/{task}", f"{SENTENCES} | //*[@data-change]")
    assert "แก้ไขโครงการ “สร้างฝาย”" in told
    assert "ย้ายงบประมาณระหว่างปี ยอดรวมคงเดิม 2,500,000 บาท" in line
    assert fetch_texts(secretary, f"/tasks/{task}", "//@data-substance") == []
    page, pair = page_of(drafting, 2), "เทียบกับฉบับที่ 1 (ฉบับที่ใช้รับฟังความคิดเห็น)"
    assert pair in secretary.get(f"/tasks/{task}").text
    assert fetch_texts(secretary, f"{page}?whole=1", "//*[@data-pair]") == [f"ฉบับที่ 2 {pair}"]
    rows = "//*[@id='by_project']//tbody/tr"
    assert fetch_texts(secretary, page, rows) == ["สร้างฝาย ย้ายงบประมาณระหว่างปี 2,500,000 2,500,000 0"]
    monkeypatch.setattr(money_differences, "_MAX_PROJECTS", 1)
    write(drafting, "ขุดสระ")
    others = fetch_texts(planner, f"{page_of(drafting, 3)}?since=1", rows)[-1]
    assert others == "อีก 1 โครงการ ในจำนวนนี้งบประมาณเปลี่ยน 1 โครงการ 2,500,000 2,500,000 0"


def test_substance_that_is_amended_after_the_meeting_is_told_to_all_who_pass_it_on(drafting: Product) -> None:
    send(drafting.browser(PLANNER))
    weir = write(drafting, "สร้างฝาย")
    invite(drafting, PLAN)
    drafting.act(PLAN, "sign_invitation", {}, "sign")
    (work,) = content_of(drafting).parts(weir, Activity)
    alter(drafting, work.uid, money=(Money(year=2028, satang=345_000_000),))
    drafting.act(PLAN, "hold_meeting", {"held_on": drafting.day(), "opinions": [], "summary": "สรุป"})
    changed, page = "//*[@data-substance='changed']", page_of(drafting, 2)
    summary = page.replace("compare", "summary")

    planner, task = taken(drafting, PLAN, "amend_draft")
    (told,) = fetch_texts(planner, f"/tasks/{task}/required-files?v:edition=2", changed)
    assert "ร้อยละ 38 เกินเกณฑ์" in told
    assert "ขั้นตอนนี้ส่งแผนต่อโดยไม่รับฟังความคิดเห็นซ้ำ" in told
    drafting.act(PLAN, "amend_draft", {"edition": 2, "note": "ปรับเล็กน้อย"})

    met = {"meeting_no": "2/2569", "meeting_date": drafting.day()}
    for step, said, outcome in (
        ("committee_resolution", met, "approve"),
        ("sign_submission", {"comment": "รับฟังใหม่"}, "return"),
    ):
        decider, task = taken(drafting, PLAN, step)
        for address in (f"/tasks/{task}", summary):
            (told,) = fetch_texts(decider, address, changed)
            assert "ร้อยละ 38 เกินเกณฑ์" in told, address
            assert "โปรดส่งกลับแก้ไข" in told, address
        (concern,) = fetch_texts(decider, f"/tasks/{task}", "//*[@data-concerns]//*[@data-substance-note]")
        assert concern.startswith("ระบบเสนอว่า สาระสำคัญเปลี่ยน")
        drafting.act(PLAN, step, said, outcome)
    assert "ร้อยละ 38 เกินเกณฑ์" in planner.get(page, headers={"HX-Request": "true"}).text, "as an agenda unfolds it"

    planner, task = taken(drafting, PLAN, "amend")
    (told,) = fetch_texts(planner, f"/tasks/{task}/required-files?v:edition=2", changed)
    assert "ท่านเป็นผู้ตัดสินใจ" in told


def _a_year_later(product: Product, remarked: str, dropped: str) -> None:
    """The next plan stands beside last year's where it is decided on, and the register keeps the proof."""
    with product.engine.unit_of_work() as uow:
        uow.session.execute(update(Edition).where(Edition.number == 2).values(state="decided"))
        plan = get_document(uow.session, PLAN)
        about = DecisionTarget(
            cycle=uow.session.get_one(Cycle, plan.cycle_id), body=DecisionBody.CENTRAL_TEAM, document=plan
        )
        remark = add_remark(uow.session, about, "เพิ่มจุดรับซื้อ", decision=None, now=uow.now)
        remark.about, remark.raised_on, remark.state, remark.closed_at = remarked, 1, "closed", uow.now
        remark.closed_in, remark.closed_document_id, plan.state = 2, plan.id, "announced"
    key = f"{product.open_cycle(['TH-52'], fiscal_year=2576)}/TH-52"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    product.act(key, "close_collection", {"comment": "ปิดรับ"})
    product.act(key, "analysis", {"summary": "วิเคราะห์"})
    product.act(key, "survey", {"respondents": 10, "summary": "สำรวจ"})
    with product.engine.unit_of_work() as uow:
        copying.carry_over(uow, key)
        commands.remove(uow, key, dropped, revision=1, with_parts=True)
    invite(product, key)
    governor, task = taken(product, key, "sign_invitation")

    whole, *told = fetch_texts(governor, f"/tasks/{task}", "//*[@data-last-year]/a/@href | //*[@data-last-year]//li")

    assert told[:2] == ["งบประมาณรวมลดลง 6 ล้านบาท เหลือ 2.5 ล้านบาท", "ตัดโครงการ “สร้างฝาย” ออก"]
    assert told[1] in governor.get(whole, headers={"HX-Request": "true"}).text, "as an agenda unfolds it"
    (proof,) = fetch_texts(governor, f"/plans/{key}?tab=remarks", "//*[@data-on-demand]/@href")
    assert fetch_texts(governor, proof, EDITS) == ["8", "<b>12"]
