"""The writing workspace in Chromium: the editor, pasting, autosave, a lost connection and comments."""

from __future__ import annotations

import re
from decimal import Decimal
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from saanphaen.workflows.core.richtext.blocks import TEXT_KINDS
from saanphaen.workflows.plans.content.objects.kinds import Guideline, Indicator, Issue, Need
from saanphaen.workflows.plans.content.objects.values import Baseline, Direction, YearValue
from tests.support.pages.browser import ConsoleErrors, assert_accessible, served, sign_in, wait_until
from tests.support.plans.chapter_editor import paste
from tests.support.plans.drafting import open_drafting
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

pytestmark = pytest.mark.browser

FROM_WORD = (
    "<style>p{color:red}</style><h1>หัวเรื่อง</h1><p style='color:red'><span style='font-weight:700'>กํานัน</span></p>"
    "<p style='mso-list:l0 level1'><span style='mso-list:Ignore'>1.</span>ข้อแรก</p><ul><li><p>จุด</p></li></ul>"
)


def select_before_caret(page: Page, text: str) -> None:
    """Select text with the keyboard. A redraw undoes a key press that the editor has not yet noticed, so repeat it."""
    settled_selection = """() => new Promise(
        (done) => requestAnimationFrame(() => setTimeout(() => done(String(getSelection()))))
    )"""
    for _ in range(2 * len(text)):
        page.keyboard.press("Shift+ArrowLeft")
        if page.evaluate(settled_selection) == text:
            return
    raise AssertionError(f"Expected to select {text!r}.")


def test_two_see_where_the_other_writes_and_what_a_comment_is_about(
    prepared: Path, tmp_path: Path, desk: Page, phone: Page
) -> None:
    product = open_drafting(prepared, tmp_path)
    uid = add_content_object(product, chapter("สภาพทั่วไป", "ฝุ่นเกินมาตรฐาน 68 วัน", "ชุมชนมีเครื่องมือครบ"))
    add_content_object(product, chapter("ภูมิประเทศ", "ที่ราบ"), uid)
    two(product, uid)
    complaints = ConsoleErrors(desk)
    with served(product.app) as address:
        for page, position in ((desk, WRITERS), (phone, AGRI)):
            sign_in(page, address, person=product.holder(position).actor.id)
            page.goto(f"{address}{DESK}/{uid}")
        with phone.expect_response(lambda answer: "blocks%3Ap1" in (answer.request.post_data or "")):
            type_after(phone, 1, " 22 แห่ง")
        type_after(desk, 0, " ในปี 2568")
        expect(desk.locator("#blocks > .is-written-in")).to_contain_text("ชุมชน")
        expect(desk.locator("[data-writers]")).to_be_visible()
        # The colleague's name leaves room for the title. Each save redraws the outline, so measure within the page.
        wait_until(
            desk, "() => document.querySelector('#outline a:has([data-writer]) > :first-child')?.offsetWidth > 100"
        )
        select_before_caret(desk, "2568")
        desk.click("[data-to-comment]")
        expect(desk.locator("#quote")).to_have_value("2568")
        desk.fill("#text", "ขอที่มาของตัวเลข")
        desk.select_option("#owner", index=desk.locator("#owner option").count() - 1)
        desk.click("#new .btn-primary")
        assert_accessible(desk, "writing-comments")
        desk.click(".crumbs a:last-child")
        expect(desk.locator(".is-quoted")).to_have_text("2568")
        assert_accessible(desk, "writing-together")
        phone.click("[data-to-undo]")
        assert_accessible(phone, "writing-changes")
        phone.click("[data-step] button")
        expect(phone.locator("#messages")).to_contain_text("เลิกทำแล้ว")
        assert (texts_of(product, uid), complaints.lines) == (["ฝุ่นเกินมาตรฐาน 68 วัน ในปี 2568", "ชุมชนมีเครื่องมือครบ"], [])
    product.close()


def test_signing_out_warns_before_it_deletes_the_writers_own_text(prepared: Path, tmp_path: Path, desk: Page) -> None:
    product = open_drafting(prepared, tmp_path)
    uid = add_content_object(product, chapter("สภาพทั่วไป", "ฝุ่นเกินมาตรฐาน 68 วัน"))
    with served(product.app) as address:
        sign_in(desk, address, person=product.holder(WRITERS).actor.id)
        desk.goto(f"{address}{DESK}/{uid}")
        desk.wait_for_selector("#blocks[contenteditable]")
        desk.route("**/content/*", lambda route: route.abort() if route.request.method == "POST" else route.fallback())
        type_after(desk, 0, "ที่พิมพ์ตอนสายหลุด")
        save(desk, "เก็บไว้ในเครื่องนี้")
        desk.once("dialog", lambda question: question.accept())
        desk.goto(f"{address}{DESK}")
        desk.evaluate("localStorage.setItem('writing:colleague:1', '{}')")

        desk.locator("form[data-sign-out]").first.evaluate("(form) => form.requestSubmit()")

        warning = desk.locator("form[data-sign-out] unsaved-parts")
        expect(warning.get_by_role("link", name="สภาพทั่วไป")).to_have_attribute("href", f"{DESK}/{uid}")
        assert "ตอนสายหลุด" in desk.evaluate("JSON.stringify({ ...localStorage })")

        with desk.expect_navigation():
            desk.get_by_role("button", name="ออกจากระบบ").click()

        assert desk.evaluate("Object.keys(localStorage)") == ["writing:colleague:1"]
        # htmx notes the path of the sign-in page.
        assert set(desk.evaluate("Object.keys(sessionStorage)")) <= {"htmx-current-path-for-history"}
    product.close()


