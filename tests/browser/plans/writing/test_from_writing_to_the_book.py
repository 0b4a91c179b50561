"""End-to-end plan writing: co-editing, an agency's workbook, cluster consolidation, comparison and plan books."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from openpyxl import load_workbook
from playwright.sync_api import Page, expect

from saanphaen.workflows.plans.content.objects.kinds import Activity, Issue, Project
from saanphaen.workflows.plans.content.objects.values import Kind, Link, Money, Party
from saanphaen.workflows.plans.documents.book_jobs import BookRenderer
from tests.support.files.letters import docx_text
from tests.support.files.pdf_text import bare, bare_text_of
from tests.support.pages.browser import ConsoleErrors, assert_accessible, open_detail, served, sign_in
from tests.support.plans.drafting import CYCLE, LAMPANG
from tests.support.plans.offers import CLUSTER, FIRE, ROAD, PlanDrafters
from tests.support.plans.working_copy import alter, consulted_and_returned, page_of
from tests.support.plans.writing import (
    DESK,
    WRITERS,
    add_content_object,
    chapter,
    content_of,
    save,
    texts_of,
    type_after,
)
from tests.support.plans.writing_pages import AGRI, two
from tests.support.product import Product

pytestmark = pytest.mark.browser

WRITTEN = ["ฝุ่นเกินมาตรฐาน 68 วัน ในปี 2568", "ชุมชนมีเครื่องมือครบ 22 แห่ง"]
AGENCYS = {"ฝายแม่วัง": 200_000, "อ่างแม่ทะ": 150_000, "สวนลำไย": 100_000, "สระบ้านแลง": 50_000}


class Stage:
    """The product, and two windows on it."""

    def __init__(self, product: Product, site: str, desk: Page, phone: Page) -> None:
        self.product, self.site, self.desk, self.phone = product, site, desk, phone

    def opens(self, page: Page, position: str, path: str) -> None:
        page.context.clear_cookies()
        sign_in(page, self.site, self.product.holder(position).capacity)
        page.goto(self.site + path)


def test_from_writing_to_the_book(sqlite_url: str, tmp_path: Path, desk: Page, phone: Page) -> None:
    product = Product(sqlite_url, tmp_path)
    product.open_cycle(["NU1", "TH-50", "TH-51", "TH-52"])
    product.act(LAMPANG, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    product.act(LAMPANG, "close_collection", {"comment": "ปิดรับ"})
    product.act(LAMPANG, "analysis", {"summary": "วิเคราะห์"})
    product.act(LAMPANG, "survey", {"respondents": 10, "summary": "สำรวจ"})
    text = add_content_object(product, chapter("สภาพทั่วไป", "ฝุ่นเกินมาตรฐาน 68 วัน", "ชุมชนมีเครื่องมือครบ"))
    issue = add_content_object(product, Issue(name="น้ำและป่า"))
    parties, links = (Party(name="เกษตร", unit="TH-52-AGRI"),), (Link(kind=Kind.ISSUE, uid=issue),)
    for name in [*AGENCYS][:3]:
        project = add_content_object(product, Project(name=name, parties=parties, links=links))
        add_content_object(product, Activity(name="งาน", money=(Money(year=2028, satang=10**7),)), project)
    consulted_and_returned(product)
    for part in (text, issue):
        two(product, part)
    complaints = ConsoleErrors(desk), ConsoleErrors(phone)

    with served(product.app) as site:
        stage = Stage(product, site, desk, phone)
        _two_write(stage, text)
        _the_workbook_returns(stage, tmp_path / "projects.xlsx")
        _the_cluster_joins(stage)
        _the_committee_compares(stage)
        stage.opens(desk, WRITERS, page_of(product, 2).replace("content/compare", "papers"))
        assert _book_lacks(stage, *WRITTEN, *AGENCYS, FIRE, "150,000", "1,500,000", is_ordered=True) == []
        assert_accessible(desk, "book")
        stage.opens(desk, "cluster_office@NU1", f"/plans/{CLUSTER}?tab=documents")
        desk.locator("a[href$='/papers#book']").first.click()
        assert _book_lacks(stage, FIRE, "ลำพูน", "ลำปาง", "3,000,000", ROAD) == [("pdf", ROAD), ("docx", ROAD)]

    assert [one.serious() for one in complaints] == [[], []]
    product.close()


def _two_write(stage: Stage, text: str) -> None:
    desk, phone = stage.desk, stage.phone
    for page, position in ((desk, WRITERS), (phone, AGRI)):
        stage.opens(page, position, f"{DESK}/{text}")
        page.wait_for_selector("#blocks[contenteditable]")
    type_after(desk, 1, " 25 แห่ง")
    save(desk)
    type_after(phone, 0, " ในปี 2568")
    type_after(phone, 1, " 22 แห่ง")
    save(phone, "โปรดเลือก")
    expect(phone.locator("mark")).to_have_text(["22", "25"])
    expect(phone.locator("[data-clashes]")).to_contain_text(stage.product.holder(WRITERS).name)
    assert_accessible(phone, "writing-both")
    phone.click("[data-side=yours] button")
    expect(phone.locator("[data-state]")).to_contain_text("บันทึกแล้ว")
    assert texts_of(stage.product, text) == WRITTEN


def _the_workbook_returns(stage: Stage, file: Path) -> None:
    phone, product = stage.phone, stage.product
    phone.goto(f"{stage.site}/plans/{LAMPANG}/import")
    with phone.expect_download() as download:
        phone.click("a[href$='/export']")
    download.value.save_as(file)
    book = load_workbook(file)
    for cell, value in {"I2": 200_000, "I3": 300_000, "B5": "สระบ้านแลง", "I5": 50_000}.items():
        book.worksheets[0][cell] = value
    book.save(file)
    alter(product, content_of(product).every(Activity)[1].uid, money=(Money(year=2028, satang=15_000_000),))

    phone.locator("#file").set_input_files(file)
    phone.locator("main .btn-primary").click()
    expect(phone.locator("[data-line=conflict] .doubt")).to_contain_text(
        "“300,000” แต่หลังส่งออกไฟล์ มีผู้แก้ไขในแผนเป็น “150,000”"
    )
    states = [one.get_attribute("data-line") for one in phone.locator("[data-line]").all()]
    assert sorted(states) == ["changed", "conflict", "new", "unchanged"]
    assert_accessible(phone, "workbook-returned")
    phone.click("#take [value=all]")
    phone.wait_for_selector("[data-done]")
    assert _baht(PlanDrafters(product, LAMPANG, "province_strategy")) == AGENCYS


def _the_cluster_joins(stage: Stage) -> None:
    desk, phone, product = stage.desk, stage.phone, stage.product
    offers = []
    for unit, name, area, baht in (
        ("TH-52", FIRE, "5208", 1_000_000),
        ("TH-51", f"{FIRE} บ้านก้อ", "5104", 2_000_000),
        ("TH-50", ROAD, "5001", 5_000_000),
    ):
        side = PlanDrafters(product, f"{CYCLE}/{unit}", "province_strategy")
        offers.append(side.offer(side.write(name, area, baht)))
    stage.opens(desk, "cluster_office@NU1", f"/plans/{CLUSTER}/offers")
    expect(desk.locator("[data-group=waiting] [data-proposal]")).to_have_count(3)
    assert_accessible(desk, "offers-received")
    for offer, outcome, reason in zip(
        offers, ("taken", "merged", "declined"), ("ไฟข้ามจังหวัด", "แนวเดียวกัน", "อยู่ในจังหวัดเดียว"), strict=True
    ):
        desk.goto(f"{stage.site}/plans/{CLUSTER}/offers/{offer}")
        desk.check(f"#outcome-{outcome}")
        desk.fill("#reason", reason)
        if outcome == "merged":
            desk.select_option("#into", index=1)
            assert_accessible(desk, "offer-answered")
        desk.click("#answer .btn-primary")
        desk.wait_for_selector("#messages *")
    assert _baht(PlanDrafters(product, CLUSTER, "cluster_office")) == {FIRE: 3_000_000}
    stage.opens(phone, "province_strategy@TH-50", f"/plans/{CYCLE}/TH-50/offers")
    expect(phone.locator("[data-offers] tr:has([data-offer-state=declined]) [data-reason]")).to_have_text(
        "เหตุผล: อยู่ในจังหวัดเดียว"
    )
    assert_accessible(phone, "offers-sent")


def _the_committee_compares(stage: Stage) -> None:
    desk, product = stage.desk, stage.product
    product.act(LAMPANG, "amend", {"edition": 2, "substance_changed": False})
    task = product.task(LAMPANG, "committee_resolution")
    stage.opens(desk, task.candidate_groups[0], f"/tasks/{task.id}")
    assert open_detail(desk, "comparison").locator("[data-sentences] li").all_inner_texts() == [
        "งบประมาณรวมเพิ่มขึ้น 1.2 ล้านบาท เป็น 1.5 ล้านบาท",
        "เพิ่มโครงการ 2 รายการ แก้ไขโครงการ 2 รายการ",
        "แก้ไขบท “สภาพทั่วไป”",
        "ปรับงบประมาณ “ฝายแม่วัง” จาก 100,000 บาท เป็น 200,000 บาท",
        "ประเด็นการพัฒนาไม่เปลี่ยน",
    ]
    assert_accessible(desk, "committee-compares")
    desk.click("[data-all-changes]")
    expect(desk.locator("#by_project tfoot .number")).to_have_text(["300,000", "1,500,000", "+1,200,000"])
    expect(desk.locator("#changed ins")).to_have_text(["ในปี 2568", "22 แห่ง"])
    assert_accessible(desk, "comparison")


def _book_lacks(stage: Stage, *texts: str, is_ordered: bool = False) -> list[tuple[str, str]]:
    desk, files = stage.desk, {}
    if not is_ordered:
        desk.get_by_role("button", name="จัดพิมพ์เล่มแผน").click()
    expect(desk.locator("[data-book=waiting] progress")).to_be_visible()
    BookRenderer(stage.product.engine, site="").print_due()
    for suffix in ("pdf", "docx"):
        with desk.expect_download() as download:
            desk.click(f"a[href$='/book-{suffix}']")
        assert re.fullmatch(rf"เล่มแผน \((ร่าง)?ฉบับที่ \d\)\.{suffix}", download.value.suggested_filename)
        files[suffix] = download.value.path().read_bytes()
    said = {"pdf": bare_text_of(files["pdf"]), "docx": bare(docx_text(files["docx"]))}
    return [(suffix, one) for suffix, text in said.items() for one in texts if bare(one) not in text]


def _baht(side: PlanDrafters) -> dict[str, int]:
    content = side.content()
    return {one.body.name: sum(content.money(one.uid).values()) // 100 for one in content.every(Project)}
