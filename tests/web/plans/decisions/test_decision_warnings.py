"""Decision pages warn of omitted or duplicated amounts and of skipped signatures."""

from __future__ import annotations

from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import CYCLE
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG, send, taken
from tests.support.plans.working_copy import FINDINGS, WRITER, key_of, to_signature, write
from tests.support.processes.skipped_steps import BASIS, skip_step
from tests.support.product import Product
from workflows.plans.content import commands
from workflows.plans.content.objects.kinds import Project

LEFT_OUT = "ไม่รวมจำนวนเงินที่ตัวเลข หน่วยนับ หรือปีไม่ชัดเจน {} รายการ"
NOTES = "//*[@data-amounts-left-out]"


def unreadable(product: Product, name: str) -> str:
    with product.engine.unit_of_work(product.holder(WRITER).actor) as uow:
        return commands.add(uow, PLAN, Project(name=name).with_typed_text("money.2028", "ประมาณสี่สิบล้าน")).item.uid


def test_amounts_left_out_doubles_and_a_skipped_signature_are_told_where_they_count(drafting: Product) -> None:
    send(planner := drafting.browser(PLANNER))
    write(drafting)
    write(drafting, "โครงการสร้างฝาย")
    pond, one = unreadable(drafting, "ขุดสระ"), LEFT_OUT.format(1)
    for code in ("unreadable", "no_place", "no_office"):
        planner.post(FINDINGS, {"finding": key_of(planner, code), "reason": "รอราคากลาง"})
    planner.post(FINDINGS, {"finding": key_of(planner, "duplicate"), "likeness": "same"})
    own = {
        "projects": 2,
        "projects?q=ฝาย": 0,
        f"projects/{pond}": 1,
        f"projects/{pond}/remove": 1,
        "content?list=section": 1,
    }
    assert {page: fetch_texts(planner, f"{LAMPANG}/{page}", NOTES).count(one) for page in own} == own
    to_signature(drafting)
    governor, task = taken(drafting, PLAN, "sign_submission")
    (summary,) = fetch_texts(governor, f"/tasks/{task}", "//*[@data-summary]/@href")
    for page in (f"/tasks/{task}", summary, summary.removesuffix("/summary"), "/projects"):
        assert fetch_texts(governor, page, f"{NOTES}/..")[0] == f"3 โครงการ รวม 5,000,000 บาท {one}"
    assert fetch_texts(governor, summary, "//tfoot/tr") == ["รวม (บาท) 5,000,000", one]
    assert fetch_texts(governor, summary, "//*[@id='open']//th") == [
        "โครงการที่อาจซ้ำกัน ทำให้นับงบประมาณซ้ำ",
        "โครงการที่ไม่มีงบประมาณในปีใดเลย",
        "แผนนี้มีโครงการแล้ว แต่ยังไม่มีเป้าหมายการพัฒนาและประเด็นการพัฒนา",
    ]
    assert len(fetch_texts(governor, f"/tasks/{task}", "//*[@data-detail='remarks']//*[@data-set-aside]/li")) == 3
    sought = {"/projects": 2, "/projects?q=ฝาย": 0, "/projects/map": 2}
    assert {page: fetch_texts(governor, page, NOTES).count(one) for page in sought} == sought
    pair = ["โครงการ: โครงการสร้างฝาย · “สร้างฝาย”"]
    assert [fetch_texts(governor, page, "//*[@data-twice]//li") for page in (f"/tasks/{task}", summary)] == [pair] * 2
    skip_step(drafting, drafting.task(PLAN, "sign_submission").instance_id, "sign_submission", basis=BASIS)
    screener, task = taken(drafting, CYCLE, "screen")
    (summary,) = fetch_texts(screener, f"/tasks/{task}", "//*[@data-summary]/@href")

    foot, code = fetch_texts(screener, summary, "//*[@data-hash or @data-code]")

    assert (foot.startswith("ฉบับนี้ไม่มีการลงนาม · ข้ามโดย "), "การลงนามมีผล" in foot) == (True, False)
    assert fetch_texts(screener, summary, "//*[@id='shortfalls']//li")[0].startswith("ส่งโดยไม่มี: ")
    assert fetch_texts(screener, f"/check/{code}", "//*[@data-standing or @data-signature or @data-body]") == [
        "ฉบับนี้เป็นฉบับล่าสุดของแผนนี้ แต่ไม่มีการลงนาม",
        "ผู้ว่าราชการจังหวัด: ไม่มีการลงนาม ข้ามโดยผู้ดูแลระบบ · 11 มีนาคม 2569",
    ]
    assert fetch_texts(screener, f"/tasks/{task}", "//*[@data-twice]//li") == pair

    drafting.act(CYCLE, "screen", {"comment": "แก้ไข", "fix_by": drafting.day(8)}, "return")
    unreadable(drafting, "ทำถนน")
    planner, task = taken(drafting, PLAN, "correct")
    newest = max(
        fetch_texts(planner, f"{LAMPANG}?tab=documents", "//*[@data-content]/@href"), key=lambda to: (len(to), to)
    )
    assert fetch_texts(planner, f"{newest}/compare", NOTES) == [f"ยอดเดิม: {one}", f"ยอดใหม่: {LEFT_OUT.format(2)}", one]
