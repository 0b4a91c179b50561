"""Typed form input is not lost while the server is unreachable."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Page, Route, expect

from tests.soak.harness.site import wait_for
from tests.support.pages.browser import assert_accessible, served, sign_in
from tests.support.plans.task_steps import PLANNER, to_the_draft
from tests.support.product import Product

pytestmark = pytest.mark.browser

STORED = "sessionStorage.getItem('unsent')"


def _refuse(route: Route) -> None:
    route.abort("connectionrefused")


def _send_into_nothing(page: Page, button: str, field: str, text: str) -> None:
    """Type and send in one go, so that no save can tell the page first; the server is back afterwards."""
    page.route("**/*", _refuse)
    with page.expect_event("framenavigated", lambda frame: frame.url.startswith("chrome-error:")):
        page.locator(field).evaluate(
            """(field, [button, text]) => {
                field.value = text;
                field.dispatchEvent(new Event("input", { bubbles: true }));
                field.form.querySelector(button).click();
            }""",
            [button, text],
        )
    assert page.url.startswith("chrome-error:")
    page.wait_for_timeout(100)  # nobody presses Back at once
    page.unroute("**/*")


def test_nothing_typed_is_lost_while_the_server_is_away(sqlite_url: str, tmp_path: Path, desk: Page) -> None:
    product = Product(sqlite_url, tmp_path)
    key, planner = to_the_draft(product), product.holder(PLANNER).actor
    product.act(key, "draft", {"edition": 1})
    task = product.task(key, "plan_meeting").id
    product.engine.claim(task, planner)
    place, send = "[name='v:place']", ".outcome .btn-primary"
    with served(product.app) as address:
        sign_in(desk, address, person=planner.id)
        desk.goto(f"{address}/tasks/{task}")

        desk.route("**/*", _refuse)
        desk.fill(place, "พิมพ์ตอนระบบปิด")
        desk.locator(place).blur()
        expect(desk.locator("#offline-notice")).to_be_visible()
        desk.click(send)
        expect(desk.locator("#held-notice")).to_contain_text("ยังไม่ได้ส่ง")
        expect(desk.locator("#held-notice")).to_be_in_viewport()
        desk.unroute("**/*")
        desk.click(send)  # asks at once whether the line is back
        expect(desk.locator("#held-notice")).to_contain_text("เชื่อมต่อได้แล้ว")
        expect(desk.locator(".draft-state")).to_contain_text("บันทึกร่างแล้ว")
        desk.reload()
        expect(desk.locator(place)).to_have_value("พิมพ์ตอนระบบปิด")

        _send_into_nothing(desk, send, place, "ใหม่กว่าร่าง")
        desk.go_back(wait_until="commit")
        expect(desk.locator("[data-brought-back]")).to_be_visible()
        expect(desk.locator(place)).to_have_value("ใหม่กว่าร่าง")
        assert desk.evaluate(STORED) is None
        assert product.task(key, "plan_meeting").id == task  # shown, not finished

        desk.goto(f"{address}/tasks/{task}")
        _send_into_nothing(desk, send, place, "ของคนก่อน")
        desk.context.clear_cookies()
        sign_in(desk, address, person=product.holder("governor@TH-51").actor.id)
        desk.goto(address)
        assert desk.evaluate(STORED) is None

        desk.context.clear_cookies()
        sign_in(desk, address, person=planner.id)
        desk.goto(f"{address}/away")
        day, title = "main form input[inputmode=numeric] >> nth=0", desk.title().removesuffix(" · สานแผน")
        _send_into_nothing(desk, "button.btn-primary", day, "27")
        desk.go_back()  # past the form, whose place the error page has taken
        way = desk.locator("[role=alert] a[href$='/away']")
        expect(way).to_have_text(f"เปิดดูข้อความของท่านที่ระบบเก็บไว้: {title}")
        way.click()
        expect(desk.locator(day)).to_have_value("27")
        expect(desk.locator("[data-brought-back] textarea")).to_have_value("27")

        desk.route("**/app-*.js", _refuse, times=1)  # the answer is left before its script has run
        with desk.expect_navigation():
            desk.click("main form button.btn-primary")
        desk.goto(f"{address}/tasks")
        assert (desk.evaluate(STORED), way.count()) == (None, 0)
    product.close()


def test_what_has_finished_its_task_is_not_called_lost(sqlite_url: str, tmp_path: Path, desk: Page) -> None:
    product = Product(sqlite_url, tmp_path)
    key, planner = to_the_draft(product), product.holder(PLANNER).actor
    task = product.task(key, "draft").id
    product.engine.claim(task, planner)
    comment, send = "[name='v:comment']", ".outcome .btn-primary"
    with served(product.app) as address:
        sign_in(desk, address, person=planner.id)
        other = desk.context.new_page()
        for page, text in ((desk, "ข้าว 500 ไร่"), (other, "ลำไย")):
            page.goto(f"{address}/tasks/{task}")
            _send_into_nothing(page, send, comment, text)
        product.act(key, "draft", {"edition": 1, "comment": "ข้าว 500 ไร่"})  # only the answer was lost

        for page in (desk, other):
            page.go_back()
            expect(page.locator(".page-head .chip-done").first).to_be_visible()
            wait_for(lambda page=page: page.evaluate(STORED) is None, "the page to ask")
        expect(desk.locator("[data-brought-back]")).to_have_count(0)
        expect(other.locator("[data-brought-back] textarea")).to_have_value("ลำไย")
        assert_accessible(desk, "arrived")
    product.close()


def test_who_signed_out_in_another_tab_is_told_what_is_left_to_do(sqlite_url: str, tmp_path: Path, desk: Page) -> None:
    product = Product(sqlite_url, tmp_path)
    key, planner = to_the_draft(product), product.holder(PLANNER).actor
    task = product.task(key, "draft").id
    product.engine.claim(task, planner)
    told, state, upload = (desk.locator(one) for one in ("#messages", ".draft-state", "form[data-upload]"))
    with served(product.app) as address:
        sign_in(desk, address, person=planner.id)
        desk.goto(f"{address}/tasks/{task}")
        desk.context.clear_cookies()

        desk.fill("[name='v:comment']", "พิมพ์หลังออกจากระบบ")
        expect(state).to_have_text("ยังไม่ได้บันทึก")
        upload.evaluate("form => form.closest('details').open = true")
        upload.locator("[type=file]").set_input_files({"name": "ก.pdf", "mimeType": "application/pdf", "buffer": b"%"})
        with desk.expect_response(lambda answer: "multipart" in answer.request.headers.get("content-type", "")):
            upload.locator("[type=submit]").click()
        expect(told).to_contain_text("ท่านไม่ได้อยู่ในระบบแล้ว")
        expect(told.get_by_role("link")).to_have_attribute("href", "/sign-in")
        assert_accessible(desk, "signed-out")

        sign_in(desk.context.new_page(), address, person=planner.id)
        desk.evaluate("window.dispatchEvent(new Event('focus'))")
        expect(state).to_contain_text("บันทึกร่างแล้ว")
        expect(told).to_contain_text("ยังไม่ได้รับไฟล์หรือรายการที่ส่งครั้งล่าสุด")

        desk.route("**/*", _refuse)
        upload.locator("[type=submit]").click()
        expect(upload.locator("[data-chosen]")).to_contain_text("ระหว่างส่ง “ก.pdf”")
        desk.unroute("**/*")
        assert_accessible(desk, "upload-broken")
        with desk.expect_response(lambda answer: "multipart" in answer.request.headers.get("content-type", "")):
            upload.get_by_role("button", name="ส่งไฟล์อีกครั้ง").click()
        expect(upload.locator("[data-chosen]")).to_be_hidden()
    product.close()
