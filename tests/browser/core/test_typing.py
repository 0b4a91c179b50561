"""Forms handle common mistakes: a date that is too early or on a Sunday, overlong text and a second window."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.support.files.letters import docx_text
from tests.support.pages.browser import assert_accessible, served, sign_in
from tests.support.plans.task_steps import PLANNER, to_the_draft
from tests.support.product import Product

pytestmark = pytest.mark.browser
ADDRESS = f"https://example.go.th/{'a' * 150}"
SUMS = "\t12,500,000" * 5
TABLE = f"งบประมาณ\n\tปี 2569\nถนน\t5 ล้านบาท{SUMS}\n{ADDRESS}"


def send(page: Page, day: int) -> None:
    page.get_by_label("วัน", exact=True).first.fill(str(day))
    with page.expect_navigation():
        page.locator(".outcome .btn-primary").click()


def test_dates_refusals_and_text_at_the_form_of_a_meeting(product: Product, desk: Page) -> None:
    key, page, planner = to_the_draft(product), desk, product.holder(PLANNER).actor
    product.act(key, "draft", {"edition": 1})
    task = product.task(key, "plan_meeting").id
    product.engine.claim(task, planner)
    with served(product.app) as address:
        sign_in(page, address, person=planner.id)
        other = page.context.new_page()
        for window in (other, page):
            window.goto(f"{address}/tasks/{task}")
        page.locator("#open-documents").click()

        page.get_by_label("เดือน").first.select_option("3")
        page.get_by_label("พ.ศ.").first.fill("69")
        page.get_by_label("สถานที่").fill("หอประชุม")
        with page.expect_download() as fetched:  # at once: the letter waits for the save
            page.locator("[data-letter-kind=invitation] a[download]").dispatch_event("click")
        assert "หอประชุม" in docx_text(fetched.value.path().read_bytes())
        page.get_by_label("ในห้องประชุม").check()
        send(page, 4)
        expect(page.locator("fieldset.has-error")).to_contain_text(
            "ต้องแจ้งล่วงหน้า 3 วัน วันแรกที่เชิญได้คือ วันพฤหัสบดีที่ 5 มีนาคม 2569"
        )
        assert_accessible(page, "short-notice")
        page.locator("a[href='/notifications']:visible").first.click()
        page.go_back()
        expect(page.get_by_label("สถานที่")).to_have_value("หอประชุม")
        send(page, 8)
        page.locator("[data-go-back]").click()
        expect(page.locator("fieldset.has-question")).to_contain_text("เป็นวันหยุด (วันอาทิตย์)")
        expect(page.locator("[data-list].has-question")).to_contain_text("ยังไม่มีผู้รับเชิญจาก")
        send(page, 8)
        with page.expect_navigation():
            page.locator("[data-confirm]").click()
        signing = product.task(key, "sign_invitation")

        other.set_viewport_size({"width": 360, "height": 400})  # what a keyboard leaves
        other.get_by_label("วัน", exact=True).first.fill("12")
        other.get_by_label("เดือน").first.select_option("3")
        other.get_by_label("พ.ศ.").first.fill("69")
        other.get_by_label("สถานที่").fill(ADDRESS)
        expect(other.locator(".ended-here + .field")).to_contain_text("สถานที่")
        expect(other.locator(".ended-here")).to_be_in_viewport(ratio=1)
        other.locator(".ended-here a").click()
        expect(other.locator("[data-kept] dd", has_text=ADDRESS)).to_be_visible()
        expect(other.locator("[data-kept] dd", has_text="12 มีนาคม 2569")).to_be_visible()
        other.set_viewport_size({"width": 360, "height": 740})
        assert_accessible(other, "kept")

        governor = product.holder(signing.candidate_groups[0]).actor
        product.engine.complete(signing.id, {"outcome": "return", "comment": TABLE}, governor, outcome="return")
        page.goto(f"{address}/tasks/{product.task(key, 'plan_meeting').id}")
        above, below = (page.get_by_role("cell", name=name).first.bounding_box() for name in ("ปี 2569", "5 ล้านบาท"))
        assert above["x"] == below["x"]
        assert above["y"] < below["y"]
        page.set_viewport_size({"width": 360, "height": 740})
        assert_accessible(page, "table")
        lines = "cell => { const text = new Range(); text.setStart(cell.firstChild, 0); text.setEnd(cell.firstChild, 10); return text.getClientRects().length }"
        assert page.get_by_role("cell", name="12,500,000").first.evaluate(lines) == 1, "no number is cut in two"

        sign_in(page, address, person=product.holder("system_admin@TH").actor.id)
        page.goto(f"{address}/processes/drafts")
        title = page.locator("#title-new")
        title.focus()
        page.keyboard.insert_text("ก" * 1_200)
        page.keyboard.press("Enter")
        expect(page.locator(".field-error")).to_contain_text("1,200")
        assert len(title.input_value()) == 1_200
        assert_accessible(page, "too-long")

        page.goto(f"{address}/holidays/import")
        area, much = page.locator("#holidays-area"), {"name": "a.csv", "mimeType": "text/csv", "buffer": b"x" * 60_000}
        area.focus()
        page.keyboard.press("End")
        chosen = area.input_value()
        product.app.config["MAX_CONTENT_LENGTH"] = 50_000  # the open page does not know that, the next one does
        assert chosen != area.locator("option").first.get_attribute("value")
        area_name = area.get_attribute("name")
        for told in ("[data-refused]", "[data-too-large]"):
            form = page.locator("main form:has([type=file])")
            form.locator("[type=file]").set_input_files(much)
            form.locator("[type=submit]:visible").first.click()
            expect(page.locator(told)).to_contain_text("ส่งได้ครั้งละไม่เกิน 49 kB")
            expect(form.locator(f"[name='{area_name}']")).to_have_value(chosen)
        assert_accessible(page, "too-large")
