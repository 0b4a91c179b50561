"""The first two tasks of the demo's tour show their buttons without scrolling."""

from __future__ import annotations

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import SIZES, flaws, overflow, served
from tests.support.pages.demo_controls import click, complete_first_task, open_start_page, switch_to
from tests.support.simulation.demo import demo_app

pytestmark = [pytest.mark.browser, pytest.mark.timeout(600)]  # it loads the demo data first

IS_UNCOVERED = """button => {
  const box = button.getBoundingClientRect();
  return [box.top + 2, box.bottom - 2].every((y) => button.contains(document.elementFromPoint(box.x + box.width / 2, y)));
}"""
CUT_OFF = "cells => cells.filter((cell) => cell.scrollHeight > cell.clientHeight + 1).map((cell) => cell.value)"


def assert_buttons_in_view(page, language):
    expect(page.locator("html")).to_have_attribute("lang", language)
    for size in ("phone", "desk"):
        page.set_viewport_size(dict(zip(("width", "height"), SIZES[size], strict=True)))
        page.evaluate("scrollTo(0, 0)")
        expect(page.locator(".outcome .btn").first).to_be_visible()
        for button in page.locator(".outcome .btn").all():
            expect(button).to_be_in_viewport(ratio=1)
            assert button.evaluate(IS_UNCOVERED), (size, language)
        assert overflow(page) <= 0
        assert page.locator(".topbar").bounding_box()["height"] <= 60
    assert flaws(page) == []


def test_the_buttons_are_in_view_in_both_languages(desk, tmp_path_factory):
    with demo_app(tmp_path_factory) as app, served(app) as address:
        open_start_page(desk, address)
        click(desk, "Work an inbox")
        expect(desk.locator("[data-inbox-pane] .outcome .btn")).to_be_in_viewport(ratio=1)
        desk.goto(desk.locator("[data-row-link]").first.evaluate("link => link.href"))
        assert_buttons_in_view(desk, "en")
        click(desk, "ไทย")
        assert_buttons_in_view(desk, "th")
        expect(desk.locator(".task-actions")).to_have_count(0)
        desk.locator("[data-answer=invitations] .answer-change a").click()
        expect(desk.get_by_role("link", name="เลือกผู้รับเชิญจากทะเบียน")).to_be_visible()
        expect(desk.locator("[data-entry-table]")).to_be_visible()
        assert_buttons_in_view(desk, "th")
        desk.set_viewport_size({"width": 360, "height": 740})
        assert desk.locator("[data-one-line]").evaluate_all(CUT_OFF) == []
        desk.set_viewport_size({"width": 1280, "height": 800})
        click(desk, "English")
        click(desk, "My work", "link")
        complete_first_task(desk)
        switch_to(desk, "Governor")
        with desk.expect_navigation():
            desk.locator("[data-row-link]").first.click()

        expect(desk.locator("[data-first-page] img")).not_to_have_js_property("naturalWidth", 0)
        for part in ("[data-first-page]", "[data-facts]", "[data-concerns]"):
            expect(desk.locator(part)).to_be_in_viewport(ratio=1)
        assert_buttons_in_view(desk, "en")
        click(desk, "ไทย")
        assert_buttons_in_view(desk, "th")
