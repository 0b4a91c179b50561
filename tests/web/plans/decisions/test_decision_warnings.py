"""Decision pages warn of omitted or duplicated amounts and of skipped signatures."""

from __future__ import annotations

from saanphaen.workflows.plans.content import commands
from saanphaen.workflows.plans.content.objects.kinds import Project
from tests.support.organization.demo_people import PLANNER
from tests.support.pages.page_text import fetch_texts
from tests.support.plans.drafting import CYCLE
from tests.support.plans.drafting import LAMPANG as PLAN
from tests.support.plans.plan_pages import LAMPANG, send, taken
from tests.support.plans.working_copy import FINDINGS, WRITER, key_of, to_signature, write
from tests.support.processes.skipped_steps import BASIS, skip_step
from tests.support.product import Product

OMITTED_AMOUNTS_WARNING = "ไม่รวมจำนวนเงินที่ตัวเลข หน่วยนับ หรือปีไม่ชัดเจน {} รายการ"
WARNINGS_XPATH = "//*[@data-amounts-left-out]"


def add_project_with_unreadable_amount(product: Product, name: str) -> str:
    with product.engine.unit_of_work(product.holder(WRITER).actor) as uow:
        return commands.add(uow, PLAN, Project(name=name).with_typed_text("money.2028", "ประมาณสี่สิบล้าน")).item.uid


def test_pages_warn_of_omitted_amounts_duplicates_and_a_skipped_signature(drafting: Product) -> None:
    # The draft has two similar projects, and one whose amount is not a number.
    planner = drafting.browser(PLANNER)
    send(planner)
    write(drafting)
    write(drafting, "โครงการสร้างฝาย")
    pond_uid = add_project_with_unreadable_amount(drafting, "ขุดสระ")
    warning = OMITTED_AMOUNTS_WARNING.format(1)
    for code in ("unreadable", "no_place", "no_office"):
        planner.post(FINDINGS, {"finding": key_of(planner, code), "reason": "รอราคากลาง"})
    planner.post(FINDINGS, {"finding": key_of(planner, "duplicate"), "likeness": "same"})
    warning_counts = {
        "projects": 2,
        "projects?q=ฝาย": 0,
        f"projects/{pond_uid}": 1,
        f"projects/{pond_uid}/remove": 1,
        "content?list=section": 1,
    }
    assert {
        page: fetch_texts(planner, f"{LAMPANG}/{page}", WARNINGS_XPATH).count(warning) for page in warning_counts
    } == warning_counts

    # The governor sees the same warnings before signing.
    to_signature(drafting)
    governor, task = taken(drafting, PLAN, "sign_submission")
    (summary,) = fetch_texts(governor, f"/tasks/{task}", "//*[@data-summary]/@href")
    for page in (f"/tasks/{task}", summary, summary.removesuffix("/summary"), "/projects"):
        assert fetch_texts(governor, page, f"{WARNINGS_XPATH}/..")[0] == f"3 โครงการ รวม 5,000,000 บาท {warning}"
    assert fetch_texts(governor, summary, "//tfoot/tr") == ["รวม (บาท) 5,000,000", warning]
    assert fetch_texts(governor, summary, "//*[@id='open']//th") == [
        "โครงการที่อาจซ้ำกัน ทำให้นับงบประมาณซ้ำ",
        "โครงการที่ไม่มีงบประมาณในปีใดเลย",
        "แผนนี้มีโครงการแล้ว แต่ยังไม่มีเป้าหมายการพัฒนาและประเด็นการพัฒนา",
    ]
    assert len(fetch_texts(governor, f"/tasks/{task}", "//*[@data-detail='remarks']//*[@data-set-aside]/li")) == 3
    warning_counts = {"/projects": 2, "/projects?q=ฝาย": 0, "/projects/map": 2}
    assert {
        page: fetch_texts(governor, page, WARNINGS_XPATH).count(warning) for page in warning_counts
    } == warning_counts
    duplicates = ["โครงการ: โครงการสร้างฝาย · “สร้างฝาย”"]
    for page in (f"/tasks/{task}", summary):
        assert fetch_texts(governor, page, "//*[@data-twice]//li") == duplicates

    # An administrator skips the signature, and the screener is warned of that.
    skip_step(drafting, drafting.task(PLAN, "sign_submission").instance_id, "sign_submission", basis=BASIS)
    screener, task = taken(drafting, CYCLE, "screen")
    (summary,) = fetch_texts(screener, f"/tasks/{task}", "//*[@data-summary]/@href")
    footer, code = fetch_texts(screener, summary, "//*[@data-hash or @data-code]")
    assert footer.startswith("ฉบับนี้ไม่มีการลงนาม · ข้ามโดย ")
    assert "การลงนามมีผล" not in footer
    assert fetch_texts(screener, summary, "//*[@id='shortfalls']//li")[0].startswith("ส่งโดยไม่มี: ")
    assert fetch_texts(screener, f"/check/{code}", "//*[@data-standing or @data-signature or @data-body]") == [
        "ฉบับนี้เป็นฉบับล่าสุดของแผนนี้ แต่ไม่มีการลงนาม",
        "ผู้ว่าราชการจังหวัด: ไม่มีการลงนาม ข้ามโดยผู้ดูแลระบบ · 11 มีนาคม 2569",
    ]
    assert fetch_texts(screener, f"/tasks/{task}", "//*[@data-twice]//li") == duplicates

    # After a correction, the comparison counts the omitted amounts of each edition.
    drafting.act(CYCLE, "screen", {"comment": "แก้ไข", "fix_by": drafting.day(8)}, "return")
    add_project_with_unreadable_amount(drafting, "ทำถนน")
    planner, task = taken(drafting, PLAN, "correct")
    newest_url = max(
        fetch_texts(planner, f"{LAMPANG}?tab=documents", "//*[@data-content]/@href"), key=lambda url: (len(url), url)
    )
    assert fetch_texts(planner, f"{newest_url}/compare", WARNINGS_XPATH) == [
        f"ยอดเดิม: {warning}",
        f"ยอดใหม่: {OMITTED_AMOUNTS_WARNING.format(2)}",
        warning,
    ]
