"""The minutes of a meeting with twelve opinions, and the answers to them: pasted, typed and sent without a mouse."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.support.engine.unchecked import deploy_unchecked
from tests.support.pages.browser import ConsoleErrors, assert_accessible, flaws, overflow, served, sign_in, write_date
from tests.support.pages.clipboards import Flavours, from_excel, from_word, press_paste
from tests.support.pages.thai_marks import clipped_pixel_rows
from tests.support.participation.answers import single_form_consultation
from tests.support.plans.task_steps import PLANNER, to_the_draft
from tests.support.product import Product

pytestmark = pytest.mark.browser
INVITED = [f"สำนักงานสมมติที่ {number} จังหวัดลำพูน" for number in range(1, 9)]
SAID = "ขอให้ลำดับพื้นที่แล้งซ้ำซากก่อน และใช้ข้อมูลฐานปีล่าสุด"
WHOLE = """select => {
  const has = select.offsetWidth;
  select.style.width = "max-content";
  const needs = select.offsetWidth;
  select.style.width = "";
  return needs <= has;
}"""


def to_the_meeting(product: Product) -> str:
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    invited = [{"sector": "regional", "name": name} for name in INVITED]
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting)
    product.act(key, "sign_invitation", {}, "sign")
    product.clock.advance(days=10)
    return key


def take(product: Product, page: Page, address: str, key: str, element: str) -> None:
    task = product.task(key, element).id
    product.engine.claim(task, product.holder(PLANNER).actor)
    page.goto(f"{address}/tasks/{task}")


def paste(page: Page, flavours: Flavours) -> None:
    with page.expect_navigation():
        press_paste(page, flavours)


def keys(page: Page, *pressed: str) -> None:
    for key in pressed:
        page.keyboard.press(key)


def test_twelve_opinions_are_pasted_typed_and_answered_by_keyboard(product: Product, desk: Page) -> None:
    deploy_unchecked(product.engine, single_form_consultation())
    key, page, complaints = to_the_meeting(product), desk, ConsoleErrors(desk)
    came, said = (page.locator("[data-entry-table]").nth(place).locator("tbody tr") for place in (0, 2))
    with served(product.app) as address:
        sign_in(page, address, person=product.holder(PLANNER).actor.id)
        page.goto(f"{address}/plans/{key}/invitation")
        page.emulate_media(media="print")
        sheet, sender, text = (
            page.locator(f".letter-{part}").first.bounding_box() for part in ("sheet", "sender", "text")
        )
        assert sender["y"] - sheet["y"] == pytest.approx(3 * 96 / 2.54, abs=1), "3 cm for ครุฑ"
        assert text["width"] == sheet["width"]
        assert page.pdf(prefer_css_page_size=True).count(b"/Type /Page\n") == 2, "the list has a page of its own"
        page.emulate_media(media="screen")
        take(product, page, address, key, "hold_meeting")

        expect(came.locator(":checked")).to_have_count(0)
        write_date(page.locator("form[data-draft]"), "วันที่ประชุม", product.day())
        with page.expect_navigation():
            page.get_by_role("button", name="ระบุว่ามาประชุมทุกราย").click()
        came.first.locator(":checked").focus()
        paste(page, from_excel([[INVITED[4], "ไม่มา"], [INVITED[2], "ผู้แทน"], ["นายจร มาเอง", "มา"]]))
        expect(page.locator("[name='v:uninvited:n0:name']")).to_have_value("นายจร มาเอง")
        expect(came.nth(4).locator(":checked")).to_have_value("absent")
        keys(page, "ArrowDown", "ArrowRight")
        expect(came.nth(1).locator(":checked")).to_have_value("represented")
        paste(page, from_excel([[INVITED[0], "รอยืนยัน"]]))
        expect(came.first.locator(".is-open")).to_have_count(1)
        expect(page.locator("[data-error-summary].notice-due")).to_have_count(1)
        assert_accessible(page, "unsure")
        keys(page, "Space")
        expect(came.first.locator(".is-open")).to_have_count(0)
        expect(page.get_by_text("รอยืนยัน")).to_be_hidden()

        row, lines = ["ประชาชน", "", "แหล่งน้ำ", SAID], f'{SAID}\nข้อ ๒ "ด่วน"'
        said.first.locator("textarea:not([data-one-line])").focus()
        press_paste(page, from_excel([[lines]]))
        expect(said.first.locator("textarea:not([data-one-line])")).to_have_value(lines)
        keys(page, "Control+A", "Delete")
        first = [["ภาคส่วน", "ผู้ให้ความเห็น", "เรื่อง", "ความเห็น"], [*row[:3], f"1.\t{SAID}\n2.\tข้อ ๒"], *[row] * 4]
        paste(page, from_word("ความเห็นช่วงเช้า", first, "", [row] * 3))
        expect(said.first.locator("textarea:not([data-one-line])")).to_have_value(f"1. {SAID}\n2. ข้อ ๒")
        expect(page.locator("[data-filled]")).to_contain_text("ความเห็นช่วงเช้า")
        expect(said).to_have_count(8)
        for _twice in range(2):
            paste(page, from_excel([[*row[:3], lines], ["อปท.", "อบจ.ลำพูน", "การค้าชายแดน", "ขอให้ขุดลอกคลอง"]]))
        expect(page.locator("[data-filled]")).to_contain_text("มี 2 บรรทัดที่อยู่ในรายการแล้ว")
        expect(said).to_have_count(10)
        expect(said.nth(8).locator("textarea:not([data-one-line])")).to_have_value(lines)
        said.nth(9).locator("textarea:not([data-one-line])").focus()
        for _more in range(2):
            keys(page, "Control+Enter", "End", "Tab", "Tab")
            page.keyboard.insert_text("ถนน")
            keys(page, "Tab")
            page.keyboard.insert_text(SAID)
        summary = page.get_by_label("สรุปผลการประชุม")
        summary.focus()
        press_paste(page, from_excel([["เรื่อง", "มติ"], ["แหล่งน้ำ", "เห็นพ้อง\nให้เร่งรัด"]]))
        expect(summary).to_have_value("เรื่อง\tมติ\nแหล่งน้ำ\tเห็นพ้อง ให้เร่งรัด")
        assert page.locator("[data-entry-table]").nth(2).bounding_box()["height"] < 13 * 70, (
            "two lines at most for a row"
        )
        for width in (360, 1280):
            page.set_viewport_size({"width": width, "height": 800})
            assert said.first.get_by_label("ผู้ให้ความเห็น").bounding_box()["width"] > 220
            label = said.nth(5).locator("label", has_text="ผู้ให้ความเห็น").bounding_box()
            assert (label["width"] > 50) == (width == 360), "where the table has no headings, each row has labels"
            assert said.nth(9).locator("select").evaluate(WHOLE), "the longest sector is not cut"
            assert overflow(page) <= 0
        # Stop the automatic saves, because a refused one would renew the token before the form is sent.
        page.evaluate("document.addEventListener('htmx:beforeRequest', event => event.preventDefault())")
        expect(page.locator(".htmx-request")).to_have_count(0)
        page.context.clear_cookies()  # and signed in again elsewhere: the page's token is stale
        sign_in(page, address, person=product.holder(PLANNER).actor.id)
        with page.expect_navigation():
            page.get_by_role("button", name="บันทึกรายงานการประชุม").press("Enter")
        expect(page.locator("[data-refused]")).to_contain_text("เข้าสู่ระบบใหม่ในอีกหน้าต่าง")
        assert SAID in page.locator("#refused-typed").input_value()
        assert_accessible(page, "stale")
        with page.expect_navigation():
            page.get_by_role("button", name="ส่งอีกครั้ง").press("Enter")
        expect(page.locator("[data-questions]")).to_contain_text("ซ้ำกับแถวที่ 2")
        with page.expect_navigation():
            page.locator("[data-confirm]").press("Enter")

        take(product, page, address, key, "answer")
        rows = page.locator("[data-entry-table] tbody tr")
        expect(rows).to_have_count(12)
        expect(rows.first.get_by_text("ข้อ ๒")).to_have_css("font-weight", "400")
        rows.nth(2).get_by_role("radio", name="ไม่รับ").press("Space")
        page.get_by_role("group", name="ตอบหลายข้อพร้อมกัน").get_by_role("combobox").press("ArrowDown")
        with page.expect_navigation():
            keys(page, "Tab", "Tab", "Enter")
        expect(rows.locator("[value=accepted]:checked")).to_have_count(11)
        page.set_viewport_size({"width": 360, "height": 800})
        rows.nth(1).scroll_into_view_if_needed()
        assert_accessible(page, "answers")
        label, box = (rows.first.locator(one).bounding_box() for one in (".field > label", "textarea"))
        assert label["y"] + label["height"] <= box["y"], "the label stands above its field"
        expect(page.locator(".entry-together")).not_to_contain_text("ไม่บังคับ")
        lost = clipped_pixel_rows(page, "[data-entry-table]")
        assert {cut for kind, cut in lost.items() if "field > label" in kind} == {0}
        page.set_viewport_size({"width": 1280, "height": 800})
        with page.expect_navigation():
            page.get_by_role("button", name="ตอบทุกความเห็นแล้ว").press("Enter")
        expect(page.locator("[data-error-summary]")).to_be_focused()
        page.get_by_role("link", name="แถวที่ 3 · ประชาชน · แหล่งน้ำ").press("Enter")
        expect(rows.nth(2).locator("textarea")).to_be_focused()
        page.keyboard.insert_text("ซ้ำกับข้อ 2")
        assert flaws(page) == []
        with page.expect_navigation():
            page.get_by_role("button", name="ตอบทุกความเห็นแล้ว").press("Enter")
        take(product, page, address, key, "amend_draft")
        expect(page.locator("[data-unamended]")).to_have_count(1)
        page.get_by_label("ฉบับที่ปรับแล้ว").select_option("")
        expect(page.locator("[data-unamended]")).to_have_count(0)
        page.set_viewport_size({"width": 360, "height": 800})
        page.goto(f"{address}/tasks?tab=waiting")
        assert page.locator("#page-tabs").evaluate("bar => bar.scrollWidth <= bar.clientWidth"), "no tab is cut"

    assert product.open(key) == ["amend_draft"]
    assert complaints.serious() == []