def test_nothing_is_lost_of_what_two_write(prepared: Path, tmp_path: Path, desk: Page, phone: Page) -> None:
    product = open_drafting(prepared, tmp_path)
    uid = add_content_object(product, chapter("สภาพทั่วไป", "ฝุ่นเกินมาตรฐาน 68 วัน", "ชุมชนมีเครื่องมือครบ"))
    issue = add_content_object(product, Issue(name="ฝุ่น น้ำ และป่า"))
    add_content_object(product, Need(name="หมอกควันในฤดูแล้ง"))
    add_content_object(product, Guideline(name="ลดการเผาในพื้นที่เกษตร"), issue)
    years = (
        YearValue(year=2024, actual=Decimal(74)),
        *(YearValue(year=y, target=Decimal(2090 - y)) for y in (2029, 2030)),
    )
    base = Baseline(value=Decimal(68), year=2025)
    days = add_content_object(
        product, Indicator(name="วันที่ฝุ่นเกิน", unit="วัน", direction=Direction.DOWN, baseline=base, values=years), issue
    )
    complaints = ConsoleErrors(desk)
    with served(product.app) as address:
        for page in (desk, phone):
            sign_in(page, address, person=product.holder(WRITERS).actor.id)
            page.goto(f"{address}{DESK}/{uid}")
            page.wait_for_selector("#blocks[contenteditable]")

        type_after(desk, 1, " 25 แห่ง\n")
        paste(desk, FROM_WORD)
        expect(desk.locator("[data-state]")).to_contain_text("บันทึกแล้ว")
        pasted = ["หัวเรื่อง", "กำนัน", "ข้อแรก", "จุด"]
        assert texts_of(product, uid)[1:] == ["ชุมชนมีเครื่องมือครบ 25 แห่ง", *pasted]
        blocks = content_of(product).items[uid].body.blocks
        assert ({one.kind for one in blocks}, blocks[3].runs[0].bold) == (TEXT_KINDS, True)

        type_after(phone, 0, " ในปี 2568")
        save(phone)
        expect(phone.locator("#blocks")).to_contain_text("ข้อแรก")
        assert texts_of(product, uid) == ["ฝุ่นเกินมาตรฐาน 68 วัน ในปี 2568", "ชุมชนมีเครื่องมือครบ 25 แห่ง", *pasted]
        assert complaints.lines == []

        desk.route("**/content/*", lambda route: route.abort() if route.request.method == "POST" else route.fallback())
        type_after(desk, 4, "ที่พิมพ์ตอนสายหลุด")
        save(desk, "เก็บไว้ในเครื่องนี้")
        assert complaints.serious() == []
        desk.once("dialog", lambda question: question.accept())
        desk.goto(f"{address}{DESK}")
        expect(desk.locator("[data-leftovers] textarea")).to_have_value(re.compile("ตอนสายหลุด"))
        assert_accessible(desk, "writing-index")
        desk.unroute("**/content/*")
        desk.click("[data-leftovers] a")
        expect(desk.locator("[data-state]")).to_contain_text("บันทึกแล้ว")
        assert texts_of(product, uid)[1:5:3] == ["ชุมชนมีเครื่องมือครบ 25 แห่ง", "ข้อแรกที่พิมพ์ตอนสายหลุด"]
        assert desk.evaluate("localStorage.length") == 0

        desk.goto(f"{address}{DESK}/{issue}")
        target = desk.locator("[name='targets.2028']")
        expect(target).to_have_class(re.compile("has-finding"))
        target.fill("๑๒๐๐")
        desk.keyboard.press("Tab")
        expect(target).to_have_value("1,200")
        target.fill("61")  # a target that is worse than the baseline is a finding too
        desk.keyboard.press("Tab")
        expect(target).not_to_have_class(re.compile("has-finding"))
        desk.click("text=มอบหมายส่วนนี้ให้หน่วยงาน")
        assert_accessible(desk, "writing-issue")
        target.fill("62")
        desk.click(f"#part-{days} a")  # it is saved before the page is left
        expect(desk.locator("[id='targets.2028']")).to_have_value("62")
        phone.goto(desk.url)
        years = {
            one.text_content(): float(one.get_attribute("x"))
            for one in phone.locator("svg:first-child > .chart-period").all()
        }
        assert years["2571"] - years["2568"] == pytest.approx(1.5 * (years["2573"] - years["2571"]), abs=1)
        assert_accessible(phone, "writing-indicator")
    product.close()
