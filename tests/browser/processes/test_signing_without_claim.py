"""Signing and typing need no claim, and Back, Forward and Reload never send a form again."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import assert_accessible, flaws, served, sign_in
from tests.support.plans.signatures import LAMPANG, returned_twice
from tests.support.plans.signing_files import story
from tests.support.web import PLANNERS, Office

__all__ = ["story"]
pytestmark = [pytest.mark.browser, pytest.mark.slow]


@pytest.mark.parametrize("scripts", [True, False])
def test_back_forward_and_reload_send_nothing_again(story, phone, scripts):
    returned_twice(story)
    task, posts = story.task("sign_submission", LAMPANG), []
    with (
        served(story.product.app) as address,
        phone.context.browser.new_context(java_script_enabled=scripts, viewport=phone.viewport_size) as context,
    ):
        sign_in(phone, address, "ผู้ว่าราชการจังหวัดลำปาง")
        context.add_cookies(phone.context.cookies())
        page = phone if scripts else context.new_page()
        page.on("request", lambda sent: sent.method == "POST" and "/complete" in sent.url and posts.append(sent))
        comment, confirm = page.locator("textarea[name='v:comment']"), page.locator("[data-confirm]")

        def press(selector):
            with page.expect_navigation():
                page.locator(selector).press("Enter")

        page.goto(f"{address}/tasks/{task.id}", wait_until="networkidle")
        assert story.engine.task(task.id).assignee is None
        press("button[value=return]")
        page.reload()
        expect(page.locator(".error-summary")).to_be_visible()
        comment.fill("เห็นชอบตามเสนอ")
        press("button[value=sign]")
        page.go_back()
        expect(comment).to_have_value("เห็นชอบตามเสนอ")
        page.go_forward()
        page.reload()
        expect(confirm).to_be_visible()
        if scripts:
            assert flaws(page) == []
            assert page.evaluate("document.documentElement.scrollHeight") <= 2200
        press("[data-confirm]")
        page.go_back()
        expect(page.locator("article.task")).to_be_visible()

        assert (len(posts), story.engine.task(task.id).state) == (3, "completed")


def test_typing_claims_and_the_slower_colleague_is_told_at_the_field(sqlite_url, own_page, request):
    office = Office(sqlite_url, demo=True)
    request.addfinalizer(office.close)
    office.hire("first", "หนึ่ง ทดสอบ", PLANNERS)
    task, first, second = office.start(), own_page("desk"), own_page("phone")
    with served(office.app) as address:
        for page, person in ((first, "first"), (second, "somchai")):
            sign_in(page, address, person=person)
            page.goto(f"{address}/tasks/{task.id}")

        first.fill("[name='v:title']", "ของคนแรก")
        expect(first.locator(f"#holder-{task.id}")).to_contain_text("ท่าน")
        second.fill("[name='v:title']", "ของคนที่สอง")

        expect(second.locator(".ended-here")).to_contain_text("หนึ่ง ทดสอบ")
        expect(second.locator("[name='v:title']")).to_have_value("ของคนที่สอง")
        assert office.engine.task(task.id).assignee == "first"
        assert_accessible(second, "slower")
        second.reload()
        expect(second.locator("[data-kept] dd")).to_have_text("ของคนที่สอง")
